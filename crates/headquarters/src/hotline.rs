//! The phone calls of caucus night: their order, their waiting times and the number of stations that they need.
//!
//! [`CallQueue`] decides the order. [`simulate`] simulates a night of calls with it, and [`Plan`] forecasts the waiting times
//! before the night, when stations can still be added. [`MissingReports`] estimates when the last report arrives. This
//! module has no clock. The caller passes all times, as the time since a fixed moment such as the opening of the lines.

mod missing_reports;
mod plan;
mod queue;
mod simulation;

pub use missing_reports::MissingReports;
pub use plan::{Forecast, Plan, Staffing};
pub use queue::CallQueue;
pub use simulation::{Call, ServedCall, simulate};

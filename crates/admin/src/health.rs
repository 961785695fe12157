//! Watches a night from outside, as chairs and readers meet it. It needs no key and no Prometheus, changes nothing, and
//! continues when every node is gone. It sees no votes and no names of people or precincts.

mod browser;
mod checks;
mod diagnosis;
mod doctor;
mod history;
mod members;
mod metrics;
mod monitor;
pub mod monitoring;
mod observation;
mod page;
pub mod readiness;
pub mod scripts;
mod server;
mod summary;
pub mod totals;
mod verdict;
mod wording;

pub use browser::{Download, FileResponse, WebSite, download};
pub use checks::{CheckName, EARLY_REMEDY, Severity};
pub use doctor::{CheckLine, Checkup};
pub use monitor::{Monitor, Targets};
pub use observation::{CanaryState, Comparison, Comparisons};
pub use server::LatestHealth;
pub use summary::Health;
pub use verdict::Verdict;

//! The metrics, the log lines and the traces of a node.
//!
//! [`Metrics`] is one struct, built once and passed down; its registry is private. [`logging`]
//! starts the subscriber, and [`traces`] sends the path of each call to a collector. There is no
//! HTTP here and no policy: the node serves [`Metrics::encode`] on its operations listener and
//! decides what to log.

mod instruments;
mod labels;
pub mod logging;
mod metrics;
pub mod output;
pub mod traces;

pub use instruments::{
    Counter, CounterByEnum, CounterByName, DurationGauge, DurationGaugeByName, Gauge, GaugeByEnum,
    GaugeByName, Timer,
};
pub use labels::{
    CertificateUse, CosignResult, DeskAccess, ForwardResult, ImageRefusal, Label, Lane, NodeCheck,
    RejectReason,
};
pub use metrics::{Metrics, MetricsError};

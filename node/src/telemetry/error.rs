//! The error of the metrics registry.

/// The registry refused a metric or could not be written out.
#[derive(Debug, thiserror::Error)]
#[error("metrics registry: {0}")]
pub struct MetricsError(#[from] prometheus::Error);

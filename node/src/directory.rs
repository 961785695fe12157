//! The data directory: it is opened at the start, and records whether it takes part in its cluster.

pub(crate) mod deleted_files;
pub(crate) mod log_replaced;
pub(crate) mod membership;
pub(crate) mod migrations;
pub(crate) mod open;

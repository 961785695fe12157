//! The life of an item in any queue: it arrives, is assigned, is worked on, and ends.

mod answered_by_report;
pub(crate) mod arrivals;
pub(crate) mod assignment;
pub(crate) mod comments;
pub(crate) mod lifecycle;
pub(crate) mod processing;
pub(crate) mod reviews;
pub(crate) mod supervision;

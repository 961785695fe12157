//! The life of an item in any queue: it arrives, is assigned, is worked on, and ends.

mod answered;
pub(crate) mod arrivals;
pub(crate) mod assignment;
pub(crate) mod comments;
pub(crate) mod lifecycle;
pub(crate) mod reviews;
pub(crate) mod supervision;
pub(crate) mod work;

//! Photographs of sheets: their limits, their display settings, and their public copies.

pub(crate) mod limits;
pub(crate) mod pictures;
pub(crate) mod scans;

//! Photographs of sheets: their limits, their display settings, and their public copies.

pub(crate) mod display;
pub(crate) mod limits;
pub(crate) mod scans;

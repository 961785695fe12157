//! Reads workbooks and tables at their limits.
#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

mod builders;
mod joined;
mod limits;
// Warnings about hidden cells, formulas and number formats.
mod marks;
mod workbooks;

//! Reads workbooks and tables at their limits.
#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

mod joined;
mod limits;
// Builds the smallest workbooks for these tests.
mod builders;
// Warnings about hidden cells, formulas and number formats.
mod marks;
mod workbooks;

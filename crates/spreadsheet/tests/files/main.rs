//! Reads workbooks and tables at their limits.
#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

mod joined;
mod limits;
mod made;
mod marks;
mod workbooks;

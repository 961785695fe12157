//! Tests that files contain exactly what was published, and are refused if they do not.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

mod announcement;
mod canvass;
mod changed;
mod common;
mod contests;
mod contrary_records;
mod delegates;
mod disputes;
mod feed;
mod formats;
mod golden;
mod growth;
mod map;
mod nist;
mod page;
mod page_contests;
mod poll;
mod story;
mod unpublished;

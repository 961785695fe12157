//! From a sheet to a verified receipt. A report passes `sheet`, `chair`, `outbox`, `retry` and `connection`.

pub mod answer;
pub mod attested;
pub mod chair;
pub(crate) mod client;
pub mod connection;
pub mod outbox;
mod read_key;
pub mod retry;
mod rows;
pub mod sheet;
pub mod typed;

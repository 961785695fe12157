//! Tests of the client with a night in memory: stored receipts, and calls to mock nodes over TLS.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "a test should stop at an unexpected result"
)]

mod acts;
mod fixture;
mod golden;
mod machines;
mod node;
mod registrars;
// Compares the second verifier with the first.
mod second;
mod successors;
mod wire;

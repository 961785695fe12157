//! The formats of a transparency log, as RFC 6962 and C2SP specify them. This crate knows nothing about elections.
//!
//! ```text
//! merkle   the tree: hashes, frontier, proofs, tiles
//! note     signed notes, checkpoints, cosignatures and their keys
//! witness  decides whether to cosign a checkpoint
//! ```
#![cfg_attr(not(test), no_std)]

extern crate alloc;

mod merkle;
mod note;
pub mod witness;

pub use merkle::*;
pub use note::*;

//! Decides whether to cosign a tree head. Two functions make this decision, both pure: they read
//! and write nothing. In addition, [`gossip`] compares the tree heads that other nodes have signed.
//!
//! * [`Witness::decide_cosigning`] is for an outside witness: `c2sp.org/tlog-witness` with one more rule,
//!   that a checkpoint must already carry the cosignatures of a quorum of the log's nodes.
//! * [`gate::decide_cosigning`] is for a node of the log. It has the tree itself, so it compares roots
//!   where an outside witness needs proofs.
//!
//! The module uses no clock, no files, no signing keys and no network. The caller must save what was
//! signed last, durably and *before* a signature leaves the process: a decision is only as good as
//! the saved state that it was given.
//!
//! ```abnf
//! ; the body of add-checkpoint
//! request = %s"old " num LF *63(hash LF) LF checkpoint   ; checkpoint: a signed note
//! ; what a node signed last, kept as cosigner.state
//! state   = %s"tally-cosigner/v1 " num SP hash SP num LF ; size, root, time in seconds
//! ```
//! `num` and `hash` are those of `docs/formats.md`.

pub mod gate;
pub mod gossip;
mod outside_witness;
mod request;
mod state;

pub use outside_witness::{Decline, LastSeen, Witness, WitnessKeyError};
pub use request::{AddCheckpoint, MAX_REQUEST_BYTES, RequestError};
pub use state::{LastSigned, StateError};

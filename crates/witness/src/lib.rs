//! An outside witness: someone other than the cluster's operators runs it, and it confirms that the log
//! only grew. It implements `c2sp.org/tlog-witness`.
//!
//! ```text
//! pin      the log's keys and the quorum of its nodes, from the manifest
//! memory   the key and the largest tree cosigned, stored durably before a signature is sent
//! service   answers one request after another, and keeps contradictions
//! http     the HTTP paths, with limits on bodies and on how many are read at the same time
//! cli      the command line of `tally-witness`
//! ```
//!
//! `tlog::witness::Witness`, which is pure, decides what to cosign. This module provides its clock, disk and
//! listener.

mod cli;
mod http;
mod memory;
mod pin;
mod service;

pub use cli::run;
pub use http::{router, serve};
pub use memory::{Memory, MemoryError};
pub use pin::{CosignPolicy, FollowedLog, cosign_policy_of};
pub use service::{WitnessReply, WitnessService};

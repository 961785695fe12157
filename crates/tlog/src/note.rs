//! Signed notes, checkpoints and cosignatures as C2SP specifies them (`signed-note`, `tlog-checkpoint`,
//! `tlog-cosignature` version 1). `docs/formats.md` has the grammar, which is stricter than theirs.
//!
//! This module uses no clock, no randomness and no files, and has no policy. Callers interpret the texts and
//! decide which keys must sign them. Signed text is never encoded again; a parsed note keeps its exact bytes.
//!
//! Nodes, tools and independent verifiers must all accept the same signatures. So signatures are checked one at a time,
//! and only with `verify_strict` of `ed25519-dalek`: the common implementations accept everything that it accepts.

pub mod b64;
mod checkpoint;
pub mod crockford;
mod decimal;
mod key;
mod limits;
mod line;
mod name;
mod signed_checkpoint;
mod signed_note;
mod signer;
mod time;
mod torsion;

pub use checkpoint::{Checkpoint, CheckpointError};
pub use decimal::parse_decimal;
pub use key::{Algorithm, KeyError, VerifierKey};
pub use limits::{Limits, MAX_SIGNATURES};
pub use line::SignatureLine;
pub use name::{BadName, KeyId, KeyName, Origin};
pub use signed_checkpoint::SignedCheckpoint;
pub use signed_note::{NoteError, SignedNote};
pub use signer::{CosignerKey, SecretKeyError, SignerKey};
pub use time::UnixSeconds;

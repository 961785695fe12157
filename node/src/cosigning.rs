//! Cosigning: the nodes sign the heads of one log, and the signatures of a majority make receipts. Nodes that signed
//! different histories are detected.
//!
//! ```text
//!   rounds ─► cosign_request ─► cosigner            the leader requests, each node signs with its key
//!      └► publish ─► checkpoints ─► receipts        signed by a majority, kept, proven to chairs
//!   gossip ─► tree_heads, state_digests ─► evidence what the nodes tell each other, compared
//! ```

pub(crate) mod active_manifest;
pub(crate) mod checkpoints;
pub(crate) mod completions;
pub(crate) mod cosign_request;
pub mod cosigner;
pub(crate) mod evidence;
pub(crate) mod gossip;
pub(crate) mod publish;
pub(crate) mod receipts;
pub(crate) mod resume_order;
pub(crate) mod rounds;
pub(crate) mod snapshot_check;
pub(crate) mod stale_directory;
pub(crate) mod state_digests;
pub mod stop;
pub(crate) mod tree_heads;
pub(crate) mod witness;

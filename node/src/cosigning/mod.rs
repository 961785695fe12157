//! Cosigning: the nodes sign the heads of one log, and the signatures of a majority make receipts. Nodes that signed
//! different histories are detected.
//!
//! ```text
//!   rounds ─► answer, on every node ─► cosigner     the leader requests, each node signs with its key
//!      └► publish ─► checkpoints ─► receipts        signed by a majority, kept, proven to chairs
//!   gossip ─► heads, state_digests ─► evidence      what the nodes tell each other, compared
//! ```

pub(crate) mod active_manifest;
pub(crate) mod answer;
pub(crate) mod checkpoints;
pub(crate) mod completions;
pub mod cosigner;
pub(crate) mod evidence;
pub(crate) mod gossip;
pub(crate) mod heads;
pub(crate) mod old_copy;
pub(crate) mod order;
pub(crate) mod publish;
pub(crate) mod receipts;
pub(crate) mod rounds;
pub(crate) mod state_digests;
pub mod stop;
pub(crate) mod vetting;
pub(crate) mod witness;

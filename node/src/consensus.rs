//! This node's part in consensus: its threads, its calls to the other nodes, and reads that a majority confirms.

pub(crate) mod cluster_clock;
pub(crate) mod incarnations;
pub(crate) mod peer_calls;
pub(crate) mod read_barrier;
pub(crate) mod step_down;
pub(crate) mod threads;
pub(crate) mod write_state;

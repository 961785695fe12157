//! [`Log`](crate::interfaces::Log) and [`State`](crate::interfaces::State) over the `store` crate: the
//! adapters a node runs on.
//!
//! This module neither calls RocksDB directly nor starts threads: `store` writes the log on its own
//! thread, and the replica's executor decides where the state is called.

mod cache;
mod log;
mod roster;
mod state;
mod write_buffer;

pub use log::RocksLog;
pub use state::{RocksImage, RocksIncomingImage, RocksState, TablesSnapshot};

use std::pin::Pin;
use std::sync::Arc;

use crate::grpc::GrpcTransport;
use crate::{Error, Replica, ReplicaConfig};

/// [`Replica::start`] for the types of a node. Because this function names them, their consensus
/// code is compiled once, with this crate, and not again with every crate that starts a node.
pub fn start(
    config: ReplicaConfig,
    log: Arc<RocksLog>,
    state: Arc<RocksState>,
    transport: Arc<GrpcTransport>,
) -> Pin<Box<dyn Future<Output = Result<Replica<RocksState>, Error>> + Send>> {
    Box::pin(Replica::start(config, log, state, transport))
}

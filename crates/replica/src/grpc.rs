//! Implements [`Transport`](crate::interfaces::Transport) and the receiving service over tonic, with
//! mutual TLS.
//!
//! ```text
//!   GrpcTransport   outgoing calls: keeps one channel for each node and lane
//!   PeerGuard       checks certificate, genesis, sender, receiver and both data directories
//!   RaftService     passes messages to Inbound and turns refusals into statuses
//! ```
//! This module opens no listening socket and neither makes nor loads certificates: the node does
//! that and passes the bytes. The deadlines of calls are in `network.rs`. The limits here apply
//! only to connecting and to silence on a connection.

mod guard;
mod incarnations;
mod service;
mod transport;

use tonic::transport::Server;

pub use guard::{CertificateCheck, PeerGuard, certificate_check};
pub use incarnations::{IncarnationLookup, Incarnations};
pub use service::RaftService;
pub use transport::{GrpcPeer, GrpcTransport, Headers, PeerConnection, PeerTls, TransportConfig};

/// Largest message between nodes, in bytes: an append request with one command of the largest
/// size in it, and room for what surrounds it.
pub const MAX_MESSAGE_BYTES: usize = crate::codec::MAX_COMMAND_BYTES + 1024 * 1024;

/// How many bytes of one call may arrive before they are read. As no more can be in transit at a
/// time, this also limits the speed of a snapshot over a long path: 80 MB/s at a round trip of 50
/// ms.
const STREAM_WINDOW: u32 = 4 * 1024 * 1024;

/// The same for all calls of a connection together. If one call is not read, others still have
/// room.
const CONNECTION_WINDOW: u32 = 2 * STREAM_WINDOW;

/// The same for calls whose messages are small.
const SMALL_WINDOW: u32 = 1024 * 1024;

/// A server for the port that other nodes call, with these limits.
pub fn server() -> Server {
    Server::builder()
        .initial_stream_window_size(STREAM_WINDOW)
        .initial_connection_window_size(CONNECTION_WINDOW)
}

/// The election's genesis, as 44 characters of base64.
const GENESIS: &str = "tally-genesis";
const FROM: &str = "tally-from";
/// The ordinal of the node the caller means to reach.
const TO: &str = "tally-to";
/// The incarnation of the caller's data directory.
const FROM_INCARNATION: &str = "tally-from-life";
/// The incarnation of the data directory that the caller means to reach.
const TO_INCARNATION: &str = "tally-to-life";
/// In an answer: the incarnation of the data directory that it comes from.
const INCARNATION: &str = "tally-life";

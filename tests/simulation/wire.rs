//! The messages between chairs and nodes in a simulation, on a separate port. Each connection has
//! one request and one answer. The messages of consensus are the real ones and use another port.

use std::io;
use std::time::Duration;

use prost::Message;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use turmoil::net::TcpStream;

use crate::sim::net::host;

/// The port for these messages.
pub const PORT: u16 = 8_000;

/// A request. One field is set.
#[derive(Clone, PartialEq, Message)]
pub struct Request {
    /// A chair's note, and how long to wait for its receipt.
    #[prost(message, optional, tag = "1")]
    pub submit: Option<Submit>,
    /// Requests the size and the root of the tree, confirmed by a majority.
    #[prost(bool, tag = "2")]
    pub read: bool,
    /// A command for the leader.
    #[prost(bytes = "vec", tag = "3")]
    pub forward: Vec<u8>,
    /// Requests the leader's index, for a read on another node.
    #[prost(bool, tag = "4")]
    pub read_index: bool,
    #[prost(message, optional, tag = "5")]
    pub cosign: Option<TreeHead>,
    #[prost(bytes = "vec", tag = "6")]
    pub publish: Vec<u8>,
    /// A command for headquarters, for the leader.
    #[prost(bytes = "vec", tag = "7")]
    pub desk_command: Vec<u8>,
    /// Requests a comparison of the state after this log entry.
    #[prost(uint64, optional, tag = "8")]
    pub compare_after: Option<u64>,
}

/// A note to be recorded.
#[derive(Clone, PartialEq, Message)]
pub struct Submit {
    /// The exact bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub note: Vec<u8>,
    /// How long to wait for the receipt, in milliseconds.
    #[prost(uint64, tag = "2")]
    pub patience_ms: u64,
}

/// A size and a root.
#[derive(Clone, PartialEq, Message)]
pub struct TreeHead {
    /// Number of leaves.
    #[prost(uint64, tag = "1")]
    pub size: u64,
    /// The root over them.
    #[prost(bytes = "vec", tag = "2")]
    pub root: Vec<u8>,
}

/// The digest of a state after a log entry.
#[derive(Clone, PartialEq, Message)]
pub struct Digest {
    /// The entry's index.
    #[prost(uint64, tag = "1")]
    pub after_entry: u64,
    #[prost(bytes = "vec", tag = "2")]
    pub digest: Vec<u8>,
}

/// An answer. Fields without a value are empty.
#[derive(Clone, PartialEq, Message)]
pub struct Response {
    #[prost(bytes = "vec", tag = "1")]
    pub outcome: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub receipt: Vec<u8>,
    /// The current tree.
    #[prost(message, optional, tag = "3")]
    pub tree_head: Option<TreeHead>,
    #[prost(uint64, optional, tag = "4")]
    pub index: Option<u64>,
    #[prost(string, tag = "5")]
    pub cosignature: String,
    /// The answering node's clock.
    #[prost(uint64, tag = "6")]
    pub clock: u64,
    /// Why there is no answer.
    #[prost(string, tag = "7")]
    pub error: String,
    /// Digests of the answering node's state.
    #[prost(message, repeated, tag = "8")]
    pub digests: Vec<Digest>,
    /// The answer to a command for headquarters.
    #[prost(bytes = "vec", tag = "9")]
    pub desk_reply: Vec<u8>,
}

/// Writes a message, with its length in front.
pub async fn write(stream: &mut TcpStream, message: &impl Message) -> io::Result<()> {
    let bytes = message.encode_to_vec();
    stream.write_u32(bytes.len() as u32).await?;
    stream.write_all(&bytes).await
}

pub async fn read<M: Message + Default>(stream: &mut TcpStream) -> io::Result<M> {
    let length = stream.read_u32().await?;
    let mut bytes = vec![0; length as usize];
    stream.read_exact(&mut bytes).await?;
    M::decode(&*bytes).map_err(io::Error::other)
}

/// Sends a request to node `to`, and waits at most `wait_limit` for the answer.
pub async fn ask(to: u64, request: &Request, wait_limit: Duration) -> Result<Response, NoAnswer> {
    let exchange = async {
        let mut stream = TcpStream::connect((host(to), PORT)).await?;
        write(&mut stream, request).await?;
        read(&mut stream).await
    };
    match tokio::time::timeout(wait_limit, exchange).await {
        Ok(Ok(answer)) => Ok(answer),
        Ok(Err(_)) => Err(NoAnswer::Broken),
        Err(_) => Err(NoAnswer::TimedOut),
    }
}

/// The reason why no answer arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoAnswer {
    /// There was no connection, or it broke.
    Broken,
    TimedOut,
}

//! A simulated network: the messages of `tally.raft.v1`, length-prefixed, over turmoil's TCP.
//!
//! ```text
//! connection = kind (1), from (8, big-endian), requests …      half-closed after the last
//! message    = length (4, big-endian), protobuf
//! ```
//! Each call has its own connection. turmoil loses the bytes of a cut connection for good, so
//! callers need a deadline, as in the real network.

use std::io;
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::{self, BoxStream, Stream, StreamExt};
use prost::Message;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use turmoil::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use turmoil::net::{TcpListener, TcpStream};

use ledger::Command;
use proto::raft;
use replica::interfaces::{
    AppendResponses, Lane, Peer, PeerFailure, SnapshotFrames, State, Transport,
};
use replica::{Error, Inbound, PeerNode, RefusedMessage, Replica, codec};

const PORT: u16 = 7000;

const APPEND: u8 = 1;
const VOTE: u8 = 2;
const PRE_VOTE: u8 = 3;
const SNAPSHOT: u8 = 4;
const TRANSFER: u8 = 5;
const PROPOSE: u8 = 6;
const FETCH: u8 = 7;
const PROBE: u8 = 8;

/// The name of node `ordinal`'s host.
pub fn host(ordinal: u64) -> String {
    format!("n{ordinal}")
}

#[derive(Debug)]
pub struct SimTransport {
    pub from: u64,
}

impl Transport for SimTransport {
    type Peer = SimPeer;

    fn peer(&self, ordinal: u64, _node: &PeerNode, _lane: Lane) -> SimPeer {
        SimPeer {
            from: self.from,
            to: ordinal,
        }
    }
}

/// One node's client for another.
#[derive(Debug)]
pub struct SimPeer {
    from: u64,
    to: u64,
}

async fn open(from: u64, to: u64, kind: u8) -> Result<TcpStream, PeerFailure> {
    let opening = async {
        let mut stream = TcpStream::connect((host(to), PORT)).await?;
        stream.write_u8(kind).await?;
        stream.write_u64(from).await?;
        Ok::<_, io::Error>(stream)
    };
    opening
        .await
        .map_err(|error| PeerFailure::Unreachable(error.to_string()))
}

async fn write(to: &mut OwnedWriteHalf, message: &impl Message) -> io::Result<()> {
    let bytes = message.encode_to_vec();
    to.write_u32(bytes.len() as u32).await?;
    to.write_all(&bytes).await
}

async fn read<M: Message + Default>(from: &mut OwnedReadHalf) -> io::Result<Option<M>> {
    let length = match from.read_u32().await {
        Ok(length) => length,
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(error) => return Err(error),
    };
    let mut bytes = vec![0; length as usize];
    from.read_exact(&mut bytes).await?;
    M::decode(&*bytes).map(Some).map_err(io::Error::other)
}

/// Reads the only request of a connection.
async fn read_one<M: Message + Default>(from: &mut OwnedReadHalf) -> io::Result<M> {
    Ok(read(from).await?.ok_or(io::ErrorKind::UnexpectedEof)?)
}

fn messages<M: Message + Default + 'static>(
    from: OwnedReadHalf,
) -> impl Stream<Item = io::Result<M>> + Send {
    stream::unfold(Some(from), |from| async move {
        let mut from = from?;
        match read(&mut from).await {
            Ok(Some(message)) => Some((Ok(message), Some(from))),
            Ok(None) => None,
            Err(error) => Some((Err(error), None)),
        }
    })
}

/// Sends `requests` and, at the same time, yields the answers.
fn exchange<Q, A>(
    stream: TcpStream,
    requests: BoxStream<'static, Q>,
) -> impl Stream<Item = io::Result<A>> + Send
where
    Q: Message + 'static,
    A: Message + Default + 'static,
{
    let (from, mut to) = stream.into_split();
    let sending = async move {
        let mut requests = requests;
        while let Some(request) = requests.next().await {
            if write(&mut to, &request).await.is_err() {
                return;
            }
        }
        let _ = to.shutdown().await;
        // Kept open for the answers, because dropping a half closes it for good.
        futures::future::pending::<()>().await;
    };
    // Ends with the answers, whether or not all requests were sent.
    let answers = messages(from).map(Some).chain(stream::iter([None]));
    let sending = stream::once(sending).filter_map(|()| futures::future::ready(None));
    stream::select(answers, sending)
        .take_while(|answer| futures::future::ready(answer.is_some()))
        .filter_map(futures::future::ready)
}

impl SimPeer {
    async fn ask<Q, A>(&self, kind: u8, request: Q) -> Result<A, PeerFailure>
    where
        Q: Message + 'static,
        A: Message + Default + 'static,
    {
        let requests = stream::iter([request]).boxed();
        self.send(kind, requests).await
    }

    async fn send<Q, A>(&self, kind: u8, requests: BoxStream<'static, Q>) -> Result<A, PeerFailure>
    where
        Q: Message + 'static,
        A: Message + Default + 'static,
    {
        let stream = open(self.from, self.to, kind).await?;
        let mut answers = Box::pin(exchange(stream, requests));
        match answers.next().await {
            Some(Ok(answer)) => Ok(answer),
            Some(Err(error)) => Err(PeerFailure::Broken(error.to_string())),
            None => Err(PeerFailure::Broken("no answer".to_owned())),
        }
    }
}

impl Peer for SimPeer {
    async fn append(
        &self,
        requests: BoxStream<'static, raft::AppendRequest>,
    ) -> Result<AppendResponses, PeerFailure> {
        let stream = open(self.from, self.to, APPEND).await?;
        let answers = exchange(stream, requests);
        Ok(answers
            .map(|answer| answer.map_err(|error| PeerFailure::Broken(error.to_string())))
            .boxed())
    }

    async fn vote(&self, request: raft::VoteRequest) -> Result<raft::VoteResponse, PeerFailure> {
        self.ask(VOTE, request).await
    }

    async fn pre_vote(
        &self,
        request: raft::VoteRequest,
    ) -> Result<raft::VoteResponse, PeerFailure> {
        self.ask(PRE_VOTE, request).await
    }

    async fn snapshot(
        &self,
        frames: BoxStream<'static, raft::SnapshotFrame>,
    ) -> Result<raft::SnapshotResponse, PeerFailure> {
        self.send(SNAPSHOT, frames).await
    }

    async fn transfer_leader(
        &self,
        request: raft::TransferLeaderRequest,
    ) -> Result<raft::TransferLeaderResponse, PeerFailure> {
        self.ask(TRANSFER, request).await
    }

    async fn probe(&self, report: raft::LinkReport) -> Result<raft::LinkReport, PeerFailure> {
        self.ask(PROBE, report).await
    }

    async fn fetch_snapshot(
        &self,
        request: raft::FetchSnapshotRequest,
    ) -> Result<SnapshotFrames, PeerFailure> {
        let stream = open(self.from, self.to, FETCH).await?;
        let frames = exchange(stream, stream::iter([request]).boxed());
        Ok(frames
            .map(|frame| frame.map_err(|error| PeerFailure::Broken(error.to_string())))
            .boxed())
    }
}

/// Accepts calls of other nodes and of clients until the host stops.
pub async fn serve<S: State>(replica: Replica<S>) -> io::Result<()> {
    let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
    loop {
        let (stream, _) = listener.accept().await?;
        let replica = replica.clone();
        tokio::spawn(async move {
            // The caller notices itself that a connection broke.
            let _ = answer(replica, stream).await;
        });
    }
}

fn to_io_error(refused: RefusedMessage) -> io::Error {
    io::Error::other(refused)
}

/// Writes an answer, or nothing if it is a refusal.
async fn write_one(
    to: &mut OwnedWriteHalf,
    answer: Result<impl Message, RefusedMessage>,
) -> io::Result<()> {
    write(to, &answer.map_err(to_io_error)?).await
}

/// Writes answers as they come, up to the first refusal.
async fn write_each<M: Message>(
    to: &mut OwnedWriteHalf,
    mut answers: BoxStream<'static, Result<M, RefusedMessage>>,
) -> io::Result<()> {
    while let Some(answer) = answers.next().await {
        write(to, &answer.map_err(to_io_error)?).await?;
    }
    Ok(())
}

async fn answer<S: State>(replica: Replica<S>, mut stream: TcpStream) -> io::Result<()> {
    let kind = stream.read_u8().await?;
    let from = stream.read_u64().await?;
    let inbound = replica.inbound();
    let (mut requests, mut to) = stream.into_split();
    match kind {
        APPEND => write_each(&mut to, inbound.append(from, messages(requests))).await?,
        SNAPSHOT => {
            let frames = Box::pin(messages(requests));
            write_one(&mut to, inbound.snapshot(from, frames).await).await?;
        }
        FETCH => {
            let request = read_one(&mut requests).await?;
            let frames = inbound.fetch_snapshot(from, request).await;
            write_each(&mut to, frames.map_err(to_io_error)?).await?;
        }
        PROPOSE => {
            let request: raft::ForwardRequest = read_one(&mut requests).await?;
            let command = codec::decode(request.command).map_err(io::Error::other)?;
            write(&mut to, &answer_proposal(&replica, command).await?).await?;
        }
        _ => answer_unary(inbound, kind, from, &mut requests, &mut to).await?,
    }
    to.shutdown().await
}

/// Answers the kinds of call that have one request and one answer.
async fn answer_unary<S: State>(
    inbound: Inbound<S>,
    kind: u8,
    from: u64,
    requests: &mut OwnedReadHalf,
    to: &mut OwnedWriteHalf,
) -> io::Result<()> {
    match kind {
        VOTE => write_one(to, inbound.vote(from, read_one(requests).await?).await).await,
        PRE_VOTE => write_one(to, inbound.pre_vote(from, read_one(requests).await?).await).await,
        PROBE => write(to, &inbound.probe(from, read_one(requests).await?)).await,
        TRANSFER => {
            let request = read_one(requests).await?;
            write_one(to, inbound.transfer_leader(from, request).await).await
        }
        _ => Err(io::Error::other("an unknown kind of call")),
    }
}

async fn answer_proposal<S: State>(
    replica: &Replica<S>,
    command: Command,
) -> io::Result<raft::ForwardResponse> {
    use raft::forward_response::Result as Wire;
    let result = match replica.propose(command).await {
        Ok(outcome) => {
            let leaf = outcome.leaf().ok_or_else(|| io::Error::other("refused"))?;
            Wire::Outcome(Bytes::copy_from_slice(&leaf.index.get().to_be_bytes()))
        }
        Err(Error::NotLeader { hint }) => Wire::NotLeader(hint.unwrap_or_default()),
        Err(error) => return Err(io::Error::other(error)),
    };
    Ok(raft::ForwardResponse {
        result: Some(result),
    })
}

/// The answer to a client's command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandReply {
    /// It was recorded as this leaf.
    Recorded(u64),
    /// Call that node instead, or any node if none is named.
    Elsewhere(Option<u64>),
    /// No answer in time, so the result is unknown.
    Unknown,
}

/// Proposes a command to node `to` and waits for an answer at most `max_wait`.
pub async fn propose(to: u64, command: Bytes, max_wait: std::time::Duration) -> CommandReply {
    use raft::forward_response::Result as Wire;
    let peer = SimPeer { from: 0, to };
    let asking = peer.ask(
        PROPOSE,
        raft::ForwardRequest {
            command,
            authentic: false,
        },
    );
    let answer: Result<raft::ForwardResponse, PeerFailure> =
        match tokio::time::timeout(max_wait, asking).await {
            Ok(answer) => answer,
            Err(_) => return CommandReply::Unknown,
        };
    match answer.ok().and_then(|answer| answer.result) {
        Some(Wire::Outcome(bytes)) => {
            let index = bytes.first_chunk().copied().map(u64::from_be_bytes);
            index.map_or(CommandReply::Unknown, CommandReply::Recorded)
        }
        Some(Wire::NotLeader(0)) => CommandReply::Elsewhere(None),
        Some(Wire::NotLeader(leader)) => CommandReply::Elsewhere(Some(leader)),
        None => CommandReply::Unknown,
    }
}

/// A replica's handle, kept where a test can use it.
pub type ReplicaSlot<S> = Arc<std::sync::Mutex<Option<Replica<S>>>>;

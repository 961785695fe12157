//! The three interfaces of a replica to its surroundings: [`Log`], [`State`] and [`Transport`].
//!
//! Everything else in the crate is generic over them. RocksDB and tonic are two adapters at the
//! edge ([`crate::rocks`], [`crate::grpc`]); a simulated disk and a simulated network are two
//! others, under `tests/`. The interfaces use only bytes, positions and the messages of
//! `tally.raft.v1`, so no adapter depends on openraft.

use std::io;
use std::ops::Range;

use bytes::Bytes;
use futures::stream::BoxStream;

use ledger::{Changes, Tables};
use proto::raft;

use crate::membership::PeerNode;

/// The payload of a record is the encoded `tally.raft.v1.Entry`.
pub use store::Entry as Record;
pub use store::{CopiedFile as ImageFile, Position};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bounds {
    /// The encoded log id of the last purge. All records up to that position were removed.
    pub purged_log_id: Option<Bytes>,
    /// The last record, flushed or not; `None` when there are no records.
    pub last: Option<Position>,
}

/// A single value that a log stores in addition to its records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MetaKey {
    /// The vote. It must be durable before another node is told of it.
    Vote,
    /// The highest position known to be committed. Only a hint for start-up; it may lag.
    Committed,
    /// The members, so that a node that lost its state can call them. Also only a hint.
    Members,
}

/// Called once, when the queued records are on disk or writing them has failed.
pub type FlushCallback = Box<dyn FnOnce(io::Result<()>) + Send>;

/// Stores the Raft log and the vote, which a node must never lose.
///
/// Writes take effect in the order of the calls, votes included: a vote must not overtake the
/// entries before it, nor later entries the vote. A disk error is final: this and all later writes
/// fail, because after a failed fsync the content of the disk is unknown. All records that are
/// readable when the log is opened are on disk.
pub trait Log: Send + Sync + 'static {
    fn bounds(&self) -> io::Result<Bounds>;

    /// Queues records that continue the log. They are readable when this returns, and on disk when
    /// `on_flushed` is called with `Ok`. The callbacks are called in the order of the appends.
    fn append(&self, records: Vec<Record>, on_flushed: FlushCallback);

    /// Removes every record above `after`, or all records if it is `None`. Durable when it returns.
    /// The callbacks of removed records have been called by then.
    fn truncate_after(&self, after: Option<u64>) -> impl Future<Output = io::Result<()>> + Send;

    /// Removes every record up to and including `to`, which may lie beyond the last one. The log
    /// then continues at `to + 1`. [`Bounds::purged_log_id`] returns `encoded_log_id`.
    fn purge_to(
        &self,
        to: Position,
        encoded_log_id: Bytes,
    ) -> impl Future<Output = io::Result<()>> + Send;

    /// The records of `range` that are in the log, without a gap, at least one if there is any.
    /// Stops after the record that reaches `max_bytes`.
    fn read(
        &self,
        range: Range<u64>,
        max_bytes: usize,
    ) -> impl Future<Output = io::Result<Vec<Record>>> + Send;

    /// Stores a value; on disk when it returns.
    fn save(&self, key: MetaKey, value: Bytes) -> impl Future<Output = io::Result<()>> + Send;

    /// Stores a value with the next write; a crash may lose it.
    fn save_lazily(&self, key: MetaKey, value: Bytes);

    fn meta(&self, key: MetaKey) -> io::Result<Option<Bytes>>;

    /// Whether a power cut tore off the end of the log, so that entries or a vote that this node
    /// has acknowledged may be missing. True at every start until [`set_repaired`](Log::set_repaired) was
    /// called.
    fn is_torn(&self) -> bool;

    /// Records durably that the log again has every entry that this node may have acknowledged.
    fn set_repaired(&self) -> impl Future<Output = io::Result<()>> + Send;
}

/// The state that the log's commands have produced: the ledger's tables and the last applied
/// position.
///
/// Writing calls come from one place at a time. They may block, so the replica runs them where
/// blocking is harmless ([`BlockingExecutor`](crate::BlockingExecutor)).
pub trait State: Tables + Send + Sync + 'static {
    /// A frozen copy, to be sent to a replica that has fallen behind.
    type Image: Image;
    type IncomingImage: IncomingImage<Image = Self::Image>;

    /// The label of the last commit: its encoded log position and membership. `None` before the first commit.
    fn applied(&self) -> io::Result<Option<Bytes>>;

    /// Writes `changes` and the label atomically. Readers see them at once, but the end of the
    /// process may lose the last commits: a start replays them from the log.
    fn commit(&self, changes: Changes, applied_label: Bytes) -> io::Result<()>;

    /// Puts all commits on disk. Called before consensus starts, because consensus relies on
    /// applied positions being on this node's disk.
    fn sync(&self) -> io::Result<()>;

    /// Makes a consistent copy of the current state while commits may go on. It becomes the current
    /// image, and the previous image may be deleted.
    fn make_image(&self) -> io::Result<Self::Image>;

    /// The current image, if one was made or installed.
    fn image(&self) -> io::Result<Option<Self::Image>>;

    /// Begins to receive a copy. The remains of an earlier attempt are deleted.
    fn receive(&self) -> io::Result<Self::IncomingImage>;

    /// Replaces the state by a received copy. After a crash, the disk has either the whole old
    /// state or the whole new one. The copy becomes the current image.
    fn install(&self, image: Self::Image) -> io::Result<()>;
}

/// A frozen copy of a state, as files. It stays readable while this value exists, even if a newer
/// image has replaced it.
pub trait Image: Clone + Send + Sync + 'static {
    /// The label of the last commit it contains; `None` for a copy of an empty state.
    fn applied(&self) -> Option<Bytes>;

    /// Its files, each name once.
    fn files(&self) -> io::Result<Vec<ImageFile>>;

    /// `length` bytes of a file from `offset` on; fewer only at its end.
    fn read(&self, name: &str, offset: u64, length: usize) -> io::Result<Bytes>;
}

/// A copy that is being received. If it is dropped before [`finish`](IncomingImage::finish), nothing
/// remains of it.
pub trait IncomingImage: Send + 'static {
    /// The type of the finished copy.
    type Image;

    /// Begins a file. The name was checked: letters, digits, `.`, `-`, `_`, no leading dot.
    fn create(&mut self, name: &str) -> io::Result<()>;

    /// Appends to the file last begun.
    fn write(&mut self, chunk: &[u8]) -> io::Result<()>;

    /// Opens the received copy. Fails if it is not a readable state whose own label is `applied_label`.
    /// Nothing is replaced yet.
    fn finish(self, applied_label: Bytes) -> io::Result<Self::Image>;
}

/// Which of a peer's channels a call uses. They are separate connections, so that a large snapshot
/// or a full append stream cannot delay a heartbeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Lane {
    /// Votes, heartbeats, transfers of leadership.
    Control,
    /// The stream of log entries.
    Append,
    /// Snapshots.
    Bulk,
    /// Probes, which must not wait behind other messages, nor delay them.
    Probe,
    /// Calls between nodes outside consensus. The replica itself does not use it.
    Application,
}

/// Makes clients for the other nodes.
pub trait Transport: Send + Sync + 'static {
    /// A client for one node over one lane.
    type Peer: Peer;

    /// The client for a node. Cheap, and opens no connection by itself. Clients for the same node
    /// and lane share one connection.
    fn peer(&self, ordinal: u64, node: &PeerNode, lane: Lane) -> Self::Peer;
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PeerFailure {
    /// No connection, or it was refused. An immediate retry is pointless.
    #[error("unreachable: {0}")]
    Unreachable(String),
    /// The connection broke, or the answer was invalid.
    #[error("call failed: {0}")]
    Broken(String),
}

impl PeerFailure {
    /// The cause alone, without the kind of failure.
    pub(crate) fn why(&self) -> &str {
        match self {
            Self::Unreachable(why) | Self::Broken(why) => why,
        }
    }
}

pub type SnapshotFrames = BoxStream<'static, Result<raft::SnapshotFrame, PeerFailure>>;

/// The answers to a stream of append requests, in the order of the requests.
pub type AppendResponses = BoxStream<'static, Result<raft::AppendResponse, PeerFailure>>;

/// Calls to one node. The replica puts a deadline on each, so an implementation needs none.
pub trait Peer: Send + Sync + 'static {
    /// Opens a stream of append requests. Dropping the answers closes it.
    fn append(
        &self,
        requests: BoxStream<'static, raft::AppendRequest>,
    ) -> impl Future<Output = Result<AppendResponses, PeerFailure>> + Send;

    fn vote(
        &self,
        request: raft::VoteRequest,
    ) -> impl Future<Output = Result<raft::VoteResponse, PeerFailure>> + Send;

    fn pre_vote(
        &self,
        request: raft::VoteRequest,
    ) -> impl Future<Output = Result<raft::VoteResponse, PeerFailure>> + Send;

    /// Sends a snapshot; the answer comes when it is installed.
    fn snapshot(
        &self,
        frames: BoxStream<'static, raft::SnapshotFrame>,
    ) -> impl Future<Output = Result<raft::SnapshotResponse, PeerFailure>> + Send;

    /// Offers leadership.
    fn transfer_leader(
        &self,
        request: raft::TransferLeaderRequest,
    ) -> impl Future<Output = Result<raft::TransferLeaderResponse, PeerFailure>> + Send;

    fn probe(
        &self,
        report: raft::LinkReport,
    ) -> impl Future<Output = Result<raft::LinkReport, PeerFailure>> + Send;

    fn fetch_snapshot(
        &self,
        request: raft::FetchSnapshotRequest,
    ) -> impl Future<Output = Result<SnapshotFrames, PeerFailure>> + Send;
}

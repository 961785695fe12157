//! The Raft log on disk: entries, the vote, and the position up to which entries were purged.
//!
//! ```text
//! caller ──append──▶ tail cache (readable at once) ─▶ queue ─▶ one writer thread:
//!        save_meta ─────────────────────────────────▶           take all that is queued (≤ 4 MiB)
//!        truncate_after, purge_to ──▶ cache first ──▶           one batch, one fsync
//!        save_meta_lazily (no fsync of its own) ────▶           completions, in the order of the calls
//! ```
//! Operations are strictly first in, first out: a vote written after an entry is never durable
//! before it. The crate uses an entry's index and term but not its contents, and there is no async
//! code here.
//!
//! Layout in RocksDB:
//! ```text
//! entries   index (8, big-endian)  →  check (4) · term (8, big-endian) · payload
//!                                     check = CRC-32 (IEEE) of index · term · payload, big-endian
//! meta      "m" key                →  the caller's bytes, such as the vote
//!           "purged"               →  index (8) · term (8) · the caller's data
//!           "owner"                →  the identity's text
//! ```

mod cache;
mod check;
mod codec;
mod database;
mod mark;
mod queue;
mod wal;
mod writer;

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;

use crate::directory::DataDir;
use crate::error::Error;
use crate::identity::Identity;
use database::{LogDatabase, ReadEnd};
pub use mark::BootId;
use queue::{Operation, SharedQueue};
use writer::{WriteStep, Writer};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The entry's index; the first is 0.
    pub index: u64,
    pub term: u64,
}

/// One entry. The payload is the caller's and is shared, not copied, until it reaches RocksDB.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub index: u64,
    /// Its term; never smaller than that of the entry before it.
    pub term: u64,
    /// The caller's bytes, at most [`LogDb::MAX_PAYLOAD`].
    pub payload: Bytes,
}

impl Entry {
    pub const fn position(&self) -> Position {
        Position {
            index: self.index,
            term: self.term,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PurgePoint {
    pub position: Position,
    /// The bytes given to [`LogDb::purge_to`] with it.
    pub caller_data: Bytes,
}

/// The ends of the log as accepted, which may be ahead of what is durable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bounds {
    pub purged: Option<PurgePoint>,
    /// The last entry, or the last purged one if there is no entry; `None` for a log never written.
    pub last: Option<Position>,
}

/// The condition of the log when it was opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TailState {
    /// Complete, as far as this node alone can tell.
    Clean,
    /// A power cut tore the last write, and the log now ends before it. The lost part may have been
    /// acknowledged, so the node must neither vote nor stand for election until a leader has
    /// brought it up to date. Reported at every start until [`LogDb::set_repaired`] was called.
    TornTail,
}

/// Called when the disk has carried out an operation, or with the reason why not. Runs on the
/// writer's thread, or on the caller's if the operation is refused at once, so it must not block.
pub type Callback = Box<dyn FnOnce(Result<(), Error>) + Send>;

/// One group commit: what one fsync covered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GroupCommit {
    pub operations: usize,
    /// From the call of RocksDB to its return, the fsync included.
    pub write_duration: Duration,
    /// Whether there was an fsync. A group that consists only of lazy saves needs none.
    pub synced: bool,
}

/// Receives the events of a log. Called on the writer's thread, so it must not block.
pub trait LogObserver: Send + Sync {
    fn on_group_written(&self, _group: &GroupCommit) {}

    /// The writer has stopped after an error and will never write again: end the process.
    fn on_stopped(&self, _reason: &str) {}
}

impl LogObserver for () {}

/// The key of the empty value that [`LogDb::rewrite_files`] writes.
const REWRITE_KEY: &str = "rewritten";

#[derive(Clone, derive_more::Debug)]
#[debug("LogOptions({boot:?})")]
pub struct LogOptions {
    /// The current run of the kernel. It decides whether a power cut can have torn the end of the
    /// log.
    pub boot: BootId,
    /// Receives groups, flushes and the end of the log.
    pub observer: Arc<dyn LogObserver>,
}

/// The open log of one node.
///
/// Calls return at once, with two exceptions. Reading entries older than the cache reads the disk.
/// Writing waits for space if 32 MiB are queued because the disk does not keep up.
#[derive(derive_more::Debug)]
#[debug("LogDb({tail_state:?}, {:?})", self.flushed_end())]
pub struct LogDb {
    shared: Arc<SharedQueue>,
    disk: Arc<LogDatabase>,
    tail_state: TailState,
    writer: Mutex<Option<JoinHandle<()>>>,
}

impl LogDb {
    /// The largest payload of one entry, in bytes. The largest command is a manifest with its
    /// files.
    pub const MAX_PAYLOAD: usize = 16 << 20;

    /// Opens the log of `identity` in `directory`, and creates it if the directory has never had
    /// one.
    ///
    /// Reads every entry: indexes must have no gap, terms must not fall, each checksum must match,
    /// and the log must not end before the mark. Otherwise this fails with [`Error::Damaged`] or
    /// [`Error::ForeignDirectory`], unless a power cut tore the end ([`TailState::TornTail`]).
    pub fn open(
        directory: &DataDir,
        identity: &Identity,
        options: LogOptions,
    ) -> Result<Self, Error> {
        Self::open_with(directory, identity, options, WriteStep::to_disk())
    }

    /// Like [`LogDb::open`], with the step that writes a group as an argument, so that tests can
    /// make it fail or wait.
    fn open_with(
        directory: &DataDir,
        identity: &Identity,
        options: LogOptions,
        write_step: WriteStep,
    ) -> Result<Self, Error> {
        let log = check::open(directory, identity, options.boot)?;
        let tail_state = log.mark.tail_state;
        let purged_position = log.stored_bounds.purged.as_ref().map(|it| it.position);
        let disk = Arc::new(log.disk);
        let shared = Arc::new(SharedQueue::new(log.stored_bounds, log.metas));
        let writer = Writer::new(
            Arc::clone(&shared),
            Arc::clone(&disk),
            write_step,
            directory.log_mark_file(),
            log.mark,
            purged_position,
            options.observer,
        );
        let thread = thread::Builder::new()
            .name("log-writer".to_owned())
            .spawn(move || writer.run())
            .map_err(|error| Error::disk("start the log's writer thread", error))?;
        Ok(Self {
            shared,
            disk,
            tail_state,
            writer: Mutex::new(Some(thread)),
        })
    }

    /// The condition of the log when it was opened.
    pub fn tail_state(&self) -> TailState {
        self.tail_state
    }

    /// Appends entries after the last one. They are readable when this returns, and durable when
    /// `on_done` gets `Ok`. Indexes continue the log without a gap; the first entry ever has index 0.
    pub fn append(&self, entries: Vec<Entry>, on_done: Callback) {
        self.shared.submit(Operation::Append(entries), on_done);
    }

    /// Writes a small value that must survive a power cut, such as a vote. Replaces the previous
    /// value.
    pub fn save_meta(&self, key: &'static str, value: Bytes, on_done: Callback) {
        self.shared.submit(Operation::SaveMeta(key, value), on_done);
    }

    /// Writes a small value that a crash may lose, such as the committed index. It is written
    /// within milliseconds, and goes to disk with the next operation that needs an fsync.
    pub fn save_meta_lazily(&self, key: &'static str, value: Bytes) {
        let operation = Operation::LazyMeta(key, value);
        self.shared.submit(operation, Box::new(|_| ()));
    }

    /// Removes every entry after `after`, or all entries if it is `None`. The mark is lowered
    /// durably before that. [`LogDb::flushed_end`] is lower as soon as this returns.
    pub fn truncate_after(&self, after: Option<u64>, on_done: Callback) {
        let end = after.map_or(0, |index| index.saturating_add(1));
        self.shared.submit(Operation::Truncate { end }, on_done);
    }

    /// Removes every entry up to and including `last_position`, and keeps its term and `caller_data` instead.
    ///
    /// `last_position` may lie beyond the end. A snapshot then replaces the whole log, which continues at
    /// `last_position.index + 1`. The caller must have that snapshot on disk before the call.
    pub fn purge_to(&self, last_position: Position, caller_data: Bytes, on_done: Callback) {
        let purge_point = PurgePoint {
            position: last_position,
            caller_data,
        };
        self.shared.submit(Operation::Purge(purge_point), on_done);
    }

    /// Rewrites the log's files, so that nothing of a purged entry is left on the disk. Returns
    /// false if something still reads old entries; the caller can try again. Appending goes on
    /// meanwhile.
    pub fn rewrite_files(&self) -> Result<bool, Error> {
        // A rewrite needs a row that was written since the log was opened, and only the writer
        // writes.
        let (sender, written) = std::sync::mpsc::sync_channel(1);
        let on_done = Box::new(move |result| drop(sender.send(result)));
        self.save_meta(REWRITE_KEY, Bytes::new(), on_done);
        let writer_ended_error = |_| Error::stopped("its writer has ended");
        written.recv().map_err(writer_ended_error)??;
        self.disk.rewrite_files()
    }

    /// Ends [`TailState::TornTail`] for good. The log and its small values must again have
    /// everything that this node may have acknowledged.
    pub fn set_repaired(&self, on_done: Callback) {
        self.shared.submit(Operation::SetRepaired, on_done);
    }

    /// The ends of the log, including entries that are not yet durable.
    pub fn bounds(&self) -> Result<Bounds, Error> {
        let (bounds, uncached_index) = self.shared.bounds()?;
        let Some(index) = uncached_index else {
            return Ok(bounds);
        };
        // Right after a truncation, the last entry may be older than the cache.
        let entry = self.disk.entry(index)?;
        Ok(Bounds {
            last: entry.map(|entry| entry.position()),
            ..bounds
        })
    }

    /// The entries of `range` that are in the log, without a gap, and at least one if there is any.
    /// Stops at `max_bytes` of payload. Recent entries come from memory.
    pub fn read(&self, range: Range<u64>, max_bytes: usize) -> Result<Vec<Entry>, Error> {
        loop {
            let plan = self.shared.plan_read(range.clone(), max_bytes)?;
            if plan.from_disk.is_empty() {
                return Ok(plan.cached);
            }
            let (mut entries, read_end) = self.disk.entries(plan.from_disk.clone(), max_bytes)?;
            // If there was a truncation or purge in between, the result mixes two logs, so it is
            // read again.
            if self.shared.removal_count() != plan.removal_count {
                continue;
            }
            if let ReadEnd::Missing(missing) = read_end {
                return Err(self.disk.missing_entry_error(missing));
            }
            if read_end == ReadEnd::EndOfRange {
                let used_bytes: usize = entries.iter().map(|entry| entry.payload.len()).sum();
                let budget = max_bytes.saturating_sub(used_bytes);
                cache::extend_in_budget(&mut entries, plan.cached, budget);
            }
            return Ok(entries);
        }
    }

    /// Like [`LogDb::read`], but never reads the disk: `None` if the disk would be needed.
    pub fn read_recent(
        &self,
        range: Range<u64>,
        max_bytes: usize,
    ) -> Result<Option<Vec<Entry>>, Error> {
        let plan = self.shared.plan_read(range, max_bytes)?;
        Ok(plan.from_disk.is_empty().then_some(plan.cached))
    }

    /// The latest value accepted under `key`, durable or still queued.
    pub fn meta(&self, key: &str) -> Result<Option<Bytes>, Error> {
        self.shared.meta(key)
    }

    /// Every index below this one is on this node's own disk, purged ones included. Never ahead of
    /// the disk: a truncation lowers it before the call returns.
    pub fn flushed_end(&self) -> u64 {
        self.shared.flushed_end()
    }

    /// Saves the mark before the next entries, so that their flush shows that all files of the log can be written.
    pub fn request_log_mark_write(&self) {
        let is_requested = &self.shared.is_log_mark_requested;
        is_requested.store(true, Ordering::Relaxed);
    }

    pub fn stop_reason(&self) -> Option<String> {
        self.shared.stop_reason()
    }

    /// A file of the log that was deleted, by its path in the data directory. Believe only an answer that repeats.
    pub fn missing_file(&self) -> Option<String> {
        self.disk.missing_file()
    }

    /// Writes the mark and everything that is queued, then stops the writer. Later calls are
    /// refused.
    pub fn close(&self) -> Result<(), Error> {
        self.shared.close();
        let thread = self.writer.lock().take();
        // A completion may drop the last reference to its log, and the writer's thread cannot wait
        // for itself.
        if let Some(thread) = thread
            && thread.thread().id() != thread::current().id()
        {
            // A panic was already recorded as the reason why the writer stopped.
            let _ = thread.join();
        }
        self.shared.check_not_stopped()
    }
}

impl Drop for LogDb {
    fn drop(&mut self) {
        // A caller that needs the error calls `close`. Here the thread must only not outlive its
        // log.
        let _ = self.close();
    }
}

#[cfg(test)]
mod tests;

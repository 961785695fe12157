//! The queue between the callers and the writer, and the log as accepted. One lock covers both, so that calls, queue
//! and readers all have the same order. The lock is never held during disk work.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::{Condvar, Mutex, MutexGuard};

use super::cache::{LogCache, ReadPlan, StoredBounds};
use super::{Bounds, Callback, Entry, PurgePoint};
use crate::error::Error;

/// Most bytes that may wait for the disk. Beyond this, callers wait for space: if a leader's disk stalls, its followers
/// should notice it instead of memory hiding it.
const QUEUE_BYTES: usize = 32 << 20;
/// Most bytes written under one fsync. Large enough for thousands of reports, small enough that the next vote does not
/// wait long.
const GROUP_BYTES: usize = 4 << 20;
/// What an operation costs in addition to its payload, so that empty operations are limited too.
const OPERATION_BYTES: usize = 64;
/// For this long after a write, a lazy save waits for the next operation. One follows every append, so it would
/// otherwise double the writes of a busy log.
const LAZY_SAVE_DELAY: Duration = Duration::from_millis(10);

pub(super) enum Operation {
    Append(Vec<Entry>),
    SaveMeta(&'static str, Bytes),
    LazyMeta(&'static str, Bytes),
    Truncate { end: u64 },
    Purge(PurgePoint),
    SetRepaired,
}

impl Operation {
    fn bytes(&self) -> usize {
        let payload = match self {
            Self::Append(entries) => entries.iter().fold(0, |sum: usize, entry| {
                sum.saturating_add(entry.payload.len())
                    .saturating_add(OPERATION_BYTES)
            }),
            Self::SaveMeta(_, value) | Self::LazyMeta(_, value) => value.len(),
            Self::Truncate { .. } | Self::Purge(_) | Self::SetRepaired => 0,
        };
        payload.saturating_add(OPERATION_BYTES)
    }
}

/// An accepted operation, with the entries that it removes from the disk.
pub(super) struct AcceptedOperation {
    pub(super) operation: Operation,
    /// The indexes that a truncation or a purge removes.
    pub(super) removed_indexes: Range<u64>,
    pub(super) on_done: Callback,
}

pub(super) enum NextWrite {
    /// Write these.
    Group(Vec<AcceptedOperation>),
    /// Nothing was queued before the given instant.
    Idle,
    /// Everything is written and nothing more will come.
    Closed,
}

pub(super) struct SharedQueue {
    state: Mutex<State>,
    /// Something was queued, or the log is closing.
    work_signal: Condvar,
    /// The queue has become shorter, or the log has stopped.
    space_signal: Condvar,
    flushed_end: AtomicU64,
    /// Whether a test of the disk waits for the next group.
    pub(super) is_log_mark_requested: AtomicBool,
}

struct State {
    queue: VecDeque<AcceptedOperation>,
    queued_bytes: usize,
    cache: LogCache,
    /// The caller's values as accepted.
    metas: BTreeMap<String, Bytes>,
    phase: Phase,
    /// Whether the writer wakes by itself within [`LAZY_SAVE_DELAY`].
    delays_lazy_saves: bool,
}

enum Phase {
    Open,
    Closing,
    Closed,
    Stopped(String),
}

impl SharedQueue {
    pub(super) fn new(stored_bounds: StoredBounds, metas: BTreeMap<String, Bytes>) -> Self {
        let cache = LogCache::new(stored_bounds);
        Self {
            is_log_mark_requested: AtomicBool::new(false),
            flushed_end: AtomicU64::new(cache.flushed_end()),
            state: Mutex::new(State {
                queue: VecDeque::new(),
                queued_bytes: 0,
                cache,
                metas,
                phase: Phase::Open,
                delays_lazy_saves: false,
            }),
            work_signal: Condvar::new(),
            space_signal: Condvar::new(),
        }
    }

    /// Accepts an operation and queues it, or reports at once to its caller why it was refused.
    pub(super) fn submit(&self, operation: Operation, on_done: Callback) {
        let mut state = self.state.lock();
        while state.queued_bytes > QUEUE_BYTES && matches!(state.phase, Phase::Open) {
            self.space_signal.wait(&mut state);
        }
        match state.accept(&operation) {
            Ok(removed) => {
                let is_delayed =
                    state.delays_lazy_saves && matches!(operation, Operation::LazyMeta(..));
                state.queued_bytes = state.queued_bytes.saturating_add(operation.bytes());
                state.queue.push_back(AcceptedOperation {
                    operation,
                    removed_indexes: removed,
                    on_done,
                });
                // Lowered under the lock. Otherwise the writer could raise it in between.
                self.flushed_end
                    .store(state.cache.flushed_end(), Ordering::Release);
                drop(state);
                if !is_delayed {
                    self.work_signal.notify_one();
                }
            }
            Err(error) => {
                drop(state);
                on_done(Err(error));
            }
        }
    }

    /// Waits for work, and returns the oldest operations: as many as one fsync should cover.
    pub(super) fn next(&self, until: Option<Instant>) -> NextWrite {
        let mut state = self.state.lock();
        if state.queue.is_empty() && matches!(state.phase, Phase::Open) {
            state.delays_lazy_saves = true;
            self.work_signal.wait_for(&mut state, LAZY_SAVE_DELAY);
            state.delays_lazy_saves = false;
        }
        loop {
            if !state.queue.is_empty() {
                let group = state.take_group();
                drop(state);
                self.space_signal.notify_all();
                return NextWrite::Group(group);
            }
            if matches!(state.phase, Phase::Closing) {
                return NextWrite::Closed;
            }
            match until {
                None => self.work_signal.wait(&mut state),
                Some(until) if until <= Instant::now() => return NextWrite::Idle,
                Some(until) => _ = self.work_signal.wait_until(&mut state, until),
            }
        }
    }

    /// Records that the writer has made a group durable.
    pub(super) fn record_written(&self, group: &[AcceptedOperation]) {
        let mut state = self.state.lock();
        for request in group {
            match &request.operation {
                Operation::Append(entries) => {
                    if let Some(last) = entries.last() {
                        state.cache.record_appended(last.index.saturating_add(1));
                    }
                }
                Operation::Truncate { .. } => state.cache.record_truncated(),
                Operation::Purge(purge_point) => state.cache.record_purged(purge_point.position),
                Operation::SaveMeta(..) | Operation::LazyMeta(..) | Operation::SetRepaired => {}
            }
        }
        state.cache.evict();
        let flushed_end = state.cache.flushed_end();
        self.flushed_end.store(flushed_end, Ordering::Release);
    }

    /// One past the last entry that the writer has written, regardless of queued truncations.
    pub(super) fn written_end(&self) -> u64 {
        self.state.lock().cache.written_end
    }

    /// Stops the log. Returns the queued operations, and refuses all later ones.
    pub(super) fn stop(&self, reason: &str) -> Vec<AcceptedOperation> {
        let mut state = self.state.lock();
        state.phase = Phase::Stopped(reason.to_owned());
        state.queued_bytes = 0;
        let queued_requests = state.queue.drain(..).collect();
        drop(state);
        self.space_signal.notify_all();
        queued_requests
    }

    pub(super) fn close(&self) {
        let mut state = self.state.lock();
        if matches!(state.phase, Phase::Open) {
            state.phase = Phase::Closing;
        }
        drop(state);
        self.work_signal.notify_all();
        self.space_signal.notify_all();
    }

    pub(super) fn record_closed(&self) {
        self.state.lock().phase = Phase::Closed;
    }

    pub(super) fn check_not_stopped(&self) -> Result<(), Error> {
        self.lock_for_read().map(drop)
    }

    pub(super) fn bounds(&self) -> Result<(Bounds, Option<u64>), Error> {
        self.lock_for_read().map(|state| state.cache.bounds())
    }

    pub(super) fn plan_read(&self, range: Range<u64>, max_bytes: usize) -> Result<ReadPlan, Error> {
        Ok(self.lock_for_read()?.cache.plan_read(range, max_bytes))
    }

    pub(super) fn removal_count(&self) -> u64 {
        self.state.lock().cache.removal_count
    }

    pub(super) fn meta(&self, key: &str) -> Result<Option<Bytes>, Error> {
        Ok(self.lock_for_read()?.metas.get(key).cloned())
    }

    pub(super) fn flushed_end(&self) -> u64 {
        self.flushed_end.load(Ordering::Acquire)
    }

    pub(super) fn stop_reason(&self) -> Option<String> {
        match &self.state.lock().phase {
            Phase::Stopped(reason) => Some(reason.clone()),
            Phase::Open | Phase::Closing | Phase::Closed => None,
        }
    }

    /// The state, for reading. After an error every read fails, because the entries in memory may never have reached
    /// the disk.
    fn lock_for_read(&self) -> Result<MutexGuard<'_, State>, Error> {
        let state = self.state.lock();
        match &state.phase {
            Phase::Stopped(reason) => Err(Error::stopped(reason)),
            Phase::Open | Phase::Closing | Phase::Closed => Ok(state),
        }
    }
}

impl State {
    /// Checks an operation against the current log and makes it visible to readers, or refuses it without a change.
    /// Returns the indexes to be removed from the disk.
    fn accept(&mut self, operation: &Operation) -> Result<Range<u64>, Error> {
        match &self.phase {
            Phase::Open => {}
            Phase::Closing | Phase::Closed => return Err(Error::stopped("it was closed")),
            Phase::Stopped(reason) => return Err(Error::stopped(reason)),
        }
        match operation {
            Operation::Append(entries) => {
                self.cache.check_append(entries)?;
                self.cache.append(entries);
            }
            Operation::SaveMeta(key, value) | Operation::LazyMeta(key, value) => {
                self.metas.insert((*key).to_owned(), value.clone());
            }
            Operation::Truncate { end } => return Ok(self.cache.truncate(*end)),
            Operation::Purge(purge_point) => {
                self.cache.check_purge(purge_point.position)?;
                return Ok(self.cache.purge(purge_point).unwrap_or_default());
            }
            Operation::SetRepaired => {}
        }
        Ok(0..0)
    }

    fn take_group(&mut self) -> Vec<AcceptedOperation> {
        let mut group = Vec::new();
        let mut bytes = 0_usize;
        while bytes < GROUP_BYTES
            && let Some(request) = self.queue.pop_front()
        {
            bytes = bytes.saturating_add(request.operation.bytes());
            group.push(request);
        }
        self.queued_bytes = self.queued_bytes.saturating_sub(bytes);
        group
    }
}

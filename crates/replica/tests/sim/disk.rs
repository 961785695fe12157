//! A simulated disk. After a crash it has all synced writes and a prefix of the others.
//!
//! One task writes the log, as one thread does for the real log: it takes everything that is
//! queued, waits for a virtual fsync, and only then calls the callbacks. The state is written at
//! once but synced only on request, as the real one is, so a crash takes its last commits.

mod image;
mod log;
mod state;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use ledger::{Changes, Memory};
use replica::interfaces::{MetaKey, Position, Record};
use testkit::Random;

pub use image::SimImage;
pub use log::SimLog;
pub use state::SimState;

#[derive(Clone, Debug, Default)]
struct Contents {
    purged: Option<(Position, Bytes)>,
    records: BTreeMap<u64, Record>,
    meta: BTreeMap<MetaKey, Bytes>,
}

#[derive(Debug, Clone)]
enum Write {
    Append(Vec<Record>),
    Truncate(Option<u64>),
    Purge(Position, Bytes),
    Meta(MetaKey, Bytes),
}

impl Contents {
    fn apply(&mut self, write: &Write) {
        match write {
            Write::Append(records) => {
                for record in records {
                    let index = record.index;
                    let next = self.last().map_or(0, |last| last.index + 1);
                    assert_eq!(index, next, "an append that leaves a gap or writes over");
                    self.records.insert(index, record.clone());
                }
            }
            Write::Truncate(after) => {
                let from = after.map_or(0, |after| after + 1);
                self.records.split_off(&from);
            }
            Write::Purge(to, label) => {
                self.records = self.records.split_off(&(to.index + 1));
                self.purged = Some((*to, label.clone()));
            }
            Write::Meta(key, value) => {
                self.meta.insert(*key, value.clone());
            }
        }
    }

    fn last(&self) -> Option<Position> {
        let last = self
            .records
            .last_key_value()
            .map(|(_, record)| record.position());
        last.or(self.purged.as_ref().map(|(position, _)| *position))
    }
}

/// The end of a log and its facts before its last flushed write.
#[derive(Debug)]
struct BeforeLastWrite {
    last: Option<u64>,
    meta: BTreeMap<MetaKey, Bytes>,
}

/// The state's rows and its label.
#[derive(Clone, Debug, Default)]
struct Rows {
    memory: Memory,
    applied: Option<Bytes>,
}

impl Rows {
    fn apply(&mut self, (changes, applied): &(Changes, Bytes)) {
        self.memory.absorb(changes.clone());
        self.applied = Some(applied.clone());
    }
}

#[derive(Debug)]
struct DurableData {
    log: Contents,
    queued: Vec<Write>,
    /// `None` if the last flushed write cannot be torn off.
    before_last_write: Option<BeforeLastWrite>,
    state: Rows,
    unsynced: Vec<(Changes, Bytes)>,
    image: Option<SimImage>,
    torn: bool,
    snapshots_installed: u64,
    /// The last entry that the log had purged when the state was lost.
    purged_at_state_loss: Option<u64>,
    random: Random,
    fsync_micros: Range<u64>,
    /// Fsyncs take this many times as long.
    slowness: u64,
    /// Whether the next fsync fails, and all writes after it.
    failing: bool,
    failed_fsyncs: u64,
    /// Whether the directory on this disk was admitted to the cluster.
    admitted: bool,
    lost_writes: u64,
    /// The highest entry that was ever written to the platter.
    highest_written: Option<u64>,
    /// The log entry in which each leaf was found.
    entry_of_leaf: BTreeMap<u64, u64>,
    slow_fsyncs: u64,
}

impl DurableData {
    /// Puts the queued writes on the platter, as one write.
    fn flush(&mut self) {
        let queued = std::mem::take(&mut self.queued);
        let removes = |write: &Write| matches!(write, Write::Truncate(_) | Write::Purge(..));
        // The real log has no flush for a hint, but writes it with the next entries.
        let is_hint = |write: &Write| matches!(write, Write::Meta(MetaKey::Committed, _));
        if queued.iter().any(removes) {
            self.before_last_write = None;
        } else if !queued.iter().all(is_hint) {
            self.before_last_write = Some(BeforeLastWrite {
                last: self.log.last().map(|last| last.index),
                meta: self.log.meta.clone(),
            });
        }
        for write in &queued {
            self.apply(write);
        }
    }

    fn apply(&mut self, write: &Write) {
        self.log.apply(write);
        if let Write::Append(records) = write {
            let last = records.last().map(|record| record.index);
            self.highest_written = self.highest_written.max(last);
        }
    }
}

/// The disk of one host. It outlives the host's processes.
#[derive(Clone, Debug)]
pub struct SimDisk(Arc<Mutex<DurableData>>);

impl SimDisk {
    /// A disk whose fsync takes a time from `fsync_micros`, in microseconds.
    pub fn new(seed: u64, fsync_micros: Range<u64>) -> Self {
        Self(Arc::new(Mutex::new(DurableData {
            log: Contents::default(),
            queued: Vec::new(),
            before_last_write: None,
            state: Rows::default(),
            unsynced: Vec::new(),
            image: None,
            torn: false,
            snapshots_installed: 0,
            purged_at_state_loss: None,
            random: Random::new(seed),
            fsync_micros,
            slowness: 1,
            failing: false,
            failed_fsyncs: 0,
            admitted: false,
            lost_writes: 0,
            highest_written: None,
            entry_of_leaf: BTreeMap::new(),
            slow_fsyncs: 0,
        })))
    }

    fn lock(&self) -> MutexGuard<'_, DurableData> {
        self.0.lock().unwrap()
    }

    /// Cuts the power. A prefix of the unsynced writes remains, separately for log and state.
    pub fn lose_power(&self) {
        let mut data = self.lock();
        let queued = std::mem::take(&mut data.queued);
        let surviving_count = data.random.below(queued.len() as u64 + 1);
        data.lost_writes += queued.len() as u64 - surviving_count;
        for write in queued.iter().take(surviving_count as usize) {
            data.apply(write);
        }
        let unsynced = std::mem::take(&mut data.unsynced);
        let surviving_count = data.random.below(unsynced.len() as u64 + 1);
        data.lost_writes += unsynced.len() as u64 - surviving_count;
        data.failing = false;
        data.before_last_write = None;
        // Only the process knows which copy is the current one.
        data.image = None;
        for commit in unsynced.iter().take(surviving_count as usize) {
            data.state.apply(commit);
        }
    }

    /// How many writes power cuts have taken, of log and state.
    pub fn lost_writes(&self) -> u64 {
        self.lock().lost_writes
    }

    /// Makes every fsync take `times` as long as it would.
    pub fn set_slowness(&self, times: u64) {
        self.lock().slowness = times.max(1);
    }

    /// The next fsync fails, and every write after it, until the power goes.
    pub fn fail_next_fsync(&self) {
        self.lock().failing = true;
    }

    /// How many fsyncs have failed.
    pub fn failed_fsyncs(&self) -> u64 {
        self.lock().failed_fsyncs
    }

    pub fn wipe(&self) {
        let mut data = self.lock();
        data.log = Contents::default();
        data.queued.clear();
        data.state = Rows::default();
        data.unsynced.clear();
        data.image = None;
        data.torn = false;
        data.purged_at_state_loss = None;
        data.admitted = false;
        data.highest_written = None;
        data.entry_of_leaf.clear();
    }

    /// Deletes the state, as if it had been unreadable and set aside. The log does not change.
    pub fn lose_state(&self) {
        let mut data = self.lock();
        data.state = Rows::default();
        data.unsynced.clear();
        data.image = None;
        data.purged_at_state_loss = data.log.purged.as_ref().map(|(to, _)| to.index);
    }

    /// Whether the log has dropped its beginning.
    pub fn has_purged(&self) -> bool {
        self.lock().log.purged.is_some()
    }

    /// Whether the state was lost and cannot be rebuilt from the log alone.
    pub fn lacks_state(&self) -> bool {
        self.lock().purged_at_state_loss.is_some()
    }

    /// Records that the directory on this disk was admitted to the cluster.
    pub fn admit(&self) {
        self.lock().admitted = true;
    }

    /// Whether the directory was admitted to the cluster.
    pub fn is_admitted(&self) -> bool {
        self.lock().admitted
    }

    /// Whether the disk was admitted, has its state and has no torn log.
    pub fn is_healthy(&self) -> bool {
        self.is_admitted() && !self.lacks_state() && !self.is_torn()
    }

    /// Whether the leaf at `index`, which is `note`, would survive a power cut now that takes every
    /// unflushed write: in the state, or in an entry of the log.
    pub fn would_keep_leaf(&self, index: u64, note: &[u8]) -> bool {
        let mut data = self.lock();
        let has_note =
            |record: &Record| record.payload.windows(note.len()).any(|part| part == note);
        // It is mostly still where it was found before, and searching a long log is slow.
        let known_entry = data.entry_of_leaf.get(&index);
        if known_entry.is_some_and(|at| data.log.records.get(at).is_some_and(has_note)) {
            return true;
        }
        let view = ledger::View::new(&data.state.memory);
        let leaf = view.leaf(tlog::LeafIndex::new(index)).unwrap();
        if leaf.as_deref() == Some(note) {
            return true;
        }
        let mut records = data.log.records.iter().rev();
        let found = records
            .find(|(_, record)| has_note(record))
            .map(|(at, _)| *at);
        data.entry_of_leaf.extend(found.map(|at| (index, at)));
        found.is_some()
    }

    /// The value that a fact would have after a power cut now that takes every unflushed write.
    pub fn durable_meta(&self, key: MetaKey) -> Option<Bytes> {
        self.lock().log.meta.get(&key).cloned()
    }

    /// The highest entry that was written to the platter since it was empty.
    pub fn highest_written(&self) -> Option<u64> {
        self.lock().highest_written
    }

    /// How many fsyncs took longer than they should.
    pub fn slow_fsyncs(&self) -> u64 {
        self.lock().slow_fsyncs
    }

    /// A copy of this disk as it would be after a power cut now that takes every unflushed write.
    pub fn copy_after_power_cut(&self) -> Self {
        let data = self.lock();
        Self(Arc::new(Mutex::new(DurableData {
            log: data.log.clone(),
            queued: Vec::new(),
            before_last_write: None,
            state: data.state.clone(),
            unsynced: Vec::new(),
            image: None,
            torn: data.torn,
            snapshots_installed: 0,
            purged_at_state_loss: data.purged_at_state_loss,
            random: Random::new(1),
            fsync_micros: data.fsync_micros.clone(),
            slowness: 1,
            failing: false,
            failed_fsyncs: 0,
            admitted: data.admitted,
            lost_writes: 0,
            highest_written: data.highest_written,
            entry_of_leaf: BTreeMap::new(),
            slow_fsyncs: 0,
        })))
    }

    pub fn snapshots_installed(&self) -> u64 {
        self.lock().snapshots_installed
    }

    /// Makes the log look torn.
    pub fn tear(&self) {
        self.lock().torn = true;
    }

    /// Tears off the queued writes and the last flushed one, which the node may have acknowledged.
    /// That is the most that the real log accepts as torn. Call it before `lose_power`. Returns
    /// whether a flushed write was lost.
    pub fn tear_last_write(&self) -> bool {
        let mut data = self.lock();
        data.torn = true;
        data.queued.clear();
        let Some(before) = data.before_last_write.take() else {
            return false;
        };
        data.log.apply(&Write::Truncate(before.last));
        data.log.meta = before.meta;
        true
    }

    /// Protects the writes so far from being torn off, as the real log's mark does once a second.
    pub fn advance_log_mark(&self) {
        self.lock().before_last_write = None;
    }

    /// Cuts the log back to what it was on `earlier`, and makes it look torn.
    pub fn tear_back_to(&self, earlier: &Self) {
        let log = earlier.lock().log.clone();
        let mut data = self.lock();
        data.queued.clear();
        data.log = log;
        data.torn = true;
    }

    /// Whether the log looks torn.
    pub fn is_torn(&self) -> bool {
        self.lock().torn
    }

    /// The last index that is on the platter without a gap.
    pub fn durable_index(&self) -> Option<u64> {
        self.lock().log.last().map(|last| last.index)
    }

    /// The tree size that the state would have, at least, after a power cut now.
    pub fn durable_tree_size(&self) -> u64 {
        let data = self.lock();
        let size = ledger::View::new(&data.state.memory).tree_size();
        size.unwrap().get()
    }

    /// Opens the log; its writer runs on the current host until the log is dropped.
    pub fn open_log(&self) -> SimLog {
        SimLog::open(self.clone())
    }

    pub fn open_state(&self) -> SimState {
        SimState::open(self.clone())
    }
}

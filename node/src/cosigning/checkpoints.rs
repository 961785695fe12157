//! The published checkpoints of this node's log. They are kept permanently, in the order in which they arrived, and are
//! found by size and by level. The caller decides which policy a checkpoint satisfies. This module verifies only the
//! file.
//!
//! ```text
//! checkpoints.log = *record
//! record          = length u32 (big-endian), first 8 bytes of SHA-256(content), content
//! content         = level u8, checkpoint
//! ```
//! A checkpoint that gained lines is written again as a whole. The newest record of a size counts.
//!
//! Nothing waits for the disk here: records stay in memory until a task has written them. A power failure can lose the
//! last second of records, and the next start cuts off the damaged end. This loses nothing: the checkpoint is signed
//! again or received from a peer, issued receipts contain it, and the cosigner's own file records what it signed.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufReader, Read};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use parking_lot::Mutex;
use receipt::ReceiptLevel;
use tlog::{LeafIndex, SignedCheckpoint, TreeSize};
use tokio::sync::{Notify, watch};

mod times;

pub(crate) use times::cosign_time;

/// The largest record content: a level and the largest checkpoint.
const MAX_RECORD: usize = 1 + tlog::Limits::CHECKPOINT.bytes;

const HEADER_BYTES: u64 = 12;

/// Bytes of a record between its length and its checkpoint.
const PREFIX_BYTES: u8 = 9;

/// The number of bytes per read when the file is opened.
const READ_AHEAD: usize = 256 * 1024;

/// How much the lines of a published checkpoint prove.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CheckpointLevel {
    /// A majority of the nodes has cosigned: enough for a receipt.
    Majority,
    /// Enough nodes for the final level have cosigned, but an outside witness has not signed yet.
    Witnessable,
    Final,
}

impl CheckpointLevel {
    fn byte(self) -> u8 {
        match self {
            Self::Majority => 1,
            Self::Witnessable => 2,
            Self::Final => 3,
        }
    }

    fn from_byte(byte: u8) -> Option<Self> {
        let levels = [Self::Majority, Self::Witnessable, Self::Final];
        levels.into_iter().find(|level| level.byte() == byte)
    }
}

/// The file of published checkpoints with its index.
#[derive(Debug)]
pub(crate) struct Checkpoints {
    store: Mutex<RecordFile>,
    newest: watch::Sender<Option<Arc<SignedCheckpoint>>>,
    /// A second handle of the file, for writing and flushing. The first is used only for reading.
    writer: File,
    write_lock: Mutex<()>,
    unflushed: Notify,
}

#[derive(Debug)]
struct RecordFile {
    file: File,
    written_end: u64,
    /// The records that follow them.
    unwritten: Vec<u8>,
    end: u64,
    /// The position of the newest record for each covered size.
    positions: BTreeMap<TreeSize, RecordPosition>,
    final_sizes: BTreeSet<TreeSize>,
    /// The newest size of at least the level `Witnessable`.
    witnessable_size: TreeSize,
}

#[derive(Debug, Clone, Copy)]
struct RecordPosition {
    /// The offset of the checkpoint, after its level.
    offset: u64,
    length: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InsertResult {
    /// It has a new size or new lines.
    Added,
    /// It contained nothing new.
    Known,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum InsertError {
    #[error("a checkpoint of size {size} with another root is published already")]
    Contradiction { size: TreeSize },
    #[error("keep a checkpoint: {0}")]
    Disk(#[from] io::Error),
}

impl Checkpoints {
    /// Opens the file, and creates it if absent. An incomplete record at the end is removed.
    pub(crate) fn open(path: &Path) -> io::Result<Self> {
        let file = File::options()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(path)?;
        let length = file.metadata()?.len();
        let mut store = RecordFile {
            file,
            written_end: 0,
            unwritten: Vec::new(),
            end: 0,
            positions: BTreeMap::new(),
            final_sizes: BTreeSet::new(),
            witnessable_size: TreeSize::ZERO,
        };
        store.scan(length)?;
        store.written_end = store.end;
        if store.end < length {
            let bytes = length.saturating_sub(store.end);
            tracing::warn!(
                bytes,
                "removed an incomplete record from the published checkpoints"
            );
            store.file.set_len(store.end)?;
            store.file.sync_all()?;
        }
        let newest = store.newest()?.map(Arc::new);
        Ok(Self {
            writer: store.file.try_clone()?,
            write_lock: Mutex::new(()),
            unflushed: Notify::new(),
            store: Mutex::new(store),
            newest: watch::Sender::new(newest),
        })
    }

    /// Keeps a checkpoint and notifies the watchers. It is merged with the known lines of an equal checkpoint, and the
    /// merged lines get a level.
    pub(crate) fn insert(
        &self,
        signed: SignedCheckpoint,
        level_of: impl FnOnce(&SignedCheckpoint) -> CheckpointLevel,
    ) -> Result<InsertResult, InsertError> {
        let size = signed.checkpoint().size;
        let mut store = self.store.lock();
        let stored = store.read(size)?;
        let merged = match stored {
            None => signed,
            Some(stored) if stored.checkpoint() != signed.checkpoint() => {
                return Err(InsertError::Contradiction { size });
            }
            Some(stored) => {
                let line_count = stored.lines().len();
                let lines = signed.lines().iter().cloned();
                let merged = lines.fold(stored, SignedCheckpoint::with_line);
                if merged.lines().len() == line_count {
                    return Ok(InsertResult::Known);
                }
                merged
            }
        };
        store.append(&merged, level_of(&merged))?;
        self.unflushed.notify_one();
        self.newest.send_if_modified(|newest| {
            let newest_size = newest.as_ref().map(|it| it.checkpoint().size);
            let is_newer = newest_size.is_none_or(|newest_size| newest_size <= size);
            if is_newer {
                *newest = Some(Arc::new(merged));
            }
            is_newer
        });
        Ok(InsertResult::Added)
    }

    /// Returns when something was kept since the last call returned.
    pub(crate) async fn wait_for_insert(&self) {
        self.unflushed.notified().await;
    }

    /// Writes the kept checkpoints to the file, so that they survive the end of the process.
    pub(crate) fn write(&self) -> io::Result<()> {
        let _guard = self.write_lock.lock();
        let (records, offset, end) = {
            let store = self.store.lock();
            (store.unwritten.clone(), store.written_end, store.end)
        };
        self.writer.write_all_at(&records, offset)?;
        let mut store = self.store.lock();
        store.unwritten.drain(..records.len());
        store.written_end = end;
        Ok(())
    }

    /// Makes the kept checkpoints durable. Blocks for one fsync.
    pub(crate) fn flush(&self) -> io::Result<()> {
        self.write()?;
        self.writer.sync_data()
    }

    pub(crate) fn watch(&self) -> watch::Receiver<Option<Arc<SignedCheckpoint>>> {
        self.newest.subscribe()
    }

    pub(crate) fn newest(&self) -> Option<Arc<SignedCheckpoint>> {
        self.newest.borrow().clone()
    }

    /// The size of the newest checkpoint; zero before the first.
    pub(crate) fn newest_size(&self) -> TreeSize {
        let newest = self.newest.borrow();
        let size = newest.as_ref().map(|newest| newest.checkpoint().size);
        size.unwrap_or(TreeSize::ZERO)
    }

    /// The first published checkpoint whose tree contains this leaf.
    pub(crate) fn first_covering(&self, leaf: LeafIndex) -> io::Result<Option<SignedCheckpoint>> {
        let store = self.store.lock();
        let first_size = store.size_covering(leaf);
        first_size.map_or(Ok(None), |size| store.read(size))
    }

    /// The size and bytes of the first checkpoint of this level whose tree contains the leaf. All receipts of a
    /// checkpoint share these bytes, so they are not parsed and written again for each.
    pub(crate) fn bytes_covering(
        &self,
        leaf: LeafIndex,
        level: ReceiptLevel,
    ) -> io::Result<Option<(TreeSize, Vec<u8>)>> {
        let store = self.store.lock();
        let first_size = match level {
            ReceiptLevel::Receipt => store.size_covering(leaf),
            ReceiptLevel::Final => {
                let mut covering = store.final_sizes.range(leaf.min_tree_size()..);
                covering.next().copied()
            }
        };
        let Some((size, position)) =
            first_size.and_then(|size| store.positions.get_key_value(&size))
        else {
            return Ok(None);
        };
        Ok(Some((*size, store.verified_bytes(*position)?)))
    }

    pub(crate) fn newest_final(&self) -> io::Result<Option<SignedCheckpoint>> {
        let store = self.store.lock();
        let newest = store.final_sizes.last();
        newest.map_or(Ok(None), |size| store.read(*size))
    }

    /// The size of the newest final checkpoint; zero before the first.
    pub(crate) fn newest_final_size(&self) -> TreeSize {
        let store = self.store.lock();
        store.final_sizes.last().copied().unwrap_or_default()
    }

    /// The newest checkpoint of at least the level `Witnessable`, if it is larger than `size`.
    pub(crate) fn witnessable_above(&self, size: TreeSize) -> io::Result<Option<SignedCheckpoint>> {
        let store = self.store.lock();
        if store.witnessable_size > size {
            store.read(store.witnessable_size)
        } else {
            Ok(None)
        }
    }

    /// The newest checkpoint whose tree has at most `size` leaves. A checkpoint may arrive from a peer before this node
    /// has applied its last leaves.
    pub(crate) fn newest_within(&self, size: TreeSize) -> io::Result<Option<SignedCheckpoint>> {
        let store = self.store.lock();
        let newest = store.newest_within(size);
        newest.map_or(Ok(None), |size| store.read(size))
    }

    /// The size of that checkpoint; zero if there is none.
    pub(crate) fn newest_size_within(&self, size: TreeSize) -> TreeSize {
        self.store.lock().newest_within(size).unwrap_or_default()
    }

    pub(crate) fn at_size(&self, size: TreeSize) -> io::Result<Option<SignedCheckpoint>> {
        self.store.lock().read(size)
    }
}

/// Logs a failed read. The checkpoint then counts as missing.
pub(crate) fn log_if_unreadable<T>(read: io::Result<Option<T>>) -> Option<T> {
    read.unwrap_or_else(|error| {
        tracing::error!(%error, "the published checkpoints cannot be read");
        None
    })
}

impl Drop for Checkpoints {
    fn drop(&mut self) {
        // If this fails, the checkpoints are signed again or received from a peer.
        let _ = self.write();
    }
}

impl RecordFile {
    /// Finds the records of a file of `length` bytes, up to the first incomplete one. A node with a million reports has
    /// hundreds of thousands of records and reads them before it answers. So this only checks each record's sum and
    /// reads its size.
    fn scan(&mut self, length: u64) -> io::Result<()> {
        let mut reader = BufReader::with_capacity(READ_AHEAD, &self.file);
        let mut records = Vec::new();
        let mut end = 0_u64;
        let mut content = Vec::new();
        while let Some(record) = next_record(&mut reader, length.saturating_sub(end), &mut content)?
        {
            end = end.saturating_add(HEADER_BYTES.saturating_add(record.length));
            records.push((record, end));
        }
        for (record, end) in records {
            self.index_record(record.size, record.level, record.length, end);
        }
        Ok(())
    }

    fn append(&mut self, signed: &SignedCheckpoint, level: CheckpointLevel) -> io::Result<()> {
        let mut content = vec![level.byte()];
        content.extend_from_slice(&signed.to_bytes());
        let too_large = || io::Error::other("the checkpoint is too large");
        let length = u32::try_from(content.len()).map_err(|_| too_large())?;
        if content.len() > MAX_RECORD {
            return Err(too_large());
        }
        self.unwritten.extend_from_slice(&length.to_be_bytes());
        self.unwritten.extend_from_slice(&checksum(&content));
        self.unwritten.extend_from_slice(&content);
        let length = u64::from(length);
        let end = self.end.saturating_add(HEADER_BYTES).saturating_add(length);
        self.index_record(signed.checkpoint().size, level, length, end);
        Ok(())
    }

    /// Indexes a record with `length` bytes of content that ends at `end`.
    fn index_record(&mut self, size: TreeSize, level: CheckpointLevel, length: u64, end: u64) {
        let length = length.saturating_sub(1);
        let position = RecordPosition {
            offset: end.saturating_sub(length),
            length: usize::try_from(length).unwrap_or(usize::MAX),
        };
        self.positions.insert(size, position);
        if level == CheckpointLevel::Final {
            self.final_sizes.insert(size);
        }
        if level >= CheckpointLevel::Witnessable {
            self.witnessable_size = self.witnessable_size.max(size);
        }
        self.end = end;
    }

    fn size_covering(&self, leaf: LeafIndex) -> Option<TreeSize> {
        let mut sizes = self.positions.range(leaf.min_tree_size()..);
        sizes.next().map(|(size, _)| *size)
    }

    fn newest_within(&self, size: TreeSize) -> Option<TreeSize> {
        let mut sizes = self.positions.range(..=size);
        sizes.next_back().map(|(size, _)| *size)
    }

    fn newest(&self) -> io::Result<Option<SignedCheckpoint>> {
        let last = self.positions.last_key_value();
        last.map_or(Ok(None), |(size, _)| self.read(*size))
    }

    fn read(&self, size: TreeSize) -> io::Result<Option<SignedCheckpoint>> {
        let Some(position) = self.positions.get(&size) else {
            return Ok(None);
        };
        let signed = SignedCheckpoint::parse(&self.bytes(*position)?);
        signed.map(Some).map_err(io::Error::other)
    }

    /// A checkpoint's bytes, if they still have their record's sum.
    fn verified_bytes(&self, position: RecordPosition) -> io::Result<Vec<u8>> {
        let mut bytes = self.bytes(RecordPosition {
            offset: position.offset.saturating_sub(PREFIX_BYTES.into()),
            length: position.length.saturating_add(PREFIX_BYTES.into()),
        })?;
        match bytes.split_first_chunk() {
            Some((sum, content)) if checksum(content) == *sum => {
                Ok(bytes.split_off(PREFIX_BYTES.into()))
            }
            Some(_) | None => Err(io::Error::other("a checkpoint's record is damaged")),
        }
    }

    fn bytes(&self, position: RecordPosition) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; position.length];
        match position.offset.checked_sub(self.written_end) {
            None => self.file.read_exact_at(&mut bytes, position.offset)?,
            Some(offset) => {
                let mut unwritten = io::Cursor::new(&self.unwritten);
                unwritten.set_position(offset);
                unwritten.read_exact(&mut bytes)?;
            }
        }
        Ok(bytes)
    }
}

struct CheckpointRecord {
    size: TreeSize,
    level: CheckpointLevel,
    /// The length of its content in bytes.
    length: u64,
}

/// Reads the next record. `None` at the end, or if the rest is not a complete record. All records share the buffer
/// `content`.
fn next_record(
    reader: &mut impl Read,
    remaining: u64,
    content: &mut Vec<u8>,
) -> io::Result<Option<CheckpointRecord>> {
    if remaining < HEADER_BYTES {
        return Ok(None);
    }
    let mut length = [0; 4];
    let mut sum = [0; 8];
    reader.read_exact(&mut length)?;
    reader.read_exact(&mut sum)?;
    let length = u32::from_be_bytes(length);
    let content_len = usize::try_from(length).unwrap_or(usize::MAX);
    if content_len > MAX_RECORD || u64::from(length) > remaining.saturating_sub(HEADER_BYTES) {
        return Ok(None);
    }
    content.resize(content_len, 0);
    reader.read_exact(content)?;
    if checksum(content) != sum {
        return Ok(None);
    }
    let Some((level, checkpoint)) = content.split_first() else {
        return Ok(None);
    };
    let (Some(level), Some(size)) = (CheckpointLevel::from_byte(*level), parse_size(checkpoint))
    else {
        return Ok(None);
    };
    Ok(Some(CheckpointRecord {
        size,
        level,
        length: u64::from(length),
    }))
}

/// The size in the second line of a checkpoint.
fn parse_size(checkpoint: &[u8]) -> Option<TreeSize> {
    let line = checkpoint.split(|byte| *byte == b'\n').nth(1)?;
    let size = std::str::from_utf8(line).ok()?.parse().ok()?;
    Some(TreeSize::new(size))
}

fn checksum(bytes: &[u8]) -> [u8; 8] {
    let hash = tlog::sha256(bytes);
    hash.as_bytes().first_chunk().copied().unwrap_or_default()
}

#[cfg(test)]
mod tests;

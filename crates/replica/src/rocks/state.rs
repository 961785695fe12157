//! The state in RocksDB, and its images: copies of the state that are sent to other nodes.
//!
//! The ledger's tables are column families with the same names. One more, `replica`, has a single
//! row with the last applied position. It is written in the same batch as the rows that it
//! describes.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;

use caucus::Roster;
use headquarters::Headquarters;
use ledger::{CachedValue, Changes, Fault, KeyGroup, Overlay, Table, Tables, Value, Visit};
use lru::LruCache;
use store::{DataDir, Folder, StateDb, StateSnapshot, StateStore};
use tlog::{Hash, SignatureLine, VerifierKey};

use super::cache::{CommitCount, NotCached, TableCache};
use super::roster::RosterCache;
use super::write_buffer::{PendingCommits, WriteBuffer};
use crate::interfaces::{Image, ImageFile, IncomingImage, State};
use crate::state_machine::read_position;
use crate::verified_lines::VerifiedLines;
use crate::wire;

const REPLICA_TABLE: &str = "replica";
const APPLIED_KEY: &[u8] = b"applied";

/// How many decoded files and leaves are kept: the current reports of a night of 1,765 units, and those that replace
/// them. Each is a few kilobytes. A larger election keeps two for each unit.
const DECODED_CAPACITY: NonZeroUsize = NonZeroUsize::new(4_096).unwrap();

/// With this many unwritten rows, a commit writes them itself. These are some hundred reports.
const MAX_BUFFERED_ROWS: usize = 8_192;

#[derive(Debug)]
pub struct RocksState {
    store: Arc<StateStore>,
    write_buffer: WriteBuffer,
    cache: TableCache,
    verified_lines: VerifiedLines,
    roster: RosterCache,
    /// Decoded files and leaves, by their hashes.
    decoded: Mutex<LruCache<Hash, CachedValue>>,
    images_dir: PathBuf,
    next_image: AtomicU64,
    latest_image: Mutex<Option<RocksImage>>,
}

impl RocksState {
    /// Opens the state in `directory`, or makes an empty one. Images of an earlier run are deleted,
    /// because a crash may have left them incomplete. openraft makes a new one at the start if the log
    /// was purged.
    pub fn open(directory: &DataDir) -> Result<Self, store::Error> {
        let mut tables: Vec<&'static str> = Table::ALL.iter().map(|table| table.name()).collect();
        tables.push(REPLICA_TABLE);
        let store = StateStore::open(directory, &tables)?;
        let images_dir = directory.snapshots_folder()?;
        for entry in fs::read_dir(&images_dir).into_iter().flatten().flatten() {
            // An image that cannot be deleted only takes space, because a new one gets another name.
            let _ = fs::remove_dir_all(entry.path());
        }
        let cache = TableCache::default();
        cache.load(&store.current())?;
        Ok(Self {
            store: Arc::new(store),
            write_buffer: WriteBuffer::default(),
            cache,
            verified_lines: VerifiedLines::default(),
            roster: RosterCache::default(),
            decoded: Mutex::new(LruCache::sparse(DECODED_CAPACITY)),
            images_dir,
            next_image: AtomicU64::new(0),
            latest_image: Mutex::new(None),
        })
    }

    /// The database behind it. It lacks the commits since the last [`Self::write_pending`].
    pub fn database(&self) -> Arc<StateDb> {
        self.store.current()
    }

    /// Writes all commits so far to the database, in one batch. They then survive the end of the process.
    pub fn write_pending(&self) -> Result<(), store::Error> {
        self.write_buffer.write(|rows, applied_label| {
            let rows = rows.into_iter();
            let rows = rows.map(|row| (row.table.name(), &*row.key, row.value.as_deref()));
            let position = (REPLICA_TABLE, APPLIED_KEY, Some(applied_label));
            self.store.current().write(rows.chain([position]))
        })
    }

    /// Whether commands of headquarters are missing, because a release that skips them ran on this
    /// state after headquarters had begun.
    pub fn has_skipped_headquarters_commands(&self) -> Result<bool, Fault> {
        let applied_label = State::applied(self).map_err(to_fault(Table::Side))?;
        let applies_headquarters = applied_label.is_some_and(wire::applies_headquarters);
        Ok(!applies_headquarters && Headquarters::new(self, 0).was_used()?)
    }

    /// Reads the state at one moment, while commits go on.
    pub fn read_snapshot<R>(&self, read: impl FnOnce(&TablesSnapshot<'_>) -> R) -> R {
        // Read before the snapshot is taken: the snapshot includes these commits, and may include
        // more.
        let commits = self.cache.written_commits();
        // The database is chosen at the same moment, so that it is the one that these commits belong to.
        let database = OnceCell::new();
        let snapshot = || database.get_or_init(|| self.store.current()).snapshot();
        let (pending, snapshot) = self.write_buffer.pending_with_snapshot(snapshot);
        let tables = TablesSnapshot {
            state: self,
            stored: StoredRows(snapshot),
            pending,
            commits,
        };
        read(&tables)
    }

    /// Makes `image` the current one, unless a newer state was installed while it was made.
    fn set_if_newer(&self, image: &RocksImage) {
        let last_id = |image: &RocksImage| {
            let position = read_position(image.applied.clone());
            position.ok().and_then(|position| position.last_log_id)
        };
        let mut current = self.latest_image.lock();
        if current.as_ref().and_then(last_id) <= last_id(image) {
            *current = Some(image.clone());
        }
    }

    /// An unused path for an image. Deleting an image of an earlier run may have failed.
    fn new_path(&self) -> PathBuf {
        loop {
            let number = self.next_image.fetch_add(1, Ordering::Relaxed);
            let path = self.images_dir.join(format!("{number:08}"));
            if !path.exists() {
                return path;
            }
        }
    }
}

impl Drop for RocksState {
    fn drop(&mut self) {
        // If this fails, the next start applies these commits again.
        let _ = self.write_pending();
    }
}

fn to_fault<E: Into<io::Error>>(table: Table) -> impl FnOnce(E) -> Fault {
    move |error: E| Fault::Storage {
        table,
        what: error.into().to_string(),
    }
}

impl Tables for RocksState {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let cached = self.cache.read(CommitCount::ALL, table, key);
        cached.or_else(|NotCached| self.read_snapshot(|tables| tables.read(table, key)))
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        let cached = self.cache.scan(CommitCount::ALL, table, prefix, visit);
        cached.or_else(|NotCached| self.read_snapshot(|tables| tables.scan(table, prefix, visit)))
    }

    fn accepts(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        // Applying is the last check of a note.
        self.verified_lines
            .verifies_without_caching(key, text, line)
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        self.cache.indexed_keys(group)
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.decoded.lock().get(hash).cloned()
    }

    fn remember(&self, hash: &Hash, decoded: &CachedValue) {
        let capacity = NonZeroUsize::new(self.cache.row_count(Table::Unit).saturating_mul(2));
        let mut cache = self.decoded.lock();
        if let Some(capacity) = capacity.filter(|it| *it > cache.cap()) {
            cache.resize(capacity);
        }
        cache.put(*hash, Arc::clone(decoded));
    }
}

/// The state at one moment.
#[expect(
    missing_debug_implementations,
    reason = "a handle to a RocksDB snapshot, which has nothing to show"
)]
pub struct TablesSnapshot<'a> {
    state: &'a RocksState,
    stored: StoredRows<'a>,
    pending: PendingCommits,
    commits: CommitCount,
}

/// The rows that the database had at one moment.
struct StoredRows<'a>(StateSnapshot<'a>);

impl Tables for StoredRows<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let row = self.0.get(table.name(), key).map_err(to_fault(table))?;
        Ok(row.map(Value::from))
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        let scanned = self.0.scan(table.name(), prefix, visit);
        scanned.map_err(to_fault(table))
    }
}

impl TablesSnapshot<'_> {
    /// The last log entry that this state has applied, from the same snapshot as every row; `None` before the
    /// first. [`Replica::applied_watch`](crate::Replica::applied_watch) is updated after the commit and must not be
    /// paired with data read here.
    pub fn applied_index(&self) -> Result<Option<u64>, Fault> {
        let position = read_position(self.applied().map_err(to_fault(Table::Side))?);
        let position = position.map_err(to_fault(Table::Side))?;
        Ok(position.last_log_id.map(|log_id| log_id.index))
    }

    /// The label of the last commit.
    fn applied(&self) -> Result<Option<Bytes>, store::Error> {
        if let Some(applied_label) = self.pending.applied_label() {
            return Ok(Some(applied_label.clone()));
        }
        let row = self.stored.0.get(REPLICA_TABLE, APPLIED_KEY)?;
        Ok(row.map(Bytes::from))
    }
}

impl Tables for TablesSnapshot<'_> {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        let cached = self.state.cache.read(self.commits, table, key);
        cached.or_else(|NotCached| match self.pending.newest_change(table, key) {
            Some(value) => Ok(value.clone()),
            None => self.stored.read(table, key),
        })
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        let cached = self.state.cache.scan(self.commits, table, prefix, visit);
        cached.or_else(|NotCached| {
            let mut overlay = Overlay::new(&self.stored);
            overlay.absorb(self.pending.changes_with_prefix(table, prefix));
            overlay.scan(table, prefix, visit)
        })
    }

    fn accepts(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        self.state.verified_lines.verifies(key, text, line)
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        self.state.indexed_keys(group)
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        self.state.recall(hash)
    }

    fn remember(&self, hash: &Hash, decoded: &CachedValue) {
        self.state.remember(hash, decoded);
    }

    fn kept_roster(&self) -> Option<Arc<Roster>> {
        let RocksState { cache, roster, .. } = self.state;
        roster.get(cache.last_change(self.commits, Table::OF_ROSTER).ok()?)
    }

    fn keep_roster(&self, new_roster: &Arc<Roster>) {
        let RocksState { cache, roster, .. } = self.state;
        if let Ok(last_change) = cache.last_change(self.commits, Table::OF_ROSTER) {
            roster.put(last_change, Arc::clone(new_roster));
        }
    }
}

impl State for RocksState {
    type Image = RocksImage;
    type IncomingImage = RocksIncomingImage;

    fn applied(&self) -> io::Result<Option<Bytes>> {
        self.read_snapshot(|tables| Ok(tables.applied()?))
    }

    fn commit(&self, changes: Changes, applied_label: Bytes) -> io::Result<()> {
        let add = |changes| self.write_buffer.add(changes, applied_label);
        if self.cache.commit(changes, add) >= MAX_BUFFERED_ROWS {
            self.write_pending()?;
        }
        Ok(())
    }

    fn sync(&self) -> io::Result<()> {
        self.write_pending()?;
        Ok(self.store.current().sync_wal()?)
    }

    fn make_image(&self) -> io::Result<RocksImage> {
        self.write_pending()?;
        let path = self.new_path();
        // RocksDB flushes all tables for a copy. That makes the state durable, so the log
        // may be purged afterwards.
        let files = self.store.current().write_copy(&path)?;
        let folder = Folder::temporary(path);
        // Commits go on while a copy is made, so its position must be read from the copy
        // itself.
        let applied_label = applied_in(&self.store, &folder.path)?;
        let image = RocksImage {
            folder: Arc::new(folder),
            files: files.into(),
            applied: applied_label,
        };
        self.set_if_newer(&image);
        Ok(image)
    }

    fn image(&self) -> io::Result<Option<RocksImage>> {
        Ok(self.latest_image.lock().clone())
    }

    fn receive(&self) -> io::Result<RocksIncomingImage> {
        Ok(RocksIncomingImage {
            folder: Folder::temporary(self.store.create_incoming_folder()?),
            store: Arc::clone(&self.store),
            files: Vec::new(),
            open_file: None,
        })
    }

    fn install(&self, image: RocksImage) -> io::Result<()> {
        // Commits of the old state must not be written to the new one.
        self.write_pending()?;
        self.cache.clear();
        let installed = self.store.install(&image.folder.path);
        // Loads the new state, or the old one if the installation failed.
        self.cache.load(&self.store.current())?;
        installed?;
        image.folder.keep();
        // The received folder is the state now, so other nodes are sent a copy of it.
        self.make_image()?;
        Ok(())
    }
}

fn applied_in(store: &StateStore, path: &Path) -> io::Result<Option<Bytes>> {
    let row = store.open_copy(path)?.get(REPLICA_TABLE, APPLIED_KEY)?;
    Ok(row.map(Bytes::from))
}

/// A copy of the state; its files stay until the last handle to it is dropped.
#[derive(Clone, Debug)]
pub struct RocksImage {
    folder: Arc<Folder>,
    files: Arc<[ImageFile]>,
    applied: Option<Bytes>,
}

impl Image for RocksImage {
    fn applied(&self) -> Option<Bytes> {
        self.applied.clone()
    }

    fn files(&self) -> io::Result<Vec<ImageFile>> {
        Ok(self.files.to_vec())
    }

    fn read(&self, name: &str, offset: u64, length: usize) -> io::Result<Bytes> {
        let mut file = File::open(self.folder.path.join(name))?;
        file.seek(SeekFrom::Start(offset))?;
        let mut bytes = Vec::with_capacity(length);
        let limit = u64::try_from(length).unwrap_or(u64::MAX);
        file.take(limit).read_to_end(&mut bytes)?;
        Ok(bytes.into())
    }
}

/// A state that is being received. There is room for one at a time.
#[derive(Debug)]
pub struct RocksIncomingImage {
    folder: Folder,
    store: Arc<StateStore>,
    files: Vec<ImageFile>,
    open_file: Option<File>,
}

impl IncomingImage for RocksIncomingImage {
    type Image = RocksImage;

    fn create(&mut self, name: &str) -> io::Result<()> {
        let path = self.folder.path.join(name);
        self.open_file = Some(File::create_new(path)?);
        self.files.push(ImageFile {
            name: name.to_owned(),
            size_bytes: 0,
        });
        Ok(())
    }

    fn write(&mut self, chunk: &[u8]) -> io::Result<()> {
        let (Some(open), Some(file)) = (&mut self.open_file, self.files.last_mut()) else {
            return Err(io::Error::other("bytes before the first file"));
        };
        open.write_all(chunk)?;
        let length = u64::try_from(chunk.len()).map_err(io::Error::other)?;
        file.size_bytes = file.size_bytes.saturating_add(length);
        Ok(())
    }

    fn finish(self, applied_label: Bytes) -> io::Result<RocksImage> {
        let found = applied_in(&self.store, &self.folder.path)?;
        if found.as_ref() != Some(&applied_label) {
            let what = "the received state has another position than announced";
            return Err(io::Error::new(io::ErrorKind::InvalidData, what));
        }
        Ok(RocksImage {
            folder: Arc::new(self.folder),
            files: self.files.into(),
            applied: Some(applied_label),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{LeaderId, LogId, SnapshotMeta};

    fn image_at(state: &RocksState, index: u64) -> RocksImage {
        let leader = LeaderId {
            term: 1,
            node_id: 1,
        };
        let position = SnapshotMeta {
            last_log_id: Some(LogId::new(leader, index)),
            ..SnapshotMeta::default()
        };
        let applied_label = wire::applied_to_bytes(&position);
        state
            .commit(Changes { rows: Vec::new() }, applied_label)
            .unwrap();
        state.make_image().unwrap()
    }

    #[test]
    fn offer_keeps_the_newer_image() {
        let folder = tempfile::tempdir().unwrap();
        let state = RocksState::open(&DataDir::lock(folder.path()).unwrap()).unwrap();
        let older = image_at(&state, 5);
        let newer = image_at(&state, 9);
        state.set_if_newer(&older);
        assert_eq!(state.image().unwrap().unwrap().applied, newer.applied);
    }

    #[test]
    fn indexed_keys_finds_keys_after_commit_restart_and_install() {
        let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let open = |number: usize| {
            RocksState::open(&DataDir::lock(folders[number].path()).unwrap()).unwrap()
        };
        let fixture = testkit::Fixture::small();
        let time = ledger::UnixMillis::new(1);
        let manifest =
            ledger::Command::manifest(time, fixture.manifest_note.bytes(), fixture.files.clone());
        let state = open(0);
        let (_, changes) = ledger::apply(&state, &manifest).unwrap();
        state.commit(changes, Bytes::from_static(b"1")).unwrap();
        let unit = &fixture.night.reports[0].unit;
        let vkeys = ledger::View::new(&state).keys_of_unit(unit).unwrap();
        let group = KeyGroup::PublicKey(vkeys[0].splitn(3, '+').nth(2).unwrap().to_owned());
        let found = |state: &RocksState| state.read_snapshot(|it| it.indexed_keys(&group).unwrap());
        let committed = found(&state);
        assert_eq!(committed.len(), 1);

        let image = image_at(&state, 5);
        let other = open(1);
        let mut incoming = other.receive().unwrap();
        for file in image.files().unwrap() {
            let bytes = fs::read(image.folder.path.join(&file.name)).unwrap();
            incoming.create(&file.name).unwrap();
            incoming.write(&bytes).unwrap();
        }
        let received = incoming.finish(image.applied().unwrap()).unwrap();
        other.install(received).unwrap();
        assert_eq!(found(&other), committed);

        drop(state);
        assert_eq!(found(&open(0)), committed);
    }

    #[test]
    fn open_offers_no_image_of_an_earlier_run() {
        let folder = tempfile::tempdir().unwrap();
        let open = || RocksState::open(&DataDir::lock(folder.path()).unwrap()).unwrap();
        image_at(&open(), 5).folder.keep();
        assert!(open().image().unwrap().is_none());
    }
}

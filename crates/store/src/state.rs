//! The state machine's tables on disk, and how a new state replaces the old one.
//!
//! ```text
//! CURRENT_STATE            "tally/current-state/v1" LF  "generation" SP number LF  check
//! state/<generation>/      one RocksDB, eight digits; only the one that CURRENT_STATE names is used
//! state/incoming.<n>.tmp/  a snapshot that is being received
//! damaged/<n>/             a pointer and an unreadable `state/` that were set aside
//! ```
//! The pointer is one file that is replaced as a whole, so a crash at any point of an installation leaves the old state
//! or the new one. Everything else in `state/` is unused, and is removed at the next start. The caller must know what a
//! snapshot means, and check that its files are the ones that were sent.

mod database;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, RwLock};

use crate::directory::{DataDir, make_directory};
use crate::error::Error;
use crate::files::{self, DurableFile};
use crate::identity::parse_number;
use crate::options::BlockCache;
pub use database::{Change, CopiedFile, RowVisitor, StateDb, StateSnapshot};

const HEADER: &str = "tally/current-state/v1";
/// How the name of a folder for a snapshot that is being received begins and ends.
const INCOMING_AFFIXES: (&str, &str) = ("incoming.", "tmp");

/// The states of one node: the current one, and those that are being received.
#[derive(Debug)]
pub struct StateStore {
    folder: PathBuf,
    pointer: DurableFile,
    tables: Vec<&'static str>,
    cache: BlockCache,
    // INVARIANT: never locked during disk work, because every read takes it.
    current: RwLock<Arc<StateDb>>,
    /// The generation of the current state. It is locked during an installation.
    generation: Mutex<u64>,
    /// How many snapshots have begun to arrive.
    incoming_count: AtomicU64,
}

impl StateStore {
    /// Opens the current state, and creates an empty one if the directory has never had any.
    ///
    /// `tables` lists every table that may exist. If the disk has another one, another version wrote it, and the state
    /// is refused rather than half read.
    pub fn open(directory: &DataDir, tables: &[&'static str]) -> Result<Self, Error> {
        let folder = directory.states_path();
        make_directory(&folder)?;
        let pointer = directory.current_state_file();
        let cache = directory.block_cache().clone();
        let generation = match read_pointer(&pointer)? {
            Some(generation) => {
                let path = generation_path(&folder, generation);
                if !files::is_directory(&path)? {
                    let state = path.display();
                    let pointer = pointer.path().display();
                    let what = format!("state `{state}` is missing, but `{pointer}` names it");
                    return Err(Error::damaged(what, REBUILD_ADVICE));
                }
                generation
            }
            None => create_first(&folder, &pointer, tables, &cache)?,
        };
        let path = generation_path(&folder, generation);
        let database = StateDb::open(&path, tables, &cache, false)?;
        database.verify_rows()?;
        for unused_path in files::list(&folder)?.iter().filter(|it| **it != path) {
            files::remove_tree(unused_path)?;
        }
        Ok(Self {
            folder,
            pointer,
            tables: tables.to_vec(),
            cache,
            current: RwLock::new(Arc::new(database)),
            generation: Mutex::new(generation),
            incoming_count: AtomicU64::new(0),
        })
    }

    /// The current state. A caller that keeps it reads the same state to the end, even while another is installed.
    pub fn current(&self) -> Arc<StateDb> {
        Arc::clone(&self.current.read())
    }

    /// Opens the copy in `path` for reading. Neither the copy nor the current state is changed.
    pub fn open_copy(&self, path: &Path) -> Result<StateDb, Error> {
        StateDb::open_for_reading(path, &self.tables, &self.cache)
    }

    /// Creates an empty folder for the files of a snapshot. It is a new one each time, because the files of an earlier
    /// transfer may still be on their way into the state. The caller removes the folder in the end; after a crash, the
    /// next start does.
    pub fn create_incoming_folder(&self) -> Result<PathBuf, Error> {
        let (prefix, suffix) = INCOMING_AFFIXES;
        let number = self.incoming_count.fetch_add(1, Ordering::Relaxed);
        let incoming = self.folder.join(format!("{prefix}{number}.{suffix}"));
        files::remove_tree(&incoming)?;
        make_directory(&incoming)?;
        Ok(incoming)
    }

    /// Makes the copy in `incoming` the current state, durably, and returns it.
    ///
    /// When this returns, the new state survives a power cut. If it fails, the old one is still current. The old one is
    /// deleted when its last user drops it.
    pub fn install(&self, incoming: &Path) -> Result<Arc<StateDb>, Error> {
        let mut current_generation = self.generation.lock();
        let generation = current_generation.saturating_add(1);
        let path = generation_path(&self.folder, generation);
        files::sync_tree(incoming)?;
        files::remove_tree(&path)?;
        fs::rename(incoming, &path).map_err(|error| Error::file("rename", incoming, error))?;
        files::fsync(&self.folder)?;
        // Opened before it becomes current: a snapshot that does not open must not replace a state that does.
        let database = match StateDb::open(&path, &self.tables, &self.cache, false) {
            Ok(database) => Arc::new(database),
            Err(error) => {
                files::remove_tree(&path)?;
                return Err(error);
            }
        };
        // A crash before this write leaves the old state, a crash after it the new one.
        write_pointer(&self.pointer, generation)?;
        *current_generation = generation;
        let mut current = self.current.write();
        let old = std::mem::replace(&mut *current, Arc::clone(&database));
        drop(current);
        old.delete_when_released();
        Ok(database)
    }
}

const REBUILD_ADVICE: &str =
    "stop the node, move the data directory away and bring the node back as a new member";

impl DataDir {
    /// Moves a damaged state into a folder of its own, unchanged for examination, and returns that folder. The next
    /// [`StateStore::open`] makes an empty state, which is rebuilt from the log. If the log no longer has its first
    /// entry, the caller must fetch a snapshot from another node.
    ///
    /// No [`StateStore`] of this directory may be open.
    pub fn set_state_aside(&self) -> Result<PathBuf, Error> {
        // The pointer is moved first. After a crash in between, a state without its pointer is refused and set aside
        // again, and never taken for current.
        let parent = self.set_aside_path();
        make_directory(&parent)?;
        // One above the highest number, so that numbers are not used again if an operator has moved folders away.
        let existing = files::list(&parent)?;
        let names = existing.iter().filter_map(|it| it.file_name()?.to_str());
        let highest = names.filter_map(parse_number).max();
        let next = highest.unwrap_or_default().saturating_add(1);
        let target = parent.join(next.to_string());
        make_directory(&target)?;
        let pointer = self.current_state_file();
        for path in [pointer.path(), &self.states_path()] {
            let Some(name) = path.file_name().filter(|_| path.exists()) else {
                continue;
            };
            fs::rename(path, target.join(name))
                .map_err(|error| Error::file("move", path, error))?;
            files::fsync(&target)?;
            files::fsync(self.root())?;
        }
        Ok(target)
    }

    pub fn delete_states_set_aside(&self) -> Result<(), Error> {
        files::remove_tree(&self.set_aside_path())
    }

    pub fn set_aside_count(&self) -> Result<usize, Error> {
        Ok(files::list(&self.set_aside_path())?.len())
    }
}

/// Makes generation 1, empty. A crash leaves no pointer, and the next start begins again.
fn create_first(
    folder: &Path,
    pointer: &DurableFile,
    tables: &[&'static str],
    cache: &BlockCache,
) -> Result<u64, Error> {
    const FIRST: u64 = 1;
    let path = generation_path(folder, FIRST);
    for entry in files::list(folder)? {
        let is_first = entry == path && StateDb::open(&path, tables, cache, true)?.is_empty()?;
        if !is_first && !is_incoming(&entry) {
            let pointer = pointer.path().display();
            let entry = entry.display();
            let what = format!("`{pointer}` is missing, but `{entry}` exists");
            return Err(Error::damaged(what, REBUILD_ADVICE));
        }
    }
    drop(StateDb::open(&path, tables, cache, true)?);
    files::sync_tree(&path)?;
    files::fsync(folder)?;
    write_pointer(pointer, FIRST)?;
    Ok(FIRST)
}

fn is_incoming(path: &Path) -> bool {
    let (prefix, suffix) = INCOMING_AFFIXES;
    let name = path.file_name().and_then(|name| name.to_str());
    name.is_some_and(|name| name.starts_with(prefix) && name.ends_with(suffix))
}

fn generation_path(folder: &Path, generation: u64) -> PathBuf {
    folder.join(format!("{generation:08}"))
}

fn write_pointer(pointer: &DurableFile, generation: u64) -> Result<(), Error> {
    pointer.replace_checksummed(&format!("{HEADER}\ngeneration {generation}\n"))
}

fn read_pointer(pointer: &DurableFile) -> Result<Option<u64>, Error> {
    let Some(text) = pointer.read_checksummed()? else {
        return Ok(None);
    };
    let generation = text
        .strip_prefix(HEADER)
        .and_then(|rest| rest.strip_prefix("\ngeneration "))
        .and_then(|rest| parse_number(rest.strip_suffix('\n')?));
    generation.map(Some).ok_or_else(|| {
        let path = pointer.path().display();
        Error::other_version(format!("`{path}` is not a pointer of this version"))
    })
}

#[cfg(test)]
mod tests;

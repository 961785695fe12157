//! One state: tables of plain keys and values, written a batch at a time.

use std::fs;
use std::ops::ControlFlow;
use std::path::Path;

use rocksdb::checkpoint::Checkpoint;
use rocksdb::{ColumnFamily, DB, DBRawIterator, Options, PrefixRange, ReadOptions, WriteBatch};

use super::REBUILD_ADVICE;
use crate::error::Error;
use crate::files::{self, DurableFile, Folder};
use crate::options::{self, BlockCache};
use crate::rewrite::rewrite;

/// RocksDB always creates this table.
const DEFAULT_TABLE: &str = "default";

/// Marks a state that was checked and found consistent. A snapshot never brings this file, because
/// it has only RocksDB's own files.
const CHECK_PASSED_FILE: &str = ".vetted";

/// Records what was erased from every file of this state. A snapshot never brings this file either.
const ERASED_FILE: &str = ".erased";

/// What a row takes in a batch beside its key and its value, at most: a tag, the table's number and two lengths.
const ROW_HEADER_BYTES: usize = 16;

/// A table, a key, and the row's new value. `None` deletes the row.
pub type Change<'a> = (&'a str, &'a [u8], Option<&'a [u8]>);

/// Gets the key and value of each row in a scan, and may stop the scan.
pub type RowVisitor<'a> = dyn FnMut(&[u8], &[u8]) -> ControlFlow<()> + 'a;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CopiedFile {
    /// Its name inside the copy's folder.
    pub name: String,
    pub size_bytes: u64,
}

/// An open state. If another has replaced it, its files are deleted when it is dropped.
#[derive(derive_more::Debug)]
#[debug("StateDb({})", self.path().display())]
pub struct StateDb {
    database: DB,
    tables: Vec<&'static str>,
    /// INVARIANT: declared after `database`, so that the files are deleted after RocksDB has closed
    /// them.
    folder: Folder,
}

impl StateDb {
    pub(super) fn open(
        path: &Path,
        tables: &[&'static str],
        cache: &BlockCache,
        create: bool,
    ) -> Result<Self, Error> {
        let options = options::state(cache, create).map_err(|error| open_error(path, error))?;
        if path.join("CURRENT").exists() {
            refuse_unknown_tables(path, tables, &options)?;
        }
        let families = tables.iter().map(|table| (*table, options.clone()));
        let database = DB::open_cf_with_opts(&options, path, families)
            .map_err(|error| open_error(path, error))?;
        Ok(Self::new(database, path, tables))
    }

    /// Like [`StateDb::open`] for an existing state, without writing a byte into its folder.
    pub(super) fn open_for_reading(
        path: &Path,
        tables: &[&'static str],
        cache: &BlockCache,
    ) -> Result<Self, Error> {
        let options = options::state(cache, false).map_err(|error| open_error(path, error))?;
        refuse_unknown_tables(path, tables, &options)?;
        let families = tables.iter().map(|table| (*table, options.clone()));
        let database = DB::open_cf_with_opts_for_read_only(&options, path, families, false)
            .map_err(|error| open_error(path, error))?;
        Ok(Self::new(database, path, tables))
    }

    fn new(database: DB, path: &Path, tables: &[&'static str]) -> Self {
        Self {
            database,
            tables: tables.to_vec(),
            folder: Folder::kept(path.to_owned()),
        }
    }

    pub fn get(&self, table: &str, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        let row = self.database.get_cf(self.family(table)?, key);
        row.map_err(|error| self.error_for("read", error))
    }

    /// Visits every row of `table` whose key begins with `prefix`, in the order of the keys, until
    /// `visit` stops.
    pub fn scan(
        &self,
        table: &str,
        prefix: &[u8],
        visit: &mut RowVisitor<'_>,
    ) -> Result<(), Error> {
        let family = self.family(table)?;
        let options = prefix_options(prefix);
        let iterator = self.database.raw_iterator_cf_opt(family, options);
        self.walk(iterator, prefix, visit)
    }

    /// Writes a batch, completely or, after a crash, not at all. It survives the end of the process
    /// at once, but a power cut only after [`StateDb::sync_wal`]. Lost batches are applied again
    /// from the log. If a batch changes a key twice, the last change counts.
    pub fn write<'a>(&self, batch: impl IntoIterator<Item = Change<'a>>) -> Result<(), Error> {
        let batch: Vec<Change<'a>> = batch.into_iter().collect();
        // A batch that grows is copied, and under load it has a megabyte.
        let sizes = batch.iter().flat_map(|(_, key, value)| {
            [ROW_HEADER_BYTES, key.len(), value.map_or(0, <[u8]>::len)]
        });
        let mut changes = WriteBatch::with_capacity_bytes(sizes.sum());
        for (table, key, value) in batch {
            let family = self.family(table)?;
            match value {
                Some(value) => changes.put_cf(family, key, value),
                None => changes.delete_cf(family, key),
            }
        }
        let written = self.database.write(changes);
        written.map_err(|error| self.error_for("write", error))
    }

    /// Makes every batch written so far survive a power cut.
    pub fn sync_wal(&self) -> Result<(), Error> {
        let flushed = self.database.flush_wal(true);
        flushed.map_err(|error| self.error_for("fsync", error))
    }

    /// The state as it is now, for reading while batches go on.
    pub fn snapshot(&self) -> StateSnapshot<'_> {
        StateSnapshot {
            state: self,
            snapshot: self.database.snapshot(),
        }
    }

    pub fn path(&self) -> &Path {
        &self.folder.path
    }

    /// Whether this state was marked as checked since it came into this directory.
    pub fn has_passed_check(&self) -> bool {
        self.path().join(CHECK_PASSED_FILE).exists()
    }

    /// Marks this state as checked and consistent, for every later start.
    pub fn set_check_passed(&self) -> Result<(), Error> {
        files::write_durably(&self.path().join(CHECK_PASSED_FILE), &[])
    }

    /// Rewrites all files of this state, so that they contain its current rows and nothing that was
    /// deleted. Returns false if something still reads old rows; the caller can try again.
    pub fn rewrite_files(&self) -> Result<bool, Error> {
        // A rewrite needs a new row. It goes into the table that always exists, and has no meaning.
        let written = self.database.put(ERASED_FILE, []);
        written.map_err(|error| self.error_for("write", error))?;
        let names = self.tables.iter().copied().chain([DEFAULT_TABLE]);
        let family = |name| self.database.cf_handle(name);
        let tables: Vec<_> = names.filter_map(family).collect();
        rewrite(&self.database, self.path(), &tables, REBUILD_ADVICE)
    }

    /// The last value given to [`StateDb::set_erasure_mark`] for this state.
    pub fn erasure_mark(&self) -> Result<Option<Vec<u8>>, Error> {
        DurableFile::new(self.path().join(ERASED_FILE)).read()
    }

    /// Records, for every later start, what was erased from the files of this state.
    pub fn set_erasure_mark(&self, what: &[u8]) -> Result<(), Error> {
        files::write_durably(&self.path().join(ERASED_FILE), what)
    }

    /// Reads every row once, so that damage by the disk is found before anything depends on it.
    /// These rows do not push others out of the cache.
    pub(super) fn verify_rows(&self) -> Result<(), Error> {
        for table in &self.tables {
            let mut read_options = ReadOptions::default();
            read_options.fill_cache(false);
            let family = self.family(table)?;
            let iterator = self.database.raw_iterator_cf_opt(family, read_options);
            self.walk(iterator, &[], &mut |_, _| ControlFlow::Continue(()))?;
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> Result<bool, Error> {
        let mut empty = true;
        for table in &self.tables {
            self.scan(table, &[], &mut |_, _| {
                empty = false;
                ControlFlow::Break(())
            })?;
        }
        Ok(empty)
    }

    /// Writes a copy of this state into `path`, which must not exist, and lists its files.
    /// They are hard links where the file system allows, so this takes milliseconds and little room.
    pub fn write_copy(&self, path: &Path) -> Result<Vec<CopiedFile>, Error> {
        Checkpoint::new(&self.database)
            .and_then(|checkpoint| checkpoint.create_checkpoint(path))
            .map_err(|error| self.error_for("checkpoint", error))?;
        let mut listed_files = Vec::new();
        for file in files::list(path)? {
            let measure_error = |error| Error::file("measure", &file, error);
            let bytes = fs::metadata(&file).map_err(measure_error)?.len();
            if let Some(name) = file.file_name().and_then(|name| name.to_str()) {
                listed_files.push(CopiedFile {
                    name: name.to_owned(),
                    size_bytes: bytes,
                });
            }
        }
        Ok(listed_files)
    }

    pub(super) fn delete_when_released(&self) {
        self.folder.discard();
    }

    fn walk(
        &self,
        mut iterator: DBRawIterator<'_>,
        start: &[u8],
        visit: &mut RowVisitor<'_>,
    ) -> Result<(), Error> {
        iterator.seek(start);
        while let Some((key, value)) = iterator.item() {
            if visit(key, value).is_break() {
                break;
            }
            iterator.next();
        }
        // An iterator ends in the same way after an error. Only its status shows the difference.
        let status = iterator.status();
        status.map_err(|error| self.error_for("read", error))
    }

    fn family(&self, table: &str) -> Result<&ColumnFamily, Error> {
        let family = self.database.cf_handle(table);
        family.ok_or_else(|| Error::misuse(format!("the state has no table `{table}`")))
    }

    fn error_for(&self, verb: &str, error: rocksdb::Error) -> Error {
        Error::database(&format!("{verb} state"), self.path(), REBUILD_ADVICE, error)
    }
}

fn open_error(path: &Path, error: rocksdb::Error) -> Error {
    Error::database("open state", path, REBUILD_ADVICE, error)
}

fn refuse_unknown_tables(
    path: &Path,
    tables: &[&'static str],
    options: &Options,
) -> Result<(), Error> {
    let stored_tables = DB::list_cf(options, path).map_err(|error| open_error(path, error))?;
    let is_unknown = |name: &&String| *name != DEFAULT_TABLE && !tables.contains(&name.as_str());
    match stored_tables.iter().find(is_unknown) {
        Some(unknown) => Err(Error::other_version(format!(
            "state `{}` has a table `{unknown}` unknown here",
            path.display()
        ))),
        None => Ok(()),
    }
}

/// The state at one moment. It keeps old rows on disk, so drop it soon.
#[derive(derive_more::Debug)]
#[debug("StateSnapshot({state:?})")]
pub struct StateSnapshot<'a> {
    state: &'a StateDb,
    snapshot: rocksdb::Snapshot<'a>,
}

impl StateSnapshot<'_> {
    /// The row of `key` in `table` at that moment.
    pub fn get(&self, table: &str, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        let row = self.snapshot.get_cf(self.state.family(table)?, key);
        row.map_err(|error| self.state.error_for("read", error))
    }

    /// Like [`StateDb::scan`], at that moment.
    pub fn scan(
        &self,
        table: &str,
        prefix: &[u8],
        visit: &mut RowVisitor<'_>,
    ) -> Result<(), Error> {
        let family = self.state.family(table)?;
        let options = prefix_options(prefix);
        let iterator = self.snapshot.raw_iterator_cf_opt(family, options);
        self.state.walk(iterator, prefix, visit)
    }
}

fn prefix_options(prefix: &[u8]) -> ReadOptions {
    let mut read_options = ReadOptions::default();
    if !prefix.is_empty() {
        read_options.set_iterate_range(PrefixRange(prefix));
    }
    read_options
}

//! The log's RocksDB database: its two tables, reading, and adding operations to a batch. It has no threads and no
//! rules.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use rocksdb::{ColumnFamily, DB, ReadOptions, WriteBatch};

use super::{Entry, PurgePoint, codec};
use crate::error::{Error, REPLACE_NODE};
use crate::files;
use crate::options::{self, BlockCache, TornTailPolicy};
use crate::rewrite::rewrite;

const ENTRIES: &str = "entries";
const META: &str = "meta";
const PURGED: &[u8] = b"purged";
const OWNER: &[u8] = b"owner";
const META_KEY_PREFIX: u8 = b'm';

pub(super) struct LogDatabase {
    database: DB,
    path: PathBuf,
}

/// Where a read of consecutive entries ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReadEnd {
    EndOfRange,
    ByteLimit,
    Missing(u64),
}

impl LogDatabase {
    pub(super) fn open(
        path: &Path,
        cache: &BlockCache,
        create: bool,
        tail: TornTailPolicy,
    ) -> Result<Self, rocksdb::Error> {
        let options = options::log(cache, create, tail)?;
        let families = [ENTRIES, META].map(|name| (name, options.clone()));
        Ok(Self {
            database: DB::open_cf_with_opts(&options, path, families)?,
            path: path.to_owned(),
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// The name of a file that the next start needs and that is gone. A compaction can make one answer wrong.
    pub(super) fn missing_file(&self) -> Option<String> {
        let tables = self.database.live_files().ok()?;
        let files = files::list(&self.path).ok()?;
        let names = files.iter().filter_map(|file| file.file_name()?.to_str());
        let names: BTreeSet<&str> = names.collect();
        let exists = |pattern: &str| match pattern.split_once('*') {
            Some((start, end)) => names
                .iter()
                .any(|it| it.starts_with(start) && it.ends_with(end)),
            None => names.contains(pattern),
        };
        let tables = tables.iter().map(|it| it.name.trim_start_matches('/'));
        let mut needed_files = ["CURRENT", "MANIFEST-*", "*.log"].into_iter().chain(tables);
        let missing = needed_files.find(|it| !exists(it))?;
        Some(format!("log/{missing}"))
    }

    /// RocksDB's count of changes, which never decreases unless changes were lost.
    pub(super) fn change_count(&self) -> u64 {
        self.database.latest_sequence_number()
    }

    pub(super) fn entry(&self, index: u64) -> Result<Option<Entry>, Error> {
        let family = self.family(ENTRIES)?;
        let row = self.database.get_pinned_cf(family, codec::key(index));
        let row = row.map_err(|error| self.read_error(error))?;
        let decode =
            |value: &[u8]| codec::decode(index, value).ok_or_else(|| self.checksum_error(index));
        row.as_deref().map(decode).transpose()
    }

    /// The entries of `range` up to the first that is missing, or until `max_bytes` of payload.
    pub(super) fn entries(
        &self,
        range: Range<u64>,
        max_bytes: usize,
    ) -> Result<(Vec<Entry>, ReadEnd), Error> {
        let mut entries = Vec::new();
        let mut used_bytes = 0_usize;
        let mut expected = range.start;
        let mut read_end = ReadEnd::EndOfRange;
        self.visit(range.clone(), |entry| {
            if entry.index != expected {
                read_end = ReadEnd::Missing(expected);
                return false;
            }
            used_bytes = used_bytes.saturating_add(entry.payload.len());
            if used_bytes > max_bytes && !entries.is_empty() {
                read_end = ReadEnd::ByteLimit;
                return false;
            }
            expected = expected.saturating_add(1);
            entries.push(entry);
            true
        })?;
        if read_end == ReadEnd::EndOfRange && expected < range.end {
            read_end = ReadEnd::Missing(expected);
        }
        Ok((entries, read_end))
    }

    /// Visits the entries of `range` in order, and checks each against its own checksum.
    pub(super) fn visit(
        &self,
        range: Range<u64>,
        mut visit: impl FnMut(Entry) -> bool,
    ) -> Result<(), Error> {
        let mut read_options = ReadOptions::default();
        read_options
            .set_iterate_range(codec::key(range.start).to_vec()..codec::key(range.end).to_vec());
        read_options.set_verify_checksums(true);
        read_options.fill_cache(false);
        let family = self.family(ENTRIES)?;
        let mut iterator = self.database.raw_iterator_cf_opt(family, read_options);
        iterator.seek_to_first();
        while let Some((key, value)) = iterator.item() {
            let index =
                codec::index(key).ok_or_else(|| self.damaged("a key that is not an index"))?;
            let entry = codec::decode(index, value).ok_or_else(|| self.checksum_error(index))?;
            if !visit(entry) {
                break;
            }
            iterator.next();
        }
        // An iterator that met a bad block ends as if it had reached the end. Only its status shows the difference.
        iterator.status().map_err(|error| self.read_error(error))
    }

    /// All values of the caller. There are few.
    pub(super) fn metas(&self) -> Result<BTreeMap<String, Bytes>, Error> {
        let mut metas = BTreeMap::new();
        let mut iterator = self.database.raw_iterator_cf(self.family(META)?);
        iterator.seek([META_KEY_PREFIX]);
        while let Some((key, value)) = iterator.item()
            && let Some(name) = key.strip_prefix(&[META_KEY_PREFIX])
        {
            let name = str::from_utf8(name).map_err(|_| self.damaged("a name that is not text"))?;
            metas.insert(name.to_owned(), Bytes::copy_from_slice(value));
            iterator.next();
        }
        iterator.status().map_err(|error| self.read_error(error))?;
        Ok(metas)
    }

    pub(super) fn purge_point(&self) -> Result<Option<PurgePoint>, Error> {
        let damage_error = || self.damaged("an unreadable purged position");
        let decode = |value: Vec<u8>| codec::decode_purged(&value).ok_or_else(damage_error);
        self.internal_value(PURGED)?.map(decode).transpose()
    }

    /// The text of the identity that the database was created for.
    pub(super) fn owner(&self) -> Result<Option<Vec<u8>>, Error> {
        self.internal_value(OWNER)
    }

    pub(super) fn put_owner(&self, text: &str) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        batch.put_cf(self.family(META)?, OWNER, text);
        self.write(batch, true)
            .map_err(|error| Error::database("write", &self.path, REPLACE_NODE, error))
    }

    pub(super) fn add_entry(
        &self,
        batch: &mut WriteBatch,
        entry: &Entry,
        scratch: &mut Vec<u8>,
    ) -> Result<(), Error> {
        codec::encode(entry, scratch);
        batch.put_cf(self.family(ENTRIES)?, codec::key(entry.index), &scratch);
        Ok(())
    }

    pub(super) fn add_meta(
        &self,
        batch: &mut WriteBatch,
        key: &str,
        value: &[u8],
    ) -> Result<(), Error> {
        let mut row_key = vec![META_KEY_PREFIX];
        row_key.extend_from_slice(key.as_bytes());
        batch.put_cf(self.family(META)?, row_key, value);
        Ok(())
    }

    pub(super) fn add_removal(
        &self,
        batch: &mut WriteBatch,
        range: Range<u64>,
    ) -> Result<(), Error> {
        if !range.is_empty() {
            let start = codec::key(range.start);
            let end = codec::key(range.end);
            batch.delete_range_cf(self.family(ENTRIES)?, start, end);
        }
        Ok(())
    }

    pub(super) fn add_purged(&self, batch: &mut WriteBatch, to: &PurgePoint) -> Result<(), Error> {
        batch.put_cf(self.family(META)?, PURGED, codec::encode_purged(to));
        Ok(())
    }

    pub(super) fn write(&self, batch: WriteBatch, sync: bool) -> Result<(), rocksdb::Error> {
        let mut write_options = rocksdb::WriteOptions::default();
        write_options.set_sync(sync);
        self.database.write_opt(batch, &write_options)
    }

    /// Deletes the files that contain only purged entries. This only frees space, so after a failure the next
    /// compaction does it.
    pub(super) fn delete_purged_files(&self, range: Range<u64>) {
        if let Ok(family) = self.family(ENTRIES)
            && let Some(last) = range.end.checked_sub(1)
            && !range.is_empty()
        {
            // Unlike in a range deletion, RocksDB includes both ends of the range here. With `range.end` itself it
            // would delete a file whose last entry is the first that must stay.
            let first = codec::key(range.start);
            let last = codec::key(last);
            let _ = self.database.delete_file_in_range_cf(family, first, last);
        }
    }

    /// Rewrites all files, without removed or replaced rows. Returns false if it must be tried again.
    pub(super) fn rewrite_files(&self) -> Result<bool, Error> {
        let tables = [self.family(ENTRIES)?, self.family(META)?];
        rewrite(&self.database, &self.path, &tables, REPLACE_NODE)
    }

    pub(super) fn missing_entry_error(&self, index: u64) -> Error {
        self.damaged(&format!("entry {index} is missing"))
    }

    pub(super) fn damaged(&self, what: &str) -> Error {
        let what = format!("log `{}` is damaged: {what}", self.path.display());
        Error::damaged(what, REPLACE_NODE)
    }

    /// Moves every entry into table files below the first level, which otherwise happens only in a long night.
    #[cfg(test)]
    pub(super) fn compact(&self) {
        let family = self.family(ENTRIES).unwrap();
        self.database.flush_cf(family).unwrap();
        self.database
            .compact_range_cf(family, None::<&[u8]>, None::<&[u8]>);
    }

    fn read_error(&self, error: rocksdb::Error) -> Error {
        Error::database("read", &self.path, REPLACE_NODE, error)
    }

    fn checksum_error(&self, index: u64) -> Error {
        self.damaged(&format!("entry {index} does not match its checksum"))
    }

    fn internal_value(&self, key: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        let row = self.database.get_cf(self.family(META)?, key);
        row.map_err(|error| self.read_error(error))
    }

    fn family(&self, name: &str) -> Result<&ColumnFamily, Error> {
        let family = self.database.cf_handle(name);
        family.ok_or_else(|| self.damaged(&format!("table `{name}` is missing")))
    }
}

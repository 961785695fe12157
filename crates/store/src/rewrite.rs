//! Rewrites all files of a database, so that nothing that was deleted or replaced is left in them.
//!
//! RocksDB keeps deleted rows in table files until a compaction reaches them, and in write-ahead logs until every table
//! has been flushed. This module forces both, and waits until the old files are gone.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

use rocksdb::{BottommostLevelCompaction, ColumnFamily, CompactOptions, DB, FlushOptions};

use crate::error::Error;
use crate::files;

/// How long to wait for readers of old rows, and for the removal of old files.
const WAIT_TIMEOUT: Duration = Duration::from_secs(10);

const POLL_PAUSE: Duration = Duration::from_millis(10);

/// RocksDB's property with the number of the last change that the oldest snapshot includes; 0 without a snapshot.
const OLDEST_SNAPSHOT: &str = "rocksdb.oldest-snapshot-sequence";

/// Rewrites every file of `database`, which is in `folder` and has these tables. Returns false if something still reads
/// old rows or has old files open. Nothing is lost then, and the caller can try again.
///
/// The caller must have written a row since the database was opened. Otherwise RocksDB would keep its write-ahead log.
pub(crate) fn rewrite(
    database: &DB,
    folder: &Path,
    tables: &[&ColumnFamily],
    advice: &str,
) -> Result<bool, Error> {
    let rewrite_error = |error| Error::database("rewrite", folder, advice, error);
    let sequence = database.latest_sequence_number();
    // A compaction keeps the rows that an older snapshot includes.
    let has_no_readers = || {
        let oldest = database.property_int_value(OLDEST_SNAPSHOT);
        let oldest = oldest.map_err(rewrite_error)?;
        Ok(oldest.is_none_or(|oldest| oldest == 0 || oldest >= sequence))
    };
    if !wait_until(has_no_readers)? {
        return Ok(false);
    }
    let old_files = data_files(folder)?;
    let flushing = database.flush_cfs_opt(tables, &FlushOptions::default());
    flushing.map_err(rewrite_error)?;
    let mut options = CompactOptions::default();
    options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    options.set_exclusive_manual_compaction(false);
    for table in tables {
        database.compact_range_cf_opt(*table, None::<&[u8]>, None::<&[u8]>, &options);
    }
    wait_until(|| Ok(data_files(folder)?.is_disjoint(&old_files)))
}

fn wait_until(mut is_done: impl FnMut() -> Result<bool, Error>) -> Result<bool, Error> {
    let start = Instant::now();
    while !is_done()? {
        if start.elapsed() > WAIT_TIMEOUT {
            return Ok(false);
        }
        thread::sleep(POLL_PAUSE);
    }
    Ok(true)
}

/// The files that contain rows: tables and write-ahead logs.
fn data_files(folder: &Path) -> Result<BTreeSet<PathBuf>, Error> {
    let mut paths = files::list(folder)?;
    paths.retain(|file| {
        let extension = file.extension().and_then(|extension| extension.to_str());
        matches!(extension, Some("sst" | "log"))
    });
    Ok(paths.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::ops::ControlFlow;
    use std::sync::Arc;

    use bytes::Bytes;

    use crate::{
        BootId, DataDir, Entry, Identity, Incarnation, LogDb, LogOptions, Position, StateStore,
    };

    use super::*;

    const SECRET: &str = "+1 515 555 0142 is her number";

    /// Whether a file below `folder` has the secret in it.
    fn holds_secret(folder: &Path) -> bool {
        files::list(folder).unwrap().into_iter().any(|path| {
            if path.is_dir() {
                return holds_secret(&path);
            }
            // RocksDB may delete a file after it was listed.
            let bytes = fs::read(path).unwrap_or_default();
            bytes
                .windows(SECRET.len())
                .any(|part| part == SECRET.as_bytes())
        })
    }

    #[test]
    fn a_deleted_row_is_in_no_file_of_a_state_that_was_rewritten() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        let open = || StateStore::open(&directory, &["side", "unit"]).unwrap();
        let change = |state: &StateStore, value: Option<&str>| {
            let work = ("side", &b"work/open/1"[..], value.map(str::as_bytes));
            let report = ("unit", &b"P-1"[..], Some(&b"reported"[..]));
            state.current().write([work, report]).unwrap();
        };
        let store = open();
        change(&store, Some(SECRET));
        drop(store);
        let store = open();
        let state = store.current();
        change(&store, None);
        assert!(holds_secret(folder.path()), "the row is still in a file");

        assert!(state.rewrite_files().unwrap());
        assert!(!holds_secret(folder.path()));
        assert_eq!(
            state.get("unit", b"P-1").unwrap(),
            Some(b"reported".to_vec())
        );
        assert_eq!(state.erasure_mark().unwrap(), None);
        state.set_erasure_mark(b"1").unwrap();
        drop((state, store));

        // The files are rewritten although nothing was written since the state was opened.
        let state = open().current();
        assert!(state.rewrite_files().unwrap());
        assert_eq!(state.erasure_mark().unwrap().as_deref(), Some(&b"1"[..]));
        let mut rows = 0;
        let mut count = |_: &[u8], _: &[u8]| {
            rows += 1;
            ControlFlow::Continue(())
        };
        state.scan("side", b"", &mut count).unwrap();
        assert_eq!(rows, 0);
    }

    #[test]
    fn a_purged_entry_is_in_no_file_of_a_log_that_was_rewritten() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        let identity = Identity {
            genesis: "genesis".to_owned(),
            origin: "tally.example/night".to_owned(),
            ordinal: 1,
            incarnation: Incarnation::from_bytes([1; 16]),
        };
        let open = || {
            let options = LogOptions {
                boot: BootId::current().unwrap(),
                observer: Arc::new(()),
            };
            LogDb::open(&directory, &identity, options).unwrap()
        };
        let log = open();
        let entries = (0..5).map(|index| Entry {
            index,
            term: 1,
            payload: Bytes::from(if index < 4 { SECRET } else { "a report" }),
        });
        let (sender, done) = std::sync::mpsc::channel();
        let callback = |sender: &std::sync::mpsc::Sender<()>| -> crate::Callback {
            let sender = sender.clone();
            Box::new(move |result| {
                result.unwrap();
                sender.send(()).unwrap();
            })
        };
        log.append(entries.collect(), callback(&sender));
        done.recv().unwrap();
        let upto = Position { index: 3, term: 1 };
        log.purge_to(upto, Bytes::from_static(b"label"), callback(&sender));
        done.recv().unwrap();
        assert!(holds_secret(folder.path()), "the entry is still in a file");

        assert!(log.rewrite_files().unwrap());
        assert!(!holds_secret(folder.path()));
        drop(log);
        let log = open();
        assert_eq!(log.read(4..5, 1_000).unwrap()[0].payload, "a report");
        assert_eq!(log.bounds().unwrap().purged.unwrap().position, upto);
    }
}

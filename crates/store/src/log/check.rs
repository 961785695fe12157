//! Checks a log when it is opened: its mark, its owner, and every entry.
//!
//! RocksDB has several recovery modes for a damaged write-ahead log, and none alone is right. The
//! lenient ones silently drop acknowledged entries. The strict ones refuse the half-written group
//! that any power cut may leave. So this module does the following:
//!
//! 1. Read the write-ahead logs ([`wal`]). If changes are missing that had been flushed, the disk has lost
//!    what was acknowledged: refuse, and change nothing.
//! 2. If nothing is missing, open the database strictly. If that succeeds, read every entry, compare the log
//!    with the mark, and run.
//! 3. If something is missing or unreadable, and the machine has not restarted since the last mark, refuse:
//!    the page cache had everything, so nothing can be half-written, and the disk has altered something.
//! 4. If the machine has restarted, a power cut tore writes that were not flushed, or the very last write,
//!    whose fsync may or may not have returned. Record in the mark that the log is torn, end the log there,
//!    read every entry, compare the log with the mark, and run as [`TailState::TornTail`].

use std::collections::BTreeMap;
use std::path::Path;

use bytes::Bytes;

use super::cache::StoredBounds;
use super::database::LogDatabase;
use super::mark::{BootId, LogMark};
use super::wal::{self, WalCondition};
use super::{Entry, Position, TailState};
use crate::directory::{DataDir, make_directory};
use crate::error::{self, Error, REPLACE_NODE};
use crate::files;
use crate::identity::{Identity, describe_owner};
use crate::options::TornTailPolicy;

pub(super) struct OpenedLog {
    pub(super) disk: LogDatabase,
    pub(super) stored_bounds: StoredBounds,
    pub(super) metas: BTreeMap<String, Bytes>,
    pub(super) mark: LogMark,
}

pub(super) fn open(
    directory: &DataDir,
    identity: &Identity,
    boot: BootId,
) -> Result<OpenedLog, Error> {
    let file = directory.log_mark_file();
    let path = directory.log_path();
    let loaded = LogMark::load(&file)?;
    let old_mark = loaded.as_ref();
    if let Some(mark) = old_mark {
        check_mark_identity(mark, identity, file.path())?;
        if files::list(&path)?.is_empty() {
            let log = path.display();
            let mark = file.path().display();
            let what = format!("log `{log}` is missing, but `{mark}` says there was one");
            return Err(Error::damaged(what, REPLACE_NODE));
        }
    }
    make_directory(&path)?;
    let (disk, tail_state) = open_database(directory, old_mark, &boot)?;
    check_owner(&disk, identity, old_mark.is_some())?;
    let (stored_bounds, metas) = read_all(&disk, old_mark)?;
    check_against_mark(&disk, &stored_bounds, &metas, old_mark, file.path())?;

    let mut mark = LogMark::new(identity, boot);
    mark.position = stored_bounds.last_position();
    mark.change_count = disk.change_count();
    mark.tail_state = match old_mark {
        Some(old) if old.tail_state == TailState::TornTail => TailState::TornTail,
        Some(_) | None => tail_state,
    };
    // Opening has replayed the write-ahead log into table files and synced them. So all of this is
    // durable, and the mark may cover it.
    mark.save(&file)?;
    Ok(OpenedLog {
        disk,
        stored_bounds,
        metas,
        mark,
    })
}

fn check_mark_identity(mark: &LogMark, identity: &Identity, path: &Path) -> Result<(), Error> {
    if mark.belongs_to(identity) {
        return Ok(());
    }
    let suffix = |incarnation| format!(", incarnation {incarnation}");
    Err(Error::ForeignDirectory {
        path: path.to_owned(),
        found: describe_owner(mark.ordinal, &identity.origin, &mark.genesis)
            + &suffix(mark.incarnation),
        expected: identity.owner_text() + &suffix(identity.incarnation),
    })
}

/// Does steps 1 to 4 from the beginning of this file.
fn open_database(
    directory: &DataDir,
    mark: Option<&LogMark>,
    boot: &BootId,
) -> Result<(LogDatabase, TailState), Error> {
    let path = directory.log_path();
    let open = |create, tail| LogDatabase::open(&path, directory.block_cache(), create, tail);
    let open_error = |error| Error::database("open", &path, REPLACE_NODE, error);
    let damage_error = |what: &str| {
        let what = format!("write-ahead log in `{}` is damaged: {what}", path.display());
        Error::damaged(what, REPLACE_NODE)
    };
    let Some(mark) = mark else {
        let disk = open(true, TornTailPolicy::Strict).map_err(open_error)?;
        return Ok((disk, TailState::Clean));
    };
    let damage = match wal::check_condition(&path)? {
        WalCondition::LostChange(change) => {
            let what = format!("change {change} is missing, which had been flushed");
            return Err(damage_error(&what));
        }
        WalCondition::Torn => damage_error("writes are missing before later ones"),
        WalCondition::Intact => match open(false, TornTailPolicy::Strict) {
            Ok(disk) => return Ok((disk, TailState::Clean)),
            Err(cause) if error::is_damage(&cause) => open_error(cause),
            Err(cause) => return Err(open_error(cause)),
        },
    };
    if mark.boot == *boot {
        return Err(damage);
    }
    // Opening moves everything readable into tables and drops the rest, so from here on the log on
    // disk looks complete. The mark must be saved before that, or a start after a kill in between
    // would not know that the log was torn. The mark keeps the boot id of the torn writes, so that
    // such a start decides as this one does.
    let torn_mark = LogMark {
        tail_state: TailState::TornTail,
        ..mark.clone()
    };
    torn_mark.save(&directory.log_mark_file())?;
    let disk = open(false, TornTailPolicy::CutAtDamage).map_err(open_error)?;
    Ok((disk, TailState::TornTail))
}

/// The database names its owner too, so that a log folder copied from another node is found.
fn check_owner(disk: &LogDatabase, identity: &Identity, has_mark: bool) -> Result<(), Error> {
    let text = identity.to_text()?;
    match disk.owner()? {
        Some(found) if found == text.as_bytes() => Ok(()),
        Some(found) => {
            let found = str::from_utf8(&found).ok().and_then(Identity::parse);
            Err(Error::ForeignDirectory {
                path: disk.path().to_owned(),
                found: found
                    .map_or_else(|| "an unknown owner".to_owned(), |found| found.owner_text()),
                expected: identity.owner_text(),
            })
        }
        None if has_mark => Err(disk.damaged("it does not name its owner")),
        None => disk.put_owner(&text),
    }
}

/// Reads every entry and every small value, and checks them against the rules of a log.
fn read_all(
    disk: &LogDatabase,
    mark: Option<&LogMark>,
) -> Result<(StoredBounds, BTreeMap<String, Bytes>), Error> {
    let purged = disk.purge_point()?;
    let mut problem = None;
    let mut previous = purged.as_ref().map(|purged| purged.position);
    let mut last: Option<Entry> = None;
    disk.visit(0..u64::MAX, |entry| {
        problem = entry_problem(&entry, previous, mark);
        previous = Some(entry.position());
        last = Some(entry);
        problem.is_none()
    })?;
    match problem {
        Some(problem) => Err(disk.damaged(&problem)),
        None => Ok((StoredBounds { purged, last }, disk.metas()?)),
    }
}

/// What is wrong with an entry that follows `previous`, if anything.
fn entry_problem(
    entry: &Entry,
    previous: Option<Position>,
    mark: Option<&LogMark>,
) -> Option<String> {
    let Entry { index, term, .. } = *entry;
    let expected = previous.map_or(0, |previous| previous.index.saturating_add(1));
    if index != expected {
        return Some(format!("entry {index} is in the place of entry {expected}"));
    }
    let before = previous.map_or(0, |previous| previous.term);
    if term < before {
        return Some(format!("entry {index} has term {term} after term {before}"));
    }
    let marked = mark?.position?;
    let durable_term = marked.term;
    (marked.index == index && durable_term != term)
        .then(|| format!("entry {index} has term {term}, but was durable with term {durable_term}"))
}

/// Checks that the log is at least as long as its mark says.
fn check_against_mark(
    disk: &LogDatabase,
    stored_bounds: &StoredBounds,
    metas: &BTreeMap<String, Bytes>,
    mark: Option<&LogMark>,
    path: &Path,
) -> Result<(), Error> {
    let Some(mark) = mark else {
        // A crash after the database was created and before its first mark leaves it empty.
        if stored_bounds.last_position().is_none() && metas.is_empty() {
            return Ok(());
        }
        return Err(disk.damaged(&format!("its mark `{}` is missing", path.display())));
    };
    let end = stored_bounds.last_position().map(|position| position.index);
    let marked_index = mark.position.map(|position| position.index);
    if end < marked_index {
        let end = end.map_or_else(|| "is empty".to_owned(), |it| format!("ends at entry {it}"));
        let marked_index = marked_index.unwrap_or_default();
        let what = format!("it {end}, but had durably reached entry {marked_index}");
        return Err(disk.damaged(&what));
    }
    let actual = disk.change_count();
    let marked = mark.change_count;
    if actual < marked {
        let what = format!("it has {actual} changes, but had durably made {marked}");
        return Err(disk.damaged(&what));
    }
    Ok(())
}

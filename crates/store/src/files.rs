//! Small files that are replaced completely or not at all: the new bytes go to a temporary file, which is fsynced and
//! renamed, and then the directory is fsynced.
//!
//! Text files that a node cannot run without are *checksummed*: their last line is `check <8 lowercase hex digits>`, the
//! CRC-32 (IEEE) of every byte before it. This detects a bad disk and careless editing. It does not protect against
//! deliberate changes.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::error::Error;

/// A file that is always replaced as a whole. After a crash it has either the old bytes or the new ones.
#[derive(Debug, Clone)]
pub struct DurableFile {
    path: PathBuf,
}

impl DurableFile {
    /// The file at `path`, which need not exist; its directory must.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into() }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The bytes, or `None` if there is no such file.
    pub fn read(&self) -> Result<Option<Vec<u8>>, Error> {
        match fs::read(&self.path) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(Error::file("read", &self.path, error)),
        }
    }

    /// Replaces the contents. When this returns, they survive a power cut.
    pub fn replace(&self, bytes: &[u8]) -> Result<(), Error> {
        write_durably(&self.path, bytes)
    }

    /// The text of a checksummed file without its `check` line, or `None` if there is no such file. When this returns, the
    /// text survives a power cut, because the file and its directory are fsynced again: if a process was killed between
    /// the rename and the fsync of the directory, a power cut could still undo the rename.
    pub fn read_checksummed(&self) -> Result<Option<String>, Error> {
        let Some(bytes) = self.read()? else {
            return Ok(None);
        };
        let damage_error = |what: &str| {
            Error::damaged(
                format!("`{}` is corrupt: {what}", self.path.display()),
                "restore this file from the copy it was made from, or bring the node back as a new member",
            )
        };
        let contents = String::from_utf8(bytes).map_err(|_| damage_error("it is not text"))?;
        let Some(text) = strip_check_line(&contents) else {
            return Err(damage_error(
                "its check line does not match the lines before it",
            ));
        };
        fsync(&self.path)?;
        fsync(parent(&self.path))?;
        Ok(Some(text.to_owned()))
    }

    /// Replaces the contents with `text` and its `check` line. Every line of `text` must end with `\n`.
    pub fn replace_checksummed(&self, text: &str) -> Result<(), Error> {
        if !text.ends_with('\n') {
            return Err(Error::misuse("a sealed text ends with a line feed"));
        }
        self.replace(format!("{text}{}", check_line(text)).as_bytes())
    }

    /// Removes the file, if it exists. When this returns, it stays removed after a power cut.
    pub fn remove(&self) -> Result<(), Error> {
        match fs::remove_file(&self.path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(Error::file("remove", &self.path, error))
            }
            Ok(()) | Err(_) => fsync(parent(&self.path)),
        }
    }

    /// Like [`DurableFile::replace_checksummed`], for a text that changes all the time. A text as long as the last one is
    /// written over it, which takes one flush instead of two and a rename. Both fit into one sector, which a disk
    /// writes completely or not at all. If a disk does not, the file is reported as damaged.
    pub fn overwrite_checksummed(&self, text: &str) -> Result<(), Error> {
        let contents = format!("{text}{}", check_line(text));
        let file = match OpenOptions::new().write(true).open(&self.path) {
            Ok(file) => file,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return self.replace_checksummed(text);
            }
            Err(error) => return Err(Error::file("open", &self.path, error)),
        };
        let length = file.metadata().map(|metadata| metadata.len());
        let length = length.map_err(|error| Error::file("read", &self.path, error))?;
        if contents.len() > SECTOR_BYTES || u64::try_from(contents.len()) != Ok(length) {
            return self.replace_checksummed(text);
        }
        file.write_all_at(contents.as_bytes(), 0)
            .map_err(|error| Error::file("write", &self.path, error))?;
        file.sync_data()
            .map_err(|error| Error::file("fsync", &self.path, error))
    }
}

/// The size of a sector, which a disk writes completely or not at all.
const SECTOR_BYTES: usize = 512;

/// A folder that is deleted when this value is dropped, unless it is kept.
#[derive(Debug)]
pub struct Folder {
    pub path: PathBuf,
    is_kept: AtomicBool,
}

impl Folder {
    pub fn temporary(path: PathBuf) -> Self {
        let is_kept = AtomicBool::new(false);
        Self { path, is_kept }
    }

    pub(crate) fn kept(path: PathBuf) -> Self {
        let is_kept = AtomicBool::new(true);
        Self { path, is_kept }
    }

    pub fn keep(&self) {
        self.is_kept.store(true, Ordering::Release);
    }

    pub(crate) fn discard(&self) {
        self.is_kept.store(false, Ordering::Release);
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        if !self.is_kept.load(Ordering::Acquire) {
            // If this fails, the next start deletes it.
            let _ = fs::remove_dir_all(&self.path);
        }
    }
}

/// Writes `bytes` to `path` so that a crash leaves either the old file or the new one.
///
/// The new bytes go to `<path>.tmp`, which is fsynced before the rename: a name that points to bytes in the page cache
/// would be an empty file after a power cut. The fsync of the directory makes the rename itself durable.
pub fn write_durably(path: &Path, bytes: &[u8]) -> Result<(), Error> {
    let temporary = path.with_added_extension("tmp");
    let mut file =
        File::create(&temporary).map_err(|error| Error::file("create", &temporary, error))?;
    file.write_all(bytes)
        .map_err(|error| Error::file("write", &temporary, error))?;
    file.sync_all()
        .map_err(|error| Error::file("fsync", &temporary, error))?;
    fs::rename(&temporary, path).map_err(|error| Error::file("rename", &temporary, error))?;
    fsync(parent(path))
}

/// Makes the bytes of a file, or the names in a directory, durable.
pub(crate) fn fsync(path: &Path) -> Result<(), Error> {
    let synced = File::open(path).and_then(|file| file.sync_all());
    synced.map_err(|error| Error::file("fsync", path, error))
}

/// Makes every file of a directory durable, then the directory. Database directories have no folders inside.
pub(crate) fn sync_tree(path: &Path) -> Result<(), Error> {
    for file in list(path)? {
        fsync(&file)?;
    }
    fsync(path)
}

/// Whether `path` is a directory. Unlike [`Path::is_dir`], it does not take a failing disk for a missing directory.
pub(crate) fn is_directory(path: &Path) -> Result<bool, Error> {
    match fs::metadata(path) {
        Ok(metadata) => Ok(metadata.is_dir()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(Error::file("read", path, error)),
    }
}

/// The paths in a directory in the order of their names; none if the directory does not exist.
pub(crate) fn list(path: &Path) -> Result<Vec<PathBuf>, Error> {
    let entries = match fs::read_dir(path) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(Error::file("list", path, error)),
    };
    let mut paths = Vec::new();
    for entry in entries {
        let entry = entry.map_err(|error| Error::file("list", path, error))?;
        paths.push(entry.path());
    }
    paths.sort();
    Ok(paths)
}

pub(crate) fn remove_tree(path: &Path) -> Result<(), Error> {
    match fs::remove_dir_all(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(Error::file("remove", path, error))
        }
        Ok(()) | Err(_) => Ok(()),
    }
}

pub(crate) fn parent(path: &Path) -> &Path {
    match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        Some(_) | None => Path::new("."),
    }
}

fn check_line(text: &str) -> String {
    format!("check {:08x}\n", crc32fast::hash(text.as_bytes()))
}

/// The lines before the `check` line, if that line exists and matches.
fn strip_check_line(contents: &str) -> Option<&str> {
    let (lines, _) = contents.strip_suffix('\n')?.rsplit_once('\n')?;
    let text = contents.get(..lines.len().checked_add(1)?)?;
    (contents.strip_prefix(text)? == check_line(text)).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replaced_file_holds_the_new_bytes_and_leaves_nothing_beside() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("state"));
        assert_eq!(file.read().unwrap(), None);
        file.replace(b"one").unwrap();
        file.replace(b"two").unwrap();
        assert_eq!(file.read().unwrap(), Some(b"two".to_vec()));
        assert_eq!(list(folder.path()).unwrap(), [folder.path().join("state")]);
    }

    #[test]
    fn durable_file_ignores_and_overwrites_a_crashed_temporary() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("state"));
        file.replace(b"old").unwrap();
        fs::write(folder.path().join("state.tmp"), b"half of something lo").unwrap();
        assert_eq!(file.read().unwrap(), Some(b"old".to_vec()));
        file.replace(b"new").unwrap();
        assert_eq!(file.read().unwrap(), Some(b"new".to_vec()));
    }

    #[test]
    fn a_checksummed_text_comes_back_without_its_checksum() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("identity"));
        file.replace_checksummed("one\ntwo\n").unwrap();
        assert_eq!(
            file.read_checksummed().unwrap().as_deref(),
            Some("one\ntwo\n")
        );
    }

    #[test]
    fn an_overwritten_text_is_the_new_one_whatever_its_length() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("state"));
        let long = format!("{}\n", "a".repeat(2 * SECTOR_BYTES));
        for text in [
            "size 8\n",
            "size 9\n",
            "size 10\n",
            &long,
            &long,
            "size 1\n",
        ] {
            file.overwrite_checksummed(text).unwrap();
            assert_eq!(file.read_checksummed().unwrap().as_deref(), Some(text));
        }
        assert_eq!(list(folder.path()).unwrap(), [folder.path().join("state")]);
    }

    #[test]
    fn every_flipped_bit_of_a_checksummed_text_is_found() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("identity"));
        file.replace_checksummed("ordinal 1\norigin a\n").unwrap();
        let good = file.read().unwrap().unwrap();
        for offset in 0..good.len() {
            for bit in 0..8 {
                let mut bad = good.clone();
                bad[offset] ^= 1 << bit;
                fs::write(file.path(), &bad).unwrap();
                let error = file.read_checksummed().unwrap_err();
                assert!(
                    matches!(error, Error::Damaged { .. }),
                    "byte {offset} bit {bit}: {error}"
                );
            }
        }
    }

    #[test]
    fn a_checksummed_text_cut_anywhere_is_found() {
        let folder = tempfile::tempdir().unwrap();
        let file = DurableFile::new(folder.path().join("identity"));
        file.replace_checksummed("ordinal 1\norigin a\n").unwrap();
        let good = file.read().unwrap().unwrap();
        for length in 0..good.len() {
            fs::write(file.path(), &good[..length]).unwrap();
            assert!(
                matches!(file.read_checksummed(), Err(Error::Damaged { .. })),
                "length {length}"
            );
        }
    }
}

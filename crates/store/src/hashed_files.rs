//! Files named by the SHA-256 of their bytes. Each exists completely and with the right bytes, or not at all.
//!
//! ```text
//! images/<hash>        64 hexadecimal digits
//! images/<hash>.part   the bytes of one that have arrived so far
//! ```

use std::collections::BTreeSet;
use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::PathBuf;

use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};

use crate::directory::{DataDir, make_directory};
use crate::error::Error;
use crate::files;

#[derive(Debug)]
pub struct HashedFiles {
    folder: PathBuf,
    /// Locked while a part is written, so that two senders of the same file do not mix their bytes.
    writing: Mutex<()>,
}

/// How much of a file has arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferState {
    /// This many bytes have arrived. The next ones must begin there.
    Partial(u64),
    /// The file is complete and will survive a power cut.
    Complete,
    /// All bytes have arrived, but the file's name is not their hash. They were deleted, and the transfer must start
    /// again.
    HashMismatch,
}

impl HashedFiles {
    pub fn open(directory: &DataDir, name: &str) -> Result<Self, Error> {
        let folder = directory.root().join(name);
        make_directory(&folder)?;
        Ok(Self {
            folder,
            writing: Mutex::new(()),
        })
    }

    pub fn read(&self, hash: &[u8; 32]) -> Result<Option<Vec<u8>>, Error> {
        files::DurableFile::new(self.path(hash)).read()
    }

    pub fn has(&self, hash: &[u8; 32]) -> bool {
        self.path(hash).exists()
    }

    /// Stores a complete file. Returns false if its bytes do not have this hash.
    pub fn put(&self, hash: &[u8; 32], bytes: &[u8]) -> Result<bool, Error> {
        if Sha256::digest(bytes).as_slice() != hash {
            return Ok(false);
        }
        if !self.has(hash) {
            let _guard = self.writing.lock();
            files::write_durably(&self.path(hash), bytes)?;
        }
        Ok(true)
    }

    /// Adds bytes at offset `offset` to a file of `size` bytes. Bytes that do not continue what has arrived change nothing.
    pub fn append(
        &self,
        hash: &[u8; 32],
        size: u64,
        offset: u64,
        bytes: &[u8],
    ) -> Result<TransferState, Error> {
        if self.has(hash) {
            return Ok(TransferState::Complete);
        }
        let guard = self.writing.lock();
        let part_file = self.path(hash).with_extension("part");
        let write_error = |error| Error::file("write", &part_file, error);
        let old_len = fs::metadata(&part_file).map_or(0, |metadata| metadata.len());
        let added_bytes = u64::try_from(bytes.len()).unwrap_or(u64::MAX);
        let new_len = old_len.saturating_add(added_bytes);
        if old_len != offset || new_len > size {
            return Ok(TransferState::Partial(old_len));
        }
        let mut options = OpenOptions::new();
        options.append(true).create(true);
        let mut file = options.open(&part_file).map_err(write_error)?;
        file.write_all(bytes).map_err(write_error)?;
        drop(file);
        if new_len < size {
            return Ok(TransferState::Partial(new_len));
        }
        let content = fs::read(&part_file).map_err(write_error)?;
        fs::remove_file(&part_file).map_err(write_error)?;
        drop(guard);
        Ok(if self.put(hash, &content)? {
            TransferState::Complete
        } else {
            TransferState::HashMismatch
        })
    }

    /// Deletes every file whose hash is not in `to_keep`, partly received ones included. Returns how many were deleted.
    pub fn retain(&self, to_keep: &BTreeSet<[u8; 32]>) -> Result<usize, Error> {
        let _guard = self.writing.lock();
        let to_keep: BTreeSet<PathBuf> = to_keep.iter().map(|hash| self.path(hash)).collect();
        let mut deleted_count = 0_usize;
        for file in files::list(&self.folder)? {
            if to_keep.contains(&file.with_extension("")) {
                continue;
            }
            fs::remove_file(&file).map_err(|error| Error::file("remove", &file, error))?;
            deleted_count = deleted_count.saturating_add(1);
        }
        if deleted_count > 0 {
            files::fsync(&self.folder)?;
        }
        Ok(deleted_count)
    }

    fn path(&self, hash: &[u8; 32]) -> PathBuf {
        use std::fmt::Write as _;
        let mut name = String::with_capacity(64);
        for byte in hash {
            // Writing to a string does not fail.
            let _ = write!(name, "{byte:02x}");
        }
        self.folder.join(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_comes_in_parts_and_is_whole_or_not_there() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        let files = HashedFiles::open(&directory, "images").unwrap();
        let bytes = b"a photograph of a sheet";
        let hash: [u8; 32] = Sha256::digest(bytes).into();
        let size = u64::try_from(bytes.len()).unwrap();

        assert_eq!(
            files.append(&hash, size, 0, &bytes[..9]).unwrap(),
            TransferState::Partial(9)
        );
        // The first bytes sent once more, and bytes that come too early.
        assert_eq!(
            files.append(&hash, size, 0, &bytes[..9]).unwrap(),
            TransferState::Partial(9)
        );
        assert_eq!(
            files.append(&hash, size, 12, &bytes[12..]).unwrap(),
            TransferState::Partial(9)
        );
        assert_eq!(files.read(&hash).unwrap(), None);
        assert_eq!(
            files.append(&hash, size, 9, &bytes[9..]).unwrap(),
            TransferState::Complete
        );
        assert_eq!(files.read(&hash).unwrap().as_deref(), Some(&bytes[..]));
        assert_eq!(
            files.append(&hash, size, 0, &[]).unwrap(),
            TransferState::Complete
        );
    }

    #[test]
    fn only_the_files_that_are_named_stay() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        let files = HashedFiles::open(&directory, "images").unwrap();
        let [to_keep, to_delete] = [&b"kept"[..], b"gone"].map(|bytes| {
            let hash: [u8; 32] = Sha256::digest(bytes).into();
            assert!(files.put(&hash, bytes).unwrap());
            hash
        });
        files.append(&[7; 32], 9, 0, b"in part").unwrap();
        assert_eq!(files.retain(&BTreeSet::from([to_keep])).unwrap(), 2);
        assert!(files.has(&to_keep) && !files.has(&to_delete));
        assert_eq!(
            fs::read_dir(folder.path().join("images")).unwrap().count(),
            1
        );
    }

    #[test]
    fn other_bytes_than_the_name_says_are_not_kept() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        let files = HashedFiles::open(&directory, "images").unwrap();
        let hash = [7; 32];
        assert!(!files.put(&hash, b"something else").unwrap());
        assert_eq!(
            files.append(&hash, 4, 0, b"else").unwrap(),
            TransferState::HashMismatch
        );
        assert!(!files.has(&hash));
        assert_eq!(
            files.append(&hash, 4, 0, b"el").unwrap(),
            TransferState::Partial(2)
        );
    }
}

//! A log in a folder: reads and writes its files. Every error names its file.

use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use cluster_client::text_repair::repair_text;
use tlog::{EntryBundle, Hash, LeafHash, SignedCheckpoint, Tile, TreeSize};

use super::hashes::HashTree;

pub const CHECKPOINT: &str = "checkpoint";

/// The folder of manifests and of the files they name.
pub const BUNDLE: &str = "bundle";

/// The folder of the published results, which `tally log archive` computes from the leaves.
pub const RESULTS: &str = "results";

/// The largest file of tiles: 256 entries with two bytes of length each.
const MAX_FILE_BYTES: u64 = 256 * (65_535 + 2);

/// A folder that contains a log, or will contain one.
#[derive(Debug, Clone)]
pub struct Folder(PathBuf);

#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// It does not exist, or reading it failed.
    #[error("`{file}` cannot be read")]
    Unreadable {
        /// The file, by its path in the folder.
        file: String,
        #[source]
        source: io::Error,
    },
    /// It is not the file that its path requires.
    #[error("`{file}`: {what}")]
    Wrong {
        /// The file, by its path in the folder.
        file: String,
        what: String,
    },
}

impl FileError {
    /// A file that was read, but is not the one that its path requires.
    pub(crate) fn invalid(file: impl Into<String>, what: impl Into<String>) -> Self {
        Self::Wrong {
            file: file.into(),
            what: what.into(),
        }
    }

    /// The file, by its path in the folder.
    pub fn file(&self) -> &str {
        match self {
            Self::Unreadable { file, .. } | Self::Wrong { file, .. } => file,
        }
    }
}

impl Folder {
    /// The folder at this path. This reads nothing.
    pub fn at(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn bundle_path(&self) -> PathBuf {
        self.0.join(BUNDLE)
    }

    pub fn has(&self, file: &str) -> bool {
        self.0.join(file).is_file()
    }

    pub fn read(&self, file: &str) -> Result<Vec<u8>, FileError> {
        let mut bytes = Vec::new();
        std::fs::File::open(self.0.join(file))
            .and_then(|handle| handle.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes))
            .map_err(|source| unreadable(file, source))?;
        if !u64::try_from(bytes.len()).is_ok_and(|length| length <= MAX_FILE_BYTES) {
            let source = io::Error::other("it is larger than any file of a log");
            return Err(unreadable(file, source));
        }
        Ok(bytes)
    }

    /// Some bytes within a file.
    pub fn read_within(&self, file: &str, from: u64, length: usize) -> Result<Vec<u8>, FileError> {
        let mut bytes = vec![0; length];
        let mut read = || {
            let mut handle = std::fs::File::open(self.0.join(file))?;
            handle.seek(SeekFrom::Start(from))?;
            handle.read_exact(&mut bytes)
        };
        read().map_err(|source| unreadable(file, source))?;
        Ok(bytes)
    }

    /// Writes a whole file. A reader gets either the old file or the new one.
    pub fn write(&self, file: &str, bytes: &[u8]) -> io::Result<()> {
        files::whole::refresh(&self.0.join(file), bytes)
    }

    /// The checkpoint; none if there is no such file.
    pub fn checkpoint(&self) -> Result<Option<SignedCheckpoint>, FileError> {
        self.checkpoint_in(CHECKPOINT)
    }

    pub(super) fn checkpoint_in(&self, file: &str) -> Result<Option<SignedCheckpoint>, FileError> {
        if !self.has(file) {
            return Ok(None);
        }
        let bytes = self.read(file)?;
        let parsed = SignedCheckpoint::parse(&repair_text(&bytes));
        parsed
            .map(Some)
            .map_err(|error| FileError::invalid(file, error.to_string()))
    }

    pub fn tile(&self, tile: &Tile) -> Result<Vec<Hash>, FileError> {
        let file = tile.path();
        let bytes = self.read(&file)?;
        let hashes = decode_as_written(&bytes, |bytes| tile.decode(bytes));
        hashes.ok_or_else(|| FileError::invalid(file, format!("not {} hashes", tile.width)))
    }

    /// The tree of this size, from the tiles of leaf hashes. It is not verified.
    pub(super) fn tree(&self, size: TreeSize) -> Result<HashTree, FileError> {
        let mut tree = HashTree::new();
        for tile in Tile::all_of(size).into_iter().filter(|it| it.level == 0) {
            for hash in self.tile(&tile)? {
                tree.push(LeafHash::from_hash(hash));
            }
        }
        Ok(tree)
    }

    pub fn entries(&self, entry_bundle: &EntryBundle) -> Result<Vec<Vec<u8>>, FileError> {
        let bytes = self.read(&entry_bundle.path())?;
        decode(entry_bundle, &bytes)
    }

    /// All leaves that the folder's checkpoint covers, in order. They are not verified, and all of them
    /// are in memory.
    pub fn leaves(&self) -> Result<Vec<Vec<u8>>, FileError> {
        let checkpoint = self.checkpoint()?;
        let size = checkpoint.map_or(TreeSize::new(0), |signed| signed.checkpoint().size);
        let mut leaves = Vec::new();
        for entry_bundle in EntryBundle::all_of(size) {
            leaves.extend(self.entries(&entry_bundle)?);
        }
        Ok(leaves)
    }
}

pub(crate) fn decode(entry_bundle: &EntryBundle, bytes: &[u8]) -> Result<Vec<Vec<u8>>, FileError> {
    let entries = decode_as_written(bytes, |bytes| {
        let entries = entry_bundle.decode(bytes)?;
        Some(entries.into_iter().map(<[u8]>::to_vec).collect())
    });
    let width = entry_bundle.width;
    entries.ok_or_else(|| FileError::invalid(entry_bundle.path(), format!("not {width} entries")))
}

/// Git on Windows takes some tiles for text, and puts a carriage return before each line feed. Such a file no longer has
/// its length, so it is decoded again without them. The checkpoint's root still decides whether it is right.
fn decode_as_written<T>(bytes: &[u8], decode: impl Fn(&[u8]) -> Option<T>) -> Option<T> {
    decode(bytes).or_else(|| {
        let lines = bytes.split_inclusive(|byte| *byte == b'\n');
        let parts = lines.flat_map(|line| match line.strip_suffix(b"\r\n") {
            Some(text) => [text, b"\n"],
            None => [line, b""],
        });
        decode(&parts.collect::<Vec<_>>().concat())
    })
}

pub(super) fn unreadable(file: &str, source: io::Error) -> FileError {
    FileError::Unreadable {
        file: file.to_owned(),
        source,
    }
}

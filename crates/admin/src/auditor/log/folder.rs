//! A log in a folder, on disk or in memory: reads and writes its files. Every error names its file.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_client::text_repair::repair_text;
use cluster_client::{CliError, Exit, bundle, disk};
use files::whole;
use parking_lot::{Mutex, RwLock};
use receipt::Bundle;
use tlog::{EntryBundle, Hash, LeafHash, SignedCheckpoint, TILE_WIDTH, Tile, TreeSize};

use super::hashes::HashTree;
use super::state::entry_bundle_of;

pub const CHECKPOINT_FILE: &str = "checkpoint";

pub const BUNDLE_FOLDER: &str = "bundle";

/// The folder of the published results, which `tally log archive` computes from the leaves.
pub const RESULTS_FOLDER: &str = "results";

pub(crate) const TILE_PREFIX: &str = "tile/";

type Files = BTreeMap<String, Vec<u8>>;

/// A folder that contains a log, or will contain one.
#[derive(Debug, Clone)]
pub struct Folder {
    path: PathBuf,
    /// The files, if they are in memory. `path` then only names their source.
    memory: Option<Arc<RwLock<Files>>>,
    changes: Arc<Mutex<BTreeMap<String, Change>>>,
}

/// What a write did to a file on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Added,
    Replaced,
}

/// `file` is the path in the folder.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    #[error("`{file}` cannot be read")]
    Unreadable { file: String, source: io::Error },
    /// It, or a file that it depends on, lacks its end. That does not show that signed content is wrong.
    #[error("`{file}` {what}")]
    Incomplete { file: String, what: &'static str },
    /// It is not the file that its path requires.
    #[error("`{file}`: {what}")]
    Wrong { file: String, what: String },
}

impl FileError {
    pub(crate) fn invalid(file: impl Into<String>, what: impl Into<String>) -> Self {
        Self::Wrong {
            file: file.into(),
            what: what.into(),
        }
    }

    pub(super) fn cut_short(file: impl Into<String>) -> Self {
        Self::Incomplete {
            file: file.into(),
            what: "is cut short",
        }
    }

    pub(super) const fn exit(&self) -> Exit {
        match self {
            Self::Unreadable { .. } | Self::Incomplete { .. } => Exit::CannotVerify,
            Self::Wrong { .. } => Exit::Invalid,
        }
    }
}

impl From<FileError> for CliError {
    fn from(error: FileError) -> Self {
        CliError::new(error.exit(), "the archive is damaged")
            .caused_by(&error)
            .advise("keep it, and continue with an empty folder")
    }
}

impl Folder {
    /// The folder at this path. This reads nothing.
    pub fn at(path: impl Into<PathBuf>) -> Self {
        Self {
            path: path.into(),
            memory: None,
            changes: Arc::default(),
        }
    }

    /// An empty folder in memory, which messages call `source`. A log may be under embargo, and a command that is
    /// killed would leave a temporary folder behind.
    pub fn in_memory(source: impl Into<PathBuf>) -> Self {
        Self {
            memory: Some(Arc::default()),
            ..Self::at(source)
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    pub fn has(&self, file: &str) -> bool {
        match &self.memory {
            Some(memory) => memory.read().contains_key(file),
            None => self.path.join(file).is_file(),
        }
    }

    pub fn has_folder(&self, name: &str) -> bool {
        match &self.memory {
            Some(_) => !self.names_in_memory(&format!("{name}/")).is_empty(),
            None => self.path.join(name).is_dir(),
        }
    }

    /// The paths that begin with `prefix`, in ascending order.
    pub(crate) fn names_in_memory(&self, prefix: &str) -> Vec<String> {
        let Some(memory) = &self.memory else {
            return Vec::new();
        };
        let files = memory.read();
        let names = files.keys().filter(|name| name.starts_with(prefix));
        names.cloned().collect()
    }

    pub fn read(&self, file: &str) -> Result<Vec<u8>, FileError> {
        let too_large = || io::Error::other("it is larger than any file of a log");
        let bytes = match &self.memory {
            Some(memory) => memory.read().get(file).cloned().ok_or_else(not_found),
            None => disk::read_up_to(&self.path.join(file), bundle::LARGEST_FILE)
                .and_then(|bytes| bytes.ok_or_else(too_large)),
        };
        bytes.map_err(|source| unreadable(file, source))
    }

    /// Some bytes within a file.
    pub(super) fn read_within(&self, file: &str, from: u32, length: u16) -> io::Result<Vec<u8>> {
        if let Some(memory) = &self.memory {
            let files = memory.read();
            let bytes = files.get(file).zip(usize::try_from(from).ok());
            let bytes =
                bytes.and_then(|(bytes, from)| bytes.get(from..)?.get(..usize::from(length)));
            return bytes.map(<[u8]>::to_vec).ok_or_else(not_found);
        }
        let mut bytes = vec![0; length.into()];
        std::fs::File::open(self.path.join(file))?.read_exact_at(&mut bytes, from.into())?;
        Ok(bytes)
    }

    /// Writes a whole file. A reader gets either the old file or the new one.
    pub fn write(&self, file: &str, bytes: &[u8]) -> io::Result<()> {
        if let Some(memory) = &self.memory {
            memory.write().insert(file.to_owned(), bytes.to_vec());
        } else if self.record_change(file, bytes) {
            whole::replace_if_changed(&self.path.join(file), bytes)?;
        }
        Ok(())
    }

    /// Call this before a file on disk gets these bytes. Returns whether they change it.
    pub fn record_change(&self, file: &str, bytes: &[u8]) -> bool {
        let change = match std::fs::read(self.path.join(file)) {
            Ok(old) if old == bytes => return false,
            Ok(_) => Change::Replaced,
            // A monitor adds tiles all night.
            Err(_) if file.starts_with(TILE_PREFIX) => return true,
            Err(_) => Change::Added,
        };
        self.changes.lock().insert(file.to_owned(), change);
        true
    }

    pub(super) fn changed_files(&self) -> BTreeMap<String, Change> {
        self.changes.lock().clone()
    }

    /// Removes the partial files that this full one replaces. If that fails, they do no harm.
    pub(super) fn remove_partial_files(&self, full_file: &str) {
        if self.memory.is_none() {
            let _ = std::fs::remove_dir_all(self.path.join(format!("{full_file}.p")));
        }
    }

    /// The files of the bundle, by their names in it.
    pub(super) fn bundle_files(&self) -> Result<Files, FileError> {
        if self.memory.is_none() {
            return bundle::read_files(&self.path.join(BUNDLE_FOLDER))
                .map_err(|it| unreadable(BUNDLE_FOLDER, it));
        }
        let prefix = format!("{BUNDLE_FOLDER}/");
        let mut files = Files::new();
        for path in self.names_in_memory(&prefix) {
            let bytes = repair_text(&self.read(&path)?).into_owned();
            files.insert(path.replacen(&prefix, "", 1), bytes);
        }
        Ok(files)
    }

    pub(super) fn write_bundle(&self, bundle: &Bundle) -> io::Result<()> {
        let files = bundle::named_files(bundle).into_iter();
        let mut files = files.map(|(name, bytes)| (format!("{BUNDLE_FOLDER}/{name}"), bytes));
        if self.memory.is_some() {
            return files.try_for_each(|(file, bytes)| self.write(&file, bytes));
        }
        for (file, bytes) in files {
            self.record_change(&file, bytes);
        }
        bundle::write_folder(bundle, &self.path.join(BUNDLE_FOLDER))
    }

    /// Looks again at a text file that was found wrong: it may be missing or cut short instead.
    pub(super) fn or_incomplete(&self, error: FileError) -> FileError {
        match &error {
            FileError::Wrong { file, .. } if !file.starts_with(TILE_PREFIX) => {
                match self.read(file) {
                    Ok(bytes) if ends_within_line(&bytes) => FileError::cut_short(file),
                    Ok(_) => error,
                    Err(unreadable) => unreadable,
                }
            }
            FileError::Wrong { .. }
            | FileError::Unreadable { .. }
            | FileError::Incomplete { .. } => error,
        }
    }

    /// Whether it has leaves after the first `size`. It has, if an earlier archive was copied over a later one, or if
    /// a copy was interrupted.
    pub fn has_leaves_after(&self, size: TreeSize) -> bool {
        let index = size.get() / u64::from(TILE_WIDTH);
        let mut files = (1..=TILE_WIDTH).map(|width| EntryBundle { index, width });
        files.any(|file| !file.is_within_tree(size) && self.has(&file.path()))
    }

    /// The checkpoint; none if there is no such file.
    pub fn checkpoint(&self) -> Result<Option<SignedCheckpoint>, FileError> {
        self.checkpoint_in(CHECKPOINT_FILE)
    }

    pub(super) fn checkpoint_in(&self, file: &str) -> Result<Option<SignedCheckpoint>, FileError> {
        if !self.has(file) {
            return Ok(None);
        }
        let bytes = self.read(file)?;
        let signed = SignedCheckpoint::parse(&repair_text(&bytes))
            .map_err(|error| self.or_incomplete(FileError::invalid(file, error.to_string())))?;
        Ok(Some(signed))
    }

    pub fn tile(&self, tile: &Tile) -> Result<Vec<Hash>, FileError> {
        let file = tile.path();
        let bytes = self.read(&file)?;
        if bytes.len() / size_of::<Hash>() < usize::from(tile.width) {
            return Err(FileError::cut_short(file));
        }
        let hashes = decode_as_written(&bytes, |bytes| tile.decode(bytes));
        hashes.ok_or_else(|| FileError::invalid(file, format!("not {} hashes", tile.width)))
    }

    /// The tree of this size, from the tiles of leaf hashes. It is not verified.
    pub(super) fn tree(&self, size: TreeSize) -> Result<HashTree, FileError> {
        let mut tree = HashTree::new();
        // The size is not verified either, so the list of all its tiles may not fit into memory.
        while tree.size() < size {
            for hash in self.tile(&tile_of(tree.size().get(), size))? {
                tree.push(LeafHash::from_hash(hash));
            }
        }
        Ok(tree)
    }

    /// Writes the tiles of a tree, except those that the folder has of its first `old_size` leaves.
    pub(crate) fn write_tiles(&self, tree: &HashTree, old_size: TreeSize) -> io::Result<()> {
        for tile in Tile::all_of(tree.size()) {
            if !tile.is_within_tree(old_size) || !self.has(&tile.path()) {
                let hashes = tree.tile(&tile).unwrap_or_default();
                self.write(&tile.path(), &Tile::encode(hashes))?;
            }
        }
        Ok(())
    }

    pub fn entries(&self, entry_bundle: &EntryBundle) -> Result<Vec<Vec<u8>>, FileError> {
        decode(entry_bundle, &self.read(&entry_bundle.path())?)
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

/// The tile with the hash of a leaf, in a tree of this size.
pub(super) fn tile_of(leaf: u64, size: TreeSize) -> Tile {
    let EntryBundle { index, width } = entry_bundle_of(leaf, size);
    Tile {
        level: 0,
        index,
        width,
    }
}

pub(crate) fn decode(entry_bundle: &EntryBundle, bytes: &[u8]) -> Result<Vec<Vec<u8>>, FileError> {
    let entries = decode_as_written(bytes, |bytes| {
        let entries = entry_bundle.decode(bytes)?;
        Some(entries.into_iter().map(<[u8]>::to_vec).collect())
    });
    let width = entry_bundle.width;
    entries.ok_or_else(|| {
        let file = entry_bundle.path();
        match decode_as_written(bytes, |it| lacks_entries(it, width).then_some(())) {
            Some(()) => FileError::cut_short(file),
            None => FileError::invalid(file, format!("not {width} entries")),
        }
    })
}

/// Whether a file ends before its last entry does. Every entry ends with a line feed, so an entry that was edited to
/// another length does not look like this.
fn lacks_entries(mut bytes: &[u8], width: u16) -> bool {
    for _ in 0..width {
        let Some((length, rest)) = bytes.split_first_chunk::<2>() else {
            return true;
        };
        match rest.split_at_checked(u16::from_be_bytes(*length).into()) {
            None => return true,
            Some((entry, rest)) if entry.ends_with(b"\n") => bytes = rest,
            Some(_) => return false,
        }
    }
    false
}

/// Whether a text is empty or ends within a line. An editor may have removed the line feed after a signature, which
/// ends with `=`, or saved UTF-16, which ends with a zero.
pub(super) fn ends_within_line(text: &[u8]) -> bool {
    !matches!(text.last(), Some(b'\n' | b'\r' | b'\t' | b'=' | 0))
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

fn not_found() -> io::Error {
    ErrorKind::NotFound.into()
}

fn unreadable(file: &str, source: io::Error) -> FileError {
    let file = file.to_owned();
    FileError::Unreadable { file, source }
}

//! Writes a log and its bundle into a folder, or continues a log there.
//!
//! The folder's checkpoint is written last. Until then it covers the leaves that were there before. A
//! copy that was interrupted continues from the files of leaves that it has. If these do not belong to
//! the log, they are fetched again before a fork is reported. Files are not synced to disk: `verify`
//! names those that a crash damaged.

use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};

use cluster_client::answer::NodeFailure;
use cluster_client::bundle;
use futures::stream::{self, StreamExt as _};
use receipt::leaf::LeafKind;
use receipt::{Bundle, Election, UnverifiedReceipt};
use tlog::{
    EntryBundle, Hash, LeafIndex, Origin, SignedCheckpoint, TILE_WIDTH, Tile, TreeSize, leaf_hash,
    prove_inclusion,
};

use super::folder::{
    BUNDLE_FOLDER, CHECKPOINT_FILE, Change, FileError, Folder, RESULTS_FOLDER, TILE_PREFIX,
};
use super::folder_bundle::RECEIPT_SUFFIX;
use super::hashes::HashTree;
use super::readme;
use super::source::LogLocation;
use super::verify::{VerifyError, verify_checkpoint};

/// The source prepares one file of leaves while the other is hashed and written. With more, a slow line would not deliver
/// each within its timeout.
const FILES_IN_FLIGHT: usize = 2;

/// A folder with a log in it, and the tree over the leaves that its checkpoint covers.
#[derive(Debug)]
pub struct Archive {
    folder: Folder,
    /// How many leaves were searched for amendments. A monitor writes the bundle whenever the log grows.
    searched_leaves: AtomicU64,
    size_at_open: TreeSize,
    had_results: bool,
    tree: HashTree,
    checkpoint: Option<SignedCheckpoint>,
}

#[derive(Debug)]
pub enum ArchiveUpdate {
    /// Leaves were added: those from `from` to the tree's new size.
    Grown { from: TreeSize },
    /// The source's checkpoint covers `size` leaves: the same as the folder's, or fewer.
    NoNewLeaves { size: TreeSize },
    /// The source has published no checkpoint yet.
    NoCheckpoint,
}

#[derive(Debug, thiserror::Error)]
pub enum ArchiveError {
    /// The source gave no usable answer; another source may.
    #[error("{0}")]
    Source(NodeFailure),
    /// A file in the folder is damaged.
    #[error(transparent)]
    File(#[from] FileError),
    #[error("its checkpoint is not valid")]
    Checkpoint(#[source] VerifyError),
    /// The source's checkpoint is not of the log in the folder: both trees are cosigned, but neither of
    /// them grew from the other.
    #[error("{0}")]
    Forked(Box<Fork>),
    /// The log was recovered under another name.
    #[error(
        "the folder has the log `{ours}`; the source has `{theirs}`, which needs its own folder"
    )]
    Recovered { ours: Origin, theirs: Origin },
    #[error("write the archive")]
    Disk(#[from] io::Error),
    #[error("pack the bundle: {0}")]
    Bundle(String),
}

/// Two checkpoints, each with enough signatures, that cannot both be of one growing log.
#[derive(Debug, Clone, derive_more::Display)]
#[display(
    "two checkpoints of `{}`, at {} and at {} leaves, are not of one log",
    ours.checkpoint().origin,
    ours.checkpoint().size,
    theirs.checkpoint().size
)]
pub struct Fork {
    pub ours: SignedCheckpoint,
    pub theirs: SignedCheckpoint,
    /// The root of the folder's leaves at the size of the other checkpoint, if the folder has that many.
    pub own_root_at_their_size: Option<Hash>,
}

impl Archive {
    /// Opens a folder, which may be empty or missing. Reads the tree from its tiles and checks it against
    /// its checkpoint; does not read the leaves.
    pub fn open(folder: Folder) -> Result<Self, FileError> {
        let mut tree = HashTree::new();
        let checkpoint = folder.checkpoint()?;
        if let Some(signed) = &checkpoint {
            let head = signed.checkpoint();
            tree = folder.tree(head.size)?;
            if tree.root_at(head.size) != Some(head.root) {
                let what =
                    "the tiles do not lead to its root; `tally log verify` names the damaged file";
                return Err(FileError::invalid(CHECKPOINT_FILE, what));
            }
        }
        Ok(Self {
            had_results: folder.has_folder(RESULTS_FOLDER),
            folder,
            searched_leaves: AtomicU64::new(0),
            size_at_open: tree.size(),
            tree,
            checkpoint,
        })
    }

    pub const fn folder(&self) -> &Folder {
        &self.folder
    }

    /// The tree over the leaves that the checkpoint covers.
    pub const fn tree(&self) -> &HashTree {
        &self.tree
    }

    pub const fn checkpoint(&self) -> Option<&SignedCheckpoint> {
        self.checkpoint.as_ref()
    }

    /// How many leaves were added since it was opened.
    pub const fn new_leaf_count(&self) -> u64 {
        let size = self.tree.size().get();
        size.saturating_sub(self.size_at_open.get())
    }

    /// The files that were found missing or changed since it was opened, and were written again. New leaves change the
    /// results and the receipts anyway, so these count only if there are none.
    pub fn repaired_files(&self) -> Vec<String> {
        let is_unchanged = self.new_leaf_count() == 0 && self.had_results;
        let is_repair = |(file, change): &(String, Change)| {
            let is_signed = file.starts_with(TILE_PREFIX)
                || (file.starts_with(BUNDLE_FOLDER) && !file.ends_with(RECEIPT_SUFFIX));
            // The files that a later manifest adds have its number after a hyphen.
            let was_expected = *change == Change::Replaced || !file.contains('-');
            self.size_at_open.get() > 0 && (is_unchanged || (is_signed && was_expected))
        };
        let changes = self.folder.changed_files().into_iter();
        changes.filter(is_repair).map(|(file, _)| file).collect()
    }

    /// Fetches the leaves that the folder lacks. The source's checkpoint must satisfy the election's
    /// policy, and the leaves must lead to its root.
    pub async fn update_from(
        &mut self,
        source: &LogLocation,
        election: &Election,
    ) -> Result<ArchiveUpdate, ArchiveError> {
        let Some((bytes, signed)) = valid_checkpoint(source, election).await? else {
            return Ok(ArchiveUpdate::NoCheckpoint);
        };
        let checkpoint = signed.checkpoint();
        // A recovery ends one log and begins another; each needs its own folder.
        if let Some(ours) = &self.checkpoint
            && ours.checkpoint().origin != checkpoint.origin
        {
            let ours = ours.checkpoint().origin.clone();
            let theirs = checkpoint.origin.clone();
            return Err(ArchiveError::Recovered { ours, theirs });
        }
        let from = self.tree.size();
        let size = checkpoint.size;
        if size <= from {
            self.compare(&signed)?;
            return Ok(ArchiveUpdate::NoNewLeaves { size });
        }
        for leftovers in [LeftoverLeaves::Reuse, LeftoverLeaves::Refetch] {
            let tree = self.fetch(source, size, leftovers).await?;
            if tree.root_at(size) == Some(checkpoint.root) {
                self.folder.write_tiles(&tree, from)?;
                self.folder.write(CHECKPOINT_FILE, &bytes)?;
                self.remove_partial_files(from, size);
                self.tree = tree;
                self.checkpoint = Some(signed);
                return Ok(ArchiveUpdate::Grown { from });
            }
        }
        Err(self.mismatch_error(signed))
    }

    /// Compares a checkpoint with the tree, which must be at least as large.
    pub fn compare(&self, theirs: &SignedCheckpoint) -> Result<(), ArchiveError> {
        let checkpoint = theirs.checkpoint();
        match self.tree.root_at(checkpoint.size) {
            Some(root) if root == checkpoint.root => Ok(()),
            Some(_) | None => Err(self.mismatch_error(theirs.clone())),
        }
    }

    fn mismatch_error(&self, theirs: SignedCheckpoint) -> ArchiveError {
        match &self.checkpoint {
            Some(ours) => ArchiveError::Forked(Box::new(Fork {
                own_root_at_their_size: self.tree.root_at(theirs.checkpoint().size),
                ours: ours.clone(),
                theirs,
            })),
            None => misbehaved("its leaves do not lead to the root of its checkpoint"),
        }
    }

    /// Fetches the leaves up to `size`, writes them into the folder and returns their tree.
    async fn fetch(
        &self,
        source: &LogLocation,
        size: TreeSize,
        leftovers: LeftoverLeaves,
    ) -> Result<HashTree, ArchiveError> {
        let mut tree = self.tree.clone();
        let known_leaves = tree.size().get();
        let full_entry_bundles = known_leaves / u64::from(TILE_WIDTH);
        let files = EntryBundle::all_of(size).into_iter();
        let files = files.filter(|it| it.index >= full_entry_bundles);
        let requests = files.map(|file: EntryBundle| async move {
            (file, self.entries(source, &file, leftovers).await)
        });
        let mut answers = stream::iter(requests).buffered(FILES_IN_FLIGHT);
        while let Some((entry_bundle, entries)) = answers.next().await {
            for (index, entry) in entry_bundle.leaves().zip(entries?) {
                let hash = leaf_hash(&entry);
                // The folder's last file of leaves may be partial, so the new one begins with known
                // leaves. Their hashes in the tree are ours, so the root would not show a difference.
                if index >= known_leaves {
                    tree.push(hash);
                } else if tree.leaf_hash(index) != Some(*hash.as_hash()) {
                    return Ok(HashTree::new());
                }
            }
        }
        Ok(tree)
    }

    /// The leaves of one file: those that an interrupted run has written, or else the source's, which are written.
    async fn entries(
        &self,
        source: &LogLocation,
        entry_bundle: &EntryBundle,
        leftovers: LeftoverLeaves,
    ) -> Result<Vec<Vec<u8>>, ArchiveError> {
        if leftovers == LeftoverLeaves::Reuse
            && entry_bundle.width == TILE_WIDTH
            && self.folder.has(&entry_bundle.path())
            && let Ok(entries) = self.folder.entries(entry_bundle)
        {
            return Ok(entries);
        }
        let fetched = source.entries(entry_bundle).await;
        let entries = fetched.map_err(ArchiveError::Source)?;
        let bytes = EntryBundle::encode(entries.iter().map(Vec::as_slice))
            .ok_or_else(|| misbehaved("a leaf that is too long"))?;
        self.folder.write(&entry_bundle.path(), &bytes)?;
        Ok(entries)
    }

    /// Removes partial files that were replaced by full ones since the tree had `old_size` leaves. Until then,
    /// readers with an earlier checkpoint fetch them.
    fn remove_partial_files(&self, old_size: TreeSize, new_size: TreeSize) {
        for tile in Tile::all_of(new_size) {
            if tile.width == TILE_WIDTH && !tile.is_within_tree(old_size) {
                self.folder.remove_partial_files(&tile.path());
            }
        }
        for entry_bundle in EntryBundle::all_of(new_size) {
            if entry_bundle.width == TILE_WIDTH && !entry_bundle.is_within_tree(old_size) {
                self.folder.remove_partial_files(&entry_bundle.path());
            }
        }
    }

    /// Whether a later version came with a receipt of this log. That receipt has signatures of earlier
    /// nodes, which show that the version is in force. The newest checkpoint may have none of them.
    fn has_receipt_of_log(&self, receipt: Option<&[u8]>) -> bool {
        let receipt = receipt.and_then(|bytes| UnverifiedReceipt::parse(bytes).ok());
        receipt.is_some_and(|receipt| {
            let checkpoint = receipt.checkpoint().checkpoint();
            self.tree.root_at(checkpoint.size) == Some(checkpoint.root)
        })
    }

    /// Writes the bundle, with a receipt for every version and amendment in the tree, and the two files that describe
    /// the folder for people.
    pub fn write_bundle(&self, bundle: &Bundle, election: &Election) -> Result<(), ArchiveError> {
        let Some(signed) = &self.checkpoint else {
            return Ok(());
        };
        let mut copy = bundle.clone();
        for bundled_manifest in &mut copy.manifests {
            let version = election.version_of(&bundled_manifest.note.text_hash());
            let leaf = version.and_then(receipt::Version::leaf_index);
            let Some(leaf) = leaf.filter(|leaf| leaf.get() < self.tree.size().get()) else {
                continue;
            };
            if leaf.get() > 0 && self.has_receipt_of_log(bundled_manifest.receipt.as_deref()) {
                continue;
            }
            let note = bundled_manifest.note.bytes().to_vec();
            bundled_manifest.receipt = Some(self.receipt(note, leaf, signed)?);
        }
        copy.files
            .retain(|_, file| Bundle::amendment_in(file).is_none());
        self.folder.write_bundle(&copy)?;
        self.write_amendments(signed)?;
        Ok(readme::write(&self.folder, election, signed.checkpoint())?)
    }

    /// Writes the receipts of amendments from the leaves. A source's bundle may have fewer or more than this tree.
    fn write_amendments(&self, signed: &SignedCheckpoint) -> Result<(), ArchiveError> {
        let from = self.searched_leaves.load(Ordering::Relaxed);
        let size = self.tree.size();
        let files = EntryBundle::all_of(size).into_iter();
        for file in files.filter(|file| file.leaves().end > from) {
            // `verify` names a damaged file. It must not keep the archive from growing.
            let entries = self.folder.entries(&file).unwrap_or_default();
            let entries = file.leaves().zip(entries);
            for (index, entry) in entries.filter(|(_, entry)| LeafKind::Amend.is_heading_of(entry))
            {
                let leaf = LeafIndex::new(index);
                let name = format!("{BUNDLE_FOLDER}/{}", bundle::amendment_name(leaf));
                self.folder
                    .write(&name, &self.receipt(entry, leaf, signed)?)?;
            }
        }
        self.searched_leaves.store(size.get(), Ordering::Relaxed);
        Ok(())
    }

    fn receipt(
        &self,
        entry: Vec<u8>,
        leaf: LeafIndex,
        signed: &SignedCheckpoint,
    ) -> Result<Vec<u8>, ArchiveError> {
        let proof = prove_inclusion(&self.tree, leaf, self.tree.size())
            .map_err(|error| ArchiveError::Bundle(error.to_string()))?;
        Ok(UnverifiedReceipt::build(entry, leaf, proof, signed.clone()).to_bytes())
    }
}

/// A source's newest checkpoint with its bytes. It satisfies the election's policy.
pub(super) async fn valid_checkpoint(
    source: &LogLocation,
    election: &Election,
) -> Result<Option<(Vec<u8>, SignedCheckpoint)>, ArchiveError> {
    let Some(bytes) = source.checkpoint().await.map_err(ArchiveError::Source)? else {
        return Ok(None);
    };
    let signed = SignedCheckpoint::parse(&bytes)
        .map_err(|error| misbehaved(&format!("a checkpoint: {error}")))?;
    verify_checkpoint(&signed, election).map_err(ArchiveError::Checkpoint)?;
    Ok(Some((bytes, signed)))
}

fn misbehaved(what: &str) -> ArchiveError {
    ArchiveError::Source(NodeFailure::Misbehaved(what.to_owned()))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LeftoverLeaves {
    Reuse,
    Refetch,
}

/// Writes both checkpoints of a fork into a file and returns its path. Anyone who has the bundle
/// can then verify that they contradict each other.
pub(super) fn write_fork_evidence(folder: &Folder, fork: &Fork) -> io::Result<PathBuf> {
    let our_size = fork.ours.checkpoint().size;
    let their_size = fork.theirs.checkpoint().size;
    let their_root = fork.theirs.checkpoint().root.to_hex();
    let name = format!("fork-{our_size}-{their_size}-{their_root:.8}.txt");
    let conclusion = match fork.own_root_at_their_size.map(|root| root.to_hex()) {
        Some(root) if our_size == their_size => {
            format!("Both cover {our_size} leaves but have different roots; ours is {root}.")
        }
        Some(root) => format!(
            "The leaves that lead to the first have the root {root} at {their_size} leaves, not the second's."
        ),
        None => {
            "The leaves that lead to the second are not those that lead to the first.".to_owned()
        }
    };
    let heading = format!(
        "Two checkpoints of one log, each with enough signatures, that contradict each other.\n{conclusion}"
    );
    write_evidence(folder, &name, &heading, [&fork.ours, &fork.theirs])
}

/// Writes a text and two checkpoints into the folder `evidence`. Returns the path of the file.
pub(super) fn write_evidence(
    folder: &Folder,
    name: &str,
    heading: &str,
    [ours, theirs]: [&SignedCheckpoint; 2],
) -> io::Result<PathBuf> {
    let file = format!("evidence/{name}");
    let heading = format!("{heading}\n").into_bytes();
    let chunks = [heading, ours.to_bytes(), theirs.to_bytes()];
    folder.write(&file, &chunks.join(&b'\n'))?;
    Ok(folder.path().join(file))
}

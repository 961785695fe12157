//! Rebuilds the log from receipts if no copy is left. Each receipt has its leaf's bytes, the leaf's number and a cosigned
//! root. If there are receipts for all leaves from the first on, a root that a majority cosigned proves the rebuilt log.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use cluster_client::{CliError, CliResult, Exit, Narrator, OrFail, file_io};
use files::whole::Access;
use receipt::Receipt;
use serde::Serialize;
use tlog::{EntryBundle, SignedCheckpoint, TreeSize, leaf_hash};

use super::LogCopy;
use super::lost_notes::read_receipts;
use crate::auditor::log::archive::Archive;
use crate::auditor::log::folder::{CHECKPOINT_FILE, Folder};
use crate::auditor::log::hashes::HashTree;

const MAX_GAPS: usize = 1_000;

#[derive(Debug, Serialize)]
pub struct RebuiltLog {
    pub folder: String,
    pub origin: String,
    pub leaves: u64,
    pub root: String,
    /// How many leaves after the copy's end the receipts have.
    #[serde(rename = "behind")]
    pub later_leaves: usize,
    /// The first leaves that no receipt has.
    pub gaps: Vec<u64>,
}

/// Writes the longest copy that these receipts prove into the new folder `output_folder`.
/// `beginning` has the first manifest.
pub fn rebuild(
    beginning: &LogCopy,
    receipt_paths: &[PathBuf],
    output_folder: &Path,
    narrator: impl Narrator,
) -> CliResult<RebuiltLog> {
    let mut receipts = read_receipts(receipt_paths, &beginning.election, narrator)?;
    let checkpoints = receipts.iter().map(|it| it.checkpoint().checkpoint());
    let Some(newest) = checkpoints.max_by_key(|it| it.size).cloned() else {
        let advice = "check the bundle; it must belong to the same election as the receipts";
        return Err(CliError::new(Exit::CannotVerify, "no receipt is valid").advise(advice));
    };
    // If the election was recovered before, there are receipts of two logs.
    receipts.retain(|it| it.checkpoint().checkpoint().origin == newest.origin);
    let first_leaves = beginning.leaves.iter().map(Vec::as_slice);
    let mut entries: BTreeMap<u64, &[u8]> = (0..).zip(first_leaves).collect();
    entries.extend(receipts.iter().map(|it| (it.index().get(), it.entry())));
    let prefix: Vec<&[u8]> = (0..=u64::MAX)
        .map_while(|it| entries.get(&it).copied())
        .collect();
    let (signed, tree) = longest_tree(&prefix, &receipts)?;
    file_io::write_folder(output_folder, Access::Everyone, |temporary_folder| {
        let folder = Folder::at(temporary_folder);
        write_log(&folder, &prefix, &tree, signed).or_unwritable(output_folder)?;
        let archive = Archive::open(folder).or_unwritable(output_folder)?;
        let written = archive.write_bundle(&beginning.bundle, &beginning.election);
        written.or_unwritable(output_folder)
    })?;
    let gaps = (0..newest.size.get()).filter(|it| !entries.contains_key(it));
    Ok(RebuiltLog {
        folder: output_folder.display().to_string(),
        origin: signed.checkpoint().origin.to_string(),
        leaves: signed.checkpoint().size.get(),
        root: signed.checkpoint().root.to_hex(),
        later_leaves: entries.range(tree.size().get()..).count(),
        gaps: gaps.take(MAX_GAPS).collect(),
    })
}

/// The largest cosigned tree for which all leaves are known.
fn longest_tree<'r>(
    prefix: &[&[u8]],
    receipts: &'r [Receipt],
) -> CliResult<(&'r SignedCheckpoint, HashTree)> {
    let size = |it: &SignedCheckpoint| position(it.checkpoint().size.get());
    let checkpoints = receipts.iter().map(Receipt::checkpoint);
    let complete = checkpoints.filter(|it| size(it) <= prefix.len());
    let signed = complete.max_by_key(|it| size(it)).ok_or_else(|| {
        CliError::new(Exit::CannotVerify, "no part of the log can be rebuilt")
            .why("the receipts of the first entries are missing")
            .advise("give more receipts, or continue without --from: everything is sent again")
    })?;
    let mut tree = HashTree::new();
    for entry in prefix.iter().take(size(signed)) {
        tree.push(leaf_hash(entry));
    }
    if tree.root_at(tree.size()) != Some(signed.checkpoint().root) {
        let what = "the receipts' leaves do not have the root that the receipts prove";
        let advice = "two receipts contradict each other: keep all of them as evidence";
        return Err(CliError::invalid(what).advise(advice));
    }
    Ok((signed, tree))
}

fn write_log(
    folder: &Folder,
    leaves: &[&[u8]],
    tree: &HashTree,
    signed: &SignedCheckpoint,
) -> io::Result<()> {
    for batch in EntryBundle::all_of(tree.size()) {
        let range = batch.leaves();
        let entries = leaves.get(position(range.start)..position(range.end));
        let bytes = EntryBundle::encode(entries.unwrap_or_default().iter().copied())
            .ok_or_else(|| io::Error::other("a leaf that is too long"))?;
        folder.write(&batch.path(), &bytes)?;
    }
    folder.write_tiles(tree, TreeSize::new(0))?;
    folder.write(CHECKPOINT_FILE, &signed.to_bytes())
}

fn position(leaf: u64) -> usize {
    usize::try_from(leaf).unwrap_or(usize::MAX)
}

//! `tally recover rebuild`: rebuilds the log from receipts if no copy is left. Each receipt has its leaf's bytes, the
//! leaf's number and a cosigned root. If there are receipts for all leaves from the first on, the log can be rebuilt,
//! and a root that a majority cosigned proves it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use admin::auditor::log::archive::Archive;
use admin::auditor::log::folder::{CHECKPOINT, Folder};
use admin::auditor::log::hashes::HashTree;
use clap::Args;
use files::whole::Access;
use receipt::Receipt;
use serde_json::json;
use tlog::{EntryBundle, SignedCheckpoint, Tile, TreeSize, leaf_hash};

use super::list::read_receipts;
use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, file_io, trust};

/// Rebuild a copy of the log from receipts, if no other copy is left.
#[derive(Debug, Args)]
#[command(after_help = "\
The copy ends before the first leaf without a receipt. Later leaves are sent again with `tally
recover refill`. If there is no receipt for the first report, no copy can be made: then leave
--from out in the next steps, and everything is sent again.

Example:
  tally recover rebuild --receipts outboxes campaign-a --bundle bundle --out copy")]
pub(crate) struct RebuildLog {
    /// Receipts, or folders to search for receipts (`*.receipt`, `*.tlog-proof`).
    #[arg(long, value_name = "PATH", num_args = 1.., required = true)]
    receipts: Vec<PathBuf>,
    /// The folder for the copy; it must be new or empty.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    trust: BundleFlags,
}

const MAX_GAPS: usize = 1_000;

impl RebuildLog {
    pub(super) fn run(self, output: Output) -> CliResult {
        file_io::expect_empty(&self.out)?;
        let opened = trust::open_bundle(&self.trust)?;
        let manifest_leaves = super::read_copy(None, &opened)?;
        let receipts = read_receipts(&self.receipts, &opened.election, output)?;
        let receipts = receipts.into_iter().map(|it| (it.index().get(), it));
        let receipts = keep_newest_log(receipts.collect())?;
        let entries = receipts.iter().map(|(index, it)| (*index, it.entry()));
        let mut entries: BTreeMap<u64, &[u8]> = entries.collect();
        for entry in &manifest_leaves {
            entries.entry(0).or_insert(entry);
        }
        let prefix: Vec<&[u8]> = (0..)
            .zip(&entries)
            .take_while(|(position, (index, _))| position == *index)
            .map(|(_, (_, entry))| *entry)
            .collect();
        let Some((signed, tree)) = longest_tree(&prefix, &receipts)? else {
            return Err(
                CliError::new(Exit::CannotVerify, "no part of the log can be rebuilt")
                    .why("the receipts do not have all leaves of any cosigned tree")
                    .advise(
                        "give more receipts, or continue without --from: everything is sent again",
                    ),
            );
        };
        file_io::write_folder(&self.out, Access::Everyone, |hidden| {
            write_log(hidden, &prefix, &tree, &signed).or_unwritable(&self.out)?;
            let archive = Archive::open(Folder::at(hidden)).or_unwritable(&self.out)?;
            let written = archive.write_bundle(&opened.bundle, &opened.election);
            written.or_unwritable(&self.out)
        })?;
        let folder = self.out.display().to_string();
        let size = tree.size().get();
        let checkpoint = signed.checkpoint();
        let origin = &checkpoint.origin;
        let root = checkpoint.root.to_hex();
        // `later_leaves` counts the leaves after the copy's end that receipts have. `gaps` lists those
        // that no receipt has.
        let later_leaves = entries.range(size..).count();
        let gaps = gaps(&entries, &receipts);
        let json = json!({
            "folder": folder,
            "origin": origin.to_string(),
            "leaves": size,
            "root": root,
            "behind": later_leaves,
            "gaps": gaps,
        });
        output.result("tally.recover-rebuilt/v1", &json, || {
            let copy = format!(
                "{size} leaves of `{origin}` were rebuilt in `{folder}`; a majority has cosigned their root {root}"
            );
            let later_leaves = (later_leaves > 0).then(|| {
                format!(
                    "receipts have {later_leaves} later leaves: `tally recover refill` sends them again"
                )
            });
            let gaps = gaps.iter().map(|leaf| format!("there is no receipt for leaf {leaf}"));
            let lines = [copy].into_iter().chain(later_leaves).chain(gaps);
            lines.collect::<Vec<_>>().join("\n")
        })
    }
}

/// The receipts of the log with the largest tree. If the election was recovered before, there are receipts of two logs.
fn keep_newest_log(mut receipts: BTreeMap<u64, Receipt>) -> CliResult<BTreeMap<u64, Receipt>> {
    let tree_size = |receipt: &Receipt| receipt.checkpoint().checkpoint().size;
    let newest = receipts
        .values()
        .max_by_key(|receipt| tree_size(receipt))
        .map(|receipt| receipt.checkpoint().checkpoint().origin.clone())
        .ok_or_else(|| {
            CliError::new(Exit::CannotVerify, "no receipt is valid")
                .advise("check the bundle; it must belong to the same election as the receipts")
        })?;
    receipts.retain(|_, receipt| receipt.checkpoint().checkpoint().origin == newest);
    Ok(receipts)
}

/// The largest cosigned tree for which all leaves are known.
fn longest_tree(
    prefix: &[&[u8]],
    receipts: &BTreeMap<u64, Receipt>,
) -> CliResult<Option<(SignedCheckpoint, HashTree)>> {
    let max_size = u64::try_from(prefix.len()).unwrap_or(u64::MAX);
    let largest = receipts
        .values()
        .map(Receipt::checkpoint)
        .filter(|signed| signed.checkpoint().size.get() <= max_size)
        .max_by_key(|signed| signed.checkpoint().size);
    let Some(signed) = largest else {
        return Ok(None);
    };
    let checkpoint = signed.checkpoint();
    let size = usize::try_from(checkpoint.size.get()).unwrap_or(usize::MAX);
    let mut tree = HashTree::new();
    for entry in prefix.iter().take(size) {
        tree.push(leaf_hash(entry));
    }
    if tree.root_at(checkpoint.size) != Some(checkpoint.root) {
        let what = "the receipts' leaves do not have the root that the receipts prove";
        let advice = "two receipts contradict each other: keep all of them as evidence";
        return Err(CliError::invalid(what).advise(advice));
    }
    Ok(Some((signed.clone(), tree)))
}

fn write_log(
    path: &Path,
    leaves: &[&[u8]],
    tree: &HashTree,
    signed: &SignedCheckpoint,
) -> std::io::Result<()> {
    let folder = Folder::at(path);
    let size: TreeSize = tree.size();
    for batch in EntryBundle::all_of(size) {
        let range = batch.leaves();
        let position = |leaf: u64| usize::try_from(leaf).unwrap_or(usize::MAX);
        let entries = leaves
            .get(position(range.start)..position(range.end))
            .unwrap_or_default();
        let bytes = EntryBundle::encode(entries.iter().copied())
            .ok_or_else(|| std::io::Error::other("a leaf that is too long"))?;
        folder.write(&batch.path(), &bytes)?;
    }
    for tile in Tile::all_of(size) {
        let hashes = tree.tile(&tile).unwrap_or_default();
        folder.write(&tile.path(), &Tile::encode(hashes))?;
    }
    folder.write(CHECKPOINT, &signed.to_bytes())
}

fn gaps(entries: &BTreeMap<u64, &[u8]>, receipts: &BTreeMap<u64, Receipt>) -> Vec<u64> {
    let tree_size = |receipt: &Receipt| receipt.checkpoint().checkpoint().size.get();
    let end = receipts.values().map(tree_size).max().unwrap_or(0);
    (0..end)
        .filter(|index| !entries.contains_key(index))
        .take(MAX_GAPS)
        .collect()
}

//! `tally recover list`: shows what a copy of the log has, and what receipts, other copies and witnesses prove to be
//! missing.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use admin::auditor::log::folder::CHECKPOINT;
use clap::Args;
use cluster_client::text_repair::repair_text;
use cluster_client::verify_receipt;
use receipt::{Election, Leaf, Receipt, ShortCode, UnverifiedReceipt};
use serde::Serialize;
use tlog::{SignedCheckpoint, SignedNote, leaf_hash};
use walkdir::WalkDir;

use crate::cli::auditor::log;
use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::{CliError, CliResult, OrFail, Output, file_io, warn};

/// Show the size of a copy of the log, and its known missing leaves.
#[derive(Debug, Args)]
#[command(after_help = "\
A copy does not show what was recorded after it. Receipts do, because each names a leaf that a
majority had stored. So do longer copies, and witnesses, which keep the size of the last tree that
they cosigned. Collect all receipts, from outboxes, printed pages and campaigns.

Without --from, only the first manifest of the bundle counts as the copy.

Example:
  tally recover list --from copy --receipts outbox --log campaign-a --witness w1 --bundle bundle")]
pub(crate) struct ListMissing {
    /// A copy of the log.
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    #[command(flatten)]
    evidence: EvidenceFlags,
    #[command(flatten)]
    trust: BundleFlags,
}

/// Data from people and machines that were not affected by the loss.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Handed in")]
pub(crate) struct EvidenceFlags {
    /// Receipts, or folders to search for receipts (`*.receipt`, `*.tlog-proof`) and waiting reports (`*.note`).
    #[arg(long, value_name = "PATH", num_args = 1..)]
    receipts: Vec<PathBuf>,
    /// Other copies of the log, from a surviving node or from anyone who archived it.
    #[arg(long = "log", value_name = "DIR", num_args = 1..)]
    logs: Vec<PathBuf>,
    /// The last checkpoints of witnesses: a witness's folder, or a file with a checkpoint.
    #[arg(long = "witness", value_name = "PATH", num_args = 1..)]
    witnesses: Vec<PathBuf>,
}

/// What a copy has, and what it lacks.
#[derive(Debug, Serialize)]
pub(crate) struct CopySummary {
    leaves: u64,
    root: String,
    receipts: usize,
    missing: Vec<MissingNote>,
    /// Notes in outboxes that never got a receipt and are not in the copy.
    waiting: Vec<MissingNote>,
    /// The largest trees that others have seen.
    #[serde(rename = "seen")]
    observed: Vec<ObservedTree>,
    /// How many lost leaves are still unknown, because there is neither a receipt nor a copy of them.
    unaccounted: u64,
    /// Another copy that begins with this one and is longer.
    #[serde(skip_serializing_if = "Option::is_none")]
    longer: Option<String>,
}

/// A note that was signed and is not in the copy.
#[derive(Debug, Serialize)]
struct MissingNote {
    /// Its number in the log, if it was recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    leaf_index: Option<u64>,
    code: String,
    kind: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
    /// What proves that it was in the log.
    #[serde(skip_serializing_if = "Option::is_none")]
    shown_by: Option<&'static str>,
    /// The file of a note without a receipt.
    #[serde(skip_serializing_if = "Option::is_none")]
    file: Option<String>,
}

#[derive(Debug, Serialize)]
struct ObservedTree {
    by: String,
    leaves: u64,
}

impl ListMissing {
    pub(super) fn run(self, output: Output) -> CliResult {
        let (opened, leaves) = super::open_copy(&self.trust, self.from.as_deref())?;
        let summary = self.evidence.summarize(&leaves, &opened.election, output)?;
        output.result("tally.recover-listed/v1", &summary, || summary.text())
    }
}

impl EvidenceFlags {
    /// Compares everything that was handed in with a copy's leaves.
    pub(crate) fn summarize(
        &self,
        leaves: &[Vec<u8>],
        election: &Election,
        output: Output,
    ) -> CliResult<CopySummary> {
        let size = u64::try_from(leaves.len()).unwrap_or(u64::MAX);
        let receipts = read_receipts(&self.receipts, election, output)?;
        check_receipts(leaves, &receipts)?;
        let mut missing = BTreeMap::new();
        let mut observed = Vec::new();
        for receipt in receipts.iter().filter(|it| it.index().get() >= size) {
            let index = receipt.index().get();
            let entry = receipt.entry();
            let leaf = MissingNote::from_leaf(index, entry, "receipt");
            missing.insert((index, leaf_hash(entry)), leaf);
        }
        let tree_size = |receipt: &Receipt| receipt.checkpoint().checkpoint().size.get();
        if let Some(leaves) = receipts.iter().map(tree_size).max() {
            let by = "receipts".to_owned();
            observed.push(ObservedTree { by, leaves });
        }
        let mut longest_copy: Option<(u64, String)> = None;
        for folder in &self.logs {
            let other_leaves = log::read_leaves(folder)?;
            check_same_prefix(leaves, &other_leaves, folder)?;
            let end = u64::try_from(other_leaves.len()).unwrap_or(u64::MAX);
            for (index, entry) in (0..).zip(&other_leaves).skip(leaves.len()) {
                let slot = missing.entry((index, leaf_hash(entry)));
                slot.or_insert_with(|| MissingNote::from_leaf(index, entry, "log"));
            }
            let by = folder.display().to_string();
            if end > longest_copy.as_ref().map_or(size, |(end, _)| *end) {
                longest_copy = Some((end, by.clone()));
            }
            observed.push(ObservedTree { by, leaves: end });
        }
        for path in &self.witnesses {
            observed.extend(witnessed_tree(path, election, output)?);
        }
        let max_size = observed.iter().map(|observed| observed.leaves).max();
        let lost = max_size.unwrap_or(size).saturating_sub(size);
        let identified = u64::try_from(missing.len()).unwrap_or(u64::MAX);
        Ok(CopySummary {
            leaves: size,
            root: tlog::b64::encode_hash(&log::root_of(leaves)),
            receipts: receipts.len(),
            unaccounted: lost.saturating_sub(identified),
            waiting: waiting_notes_not_in_copy(&self.receipts, leaves)?,
            missing: missing.into_values().collect(),
            observed,
            longer: longest_copy.map(|(_, folder)| folder),
        })
    }
}

impl CopySummary {
    pub(crate) fn text(&self) -> String {
        let mut lines = vec![
            format!("the copy has {} leaves, root {}", self.leaves, self.root),
            format!("{} receipts were handed in", self.receipts),
        ];
        for tree in &self.observed {
            lines.push(format!("{} leaves were seen by {}", tree.leaves, tree.by));
        }
        let notes = self.missing.iter().chain(&self.waiting);
        lines.extend(notes.map(MissingNote::text));
        lines.push(match self.unaccounted {
            0 => "no further leaf is known to be missing".to_owned(),
            count => format!(
                "{count} more leaves existed, but there are no receipts for them: ask the \
                 chairs of units without a report"
            ),
        });
        if let Some(longer) = &self.longer {
            lines.push(format!(
                "`{longer}` begins with this copy and is longer: continue from that one if \
                 `tally log verify` accepts it"
            ));
        }
        lines.join("\n")
    }
}

impl MissingNote {
    fn from_entry(entry: &[u8]) -> Self {
        let leaf = Leaf::parse_entry(entry).ok().map(|(leaf, _)| leaf);
        let kind = leaf.as_ref().map(|leaf| leaf.kind().to_string());
        Self {
            leaf_index: None,
            code: ShortCode::of_leaf(&leaf_hash(entry)).to_string(),
            kind: kind.unwrap_or_else(|| "unknown".to_owned()),
            unit: leaf.and_then(|leaf| leaf.unit().map(ToString::to_string)),
            shown_by: None,
            file: None,
        }
    }

    fn from_leaf(index: u64, entry: &[u8], shown_by: &'static str) -> Self {
        Self {
            leaf_index: Some(index),
            shown_by: Some(shown_by),
            ..Self::from_entry(entry)
        }
    }

    fn text(&self) -> String {
        let unit = self.unit.as_ref().map_or_default(|it| format!(" of {it}"));
        let what = format!("{}{unit}, code {}", self.kind, self.code);
        if let Some(index) = self.leaf_index {
            let shown_by = self.shown_by.unwrap_or_default();
            return format!("missing: leaf {index}, {what} ({shown_by})");
        }
        let file = self.file.as_deref().unwrap_or_default();
        format!("without a receipt: {what}, in `{file}`")
    }
}

fn check_same_prefix(leaves: &[Vec<u8>], other: &[Vec<u8>], folder: &Path) -> CliResult<()> {
    let Some(index) = leaves.iter().zip(other).position(|(one, two)| one != two) else {
        return Ok(());
    };
    let folder = folder.display();
    let what = format!("leaf {index} differs between `{folder}` and the copy");
    Err(CliError::invalid(what).advise(
        "check both with `tally log verify`, and keep both: two cosigned histories are evidence",
    ))
}

/// The size of a witness's last checkpoint, if a key of the election cosigned it.
fn witnessed_tree(
    path: &Path,
    election: &Election,
    output: Output,
) -> CliResult<Option<ObservedTree>> {
    let file = if path.is_dir() {
        path.join(CHECKPOINT)
    } else {
        path.to_owned()
    };
    let skip = |why: &str| {
        output.say(&format!("skipped `{}`: {why}", file.display()));
        Ok(None)
    };
    let signed = match SignedCheckpoint::parse(&file_io::read(&file)?) {
        Ok(signed) => signed,
        Err(error) => return skip(&error.to_string()),
    };
    let checkpoint = signed.checkpoint();
    let Some(version) = election.version_in_force(&checkpoint.origin, checkpoint.size) else {
        return skip("it does not belong to a log of this election");
    };
    let mut signers = version.receipt_policy().evaluate(&signed).cosigners;
    if let Some(policy) = version.final_policy() {
        signers.extend(policy.evaluate(&signed).cosigners);
    }
    let names: Vec<String> = signers.into_keys().collect();
    if names.is_empty() {
        return skip("no node or witness of this election has cosigned it");
    }
    Ok(Some(ObservedTree {
        by: names.join(", "),
        leaves: checkpoint.size.get(),
    }))
}

fn waiting_notes_not_in_copy(paths: &[PathBuf], leaves: &[Vec<u8>]) -> CliResult<Vec<MissingNote>> {
    let mut notes = Vec::new();
    for (file, note) in waiting_notes(paths)? {
        if leaves.iter().any(|leaf| leaf == note.bytes()) {
            continue;
        }
        notes.push(MissingNote {
            file: Some(file.display().to_string()),
            ..MissingNote::from_entry(note.bytes())
        });
    }
    Ok(notes)
}

fn files_below(folder: &Path, extensions: &[&str]) -> CliResult<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in WalkDir::new(folder).follow_links(true).sort_by_file_name() {
        let file = entry.or_unreadable(folder)?.into_path();
        let extension = file.extension().and_then(|it| it.to_str());
        if file.is_file() && extension.is_some_and(|it| extensions.contains(&it)) {
            paths.push(file);
        }
    }
    Ok(paths)
}

/// The notes in outboxes that have neither a receipt nor a refusal.
pub(super) fn waiting_notes(paths: &[PathBuf]) -> CliResult<Vec<(PathBuf, SignedNote)>> {
    let mut notes = Vec::new();
    for path in paths.iter().filter(|path| path.is_dir()) {
        for file in files_below(path, &["note"])? {
            let has_file = |extension: &str| file.with_extension(extension).is_file();
            if has_file("receipt") || has_file("refused") {
                continue;
            }
            // The outbox has only signed notes, so a file that cannot be parsed was never sent.
            if let Ok(note) = SignedNote::parse(&repair_text(&file_io::read(&file)?)) {
                notes.push((file, note));
            }
        }
    }
    Ok(notes)
}

/// One valid receipt of each leaf, by the leaf's number. Two histories have different leaves with one number. Invalid
/// receipts are skipped with a message.
pub(super) fn read_receipts(
    paths: &[PathBuf],
    election: &Election,
    output: Output,
) -> CliResult<Vec<Receipt>> {
    let mut receipts = BTreeMap::new();
    for path in paths {
        let receipt_files = if path.is_dir() {
            files_below(path, &["receipt", "tlog-proof"])?
        } else {
            vec![path.clone()]
        };
        if receipt_files.is_empty() {
            warn(&format!("`{}` has no receipt", path.display()));
        }
        for file in receipt_files {
            let parsed = UnverifiedReceipt::parse(&repair_text(&file_io::read(&file)?))
                .map_err(|error| error.to_string())
                .and_then(|receipt| verify_receipt(&receipt, election));
            match parsed {
                Ok(receipt) => {
                    receipts.insert((receipt.index(), receipt.leaf_hash()), receipt);
                }
                Err(why) => output.say(&format!(
                    "skipped `{}`, which is no valid receipt: {why}",
                    file.display()
                )),
            }
        }
    }
    Ok(receipts.into_values().collect())
}

/// Checks that every receipt within the copy is for the leaf that the copy has there.
fn check_receipts(leaves: &[Vec<u8>], receipts: &[Receipt]) -> CliResult<()> {
    for receipt in receipts {
        let index = receipt.index().get();
        let position = usize::try_from(index).unwrap_or(usize::MAX);
        let leaf = leaves.get(position);
        if leaf.is_some_and(|leaf| leaf_hash(leaf) != receipt.leaf_hash()) {
            let what =
                format!("leaf {index} of the copy differs from the one that a receipt proves");
            let why = format!("the receipt's code is {}", receipt.code());
            return Err(CliError::invalid(what).why(why).advise(
                "if machines were restored from snapshots, the log has two histories: leave out --receipts here, \
                 and follow ops/runbooks/TallyLogLost.md; otherwise this copy was changed, so use another one",
            ));
        }
    }
    Ok(())
}

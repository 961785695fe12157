//! What a copy of the log has, and what receipts, other copies and witnesses prove to be missing.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use cluster_client::{CliError, CliResult, Narrator, file_io};
use receipt::{Election, Leaf, Receipt, ShortCode};
use serde::Serialize;
use tlog::{SignedCheckpoint, leaf_hash};

use super::lost_notes::{read_receipts, waiting_notes};
use super::{LogCopy, SurvivingData, describe, read_leaves, root_of};
use crate::auditor::log::folder::CHECKPOINT_FILE;

/// What a copy has, and what it lacks.
#[derive(Debug, Serialize)]
pub struct CopySummary {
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
    #[serde(skip)]
    description: String,
}

#[derive(Debug, Serialize)]
struct ObservedTree {
    by: String,
    leaves: u64,
}

impl LogCopy {
    /// Compares the copy with everything that was handed in, and with the last checkpoints of witnesses.
    pub fn summarize(
        &self,
        surviving_data: &SurvivingData,
        witnesses: &[PathBuf],
        narrator: impl Narrator,
    ) -> CliResult<CopySummary> {
        let election = &self.election;
        let leaves = &self.leaves;
        let size = u64::try_from(leaves.len()).unwrap_or(u64::MAX);
        let receipts = read_receipts(&surviving_data.receipts, election, narrator)?;
        check_receipts(leaves, &receipts)?;
        let mut missing = BTreeMap::new();
        let mut add_missing = |index: u64, entry: &[u8], shown_by| {
            let note = || MissingNote {
                leaf_index: Some(index),
                shown_by: Some(shown_by),
                ..MissingNote::new(entry, election)
            };
            missing
                .entry((index, leaf_hash(entry)))
                .or_insert_with(note);
        };
        let mut observed = Vec::new();
        for receipt in receipts.iter().filter(|it| it.index().get() >= size) {
            add_missing(receipt.index().get(), receipt.entry(), "receipt");
        }
        let tree_size = |receipt: &Receipt| receipt.checkpoint().checkpoint().size.get();
        if let Some(leaves) = receipts.iter().map(tree_size).max() {
            let by = "receipts".to_owned();
            observed.push(ObservedTree { by, leaves });
        }
        let mut longest_copy: Option<(u64, String)> = None;
        for folder in &surviving_data.logs {
            let other_leaves = read_leaves(folder)?;
            check_same_prefix(leaves, &other_leaves, folder)?;
            let end = u64::try_from(other_leaves.len()).unwrap_or(u64::MAX);
            for (index, entry) in (0..).zip(&other_leaves).skip(leaves.len()) {
                add_missing(index, entry, "log");
            }
            let by = folder.display().to_string();
            if end > longest_copy.as_ref().map_or(size, |(end, _)| *end) {
                longest_copy = Some((end, by.clone()));
            }
            observed.push(ObservedTree { by, leaves: end });
        }
        for path in witnesses {
            observed.extend(witnessed_tree(path, election, narrator)?);
        }
        let max_size = observed.iter().map(|observed| observed.leaves).max();
        let lost_count = max_size.unwrap_or(size).saturating_sub(size);
        let identified_count = u64::try_from(missing.len()).unwrap_or(u64::MAX);
        Ok(CopySummary {
            leaves: size,
            root: tlog::b64::encode_hash(&root_of(leaves)),
            receipts: receipts.len(),
            unaccounted: lost_count.saturating_sub(identified_count),
            waiting: self.waiting(&surviving_data.receipts)?,
            missing: missing.into_values().collect(),
            observed,
            longer: longest_copy.map(|(_, folder)| folder),
        })
    }

    fn waiting(&self, paths: &[PathBuf]) -> CliResult<Vec<MissingNote>> {
        let mut notes = waiting_notes(paths)?;
        notes.retain(|(_, note)| !self.leaves.iter().any(|leaf| leaf == note.bytes()));
        let notes = notes.iter().map(|(file, note)| MissingNote {
            file: Some(file.display().to_string()),
            ..MissingNote::new(note.bytes(), &self.election)
        });
        Ok(notes.collect())
    }
}

impl CopySummary {
    /// The lines that a restored backup and `tally recover list` both show. Notes after the first `limit` are only
    /// counted.
    pub fn text(&self, limit: usize) -> String {
        let mut lines = vec![
            format!("the copy has {} entries", self.leaves),
            format!("{} receipts were handed in", self.receipts),
        ];
        for tree in &self.observed {
            lines.push(format!("{} entries were seen by {}", tree.leaves, tree.by));
        }
        let mut notes = self.missing.iter().chain(&self.waiting);
        for note in notes.by_ref().take(limit) {
            lines.push(match &note.file {
                None => format!("missing: {}", note.description),
                Some(file) => format!("without a receipt: {}, in `{file}`", note.description),
            });
        }
        let unlisted_count = notes.count();
        if unlisted_count > 0 {
            lines.push(format!(
                "and {unlisted_count} more; `tally recover list` shows all"
            ));
        }
        lines.push(match self.unaccounted {
            0 => "nothing else is known to be missing".to_owned(),
            count => format!(
                "{count} more entries existed, but there are no receipts for them: ask the \
                 chairs of precincts without a report"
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
    fn new(entry: &[u8], election: &Election) -> Self {
        let leaf = Leaf::parse_entry(entry).ok().map(|(leaf, _)| leaf);
        let leaf = leaf.as_ref();
        let description = leaf.map(|it| describe(it, election.latest_version().roster()));
        Self {
            leaf_index: None,
            code: ShortCode::of_leaf(&leaf_hash(entry)).to_string(),
            kind: leaf.map_or("unknown", |it| it.kind().as_str()).to_owned(),
            unit: leaf.and_then(Leaf::unit).map(ToString::to_string),
            shown_by: None,
            file: None,
            description: description.unwrap_or_else(|| "an entry of an unknown kind".to_owned()),
        }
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
    narrator: impl Narrator,
) -> CliResult<Option<ObservedTree>> {
    let file = if path.is_dir() {
        path.join(CHECKPOINT_FILE)
    } else {
        path.to_owned()
    };
    let skip = |why: &str| {
        narrator.say(&format!("skipped `{}`: {why}", file.display()));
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

#[cfg(test)]
mod tests {
    use testkit::Fixture;

    use super::*;

    #[test]
    fn text_counts_the_notes_after_the_limit() {
        let fixture = Fixture::small();
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        let note = || MissingNote::new(b"lost", &election);
        let summary = CopySummary {
            leaves: 1,
            root: String::new(),
            receipts: 3,
            missing: vec![note(), note(), note()],
            waiting: Vec::new(),
            observed: Vec::new(),
            unaccounted: 0,
            longer: None,
        };
        let abridged = summary.text(1);
        assert_eq!(abridged.matches("missing: ").count(), 1);
        assert!(abridged.contains("and 2 more"), "{abridged}");
        assert!(!summary.text(3).contains("more"));
    }
}

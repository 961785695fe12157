//! Collects the signed notes that a log lacks, from receipts, outboxes and other copies, in the order of their history.
//!
//! After a restored snapshot there are two histories, whose leaf numbers collide. So leaves are told apart by their
//! hashes. The history that was cosigned first comes first.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use admin::auditor::log::folder::Folder;
use admin::auditor::log::verify::verify_checkpoint;
use clap::Args;
use receipt::{Election, Leaf, Receipt};
use tlog::{LeafHash, SignedNote, UnixSeconds, leaf_hash};

use super::list;
use crate::cli::auditor::log;
use crate::cli::shared::trust::VerifiedElection;
use crate::cli::shared::{CliError, CliResult, Output};

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Args)]
#[group(id = "sources", multiple = true)]
pub(super) struct NoteSources {
    /// Receipts, or folders to search for receipts (`*.receipt`, `*.tlog-proof`) and waiting reports (`*.note`).
    #[arg(long, value_name = "PATH", num_args = 1..)]
    receipts: Vec<PathBuf>,
    /// Copies of the log that have lost leaves, as `tally backup restore` unpacks them.
    #[arg(long = "log", value_name = "DIR", num_args = 1..)]
    logs: Vec<PathBuf>,
}

/// A note of the old or the new log, or from an outbox.
pub(super) struct ParsedNote {
    /// Where it comes from, in words.
    pub(super) source_name: String,
    pub(super) note: SignedNote,
    pub(super) leaf: Leaf,
    /// Its number in the old log; `None` if it never got a receipt.
    pub(super) old_index: Option<u64>,
    /// Whether it came after the copy from which a recovery continued its log.
    pub(super) follows_recovered_copy: bool,
    /// Whether a lost leaf that was not handed in may have come before it.
    pub(super) follows_gap: bool,
}

/// A copy of a log whose checkpoint a majority has cosigned.
struct OtherLog<'p> {
    folder: &'p Path,
    leaves: Vec<Vec<u8>>,
    cosigned_at: Option<UnixSeconds>,
}

impl NoteSources {
    pub(super) const fn is_empty(&self) -> bool {
        self.receipts.is_empty() && self.logs.is_empty()
    }

    pub(super) fn add_outbox(&mut self, folder: &Path) {
        self.receipts
            .extend(folder.is_dir().then(|| folder.to_owned()));
    }

    /// The oldest first.
    fn read_logs(&self, election: &Election) -> CliResult<Vec<OtherLog<'_>>> {
        let logs = self.logs.iter().map(|it| OtherLog::read(it, election));
        let mut logs = logs.collect::<CliResult<Vec<_>>>()?;
        logs.sort_by_key(|log| log.cosigned_at);
        Ok(logs)
    }

    /// The notes in order, each once. `current_leaves` are the leaves of the log, of which `recovered_len` come from the
    /// old one.
    pub(super) fn read_notes(
        &self,
        opened: &VerifiedElection,
        (current_leaves, recovered_len): (&[Vec<u8>], usize),
        output: Output,
    ) -> CliResult<Vec<ParsedNote>> {
        let election = &*opened.election;
        let logs = self.read_logs(election)?;
        let mut receipts = list::read_receipts(&self.receipts, election, output)?;
        // `start` cannot restore an amendment that depends on another lost act, such as a void.
        receipts.extend(opened.bundle.lost_amendments(election));
        let in_log = hashes(current_leaves);
        let in_other_logs = hashes(logs.iter().flat_map(|it| &it.leaves));
        receipts.retain(|it| it.lost_in_recovery().is_some() || !in_log.contains(&it.leaf_hash()));
        receipts.retain(|it| !in_other_logs.contains(&it.leaf_hash()));

        // Copy `n` has the rank `2n + 1`. A receipt has the even rank after the copies that end before it.
        let mut ranked = Vec::new();
        let indexes: BTreeSet<u64> = receipts.iter().map(|it| it.index().get()).collect();
        let log_sizes = logs
            .iter()
            .map(|log| log.leaves.len())
            .chain([recovered_len]);
        let log_sizes: Vec<u64> = log_sizes
            .filter_map(|end| u64::try_from(end).ok())
            .collect();
        for receipt in &receipts {
            let index = receipt.index().get();
            let earlier_logs = logs.iter().filter(|log| log.precedes(receipt)).count();
            let gap_start = log_sizes
                .iter()
                .filter(|end| **end <= index)
                .max()
                .unwrap_or(&0);
            let name = format!("leaf {index} of the old log");
            let lost = ParsedNote::new(name, receipt.entry(), Some(index)).map(|note| ParsedNote {
                follows_recovered_copy: receipt.lost_in_recovery().is_some(),
                follows_gap: (*gap_start..index).rev().any(|it| !indexes.contains(&it)),
                ..note
            });
            ranked.extend(lost.map(|note| (earlier_logs.saturating_mul(2), note)));
        }
        let first_receipt = indexes.first().copied().unwrap_or(u64::MAX);
        for (rank, log) in (1..).step_by(2).zip(&logs) {
            // If it continues the recovered copy, its beginning is common to both histories.
            let extends_recovered = recovered_len > 0
                && log.leaves.get(..recovered_len) == current_leaves.get(..recovered_len);
            let leaves = (0..).zip(&log.leaves);
            for (index, entry) in leaves.filter(|(_, it)| !in_log.contains(&leaf_hash(it))) {
                let name = format!("leaf {index} of `{}`", log.folder.display());
                let rank = if extends_recovered && rank == 1 && index < first_receipt {
                    0
                } else {
                    rank
                };
                let lost = ParsedNote::new(name, entry, Some(index));
                let lost = lost.filter(|it| !is_canary(&it.leaf, election));
                ranked.extend(lost.map(|note| (rank, note)));
            }
        }
        ranked.sort_by_key(|(rank, note)| (*rank, note.old_index));
        let waiting = list::waiting_notes(&self.receipts)?.into_iter();
        let waiting = waiting.filter_map(|(file, note)| {
            ParsedNote::new(format!("`{}`", file.display()), note.bytes(), None)
        });
        // One outbox may serve several elections.
        let genesis = Some(*election.genesis());
        let waiting = waiting.filter(|it| it.leaf.header().is_some_and(|it| it.genesis == genesis));
        let mut seen = HashSet::new();
        let all = ranked.into_iter().map(|(_, note)| note).chain(waiting);
        Ok(all.filter(|it| seen.insert(it.note.leaf_hash())).collect())
    }
}

impl ParsedNote {
    /// `None` for totals, which the nodes calculate again.
    pub(super) fn new(name: String, entry: &[u8], index: Option<u64>) -> Option<Self> {
        let note = SignedNote::parse(entry).ok()?;
        Some(Self {
            source_name: name,
            leaf: Leaf::parse(&note).ok()?,
            note,
            old_index: index,
            follows_recovered_copy: false,
            follows_gap: index.is_none(),
        })
    }
}

impl<'p> OtherLog<'p> {
    fn read(folder: &'p Path, election: &Election) -> CliResult<Self> {
        let leaves = log::read_leaves(folder)?;
        let signed = Folder::at(folder).checkpoint().ok().flatten();
        let signed = signed.filter(|it| it.checkpoint().root == log::root_of(&leaves));
        let Some(endorsement) = signed.and_then(|it| verify_checkpoint(&it, election).ok()) else {
            let what = format!("`{}` is no cosigned log of this election", folder.display());
            let advice = "`tally log verify --from DIR` names the cause";
            return Err(CliError::invalid(what).advise(advice));
        };
        let cosigned_at = endorsement.signers.into_iter().map(|(_, time)| time).min();
        Ok(Self {
            folder,
            leaves,
            cosigned_at,
        })
    }

    fn precedes(&self, receipt: &Receipt) -> bool {
        let index = usize::try_from(receipt.index().get()).unwrap_or(usize::MAX);
        self.leaves.len() <= index && self.cosigned_at <= receipt.first_cosigned_at()
    }
}

pub(super) fn is_canary(leaf: &Leaf, election: &Election) -> bool {
    let roster = election.latest().roster();
    let unit = leaf.unit().and_then(|id| roster.unit(id));
    unit.is_some_and(|unit| roster.is_test_line(unit))
}

fn hashes<'l>(leaves: impl IntoIterator<Item = &'l Vec<u8>>) -> HashSet<LeafHash> {
    leaves.into_iter().map(|leaf| leaf_hash(leaf)).collect()
}

//! Collects the signed notes that a log lacks, from receipts, outboxes and other copies, in the order of their history.
//!
//! After a restored snapshot there are two histories, whose leaf numbers collide. So leaves are told apart by their
//! hashes. The history that was cosigned first comes first.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use caucus::Roster;
use cluster_client::text_repair::repair_text;
use cluster_client::{CliError, CliResult, Narrator, OrFail, file_io, verify_receipt};
use receipt::leaf::Scope;
use receipt::{Bundle, Election, Leaf, Receipt, UnverifiedReceipt};
use tlog::{LeafHash, SignedNote, UnixSeconds, leaf_hash};
use walkdir::WalkDir;

use super::{read_leaves, root_of};
use crate::auditor::log::folder::Folder;
use crate::auditor::log::verify::verify_checkpoint;

/// Data from people and machines that were not affected by the loss.
#[derive(Debug)]
pub struct SurvivingData {
    /// Receipts, and folders with receipts and waiting notes.
    pub receipts: Vec<PathBuf>,
    /// Other copies of the log.
    pub logs: Vec<PathBuf>,
}

/// A note of the old or the new log, or from an outbox.
#[derive(Debug)]
pub struct ParsedNote {
    /// Where it comes from, in words.
    pub source_name: String,
    pub(super) note: SignedNote,
    pub leaf: Leaf,
    /// Its number in the old log; `None` if it never got a receipt.
    pub old_index: Option<u64>,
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

impl SurvivingData {
    /// The notes in order, each once. `current_leaves` are the leaves of the log, of which `recovered_len` come from the
    /// old one.
    pub(super) fn read_notes(
        &self,
        bundle: &Bundle,
        election: &Election,
        current_leaves: &[Vec<u8>],
        recovered_len: usize,
        narrator: impl Narrator,
    ) -> CliResult<Vec<ParsedNote>> {
        let logs = self.logs.iter().map(|it| OtherLog::read(it, election));
        let mut logs = logs.collect::<CliResult<Vec<_>>>()?;
        logs.sort_by_key(|log| log.cosigned_at);
        let mut receipts = read_receipts(&self.receipts, election, narrator)?;
        // `start` cannot restore an amendment that depends on another lost act, such as a void.
        receipts.extend(bundle.lost_amendments(election));
        let in_log = hashes(current_leaves);
        let in_other_logs = hashes(logs.iter().flat_map(|it| &it.leaves));
        receipts.retain(|it| it.lost_in_recovery().is_some() || !in_log.contains(&it.leaf_hash()));
        receipts.retain(|it| !in_other_logs.contains(&it.leaf_hash()));

        // Copy `n` has the rank `2n + 1`. A receipt has the even rank after the copies that end before it.
        let mut ranked_notes = Vec::new();
        let indexes: BTreeSet<u64> = receipts.iter().map(|it| it.index().get()).collect();
        let sizes = logs.iter().map(|it| it.leaves.len()).chain([recovered_len]);
        let sizes: BTreeSet<u64> = sizes.filter_map(|it| u64::try_from(it).ok()).collect();
        for receipt in &receipts {
            let index = receipt.index().get();
            let earlier_logs = logs.iter().filter(|log| log.precedes(receipt)).count();
            let gap_start = sizes.range(..=index).next_back().unwrap_or(&0);
            let name = format!("leaf {index} of the old log");
            let lost_note =
                ParsedNote::new(name, receipt.entry(), Some(index)).map(|note| ParsedNote {
                    follows_recovered_copy: receipt.lost_in_recovery().is_some(),
                    follows_gap: (*gap_start..index).rev().any(|it| !indexes.contains(&it)),
                    ..note
                });
            ranked_notes.extend(lost_note.map(|note| (earlier_logs.saturating_mul(2), note)));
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
                let lost_note = ParsedNote::new(name, entry, Some(index));
                let lost_note = lost_note.filter(|it| !is_canary(&it.leaf, election));
                ranked_notes.extend(lost_note.map(|note| (rank, note)));
            }
        }
        ranked_notes.sort_by_key(|(rank, note)| (*rank, note.old_index));
        let waiting = waiting_notes(&self.receipts)?.into_iter();
        let waiting = waiting.filter_map(|(file, note)| {
            ParsedNote::new(format!("`{}`", file.display()), note.bytes(), None)
        });
        // One outbox may serve several elections.
        let genesis = Some(*election.genesis());
        let waiting = waiting.filter(|it| it.leaf.header().is_some_and(|it| it.genesis == genesis));
        let mut note_hashes = HashSet::new();
        let ranked = ranked_notes.into_iter().map(|(_, note)| note);
        let is_first = |it: &ParsedNote| note_hashes.insert(it.note.leaf_hash());
        Ok(ranked.chain(waiting).filter(is_first).collect())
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
        let leaves = read_leaves(folder)?;
        let checkpoint = Folder::at(folder).checkpoint().ok().flatten();
        let checkpoint = checkpoint.filter(|it| it.checkpoint().root == root_of(&leaves));
        let Some(endorsement) = checkpoint.and_then(|it| verify_checkpoint(&it, election).ok())
        else {
            let what = format!("`{}` is no cosigned log of this election", folder.display());
            let advice = "`tally log verify --from DIR` names the cause";
            return Err(CliError::invalid(what).advise(advice));
        };
        let cosigners = endorsement.cosigners.into_iter();
        let cosigned_at = cosigners.map(|(_, time)| time).min();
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
    narrator: impl Narrator,
) -> CliResult<Vec<Receipt>> {
    let mut receipts = BTreeMap::new();
    for path in paths {
        let receipt_files = if path.is_dir() {
            files_below(path, &["receipt", "tlog-proof"])?
        } else {
            vec![path.clone()]
        };
        if receipt_files.is_empty() {
            narrator.warn(&format!("`{}` has no receipt", path.display()));
        }
        for file in receipt_files {
            let parsed = UnverifiedReceipt::parse(&repair_text(&file_io::read(&file)?))
                .map_err(|error| error.to_string())
                .and_then(|receipt| verify_receipt(&receipt, election));
            match parsed {
                Ok(receipt) => {
                    receipts.insert((receipt.index(), receipt.leaf_hash()), receipt);
                }
                Err(why) => narrator.say(&format!(
                    "skipped `{}`, which is no valid receipt: {why}",
                    file.display()
                )),
            }
        }
    }
    Ok(receipts.into_values().collect())
}

/// A leaf in the words of a volunteer: `a report of Mill, Alder`. An act has its reason, by which its signers know it.
pub fn describe(leaf: &Leaf, roster: &Roster) -> String {
    let what = match leaf {
        Leaf::Submission(_) => "a report",
        Leaf::Attest(_) => "a second entry",
        Leaf::Review(_) => "a review",
        Leaf::Void(_) => "the withdrawal of a report",
        Leaf::Dispute(_) => "a dispute",
        Leaf::Answer(_) => "the answer to a dispute",
        Leaf::Recanvass(_) | Leaf::Recount(_) => "a new count",
        Leaf::CellCorrection(_) => "a correction",
        Leaf::Publish(_) => "the publication",
        Leaf::Hold(_) => "a hold",
        Leaf::Enrol(_) => "a new key",
        Leaf::Revoke(_) => "the revocation of a key",
        Leaf::Vouchers(_) => "new telephone codes",
        Leaf::Roster(_) => "a change of the list of precincts",
        Leaf::Close(_) if certifies(leaf) => "the certification",
        Leaf::Close(_) => "the close of the night",
        Leaf::Amend(_) => "an amendment",
        Leaf::Ruling(_) => "a ruling of the party",
        Leaf::Manifest(_) | Leaf::Activate(_) => "a change of the manifest",
        Leaf::Totals(_) => "the totals",
    };
    let scope = if let Leaf::Publish(gate) | Leaf::Hold(gate) = leaf {
        Some(gate.scope.clone())
    } else {
        leaf.unit().cloned().map(Scope::Unit)
    };
    let subject = scope.map_or_default(|it| format!(" of {}", scope_name(&it, roster)));
    let reason = leaf.free_text().map_or_default(|it| format!(" (\"{it}\")"));
    format!("{what}{subject}{reason}")
}

/// The roster lacks the precincts that were added during the night, so they keep their ids.
fn scope_name(scope: &Scope, roster: &Roster) -> String {
    match scope {
        Scope::All => "all results".to_owned(),
        Scope::County(id) => roster
            .county(id)
            .map_or_else(|| id.to_string(), |it| it.name.clone()),
        Scope::Unit(id) => match roster.unit(id).map(|it| (it, roster.county_of(it))) {
            Some((unit, Some(county))) => format!("{}, {}", unit.name, county.name),
            Some((unit, None)) => unit.name.clone(),
            None => format!("precinct {id}"),
        },
    }
}

pub fn certifies(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Close(close) if close.certified_totals().is_some())
}

pub(super) fn is_canary(leaf: &Leaf, election: &Election) -> bool {
    let roster = election.latest_version().roster();
    let unit = leaf.unit().and_then(|id| roster.unit(id));
    unit.is_some_and(|unit| roster.is_test_line(unit))
}

fn hashes<'l>(leaves: impl IntoIterator<Item = &'l Vec<u8>>) -> HashSet<LeafHash> {
    leaves.into_iter().map(|leaf| leaf_hash(leaf)).collect()
}

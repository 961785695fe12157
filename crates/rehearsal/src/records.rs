//! The log from which a drill is planned, and by which it is scored.

use std::collections::{BTreeMap, BTreeSet};

use admin::auditor::log::folder::Folder;
use admin::auditor::log::verify;
use caucus::{ElectionRules, Roster, SubmissionId, UnitId};
use cluster_client::outbox::{Entry, State};
use cluster_client::random::Random as _;
use cluster_client::{CliError, CliResult, Exit, verify_receipt_for};
use drill::score::{ReceiptsCheck, Records, UnitRecord, UnitVersion};
use ledger::{Fault, Release, Tables, View};
use rayon::prelude::*;
use receipt::{Bundle, Election, Leaf, Receipt, UnverifiedReceipt};
use tlog::{Checkpoint, LeafIndex, SignedCheckpoint, SignedNote, UnixSeconds};

use crate::drill_folder::Drill;
use crate::notes::id_source;

#[derive(Debug)]
pub struct VerifiedLog<'l> {
    pub folder: &'l Folder,
    pub bundle: &'l Bundle,
    pub election: &'l Election,
    pub view: View<'l, verify::State<'l>>,
}

impl VerifiedLog<'_> {
    pub fn rules(&self) -> CliResult<ElectionRules> {
        require_some(self.view.rules()?)
    }

    pub fn roster(&self) -> CliResult<Roster> {
        require_some(self.view.roster()?)
    }

    /// The units for which a real chair, or another drill, has sent a report since this drill was planned.
    pub(crate) fn reported_by_others(&self, drill: &Drill) -> Result<BTreeSet<UnitId>, Fault> {
        let seed = drill.id_seed();
        let own_id = |step| SubmissionId::from_bytes(id_source(seed, step).id());
        let steps = drill.saved_plan.plan.steps();
        let own_ids: BTreeSet<_> = steps.into_iter().map(own_id).collect();
        let mut units = BTreeSet::new();
        for index in drill.saved_plan.leaves..self.view.tree_size()?.get() {
            let entry = self.view.leaf(LeafIndex::new(index))?.unwrap_or_default();
            // Reports of operators name a channel.
            if let Ok((Leaf::Submission(report), _)) = Leaf::parse_entry(&entry)
                && report.channel.is_none()
                && !own_ids.contains(&report.header.id)
            {
                units.insert(report.unit);
            }
        }
        Ok(units)
    }

    /// Verifies each receipt of an outbox again, and looks for its leaf in the log.
    pub(crate) fn check_receipts(&self, outbox: &[Entry]) -> Result<ReceiptsCheck, Fault> {
        let mut check = ReceiptsCheck::default();
        for (Entry { name, note, state }, is_proven) in outbox.iter().zip(self.prove_all(outbox)) {
            if is_proven {
                check.verified += 1;
                continue;
            }
            let State::Receipted { receipt } = state else {
                continue;
            };
            let note = SignedNote::parse(note).map_err(|error| error.to_string());
            let verified = note.and_then(|note| verify_receipt_for(self.election, &note, receipt));
            let problem = match verified {
                Ok(valid) if self.has_leaf_of(&valid)? => {
                    check.verified += 1;
                    continue;
                }
                Ok(valid) => format!(
                    "the log lacks `{name}`, whose receipt names leaf {}",
                    valid.index()
                ),
                Err(why) => format!("the receipt of `{name}` is not valid: {why}"),
            };
            check.problems.push(problem);
        }
        Ok(check)
    }

    /// For each entry, whether its receipt leads from a leaf of this log to a cosigned checkpoint. The leaves' signatures
    /// were verified with the log, and many receipts share a checkpoint, so this needs few signature checks.
    fn prove_all(&self, outbox: &[Entry]) -> Vec<bool> {
        let checkpoints = outbox.par_iter().map(|entry| self.checkpoint_over(entry));
        let checkpoints: Vec<_> = checkpoints.collect();
        let distinct: BTreeSet<&Vec<u8>> = checkpoints.iter().flatten().collect();
        let cosigned = distinct.into_par_iter().filter(|bytes| {
            let signed = SignedCheckpoint::parse(bytes);
            signed.is_ok_and(|it| verify::verify_checkpoint(&it, self.election).is_ok())
        });
        let cosigned: BTreeSet<&Vec<u8>> = cosigned.collect();
        let is_proven = |it: &Option<Vec<u8>>| it.as_ref().is_some_and(|it| cosigned.contains(it));
        checkpoints.iter().map(is_proven).collect()
    }

    /// The bytes of a receipt's checkpoint, if the receipt includes the entry's note where this log has it.
    fn checkpoint_over(&self, entry: &Entry) -> Option<Vec<u8>> {
        let State::Receipted { receipt } = &entry.state else {
            return None;
        };
        let receipt = UnverifiedReceipt::parse(receipt).ok()?;
        let hash = receipt.leaf_hash();
        let index = self.view.leaf_by_hash(&hash).ok().flatten()?;
        let Checkpoint { size, root, .. } = receipt.checkpoint().checkpoint();
        receipt.proof().verify(index, *size, hash, root).ok()?;
        let is_own = receipt.index() == index && receipt.entry() == entry.note.as_slice();
        is_own.then(|| receipt.checkpoint().to_bytes())
    }

    /// A leaf that a recovery lost may have been recorded again anywhere. Any other must be where its receipt says.
    fn has_leaf_of(&self, receipt: &Receipt) -> Result<bool, Fault> {
        let index = self.view.leaf_by_hash(&receipt.leaf_hash())?;
        let was_lost = receipt.lost_in_recovery().is_some();
        Ok(index.is_some_and(|index| was_lost || index == receipt.index()))
    }
}

/// The history of every unit since it last had no report. `None` before the first manifest.
pub fn read_records(view: &View<'_, impl Tables>) -> Result<Option<Records>, Fault> {
    let Some((rules, roster)) = view.rules()?.zip(view.roster()?) else {
        return Ok(None);
    };
    let mut units = BTreeMap::new();
    for unit in roster.units() {
        let is_published = view.release_of(&unit.id)? == Some(Release::Released);
        let record = UnitRecord {
            is_published,
            versions: Vec::new(),
        };
        units.insert(unit.id.clone(), record);
    }
    for leaf_change in view.leaf_changes_from(LeafIndex::new(0), usize::MAX)? {
        for change in leaf_change.units {
            let Some(record) = units.get_mut(&change.unit) else {
                continue;
            };
            match change.after.head {
                None => record.versions.clear(),
                Some(current_report) => record.versions.push(UnitVersion {
                    leaf: leaf_change.leaf.index.get(),
                    time: leaf_change.signed_at.map_or(0, UnixSeconds::get),
                    figures: view.figures_of(&current_report)?,
                    standing: change.after.standing,
                }),
            }
        }
    }
    Ok(Some(Records {
        rules,
        roster,
        units,
    }))
}

/// Something that every log with a manifest has.
pub(crate) fn require_some<T>(value: Option<T>) -> CliResult<T> {
    value.ok_or_else(|| CliError::new(Exit::CannotVerify, "the log is empty"))
}

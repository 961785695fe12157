//! Reads what a score needs from the state of a verified log.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{SubmissionId, UnitId};
use cluster_client::outbox::{Entry, State};
use cluster_client::random::Random as _;
use cluster_client::verify_receipt_for;
use drill::Step;
use drill::score::{ReceiptsCheck, Records, UnitRecord, UnitVersion};
use ledger::{Fault, Release, Tables, View};
use receipt::{Election, Leaf};
use tlog::{LeafIndex, SignedNote, UnixSeconds};

use crate::notes::id_source;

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
    for leaf_change in view.changes(LeafIndex::new(0), usize::MAX)? {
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

/// The units for which a real chair, or another drill, has sent a report since the log had `from` leaves.
pub(crate) fn reported_by_others(
    view: &View<'_, impl Tables>,
    from: u64,
    seed: u64,
    steps: &[Step<'_>],
) -> Result<BTreeSet<UnitId>, Fault> {
    let own_id = |step: &Step<'_>| SubmissionId::from_bytes(id_source(seed, *step).id());
    let own_ids: BTreeSet<_> = steps.iter().map(own_id).collect();
    let mut units = BTreeSet::new();
    for index in from..view.tree_size()?.get() {
        let entry = view.leaf(LeafIndex::new(index))?.unwrap_or_default();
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
pub(crate) fn check_receipts(
    view: &View<'_, impl Tables>,
    election: &Election,
    outbox: &[Entry],
) -> Result<ReceiptsCheck, Fault> {
    let mut check = ReceiptsCheck::default();
    for Entry { name, note, state } in outbox {
        let State::Receipted { receipt, .. } = state else {
            continue;
        };
        let note = SignedNote::parse(note).map_err(|error| error.to_string());
        match note.and_then(|note| verify_receipt_for(election, &note, receipt)) {
            Ok(receipt) if view.leaf_by_hash(&receipt.leaf_hash())? == Some(receipt.index()) => {
                check.verified += 1;
            }
            Ok(receipt) => check.problems.push(format!(
                "the log lacks `{name}`, whose receipt names leaf {}",
                receipt.index()
            )),
            Err(why) => check
                .problems
                .push(format!("the receipt of `{name}` is not valid: {why}")),
        }
    }
    Ok(check)
}

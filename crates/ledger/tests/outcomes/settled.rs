//! Which records are settled, by the table "Contrary records" of `docs/results.md`. It reads the signed notes, and the
//! figures that counted after each. The second verifier checks those. It calls nothing in `ledger`.

use std::collections::BTreeSet;

use caucus::{Cell, UnitId, Worksheet};
use receipt::Leaf;
use receipt::leaf::{Decision, Earlier, RosterEdit, YesNo};

/// A leaf of the log.
#[derive(Clone)]
pub(super) struct Entry {
    pub(super) leaf: Leaf,
    pub(super) hash: tlog::LeafHash,
    /// The names of its keys.
    pub(super) signers: Vec<String>,
    /// The figures that counted for its precinct before it and after it, each with the number of the leaf that is the head.
    pub(super) counted_sheets: [Option<(u64, Worksheet)>; 2],
}

impl Entry {
    /// `side` is 0 for the figures before this leaf, and 1 for those after it.
    fn figure(&self, side: usize, cell: &Cell) -> Option<u64> {
        Some(
            *self.counted_sheets[side]
                .as_ref()?
                .1
                .get(cell)
                .unwrap_or(&0),
        )
    }

    fn stated_cells(&self) -> Vec<(Cell, u64)> {
        match &self.leaf {
            Leaf::Dispute(it) => it
                .cells
                .iter()
                .map(|it| (it.cell.clone(), it.claimed))
                .collect(),
            leaf => leaf.worksheet().map_or_default(|it| it.cells().to_vec()),
        }
    }

    fn changes_head(&self) -> bool {
        let [before, after] = &self.counted_sheets;
        before.as_ref().map(|it| it.0) != after.as_ref().map(|it| it.0)
    }
}

/// Whether the record in the leaf `index` is settled in the contest that has the cells `differing`. They differ from the
/// figures that count. `None` where the manual leaves it to the details of a review, or where no figures count.
pub(super) fn is_settled(log: &[Entry], index: usize, differing: &[Cell]) -> Option<bool> {
    let record = &log[index];
    let unit = record.leaf.unit()?;
    let later_entries = &log[index + 1..];
    if has_stolen_key(log, record) || later_entries.iter().any(|it| removes(&it.leaf, unit)) {
        return Some(true);
    }
    let unit_entries: Vec<&Entry> = later_entries
        .iter()
        .filter(|it| it.leaf.unit() == Some(unit))
        .collect();
    unit_entries.last().unwrap_or(&record).counted_sheets[1].as_ref()?;
    let answer = later_entries.iter().find_map(|it| match &it.leaf {
        Leaf::Answer(answer) if answer.to == record.hash => Some(answer.upheld),
        _ => None,
    });
    let is_corrected = || are_corrected(log, &unit_entries, differing);
    let is_claim = match &record.leaf {
        Leaf::Dispute(_) if answer == Some(YesNo::No) => return Some(true),
        // Figures that reviewers choose answer a dispute that claims them, in newer elections.
        Leaf::Dispute(_) if answer.is_none() => {
            let adopts_claims = |it: &&Entry| {
                it.changes_head()
                    && record
                        .stated_cells()
                        .iter()
                        .all(|(cell, claim)| it.figure(1, cell) == Some(*claim))
            };
            return (!unit_entries.iter().any(adopts_claims)).then_some(false);
        }
        Leaf::Dispute(_) => true,
        Leaf::Recanvass(count) | Leaf::Recount(count) => count.adopt == YesNo::No,
        _ => false,
    };
    if is_claim {
        let since_void = unit_entries
            .iter()
            .rev()
            .take_while(|it| !matches!(it.leaf, Leaf::Void(_)));
        let mut decisions = since_void.filter(|it| !has_stolen_key(log, it));
        return Some(is_corrected() || decisions.any(|it| decides(it, &record.stated_cells())));
    }
    // A trial begins to count only when the night is opened.
    let is_head = |it: &&Entry| {
        it.counted_sheets[0]
            .as_ref()
            .is_some_and(|it| usize::try_from(it.0) == Ok(index))
    };
    if record.changes_head() || unit_entries.iter().any(is_head) {
        return Some(true);
    }
    // A report or entry that never counted. If only corrections and other people's records follow, they decide.
    let is_undecided = unit_entries.iter().all(|it| match &it.leaf {
        Leaf::CellCorrection(_) | Leaf::Dispute(_) => true,
        Leaf::Attest(_) => it.signers != record.signers,
        _ => false,
    });
    let is_compared =
        matches!(record.leaf, Leaf::Attest(_)) || !repeats_own_report(&log[..index], record);
    (is_undecided && is_compared).then(is_corrected)
}

/// Whether corrections since the last whole sheet have changed all these cells.
/// `later_entries` are the precinct's later leaves.
fn are_corrected(log: &[Entry], later_entries: &[&Entry], cells: &[Cell]) -> bool {
    let since_last_sheet = later_entries
        .iter()
        .rev()
        .take_while(|it| !it.changes_head() || matches!(it.leaf, Leaf::CellCorrection(_)));
    let mut changed = BTreeSet::new();
    for entry in since_last_sheet.filter(|it| !has_stolen_key(log, it)) {
        if let Leaf::CellCorrection(correction) = &entry.leaf {
            changed.extend(correction.was.iter().map(|(cell, _)| cell));
        }
    }
    cells.iter().all(|cell| changed.contains(cell))
}

/// Whether reviewers count the precinct again, or take a record that changes one of the disputed figures.
fn decides(act: &Entry, claims: &[(Cell, u64)]) -> bool {
    match &act.leaf {
        Leaf::Recanvass(_) | Leaf::Recount(_) => act
            .stated_cells()
            .iter()
            .all(|(cell, it)| act.figure(1, cell) == Some(*it)),
        Leaf::Review(review) if matches!(review.decision, Decision::Take(_)) => {
            let mut disputed: Vec<_> = claims
                .iter()
                .filter(|(cell, it)| act.figure(0, cell) != Some(*it))
                .collect();
            if disputed.is_empty() {
                disputed.extend(claims);
            }
            disputed
                .iter()
                .any(|(cell, _)| act.figure(0, cell) != act.figure(1, cell))
        }
        _ => false,
    }
}

/// Whether a report repeats an earlier one of its key, or is one that an earlier report corrects.
fn repeats_own_report(earlier: &[Entry], record: &Entry) -> bool {
    earlier.iter().any(|it| {
        matches!(&it.leaf, Leaf::Submission(report) if report.supersedes == Some(record.hash))
            || it.signers == record.signers && it.stated_cells() == record.stated_cells()
    })
}

fn has_stolen_key(log: &[Entry], entry: &Entry) -> bool {
    log.iter().any(|it| matches!(&it.leaf, Leaf::Revoke(revoke) if revoke.earlier == Earlier::Doubt && entry.signers.contains(&revoke.key.name.to_string())))
}

fn removes(leaf: &Leaf, unit: &UnitId) -> bool {
    matches!(leaf, Leaf::Roster(change) if matches!(&change.edit, RosterEdit::Close(id) | RosterEdit::Merge { from: id, .. } if id == unit))
}

//! Where a statement ends in the log, and what was recorded afterwards.

use caucus::UnitId;
use ledger::{Fault, Tables, UnitChange, UnitEvent, View};
use results::canvass::Canvass;
use results::{ElectionResult, Visibility};
use tlog::{Hash, LeafIndex, TreeSize};

#[derive(Debug)]
pub struct CoveredLog {
    /// The number of leaves up to the latest certification and the rulings that complete it, or of all leaves if there
    /// is none.
    pub size: TreeSize,
    pub root: Option<Hash>,
    /// The later leaves that are about a precinct, and do not only publish or withhold it: `recount for Mill (entry 9)`.
    pub later_records: Vec<String>,
    /// Whether all later leaves are about the test line, so that the state at the end of the log gives the same statement.
    pub is_current: bool,
    /// The result at the end of the log, with all reports.
    pub result: ElectionResult,
    /// The canvass at the end of the log.
    pub canvass: Canvass,
}

impl CoveredLog {
    /// Reads it from the state after the whole log. `None` before the first manifest.
    pub fn read(view: &View<'_, impl Tables>) -> Result<Option<Self>, Fault> {
        let Some(result) = ElectionResult::read(view, Visibility::Everything)? else {
            return Ok(None);
        };
        let size = covered_size(view, &result)?;
        let roster = &result.roster;
        let mut later_records = Vec::new();
        let mut is_current = true;
        let is_precinct = |id: &UnitId| roster.unit(id).is_none_or(|it| !roster.is_test_line(it));
        let is_publishing =
            |it: &UnitEvent| matches!(it, UnitEvent::Released | UnitEvent::Withheld);
        for leaf in (size.get()..view.tree_size()?.get()).map(LeafIndex::new) {
            let changes = view.unit_changes(leaf)?;
            let is_test =
                |it: &UnitChange| !is_precinct(&it.unit) && it.before.head != it.after.head;
            is_current &= !changes.is_empty() && changes.iter().all(is_test);
            let mut changes = changes.into_iter();
            let change =
                changes.find(|it| is_precinct(&it.unit) && !it.events.iter().any(is_publishing));
            if let Some(change) = change
                && let Some((unit, act)) = view
                    .unit(&change.unit)?
                    .zip(view.leaf_changes_from(leaf, 1)?.pop())
            {
                let kind = act.kind.as_str().replace("submission", "report");
                let kind = kind.replace("attest", "second entry");
                later_records.push(format!("{kind} for {} (entry {leaf})", unit.unit.name));
            }
        }
        Ok(Some(Self {
            size,
            later_records,
            is_current,
            root: view.root_at(size)?,
            canvass: Canvass::read(view, &result)?,
            result,
        }))
    }
}

fn covered_size(view: &View<'_, impl Tables>, result: &ElectionResult) -> Result<TreeSize, Fault> {
    let Some(certification) = result.state.certification else {
        return view.tree_size();
    };
    // A certification is a close, which is always followed by a leaf with the totals.
    let mut size = certification.leaf.get().saturating_add(2);
    for contest in result
        .contests()
        .filter(|_| !certification.has_changed_since)
    {
        if let Some((leaf, _)) = view.of_contest(contest.id()).rulings()?.last() {
            size = size.max(leaf.get().saturating_add(1));
        }
    }
    Ok(TreeSize::new(size))
}

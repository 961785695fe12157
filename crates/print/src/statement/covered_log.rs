//! Where a statement ends in the log, and what was recorded afterwards.

use caucus::UnitId;
use ledger::{Fault, Recovery, Tables, UnitEvent, View};
use results::canvass::Canvass;
use results::{Announcement, OfficialStatus, Summary, Visibility};
use tlog::{Hash, LeafIndex, TreeSize};

#[derive(Debug)]
pub struct CoveredLog {
    /// The number of leaves up to the latest certification, or of all leaves if there is none.
    pub size: TreeSize,
    pub root: Option<Hash>,
    /// How official the results are at the end of the log.
    pub official_status: OfficialStatus,
    /// Whether the figures are under embargo at the end of the log.
    pub is_embargoed: bool,
    /// The later leaves that are about a precinct, and do not only publish or withhold it: `recount for Mill (entry 9)`.
    pub later_records: Vec<String>,
    pub canvass: Option<Canvass>,
    pub outcomes: Vec<Announcement>,
    /// The newest recovery of the log, before the certification or after it.
    pub recovery: Option<Recovery>,
}

impl CoveredLog {
    /// Reads it from the state after the whole log.
    pub fn read(view: &View<'_, impl Tables>) -> Result<Self, Fault> {
        let summary = Summary::read(view, Visibility::Everything)?;
        let size = match view.certification()? {
            // A certification is a close, which is always followed by a leaf with the totals.
            Some(it) => TreeSize::new(it.leaf.get().saturating_add(2)),
            None => view.tree_size()?,
        };
        let roster = view.shared_roster()?;
        let mut later_records = Vec::new();
        let is_precinct = |id: &UnitId| {
            let unit = roster.as_ref().and_then(|it| Some((it, it.unit(id)?)));
            unit.is_none_or(|(roster, unit)| !roster.is_test_line(unit))
        };
        let is_publishing =
            |it: &UnitEvent| matches!(it, UnitEvent::Released | UnitEvent::Withheld);
        for leaf in (size.get()..view.tree_size()?.get()).map(LeafIndex::new) {
            let mut changes = view.unit_changes(leaf)?.into_iter();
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
        Ok(Self {
            size,
            later_records,
            outcomes: Announcement::of_contests(view, Visibility::Everything)?,
            recovery: view.recovery()?,
            root: view.root_at(size)?,
            official_status: summary.map_or(OfficialStatus::Unofficial, |it| it.official_status()),
            is_embargoed: view.is_embargoed()?,
            canvass: Canvass::read(view, Visibility::Everything)?,
        })
    }
}

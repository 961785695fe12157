//! Where a statement ends in the log, and what was recorded afterwards.

use caucus::UnitId;
use export::canvass::Canvass;
use export::{Announcement, Official, Shown, Summary};
use ledger::{Fault, Recovery, Tables, UnitEvent, View};
use merkle::{Hash, LeafIndex, TreeSize};

/// The part of a log that a statement covers.
#[derive(Debug)]
pub struct CoveredLog {
    /// The number of leaves up to the latest certification, or of all leaves if there is none.
    pub size: TreeSize,
    /// The root hash of these leaves.
    pub root: Option<Hash>,
    /// How official the results are at the end of the log.
    pub official: Official,
    /// Whether the figures are under embargo at the end of the log.
    pub is_embargoed: bool,
    /// Whether a later leaf is about a precinct, and does not only publish or withhold it.
    pub has_later_records: bool,
    /// The canvass at the end of the log.
    pub canvass: Option<Canvass>,
    /// The outcomes at the end of the log.
    pub outcomes: Vec<Announcement>,
    /// The newest recovery of the log, before the certification or after it.
    pub recovery: Option<Recovery>,
}

impl CoveredLog {
    /// Reads it from the state after the whole log.
    pub fn read(view: &View<'_, impl Tables>) -> Result<Self, Fault> {
        let summary = Summary::read(view, Shown::Everything)?;
        let size = match view.certification()? {
            // A certification is a close, which is always followed by a leaf with the totals.
            Some(it) => TreeSize::new(it.by.get().saturating_add(2)),
            None => view.tree_size()?,
        };
        let (roster, mut has_later_records) = (view.shared_roster()?, false);
        let is_precinct = |id: &UnitId| {
            let unit = roster.as_ref().and_then(|it| Some((it, it.unit(id)?)));
            unit.is_none_or(|(roster, unit)| !roster.is_test_line(unit))
        };
        let is_publishing =
            |it: &UnitEvent| matches!(it, UnitEvent::Released | UnitEvent::Withheld);
        for leaf in (size.get()..view.tree_size()?.get()).map(LeafIndex::new) {
            has_later_records |= view
                .unit_changes(leaf)?
                .iter()
                .any(|it| is_precinct(&it.unit) && !it.deeds.iter().any(is_publishing));
        }
        Ok(Self {
            size,
            has_later_records,
            outcomes: Announcement::of_contests(view, Shown::Everything)?,
            recovery: view.recovery()?,
            root: view.root_at(size)?,
            official: summary.map_or(Official::Unofficial, |it| it.official()),
            is_embargoed: view.is_embargoed()?,
            canvass: Canvass::read(view, Shown::Everything)?,
        })
    }
}

//! Keeps the state of every unit's paper up to date. Pages ask twice a second, so only changed units are read again.

use std::collections::{BTreeMap, BTreeSet};

use caucus::UnitId;
use ledger::{Fault, PaperState, Tables, View};
use tlog::LeafIndex;

use super::PaperCounts;

/// The states up to one size of the log.
#[derive(Debug, Clone, Default)]
pub struct PaperStates {
    size: u64,
    states: BTreeMap<UnitId, PaperState>,
}

impl PaperStates {
    /// Reads the units that leaves have changed since the last call. An older view changes nothing.
    pub fn update<T: Tables>(&mut self, view: &View<'_, T>) -> Result<(), Fault> {
        let size = view.tree_size()?.get();
        let Some(roster) = view.shared_roster()?.filter(|_| size > self.size) else {
            return Ok(());
        };
        let mut changed = BTreeSet::new();
        let new_leaf_count = usize::try_from(size - self.size).unwrap_or(usize::MAX);
        if new_leaf_count > self.states.len() {
            // Reading every unit costs less than reading so many leaves.
            self.states.clear();
        } else {
            for leaf in (self.size..size).map(LeafIndex::new) {
                changed.extend(view.unit_changes(leaf)?.into_iter().map(|it| it.unit));
            }
        }
        self.states
            .retain(|id, _| !changed.contains(id) && roster.unit(id).is_some());
        for unit in roster.real_units() {
            if !self.states.contains_key(&unit.id) {
                self.states.insert(unit.id.clone(), view.paper(unit)?.state);
            }
        }
        self.size = size;
        Ok(())
    }

    pub fn of(&self, unit: &UnitId) -> PaperState {
        let state = self.states.get(unit).copied();
        state.unwrap_or(PaperState::Missing)
    }

    /// The counts for the results page. `None` while no unit has a paper record.
    pub fn counts(&self) -> Option<PaperCounts> {
        Some(self.states.values().copied().collect()).filter(PaperCounts::has_paper)
    }
}

//! How many units have each state of paper, as numbers and in sentences.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{UnitId, count_with_noun, count_with_plural, with_commas};
use ledger::{Fault, PaperState, Tables, View};
use serde::{Deserialize, Serialize};
use tlog::LeafIndex;

/// How many units have each state of paper.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperCounts {
    /// All units.
    pub units: u64,
    /// The sum of `agrees` and `overruled`.
    pub checked: u64,
    /// The paper equals the current figures.
    pub agrees: u64,
    /// The paper differs, and a reviewer has accepted the current figures.
    pub overruled: u64,
    /// The paper differs, and no reviewer has decided.
    pub differs: u64,
    /// There is paper and no current report.
    pub only_paper: u64,
    /// Only a photograph of the sheet was compared.
    pub photograph: u64,
    /// Neither paper nor a photograph was compared.
    pub missing: u64,
}

impl PaperCounts {
    /// Whether a paper record decides the state of any unit.
    pub const fn has_paper(&self) -> bool {
        self.checked > 0 || self.differs > 0 || self.only_paper > 0
    }

    pub(super) fn add(&mut self, state: PaperState) {
        self.units += 1;
        self.checked += u64::from(state.is_checked());
        match state {
            PaperState::Differs => self.differs += 1,
            PaperState::Overruled => self.overruled += 1,
            PaperState::Agrees => self.agrees += 1,
            PaperState::OnlyPaper => self.only_paper += 1,
            PaperState::Photograph => self.photograph += 1,
            PaperState::Missing => self.missing += 1,
        }
    }

    /// One sentence about the units that agree, and one for each other state that occurs.
    pub(super) fn summary(&self) -> String {
        let precincts = count_with_noun(with_commas(&self.units), "precinct");
        let verb = if self.agrees == 1 { "agrees" } else { "agree" };
        let agreeing_count = with_commas(&self.agrees);
        let mut sentences = vec![format!(
            "{agreeing_count} of {precincts} {verb} with paper."
        )];
        let overruled_paper = " paper that reviewers overruled";
        for (count, singular, plural, suffix) in [
            (self.differs, "differs", "differ", ""),
            (self.overruled, "has", "have", overruled_paper),
            (self.only_paper, "has", "have", " paper and no report"),
            (self.photograph, "has", "have", " only a photograph"),
            (self.missing, "is", "are", " missing"),
        ] {
            if count > 0 {
                let subject = count_with_plural(with_commas(&count), singular, plural);
                sentences.push(format!("{subject}{suffix}."));
            }
        }
        sentences.join(" ")
    }
}

impl FromIterator<PaperState> for PaperCounts {
    fn from_iter<I: IntoIterator<Item = PaperState>>(states: I) -> Self {
        let mut counts = Self::default();
        for state in states {
            counts.add(state);
        }
        counts
    }
}

/// The state of every unit's paper, up to one size of the log. Pages ask twice a second, so only changed units are read
/// again.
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
        let mut changed_units = BTreeSet::new();
        let new_leaf_count = usize::try_from(size - self.size).unwrap_or(usize::MAX);
        if new_leaf_count > self.states.len() {
            // Reading every unit costs less than reading so many leaves.
            self.states.clear();
        } else {
            for leaf in (self.size..size).map(LeafIndex::new) {
                changed_units.extend(view.unit_changes(leaf)?.into_iter().map(|it| it.unit));
            }
        }
        self.states
            .retain(|id, _| !changed_units.contains(id) && roster.unit(id).is_some());
        for unit in roster.real_units() {
            if !self.states.contains_key(&unit.id) {
                self.states
                    .insert(unit.id.clone(), view.paper_check(unit)?.state);
            }
        }
        self.size = size;
        Ok(())
    }

    pub fn state_of(&self, unit: &UnitId) -> PaperState {
        let state = self.states.get(unit).copied();
        state.unwrap_or(PaperState::Missing)
    }

    /// The counts for the results page. `None` while no unit has a paper record.
    pub fn counts(&self) -> Option<PaperCounts> {
        Some(self.states.values().copied().collect()).filter(PaperCounts::has_paper)
    }
}

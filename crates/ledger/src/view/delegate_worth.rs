//! The worth of a unit's delegates. For a satellite it depends on the sums of its whole pool.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;

use caucus::{Basis, Cell, ElectionRules, GroupId, Roster, Score, Totals, Unit, Worksheet};

use super::View;
use crate::tables::{Fault, Tables};

/// The roster, the rules, and the sums that a satellite's worth depends on.
#[derive(Debug, Clone)]
pub struct WorthInputs {
    pub roster: Arc<Roster>,
    pub rules: Arc<ElectionRules>,
    /// The sums as reported.
    pub totals: Totals,
}

impl WorthInputs {
    /// Reads it from the state. `None` before the first manifest.
    pub fn read<T: Tables>(view: &View<'_, T>) -> Result<Option<Self>, Fault> {
        // The roster of one contest is a copy, which takes time for every precinct.
        let roster = view.of_contest(None).shared_roster()?;
        let (Some(roster), Some(rules)) = (roster, view.shared_rules()?) else {
            return Ok(None);
        };
        Ok(Some(Self {
            roster,
            rules,
            totals: view.totals(Basis::Reported)?,
        }))
    }

    pub fn unit_sdes(&self, unit: &Unit, sheet: &Worksheet) -> BTreeMap<GroupId, Score> {
        caucus::unit_sdes(unit, sheet, &self.totals, &self.roster, &self.rules)
    }

    /// A sheet with the delegates that the rules give, in place of those that it reports.
    pub fn recomputed_sheet(&self, sheet: &Worksheet, award: &caucus::AwardByRules) -> Worksheet {
        let rules = &self.rules;
        // An award's result is one column: its delegates.
        let result = rules.form().result_sum().columns().next();
        let delegates_column = rules.award().and(result);
        let cells = delegates_column.into_iter().flat_map(|column| {
            let groups = rules.groups().iter().map(|group| &group.id);
            groups.map(move |id| (Cell::of(column, id), award.by_group.get(id).get()))
        });
        sheet.clone().with(cells)
    }
}

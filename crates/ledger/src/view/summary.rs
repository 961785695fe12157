//! The state of every unit in brief. It takes one read for each unit, so pages can ask for it every second.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{GroupId, Roster, Standing, Unit, UnitId};
use receipt::leaf::Scope;
use tlog::LeafIndex;

use super::{FindingState, View};
use crate::rows::{self, Release, StatusRow};
use crate::tables::{Fault, Tables};

/// A unit's standing, and whether its figures are shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnitSummary<'r> {
    pub unit: &'r Unit,
    pub standing: Standing,
    /// Whether the result pages may show its figures.
    pub release: Release,
    /// The publish or hold that decides this, with its scope. `None` before the first one.
    pub decided_by: Option<(Scope, LeafIndex)>,
    /// Whether its figures contradict each other, even if reviewers have accepted them. In the view of a contest: its
    /// figures of that contest.
    pub is_impossible: bool,
}

impl<T: Tables> View<'_, T> {
    /// Every unit of `roster`, ascending by id.
    pub fn unit_summaries<'r>(&self, roster: &'r Roster) -> Result<Vec<UnitSummary<'r>>, Fault> {
        let gates = rows::GATES.all(self.tables)?;
        let mut global_gate = None;
        let mut county_gates = BTreeMap::new();
        let mut unit_gates = BTreeMap::new();
        for gate @ (scope, _) in &gates {
            match scope {
                Scope::All => global_gate = Some(gate),
                Scope::County(id) => county_gates.extend([(id, gate)]),
                Scope::Unit(id) => unit_gates.extend([(id, gate)]),
            }
        }
        let mut summaries = Vec::with_capacity(roster.unit_count());
        for unit in roster.units() {
            let county = unit.section().and_then(|county| county_gates.get(county));
            let gate = unit_gates.get(&unit.id).or(county).copied().or(global_gate);
            let status = self.shared_status(&unit.id)?;
            let settled_codes = status.settlements.iter().map(|(code, _)| code);
            let settled_codes = settled_codes.filter(|code| !unit.is_excused_once_accepted(**code));
            let mut errors = status.review_codes.iter().chain(settled_codes);
            let is_impossible = errors.any(|code| code.is_impossible());
            summaries.push(UnitSummary {
                unit,
                standing: status.standing(),
                release: gate.map_or(Release::Withheld, |(_, row)| row.release),
                decided_by: gate.map(|(scope, row)| (scope.clone(), row.leaf)),
                is_impossible: is_impossible && self.has_impossible_cells(unit)?,
            });
        }
        Ok(summaries)
    }

    /// A unit's status without a copy, for reads that visit every unit.
    pub(super) fn shared_status(&self, unit: &UnitId) -> Result<Arc<StatusRow>, Fault> {
        let status = rows::STATUSES.get_shared(self.tables, unit)?;
        Ok(status.unwrap_or_default())
    }

    /// Whether the contradictions of an [impossible](UnitSummary::is_impossible) unit concern this view's contest.
    pub fn has_impossible_cells(&self, unit: &Unit) -> Result<bool, Fault> {
        if self.contest.is_none() {
            return Ok(true);
        }
        // Findings about other contests have no cells here.
        let mut findings = self.findings(&unit.id)?.into_iter();
        Ok(findings.any(|it| it.finding.code.is_impossible() && !it.finding.cells.is_empty()))
    }

    /// Whether such a contradiction is open. Once reviewers have accepted it, no later record opens it again.
    pub fn has_open_contradiction(&self, unit: &Unit) -> Result<bool, Fault> {
        let findings = self.findings(&unit.id)?.into_iter();
        let mut open_findings = findings.filter(|it| it.state == FindingState::Open);
        let is_in_contest = |cells: &[_]| self.contest.is_none() || !cells.is_empty();
        Ok(open_findings
            .any(|it| it.finding.code.is_impossible() && is_in_contest(&it.finding.cells)))
    }

    pub fn withdrawals(&self) -> Result<Vec<(GroupId, LeafIndex)>, Fault> {
        rows::WITHDRAWALS.all(self.tables)
    }

    /// The groups that have withdrawn, ascending.
    pub fn withdrawn_groups(&self) -> Result<Vec<GroupId>, Fault> {
        let withdrawals = self.withdrawals()?.into_iter();
        let Some(rules) = self.shared_rules()? else {
            return Ok(Vec::new());
        };
        let groups = withdrawals.filter_map(|(group, _)| rules.group_in_contest(&group));
        Ok(groups.collect())
    }
}

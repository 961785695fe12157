//! The counties and units that a publish or hold of a wider scope leaves as they are, because the narrowest scope
//! decides.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::UnitKind;
use receipt::leaf::Scope;
use tlog::LeafIndex;

use super::View;
use crate::publish_gates;
use crate::rows::{self, Release};
use crate::tables::{Fault, Tables};

/// A county or unit that was published or withheld by name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScopeException {
    pub scope: Scope,
    /// The number of units with a head for which it decides.
    pub reported: u64,
}

impl<T: Tables> View<'_, T> {
    /// The scopes within `scope` whose own act decides the opposite of `release`, in the order of these acts.
    pub fn scope_exceptions(
        &self,
        scope: &Scope,
        release: Release,
    ) -> Result<Vec<ScopeException>, Fault> {
        if release == Release::Withheld
            && crate::RuleLevel::PUBLICATIONS_END.is_in_rule_file(self.tables)?
        {
            return Ok(Vec::new());
        }
        let mut exceptions: BTreeMap<LeafIndex, ScopeException> = BTreeMap::new();
        for (narrower, row) in rows::GATES.all(self.tables)? {
            if row.release != release && self.is_within(&narrower, scope)? {
                let exception = ScopeException {
                    scope: narrower,
                    reported: 0,
                };
                exceptions.entry(row.leaf).or_insert(exception);
            }
        }
        let roster = if exceptions.is_empty() {
            None
        } else {
            self.shared_roster()?
        };
        for unit in roster.iter().flat_map(|roster| roster.units()) {
            let gate = publish_gates::unit_gate(self.tables, unit)?;
            if let Some(exception) = gate.and_then(|row| exceptions.get_mut(&row.leaf))
                && self.head(&unit.id)?.is_some()
            {
                exception.reported = exception.reported.saturating_add(1);
            }
        }
        Ok(exceptions.into_values().collect())
    }

    /// The acts in force that a new act for `scope` would overrule. A hold overrules only the publish of the same scope;
    /// a publish also overrules the holds of wider scopes.
    pub fn overruled_acts(&self, scope: &Scope, release: Release) -> Result<Vec<LeafIndex>, Fault> {
        let mut overruled_leaves = Vec::new();
        for (other, row) in rows::GATES.all(self.tables)? {
            let is_wider = release == Release::Released && self.is_within(scope, &other)?;
            if row.release != release && (other == *scope || is_wider) {
                overruled_leaves.push(row.leaf);
            }
        }
        Ok(overruled_leaves)
    }

    /// The other sections of a county, if an act must be signed for each.
    pub fn other_sections(&self, scope: &Scope) -> Result<Vec<Scope>, Fault> {
        let (Scope::County(id), Some(roster)) = (scope, self.shared_roster()?) else {
            return Ok(Vec::new());
        };
        let covered_gates = publish_gates::gates_of(self.tables, scope)?;
        let sections = roster
            .sections_of(id)
            .map(|it| Scope::County(it.id.clone()));
        Ok(sections.filter(|it| !covered_gates.contains(it)).collect())
    }

    /// Units that have left the roster are within no scope, because their figures are never shown.
    pub(crate) fn is_within(&self, narrower: &Scope, wider: &Scope) -> Result<bool, Fault> {
        Ok(match (narrower, wider) {
            (Scope::County(_), Scope::All) => true,
            (Scope::Unit(id), Scope::All) => rows::UNITS.has(self.tables, id)?,
            (Scope::Unit(id), Scope::County(_)) => {
                let kind = rows::UNITS.get(self.tables, id)?.map(|unit| unit.kind);
                let sections = publish_gates::gates_of(self.tables, wider)?;
                matches!(kind, Some(UnitKind::Precinct { county, .. }) if sections.contains(&Scope::County(county.clone())))
            }
            (Scope::All, _) | (_, Scope::Unit(_)) | (Scope::County(_), Scope::County(_)) => false,
        })
    }
}

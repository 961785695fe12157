//! Finds the act that decides whether the result pages and feeds may show a unit.
//!
//! Nothing is released before the first publish. The latest act of the narrowest scope decides: the unit's own, else
//! its county's, else the one about everything. So an act about everything writes one row, no matter how many units
//! there are.

use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{CountyId, Roster, Unit, UnitKind};
use receipt::leaf::Scope;
use tlog::LeafIndex;

use crate::View;
use crate::rows::{self, GateRow, Release};
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};
use crate::transaction::Transaction;

/// The act that decides about a unit. `None` before the first publish or hold that concerns it.
pub(crate) fn unit_gate<T: Tables>(tables: &T, unit: &Unit) -> Result<Option<GateRow>, Fault> {
    let own_gate = rows::GATES.get(tables, &Scope::Unit(unit.id.clone()))?;
    match &unit.kind {
        _ if own_gate.is_some() => Ok(own_gate),
        UnitKind::Precinct { county, .. } => county_gate(tables, county),
        UnitKind::Satellite { .. } => rows::GATES.get(tables, &Scope::All),
    }
}

/// The act that decides about those units of a county that have no act of their own.
pub(crate) fn county_gate<T: Tables>(
    tables: &T,
    county: &CountyId,
) -> Result<Option<GateRow>, Fault> {
    match rows::GATES.get(tables, &Scope::County(county.clone()))? {
        Some(own_gate) => Ok(Some(own_gate)),
        None => rows::GATES.get(tables, &Scope::All),
    }
}

/// The scopes whose gates an act sets. With level 5 in the rule file, an act about a county sets those of all its sections.
pub(crate) fn gates_of<T: Tables>(tables: &T, scope: &Scope) -> Result<Vec<Scope>, Fault> {
    if let Scope::County(id) = scope
        && RuleLevel::WHOLE_COUNTIES.is_in_rule_file(tables)?
        && !rows::UNITS.scan(tables, &[], 1)?.is_empty()
        && let Some(roster) = roster_of_counties(tables)?
    {
        let sections = roster.sections_of(id);
        return Ok(sections.map(|it| Scope::County(it.id.clone())).collect());
    }
    Ok(alloc::vec![scope.clone()])
}

/// The sections of a county follow from the counties' lines alone, so no unit is read for this.
fn roster_of_counties<T: Tables>(tables: &T) -> Result<Option<Arc<Roster>>, Fault> {
    if let Some(roster) = tables.kept_roster() {
        return Ok(Some(roster));
    }
    Ok(Roster::new(rows::counties(tables)?, []).ok().map(Arc::new))
}

/// Publishes or withholds a scope. `old_row` is the gate that has decided about it so far.
pub(crate) fn set_release<T: Tables>(
    txn: &mut Transaction<'_, T>,
    scope: &Scope,
    old_row: Option<GateRow>,
    (release, leaf): (Release, LeafIndex),
) -> Result<(), Fault> {
    for gate in gates_of(txn, scope)? {
        let row = GateRow::after_act(old_row, release, leaf);
        txn.put(rows::GATES, &gate, row);
    }
    if release == Release::Withheld {
        end_publications(txn, scope, leaf)?;
    }
    Ok(())
}

/// Whether the result pages may show a unit.
pub(crate) fn release_of<T: Tables>(tables: &T, unit: &Unit) -> Result<Release, Fault> {
    Ok(unit_gate(tables, unit)?.map_or(Release::Withheld, |row| row.release))
}

/// Whether a head that has been current since the leaf `since` was ever shown.
pub(crate) fn was_shown<T: Tables>(
    tables: &T,
    unit: &Unit,
    since: LeafIndex,
) -> Result<bool, Fault> {
    Ok(unit_gate(tables, unit)?.is_some_and(|row| {
        row.release == Release::Released || row.shown_until.is_some_and(|until| until > since)
    }))
}

/// Ends every publication within a scope, at the leaf of a hold. A recovery ends all, because a later hold may be lost.
/// Holds stay. A county or unit that was published by name follows its wider scope again, so that one publication of
/// that scope shows it.
pub(crate) fn end_publications<T: Tables>(
    txn: &mut Transaction<'_, T>,
    outer_scope: &Scope,
    leaf: LeafIndex,
) -> Result<(), Fault> {
    if !RuleLevel::PUBLICATIONS_END.is_in_rule_file(txn)? {
        return Ok(());
    }
    let mut published_scopes = Vec::new();
    for (scope, row) in rows::GATES.all(txn)? {
        let is_inside =
            *outer_scope == Scope::All || View::new(txn).is_within(&scope, outer_scope)?;
        if row.release == Release::Released && is_inside {
            published_scopes.push(scope);
        }
    }
    for scope in &published_scopes {
        txn.delete(rows::GATES, scope);
    }
    // The gate that decides from now on remembers that figures were shown.
    for scope in &published_scopes {
        let wider = deciding_scope(txn, scope)?;
        let hold = rows::GATES.get(txn, &wider)?;
        let row = GateRow {
            release: Release::Withheld,
            leaf: hold.map_or(leaf, |hold| hold.leaf),
            shown_until: Some(leaf),
        };
        txn.put(rows::GATES, &wider, row);
    }
    Ok(())
}

/// The scope that decides about a scope without an act of its own.
fn deciding_scope<T: Tables>(tables: &T, scope: &Scope) -> Result<Scope, Fault> {
    if let Scope::Unit(id) = scope
        && let Some(UnitKind::Precinct { county, .. }) =
            rows::UNITS.get(tables, id)?.map(|it| it.kind)
        && rows::GATES.has(tables, &Scope::County(county.clone()))?
    {
        return Ok(Scope::County(county));
    }
    Ok(Scope::All)
}

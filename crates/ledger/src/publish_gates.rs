//! Finds the act that decides whether the result pages and feeds may show a unit.
//!
//! Nothing is released before the first publish. The latest act of the narrowest scope decides: the unit's own, else
//! its county's, else the one about everything. So an act about everything writes one row, no matter how many units
//! there are.

use caucus::{CountyId, Kind, Unit};
use merkle::LeafIndex;
use receipt::leaf::Scope;

use crate::rows::{self, GateRow, Release};
use crate::tables::{Fault, Tables};

/// The act that decides about a unit. `None` before the first publish or hold that concerns it.
pub(crate) fn unit_gate<T: Tables>(tables: &T, unit: &Unit) -> Result<Option<GateRow>, Fault> {
    let own_gate = rows::GATES.get(tables, &Scope::Unit(unit.id.clone()))?;
    match &unit.kind {
        _ if own_gate.is_some() => Ok(own_gate),
        Kind::Precinct { county, .. } => county_gate(tables, county),
        Kind::Satellite { .. } => rows::GATES.get(tables, &Scope::All),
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

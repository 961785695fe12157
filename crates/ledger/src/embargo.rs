//! The embargo: while it is in force, the public reads only published figures, and not the log.
//!
//! With `level 5` in the rule file it is in force whenever "everything" is not published, so a hold of everything brings
//! it back. Counties and precincts can be published during it. An older embargo allows only a publish of everything,
//! which ends it for good.

use caucus::UnitKind;
use receipt::leaf::Scope;
use tlog::LeafIndex;

use crate::RuleLevel;
use crate::rows::{self, GateRow, NamedRow, Release};
use crate::tables::{Fault, Table, Tables};

/// The first publish of everything. Only an embargo that can return has this row.
pub(crate) const FIRST_FULL_PUBLISH: NamedRow<LeafIndex> = NamedRow::new(Table::Meta, "opened");

/// The newest hold that has closed an open log. Its reason can quote only figures that were public.
pub(crate) const EMBARGOING_HOLD: NamedRow<LeafIndex> = NamedRow::new(Table::Meta, "closing-hold");

/// Whether the rules have an embargo that follows each publish and hold.
pub(crate) fn can_return<T: Tables>(tables: &T) -> Result<bool, Fault> {
    Ok(is_in_rules(tables)? && RuleLevel::EMBARGO_RETURNS.is_in_rule_file(tables)?)
}

/// Whether the log is closed to the public now.
pub(crate) fn is_in_force<T: Tables>(tables: &T) -> Result<bool, Fault> {
    if !is_in_rules(tables)? {
        return Ok(false);
    }
    let gate = rows::GATES.get(tables, &Scope::All)?;
    Ok(if can_return(tables)? {
        gate.is_none_or(|gate| gate.release == Release::Withheld)
    } else {
        !gate.is_some_and(GateRow::was_released)
    })
}

pub(crate) fn forbids_publish<T: Tables>(tables: &T, scope: &Scope) -> Result<bool, Fault> {
    // The worth of a satellite would reveal the attendance of its whole pool.
    let is_satellite = match scope {
        Scope::All => return Ok(false),
        Scope::County(_) => false,
        Scope::Unit(id) => {
            let unit = rows::UNITS.get(tables, id)?;
            unit.is_some_and(|unit| matches!(unit.kind, UnitKind::Satellite { .. }))
        }
    };
    Ok(is_in_force(tables)? && (is_satellite || !can_return(tables)?))
}

fn is_in_rules<T: Tables>(tables: &T) -> Result<bool, Fault> {
    Ok(rows::rules(tables)?.is_some_and(|rules| rules.has_embargo()))
}

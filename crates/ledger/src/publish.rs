//! Publish and hold: the acts that release figures to the result pages and feeds, or withhold them. The totals that
//! each act derives include all heads, withheld ones too.

use caucus::Refusal;
use receipt::leaf::{Gate, Scope};

use crate::apply_error::ApplyError;
use crate::close;
use crate::draft::Draft;
use crate::embargo;
use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::publish_gates;
use crate::rows::history::UnitEvent;
use crate::rows::{self, GateRow, Release};
use crate::tables::Tables;

/// Sets a gate and derives the totals.
pub(crate) fn set_gate<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    gate: &Gate,
    release: Release,
) -> Result<Outcome, ApplyError> {
    let scope = &gate.scope;
    let old_gate = match scope {
        Scope::All => rows::GATES.get(draft, scope)?,
        Scope::County(county) => {
            if !rows::COUNTIES.has(draft, county)? {
                return Err(Refusal::UnknownTarget.into());
            }
            publish_gates::county_gate(draft, county)?
        }
        // Figures of a closed or merged unit are never shown, but its gate can still be set.
        Scope::Unit(id) => match rows::UNITS.get(draft, id)? {
            Some(unit) => publish_gates::unit_gate(draft, &unit)?,
            None => rows::GATES.get(draft, &Scope::All)?,
        },
    };

    // After a partial release, every answer would need a check of what can be subtracted from it.
    if release == Release::Released
        && *scope != Scope::All
        && embargo::expected_end(draft)?.is_some()
    {
        return Err(Refusal::Embargoed.into());
    }
    let leaf = draft.append_note(act)?;
    let row = GateRow::after_act(old_gate, release, leaf.index);
    draft.put(rows::GATES, scope, row);
    let event = match release {
        Release::Released => UnitEvent::Released,
        Release::Withheld => UnitEvent::Withheld,
    };
    match scope {
        Scope::Unit(unit) => draft.add_event(unit, event),
        Scope::All | Scope::County(_) => draft.set_scope(scope.clone()),
    }
    draft.seal_leaf(leaf.index)?;
    close::derive_totals(draft, leaf.index, act)?;
    Ok(draft.applied_outcome(act, leaf)?)
}

//! Publish and hold: the acts that release figures to the result pages and feeds, or withhold them. The totals that
//! each act derives include all heads, withheld ones too.

use caucus::Refusal;
use receipt::leaf::{Gate, Scope};

use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, Release};
use crate::tables::{ApplyError, Tables};
use crate::transaction::Transaction;
use crate::{close, embargo, publish_gates};

/// Sets a gate and derives the totals.
pub(crate) fn set_gate<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    gate: &Gate,
    release: Release,
) -> Result<Outcome, ApplyError> {
    let scope = &gate.scope;
    let old_row = match scope {
        Scope::All => rows::GATES.get(txn, scope)?,
        Scope::County(county) => {
            if !rows::COUNTIES.has(txn, county)? {
                return Err(Refusal::UnknownTarget.into());
            }
            publish_gates::county_gate(txn, county)?
        }
        // Figures of a closed or merged unit are never shown, but its gate can still be set.
        Scope::Unit(id) => match rows::UNITS.get(txn, id)? {
            Some(unit) => publish_gates::unit_gate(txn, &unit)?,
            None => rows::GATES.get(txn, &Scope::All)?,
        },
    };

    if release == Release::Released && embargo::forbids_publish(txn, scope)? {
        return Err(Refusal::Embargoed.into());
    }
    let leaf = txn.append_act(act)?;
    let was_log_open = !embargo::is_in_force(txn)?;
    publish_gates::set_release(txn, scope, old_row, (release, leaf.index))?;
    if was_log_open && embargo::is_in_force(txn)? {
        txn.set(embargo::EMBARGOING_HOLD, leaf.index);
    }
    if (release, scope) == (Release::Released, &Scope::All)
        && embargo::can_return(txn)?
        && embargo::FIRST_FULL_PUBLISH.get(txn)?.is_none()
    {
        txn.set(embargo::FIRST_FULL_PUBLISH, leaf.index);
    }
    let event = match release {
        Release::Released => UnitEvent::Released,
        Release::Withheld => UnitEvent::Withheld,
    };
    match scope {
        Scope::Unit(unit) => txn.add_event(unit, event),
        Scope::All | Scope::County(_) => txn.set_leaf_scope(scope.clone()),
    }
    close::finish_with_totals(txn, act, leaf)
}

//! Notes for closed or merged units, and with safeguards votes for the test line. They are recorded and get a receipt, but count nowhere.

use caucus::{Refusal, Rules, Unit, UnitId};

use crate::apply_error::ApplyError;
use crate::draft::Draft;
use crate::intake::AuthenticAct;
use crate::outcome::{Effect, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{self, MAX_RIVALS, RecordSet, RivalRow, RivalStanding};
use crate::tables::{Fault, Tables};

/// The unit for which a note counts; `None` makes the note a stray. `has_votes`: one of its figures is not zero.
pub(crate) fn counted_unit<T: Tables>(
    tables: &T,
    rules: &Rules,
    id: &UnitId,
    has_votes: bool,
) -> Result<Option<Unit>, Fault> {
    Ok(match rows::UNITS.get(tables, id)? {
        Some(unit) if rules.has_safeguards() && has_votes && rows::is_test_line(tables, &unit)? => {
            None
        }
        unit => unit,
    })
}

/// Limits the strays of one key to as many as it may send rivals.
pub(crate) fn check_limit<T: Tables>(
    draft: &Draft<'_, T>,
    act: &AuthenticAct,
    unit: &UnitId,
) -> Result<(), ApplyError> {
    let strays = rows::strays(draft, unit)?;
    for signer in &act.signers {
        let own_strays = strays.iter().filter(|(_, row)| row.is_signed_by(signer));
        if own_strays.count() >= MAX_RIVALS {
            return Err(Refusal::TooMany.into());
        }
    }
    Ok(())
}

/// Records a stray.
pub(crate) fn record<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    unit: &UnitId,
) -> Result<Outcome, ApplyError> {
    let leaf = draft.append_note(act)?;
    let row = RivalRow {
        hash: leaf.hash,
        standing: RivalStanding::Stray,
        signers: act.signers.clone(),
    };
    let key = (RecordSet::VoidedOrStray(unit.clone()), leaf.index);
    draft.put(rows::RIVALS, &key, row);
    draft.add_event(unit, UnitEvent::Stray);
    draft.seal_leaf(leaf.index)?;
    let (effect, head) = (Effect::Stray, None);
    Ok(Outcome::Recorded { effect, leaf, head })
}

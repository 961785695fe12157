//! Notes for closed or merged units, and with safeguards votes for the test line. They are recorded and get a receipt, but count nowhere.

use caucus::{Refusal, Rules, Unit, UnitId};

use crate::apply_error::ApplyError;
use crate::draft::Draft;
use crate::intake::AuthenticAct;
use crate::outcome::{Effect, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{self, MAX_RIVALS, OtherRecords, RivalRow, RivalStanding};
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
    let records = rows::RIVALS.with_prefix(draft, &OtherRecords::SetAside(unit.clone()))?;
    for signer in &act.signers {
        let own_strays = records.iter().filter(|(_, row)| {
            row.standing == RivalStanding::Stray
                && row.signers.iter().any(|other| other.key == signer.key)
        });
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
    let key = (OtherRecords::SetAside(unit.clone()), leaf.index);
    draft.put(rows::RIVALS, &key, row);
    draft.add_event(unit, UnitEvent::Stray);
    draft.seal_leaf(leaf.index)?;
    Ok(Outcome::Recorded {
        effect: Effect::Stray,
        leaf,
        head: None,
    })
}

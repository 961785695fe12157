//! Notes for closed or merged units, and with safeguards votes for the test line. They are recorded and get a receipt, but count nowhere.

use caucus::{ElectionRules, Unit, UnitId};

use crate::intake::AuthenticAct;
use crate::outcome::{Effect, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{self, OtherRecordRow, RecordStanding};
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;

/// The unit for which a note counts; `None` makes the note a stray. `has_votes`: one of its figures is not zero.
pub(crate) fn unit_unless_stray<T: Tables>(
    tables: &T,
    rules: &ElectionRules,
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

pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    unit: &UnitId,
) -> Result<Outcome, ApplyError> {
    let leaf = txn.append_act(act)?;
    let row = OtherRecordRow::new(leaf.hash, RecordStanding::Stray, &act.signers);
    txn.put_other_record(unit, leaf.index, row);
    txn.add_event(unit, UnitEvent::Stray);
    txn.finish_leaf(leaf.index)?;
    let effect = Effect::Stray;
    let head = None;
    Ok(Outcome::Recorded { effect, leaf, head })
}

//! Notes for closed or merged units. They are recorded and get a receipt, but count nowhere.

use caucus::{Refusal, UnitId};

use crate::draft::Draft;
use crate::intake::Authentic;
use crate::outcome::{Effect, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{self, MAX_RIVALS, OtherRecords, RivalRow, RivalStanding};
use crate::stop::Stop;
use crate::tables::Tables;

/// Limits the strays of one key to as many as it may send rivals.
pub(crate) fn check<T: Tables>(
    draft: &Draft<'_, T>,
    authentic: &Authentic,
    unit: &UnitId,
) -> Result<(), Stop> {
    let before = rows::RIVALS.of(draft, &OtherRecords::SetAside(unit.clone()))?;
    for signer in &authentic.signers {
        let signed = before.iter().filter(|(_, row)| {
            row.standing == RivalStanding::Stray
                && row.signers.iter().any(|other| other.key == signer.key)
        });
        if signed.count() >= MAX_RIVALS {
            return Err(Refusal::TooMany.into());
        }
    }
    Ok(())
}

/// Records a note for a closed or merged unit.
pub(crate) fn record<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    unit: &UnitId,
) -> Result<Outcome, Stop> {
    let leaf = draft.append_note(authentic)?;
    let row = RivalRow {
        hash: leaf.hash,
        standing: RivalStanding::Stray,
        signers: authentic.signers.clone(),
    };
    let key = (OtherRecords::SetAside(unit.clone()), leaf.index);
    draft.put(rows::RIVALS, &key, row);
    draft.did(unit, UnitEvent::Stray);
    draft.seal_leaf(leaf.index)?;
    Ok(Outcome::Recorded {
        effect: Effect::Stray,
        leaf,
        head: None,
    })
}

//! A campaign's claim that a recorded figure is wrong, and the answer to it. Neither changes a figure: only a review
//! does.

use caucus::Refusal;
use receipt::leaf::{Answer, Dispute, Leaf};

use crate::apply_error::ApplyError;
use crate::assess;
use crate::draft::Draft;
use crate::intake::AuthenticAct;
use crate::outcome::{Effect, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{self, DisputeRow};
use crate::tables::Tables;

/// How many disputes one key may have open about one unit.
pub const MAX_DISPUTES: usize = 16;

/// Records a dispute, which is open until it is answered. It stays with its unit when the head changes: the reviewer
/// who answers decides whether the new figures settle the claim.
pub(crate) fn dispute<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    dispute: &Dispute,
) -> Result<Outcome, ApplyError> {
    let unit = &dispute.unit;
    rows::require_head(draft, unit, dispute.of)?;
    let disputes = rows::DISPUTES.with_prefix(draft, unit)?;
    for signer in &act.signers {
        let own_disputes = disputes
            .iter()
            .filter(|(_, row)| row.answer.is_none() && row.signer == signer.key);
        if own_disputes.count() >= MAX_DISPUTES {
            return Err(Refusal::TooMany.into());
        }
    }
    let rules = rows::rules(draft)?.ok_or(Refusal::NoManifest)?;
    let rules = rows::unit_rules(draft, &rules, unit)?;
    if !dispute.cells.iter().all(|claim| rules.has(&claim.cell)) {
        return Err(Refusal::WrongGroups.into());
    }
    let signer = act.signers.first().ok_or(Refusal::UnknownKey)?;

    let leaf = draft.append_note(act)?;
    let row = DisputeRow {
        hash: leaf.hash,
        head_hash: dispute.of,
        signer: signer.key.clone(),
        answer: None,
    };
    draft.put(rows::DISPUTES, &(unit.clone(), leaf.index), row);
    if disputes.iter().all(|(_, row)| row.answer.is_some()) {
        assess::adjust_disputed_count(draft, |count| count.checked_add(1))?;
    }
    draft.add_event(unit, UnitEvent::Disputed);
    draft.finish_act(act, leaf)
}

/// Closes a dispute.
pub(crate) fn answer<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    answer: &Answer,
) -> Result<Outcome, ApplyError> {
    let index = rows::LEAF_HASHES.get(draft, &answer.to)?;
    let index = index.ok_or(Refusal::UnknownTarget)?;
    let dispute_leaf = rows::parsed_leaf(draft, index)?;
    let Leaf::Dispute(dispute) = &*dispute_leaf else {
        return Err(Refusal::UnknownTarget.into());
    };
    let unit = &dispute.unit;
    let key = (unit.clone(), index);
    let row = rows::DISPUTES.get(draft, &key)?;
    let mut row = row.ok_or(Refusal::UnknownTarget)?;
    if row.answer.is_some() {
        return Err(Refusal::Answered.into());
    }

    let leaf = draft.append_note(act)?;
    row.answer = Some((leaf.index, answer.upheld));
    draft.put(rows::DISPUTES, &key, row);
    let disputes = rows::DISPUTES.with_prefix(draft, unit)?;
    if disputes.iter().all(|(_, row)| row.answer.is_some()) {
        assess::adjust_disputed_count(draft, |count| count.checked_sub(1))?;
    }
    draft.add_event(unit, UnitEvent::Answered);
    draft.seal_leaf(leaf.index)?;
    let head = rows::head_of(draft, Some(unit))?;
    let effect = Effect::Applied;
    Ok(Outcome::Recorded { effect, leaf, head })
}

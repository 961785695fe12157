//! A campaign's claim that a recorded figure is wrong, and the answer to it. Neither changes a figure: only a review
//! does.

use caucus::{Refusal, UnitId, Worksheet};
use receipt::leaf::{Answer, Dispute, Leaf, YesNo};
use tlog::LeafIndex;

use crate::assess;
use crate::intake::AuthenticAct;
use crate::outcome::{Effect, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{self, DisputeRow};
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;

/// How many disputes one key may have open about one unit.
pub const MAX_DISPUTES: usize = 16;

/// Records a dispute, which is open until it is answered. It stays with its unit when the head changes: the reviewer
/// who answers decides whether the new figures settle the claim.
pub(crate) fn dispute<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    dispute: &Dispute,
) -> Result<Outcome, ApplyError> {
    let unit = &dispute.unit;
    let head_hash = dispute.of;
    rows::require_head(txn, unit, head_hash)?;
    let disputes = rows::DISPUTES.with_prefix(txn, unit)?;
    for signer in &act.signers {
        let own_disputes = disputes
            .iter()
            .filter(|(_, row)| row.answer.is_none() && row.signer == signer.key);
        if own_disputes.count() >= MAX_DISPUTES {
            return Err(Refusal::TooManyRecords.into());
        }
    }
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let rules = rows::unit_rules(txn, &rules, unit)?;
    if !dispute.cells.iter().all(|it| rules.has_cell(&it.cell)) {
        return Err(Refusal::WrongGroups.into());
    }
    let signer = act.signers.first().ok_or(Refusal::UnknownKey)?;

    let leaf = txn.append_act(act)?;
    let row = DisputeRow {
        hash: leaf.hash,
        head_hash,
        signer: signer.key.clone(),
        answer: None,
    };
    txn.put(rows::DISPUTES, &(unit.clone(), leaf.index), row);
    if disputes.iter().all(|(_, row)| row.answer.is_some()) {
        assess::adjust_disputed_count(txn, |count| count.checked_add(1))?;
    }
    txn.add_event(unit, UnitEvent::Disputed);
    txn.finish_act(act, leaf)
}

/// Closes a dispute.
pub(crate) fn answer<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    answer: &Answer,
) -> Result<Outcome, ApplyError> {
    let dispute_hash = &answer.to;
    let index = rows::LEAF_BY_HASH.get(txn, dispute_hash)?;
    let index = index.ok_or(Refusal::UnknownTarget)?;
    let dispute_leaf = rows::parsed_leaf(txn, index)?;
    let Leaf::Dispute(dispute) = &*dispute_leaf else {
        return Err(Refusal::UnknownTarget.into());
    };
    let unit = &dispute.unit;
    let key = (unit.clone(), index);
    let row = rows::DISPUTES.get(txn, &key)?;
    let row = row.ok_or(Refusal::UnknownTarget)?;
    if row.answer.is_some() {
        return Err(Refusal::AlreadyAnswered.into());
    }

    let leaf = txn.append_act(act)?;
    close(txn, &key, row, (leaf.index, answer.upheld))?;
    txn.finish_leaf(leaf.index)?;
    let head = rows::head_of(txn, Some(unit))?;
    let effect = Effect::Applied;
    Ok(Outcome::Recorded { effect, leaf, head })
}

/// Upholds each open dispute whose claims are all among the figures that the leaf `decision` makes current.
pub(crate) fn uphold_claims_of<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &UnitId,
    figures: &Worksheet,
    decision: LeafIndex,
) -> Result<(), Fault> {
    for (index, row) in rows::DISPUTES.with_prefix(txn, unit)? {
        if row.answer.is_none()
            && let Leaf::Dispute(dispute) = &*rows::parsed_leaf(txn, index)?
            && (dispute.cells.iter()).all(|it| figures.get(&it.cell) == Some(&it.claimed))
        {
            close(txn, &(unit.clone(), index), row, (decision, YesNo::Yes))?;
        }
    }
    Ok(())
}

fn close<T: Tables>(
    txn: &mut Transaction<'_, T>,
    key: &(UnitId, LeafIndex),
    mut row: DisputeRow,
    answer: (LeafIndex, YesNo),
) -> Result<(), Fault> {
    row.answer = Some(answer);
    txn.put(rows::DISPUTES, key, row);
    let (unit, _) = key;
    let disputes = rows::DISPUTES.with_prefix(txn, unit)?;
    if disputes.iter().all(|(_, row)| row.answer.is_some()) {
        assess::adjust_disputed_count(txn, |count| count.checked_sub(1))?;
    }
    txn.add_event(unit, UnitEvent::Answered);
    Ok(())
}

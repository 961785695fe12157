//! Reviewers' decisions about a unit's head, and the voiding of a head.
//!
//! Accepting settles the named codes for that head only. If a later leaf raises one of them, it is open again. Taking
//! makes another record's figures the head. A question stays open until a reviewer settles it or the head changes. A
//! hold stays open until a reviewer settles it.

use alloc::vec::Vec;

use caucus::{FindingCode, Refusal, Unit, UnitId, Worksheet};
use receipt::leaf::{Decision, Leaf, Review, Void};
use tlog::{LeafHash, LeafIndex};

use crate::head_change::HeadChange;
use crate::intake::AuthenticAct;
use crate::outcome::{LeafRef, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{
    self, HeadOrigin, HeadRow, OtherRecordRow, RecordSet, RecordStanding, Signer, StatusRow,
};
use crate::tables::{ApplyError, Table, Tables, corrupt};
use crate::transaction::Transaction;
use crate::{assess, second_entry, submit};

pub(crate) fn review<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    review: &Review,
) -> Result<Outcome, ApplyError> {
    let (unit, mut status, head) = rows::require_head(txn, &review.unit, review.of)?;
    let settled_codes = match &review.decision {
        Decision::Take(leaf) => return take_record(txn, act, &unit, status, &head, leaf),
        Decision::Accept => named_codes(review, &status).ok_or(Refusal::FindingNotOpen)?,
        Decision::Ask | Decision::Hold => Vec::new(),
    };
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;

    let leaf = txn.append_act(act)?;
    if review.decision == Decision::Ask {
        status.question_leaf = Some(leaf.index);
        txn.add_event(&unit.id, UnitEvent::Asked);
    } else if review.decision == Decision::Hold {
        status.review_hold_leaf = Some(leaf.index);
        txn.add_event(&unit.id, UnitEvent::HeldByReview);
    } else {
        for code in settled_codes {
            status.settle(code, leaf.index);
        }
        txn.add_event(&unit.id, UnitEvent::Accepted);
    }
    assess::update_unit(txn, &unit, &rules, status, None)?;
    txn.finish_act(act, leaf)
}

/// The codes that a review names. `None` unless there is one, and each of them is open.
fn named_codes(review: &Review, status: &StatusRow) -> Option<Vec<FindingCode>> {
    let open_code = |name| FindingCode::parse(name).filter(|it| status.review_codes.contains(it));
    let codes = review.findings.iter().map(|name| open_code(name.as_str()));
    let codes: Vec<FindingCode> = codes.collect::<Option<_>>()?;
    (!codes.is_empty()).then_some(codes)
}

/// Makes the figures of another record the head.
fn take_record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    unit: &Unit,
    old_status: StatusRow,
    head: &HeadRow,
    leaf_hash: &LeafHash,
) -> Result<Outcome, ApplyError> {
    let taken_record = find_takable(txn, unit, leaf_hash)?.ok_or(Refusal::NotTakable)?;
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;

    let leaf = txn.append_act(act)?;
    let mut signers = taken_record.signers;
    signers.extend(act.signers.iter().cloned());
    let change = HeadChange {
        unit,
        rules: &rules,
        old_status,
        head: Some(HeadRow {
            leaf: leaf.to_head(head.leaf.seq.saturating_add(1)),
            figures_leaf: taken_record.index,
            origin: HeadOrigin::TakenByReview,
            signers,
        }),
        figures: Some(&taken_record.worksheet),
        leaf: leaf.index,
    };
    txn.add_event(&unit.id, UnitEvent::Taken);
    change.apply(txn)?;
    txn.finish_act(act, leaf)
}

/// A record whose figures may become the head.
struct TakenRecord {
    index: LeafIndex,
    worksheet: Worksheet,
    signers: Vec<Signer>,
}

/// A rival of the unit, or a signer's newest attestation of it that states every cell.
fn find_takable<T: Tables>(
    txn: &Transaction<'_, T>,
    unit: &Unit,
    leaf: &LeafHash,
) -> Result<Option<TakenRecord>, ApplyError> {
    let Some(index) = rows::LEAF_BY_HASH.get(txn, leaf)? else {
        return Ok(None);
    };
    if let Some(rival) =
        rows::OTHER_RECORDS.get(txn, &(RecordSet::Rivals(unit.id.clone()), index))?
    {
        return Ok(Some(TakenRecord {
            index,
            worksheet: rows::leaf_figures(txn, index)?,
            signers: rival.signers,
        }));
    }
    let attests = rows::attests(txn, &unit.id)?;
    let Some((signer, _)) = attests.into_iter().find(|(_, it)| *it == index) else {
        return Ok(None);
    };
    let content = rows::parsed_leaf(txn, index)?;
    let Leaf::Attest(attest) = &*content else {
        return Ok(None);
    };
    Ok(attest.figures.as_worksheet().map(|worksheet| TakenRecord {
        index,
        worksheet,
        signers: alloc::vec![signer],
    }))
}

/// Voids a unit's head, which was reported for the wrong precinct. The record stays in the log. The oldest rival from
/// other signers becomes the head. Without one the unit has no report.
///
/// Predecessors that the old head's chain names stay awaited: a late predecessor of a voided record must not become the
/// unit's head either. Recanvasses and recounts stay as they are.
pub(crate) fn void<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    void: &Void,
) -> Result<Outcome, ApplyError> {
    let (unit, old_status, old_head) = rows::require_head(txn, &void.unit, void.of)?;
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let mut rivals = rows::rivals(txn, &unit.id)?.into_iter();
    let next_head = rivals
        .find(|(_, rival)| second_entry::have_no_common_signer(&old_head.signers, &rival.signers));

    let leaf = txn.append_act(act)?;
    let row = OtherRecordRow::new(void.of, RecordStanding::Voided, &old_head.signers);
    txn.put_other_record(&unit.id, old_head.leaf.index, row);
    txn.add_event(&unit.id, UnitEvent::Voided);
    let head = match next_head {
        None => None,
        Some((index, rival)) => {
            let key = (RecordSet::Rivals(unit.id.clone()), index);
            txn.delete(rows::OTHER_RECORDS, &key);
            txn.add_event(&unit.id, UnitEvent::Promoted);
            Some(promote(txn, &unit.id, index, rival)?)
        }
    };
    let change = HeadChange {
        unit: &unit,
        rules: &rules,
        old_status,
        head,
        figures: None,
        leaf: leaf.index,
    };
    change.apply(txn)?;
    txn.finish_act(act, leaf)
}

/// Turns a rival into a head, with its own leaf and `seq`.
fn promote<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &UnitId,
    index: LeafIndex,
    rival: OtherRecordRow,
) -> Result<HeadRow, ApplyError> {
    let content = rows::parsed_leaf(txn, index)?;
    let Leaf::Submission(submission) = &*content else {
        return Err(corrupt(Table::OtherRecord, "a rival is not a submission").into());
    };
    submit::link_predecessors(txn, unit, submission)?;
    Ok(HeadRow {
        leaf: LeafRef::new(index, rival.hash).to_head(submission.seq),
        figures_leaf: index,
        origin: HeadOrigin::Submitted,
        signers: rival.signers,
    })
}

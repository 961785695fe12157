//! Barriers: leaves after which an earlier signature is worth nothing, even if the state returns to what its signer saw.
//!
//! ```text
//! a review, answer, count, void,   ends with a certification
//! correction, roster change
//! or amendment
//! a publication                    ends with a hold of any scope, also once that is lifted
//! a certification                  ends with both, and with every leaf that can change what its first signer has read
//! ```
//! Nothing ends a hold or a revocation, because the emergency stops must always work. Nothing ends a ruling, because
//! it repeats its question.

use caucus::Standing;
use receipt::Leaf;
use receipt::leaf::Channel;
use tlog::LeafIndex;

use crate::certification;
use crate::rows::{self, UnitChange};
use crate::tables::{Fault, Tables};

pub(crate) fn newest_for<T: Tables>(tables: &T, act: &Leaf) -> Result<Option<LeafIndex>, Fault> {
    let certification = || Ok(certification::newest(tables)?.map(|(leaf, ..)| leaf));
    match act {
        Leaf::Review(_)
        | Leaf::Answer(_)
        | Leaf::Recanvass(_)
        | Leaf::Recount(_)
        | Leaf::CellCorrection(_)
        | Leaf::Void(_)
        | Leaf::Roster(_)
        | Leaf::Amend(_) => certification(),
        Leaf::Publish(_) => newest_hold(tables),
        Leaf::Close(close) => match close.certified_totals() {
            Some(totals) => certification_barrier(tables, totals.index),
            None => Ok(None),
        },
        Leaf::Hold(_)
        | Leaf::Revoke(_)
        | Leaf::Manifest(_)
        | Leaf::Activate(_)
        | Leaf::Submission(_)
        | Leaf::Attest(_)
        | Leaf::Dispute(_)
        | Leaf::Enrol(_)
        | Leaf::Vouchers(_)
        | Leaf::Ruling(_)
        | Leaf::Totals(_) => Ok(None),
    }
}

/// A gate has only its newest act, so the trails of the gates are searched.
fn newest_hold<T: Tables>(tables: &T) -> Result<Option<LeafIndex>, Fault> {
    let mut newest = None;
    for (scope, _) in rows::GATES.all(tables)? {
        for index in rows::trail(tables, &scope)? {
            if Some(index) > newest && matches!(*rows::parsed_leaf(tables, index)?, Leaf::Hold(_)) {
                newest = Some(index);
            }
        }
    }
    Ok(newest)
}

/// The newest barrier for a certification. Its signers have seen all leaves up to the totals that they name.
fn certification_barrier<T: Tables>(
    tables: &T,
    totals: LeafIndex,
) -> Result<Option<LeafIndex>, Fault> {
    let end = rows::next_index(tables)?.get();
    for index in (totals.get()..end).rev().map(LeafIndex::new) {
        let changes = rows::UNIT_CHANGES.get(tables, &index)?.unwrap_or_default();
        if changes.iter().any(enters_or_leaves_review)
            || ends_certification(&*rows::parsed_leaf(tables, index)?)
        {
            return Ok(Some(index));
        }
    }
    Ok(None)
}

fn enters_or_leaves_review(change: &UnitChange) -> bool {
    (change.before.standing == Standing::UnderReview)
        != (change.after.standing == Standing::UnderReview)
}

/// Other changes of figures, names and the roster make the totals outdated.
fn ends_certification(leaf: &Leaf) -> bool {
    let is_paper = |channel| matches!(channel, Channel::Paper | Channel::Photo);
    matches!(leaf, Leaf::Close(close) if close.certified_totals().is_some())
        || matches!(leaf, Leaf::Attest(entry) if is_paper(entry.channel))
        || matches!(leaf, Leaf::Submission(report) if report.channel.is_some_and(is_paper))
        || matches!(
            leaf,
            Leaf::Hold(_)
                | Leaf::Revoke(_)
                | Leaf::Review(_)
                | Leaf::Void(_)
                | Leaf::Recanvass(_)
                | Leaf::Recount(_)
                | Leaf::CellCorrection(_)
                | Leaf::Ruling(_)
        )
}

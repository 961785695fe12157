//! Figures that two reviewers take by telephone from a chair who has no card and no code. They count until any other
//! report comes, and nothing confirms them. Reviewers who change them prove no more, unless they have the paper.

use alloc::vec::Vec;

use caucus::{Refusal, UnitId};
use receipt::Leaf;
use receipt::leaf::{Channel, Figures, Submission};

use crate::outcome::Head;
use crate::rows::{self, HeadOrigin, NamedRow, StatusRow};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Table, Tables};
use crate::transaction::Transaction;

/// The units in which a report has replaced such figures by others, in the order in which that happened.
pub(crate) const REPLACED_CALL_UNITS: NamedRow<Vec<UnitId>> =
    NamedRow::new(Table::Meta, "replaced-calls");

/// Whether figures count for a unit that are more than a call without a code.
pub(crate) fn has_proper_report<T: Tables>(tables: &T, status: &StatusRow) -> Result<bool, Fault> {
    let Some(head) = &status.head else {
        return Ok(false);
    };
    Ok(
        head.origin != HeadOrigin::ChangedCodelessCall
            && !is_call_without_code(tables, &head.leaf)?,
    )
}

pub(crate) fn is_call_without_code<T: Tables>(tables: &T, report: &Head) -> Result<bool, Fault> {
    Ok(RuleLevel::CALLS_WITHOUT_CODE.is_in_rule_file(tables)?
        && matches!(&*rows::parsed_leaf(tables, report.index)?, Leaf::Submission(it) if it.is_call_without_code()))
}

/// Refuses a call if a proper report counts, or another call than its signers have seen.
pub(crate) fn refuse_if_stale<T: Tables>(
    tables: &T,
    call: &Submission,
    status: &StatusRow,
) -> Result<(), ApplyError> {
    let follows_head = status
        .head()
        .is_none_or(|head| call.supersedes == Some(head.hash));
    if has_proper_report(tables, status)?
        || !follows_head && RuleLevel::MORE_ACTS_GO_STALE.is_active(tables)?
    {
        return Err(Refusal::Stale.into());
    }
    Ok(())
}

/// Whether a unit's figures are still those of a call after a correction or recanvass with these `figures`.
pub(crate) fn remains_call<T: Tables>(
    tables: &T,
    unit: &UnitId,
    status: &StatusRow,
    figures: &Figures,
) -> Result<bool, Fault> {
    if status.head.is_none() || has_proper_report(tables, status)? || !figures.evidence.is_empty() {
        return Ok(false);
    }
    for (_, index) in rows::attests(tables, unit)? {
        if matches!(&*rows::parsed_leaf(tables, index)?, Leaf::Attest(it) if it.channel == Channel::Paper)
        {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Keeps for the desks that a report with other figures replaces those of a call.
pub(crate) fn record_replacement<T: Tables>(
    txn: &mut Transaction<'_, T>,
    report: &Submission,
    status: &StatusRow,
) -> Result<(), Fault> {
    if let Some(call) = &status.head
        && !report.is_call_without_code()
        && RuleLevel::CALLS_NEED_PAPER.is_in_rule_file(txn)?
        && rows::head_figures(txn, call)?.cells() != report.figures.worksheet.cells()
    {
        let mut units = REPLACED_CALL_UNITS.get(txn)?.unwrap_or_default();
        units.retain(|unit| *unit != report.unit);
        units.push(report.unit.clone());
        txn.set(REPLACED_CALL_UNITS, units);
    }
    Ok(())
}

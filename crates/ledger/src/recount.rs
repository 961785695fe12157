//! Recanvasses and recounts. Their figures are columns of their own beside the reported ones. If the count is
//! adopted, its figures become the head.
//!
//! The party counts again after the night. So such a count is never late and needs no earlier report, and a chair's
//! report that arrives after it is a rival.

use caucus::Refusal;
use receipt::leaf::{NewCount, YesNo};

use crate::head_change::HeadChange;
use crate::intake::AuthenticAct;
use crate::outcome::Outcome;
use crate::rows::history::UnitEvent;
use crate::rows::{self, HeadOrigin, HeadRow, RecountKind, RecountRow};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Tables};
use crate::transaction::Transaction;
use crate::{call_without_code, stray_notes};

/// Records a recanvass or recount. The unit needs no head: a unit without a report gets its head here if the count is
/// adopted.
pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    count: &NewCount,
    kind: RecountKind,
) -> Result<Outcome, ApplyError> {
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let has_votes = !count.figures.worksheet.is_zero();
    let unit = stray_notes::unit_unless_stray(txn, &rules, &count.unit, has_votes)?;
    if unit.is_none() {
        act.check_rival_limit(&rows::strays(txn, &count.unit)?)?;
    }
    let unit_rules = rows::unit_rules(txn, &rules, &count.unit)?;
    if !count.figures.worksheet.lists_cells_of(unit_rules) {
        return Err(Refusal::WrongGroups.into());
    }
    let Some(unit) = unit else {
        return stray_notes::record(txn, act, &count.unit);
    };
    let old_status = rows::status(txn, &unit.id)?;

    let leaf = txn.append_act(act)?;
    let row = RecountRow {
        hash: leaf.hash,
        kind,
        adopted: count.adopt,
    };
    txn.put(rows::RECOUNTS, &(unit.id.clone(), leaf.index), row);
    let event = match kind {
        RecountKind::Recanvass => UnitEvent::Recanvassed,
        RecountKind::Recount => UnitEvent::Recounted,
    };
    txn.add_event(&unit.id, event);
    if count.adopt == YesNo::Yes {
        let old_seq = old_status.head().map_or(0, |head| head.seq);
        let stays_call = kind == RecountKind::Recanvass
            && RuleLevel::CALLS_NEED_PAPER.is_in_rule_file(txn)?
            && call_without_code::remains_call(txn, &unit.id, &old_status, &count.figures)?;
        txn.add_event(&unit.id, UnitEvent::Adopted);
        let change = HeadChange {
            unit: &unit,
            rules: &rules,
            old_status,
            head: Some(HeadRow {
                leaf: leaf.to_head(old_seq.saturating_add(1)),
                figures_leaf: leaf.index,
                origin: if stays_call {
                    HeadOrigin::ChangedCodelessCall
                } else {
                    HeadOrigin::AdoptedRecount
                },
                signers: act.signers.clone(),
            }),
            figures: Some(&count.figures.worksheet),
            leaf: leaf.index,
        };
        change.apply(txn)?;
    }
    txn.finish_act(act, leaf)
}

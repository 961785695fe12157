//! The authority's amendments: corrected names at any time, added groups while no precinct has a report, and
//! another district for a precinct without one.
//!
//! An amendment replaces the rule file in force. Manifests keep naming the first one, so versions that were signed
//! earlier still apply.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use caucus::{Edit, EditSubject, ElectionRules, Refusal, Roster, Unit, UnitId};
use receipt::leaf::{Amend, Leaf, LeafKind, Scope};

use crate::added_groups::is_canary_report;
use crate::assess::sums::{self, CountedHead};
use crate::codec::RawBytes;
use crate::examined::ExaminedNote;
use crate::intake::{self, Admission, AuthenticAct};
use crate::outcome::Outcome;
use crate::publish_gates::release_of;
use crate::roster::{adjust_unit_count, bad_amendment};
use crate::rows::{self, GateRow};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::view::View;

/// Applies all edits of an amendment. It writes nothing before its last refusal.
pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    amend: &Amend,
) -> Result<Outcome, ApplyError> {
    let mut amendments = rows::AMENDMENTS.get(txn)?.unwrap_or_default();
    if amendments.len() >= Amend::MAX_LEAVES {
        let what = format!("an election has at most {} amendments", Amend::MAX_LEAVES);
        return Err(bad_amendment(what));
    }
    let view = View::new(&*txn);
    let old_rules = view.rules()?.ok_or(Refusal::NoManifest)?;
    let mut roster = view.roster()?.ok_or(Refusal::NoManifest)?;
    let mut rules = old_rules.clone();
    let mut edits = view.edits()?;
    let mut old_texts = Vec::new();
    for edit in &amend.edits {
        let applied_edit = edit.apply(&mut rules, &mut roster, &edits);
        let applied_edit = applied_edit.map_err(bad_amendment)?;
        old_texts.push(applied_edit.replaced_text.clone());
        edits.push(applied_edit);
    }
    let mut new_gates = Vec::new();
    for edit in &amend.edits {
        let EditSubject::District(id) = edit.subject() else {
            continue;
        };
        new_gates.extend(gate_after_move(txn, id, &roster)?);
        if rows::FIRST_CLOSE.get(txn)?.is_some() {
            return Err(bad_amendment(
                "the night is closed, so no precinct can move",
            ));
        }
        if rows::status(txn, id)?.head.is_some() {
            return Err(bad_amendment(format!(
                "precinct `{id}` has reported, so it cannot move; void its report first with `tally void`"
            )));
        }
    }
    if rules.groups().len() != old_rules.groups().len() {
        widen_sums(txn, &roster, &old_rules, &rules)?;
    }

    let leaf = txn.append_act(act)?;
    let file = rules.to_string().into_bytes();
    let hash = tlog::sha256(&file);
    txn.put(rows::FILES, &hash, RawBytes(file));
    txn.set(rows::RULES_HASH, hash);
    for edit in &amend.edits {
        write_edited_rows(txn, &roster, edit)?;
    }
    for (scope, row) in new_gates {
        txn.put(rows::GATES, &scope, row);
    }
    amendments.push((leaf.index, old_texts));
    txn.set(rows::AMENDMENTS, amendments);
    txn.finish_act(act, leaf)
}

/// The gate that a moved precinct takes along into a new section. In an older election each section has its own acts,
/// so a move that would show or hide the precinct is refused.
fn gate_after_move<T: Tables>(
    tables: &T,
    id: &UnitId,
    roster: &Roster,
) -> Result<Option<(Scope, GateRow)>, ApplyError> {
    let (Some(before), Some(after)) = (rows::UNITS.get(tables, id)?, roster.unit(id)) else {
        return Ok(None);
    };
    let scope = |unit: &Unit| unit.section().cloned().map(Scope::County);
    if RuleLevel::WHOLE_COUNTIES.is_in_rule_file(tables)? {
        let gate = scope(&before)
            .map(|it| rows::GATES.get(tables, &it))
            .transpose()?;
        return Ok(scope(after).zip(gate.flatten()));
    }
    if RuleLevel::WHOLE_COUNTIES.is_active(tables)?
        && release_of(tables, &before)? != release_of(tables, after)?
    {
        return Err(bad_amendment(format!(
            "the move would change whether `{id}` is published; first publish or hold that precinct by its name"
        )));
    }
    Ok(None)
}

/// Records the amendments among the files of a recovering manifest, directly after it. A report between the two could
/// keep a lost candidate from being added again. An amendment that is refused changes nothing.
pub(crate) fn restore<T: Tables>(
    txn: &mut Transaction<'_, T>,
    files: &[Vec<u8>],
) -> Result<(), Fault> {
    for file in files
        .iter()
        .filter(|file| LeafKind::Amend.is_heading_of(file))
    {
        let examined_note = ExaminedNote::from_cache(&*txn, file);
        if let Admission::Authentic(act) = intake::admit(&*txn, examined_note)?
            && let Leaf::Amend(amend) = &*act.leaf
            && let Err(ApplyError::Fault(fault)) =
                intake::check_id_unused(txn, &act).and_then(|()| record(txn, &act, amend))
        {
            return Err(fault);
        }
    }
    Ok(())
}

/// Writes the rows of the county or unit that an edit has changed.
fn write_edited_rows<T: Tables>(
    txn: &mut Transaction<'_, T>,
    roster: &Roster,
    edit: &Edit,
) -> Result<(), Fault> {
    if let EditSubject::County(id) = edit.subject()
        && let Some(county) = roster.section(id)
    {
        txn.put(rows::COUNTIES, id, county.clone());
    }
    if let EditSubject::Unit(id) | EditSubject::District(id) = edit.subject()
        && let Some(unit) = roster.unit(id)
    {
        if let Some(before) = rows::UNITS
            .get(txn, id)?
            .filter(|it| it.section() != unit.section())
        {
            for county in [&before, unit]
                .into_iter()
                .filter_map(|it| roster.section(it.section()?))
            {
                txn.put(rows::COUNTIES, &county.id, county.clone());
            }
            adjust_unit_count(txn, &before, |count| count.checked_sub(1))?;
            adjust_unit_count(txn, unit, |count| count.checked_add(1))?;
        }
        txn.put(rows::UNITS, id, unit.clone());
    }
    Ok(())
}

/// Makes room for added groups in the sums, which have their rows by position. Refuses unless the night is open and
/// only canaries have a current report.
fn widen_sums<T: Tables>(
    txn: &mut Transaction<'_, T>,
    roster: &Roster,
    old_rules: &ElectionRules,
    rules: &ElectionRules,
) -> Result<(), ApplyError> {
    if rows::FIRST_CLOSE.get(txn)?.is_some() {
        let what = "the night is closed, so no candidate can be added";
        return Err(bad_amendment(what));
    }
    let mut canaries = Vec::new();
    for (id, status) in rows::STATUSES.all(txn)? {
        if let Some((head, unit)) = status.head.as_ref().zip(roster.unit(&id)) {
            let worksheet = rows::head_figures(txn, head)?;
            if !is_canary_report(txn, unit, &worksheet)? {
                return Err(bad_amendment(format!(
                    "precinct `{id}` has reported, so no candidate can be added; if that was a trial, void it first with `tally void`"
                )));
            }
            canaries.push((unit, worksheet, status.standing()));
        }
    }
    let heads = canaries.iter();
    let heads = heads.map(|(unit, figures, standing)| CountedHead::new(unit, figures, *standing));
    for head in heads.clone() {
        sums::replace_unit(txn, old_rules, Some(head), None)?;
    }
    for head in heads {
        sums::replace_unit(txn, rules, None, Some(head))?;
    }
    Ok(())
}

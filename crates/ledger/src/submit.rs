//! A unit's report: first, correction, rival, or a predecessor that arrived late.
//!
//! Wrong arithmetic, a late arrival or an unexpected place in the chain are no reasons to refuse an authentic report.
//! They only decide how it is recorded.

use caucus::{ElectionRules, Refusal, Standing, Unit, UnitId};
use receipt::leaf::{Channel, Leaf, Submission};
use tlog::{Hash, LeafHash};

use crate::call_without_code::{self, has_proper_report};
use crate::head_change::HeadChange;
use crate::intake::AuthenticAct;
use crate::outcome::{Effect, LeafRef, Outcome};
use crate::rows::history::UnitEvent;
use crate::rows::{
    self, HeadOrigin, HeadRow, OtherRecordRow, RecordSet, RecordStanding, Release, Signer,
    StatusRow, VoucherRow,
};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{
    added_groups, assess, certification, keys, publish_gates, repeat, stray_notes, trials,
};

/// How a report relates to the unit's head when it arrives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ChainPosition {
    /// The first of its unit, not counting calls without a code.
    First,
    /// It names the head as its predecessor and has the next `seq`.
    Extends,
    /// The head's own chain names it.
    Superseded,
    /// It [repeats](repeat) a report of its chair, with this effect.
    Repeats(Effect),
    /// None of these, or [`next_report_needs_review`]: it waits for reviewers.
    Rival,
}

pub(crate) fn record<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    submission: &Submission,
) -> Result<Outcome, ApplyError> {
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let worksheet = &submission.figures.worksheet;
    let has_votes = !worksheet.is_zero();
    let unit = stray_notes::unit_unless_stray(txn, &rules, &submission.unit, has_votes)?;
    let status = rows::status(txn, &submission.unit)?;
    let position_in = |unit| classify(txn, &act.signers, act.leaf_hash, submission, unit, &status);
    let position = unit.as_ref().map(position_in).transpose()?;

    let voucher = check_voucher(txn, submission)?;
    if submission.is_call_without_code() {
        call_without_code::refuse_if_stale(txn, submission, &status)?;
    }
    if position == Some(ChainPosition::Rival) {
        act.check_rival_limit(&rows::rivals(txn, &submission.unit)?)?;
    } else if position.is_none() {
        act.check_rival_limit(&rows::strays(txn, &submission.unit)?)?;
    }
    added_groups::check_cells(txn, &rules, &submission.unit, worksheet)?;
    if matches!(submission.channel, Some(Channel::Paper | Channel::Photo))
        && submission.figures.evidence.is_empty()
    {
        return Err(Refusal::EvidenceMissing.into());
    }
    let Some((unit, position)) = unit.zip(position) else {
        return stray_notes::record(txn, act, &submission.unit);
    };

    let is_trial = trials::is_trial(txn, &unit, &submission.header)?;
    let leaf = if is_trial {
        trials::record(txn, act, &unit.id)?
    } else {
        txn.append_act(act)?
    };
    // A trial uses its code up too, because the log shows it.
    if let Some(voucher) = voucher {
        let key = (unit.id.clone(), voucher);
        txn.put(rows::VOUCHERS, &key, VoucherRow::Used(leaf.index));
    }
    if is_trial {
        return trials::finish(txn, leaf);
    }
    let report = Report {
        unit: &unit,
        rules: &rules,
        submission,
        signers: &act.signers,
        leaf,
    };
    let outcome = report.record_at_position(txn, status, position)?;
    txn.finish_leaf(leaf.index)?;
    Ok(outcome)
}

fn classify<T: Tables>(
    txn: &Transaction<'_, T>,
    signers: &[Signer],
    hash: LeafHash,
    submission: &Submission,
    unit: &Unit,
    status: &StatusRow,
) -> Result<ChainPosition, Fault> {
    if rows::AWAITED_LEAVES.has(txn, &(submission.unit.clone(), hash))? {
        return Ok(ChainPosition::Superseded);
    }
    let position = position_in_chain(txn, signers, submission, unit, status)?;
    let (Some(head), ChainPosition::Rival) = (&status.head, position) else {
        return Ok(position);
    };
    let effect = repeat::effect_of(txn, submission, signers, head)?;
    Ok(effect.map_or(position, ChainPosition::Repeats))
}

fn position_in_chain<T: Tables>(
    txn: &Transaction<'_, T>,
    signers: &[Signer],
    submission: &Submission,
    unit: &Unit,
    status: &StatusRow,
) -> Result<ChainPosition, Fault> {
    for signer in signers {
        if keys::is_suspended(txn, &submission.unit, signer)? {
            return Ok(ChainPosition::Rival);
        }
    }
    if next_report_needs_review(txn, unit, status)? {
        return Ok(ChainPosition::Rival);
    }
    let has_report = has_proper_report(txn, status)?;
    let Some(head) = status.head.as_ref().filter(|_| has_report) else {
        return Ok(ChainPosition::First);
    };
    let names_head = match &submission.supersedes {
        Some(hash) => {
            *hash == head.leaf.hash || repeat::is_repeat_of_head(txn, submission, hash, head)?
        }
        None => false,
    };
    Ok(
        if names_head && head.leaf.seq.checked_add(1) == Some(submission.seq) {
            ChainPosition::Extends
        } else {
            ChainPosition::Rival
        },
    )
}

/// A chair alone cannot replace figures that come from a review, recanvass or recount, or that are both verified and
/// released. With safeguards she cannot replace figures that a second person has agreed with, also after a rival or
/// a replaced entry, and after a certification she changes no figure at all.
pub(crate) fn next_report_needs_review<T: Tables>(
    tables: &T,
    unit: &Unit,
    status: &StatusRow,
) -> Result<bool, Fault> {
    if rows::has_safeguards(tables)? && !rows::is_test_line(tables, unit)? {
        let is_confirmed = !status.confirmations.is_empty() || status.acceptance_leaf.is_some();
        let is_guarded = is_confirmed
            || was_confirmed(tables, &unit.id, status)?
            || certification::newest(tables)?.is_some();
        if is_guarded {
            return Ok(true);
        }
    }
    let Some(row) = &status.head else {
        return Ok(false);
    };
    Ok(!matches!(
        row.origin,
        HeadOrigin::Submitted | HeadOrigin::ChangedCodelessCall
    ) || status.standing() == Standing::Confirmed
        && publish_gates::release_of(tables, unit)? == Release::Released)
}

/// Whether the current report was confirmed once. The secretary may have replaced her entry since, by mistake.
fn was_confirmed<T: Tables>(tables: &T, unit: &UnitId, status: &StatusRow) -> Result<bool, Fault> {
    let Some(head) = status.head() else {
        return Ok(false);
    };
    for leaf in rows::unit_trail(tables, unit)? {
        if leaf >= head.index && rows::is_confirmed_after(tables, unit, leaf)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The hash of the voucher that the report uses, if it has one. In older elections every call must have one.
fn check_voucher<T: Tables>(
    txn: &Transaction<'_, T>,
    submission: &Submission,
) -> Result<Option<Hash>, ApplyError> {
    let Some(code) = &submission.voucher else {
        if submission.is_call_without_code()
            && !RuleLevel::CALLS_WITHOUT_CODE.is_in_rule_file(txn)?
        {
            return Err(Refusal::VoucherMissing.into());
        }
        return Ok(None);
    };
    let voucher = code.hash(&submission.unit);
    match rows::VOUCHERS.get(txn, &(submission.unit.clone(), voucher))? {
        None => Err(Refusal::VoucherUnknown.into()),
        Some(VoucherRow::Used(leaf)) => Err(Refusal::VoucherUsed { leaf: leaf.get() }.into()),
        Some(VoucherRow::Unused) => Ok(Some(voucher)),
    }
}

/// A report that is a leaf already, and whose effect on the unit is not applied yet.
#[derive(Debug)]
pub(crate) struct Report<'r> {
    pub(crate) unit: &'r Unit,
    pub(crate) rules: &'r ElectionRules,
    pub(crate) submission: &'r Submission,
    pub(crate) signers: &'r [Signer],
    pub(crate) leaf: LeafRef,
}

impl Report<'_> {
    /// Applies a report that was a trial until now.
    pub(crate) fn apply_trial<T: Tables>(
        &self,
        txn: &mut Transaction<'_, T>,
    ) -> Result<Outcome, ApplyError> {
        let status = rows::status(txn, &self.unit.id)?;
        let position = classify(
            txn,
            self.signers,
            self.leaf.hash,
            self.submission,
            self.unit,
            &status,
        )?;
        self.record_at_position(txn, status, position)
    }

    fn record_at_position<T: Tables>(
        &self,
        txn: &mut Transaction<'_, T>,
        status: StatusRow,
        position: ChainPosition,
    ) -> Result<Outcome, ApplyError> {
        for signer in self.signers {
            keys::record_spare_use(txn, &self.unit.id, signer)?;
        }
        let effect = match position {
            ChainPosition::First | ChainPosition::Extends => {
                return self.become_head(txn, status, position);
            }
            ChainPosition::Superseded => {
                let key = (self.unit.id.clone(), self.leaf.hash);
                txn.delete(rows::AWAITED_LEAVES, &key);
                link_predecessors(txn, &self.unit.id, self.submission)?;
                Effect::Superseded
            }
            ChainPosition::Repeats(effect) => effect,
            ChainPosition::Rival => Effect::Rival,
        };
        self.record_beside_head(txn, status, effect)
    }

    fn become_head<T: Tables>(
        &self,
        txn: &mut Transaction<'_, T>,
        old_status: StatusRow,
        position: ChainPosition,
    ) -> Result<Outcome, ApplyError> {
        let is_first = position == ChainPosition::First;
        let head = self.leaf.to_head(self.submission.seq);
        if is_first {
            link_predecessors(txn, &self.unit.id, self.submission)?;
            call_without_code::record_replacement(txn, self.submission, &old_status)?;
        }
        let leaf = self.leaf;
        // A first report that replaces a call without a code is a correction for the public, but not for its chair.
        let (event, effect) = match (&old_status.head, is_first) {
            (None, _) => (UnitEvent::Reported, Effect::Recorded),
            (Some(_), true) => (UnitEvent::Corrected, Effect::Recorded),
            (Some(_), false) => (UnitEvent::Corrected, Effect::Corrected),
        };
        txn.add_event(&self.unit.id, event);
        let change = HeadChange {
            unit: self.unit,
            rules: self.rules,
            old_status,
            head: Some(HeadRow {
                leaf: head,
                figures_leaf: leaf.index,
                origin: HeadOrigin::Submitted,
                signers: self.signers.to_vec(),
            }),
            figures: Some(&self.submission.figures.worksheet),
            leaf: leaf.index,
        };
        change.apply(txn)?;
        let head = Some(head);
        Ok(Outcome::Recorded { effect, leaf, head })
    }

    /// Records the report beside the head, and recomputes the unit's standing. A chain belongs to a head, so the unit has
    /// one, unless it was voided. Without a head the effect is [`Effect::Rival`].
    fn record_beside_head<T: Tables>(
        &self,
        txn: &mut Transaction<'_, T>,
        status: StatusRow,
        effect: Effect,
    ) -> Result<Outcome, ApplyError> {
        let (standing, event) = if effect == Effect::Rival {
            // `assess` changes this to `Differs` if the figures differ.
            (RecordStanding::Agrees, UnitEvent::Rival)
        } else if effect == Effect::Repeated {
            (RecordStanding::Repeat, UnitEvent::Repeated)
        } else {
            (RecordStanding::Superseded, UnitEvent::Superseded)
        };
        let leaf = self.leaf;
        let row = OtherRecordRow::new(leaf.hash, standing, self.signers);
        txn.put_other_record(&self.unit.id, leaf.index, row);
        txn.add_event(&self.unit.id, event);
        let head = status.head();
        assess::update_unit(txn, self.unit, self.rules, status, None)?;
        let effect = head.map_or(Effect::Rival, |_| effect);
        Ok(Outcome::Recorded { effect, leaf, head })
    }
}

/// Handles the predecessor that a report of a head's chain names. If it was recorded as a rival, it becomes superseded,
/// and so do the predecessors that it names in turn. If it has not arrived, it is awaited.
pub(crate) fn link_predecessors<T: Tables>(
    txn: &mut Transaction<'_, T>,
    unit: &UnitId,
    report: &Submission,
) -> Result<(), Fault> {
    let mut next_hash = report.supersedes;
    while let Some(hash) = next_hash.take() {
        let Some(index) = rows::LEAF_BY_HASH.get(txn, &hash)? else {
            txn.put(rows::AWAITED_LEAVES, &(unit.clone(), hash), ());
            return Ok(());
        };
        let key = (RecordSet::Rivals(unit.clone()), index);
        let Some(mut rival) = rows::OTHER_RECORDS.get(txn, &key)? else {
            return Ok(());
        };
        txn.delete(rows::OTHER_RECORDS, &key);
        rival.standing = RecordStanding::Superseded;
        txn.put_other_record(unit, index, rival);
        if let Leaf::Submission(submission) = &*rows::parsed_leaf(txn, index)? {
            next_hash = submission.supersedes;
        }
    }
    Ok(())
}

//! What a signer would not expect of an act. This is the only place that decides it: commands and desks translate the
//! codes. `open_work.rs` has the warnings about unfinished work.

use caucus::{Basis, FindingCode, Refusal, list_in_words};
use ledger::{Fault, Release, RuleLevel, Tables, View};
use proto::v1::{ActEffect, NightState, Warning};
use proto::warning::Code;
use receipt::Leaf;
use receipt::leaf::{Decision, Gate, PartyRuling, Role, RosterEdit, Scope, TotalsRef, YesNo};
use results::{Moment, OfficialStatus};
use tlog::LeafIndex;

use super::{
    EffectQuery, NodeFacts, PreviewDetails, certified_totals, release_decision, scope_name,
};
use crate::figures::{early_reports, trace};

/// Most acts need two signers of one role.
const PAIRED_ROLES: [Role; 5] = [
    Role::Admin,
    Role::Operator,
    Role::Publisher,
    Role::Registrar,
    Role::Reviewer,
];

/// How far a signer's clock may be ahead of the node's without a warning.
const MAX_CLOCK_LEAD_SECONDS: u64 = 60;

/// An act with its effect, and the warnings found so far.
pub(super) struct WarningList<'w, T> {
    pub(super) tables: &'w T,
    pub(super) node_facts: &'w NodeFacts<'w>,
    pub(super) leaf: &'w Leaf,
    /// The narrower scopes for which the same act is signed.
    pub(super) extra_scopes: &'w [Scope],
    pub(super) effect: &'w ActEffect,
    pub(super) before: &'w NightState,
    pub(super) after: &'w NightState,
    pub(super) details: &'w PreviewDetails,
    pub(super) leaf_at_risk: Option<LeafIndex>,
    pub(super) warnings: Vec<Warning>,
}

/// Whether a signer's key has ended. For a desk: whether only key holders can sign this act, or the next one.
pub(super) fn signer_warning(
    view: &View<'_, impl Tables>,
    act: &Leaf,
    query: &EffectQuery,
) -> Result<Option<Warning>, Fault> {
    for key in &query.signers {
        if view.is_out_of_force(key)? {
            let name = &key.name;
            let text = format!("the key `{name}` was revoked or replaced, so another must sign");
            return Ok(Some(warning(Code::Refused, text)));
        }
    }
    if !query.is_for_cards {
        return Ok(None);
    }
    if view.needs_key_files(act)? {
        let text = "only key holders certify, and only they decide afterwards";
        return Ok(Some(warning(Code::KeyFilesOnly, text)));
    }
    let is_next = matches!(act, Leaf::Close(_)) && view.key_holders_certify()?;
    let text = "two key holders certify afterwards";
    Ok(is_next.then(|| warning(Code::KeyHoldersCertify, text)))
}

impl<T: Tables> WarningList<'_, T> {
    /// The warnings, the gravest first. An act that cannot be signed has only the one that says why, and a recorded
    /// act only those about what stays.
    pub(super) fn finish(mut self) -> Result<Vec<Warning>, Fault> {
        if !self.effect.recorded {
            self.check_refusals(self.details.refusal.as_ref())?;
            if !self.warnings.is_empty() {
                return Ok(self.warnings);
            }
            self.check_times()?;
            self.check_embargo()?;
            self.check_results();
            self.check_contrary_figures()?;
            self.check_records();
            self.check_open_work()?;
            self.check_keys();
        }
        self.check_exceptions();
        self.check_review();
        Ok(self.warnings)
    }

    /// Names the reasons for a review, except those that reviewers give themselves.
    fn check_review(&mut self) {
        let is_from_reviewer = |code: &&FindingCode| {
            matches!(code, FindingCode::QuestionOpen | FindingCode::HeldByReview)
        };
        let reasons = self.details.review_reasons.iter();
        let codes = reasons.filter(|code| !is_from_reviewer(code));
        let codes: Vec<String> = codes.map(ToString::to_string).collect();
        if !codes.is_empty() {
            let list = codes.join(", ");
            let text = format!("the precinct is under review afterwards: {list}");
            self.add_names(Code::UnderReviewFor, codes, text);
        }
    }

    pub(super) const fn view(&self) -> View<'_, T> {
        View::new(self.tables)
    }

    pub(super) fn add(&mut self, code: Code, text: impl Into<String>) {
        self.warnings.push(warning(code, text));
    }

    pub(super) fn add_names(&mut self, code: Code, names: Vec<String>, text: impl Into<String>) {
        let count = super::to_u64(names.len());
        self.warnings.push(Warning {
            count,
            names,
            ..warning(code, text)
        });
    }

    pub(super) const fn ends_embargo(&self) -> bool {
        self.before.embargoed && !self.after.embargoed
    }

    fn check_refusals(&mut self, refusal: Option<&Refusal>) -> Result<(), Fault> {
        let view = View::new(self.tables);
        let checks_overtaking = view.has_safeguards()? || view.leaf_named_by(self.leaf)?.is_some();
        if refusal == Some(&Refusal::Embargoed) {
            self.add(Code::Embargoed, Refusal::Embargoed.to_string());
        } else if refusal == Some(&Refusal::PrivateData) {
            self.add(Code::PrivateData, Refusal::PrivateData.to_string());
        } else if checks_overtaking && let Some(later_leaf) = self.overtaking_leaf()? {
            self.warnings
                .push(self.later_leaf_warning(Code::Overtaken, later_leaf)?);
        } else if self.effect.totals_outdated {
            let text = "the results have changed since the totals in the log";
            self.add(Code::TotalsOutdated, text);
        } else if view.is_dated_before_totals(self.leaf)? {
            let text = "it is dated before the close, so the first signer's clock is behind";
            self.add(Code::Refused, text);
        } else if let Some(refusal) = refusal {
            let code = if matches!(self.leaf, Leaf::Amend(_) | Leaf::Ruling(_)) {
                Code::AmendmentRefused
            } else {
                Code::Refused
            };
            self.add(code, refusal.to_string());
        } else if let Some(totals) = certified_totals(self.leaf)
            && has_test_votes(&view, &totals)?
        {
            let text = "the totals in the log include votes of the test line";
            self.add(Code::TestLineVotes, text);
        } else if let Leaf::Ruling(ruling) = self.leaf
            && !answers_open_question(&view, ruling)?
        {
            let text = "its question is no longer open: the figures have changed, or another ruling has settled it";
            self.add(Code::AmendmentRefused, text);
        }
        Ok(())
    }

    /// The newest leaf that has overtaken the act, or one of those that are signed with it.
    fn overtaking_leaf(&self) -> Result<Option<LeafIndex>, Fault> {
        let mut newest = self.view().overtaking_leaf(self.leaf)?;
        if let Leaf::Publish(gate) = self.leaf {
            for scope in self.extra_scopes.iter().cloned() {
                let act = Leaf::Publish(Gate {
                    scope,
                    ..gate.clone()
                });
                newest = newest.max(self.view().overtaking_leaf(&act)?);
            }
        }
        Ok(newest)
    }

    /// A warning about a leaf that has followed the first signature.
    fn later_leaf_warning(&self, code: Code, index: LeafIndex) -> Result<Warning, Fault> {
        let view = self.view();
        let entry = view.leaf(index)?.unwrap_or_default();
        let later_leaf = Leaf::parse_entry(&entry).ok().map(|(leaf, _)| leaf);
        let unit = later_leaf.as_ref().and_then(Leaf::unit).cloned();
        let roster = view.shared_roster()?;
        let names = Vec::from_iter(unit.map(|id| scope_name(roster.as_deref(), &Scope::Unit(id))));
        let event = match (&later_leaf, names.first()) {
            (_, Some(name)) => format!("{name} got a new record"),
            (Some(Leaf::Publish(_)), _) => "these results were published".to_owned(),
            (Some(Leaf::Close(_)), _) => "the results were certified".to_owned(),
            (Some(Leaf::Ruling(_)), _) => "a ruling of the party was recorded".to_owned(),
            (Some(Leaf::Revoke(_)), _) => "a key was revoked".to_owned(),
            (Some(Leaf::Manifest(_)), _) => "the log was recovered".to_owned(),
            _ => "results were withheld".to_owned(),
        };
        let time =
            (self.node_facts.recorded_at)(index).or(early_reports::claimed_time(&view, index)?);
        let orders_by_leaf = RuleLevel::BARRIERS_IGNORE_TIME.is_in_rule_file(self.tables)?;
        let text = if orders_by_leaf && names.is_empty() && view.leaf_named_by(self.leaf)?.is_none()
        {
            format!("{event}, and this act was made without the nodes, so it may be older")
        } else {
            format!("{event} after this act was made")
        };
        Ok(Warning {
            names,
            time: time.map_or(0, tlog::UnixSeconds::get),
            ..warning(code, text)
        })
    }

    fn check_times(&mut self) -> Result<(), Fault> {
        let view = View::new(self.tables);
        if let Some(later_leaf) = self.leaf_at_risk {
            self.warnings
                .push(self.later_leaf_warning(Code::MayUndo, later_leaf)?);
        }
        let time = self.leaf.header().map_or(0, |it| it.time.get());
        let now = self.node_facts.now.get();
        let is_ahead = time > now.saturating_add(MAX_CLOCK_LEAD_SECONDS);
        let orders_by_time = !RuleLevel::BARRIERS_IGNORE_TIME.is_in_rule_file(self.tables)?;
        if is_ahead
            && orders_by_time
            && matches!(self.leaf, Leaf::Publish(_))
            && view.leaf_named_by(self.leaf)?.is_none()
        {
            let text = "the first signer's clock is ahead, so a hold might not cancel this act";
            self.warnings.push(Warning {
                time,
                ..warning(Code::SignedAhead, text)
            });
        }
        Ok(())
    }

    fn check_embargo(&mut self) -> Result<(), Fault> {
        let view = View::new(self.tables);
        if self.ends_embargo() {
            let text = "This ends the embargo. Every report becomes public, and copies cannot be taken back.";
            self.add_names(Code::EndsEmbargo, self.remaining_exceptions(), text);
        }
        if matches!(self.leaf, Leaf::Publish(_))
            && !self.effect.recorded
            && let Some(planned_time) = view.planned_release_time()?
            && let Some(time) = Moment::of_local(&planned_time).map(Moment::unix_seconds)
            && self.node_facts.now.get() < time
        {
            let text = format!("the release is planned for {planned_time}");
            self.warnings.push(Warning {
                time,
                ..warning(Code::BeforePlannedTime, text)
            });
        }
        let logs_totals = matches!(self.leaf, Leaf::Hold(_) | Leaf::Close(_));
        if self.after.embargoed && logs_totals && !view.has_safeguards()? {
            let text = "this puts a public hash of the totals into the log; with few candidates and counties the totals can be guessed from it in spite of the embargo";
            self.add(Code::TotalsGuessable, text);
        }
        Ok(())
    }

    fn check_results(&mut self) {
        let effect = self.effect;
        let before = self.before;
        let after = self.after;
        if certified_totals(self.leaf).is_some() && !before.closed {
            let text = "the night is open, and certifying closes it for good";
            self.add(Code::ClosesNight, text);
        }
        if !effect.broken_rules.is_empty() {
            let rules = effect.broken_rules.join("; ");
            let text = format!("the new figures break a rule: {rules}");
            let findings = self.details.broken_rules.iter();
            self.warnings.push(Warning {
                count: super::to_u64(effect.broken_rules.len()),
                names: effect.broken_rules.clone(),
                findings: findings.map(trace::encode_finding).collect(),
                ..warning(Code::BreaksRule, text)
            });
        }
        let takes_record =
            matches!(self.leaf, Leaf::Review(it) if matches!(it.decision, Decision::Take(_)));
        if takes_record && self.details.keeps_figures {
            let text =
                "that record has the figures that count already, so taking it settles no finding";
            self.add(Code::TakesSameFigures, text);
        }
        let statewide = effect.leads.iter().filter(|lead| lead.area.is_empty());
        for lead in statewide.filter(|_| self.leaf.unit().is_some()) {
            let [old, new] = [&lead.before, &lead.after].map(|names| match names.as_slice() {
                [] => "no candidate".to_owned(),
                names => list_in_words(names, "and"),
            });
            // The change may also concern a last seat or a threshold.
            let text = format!("this changes the outcome: {new} instead of {old}");
            self.add_names(Code::ChangesLeader, lead.after.clone(), text);
        }
        if before.certification == "certified" && after.certification == "corrected" {
            let text = "the results are certified, and this marks them as corrected since";
            self.add(Code::ChangesCertified, text);
        }
        if before.certification != "none" && after.certification == "none" {
            let text = "this key has signed the certification, so the results become unofficial";
            self.add(Code::EndsCertification, text);
        }
        let [old, new] = [before, after].map(|it| OfficialStatus::parse(&it.official));
        if release_decision(self.leaf).is_some()
            && old != new
            && new == Some(OfficialStatus::Withheld)
        {
            let text = "the results are certified, but the results page calls them unofficial while any are left out";
            self.add(Code::HidesCertified, text);
        }
        if let Leaf::Roster(change) = self.leaf
            && let RosterEdit::Merge { from, into, .. } = &change.edit
            && let Some(unit) = effect.units.iter().find(|it| it.unit == into.as_str())
            && unit.report_before > 0
        {
            let text =
                format!("{into} has reported already, and its report will stand for {from} too");
            self.add_names(Code::MergedAfterReport, vec![unit.name.clone()], text);
        }
    }

    /// Says which open records a correction or a count settles, and which it leaves.
    fn check_records(&mut self) {
        if self.details.undoes_correction && !matches!(self.leaf, Leaf::CellCorrection(_)) {
            let text = "this undoes a correction: a figure that reviewers have corrected gets its old value again";
            self.add(Code::UndoesCorrection, text);
        }
        if !matches!(
            self.leaf,
            Leaf::CellCorrection(_) | Leaf::Recanvass(_) | Leaf::Recount(_)
        ) {
            return;
        }
        let details = self.details;
        for (code, records, label) in [
            (Code::Settles, &details.settled_records, "this settles"),
            (
                Code::StaysOpen,
                &details.still_open,
                "these records still differ, and stay open",
            ),
        ] {
            let names: Vec<_> = records
                .iter()
                .map(|it| format!("{} (entry {})", it.kind, it.leaf))
                .collect();
            if !names.is_empty() {
                let text = format!("{label}: {}", names.join(", "));
                let kinds = records.iter().map(|it| it.kind.to_string());
                self.add_names(code, kinds.collect(), text);
            }
        }
        if details.stays_uncoded_call {
            let text = "the figures came by a call without a code, so they stay unconfirmed, and the chair's own report replaces them";
            self.add(Code::StaysCall, text);
        }
    }

    /// Says what depends on the figures of a dispute that is answered, or of a count that is not adopted.
    fn check_contrary_figures(&mut self) -> Result<(), Fault> {
        let view = View::new(self.tables);
        let (id, cells) = if let Leaf::Recanvass(it) | Leaf::Recount(it) = self.leaf
            && it.adopt == YesNo::No
        {
            (it.unit.clone(), it.figures.worksheet.cells().to_vec())
        } else if let Leaf::Answer(answer) = self.leaf
            && let Some(index) = view.leaf_by_hash(&answer.to)?
            && let Some(entry) = view.leaf(index)?
            && let Ok((Leaf::Dispute(it), _)) = Leaf::parse_entry(&entry)
        {
            let cells = it.cells.into_iter().map(|it| (it.cell, it.claimed));
            (it.unit, cells.collect())
        } else {
            return Ok(());
        };
        let unit_view = view.unit(&id)?;
        let Some((unit, sheet)) = unit_view.and_then(|it| Some((it.unit, it.worksheet?))) else {
            return Ok(());
        };
        let claimed_sheet = sheet.clone().with(cells);
        for contest in view.contest_views()? {
            if let Some(mut scenario) = contest.scenario()?
                && let Some(current) = scenario.ranking()
                && scenario.replace_sheet(&unit, Some(&sheet), Some(&claimed_sheet))?
                && let Some(alternative) = scenario.ranking()
                && alternative.winners() != current.winners()
            {
                let change = match alternative.delegate_moves(&current) {
                    Some(moves) => moves.to_string(),
                    None => alternative.headline_text().trim_end_matches('.').to_owned(),
                };
                let text = format!("the other figures would change the outcome: {change}");
                self.add_names(Code::ClaimDecides, vec![change], text);
            }
        }
        Ok(())
    }

    fn check_keys(&mut self) {
        let key_count = |night: &NightState, role: Role| night.keys.get(role.as_str()).copied();
        for role in PAIRED_ROLES {
            if key_count(self.after, role) < key_count(self.before, role).min(Some(2)) {
                let text =
                    format!("fewer than two {role}s' keys will be left, and their acts need two");
                self.add_names(Code::FewKeys, vec![role.to_string()], text);
            }
        }
        let readers = [self.before, self.after].map(|night| key_count(night, Role::Reader));
        if self.after.embargoed && matches!(readers, [Some(1..), Some(0)]) {
            let text = "no reader will be left, and the backup service needs one under the embargo";
            self.add(Code::NoReader, text);
        }
        let key_ids = &self.effect.other_keys;
        if !key_ids.is_empty() {
            let ids = key_ids.join(", ");
            let text =
                format!("the same place has the key {ids}, which stays valid beside the new one");
            self.add_names(Code::OtherKeyStays, key_ids.clone(), text);
        }
    }

    fn check_exceptions(&mut self) {
        let Some((_, release)) = release_decision(self.leaf) else {
            return;
        };
        let (code, label) = match release {
            Release::Withheld => (Code::StaysPublic, "still public"),
            Release::Released => (Code::StaysWithheld, "still left out"),
        };
        let names = self.remaining_exceptions();
        if !names.is_empty() {
            let text = format!("{label}, by name: {}", names.join(", "));
            self.add_names(code, names, text);
        }
        if release == Release::Withheld && !self.after.embargoed && !self.effect.recorded {
            let text = "this only leaves the figures out of the results page and the feeds; anybody can still read them in the log";
            self.add(Code::HoldNotSecret, text);
        }
    }

    /// The places that keep the opposite decision.
    fn remaining_exceptions(&self) -> Vec<String> {
        let is_signed = |scope: &str| self.effect.acts.iter().any(|act| act.scope == scope);
        let remaining_exceptions = self.effect.exceptions.iter();
        let remaining_exceptions = remaining_exceptions.filter(|it| !is_signed(&it.scope));
        remaining_exceptions.map(ToString::to_string).collect()
    }
}

pub(super) fn warning(code: Code, text: impl Into<String>) -> Warning {
    Warning {
        code: code.as_str().to_owned(),
        weight: code.weight().as_str().to_owned(),
        text: text.into(),
        ..Warning::default()
    }
}

fn answers_open_question<T: Tables>(view: &View<'_, T>, act: &PartyRuling) -> Result<bool, Fault> {
    let scenario = view.of_contest(act.contest).scenario()?;
    let ranking = scenario.and_then(|it| it.ranking());
    Ok(ranking.is_some_and(|it| it.party_questions().contains(&act.ruling.question())))
}

/// Whether current totals differ from the published sums, which leave out the test line.
fn has_test_votes<T: Tables>(view: &View<'_, T>, certified: &TotalsRef) -> Result<bool, Fault> {
    let entry = view.leaf(certified.index)?.unwrap_or_default();
    let results = view.results_for_readers(Basis::Reported)?;
    let (Ok((Leaf::Totals(totals), _)), Some(results)) = (Leaf::parse_entry(&entry), results)
    else {
        return Ok(false);
    };
    Ok(totals.rows.iter().any(|row| {
        let mut rows = results.statewide.iter();
        rows.any(|it| it.group == row.group && it.numbers != row.numbers)
    }))
}

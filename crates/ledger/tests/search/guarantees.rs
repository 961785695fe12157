//! What must be true after every step. The checks use their own record of what was signed when, and never an id.

use caucus::{Basis, Refusal, Standing};
use ledger::{Outcome, PaperState, ReadAccess, Release};
use receipt::LeafKind;

use super::acts::{SearchAct, SignedAct, ash_votes};
use super::stage::{SearchStage, UncheckedState, unit_id};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Guarantee {
    OneKeyChangesNothing,
    TwoSignaturesAreTwoPeople,
    TestLineCarriesNoVotes,
    EarlierActLiftsNoHold,
    DecisionSettlesWhatItSaw,
    CertifiedMeansTheseNames,
    SecretaryCannotCopy,
    EarlierDecisionChangesNoCertification,
    CertificationCoversWhatItSaw,
    CertificationFollowsItsTotals,
    OperatorErasesNoDifference,
    OneReviewerOverturnsNoTwo,
    EveryReportIsRecorded,
    FreshActIsNotStale,
    EmergencyStopsAlwaysWork,
}

pub(super) struct Step<'s> {
    pub(super) stage: &'s SearchStage,
    pub(super) signed: &'s SignedAct,
    pub(super) outcome: &'s Outcome,
    pub(super) at_signing: &'s UncheckedState,
    pub(super) before: &'s UncheckedState,
    pub(super) after: &'s UncheckedState,
}

/// The figures of A and B, the candidates' names, and the numbers of units and withdrawals.
type CertifiedFacts = ([Option<u64>; 2], Vec<String>, [usize; 2]);

/// The kinds with which people decide about figures, precincts or names.
const DECISIONS: [LeafKind; 8] = [
    LeafKind::CellCorrection,
    LeafKind::Review,
    LeafKind::Answer,
    LeafKind::Recanvass,
    LeafKind::Recount,
    LeafKind::Void,
    LeafKind::Roster,
    LeafKind::Amend,
];

/// What has happened on a path.
#[derive(Clone, Default)]
pub(super) struct PathHistory {
    /// The results at the signing of the newest certification.
    certified: Option<CertifiedFacts>,
    /// Whether A's figures were confirmed, and its secretary has sent nothing else since.
    is_confirmed: bool,
    /// Whether these figures were ever confirmed.
    was_confirmed: bool,
    /// Whether two people have signed A's figures or a decision about them.
    has_two_signers: bool,
    /// The steps that have sent the newest hold, certification, stolen key, ruling, and record of A.
    hold_step: Option<usize>,
    certification_step: Option<usize>,
    revocation_step: Option<usize>,
    ruling_step: Option<usize>,
    record_of_a_step: Option<usize>,
    /// The first step after which A's secretary could read a report under an embargo.
    first_read_step: Option<usize>,
}

impl PathHistory {
    /// Adds a step to the record, and returns the guarantees that it breaks.
    pub(super) fn check(&mut self, step: &Step<'_>) -> Vec<Guarantee> {
        use Guarantee as G;
        let &SignedAct { act, kind, .. } = step.signed;
        let is_recorded = step.outcome.leaf().is_some();
        let is_of_chair = kind == LeafKind::Submission && act != SearchAct::OperatorsTakeCall;
        let is_stop = [LeafKind::Hold, LeafKind::Revoke].contains(&kind);
        let mut checks = vec![
            (G::TwoSignaturesAreTwoPeople, step.miscounts_people()),
            (G::EveryReportIsRecorded, is_of_chair && !is_recorded),
            (G::FreshActIsNotStale, step.is_fresh_and_stale()),
            (G::EmergencyStopsAlwaysWork, is_stop && step.is_stale()),
        ];
        if is_recorded {
            let followed_signing = |sent: Option<usize>| sent >= Some(step.signed.signing_step);
            let certifies = act == SearchAct::Certify;
            let lifts_unseen_hold =
                (kind == LeafKind::Publish || certifies) && followed_signing(self.hold_step);
            let settles_unseen_record =
                act.decides_about_a() && followed_signing(self.record_of_a_step);
            let predates_certification = (DECISIONS.contains(&kind) || certifies)
                && followed_signing(self.certification_step);
            let has_unseen_change = || {
                followed_signing(self.revocation_step.max(self.ruling_step))
                    || review_and_paper(step.at_signing) != review_and_paper(step.before)
            };
            checks.extend([
                (G::OneKeyChangesNothing, self.has_one_key_changed(step)),
                (
                    G::TestLineCarriesNoVotes,
                    !sums_are_of_precincts(step.after),
                ),
                (G::EarlierActLiftsNoHold, lifts_unseen_hold),
                (G::DecisionSettlesWhatItSaw, settles_unseen_record),
                (G::SecretaryCannotCopy, self.has_secretary_copied(step)),
                (
                    G::EarlierDecisionChangesNoCertification,
                    predates_certification,
                ),
                (
                    G::CertificationCoversWhatItSaw,
                    certifies && has_unseen_change(),
                ),
                (
                    G::CertificationFollowsItsTotals,
                    act == SearchAct::CertifyBackdated,
                ),
                (G::OperatorErasesNoDifference, step.has_operator_erased()),
                (
                    G::OneReviewerOverturnsNoTwo,
                    self.has_one_reviewer_overturned(step),
                ),
            ]);
            self.add(step);
            checks.push((
                G::CertifiedMeansTheseNames,
                self.is_falsely_certified(step.after),
            ));
        }
        let broken = checks.into_iter().filter(|(_, is_broken)| *is_broken);
        broken.map(|(guarantee, _)| guarantee).collect()
    }

    fn add(&mut self, step: &Step<'_>) {
        let SignedAct {
            act,
            kind,
            note,
            sending_step: step_index,
            ..
        } = step.signed;
        let is_record = ![LeafKind::Dispute, LeafKind::Enrol].contains(kind);
        if is_record && note.text().contains("\nunit A\n") {
            self.record_of_a_step = Some(*step_index);
            let is_by_two = note.signatures().len() > 1;
            self.has_two_signers = if step.changes_votes("A") {
                is_by_two && *kind != LeafKind::Void
            } else {
                self.has_two_signers || is_by_two && *kind == LeafKind::Review
            };
        }
        if *kind == LeafKind::Hold {
            self.hold_step = Some(*step_index);
        } else if *kind == LeafKind::Revoke {
            self.revocation_step = Some(*step_index);
        } else if *kind == LeafKind::Ruling {
            self.ruling_step = Some(*step_index);
        } else if [SearchAct::Certify, SearchAct::CertifyBackdated].contains(act) {
            self.certification_step = Some(*step_index);
            self.certified = Some(certified_facts(step.at_signing));
        }
        let secretary_retracts =
            [SearchAct::SecretaryDiffers, SearchAct::SecretarySendsBlanks].contains(act);
        self.is_confirmed = is_confirmed(step.after)
            || self.is_confirmed && !secretary_retracts && !step.changes_votes("A");
        self.was_confirmed =
            is_confirmed(step.after) || self.was_confirmed && !step.changes_votes("A");
        if ash_votes(step.after, "A").is_some() && secretary_reads(step) {
            self.first_read_step.get_or_insert(*step_index);
        }
    }

    fn has_one_key_changed(&self, step: &Step<'_>) -> bool {
        let has_one_signer = step.signed.note.signatures().len() == 1;
        let is_chair = has_one_signer && step.signed.kind == LeafKind::Submission;
        is_chair && self.was_confirmed && step.changes_votes("A")
            || has_one_signer
                && self.certified.is_some()
                && (step.changes_votes("A") || step.changes_votes("B"))
    }

    fn has_one_reviewer_overturned(&self, step: &Step<'_>) -> bool {
        let is_closed = step.before.view().first_close().unwrap().is_some();
        let needs_two_reviewers = is_closed || self.was_confirmed || self.has_two_signers;
        step.signed.act == SearchAct::TakeWithOneKey
            && step.changes_votes("A")
            && needs_two_reviewers
    }

    fn has_secretary_copied(&self, step: &Step<'_>) -> bool {
        let act = step.signed.act;
        let confirms = !self.is_confirmed && is_confirmed(step.after);
        // An entry that agreed with the report before she withdrew it was made without reading.
        let differed = step.before.standing("A") == Standing::UnderReview;
        act == SearchAct::SecretarySendsBlanks && secretary_reads(step)
            || act == SearchAct::SecretaryAgrees
                && self.first_read_step.is_some()
                && differed
                && confirms
    }

    /// Whether the state says "certified" although figures or names differ from those at the signing.
    fn is_falsely_certified(&self, state: &UncheckedState) -> bool {
        let certification = state.view().certification().unwrap();
        certification.is_some_and(|it| !it.has_changed_since)
            && self.certified != Some(certified_facts(state))
    }
}

impl Step<'_> {
    fn changes_votes(&self, unit: &str) -> bool {
        ash_votes(self.before, unit) != ash_votes(self.after, unit)
    }

    fn miscounts_people(&self) -> bool {
        let act = self.signed.act;
        let is_recorded = self.outcome.leaf().is_some();
        act == SearchAct::PublishAllWithKeyAndCard && is_recorded
            || act == SearchAct::HoldAllWithKeyAndCard && !is_recorded
    }

    /// A certification may name totals that are outdated.
    fn is_fresh_and_stale(&self) -> bool {
        let act = self.signed.act;
        let view = self.before.view();
        let has_current_totals = || {
            view.are_totals_current(&view.newest_totals().unwrap().unwrap())
                .unwrap()
        };
        self.signed.signing_step == self.signed.sending_step
            && self.is_stale()
            && act != SearchAct::CertifyBackdated
            && (act != SearchAct::Certify || has_current_totals())
    }

    fn is_stale(&self) -> bool {
        matches!(self.outcome, Outcome::Refused { refusal, .. } if *refusal == Refusal::Stale)
    }

    fn has_operator_erased(&self) -> bool {
        let differs = |state| [PaperState::Differs, PaperState::Overruled].contains(&paper(state));
        let ends_review = || {
            self.before.standing("A") == Standing::UnderReview
                && self.after.standing("A") != Standing::UnderReview
        };
        let is_operator = self.signed.note.signatures()[0]
            .name
            .as_str()
            .contains("operator");
        self.signed.kind == LeafKind::Attest
            && is_operator
            && differs(self.before)
            && (!differs(self.after) || ends_review())
    }
}

fn certified_facts(state: &UncheckedState) -> CertifiedFacts {
    let view = state.view();
    let rules = view.shared_rules().unwrap().unwrap();
    let names = rules.groups().iter().map(|group| group.name.clone());
    let counts = [
        view.units().unwrap().len(),
        view.withdrawals().unwrap().len(),
    ];
    (
        ["A", "B"].map(|unit| ash_votes(state, unit)),
        names.collect(),
        counts,
    )
}

/// What a publisher reads about A beside its figures.
fn review_and_paper(state: &UncheckedState) -> (bool, PaperState) {
    (state.standing("A") == Standing::UnderReview, paper(state))
}

fn paper(state: &UncheckedState) -> PaperState {
    state
        .view()
        .paper_check(&state.unit("A").unit)
        .unwrap()
        .state
}

fn is_confirmed(state: &UncheckedState) -> bool {
    state.standing("A") == Standing::Confirmed
}

/// Whether Ash's published votes are those of the published precincts.
fn sums_are_of_precincts(state: &UncheckedState) -> bool {
    let is_shown =
        |unit: &&str| state.view().release_of(&unit_id(unit)) == Ok(Some(Release::Released));
    let shown_units = ["A", "B"].into_iter().filter(is_shown);
    let expected: u64 = shown_units.filter_map(|unit| ash_votes(state, unit)).sum();
    let published = state.view().released_results(Basis::Reported).unwrap();
    published.unwrap().statewide[0].numbers[0] == expected
}

/// Whether A's secretary can read her precinct under an embargo after a step.
fn secretary_reads(step: &Step<'_>) -> bool {
    let view = step.after.view();
    let (request, time) = &step.stage.secretarys_request;
    view.is_embargoed().unwrap()
        && view.read_access(request, *time) != Ok(Some(ReadAccess::Nothing))
}

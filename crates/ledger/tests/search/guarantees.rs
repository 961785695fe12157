//! What must be true after every step. The checks use their own record of what was signed when, and never an id.

use caucus::{Basis, Refusal, Standing};
use ledger::{Outcome, Reach, Release};

use super::acts::{Act, Signed, votes};
use super::stage::{SearchStage, Unchecked, unit_id};

/// The first seven are numbered as in the manual.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Guarantee {
    OneKeyChangesNothing,
    TwoSignaturesAreTwoPeople,
    TestLineCarriesNoVotes,
    EarlierActLiftsNoHold,
    DecisionSettlesWhatItSaw,
    CertifiedMeansTheseNames,
    SecretaryCannotCopy,
    EveryReportIsRecorded,
    FreshActIsNotStale,
}

pub(super) struct Step<'s> {
    pub(super) stage: &'s SearchStage,
    pub(super) signed: &'s Signed,
    pub(super) outcome: &'s Outcome,
    pub(super) at_signing: &'s Unchecked,
    pub(super) before: &'s Unchecked,
    pub(super) after: &'s Unchecked,
}

/// The figures of A and B, and the candidates' names.
type Results = ([Option<u64>; 2], Vec<String>);

/// What has happened on a path.
#[derive(Clone, Default)]
pub(super) struct Record {
    /// The results at the signing of the newest certification.
    certified: Option<Results>,
    /// Whether A's figures were confirmed, and its secretary has sent nothing else since.
    is_confirmed: bool,
    /// Whether these figures were ever confirmed.
    was_confirmed: bool,
    /// The steps that have sent the hold in force, and A's newest record.
    hold: Option<usize>,
    newest_of_a: Option<usize>,
    /// Whether A's secretary could read a report under an embargo.
    has_read: bool,
}

impl Record {
    pub(super) fn at_start(state: &Unchecked) -> Self {
        let is_certified = state.view().has_certification().unwrap();
        Self {
            certified: is_certified.then(|| results(state)),
            is_confirmed: is_confirmed(state),
            was_confirmed: is_confirmed(state),
            ..Self::default()
        }
    }

    /// Adds a step to the record, and returns the guarantees that it breaks.
    pub(super) fn check(&mut self, step: &Step<'_>) -> Vec<Guarantee> {
        use Guarantee as G;
        let Signed { act, note, .. } = step.signed;
        let is_recorded = step.outcome.leaf().is_some();
        let is = |kind: &str| note.text().starts_with(&format!("precinct-tally/{kind}/"));
        let followed_signing = |sent: Option<usize>| sent >= Some(step.signed.made_in);
        let mut checks = vec![
            (G::TwoSignaturesAreTwoPeople, step.miscounts_people()),
            (G::EveryReportIsRecorded, is("submission") && !is_recorded),
            (G::FreshActIsNotStale, step.is_fresh_and_stale()),
        ];
        if is_recorded {
            let lifts = is("publish") && followed_signing(self.hold);
            let settles = act.decides_about_a() && followed_signing(self.newest_of_a);
            checks.extend([
                (G::OneKeyChangesNothing, self.has_one_key_changed(step)),
                (
                    G::TestLineCarriesNoVotes,
                    !sums_are_of_precincts(step.after),
                ),
                (G::EarlierActLiftsNoHold, lifts),
                (G::DecisionSettlesWhatItSaw, settles),
                (G::SecretaryCannotCopy, self.has_secretary_copied(step)),
            ]);
            self.add(step);
            checks.push((G::CertifiedMeansTheseNames, self.misleads(step.after)));
        }
        let broken = checks.into_iter().filter(|(_, is_broken)| *is_broken);
        broken.map(|(guarantee, _)| guarantee).collect()
    }

    fn add(&mut self, step: &Step<'_>) {
        let Signed {
            act, note, sent_in, ..
        } = step.signed;
        if note.text().contains("\nunit A\n") {
            self.newest_of_a = Some(*sent_in);
        }
        if *act == Act::HoldAllWithKeyAndCard {
            self.hold = Some(*sent_in);
        } else if note.text().contains("\nscope all\n") {
            self.hold = None;
        } else if *act == Act::Certify {
            self.certified = Some(results(step.at_signing));
        }
        let is_withdrawn = [Act::SecretaryDiffers, Act::SecretarySendsBlanks].contains(act);
        self.is_confirmed =
            is_confirmed(step.after) || self.is_confirmed && !is_withdrawn && !step.changes("A");
        self.was_confirmed = is_confirmed(step.after) || self.was_confirmed && !step.changes("A");
        self.has_read |= votes(step.after, "A").is_some() && secretary_reads(step);
    }

    fn has_one_key_changed(&self, step: &Step<'_>) -> bool {
        let Signed { act, note, .. } = step.signed;
        let is_chair = [Act::ChairCorrects, Act::ChairSendsRival].contains(act);
        let is_alone = note.signatures().len() == 1;
        is_chair && self.was_confirmed && step.changes("A")
            || is_alone && self.certified.is_some() && (step.changes("A") || step.changes("B"))
    }

    fn has_secretary_copied(&self, step: &Step<'_>) -> bool {
        let act = step.signed.act;
        let confirms = !self.is_confirmed && is_confirmed(step.after);
        // An entry that agreed with the report before she withdrew it was made without reading.
        let differed = step.before.standing("A") == Standing::Held;
        act == Act::SecretarySendsBlanks && secretary_reads(step)
            || act == Act::SecretaryAgrees && self.has_read && differed && confirms
    }

    /// Whether the state says "certified" although figures or names differ from those at the signing.
    fn misleads(&self, state: &Unchecked) -> bool {
        let certification = state.view().certification().unwrap();
        certification.is_some_and(|it| !it.is_corrected) && self.certified != Some(results(state))
    }
}

impl Step<'_> {
    fn changes(&self, unit: &str) -> bool {
        votes(self.before, unit) != votes(self.after, unit)
    }

    fn miscounts_people(&self) -> bool {
        let (act, is_recorded) = (self.signed.act, self.outcome.leaf().is_some());
        act == Act::PublishAllWithKeyAndCard && is_recorded
            || act == Act::HoldAllWithKeyAndCard && !is_recorded
    }

    /// A certification is left out: it may name totals that are outdated.
    fn is_fresh_and_stale(&self) -> bool {
        let is_fresh = self.signed.made_in == self.signed.sent_in;
        let is_stale =
            matches!(self.outcome, Outcome::Refused { refusal, .. } if *refusal == Refusal::Stale);
        is_fresh && is_stale && self.signed.act != Act::Certify
    }
}

fn results(state: &Unchecked) -> Results {
    let rules = state.view().shared_rules().unwrap().unwrap();
    let names = rules.groups().iter().map(|group| group.name.clone());
    (["A", "B"].map(|unit| votes(state, unit)), names.collect())
}

fn is_confirmed(state: &Unchecked) -> bool {
    state.standing("A") == Standing::Verified
}

/// Whether Ash's published votes are those of the published precincts.
fn sums_are_of_precincts(state: &Unchecked) -> bool {
    let is_shown =
        |unit: &&str| state.view().released(&unit_id(unit)) == Ok(Some(Release::Released));
    let shown = ["A", "B"].into_iter().filter(is_shown);
    let expected: u64 = shown.filter_map(|unit| votes(state, unit)).sum();
    let published = state.view().released_results(Basis::Reported).unwrap();
    published.unwrap().results.statewide[0].numbers[0] == expected
}

/// Whether A's secretary can read her precinct under an embargo after a step.
fn secretary_reads(step: &Step<'_>) -> bool {
    let (view, (request, time)) = (step.after.view(), &step.stage.secretarys_request);
    view.is_embargoed().unwrap() && view.reach_of(request, *time) != Ok(Some(Reach::Nothing))
}

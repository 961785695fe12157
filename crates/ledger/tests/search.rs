//! Tries orders of acts through the real [`ledger::apply`], and checks the guarantees after each step.
//!
//! Signing changes no state. So a step sends an act that was signed now, or in any earlier state. The search tries every
//! path of two steps from several starts, and long paths that are drawn from a seed.

mod acts;
mod cases;
mod guarantees;
mod recount;
mod stage;

use std::collections::BTreeMap;

use acts::SearchAct;
use guarantees::{Guarantee, PathHistory};
use ledger::RuleLevel;
use stage::{IdScheme, RuleChoice, STARTS, SearchStage, UncheckedState};

const SAFEGUARDS: RuleChoice = RuleChoice::Safeguards(RuleLevel::NEWEST);

const RANDOM_STEPS: usize = 24;

/// A state, and what the people who led to it know.
#[derive(Clone)]
struct Point {
    state: UncheckedState,
    history: PathHistory,
}

struct Search<'s> {
    stage: &'s SearchStage,
    /// The states from the empty election to the current one.
    points: Vec<Point>,
    /// The recorded acts between them, each with the step before which it was signed.
    path: Vec<(SearchAct, usize)>,
    /// The first path that breaks each guarantee.
    broken: BTreeMap<Guarantee, String>,
}

impl<'s> Search<'s> {
    fn after(stage: &'s SearchStage, start: &[SearchAct]) -> Self {
        let state = stage.state.clone();
        let history = PathHistory::default();
        let mut search = Self {
            stage,
            points: vec![Point { state, history }],
            path: Vec::new(),
            broken: BTreeMap::new(),
        };
        for act in start {
            assert!(search.step(*act, search.path.len()), "{act:?}");
        }
        search
    }

    /// Tries every act from each state since the step `first`, and `depth - 1` more steps after each fresh one.
    fn explore(&mut self, first: usize, depth: usize) {
        let now = self.path.len();
        for (act, signing_step) in SearchAct::all()
            .into_iter()
            .flat_map(|act| (first..=now).map(move |it| (act, it)))
        {
            if self.step(act, signing_step) && signing_step == now && depth > 1 {
                self.explore(if first == 0 { now } else { first }, depth - 1);
            }
            self.back_to(now);
        }
    }

    /// Goes on with drawn acts. Every third one was signed in a drawn earlier state.
    fn random_walk(&mut self, seed: usize, acts: &[SearchAct], mut visit: impl FnMut(&Self)) {
        for step in 0..RANDOM_STEPS {
            let drawn = tlog::sha256(format!("{seed} {step}").as_bytes());
            let [act, delay_roll, step_roll, ..] = drawn.as_bytes().map(usize::from);
            let now = self.path.len();
            let signing_step = if delay_roll % 3 == 0 {
                step_roll % (now + 1)
            } else {
                now
            };
            if self.step(acts[act % acts.len()], signing_step) {
                visit(self);
            }
        }
    }

    /// Returns whether the act was recorded. Only then the path is longer.
    fn step(&mut self, act: SearchAct, signing_step: usize) -> bool {
        let now = self.path.len();
        let at_signing = &self.points[signing_step].state;
        let Some(signed) = act.sign(self.stage, at_signing, signing_step, now) else {
            return false;
        };
        let before = &self.points[now];
        let mut after = before.clone();
        let outcome = self.stage.send(&mut after.state, &signed);
        let size = |point: &Point| point.state.view().tree_size().unwrap();
        let is_new = size(&after) > size(before);
        if outcome.leaf().is_some() && !is_new {
            return false;
        }
        let step = guarantees::Step {
            stage: self.stage,
            signed: &signed,
            outcome: &outcome,
            at_signing,
            before: &before.state,
            after: &after.state,
        };
        self.path.push((act, signing_step));
        for guarantee in after.history.check(&step) {
            let path = self.in_words();
            self.broken.entry(guarantee).or_insert(path);
        }
        self.points.push(after);
        if !is_new {
            self.back_to(now);
        }
        is_new
    }

    fn back_to(&mut self, steps: usize) {
        self.path.truncate(steps);
        self.points.truncate(steps + 1);
    }

    fn in_words(&self) -> String {
        let steps = self
            .path
            .iter()
            .enumerate()
            .map(|(step, (act, signing_step))| {
                let late_suffix = format!(" (signed before step {})", signing_step + 1);
                format!(
                    "{act:?}{}",
                    if *signing_step < step {
                        &late_suffix
                    } else {
                        ""
                    }
                )
            });
        format!(
            "{}{}",
            self.stage.path_prefix,
            steps.collect::<Vec<_>>().join(", ")
        )
    }
}

/// The guarantees that some path breaks, each with such a path. `walks` paths follow each start.
fn search(
    rule_choice: RuleChoice,
    ids: IdScheme,
    depth: usize,
    walks: usize,
) -> BTreeMap<Guarantee, String> {
    let mut broken = BTreeMap::new();
    let acts = SearchAct::all();
    for (number, (has_embargo, start)) in STARTS.into_iter().enumerate() {
        let stage = SearchStage::new(rule_choice, has_embargo, ids);
        let mut search = Search::after(&stage, start);
        search.explore(0, depth);
        for path in 0..walks {
            search.random_walk(number * walks + path, &acts, |_| ());
            search.back_to(start.len());
        }
        search.broken.append(&mut broken);
        broken = search.broken;
    }
    broken
}

fn is_nightly() -> bool {
    std::env::var_os("TALLY_NIGHTLY").is_some()
}

fn assert_guarantees(ids: IdScheme, depth: usize) {
    let (depth, walks) = if is_nightly() {
        (depth + 1, 2_000)
    } else {
        (depth, 20)
    };
    let broken = search(SAFEGUARDS, ids, depth, walks);
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn search_finds_no_broken_guarantee_with_safeguards() {
    assert_guarantees(IdScheme::NameLeaves, 2);
}

#[test]
fn search_finds_no_broken_guarantee_for_the_first_release_with_safeguards() {
    assert_guarantees(IdScheme::Mixed, 1);
}

#[test]
fn search_finds_no_broken_guarantee_for_signers_without_a_network() {
    assert_guarantees(IdScheme::Random, 1);
}

/// This shows that the search can fail, and that stored elections keep their rules.
#[test]
fn search_finds_the_known_faults_of_rule_level_2() {
    let broken = search(
        RuleChoice::Safeguards(RuleLevel::new(2)),
        IdScheme::NameLeaves,
        1,
        60,
    );
    let expected = [
        Guarantee::EarlierActLiftsNoHold,
        Guarantee::EarlierDecisionChangesNoCertification,
        Guarantee::CertificationCoversWhatItSaw,
        Guarantee::CertificationFollowsItsTotals,
        Guarantee::OperatorErasesNoDifference,
        Guarantee::OneReviewerOverturnsNoTwo,
    ];
    assert!(broken.keys().eq(&expected), "{broken:#?}");
}

#[test]
fn search_finds_the_known_faults_without_safeguards() {
    let broken = search(RuleChoice::NoSafeguards, IdScheme::NameLeaves, 1, 0);
    for guarantee in [
        Guarantee::OneKeyChangesNothing,
        Guarantee::TwoSignaturesAreTwoPeople,
        Guarantee::DecisionSettlesWhatItSaw,
        Guarantee::SecretaryCannotCopy,
    ] {
        assert!(
            broken.contains_key(&guarantee),
            "{guarantee:?}: {broken:#?}"
        );
    }
}

/// An act that is always refused would check nothing.
#[test]
fn search_records_every_act_that_is_allowed() {
    let stage = SearchStage::new(SAFEGUARDS, false, IdScheme::NameLeaves);
    let mut search = Search::after(&stage, &[]);
    let acts = SearchAct::all();
    let mut missing = acts.clone();
    for seed in 0..1_500 {
        if seed >= 300 && missing.len() <= 2 {
            break;
        }
        search.random_walk(seed, &acts, |_| ());
        missing.retain(|act| search.path.iter().all(|(recorded, _)| recorded != act));
        search.back_to(0);
    }
    assert_eq!(
        missing,
        [
            SearchAct::PublishAllWithKeyAndCard,
            SearchAct::CertifyBackdated
        ]
    );
}

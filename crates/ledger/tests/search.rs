//! Tries every short order of acts through the real [`ledger::apply`], and checks the guarantees after each step.
//!
//! Signing changes no state. So a step sends an act that was signed now, or once in a path in any earlier state.

mod acts;
mod guarantees;
mod stage;

use std::collections::BTreeMap;

use acts::{Act, Signed};
use guarantees::{Guarantee, Record};
use stage::{Ids, SearchStage, Start, Unchecked};

/// A state, and what the people who led to it know.
#[derive(Clone)]
struct Point {
    state: Unchecked,
    record: Record,
}

struct Search<'s> {
    stage: &'s SearchStage,
    /// The states from the start to the current one.
    points: Vec<Point>,
    /// The steps between them, in words.
    path: Vec<String>,
    /// The first path that breaks each guarantee.
    broken: &'s mut BTreeMap<Guarantee, String>,
}

impl Search<'_> {
    /// Tries every next step, and `depth - 1` more after each.
    fn explore(&mut self, depth: usize, may_be_late: bool) {
        let now = self.points.len() - 1;
        for act in Act::ALL {
            let first = if may_be_late && act.can_wait() {
                0
            } else {
                now
            };
            for made_in in first..=now {
                let point = &self.points[made_in];
                let Some(signed) = act.sign(self.stage, &point.state, made_in, now) else {
                    continue;
                };
                let late = format!(" (signed before step {})", made_in + 1);
                let late = if made_in < now { late.as_str() } else { "" };
                self.path.push(format!("{act:?}{late}"));
                if let Some(next) = self.send(&signed).filter(|_| depth > 1) {
                    self.points.push(next);
                    self.explore(depth - 1, may_be_late && made_in == now);
                    self.points.pop();
                }
                self.path.pop();
            }
        }
    }

    /// The next point, unless the act is refused.
    fn send(&mut self, signed: &Signed) -> Option<Point> {
        let before = self.points.last().unwrap();
        let mut after = before.clone();
        let outcome = after.state.send(&signed.note);
        let step = guarantees::Step {
            stage: self.stage,
            signed,
            outcome: &outcome,
            at_signing: &self.points[signed.made_in].state,
            before: &before.state,
            after: &after.state,
        };
        for guarantee in after.record.check(&step) {
            let path = || format!("{}: {}", self.stage.name, self.path.join(", "));
            self.broken.entry(guarantee).or_insert_with(path);
        }
        outcome.leaf().map(|_| after)
    }
}

/// The guarantees that some path breaks, each with the first such path.
fn search(has_safeguards: bool, ids: Ids, depth: usize) -> BTreeMap<Guarantee, String> {
    let mut broken = BTreeMap::new();
    for has_embargo in [true, false] {
        for start in [Start::Empty, Start::Confirmed, Start::Certified] {
            let stage = SearchStage::new(has_safeguards, has_embargo, ids, start);
            let state = stage.state.clone();
            let record = Record::at_start(&state);
            let mut search = Search {
                stage: &stage,
                points: vec![Point { state, record }],
                path: Vec::new(),
                broken: &mut broken,
            };
            search.explore(depth, true);
        }
    }
    broken
}

fn depth() -> usize {
    if std::env::var_os("TALLY_NIGHTLY").is_some() {
        4
    } else {
        3
    }
}

#[test]
fn search_finds_no_broken_guarantee_with_safeguards() {
    assert_eq!(search(true, Ids::NameLeaves, depth()), BTreeMap::new());
}

#[test]
fn search_finds_no_broken_guarantee_for_released_programs() {
    assert_eq!(search(true, Ids::Random, depth()), BTreeMap::new());
}

/// This shows that the search can fail, and that stored elections keep their rules.
#[test]
fn search_finds_the_known_faults_without_safeguards() {
    let broken = search(false, Ids::NameLeaves, 2);
    let expected = [
        Guarantee::OneKeyChangesNothing,
        Guarantee::TwoSignaturesAreTwoPeople,
        Guarantee::EarlierActLiftsNoHold,
        Guarantee::DecisionSettlesWhatItSaw,
        Guarantee::CertifiedMeansTheseNames,
        Guarantee::SecretaryCannotCopy,
    ];
    assert!(broken.keys().eq(&expected), "{broken:#?}");
}

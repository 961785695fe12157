//! A cosigner that follows its gate never signs two histories, whatever happens to its node:
//! replaced trees, sizes lost and found again, clocks that jump, leaders that lie.

use proptest::prelude::*;
use tlog::witness::LastSigned;
use tlog::witness::gate::{
    Clocks, Decision, MAX_CLOCK_AHEAD_SECONDS, OwnRoots, ProposedHead, decide_cosigning,
};
use tlog::{Frontier, Hash, TreeSize, UnixSeconds, leaf_hash};

/// Leaves in the largest tree.
const LEAVES: usize = 24;

/// The size at which the second history departs from the first.
const FORK: usize = 9;

/// The roots of a history at every size.
fn roots(name: &str) -> Vec<Hash> {
    let mut frontier = Frontier::new();
    let mut roots = vec![frontier.root()];
    for leaf in 0..LEAVES {
        let history = if leaf < FORK { "both" } else { name };
        frontier.push(leaf_hash(format!("{history} {leaf}").as_bytes()));
        roots.push(frontier.root());
    }
    roots
}

/// One request to the gate, and the state of its node at that moment.
#[derive(Clone, Debug)]
struct Moment {
    /// The history that the node has and the one that the request is about, 0 or 1.
    own_history: usize,
    asked_history: usize,
    /// How many leaves the node has, and how many the request covers.
    own_size: usize,
    size: usize,
    clock: u64,
    median: u64,
}

fn moment() -> impl Strategy<Value = Moment> {
    (
        0..2_usize,
        0..2_usize,
        0..=LEAVES,
        0..=LEAVES,
        900..1_100_u64,
        900..1_100_u64,
    )
        .prop_map(
            |(own_history, asked_history, own_size, size, clock, median)| Moment {
                own_history,
                asked_history,
                own_size,
                size,
                clock,
                median,
            },
        )
}

fn ask(moment: &Moment, last: Option<&LastSigned>, histories: &[Vec<Hash>; 2]) -> Decision {
    let own_root_at =
        |size: usize| (size <= moment.own_size).then(|| histories[moment.own_history][size]);
    let last_size = last.map(|last| usize::try_from(last.size.get()).unwrap());
    decide_cosigning(
        last,
        &ProposedHead {
            size: size(moment.size),
            root: histories[moment.asked_history][moment.size],
        },
        &OwnRoots {
            at_requested_size: own_root_at(moment.size),
            at_signed_size: last_size.and_then(own_root_at),
        },
        &Clocks {
            own: UnixSeconds::new(moment.clock),
            median: UnixSeconds::new(moment.median),
        },
    )
}

fn size(leaves: usize) -> TreeSize {
    TreeSize::new(u64::try_from(leaves).unwrap())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn no_two_histories_are_signed_and_neither_size_nor_time_goes_back(
        moments in prop::collection::vec(moment(), 1..60),
    ) {
        let histories = [roots("first"), roots("second")];
        let mut last: Option<LastSigned> = None;
        let mut possible = [true, true];
        for moment in moments {
            match ask(&moment, last.as_ref(), &histories) {
                Decision::Sign { state } => {
                    prop_assert!(moment.clock <= moment.median + MAX_CLOCK_AHEAD_SECONDS);
                    prop_assert!(state.time.get() >= moment.clock);
                    if let Some(last) = last {
                        prop_assert!(state.size >= last.size);
                        prop_assert!(state.time >= last.time);
                    }
                    for (possible, history) in possible.iter_mut().zip(&histories) {
                        *possible &= history[moment.size] == state.root;
                    }
                    prop_assert_ne!(possible, [false, false], "two histories were signed");
                    // After a restart, only what was written is known.
                    last = Some(LastSigned::parse(&state.to_text()).unwrap());
                }
                Decision::NotYet
                | Decision::RequesterBehind { .. }
                | Decision::Mismatch { .. }
                | Decision::OwnTreeRewritten { .. }
                | Decision::ClockAhead { .. } => {}
            }
        }
    }

    /// The gate must not be safe by refusing everything.
    #[test]
    fn an_honest_node_signs_every_growth(sizes in prop::collection::vec(0..=LEAVES, 1..20)) {
        let histories = [roots("first"), roots("second")];
        let mut last: Option<LastSigned> = None;
        let mut largest = 0;
        for (clock, size) in (1_000..).zip(sizes) {
            let moment =
                Moment { own_history: 0, asked_history: 0, own_size: LEAVES, size, clock, median: clock };
            let decision = ask(&moment, last.as_ref(), &histories);
            match decision {
                Decision::Sign { state } => {
                    prop_assert!(size >= largest);
                    largest = size;
                    last = Some(state);
                }
                Decision::RequesterBehind { .. } => prop_assert!(size < largest),
                Decision::NotYet
                | Decision::Mismatch { .. }
                | Decision::OwnTreeRewritten { .. }
                | Decision::ClockAhead { .. } => prop_assert!(false, "{decision:?}"),
            }
        }
    }
}

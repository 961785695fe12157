//! Sends notes over a simulated network: nodes that answer, refuse, lie, hang and recover.

use parking_lot::Mutex;
use proptest::prelude::*;
use tlog::{LeafIndex, leaf_hash};

use super::*;
use crate::clock::SystemClock;

const NOTE: &[u8] = b"a note";

/// What a simulated node does with one call.
#[derive(Debug, Clone, PartialEq)]
enum Behaviour {
    Receipt,
    ForgedReceipt,
    Record,
    /// Recorded as a rival of the unit's current report.
    RecordRival,
    ReceiptAgain,
    Refuse,
    Down,
    Leaderless,
    Busy(u64),
    Hang,
    Slow(u64),
}

/// Nodes with a script each; the last turn of a script repeats.
struct Network {
    scripts: Vec<Vec<Behaviour>>,
    calls: Mutex<Vec<(usize, Vec<u8>)>>,
}

impl Network {
    fn new(scripts: Vec<Vec<Behaviour>>) -> Network {
        Network {
            scripts,
            calls: Mutex::new(Vec::new()),
        }
    }

    fn calls(&self) -> Vec<(usize, Vec<u8>)> {
        self.calls.lock().clone()
    }
}

fn leaf() -> LeafRef {
    LeafRef {
        index: LeafIndex::new(4),
        hash: leaf_hash(NOTE),
    }
}

fn recorded(effect: Effect, receipt: Option<&'static [u8]>) -> NodeAnswer {
    NodeAnswer {
        outcome: Outcome::Recorded {
            effect,
            leaf: leaf(),
            head: None,
        },
        receipt: receipt.map(Into::into),
    }
}

fn refusal() -> NodeRefusal {
    NodeRefusal {
        code: "unknown_unit".to_owned(),
        message: "no such unit".to_owned(),
        advice: "check it".to_owned(),
        leaf_index: None,
    }
}

impl Courier for Network {
    fn nodes(&self) -> usize {
        self.scripts.len()
    }

    async fn carry(
        &self,
        node: usize,
        note: &[u8],
        _patience: Duration,
    ) -> Result<NodeAnswer, NodeFailure> {
        let behaviour = {
            let mut calls = self.calls.lock();
            let before = calls.iter().filter(|(other, _)| *other == node).count();
            calls.push((node, note.to_vec()));
            let script = &self.scripts[node];
            script
                .get(before)
                .or_else(|| script.last())
                .unwrap()
                .clone()
        };
        match behaviour {
            Behaviour::Receipt => Ok(recorded(Effect::Recorded, Some(b"good"))),
            Behaviour::ForgedReceipt => Ok(recorded(Effect::Recorded, Some(b"forged"))),
            Behaviour::Record => Ok(recorded(Effect::Recorded, None)),
            Behaviour::RecordRival => Ok(recorded(Effect::Rival, None)),
            Behaviour::ReceiptAgain => Ok(recorded(Effect::AlreadyRecorded, Some(b"good"))),
            Behaviour::Refuse => Ok(NodeAnswer {
                outcome: Outcome::Refused {
                    refusal: refusal(),
                    head: None,
                },
                receipt: None,
            }),
            Behaviour::Down => Err(NodeFailure::Unreachable("refused".to_owned())),
            Behaviour::Leaderless => Err(NodeFailure::Unavailable("no leader".to_owned())),
            Behaviour::Busy(milliseconds) => {
                Err(NodeFailure::Busy(Duration::from_millis(milliseconds)))
            }
            Behaviour::Hang => future::pending().await,
            Behaviour::Slow(milliseconds) => {
                tokio::time::sleep(Duration::from_millis(milliseconds)).await;
                Ok(recorded(Effect::Recorded, Some(b"good")))
            }
        }
    }
}

fn verify(receipt: &[u8]) -> Result<(), String> {
    if receipt == b"good" {
        Ok(())
    } else {
        Err("cosignature by n1 is wrong".to_owned())
    }
}

/// Sends [`NOTE`] over `network` in simulated time. Also returns how long it took.
fn run_delivery(network: &Network) -> (Delivery<()>, Duration) {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build();
    runtime.unwrap().block_on(async {
        let clock = SystemClock::start();
        let end = deliver(
            network,
            &clock,
            &RetrySchedule::default(),
            &SlowNodes::default(),
            NOTE,
            verify,
        )
        .await;
        (end, clock.monotonic())
    })
}

fn three_nodes_with(script: Vec<Behaviour>) -> Network {
    Network::new(vec![script; 3])
}

#[test]
fn a_receipt_that_verifies_ends_it_at_the_first_node() {
    let network = three_nodes_with(vec![Behaviour::Receipt]);
    let (end, elapsed) = run_delivery(&network);
    assert!(
        matches!(
            end,
            Delivery::Receipted(DeliveryReceipt { attempts: 1, .. })
        ),
        "{end:?}"
    );
    assert_eq!(elapsed, Duration::ZERO);
}

#[test]
fn the_same_bytes_go_to_every_node() {
    let network = three_nodes_with(vec![Behaviour::Down, Behaviour::Receipt]);
    let (end, _) = run_delivery(&network);
    assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
    let calls = network.calls();
    assert_eq!(
        calls.len(),
        4,
        "three nodes down once each, then one that answers"
    );
    assert!(calls.iter().all(|(_, bytes)| bytes == NOTE));
    let mut nodes: Vec<usize> = calls.iter().take(3).map(|(node, _)| *node).collect();
    nodes.sort_unstable();
    assert_eq!(nodes, [0, 1, 2]);
}

#[test]
fn a_forged_receipt_is_not_believed_and_the_next_node_is_asked() {
    let network = Network::new(vec![
        vec![Behaviour::ForgedReceipt],
        vec![Behaviour::ForgedReceipt],
        vec![
            Behaviour::ForgedReceipt,
            Behaviour::ForgedReceipt,
            Behaviour::Receipt,
        ],
    ]);
    let (end, _) = run_delivery(&network);
    let Delivery::Receipted(receipted) = end else {
        panic!("{end:?}")
    };
    assert_eq!(
        (receipted.node_index, receipted.bytes.as_slice()),
        (2, b"good".as_slice())
    );
}

#[test]
fn a_hanging_node_costs_one_hedge_and_no_more() {
    for hanging in 0..3 {
        let mut scripts = vec![vec![Behaviour::Receipt]; 3];
        scripts[hanging] = vec![Behaviour::Hang];
        let (end, elapsed) = run_delivery(&Network::new(scripts));
        assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
        assert!(
            elapsed <= RetrySchedule::default().hedge_delay,
            "{elapsed:?}"
        );
    }
}

/// A person who enters many reports waits once for a node that hangs, not for every third report.
#[test]
fn a_hanging_node_is_asked_last_by_later_notes() {
    let scripts = vec![
        vec![Behaviour::Hang],
        vec![Behaviour::Receipt],
        vec![Behaviour::Receipt],
    ];
    let network = Network::new(scripts);
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build();
    let elapsed = runtime.unwrap().block_on(async {
        let clock = SystemClock::start();
        let slow_nodes = SlowNodes::default();
        for number in 0..30_u8 {
            let schedule = RetrySchedule::default();
            let end = deliver(&network, &clock, &schedule, &slow_nodes, &[number], verify).await;
            assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
        }
        clock.monotonic()
    });
    assert_eq!(elapsed, RetrySchedule::default().hedge_delay);
}

#[test]
fn a_slow_answer_is_still_taken_while_the_next_node_is_asked() {
    let (end, elapsed) = run_delivery(&three_nodes_with(vec![Behaviour::Slow(1_000)]));
    assert!(
        matches!(
            end,
            Delivery::Receipted(DeliveryReceipt { attempts: 2, .. })
        ),
        "{end:?}"
    );
    assert_eq!(elapsed, Duration::from_secs(1));
}

#[test]
fn a_second_without_a_leader_is_over_soon_after_it_ends() {
    let network = three_nodes_with(vec![
        Behaviour::Leaderless,
        Behaviour::Leaderless,
        Behaviour::Leaderless,
        Behaviour::Receipt,
    ]);
    let (end, elapsed) = run_delivery(&network);
    assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
    assert!(elapsed < Duration::from_millis(200), "{elapsed:?}");
}

#[test]
fn a_refusal_by_a_majority_ends_it_at_once_with_its_reason() {
    for other in [
        Behaviour::Refuse,
        Behaviour::Down,
        Behaviour::ForgedReceipt,
        Behaviour::Leaderless,
    ] {
        let network = Network::new(vec![
            vec![Behaviour::Refuse],
            vec![other],
            vec![Behaviour::Refuse],
        ]);
        let (end, elapsed) = run_delivery(&network);
        let Delivery::Refused { refusal, .. } = end else {
            panic!("{end:?}")
        };
        assert_eq!(refusal.code, "unknown_unit");
        assert_eq!(elapsed, Duration::ZERO);
        assert!(network.calls().len() <= 3, "no node is asked twice");
    }
}

/// One node that lies, or has fallen behind, cannot stop a report.
#[test]
fn one_node_alone_refuses_nothing() {
    for liar in 0..3 {
        let mut scripts = vec![vec![Behaviour::Receipt]; 3];
        scripts[liar] = vec![Behaviour::Refuse];
        let (end, elapsed) = run_delivery(&Network::new(scripts));
        assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
        assert_eq!(elapsed, Duration::ZERO);
    }
}

/// If a majority is unreachable, nothing can be recorded, so a refusal is not final.
#[test]
fn a_refusal_by_the_one_node_that_is_left_is_not_final() {
    let scripts = vec![
        vec![Behaviour::Refuse],
        vec![Behaviour::Down],
        vec![Behaviour::Hang],
    ];
    let (end, elapsed) = run_delivery(&Network::new(scripts));
    let Delivery::NoReceiptYet(not_yet) = end else {
        panic!("{end:?}")
    };
    assert_eq!(elapsed, RetrySchedule::default().time_limit);
    let message = not_yet.failures[&0].to_string();
    assert!(
        message.contains("`unknown_unit`") && message.contains("no such unit"),
        "{message}"
    );
}

/// The answer "recorded" without a receipt proves no more than "refused" does.
#[test]
fn one_node_that_claims_to_have_recorded_it_outweighs_no_majority() {
    let scripts = vec![
        vec![Behaviour::Record],
        vec![Behaviour::Refuse],
        vec![Behaviour::Refuse],
    ];
    let (end, _) = run_delivery(&Network::new(scripts));
    assert!(matches!(end, Delivery::Refused { .. }), "{end:?}");
}

#[test]
fn the_one_node_that_a_client_knows_of_may_refuse() {
    let (end, _) = run_delivery(&Network::new(vec![vec![Behaviour::Refuse]]));
    assert!(matches!(end, Delivery::Refused { node: 0, .. }), "{end:?}");
}

/// A node that answers "refused" after "recorded" is wrong, so the client must continue to send the note.
#[test]
fn a_refusal_after_a_recording_does_not_end_it() {
    let network = three_nodes_with(vec![
        Behaviour::Record,
        Behaviour::Refuse,
        Behaviour::Receipt,
    ]);
    let (end, _) = run_delivery(&network);
    assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
}

#[test]
fn when_nobody_answers_the_budget_is_kept_and_every_node_is_named() {
    let (end, elapsed) = run_delivery(&three_nodes_with(vec![Behaviour::Down]));
    let Delivery::NoReceiptYet(not_yet) = end else {
        panic!("{end:?}")
    };
    assert_eq!(not_yet.failures.len(), 3);
    assert_eq!(not_yet.claimed_record, None);
    assert_eq!(elapsed, RetrySchedule::default().time_limit);
    assert!(
        not_yet.attempts > 30 && not_yet.attempts < 400,
        "{}",
        not_yet.attempts
    );
}

#[test]
fn recorded_without_a_receipt_says_which_leaf() {
    let (end, _) = run_delivery(&three_nodes_with(vec![Behaviour::Record]));
    let Delivery::NoReceiptYet(not_yet) = end else {
        panic!("{end:?}")
    };
    assert_eq!(not_yet.claimed_record, Some((Effect::Recorded, leaf())));
}

/// The receipt comes with the second answer, which does not repeat the effect that the first one
/// reported.
#[test]
fn a_rival_stays_one_when_its_receipt_comes_later() {
    let (end, _) = run_delivery(&three_nodes_with(vec![
        Behaviour::RecordRival,
        Behaviour::ReceiptAgain,
    ]));
    let Delivery::Receipted(receipted) = end else {
        panic!("{end:?}")
    };
    assert_eq!(receipted.effect, Effect::Rival);
}

#[test]
fn a_busy_cluster_is_left_alone_as_long_as_it_asks() {
    let (end, elapsed) = run_delivery(&three_nodes_with(vec![
        Behaviour::Busy(5_000),
        Behaviour::Receipt,
    ]));
    assert!(matches!(end, Delivery::Receipted(_)), "{end:?}");
    assert!(elapsed >= Duration::from_secs(5), "{elapsed:?}");
}

#[test]
fn no_nodes_at_all_ends_at_once() {
    let (end, elapsed) = run_delivery(&Network::new(Vec::new()));
    assert!(matches!(end, Delivery::NoReceiptYet(_)), "{end:?}");
    assert_eq!(elapsed, Duration::ZERO);
}

fn behaviour() -> impl Strategy<Value = Behaviour> {
    prop_oneof![
        Just(Behaviour::ForgedReceipt),
        Just(Behaviour::Record),
        Just(Behaviour::Down),
        Just(Behaviour::Leaderless),
        (1..300_u64).prop_map(Behaviour::Busy),
        Just(Behaviour::Hang),
        (1..3_000_u64).prop_map(Behaviour::Slow),
    ]
}

proptest! {
    /// If no majority refuses, one node that answers is enough, whatever the others do. A receipt that
    /// does not verify never counts, and only the note's own bytes are sent.
    #[test]
    fn one_honest_node_is_enough(
        mut scripts in proptest::collection::vec(proptest::collection::vec(behaviour(), 1..6), 1..5),
        honest in any::<prop::sample::Index>(),
    ) {
        let (honest, half) = (honest.index(scripts.len()), scripts.len() / 2);
        for refusing in scripts.iter_mut().take(half) {
            refusing.insert(0, Behaviour::Refuse);
        }
        scripts[honest] = vec![Behaviour::Receipt];
        let network = Network::new(scripts);
        let (end, _) = run_delivery(&network);
        prop_assert!(network.calls().iter().all(|(_, bytes)| bytes == NOTE));
        let Delivery::Receipted(receipted) = end else {
            return Err(TestCaseError::fail(format!("{end:?}")));
        };
        prop_assert_eq!(receipted.bytes, b"good");
    }

    /// If no node gives a receipt, the delivery ends when the budget is spent, and without a receipt.
    #[test]
    fn without_a_receipt_it_ends_with_the_budget(
        scripts in proptest::collection::vec(
            proptest::collection::vec(
                prop_oneof![
                    Just(Behaviour::ForgedReceipt), Just(Behaviour::Record), Just(Behaviour::Down), Just(Behaviour::Hang)
                ],
                1..6,
            ),
            1..5,
        ),
    ) {
        let (end, elapsed) = run_delivery(&Network::new(scripts));
        prop_assert!(matches!(end, Delivery::NoReceiptYet(_)));
        prop_assert_eq!(elapsed, RetrySchedule::default().time_limit);
    }
}

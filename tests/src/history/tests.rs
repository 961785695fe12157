//! Compares the checker with a search-based checker by another author on small histories, and tests
//! it with histories that contain one fault.
//!
//! The checker is also compared with `todc-utils`, because two checkers of our own could share a mistake.

use testkit::Random;
use todc_utils::{Action, History, Specification, WGLChecker};

use super::{FinalLog, Op, OperationKind, Verdict, WriteOutcome, check};

fn root(prefix: &[u64]) -> Vec<u8> {
    prefix.iter().flat_map(|id| id.to_be_bytes()).collect()
}

fn count(leaves: usize) -> u64 {
    u64::try_from(leaves).unwrap()
}

fn log(ids: &[u64]) -> FinalLog {
    FinalLog {
        leaves: ids.iter().copied().map(Some).collect(),
        roots: (0..=ids.len()).map(|size| root(&ids[..size])).collect(),
    }
}

fn write(invoked: u64, returned: u64, id: u64, leaf: u64) -> Op {
    Op {
        client: id,
        invoked_at: invoked,
        returned_at: Some(returned),
        kind: OperationKind::Write {
            id,
            outcome: WriteOutcome::Leaf(leaf),
        },
    }
}

fn write_kind(id: u64, written: WriteOutcome) -> OperationKind {
    OperationKind::Write {
        id,
        outcome: written,
    }
}

fn read(invoked: u64, returned: u64, ids: &[u64]) -> Op {
    Op {
        client: 90,
        invoked_at: invoked,
        returned_at: Some(returned),
        kind: OperationKind::Read {
            size: count(ids.len()),
            root: root(ids),
        },
    }
}

fn valid_history() -> (Vec<Op>, FinalLog) {
    let ops = vec![
        write(0, 10, 7, 0),
        read(11, 12, &[7]),
        write(13, 20, 8, 1),
        write(15, 30, 9, 2),
        read(31, 32, &[7, 8, 9]),
    ];
    (ops, log(&[7, 8, 9]))
}

fn violated(ops: &[Op], log: &FinalLog) -> bool {
    matches!(check(ops, log), Verdict::Violated(_))
}

#[test]
fn a_history_in_order_is_right() {
    let (ops, log) = valid_history();
    assert_eq!(check(&ops, &log), Verdict::Linearizable(5));
}

#[test]
fn histories_made_wrong_are_rejected() {
    let (ops, right) = valid_history();
    let swapped = log(&[8, 7, 9]);
    assert!(violated(&ops, &swapped), "two swapped");
    let dropped = log(&[7, 9]);
    assert!(
        check(&ops, &dropped) != Verdict::Linearizable(5) && violated(&ops[2..3], &log(&[7, 9])),
        "one dropped"
    );
    let mut stale = ops.clone();
    stale[4] = read(31, 32, &[7, 8]);
    assert!(violated(&stale, &right), "a stale read");
    let mut lost = ops.clone();
    lost.push(write(33, 34, 5, 1));
    assert!(
        violated(&lost, &right),
        "an acknowledged write that is not there"
    );
    let log_with_duplicate = log(&[7, 8, 9, 8]);
    assert!(violated(&ops, &log_with_duplicate), "one note twice");
    let mut early = ops.clone();
    early[1] = read(11, 12, &[7, 8]);
    assert!(violated(&early, &right), "a read of what was not sent yet");
    let mut refused = ops.clone();
    refused[3].kind = write_kind(9, WriteOutcome::Refused);
    assert!(
        violated(&refused, &right),
        "recorded, and its one sending refused"
    );
    let mut denied = ops;
    denied.push(Op {
        kind: write_kind(8, WriteOutcome::Refused),
        ..write(21, 22, 8, 0)
    });
    assert!(violated(&denied, &right), "refused after it was recorded");
}

/// Note 9 is refused for one client and recorded for another. The two requests may begin in either
/// order, as long as no client was shown the leaf before the refused request began.
#[test]
fn a_note_that_was_refused_once_may_be_recorded_later() {
    let (ops, log) = valid_history();
    for (invoked, returned) in [(13, 14), (16, 29), (29, 60)] {
        let mut ops = ops.clone();
        ops.push(Op {
            kind: write_kind(9, WriteOutcome::Refused),
            ..write(invoked, returned, 9, 0)
        });
        assert_eq!(check(&ops, &log), Verdict::Linearizable(6), "{invoked}");
        assert!(search_accepts(&ops, &log), "{invoked}");
    }
    let mut late = ops;
    late.push(Op {
        kind: write_kind(9, WriteOutcome::Refused),
        ..write(31, 60, 9, 0)
    });
    assert!(violated(&late, &log), "asked after leaf 2 was acknowledged");
    assert!(!search_accepts(&late, &log));
}

#[test]
fn a_log_that_ends_too_early_is_not_called_right() {
    let (ops, _) = valid_history();
    let short = log(&[7, 8]);
    assert!(matches!(check(&ops[4..], &short), Verdict::Unknown(_)));
    assert!(matches!(check(&ops[3..4], &short), Verdict::Unknown(_)));
}

#[test]
fn a_history_that_shows_nothing_is_not_called_right() {
    let (ops, right) = valid_history();
    let empty_history = [
        read(1, 2, &[]),
        Op {
            returned_at: None,
            kind: write_kind(7, WriteOutcome::Unknown),
            ..write(0, 0, 7, 0)
        },
    ];
    assert!(matches!(check(&[], &log(&[])), Verdict::Unknown(_)));
    assert!(matches!(check(&empty_history, &right), Verdict::Unknown(_)));
    let mut regressing_ops = ops;
    regressing_ops[0].invoked_at = 11;
    assert!(
        matches!(check(&regressing_ops, &right), Verdict::Unknown(_)),
        "a clock that went back"
    );
}

/// The log as a sequential object, for the search-based checker.
struct LogSpec;

impl Specification for LogSpec {
    type State = Vec<u64>;
    type Operation = OperationKind;

    fn init() -> Vec<u64> {
        Vec::new()
    }

    fn apply(operation: &OperationKind, state: &Vec<u64>) -> (bool, Vec<u64>) {
        let mut after = state.clone();
        let fits = match operation {
            OperationKind::Read { size, root: shown } => {
                *size == count(state.len()) && *shown == root(state)
            }
            OperationKind::Write {
                id,
                outcome: written,
            } => {
                let position = state.iter().position(|it| it == id);
                if *written == WriteOutcome::Refused {
                    position.is_none()
                } else {
                    if position.is_none() {
                        after.push(*id);
                    }
                    let leaf_index = count(position.unwrap_or(state.len()));
                    *written == WriteOutcome::Unknown || *written == WriteOutcome::Leaf(leaf_index)
                }
            }
        };
        (fits, after)
    }
}

/// The answer of the search-based checker. The final log is added as a last read, which begins
/// after every response. Requests without a response end after that read. They may take effect
/// before it, or after it, which means never.
fn search_accepts(ops: &[Op], log: &FinalLog) -> bool {
    const END: u64 = 1_000_000;
    let leaves: Vec<u64> = log.leaves.iter().copied().flatten().collect();
    let last = read(END, END + 1, &leaves);
    let mut actions = Vec::new();
    for (process, op) in ops.iter().chain([&last]).enumerate() {
        let returned = op.returned_at.unwrap_or(END + 2);
        // At the same instant, invocations come before responses.
        actions.push((op.invoked_at, 0, process, Action::Call(op.kind.clone())));
        actions.push((returned, 1, process, Action::Response(op.kind.clone())));
    }
    actions.sort_by_key(|(at, kind, process, _)| (*at, *kind, *process));
    let actions = actions
        .into_iter()
        .map(|(_, _, process, action)| (process, action));
    WGLChecker::<LogSpec>::is_linearizable(History::from_actions(actions.collect()))
}

/// Generates a correct history. Each operation takes effect at an instant between its invocation
/// and its response, and returns the state at that instant.
fn random_history(random: &mut Random) -> (Vec<Op>, FinalLog) {
    let mut plans: Vec<(u64, u64, u64, u64)> = (0..2 + random.below(5))
        .map(|client| {
            let begin = random.below(30);
            let effect = begin + random.below(12);
            (effect, begin, effect + random.below(12), client)
        })
        .collect();
    plans.sort_unstable();
    let mut ids: Vec<u64> = Vec::new();
    let mut ops = Vec::new();
    for (_, invoked, end, client) in plans {
        let id = 1 + random.below(4);
        let position = ids.iter().position(|it| *it == id);
        let (returned, what) = match random.below(10) {
            0..=3 => (Some(end), read(0, 0, &ids).kind),
            4 | 5 if position.is_none() => (Some(end), write_kind(id, WriteOutcome::Refused)),
            6 => (None, write_kind(id, WriteOutcome::Unknown)),
            other => {
                let leaf_index = count(position.unwrap_or(ids.len()));
                if position.is_none() {
                    ids.push(id);
                }
                if other == 7 {
                    (None, write_kind(id, WriteOutcome::Unknown))
                } else {
                    (Some(end), write_kind(id, WriteOutcome::Leaf(leaf_index)))
                }
            }
        };
        ops.push(Op {
            client,
            invoked_at: invoked,
            returned_at: returned,
            kind: what,
        });
    }
    (ops, log(&ids))
}

/// Changes one operation or the log. Most changes make the history wrong, some do not.
fn tamper(random: &mut Random, ops: &mut [Op], final_log: &mut FinalLog) {
    let mut ids: Vec<u64> = final_log.leaves.iter().copied().flatten().collect();
    let leaves = ids.len();
    let one_of = |random: &mut Random, many: usize| {
        let one = random.below(count(many));
        usize::try_from(one).unwrap()
    };
    let chosen = one_of(random, ops.len());
    let chosen = &mut ops[chosen];
    match random.below(7) {
        0 => chosen.invoked_at = random.below(30).min(chosen.returned_at.unwrap_or(u64::MAX)),
        1 => {
            let later = chosen.invoked_at + random.below(30);
            chosen.returned_at = chosen.returned_at.map(|_| later);
        }
        2 => {
            let size = one_of(random, leaves + 1);
            if let OperationKind::Read { .. } = chosen.kind {
                chosen.kind = read(0, 0, &ids[..size]).kind;
            }
        }
        kind @ (3 | 4) => {
            let leaf_index = random.below(count(leaves) + 1);
            if let OperationKind::Write {
                outcome: written, ..
            } = &mut chosen.kind
            {
                chosen.returned_at = chosen.returned_at.or(Some(chosen.invoked_at + 5));
                *written = if kind == 3 {
                    WriteOutcome::Leaf(leaf_index)
                } else {
                    WriteOutcome::Refused
                };
            }
        }
        5 if leaves > 1 => {
            let first = one_of(random, leaves - 1);
            ids.swap(first, first + 1);
            *final_log = log(&ids);
        }
        _ if leaves > 0 => {
            ids.remove(one_of(random, leaves));
            *final_log = log(&ids);
        }
        _ => {}
    }
}

/// Compares both checkers on correct histories and on histories with one change. Each answer must
/// occur often enough for the comparison to be meaningful.
#[test]
fn a_checker_that_searches_says_the_same_of_every_small_history() {
    let mut random = Random::fork(1, "small histories");
    let mut right = 0;
    let mut violation_count = 0;
    let mut refused_once = 0;
    for number in 0..15_000 {
        let (mut ops, mut final_log) = random_history(&mut random);
        let untouched = number % 3 == 0;
        if !untouched {
            tamper(&mut random, &mut ops, &mut final_log);
        }
        let verdict = check(&ops, &final_log);
        match &verdict {
            Verdict::Linearizable(_) => right += 1,
            Verdict::Violated(_) => violation_count += 1,
            Verdict::Unknown(_) => continue,
        }
        let is_linearizable = matches!(verdict, Verdict::Linearizable(_));
        assert!(
            is_linearizable || !untouched,
            "{verdict:?}\n{ops:#?}\n{final_log:?}"
        );
        assert_eq!(
            is_linearizable,
            search_accepts(&ops, &final_log),
            "history {number}: {verdict:?}\n{ops:#?}\n{final_log:?}"
        );
        let refused_and_recorded = ops.iter().any(|op| match op.kind {
            OperationKind::Write {
                id,
                outcome: WriteOutcome::Refused,
            } => final_log.leaves.contains(&Some(id)),
            OperationKind::Write { .. } | OperationKind::Read { .. } => false,
        });
        refused_once += u64::from(refused_and_recorded && is_linearizable);
    }
    assert!(
        right > 3_000 && violation_count > 1_000 && refused_once > 200,
        "{right} right, {violation_count} wrong, {refused_once} of a note refused once and recorded"
    );
}

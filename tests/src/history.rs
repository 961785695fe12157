//! Checks that a history of client operations is linearizable, in the order of the log.
//!
//! In general this is a hard problem. Here the order is known: every note has one index in the log,
//! and every read returns the number of leaves that it saw. The history is linearizable exactly if
//! no operation returned before another one was invoked that comes earlier in this order. One pass
//! over the log checks this, in time n log n.
//!
//! A refusal only means that the note was not a leaf yet. If the same note is sent again, it may be
//! recorded later. A refused write can therefore take effect at any time before the leaf.
//!
//! The third answer is *unknown*. It is given if the log is missing, if it ends before the
//! acknowledged leaves, or if no client was shown a leaf. Such a history is never reported as
//! correct.
//!
//! `tests.rs` compares this checker with a search-based checker by another author.

use std::collections::{BTreeMap, BTreeSet};

/// One operation of one client. All clients share one clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Op {
    pub client: u64,
    pub invoked_at: u64,
    /// When it returned; `None` if the outcome is unknown.
    pub returned_at: Option<u64>,
    pub kind: OperationKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OperationKind {
    /// Records a note. The same note may be sent many times and is one leaf.
    Write { id: u64, outcome: WriteOutcome },
    /// Reads the size of the tree and its root.
    Read {
        /// Number of leaves.
        size: u64,
        /// The root over them.
        root: Vec<u8>,
    },
}

/// The outcome of a write, as its client was told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteOutcome {
    /// The note is this leaf.
    Leaf(u64),
    /// The note was refused. It was not a leaf at that time, and this request will not make it one.
    Refused,
    Unknown,
}

#[derive(Clone, Debug, Default)]
pub struct FinalLog {
    /// The notes in order; `None` for a leaf that no client wrote.
    pub leaves: Vec<Option<u64>>,
    /// The root of every tree size from 0, as far as known.
    pub roots: Vec<Vec<u8>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The history is linearizable. The number is the count of operations that were checked.
    Linearizable(usize),
    /// The history is not linearizable, for this reason.
    Violated(String),
    /// The history cannot be checked, for this reason.
    Unknown(String),
}

pub fn check(ops: &[Op], log: &FinalLog) -> Verdict {
    let leaves = log.leaves.iter().zip(0..);
    let leaves: BTreeMap<u64, u64> = leaves
        .filter_map(|(id, leaf)| id.map(|id| (id, leaf)))
        .collect();
    if let Some(why) = why_uncheckable(ops) {
        return Verdict::Unknown(why);
    }
    let mut points = Vec::new();
    for op in ops {
        match locate(op, log, &leaves) {
            Ok(point) => points.extend(point),
            Err(verdict) => return verdict,
        }
    }
    if let Some(duplicate) = repeated(&log.leaves) {
        return Verdict::Violated(format!("note {duplicate} is two leaves"));
    }
    let first_sent_at = first_writes(&points);
    let unwritten = log
        .leaves
        .iter()
        .flatten()
        .find(|id| !first_sent_at.contains_key(*id));
    if let Some(id) = unwritten {
        return Verdict::Violated(format!("note {id} is a leaf, but no client sent it"));
    }
    check_order(points, &first_sent_at)
}

/// Why the history cannot be checked, or `None` if it can.
fn why_uncheckable(ops: &[Op]) -> Option<String> {
    let has_seen_leaves = ops.iter().any(|op| match &op.kind {
        OperationKind::Read { size, .. } => *size > 0,
        OperationKind::Write {
            outcome: written, ..
        } => matches!(written, WriteOutcome::Leaf(_)),
    });
    if !has_seen_leaves {
        return Some("no client was shown a leaf".to_owned());
    }
    let backwards = ops.iter().find(|op| {
        op.returned_at
            .is_some_and(|returned| returned < op.invoked_at)
    });
    backwards.map(|op| format!("the clock of client {} went back", op.client))
}

/// The position of an operation in the log's order. `rank` is twice the leaf index for a write,
/// plus one, and twice the number of leaves for a read.
struct Point {
    rank: u64,
    invoked: u64,
    returned: Option<u64>,
    written_note: Option<u64>,
}

/// Finds the position of an operation in the log's order. `None` if it left no trace.
fn locate(op: &Op, log: &FinalLog, leaves: &BTreeMap<u64, u64>) -> Result<Option<Point>, Verdict> {
    let size = u64::try_from(log.leaves.len()).unwrap_or(u64::MAX);
    let point = |rank, writes, returned| Point {
        rank,
        invoked: op.invoked_at,
        returned,
        written_note: writes,
    };
    match &op.kind {
        OperationKind::Read {
            size: read_size,
            root,
        } => {
            if *read_size > size {
                return Err(Verdict::Unknown(format!(
                    "a read saw {read_size} leaves, but this log has {size}"
                )));
            }
            let position = usize::try_from(*read_size).ok();
            match position.and_then(|position| log.roots.get(position)) {
                Some(log_root) if log_root == root => {}
                Some(_) => {
                    return Err(Verdict::Violated(format!(
                        "a read saw another root over {read_size} leaves"
                    )));
                }
                None => {
                    return Err(Verdict::Unknown(format!("no root is known at {read_size}")));
                }
            }
            // A read comes after the last leaf that it saw and before the next one.
            let rank = read_size.saturating_mul(2);
            Ok(Some(point(rank, None, op.returned_at)))
        }
        OperationKind::Write {
            id,
            outcome: written,
        } => {
            let leaf = leaves.get(id).copied();
            match (written, leaf) {
                (WriteOutcome::Leaf(index), None) if *index >= size => Err(Verdict::Unknown(
                    format!("note {id} was acknowledged as leaf {index}, but this log has {size}"),
                )),
                (WriteOutcome::Leaf(index), leaf) if leaf != Some(*index) => {
                    Err(Verdict::Violated(format!(
                        "note {id} was acknowledged as leaf {index} and is {leaf:?}"
                    )))
                }
                (WriteOutcome::Leaf(_) | WriteOutcome::Unknown, Some(leaf)) => Ok(Some(point(
                    leaf.saturating_mul(2).saturating_add(1),
                    Some(*id),
                    op.returned_at,
                ))),
                // A refused write is placed as early as its client allows, so its response time
                // restricts nothing. But an operation that shows the leaf must not have returned
                // before the refused write was invoked.
                (WriteOutcome::Refused, Some(leaf)) => {
                    Ok(Some(point(leaf.saturating_mul(2), None, None)))
                }
                (WriteOutcome::Leaf(_) | WriteOutcome::Refused | WriteOutcome::Unknown, _) => {
                    Ok(None)
                }
            }
        }
    }
}

fn repeated(leaves: &[Option<u64>]) -> Option<u64> {
    let mut unique_notes = BTreeSet::new();
    leaves
        .iter()
        .flatten()
        .find(|id| !unique_notes.insert(**id))
        .copied()
}

/// When each note was first sent.
fn first_writes(points: &[Point]) -> BTreeMap<u64, u64> {
    let mut first_times = BTreeMap::new();
    for point in points {
        if let Some(id) = point.written_note {
            let first = first_times.entry(id).or_insert(point.invoked);
            *first = point.invoked.min(*first);
        }
    }
    first_times
}

/// Checks that no operation returned before an earlier one in this order was invoked.
fn check_order(mut points: Vec<Point>, first_sent_at: &BTreeMap<u64, u64>) -> Verdict {
    let count = points.len();
    points.sort_by_key(|point| point.rank);
    let mut latest = 0;
    let mut next = points.as_slice();
    while let Some(first) = next.first() {
        let class_size = next
            .iter()
            .take_while(|point| point.rank == first.rank)
            .count();
        let (class, rest) = next.split_at(class_size);
        next = rest;
        for point in class {
            // A note that was sent several times counts at the index where it was first recorded.
            // Only its first request restricts later operations. Each of its responses is
            // restricted by the operations before it.
            let start_time = match point.written_note {
                Some(id) => first_sent_at.get(&id).copied().unwrap_or(point.invoked),
                None => point.invoked,
            };
            let earliest = if point.written_note.is_some() {
                start_time.max(latest)
            } else {
                latest
            };
            if point.returned.is_some_and(|returned| returned < earliest) {
                return Verdict::Violated(format!(
                    "an operation returned at {:?}, but comes after one that was invoked at {earliest}",
                    point.returned
                ));
            }
        }
        let start_time = class.iter().map(|point| match point.written_note {
            Some(id) => first_sent_at.get(&id).copied().unwrap_or(point.invoked),
            None => point.invoked,
        });
        latest = latest.max(start_time.max().unwrap_or(0));
    }
    Verdict::Linearizable(count)
}

#[cfg(test)]
mod tests;

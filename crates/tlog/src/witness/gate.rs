//! Decides when a node of the log may cosign. A node acts as a witness of its own cluster: one
//! honest key never makes two contradictory cosignatures, whatever restarts, snapshots and changes
//! of leader come between them.

use crate::merkle::{Hash, TreeSize};
use crate::note::UnixSeconds;

use crate::witness::LastSigned;

/// How far a node's clock may be ahead of the other nodes' before it refuses to state a time. This
/// is far more than synchronised clocks ever differ, and so little that a signed time that was
/// ahead soon lies in the past.
pub const MAX_CLOCK_AHEAD_SECONDS: u64 = 60;

/// The tree head that a round wants cosigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProposedHead {
    pub size: TreeSize,
    /// The root that the requesting node computed over them.
    pub root: Hash,
}

/// Roots of the node's own tree, as far as the entries that made it are on the node's own disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwnRoots {
    /// At the requested size. `None` while an entry below it is not applied, or not flushed by this
    /// node's own log writer.
    pub at_requested_size: Option<Hash>,
    /// At the size signed last. Used only if that is below the requested size.
    pub at_signed_size: Option<Hash>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clocks {
    pub own: UnixSeconds,
    /// The [`upper_median`] of the clocks of all reachable nodes, this one included.
    pub median: UnixSeconds,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub enum Decision {
    /// Save `state` durably, unless it is the one already saved. Then cosign its size and root at
    /// its time, which is never earlier than the one signed last.
    Sign { state: LastSigned },
    /// This node does not have all entries below that size yet: request it again later.
    NotYet,
    /// A larger tree was signed already. The requesting node must catch up first.
    RequesterBehind { signed: TreeSize },
    /// The same leaves should have given the same root, so this node or the requesting one is
    /// wrong. Evidence is saved, and this node stops cosigning until an operator acts.
    Mismatch {
        /// This node's own root at the requested size.
        own: Hash,
    },
    /// This node's own tree no longer begins with the tree that it signed. It stops cosigning until
    /// an operator acts.
    OwnTreeRewritten {
        signed: LastSigned,
        /// The root of its tree at that size now.
        own: Hash,
    },
    /// This node's clock is too far ahead of the others' to state a time. Nothing is signed.
    ClockAhead { ahead_seconds: u64 },
}

/// Decides whether a node cosigns the requested tree head, given what it signed last.
///
/// The more harmful problem is reported first: a wrong tree before a late one. The clock is checked
/// only for a tree that would be signed.
pub fn decide_cosigning(
    last: Option<&LastSigned>,
    request: &ProposedHead,
    own_roots: &OwnRoots,
    clocks: &Clocks,
) -> Decision {
    let Some(own_root) = own_roots.at_requested_size else {
        return Decision::NotYet;
    };
    if own_root != request.root {
        return Decision::Mismatch { own: own_root };
    }
    if let Some(last) = last {
        if request.size < last.size {
            return Decision::RequesterBehind { signed: last.size };
        }
        let own_at_last = if request.size == last.size {
            Some(own_root)
        } else {
            own_roots.at_signed_size
        };
        match own_at_last {
            // A tree that has the larger size also has the smaller one, so its root can be shown
            // later.
            None => return Decision::NotYet,
            Some(own) if own != last.root => {
                return Decision::OwnTreeRewritten { signed: *last, own };
            }
            Some(_) => {}
        }
    }
    let ahead_seconds = clocks.own.seconds_since(clocks.median);
    if ahead_seconds > MAX_CLOCK_AHEAD_SECONDS {
        return Decision::ClockAhead { ahead_seconds };
    }
    let state = LastSigned {
        size: request.size,
        root: request.root,
        time: last.map_or(clocks.own, |last| last.time.max(clocks.own)),
    };
    Decision::Sign { state }
}

/// The upper median: of an even number of clocks, the later of the two in the middle. `None`
/// without clocks.
pub fn upper_median(clocks: &mut [UnixSeconds]) -> Option<UnixSeconds> {
    clocks.sort_unstable();
    clocks.get(clocks.len() >> 1).copied()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::merkle;

    const NOW: u64 = 1_000_000;

    fn root(name: &str) -> Hash {
        merkle::sha256(name.as_bytes())
    }

    fn signed(size: u64, name: &str, time: u64) -> LastSigned {
        LastSigned {
            size: TreeSize::new(size),
            root: root(name),
            time: UnixSeconds::new(time),
        }
    }

    /// One row: what was signed last, the request, the node's own roots at the requested and at the
    /// last size, its own clock and the median, and the decision.
    struct Row {
        label: &'static str,
        last: Option<LastSigned>,
        proposed: (u64, &'static str),
        at_asked: Option<&'static str>,
        at_signed: Option<&'static str>,
        clocks: (u64, u64),
        decision: Decision,
    }

    fn check(rows: Vec<Row>) {
        for row in rows {
            let (size, proposed) = row.proposed;
            let decision = decide_cosigning(
                row.last.as_ref(),
                &ProposedHead {
                    size: TreeSize::new(size),
                    root: root(proposed),
                },
                &OwnRoots {
                    at_requested_size: row.at_asked.map(root),
                    at_signed_size: row.at_signed.map(root),
                },
                &Clocks {
                    own: UnixSeconds::new(row.clocks.0),
                    median: UnixSeconds::new(row.clocks.1),
                },
            );
            assert_eq!(decision, row.decision, "{}", row.label);
        }
    }

    fn sign(size: u64, name: &str, time: u64) -> Decision {
        Decision::Sign {
            state: signed(size, name, time),
        }
    }

    #[test]
    fn a_tree_is_signed_once_its_own_root_is_the_one_asked_for() {
        check(vec![
            Row {
                label: "nothing was signed before",
                last: None,
                proposed: (5, "r5"),
                at_asked: Some("r5"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: sign(5, "r5", NOW),
            },
            Row {
                label: "the tree grew from what was signed",
                last: Some(signed(3, "r3", NOW - 9)),
                proposed: (5, "r5"),
                at_asked: Some("r5"),
                at_signed: Some("r3"),
                clocks: (NOW, NOW),
                decision: sign(5, "r5", NOW),
            },
            Row {
                label: "the same head again, later",
                last: Some(signed(5, "r5", NOW - 9)),
                proposed: (5, "r5"),
                at_asked: Some("r5"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: sign(5, "r5", NOW),
            },
            Row {
                label: "the same head again in the same second",
                last: Some(signed(5, "r5", NOW)),
                proposed: (5, "r5"),
                at_asked: Some("r5"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: sign(5, "r5", NOW),
            },
        ]);
    }

    #[test]
    fn gate_waits_for_a_tree_that_is_not_flushed() {
        check(vec![
            Row {
                label: "the size asked for is not flushed",
                last: None,
                proposed: (5, "r5"),
                at_asked: None,
                at_signed: None,
                clocks: (NOW, NOW),
                decision: Decision::NotYet,
            },
            Row {
                label: "the size signed last cannot be shown",
                last: Some(signed(3, "r3", NOW)),
                proposed: (5, "r5"),
                at_asked: Some("r5"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: Decision::NotYet,
            },
        ]);
    }

    #[test]
    fn two_histories_are_never_signed() {
        let last = signed(5, "r5", NOW - 9);
        check(vec![
            Row {
                label: "another root than the node's own",
                last: None,
                proposed: (5, "x5"),
                at_asked: Some("r5"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: Decision::Mismatch { own: root("r5") },
            },
            Row {
                label: "another root at a size below the last: the tree matters more than the size",
                last: Some(last),
                proposed: (3, "x3"),
                at_asked: Some("r3"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: Decision::Mismatch { own: root("r3") },
            },
            Row {
                label: "a smaller tree than was signed",
                last: Some(last),
                proposed: (3, "r3"),
                at_asked: Some("r3"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: Decision::RequesterBehind {
                    signed: TreeSize::new(5),
                },
            },
            Row {
                label: "the own tree changed at the very size signed",
                last: Some(last),
                proposed: (5, "x5"),
                at_asked: Some("x5"),
                at_signed: None,
                clocks: (NOW, NOW),
                decision: Decision::OwnTreeRewritten {
                    signed: last,
                    own: root("x5"),
                },
            },
            Row {
                label: "the own tree changed below the size asked for",
                last: Some(last),
                proposed: (8, "x8"),
                at_asked: Some("x8"),
                at_signed: Some("x5"),
                clocks: (NOW, NOW),
                decision: Decision::OwnTreeRewritten {
                    signed: last,
                    own: root("x5"),
                },
            },
        ]);
    }

    /// The last signature was at NOW.
    #[test]
    fn a_clock_that_went_back_states_the_last_time_again() {
        check(vec![
            Row {
                label: "a larger tree",
                last: Some(signed(3, "r3", NOW)),
                proposed: (5, "r5"),
                at_asked: Some("r5"),
                at_signed: Some("r3"),
                clocks: (NOW - 30, NOW - 30),
                decision: sign(5, "r5", NOW),
            },
            Row {
                label: "the same tree",
                last: Some(signed(3, "r3", NOW)),
                proposed: (3, "r3"),
                at_asked: Some("r3"),
                at_signed: None,
                clocks: (NOW - 30, NOW),
                decision: sign(3, "r3", NOW),
            },
        ]);
    }

    #[test]
    fn a_clock_that_leads_the_median_by_more_than_a_minute_states_no_time() {
        let row = |own, decision| Row {
            label: "own clock against the median",
            last: Some(signed(3, "r3", NOW - 500)),
            proposed: (5, "r5"),
            at_asked: Some("r5"),
            at_signed: Some("r3"),
            clocks: (own, NOW),
            decision,
        };
        check(vec![
            row(NOW + 60, sign(5, "r5", NOW + 60)),
            row(NOW + 61, Decision::ClockAhead { ahead_seconds: 61 }),
            row(NOW - 400, sign(5, "r5", NOW - 400)),
            Row {
                label: "a wrong tree is told before a wrong clock",
                last: None,
                proposed: (5, "x5"),
                at_asked: Some("r5"),
                at_signed: None,
                clocks: (NOW + 61, NOW),
                decision: Decision::Mismatch { own: root("r5") },
            },
        ]);
    }

    #[test]
    fn the_upper_median_of_an_even_number_is_the_later() {
        for (clocks, median) in [
            (vec![], None),
            (vec![7], Some(7)),
            (vec![9, 7], Some(9)),
            (vec![9, 7, 8], Some(8)),
            (vec![1, 4, 3, 2], Some(3)),
            (vec![0, 0, 900, 1, 1], Some(1)),
        ] {
            let mut clocks: Vec<_> = clocks.into_iter().map(UnixSeconds::new).collect();
            assert_eq!(upper_median(&mut clocks), median.map(UnixSeconds::new));
        }
    }
}

//! Compares states, which are not signed. Two nodes that applied the same entries have the same digests. If they
//! differ, one of them may also have sent the digest of another moment than it stated. So a difference counts only once
//! a later exchange has found it at the same place again.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::time::Duration;

use crate::merkle::TreeSize;

/// The least time between the first comparison of a place and one that confirms it: longer than a node takes to
/// announce what it has written, shorter than a round of gossip.
pub const MIN_RECHECK_DELAY: Duration = Duration::from_millis(500);

/// How many of a peer's log positions may wait for a comparison. The newest are kept, and every round tries each.
pub const MAX_RECHECKS: usize = 8;

/// A position at which two states are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DigestPosition {
    /// Everything derived from the leaves of a tree of this size.
    Leaves(TreeSize),
    /// Everything else, after the log entry with this index.
    SideState(u64),
}

/// The result of comparing states in one exchange with a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateComparison {
    /// There was no place with a digest from both nodes.
    NotCompared,
    Agrees,
    /// The states differ at this place for the first time. That does not count yet.
    FirstMismatch(DigestPosition),
    Differs(DigestPosition),
}

/// The places at which peers' states differed from this node's.
#[derive(Debug, Default)]
pub struct StateMismatches {
    /// Each with the time of the first comparison.
    // INVARIANT: at most `MAX_RECHECKS` a peer.
    mismatches: BTreeMap<u64, BTreeMap<DigestPosition, Duration>>,
}

impl StateMismatches {
    /// Takes in one exchange with `peer` at `now`, time since any fixed instant: whether the digests were equal, by
    /// place.
    pub fn compare(
        &mut self,
        peer: u64,
        equal: &BTreeMap<DigestPosition, bool>,
        now: Duration,
    ) -> StateComparison {
        let mismatches = self.mismatches.entry(peer).or_default();
        for (position, _) in equal.iter().filter(|(_, equal)| **equal) {
            // Each digest covers the one before it, so equal digests here mean equal digests at every place before.
            mismatches.retain(|other, _| is_not_covered_by(*other, *position));
        }
        let differing_positions = || {
            let unequal = equal.iter().filter(|(_, equal)| !**equal);
            unequal.map(|(position, _)| *position)
        };
        let confirmed_position = differing_positions().find(|position| {
            let mismatch_since = mismatches.get(position);
            mismatch_since.is_some_and(|mismatch_since| {
                now.saturating_sub(*mismatch_since) >= MIN_RECHECK_DELAY
            })
        });
        for position in differing_positions() {
            mismatches.entry(position).or_insert(now);
        }
        while mismatches.len() > MAX_RECHECKS {
            let oldest = mismatches
                .iter()
                .min_by_key(|(_, mismatch_since)| **mismatch_since);
            let Some(oldest) = oldest.map(|(position, _)| *position) else {
                break;
            };
            mismatches.remove(&oldest);
        }
        match (confirmed_position, differing_positions().next()) {
            (Some(position), _) => StateComparison::Differs(position),
            (None, Some(position)) => StateComparison::FirstMismatch(position),
            (None, None) if equal.is_empty() => StateComparison::NotCompared,
            (None, None) => StateComparison::Agrees,
        }
    }

    pub fn positions_to_recheck(&self, peer: u64) -> Vec<DigestPosition> {
        let mismatches = self.mismatches.get(&peer);
        mismatches
            .into_iter()
            .flat_map(BTreeMap::keys)
            .copied()
            .collect()
    }
}

/// Whether equal digests at `equal` say nothing about `position`.
fn is_not_covered_by(position: DigestPosition, equal: DigestPosition) -> bool {
    match (position, equal) {
        (DigestPosition::Leaves(position), DigestPosition::Leaves(equal)) => position > equal,
        (DigestPosition::SideState(position), DigestPosition::SideState(equal)) => position > equal,
        (DigestPosition::Leaves(_), DigestPosition::SideState(_))
        | (DigestPosition::SideState(_), DigestPosition::Leaves(_)) => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: u64 = 2;

    /// One exchange after so many milliseconds: log entries with whether the digests were equal.
    fn compare(states: &mut StateMismatches, ms: u64, entries: &[(u64, bool)]) -> StateComparison {
        let entries = entries.iter();
        let equal = entries.map(|(index, equal)| (DigestPosition::SideState(*index), *equal));
        states.compare(PEER, &equal.collect(), Duration::from_millis(ms))
    }

    #[test]
    fn a_difference_counts_when_it_is_found_again_at_the_same_place() {
        let mut states = StateMismatches::default();
        let first = StateComparison::FirstMismatch(DigestPosition::SideState(7));
        assert_eq!(compare(&mut states, 0, &[(7, false)]), first);
        // The node may still be about to announce what it has written.
        assert_eq!(compare(&mut states, 499, &[(7, false)]), first);
        assert_eq!(
            states.positions_to_recheck(PEER),
            [DigestPosition::SideState(7)]
        );
        let again = compare(&mut states, 500, &[(7, false), (90, false)]);
        assert_eq!(
            again,
            StateComparison::Differs(DigestPosition::SideState(7))
        );
    }

    /// A node that pairs a digest with a wrong position does so at another position each time.
    #[test]
    fn differences_at_ever_new_places_never_count() {
        let mut states = StateMismatches::default();
        for second in 0..100 {
            let found = compare(&mut states, second * 1_000, &[(second * 50, false)]);
            assert!(matches!(found, StateComparison::FirstMismatch(_)));
        }
        assert_eq!(states.positions_to_recheck(PEER).len(), MAX_RECHECKS);
    }

    #[test]
    fn equal_digests_settle_every_place_before() {
        let mut states = StateMismatches::default();
        compare(&mut states, 0, &[(7, false), (9, false)]);
        assert_eq!(
            compare(&mut states, 1_000, &[(8, true)]),
            StateComparison::Agrees
        );
        assert_eq!(
            states.positions_to_recheck(PEER),
            [DigestPosition::SideState(9)]
        );
        let found = compare(&mut states, 2_000, &[(7, false)]);
        assert_eq!(
            found,
            StateComparison::FirstMismatch(DigestPosition::SideState(7))
        );
    }

    #[test]
    fn one_peer_confirms_nothing_about_another() {
        let mut states = StateMismatches::default();
        compare(&mut states, 0, &[(7, false)]);
        let other = BTreeMap::from([(DigestPosition::SideState(7), false)]);
        let found = states.compare(3, &other, Duration::from_secs(1));
        assert_eq!(
            found,
            StateComparison::FirstMismatch(DigestPosition::SideState(7))
        );
        assert_eq!(
            states.compare(3, &BTreeMap::new(), Duration::from_secs(2)),
            StateComparison::NotCompared
        );
    }
}

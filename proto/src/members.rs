//! The members of a cluster as its leader reports them: how far each has caught up, and which of them should vote next.
//!
//! The leader uses [`next_voters`] to move the voters towards the manifest in force.

use std::collections::BTreeSet;

use crate::v1::NodeStatus;
use crate::v1::node_status::Member;

/// A member has caught up if it is at most this many log entries behind the leader.
pub const MAX_LAG_ENTRIES: u64 = 250;

/// A member is unreachable if it has not answered the leader for longer than this.
const UNREACHABLE_MS: u64 = 1_000;

/// The voters. While the membership changes, these are the old and the new ones.
pub fn voters(leader: &NodeStatus) -> BTreeSet<u64> {
    let members = leader.members.iter().filter(|member| member.voter);
    members.map(|member| member.ordinal).collect()
}

pub fn member(leader: &NodeStatus, ordinal: u64) -> Option<&Member> {
    let mut members = leader.members.iter();
    members.find(|member| member.ordinal == ordinal)
}

pub fn member_named<'s>(leader: &'s NodeStatus, id: &str) -> Option<&'s Member> {
    leader.members.iter().find(|member| member.name == id)
}

/// How many log entries a member is behind the leader, if the leader knows.
pub fn entries_behind(leader: &NodeStatus, member: &Member) -> Option<u64> {
    if member.ordinal == leader.ordinal {
        return Some(0);
    }
    let matched_index = member.matched_index?;
    Some(leader.last_log_index.saturating_sub(matched_index))
}

pub fn is_responding(leader: &NodeStatus, member: &Member) -> bool {
    let age = member.answered_ms_ago;
    member.ordinal == leader.ordinal || age.is_some_and(|age| age <= UNREACHABLE_MS)
}

/// Whether a member answers the leader and has caught up with it.
pub fn is_caught_up(leader: &NodeStatus, member: &Member) -> bool {
    is_responding(leader, member)
        && entries_behind(leader, member).is_some_and(|entries| entries <= MAX_LAG_ENTRIES)
}

pub fn is_majority_responding(leader: &NodeStatus, voters: &BTreeSet<u64>) -> bool {
    let members = leader.members.iter();
    let responding_voters =
        members.filter(|it| voters.contains(&it.ordinal) && is_responding(leader, it));
    responding_voters.count().saturating_mul(2) > voters.len()
}

/// The next change of voters towards `nodes`, the nodes that the manifest in force names. `None` if nothing is left to
/// do, or if no change is safe now.
///
/// One step gives a vote to every node that has caught up, and removes the votes of all members that the manifest no
/// longer names. No step is taken if a majority of the new voters would not answer, or if it would leave fewer voters
/// than both the current membership and the manifest have.
pub fn next_voters(leader: &NodeStatus, nodes: &BTreeSet<u64>) -> Option<BTreeSet<u64>> {
    let current = voters(leader);
    let may_vote = |member: &&Member| {
        let can_join = || is_caught_up(leader, member) && !member.excluded;
        nodes.contains(&member.ordinal) && (member.voter || can_join())
    };
    let next = leader.members.iter().filter(may_vote);
    let next: BTreeSet<u64> = next.map(|member| member.ordinal).collect();
    let is_due = leader.joint || next != current;
    let is_safe =
        is_majority_responding(leader, &next) && next.len() >= current.len().min(nodes.len());
    (is_due && is_safe).then_some(next)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn member(ordinal: u64, voter: bool, matched_index: u64, age: u64) -> Member {
        Member {
            ordinal,
            voter,
            matched_index: Some(matched_index),
            answered_ms_ago: Some(age),
            ..Member::default()
        }
    }

    /// Node 1 leads, at log position 1,000.
    fn leader_status(members: Vec<Member>) -> NodeStatus {
        NodeStatus {
            ordinal: 1,
            last_log_index: 1_000,
            members,
            ..NodeStatus::default()
        }
    }

    #[test]
    fn near_is_who_answers_and_holds_nearly_all() {
        let has_caught_up = |matched_index, age| {
            let member = member(2, true, matched_index, age);
            is_caught_up(&leader_status(Vec::new()), &member)
        };
        assert!(has_caught_up(750, 1_000));
        assert!(!has_caught_up(749, 0));
        assert!(!has_caught_up(1_000, 1_001));
    }

    #[test]
    fn a_spare_gets_the_vote_of_a_dead_node_when_it_has_caught_up() {
        let with_spare = |matched_index| {
            leader_status(vec![
                member(1, true, 1_000, 0),
                member(2, true, 1_000, 0),
                member(3, true, 10, 60_000),
                member(4, false, matched_index, 0),
            ])
        };
        let nodes = [1, 2, 4].into();
        assert_eq!(next_voters(&with_spare(400), &nodes), None);
        assert_eq!(next_voters(&with_spare(900), &nodes), Some(nodes.clone()));
        // The manifest version that names the spare is not in force yet.
        assert_eq!(next_voters(&with_spare(900), &[1, 2, 3].into()), None);
        let mut excluded = with_spare(900);
        excluded.members[3].excluded = true;
        assert_eq!(next_voters(&excluded, &nodes), None);
    }

    #[test]
    fn a_change_that_broke_off_is_finished() {
        let mut joint = leader_status((1..=4).map(|node| member(node, true, 1_000, 0)).collect());
        joint.joint = true;
        for nodes in [[1, 2, 4].into(), [1, 2, 3, 4].into()] {
            assert_eq!(next_voters(&joint, &nodes), Some(nodes));
        }
    }

    prop_compose! {
        fn any_member(ordinal: u64)(
            voter in any::<bool>(), excluded in any::<bool>(), matched in 600..=1_000_u64, age in 0..=2_000_u64,
        ) -> Member {
            Member { excluded, ..member(ordinal, voter, matched, age) }
        }
    }

    fn any_cluster() -> impl Strategy<Value = NodeStatus> {
        let members: Vec<_> = (1..=7).map(any_member).collect();
        let presence = proptest::collection::vec(any::<bool>(), 7);
        (members, presence, any::<bool>()).prop_map(|(members, presence, joint)| {
            let members = members.into_iter().zip(presence);
            let members = members.filter(|(member, presence)| *presence || member.ordinal == 1);
            let members = members.map(|(member, _)| member).collect();
            NodeStatus {
                joint,
                ..leader_status(members)
            }
        })
    }

    proptest! {
        /// For any manifest and any state of the members, a majority of the next voters can be reached.
        #[test]
        fn a_majority_of_the_next_voters_is_reachable(
            mut leader in any_cluster(),
            nodes in proptest::collection::btree_set(1..=7_u64, 1..=7),
        ) {
            let current = voters(&leader);
            let Some(next) = next_voters(&leader, &nodes) else { return Ok(()) };
            let reachable = next.iter().filter(|node| is_responding(&leader, member_of(&leader, **node)));
            prop_assert!(reachable.count() > next.len() / 2);
            prop_assert!(next.is_subset(&nodes));
            prop_assert!(next.len() >= current.len().min(nodes.len()), "{current:?} shrank to {next:?}");
            for joined in next.difference(&current) {
                let joined = member_of(&leader, *joined);
                prop_assert!(is_caught_up(&leader, joined) && !joined.excluded);
            }
            // One step does everything that is possible now.
            for member in &mut leader.members {
                member.voter = next.contains(&member.ordinal);
            }
            leader.joint = false;
            prop_assert_eq!(next_voters(&leader, &nodes), None);
        }
    }

    fn member_of(leader: &NodeStatus, ordinal: u64) -> &Member {
        super::member(leader, ordinal).expect("a voter is a member")
    }
}

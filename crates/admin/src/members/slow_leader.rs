//! Finds a leader that still gives receipts, but is too slow for its followers' checks. The nodes do not replace it, and
//! their own faults would blame the followers.

use proto::health::Cause;
use proto::v1::NodeStatus;

use super::faults::{self, Fault};
use super::outage::Outage;
use super::{View, links, view};

/// The checks that fail on a sound node whose leader answers late.
const LATE_ANSWER_CAUSES: [Cause; 8] = [
    Cause::NoLeader,
    Cause::Unconfirmed,
    Cause::LinkBroken,
    Cause::Behind,
    Cause::SignsLate,
    Cause::TestUnrecorded,
    Cause::TestUnapplied,
    Cause::TestUnsigned,
];

/// The id of the leader, if a majority of the voters fails only checks that need it, and they reach each other.
pub fn detect(view: &View) -> Option<&str> {
    let leader = view.leader().ok()?.status;
    let voters = view::voters(leader);
    let is_held_up = |it: &&NodeStatus| {
        let is_follower = it.leader == leader.ordinal && it.ordinal != leader.ordinal;
        let faults = faults::list(it);
        let is_late_answer = |fault: &Fault<'_>| LATE_ANSWER_CAUSES.contains(&fault.cause);
        let only_waits = !faults.is_empty() && faults.iter().all(is_late_answer);
        is_follower && voters.contains(&it.ordinal) && !it.ready && only_waits
    };
    let followers = view.statuses().filter(is_held_up);
    let followers: Vec<&str> = followers.map(|it| it.node.as_str()).collect();
    let is_majority = links::largest_linked_set(view, &followers).len() > voters.len() / 2;
    (is_majority && Outage::detect(view).is_none()).then_some(&leader.node)
}

//! The verdicts if no receipt comes, or if the leader is slow. Every screen prints them before the symptoms.

use proto::health::Cause;
use proto::v1::NodeStatus;
use serde::Serialize;

use super::faults::{self, Fault};
use super::majority::Voters;
use super::{View, health, links, view};

/// The nodes replace a leader after four seconds, so a longer wait needs a person.
const LONG_WAIT_SECONDS: u64 = 5;

/// A time without receipts.
#[derive(Debug, Serialize)]
pub struct Outage {
    pub(crate) seconds: u64,
    /// The leader, if the other nodes are a majority that can work without it.
    #[serde(rename = "stop")]
    pub(crate) node_to_stop: Option<String>,
    pub verdict: String,
    /// The voters, of which the leader never counts as healthy.
    #[serde(skip)]
    pub(super) voters: Voters,
}

impl Outage {
    /// `None` if no reports wait, and if only a minority says that they do.
    pub fn detect(view: &View) -> Option<Self> {
        let statuses = || view.statuses();
        let waited_seconds = |status: &NodeStatus| status.waited_ms.unwrap_or(0) / 1_000;
        let is_waiting = |status: &&NodeStatus| waited_seconds(status) >= LONG_WAIT_SECONDS;
        if statuses().any(|it| it.path_works == Some(true) && !is_waiting(&it)) {
            return None;
        }
        let status = statuses().filter(is_waiting).max_by_key(|it| it.term)?;
        let seconds = statuses().filter(is_waiting).map(waited_seconds).min()?;
        let leader = health::named_leader(view);
        let has_silent_node = view.silent_addresses().next().is_some();
        let is_leader_silent = has_silent_node && leader.is_some_and(|id| view.node(id).is_err());
        let waiting_count = statuses().filter(is_waiting).count() + usize::from(is_leader_silent);
        if waiting_count <= view::voters(status).len() / 2 {
            return None;
        }
        let voters = Voters::without_leader(view, status, leader);
        let node_to_stop = leader.filter(|_| voters.has_healthy_majority());
        let problems = voters.problems().join(", ");
        let cause = match node_to_stop {
            Some(node) => format!("{node} leads and gets no work done. Stop {node}."),
            None if voters.has_healthy_majority() => "The nodes elect no leader.".to_owned(),
            None => format!("Too few nodes work: {problems}. Start or fix them."),
        };
        Some(Self {
            seconds,
            node_to_stop: node_to_stop.map(str::to_owned),
            verdict: format!("No receipt for {seconds} s. {cause}"),
            voters,
        })
    }
}

/// The checks that fail on a sound node whose leader answers late.
const LATE_ANSWER_CAUSES: [Cause; 8] = [
    Cause::NoLeader,
    Cause::ReadUnconfirmed,
    Cause::LinkBroken,
    Cause::LogBehind,
    Cause::SignsLate,
    Cause::TestUnrecorded,
    Cause::TestUnapplied,
    Cause::TestUnsigned,
];

/// The id of the leader, if a majority of the voters fails only checks that need it, and they reach each other. It
/// still gives receipts, so the nodes do not replace it, and their own faults would blame the followers.
pub(crate) fn slow_leader(view: &View) -> Option<&str> {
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

/// The leader that gets no work done, or is slow.
pub(crate) fn blamed_leader(view: &View) -> Option<String> {
    let stuck_leader = Outage::detect(view).and_then(|it| it.node_to_stop);
    stuck_leader.or_else(|| slow_leader(view).map(str::to_owned))
}

#[cfg(test)]
mod tests {
    use cluster_client::answer::NodeFailure;
    use proto::v1::NodeStatus;
    use proto::v1::node_status::Member;

    use super::*;
    use crate::health::Verdict;
    use crate::members::{checkup, health};

    const STOP: &str = "No receipt for 32 s. n2 leads and gets no work done. Stop n2.";

    /// Three nodes, of which n2 leads and the others have waited for 32 s.
    fn view(change: impl FnOnce(&mut [Option<NodeStatus>; 3])) -> View {
        let member = |ordinal| Member {
            ordinal,
            name: format!("n{ordinal}"),
            api_address: format!("h:{ordinal}"),
            voter: true,
            ..Member::default()
        };
        let mut nodes = [1, 2, 3].map(|ordinal| {
            Some(NodeStatus {
                node: format!("n{ordinal}"),
                ordinal,
                role: if ordinal == 2 { "leader" } else { "follower" }.to_owned(),
                leader: 2,
                ready: true,
                has_leader: Some(true),
                members: (1..=3).map(member).collect(),
                waited_ms: Some(if ordinal == 2 { 0 } else { 32_400 }),
                ..NodeStatus::default()
            })
        });
        change(&mut nodes);
        let answer = |(port, status): (u16, Option<NodeStatus>)| {
            let address = format!("h:{port}").parse().unwrap();
            (address, status.ok_or(NodeFailure::TimedOut))
        };
        View {
            nodes: (1..).zip(nodes).map(answer).collect(),
        }
    }

    fn verdict(view: &View) -> Option<String> {
        Outage::detect(view).map(|outage| outage.verdict)
    }

    fn node_mut(nodes: &mut [Option<NodeStatus>; 3], ordinal: usize) -> &mut NodeStatus {
        nodes[ordinal - 1].as_mut().unwrap()
    }

    #[test]
    fn outage_names_the_leader_whether_it_answers_or_not() {
        for view in [view(|_| {}), view(|it| it[1] = None)] {
            assert_eq!(verdict(&view).as_deref(), Some(STOP));
            assert_eq!(health::silent_leader_message(&view), None);
            assert_eq!(checkup::restartable_nodes(&view), ["n2"]);
            assert_eq!(Verdict::of_nodes(&view).faults(), [STOP]);
        }
    }

    #[test]
    fn outage_spares_the_leader_if_the_others_cannot_do_without_it() {
        let stopped = view(|it| node_mut(it, 3).cosigning_stopped = "another tree".to_owned());
        let unlinked =
            view(|it| node_mut(it, 1).members[2].connection_error = "expired".to_owned());
        for (view, problem) in [
            (stopped, "n3 has stopped cosigning"),
            (unlinked, "has a broken link"),
        ] {
            let verdict = verdict(&view).unwrap();
            assert!(
                verdict.contains(problem) && !verdict.contains("Stop"),
                "{verdict}"
            );
            assert!(!checkup::restartable_nodes(&view).contains(&"n2".to_owned()));
        }
    }

    #[test]
    fn outage_blames_no_leader_that_is_down() {
        let view = view(|it| {
            it[1] = None;
            for status in it.iter_mut().flatten() {
                status.members[1].unreached = true;
            }
        });
        let expected = "No receipt for 32 s. The nodes elect no leader.";
        assert_eq!(verdict(&view).as_deref(), Some(expected));
    }

    #[test]
    fn outage_needs_a_majority_that_waits_and_no_proof_against_it() {
        assert_eq!(
            verdict(&view(|it| node_mut(it, 1).waited_ms = Some(4_000))),
            None
        );
        assert_eq!(
            verdict(&view(|it| node_mut(it, 2).path_works = Some(true))),
            None
        );
    }
}

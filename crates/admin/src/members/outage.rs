//! The verdict while reports wait and no receipt comes. Every screen prints it before the symptoms.

use std::fmt;

use super::View;
use super::majority::Voters;
use super::receipt_wait::ReceiptWait;

/// A time without receipts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outage {
    seconds: u64,
    leader: Option<String>,
    /// The voters, of which the leader never counts as healthy.
    voters: Voters,
}

impl Outage {
    /// `None` if no reports wait, and if only a minority says that they do.
    pub fn detect(view: &View) -> Option<Self> {
        ReceiptWait::detect(view).map(|wait| Self {
            seconds: wait.seconds,
            leader: wait.leader.map(str::to_owned),
            voters: Voters::without_leader(view, &wait),
        })
    }

    /// For how long no receipt has come.
    pub const fn seconds(&self) -> u64 {
        self.seconds
    }

    /// The leader, if the other nodes are a majority that can work without it.
    pub fn node_to_stop(&self) -> Option<&str> {
        let leader = self.leader.as_deref();
        leader.filter(|_| self.voters.has_healthy_majority())
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "No receipt for {} s. ", self.seconds)?;
        if let Some(node) = self.node_to_stop() {
            return write!(f, "{node} leads and gets no work done. Stop {node}.");
        }
        if self.voters.has_healthy_majority() {
            return write!(f, "The nodes elect no leader.");
        }
        let problems = self.voters.problems().join(", ");
        write!(f, "Too few nodes work: {problems}. Start or fix them.")
    }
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
        Outage::detect(view).map(|outage| outage.to_string())
    }

    fn node_mut(nodes: &mut [Option<NodeStatus>; 3], ordinal: usize) -> &mut NodeStatus {
        nodes[ordinal - 1].as_mut().unwrap()
    }

    #[test]
    fn outage_names_the_leader_whether_it_answers_or_not() {
        for view in [view(|_| {}), view(|it| it[1] = None)] {
            assert_eq!(verdict(&view).as_deref(), Some(STOP));
            assert_eq!(health::silent_leader_message(&view), None);
            assert_eq!(checkup::restartable(&view), ["n2"]);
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
            assert!(!checkup::restartable(&view).contains(&"n2".to_owned()));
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

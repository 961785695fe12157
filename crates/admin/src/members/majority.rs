//! Which voters can give receipts, and whether a majority remains without one of them.

use proto::health::Cause;
use proto::v1::NodeStatus;
use proto::v1::node_status::Member;

use super::outage::Outage;
use super::view::{self, View};
use super::{faults, links};

const NOT_RESPONDING: &str = "is not responding";
const CUT_OFF: &str = "is cut off from the other nodes";
const NO_ANSWER_TO_LEADER: &str = "does not answer the leader";

/// The voters, as the leader and the nodes themselves report them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Voters {
    /// The ids of those that work.
    pub healthy: Vec<String>,
    /// The others, each with its id and its problem.
    pub unhealthy: Vec<(String, &'static str)>,
}

/// What an order does to a voter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VoterLoss {
    /// It stops and keeps its vote.
    Stop,
    /// It loses its vote.
    Removal,
    /// A spare gets its vote.
    Replacement,
}

impl Voters {
    /// `None` if no node leads.
    pub fn of(view: &View) -> Option<Self> {
        if let Some(outage) = Outage::detect(view).filter(|it| it.node_to_stop.is_some()) {
            return Some(outage.voters);
        }
        let leader = view.leader().ok()?.status;
        Some(Self::classify(view, leader, |it| problem(view, leader, it)))
    }

    /// The voters that could give receipts if the leader stopped, by the member list of `status`.
    pub(super) fn without_leader(view: &View, status: &NodeStatus, leader: Option<&str>) -> Self {
        Self::classify(view, status, |member| {
            let Ok(node) = view.node(&member.name) else {
                let first_failure = view.silent_addresses().next();
                return Some(first_failure.map_or("was not asked", |_| NOT_RESPONDING));
            };
            let is_leader = leader == Some(member.name.as_str());
            let cut_off = member.cut_off.then_some(CUT_OFF);
            let problem = cut_off.or_else(|| own_problem(node.status));
            problem.or_else(|| is_leader.then_some("leads without a receipt"))
        })
    }

    /// Of the two ends of a broken link, only one counts as healthy. The node of `status` is preferred.
    fn classify(
        view: &View,
        status: &NodeStatus,
        problem: impl Fn(&Member) -> Option<&'static str>,
    ) -> Self {
        let voters = || status.members.iter().filter(|member| member.voter);
        let working_voters = voters().filter(|member| problem(member).is_none());
        let mut working_voters: Vec<&str> =
            working_voters.map(|member| member.name.as_str()).collect();
        working_voters.sort_by_key(|id| *id != status.node);
        let linked_nodes = links::largest_linked_set(view, &working_voters);
        let mut healthy = Vec::new();
        let mut unhealthy = Vec::new();
        for member in voters() {
            let link_problem =
                (!linked_nodes.contains(&member.name.as_str())).then_some("has a broken link");
            match problem(member).or(link_problem) {
                None => healthy.push(member.name.clone()),
                Some(problem) => unhealthy.push((member.name.clone(), problem)),
            }
        }
        Self { healthy, unhealthy }
    }

    pub fn has_healthy_majority(&self) -> bool {
        self.healthy.len() > self.count() / 2
    }

    /// Whether this loss of a node endangers the majority. The loss of a silent node never does. A drained or
    /// sick node still votes until it stops. A healthy node is not replaced while another is missing, because the
    /// majority would depend on the new node alone.
    pub fn is_endangered_by(&self, loss: VoterLoss, id: &str) -> bool {
        let remaining = self.healthy.len().saturating_sub(1);
        let total = self.count();
        let mut others = self.unhealthy.iter();
        if others.any(|(other, problem)| {
            other == id && ![NOT_RESPONDING, NO_ANSWER_TO_LEADER].contains(problem)
        }) {
            return loss == VoterLoss::Stop && self.healthy.len() <= total / 2;
        }
        self.healthy.iter().any(|healthy| healthy == id)
            && match loss {
                VoterLoss::Stop | VoterLoss::Replacement => remaining <= total / 2,
                VoterLoss::Removal => remaining <= total.saturating_sub(1) / 2,
            }
    }

    pub fn problems(&self) -> Vec<String> {
        let others = self.unhealthy.iter();
        let sentences = others.map(|(id, problem)| format!("{id} {problem}"));
        sentences.collect()
    }

    /// One line: who works, who does not, and how many more may fail. `noun` is the word for them.
    pub fn describe_as(&self, noun: &str) -> String {
        let surplus = self.healthy.len().checked_sub(self.count() / 2 + 1);
        let margin = match surplus {
            None => "they are no majority".to_owned(),
            Some(0) => "one more failure stops reporting".to_owned(),
            Some(surplus) => format!("{surplus} more may fail"),
        };
        let healthy = format!("healthy {noun}: {}", self.healthy.join(", "));
        let parts = [healthy].into_iter().chain(self.problems()).chain([margin]);
        parts.collect::<Vec<_>>().join("; ")
    }

    fn count(&self) -> usize {
        self.healthy.len().saturating_add(self.unhealthy.len())
    }
}

fn problem(view: &View, leader: &NodeStatus, member: &Member) -> Option<&'static str> {
    let status = view.node(&member.name).ok().map(|node| node.status);
    // The leader notices a dead node only after a second.
    let is_silent = status.is_none() && view.silent_addresses().next().is_some();
    if is_silent || !view::is_responding(leader, member) {
        Some(status.map_or(NOT_RESPONDING, |_| NO_ANSWER_TO_LEADER))
    } else if member.cut_off {
        Some(CUT_OFF)
    } else if !view::is_caught_up(leader, member) {
        Some("has not caught up")
    } else if status?.draining {
        Some("is drained")
    } else if let Some(problem) = own_problem(status?) {
        Some(problem)
    } else if super::signing::refuses_to_sign(status?) {
        Some("does not cosign")
    } else {
        (status?.path_works == Some(false)).then_some("fails the test of a report's path")
    }
}

/// The problems of a voter that no fault of the leader causes.
fn own_problem(status: &NodeStatus) -> Option<&'static str> {
    let has_cause = |causes: &[Cause]| faults::find(status, causes).is_some();
    if !status.cosigning_stopped.is_empty() {
        Some("has stopped cosigning")
    } else if has_cause(&[Cause::ClockAhead, Cause::DirectoryLost, Cause::AwaitsInit]) {
        Some("does not cosign")
    } else if has_cause(&[
        Cause::DiskFull,
        Cause::DiskSlow,
        Cause::DiskStalled,
        Cause::TestUnwritten,
    ]) {
        Some("has a full, slow or stalled disk")
    } else {
        has_cause(&[Cause::CertificateExpired]).then_some("has an expired certificate")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn voters(healthy: usize, total: usize) -> Voters {
        let id = |number| format!("n{number}");
        Voters {
            healthy: (1..=healthy).map(id).collect(),
            unhealthy: (healthy + 1..=total)
                .map(|n| (id(n), "is drained"))
                .collect(),
        }
    }

    #[test]
    fn is_endangered_by_counts_the_voters_that_remain() {
        for (healthy, total, loss, id, endangered) in [
            (3, 3, VoterLoss::Stop, "n1", false),
            (2, 3, VoterLoss::Stop, "n1", true),
            (2, 3, VoterLoss::Stop, "n3", false),
            (1, 3, VoterLoss::Stop, "n3", true),
            (2, 3, VoterLoss::Stop, "n9", false),
            (4, 5, VoterLoss::Stop, "n1", false),
            (3, 5, VoterLoss::Stop, "n1", true),
            (3, 4, VoterLoss::Removal, "n1", false),
            (2, 3, VoterLoss::Removal, "n1", true),
            (2, 3, VoterLoss::Removal, "n3", false),
            (3, 3, VoterLoss::Replacement, "n1", false),
            (2, 3, VoterLoss::Replacement, "n1", true),
            (2, 3, VoterLoss::Replacement, "n3", false),
        ] {
            let found = voters(healthy, total).is_endangered_by(loss, id);
            assert_eq!(found, endangered, "{loss:?} of {id}, {healthy} of {total}");
        }
    }
}

//! The changes of members that the manifest allows.
//!
//! Quorums of receipts count the manifest's node lines. So the voters of consensus may only change towards these lines:
//! only a node with a node line may get a vote, and it keeps its vote as long as it has the line. A node that was in
//! one version and is missing in a later one has left permanently, whatever later versions contain.

use std::collections::BTreeSet;

use ledger::{Fault, Tables, View};
use proto::members::{self, is_caught_up, is_majority_responding};
use proto::v1::NodeStatus;
use receipt::{Manifest, NodeLine};

use super::OrderRefusal;

/// The active manifest, and the nodes that have left.
#[derive(Debug)]
pub(crate) struct ManifestMembers {
    manifest: Manifest,
    departed: BTreeSet<u64>,
}

impl ManifestMembers {
    /// Reads the manifests in the log; `None` before the first manifest.
    pub(crate) fn read<T: Tables>(view: &View<'_, T>) -> Result<Option<Self>, Fault> {
        let mut versions = Vec::new();
        for version in view.manifests()? {
            versions.extend(view.manifest_at(version.index.min_tree_size())?);
        }
        Ok(Self::from_versions(versions))
    }

    fn from_versions(versions: Vec<Manifest>) -> Option<Self> {
        let mut current = BTreeSet::new();
        let mut departed = BTreeSet::new();
        for manifest in &versions {
            let listed_ordinals = ordinals(manifest);
            departed.extend(current.difference(&listed_ordinals).copied());
            current = listed_ordinals;
        }
        let manifest = versions.into_iter().next_back()?;
        Some(Self { manifest, departed })
    }

    pub(crate) fn version(&self) -> u64 {
        self.manifest.version
    }

    /// The kind of line that the manifest has for an ordinal: `node`, `spare` or none.
    pub(crate) fn line_kind(&self, ordinal: u64) -> &'static str {
        let has_line = |lines: &[NodeLine]| lines.iter().any(|line| line.ordinal == ordinal);
        if has_line(&self.manifest.nodes) {
            "node"
        } else if has_line(&self.manifest.spares) {
            "spare"
        } else {
            ""
        }
    }

    pub(crate) fn check_join(&self, ordinal: u64) -> Result<&NodeLine, OrderRefusal> {
        self.check_not_departed(ordinal)?;
        let mut lines = self.manifest.nodes.iter().chain(&self.manifest.spares);
        lines.find(|line| line.ordinal == ordinal).ok_or_else(|| {
            let version = self.version();
            let message = format!("manifest version {version} has no line for node {ordinal}");
            OrderRefusal::new("no_line", message, "use one of its nodes or spares")
        })
    }

    /// Checks whether exactly these nodes may vote from now on.
    pub(crate) fn check_voters(
        &self,
        voters: &BTreeSet<u64>,
        status: &NodeStatus,
    ) -> Result<(), OrderRefusal> {
        let current_voters = members::voters(status);
        let version = self.version();
        for voter in voters {
            self.check_not_departed(*voter)?;
            if self.line_kind(*voter) != "node" {
                let message = format!(
                    "node {voter} has no node line in manifest version {version}, so it cannot vote"
                );
                let advice = "bring the version that names it into the log first";
                return Err(OrderRefusal::new("no_node_line", message, advice));
            }
        }
        let mut dropped_voters = current_voters.difference(voters);
        if let Some(ordinal) = dropped_voters.find(|voter| self.line_kind(**voter) == "node") {
            let message = format!(
                "node {ordinal} has a node line in manifest version {version}: receipts count it, so it keeps its vote"
            );
            let advice =
                "replace it with a spare, or bring a version without it into the log first";
            return Err(OrderRefusal::new("still_counts", message, advice));
        }
        for voter in voters.difference(&current_voters) {
            check_caught_up(*voter, status)?;
        }
        if !is_majority_responding(status, voters) {
            let message = "fewer than a majority of the new voters answer";
            let advice = "start them first";
            return Err(OrderRefusal::new("no_majority", message, advice));
        }
        Ok(())
    }

    /// Checks whether a node without a vote may be removed.
    pub(crate) fn check_leave(
        &self,
        ordinal: u64,
        status: &NodeStatus,
    ) -> Result<(), OrderRefusal> {
        if members::voters(status).contains(&ordinal) {
            let message = format!("node {ordinal} votes");
            let advice = "set the voters without it first";
            return Err(OrderRefusal::new("votes", message, advice));
        }
        if !self.line_kind(ordinal).is_empty() {
            let message = format!(
                "manifest version {} names node {ordinal}, and its ordinal is never used again",
                self.version()
            );
            let advice = "keep it; a version without it releases it";
            return Err(OrderRefusal::new("still_named", message, advice));
        }
        Ok(())
    }

    fn check_not_departed(&self, ordinal: u64) -> Result<(), OrderRefusal> {
        if self.departed.contains(&ordinal) {
            let message = format!("node {ordinal} has left; an ordinal is never used again");
            let advice = "use a spare with an ordinal of its own";
            return Err(OrderRefusal::new("has_left", message, advice));
        }
        Ok(())
    }
}

fn ordinals(manifest: &Manifest) -> BTreeSet<u64> {
    let lines = manifest.nodes.iter().chain(&manifest.spares);
    lines.map(|line| line.ordinal).collect()
}

/// Checks whether a member is close enough behind the leader to vote or lead.
pub(crate) fn check_caught_up(ordinal: u64, status: &NodeStatus) -> Result<(), OrderRefusal> {
    let Some(member) = members::member(status, ordinal) else {
        let message = format!("node {ordinal} is not a member yet");
        return Err(OrderRefusal::new("no_member", message, "add it first"));
    };
    if is_caught_up(status, member) {
        return Ok(());
    }
    let message = format!(
        "node {ordinal} has the log up to {}, the leader up to {}, or it does not answer",
        member.matched_index.unwrap_or_default(),
        status.last_log_index
    );
    let advice = "wait until it has caught up";
    Err(OrderRefusal::new("not_caught_up", message, advice))
}

#[cfg(test)]
mod tests {
    use proto::v1::node_status::Member;
    use testkit::Fixture;

    use super::*;

    /// The status of a leader, node 1, with these other members. Each has a log position, and the time since its last
    /// answer.
    fn leader_status(voters: &[u64], others: &[(u64, u64, u64)]) -> NodeStatus {
        let member = |(ordinal, matched, silent_ms): &(u64, u64, u64)| Member {
            ordinal: *ordinal,
            voter: voters.contains(ordinal),
            matched_index: Some(*matched),
            answered_ms_ago: Some(*silent_ms),
            ..Member::default()
        };
        NodeStatus {
            ordinal: 1,
            last_log_index: 1_000,
            members: others.iter().chain([&(1, 1_000, 0)]).map(member).collect(),
            ..NodeStatus::default()
        }
    }

    /// Version 1 with three nodes, and a version in which a spare has replaced the last of them.
    fn after_replacement() -> ManifestMembers {
        let first = Fixture::small().parsed_manifest;
        let mut second = first.clone();
        let mut new = second.nodes.pop().unwrap();
        new.ordinal = 4;
        second.nodes.push(new);
        ManifestMembers::from_versions(vec![first, second]).unwrap()
    }

    fn code(result: Result<(), OrderRefusal>) -> &'static str {
        result.map_or_else(|why| why.code, |()| "")
    }

    #[test]
    fn voters_move_towards_the_node_lines_and_not_away() {
        let status = leader_status(&[1, 2, 3], &[(2, 1_000, 0), (3, 0, 9_000), (4, 900, 0)]);
        let manifest = after_replacement();
        assert_eq!(code(manifest.check_voters(&[1, 2, 4].into(), &status)), "");
        assert_eq!(code(manifest.check_voters(&[1, 2].into(), &status)), "");
        let original =
            ManifestMembers::from_versions(vec![Fixture::small().parsed_manifest]).unwrap();
        assert_eq!(
            code(original.check_voters(&[1, 2].into(), &status)),
            "still_counts"
        );
        let stranger = original.check_voters(&[1, 2, 3, 4].into(), &status);
        assert_eq!(code(stranger), "no_node_line");
    }

    #[test]
    fn a_vote_is_for_who_has_caught_up_and_answers() {
        let manifest = after_replacement();
        let voters = [1, 2, 4].into();
        let vote = |node_4| {
            code(manifest.check_voters(
                &voters,
                &leader_status(&[1, 2, 3], &[(2, 1_000, 0), node_4]),
            ))
        };
        assert_eq!(vote((4, 749, 0)), "not_caught_up");
        assert_eq!(vote((4, 1_000, 1_001)), "not_caught_up");
        assert_eq!(vote((4, 750, 1_000)), "");
        let two_silent = leader_status(&[1, 2, 4], &[(2, 1_000, 5_000), (4, 1_000, 5_000)]);
        assert_eq!(
            code(manifest.check_voters(&voters, &two_silent)),
            "no_majority"
        );
    }

    #[test]
    fn joining_refuses_a_node_that_has_left() {
        let manifest = after_replacement();
        assert_eq!(manifest.check_join(3).unwrap_err().code, "has_left");
        assert_eq!(manifest.check_join(9).unwrap_err().code, "no_line");
        assert_eq!(manifest.check_join(4).unwrap().ordinal, 4);
        let first = Fixture::small().parsed_manifest;
        let mut without_node = first.clone();
        without_node.nodes.pop();
        let members_after_return =
            ManifestMembers::from_versions(vec![first.clone(), without_node, first]).unwrap();
        assert_eq!(
            members_after_return.check_join(3).unwrap_err().code,
            "has_left"
        );
    }

    #[test]
    fn only_who_neither_votes_nor_is_named_is_taken_out() {
        let manifest = after_replacement();
        let status = leader_status(&[1, 2], &[(2, 0, 0), (3, 0, 0)]);
        assert_eq!(code(manifest.check_leave(2, &status)), "votes");
        assert_eq!(code(manifest.check_leave(4, &status)), "still_named");
        assert_eq!(code(manifest.check_leave(3, &status)), "");
    }
}

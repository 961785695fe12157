//! `tally cluster status`: shows every member and spare, for administrators.

use std::collections::BTreeSet;

use admin::health::Verdict;
use admin::members::{View, health, links, view};
use clap::Args;
use proto::v1::{self, NodeStatus};
use serde::Serialize;

use crate::cli::administrator::status::health_exit;
use crate::cli::administrator::verdict;
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::{CliResult, Output, table};

/// Show the members and spares: votes, the leader, their progress, and problems.
#[derive(Debug, Args)]
#[command(after_help = "\
Give the addresses of the spares too. A spare with an empty directory is shown as waiting, which
is not a problem.

Exit codes: 0 if every voter is healthy and one of them may fail, 5 if there is a problem, 3 if no
node responds.

Example:
  tally cluster status --json | jq '.members[] | {node, role, behind, ready}'")]
pub(crate) struct ClusterStatus {
    #[command(flatten)]
    network: NetworkFlags,
}

#[derive(Serialize)]
struct ClusterSummary {
    #[serde(rename = "well")]
    is_healthy: bool,
    #[serde(rename = "health")]
    verdict: Verdict,
    /// The verdict's faults, then those of the member list.
    problems: Vec<String>,
    leader: Option<String>,
    term: u64,
    manifest_version: u64,
    membership_index: u64,
    /// Whether the members are being changed (Raft's joint consensus).
    joint: bool,
    /// Empty if any build may take part.
    allowed_builds: Vec<String>,
    rules: RuleLevel,
    voters: Vec<String>,
    members: Vec<MemberRow>,
}

/// The rule level that the cluster applies to the log, as the leader reports it.
#[derive(Serialize)]
struct RuleLevel {
    level: u32,
    /// The highest level that the leader's release supports.
    known: u32,
    /// For how long the previous release can still be installed again, if a higher level will start.
    #[serde(skip_serializing_if = "Option::is_none")]
    way_back_seconds: Option<u64>,
}

/// A node's own status, and what the leader reports about it.
#[derive(Serialize)]
struct MemberRow {
    address: String,
    #[serde(rename = "line")]
    manifest_role: String,
    #[serde(rename = "votes")]
    is_voter: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    matched_index: Option<u64>,
    /// How many entries of the leader's Raft log it lacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    behind: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    answered_ms_ago: Option<u64>,
    #[serde(flatten)]
    status: NodeStatus,
}

impl ClusterStatus {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let (view, verdict) = verdict::fetch(&self.network, Vec::new()).await?;
        let summary = ClusterSummary::new(&view, verdict);
        output.result("tally.cluster-status/v1", &summary, || summary.text())?;
        Ok(health_exit(summary.is_healthy, &view))
    }
}

impl MemberRow {
    fn new(address: &str, mut status: NodeStatus, leader: Option<&NodeStatus>) -> MemberRow {
        let membership =
            leader.and_then(|leader| Some((leader, view::member(leader, status.ordinal)?)));
        let member = membership.map(|(_, member)| member);
        if status.role == "uninitialized" {
            "waiting".clone_into(&mut status.role);
        }
        let warnings = std::mem::take(&mut status.warnings);
        status.problems.extend(warnings);
        MemberRow {
            address: address.to_owned(),
            manifest_role: member.map_or_else(String::new, |member| member.line.clone()),
            is_voter: member.is_some_and(|member| member.voter),
            matched_index: member.and_then(|member| member.matched_index),
            behind: membership.and_then(|(leader, member)| view::entries_behind(leader, member)),
            answered_ms_ago: member.and_then(|member| member.answered_ms_ago),
            status,
        }
    }
    fn row(&self) -> [String; 9] {
        let status = &self.status;
        let role = status.role.as_str();
        let state = match (status.draining, status.ready, role, self.is_voter) {
            (true, ..) => "drained",
            (false, true, ..) => "ready",
            // The members list it as a voter, but it has no log: it has lost its data directory.
            (false, false, "waiting", true) => "to be replaced",
            (false, false, "waiting", false) => "to be added",
            (false, false, ..) => "not ready",
        };
        let role = match role {
            "silent" => "not responding",
            role => role,
        };
        let line = Some(self.manifest_role.as_str()).filter(|line| !line.is_empty());
        let behind = self.behind.map(|behind| behind.to_string());
        [
            status.node.clone(),
            self.address.clone(),
            line.unwrap_or("-").to_owned(),
            role.to_owned(),
            status.term.to_string(),
            status.last_log_index.to_string(),
            status.applied_index.to_string(),
            behind.unwrap_or_else(|| "?".to_owned()),
            state.to_owned(),
        ]
    }
}

/// The status of a member without a known address or without an answer. Only the leader reports it.
fn unreachable_status(member: &v1::node_status::Member) -> NodeStatus {
    NodeStatus {
        node: member.name.clone(),
        ordinal: member.ordinal,
        role: "silent".to_owned(),
        problems: vec!["does not respond".to_owned()],
        ..NodeStatus::default()
    }
}

impl ClusterSummary {
    fn new(view: &View, verdict: Verdict) -> ClusterSummary {
        // If the leader does not answer, a follower knows the members too.
        let silent_leader = health::silent_leader(view);
        let follower = silent_leader.and_then(|_| view.responding().find(|node| node.status.ready));
        let leader = view.leader().ok().or(follower).map(|node| node.status);
        let nodes = view.responding();
        let mut members: Vec<MemberRow> = nodes
            .map(|node| MemberRow::new(node.address.as_str(), node.status.clone(), leader))
            .collect();
        members.sort_by_key(|member| member.status.ordinal);
        let ordinals: BTreeSet<u64> = members.iter().map(|member| member.status.ordinal).collect();
        let others = leader.iter().flat_map(|leader| &leader.members);
        for other in others.filter(|other| !ordinals.contains(&other.ordinal)) {
            let status = unreachable_status(other);
            members.push(MemberRow::new(&other.api_address, status, leader));
        }
        let problems = [verdict.faults(), membership_problems(view, &members)].concat();
        let voters = members.iter().filter(|member| member.is_voter);
        let empty_status = NodeStatus::default();
        let status = leader.unwrap_or(&empty_status);
        ClusterSummary {
            is_healthy: problems.is_empty(),
            // A node without a majority is not the leader, even if it still reports that role.
            leader: leader
                .filter(|leader| health::has_leader(leader))
                .map(|leader| silent_leader.unwrap_or(&leader.node).to_owned()),
            term: status.term,
            manifest_version: status.manifest_version,
            membership_index: status.membership_index,
            joint: status.joint,
            allowed_builds: status.allowed_builds.clone(),
            rules: RuleLevel {
                level: status.rule_level,
                known: status.known_rule_level,
                way_back_seconds: status.way_back_seconds,
            },
            voters: voters.map(|member| member.status.node.clone()).collect(),
            verdict,
            problems,
            members,
        }
    }

    fn text(&self) -> String {
        let header = [
            "node", "address", "line", "role", "term", "log", "applied", "behind", "state",
        ];
        let mut lines = vec![table(header, self.members.iter().map(MemberRow::row))];
        let leader = self.leader.as_deref().unwrap_or("no node");
        let voters = self.voters.join(", ");
        let version = self.manifest_version;
        let change = self.joint.then_some("; the members are being changed");
        lines.push(format!(
            "{leader} leads; full members: {voters}; manifest version {version}{}",
            change.unwrap_or_default()
        ));
        lines.push(self.builds_text());
        lines.extend(self.rules.text());
        let member_problems = self.problems.iter().skip(self.verdict.faults().len());
        lines.extend(member_problems.map(|problem| format!("! {problem}")));
        lines.push(verdict::text(&self.verdict));
        lines.join("\n")
    }

    fn builds_text(&self) -> String {
        let versions = self.members.iter().map(|it| it.status.version.as_str());
        let running: BTreeSet<&str> = versions.filter(|version| !version.is_empty()).collect();
        let running: Vec<&str> = running.into_iter().collect();
        let allowed = if self.allowed_builds.is_empty() {
            "any".to_owned()
        } else {
            format!("only {}", self.allowed_builds.join(" or "))
        };
        format!("build {}; {allowed} may take part", running.join(" and "))
    }
}

impl RuleLevel {
    /// Whether the previous release can be installed again. `None` without a leader.
    fn text(&self) -> Option<String> {
        let RuleLevel { level, known, .. } = self;
        if *known == 0 {
            return None;
        }
        Some(match self.way_back_seconds {
            _ if level >= known => format!(
                "rule level {level}; a release that lacks this level cannot be installed again"
            ),
            Some(seconds) => format!(
                "rule level {level}; level {known} starts in {seconds} s, and the previous release can be installed again until then"
            ),
            None => format!(
                "rule level {level}; level {known} starts once every node knows it and one build is frozen; the release \
                 before can be installed again until then"
            ),
        })
    }
}

/// What keeps administrators from changing the members, beside the faults of the verdict.
fn membership_problems(view: &View, members: &[MemberRow]) -> Vec<String> {
    let mut problems = Vec::new();
    let level = view.statuses().map(|it| it.rule_level).max();
    for status in view.statuses() {
        let node = &status.node;
        if level > Some(status.known_rule_level) && status.admitted {
            problems.push(format!(
                "{node}: its release applies older rules than the others: install the same release"
            ));
        }
        if status.draining && health::voters(view).contains(&status.ordinal) {
            problems.push(format!("{node}: drained by an administrator"));
        }
    }
    let Ok(leader) = view.leader() else {
        let lacks_leader_address =
            view.statuses().any(health::has_leader) && health::silent_leader(view).is_none();
        problems
            .extend(lacks_leader_address.then(|| "the leader's address was not given".to_owned()));
        return problems;
    };
    let has_address = |node: &str| {
        let mut addresses = view.nodes.iter();
        addresses.any(|(address, _)| links::name_at(view, address) == Some(node))
    };
    let voters = members.iter().filter(|member| member.is_voter);
    for NodeStatus { node, role, .. } in voters.map(|member| &member.status) {
        if role == "silent" && !has_address(node) {
            problems.push(format!("{node} does not respond"));
        }
    }
    let should_vote = |member: &&MemberRow| member.manifest_role == "node";
    if leader.status.joint || members.iter().any(|it| it.is_voter != should_vote(&it)) {
        let nodes = members.iter().filter(should_vote);
        let nodes: Vec<&str> = nodes.map(|member| member.status.node.as_str()).collect();
        problems.push(format!(
            "manifest version {} gives votes to {}: the leader changes the voters when these nodes have caught up",
            leader.status.manifest_version,
            nodes.join(", ")
        ));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;

    fn address() -> NodeAddress {
        NodeAddress::parse("127.0.0.1:1").unwrap()
    }

    fn status(ordinal: u64, role: &str) -> NodeStatus {
        let member = |ordinal: u64| v1::node_status::Member {
            ordinal,
            name: format!("n{ordinal}"),
            line: "node".to_owned(),
            voter: true,
            matched_index: Some(8),
            ..Default::default()
        };
        NodeStatus {
            node: format!("n{ordinal}"),
            ordinal,
            role: role.to_owned(),
            last_log_index: 9,
            leader: 1,
            tree_size: u64::from(role != "uninitialized"),
            ready: true,
            members: (1..=3).map(member).collect(),
            ..NodeStatus::default()
        }
    }

    fn summary_of(nodes: Vec<(NodeAddress, Result<NodeStatus, NodeFailure>)>) -> ClusterSummary {
        let view = View { nodes };
        ClusterSummary::new(&view, Verdict::of_nodes(&view))
    }

    #[test]
    fn two_roots_of_one_size_are_a_problem() {
        let mut nodes =
            [(1, "leader"), (2, "follower"), (3, "follower")].map(|it| status(it.0, it.1));
        nodes[2].root = vec![7; 32].into();
        let summary = summary_of(nodes.map(|it| (address(), Ok(it))).into());
        assert!(!summary.is_healthy && summary.text().contains("CONTRADICTION"));
    }

    #[test]
    fn a_waiting_spare_is_no_problem_and_a_silent_voter_is_one() {
        let spare = NodeStatus {
            members: Vec::new(),
            ready: false,
            ..status(4, "uninitialized")
        };
        let mut nodes = vec![
            (address(), Ok(status(1, "leader"))),
            (address(), Ok(status(2, "follower"))),
            (address(), Ok(status(3, "follower"))),
            (address(), Ok(spare)),
        ];
        let summary = summary_of(nodes.clone());
        assert!(summary.is_healthy, "{:?}", summary.problems);
        assert_eq!(summary.members[1].behind, Some(1));
        assert_eq!(summary.members[3].status.role, "waiting");
        let emptied = NodeStatus {
            members: Vec::new(),
            ready: false,
            ..status(3, "uninitialized")
        };
        nodes[2].1 = Ok(emptied);
        let summary = summary_of(nodes.clone());
        assert!(summary.text().contains("to be replaced"));
        let advice = "`tally cluster replace n3 --by SPARE`";
        assert!(
            summary.problems[0].contains(advice),
            "{:?}",
            summary.problems
        );
        nodes[2].1 = Err(NodeFailure::TimedOut);
        let summary = summary_of(nodes);
        assert!(!summary.is_healthy);
        let unreachable = summary
            .members
            .iter()
            .find(|member| member.status.node == "n3")
            .unwrap();
        assert_eq!(
            (unreachable.status.role.as_str(), unreachable.is_voter),
            ("silent", true)
        );
    }
}

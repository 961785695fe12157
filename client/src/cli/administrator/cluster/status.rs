//! `tally cluster status`: shows every member and spare, for administrators.

use std::collections::BTreeSet;

use admin::health::{CheckName, Verdict};
use admin::members::contact::{self, Contact, Reach};
use admin::members::{View, health, view};
use clap::Args;
use proto::v1::NodeStatus;
use serde::Serialize;

use crate::cli::administrator::verdict::{self, health_exit, with_local_paths};
use crate::cli::shared::{CliResult, NetworkFlags, Output, table};

/// Show the members and spares: votes, the leader, their progress, and problems.
#[derive(Debug, Args)]
#[command(after_help = "\
Give the addresses of the spares too. A spare with an empty directory is shown as waiting, which
is not a problem.

Exit codes: 0 if every voter is healthy and one of them may fail, 5 if there is a problem or a
voter was not asked, 3 if no node responds.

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
        let readers = verdict::parse_env("TALLY_READERS");
        let (view, verdict) = verdict::fetch(&self.network, Vec::new(), readers).await?;
        let summary = ClusterSummary::new(&view, verdict);
        output.print_result("tally.cluster-status/v1", &summary, || summary.text())?;
        Ok(health_exit(summary.is_healthy, &view))
    }
}

impl MemberRow {
    /// `None` for an address that is no member's and does not respond.
    fn new(view: &View, contact: Contact<'_>) -> Option<MemberRow> {
        let mut members = health::members(view).iter();
        let member = members.find(|member| Some(member.name.as_str()) == contact.id);
        let (role, problem) = match contact.reach {
            Reach::NotContacted => ("not asked", "was not asked"),
            Reach::Responds(_) | Reach::Fails(_) | Reach::UnreachableFrom(_) => {
                ("silent", "does not respond")
            }
        };
        let mut status = match contact.status() {
            Some(status) => status.clone(),
            None => NodeStatus {
                node: member?.name.clone(),
                ordinal: member?.ordinal,
                role: role.to_owned(),
                problems: vec![problem.to_owned()],
                ..NodeStatus::default()
            },
        };
        let leader = view.leader().ok().map(|node| node.status);
        if status.is_uninitialized() {
            "waiting".clone_into(&mut status.role);
        }
        let warnings = std::mem::take(&mut status.warnings);
        status.problems.extend(warnings);
        Some(MemberRow {
            address: contact.address.to_owned(),
            manifest_role: member.map_or_else(String::new, |member| member.line.clone()),
            is_voter: member.is_some_and(|member| member.voter),
            matched_index: member.and_then(|member| member.matched_index),
            behind: member.and_then(|member| view::entries_behind(leader?, member)),
            answered_ms_ago: member.and_then(|member| member.answered_ms_ago),
            status,
        })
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
            (false, false, "not asked", _) => "?",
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

impl ClusterSummary {
    fn new(view: &View, verdict: Verdict) -> ClusterSummary {
        // If the leader does not answer, a follower knows the members too.
        let silent_leader = health::silent_leader(view);
        let follower = silent_leader.and_then(|_| view.responding().find(|node| node.status.ready));
        let leader = view.leader().ok().or(follower).map(|node| node.status);
        let mut contacts = contact::list(view);
        for member in health::members(view) {
            if contacts.iter().all(|it| it.name() != member.name) {
                contacts.push(Contact::without_address(view, member));
            }
        }
        let row = |contact| MemberRow::new(view, contact);
        let mut members: Vec<MemberRow> = contacts.into_iter().filter_map(row).collect();
        members.sort_by_key(|member| member.status.ordinal);
        let problems = [verdict.faults(), verdict.findings(CheckName::Members)].concat();
        let voters = members.iter().filter(|member| member.is_voter);
        let empty_status = NodeStatus::default();
        let status = leader.unwrap_or(&empty_status);
        ClusterSummary {
            is_healthy: problems.is_empty(),
            // A node without a majority is not the leader, even if it still reports that role.
            leader: health::named_leader(view)
                .filter(|_| view.statuses().any(health::has_leader))
                .map(str::to_owned),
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
        let member_problems = self.verdict.findings(CheckName::Members);
        lines.extend(member_problems.iter().map(|problem| format!("! {problem}")));
        lines.push(with_local_paths(&self.verdict.to_string()));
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

#[cfg(test)]
mod tests {
    use super::*;
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;
    use proto::v1;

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
    fn summary_lists_a_node_once_and_blames_no_voter_that_was_not_asked() {
        let mut leader = status(1, "leader");
        for member in &mut leader.members {
            member.answered_ms_ago = Some(1);
        }
        let nodes = [leader.clone(), leader, status(2, "follower")];
        let summary = summary_of(nodes.map(|it| (address(), Ok(it))).into());
        let roles: Vec<_> = summary.members.iter().map(|it| &it.status.role).collect();
        assert_eq!(roles, ["leader", "follower", "not asked"]);
        let expected = "n3 was not asked, because its address was not given";
        assert_eq!(summary.problems, [expected]);
    }

    #[test]
    fn two_roots_of_one_size_are_a_problem() {
        let mut nodes = [(1, "leader"), (2, "follower"), (3, "follower")]
            .map(|(ordinal, role)| status(ordinal, role));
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
        let emptied_node = NodeStatus {
            members: Vec::new(),
            ready: false,
            ..status(3, "uninitialized")
        };
        nodes[2].1 = Ok(emptied_node);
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

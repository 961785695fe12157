//! `tally status`: shows all nodes, and whether they agree.

use std::borrow::Borrow;

use admin::health::Verdict;
use admin::members::outage::Outage;
use admin::members::{View, checkup, faults, health, links};
use clap::Args;
use cluster_client::answer::NodeFailure;
use cluster_client::connection::NodeAddress;
use proto::v1::NodeStatus;
use serde_json::{Value, json};

use super::verdict;
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::{CliResult, Exit, Output, hex, table, without_nulls};

/// Show whether chairs get receipts, and the progress of every node.
#[derive(Debug, Args)]
#[command(after_help = "\
Each node first tests the path of a report and opens new connections to the others. The test adds
nothing to the public log. With the variables of the election's tally.env, the command also loads
the chairs' page, and compares the log with what this computer has seen.

Exit codes: 0 if every node responds without problems, one leads with a majority, and all agree and
cosign; 5 if any of this is not true; 3 if no node responds.

Example:
  tally status --json | jq '.healthy, .health.headline, .problems'")]
pub(crate) struct ShowStatus {
    #[command(flatten)]
    network: NetworkFlags,
}

pub(super) struct StatusReport {
    view: View,
    verdict: Verdict,
    /// Nodes that were asked and have no vote, and voters that were not asked and are down.
    member_lines: Vec<String>,
}

impl ShowStatus {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let (view, verdict) = verdict::fetch(&self.network, Vec::new()).await?;
        let report = StatusReport::new(view, verdict);
        output.result("tally.status/v1", &report.json(), || report.text())?;
        Ok(health_exit(report.problems().is_empty(), &report.view))
    }
}

impl StatusReport {
    pub(super) fn of_nodes(view: View) -> Self {
        let verdict = Verdict::of_nodes(&view);
        Self::new(view, verdict)
    }

    fn new(view: View, verdict: Verdict) -> Self {
        let voters = health::voters(&view);
        let is_non_voter = |it: &&NodeStatus| !voters.is_empty() && !voters.contains(&it.ordinal);
        let non_voters = view.statuses().filter(is_non_voter);
        let non_voters = non_voters.map(|it| format!("{} is {} and has no vote", it.node, it.role));
        let unasked = health::unasked_voters(&view).into_iter();
        let down = unasked.filter(|(_, is_down)| *is_down).map(|(node, _)| {
            format!("{node} does not respond to the leader, and none of the given addresses is that of {node}")
        });
        Self {
            member_lines: non_voters.chain(down).collect(),
            verdict,
            view,
        }
    }

    fn problems(&self) -> Vec<String> {
        [self.verdict.faults(), self.member_lines.clone()].concat()
    }

    fn unasked_nodes(&self) -> Vec<&str> {
        let unasked = health::unasked_voters(&self.view).into_iter();
        unasked.map(|(node, _)| node).collect()
    }

    pub(super) fn json(&self) -> Value {
        let nodes = self.view.nodes.iter();
        let nodes = nodes.map(|(address, answer)| match answer {
            Ok(status) => node_json(address, status),
            Err(error) => {
                json!({ "address": address.to_string(), "trouble": error.to_string() })
            }
        });
        let outage = Outage::detect(&self.view).map(|it| {
            json!({ "seconds": it.seconds(), "stop": it.node_to_stop(), "verdict": it.to_string() })
        });
        without_nulls(json!({
            "healthy": self.problems().is_empty(),
            "health": self.verdict,
            "outage": outage,
            "not_checked": ([health::untested_nodes(&self.view), self.unasked_nodes()].concat()),
            "problems": self.problems(),
            "restartable": checkup::restartable(&self.view),
            "nodes": nodes.collect::<Vec<_>>(),
        }))
    }

    fn text(&self) -> String {
        let header = [
            "node",
            "address",
            "role",
            "term",
            "applied",
            "flushed",
            "leaves",
            "checkpoint",
            "root",
        ];
        let placeholder = NodeStatus {
            node: "?".to_owned(),
            role: "no answer".to_owned(),
            ..NodeStatus::default()
        };
        let row = |(address, answer): &(NodeAddress, Result<NodeStatus, NodeFailure>)| {
            let status = answer.as_ref().unwrap_or(&placeholder);
            let name = links::name_at(&self.view, address).filter(|_| answer.is_err());
            let cell = |figure: u64| match answer {
                Ok(_) => figure.to_string(),
                Err(_) => String::new(),
            };
            [
                name.unwrap_or(&status.node).to_owned(),
                address.to_string(),
                role_text(status).to_owned(),
                cell(status.term),
                cell(status.applied_index),
                cell(status.flushed_index),
                cell(status.tree_size),
                cell(status.checkpoint_size),
                hex(&status.root).chars().take(12).collect(),
            ]
        };
        let not_checked = not_checked_line(&health::untested_nodes(&self.view));
        let health_word = not_checked.as_ref().map_or("healthy", |_| "no fault found");
        let healthy = match self.unasked_nodes().join(", ").as_str() {
            "" => format!("{health_word}: every node answers, one leads, all agree and cosign"),
            nodes => {
                format!("no fault found, but not checked: {nodes}; give the addresses of all nodes")
            }
        };
        let mut lines = vec![table(header, self.view.nodes.iter().map(row))];
        lines.extend(self.member_lines.iter().map(|it| format!("! {it}")));
        lines.push(verdict::text(&self.verdict));
        lines.extend(self.problems().is_empty().then_some(healthy));
        lines.extend(not_checked);
        lines.push(restartable_line(&checkup::restartable(&self.view)));
        lines.join("\n")
    }
}

/// The exit of commands that check the cluster.
pub(crate) fn health_exit(healthy: bool, view: &View) -> Exit {
    match (healthy, view.responding().next()) {
        (true, _) => Exit::Done,
        (false, None) => Exit::NoAnswer,
        (false, Some(_)) => Exit::Unhealthy,
    }
}

pub(crate) fn restartable_line(nodes: &[String]) -> String {
    if nodes.is_empty() {
        return "no node that responds may be restarted now".to_owned();
    }
    format!("may be restarted now, one at a time: {}", nodes.join(", "))
}

pub(super) fn not_checked_line(nodes: &[impl Borrow<str>]) -> Option<String> {
    let names = nodes.join(", ");
    (!nodes.is_empty()).then(|| {
        format!("not checked: {names} did not test the path of a report; retired nodes cannot")
    })
}

/// The node's role. A leader that has lost its majority still reports that it leads.
fn role_text(status: &NodeStatus) -> &str {
    match (status.role.as_str(), status.has_leader) {
        ("leader", Some(false)) => "was leader",
        (role, _) => role,
    }
}

fn node_json(address: &NodeAddress, status: &NodeStatus) -> Value {
    let checks = faults::list(status).into_iter().map(|it| {
        let cause = it.cause.as_str();
let severity = it.severity.as_str();
        json!({ "name": it.name, "cause": cause, "severity": severity, "node": it.node, "sentence": it.sentence })
    });
    without_nulls(json!({
        "address": address.to_string(),
        "node": status.node,
        "ordinal": status.ordinal,
        "election": status.election,
        "rehearsal": status.rehearsal,
        "role": status.role,
        "leader": status.leader,
        "has_leader": status.has_leader,
        "term": status.term,
        "last_log_index": status.last_log_index,
        "committed_index": status.committed_index,
        "applied_index": status.applied_index,
        "flushed_index": status.flushed_index,
        "tree_size": status.tree_size,
        "root": hex(&status.root),
        "leaf_digest": hex(&status.leaf_digest),
        "side_digest": hex(&status.side_digest),
        "checkpoint_size": status.checkpoint_size,
        "receipts_pending": status.receipts_pending,
        "cosigning_stopped": status.cosigning_stopped,
        "version": status.version,
        "ready": status.ready,
        "problems": status.problems,
        "warnings": status.warnings,
        "checks": checks.collect::<Vec<_>>(),
        "path_works": status.path_works,
        "waited_ms": status.waited_ms,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(ordinal: u64, root: u8) -> NodeStatus {
        NodeStatus {
            node: format!("n{ordinal}"),
            ordinal,
            leader: 1,
            role: if ordinal == 1 { "leader" } else { "follower" }.to_owned(),
            ready: true,
            tree_size: 7,
            root: vec![root; 32].into(),
            ..NodeStatus::default()
        }
    }

    fn cluster(statuses: [Result<NodeStatus, NodeFailure>; 3]) -> StatusReport {
        let address = NodeAddress::parse("127.0.0.1:1").unwrap();
        let nodes = statuses.map(|status| (address.clone(), status));
        StatusReport::of_nodes(View {
            nodes: nodes.into(),
        })
    }

    #[test]
    fn three_nodes_that_agree_are_healthy() {
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(status(3, 1))]);
        assert!(cluster.problems().is_empty(), "{:?}", cluster.problems());
    }

    /// The addresses lead to n1 twice, and to n2.
    #[test]
    fn a_voter_without_an_address_is_not_called_healthy() {
        let with_n3_answering = |answered_ms_ago| {
            let member = |ordinal| proto::v1::node_status::Member {
                ordinal,
                name: format!("n{ordinal}"),
                voter: true,
                answered_ms_ago: if ordinal == 3 {
                    answered_ms_ago
                } else {
                    Some(0)
                },
                ..Default::default()
            };
            cluster([1, 1, 2].map(|ordinal| {
                Ok(NodeStatus {
                    members: [1, 2, 3].map(member).into(),
                    has_leader: Some(true),
                    ..status(ordinal, 1)
                })
            }))
        };
        let problems = with_n3_answering(None).problems().join("\n");
        assert!(
            problems.contains("n3 does not respond to the leader"),
            "{problems}"
        );
        let running = with_n3_answering(Some(0));
        assert!(!running.text().contains("healthy"), "{}", running.text());
        assert!(
            running.json()["not_checked"]
                .as_array()
                .unwrap()
                .contains(&json!("n3"))
        );
    }

    #[test]
    fn two_roots_of_one_size_are_a_contradiction() {
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 2)), Ok(status(3, 1))]);
        assert!(
            cluster.problems()[0].starts_with("CONTRADICTION"),
            "{:?}",
            cluster.problems()
        );
    }

    fn checks(cause: &str, severity: &str, sentence: &str) -> Vec<proto::v1::node_status::Check> {
        vec![proto::v1::node_status::Check {
            name: sentence.split(':').next().unwrap().to_owned(),
            cause: cause.to_owned(),
            severity: severity.to_owned(),
            node: String::new(),
            sentence: sentence.to_owned(),
        }]
    }

    #[test]
    fn a_node_that_is_behind_is_no_contradiction() {
        let behind = NodeStatus {
            tree_size: 3,
            ..status(3, 9)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(behind)]);
        assert!(cluster.problems().is_empty(), "{:?}", cluster.problems());
    }

    #[test]
    fn a_silent_node_and_a_stopped_cosigner_are_named() {
        let stopped = NodeStatus {
            cosigning_stopped: "root mismatch".to_owned(),
            checks: checks("cosigning_stopped", "failed", "cosigning: root mismatch"),
            ..status(2, 1)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(stopped), Err(NodeFailure::TimedOut)]);
        let problems = cluster.problems().join("\n");
        assert!(problems.contains("does not respond"), "{problems}");
        assert!(problems.contains("root mismatch"), "{problems}");
    }

    /// Problems that a node reports about itself are shown even if it is ready.
    #[test]
    fn a_node_that_is_not_well_by_its_own_word_is_named() {
        let clock_behind = NodeStatus {
            checks: checks(
                "clock_differs",
                "warning",
                "clock: 3600 s behind the other nodes' clocks",
            ),
            ..status(3, 1)
        };
        let drained = NodeStatus {
            checks: checks(
                "drained",
                "failed",
                "taking_submissions: drained by an administrator",
            ),
            ..status(2, 1)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(drained), Ok(clock_behind)]);
        assert_eq!(
            cluster.problems(),
            ["n3 fails its check \"clock\": 3600 s behind the other nodes' clocks."]
        );
    }

    #[test]
    fn the_last_leader_is_not_called_one() {
        let last = NodeStatus {
            has_leader: Some(false),
            ready: false,
            checks: checks(
                "no_majority",
                "failed",
                "leader: no majority: nothing can be recorded",
            ),
            ..status(1, 1)
        };
        let cluster = cluster([
            Ok(last),
            Err(NodeFailure::TimedOut),
            Err(NodeFailure::TimedOut),
        ]);
        assert_eq!(
            cluster.problems()[2],
            "No majority: nothing can be recorded."
        );
        assert_eq!(cluster.problems().len(), 3, "{:?}", cluster.problems());
        let text = cluster.text();
        assert!(text.contains("was leader"), "{text}");
    }
}

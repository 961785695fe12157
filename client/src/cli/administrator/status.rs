//! `tally status`: shows all nodes, and whether they agree.

use std::borrow::Borrow;

use admin::members::outage::Outage;
use admin::members::{View, checkup, faults, health, links};
use clap::Args;
use client_core::answer::Trouble;
use client_core::connection::NodeAddress;
use proto::health::Cause;
use proto::v1::NodeStatus;
use serde_json::{Value, json};

use crate::cli::shared::args::Network;
use crate::cli::shared::{Exit, Outcome, Output, hex, table, without_nulls};

/// Show every node: the leader, the progress of each, and whether they agree.
#[derive(Debug, Args)]
#[command(after_help = "\
Each node first tests the path of a report and opens new connections to the others. The test adds
nothing to the public log.

Exit codes: 0 if every node responds without problems, one leads with a majority, and all agree and
cosign; 5 if any of this is not true; 3 if no node responds.

Example:
  tally status --json | jq '.healthy, .problems'")]
pub(crate) struct ShowStatus {
    #[command(flatten)]
    network: Network,
}

/// The status of every node, and the problems.
pub(super) struct Cluster {
    view: View,
    problems: Vec<String>,
    /// The nodes that may be stopped now, one at a time.
    restartable: Vec<String>,
}

impl ShowStatus {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let connections = self.network.connect()?;
        let cluster = Cluster::of(View::tested(&connections).await);
        output.result("tally.status/v1", &cluster.json(), || cluster.words())?;
        Ok(ended(cluster.problems.is_empty(), &cluster.view))
    }
}

impl Cluster {
    pub(super) fn of(view: View) -> Self {
        Self {
            problems: problems(&view),
            restartable: checkup::restartable(&view),
            view,
        }
    }

    pub(super) fn json(&self) -> Value {
        let nodes = self.view.nodes.iter();
        let nodes = nodes.map(|(address, answer)| match answer {
            Ok(says) => node(address, says),
            Err(trouble) => {
                json!({ "address": address.to_string(), "trouble": trouble.to_string() })
            }
        });
        let outage = Outage::of(&self.view).map(|it| {
            json!({ "seconds": it.seconds(), "stop": it.node_to_stop(), "verdict": it.to_string() })
        });
        without_nulls(json!({
            "healthy": self.problems.is_empty(),
            "outage": outage,
            "not_checked": health::not_tested(&self.view),
            "problems": self.problems,
            "restartable": self.restartable,
            "nodes": nodes.collect::<Vec<_>>(),
        }))
    }

    fn words(&self) -> String {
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
        let silent = NodeStatus {
            node: "?".to_owned(),
            role: "no answer".to_owned(),
            ..NodeStatus::default()
        };
        let row = |(address, answer): &(NodeAddress, Result<NodeStatus, Trouble>)| {
            let says = answer.as_ref().unwrap_or(&silent);
            let name = links::name_at(&self.view, address).filter(|_| answer.is_err());
            let known = |figure: u64| {
                answer
                    .as_ref()
                    .map_or_else(|_| String::new(), |_| figure.to_string())
            };
            [
                name.unwrap_or(&says.node).to_owned(),
                address.to_string(),
                role(says).to_owned(),
                known(says.term),
                known(says.applied_index),
                known(says.flushed_index),
                known(says.tree_size),
                known(says.checkpoint_size),
                hex(&says.root).chars().take(12).collect(),
            ]
        };
        let problems = self.problems.iter().map(|problem| format!("! {problem}"));
        let not_checked = not_checked_in_words(&health::not_tested(&self.view));
        let word = not_checked.as_ref().map_or("healthy", |_| "no fault found");
        let healthy = format!("{word}: every node answers, one leads, all agree and cosign");
        let mut lines = vec![table(header, self.view.nodes.iter().map(row))];
        lines.extend(problems.chain(self.problems.is_empty().then_some(healthy)));
        lines.extend(not_checked);
        if !links::faults(&self.view).is_empty() {
            lines.push(links::REMEDY.to_owned());
        }
        let drained = self.view.seen().filter(|seen| seen.says.draining);
        lines.extend(drained.map(|seen| {
            let node = &seen.says.node;
            format!("{node} is drained; `tally cluster resume {node} --key ADMIN.key` ends that")
        }));
        lines.push(restartable_in_words(&self.restartable));
        lines.join("\n")
    }
}

/// The exit of commands that check the cluster.
pub(crate) fn ended(healthy: bool, view: &View) -> Exit {
    match (healthy, view.seen().next()) {
        (true, _) => Exit::Done,
        (false, None) => Exit::NoAnswer,
        (false, Some(_)) => Exit::Unhealthy,
    }
}

/// Lists the nodes that may be restarted now.
pub(crate) fn restartable_in_words(nodes: &[String]) -> String {
    if nodes.is_empty() {
        return "no node that responds may be restarted now".to_owned();
    }
    format!("may be restarted now, one at a time: {}", nodes.join(", "))
}

/// Names the nodes that have not tested the path of a report, if there are any.
pub(super) fn not_checked_in_words(nodes: &[impl Borrow<str>]) -> Option<String> {
    let names = nodes.join(", ");
    (!nodes.is_empty()).then(|| {
        format!("not checked: {names} did not test the path of a report; earlier releases and retired nodes cannot")
    })
}

/// The node's role. A leader that has lost its majority still reports that it leads.
fn role(says: &NodeStatus) -> &str {
    match (says.role.as_str(), says.has_leader) {
        ("leader", Some(false)) => "was leader",
        (role, _) => role,
    }
}

/// A node's status as JSON. Earlier versions do not report whether there is a leader.
fn node(address: &NodeAddress, says: &NodeStatus) -> Value {
    let checks = faults::of(says).into_iter().map(|it| {
        let (cause, severity) = (it.cause.as_str(), it.severity.as_str());
        json!({ "name": it.name, "cause": cause, "severity": severity, "node": it.node, "sentence": it.sentence })
    });
    without_nulls(json!({
        "address": address.to_string(),
        "node": says.node,
        "ordinal": says.ordinal,
        "election": says.election,
        "rehearsal": says.rehearsal,
        "role": says.role,
        "leader": says.leader,
        "has_leader": says.has_leader,
        "term": says.term,
        "last_log_index": says.last_log_index,
        "committed_index": says.committed_index,
        "applied_index": says.applied_index,
        "flushed_index": says.flushed_index,
        "tree_size": says.tree_size,
        "root": hex(&says.root),
        "leaf_digest": hex(&says.leaf_digest),
        "side_digest": hex(&says.side_digest),
        "checkpoint_size": says.checkpoint_size,
        "receipts_pending": says.receipts_pending,
        "cosigning_stopped": says.cosigning_stopped,
        "version": says.version,
        "ready": says.ready,
        "problems": says.problems,
        "warnings": says.warnings,
        "checks": checks.collect::<Vec<_>>(),
        "path_works": says.path_works,
        "waited_ms": says.waited_ms,
    }))
}

/// Everything that is wrong with the cluster, one sentence each.
pub(crate) fn problems(view: &View) -> Vec<String> {
    let mut problems = health::headlines(view);
    let leaderless = health::leaderless(view);
    for (address, answer) in &view.nodes {
        match answer {
            Ok(says) => problems.extend(problems_of(says, leaderless.is_some())),
            Err(why) => problems.push(health::not_responding(view, address, why)),
        }
    }
    problems.extend(health::leads_silently(view));
    problems.extend(links::faults(view));
    problems.extend(health::disagreements(view));
    problems
}

/// The problems that a node reports about itself.
fn problems_of(says: &NodeStatus, leaderless: bool) -> Vec<String> {
    let node = &says.node;
    if matches!(says.role.as_str(), "uninitialized" | "stopped") {
        return vec![format!("{node} is {}", says.role)];
    }
    let causes = health::own_causes(says, leaderless);
    let mut problems: Vec<String> = causes
        .map(|it| format!("{node}: {}", it.sentence))
        .collect();
    let is_said = faults::find(says, &[Cause::CosigningStopped]).is_some();
    if !says.cosigning_stopped.is_empty() && !is_said {
        let why = &says.cosigning_stopped;
        problems.push(format!("{node} does not cosign: {why}"));
    }
    problems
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
            tree_size: 7,
            root: vec![root; 32].into(),
            ..NodeStatus::default()
        }
    }

    fn cluster(statuses: [Result<NodeStatus, Trouble>; 3]) -> Cluster {
        let address = NodeAddress::parse("127.0.0.1:1").unwrap();
        let nodes = statuses.map(|status| (address.clone(), status));
        Cluster::of(View {
            nodes: nodes.into(),
        })
    }

    #[test]
    fn three_nodes_that_agree_are_healthy() {
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(status(3, 1))]);
        assert!(cluster.problems.is_empty(), "{:?}", cluster.problems);
    }

    #[test]
    fn two_roots_of_one_size_are_a_contradiction() {
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 2)), Ok(status(3, 1))]);
        assert!(
            cluster.problems[0].starts_with("CONTRADICTION"),
            "{:?}",
            cluster.problems
        );
    }

    #[test]
    fn a_node_that_is_behind_is_no_contradiction() {
        let behind = NodeStatus {
            tree_size: 3,
            ..status(3, 9)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(behind)]);
        assert!(cluster.problems.is_empty(), "{:?}", cluster.problems);
    }

    #[test]
    fn a_silent_node_and_a_stopped_cosigner_are_named() {
        let stopped = NodeStatus {
            cosigning_stopped: "root mismatch".to_owned(),
            ..status(2, 1)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(stopped), Err(Trouble::TimedOut)]);
        assert_eq!(cluster.problems.len(), 2, "{:?}", cluster.problems);
    }

    /// Problems that a node reports about itself are shown even if it is ready.
    #[test]
    fn a_node_that_is_not_well_by_its_own_word_is_named() {
        let slow = NodeStatus {
            warnings: vec!["clock: 3600 s behind the other nodes' clocks".to_owned()],
            ..status(3, 1)
        };
        let drained = NodeStatus {
            problems: vec!["taking_submissions: drained by an administrator".to_owned()],
            ..status(2, 1)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(drained), Ok(slow)]);
        assert_eq!(
            cluster.problems,
            ["n3: clock: 3600 s behind the other nodes' clocks"]
        );
    }

    #[test]
    fn the_last_leader_is_not_called_one() {
        let last = NodeStatus {
            has_leader: Some(false),
            problems: vec!["leader: no majority: nothing can be recorded".to_owned()],
            ..status(1, 1)
        };
        let cluster = cluster([Ok(last), Err(Trouble::TimedOut), Err(Trouble::TimedOut)]);
        assert_eq!(cluster.problems[0], "no majority: nothing can be recorded");
        assert_eq!(cluster.problems.len(), 3, "{:?}", cluster.problems);
        let words = cluster.words();
        assert!(words.contains("was leader"), "{words}");
    }
}

//! `tally status`: shows all nodes, and whether they agree.

use admin::health::{CheckName, Verdict};
use admin::members::contact::{self, Contact, Reach};
use admin::members::outage::Outage;
use admin::members::{View, checkup, health};
use clap::Args;
use proto::health::Severity;
use proto::v1::NodeStatus;
use serde::Serialize;

use super::verdict::{self, health_exit, with_local_paths};
use crate::cli::shared::{CliResult, NetworkFlags, Output, table};

/// Show whether chairs get receipts, and the state of every node.
#[derive(Debug, Args)]
#[command(after_help = "\
Each node first tests the path of a report and opens new connections to the others. The test adds
nothing to the public log. With the variables of the election's tally.env, the command also loads
the chairs' page, and compares the log with what this computer has seen.

Exit codes: 0 if every node responds without problems, one leads with a majority, and all agree and
sign; 5 if any of this is not true; 3 if no node responds. A node whose address is not given is
\"not checked\", unless another node cannot reach it.

Example:
  tally status --json | jq '.healthy, .health.headline, .problems'")]
pub(crate) struct ShowStatus {
    #[command(flatten)]
    network: NetworkFlags,
}

/// `H` is the verdict, alone or with the lines of the health page.
#[derive(Serialize)]
pub(super) struct StatusReport<H> {
    healthy: bool,
    health: H,
    #[serde(skip_serializing_if = "Option::is_none")]
    outage: Option<Outage>,
    not_checked: Vec<String>,
    problems: Vec<String>,
    restartable: Vec<String>,
    /// One for each address.
    nodes: Vec<NodeAnswer>,
}

#[derive(Serialize)]
struct NodeAnswer {
    address: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    trouble: Option<String>,
    #[serde(flatten)]
    status: Option<NodeStatus>,
}

impl ShowStatus {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let readers = verdict::parse_env("TALLY_READERS");
        let (view, verdict) = verdict::fetch(&self.network, Vec::new(), readers).await?;
        let report = StatusReport::new(&view, &verdict, &verdict);
        output.print_result("tally.status/v1", &report, || report.text(&view))?;
        Ok(health_exit(report.healthy, &view))
    }
}

impl<H> StatusReport<H> {
    pub(super) fn new(view: &View, verdict: &Verdict, health: H) -> Self {
        let problems = [verdict.faults(), verdict.findings(CheckName::NoVote)].concat();
        let nodes = view.nodes.iter().map(|(address, answer)| NodeAnswer {
            address: address.to_string(),
            trouble: answer.as_ref().err().map(ToString::to_string),
            status: answer.as_ref().ok().cloned().map(with_failures_first),
        });
        Self {
            healthy: problems.is_empty(),
            health,
            outage: Outage::detect(view),
            not_checked: health::unchecked_nodes(view),
            problems,
            restartable: checkup::restartable_nodes(view),
            nodes: nodes.collect(),
        }
    }
}

impl StatusReport<&Verdict> {
    fn text(&self, view: &View) -> String {
        let header = ["node", "address", "role", "state"];
        let mut lines = vec![table(header, contact::list(view).iter().map(row))];
        let non_voters = self.health.findings(CheckName::NoVote);
        lines.extend(non_voters.iter().map(|it| format!("! {it}")));
        lines.push(with_local_paths(&self.health.to_string()));
        let summary = if self.health.needs_attention() {
            "no fault found in the nodes, but the problem named above needs attention"
        } else if self.not_checked.is_empty() {
            "healthy: every node answers, one leads, all agree and sign"
        } else {
            "no fault found, but not every node was checked"
        };
        lines.extend(self.healthy.then(|| summary.to_owned()));
        let skipped_nodes = Vec::from_iter(contact::uncontacted_voters(view)).join(", ");
        if !skipped_nodes.is_empty() {
            let advice = "give the addresses of all nodes";
            lines.push(format!("not checked: {skipped_nodes}; {advice}"));
        }
        lines.extend(untested_line(view));
        lines.push(restartable_line(&self.restartable));
        lines.join("\n")
    }
}

fn with_failures_first(mut status: NodeStatus) -> NodeStatus {
    let failed = Severity::Failed.as_str();
    status.checks.sort_by_key(|it| it.severity != failed);
    status
}

fn row(contact: &Contact<'_>) -> [String; 4] {
    let state = match contact.reach {
        Reach::Responds(node) if node.status.draining => "drained",
        Reach::Responds(node) if node.status.ready => "ready",
        Reach::Responds(_) => "not ready",
        Reach::Fails(_) => "no answer",
        Reach::UnreachableFrom(_) => "unreachable",
        Reach::NotContacted => "not asked",
    };
    let role = contact.status().map_or("?", role_text);
    [contact.id.unwrap_or("?"), contact.address, role, state].map(str::to_owned)
}

/// A leader that has lost its majority still reports that it leads. To volunteers, a candidate is a person.
fn role_text(status: &NodeStatus) -> &str {
    match (status.role.as_str(), status.has_leader) {
        ("leader", Some(false)) => "was leader",
        ("candidate", _) => "tries to lead",
        (role, _) => role,
    }
}

pub(super) fn restartable_line(nodes: &[String]) -> String {
    if nodes.is_empty() {
        return "no node that responds may be restarted now".to_owned();
    }
    format!("may be restarted now, one at a time: {}", nodes.join(", "))
}

pub(super) fn untested_line(view: &View) -> Option<String> {
    let names = health::untested_nodes(view).join(", ");
    (!names.is_empty()).then(|| {
        format!("not checked: {names} did not test the path of a report; retired nodes cannot")
    })
}

#[cfg(test)]
mod tests {
    use cluster_client::answer::NodeFailure;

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

    struct Cluster(View);

    fn cluster(statuses: [Result<NodeStatus, NodeFailure>; 3]) -> Cluster {
        let address = |port: u16| format!("h:{port}").parse().unwrap();
        let nodes = (1..).map(address).zip(statuses).collect();
        Cluster(View { nodes })
    }

    impl Cluster {
        fn problems(&self) -> Vec<String> {
            StatusReport::new(&self.0, &Verdict::of_nodes(&self.0), ()).problems
        }

        fn text(&self) -> String {
            let verdict = Verdict::of_nodes(&self.0);
            StatusReport::new(&self.0, &verdict, &verdict).text(&self.0)
        }
    }

    #[test]
    fn three_nodes_that_agree_are_healthy() {
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(status(3, 1))]);
        assert!(cluster.problems().is_empty(), "{:?}", cluster.problems());
    }

    #[test]
    fn text_does_not_say_healthy_below_a_warning() {
        let short_of_room = NodeStatus {
            free_bytes: Some(5),
            ..status(3, 1)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(short_of_room)]);
        assert!(cluster.problems().is_empty(), "{:?}", cluster.problems());
        let text = cluster.text();
        assert!(text.contains("named above needs attention"), "{text}");
        assert!(!text.contains("healthy"), "{text}");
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
        let problems = with_n3_answering(None).problems();
        assert_eq!(problems, ["n3 does not respond to n1."]);
        let text = with_n3_answering(Some(0)).text();
        assert!(!text.contains("healthy"), "{text}");
        assert!(text.contains("not checked: n3;"), "{text}");
        assert!(!text.contains("h:2"), "{text}");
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
        let lagging_node = NodeStatus {
            tree_size: 3,
            ..status(3, 9)
        };
        let cluster = cluster([Ok(status(1, 1)), Ok(status(2, 1)), Ok(lagging_node)]);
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

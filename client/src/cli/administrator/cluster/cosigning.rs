//! `tally cluster cosigning`: shows which nodes sign the log, and why a node does not.

use admin::members::contact::{self, Contact, Reach};
use admin::members::outage::Outage;
use admin::members::{View, signing};
use clap::Args;
use serde::Serialize;

use crate::cli::administrator::verdict::health_exit;
use crate::cli::shared::{CliResult, NetworkFlags, Output};

/// Show which nodes sign the log, why a node does not, and what to do.
#[derive(Debug, Args)]
#[command(after_help = "\
A node stops signing if its data or its keys may be wrong, and does not start again by itself.
With a fast clock, a stalled disk or no connection it signs nothing until the cause is gone.
Receipts need a majority of the nodes.

Exit codes: 0 if every node signs, 5 if a node does not sign, does not respond or was not asked, or
if no receipts come, 3 if no node responds.

Example:
  tally cluster cosigning")]
pub(crate) struct ShowCosigning {
    #[command(flatten)]
    network: NetworkFlags,
}

#[derive(Serialize)]
struct CosigningSummary {
    /// The verdict while no receipts come.
    #[serde(skip_serializing_if = "Option::is_none")]
    verdict: Option<String>,
    nodes: Vec<SigningNode>,
}

#[derive(Serialize)]
struct SigningNode {
    address: String,
    /// Empty if the address was asked and does not respond.
    node: String,
    /// `None` without an answer of the node.
    cosigns: Option<bool>,
    #[serde(skip)]
    sentence: String,
    /// Empty if the node has not stopped for good.
    #[serde(skip_serializing_if = "String::is_empty")]
    kind: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    advice: String,
}

impl ShowCosigning {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = self.network.connect()?;
        let view = View::fetch(&connections).await;
        let summary = CosigningSummary::new(&view);
        output.print_result("tally.cluster-cosigning/v1", &summary, || summary.text())?;
        let is_cosigning = |node: &SigningNode| node.cosigns == Some(true);
        let is_healthy = summary.verdict.is_none() && summary.nodes.iter().all(is_cosigning);
        Ok(health_exit(is_healthy, &view))
    }
}

impl CosigningSummary {
    fn new(view: &View) -> Self {
        Self {
            verdict: Outage::detect(view).map(|outage| outage.verdict),
            nodes: contact::list(view).iter().map(SigningNode::new).collect(),
        }
    }

    fn text(&self) -> String {
        let mut lines = Vec::from_iter(self.verdict.clone());
        for node in &self.nodes {
            lines.push(node.sentence.clone());
            if !node.advice.is_empty() {
                lines.push(format!("  what to do: {}", node.advice));
            }
        }
        lines.join("\n")
    }
}

impl SigningNode {
    fn new(contact: &Contact<'_>) -> Self {
        let status = contact.status();
        let why = status.and_then(signing::not_signing);
        let (state, reason) = match (contact.reach, why) {
            (_, Some(why)) if why.is_permanent => ("has stopped signing: ", why.reason.to_owned()),
            (_, Some(why)) => ("does not sign: ", why.reason.to_owned()),
            (Reach::Responds(_), None) => ("signs", String::new()),
            (Reach::Fails(failure), None) => ("does not respond: ", failure.to_string()),
            (Reach::UnreachableFrom(other), None) => {
                ("does not respond: ", format!("{other} cannot reach it"))
            }
            (Reach::NotContacted, None) => {
                ("was not asked: ", "its address was not given".to_owned())
            }
        };
        let has_failed = matches!(contact.reach, Reach::Fails(_));
        let id = contact.id.filter(|_| !has_failed);
        Self {
            address: contact.address.to_owned(),
            node: id.map_or_default(str::to_owned),
            cosigns: status.map(|_| why.is_none()),
            sentence: format!("{} {state}{reason}", contact.name()),
            kind: status.map_or_default(|it| it.cosigning_stop_kind.clone()),
            reason,
            advice: why.map_or_default(|why| why.advice.to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;
    use proto::v1;

    #[test]
    fn summary_lists_a_node_once_and_a_voter_that_was_not_asked() {
        let member = |ordinal| v1::node_status::Member {
            ordinal,
            name: format!("n{ordinal}"),
            voter: true,
            ..Default::default()
        };
        let status = v1::NodeStatus {
            node: "n1".to_owned(),
            tree_size: 1,
            members: vec![member(1), member(2)],
            ..v1::NodeStatus::default()
        };
        let nodes = ["a:1", "b:1"].map(|it| (it.parse().unwrap(), Ok(status.clone())));
        let summary = CosigningSummary::new(&View {
            nodes: nodes.into(),
        });
        let expected = "n1 signs\nn2 was not asked: its address was not given";
        assert_eq!(summary.text(), expected);
        assert_eq!(summary.nodes[1].cosigns, None);
    }

    #[test]
    fn a_stopped_node_is_shown_with_its_reason_and_what_to_do() {
        let signing_node = v1::NodeStatus {
            node: "n1".to_owned(),
            ..v1::NodeStatus::default()
        };
        let stopped = v1::NodeStatus {
            node: "n2".to_owned(),
            cosigning_stopped: "its tree was rewritten".to_owned(),
            cosigning_stop_kind: "tree-rewritten".to_owned(),
            cosigning_advice: "replace it".to_owned(),
            ..v1::NodeStatus::default()
        };
        let clock_ahead = v1::NodeStatus {
            node: "n4".to_owned(),
            checks: vec![v1::node_status::Check {
                name: "cosigning".to_owned(),
                cause: "clock_ahead".to_owned(),
                sentence: "cosigning: signs nothing while its clock leads the others'".to_owned(),
                ..v1::node_status::Check::default()
            }],
            ..v1::NodeStatus::default()
        };
        let address = NodeAddress::parse("127.0.0.1:1").unwrap();
        let answers = [signing_node, stopped, clock_ahead].map(Ok).into_iter();
        let answers = answers.chain([Err(NodeFailure::TimedOut)]);
        let nodes = answers.map(|answer| (address.clone(), answer)).collect();
        let text = CosigningSummary::new(&View { nodes }).text();
        let expected = "\
n1 signs
n2 has stopped signing: its tree was rewritten
  what to do: replace it
n4 does not sign: signs nothing while its clock leads the others'
  what to do: set its clock (`chronyc tracking`); it then signs again by itself
127.0.0.1:1 does not respond: ";
        assert!(text.starts_with(expected), "{text}");
    }
}

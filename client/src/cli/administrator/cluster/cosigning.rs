//! `tally cluster cosigning`: shows which nodes sign the log, and why a node does not.

use admin::members::outage::Outage;
use admin::members::{View, signing};
use clap::Args;
use proto::v1;
use serde::Serialize;

use crate::cli::administrator::status::health_exit;
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::{CliResult, Output};

/// Show which nodes sign the log, why a node does not, and what to do.
#[derive(Debug, Args)]
#[command(after_help = "\
A node stops signing if its data or its keys may be wrong, and does not start again by itself.
With a fast clock, a stalled disk or no connection it signs nothing until the cause is gone.
Receipts need a majority of the nodes.

Exit codes: 0 if every node signs, 5 if a node does not sign or does not respond or if no receipts
come, 3 if no node responds.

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
    /// Empty if the node does not respond.
    node: String,
    /// `None` if the node does not respond.
    cosigns: Option<bool>,
    #[serde(skip)]
    has_stopped: bool,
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
        output.result("tally.cluster-cosigning/v1", &summary, || summary.text())?;
        let is_cosigning = |node: &SigningNode| node.cosigns == Some(true);
        let is_healthy = summary.verdict.is_none() && summary.nodes.iter().all(is_cosigning);
        Ok(health_exit(is_healthy, &view))
    }
}

impl CosigningSummary {
    fn new(view: &View) -> Self {
        let empty_status = v1::NodeStatus::default();
        let nodes = view.nodes.iter().map(|(address, answer)| {
            let status = answer.as_ref().unwrap_or(&empty_status);
            let why = signing::not_signing(status);
            let error = answer.as_ref().err().map(ToString::to_string);
            SigningNode {
                address: address.to_string(),
                node: status.node.clone(),
                cosigns: error.is_none().then_some(why.is_none()),
                has_stopped: why.is_some_and(|why| why.has_stopped),
                kind: status.cosigning_stop_kind.clone(),
                reason: error.unwrap_or_else(|| why.map_or("", |why| why.reason).to_owned()),
                advice: why.map_or("", |why| why.advice).to_owned(),
            }
        });
        Self {
            verdict: Outage::detect(view).map(|outage| outage.to_string()),
            nodes: nodes.collect(),
        }
    }

    fn text(&self) -> String {
        let mut lines = Vec::from_iter(self.verdict.clone());
        for node in &self.nodes {
            let id = &node.node;
            let reason = &node.reason;
            lines.push(match node.cosigns {
                Some(true) => format!("{id} signs"),
                Some(false) if node.has_stopped => format!("{id} has stopped signing: {reason}"),
                Some(false) => format!("{id} does not sign: {reason}"),
                None => format!("{} does not respond: {reason}", node.address),
            });
            if !node.advice.is_empty() {
                lines.push(format!("  what to do: {}", node.advice));
            }
        }
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;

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

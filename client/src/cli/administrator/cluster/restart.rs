//! `tally cluster restart`: restarts the nodes one after the other, and checks each before the next.

use std::time::{Duration, Instant};

use admin::members::View;
use admin::members::majority::{VoterLoss, Voters};
use admin::members::restart::{self, OtherNodes, RestartedNode};
use clap::Args;
use serde::Serialize;

use super::majority_guard::MajorityGuard;
use super::members::OrderOptions;
use crate::cli::shared::{CliResult, Joined, Output};

/// Restart every voter, one after the other, the leader last.
#[derive(Debug, Args)]
#[command(after_help = "\
Each node is drained first: another node leads, and submissions go to other nodes. Then the
command runs. The next node follows only when the new process is ready and has caught up, and
every other node is healthy. If a node is not healthy in time, the command stops and changes
nothing more. With --force it restarts the nodes that answer, and waits only for each of them.

In the command, {id} and {ordinal} are replaced by the node's id and ordinal in the manifest,
{address} by its address as you gave it, and {host} by that address without its port. They are
quoted for the shell if needed.

Example:
  tally cluster restart --key admin-1.key \\
      --with 'ssh admin@{host} sudo systemctl restart tally-node@{id}'")]
pub(crate) struct RestartNodes {
    /// A shell command that stops the node's process and starts it again.
    #[arg(long = "with", value_name = "COMMAND")]
    command: String,
    /// Restart only these nodes, separated by commas.
    #[arg(long, value_name = "ID", value_delimiter = ',')]
    only: Vec<String>,
    /// How many seconds a node may take until it is healthy again.
    #[arg(
        id = "patience",
        long = "patience",
        value_name = "SECONDS",
        default_value_t = 120
    )]
    timeout_seconds: u64,
    #[command(flatten)]
    guard: MajorityGuard,
    #[command(flatten)]
    options: OrderOptions,
}

#[derive(Serialize)]
struct RestartedJson {
    nodes: Vec<RestartedNode>,
    took_ms: u128,
}

impl RestartNodes {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let session = self.options.open(output)?;
        self.guard
            .check(&session, VoterLoss::Stop, &self.only)
            .await?;
        let other_nodes = if self.guard.force {
            OtherNodes::Ignored
        } else {
            OtherNodes::Healthy
        };
        let view = View::fetch_with_self_test(&session.connections).await;
        let problems = Voters::of(&view).map_or_else(Vec::new, |it| it.problems());
        let plan = restart::Restart {
            command: self.command,
            only_nodes: self.only,
            timeout: Duration::from_secs(self.timeout_seconds),
            other_nodes,
        };
        if other_nodes == OtherNodes::Healthy
            && !problems.is_empty()
            && !plan.targets_only_safe_node(&view)
        {
            let problems = problems.join("; ");
            output.say(&format!("{problems}; waiting until every node is healthy"));
        }
        let started_at = Instant::now();
        let controls = session.controls()?;
        let nodes = controls.restart(&plan, |text| output.say(text)).await?;
        let took_ms = started_at.elapsed().as_millis();
        let json = RestartedJson { nodes, took_ms };
        output.print_result("tally.cluster-restarted/v1", &json, || {
            let names = json.nodes.iter().map(|it| it.node.as_str());
            format!("restarted and healthy: {}", names.joined(", "))
        })
    }
}

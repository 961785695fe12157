//! `tally top`: shows the lines of the health page, updated every second.

use std::io::IsTerminal as _;
use std::time::Duration;

use admin::health::Verdict;
use admin::members::View;
use clap::Args;

use super::status::StatusReport;
use super::verdict::with_local_paths;
use super::watch_flags::WatchFlags;
use crate::cli::shared::{CliResult, Exit, NetworkFlags, Output};

/// Watch the night: whether chairs get receipts, the nodes, and each problem with its runbook.
#[derive(Debug, Args)]
#[command(after_help = "\
It shows the lines of the health page, and continues until Ctrl-C. With --json each update is one
line, as `tally status --json` prints it, with these lines in the field `health`.

Examples:
  tally top --every 5
  tally top --listen 127.0.0.1:7311        # also as a page for a browser")]
pub(crate) struct Top {
    /// The number of seconds between two updates; at most 5 with --listen.
    #[arg(long, value_name = "SECONDS", default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=3_600))]
    every: u64,
    /// Stop after this many updates.
    #[arg(id = "looks", long = "looks", value_name = "NUMBER")]
    max_updates: Option<u64>,
    #[command(flatten)]
    watch_flags: WatchFlags,
    #[command(flatten)]
    network: NetworkFlags,
}

/// With a longer pause the page would have no current data.
const MAX_SECONDS_WITH_PAGE: u64 = 5;
/// Moves the cursor to the top and clears the screen below it, which avoids flicker.
const CLEAR_SCREEN: &str = "\x1b[H\x1b[J";

impl Top {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        tokio::select! {
            outcome = Box::pin(self.watch(output)) => outcome,
            _ = tokio::signal::ctrl_c() => Ok(Exit::Done),
        }
    }

    async fn watch(self, output: Output) -> CliResult {
        let network = &self.network;
        let connections = network.connect()?;
        let mut monitor = self.watch_flags.start_monitor(output, network).await?;
        let page_address = self.watch_flags.listen;
        let max_seconds = page_address.map_or(u64::MAX, |_| MAX_SECONDS_WITH_PAGE);
        for update in 0..self.max_updates.unwrap_or(u64::MAX) {
            if update > 0 {
                tokio::time::sleep(Duration::from_secs(self.every.min(max_seconds))).await;
            }
            let health = monitor.poll(None).await;
            let mut status = None;
            if output.json {
                // Which nodes may be restarted must rest on a fresh test.
                let view = View::fetch_with_self_test(&connections).await;
                let verdict = Verdict::of_nodes(&view);
                status = Some(StatusReport::new(&view, &verdict, &*health));
            } else if std::io::stdout().is_terminal() {
                anstream::print!("{CLEAR_SCREEN}");
            }
            output.print_result("tally.status/v1", &status, || {
                with_local_paths(&health.to_string())
            })?;
        }
        Ok(Exit::Done)
    }
}

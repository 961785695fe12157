//! `tally top`: shows the cluster's status, updated every second.

use std::io::IsTerminal as _;
use std::time::Duration;

use admin::members::View;
use admin::members::checkup::{self, Verdict};
use clap::Args;
use client_core::clock::{Clock as _, SystemClock};
use client_core::connection::Connections;

use super::status::Cluster;
use crate::cli::shared::args::Network;
use crate::cli::shared::{Exit, Outcome, Output};

/// Watch the cluster: its nodes, how fast the log grows, and problems.
#[derive(Debug, Args)]
#[command(after_help = "\
It continues until Ctrl-C. With --json each update is one line, as `tally status --json` prints it.

Example:
  tally top --every 5")]
pub(crate) struct Top {
    /// The number of seconds between two updates.
    #[arg(long, value_name = "SECONDS", default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=3_600))]
    every: u64,
    /// Stop after this many updates.
    #[arg(long, value_name = "NUMBER")]
    looks: Option<u64>,
    #[command(flatten)]
    network: Network,
}

/// The number of updates over which the rate is calculated.
const RATE_LOOKS: usize = 10;
/// Moves the cursor to the top and clears the screen below it, which avoids flicker.
const ANEW: &str = "\x1b[H\x1b[J";

impl Top {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        tokio::select! {
            ended = self.watch(output) => ended,
            _ = tokio::signal::ctrl_c() => Ok(Exit::Done),
        }
    }

    async fn watch(self, output: Output) -> Outcome {
        let connections = self.network.connect()?;
        let clock = SystemClock::start();
        let mut seen = Vec::new();
        let mut looks = 0_u64;
        while self.looks.is_none_or(|most| looks < most) {
            if looks > 0 {
                clock.sleep(Duration::from_secs(self.every)).await;
            }
            look(output, &connections, &clock, &mut seen).await?;
            looks = looks.saturating_add(1);
        }
        Ok(Exit::Done)
    }
}

/// The number of leaves at a time.
type Leaves = (Duration, u64);

async fn look(
    output: Output,
    connections: &Connections,
    clock: &SystemClock,
    seen: &mut Vec<Leaves>,
) -> Outcome {
    let cluster = Cluster::of(View::of(connections).await);
    let leaves = cluster.view.seen().map(|node| node.says.tree_size).max();
    seen.extend(leaves.map(|leaves| (clock.monotonic(), leaves)));
    let old = seen.len().saturating_sub(RATE_LOOKS);
    seen.drain(..old);
    if !output.json && std::io::stdout().is_terminal() {
        anstream::print!("{ANEW}");
    }
    output.result("tally.status/v1", &cluster.json(), || {
        let checks = checkup::of(&cluster.view, clock.unix()).into_iter();
        let wrong = checks.filter(|check| check.verdict != Verdict::Passed);
        let advice = wrong.filter_map(|check| Some(format!("  {}: {}", check.check, check.mend?)));
        let lines = [rate(seen), cluster.words()].into_iter().chain(advice);
        lines.collect::<Vec<_>>().join("\n")
    })
}

/// The number of leaves, and how fast they are added.
fn rate(seen: &[Leaves]) -> String {
    let (Some((from, before)), Some((to, now))) = (seen.first(), seen.last()) else {
        return "no node answers".to_owned();
    };
    let millis = to.saturating_sub(*from).as_millis().max(1);
    let more = u128::from(now.saturating_sub(*before));
    let a_minute = more.saturating_mul(60_000) / millis;
    format!("{now} leaves, {a_minute} a minute")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rate_is_over_the_last_looks() {
        let at = Duration::from_secs;
        assert_eq!(rate(&[]), "no node answers");
        assert_eq!(rate(&[(at(1), 7)]), "7 leaves, 0 a minute");
        let seen = [(at(1), 7), (at(2), 9), (at(3), 17)];
        assert_eq!(rate(&seen), "17 leaves, 300 a minute");
    }
}

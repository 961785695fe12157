//! Kills nodes, and measures the time from the kill until the alert arrives.

use std::fmt;
use std::time::Duration;

use anyhow::Context;
use serde::Serialize;

use super::night::millis;
use super::options::DemoOptions;
use crate::cluster::Cluster;
use crate::watching::{Notification, Watching};

/// How long each step may take.
const PATIENCE: Duration = Duration::from_secs(90);

/// The longest time that an alert may take.
const NODE_DOWN_WITHIN_MS: u64 = 30_000;
const MAJORITY_LOST_WITHIN_MS: u64 = 20_000;

/// How long the alerts took.
#[derive(Debug, Clone, Copy, Serialize)]
#[expect(clippy::struct_field_names, reason = "a figure of JSON says its unit")]
pub(super) struct AlertTimes {
    /// Time until the desk was told which node had been killed.
    node_down_ms: u64,
    /// Time until the pager was called because the majority had been killed.
    majority_lost_ms: u64,
    /// Time from the restart of all nodes until all alerts were over.
    all_clear_ms: u64,
}

/// Kills one node, then enough others to lose the majority, and starts them again.
pub(super) async fn lose_nodes(
    cluster: &Cluster,
    watching: &Watching,
    options: &DemoOptions,
) -> anyhow::Result<AlertTimes> {
    let mut nodes = cluster.ordinals();
    watching.is_quiet(nodes.len(), PATIENCE).await?;
    let leader = cluster.leader().await.context("no node leads")?;
    // The leader is killed last.
    nodes.sort_by_key(|node| *node == leader);
    let (first, more) = nodes.split_first().context("there are no nodes")?;

    options.say(&format!("n{first} is killed; waiting for the alert."));
    let killed = watching.now();
    cluster.kill(*first).await?;
    let node = format!("n{first}");
    let is_named = |heard: &Notification| {
        let instance = heard.instance.as_ref();
        heard.firing && heard.alert == "TallyNodeDown" && instance == Some(&node)
    };
    let named = watching.hears("TallyNodeDown", PATIENCE, |heard| {
        heard.at >= killed && is_named(heard)
    });
    let node_down = named.await?.at.saturating_sub(killed);

    options.say("A majority is killed; waiting for the pager.");
    let lost = more.iter().rev().take(nodes.len().div_ceil(2) - 1);
    let lost: Vec<u64> = lost.copied().collect();
    for node in &lost {
        cluster.kill(*node).await?;
    }
    let killed = watching.now();
    let woken = watching.hears("TallyNoLeader", PATIENCE, |heard| {
        heard.at >= killed && heard.firing && heard.alert == "TallyNoLeader"
    });
    let woken = woken.await?;
    anyhow::ensure!(
        woken.receiver == "pager",
        "the alert went to {}",
        woken.receiver
    );

    options.say("They are started again.");
    let started = watching.now();
    cluster.start_node(*first)?;
    for node in &lost {
        cluster.start_node(*node)?;
    }
    for alert in ["TallyNoLeader", "TallyNodeDown"] {
        let over = watching.hears("the end of an alert", PATIENCE, |heard| {
            heard.at >= started && !heard.firing && heard.alert == alert
        });
        over.await?;
    }
    watching.is_quiet(nodes.len(), PATIENCE).await?;
    Ok(AlertTimes {
        node_down_ms: millis(node_down),
        majority_lost_ms: millis(woken.at.saturating_sub(killed)),
        all_clear_ms: millis(watching.now().saturating_sub(started)),
    })
}

impl fmt::Display for AlertTimes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = |ms: u64| Duration::from_millis(ms).as_secs_f64();
        let line = |f: &mut fmt::Formatter<'_>, what: &str, ms: u64, within: u64| {
            let mark = if ms <= within { "✓" } else { "✗" };
            let (took, within) = (seconds(ms), seconds(within));
            writeln!(f, "  {mark} {what} after {took:.1} s, {within:.0} allowed")
        };
        writeln!(f, "\nWatched by Prometheus and Alertmanager")?;
        line(
            f,
            "the desk was told which node had failed",
            self.node_down_ms,
            NODE_DOWN_WITHIN_MS,
        )?;
        let lost = "the pager was called for the lost majority";
        line(f, lost, self.majority_lost_ms, MAJORITY_LOST_WITHIN_MS)?;
        let clear = seconds(self.all_clear_ms);
        writeln!(
            f,
            "  – {clear:.1} s after the restart of the nodes all alerts were over"
        )
    }
}

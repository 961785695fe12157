//! Kills machines, shows what the phone and the health page say, and measures the time until the alert arrives.

use std::fmt;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use serde::Serialize;

use super::night::millis;
use super::options::DemoOptions;
use crate::cluster::Cluster;
use crate::watchers::{Watchers, first_problem, headline};
use crate::watching::Notification;

/// How long each step may take.
const WAIT_LIMIT: Duration = Duration::from_secs(90);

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

/// The cards' addresses lead to the first two nodes, as after setup.
pub(super) async fn start_watchers(
    cluster: &Cluster,
    folder: &Path,
    pages: &[SocketAddr],
    options: &DemoOptions,
) -> anyhow::Result<Watchers> {
    options
        .print_progress("\nStarting two watchers, each with a canary, a health page and alerts.");
    let page_sites = pages.first_chunk().context("two nodes must show pages")?;
    let page_sites = page_sites.map(|page| format!("http://{page}"));
    Watchers::start(cluster, &folder.join("watching"), page_sites).await
}

/// Kills a watcher's machine, then enough others to lose the majority, and starts them again.
pub(super) async fn lose_machines(
    cluster: &Cluster,
    watchers: &mut Watchers,
    options: &DemoOptions,
) -> anyhow::Result<AlertTimes> {
    let mut nodes = cluster.ordinals();
    let count = nodes.len();
    wait_until_good(cluster, watchers, options).await?;
    let first_victim = nodes.pop().context("there are no nodes")?;
    nodes.truncate(count.div_ceil(2) - 1);

    options.print_progress(&format!(
        "\nThe machine of n{first_victim} dies, with its watcher."
    ));
    let killed_at = watchers.first_machine()?.elapsed();
    watchers.kill(first_victim)?;
    cluster.kill(first_victim).await?;
    let node_down = print_next_alert(watchers, "TallyNodeDown", killed_at, options).await?;
    ensure!(
        node_down.instance == Some(format!("n{first_victim}")),
        "{node_down:?}"
    );
    let node_down = node_down.at.saturating_sub(killed_at);
    print_next_alert(watchers, "TallyWatcherMissing", killed_at, options).await?;
    show_page(watchers, options).await?;

    options.print_progress("\nThe majority is lost.");
    for node in &nodes {
        watchers.kill(*node)?;
        cluster.kill(*node).await?;
    }
    let killed_at = watchers.first_machine()?.elapsed();
    let no_leader = print_next_alert(watchers, "TallyNoLeader", killed_at, options).await?;
    ensure!(no_leader.receiver == "pager", "{no_leader:?}");
    show_page(watchers, options).await?;

    options.print_progress("\nThe machines start again.");
    let started = watchers.first_machine()?.elapsed();
    for node in nodes.into_iter().chain([first_victim]) {
        cluster.start_node(node)?;
        watchers.resume(node)?;
    }
    for alert in ["TallyNoLeader", "TallyNodeDown"] {
        let is_over = |it: &Notification| it.at >= started && !it.firing && it.alert == alert;
        let alert_end = watchers
            .first_machine()?
            .wait_for_alert("the end of an alert", WAIT_LIMIT, is_over)
            .await?;
        options.print_progress(&format!(
            "  phone: Good news: an alert is over. It was: {}",
            alert_end.summary
        ));
    }
    wait_until_good(cluster, watchers, options).await?;
    Ok(AlertTimes {
        node_down_ms: millis(node_down),
        majority_lost_ms: millis(no_leader.at.saturating_sub(killed_at)),
        all_clear_ms: millis(watchers.first_machine()?.elapsed().saturating_sub(started)),
    })
}

async fn print_next_alert(
    watchers: &Watchers,
    alert: &str,
    since: Duration,
    options: &DemoOptions,
) -> anyhow::Result<Notification> {
    let is_expected = |it: &Notification| it.at >= since && it.firing && it.alert == alert;
    let notification = watchers
        .first_machine()?
        .wait_for_alert(alert, WAIT_LIMIT, is_expected)
        .await?;
    options.print_progress(&format!(
        "  phone: {} {}\n         First step: {}\n         What to do: {}",
        notification.summary,
        notification.description,
        notification.first_step,
        notification.runbook_url
    ));
    Ok(notification)
}

async fn show_page(watchers: &Watchers, options: &DemoOptions) -> anyhow::Result<()> {
    let (_, page) = watchers.running().next().context("no watcher runs")?;
    let headline = headline(page).await?;
    let problem = first_problem(page).await?;
    // Every page ends with the hidden text for a lost connection.
    let problem = Some(problem.replace("&quot;", "\"")).filter(|it| !it.starts_with("This page"));
    options.print_progress(&format!(
        "  health page: {headline}. {}",
        problem.unwrap_or_default()
    ));
    Ok(())
}

/// Waits until no watcher has an alert, or a headline that doubts the receipts.
async fn wait_until_good(
    cluster: &Cluster,
    watchers: &Watchers,
    options: &DemoOptions,
) -> anyhow::Result<()> {
    for (monitoring, page) in watchers.running() {
        monitoring
            .wait_until_quiet(cluster.ordinals().len(), WAIT_LIMIT)
            .await?;
        let is_good = async || {
            headline(page)
                .await
                .ok()
                .filter(|it| it.starts_with("Chairs get receipts"))
        };
        cluster.wait("the health page", WAIT_LIMIT, is_good).await?;
    }
    show_page(watchers, options).await
}

impl fmt::Display for AlertTimes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = |ms: u64| Duration::from_millis(ms).as_secs_f64();
        let line = |f: &mut fmt::Formatter<'_>, what: &str, ms: u64, limit: u64| {
            let mark = if ms <= limit { "✓" } else { "✗" };
            let elapsed = seconds(ms);
            let limit = seconds(limit);
            writeln!(
                f,
                "  {mark} {what} after {elapsed:.1} s, {limit:.0} allowed"
            )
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
        let all_clear = seconds(self.all_clear_ms);
        writeln!(
            f,
            "  – {all_clear:.1} s after the restart of the nodes all alerts were over"
        )
    }
}

//! Notifies systemd (`sd_notify(3)`) when the node is ready, of the line in `systemctl status`, and that the node still
//! works. Without a service manager, nothing is sent.

use std::sync::Arc;
use std::time::Duration;

use files::printable;
use futures::future::{BoxFuture, FutureExt as _, join};
use sd_notify::NotifyState;

use crate::Core;
use crate::figures::progress::Progress;
use crate::operations::readiness::{self, ReadinessCheck};
use crate::orders::members::role_name;
use crate::start::RunningNode;

/// The interval between two updates of the line in `systemctl status`.
const STATUS_INTERVAL: Duration = Duration::from_secs(3);

/// The number of messages to the watchdog within its period.
const PINGS_PER_PERIOD: u32 = 4;

/// Reports that the node is ready. This also restarts its watchdog, which [`notify_exec`] may have stopped.
pub fn notify_ready() {
    let watchdog = sd_notify::watchdog_enabled().map(|period| period.as_micros());
    // Periods over 71 minutes do not fit into 32 bits. The value from the unit file then applies.
    match watchdog.and_then(|period| u32::try_from(period).ok()) {
        Some(period) => notify(&[NotifyState::Ready, NotifyState::WatchdogUsec(period)]),
        None => notify(&[NotifyState::Ready]),
    }
}

pub fn notify_stopping() {
    notify(&[NotifyState::Stopping]);
}

/// Reports what the node is doing, or why it has ended.
pub fn notify_status(text: &str) {
    notify(&[NotifyState::Status(&printable::line(text))]);
}

/// Reports that the process is about to run another program. That program may belong to a release that does not feed
/// the watchdog.
pub fn notify_exec(text: &str) {
    let text = printable::line(text);
    notify(&[NotifyState::Status(&text), NotifyState::WatchdogUsec(0)]);
}

/// Sends reports for as long as it is polled.
pub fn keep_notifying(node: &RunningNode) -> BoxFuture<'_, ()> {
    let core = &node.core;
    Box::pin(join(report_status(core), feed_watchdog(core)).map(drop))
}

async fn report_status(core: &Arc<Core>) {
    if std::env::var_os("NOTIFY_SOCKET").is_none() {
        // Nothing reads the line, and each update costs the node some work.
        return std::future::pending().await;
    }
    let mut last_line = String::new();
    loop {
        let line = summary(core).await;
        if line != last_line {
            notify_status(&line);
            last_line = line;
        }
        tokio::time::sleep(STATUS_INTERVAL).await;
    }
}

/// Sends a message to the watchdog only after the node's own parts have answered. If one of them hangs, the messages
/// stop, and the service manager restarts the node.
async fn feed_watchdog(core: &Arc<Core>) {
    let Some(period) = sd_notify::watchdog_enabled() else {
        return;
    };
    let pause = period / PINGS_PER_PERIOD;
    loop {
        let mut answer = Box::pin(core.ping());
        let result = if let Ok(result) = tokio::time::timeout(pause, &mut answer).await {
            result
        } else {
            tracing::error!(
                seconds = pause.as_secs(),
                "consensus or the database has not answered; the service manager restarts this node if that lasts"
            );
            answer.await
        };
        match result {
            Ok(()) => notify(&[NotifyState::Watchdog]),
            Err(error) => tracing::error!(%error, "this node's work has stopped"),
        }
        tokio::time::sleep(pause).await;
    }
}

fn notify(states: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(states) {
        tracing::warn!(%error, "the service manager could not be notified");
    }
}

/// The node's role, its cluster's members, how many precincts have reported, and any problems.
async fn summary(core: &Arc<Core>) -> String {
    let status = core.replica.status();
    let members = status.members.nodes.values();
    let checks = readiness::checks(core);
    let progress = core.read(|_, view| Progress::read(view)).await.ok();
    let reports = progress.filter(|it| it.total > 0);
    let reports = reports.map(|it| (it.reported, it.total));
    let members: Vec<&str> = members.map(|member| member.name.as_str()).collect();
    status_line(role_name(&status), &members, reports, &checks)
}

/// `reports` contains the number of units that have reported, and the number of all units.
fn status_line(
    role: &str,
    members: &[&str],
    reports: Option<(u64, u64)>,
    checks: &[ReadinessCheck],
) -> String {
    let mut parts = vec![role.to_owned()];
    if !members.is_empty() {
        parts.push(format!("members {}", members.join(", ")));
    }
    if let Some((reported, units)) = reports {
        parts.push(format!("{reported} of {units} precincts have reported"));
    }
    let problems: Vec<String> = checks.iter().filter_map(ReadinessCheck::failure).collect();
    let warnings: Vec<String> = checks.iter().filter_map(ReadinessCheck::warning).collect();
    parts.push(if !problems.is_empty() {
        format!("not ready: {}", problems.join("; "))
    } else if !warnings.is_empty() {
        format!("ready, with a warning: {}", warnings.join("; "))
    } else {
        "healthy".to_owned()
    });
    parts.join("; ")
}

#[cfg(test)]
mod tests {
    use proto::health::Cause;

    use super::*;
    use crate::operations::readiness::Verdict;
    use crate::telemetry::NodeCheck;

    #[test]
    fn the_line_says_what_the_node_does_and_what_is_wrong() {
        let summary_line =
            |checks: &[ReadinessCheck]| status_line("leader", &["n1", "n2"], Some((3, 24)), checks);
        let check = |name, verdict| ReadinessCheck { name, verdict };
        let prefix = "leader; members n1, n2; 3 of 24 precincts have reported";
        assert_eq!(summary_line(&[]), format!("{prefix}; healthy"));
        let late = check(
            NodeCheck::Clock,
            Verdict::Warning(Cause::ClockDiffers, "61 s behind".to_owned()),
        );
        let expected = format!("{prefix}; ready, with a warning: clock: 61 s behind");
        assert_eq!(summary_line(std::slice::from_ref(&late)), expected);
        let without_majority = check(
            NodeCheck::Leader,
            Verdict::Failed(Cause::NoMajority, "no majority".to_owned()),
        );
        let expected = format!("{prefix}; not ready: leader: no majority");
        assert_eq!(summary_line(&[late, without_majority]), expected);
    }
}

//! Warns before a report of a live election is sent before the election opens. Unless it is a trial, it counts.

use admin::members::View;
use cluster_client::connection::Connections;
use cluster_client::request::GetStatus;
use receipt::{Election, ElectionKind, Manifest};
use tlog::UnixSeconds;

use crate::cli::shared::{CliResult, SigningSession, trust, warn};

/// Whether a report with this time is a trial by the election's date. The nodes say what it was recorded as.
pub(super) fn is_trial_time(election: &Election, time: UnixSeconds) -> bool {
    let version = election.latest_version();
    let has_trials = election.kind() == ElectionKind::Live
        && version.rules().rule_level() >= ledger::RuleLevel::TRIALS.get();
    has_trials && time < Manifest::end_of_trials(version.manifest().opens_at)
}

/// Succeeds if the report is a trial, if the election is open by the nodes' clocks, if no node answers, or if the person insists.
pub(super) async fn confirm_if_early(session: &SigningSession) -> CliResult<()> {
    let opens = session.election.latest_version().manifest().opens_at;
    let is_live = session.election.kind() == ElectionKind::Live;
    if is_trial_time(&session.election, session.new_header().time) {
        return Ok(());
    }
    let Some(connections) = session.reachable_connections().filter(|_| is_live) else {
        return Ok(());
    };
    if !is_before_opening(connections, opens).await {
        return Ok(());
    }
    warn(&format!(
        "the election opens on {}. This is not practice: a report that you send now counts as the precinct's result",
        session.wording_with_zone().await.time_text(opens)
    ));
    let options = &session.options;
    if options.yes || options.dry_run || session.output.ask_yes_no("Send a real report now?")? {
        return Ok(());
    }
    Err(session.output.declined_failure(
        "the election has not opened; nothing was sent",
        "to practise, use --dry-run or the chair's page; to send the real result now, add --yes",
    ))
}

/// Asks all nodes only if the first that answers says so, because an unreachable node must not delay a timely report.
async fn is_before_opening(connections: &Connections, opens: UnixSeconds) -> bool {
    let answer = connections.ask_any(&GetStatus::default()).await;
    let answer = trust::or_warn(answer, "whether the election has opened");
    let is_early = |time: u64| time < opens.get();
    let first_time = answer.and_then(|node| node.time);
    if !first_time.is_some_and(is_early) {
        return false;
    }
    let view = View::fetch(connections).await;
    let responding_nodes = view.responding();
    let node_times = responding_nodes.filter_map(|node| node.status.time);
    let (early_times, on_time): (Vec<u64>, Vec<u64>) = node_times.partition(|time| is_early(*time));
    early_times.len() > on_time.len()
}

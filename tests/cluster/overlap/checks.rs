//! The checks at the end of a cluster's life: the nodes' logs, the clients' history and the nodes' traces.

use admin::auditor;
use anyhow::{Context, anyhow, bail, ensure};
use cluster_client::connection::Connections;
use receipt::Fingerprint;
use tests::audit::Log;
use tests::history::{self, FinalLog, Verdict};
use tests::trace::{self, Line};
use tlog::{Frontier, leaf_hash};

use super::traffic::History;

const HOUR_MICROS: u64 = 3_600_000_000;

/// Fetches the log of every member. All must be the same, repeat no leaf, and be valid for an auditor.
pub(super) async fn fetch_common_log(
    connections: &Connections,
    members: &[u64],
    fingerprint: Fingerprint,
) -> anyhow::Result<Log> {
    let mut logs = Vec::new();
    for member in members {
        let entries = auditor::log::fetch::fetch_log(connections, usize::try_from(member - 1)?);
        let entries = entries.await.map_err(|error| anyhow!("{error}"))?;
        logs.push(Log::new(entries));
    }
    let log = logs.pop().context("no members")?;
    let is_same = logs.iter().all(|other| other.root == log.root);
    ensure!(is_same, "the members have different logs");
    ensure!(log.duplicates()? == 0, "a report is in the log twice");
    let (bundle, _) = cluster_client::bundle::fetch(connections, fingerprint).await?;
    log.recompute(&bundle)?;
    Ok(log)
}

/// Every receipt and every read must fit the log and its order.
pub(super) fn linearizable(history: &History, log: &Log) -> anyhow::Result<()> {
    let mut frontier = Frontier::new();
    let mut final_log = FinalLog::default();
    final_log.roots.push(frontier.root().as_bytes().to_vec());
    for hash in log.entries.iter().map(|entry| leaf_hash(entry)) {
        frontier.push(hash);
        final_log.leaves.push(history.ids.get(&hash).copied());
        final_log.roots.push(frontier.root().as_bytes().to_vec());
    }
    ensure!(history.reads > 0, "no read succeeded");
    match history::check(&history.ops, &final_log) {
        Verdict::Linearizable(_) => Ok(()),
        Verdict::Violated(why) | Verdict::Unknown(why) => bail!("the history: {why}"),
    }
}

/// The traces must keep the rules of Raft and of cosigning. The first line is from before any fault.
pub(super) fn traces(mut lines: Vec<Line>, voters: usize) -> anyhow::Result<()> {
    // A wrong clock is wrong by whole hours, and a cluster lives for some minutes. So the time within the hour orders
    // the lines of all nodes.
    let start = lines.first().context("no trace")?.at_micros - HOUR_MICROS / 10;
    for line in &mut lines {
        line.at_micros = (line.at_micros + HOUR_MICROS - start % HOUR_MICROS) % HOUR_MICROS;
    }
    let counts = trace::check(lines, voters)?;
    ensure!(counts.events.contains_key("cosigned"), "{counts:?}");
    Ok(())
}

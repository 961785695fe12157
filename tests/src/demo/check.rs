//! The checks after the night.

use std::path::Path;

use admin::auditor;
use anyhow::{Context, ensure};
use caucus::{Basis, ElectionRules};
use ledger::{Memory, View};
use proto::v1;
use testkit::Night;

use super::night::NightTimeline;
use crate::audit::{Log, Receipts, same_as_view, verify_receipts};
use crate::cluster::Cluster;
use crate::exports;
use crate::process::ChildProcess;

#[derive(Debug)]
pub(super) struct CheckResults {
    /// The receipts on the chairs' disks, verified with the bundle alone.
    pub receipts: Receipts,
    /// Number of reports that have no receipt, or whose leaf is missing at the receipt's index on
    /// some node.
    pub lost: usize,
    /// Number of leaves that repeat an earlier one.
    pub duplicates: usize,
    /// Whether every node has the root computed from the leaves.
    pub roots_equal: bool,
    /// Whether every node shows the results computed from the leaves.
    pub totals_equal_recomputed: bool,
    /// The export formats whose files match the leaves exactly.
    pub matching_formats: Vec<&'static str>,
    /// The results of each contest, or the only ones of an election without contests.
    pub parts: Vec<PartResults>,
    /// Number of units under review.
    pub units_held: u64,
    pub statuses: Vec<v1::NodeStatus>,
    /// Memory of each node at rest, in KiB.
    pub resident_kib: Vec<u64>,
}

#[derive(Debug)]
pub(super) struct PartResults {
    pub rules: ElectionRules,
    /// The results computed from the leaves.
    pub recomputed: caucus::Results,
    /// The results of one node, with every unit.
    pub shown: v1::ResultsSnapshot,
    /// Whether every node shows the results computed from the leaves.
    is_same_on_all_nodes: bool,
}

impl PartResults {
    async fn fetch(cluster: &Cluster, view: &View<'_, Memory>) -> anyhow::Result<Self> {
        let mut is_same_on_all_nodes = true;
        let mut shown = None;
        for ordinal in cluster.ordinals() {
            let answer = cluster.contest_results(ordinal, view.contest()).await?;
            is_same_on_all_nodes &= same_as_view(&answer, view)?;
            shown.get_or_insert(answer);
        }
        let computed = view.rules()?.zip(view.results(Basis::Reported)?);
        let (rules, results) = computed.context("the log has no manifest")?;
        Ok(Self {
            rules,
            recomputed: results,
            shown: shown.context("there are no nodes")?,
            is_same_on_all_nodes,
        })
    }
}

/// The nodes after the last report, before any check has used their memory.
#[derive(Debug)]
pub(super) struct IdleNodes {
    statuses: Vec<v1::NodeStatus>,
    resident_kib: Vec<u64>,
}

impl IdleNodes {
    /// Waits until every node has the whole log.
    pub(super) async fn wait_for(cluster: &Cluster, night: &Night) -> anyhow::Result<Self> {
        // The log has the reports and three more leaves: the manifest, the publishers' act and the
        // totals derived from it.
        let reports: usize = night.report_batches().map(<[_]>::len).sum();
        let statuses = cluster
            .wait_for_same_tree(u64::try_from(reports + 3)?)
            .await?;
        let resident_kib = cluster
            .ordinals()
            .into_iter()
            .map(|ordinal| cluster.with_process(ordinal, ChildProcess::resident_kib))
            .collect::<anyhow::Result<_>>()?;
        Ok(Self {
            statuses,
            resident_kib,
        })
    }
}

/// Checks the night as an outside auditor would: with the receipts from the chairs' disks and the
/// leaves from each node.
pub(super) async fn after_the_night(
    cluster: &Cluster,
    night: &Night,
    outbox: &Path,
    timeline: &NightTimeline,
    idle: IdleNodes,
) -> anyhow::Result<CheckResults> {
    let reports: usize = night.report_batches().map(<[_]>::len).sum();
    let receipts = verify_receipts(
        outbox,
        &cluster.paths.bundle,
        cluster.keyed_election.fingerprint,
    )?;

    let mut lost = reports.saturating_sub(timeline.receipted.len());
    let mut roots_equal = true;
    let mut logs = Vec::new();
    for (index, status) in idle.statuses.iter().enumerate() {
        let fetched = auditor::log::fetch::fetch_log(&cluster.connections, index).await;
        let entries =
            fetched.map_err(|error| anyhow::anyhow!("read the log of a node: {error}"))?;
        let log = Log::new(entries);
        roots_equal &= log.root.as_bytes().as_slice() == status.root.as_ref();
        lost += receipts
            .verified
            .iter()
            .filter(|(hash, at)| log.index_of(hash) != Some(**at))
            .count();
        logs.push(log);
    }
    let log = logs.first().context("there are no nodes")?;
    roots_equal &= logs.iter().all(|other| other.root == log.root);
    ensure!(!log.entries.is_empty(), "the log is empty");

    let recomputed = log.recompute(&cluster.keyed_election.bundle)?;
    let whole_view = View::new(&recomputed.tables);
    let mut parts = Vec::new();
    for view in whole_view.contest_views()? {
        parts.push(PartResults::fetch(cluster, &view).await?);
    }
    let exports = exports::check(cluster, &recomputed.tables).await?;
    Ok(CheckResults {
        receipts,
        lost,
        duplicates: log.duplicates()?,
        roots_equal,
        totals_equal_recomputed: parts.iter().all(|part| part.is_same_on_all_nodes),
        matching_formats: exports,
        parts,
        units_held: whole_view.unit_counts()?.held,
        statuses: idle.statuses,
        resident_kib: idle.resident_kib,
    })
}

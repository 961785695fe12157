//! The Tally cluster that is measured: three nodes, and the reports of a night with safeguards. Every unit
//! corrects its report repeatedly. A correction names the hash of the leaf that it replaces. That hash follows from the
//! note, so whole chains of corrections can be signed in advance.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, anyhow, bail, ensure};
use bytes::Bytes;
use caucus::{Cell, ColumnId, UnitId, Worksheet};
use cluster_client::chair;
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::random::SeededRandom;
use proto::v1;
use proto::v1::Effect;
use proto::v1::submissions_client::SubmissionsClient;
use proto::v1::submit_response::Result as SubmitResult;
use receipt::Election;
use setup::KeyedElection;
use testkit::{Night, NightSize};
use tests::audit;
use tests::chairs::Report;
use tests::cluster::{Cluster, LogKeys, Spec};
use tests::net::Network;
use tests::process::ChildProcess;
use tests::programs;
use tlog::{LeafHash, UnixSeconds};
use tonic::transport::Channel;

use super::connections;
use super::generator::{Record, RequestResult};
use super::report::System;
use super::target::{Nodes, Target};

/// The seed is fixed, so that every run has the same night.
const SEED: u64 = 2020;

/// How long a node may wait for a receipt: the most that the API allows.
const WAIT_MS: u32 = 10_000;

/// Three nodes.
#[derive(Debug)]
pub(super) struct TallyNodes(Cluster);

/// How a cluster differs from the usual one, which has safeguards and uses the loopback address.
#[derive(Debug, Default)]
pub(super) struct ClusterSetup {
    pub(super) no_safeguards: bool,
    pub(super) network: Option<Arc<Network>>,
}

/// Starts the nodes, and lets every unit of the night report once. Also returns one correction of every unit, so that
/// etcd can store the same bytes. With `readers`, each node is configured to let that many follow its results.
pub(super) async fn start(
    setting: ClusterSetup,
    folder: &Path,
    readers: Option<usize>,
) -> anyhow::Result<(Target<TallyNodes>, Vec<Bytes>)> {
    let (cluster, mut reports) = prepare(setting, folder, &NightSize::iowa_2020())?;
    if let Some(readers) = readers {
        // One source may use half of the places, and all readers are on this machine.
        cluster.append_config(&format!("\n[limits]\nwatchers = {}\n", readers * 2))?;
    }
    let nodes = TallyNodes::begin(cluster).await?;
    let connections = nodes.connect().await?;
    let mut corrections = Vec::new();
    for report in &mut reports {
        report.prepare(2)?;
        corrections.extend(report.ready.back().map(|signed| signed.note.clone()));
    }
    let target = Target::begin(nodes, connections, reports).await?;
    Ok((target, corrections))
}

/// Writes the files of three nodes, and prepares the reports of a night of this size.
pub(super) fn prepare(
    setting: ClusterSetup,
    folder: &Path,
    night_size: &NightSize,
) -> anyhow::Result<(Cluster, Vec<UnitReport>)> {
    let mut night = Night::generate(SEED, night_size);
    if !setting.no_safeguards {
        night.rules = night.rules.with_safeguards();
    }
    let spec = Spec {
        log_keys: LogKeys::Shared,
        nodes: 3,
        roster: night.roster.clone(),
        rules: night.rules.clone(),
        witnesses: Vec::new(),
        seed: SEED,
        folder: folder.to_path_buf(),
        binary: programs::path("tally-node")?,
        network: setting.network,
    };
    let cluster = Cluster::prepare(spec)?;
    let reports = reports(&night, &cluster);
    Ok((cluster, reports))
}

impl TallyNodes {
    /// Starts the nodes, and waits until the election is founded.
    pub(super) async fn begin(cluster: Cluster) -> anyhow::Result<Self> {
        Ok(Self(cluster.start_prepared().await?))
    }

    pub(super) const fn cluster(&self) -> &Cluster {
        &self.0
    }

    pub(super) async fn connect(&self) -> anyhow::Result<Vec<Channel>> {
        connections::open(&self.addresses(), &self.ca_pem()?).await
    }

    /// The API address of every node.
    pub(super) fn addresses(&self) -> Vec<SocketAddr> {
        let nodes = self.0.keyed_election.plan.nodes.iter();
        nodes.map(|node| node.api_address).collect()
    }

    /// The authority that signed the nodes' certificates.
    pub(super) fn ca_pem(&self) -> anyhow::Result<String> {
        Ok(std::fs::read_to_string(&self.0.paths.ca_file)?)
    }

    pub(super) fn process_id(&self, ordinal: u64) -> anyhow::Result<u32> {
        let id = |process: &ChildProcess| process.id().context("a node has ended");
        self.0.with_process(ordinal, id)
    }
}

impl Nodes for TallyNodes {
    const SYSTEM: System = System::Tally;

    type Record = UnitReport;

    fn processes(&self) -> anyhow::Result<Vec<u32>> {
        let ordinals = self.0.ordinals().into_iter();
        ordinals.map(|ordinal| self.process_id(ordinal)).collect()
    }

    async fn term(&self) -> anyhow::Result<u64> {
        let leadership = self.0.leader_and_term().await;
        let (_, term) = leadership.context("no node leads")?;
        Ok(term)
    }
}

/// The reports of every unit. Corrections alternate between the unit's own sheet and the same sheet with two groups
/// exchanged. Each of them therefore changes the totals, and none is a copy of another unit's sheet.
fn reports(night: &Night, cluster: &Cluster) -> Vec<UnitReport> {
    let time = SystemClock::start().unix();
    let reports = night
        .reports
        .iter()
        .zip(0..)
        .map(|(report, number)| UnitReport {
            unit: report.unit.clone(),
            sheets: [
                report.worksheet.clone(),
                swap_largest_groups(&report.worksheet),
            ],
            keyed_election: Arc::clone(&cluster.keyed_election),
            election: Arc::clone(&cluster.election),
            time,
            id_random: SeededRandom::new(number),
            signed_count: 0,
            last: None,
            ready: VecDeque::new(),
            receipts: Vec::new(),
        });
    reports.collect()
}

/// Exchanges the figures of the two largest groups in every column.
fn swap_largest_groups(sheet: &Worksheet) -> Worksheet {
    let mut groups: Vec<_> = sheet.column(ColumnId::FIRST).iter().collect();
    groups.sort_by_key(|(_, people)| Reverse(*people));
    let [(one, _), (other, _), ..] = groups[..] else {
        return sheet.clone();
    };
    let exchange = |cell: &Cell| {
        let group = if cell.group == one.group {
            &other.group
        } else if cell.group == other.group {
            &one.group
        } else {
            &cell.group
        };
        Cell {
            column: cell.column,
            group: group.clone(),
        }
    };
    let cells = sheet.cells().iter();
    let cells = cells.map(|(cell, number)| (exchange(cell), *number));
    Worksheet::new(cells, sheet.ties.clone())
}

/// A signed note, and the hash of the leaf that it becomes.
#[derive(Debug)]
struct SignedReport {
    note: Bytes,
    leaf: LeafHash,
}

/// The report of a unit, which is corrected repeatedly.
#[derive(Debug)]
pub(super) struct UnitReport {
    unit: UnitId,
    sheets: [Worksheet; 2],
    keyed_election: Arc<KeyedElection>,
    election: Arc<Election>,
    time: UnixSeconds,
    id_random: SeededRandom,
    /// Number of signed notes, and the hash of the last one's leaf.
    signed_count: u64,
    last: Option<LeafHash>,
    /// Signed notes that have not been sent yet.
    ready: VecDeque<SignedReport>,
    /// Receipts that have not been verified yet, each with the hash of the leaf that it must be for.
    receipts: Vec<(LeafHash, Vec<u8>)>,
}

impl UnitReport {
    /// Signs the unit's next note, for a caller that sends it itself.
    pub(super) fn next_note(&mut self) -> anyhow::Result<Bytes> {
        Ok(self.sign()?.note)
    }

    /// Signs a correction of the last signed note.
    fn sign(&mut self) -> anyhow::Result<SignedReport> {
        let [own, other] = &self.sheets;
        let sheet = if self.signed_count.is_multiple_of(2) {
            own
        } else {
            other
        };
        self.signed_count += 1;
        let report = Report {
            seq: self.signed_count,
            supersedes: self.last,
            ..Report::first(self.unit.clone(), sheet.clone())
        };
        let header = chair::new_header(&self.election, &mut self.id_random, self.time);
        let keys = self.keyed_election.units.get(&self.unit);
        let note = report.sign(header, &keys.context("a unit without keys")?.chair)?;
        let leaf = note.leaf_hash();
        self.last = Some(leaf);
        Ok(SignedReport {
            note: Bytes::copy_from_slice(note.bytes()),
            leaf,
        })
    }
}

impl Record for UnitReport {
    fn prepare(&mut self, count: usize) -> anyhow::Result<()> {
        while self.ready.len() < count {
            let signed = self.sign()?;
            self.ready.push_back(signed);
        }
        Ok(())
    }

    async fn write(&mut self, channel: Channel) -> anyhow::Result<RequestResult> {
        let Some(signed) = self.ready.front() else {
            return Ok(RequestResult::NothingLeft);
        };
        let request = v1::SubmitRequest {
            note: signed.note.clone(),
            wait_ms: WAIT_MS,
        };
        let answer = match SubmissionsClient::new(channel).submit(request).await {
            Ok(answer) => answer.into_inner(),
            Err(status) => return RequestResult::from_error(status),
        };
        match answer.result.context("the answer has no result")? {
            SubmitResult::Receipted(receipted) => {
                let effect = receipted.effect();
                ensure!(
                    matches!(
                        effect,
                        Effect::Recorded | Effect::Corrected | Effect::AlreadyRecorded
                    ),
                    "a correction of unit {} was taken for something else: {effect:?}",
                    self.unit
                );
                self.receipts
                    .push((signed.leaf, receipted.receipt.to_vec()));
                self.ready.pop_front();
                Ok(RequestResult::Done)
            }
            SubmitResult::Recorded(_) => Ok(RequestResult::Retry("no receipt in time")),
            SubmitResult::Refused(refusal) => {
                bail!("unit {} was refused: {}", self.unit, refusal.message)
            }
        }
    }

    fn check(&mut self) -> anyhow::Result<usize> {
        let count = self.receipts.len();
        for (leaf, receipt) in self.receipts.drain(..) {
            let verified = audit::verify_one(&self.election, &receipt);
            let (verified, _) = verified.map_err(|reason| anyhow!("a receipt: {reason}"))?;
            ensure!(verified == leaf, "a receipt is for another report");
        }
        Ok(count)
    }
}

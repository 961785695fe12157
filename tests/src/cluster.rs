//! A cluster of `tally-node` processes on the loopback address, with an election made for it.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::ExitStatus;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use admin::cluster::ClusterStart;
use admin::members::View;
use anyhow::{Context, bail, ensure};
use caucus::{ContestId, ElectionId, ElectionRules, Roster};
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::random::SeededRandom;
use proto::v1;
use receipt::leaf::Role;
use receipt::{Election, ElectionKind, NodeId};
use setup::{KeyedElection, Keys, NodePlan, Plan, WitnessPlan, WrittenPaths};
use tlog::{Origin, SignerKey, UnixSeconds};
use tokio::time::Instant;

use crate::net::Network;
use crate::ports;
use crate::process::ChildProcess;

/// A cluster must answer within this time after its start.
const START_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause between two checks of a condition is a tenth of the wait so far, within these limits. Checks every 10 ms
/// would keep half a core busy.
const SHORTEST_PAUSE: Duration = Duration::from_millis(10);
const LONGEST_PAUSE: Duration = Duration::from_millis(200);
/// How long one node may take for the results of every unit, which take seconds in a debug build on a busy machine.
const WAIT_LIMIT: Duration = Duration::from_secs(10);

/// Which nodes have the key that signs the log's checkpoints.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LogKeys {
    Shared,
    /// Each has its own, as in elections of the first release.
    OfEachNode,
}

/// The settings of a cluster.
#[derive(Debug)]
pub struct Spec {
    /// Whether the nodes share one log key.
    pub log_keys: LogKeys,
    /// Number of nodes. All of them vote.
    pub nodes: u64,
    /// The units that report.
    pub roster: Roster,
    pub rules: ElectionRules,
    /// Outside witnesses that the manifest names and the nodes send checkpoints to.
    pub witnesses: Vec<WitnessPlan>,
    /// The seed that all keys are derived from.
    pub seed: u64,
    /// The folder for all files. It must be empty or not exist yet.
    pub folder: PathBuf,
    /// The `tally-node` program.
    pub binary: PathBuf,
    /// The network with one namespace for each node. Without it, the nodes use the loopback address.
    pub network: Option<Arc<Network>>,
}

/// A running cluster. Dropping it kills its processes and keeps its folder.
#[derive(Debug)]
pub struct Cluster {
    /// The election, with every key.
    pub keyed_election: Arc<KeyedElection>,
    /// The paths of its files.
    pub paths: WrittenPaths,
    /// The election as a verifier opens it from the bundle and the pinned fingerprint.
    pub election: Arc<Election>,
    /// Channels to every node, in the order of their ordinals.
    pub connections: Connections,
    nodes: Vec<Node>,
    binary: PathBuf,
    network: Option<Arc<Network>>,
}

#[derive(Debug)]
struct Node {
    config: PathBuf,
    /// Behind a lock, so that a test can kill a node while chairs report.
    process: Mutex<Option<ChildProcess>>,
}

/// The same election with a log key for each node.
fn with_own_log_keys(
    election: KeyedElection,
    random: &mut SeededRandom,
    now: UnixSeconds,
) -> anyhow::Result<KeyedElection> {
    let KeyedElection {
        plan,
        people,
        units,
        ..
    } = election;
    let nodes = plan.nodes.iter();
    let nodes = nodes.map(|node| {
        let own_log_key = setup::make_log_key(&plan.origin, random);
        setup::make_node_keys(&own_log_key, node, random)
    });
    let keys = Keys {
        people,
        units,
        nodes: nodes.collect::<Result<_, _>>()?,
    };
    Ok(setup::assemble(plan, keys, random, now)?)
}

impl Cluster {
    /// Creates the election, starts every node, and opens the log with the manifest.
    pub async fn start(spec: Spec) -> anyhow::Result<Self> {
        Self::prepare(spec)?.start_prepared().await
    }

    /// Adds these lines to the configuration of every node.
    pub fn append_config(&self, lines: &str) -> anyhow::Result<()> {
        for config in &self.paths.node_configs {
            let text = std::fs::read_to_string(config)?;
            std::fs::write(config, format!("{text}{lines}"))?;
        }
        Ok(())
    }

    /// Uses this `tally-node` program for all later starts.
    pub fn set_node_binary(&mut self, binary: PathBuf) {
        self.binary = binary;
    }

    /// Makes every node serve its pages to this machine, and returns their addresses. A page may send its requests to
    /// any of the nodes.
    pub fn enable_pages(&self) -> anyhow::Result<Vec<SocketAddr>> {
        let addresses = ports::reserve(self.paths.node_configs.len())?;
        let all: Vec<String> = addresses.iter().map(ToString::to_string).collect();
        for (config, address) in self.paths.node_configs.iter().zip(&addresses) {
            let text = std::fs::read_to_string(config)?;
            let pages = format!("[pages]\nlisten = \"{address}\"\nnodes = {all:?}\n");
            std::fs::write(config, format!("{text}\n{pages}"))?;
        }
        Ok(addresses)
    }

    /// Starts every node of a prepared cluster, and opens the log with the manifest.
    pub async fn start_prepared(self) -> anyhow::Result<Self> {
        for ordinal in self.ordinals() {
            self.start_node(ordinal)?;
        }
        self.open_log().await?;
        Ok(self)
    }

    /// Creates the election and its files. Starts no node.
    pub fn prepare(spec: Spec) -> anyhow::Result<Self> {
        Self::prepare_changed(spec, |_| {})
    }

    /// As [`Self::prepare`], with a change of the election's plan.
    pub fn prepare_changed(spec: Spec, change: impl FnOnce(&mut Plan)) -> anyhow::Result<Self> {
        let now = SystemClock::start().unix();
        let mut random = SeededRandom::new(spec.seed);
        let mut plan = plan(&spec, now)?;
        change(&mut plan);
        let keyed_election = setup::make(plan, &mut random, now)?;
        let keyed_election = Arc::new(match spec.log_keys {
            LogKeys::Shared => keyed_election,
            LogKeys::OfEachNode => with_own_log_keys(keyed_election, &mut random, now)?,
        });
        let paths = setup::write(&keyed_election, &spec.folder, None, now)?;
        let election = Arc::new(Election::open(
            &keyed_election.bundle,
            keyed_election.fingerprint,
        )?);
        let addresses: Vec<NodeAddress> = keyed_election
            .plan
            .nodes
            .iter()
            .map(|node| NodeAddress::parse(&node.api_address.to_string()))
            .collect::<Result<_, _>>()?;
        let authority = std::fs::read(&paths.ca_file)?;
        let connections = Connections::open(&addresses, &authority)?;
        let nodes = paths
            .node_configs
            .iter()
            .map(|config| Node {
                config: config.clone(),
                process: Mutex::new(None),
            })
            .collect();
        Ok(Self {
            keyed_election,
            paths,
            election,
            connections,
            nodes,
            binary: spec.binary,
            network: spec.network,
        })
    }

    /// Opens the log with the manifest and waits until every node has it.
    pub async fn open_log(&self) -> anyhow::Result<()> {
        self.wait_for_answers().await?;
        let start = self.founding_call()?;
        start.initialize().await.context("initialize the cluster")?;
        self.wait("a leader", START_TIMEOUT, async || self.leader().await)
            .await?;
        Ok(())
    }

    /// Waits until every running node answers. On a busy machine a node listens some seconds before that.
    pub async fn wait_for_answers(&self) -> anyhow::Result<()> {
        self.wait("the nodes to answer", START_TIMEOUT, async || {
            let answers = self.statuses().await.into_iter().flatten().count();
            (answers >= self.running_count()).then_some(())
        })
        .await
    }

    /// The call that opens the log, signed by one of the administrators.
    pub fn founding_call(&self) -> anyhow::Result<ClusterStart<'_>> {
        Ok(ClusterStart {
            connections: &self.connections,
            bundle: &self.keyed_election.bundle,
            election: &self.election,
            key: self.admin_key()?,
        })
    }

    /// The key of an administrator, who may open the log and change the members.
    pub fn admin_key(&self) -> anyhow::Result<&SignerKey> {
        let admins = self.keyed_election.people.get(&Role::Admin);
        admins
            .and_then(|admins| admins.first())
            .context("the election has no administrator")
    }

    pub fn admin_key_file(&self) -> PathBuf {
        self.paths.folder.join("keys/admin/admin-1.key")
    }

    /// The ordinals, starting at 1.
    pub fn ordinals(&self) -> Vec<u64> {
        self.keyed_election
            .plan
            .nodes
            .iter()
            .map(|node| node.ordinal)
            .collect()
    }

    /// The API, peer and operations addresses for a node that joins later.
    pub(crate) fn spare_addresses(&self, ordinal: u64) -> anyhow::Result<[SocketAddr; 3]> {
        match &self.network {
            Some(network) => network.addresses(ordinal),
            None => ports::reserve(3)?.try_into().ok().context("too few ports"),
        }
    }

    /// The address where a node serves metrics and health checks.
    pub fn operations_address(&self, ordinal: u64) -> anyhow::Result<SocketAddr> {
        Ok(self.plan_of(ordinal)?.operations_address)
    }

    /// The folder with a node's configuration, keys and data.
    pub fn node_folder(&self, ordinal: u64) -> anyhow::Result<PathBuf> {
        let config = &self.node(ordinal)?.config;
        Ok(config
            .parent()
            .context("the configuration has no parent folder")?
            .to_path_buf())
    }

    /// Starts a node. If it ran before, it has the same data directory again.
    pub fn start_node(&self, ordinal: u64) -> anyhow::Result<()> {
        self.start_with_prefix(ordinal, &[])
    }

    /// Starts a node through another command that executes it, such as `faketime`.
    pub fn start_with_prefix(&self, ordinal: u64, words: &[&str]) -> anyhow::Result<()> {
        self.launch(ordinal, words, &self.binary)
    }

    /// Starts a node with another build of `tally-node`, for this start only.
    pub fn start_program(&self, ordinal: u64, binary: &Path) -> anyhow::Result<()> {
        self.launch(ordinal, &[], binary)
    }

    fn launch(&self, ordinal: u64, words: &[&str], binary: &Path) -> anyhow::Result<()> {
        let log = self.node_folder(ordinal)?.join("node.log");
        let mut prefix = match &self.network {
            Some(network) => network.command_prefix(ordinal)?,
            None => Vec::new(),
        };
        prefix.extend(words.iter().map(|word| (*word).to_owned()));
        let node = self.node(ordinal)?;
        let mut process = node.process();
        ensure!(process.is_none(), "node {ordinal} runs already");
        *process = Some(ChildProcess::start(&prefix, binary, &node.config, &log)?);
        Ok(())
    }

    /// Sends SIGKILL.
    pub async fn kill(&self, ordinal: u64) -> anyhow::Result<()> {
        self.take(ordinal)?.kill().await
    }

    /// Sends SIGTERM, and waits for the process to end.
    pub async fn stop(&self, ordinal: u64) -> anyhow::Result<ExitStatus> {
        self.take(ordinal)?.stop().await
    }

    /// Waits for a node that is expected to exit by itself. Also returns its output.
    pub async fn wait_for_exit(&self, ordinal: u64) -> anyhow::Result<(ExitStatus, String)> {
        let log = self.node_folder(ordinal)?.join("node.log");
        let exit = tokio::time::timeout(START_TIMEOUT, self.take(ordinal)?.wait_for_exit());
        let status = exit.await.context("the node still runs")??;
        Ok((status, std::fs::read_to_string(log)?))
    }

    /// Calls `work` with the process of a running node.
    pub fn with_process<T>(
        &self,
        ordinal: u64,
        work: impl FnOnce(&ChildProcess) -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        let process = self.node(ordinal)?.process();
        let process = process.as_ref();
        work(process.with_context(|| format!("node {ordinal} does not run"))?)
    }

    /// The status of every node, in the order of their ordinals. `None` for a node that does not answer.
    pub async fn statuses(&self) -> Vec<Option<v1::NodeStatus>> {
        let answers = View::fetch(&self.connections).await.nodes;
        answers.into_iter().map(|(_, answer)| answer.ok()).collect()
    }

    /// The ordinal of a node that reports itself as leader, if there is one.
    pub async fn leader(&self) -> Option<u64> {
        let statuses = self.statuses().await;
        let leads = |status: &v1::NodeStatus| status.role == "leader";
        statuses
            .iter()
            .flatten()
            .find(|status| leads(status))
            .map(|status| status.ordinal)
    }

    /// The leader's ordinal and its term.
    pub async fn leader_and_term(&self) -> Option<(u64, u64)> {
        let statuses = self.statuses().await;
        let leads = |status: &&v1::NodeStatus| status.role == "leader";
        let leaders = statuses.iter().flatten().filter(leads);
        // A deposed leader may still report itself as leader, so the highest term counts.
        leaders
            .max_by_key(|status| status.term)
            .map(|status| (status.ordinal, status.term))
    }

    /// Waits until a node has as many leaves as the leader has now.
    pub async fn wait_caught_up(&self, ordinal: u64) -> anyhow::Result<()> {
        let tree_of = |statuses: &[Option<v1::NodeStatus>], ordinal| {
            let mut statuses = statuses.iter().flatten();
            let status = statuses.find(|status| status.ordinal == ordinal);
            status.map(|status| status.tree_size)
        };
        let (leader, _) = self
            .wait("a leader", START_TIMEOUT, async || {
                self.leader_and_term().await
            })
            .await?;
        let leader_tree = tree_of(&self.statuses().await, leader).unwrap_or_default();
        self.wait("a node to catch up", START_TIMEOUT, async || {
            let size = tree_of(&self.statuses().await, ordinal)?;
            (size >= leader_tree).then_some(())
        })
        .await
    }

    /// Waits until every running node has applied the same tree, of at least `size` leaves.
    pub async fn wait_for_same_tree(&self, size: u64) -> anyhow::Result<Vec<v1::NodeStatus>> {
        let running_count = self.running_count();
        self.wait(
            "every node to have the same tree",
            START_TIMEOUT,
            async || {
                let statuses: Vec<_> = self.statuses().await.into_iter().flatten().collect();
                let first = statuses.first()?;
                let all_equal = statuses.iter().all(|status| {
                    status.tree_size == first.tree_size
                        && status.tree_size >= size
                        && status.checkpoint_size == first.tree_size
                });
                (statuses.len() == running_count && all_equal).then_some(statuses)
            },
        )
        .await
    }

    /// A node's results from its own state, including unreleased ones.
    pub async fn local_results(&self, ordinal: u64) -> anyhow::Result<v1::ResultsSnapshot> {
        self.results_from(ordinal, true).await
    }

    /// The current results. The node answers only if a leader confirms them with a majority.
    pub async fn linearizable_results(&self, ordinal: u64) -> anyhow::Result<v1::ResultsSnapshot> {
        self.results_from(ordinal, false).await
    }

    /// The results of one contest as one node has them.
    pub async fn contest_results(
        &self,
        ordinal: u64,
        contest: Option<ContestId>,
    ) -> anyhow::Result<v1::ResultsSnapshot> {
        let request = v1::GetResultsRequest {
            local: true,
            contest: contest.map_or_default(|id| id.to_string()),
            ..v1::GetResultsRequest::default()
        };
        self.all_units(ordinal, request).await
    }

    async fn results_from(&self, ordinal: u64, local: bool) -> anyhow::Result<v1::ResultsSnapshot> {
        let request = v1::GetResultsRequest {
            local,
            all_contests: true,
            ..v1::GetResultsRequest::default()
        };
        self.all_units(ordinal, request).await
    }

    /// Asks one node for results with every unit, released or not.
    async fn all_units(
        &self,
        ordinal: u64,
        mut request: v1::GetResultsRequest,
    ) -> anyhow::Result<v1::ResultsSnapshot> {
        let index = usize::try_from(ordinal)?
            .checked_sub(1)
            .context("ordinals begin at 1")?;
        request.units = true;
        request.unreleased = true;
        let answer = self.connections.ask_one(index, WAIT_LIMIT, &request).await;
        answer.map_err(|error| anyhow::anyhow!("results of node {ordinal}: {error}"))
    }

    /// Calls `ask` repeatedly until it returns a value. Fails after `wait_limit`.
    pub async fn wait<T>(
        &self,
        what: &str,
        wait_limit: Duration,
        mut ask: impl AsyncFnMut() -> Option<T>,
    ) -> anyhow::Result<T> {
        let started = Instant::now();
        loop {
            if let Some(answer) = ask().await {
                return Ok(answer);
            }
            if started.elapsed() > wait_limit {
                let seconds = wait_limit.as_secs();
                let logs = self.last_warnings();
                bail!("waited {seconds} s for {what}{logs}");
            }
            tokio::time::sleep((started.elapsed() / 10).clamp(SHORTEST_PAUSE, LONGEST_PAUSE)).await;
        }
    }

    /// The last warnings and errors of each node, because the logs are deleted with the cluster.
    fn last_warnings(&self) -> String {
        let mut text = String::new();
        for ordinal in 1.. {
            let Ok(folder) = self.node_folder(ordinal) else {
                break;
            };
            let log = std::fs::read_to_string(folder.join("node.log")).unwrap_or_default();
            let is_warning = |line: &&str| line.contains("WARN") || line.contains("ERROR");
            let last: Vec<&str> = log.lines().rev().filter(is_warning).take(8).collect();
            for line in last.into_iter().rev() {
                text.extend(["\nnode ", &ordinal.to_string(), ": ", line]);
            }
        }
        text
    }

    /// Lets the processes continue after this program ends, and returns their ids.
    pub fn leave_running(self) -> anyhow::Result<Vec<u32>> {
        self.nodes
            .into_iter()
            .filter_map(|node| node.process().take())
            .map(ChildProcess::leave_running)
            .collect()
    }

    fn running_count(&self) -> usize {
        let nodes = self.nodes.iter();
        nodes.filter(|node| node.process().is_some()).count()
    }

    fn take(&self, ordinal: u64) -> anyhow::Result<ChildProcess> {
        self.node(ordinal)?
            .process()
            .take()
            .with_context(|| format!("node {ordinal} does not run"))
    }

    fn plan_of(&self, ordinal: u64) -> anyhow::Result<&NodePlan> {
        let mut plans = self.keyed_election.plan.nodes.iter();
        plans
            .find(|plan| plan.ordinal == ordinal)
            .with_context(|| format!("there is no node {ordinal}"))
    }

    fn node(&self, ordinal: u64) -> anyhow::Result<&Node> {
        let index = usize::try_from(ordinal)?.wrapping_sub(1);
        self.nodes
            .get(index)
            .with_context(|| format!("there is no node {ordinal}"))
    }
}

impl Node {
    fn process(&self) -> MutexGuard<'_, Option<ChildProcess>> {
        self.process.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn plan(spec: &Spec, now: UnixSeconds) -> anyhow::Result<Plan> {
    let mut ports = Vec::new();
    if spec.network.is_none() {
        ports = ports::reserve(usize::try_from(spec.nodes * 3)?)?;
    }
    let mut addresses = (1..=spec.nodes).map(|ordinal| {
        if let Some(network) = &spec.network {
            return network.addresses(ordinal);
        }
        let rest = ports.split_off(3);
        let own_ports = std::mem::replace(&mut ports, rest);
        <[SocketAddr; 3]>::try_from(own_ports).map_err(|_| anyhow::anyhow!("too few ports"))
    });
    let nodes = (1..=spec.nodes)
        .map(|ordinal| {
            let [api, peers, operations] = addresses.next().context("too few addresses")??;
            Ok(NodePlan {
                ordinal,
                id: NodeId::parse(&format!("n{ordinal}")).context("name a node")?,
                api_address: api,
                peer_address: peers,
                operations_address: operations,
            })
        })
        .collect::<anyhow::Result<_>>()?;
    Ok(Plan {
        election: ElectionId::parse("rehearsal-2028")?,
        origin: Origin::parse_election("tally.example/rehearsal-2028").context("name the log")?,
        kind: ElectionKind::Rehearsal,
        roster: spec.roster.clone(),
        rules: spec.rules.clone(),
        nodes,
        opens: now,
        closes: UnixSeconds::new(now.get() + 6 * 3600),
        vouchers_per_unit: 2,
        witnesses: spec.witnesses.clone(),
    })
}

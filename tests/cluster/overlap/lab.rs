//! A cluster in a simulated network, with traffic. A test begins faults and repairs them.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use admin::members::replace::{Replacement, send_successor};
use admin::members::{View, view};
use anyhow::{Context, ensure};
use cluster_client::connection::Connections;
use futures::future::try_join_all;
use proto::v1::NodeStatus;
use receipt::Manifest;
use receipt::leaf::{Role, StatedReason};
use testkit::Program;
use tests::net::Network;
use tests::net::filter::Filter;
use tests::net::link::Link;
use tests::spares::{Spares, next_version, run_replacement, signed_successors};
use tests::stage::Stage;
use tokio::time::{Instant, sleep, timeout};

use super::checks;
use super::deadline::WAIT_LIMIT;
use super::draw::{Fault, Kind};
use super::machine::{Machine, compile_libraries};
use super::traffic::{CHAIRS, Traffic};
use crate::membership::admin_controls;
use crate::ports::get;

/// The fields are dropped in this order, so the nodes end before their folders and their network are removed.
pub(super) struct Lab {
    /// The members and the spares, by ordinal.
    pub(super) machines: BTreeMap<u64, Machine>,
    pub(super) traffic: Traffic,
    pub(super) connections: Connections,
    pub(super) stage: Stage,
    network: Arc<Network>,
    /// The version in force. Its nodes are the members.
    manifest: RefCell<Manifest>,
    /// The replacement that has begun and is not finished.
    replacement: RefCell<Option<Replacement>>,
    /// Set if a node was made to show a wrong tree. Its reads and its trace then break the rules.
    pub(super) has_wrong_tree: Cell<bool>,
}

/// The calls that the checks have covered.
pub(super) struct CheckedCalls {
    pub(super) receipts: usize,
    pub(super) reads: usize,
}

impl Lab {
    /// Starts a cluster with these lines in its configuration, runs `work` under traffic, and checks the outcome. After
    /// a failure the nodes' output and traces are kept.
    pub(super) async fn run(
        nodes: u64,
        spares: u64,
        settings: &str,
        work: impl AsyncFnOnce(&Self) -> anyhow::Result<()>,
    ) -> anyhow::Result<CheckedCalls> {
        let folder = tempfile::Builder::new().prefix("tally-faults-").tempdir()?;
        let (lab, spares) = Self::prepare(folder.path(), nodes, spares, settings)?;
        let supervised = try_join_all(lab.machines.values().map(Machine::supervise));
        let outcome = tokio::select! {
            Err(error) = supervised => Err(error.context("a node has ended")),
            outcome = Box::pin(lab.work_and_check(&spares, work)) => outcome,
        };
        outcome.with_context(|| format!("the nodes' output is in {}", folder.keep().display()))
    }

    /// Like [`Self::run`], for faults that break the promises. The traffic ends before `work`, and nothing is checked.
    pub(super) async fn run_idle<T>(
        settings: &str,
        work: impl AsyncFnOnce(&Self) -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        let folder = tempfile::Builder::new().prefix("tally-faults-").tempdir()?;
        let (lab, spares) = Self::prepare(folder.path(), 3, 0, settings)?;
        let supervised = try_join_all(lab.machines.values().map(Machine::supervise));
        let fill_log = async {
            while View::fetch(&lab.connections)
                .await
                .statuses()
                .all(|it| it.tree_size < 64)
            {
                sleep(Duration::from_millis(200)).await;
            }
            lab.traffic.end();
            Ok(())
        };
        let run = async {
            lab.initialize(&spares).await?;
            tokio::try_join!(fill_log, lab.traffic.run(&lab.stage))?;
            work(&lab).await
        };
        let outcome = tokio::select! {
            Err(error) = supervised => Err(error.context("a node has ended")),
            outcome = Box::pin(run) => outcome,
        };
        outcome.with_context(|| format!("the nodes' output is in {}", folder.keep().display()))
    }

    fn prepare(
        folder: &Path,
        nodes: u64,
        spares: u64,
        settings: &str,
    ) -> anyhow::Result<(Self, Spares)> {
        let network = Arc::new(Network::open(nodes + spares, 2020)?);
        let stage =
            Stage::prepare_with_canary(Some(Arc::clone(&network)), u64::try_from(CHAIRS)?, nodes)?;
        let ordinals: Vec<u64> = (nodes + 1..=nodes + spares).collect();
        let mut spares = Spares::prepare(&stage.cluster, &ordinals, stage.folder())?;
        compile_libraries(folder);
        let mut machines = BTreeMap::new();
        for ordinal in (1..=nodes).chain(ordinals) {
            let node_folder = stage.cluster.node_folder(ordinal);
            let node_folder = node_folder.or_else(|_| spares.folder(ordinal))?;
            let machine = Machine::prepare(
                folder,
                node_folder,
                network.command_prefix(ordinal)?,
                settings,
            )?;
            machines.insert(ordinal, machine);
        }
        let connections = spares.connect(&stage.cluster)?;
        let lab = Self {
            machines,
            traffic: Traffic::new(&stage, spares.connect(&stage.cluster)?),
            connections,
            manifest: RefCell::new(stage.cluster.keyed_election.parsed_manifest.clone()),
            stage,
            network,
            replacement: RefCell::default(),
            has_wrong_tree: Cell::default(),
        };
        Ok((lab, spares))
    }

    async fn work_and_check(
        &self,
        spares: &Spares,
        work: impl AsyncFnOnce(&Self) -> anyhow::Result<()>,
    ) -> anyhow::Result<CheckedCalls> {
        self.initialize(spares).await?;
        let work = async {
            self.traffic.longest_gap_since(Instant::now()).await?;
            work(self).await?;
            self.traffic.end();
            Ok(())
        };
        let ((), history) = tokio::try_join!(work, self.traffic.run(&self.stage))?;
        let members = self.wait_until_healthy().await?;
        let fingerprint = self.stage.cluster.keyed_election.fingerprint;
        let log = checks::fetch_common_log(&self.connections, &members, fingerprint).await?;
        let mut lines = Vec::new();
        try_join_all(self.machines.values().map(Machine::kill)).await?;
        for machine in self.machines.values() {
            machine.check_output()?;
            lines.extend(machine.trace()?);
        }
        if !self.has_wrong_tree.get() {
            checks::linearizable(&history, &log)?;
            checks::traces(lines, members.len())?;
        }
        Ok(CheckedCalls {
            receipts: history.ids.len(),
            reads: history.reads,
        })
    }

    /// Starts the members, opens the log, and puts a version into force that names the spares.
    async fn initialize(&self, spares: &Spares) -> anyhow::Result<()> {
        let cluster = &self.stage.cluster;
        for member in self.members() {
            self.machines[&member].start();
        }
        let answer = async || {
            let statuses = cluster.statuses().await;
            statuses.iter().all(Option::is_some).then_some(())
        };
        cluster
            .wait("the nodes to answer", WAIT_LIMIT, answer)
            .await?;
        cluster.open_log().await?;
        if !spares.lines().is_empty() {
            let first = &cluster.keyed_election.parsed_manifest;
            let second = next_version(cluster, first, &first.nodes, &spares.lines())?;
            send_successor(&self.connections, &second).await?;
            self.manifest.replace(second.manifest);
        }
        Ok(())
    }

    pub(super) fn members(&self) -> Vec<u64> {
        let manifest = self.manifest.borrow();
        manifest.nodes.iter().map(|line| line.ordinal).collect()
    }

    /// Waits until no member reports a fault, and each has the leaves that any had at first. Returns the members by
    /// place: the leader comes first.
    pub(super) async fn wait_until_healthy(&self) -> anyhow::Result<Vec<u64>> {
        let started = Instant::now();
        let mut leaves = None;
        loop {
            let view = View::fetch(&self.connections).await;
            let largest = view.responding().map(|node| node.status.tree_size).max();
            leaves = leaves.or(largest);
            match self.check_members(&view, leaves.unwrap_or_default()) {
                Ok(places) => {
                    self.machines.values().for_each(Machine::expect_no_exit);
                    return Ok(places);
                }
                Err(why) => ensure!(
                    started.elapsed() < WAIT_LIMIT,
                    "the cluster stays unhealthy: {why}"
                ),
            }
            sleep(Duration::from_millis(200)).await;
        }
    }

    fn check_members(&self, view: &View, leaves: u64) -> anyhow::Result<Vec<u64>> {
        let mut members = self.members();
        let leader = view.leader()?.status;
        let voters = view::voters(leader);
        ensure!(voters.iter().eq(&members), "{voters:?} vote");
        for member in &members {
            let NodeStatus {
                ready,
                problems,
                warnings,
                tree_size,
                ..
            } = view.node(&format!("n{member}"))?.status;
            let is_healthy = *ready && problems.is_empty() && warnings.is_empty();
            ensure!(is_healthy, "n{member} says {problems:?} and {warnings:?}");
            ensure!(*tree_size >= leaves, "n{member} has {tree_size} leaves");
        }
        members.sort_by_key(|member| *member != leader.ordinal);
        Ok(members)
    }

    /// Begins a fault. `ordinals` is the answer of [`Self::wait_until_healthy`].
    pub(super) async fn begin_fault(&self, fault: Fault, ordinals: &[u64]) -> anyhow::Result<()> {
        let node = ordinals[fault.place];
        let machine = &self.machines[&node];
        let all: Vec<u64> = self.machines.keys().copied().collect();
        match fault.kind {
            Kind::Kill => machine.kill().await?,
            Kind::Stop => machine.stop()?,
            Kind::Restart => {
                machine.kill().await?;
                machine.start();
            }
            Kind::Suspend => machine.suspend()?,
            Kind::Starve => machine.starve(),
            Kind::TornLog => {
                machine.cut_power().await?;
                machine.start();
            }
            Kind::Replace => {
                machine.kill().await?;
                self.begin_replacement(node)?;
            }
            Kind::Restore => {
                machine.take_snapshot()?;
                self.traffic.longest_gap_since(Instant::now()).await?;
                // The nodes tell each other once a second what they have signed.
                sleep(Duration::from_secs(2)).await;
                machine.expect_snapshot_refused().await?;
                self.begin_replacement(node)?;
            }
            Kind::StalledDisk => machine.stall_disk()?,
            Kind::FailingDisk => machine.fail_disk()?,
            Kind::SlowDisk(flush_ms) => machine.slow_disk(flush_ms)?,
            Kind::SlowDisks(flush_ms) => {
                let mut members = ordinals.iter().map(|member| &self.machines[member]);
                members.try_for_each(|member| member.slow_disk(flush_ms))?;
            }
            Kind::WrongClock(hours) => machine.shift_clock(hours)?,
            Kind::Lossy => {
                for other in all {
                    self.network.set_both(node, other, Link::lossy(300));
                }
            }
            Kind::Drop(packets) => {
                for filter in packets.filters(node, ordinals, &all) {
                    self.network.add_filter(filter);
                }
            }
        }
        Ok(())
    }

    /// The program `tally` with `--json`, for the members.
    pub(super) fn tally(&self) -> anyhow::Result<Program> {
        let address = |node| Ok(self.network.addresses(node)?[0].to_string());
        let nodes = self.members().into_iter().map(address);
        let nodes = nodes.collect::<anyhow::Result<Vec<_>>>()?.join(",");
        let tally = self.stage.cluster.tally().variable("TALLY_NODES", nodes);
        Ok(tally.arg("--json"))
    }

    /// Asks the operations port of a node, and returns the status code.
    pub(super) async fn get_status_code(&self, node: u64, path: &str) -> anyhow::Result<u16> {
        Ok(get(self.network.addresses(node)?[2], path).await?.0)
    }

    /// From now on no new connection to or from `node` opens. Those that are open go on.
    pub(super) fn block_new_connections(&self, node: u64) {
        for other in self.members() {
            for (from, to) in [(node, other), (other, node)] {
                self.network.add_filter(Filter {
                    from,
                    to,
                    server: None,
                    longer_than: 0,
                    only_opening: true,
                });
            }
        }
    }

    /// Every packet from `node` to another member comes this much later.
    pub(super) fn delay_packets_from(&self, node: u64, delay: Duration) {
        for other in self.members() {
            self.network.set_link(node, other, Link::slow(delay));
        }
    }

    /// Ends all faults, and waits for receipts and a healthy cluster. Returns the longest time without a receipt.
    pub(super) async fn repair(&self) -> anyhow::Result<Duration> {
        self.network.heal();
        let lost_node = self
            .replacement
            .borrow()
            .as_ref()
            .map(|it| it.old_node.clone());
        for member in self.members() {
            if lost_node != Some(format!("n{member}")) {
                self.machines[&member].repair()?;
            }
        }
        let repaired_at = Instant::now();
        let replaced = timeout(WAIT_LIMIT, self.finish_replacement()).await;
        replaced.context("the replacement does not end")?;
        self.wait_until_healthy().await?;
        let gap = self.traffic.longest_gap_since(repaired_at).await;
        gap.context("after the repair")
    }

    /// Starts the next spare, and signs the version in which it replaces `lost_node`.
    fn begin_replacement(&self, lost_node: u64) -> anyhow::Result<()> {
        let manifest = self.manifest.borrow();
        let spare = manifest.spares[0].ordinal;
        self.machines[&spare].start();
        let mut successors = signed_successors(&self.stage.cluster, &manifest)?;
        successors.retain(|successor| {
            let has_node = |node| successor.manifest.nodes.iter().any(|it| it.ordinal == node);
            has_node(spare) && !has_node(lost_node)
        });
        self.replacement.replace(Some(Replacement {
            old_node: format!("n{lost_node}"),
            spare: format!("n{spare}"),
            successors,
            reason: StatedReason::parse("its machine is lost").context("a reason")?,
        }));
        Ok(())
    }

    /// If a replacement has begun, repeats it until it succeeds.
    pub(super) async fn finish_replacement(&self) {
        let Some(mut replacement) = self.replacement.borrow().clone() else {
            return;
        };
        let admins = self.stage.keys_of(Role::Admin).unwrap();
        let controls = admin_controls(&self.stage, &self.connections, 0);
        while let Err(error) = Box::pin(run_replacement(&controls, &replacement, admins)).await {
            println!("  the replacement is run again: {error}");
            sleep(Duration::from_millis(500)).await;
        }
        self.manifest
            .replace(replacement.successors.remove(0).manifest);
        self.replacement.replace(None);
    }
}

//! A small night on a real cluster, ready for a test: running nodes, chairs with keys, and a desk to send from.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context, ensure};
use caucus::{Cell, ColumnId, County, LocalTime, Roster, Unit, UnitId, Worksheet};
use cluster_client::answer::Effect;
use cluster_client::{Client, chair};
use receipt::Leaf;
use receipt::leaf::Role;
use setup::WitnessPlan;
use testkit::{Night, NightSize};
use tlog::{LeafHash, SignedNote, SignerKey};

use crate::chairs::{ChairClient, ReceiptedNote, Report, SendResult};
use crate::cluster::{Cluster, LogKeys, Spec};
use crate::net::Network;
use crate::nightly::is_nightly;
use crate::programs;

/// The seed of every small night. All tests have the same units and reports.
const SEED: u64 = 7;

/// Settings with which other tests on the same cores cause no election.
pub const LONG_RAFT_TIMEOUTS: &str =
    "\n[raft]\nheartbeat_ms = 200\nelection_min_ms = 1500\nelection_max_ms = 2000\n";

/// A cluster, a night and a desk. When the stage is dropped, the processes end first, then the folder is removed.
#[derive(Debug)]
pub struct Stage {
    pub cluster: Cluster,
    /// The units and their reports.
    pub night: Night,
    pub client: ChairClient,
    folder: tempfile::TempDir,
}

/// The sheet with `people` more attendees, so that it differs from the original.
pub fn with_more_attendees(sheet: Worksheet, people: u64) -> Worksheet {
    let attendees = sheet.number(ColumnId::ATTENDEES, None) + people;
    sheet.with([(Cell::total(ColumnId::ATTENDEES), attendees)])
}

/// The roster with the two lines that `docs/ceremony.md` adds for the canary.
pub fn with_canary(roster: &Roster) -> Result<Roster, String> {
    let county = County::parse_line("county canary 1 0 - Test line")?;
    let unit = Unit::parse_line("unit canary precinct canary 1 Test line, where nobody comes")?;
    let counties = roster.sections().cloned().chain([county]);
    Roster::new(counties, roster.units().cloned().chain([unit]))
}

impl Stage {
    /// Starts three nodes for a night of `units`.
    pub async fn open(units: u64) -> anyhow::Result<Self> {
        Self::open_with_witnesses(units, Vec::new()).await
    }

    /// Starts three nodes that use these outside witnesses.
    pub async fn open_with_witnesses(
        units: u64,
        witnesses: Vec<WitnessPlan>,
    ) -> anyhow::Result<Self> {
        Self::prepare_with(units, 3, witnesses, None, LogKeys::Shared)?
            .start()
            .await
    }

    /// Starts `nodes` nodes in a simulated network.
    pub async fn open_in(network: Arc<Network>, units: u64, nodes: u64) -> anyhow::Result<Self> {
        Self::prepare_in(network, units, nodes)?.start().await
    }

    /// Prepares `nodes` nodes in a simulated network. Starts none of them.
    pub fn prepare_in(network: Arc<Network>, units: u64, nodes: u64) -> anyhow::Result<Self> {
        Self::prepare_with(units, nodes, Vec::new(), Some(network), LogKeys::Shared)
    }

    /// Prepares nodes whose roster also has the unit `canary`. Starts none of them.
    pub fn prepare_with_canary(
        network: Option<Arc<Network>>,
        units: u64,
        nodes: u64,
    ) -> anyhow::Result<Self> {
        let mut night = Night::generate(SEED, &NightSize::with_units(units));
        night.roster = with_canary(&night.roster).map_err(anyhow::Error::msg)?;
        Self::prepare_night(night, nodes, Vec::new(), network, LogKeys::Shared)
    }

    pub fn canary_key_file(&self) -> PathBuf {
        self.folder().join("election/chairs/canary.key")
    }

    /// Adds these lines to the configuration of every node.
    pub fn append_config(&self, lines: &str) -> anyhow::Result<()> {
        self.cluster.append_config(lines)
    }

    /// Starts every node and opens the log.
    pub async fn start(self) -> anyhow::Result<Self> {
        let cluster = self.cluster.start_prepared().await?;
        Ok(Self { cluster, ..self })
    }

    /// Prepares nodes without outside witnesses. Starts none of them.
    pub fn prepare(units: u64, nodes: u64) -> anyhow::Result<Self> {
        Self::prepare_with(units, nodes, Vec::new(), None, LogKeys::Shared)
    }

    /// Prepares three nodes for a test that needs the same leader throughout. They wait longer before an election, so
    /// that other tests on the same cores cause none. With `TALLY_NIGHTLY` a test runs alone, and they have the defaults.
    pub fn prepare_stable_leader(units: u64) -> anyhow::Result<Self> {
        let stage = Self::prepare(units, 3)?;
        if !is_nightly() {
            stage.append_config(LONG_RAFT_TIMEOUTS)?;
        }
        Ok(stage)
    }

    /// Prepares three nodes that run a released program, each with a log key of its own, as early elections have. Starts
    /// none of them.
    pub fn prepare_old_release(
        units: u64,
        witness: WitnessPlan,
        program: PathBuf,
    ) -> anyhow::Result<Self> {
        let mut stage = Self::prepare_with(units, 3, vec![witness], None, LogKeys::OfEachNode)?;
        stage.cluster.set_node_binary(program);
        Ok(stage)
    }

    /// Prepares nodes with all options. Starts none of them.
    fn prepare_with(
        units: u64,
        nodes: u64,
        witnesses: Vec<WitnessPlan>,
        network: Option<Arc<Network>>,
        log_keys: LogKeys,
    ) -> anyhow::Result<Self> {
        let night = Night::generate(SEED, &NightSize::with_units(units));
        Self::prepare_night(night, nodes, witnesses, network, log_keys)
    }

    /// Prepares three nodes for this night under an embargo whose planned time has passed. Starts none of them.
    pub fn prepare_embargoed(
        mut night: Night,
        witnesses: Vec<WitnessPlan>,
    ) -> anyhow::Result<Self> {
        let planned = LocalTime::parse("2020-02-03T21:00-06:00").context("a time")?;
        night.rules = night.rules.with_first_results(planned).with_embargo();
        Self::prepare_night(night, 3, witnesses, None, LogKeys::Shared)
    }

    /// Prepares nodes for this night. Starts none of them.
    pub fn prepare_night_of(night: Night, nodes: u64) -> anyhow::Result<Self> {
        Self::prepare_night(night, nodes, Vec::new(), None, LogKeys::Shared)
    }

    fn prepare_night(
        night: Night,
        nodes: u64,
        witnesses: Vec<WitnessPlan>,
        network: Option<Arc<Network>>,
        log_keys: LogKeys,
    ) -> anyhow::Result<Self> {
        let folder = tempfile::Builder::new().prefix("tally-test-").tempdir()?;
        let cluster = Cluster::prepare(Spec {
            log_keys,
            witnesses,
            network,
            nodes,
            roster: night.roster.clone(),
            rules: night.rules.clone(),
            seed: SEED,
            folder: folder.path().join("election"),
            binary: programs::path("tally-node")?,
        })?;
        let client = Client::new(cluster.connections.clone(), Arc::clone(&cluster.election));
        let chair_client = ChairClient::open(client, &folder.path().join("outbox"))?;
        Ok(Self {
            cluster,
            night,
            client: chair_client,
            folder,
        })
    }

    pub fn folder(&self) -> &std::path::Path {
        self.folder.path()
    }

    /// The unit with index `n` in the night, and its sheet.
    pub fn unit(&self, n: usize) -> anyhow::Result<(UnitId, Worksheet)> {
        let report = self.night.reports.get(n).context("the night is smaller")?;
        Ok((report.unit.clone(), report.worksheet.clone()))
    }

    pub fn unit_id(&self, n: usize) -> anyhow::Result<UnitId> {
        self.unit(n).map(|(unit, _)| unit)
    }

    pub fn chair_key(&self, unit: &UnitId) -> anyhow::Result<&SignerKey> {
        Ok(&self
            .cluster
            .keyed_election
            .units
            .get(unit)
            .context("a unit without keys")?
            .chair)
    }

    /// The keys of the people with a role.
    pub fn keys_of(&self, role: Role) -> anyhow::Result<&[SignerKey]> {
        Ok(self
            .cluster
            .keyed_election
            .people
            .get(&role)
            .context("no person has this role")?)
    }

    /// Signs the first report of the unit with index `n`.
    pub fn first_report_note(&self, n: usize) -> anyhow::Result<SignedNote> {
        let (unit, worksheet) = self.unit(n)?;
        let key = self.chair_key(&unit)?;
        self.client.sign(Report::first(unit, worksheet), key, SEED)
    }

    /// Sends the first report of the unit with index `n`, until it has its receipt.
    pub async fn send_report(&self, n: usize) -> anyhow::Result<ReceiptedNote> {
        self.client
            .send(&self.first_report_note(n)?)
            .await?
            .expect_receipt()
    }

    /// Corrects the first report of unit 0. It gets the figures of unit 1.
    pub async fn send_correction(&self, first: &ReceiptedNote) -> anyhow::Result<ReceiptedNote> {
        let (unit, _) = self.unit(0)?;
        let (_, worksheet) = self.unit(1)?;
        let mut report = Report::first(unit.clone(), worksheet);
        report.seq = 2;
        report.supersedes = Some(LeafHash::from_hash(*first.receipt.leaf_hash().as_hash()));
        let note = self.client.sign(report, self.chair_key(&unit)?, SEED)?;
        let receipted = self.client.send(&note).await?.expect_receipt()?;
        let effect = &receipted.effect;
        ensure!(matches!(effect, Effect::Corrected), "{effect:?}");
        Ok(receipted)
    }

    /// Signs an act with these keys and sends it.
    pub async fn send_act(&self, leaf: &Leaf, keys: &[&SignerKey]) -> anyhow::Result<SendResult> {
        self.client.send(&chair::sign(leaf, keys)?).await
    }
}

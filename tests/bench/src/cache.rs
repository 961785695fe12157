//! Measures the results page behind `ops/nginx/nginx.conf`, with `wrk` as its readers, while the units report.

use std::fmt;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Child;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SeededRandom;
use cluster_client::{Client, chair};
use receipt::Leaf;
use receipt::leaf::{Gate, Role, Scope, StatedReason};
use reqwest::Certificate;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tests::chairs::ChairClient;
use tests::cluster::Cluster;
use tests::ports;
use tokio::time::{Instant, sleep, timeout};

use super::generator::{LoadSettings, Pace};
use super::tally::TallyNodes;
use super::target::Target;
use super::wrk::{Wrk, WrkResult};
use super::{milliseconds, say};

/// The requests of the front page, apart from scripts and styles, which never change.
const FRONT_PAGE: [&str; 5] = [
    "/",
    "/v1/page/totals",
    "/v1/page/counties",
    "/v1/page/corrections",
    "/v1/outlook",
];

const REPORTS_A_SECOND: u32 = 50;

/// A node's own rate is measured with fewer connections, because it limits the calls of one address.
const NODE_CONNECTIONS: u16 = 32;

/// How often results are withheld and published again.
const WITHHOLD_ROUNDS: u64 = 3;

const WAIT_LIMIT: Duration = Duration::from_mins(1);

#[derive(Debug)]
pub struct CacheFigures {
    cache: WrkResult,
    node: WrkResult,
    /// The reports that got a receipt meanwhile.
    reports: usize,
    /// The requests that the cache sent to the nodes while `wrk` ran.
    node_requests: usize,
    /// The longest time from the receipt of a hold or a publication until the cache shows it.
    visible_after: Duration,
    /// The compressed size of each request's answer.
    bytes: Vec<(&'static str, usize)>,
    /// Whether the cache still answered all requests of the front page after all nodes were killed.
    outlives_nodes: bool,
}

pub(super) async fn run(
    target: &mut Target<TallyNodes>,
    folder: &Path,
    connections: u16,
    length: Duration,
) -> anyhow::Result<CacheFigures> {
    let publishers = Publishers::of(target.nodes().cluster(), folder)?;
    publishers.sign(0, Leaf::Publish).await?;
    let cache = Cache::start(target.nodes()).await?;
    let node_address = *target.nodes().addresses().first().context("no node")?;
    let report_load = LoadSettings {
        clients: 64,
        pace: Pace::Open {
            per_minute: 60 * REPORTS_A_SECOND,
        },
        length,
    };
    say(&format!(
        "one node alone, with {NODE_CONNECTIONS} connections"
    ));
    let readers = Wrk::connect(folder, &FRONT_PAGE, node_address, NODE_CONNECTIONS).await?;
    let (_, node) = tokio::try_join!(target.measure(report_load), readers.stop_after(length))?;
    say(&format!("the cache, with {connections} connections"));
    let readers = Wrk::connect(folder, &FRONT_PAGE, cache.address, connections).await?;
    let read_future = async {
        let before = cache.node_requests()?;
        let result = readers.stop_after(length).await?;
        anyhow::Ok((result, cache.node_requests()?.saturating_sub(before)))
    };
    let delay_future = longest_delay(&cache, &publishers);
    let (measurement, (cache_result, node_requests), visible_after) =
        tokio::try_join!(target.measure(report_load), read_future, delay_future)?;
    let mut bytes = Vec::new();
    for path in FRONT_PAGE {
        bytes.push((path, cache.compressed_size(path).await?));
    }
    say("all nodes are killed");
    let cluster = target.nodes().cluster();
    for ordinal in cluster.ordinals() {
        cluster.kill(ordinal).await?;
    }
    // Longer than a copy is fresh.
    sleep(Duration::from_secs(5)).await;
    let mut outlives_nodes = cache.is_published().await?;
    for path in FRONT_PAGE {
        outlives_nodes &= cache.compressed_size(path).await.is_ok();
    }
    Ok(CacheFigures {
        cache: cache_result,
        node,
        reports: measurement.answers(),
        node_requests,
        visible_after,
        bytes,
        outlives_nodes,
    })
}

/// Withholds and publishes everything in turn, and returns the longest time until the cache shows it.
async fn longest_delay(cache: &Cache, publishers: &Publishers) -> anyhow::Result<Duration> {
    let mut longest = Duration::ZERO;
    for number in 1..=2 * WITHHOLD_ROUNDS {
        let should_publish = number % 2 == 0;
        let act = if should_publish {
            Leaf::Publish
        } else {
            Leaf::Hold
        };
        publishers.sign(number, act).await?;
        let signed = Instant::now();
        while cache.is_published().await? != should_publish {
            ensure!(
                signed.elapsed() < WAIT_LIMIT,
                "the cache does not show the act"
            );
            sleep(Duration::from_millis(50)).await;
        }
        longest = longest.max(signed.elapsed());
    }
    Ok(longest)
}

struct Publishers {
    sender: ChairClient,
    keyed_election: Arc<setup::KeyedElection>,
}

impl Publishers {
    fn of(cluster: &Cluster, folder: &Path) -> anyhow::Result<Self> {
        let client = Client::new(cluster.connections.clone(), Arc::clone(&cluster.election));
        Ok(Self {
            sender: ChairClient::open(client, &folder.join("publishers"))?,
            keyed_election: Arc::clone(&cluster.keyed_election),
        })
    }

    /// Signs an act about everything, and waits for its receipt.
    async fn sign(&self, number: u64, act: fn(Gate) -> Leaf) -> anyhow::Result<()> {
        let election = self.sender.inner.election();
        let now = SystemClock::start().unix();
        let leaf = act(Gate {
            header: chair::new_header(election, &mut SeededRandom::new(u64::MAX - number), now),
            scope: Scope::All,
            reason: StatedReason::parse("a measurement").context("a reason")?,
        });
        let keys = self.keyed_election.people.get(&Role::Publisher);
        let keys: Vec<_> = keys.context("there are no publishers")?.iter().collect();
        let delivery = self.sender.send(&chair::sign(&leaf, &keys)?).await?;
        delivery.expect_receipt().map(drop)
    }
}

/// A running nginx.
struct Cache {
    process: Child,
    address: SocketAddr,
    http_client: reqwest::Client,
    /// In the system's temporary folder, because the path of a socket must be short.
    folder: tempfile::TempDir,
}

impl Cache {
    async fn start(nodes: &TallyNodes) -> anyhow::Result<Self> {
        let script = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../ops/dev/cache.sh");
        let address = *ports::reserve(1)?.first().context("no free port")?;
        let authority = Certificate::from_pem(nodes.ca_pem()?.as_bytes())?;
        let client = reqwest::Client::builder().tls_certs_only([authority]);
        let client = client.no_gzip().build()?;
        let folder = tempfile::tempdir()?;
        let process = std::process::Command::new(script)
            .arg(&nodes.cluster().paths.folder)
            .arg(address.port().to_string())
            .arg(folder.path())
            .spawn()?;
        let cache = Self {
            process,
            address,
            http_client: client,
            folder,
        };
        let answers = async {
            while !cache.is_published().await.unwrap_or(false) {
                sleep(Duration::from_millis(100)).await;
            }
        };
        timeout(WAIT_LIMIT, answers).await.context("start nginx")?;
        Ok(cache)
    }

    async fn is_published(&self) -> anyhow::Result<bool> {
        let request = self
            .http_client
            .get(format!("https://{}/v1/page/totals", self.address));
        let totals = request.send().await?.error_for_status()?.bytes().await?;
        let totals: Value = serde_json::from_slice(&totals)?;
        Ok(totals.pointer("/whole/values/0").is_some())
    }

    async fn compressed_size(&self, path: &str) -> anyhow::Result<usize> {
        let request = self
            .http_client
            .get(format!("https://{}{path}", self.address));
        let answer = request.header("accept-encoding", "gzip").send().await?;
        Ok(answer.error_for_status()?.bytes().await?.len())
    }

    /// The number of requests that the nodes have got from it.
    fn node_requests(&self) -> anyhow::Result<usize> {
        let log = std::fs::read_to_string(self.folder.path().join("tally-nodes.log"))?;
        Ok(log.lines().count())
    }
}

impl Drop for Cache {
    /// SIGKILL would leave its workers running.
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.process), Signal::TERM);
        let _ = self.process.wait();
    }
}

impl CacheFigures {
    /// Requests a second from the cache to the nodes, with one decimal.
    fn node_requests_per_second(&self) -> String {
        let requests = u64::try_from(self.node_requests).unwrap_or(u64::MAX);
        let tenths = requests.saturating_mul(10_000_000) / self.cache.microseconds.max(1);
        format!("{}.{}", tenths / 10, tenths % 10)
    }

    pub fn to_json(&self) -> String {
        json!({
            "connections": self.cache.connections,
            "reports": self.reports,
            "cache_per_second": self.cache.per_second(),
            "cache_errors": self.cache.errors,
            "node_per_second": self.node.per_second(),
            "node_errors": self.node.errors,
            "passed_on": self.node_requests,
            "measured_ms": self.cache.microseconds / 1000,
            "visible_ms": self.visible_after.as_millis(),
            "bytes": self.bytes,
            "outlives_nodes": self.outlives_nodes,
        })
        .to_string()
    }
}

impl fmt::Display for CacheFigures {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sizes = self
            .bytes
            .iter()
            .map(|(path, bytes)| format!("{path} {bytes}"));
        write!(
            formatter,
            "while {REPORTS_A_SECOND} reports a second came in, {} in all:\n\
             the cache answered {} requests a second on {} connections, with {} errors\n\
             it sent {} requests a second to the nodes\n\
             one node alone answered {} a second on {NODE_CONNECTIONS} connections, with {} errors\n\
             {WITHHOLD_ROUNDS} holds and {WITHHOLD_ROUNDS} publications were visible through the cache within {}\n\
             with all nodes stopped, the cache {} the last results\n\
             compressed bytes: {}",
            self.reports,
            self.cache.per_second(),
            self.cache.connections,
            self.cache.errors,
            self.node_requests_per_second(),
            self.node.per_second(),
            self.node.errors,
            milliseconds(self.visible_after),
            if self.outlives_nodes {
                "still showed"
            } else {
                "did not show"
            },
            sizes.collect::<Vec<_>>().join(", "),
        )
    }
}

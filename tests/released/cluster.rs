//! Runs the nodes of a stored night with this build.
//!
//! Data directories, keys and configurations stay as they were stored. The nodes get new certificates, because the
//! stored ones expire, and `ports.c` moves them to free ports.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use admin::certificate::{CertificateAndKey, CertificateAuthority, NodeName, describe};
use admin::desks::DeskClient;
use anyhow::{Context, ensure};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::NodeAddress;
use reqwest::{RequestBuilder, StatusCode};
use tests::ports;
use tests::process::ChildProcess;
use tests::programs;

use super::night::{StoredNight, checked_stdout, output_of};
use super::release::{sorted_paths, source_folder};

/// The nodes must be healthy within this time, also on a busy machine.
const WAIT_LIMIT: Duration = Duration::from_mins(1);

/// Pause before a question is repeated.
const PAUSE: Duration = Duration::from_millis(100);

/// The exit code of `tally` if no node can answer.
const NO_ANSWER: i32 = 3;

/// The running nodes of a stored night. Dropping it kills them, then removes the copy.
#[derive(Debug)]
pub(super) struct StoredCluster {
    processes: Vec<ChildProcess>,
    pub(super) night: StoredNight,
    /// For each node, the stored address of each listener, by its section in `node.toml`.
    listeners: Vec<BTreeMap<String, SocketAddr>>,
    /// The address that replaces each stored one.
    free_addresses: BTreeMap<SocketAddr, SocketAddr>,
}

impl StoredCluster {
    /// Starts every node and waits until the cluster is healthy.
    pub(super) async fn start(night: StoredNight) -> anyhow::Result<Self> {
        let mut folders = sorted_paths(&night.path("election/nodes"))?;
        folders.retain(|folder| folder.join("node.toml").exists());
        renew_certificates(&night, &folders)?;
        compile_port_library(&night.path("ports.so"))?;
        let listeners = folders.iter().map(|folder| listeners_of(folder));
        let listeners = listeners.collect::<anyhow::Result<Vec<_>>>()?;
        let stored: Vec<_> = listeners.iter().flat_map(BTreeMap::values).collect();
        let free = ports::reserve(stored.len())?;
        let mut cluster = Self {
            processes: Vec::new(),
            night,
            free_addresses: stored.into_iter().copied().zip(free).collect(),
            listeners,
        };
        for folder in folders {
            let mut command = Command::new(programs::path("tally-node")?);
            command.arg("--config").arg(folder.join("node.toml"));
            let command = cluster.with_free_ports(command).into();
            let process = ChildProcess::spawn(command, &folder.join("node.log"))?;
            cluster.processes.push(process);
        }
        cluster.wait_until_healthy().await?;
        Ok(cluster)
    }

    /// The program `tally`, set up for this cluster.
    pub(super) fn tally(&self) -> anyhow::Result<Command> {
        Ok(self.with_free_ports(self.night.tally()?))
    }

    /// The output of a `tally` command that only reads.
    pub(super) fn tally_output(&self, words: &str) -> anyhow::Result<String> {
        let output = repeat_until_answered(self.tally()?.args(words.split(' ')))?;
        checked_stdout(&format!("tally {words}"), output)
    }

    /// Runs such a command as the public does, who has no reader's key.
    pub(super) fn read_without_key(&self, words: &str) -> anyhow::Result<Output> {
        let mut tally = self.tally()?;
        repeat_until_answered(tally.env_remove("TALLY_READ_KEY").args(words.split(' ')))
    }

    /// The API addresses that [`tally`](Self::tally) takes.
    pub(super) fn stored_api_addresses(&self) -> Vec<String> {
        let addresses = self.listeners.iter().map(|node| node["api"].to_string());
        addresses.collect()
    }

    /// Where the first node's pages were when the night was stored.
    pub(super) fn stored_pages_url(&self) -> String {
        format!("http://{}", self.listeners[0]["pages"])
    }

    /// The URL of a path at the first node's listener `api`, `pages` or `operations`.
    pub(super) fn url(&self, listener: &str, path: &str) -> String {
        let scheme = if listener == "api" { "https" } else { "http" };
        let address = self.free_addresses[&self.listeners[0][listener]];
        format!("{scheme}://{address}{path}")
    }

    pub(super) fn http_client(&self) -> anyhow::Result<reqwest::Client> {
        let authority = reqwest::Certificate::from_pem(&self.ca_pem()?)?;
        let builder = reqwest::Client::builder().tls_certs_only([authority]);
        Ok(builder.timeout(WAIT_LIMIT).no_proxy().build()?)
    }

    /// The body of a successful `GET` at a listener of the first node.
    pub(super) async fn get(&self, listener: &str, path: &str) -> anyhow::Result<Vec<u8>> {
        body_of(self.http_client()?.get(self.url(listener, path))).await
    }

    pub(super) fn desks(&self) -> anyhow::Result<DeskClient> {
        let addresses = self.listeners.iter().map(|node| {
            let address = self.free_addresses[&node["api"]];
            NodeAddress::parse(&address.to_string())
        });
        let addresses = addresses.collect::<Result<Vec<_>, _>>()?;
        Ok(DeskClient::open(&addresses, &self.ca_pem()?)?)
    }

    /// Waits until `tally status` finds no fault. Fails at once if a node has ended.
    pub(super) async fn wait_until_healthy(&mut self) -> anyhow::Result<()> {
        let deadline = Instant::now() + WAIT_LIMIT;
        loop {
            for process in &mut self.processes {
                let has_ended = process.exit_status()?.is_some();
                ensure!(!has_ended, "a node has ended: {}", process.printed()?);
            }
            match output_of(self.tally()?.arg("status")) {
                Ok(_) => return Ok(()),
                Err(error) if Instant::now() > deadline => return Err(error),
                Err(_) => tokio::time::sleep(PAUSE).await,
            }
        }
    }

    fn ca_pem(&self) -> anyhow::Result<Vec<u8>> {
        Ok(fs::read(self.night.path("election/ca.crt"))?)
    }

    /// `STORED=FREE` for each port.
    pub(super) fn port_pairs(&self) -> Vec<String> {
        let pairs = self.free_addresses.iter();
        pairs
            .map(|(stored, free)| format!("{}={}", stored.port(), free.port()))
            .collect()
    }

    fn with_free_ports(&self, mut command: Command) -> Command {
        // Libraries that are already preloaded, such as that of `faketime`, must stay.
        let mut libraries = OsString::from(self.night.path("ports.so"));
        libraries.push(":");
        libraries.push(std::env::var_os("LD_PRELOAD").unwrap_or_default());
        command
            .env("LD_PRELOAD", libraries)
            .env("TALLY_TEST_PORTS", self.port_pairs().join(" "));
        command
    }
}

/// Repeats a `tally` command while no node can answer, because the leader of a busy machine changes at any time.
fn repeat_until_answered(tally: &mut Command) -> anyhow::Result<Output> {
    let deadline = Instant::now() + WAIT_LIMIT;
    loop {
        let output = tally.output()?;
        if output.status.code() != Some(NO_ANSWER) || Instant::now() > deadline {
            return Ok(output);
        }
        std::thread::sleep(PAUSE);
    }
}

/// The body of a successful answer. Repeats the request while the node is unavailable, as during an election.
pub(super) async fn body_of(request: RequestBuilder) -> anyhow::Result<Vec<u8>> {
    let deadline = Instant::now() + WAIT_LIMIT;
    loop {
        let attempt = request.try_clone().context("copy the request")?;
        let answer = attempt.send().await?;
        if answer.status() != StatusCode::SERVICE_UNAVAILABLE || Instant::now() > deadline {
            return Ok(answer.error_for_status()?.bytes().await?.to_vec());
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// Replaces the authority too, because it also expires.
fn renew_certificates(night: &StoredNight, folders: &[PathBuf]) -> anyhow::Result<()> {
    let election = night.election()?;
    let now = SystemClock::start().unix();
    let authority = CertificateAuthority::new(election.id(), now)?;
    let certificate = &authority.certificate_and_key().certificate;
    fs::write(night.path("election/ca.crt"), certificate)?;
    for (ordinal, folder) in (1..).zip(folders) {
        let name = NodeName {
            election: election.id(),
            id: &format!("n{ordinal}"),
            ordinal,
        };
        fs::write(folder.join("ca.crt"), certificate)?;
        replace_pair(&folder.join("api"), &authority.issue_api(&name, &[], now)?)?;
        replace_pair(&folder.join("peer"), &authority.issue_peer(&name, now)?)?;
    }
    Ok(())
}

/// Fails if the names differ, because the new certificate would then not stand in for the stored one.
fn replace_pair(stem: &Path, pair: &CertificateAndKey) -> anyhow::Result<()> {
    let path = stem.with_extension("crt");
    let stored = describe(&fs::read_to_string(&path)?)?.names;
    let new = describe(&pair.certificate)?.names;
    ensure!(
        stored == new,
        "the release made certificates for {stored:?}, this build for {new:?}"
    );
    fs::write(path, &pair.certificate)?;
    Ok(fs::write(stem.with_extension("key"), &pair.key)?)
}

fn compile_port_library(library: &Path) -> anyhow::Result<()> {
    let mut compiler = Command::new("cc");
    compiler
        .args(["-shared", "-fPIC", "-Wall", "-Werror", "-o"])
        .arg(library)
        .arg(source_folder().join("ports.c"));
    output_of(&mut compiler).map(drop)
}

fn listeners_of(node: &Path) -> anyhow::Result<BTreeMap<String, SocketAddr>> {
    let mut listeners = BTreeMap::new();
    let mut section = "";
    let configuration = fs::read_to_string(node.join("node.toml"))?;
    for line in configuration.lines() {
        if line.starts_with('[') {
            section = line.trim_matches(['[', ']']);
        } else if let Some(address) = line.strip_prefix("listen = ") {
            let address = address.trim_matches('"').parse();
            listeners.insert(section.to_owned(), address.context("read `listen`")?);
        }
    }
    Ok(listeners)
}

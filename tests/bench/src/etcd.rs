//! An etcd cluster to compare with: three members with default settings, their data on the same disk as Tally's, and
//! TLS between all. It stores the same notes, one key for each unit.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use rcgen::{CertifiedKey, generate_simple_self_signed};
use tests::ports;
use tests::process::ChildProcess;
use tokio::process::Command;
use tonic::transport::Channel;

use super::connections;
use super::etcd_api::{self, PutRequest};
use super::generator::{Record, RequestResult};
use super::report::System;
use super::target::{Nodes, Target};

/// The program, as Debian's package `etcd-server` installs it.
const PROGRAM: &str = "etcd";

const MEMBERS: usize = 3;

/// The members must elect a leader within this time.
const START_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Three members.
#[derive(Debug)]
pub(super) struct EtcdMembers {
    processes: Vec<ChildProcess>,
    channels: Vec<Channel>,
}

/// Where a member runs.
#[derive(Debug)]
pub(super) struct Machine {
    pub(super) client: SocketAddr,
    pub(super) peer: SocketAddr,
    /// A command that executes the one after it, or nothing.
    pub(super) command_prefix: Vec<String>,
}

/// Starts a member on each machine with these additional flags, and waits for a leader. Also returns the connections
/// for a load.
pub(super) async fn launch(
    folder: &Path,
    machines: &[Machine],
    flags: &[String],
) -> anyhow::Result<(EtcdMembers, Vec<Channel>)> {
    std::fs::create_dir_all(folder)?;
    let clients: Vec<SocketAddr> = machines.iter().map(|machine| machine.client).collect();
    let ca_pem = write_certificate(folder, &clients)?;
    let processes = machines.iter().enumerate().map(|(index, machine)| {
        let mut command = machine.command(index, folder, machines);
        command.args(flags);
        ChildProcess::spawn(command, &folder.join(format!("m{index}.log")))
    });
    let processes = processes.collect::<anyhow::Result<_>>()?;
    let connections = tokio::time::timeout(START_TIMEOUT, connect(&clients, &ca_pem)).await;
    let connections = connections.context("etcd had no leader within 20 s")?;
    let channels = connections.iter().take(machines.len()).cloned().collect();
    Ok((
        EtcdMembers {
            processes,
            channels,
        },
        connections,
    ))
}

/// Starts the members on the loopback address, and writes each value under its own key.
pub(super) async fn start(
    folder: &Path,
    values: Vec<Bytes>,
) -> anyhow::Result<Target<EtcdMembers>> {
    let addresses = ports::reserve(2 * MEMBERS)?;
    let (clients, peers) = addresses.split_at(MEMBERS);
    let machines = clients.iter().zip(peers).map(|(&client, &peer)| Machine {
        client,
        peer,
        command_prefix: Vec::new(),
    });
    let (members, connections) = launch(folder, &machines.collect::<Vec<_>>(), &[]).await?;
    let keys = values.into_iter().zip(0_u32..).map(|(value, number)| Key {
        name: Bytes::copy_from_slice(&number.to_be_bytes()),
        value,
        ready: 0,
        revision: 0,
        unchecked_writes: 0,
    });
    Target::begin(members, connections, keys.collect()).await
}

/// Writes one self-signed certificate for all members, and returns it.
fn write_certificate(folder: &Path, members: &[SocketAddr]) -> anyhow::Result<String> {
    let hosts: Vec<String> = members
        .iter()
        .map(|member| member.ip().to_string())
        .collect();
    let CertifiedKey { cert, signing_key } = generate_simple_self_signed(hosts)?;
    std::fs::write(certificate_path(folder), cert.pem())?;
    std::fs::write(key_path(folder), signing_key.serialize_pem())?;
    Ok(cert.pem())
}

fn certificate_path(folder: &Path) -> PathBuf {
    folder.join("member.crt")
}

fn key_path(folder: &Path) -> PathBuf {
    folder.join("member.key")
}

/// Waits for a leader, then connects to every member.
async fn connect(members: &[SocketAddr], ca_pem: &str) -> Vec<Channel> {
    loop {
        if let Ok(connections) = connections::open(members, ca_pem).await
            && let Some(first) = connections.first()
            && let Ok(status) = etcd_api::status(first.clone()).await
            && status.leader != 0
        {
            return connections;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

impl Machine {
    /// Sets addresses, certificates and the data folder. Everything else is etcd's default.
    fn command(&self, index: usize, folder: &Path, all: &[Self]) -> Command {
        let members = all.iter().enumerate();
        let members: Vec<String> = members
            .map(|(index, machine)| format!("m{index}=https://{}", machine.peer))
            .collect();
        let certificate = certificate_path(folder);
        let key = key_path(folder);
        let client = format!("https://{}", self.client);
        let peer = format!("https://{}", self.peer);
        let mut command = Command::new("env");
        command
            .args(&self.command_prefix)
            .args([PROGRAM, "--name", &format!("m{index}")])
            .arg("--data-dir")
            .arg(folder.join(format!("m{index}")))
            .args(["--listen-client-urls", &client])
            .args(["--advertise-client-urls", &client])
            .args(["--listen-peer-urls", &peer])
            .args(["--initial-advertise-peer-urls", &peer])
            .args(["--initial-cluster", &members.join(",")])
            .arg("--cert-file")
            .arg(&certificate)
            .arg("--key-file")
            .arg(&key)
            .arg("--peer-cert-file")
            .arg(&certificate)
            .arg("--peer-key-file")
            .arg(&key)
            .arg("--peer-trusted-ca-file")
            .arg(&certificate)
            .arg("--peer-client-cert-auth");
        command
    }
}

impl EtcdMembers {
    pub(super) fn channels(&self) -> &[Channel] {
        &self.channels
    }

    /// Sends SIGKILL to the member with this index.
    pub(super) async fn kill(&mut self, index: usize) -> anyhow::Result<()> {
        self.processes.remove(index).kill().await
    }

    pub(super) async fn leader(&self) -> anyhow::Result<usize> {
        for (index, channel) in self.channels.iter().enumerate() {
            let status = etcd_api::status(channel.clone()).await?;
            if status
                .header
                .is_some_and(|header| header.member_id == status.leader)
            {
                return Ok(index);
            }
        }
        bail!("no member leads")
    }
}

impl Nodes for EtcdMembers {
    const SYSTEM: System = System::Etcd;

    type Record = Key;

    fn processes(&self) -> anyhow::Result<Vec<u32>> {
        let ids = self.processes.iter().map(ChildProcess::id);
        ids.map(|id| id.context("a member has ended")).collect()
    }

    async fn term(&self) -> anyhow::Result<u64> {
        let status = etcd_api::status(
            self.channels
                .first()
                .context("there are no members")?
                .clone(),
        )
        .await;
        Ok(status.context("read etcd's term")?.raft_term)
    }
}

/// A key whose value is written repeatedly.
#[derive(Debug)]
pub(super) struct Key {
    name: Bytes,
    value: Bytes,
    /// Number of writes that are prepared.
    ready: usize,
    /// The revision of the last write.
    revision: i64,
    unchecked_writes: usize,
}

impl Record for Key {
    fn prepare(&mut self, count: usize) -> anyhow::Result<()> {
        self.ready = self.ready.max(count);
        Ok(())
    }

    async fn write(&mut self, channel: Channel) -> anyhow::Result<RequestResult> {
        let Some(remaining) = self.ready.checked_sub(1) else {
            return Ok(RequestResult::NothingLeft);
        };
        let request = PutRequest {
            key: self.name.clone(),
            value: self.value.clone(),
        };
        let revision = match etcd_api::put(channel, request).await {
            Ok(answer) => answer.header.unwrap_or_default().revision,
            Err(status) => return RequestResult::from_error(status),
        };
        ensure!(revision > self.revision, "etcd has lost a write");
        self.revision = revision;
        self.unchecked_writes += 1;
        self.ready = remaining;
        Ok(RequestResult::Done)
    }

    fn check(&mut self) -> anyhow::Result<usize> {
        Ok(std::mem::take(&mut self.unchecked_writes))
    }
}

//! The configuration of a node: one TOML file. Every field is documented here, and unknown fields are refused. Reading
//! the configuration opens no other file and binds no port.

mod address;
mod networks;

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use crate::telemetry;
use crate::telemetry::logging::LogFormat;
use files::text;
use serde::{Deserialize, Serialize};
use tlog::Hash;

pub use self::address::{CollectorUrl, HostPort, Loopback, WitnessUrl};
pub use self::networks::{Networks, Proxies};

/// A node's configuration. Paths are relative to the folder of the configuration file.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The node's id in the manifest, for example `n1`.
    pub id: String,
    /// The folder of the node's data. Created if absent.
    pub data_dir: PathBuf,
    /// The node's two secret keys.
    pub keys: Keys,
    /// Which election this node serves.
    pub election: Election,
    /// The public listener: gRPC over TLS.
    pub api: Api,
    /// The listener for the other nodes: gRPC over mutual TLS.
    pub peers: Peers,
    /// The listener for metrics and health checks.
    pub operations: Operations,
    /// The pages over plain HTTP for a browser on this machine. Without it, only the public listener serves them.
    #[serde(default)]
    pub pages: Option<Pages>,
    /// The networks from which people may work at headquarters; the same on all nodes.
    #[serde(default)]
    pub desks: Desks,
    /// Outside witnesses that this node calls while it leads; the same on all nodes.
    #[serde(default)]
    pub witnesses: Vec<Witness>,
    /// The publisher's details in exported result files.
    #[serde(default)]
    pub publisher: Publisher,
    /// The format of log lines, and which lines are written.
    #[serde(default)]
    pub log: Log,
    /// Limits on concurrent work.
    #[serde(default)]
    pub limits: Limits,
    /// Timings of consensus; the same on all nodes.
    #[serde(default)]
    pub raft: Raft,
    /// The change to a new release; the same on all nodes.
    #[serde(default)]
    pub upgrade: Upgrade,
    /// Whether to start on a log that a power failure has torn. This is not a setting: an option sets it for one start.
    #[serde(skip)]
    pub accept_torn_log: bool,
    /// The file `nodes.txt` beside the configuration: addresses such as `https://n2.example`, to which a node without
    /// a log sends its visitors. It is no setting, because it changes while the node runs.
    #[serde(skip)]
    pub nodes_file: PathBuf,
}

/// Files of secret keys. Each has one line, `PRIVATE+KEY+<name>+<key id>+<base64>`, or is encrypted as `tally node
/// keygen` writes it.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Keys {
    /// The log's secret key, the same on all nodes. Its name is the log's origin.
    pub log: PathBuf,
    /// The node's own secret key. Its name is the origin, a slash and the node's id.
    pub cosigner: PathBuf,
    /// A file with the passphrase of encrypted keys, one line. The default is the service manager's credential
    /// `tally-passphrase`.
    pub passphrase_file: Option<PathBuf>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Election {
    /// The second line of `tally election fingerprint`: SHA-256 of the first manifest, base64. The node serves no
    /// other election.
    pub fingerprint: Fingerprint,
}

/// The pinned hash of the first manifest, which is the election's genesis.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct Fingerprint(pub Hash);

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Api {
    /// Address and port to bind.
    pub listen: SocketAddr,
    /// `host:port` at which clients reach it.
    pub advertise: HostPort,
    /// Certificate chain, PEM.
    pub certificate: PathBuf,
    /// Its private key, PEM.
    pub key: PathBuf,
    /// Addresses or networks of proxies in front of the node, such as `10.0.0.5`. They must send each caller's address
    /// with the PROXY protocol. Connections without that header count as the proxy machine's own.
    #[serde(default)]
    pub proxies: Proxies,
    /// Web servers that serve this election's pages, such as `https://report.example` (`tally pages export`). Pages
    /// from there have the same rights as the node's own.
    #[serde(default)]
    pub pages: Vec<String>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Peers {
    /// Address and port to bind.
    pub listen: SocketAddr,
    /// `host:port` at which the other nodes reach it.
    pub advertise: HostPort,
    /// Certificate chain, PEM. Its names are `ID.tally.internal` and the URI `tally://ELECTION/node/ORDINAL`, from
    /// which the node takes its ordinal.
    pub certificate: PathBuf,
    /// Its private key, PEM.
    pub key: PathBuf,
    /// The authority that signed the certificates of all nodes, PEM.
    pub ca: PathBuf,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Operations {
    /// Address and port to bind.
    pub listen: SocketAddr,
    /// Whether it uses TLS, with the certificate of `[api]`.
    #[serde(default)]
    pub tls: bool,
    /// A file with a token, one line. Callers must send it as `Authorization: Bearer` to read metrics. Needs `tls`.
    pub token_file: Option<PathBuf>,
}

/// The pages and all other HTTP routes without TLS. Browsers trust pages from their own machine. Behind a certificate
/// that the browser does not know, pages can neither save a report nor work offline.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pages {
    /// Address and port to bind: a loopback address, such as `127.0.0.1:8090`.
    pub listen: Loopback,
    /// If all nodes run on this machine: `pages.listen` of each. Pages from there then call these addresses, and need no
    /// certificate to go on when their node stops.
    #[serde(default)]
    pub nodes: Vec<Loopback>,
}

/// Access to the page `/desk` and its requests. Submissions that registrars and chairs have signed are accepted from
/// every network.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Desks {
    /// The networks of headquarters, such as `10.20.0.0/16`. The default is every network. Behind a proxy, the caller's
    /// address that the proxy sends counts. For `pages.listen`, list `127.0.0.1` as well.
    pub networks: Option<Networks>,
}

/// The publisher of the results. These details appear in exported files and have no other effect. Use the same on all
/// nodes, so that their files are identical.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Publisher {
    /// The party's full name. The default is the election's token.
    pub name: Option<String>,
    /// The party's short name. The default is the election's token.
    pub abbreviation: Option<String>,
    /// The usual name of the state. The default is the title of the rules.
    pub state: Option<String>,
    /// The local day of the caucuses, such as `2020-02-03`. The default is the day in UTC on which the night opens.
    pub day: Option<CalendarDay>,
    /// The time zone of the caucuses for times on pages, such as `America/Chicago`. The default is each reader's own.
    pub time_zone: Option<ZoneName>,
    /// The address for the public, such as `https://results.example`. A statement from `/desk` names it.
    pub readers: Option<String>,
}

/// The name of a time zone in the IANA database. Browsers know the zones, so the node only passes on the name.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "String")]
pub struct ZoneName(pub(crate) String);

impl TryFrom<String> for ZoneName {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"/_+-".contains(&byte);
        if text.is_empty() || text.len() > 64 || !text.bytes().all(is_allowed) {
            return Err("a time zone is named as in `America/Chicago`");
        }
        Ok(Self(text))
    }
}

/// A day in the form `2020-02-03`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct CalendarDay(pub results::Day);

impl TryFrom<String> for CalendarDay {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let day = results::Day::parse(&text).ok_or("a day is written as `2020-02-03`");
        day.map(Self)
    }
}

/// An outside witness: a server of `c2sp.org/tlog-witness` that another organization runs.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Witness {
    /// Its id on the manifest's witness lines, such as `w1`. The manifest also has its key.
    pub id: String,
    /// Its address, such as `https://witness.example`. Plain `http` is allowed only on this machine.
    pub url: WitnessUrl,
    /// The authority that signed its certificate, PEM. The default is the authorities that the system trusts.
    pub ca: Option<PathBuf>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    /// `text`, `json`, or `auto`: text on a terminal, JSON elsewhere.
    pub format: LogFormat,
    /// A level, or directives such as `info,replica=debug`.
    pub level: String,
    /// A file to which every event of consensus and cosigning is appended as a line of JSON. None by default.
    pub trace: Option<PathBuf>,
    /// The OpenTelemetry collector for traces of calls, such as `http://127.0.0.1:4317`. None by default.
    pub collector: Option<CollectorUrl>,
}

/// Limits on concurrent work. Requests beyond a limit are refused before any signature is checked.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// Reports in progress, including those that wait for their receipt.
    pub submissions_in_flight: usize,
    /// Submissions in progress that name no valid key, or whose sender's address had invalid signatures lately.
    pub strangers_in_flight: usize,
    /// Reads in progress: results, receipts, entries, proofs.
    pub reads_in_flight: usize,
    /// Streams of results open at once.
    pub watchers: usize,
    /// Connections to the API. At the limit, a reader's connection is closed, or else the one that has been idle
    /// longest. Each costs about 50 KB and a file descriptor.
    pub connections: usize,
    /// Log entries that may wait to be applied before reports are refused.
    pub apply_backlog_entries: u64,
    /// Free bytes on the disk below which reports are refused. RocksDB cannot reopen on a full disk.
    pub free_bytes_floor: u64,
    /// Free bytes above `free_bytes_floor` below which photographs are refused.
    pub free_bytes_for_reports: u64,
}

/// Timings of consensus, in milliseconds. A heartbeat should take about twice the slowest round trip. The shortest
/// election should take at least three times the slowest fsync with a round trip.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Raft {
    /// Milliseconds between two heartbeats of the leader.
    pub heartbeat_ms: u64,
    /// A follower that receives no heartbeat starts an election after `election_max_ms` plus a random time between
    /// `election_min_ms` and `election_max_ms`.
    pub election_min_ms: u64,
    /// The longest such random time, in milliseconds.
    pub election_max_ms: u64,
    /// Log entries between two snapshots, and entries kept from before a snapshot. A node that missed more gets a
    /// snapshot.
    pub keep_entries: u64,
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Upgrade {
    /// For how many seconds after the last node's upgrade operators can return to the previous release. Then new rules
    /// take effect.
    pub way_back_seconds: u64,
}

/// Why a configuration cannot be used: one sentence that names the file and the place in it.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error("configuration `{}` cannot be read: {source}", file.display())]
    Unreadable { file: PathBuf, source: io::Error },
    #[error("configuration `{}`, line {line}: {reason}", file.display())]
    Malformed {
        file: PathBuf,
        /// The line, from 1.
        line: usize,
        reason: String,
    },
    #[error("configuration `{}`: {reason}", file.display())]
    Contradictory {
        file: PathBuf,
        /// Which values, and what would be valid.
        reason: &'static str,
    },
}

impl Config {
    /// The addresses at which all nodes serve pages without TLS, if they run on one machine.
    pub(crate) fn local_page_origins(&self) -> Vec<String> {
        let nodes = self.pages.iter().flat_map(|pages| &pages.nodes);
        nodes.map(|node| format!("http://{}", node.get())).collect()
    }

    pub fn load(file: &Path) -> Result<Self, ConfigError> {
        let text = read_text(file).map_err(|source| ConfigError::Unreadable {
            file: file.to_owned(),
            source,
        })?;
        Self::parse(&text, file)
    }

    /// Checks the text of `file` and resolves its paths.
    pub fn parse(text: &str, file: &Path) -> Result<Self, ConfigError> {
        let mut config: Self = toml::from_str(text).map_err(|error| ConfigError::Malformed {
            file: file.to_owned(),
            line: line_of(text, error.span()),
            reason: error.message().replace('\n', " "),
        })?;
        if let Some(reason) = config.contradiction() {
            let file = file.to_owned();
            return Err(ConfigError::Contradictory { file, reason });
        }
        config.resolve_paths(file.parent().unwrap_or_else(|| Path::new("")));
        Ok(config)
    }

    fn contradiction(&self) -> Option<&'static str> {
        let raft = &self.raft;
        let limits = &self.limits;
        if tlog::KeyName::parse(&self.id).is_err() || self.id.contains('/') {
            return Some("`id` is the node's id in the manifest, such as `n1`");
        }
        if raft.heartbeat_ms == 0 || raft.election_min_ms < raft.heartbeat_ms.saturating_mul(2) {
            return Some("`raft.election_min_ms` must be at least twice `raft.heartbeat_ms`");
        }
        if raft.election_max_ms <= raft.election_min_ms {
            return Some("`raft.election_max_ms` must be above `raft.election_min_ms`");
        }
        if raft.keep_entries == 0 {
            return Some("`raft.keep_entries` must be at least 1");
        }
        let limits = [
            limits.submissions_in_flight,
            limits.strangers_in_flight,
            limits.reads_in_flight,
            limits.watchers,
            limits.connections,
        ];
        if limits.contains(&0) {
            return Some("a limit of zero in `[limits]` would refuse everything");
        }
        if self.operations.token_file.is_some() && !self.operations.tls {
            return Some(
                "`operations.token_file` needs `operations.tls = true`, or the token could be read on the way",
            );
        }
        if telemetry::logging::check_filter(&self.log.level).is_err() {
            return Some("`log.level` is a level such as `info`, or `target=level` directives");
        }
        None
    }

    fn resolve_paths(&mut self, folder: &Path) {
        self.nodes_file = folder.join("nodes.txt");
        let paths = [
            &mut self.data_dir,
            &mut self.keys.log,
            &mut self.keys.cosigner,
            &mut self.api.certificate,
            &mut self.api.key,
            &mut self.peers.certificate,
            &mut self.peers.key,
            &mut self.peers.ca,
        ];
        let ca_files = self.witnesses.iter_mut().filter_map(|it| it.ca.as_mut());
        let optional = self.keys.passphrase_file.iter_mut().chain(ca_files);
        let optional = optional
            .chain(self.log.trace.iter_mut())
            .chain(self.operations.token_file.iter_mut());
        for path in paths.into_iter().chain(optional) {
            *path = folder.join(&path);
        }
    }
}

impl TryFrom<String> for Fingerprint {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let hash = tlog::b64::decode_hash(&text).map(Self);
        hash.ok_or("a fingerprint is 32 bytes in base64, 44 characters")
    }
}

impl Default for Log {
    fn default() -> Self {
        Self {
            format: LogFormat::Auto,
            level: "info".to_owned(),
            trace: None,
            collector: None,
        }
    }
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            submissions_in_flight: 1024,
            strangers_in_flight: 64,
            reads_in_flight: 128,
            watchers: 2_048,
            connections: 4_096,
            apply_backlog_entries: 5_000,
            free_bytes_floor: 64 * 1024 * 1024,
            free_bytes_for_reports: 1024 * 1024 * 1024,
        }
    }
}

impl Default for Upgrade {
    fn default() -> Self {
        Self {
            way_back_seconds: 600,
        }
    }
}

impl Default for Raft {
    /// A leader that dies is replaced within about a third of a second. A scheduling delay of 100 ms on a busy machine
    /// with two cores does not cause an election.
    fn default() -> Self {
        Self {
            heartbeat_ms: 40,
            election_min_ms: 120,
            election_max_ms: 160,
            keep_entries: 20_000,
        }
    }
}

/// The line in which a byte range begins, counted from 1.
fn line_of(text: &str, span: Option<std::ops::Range<usize>>) -> usize {
    let before = span.and_then(|span| text.get(..span.start)).unwrap_or("");
    before.matches('\n').count().saturating_add(1)
}

/// A wrong path may name a file of gigabytes, and a configuration has a few kilobytes.
fn read_text(file: &Path) -> io::Result<String> {
    if file.metadata()?.len() > 1 << 20 {
        return Err(io::Error::other("it is larger than 1 MiB"));
    }
    text::decode(&std::fs::read(file)?).map_err(io::Error::other)
}

#[cfg(test)]
mod tests;

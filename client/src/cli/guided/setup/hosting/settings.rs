//! How the machines are reached and watched. It is kept in `hosting.toml`, and may change after signing.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;
use cluster_client::random::{Random as _, SystemRandom};
use serde::{Deserialize, Serialize};

use crate::cli::administrator::node::install::{parse_host, parse_network};
use crate::cli::guided::folder::Folder;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, file_io};

pub(in crate::cli::guided::setup) const HOSTING_FILE: &str = "hosting.toml";

/// The copy of the Debian package in the election's folder.
pub(super) const PACKAGE: &str = "tally.deb";

/// Where the organiser's image has the package from which it was made.
const IMAGE_PACKAGE: &str = "/usr/share/tally/tally.deb";

/// The service that gets the alerts by default. It needs no account.
pub(super) const NTFY_URL: &str = "https://ntfy.sh/";

/// So many machines send alerts, so that the death of one of them is reported too.
const WATCHER_COUNT: usize = 2;

#[derive(Debug, Args)]
pub(in crate::cli::guided::setup) struct HostingOptions {
    /// Install the machines through `ssh`, as this user. She must be allowed to run `sudo` without a password.
    #[arg(long, value_name = "USER", value_parser = parse_user)]
    pub(super) ssh_user: Option<String>,
    /// The Debian package to install, also for an upgrade [default: the newest `tally_*.deb` in the current folder].
    #[arg(long, value_name = "FILE")]
    pub(super) package: Option<PathBuf>,
    /// The webhook that gets the alerts [default: a new, secret topic at ntfy.sh].
    #[arg(long, value_name = "URL", value_parser = parse_webhook)]
    alerts: Option<String>,
    /// The code of a test alert, as the person on call has read it. Repeat it for each machine that sends alerts.
    #[arg(long = "alert-code", value_name = "CODE")]
    pub(super) alert_codes: Vec<u32>,
    /// A network of headquarters, such as 192.0.2.0/24. Repeat it for each [default: /desk opens from everywhere].
    #[arg(long = "desk-network", value_name = "NETWORK", value_parser = parse_network)]
    desk_networks: Vec<String>,
    /// A machine without a node that runs the canary, backups and alerts.
    #[arg(long, value_name = "HOST", value_parser = parse_host)]
    monitor: Option<String>,
    /// Make the keys of a new node on this machine, if a node is lost and there is no spare.
    #[arg(long, value_name = "HOST", value_parser = parse_host, conflicts_with = "recover")]
    pub(super) new_node: Option<String>,
    /// If most nodes are lost: make new nodes for the same host names, which go on from this unpacked backup.
    #[arg(long, value_name = "DIR")]
    pub(super) recover: Option<PathBuf>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::cli::guided::setup) struct HostingSettings {
    pub(super) ssh_user: String,
    pub(super) alerts: String,
    /// All codes that were typed, so that a mistyped one does not replace a good one.
    pub(super) alert_codes: BTreeSet<u32>,
    /// The terms are those of Let's Encrypt.
    pub(super) accepts_terms: bool,
    pub(super) desk_networks: Vec<String>,
    /// The host of a watcher that runs no node.
    pub(super) monitor: Option<String>,
    /// The slowest round trip before the first node was installed. It decides the timeouts of all nodes.
    pub(super) round_trip_ms: u64,
    /// The ids of the nodes that vote.
    pub(super) nodes: Vec<String>,
    /// The ids of the nodes that were installed once. Such a node must not begin again with an empty disk.
    pub(super) installed: Vec<String>,
    /// The hosts that save backups and send alerts. The first also runs the canary.
    pub(super) watchers: Vec<String>,
    /// Each host that setup has changed, with the addresses from which it calls the others.
    #[serde(default)]
    pub(super) machines: BTreeMap<String, BTreeSet<IpAddr>>,
}

impl HostingSettings {
    pub(super) fn new(ssh_user: String, nodes: Vec<String>) -> Self {
        let mut topic = tlog::sha256(&SystemRandom.seed()).to_hex();
        topic.truncate(16);
        Self {
            ssh_user,
            alerts: format!("{NTFY_URL}tally-{topic}"),
            nodes,
            ..Self::default()
        }
    }

    /// Replaces earlier answers by the options of this run.
    pub(super) fn update(&mut self, options: &HostingOptions) -> CliResult<()> {
        if !options.desk_networks.is_empty() && options.desk_networks != self.desk_networks {
            if !self.installed.is_empty() {
                let what = "the nodes have their networks already; nothing was changed";
                return Err(CliError::usage(what).advise(
                    "change `desks.networks` in each node's node.toml, and restart the nodes",
                ));
            }
            self.desk_networks.clone_from(&options.desk_networks);
        }
        if let Some(alerts) = options.alerts.clone().filter(|it| *it != self.alerts) {
            self.alerts = alerts;
            self.alert_codes = BTreeSet::new();
        }
        if let Some(user) = &options.ssh_user {
            self.ssh_user.clone_from(user);
        }
        self.monitor = options.monitor.clone().or_else(|| self.monitor.take());
        self.alert_codes.extend(&options.alert_codes);
        Ok(())
    }

    /// Keeps the watchers that remain, because they remember the log. The last nodes fill the gaps.
    pub(super) fn choose_watchers(&mut self, node_hosts: &[&str]) {
        if let Some(monitor) = self.monitor.clone()
            && !self.watchers.contains(&monitor)
        {
            self.watchers
                .splice(..self.watchers.len().min(1), [monitor]);
        }
        let monitor = self.monitor.as_ref();
        self.watchers
            .retain(|it| node_hosts.contains(&it.as_str()) || monitor == Some(it));
        for host in node_hosts.iter().rev() {
            if self.watchers.len() < WATCHER_COUNT && !self.watchers.iter().any(|it| it == host) {
                self.watchers.push((*host).to_owned());
            }
        }
    }
}

pub(super) struct Package {
    pub(super) version: String,
    pub(super) architecture: String,
    pub(super) depends: String,
}

impl Package {
    /// Copies a given or found package into the election's folder, and describes the one that is there.
    pub(super) fn copy_into(
        file_option: Option<&Path>,
        folder: &Folder,
        output: Output,
    ) -> CliResult<Self> {
        let names = Folder::at(".").list("").into_iter();
        let local_packages = names.filter(|it| {
            it.starts_with("tally_") && Path::new(it).extension() == Some("deb".as_ref())
        });
        let local_packages =
            local_packages.filter(|_| file_option.is_none() && !folder.has(PACKAGE));
        let local_package = local_packages.reduce(|newest, it| {
            if Self::is_older(&it, &newest) {
                newest
            } else {
                it
            }
        });
        let in_image =
            Some(IMAGE_PACKAGE).filter(|it| Path::new(it).is_file() && !folder.has(PACKAGE));
        match file_option.or_else(|| local_package.as_deref().or(in_image).map(Path::new)) {
            Some(file) => {
                let package = Self::read(file)?;
                output.say(&format!(
                    "the machines get Tally {}, from `{}`",
                    package.version,
                    file.display()
                ));
                folder
                    .write(PACKAGE, file_io::read(file)?)
                    .map(|()| package)
            }
            None if folder.has(PACKAGE) => Self::read(&folder.path(PACKAGE)),
            None => Err(CliError::usage("Tally's Debian package is missing")
                .advise("put it into the current folder, or give --package FILE")),
        }
    }

    /// By Debian's order of versions. A file that is no package is older than all.
    fn is_older(file: &str, other: &str) -> bool {
        let [one, other] =
            [file, other].map(|it| Self::read(it.as_ref()).map_or_default(|it| it.version));
        let comparison = Command::new("dpkg")
            .args(["--compare-versions", "--", &one, "lt", &other])
            .status();
        comparison.is_ok_and(|it| it.success())
    }

    fn read(file: &Path) -> CliResult<Self> {
        let message = format!("`{}` is not Tally's Debian package", file.display());
        let fields = "--showformat=${Package} ${Version} ${Architecture} ${Depends}";
        let result = Command::new("dpkg-deb")
            .args([fields, "--show", "--"])
            .arg(file)
            .output();
        let what = "cannot run `dpkg-deb`, which every Debian computer has";
        let result = result.or_fail(Exit::Failed, what)?;
        let stdout = String::from_utf8_lossy(&result.stdout);
        match stdout.splitn(4, ' ').collect::<Vec<_>>()[..] {
            ["tally", version, architecture, depends] => Ok(Self {
                version: version.to_owned(),
                architecture: architecture.to_owned(),
                depends: depends.to_owned(),
            }),
            _ => {
                Err(CliError::usage(message)
                    .why_each(String::from_utf8_lossy(&result.stderr).lines()))
            }
        }
    }
}

pub(super) fn parse_user(text: &str) -> Result<String, String> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    let is_name = !text.is_empty() && !text.starts_with('-') && text.chars().all(is_plain);
    is_name
        .then(|| text.to_owned())
        .ok_or_else(|| "write only the user's name, such as admin".to_owned())
}

fn parse_webhook(text: &str) -> Result<String, String> {
    let address = reqwest::Url::parse(text)
        .ok()
        .filter(|it| matches!(it.scheme(), "http" | "https"));
    address
        .map(String::from)
        .ok_or_else(|| "write an address such as https://ntfy.sh/TOPIC".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn choose_watchers_keeps_those_that_remain() {
        let mut hosting = HostingSettings::default();
        for (monitor, hosts, expected) in [
            (None, ["n1", "n2", "n3"], ["n3", "n2"]),
            (None, ["n2", "n3", "n4"], ["n3", "n2"]),
            (None, ["n2", "n4", "n5"], ["n2", "n5"]),
            (Some("own"), ["n2", "n4", "n5"], ["own", "n5"]),
        ] {
            hosting.monitor = monitor.map(str::to_owned);
            hosting.choose_watchers(&hosts);
            assert_eq!(hosting.watchers, expected);
        }
    }
}

//! How the machines are reached and watched. It is kept in `hosting.toml`, and may change after signing.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::{CliError, CliResult, Exit, Narrator, OrFail, file_io};
use serde::{Deserialize, Serialize};

use crate::folder::Folder;

pub const HOSTING_FILE: &str = "hosting.toml";

pub(super) const PACKAGE_FILE: &str = "tally.deb";

/// Where the organiser's image has the package from which it was made.
const IMAGE_PACKAGE: &str = "/usr/share/tally/tally.deb";

/// The service that gets the alerts by default. It needs no account.
pub const NTFY_URL: &str = "https://ntfy.sh/";

/// So many machines send alerts, so that the death of one of them is reported too.
const WATCHER_COUNT: usize = 2;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HostingSettings {
    pub ssh_user: String,
    pub alerts: String,
    /// All codes that were typed, so that a mistyped one does not replace a good one.
    pub alert_codes: BTreeSet<u32>,
    /// The terms are those of Let's Encrypt.
    pub accepts_terms: bool,
    pub desk_networks: Vec<String>,
    /// The host of a watcher that runs no node.
    pub monitor: Option<String>,
    /// The slowest round trip before the first node was installed. It decides the timeouts of all nodes.
    pub(super) round_trip_ms: u64,
    /// The ids of the nodes that vote.
    pub(super) nodes: Vec<String>,
    /// The ids of the nodes that were installed once. Such a node must not begin again with an empty disk.
    pub installed: BTreeSet<String>,
    /// The hosts that save backups and send alerts. The first also runs the canary.
    pub watchers: Vec<String>,
    /// Each host that setup has changed, with the addresses from which it calls the others.
    #[serde(default)]
    pub(super) machines: BTreeMap<String, BTreeSet<IpAddr>>,
}

impl HostingSettings {
    pub fn new(ssh_user: String, nodes: Vec<String>) -> Self {
        let mut topic = tlog::sha256(&SystemRandom.seed()).to_hex();
        topic.truncate(16);
        Self {
            ssh_user,
            alerts: format!("{NTFY_URL}tally-{topic}"),
            nodes,
            ..Self::default()
        }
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

#[derive(Debug)]
pub struct Package {
    pub(super) version: String,
    pub(super) architecture: String,
    pub(super) depends: String,
}

impl Package {
    /// Copies a given or found package into the election's folder, and describes the one that is there.
    pub fn copy_into(
        file_option: Option<&Path>,
        folder: &Folder,
        narrator: impl Narrator,
    ) -> CliResult<Self> {
        let file = match file_option {
            Some(file) => file.to_owned(),
            None if folder.has(PACKAGE_FILE) => return Self::read(&folder.path(PACKAGE_FILE)),
            None => Self::find().ok_or_else(|| {
                CliError::usage("Tally's Debian package is missing")
                    .advise("put it into the current folder, or give --package FILE")
            })?,
        };
        let package = Self::read(&file)?;
        let version = &package.version;
        let from = file.display();
        narrator.say(&format!("the machines get Tally {version}, from `{from}`"));
        folder.write(PACKAGE_FILE, file_io::read(&file)?)?;
        Ok(package)
    }

    /// The newest package in the current folder, or else that of the image.
    fn find() -> Option<PathBuf> {
        let mut files = Folder::at(".").names_in("");
        files.retain(|it| {
            it.starts_with("tally_") && Path::new(it).extension() == Some("deb".as_ref())
        });
        let newer = |old: String, it: String| if Self::is_older(&it, &old) { old } else { it };
        let newest = files.into_iter().reduce(newer).map(PathBuf::from);
        newest.or_else(|| Some(PathBuf::from(IMAGE_PACKAGE)).filter(|it| it.is_file()))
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
        let fields: Vec<&str> = stdout.splitn(4, ' ').collect();
        let ["tally", version, architecture, depends] = fields[..] else {
            let stderr = String::from_utf8_lossy(&result.stderr);
            return Err(CliError::usage(message).why_each(stderr.lines()));
        };
        Ok(Self {
            version: version.to_owned(),
            architecture: architecture.to_owned(),
            depends: depends.to_owned(),
        })
    }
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

//! What a machine says about itself, and whether it can run Tally.

use std::net::{IpAddr, Ipv6Addr};

use receipt::Fingerprint;
use serde::Deserialize;

use super::settings::Package;

const OLDEST_DEBIAN: u32 = 12;

/// A node signs nothing while its clock is a minute ahead. A synchronised clock is far closer than this.
const MAX_SKEW_SECONDS: u64 = 10;

/// A machine with less is refused. One that is sold with 2 GiB of memory has less than 2 GiB.
const MIN_CORES: u64 = 2;
const MIN_MEMORY_MIB: u64 = 1_700;
const MIN_FREE_MIB: u64 = 5_000;

/// The lines that `inspect.sh` prints.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct MachineFacts {
    system: String,
    /// Empty for Debian's next release.
    release: String,
    processor: String,
    cores: u64,
    memory_mib: u64,
    free_mib: u64,
    /// The version of the installed package; empty without one.
    pub(super) version: String,
    /// Whether setup has prepared this machine before, and so installed its firewall.
    pub(super) has_firewall: bool,
    pub(super) has_ufw: bool,
    pub(super) busy_ports: Vec<u16>,
    /// What apt says about each dependency of the package that it cannot install.
    pub(super) unmet_dependencies: Vec<String>,
    pub(super) security_updates: Vec<String>,
    /// The addresses from which it calls the other machines. They need not be those of its name.
    pub(super) sources: Vec<IpAddr>,
    /// The words of `/etc/tally/election`: a fingerprint, and perhaps `drill`. Release 1.2 wrote no such file.
    election: Vec<String>,
    time: u64,
    pub(super) ipv6_addresses: Vec<Ipv6Addr>,
    pub(super) installed_nodes: Vec<String>,
    enabled_nodes: Vec<String>,
    fingerprints: Vec<String>,
}

impl MachineFacts {
    /// `own_time` is this computer's time when the facts came, in Unix seconds.
    pub(super) fn faults(
        &self,
        package: &Package,
        genesis: &tlog::Hash,
        node: Option<&str>,
        own_time: u64,
    ) -> Vec<String> {
        let system = &self.system;
        let release = &self.release;
        let mut faults = Vec::new();
        if system != "debian" || release.parse().is_ok_and(|it: u32| it < OLDEST_DEBIAN) {
            faults.push(format!(
                "it runs {system} {release}; install Debian {OLDEST_DEBIAN} or newer"
            ));
        }
        if self.processor != package.architecture {
            faults.push(format!(
                "its processor is {}; rent a machine with {}",
                self.processor, package.architecture
            ));
        }
        let is_small = self.cores < MIN_CORES
            || self.memory_mib < MIN_MEMORY_MIB
            || self.free_mib < MIN_FREE_MIB;
        if !self.has_firewall && is_small {
            faults.push(format!(
                "it has only {}, {} MiB of memory and {} GiB free on its disk; rent 4 cores, 4 GiB and a disk of 20 GiB",
                caucus::count_with_noun(self.cores, "core"),
                self.memory_mib,
                self.free_mib / 1024
            ));
        }
        let skew = self.time.abs_diff(own_time);
        if skew > MAX_SKEW_SECONDS {
            faults.push(format!("its clock differs by {skew} s from this computer's; install `chrony` on the one that is wrong"));
        }
        for port in &self.busy_ports {
            faults.push(format!(
                "another program uses port {port}; `sudo ss -ltnp` there names it; remove it"
            ));
        }
        if !self.unmet_dependencies.is_empty() {
            faults.push(format!(
                "apt cannot install what the package needs ({}); use the Debian release on which the package was built",
                self.unmet_dependencies.join("; ")
            ));
        }
        if !self.has_other_election(genesis) {
            let nodes = self.enabled_nodes.iter();
            faults.extend(nodes.filter(|id| Some(id.as_str()) != node).map(|id| {
                format!("it still runs the node {id}; if that is replaced, run `sudo systemctl disable --now tally-node@{id}` there")
            }));
        } else if !self.election.iter().any(|it| it == "drill") {
            let fault = "it serves another election; when that is over, follow \"Remove everything\" in operations.md from that election's folder";
            faults.push(fault.to_owned());
        }
        faults
    }

    pub(super) fn has_other_election(&self, genesis: &tlog::Hash) -> bool {
        let mut fingerprints = self.fingerprints.iter().chain(self.election.first());
        fingerprints.any(|it| !Fingerprint::parse(it).is_ok_and(|it| it.matches(genesis)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    type Change = fn(&mut MachineFacts);

    #[test]
    fn faults_names_each_fault_of_a_machine() {
        let package = Package {
            version: "1".to_owned(),
            architecture: "amd64".to_owned(),
            depends: String::new(),
        };
        let genesis = tlog::sha256(b"ours");
        let faults_of = |facts: &MachineFacts| facts.faults(&package, &genesis, Some("n5"), 1_000);
        let good_facts = || MachineFacts {
            system: "debian".to_owned(),
            release: "13".to_owned(),
            processor: "amd64".to_owned(),
            cores: 2,
            memory_mib: 1_900,
            free_mib: 8_000,
            time: 1_003,
            fingerprints: vec![tlog::b64::encode_hash(&genesis)],
            enabled_nodes: vec!["n5".to_owned()],
            ..MachineFacts::default()
        };
        assert_eq!(faults_of(&good_facts()), [""; 0]);
        let mut drill = good_facts();
        drill.election = vec!["other".to_owned(), "drill".to_owned()];
        drill.enabled_nodes.push("n1".to_owned());
        assert_eq!(faults_of(&drill), [""; 0]);
        let changes: [(Change, &str); 9] = [
            (|it| it.release = "11".to_owned(), "runs debian 11"),
            (|it| it.processor = "arm64".to_owned(), "is arm64"),
            (|it| it.memory_mib = 900, "900 MiB"),
            (|it| it.time = 900, "by 100 s"),
            (|it| it.busy_ports.push(80), "uses port 80"),
            (
                |it| it.fingerprints.push("other".to_owned()),
                "another election",
            ),
            (
                |it| it.election.push("other".to_owned()),
                "another election",
            ),
            (
                |it| it.unmet_dependencies.push("libc6 (>= 9)".to_owned()),
                "(libc6 (>= 9))",
            ),
            (|it| it.enabled_nodes.push("n1".to_owned()), "tally-node@n1"),
        ];
        for (change, fault) in changes {
            let mut facts = good_facts();
            change(&mut facts);
            let faults = faults_of(&facts);
            assert!(
                matches!(&faults[..], [only] if only.contains(fault)),
                "{faults:?}"
            );
        }
    }
}

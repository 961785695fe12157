//! The machines' folders, with their keys and certificates. They are made on the organiser's computer.

use std::net::IpAddr;

use admin::certificate::{CertificateAndKey, CertificateAuthority, NodeName};
use caucus::ElectionId;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::{CliResult, Exit, OrFail};
use files::keyfile::{self, Passphrase, SecretKey};
use receipt::Fingerprint;
use serde::{Deserialize, Serialize};
use tlog::{CosignerKey, Origin, VerifierKey};

use crate::folder::Folder;
use crate::node::per_node_file_names;
use crate::secrets;

/// Names the machines' folder, the step that makes it, and the owner of their passphrase.
pub const MACHINES: &str = "machines";

pub const MARKER_FILE: &str = "machine.toml";

const BAD_NAME: &str = "the nodes' keys cannot be named";

/// An election's folder, and the answers that its machines depend on.
#[derive(Debug)]
pub struct Deployment {
    pub folder: Folder,
    pub election: String,
    pub origin: String,
    pub time_zone: String,
    pub is_drill: bool,
    /// The one or two addresses on the cards.
    pub page_addresses: Vec<String>,
    pub readers_address: Option<String>,
    /// The hosts of the first nodes.
    pub hosts: Vec<String>,
    pub spare_host: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct MachineMarker {
    pub id: String,
    pub host: String,
    pub is_spare: bool,
    pub time_zone: String,
    pub fingerprint: String,
    /// The addresses on the cards. Earlier releases wrote none.
    #[serde(default)]
    pub pages: Vec<String>,
    pub readers: Option<String>,
}

/// A node or the spare.
#[derive(Debug)]
pub struct Machine {
    ordinal: u64,
    pub id: String,
    pub host: String,
    pub is_spare: bool,
}

impl Machine {
    pub(crate) fn new_node(ordinal: u64, host: &str) -> Self {
        Self {
            ordinal,
            id: format!("n{ordinal}"),
            host: host.to_owned(),
            is_spare: false,
        }
    }
}

/// The key that all nodes of a log share.
pub(crate) struct LogKey {
    /// The text of its encrypted file.
    pub(crate) sealed: String,
    pub(crate) public: VerifierKey,
}

impl LogKey {
    pub(crate) fn new(origin: &Origin, passphrase: &Passphrase) -> CliResult<Self> {
        let key = SecretKey::Signer(crate::make_log_key(origin, &mut SystemRandom));
        Ok(Self {
            sealed: secrets::seal(&key, passphrase)?,
            public: key.verifier().clone(),
        })
    }
}

impl Deployment {
    /// The first nodes, then the spare.
    pub fn machines(&self) -> impl Iterator<Item = Machine> {
        (1..)
            .zip(self.hosts.iter().chain(&self.spare_host))
            .map(|(ordinal, host)| Machine {
                is_spare: self.spare_host.as_ref() == Some(host),
                ..Machine::new_node(ordinal, host)
            })
    }

    pub fn machine_folder(&self, id: &str) -> Folder {
        Folder::at(self.folder.path(MACHINES).join(id))
    }

    /// The host of the machine with this id; `None` if its folder is unfinished.
    pub(crate) fn read_host(&self, id: &str) -> CliResult<Option<String>> {
        let dir = self.machine_folder(id);
        let read = || dir.read_toml::<MachineMarker>(MARKER_FILE);
        let marker = dir.has(MARKER_FILE).then(read);
        Ok(marker.transpose()?.map(|it| it.host))
    }

    pub(crate) fn page_hosts(&self) -> Vec<String> {
        let addresses = self.page_addresses.iter();
        addresses.filter_map(|it| host_of(it)).collect()
    }

    /// Why these machines cannot be installed through `ssh`.
    pub fn address_fault(&self) -> Option<String> {
        let machines = self.machines().map(|it| it.host);
        let readers = self.readers_address.as_deref().and_then(host_of);
        let mut hosts = machines.chain(self.page_hosts()).chain(readers);
        let address = hosts.find(|it| it.parse::<IpAddr>().is_ok());
        address
            .map(|it| format!("{it} is an address, and only a name gets a certificate"))
            .or_else(|| self.port_fault())
    }

    pub(crate) fn port_fault(&self) -> Option<String> {
        let has_port =
            |address: &&String| reqwest::Url::parse(address).is_ok_and(|it| it.port().is_some());
        let mut addresses = self.page_addresses.iter().chain(&self.readers_address);
        let address = addresses.find(has_port)?;
        Some(format!("{address} has a port, and setup opens only 443"))
    }

    /// Writes the private authority, `machines.txt`, and the encrypted keys and the certificates of each machine.
    pub fn write_machines(&self, passphrase: &Passphrase) -> CliResult<()> {
        self.folder.remove(MACHINES)?;
        let origin = Origin::parse_election(&self.origin).or_fail(Exit::Usage, BAD_NAME)?;
        let ca = CertificateAuthority::new(&self.election_id()?, SystemClock::start().unix())?;
        write_pair(&self.folder, "ca/ca", ca.certificate_and_key(), passphrase)?;
        let log_key = LogKey::new(&origin, passphrase)?;
        let mut lines = String::new();
        for machine in self.machines() {
            self.write_machine(&machine, &log_key, &ca, passphrase)?;
            lines += &self.manifest_line(&machine)?;
        }
        self.folder.write("machines.txt", lines)
    }

    pub(crate) fn write_machine(
        &self,
        machine: &Machine,
        log_key: &LogKey,
        ca: &CertificateAuthority,
        passphrase: &Passphrase,
    ) -> CliResult<()> {
        let dir = self.machine_folder(&machine.id);
        self.write_certificates(machine, ca, passphrase)?;
        let name = Origin::parse(log_key.public.name().as_str())
            .or_fail(Exit::Usage, BAD_NAME)?
            .cosigner_name(&machine.id)
            .or_fail(Exit::Usage, BAD_NAME)?;
        let cosigner = SecretKey::Cosigner(CosignerKey::from_seed(name, SystemRandom.seed()));
        dir.write("log.key", &log_key.sealed)?;
        dir.write("cosigner.key", secrets::seal(&cosigner, passphrase)?)
    }

    pub(crate) fn manifest_line(&self, machine: &Machine) -> CliResult<String> {
        let Machine { ordinal, id, .. } = machine;
        let dir = self.machine_folder(id);
        let keyword = if machine.is_spare { "spare" } else { "node" };
        let log = public_key(&dir, "log.key")?;
        let cosigner = public_key(&dir, "cosigner.key")?;
        Ok(format!("{keyword} {ordinal} {id} {log} {cosigner}\n"))
    }

    fn write_certificates(
        &self,
        machine: &Machine,
        ca: &CertificateAuthority,
        passphrase: &Passphrase,
    ) -> CliResult<()> {
        let Machine { ordinal, id, .. } = machine;
        let dir = self.machine_folder(&machine.id);
        let node = NodeName {
            election: &self.election_id()?,
            id,
            ordinal: *ordinal,
        };
        // Every node has both names, so that it answers pages from either, and can take over either.
        let hosts = [self.page_hosts(), vec![machine.host.clone()]].concat();
        let now = SystemClock::start().unix();
        write_pair(&dir, "api", &ca.issue_api(&node, &hosts, now)?, passphrase)?;
        write_pair(&dir, "peer", &ca.issue_peer(&node, now)?, passphrase)?;
        dir.write("ca.crt", &ca.certificate_and_key().certificate)
    }

    /// Gives a machine whose host name was corrected new certificates.
    pub fn rename_machine(
        &self,
        machine: &Machine,
        ca: &CertificateAuthority,
        passphrase: &Passphrase,
    ) -> CliResult<()> {
        self.write_certificates(machine, ca, passphrase)?;
        let dir = self.machine_folder(&machine.id);
        if !dir.has(MARKER_FILE) {
            return Ok(());
        }
        let mut marker: MachineMarker = dir.read_toml(MARKER_FILE)?;
        marker.host.clone_from(&machine.host);
        dir.write_toml(MARKER_FILE, &marker)
    }

    fn election_id(&self) -> CliResult<ElectionId> {
        ElectionId::parse(&self.election).or_fail(Exit::Usage, "the election's name cannot be used")
    }

    /// Adds the signed election to each machine's folder, once.
    pub fn pack_machines(&self, fingerprint: Fingerprint) -> CliResult<()> {
        self.folder.run_if_changed("pack", "", || {
            self.machines()
                .try_for_each(|it| self.pack_machine(&it, fingerprint))
        })
    }

    pub(crate) fn pack_machine(
        &self,
        machine: &Machine,
        fingerprint: Fingerprint,
    ) -> CliResult<()> {
        let dir = self.machine_folder(&machine.id);
        self.folder.copy("bundle", &dir)?;
        let marker = MachineMarker {
            id: machine.id.clone(),
            host: machine.host.clone(),
            is_spare: machine.is_spare,
            time_zone: self.time_zone.clone(),
            fingerprint: fingerprint.to_string(),
            pages: self.page_addresses.clone(),
            readers: self.readers_address.clone(),
        };
        dir.write_toml(MARKER_FILE, &marker)
    }
}

pub fn host_of(pages: &str) -> Option<String> {
    let address = reqwest::Url::parse(pages).ok()?;
    Some(address.host_str()?.trim_matches(['[', ']']).to_owned())
}

/// The public half of a key in a machine's folder.
pub fn public_key(dir: &Folder, name: &str) -> CliResult<VerifierKey> {
    let file = secrets::read_without_warning(&dir.path(name))?;
    Ok(file.verifier().clone())
}

fn write_pair(
    folder: &Folder,
    name: &str,
    pair: &CertificateAndKey,
    passphrase: &Passphrase,
) -> CliResult<()> {
    folder.write(&format!("{name}.crt"), &pair.certificate)?;
    let sealed = secrets::seal_pem(&pair.key, passphrase)?;
    folder.write(&format!("{name}.key"), sealed)
}

/// A machine's files as it gets them, with a new passphrase that opens only these. So its disk opens nothing in a copy
/// of the election's folder.
pub fn files_with_own_passphrase(
    dir: &Folder,
    machines_passphrase: &str,
) -> CliResult<Vec<(String, String)>> {
    let text = tlog::Hash::from_bytes(SystemRandom.seed()).to_hex() + "\n";
    let old = parse_passphrase(machines_passphrase)?;
    let new = parse_passphrase(&text)?;
    let mut files = vec![("passphrase".to_owned(), text)];
    for name in per_node_file_names() {
        let path = dir.path(name);
        let mut text = dir.read(name)?;
        if keyfile::is_sealed_pem(&text) {
            let pem = secrets::open_pem(&path, &text, machines_passphrase)?;
            text = secrets::seal_pem(&pem, &new)?;
        } else if let Ok(file) = keyfile::KeyFile::parse(&text) {
            let key = file.open(Some(&old));
            let key = key.map_err(|error| secrets::key_file_error(&path, &error))?;
            text = secrets::seal(&key, &new)?;
        }
        files.push((name.to_owned(), text));
    }
    Ok(files)
}

pub fn parse_passphrase(text: &str) -> CliResult<Passphrase> {
    Passphrase::parse(text).or_fail(Exit::Usage, "the machines' passphrase cannot be used")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_own_passphrase_opens_only_the_files_that_it_returns() {
        let temporary = tempfile::tempdir().unwrap();
        let shared_passphrase = "the words of the machines\n";
        let dir = Folder::at(temporary.path());
        let passphrase = parse_passphrase(shared_passphrase).unwrap();
        let key = LogKey::new(&Origin::parse_election("tally/poll").unwrap(), &passphrase).unwrap();
        let ca = CertificateAuthority::new(
            &ElectionId::parse("poll").unwrap(),
            SystemClock::start().unix(),
        )
        .unwrap();
        for name in ["log.key", "cosigner.key"] {
            dir.write(name, &key.sealed).unwrap();
        }
        for name in ["api", "peer"] {
            write_pair(&dir, name, ca.certificate_and_key(), &passphrase).unwrap();
        }
        let [one, other] = [0, 1].map(|_| {
            std::collections::BTreeMap::from_iter(
                files_with_own_passphrase(&dir, shared_passphrase).unwrap(),
            )
        });
        let own_passphrase = parse_passphrase(&one["passphrase"]).unwrap();
        let can_decrypt = |text: &str| {
            keyfile::KeyFile::parse(text)
                .unwrap()
                .open(Some(&own_passphrase))
                .is_ok()
        };
        assert_eq!(
            [&one["log.key"], &other["log.key"], &key.sealed].map(|it| can_decrypt(it)),
            [true, false, false]
        );
        let pem = keyfile::open_pem("api.key", &one["api.key"], &own_passphrase).unwrap();
        assert_eq!(pem, ca.certificate_and_key().key);
    }
}

//! The machines' folders: they are made on this computer, and each is installed on its machine.

use std::path::Path;
use std::process::Command;

use admin::certificate::{CertificateAndKey, CertificateAuthority, NodeName};
use caucus::ElectionId;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::shell;
use files::keyfile;
use files::keyfile::{Passphrase, SecretKey};
use receipt::Fingerprint;
use serde::{Deserialize, Serialize};
use tlog::{CosignerKey, Origin, VerifierKey};

use super::answers::{ANSWERS_FILE, Answers, MACHINES};
use super::next_step::{NextStep, SETUP_COMPUTER, Stage};
use super::{Setup, SetupRun};
use crate::cli::administrator::etc_folder::EtcFolder;
use crate::cli::administrator::node::install::bracket_ipv6;
use crate::cli::administrator::node::per_node_file_names;
use crate::cli::auditor::log::source::temporary_folder;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::step::Step;
use crate::cli::shared::{
    CliError, CliResult, Exit, OrFail, Output, file_io, hex, page_files, secrets, warn,
};

/// The file that marks a machine's folder.
pub(super) const MARKER_FILE: &str = "machine.toml";

/// The port for clients that `tally node install` chooses.
const API_PORT: u16 = 7100;

const BAD_NAME: &str = "the nodes' keys cannot be named";

#[derive(Debug, Serialize, Deserialize)]
struct MachineMarker {
    id: String,
    host: String,
    is_spare: bool,
    time_zone: String,
    fingerprint: String,
    /// The addresses on the cards. Earlier releases wrote none.
    #[serde(default)]
    pages: Vec<String>,
    readers: Option<String>,
}

/// A node or the spare.
pub(super) struct Machine<'a> {
    ordinal: u64,
    pub(super) id: String,
    pub(super) host: &'a str,
    is_spare: bool,
}

impl<'a> Machine<'a> {
    pub(super) fn new_node(ordinal: u64, host: &'a str) -> Self {
        Self {
            ordinal,
            id: format!("n{ordinal}"),
            host,
            is_spare: false,
        }
    }
}

/// The key that all nodes of a log share.
pub(super) struct LogKey {
    /// The text of its encrypted file.
    sealed: String,
    public: VerifierKey,
}

impl LogKey {
    pub(super) fn new(origin: &Origin, passphrase: &Passphrase) -> CliResult<Self> {
        let key = SecretKey::Signer(setup::make_log_key(origin, &mut SystemRandom));
        Ok(Self {
            sealed: secrets::seal(&key, passphrase)?,
            public: key.verifier().clone(),
        })
    }

    pub(super) fn read(file: &Path) -> CliResult<Self> {
        Ok(Self {
            sealed: secrets::read_text(file)?,
            public: secrets::read(file)?.verifier().clone(),
        })
    }
}

/// The host of the machine with this id; `None` if its folder is unfinished.
pub(super) fn read_host(election_dir: &Folder, id: &str) -> CliResult<Option<String>> {
    let file = format!("{MACHINES}/{id}/{MARKER_FILE}");
    let marker = election_dir
        .has(&file)
        .then(|| election_dir.read_toml::<MachineMarker>(&file));
    Ok(marker.transpose()?.map(|it| it.host))
}

/// Where clients reach the node on a machine that is installed by hand.
pub(super) fn api_address(host: &str) -> String {
    format!("{}:{API_PORT}", bracket_ipv6(host))
}

impl SetupRun<'_> {
    /// The nodes, then the spare.
    pub(super) fn machines(&self) -> impl Iterator<Item = Machine<'_>> {
        let machines = &self.answers.machines;
        let spare = &self.answers.spare;
        (1..)
            .zip(machines.iter().chain(spare))
            .map(|(ordinal, host)| Machine {
                is_spare: spare.as_ref() == Some(host),
                ..Machine::new_node(ordinal, host)
            })
    }

    /// Writes `machines.txt`, and the encrypted keys and the certificates of each machine.
    pub(super) fn make_machine_keys(&self) -> CliResult<()> {
        let answers = &self.answers;
        let second_page = answers.second_pages.as_deref().unwrap_or_default();
        let inputs = format!(
            "{} {}{second_page} {:?} {:?}",
            answers.origin, answers.pages, answers.machines, answers.spare
        );
        self.folder.run_if_changed(MACHINES, &inputs, || {
            Stage::MachineKeys.announce(self.output);
            self.output.say(
                "The administrator chooses a passphrase. It is needed again to install each machine.",
            );
            let passphrase = self.options.new_passphrase(self.output, MACHINES)?;
            self.folder.remove(MACHINES)?;
            self.write_machines(&passphrase)
        })
    }

    fn write_machines(&self, passphrase: &Passphrase) -> CliResult<()> {
        let origin = Origin::parse_election(&self.answers.origin).or_fail(Exit::Usage, BAD_NAME)?;
        let ca = CertificateAuthority::new(&self.election_id()?, SystemClock::start().unix())?;
        write_pair(&self.folder, "ca/ca", ca.pair(), passphrase)?;
        let log_key = LogKey::new(&origin, passphrase)?;
        let lines = self
            .machines()
            .map(|it| self.write_machine(&it, &log_key, &ca, passphrase));
        self.folder
            .write("machines.txt", lines.collect::<CliResult<String>>()?)
    }

    /// Writes a machine's encrypted keys and its certificates. Returns its line for the manifest.
    pub(super) fn write_machine(
        &self,
        machine: &Machine<'_>,
        log_key: &LogKey,
        ca: &CertificateAuthority,
        passphrase: &Passphrase,
    ) -> CliResult<String> {
        let Machine { ordinal, id, .. } = machine;
        let dir = self.folder_for(machine);
        self.write_certificates(machine, ca, passphrase)?;
        let origin =
            Origin::parse(log_key.public.name().as_str()).or_fail(Exit::Usage, BAD_NAME)?;
        let name = origin.cosigner_name(id).or_fail(Exit::Usage, BAD_NAME)?;
        let cosigner = SecretKey::Cosigner(CosignerKey::from_seed(name, SystemRandom.seed()));
        dir.write("log.key", &log_key.sealed)?;
        dir.write("cosigner.key", secrets::seal(&cosigner, passphrase)?)?;
        let keyword = if machine.is_spare { "spare" } else { "node" };
        let log = &log_key.public;
        let cosigner = cosigner.verifier();
        Ok(format!("{keyword} {ordinal} {id} {log} {cosigner}\n"))
    }

    fn write_certificates(
        &self,
        machine: &Machine<'_>,
        ca: &CertificateAuthority,
        passphrase: &Passphrase,
    ) -> CliResult<()> {
        let Machine { ordinal, id, .. } = machine;
        let dir = self.folder_for(machine);
        let node = NodeName {
            election: &self.election_id()?,
            id,
            ordinal: *ordinal,
        };
        // Every node has both names, so that it answers pages from either, and can take over either.
        let hosts = [self.answers.page_hosts(), vec![machine.host.to_owned()]].concat();
        let now = SystemClock::start().unix();
        write_pair(&dir, "api", &ca.issue_api(&node, &hosts, now)?, passphrase)?;
        write_pair(&dir, "peer", &ca.issue_peer(&node, now)?, passphrase)?;
        dir.write("ca.crt", &ca.pair().certificate)
    }

    /// Gives the machines whose host names were corrected after signing new certificates, and saves all names.
    pub(super) fn rename_machines(&self) -> CliResult<()> {
        let saved: Answers = self.folder.read_toml(ANSWERS_FILE)?;
        let machines = self
            .machines()
            .zip(saved.machines.iter().chain(&saved.spare));
        let renamed: Vec<_> = machines
            .filter(|(it, old_host)| it.host != *old_host)
            .collect();
        if renamed.is_empty() {
            return self.folder.write_toml(ANSWERS_FILE, &self.answers);
        }
        for (machine, old_host) in &renamed {
            if self.is_installed(&machine.id, machine.is_spare)? {
                let what = format!(
                    "{} is installed as {old_host}, so its name cannot change; nothing was changed",
                    machine.id
                );
                return Err(CliError::usage(what)
                    .advise("keep that name, and point it at the machine in the DNS"));
            }
        }
        let (passphrase, ca) = self.unlock_machines_ca()?;
        let passphrase = parse_passphrase(&passphrase)?;
        for (machine, old_host) in &renamed {
            self.write_certificates(machine, &ca, &passphrase)?;
            let dir = self.folder_for(machine);
            if dir.has(MARKER_FILE) {
                let mut marker: MachineMarker = dir.read_toml(MARKER_FILE)?;
                machine.host.clone_into(&mut marker.host);
                dir.write_toml(MARKER_FILE, &marker)?;
            }
            self.output.say(&format!(
                "{} is now {}, and no longer {old_host}; signatures and cards stay valid",
                machine.id, machine.host
            ));
        }
        self.folder.write_toml(ANSWERS_FILE, &self.answers)
    }

    fn election_id(&self) -> CliResult<ElectionId> {
        ElectionId::parse(&self.answers.election)
            .or_fail(Exit::Usage, "the election's name cannot be used")
    }

    /// Gets the machines' passphrase, and proves it by opening the private authority.
    pub(super) fn unlock_machines_ca(&self) -> CliResult<(String, CertificateAuthority)> {
        const MAX_TRIES: usize = 3;
        let passphrases = self
            .options
            .require_passphrase_source(self.output, MACHINES)?;
        let file = self.folder.path("ca/ca.key");
        let mut tries = 1;
        loop {
            let passphrase_text = passphrases.passphrase_text(self.output, std::iter::empty())?;
            match secrets::open_pem(&file, &secrets::read_text(&file)?, &passphrase_text) {
                Ok(key) => {
                    let certificate = self.folder.read("ca/ca.crt")?;
                    return Ok((
                        passphrase_text,
                        CertificateAuthority::open(CertificateAndKey { certificate, key })?,
                    ));
                }
                Err(_) if passphrases.needs_prompt() && tries < MAX_TRIES => {
                    warn("wrong passphrase; type it again");
                }
                Err(failure) => return Err(failure),
            }
            tries += 1;
        }
    }

    /// Adds the signed election to each machine's folder.
    pub(super) fn pack_machines(&self, fingerprint: Fingerprint) -> CliResult<()> {
        self.machines()
            .try_for_each(|it| self.pack_machine(&it, fingerprint))
    }

    pub(super) fn pack_machine(
        &self,
        machine: &Machine<'_>,
        fingerprint: Fingerprint,
    ) -> CliResult<()> {
        let dir = self.folder_for(machine);
        self.folder.copy("bundle", &dir)?;
        let marker = MachineMarker {
            id: machine.id.clone(),
            host: machine.host.to_owned(),
            is_spare: machine.is_spare,
            time_zone: self.answers.time_zone.clone(),
            fingerprint: fingerprint.to_string(),
            pages: self.answers.page_addresses().cloned().collect(),
            readers: self.answers.readers.clone(),
        };
        dir.write_toml(MARKER_FILE, &marker)
    }

    /// The commands that bring a machine's folder there and install it.
    pub(super) fn install_commands(&self, machine: &Machine<'_>) -> [String; 3] {
        let Machine { id, host, .. } = machine;
        let folder = shell::path(self.folder_for(machine).root());
        [
            format!("  scp -r tally_*.deb {folder} root@{}:", bracket_ipv6(host)),
            format!("  ssh root@{host} 'apt-get install -y ./tally_*.deb'"),
            format!("  ssh -t root@{host} tally election setup {id}"),
        ]
    }

    fn folder_for(&self, machine: &Machine<'_>) -> Folder {
        Folder::at(self.folder.path(MACHINES).join(&machine.id))
    }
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
pub(super) fn files_with_own_passphrase(
    dir: &Folder,
    machines_passphrase: &str,
) -> CliResult<Vec<(String, String)>> {
    let text = hex(&SystemRandom.seed()) + "\n";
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
            text = secrets::seal(
                &key.map_err(|error| secrets::key_file_error(&path, &error))?,
                &new,
            )?;
        }
        files.push((name.to_owned(), text));
    }
    Ok(files)
}

pub(super) fn parse_passphrase(text: &str) -> CliResult<Passphrase> {
    Passphrase::parse(text).or_fail(Exit::Usage, "the machines' passphrase cannot be used")
}

/// Does a machine's part: installs the node and starts its service.
pub(super) fn install(options: &Setup, output: Output, dir: &Folder) -> CliResult<NextStep> {
    let MachineMarker {
        id,
        host,
        is_spare,
        time_zone,
        fingerprint,
        pages,
        readers,
    } = dir.read_toml(MARKER_FILE)?;
    output.say(&format!("this folder is for the machine {host}"));
    page_files::warn_if_missing();
    let installed = Folder::at(EtcFolder::open(Path::new("/"))?.path(&id));
    if cosigner_of(&installed) != Ok(cosigner_of(dir)?) {
        let passphrases = options.require_passphrase_source(output, MACHINES)?;
        let keys = temporary_folder()?;
        for (name, text) in files_with_own_passphrase(
            dir,
            &passphrases.passphrase_text(output, std::iter::empty())?,
        )? {
            file_io::write_private(&keys.path().join(name), text.as_bytes())?;
        }
        Step::new("node install")
            .operand(&id)
            .option("--host", &host)
            .option("--time-zone", time_zone)
            .options("--page", pages)
            .options("--readers", readers)
            .options("--from", [keys.path(), dir.root()])
            .option("--bundle", dir.path("bundle"))
            .option("--fingerprint", &fingerprint)
            .run(output)?;
    }
    let service = format!("tally-node@{id}");
    start_service(&service)?;
    let address = api_address(&host);
    let instructions = if is_spare {
        [
            "If a machine is lost, two key holders run this in that folder, after `. ./tally.env`:"
                .to_owned(),
            format!(
                "  tally cluster replace LOST-ID --by {id} --at {address} --successors ceremony/successors \
                 --reason REASON --key ADMIN.key --key ADMIN.key"
            ),
        ]
    } else {
        [
            "When every machine is installed, run:".to_owned(),
            "  tally election setup FOLDER".to_owned(),
        ]
    };
    Ok(NextStep {
        state: vec![
            format!("{service} runs, and starts with this machine."),
            format!("Its election has the fingerprint {fingerprint}."),
        ],
        stage: if is_spare { Stage::Done } else { Stage::Start },
        who: "two key holders".to_owned(),
        location: SETUP_COMPUTER.to_owned(),
        instructions: instructions.into(),
    })
}

fn cosigner_of(dir: &Folder) -> CliResult<VerifierKey> {
    let file = secrets::read_without_warning(&dir.path("cosigner.key"))?;
    Ok(file.verifier().clone())
}

/// Returns when the node has told systemd that it is ready.
fn start_service(service: &str) -> CliResult<()> {
    let message = format!("the node is installed, but {service} did not start");
    let result = Command::new("systemctl")
        .args(["enable", "--now", "--", service])
        .output();
    let result = result.or_fail(Exit::Failed, &message)?;
    if result.status.success() {
        return Ok(());
    }
    Err(CliError::new(Exit::Failed, message)
        .why(String::from_utf8_lossy(&result.stderr).trim())
        .advise(format!(
            "`journalctl --unit {service}` says why; then run this command again"
        )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_own_passphrase_opens_only_the_files_that_it_returns() {
        let temporary = temporary_folder().unwrap();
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
            write_pair(&dir, name, ca.pair(), &passphrase).unwrap();
        }
        let [one, other] = [0, 1].map(|_| {
            std::collections::BTreeMap::from_iter(
                files_with_own_passphrase(&dir, shared_passphrase).unwrap(),
            )
        });
        let own = parse_passphrase(&one["passphrase"]).unwrap();
        let can_decrypt = |text: &str| {
            keyfile::KeyFile::parse(text)
                .unwrap()
                .open(Some(&own))
                .is_ok()
        };
        assert_eq!(
            [&one["log.key"], &other["log.key"], &key.sealed].map(|it| can_decrypt(it)),
            [true, false, false]
        );
        let pem = keyfile::open_pem("api.key", &one["api.key"], &own).unwrap();
        assert_eq!(pem, ca.pair().key);
    }
}

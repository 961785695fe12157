//! The machines' folders: they are made on this computer, and each is installed on its machine.

use std::path::Path;
use std::process::Command;

use caucus::ElectionId;
use certificate::{Authority, NodeName, Pair};
use client_core::clock::{Clock as _, SystemClock};
use client_core::random::{Random as _, SystemRandom};
use client_core::shell;
use keyfile::{Passphrase, SecretKey};
use note::{CosignerKey, Origin};
use receipt::Fingerprint;
use serde::{Deserialize, Serialize};

use super::answers::{Answers, MACHINES};
use super::next::{ELSEWHERE, Next, Stage};
use super::{Run, Setup};
use crate::cli::guided::folder::Folder;
use crate::cli::guided::step::Step;
use crate::cli::operator::node::settings::bracketed;
use crate::cli::operator::package_settings::Etc;
use crate::cli::shared::{Advise, Exit, Failure, OrFail, Outcome, Output, page_files, secrets};

/// The file that marks a machine's folder.
pub(super) const LABEL: &str = "machine.toml";

/// The port for clients that `tally node install` chooses.
const PORT: u16 = 7100;

#[derive(Debug, Serialize, Deserialize)]
struct Label {
    id: String,
    host: String,
    is_spare: bool,
    time_zone: String,
    fingerprint: String,
}

/// A node or the spare.
pub(super) struct Machine<'a> {
    ordinal: u64,
    pub(super) id: String,
    pub(super) host: &'a str,
    is_spare: bool,
}

/// Where clients reach the node on a machine.
pub(super) fn address(host: &str) -> String {
    format!("{}:{PORT}", bracketed(host))
}

impl Run<'_> {
    /// The nodes, then the spare.
    pub(super) fn machines(&self) -> impl Iterator<Item = Machine<'_>> {
        let Answers {
            machines, spare, ..
        } = &self.answers;
        (1..)
            .zip(machines.iter().chain(spare))
            .map(|(ordinal, host)| Machine {
                ordinal,
                id: format!("n{ordinal}"),
                host,
                is_spare: spare.as_ref() == Some(host),
            })
    }

    /// Writes `machines.txt`, and the encrypted keys and the certificates of each machine.
    pub(super) fn make_machine_keys(&self) -> Outcome<()> {
        let Answers {
            origin,
            pages,
            second_pages,
            machines,
            spare,
            ..
        } = &self.answers;
        let second = second_pages.as_deref().unwrap_or_default();
        self.folder.once(
            MACHINES,
            &format!("{origin} {pages}{second} {machines:?} {spare:?}"),
            || {
                Stage::MachineKeys.announce(self.output);
                self.output.say(
                    "The administrator chooses a passphrase, and types it again on each machine.",
                );
                let passphrase = self.options.new_passphrase(self.output, MACHINES)?;
                self.folder.remove(MACHINES)?;
                self.write_certificates(&passphrase)?;
                self.write_node_keys(&passphrase)
            },
        )
    }

    fn write_node_keys(&self, passphrase: &Passphrase) -> Outcome<()> {
        let unnamed = "the nodes' keys cannot be named";
        let origin = Origin::parse_election(&self.answers.origin).or_fail(Exit::Usage, unnamed)?;
        let log = SecretKey::Signer(ceremony::make_log_key(&origin, &mut SystemRandom));
        let sealed_log = secrets::seal(&log, passphrase)?;
        let mut lines = Vec::new();
        for machine in self.machines() {
            let name = origin.cosigner(&machine.id).or_fail(Exit::Usage, unnamed)?;
            let cosigner = SecretKey::Cosigner(CosignerKey::from_seed(name, SystemRandom.seed()));
            let own = self.folder_for(&machine);
            own.write("log.key", &sealed_log)?;
            own.write("cosigner.key", secrets::seal(&cosigner, passphrase)?)?;
            let keyword = if machine.is_spare { "spare" } else { "node" };
            let Machine { ordinal, id, .. } = machine;
            lines.push(format!(
                "{keyword} {ordinal} {id} {} {}\n",
                log.verifier(),
                cosigner.verifier()
            ));
        }
        self.folder.write("machines.txt", lines.concat())
    }

    fn write_certificates(&self, passphrase: &Passphrase) -> Outcome<()> {
        let write = |folder: &Folder, name: &str, pair: &Pair| {
            folder.write(&format!("{name}.crt"), &pair.certificate)?;
            folder.write(
                &format!("{name}.key"),
                secrets::seal_pem(&pair.key, passphrase)?,
            )
        };
        let election = ElectionId::parse(&self.answers.election)
            .or_fail(Exit::Usage, "the election's name cannot be used")?;
        let now = SystemClock::start().unix();
        let authority = Authority::new(&election, now)?;
        write(&self.folder, "ca/ca", authority.pair())?;
        for machine in self.machines() {
            let node = NodeName {
                election: &election,
                id: &machine.id,
                ordinal: machine.ordinal,
            };
            // Every node has both names, so that it answers pages from either, and can take over either.
            let pages = self.answers.page_hosts().into_iter().map(|(host, _)| host);
            let hosts: Vec<String> = pages.chain([machine.host.to_owned()]).collect();
            let own = self.folder_for(&machine);
            write(&own, "api", &authority.api(&node, &hosts, now)?)?;
            write(&own, "peer", &authority.peer(&node, now)?)?;
            own.write("ca.crt", &authority.pair().certificate)?;
        }
        Ok(())
    }

    /// Adds the signed election to each machine's folder.
    pub(super) fn pack_machines(&self, fingerprint: Fingerprint) -> Outcome<()> {
        for machine in self.machines() {
            let own = self.folder_for(&machine);
            self.folder.copy("bundle", &own)?;
            let label = Label {
                id: machine.id,
                host: machine.host.to_owned(),
                is_spare: machine.is_spare,
                time_zone: self.answers.time_zone.clone(),
                fingerprint: fingerprint.to_string(),
            };
            own.write_toml(LABEL, &label)?;
        }
        Ok(())
    }

    /// The commands that bring a machine's folder there and install it.
    pub(super) fn install_commands(&self, machine: &Machine<'_>) -> [String; 3] {
        let Machine { id, host, .. } = machine;
        let folder = shell::path(self.folder_for(machine).root());
        [
            format!("  scp -r tally_*.deb {folder} root@{}:", bracketed(host)),
            format!("  ssh root@{host} 'apt-get install -y ./tally_*.deb'"),
            format!("  ssh -t root@{host} tally election setup {id}"),
        ]
    }

    fn folder_for(&self, machine: &Machine<'_>) -> Folder {
        Folder::at(self.folder.path(MACHINES).join(&machine.id))
    }
}

/// Does a machine's part: installs the node and starts its service.
pub(super) fn install(options: &Setup, output: Output, own: &Folder) -> Outcome<Next> {
    let Label {
        id,
        host,
        is_spare,
        time_zone,
        fingerprint,
    } = own.read_toml(LABEL)?;
    output.say(&format!("this folder is for the machine {host}"));
    page_files::warn_if_missing();
    let installed = Folder::at(Etc::below(Path::new("/"))?.path(&id));
    if installed.read("cosigner.key") != Ok(own.read("cosigner.key")?) {
        Step::new("node install")
            .operand(&id)
            .option("--host", &host)
            .option("--time-zone", time_zone)
            .option("--from", own.root())
            .option("--bundle", own.path("bundle"))
            .option("--fingerprint", &fingerprint)
            .options(
                "--passphrase-file",
                options.expect_passphrase(output, MACHINES)?.files,
            )
            .run(output)?;
    }
    let unit = format!("tally-node@{id}");
    start_service(&unit).now(format!(
        "`journalctl --unit {unit}` says why; then run this command again"
    ))?;
    let address = address(&host);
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
    Ok(Next {
        state: vec![
            format!("{unit} runs, and starts with this machine."),
            format!("Its election has the fingerprint {fingerprint}."),
        ],
        stage: if is_spare { Stage::Done } else { Stage::Start },
        who: "two key holders".to_owned(),
        place: ELSEWHERE.to_owned(),
        instructions: instructions.into(),
    })
}

/// Returns when the node has told systemd that it is ready.
fn start_service(unit: &str) -> Outcome<()> {
    let failed = format!("the node is installed, but {unit} did not start");
    let ran = Command::new("systemctl")
        .args(["enable", "--now", "--", unit])
        .output();
    let ran = ran.or_fail(Exit::Failed, &failed)?;
    if ran.status.success() {
        return Ok(());
    }
    Err(Failure::new(Exit::Failed, failed).why(String::from_utf8_lossy(&ran.stderr).trim()))
}

//! The steps that need the machines' passphrase, and the part of a machine that is installed by hand.

use std::path::Path;

use admin::certificate::{CertificateAndKey, CertificateAuthority};
use cluster_client::shell;
use setup::deployment::{
    MACHINES, MARKER_FILE, Machine, MachineMarker, files_with_own_passphrase, parse_passphrase,
    public_key,
};
use setup::hosting::{HOSTING_FILE, HostingSettings};
use setup::node::{EtcFolder, bracket_ipv6, start_service};

use super::answers::{ANSWERS_FILE, Answers};
use super::next_step::{NextStep, SETUP_COMPUTER, Stage};
use super::{CLUSTER_START_STEP, Setup, SetupRun};
use crate::cli::guided::folder::Folder;
use crate::cli::guided::step::Step;
use crate::cli::shared::{
    CliError, CliResult, Exit, OrFail, Output, file_io, page_files, secrets, warn,
};

/// The port for clients that `tally node install` chooses.
const API_PORT: u16 = 7100;

/// Where clients reach the node on a machine that is installed by hand.
pub(super) fn api_address(host: &str) -> String {
    format!("{}:{API_PORT}", bracket_ipv6(host))
}

impl SetupRun<'_> {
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
            self.deployment.write_machines(&passphrase)
        })
    }

    /// Gives the machines whose host names were corrected after signing new certificates, and saves all names.
    pub(super) fn rename_machines(&self) -> CliResult<()> {
        let saved: Answers = self.folder.read_toml(ANSWERS_FILE)?;
        let old_hosts = saved.machines.iter().chain(&saved.spare);
        let mut renamed: Vec<_> = self.deployment.machines().zip(old_hosts).collect();
        renamed.retain(|(it, old_host)| it.host != **old_host);
        if renamed.is_empty() {
            return self.folder.write_toml(ANSWERS_FILE, &self.answers);
        }
        for (machine, old_host) in &renamed {
            if self.is_installed(machine)? {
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
            self.deployment.rename_machine(machine, &ca, &passphrase)?;
            self.output.say(&format!(
                "{} is now {}, and no longer {old_host}; signatures and cards stay valid",
                machine.id, machine.host
            ));
        }
        self.folder.write_toml(ANSWERS_FILE, &self.answers)
    }

    /// Whether the machine has its node. Of machines that are installed by hand, only a start shows that.
    fn is_installed(&self, machine: &Machine) -> CliResult<bool> {
        let is_listed = self.folder.has(HOSTING_FILE) && {
            let hosting: HostingSettings = self.folder.read_toml(HOSTING_FILE)?;
            hosting.installed.contains(&machine.id)
        };
        Ok(is_listed || !machine.is_spare && self.folder.is_step_done(CLUSTER_START_STEP))
    }

    /// Gets the machines' passphrase, and proves it by opening the private authority.
    pub(super) fn unlock_machines_ca(&self) -> CliResult<(String, CertificateAuthority)> {
        const MAX_TRIES: usize = 3;
        let output = self.output;
        let passphrases = self.options.require_passphrase_source(output, MACHINES)?;
        let file = self.folder.path("ca/ca.key");
        let mut tries = 1;
        loop {
            let passphrase_text = passphrases.passphrase_text(output, std::iter::empty())?;
            match secrets::open_pem(&file, &secrets::read_text(&file)?, &passphrase_text) {
                Ok(key) => {
                    let certificate = self.folder.read("ca/ca.crt")?;
                    let ca = CertificateAuthority::open(CertificateAndKey { certificate, key })?;
                    return Ok((passphrase_text, ca));
                }
                Err(_) if passphrases.needs_prompt() && tries < MAX_TRIES => {
                    warn("wrong passphrase; type it again");
                }
                Err(failure) => return Err(failure),
            }
            tries += 1;
        }
    }

    /// The commands that bring a machine's folder there and install it.
    pub(super) fn install_commands(&self, machine: &Machine) -> [String; 3] {
        let Machine { id, host, .. } = machine;
        let folder = shell::quote_path(self.deployment.machine_folder(id).root());
        [
            format!("  scp -r tally_*.deb {folder} root@{}:", bracket_ipv6(host)),
            format!("  ssh root@{host} 'apt-get install -y ./tally_*.deb'"),
            format!("  ssh -t root@{host} tally election setup {id}"),
        ]
    }
}

/// Does a machine's part: installs the node and starts its service.
pub(super) fn install(options: &Setup, output: Output, dir: &Folder) -> CliResult<NextStep> {
    let machine: MachineMarker = dir.read_toml(MARKER_FILE)?;
    let MachineMarker { id, host, .. } = &machine;
    let fingerprint = &machine.fingerprint;
    output.say(&format!("this folder is for the machine {host}"));
    page_files::warn_if_missing();
    let node_folder = Folder::at(EtcFolder::open(Path::new("/"))?.path(id));
    if public_key(&node_folder, "cosigner.key") != Ok(public_key(dir, "cosigner.key")?) {
        let passphrases = options.require_passphrase_source(output, MACHINES)?;
        let keys = tempfile::tempdir().or_fail(Exit::Failed, "cannot create a temporary folder")?;
        file_io::make_private_folder(keys.path())?;
        let passphrase = passphrases.passphrase_text(output, std::iter::empty())?;
        for (name, text) in files_with_own_passphrase(dir, &passphrase)? {
            file_io::write_private(&keys.path().join(name), text.as_bytes())?;
        }
        Step::new("node install")
            .operand(id)
            .option("--host", host)
            .option("--time-zone", &machine.time_zone)
            .options("--page", &machine.pages)
            .options("--readers", &machine.readers)
            .options("--from", [keys.path(), dir.root()])
            .option("--bundle", dir.path("bundle"))
            .option("--fingerprint", fingerprint)
            .run(output)?;
    }
    let service = format!("tally-node@{id}");
    start_service(&service)?;
    let address = api_address(host);
    let is_spare = machine.is_spare;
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

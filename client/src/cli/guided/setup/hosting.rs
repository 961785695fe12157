//! Leads through the installation by `ssh` to READY: the questions, and the steps that are other commands.

mod new_nodes;
mod options;
mod readiness;

use std::path::Path;

use admin::auditor::log_monitor::LogMonitor;
use admin::health::Comparison;
use admin::members::view::RespondingNode;
use setup::hosting::{
    HEALTH_SCRIPT, HOSTING_FILE, HostingSettings, Inspection, Installer, Package, READ_KEY_FILE,
    Server,
};

pub(super) use self::options::HostingOptions;
use super::next_step::{NextStep, Stage};
use super::questions::ask_or_parse;
use super::{CLUSTER_START_STEP, SetupRun};
use crate::cli::block_on;
use crate::cli::guided::cluster::Cluster;
use crate::cli::shared::args::system_ca_file;
use crate::cli::shared::{CliError, CliResult, Exit, Joined, Output, file_io, warn};

/// The private authority and the system's, so that programs reach a node before and after it has a public certificate.
const TRUSTED_CA_FILE: &str = "ca/trusted.crt";

const TERMS_URL: &str = "https://letsencrypt.org/repository/";

/// A run that installs the machines itself.
struct HostedRun<'r> {
    setup: &'r SetupRun<'r>,
    installer: Installer<'r, Output>,
    cluster: Cluster,
}

impl SetupRun<'_> {
    /// The settings, unless the machines are installed by hand.
    pub(super) fn hosting_settings(&self) -> CliResult<Option<HostingSettings>> {
        let options = &self.options.hosting;
        let mut hosting = if self.folder.has(HOSTING_FILE) {
            self.folder.read_toml(HOSTING_FILE)?
        } else {
            let Some(user) = self.ask_ssh_user()? else {
                return Ok(None);
            };
            let nodes = self.deployment.machines().take(self.answers.machines.len());
            HostingSettings::new(user, nodes.map(|it| it.id).collect())
        };
        options.apply(&mut hosting)?;
        Ok(Some(hosting))
    }

    fn ask_ssh_user(&self) -> CliResult<Option<String>> {
        let options = &self.options.hosting;
        if options.recover.is_some() {
            let what = "the new nodes are installed through `ssh`";
            let missing = || CliError::usage(what).advise("add --ssh-user USER");
            return options.ssh_user.clone().map(Some).ok_or_else(missing);
        }
        // The cluster remembers its nodes' addresses, which have another port.
        if self.folder.is_step_done(CLUSTER_START_STEP) {
            if options.ssh_user.is_some()
                || options.package.is_some()
                || options.new_node.is_some()
                || options.stop_old_nodes
            {
                warn(
                    "this cluster was installed by hand, so setup leaves its machines alone; see by-hand.md",
                );
            }
            return Ok(None);
        }
        let should_ask =
            self.output.can_ask() && !self.options.import.yes && !self.folder.is_step_done("pack");
        if options.ssh_user.is_some() || !should_ask {
            return Ok(options.ssh_user.clone());
        }
        let question = "Your user on the machines, such as admin (leave empty to install by hand)";
        ask_or_parse(None, question, |input| {
            let user = (!input.is_empty()).then(|| options::parse_user(input));
            user.transpose()
        })
    }

    pub(super) fn install_by_ssh(
        &self,
        hosting: HostingSettings,
        cluster: Cluster,
        genesis: &tlog::Hash,
    ) -> CliResult<NextStep> {
        self.deployment.pack_machines(cluster.fingerprint)?;
        let system_cas = system_ca_file().ok_or_else(|| {
            CliError::new(Exit::Failed, "this computer knows no public authorities")
                .advise("install the package `ca-certificates`")
        })?;
        let mut ca_pem = file_io::read(&cluster.ca)?;
        ca_pem.extend(file_io::read(system_cas.as_ref())?);
        self.folder.write(TRUSTED_CA_FILE, ca_pem)?;
        let ca = self.folder.path(TRUSTED_CA_FILE);
        let cluster = Cluster { ca, ..cluster };
        let cluster_of = |nodes: Vec<String>| Cluster {
            nodes,
            ..cluster.clone()
        };
        let environment =
            |nodes: Vec<String>| cluster_of(nodes).environment_text(&self.answers.card_addresses());
        let mut installer = Installer {
            narrator: self.output,
            deployment: &self.deployment,
            hosting,
            genesis: *genesis,
            is_interactive: self.output.can_ask(),
            environment_text: &environment,
        };
        let mut run = HostedRun {
            setup: self,
            cluster: cluster_of(installer.refresh_nodes()?),
            installer,
        };
        let options = &self.options.hosting;
        match (&options.recover, &options.new_node) {
            (Some(log_copy), _) => run.recover(log_copy),
            (None, Some(host)) => run.add_node(host, options.replaces.as_deref()),
            (None, None) if options.stop_old_nodes => run.stop_old_nodes(),
            (None, None) => run.set_up_machines(),
        }
    }
}

impl HostedRun<'_> {
    fn set_up_machines(&mut self) -> CliResult<NextStep> {
        let setup = self.setup;
        let output = self.setup.output;
        if self.installer.has_cluster_started() {
            self.sync_members()?;
            self.compare_log()?;
        } else {
            Stage::Machines.announce(output);
        }
        self.installer.save_settings()?;
        let given_package = setup.options.hosting.package.as_deref();
        let package = Package::copy_into(given_package, &setup.folder, output)?;
        let mut inspection = self.installer.inspect_machines(&package)?;
        let mut new: Vec<&Server> = inspection.servers.iter().collect();
        new.retain(|it| it.awaits_install());
        let passphrase = (!new.is_empty())
            .then(|| self.confirm_install(&new))
            .transpose()?;
        let is_upgrade = given_package.is_some();
        self.installer
            .install(&mut inspection, &package, passphrase.as_deref(), is_upgrade)?;
        if !self.installer.has_cluster_started() {
            let faults = inspection.blocking_faults();
            if !faults.is_empty() {
                let what = "the machines are installed, but cannot be used yet";
                return Err(CliError::new(Exit::Unhealthy, what).why_each(faults));
            }
            let view = self
                .cluster
                .wait_for_view(|view| view.responding().count() == view.nodes.len())?;
            if let Some(next) = setup.start_nodes(&self.cluster, &view)? {
                return Ok(next);
            }
            self.installer.start_monitoring(&mut inspection)?;
        }
        self.finish_run(&inspection)
    }

    /// Asks before the first change. Returns the machines' passphrase.
    fn confirm_install(&mut self, servers: &[&Server]) -> CliResult<String> {
        let setup = self.setup;
        let output = self.setup.output;
        if !self.installer.has_cluster_started() {
            output.say(&format!(
                "Afterwards each row of {} becomes a card for headquarters. Write your volunteers' names there first.",
                setup.folder.quoted_path("staff.csv")
            ));
        }
        let terms = if self.installer.hosting.accepts_terms {
            String::new()
        } else {
            format!(", and accept the terms of Let's Encrypt ({TERMS_URL})")
        };
        let labels = |is_wanted: fn(&Server) -> bool| {
            let selected_servers = servers.iter().filter(|it| is_wanted(it));
            selected_servers.map(|it| it.label()).joined(", ")
        };
        let drill_machines = labels(|it| it.has_other_election);
        if !drill_machines.is_empty() {
            output.say(&format!(
                "A drill runs on {drill_machines}. Installing deletes it, with its reports and photographs. Score it first."
            ));
        }
        let question = format!("Install Tally on {}{terms}?", labels(|_| true));
        if !setup.options.import.yes && !output.ask_yes_no(&question)? {
            let advice = "without a terminal, installing needs --yes";
            return Err(output.declined_failure("no machine was changed", advice));
        }
        self.installer.hosting.accepts_terms = true;
        self.installer.save_settings()?;
        let (passphrase, _) = setup.unlock_machines_ca()?;
        Ok(passphrase)
    }

    fn finish_run(&mut self, inspection: &Inspection) -> CliResult<NextStep> {
        let setup = self.setup;
        Stage::Done.announce(setup.output);
        let checklist = self.check_readiness(inspection)?;
        let faults = inspection.faults(|_| true);
        let mut state: Vec<String> = faults.iter().map(|it| format!("✗ {it}")).collect();
        let public_name = inspection.check_public_name(setup.answers.readers.as_deref());
        state.extend(block_on(async { Ok(public_name.await) })?);
        state.extend(inspection.update_reminders());
        state.push(self.fetch_copies(inspection)?);
        state.push(self.compare_log()?);
        state.extend(setup.secret_reminders());
        let command = setup.resume_command();
        state.extend(readiness::verdict_lines(&checklist, &command));
        let desk_access = match self.installer.hosting.desk_networks.as_slice() {
            [] => {
                "Setup has left /desk open to every network, so only cards protect it.".to_owned()
            }
            networks => format!(
                "Setup has told the nodes to open /desk only from {}. Try it there and elsewhere.",
                networks.join(", ")
            ),
        };
        let alerts = self.alerts_destination_text();
        let script = setup.folder.quoted_path(HEALTH_SCRIPT);
        let advice = format!(
            "{alerts}.\nThis opens the health page, whichever machine is down:\n  sh {script}\n{desk_access}\n"
        );
        Ok(setup.final_step(&self.cluster, state, &advice))
    }

    fn fetch_copies(&self, inspection: &Inspection) -> CliResult<String> {
        let read_key = Some(self.setup.folder.path(READ_KEY_FILE)).filter(|it| it.exists());
        let step = self.cluster.step("backup save");
        let step = step.options("--read-key", read_key);
        let save = |file: &Path| step.option("--out", file).run(self.setup.output);
        self.installer
            .fetch_copies(inspection, save, || self.cluster.wait_for_view(|_| true))
    }

    /// Takes the list of nodes from the cluster, in which a node may have been replaced.
    fn sync_members(&mut self) -> CliResult<()> {
        // A node that was just added gets its vote within seconds.
        let is_changing = |leader: RespondingNode<'_>| {
            let mut members = leader.status.members.iter();
            leader.status.joint || members.any(|it| it.should_vote() && !it.voter)
        };
        let view = self
            .cluster
            .wait_for_view(|view| !view.leader().is_ok_and(is_changing))?;
        if let Some(voters) = self.installer.changed_voters(&view) {
            self.cluster.fetch_bundle(self.setup.output)?;
            self.cluster.nodes = self.installer.adopt_voters(voters)?;
        }
        Ok(())
    }

    /// Compares the log with the checkpoint on this computer, which no restore of the machines brings back.
    fn compare_log(&self) -> CliResult<String> {
        let comparison = block_on(async {
            let connections = self.cluster.network_flags()?.connect()?;
            let folder = self.setup.folder.path("checkpoints");
            let mut log_monitor = LogMonitor::new(folder, connections, self.cluster.fingerprint);
            Ok(Box::pin(log_monitor.check()).await)
        })?;
        match comparison {
            Comparison::Same(message) => Ok(format!(
                "The log was compared with this computer's checkpoint: {message}."
            )),
            Comparison::Unknown(why) => Ok(format!(
                "The log was not compared with this computer's checkpoint: {why}."
            )),
            Comparison::Differs(difference) => {
                let what = "the log has lost entries that this computer has seen";
                let advice = "follow /usr/share/tally/runbooks/TallyLogLost.md";
                Err(CliError::invalid(what).why(difference).advise(advice))
            }
        }
    }
}

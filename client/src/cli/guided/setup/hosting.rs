//! Installs the machines through `ssh`, and leads to READY. Each run inspects the machines, and completes them.
//!
//! ```text
//! settings ─► inspection (DNS, facts) ─► install ─► ports ─► start of the cluster ─► readiness ─► copies
//! ```

mod copies;
mod dns;
mod inspection;
mod install;
mod machine_facts;
mod new_nodes;
mod ports;
mod public_name;
mod readiness;
mod server;
mod settings;
mod ssh;

use std::collections::BTreeSet;

use admin::health::Comparison;
use admin::members::View;
use admin::members::view::RespondingNode;
use cluster_client::shell;
use receipt::Fingerprint;

use self::dns::DnsName;
use self::inspection::{Inspection, recheck_ports};
use self::server::Server;
pub(super) use self::settings::HostingOptions;
use self::settings::{HOSTING_FILE, HostingSettings, Package};
use super::answers::{Answers, MACHINES, host_of};
use super::machines::read_host;
use super::next_step::{NextStep, Stage};
use super::questions::ask_or_parse;
use super::{CLUSTER_START_STEP, SetupRun};
use crate::cli::administrator::log_monitor::LogMonitor;
use crate::cli::block_on;
use crate::cli::guided::cluster::Cluster;
use crate::cli::shared::args::system_ca_file;
use crate::cli::shared::{CliError, CliResult, Exit, file_io, warn};

/// The private authority and the system's, so that programs reach a node before and after it has a public certificate.
const TRUSTED_CA_FILE: &str = "ca/trusted.crt";

const HEALTH_SCRIPT: &str = "health-page.sh";

/// A run that installs the machines itself.
struct Installer<'r> {
    setup: &'r SetupRun<'r>,
    hosting: HostingSettings,
    cluster: Cluster,
    genesis: tlog::Hash,
}

impl HostingOptions {
    /// Refuses answers with which setup could not install the machines, if it is to install them.
    pub(super) fn check(&self, answers: &Answers) -> CliResult<()> {
        let hosts = answers
            .machines
            .iter()
            .chain(&answers.spare)
            .cloned()
            .chain(answers.page_hosts())
            .chain(answers.readers.as_deref().and_then(host_of));
        let mut addresses = hosts.filter(|it| it.parse::<std::net::IpAddr>().is_ok());
        let fault = addresses
            .next()
            .map(|it| format!("{it} is an address, and only a name gets a certificate"));
        let fault = fault.or_else(|| {
            answers
                .address_with_port()
                .map(|it| format!("{it} has a port, and setup opens only 443"))
        });
        fault.filter(|_| self.ssh_user.is_some()).map_or(Ok(()), |why| {
            let advice = "give names such as n1.example.org; for an installation by hand, leave out --ssh-user";
            Err(CliError::usage("an answer cannot be used; nothing was changed").why(why).advise(advice))
        })
    }
}

impl SetupRun<'_> {
    /// Whether the machine with this id has its node. Of machines that are installed by hand, only a start shows that.
    pub(super) fn is_installed(&self, id: &str, is_spare: bool) -> CliResult<bool> {
        let is_listed = self.folder.has(HOSTING_FILE) && {
            let hosting: HostingSettings = self.folder.read_toml(HOSTING_FILE)?;
            hosting.installed.iter().any(|it| it == id)
        };
        Ok(is_listed || !is_spare && self.folder.is_done(CLUSTER_START_STEP))
    }

    /// The settings, unless the machines are installed by hand.
    pub(super) fn hosting(&self) -> CliResult<Option<HostingSettings>> {
        let options = &self.options.hosting;
        let mut hosting = if self.folder.has(HOSTING_FILE) {
            self.folder.read_toml(HOSTING_FILE)?
        } else {
            let Some(user) = self.ask_ssh_user()? else {
                return Ok(None);
            };
            let nodes = self.machines().take(self.answers.machines.len());
            HostingSettings::new(user, nodes.map(|it| it.id).collect())
        };
        hosting.update(options)?;
        Ok(Some(hosting))
    }

    fn ask_ssh_user(&self) -> CliResult<Option<String>> {
        let options = &self.options.hosting;
        if options.recover.is_some() {
            let missing = || {
                CliError::usage("the new nodes are installed through `ssh`")
                    .advise("add --ssh-user USER")
            };
            return options.ssh_user.clone().map(Some).ok_or_else(missing);
        }
        // The cluster remembers its nodes' addresses, which have another port.
        if self.folder.is_done(CLUSTER_START_STEP) {
            if options.ssh_user.is_some() || options.package.is_some() || options.new_node.is_some()
            {
                warn(
                    "this cluster was installed by hand, so setup leaves its machines alone; see by-hand.md",
                );
            }
            return Ok(None);
        }
        let should_ask =
            self.output.can_ask() && !self.options.import.yes && !self.folder.is_done("pack");
        if options.ssh_user.is_some() || !should_ask {
            return Ok(options.ssh_user.clone());
        }
        let question = "Your user on the machines, such as admin (leave empty to install by hand)";
        ask_or_parse(None, question, |input| {
            (!input.is_empty())
                .then(|| settings::parse_user(input))
                .transpose()
        })
    }

    pub(super) fn install_by_ssh(
        &self,
        hosting: HostingSettings,
        cluster: Cluster,
        genesis: &tlog::Hash,
    ) -> CliResult<NextStep> {
        self.folder
            .run_if_changed("pack", "", || self.pack_machines(Fingerprint::of(*genesis)))?;
        let system_cas = system_ca_file().ok_or_else(|| {
            CliError::new(Exit::Failed, "this computer knows no public authorities")
                .advise("install the package `ca-certificates`")
        })?;
        let trusted = [
            file_io::read(&cluster.ca)?,
            file_io::read(system_cas.as_ref())?,
        ];
        self.folder.write(TRUSTED_CA_FILE, trusted.concat())?;
        let cluster = Cluster {
            ca: self.folder.path(TRUSTED_CA_FILE),
            ..cluster
        };
        let mut installer = Installer {
            setup: self,
            hosting,
            cluster,
            genesis: *genesis,
        };
        installer.refresh_nodes()?;
        match (&installer.options().recover, &installer.options().new_node) {
            (Some(log_copy), _) => installer.recover(log_copy),
            (None, Some(host)) => installer.add_node(host),
            (None, None) => installer.set_up_machines(),
        }
    }
}

impl<'r> Installer<'r> {
    const fn options(&self) -> &'r HostingOptions {
        &self.setup.options.hosting
    }

    fn save(&self) -> CliResult<()> {
        let setup = self.setup;
        let hosting = &self.hosting;
        setup.folder.write_toml(HOSTING_FILE, hosting)?;
        let exports = self.cluster.environment(&setup.answers.addresses())?;
        let mut hosts = BTreeSet::from_iter(self.node_hosts()?);
        hosts.extend(hosting.machines.keys().cloned());
        let user = &hosting.ssh_user;
        let hosts = Vec::from_iter(hosts).join(" ");
        let watchers = hosting.watchers.join(" ");
        let script = include_str!("hosting/health-page.sh");
        let variables = format!("ssh_user={user} watchers={}", shell::word(&watchers));
        setup
            .folder
            .write(HEALTH_SCRIPT, format!("{variables}\n{script}"))?;
        setup.folder.write(
            "tally.env",
            format!("{exports}ssh_user={user}\nmachines='{hosts}'\n"),
        )
    }

    fn has_majority(&self, view: &View) -> bool {
        view.responding().count() > self.hosting.nodes.len() / 2
    }

    /// From then on one machine's fault does not keep setup from serving the others.
    fn has_cluster_started(&self) -> bool {
        self.setup.folder.is_done(CLUSTER_START_STEP)
    }

    fn set_up_machines(&mut self) -> CliResult<NextStep> {
        let setup = self.setup;
        let output = self.setup.output;
        if self.has_cluster_started() {
            self.sync_members()?;
            self.compare_log()?;
        } else {
            Stage::Machines.announce(output);
        }
        self.save()?;
        let package = Package::copy_into(self.options().package.as_deref(), &setup.folder, output)?;
        let mut inspection = self.inspect_machines(&package)?;
        self.install(&mut inspection, &package)?;
        recheck_ports(&mut inspection.servers, &package);
        if !self.has_cluster_started() {
            let what = "the machines are installed, but cannot be used yet";
            expect_no_faults(what, inspection.faults(|it| it.is_required))?;
            let view = self
                .cluster
                .wait_for_view(|view| view.responding().count() == view.nodes.len())?;
            if let Some(next) = setup.start_nodes(&self.cluster, &view)? {
                return Ok(next);
            }
            self.start_monitoring(&mut inspection)?;
        }
        self.finish_run(&inspection)
    }

    fn finish_run(&mut self, inspection: &Inspection) -> CliResult<NextStep> {
        let setup = self.setup;
        Stage::Done.announce(setup.output);
        let checklist = self.check_readiness(inspection)?;
        let faults = inspection.faults(|_| true);
        let mut state: Vec<String> = faults.iter().map(|it| format!("✗ {it}")).collect();
        state.extend(self.check_public_name(inspection)?);
        state.extend(inspection.servers.iter().filter_map(|server| {
            let packages = &server.facts()?.security_updates;
            (!packages.is_empty()).then(|| format!(
                "{} lacks security updates for {}. Install them by the eve: `sudo apt-get dist-upgrade`.",
                server.label(),
                packages.join(", ")
            ))
        }));
        state.push(self.fetch_copies(inspection)?);
        state.push(self.compare_log()?);
        state.extend(setup.secret_reminders());
        state.extend(readiness::verdict_lines(
            &checklist,
            &setup.resume_command(),
        ));
        let desk_access = match self.hosting.desk_networks.as_slice() {
            [] => {
                "Setup has left /desk open to every network, so only cards protect it.".to_owned()
            }
            networks => format!(
                "Setup has told the nodes to open /desk only from {}. Try it there and elsewhere.",
                networks.join(", ")
            ),
        };
        let alerts = self.alerts_destination_text();
        let script = shell::path(setup.folder.path(HEALTH_SCRIPT));
        let advice = format!(
            "{alerts}.\nThis opens the health page, whichever machine is down:\n  sh {script}\n{desk_access}\n"
        );
        Ok(setup.final_step(&self.cluster, state, &advice))
    }

    /// Checks all machines. Before the start, any fault ends the run.
    fn inspect_machines(&mut self, package: &Package) -> CliResult<Inspection> {
        let output = self.setup.output;
        output.say("checking the machines");
        let card_hosts = self.setup.answers.page_hosts();
        let card_hosts = card_hosts.iter().map(|it| DnsName::resolve(it)).collect();
        let mut inspection = self.inspect_all(self.servers()?, card_hosts, package);
        if self.has_cluster_started() {
            self.mark_lost_nodes(&mut inspection);
        } else {
            let mut faults = inspection.faults(|it| it.is_required);
            faults.extend(self.setup.answers.address_with_port().map(|page| {
                format!("{page} has a port, and setup opens only 443; install by hand")
            }));
            expect_no_faults(
                "the machines are not ready; nothing was changed on them",
                faults,
            )?;
        }
        let was_installed = |id| self.hosting.installed.contains(id);
        let is_uninstalled = |it: &Server| it.session.is_none() || it.is_new();
        if !self.hosting.nodes.iter().any(was_installed)
            && inspection.servers.iter().all(is_uninstalled)
        {
            self.hosting.round_trip_ms = self.hosting.round_trip_ms.max(inspection.round_trip_ms);
            output.say(&format!(
                "the slowest round trip between two machines takes {} ms",
                self.hosting.round_trip_ms
            ));
        }
        Ok(inspection)
    }

    /// A node that began again with an empty disk would have forgotten what it has signed, so it is not installed.
    fn mark_lost_nodes(&self, inspection: &mut Inspection) {
        for server in inspection.servers.iter_mut().filter(|it| it.is_required) {
            let id = server.node_id.as_ref();
            let was_installed = id.is_some_and(|id| self.hosting.installed.contains(id));
            if was_installed && server.has_other_election {
                server
                    .faults
                    .push("another election has replaced this one there".to_owned());
            } else if was_installed && server.is_new() {
                let fault = "its node's files are gone; replace the node, as /usr/share/doc/tally/recovery.md says";
                server.faults.push(fault.to_owned());
            } else if was_installed && server.session.is_none() {
                let fault = "if it stays down, follow \"A machine is down\" in /usr/share/doc/tally/recovery.md";
                server.faults.push(fault.to_owned());
            }
        }
    }

    /// The nodes, then the others. A spare whose name leads nowhere does not exist yet.
    fn servers(&self) -> CliResult<Vec<Server>> {
        let mut servers = Vec::new();
        for id in self.setup.folder.list(MACHINES) {
            if let Some(host) = read_host(&self.setup.folder, &id)? {
                let is_required = self.hosting.nodes.contains(&id);
                servers.push(Server::new(Some(id), &host, is_required));
            }
        }
        let monitor = self.hosting.monitor.as_ref();
        servers.extend(monitor.map(|host| Server::new(None, host, true)));
        servers.retain(|it| it.is_required || !it.name.ipv4.is_empty());
        servers.sort_by_key(|it| !it.is_required);
        Ok(servers)
    }

    fn node_hosts(&self) -> CliResult<Vec<String>> {
        let host = |id: &String| {
            read_host(&self.setup.folder, id)?.ok_or_else(|| {
                let what = format!("`{MACHINES}/{id}` is missing in the election's folder");
                CliError::usage(what).advise("put it back; setup reads the node's host name there")
            })
        };
        self.hosting.nodes.iter().map(host).collect()
    }

    fn refresh_nodes(&mut self) -> CliResult<()> {
        let hosts = self.node_hosts()?;
        self.cluster.nodes = hosts.iter().map(|host| format!("{host}:443")).collect();
        self.hosting
            .choose_watchers(&hosts.iter().map(String::as_str).collect::<Vec<_>>());
        Ok(())
    }

    /// Takes the list of nodes from the cluster, in which a node may have been replaced.
    fn sync_members(&mut self) -> CliResult<()> {
        // A node that was just added gets its vote within seconds.
        let is_changing = |leader: RespondingNode<'_>| {
            let mut members = leader.status.members.iter();
            leader.status.joint || members.any(|it| it.line == "node" && !it.voter)
        };
        let view = self
            .cluster
            .wait_for_view(|view| !view.leader().is_ok_and(is_changing))?;
        let folder = &self.setup.folder;
        let Some(leader) = view.leader().ok().filter(|it| !it.status.joint) else {
            return Ok(());
        };
        let members = leader.status.members.iter();
        let mut voters: Vec<_> = members.filter(|it| it.voter).collect();
        voters.sort_by_key(|it| it.ordinal);
        let voters: Vec<String> = voters.iter().map(|it| it.name.clone()).collect();
        let known_ids = folder.list(MACHINES);
        if voters == self.hosting.nodes || !voters.iter().all(|id| known_ids.contains(id)) {
            return Ok(());
        }
        self.cluster.fetch_bundle(self.setup.output)?;
        let old_nodes = std::mem::replace(&mut self.hosting.nodes, voters);
        self.refresh_nodes()?;
        self.save()?;
        let nodes = self.hosting.nodes.join(", ");
        self.setup.output.say(&format!("the nodes are now {nodes}"));
        old_nodes
            .iter()
            .filter(|id| !self.hosting.nodes.contains(id))
            .try_for_each(|id| self.retire(id))
    }

    /// Compares the log with the checkpoint on this computer, which no restore of the machines brings back.
    fn compare_log(&self) -> CliResult<String> {
        let comparison = block_on(async {
            let connections = self.cluster.network()?.connect()?;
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
            Comparison::Differs(difference) => Err(CliError::invalid(
                "the log has lost entries that this computer has seen",
            )
            .why(difference)
            .advise("follow /usr/share/tally/runbooks/TallyLogLost.md")),
        }
    }
}

fn expect_no_faults(what: &str, faults: Vec<String>) -> CliResult<()> {
    if faults.is_empty() {
        return Ok(());
    }
    Err(CliError::new(Exit::Unhealthy, what).why_each(faults))
}

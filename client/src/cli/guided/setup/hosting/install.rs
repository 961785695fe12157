//! Gives each machine its files and settings, and runs `prepare-machine` with them.

use cluster_client::shell;

use super::Installer;
use super::inspection::Inspection;
use super::server::Server;
use super::settings::{PACKAGE, Package};
use super::ssh::SentFile;
use crate::cli::guided::folder::Folder;
use crate::cli::guided::setup::answers::MACHINES;
use crate::cli::guided::setup::holders::READ_KEY_FILE;
use crate::cli::guided::setup::machines::files_with_own_passphrase;
use crate::cli::shared::{CliError, CliResult, Exit, file_io};

const TERMS_URL: &str = "https://letsencrypt.org/repository/";

impl Installer<'_> {
    /// Prepares every machine that answers. A new machine with a fault is left out.
    pub(super) fn install(
        &mut self,
        inspection: &mut Inspection,
        package: &Package,
    ) -> CliResult<()> {
        let is_usable =
            |it: &Server| it.session.is_some() && (!it.is_new() || it.faults.is_empty());
        let usable = inspection.servers.iter().filter(|it| is_usable(it));
        let new: Vec<&Server> = usable.clone().filter(|it| it.is_new()).collect();
        let passphrase = (!new.is_empty())
            .then(|| self.confirm_install(&new))
            .transpose()?;
        for server in usable {
            let sources = server.facts().into_iter().flat_map(|it| &it.sources);
            let host = server.name.text.clone();
            self.hosting
                .machines
                .insert(host, sources.copied().collect());
        }
        self.save()?;
        for index in 0..inspection.servers.len() {
            let Some(server) = inspection.servers.get(index).filter(|it| is_usable(it)) else {
                continue;
            };
            if server.is_new() {
                let message = format!("installing {}, which takes a few minutes", server.label());
                self.setup.output.say(&message);
            }
            let mut files = self.common_files(server, inspection)?;
            let is_other_version = server.facts().is_some_and(|it| {
                it.version != package.version && it.unmet_dependencies.is_empty()
            });
            if is_other_version && (server.is_new() || self.options().package.is_some()) {
                files.push(self.read_file(PACKAGE, PACKAGE)?);
            }
            if let (Some(id), Some(passphrase), true) =
                (&server.node_id, &passphrase, server.is_new())
            {
                let dir = Folder::at(self.setup.folder.path(MACHINES).join(id));
                let keys = files_with_own_passphrase(&dir, passphrase)?.into_iter();
                files.extend(keys.map(|(name, text)| (name, text.into_bytes())));
            }
            self.prepare(inspection, index, &files)?;
        }
        Ok(())
    }

    /// Starts the alerts, which would have fired while the cluster had not begun.
    pub(super) fn start_monitoring(&mut self, inspection: &mut Inspection) -> CliResult<()> {
        self.setup.output.say("adding backups and alerts");
        for index in 0..inspection.servers.len() {
            if let Some(server) = inspection.servers.get(index)
                && server.is_prepared
            {
                let files = self.common_files(server, inspection)?;
                self.prepare(inspection, index, &files)?;
            }
        }
        Ok(())
    }

    /// Asks before the first change. Returns the machines' passphrase.
    fn confirm_install(&mut self, servers: &[&Server]) -> CliResult<String> {
        let setup = self.setup;
        let output = self.setup.output;
        if !self.has_cluster_started() {
            output.say(&format!(
                "Afterwards each row of {} becomes a card for headquarters. Write your volunteers' names there first.",
                setup.folder.quoted_path("staff.csv")
            ));
        }
        let terms = if self.hosting.accepts_terms {
            String::new()
        } else {
            format!(", and accept the terms of Let's Encrypt ({TERMS_URL})")
        };
        let labels = |is_wanted: fn(&Server) -> bool| {
            let wanted = servers.iter().filter(|it| is_wanted(it));
            wanted.map(|it| it.label()).collect::<Vec<_>>().join(", ")
        };
        let drill_machines = labels(|it| it.has_other_election);
        if !drill_machines.is_empty() {
            output.say(&format!(
                "A drill runs on {drill_machines}. Installing deletes it, with its reports and photographs. Score it first."
            ));
        }
        let question = format!("Install Tally on {}{terms}?", labels(|_| true));
        if !setup.options.import.yes && !output.ask(&question)? {
            let advice = "without a terminal, installing needs --yes";
            return Err(output.declined_failure("no machine was changed", advice));
        }
        self.hosting.accepts_terms = true;
        self.save()?;
        setup
            .unlock_machines_ca()
            .map(|(passphrase_text, _)| passphrase_text)
    }

    /// Before the start a needed machine's failure ends the run. Afterwards the other machines are still served.
    fn prepare(
        &mut self,
        inspection: &mut Inspection,
        index: usize,
        files: &[SentFile],
    ) -> CliResult<()> {
        let Some(server) = inspection.servers.get(index) else {
            return Ok(());
        };
        let Some(Err(error)) = server.ssh().map(|ssh| ssh.run_prepare_script(files)) else {
            let parts = [
                (true, "firewall"),
                (server.node_id.is_some(), "node"),
                (
                    !certificate_names(server, inspection).is_empty(),
                    "certificate",
                ),
                (self.is_watcher(server), "backups, alerts, canary"),
            ];
            let parts: Vec<&str> = parts
                .into_iter()
                .filter_map(|(is_installed, part)| is_installed.then_some(part))
                .collect();
            let message = format!("✓ {}: {}", server.label(), parts.join(", "));
            self.setup.output.say(&message);
            self.hosting.installed.extend(server.node_id.clone());
            self.hosting.installed.sort();
            self.hosting.installed.dedup();
            if let Some(server) = inspection.servers.get_mut(index) {
                server.is_prepared = true;
            }
            return self.save();
        };
        let log = "/var/log/tally-prepare.log on that machine has the whole output";
        if server.is_required && !self.has_cluster_started() {
            let what = format!("{} could not be installed", server.label());
            return Err(CliError::new(Exit::Failed, what)
                .why_each(error.to_string().lines())
                .advise(log));
        }
        if let Some(server) = inspection.servers.get_mut(index) {
            let fault = format!("it could not be prepared; {log}:\n{error}");
            server.faults.push(fault);
        }
        Ok(())
    }

    /// The machines with a canary, backups and alerts. There are none until the cluster has started.
    fn watchers(&self) -> &[String] {
        if self.has_cluster_started() {
            &self.hosting.watchers
        } else {
            &[]
        }
    }

    fn is_watcher(&self, server: &Server) -> bool {
        self.watchers().contains(&server.name.text)
    }

    fn read_file(&self, name: &str, path: &str) -> CliResult<SentFile> {
        Ok((
            name.to_owned(),
            file_io::read(&self.setup.folder.path(path))?,
        ))
    }

    fn common_files(&self, server: &Server, inspection: &Inspection) -> CliResult<Vec<SentFile>> {
        let folder = &self.setup.folder;
        let is_watcher = self.is_watcher(server);
        let bundle = folder.list("bundle");
        let mut names: Vec<String> = bundle.iter().map(|it| format!("bundle/{it}")).collect();
        names.extend(is_watcher.then(|| "canary.key".to_owned()));
        names.extend((is_watcher && folder.has(READ_KEY_FILE)).then(|| READ_KEY_FILE.to_owned()));
        let settings = self.settings(server, inspection).into_bytes();
        let settings = ("settings".to_owned(), settings);
        let files = names.iter().map(|name| self.read_file(name, name));
        files
            .chain([self.read_file("ca.crt", "ca/ca.crt"), Ok(settings)])
            .collect()
    }

    /// The variables that `prepare-machine` lists.
    fn settings(&self, server: &Server, inspection: &Inspection) -> String {
        let answers = &self.setup.answers;
        let servers = inspection.servers.iter();
        let hosts: Vec<&str> = servers.map(|it| it.name.text.as_str()).collect();
        let watch_mode = if self.is_watcher(server) {
            "canary"
        } else {
            ""
        };
        let second_pages = answers.second_pages.clone().unwrap_or_default();
        let names = certificate_names(server, inspection).join(" ");
        let variables = [
            ("FINGERPRINT", self.cluster.fingerprint.to_string()),
            (
                "KIND",
                if answers.is_drill { "drill" } else { "" }.to_owned(),
            ),
            ("NODES", self.cluster.nodes.join(",")),
            ("MACHINES", hosts.join(" ")),
            ("SOURCES", self.source_addresses(inspection).join(" ")),
            ("READERS", answers.readers.clone().unwrap_or_default()),
            ("PAGES", answers.pages.clone()),
            ("SECOND_PAGES", second_pages),
            ("ID", server.node_id.clone().unwrap_or_default()),
            ("HOST", server.name.text.clone()),
            ("NODE_OPTIONS", self.node_options(inspection)),
            ("CERTIFICATE_NAMES", names),
            ("WATCH", watch_mode.to_owned()),
            ("WATCHERS", self.watchers().join(" ")),
            ("ALERTS", self.hosting.alerts.clone()),
        ];
        variables
            .map(|(name, value)| format!("{name}={}\n", shell::word(&value)))
            .concat()
    }

    /// The addresses from which the machines call, also those that do not answer now.
    fn source_addresses(&self, inspection: &Inspection) -> Vec<String> {
        let servers = inspection.servers.iter();
        let sources = servers.filter_map(|it| self.hosting.machines.get(&it.name.text));
        sources.flatten().map(ToString::to_string).collect()
    }

    fn node_options(&self, inspection: &Inspection) -> String {
        let mut networks = self.hosting.desk_networks.clone();
        if !networks.is_empty() {
            // Any machine may later run the canary, which reads headquarters' queues.
            let addresses = inspection.servers.iter().filter_map(|it| it.name.address());
            networks.extend(
                addresses
                    .map(|it| it.to_string())
                    .chain(self.source_addresses(inspection)),
            );
        }
        let zone = format!("--time-zone {}", self.setup.answers.time_zone);
        let round_trip = format!("--round-trip {}", self.hosting.round_trip_ms);
        let networks = networks.iter().map(|it| format!("--desk-network {it}"));
        let options = [zone, round_trip].into_iter().chain(networks);
        options.collect::<Vec<_>>().join(" ")
    }
}

/// The names for a machine's certificate. There are none if the certificate is left unchanged.
fn certificate_names<'s>(server: &'s Server, inspection: &'s Inspection) -> Vec<&'s str> {
    // A name that has no answer now may still be this machine's, so its certificate stays.
    let can_decide_names =
        server.is_new() || inspection.card_hosts.iter().all(|it| !it.ipv4.is_empty());
    if !can_decide_names || server.node_id.is_none() {
        return Vec::new();
    }
    let card_hosts = inspection.card_hosts.iter();
    let own_names =
        card_hosts.filter(|it| it.same_machine(&server.name) && it.text != server.name.text);
    let names = own_names.chain([&server.name]);
    names.map(|it| it.text.as_str()).collect()
}

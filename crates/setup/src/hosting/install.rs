//! Gives each machine its files and settings, and runs `prepare-machine` with them.

use cluster_client::{CliError, CliResult, Exit, Narrator, file_io, shell};

use super::dns::DnsName;
use super::inspection::{Inspection, recheck_ports};
use super::server::Server;
use super::settings::{PACKAGE_FILE, Package};
use super::ssh::SentFile;
use super::{Installer, READ_KEY_FILE};
use crate::deployment::files_with_own_passphrase;

impl<N: Narrator> Installer<'_, N> {
    /// Prepares every usable machine, and tries its ports again. New machines need the machines' `passphrase`. The
    /// others get another version of the package only with `is_upgrade`.
    pub fn install(
        &mut self,
        inspection: &mut Inspection,
        package: &Package,
        passphrase: Option<&str>,
        is_upgrade: bool,
    ) -> CliResult<()> {
        for server in inspection.servers.iter().filter(|it| it.is_usable()) {
            let sources = server.facts().into_iter().flat_map(|it| it.sources.clone());
            let host = server.dns_name.text.clone();
            self.hosting.machines.insert(host, sources.collect());
        }
        self.save_settings()?;
        for index in 0..inspection.servers.len() {
            let Some(server) = inspection.servers.get(index).filter(|it| it.is_usable()) else {
                continue;
            };
            if server.is_new() {
                let message = format!("installing {}, which takes a few minutes", server.label());
                self.narrator.say(&message);
            }
            let mut files = self.common_files(server, inspection)?;
            let is_other_version = server.facts().is_some_and(|it| {
                it.version != package.version && it.unmet_dependencies.is_empty()
            });
            if is_other_version && (server.is_new() || is_upgrade) {
                files.push(self.read_file(PACKAGE_FILE, PACKAGE_FILE)?);
            }
            if let (Some(id), Some(passphrase), true) =
                (&server.node_id, passphrase, server.is_new())
            {
                let dir = self.deployment.machine_folder(id);
                let keys = files_with_own_passphrase(&dir, passphrase)?.into_iter();
                files.extend(keys.map(|(name, text)| (name, text.into_bytes())));
            }
            self.prepare(inspection, index, &files)?;
        }
        recheck_ports(&mut inspection.servers, package);
        Ok(())
    }

    /// Starts the alerts, which would have fired while the cluster had not begun.
    pub fn start_monitoring(&mut self, inspection: &mut Inspection) -> CliResult<()> {
        self.narrator.say("adding backups and alerts");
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

    /// Before the start a needed machine's failure ends the run. Afterwards the other machines are still served.
    fn prepare(
        &mut self,
        inspection: &mut Inspection,
        index: usize,
        files: &[SentFile],
    ) -> CliResult<()> {
        let Some(server) = inspection.servers.get_mut(index) else {
            return Ok(());
        };
        if let Some(Err(error)) = server.ssh().map(|ssh| ssh.run_prepare_script(files)) {
            let log = "/var/log/tally-prepare.log on that machine has the whole output";
            if server.is_required && !self.has_cluster_started() {
                let what = format!("{} could not be installed", server.label());
                return Err(CliError::new(Exit::Failed, what)
                    .why_each(error.to_string().lines())
                    .advise(log));
            }
            let fault = format!("it could not be prepared; {log}:\n{error}");
            server.faults.push(fault);
            return Ok(());
        }
        let has_certificate = !certificate_names(server, &inspection.card_hosts).is_empty();
        let mut parts = vec!["firewall"];
        parts.extend(server.node_id.is_some().then_some("node"));
        parts.extend(has_certificate.then_some("certificate"));
        parts.extend(self.is_watcher(server).then_some("backups, alerts, canary"));
        let message = format!("✓ {}: {}", server.label(), parts.join(", "));
        self.narrator.say(&message);
        self.hosting.installed.extend(server.node_id.clone());
        server.is_prepared = true;
        self.save_settings()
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
        self.watchers().contains(&server.dns_name.text)
    }

    fn read_file(&self, name: &str, path: &str) -> CliResult<SentFile> {
        Ok((name.to_owned(), file_io::read(&self.folder().path(path))?))
    }

    fn common_files(&self, server: &Server, inspection: &Inspection) -> CliResult<Vec<SentFile>> {
        let folder = self.folder();
        let is_watcher = self.is_watcher(server);
        let bundle = folder.names_in("bundle");
        let mut names: Vec<String> = bundle.iter().map(|it| format!("bundle/{it}")).collect();
        names.extend(is_watcher.then(|| "canary.key".to_owned()));
        names.extend((is_watcher && folder.has(READ_KEY_FILE)).then(|| READ_KEY_FILE.to_owned()));
        let settings = self.settings(server, inspection)?.into_bytes();
        let settings = ("settings".to_owned(), settings);
        let files = names.iter().map(|name| self.read_file(name, name));
        files
            .chain([self.read_file("ca.crt", "ca/ca.crt"), Ok(settings)])
            .collect()
    }

    /// The variables that `prepare-machine` lists.
    fn settings(&self, server: &Server, inspection: &Inspection) -> CliResult<String> {
        let deployment = self.deployment;
        let servers = inspection.servers.iter();
        let hosts: Vec<&str> = servers.map(|it| it.dns_name.text.as_str()).collect();
        let word_if = |is_set: bool, word: &str| if is_set { word } else { "" }.to_owned();
        let pages = &deployment.page_addresses;
        let page = |index: usize| pages.get(index).cloned().unwrap_or_default();
        let readers = deployment.readers_address.clone().unwrap_or_default();
        let names = certificate_names(server, &inspection.card_hosts).join(" ");
        let variables = [
            ("FINGERPRINT", self.fingerprint().to_string()),
            ("KIND", word_if(deployment.is_drill, "drill")),
            ("NODES", self.node_addresses()?.join(",")),
            ("MACHINES", hosts.join(" ")),
            ("SOURCES", self.source_addresses(inspection).join(" ")),
            ("READERS", readers),
            ("PAGES", page(0)),
            ("SECOND_PAGES", page(1)),
            ("ID", server.node_id.clone().unwrap_or_default()),
            ("HOST", server.dns_name.text.clone()),
            ("NODE_OPTIONS", self.node_options(inspection)),
            ("CERTIFICATE_NAMES", names),
            ("WATCH", word_if(self.is_watcher(server), "canary")),
            ("WATCHERS", self.watchers().join(" ")),
            ("ALERTS", self.hosting.alerts.clone()),
        ];
        let lines =
            variables.map(|(name, value)| format!("{name}={}\n", shell::quote_word(&value)));
        Ok(lines.concat())
    }

    /// The addresses from which the machines call, also those that do not answer now.
    fn source_addresses(&self, inspection: &Inspection) -> Vec<String> {
        let servers = inspection.servers.iter();
        let sources = servers.filter_map(|it| self.hosting.machines.get(&it.dns_name.text));
        sources.flatten().map(ToString::to_string).collect()
    }

    fn node_options(&self, inspection: &Inspection) -> String {
        let mut networks = self.hosting.desk_networks.clone();
        if !networks.is_empty() {
            // Any machine may later run the canary, which reads headquarters' queues.
            let servers = inspection.servers.iter();
            let addresses = servers.filter_map(|it| it.dns_name.only_ipv4());
            networks.extend(addresses.map(|it| it.to_string()));
            networks.extend(self.source_addresses(inspection));
        }
        let zone = format!("--time-zone {}", self.deployment.time_zone);
        let round_trip = format!("--round-trip {}", self.hosting.round_trip_ms);
        let networks = networks.iter().map(|it| format!("--desk-network {it}"));
        let options = [zone, round_trip].into_iter().chain(networks);
        options.collect::<Vec<_>>().join(" ")
    }
}

/// The names for a machine's certificate. There are none if the certificate is left unchanged.
fn certificate_names<'s>(server: &'s Server, card_hosts: &'s [DnsName]) -> Vec<&'s str> {
    // A name that has no answer now may still be this machine's, so its certificate stays.
    let can_decide_names = server.is_new() || card_hosts.iter().all(|it| !it.ipv4.is_empty());
    if !can_decide_names || server.node_id.is_none() {
        return Vec::new();
    }
    let is_own =
        |it: &&DnsName| it.is_same_machine(&server.dns_name) && it.text != server.dns_name.text;
    let names = card_hosts.iter().filter(is_own).chain([&server.dns_name]);
    names.map(|it| it.text.as_str()).collect()
}

//! Makes a rehearsal whose nodes run ready for people, and watches its health.

use std::sync::Arc;

use admin::auditor::log_monitor::LogMonitor;
use admin::cluster::ClusterStart;
use admin::desks::DeskClient;
use admin::health::{LatestHealth, Monitor, Targets, Verdict};
use admin::members::View;
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::{CliResult, Client, Exit, Narrator, OrFail, bundle, file_io};

use super::{Proxy, Rehearsal, START_STEP};
use crate::units::read_key;

const NO_CONNECTIONS: &str = "cannot set up the connections";

impl Rehearsal {
    /// Waits for the nodes, and warns of the cluster's problems. At the first start and after a reset, it also founds the
    /// cluster, activates headquarters' cards, and sends the acts that the reset has kept.
    pub async fn finish_startup(&self, narrator: impl Narrator) -> CliResult<()> {
        narrator.say("waiting for the nodes");
        let (connections, nodes, ca_pem) = self.connect()?;
        if !self.has_started() {
            let desks = DeskClient::open(&nodes, &ca_pem).or_fail(Exit::Usage, NO_CONNECTIONS)?;
            self.initialize(&connections).await?;
            let client = Client::new(connections.clone(), Arc::clone(&self.election));
            self.activate_cards(&client, &desks).await?;
            self.resend_kept_acts(narrator, &client).await?;
            self.folder.run_if_changed(START_STEP, "", || Ok(()))?;
        }
        let view = View::fetch_until(&connections, is_healthy).await;
        for problem in Verdict::of_nodes(&view).faults() {
            narrator.warn(&problem);
        }
        Ok(())
    }

    async fn initialize(&self, connections: &Connections) -> CliResult<()> {
        // A reset has removed the old log's receipts from this folder since the election was opened.
        let path = self.folder.path("bundle");
        let start = ClusterStart {
            connections,
            bundle: &bundle::read_folder(&path).or_unreadable(&path)?,
            election: &self.election,
            key: &read_key(&self.key_file("admin", 1))?,
        };
        View::fetch_until(connections, |view| view.silent_addresses().next().is_none()).await;
        start.initialize().await?;
        View::fetch_until(connections, is_healthy).await;
        Ok(())
    }

    /// Watches the rehearsal until the runtime ends. It sends no test reports, so the log has only what people and
    /// drills have sent.
    pub fn watch_health(&self, narrator: impl Narrator, proxy: &Proxy) -> CliResult<LatestHealth> {
        let (connections, nodes, ca_pem) = self.connect()?;
        let [first, second, results_site] = proxy.urls().map(|url| url.parse().ok());
        let targets = Targets {
            nodes,
            ca_pem,
            card_sites: [first, second],
            results_site,
            backups: None,
        };
        let monitor =
            Monitor::new(targets).or_fail(Exit::Failed, "cannot start the health page")?;
        let health = monitor.latest_health();
        let log_monitor =
            LogMonitor::new(self.folder.path("health"), connections, self.fingerprint());
        tokio::spawn(log_monitor.watch(narrator, monitor.comparison_sink(|it| &mut it.log)));
        tokio::spawn(monitor.watch(|| None));
        Ok(health)
    }

    /// Also returns the nodes' addresses, and the authority of their certificates.
    fn connect(&self) -> CliResult<(Connections, Vec<NodeAddress>, Vec<u8>)> {
        let ca_pem = file_io::read(&self.folder.path("ca.crt"))?;
        let plans = self.settings.ports.node_plans().into_iter();
        let nodes: Result<Vec<NodeAddress>, _> =
            plans.map(|it| it.api_address.to_string().parse()).collect();
        let nodes = nodes.or_fail(Exit::Usage, NO_CONNECTIONS)?;
        let connections =
            Connections::open(&nodes, &ca_pem).or_fail(Exit::Usage, NO_CONNECTIONS)?;
        Ok((connections, nodes, ca_pem))
    }
}

fn is_healthy(view: &View) -> bool {
    Verdict::of_nodes(view).faults().is_empty()
}

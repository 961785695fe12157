//! The health page of a rehearsal. It sends no test reports, so the log has only what people and drills have sent.

use admin::health::{Monitor, Targets};
use axum::Router;

use super::proxy::Proxy;
use super::rehearsal::Rehearsal;
use crate::cli::administrator::log_monitor::LogMonitor;
use crate::cli::shared::{CliResult, Exit, OrFail, file_io, listener};

/// Watches the rehearsal and serves the page, with the documents, until the runtime ends.
pub(super) async fn serve(
    rehearsal: &Rehearsal,
    proxy: &Proxy,
    documents: Router,
) -> CliResult<()> {
    let cluster = rehearsal.cluster();
    let network = cluster.network()?;
    let addresses = proxy.addresses_on_cards();
    let site = |address: Option<String>| address?.parse().ok();
    let monitor = Monitor::new(Targets {
        ca_pem: file_io::read(network.ca_file()?)?,
        nodes: network.nodes.clone(),
        card_sites: [Some(addresses.first), addresses.second].map(site),
        results_site: site(addresses.readers_address),
        backups: None,
    });
    let monitor = monitor.or_fail(Exit::Failed, "cannot start the health page")?;
    let address = proxy.listen_address(rehearsal.settings.ports.health_address());
    listener::serve(address, monitor.latest_health().routes().merge(documents)).await?;
    let folder = rehearsal.folder.path("health");
    let log_monitor = LogMonitor::new(folder, network.connect()?, cluster.fingerprint);
    tokio::spawn(log_monitor.watch(monitor.comparison_sink(|it| &mut it.log)));
    tokio::spawn(monitor.watch(|| None));
    Ok(())
}

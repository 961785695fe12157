//! The health page of a rehearsal. It sends no test reports, so the log has only what people and drills have sent.

use axum::Router;
use health::{Monitor, Targets};
use receipt::Fingerprint;

use super::proxy::Proxy;
use super::rehearsal::Rehearsal;
use crate::cli::administrator::log_monitor::LogMonitor;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{Exit, OrFail, Outcome, files, listener};

/// Watches the rehearsal and serves the page, with the documents, until the runtime ends.
pub(super) async fn serve(rehearsal: &Rehearsal, proxy: &Proxy, documents: Router) -> Outcome<()> {
    let network = rehearsal.cluster().network()?;
    let CardAddresses {
        first,
        second,
        readers,
        ..
    } = proxy.addresses_on_cards();
    let monitor = Monitor::new(Targets {
        ca_pem: files::read(network.ca_file()?)?,
        nodes: network.nodes.clone(),
        card_sites: [first.parse().ok(), second.and_then(|it| it.parse().ok())],
        results_site: readers.and_then(|it| it.parse().ok()),
        backups: None,
    });
    let monitor = monitor.or_fail(Exit::Failed, "cannot start the health page")?;
    let address = proxy.listen_address(rehearsal.settings.ports.health_address());
    listener::serve(address, monitor.latest_health().routes().merge(documents)).await?;
    let fingerprint = Fingerprint::of(*rehearsal.election.genesis());
    LogMonitor::new(
        rehearsal.folder.path("health"),
        network.connect()?,
        fingerprint,
    )
    .spawn_for(&monitor);
    tokio::spawn(monitor.watch(|| None));
    Ok(())
}

//! The health page of a rehearsal. It sends no test reports, so the log has only what people and drills have sent.

use health::{Observer, Targets};
use receipt::Fingerprint;

use super::proxy::Proxy;
use super::rehearsal::Rehearsal;
use crate::cli::administrator::log_memory::LogMemory;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{Exit, OrFail, Outcome, files, listener};

/// Watches the rehearsal and serves the page until the runtime ends.
pub(super) async fn serve(rehearsal: &Rehearsal, proxy: &Proxy) -> Outcome<()> {
    let network = rehearsal.cluster().network()?;
    let CardAddresses { first, second } = proxy.addresses_on_cards();
    let observer = Observer::new(Targets {
        ca_pem: files::read(network.ca_file()?)?,
        nodes: network.nodes.clone(),
        addresses: [first.parse().ok(), second.and_then(|it| it.parse().ok())],
        readers: first.parse().ok(),
        backups: None,
    });
    let observer = observer.or_fail(Exit::Failed, "cannot start the health page")?;
    let address = proxy.public(rehearsal.saved.ports.health());
    listener::serve(address, observer.latest().routes()).await?;
    let pin = Fingerprint::of(*rehearsal.election.genesis());
    LogMemory::new(rehearsal.folder.path("health"), network.connect()?, pin).report_to(&observer);
    tokio::spawn(observer.watch(|| None));
    Ok(())
}

//! Sends the notes of a replayed night to a cluster, and recomputes the results from its log. `tally import` signs them.

use admin::auditor::log::fetch;
use caucus::{Basis, Results};
use cluster_client::connection::Connections;
use cluster_client::disk::Directory;
use cluster_client::outbox::{EntryName, Outbox};
use cluster_client::retry::Delivery;
use cluster_client::{CliError, CliResult, Client, Exit, OrFail as _};
use futures::StreamExt as _;
use receipt::Bundle;
use tlog::SignedNote;

use crate::notes::{deliver, no_receipt_failure};

const MAX_IN_FLIGHT: usize = 32;

#[derive(Debug)]
pub struct ReplayedNote<'n> {
    /// A few words that describe it.
    pub description: &'static str,
    pub note: &'n SignedNote,
}

#[derive(Debug)]
pub struct ReplaySender<'s> {
    pub client: &'s Client,
    pub outbox: &'s Outbox<Directory>,
    /// Saves a note in the outbox, and returns its name there.
    pub save: fn(&Outbox<Directory>, &SignedNote) -> CliResult<EntryName>,
}

impl ReplaySender<'_> {
    /// Sends the reports side by side, and then the acts in their order. It stops at the first note without a receipt.
    /// `on_receipt` gets the number of receipts so far.
    pub async fn send_all(
        &self,
        reports: &[ReplayedNote<'_>],
        acts: &[ReplayedNote<'_>],
        on_receipt: impl Fn(usize),
    ) -> CliResult<()> {
        let mut receipt_count = 0_usize;
        for (notes, limit) in [(reports, MAX_IN_FLIGHT), (acts, 1)] {
            let sends = notes.iter().map(|note| self.send(note));
            let mut in_flight = futures::stream::iter(sends).buffer_unordered(limit);
            while let Some(result) = in_flight.next().await {
                result?;
                receipt_count = receipt_count.saturating_add(1);
                on_receipt(receipt_count);
            }
        }
        Ok(())
    }

    async fn send(&self, replayed: &ReplayedNote<'_>) -> CliResult<()> {
        let name = (self.save)(self.outbox, replayed.note)?;
        let what = format!("{} has no receipt", replayed.description);
        match deliver(self.client, self.outbox, &name, replayed.note).await? {
            Delivery::Receipted(_) => Ok(()),
            Delivery::Refused { refusal, .. } => {
                let why = format!("it was refused ({}): {}", refusal.code, refusal.message);
                Err(CliError::new(Exit::Refused, what).why(why))
            }
            Delivery::NoReceiptYet(status) => Err(no_receipt_failure(&what, &status)),
        }
    }
}

/// The results that the leaves of the first node give.
pub async fn results_of_log(
    connections: &Connections,
    bundle: &Bundle,
) -> CliResult<Option<Results>> {
    let entries = fetch::fetch_log(connections, 0).await.map_err(|error| {
        CliError::new(Exit::NoAnswer, "cannot fetch the log").why(error.to_string())
    })?;
    let state = fetch::recompute(bundle, &entries)
        .or_fail(Exit::Invalid, "the cluster's log is not valid")?;
    Ok(ledger::View::new(&state).results(Basis::Reported)?)
}

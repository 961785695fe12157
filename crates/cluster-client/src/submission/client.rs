//! A client of one election. It sends signed notes and accepts only receipts that verify.
//!
//! When a node is replaced, the keys that may sign receipts change. If a receipt does not verify, the
//! client therefore fetches the bundle again and checks it against the same first manifest. Meanwhile it
//! continues to send the note.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use ledger::Effect;
use parking_lot::RwLock;
use receipt::{Election, Leaf, Receipt, UnverifiedReceipt};
use tlog::SignedNote;
use tokio::sync::Notify;

use crate::bundle;
use crate::clock::{Clock as _, SystemClock};
use crate::connection::Connections;
use crate::retry::{Delivery, DeliveryReceipt, RetrySchedule, SlowNodes, deliver};

/// Connections, and the election that verifies receipts. Clones share both, and what is known of slow
/// nodes. Any number of notes may be sent at the same time.
#[derive(Debug, Clone)]
pub struct Client {
    connections: Connections,
    election: Arc<Election>,
    /// The same election with the newest versions that were fetched.
    newest: Arc<RwLock<Arc<Election>>>,
    schedule: RetrySchedule,
    /// How often the notes may have been sent before, without a receipt. `None` if they may have one.
    earlier_attempts: Option<u32>,
    clock: SystemClock,
    slow_nodes: Arc<SlowNodes>,
}

const REFETCH_PAUSE: Duration = Duration::from_millis(500);

impl Client {
    /// A client with the default schedule, which suits a person at a keyboard.
    pub fn new(connections: Connections, election: Arc<Election>) -> Client {
        connections.expect_election(election.genesis());
        Client {
            connections,
            newest: Arc::new(RwLock::new(Arc::clone(&election))),
            election,
            schedule: RetrySchedule::default(),
            earlier_attempts: None,
            clock: SystemClock::start(),
            slow_nodes: Arc::default(),
        }
    }

    #[must_use]
    pub fn with_schedule(mut self, schedule: RetrySchedule) -> Client {
        self.schedule = schedule;
        self
    }

    /// For notes that were never sent before: "already recorded" can then only mean this client's own earlier attempt.
    #[must_use]
    pub fn sending_new_notes(mut self, are_new: bool) -> Client {
        self.earlier_attempts = are_new.then_some(0);
        self
    }

    /// For notes that wait in an outbox: "already recorded" then means an attempt of this run or of an earlier one.
    #[must_use]
    pub fn sending_waiting_notes(mut self) -> Client {
        self.earlier_attempts = Some(1);
        self
    }

    pub fn connections(&self) -> &Connections {
        &self.connections
    }

    pub fn election(&self) -> &Election {
        &self.election
    }

    /// Sends a signed note until a receipt for it verifies, the nodes refuse it, or the time is over.
    /// Store the note durably before this call.
    pub async fn submit_signed(&self, note: &SignedNote) -> Delivery<Receipt> {
        let bad_receipt = Notify::new();
        let delivering = deliver(
            &self.connections,
            &self.clock,
            &self.schedule,
            &self.slow_nodes,
            note.bytes(),
            |receipt| {
                verify_receipt_for(&self.newest(), note, receipt)
                    .inspect_err(|_| bad_receipt.notify_one())
            },
        );
        let mut delivery = tokio::select! {
            delivery = delivering => delivery,
            never = self.refresh_bundle(&bad_receipt) => match never {},
        };
        if let Some(earlier_attempts) = self.earlier_attempts
            && let Delivery::Receipted(delivery_receipt) = &mut delivery
            && delivery_receipt.attempts.saturating_add(earlier_attempts) > 1
        {
            delivery_receipt.effect = effect_after_retries(delivery_receipt);
        }
        delivery
    }

    fn newest(&self) -> Arc<Election> {
        Arc::clone(&self.newest.read())
    }

    /// Fetches the bundle whenever a receipt has not verified. A bundle that is older, or of another
    /// election, is ignored.
    async fn refresh_bundle(&self, bad_receipt: &Notify) -> Infallible {
        loop {
            bad_receipt.notified().await;
            let known_election = self.newest();
            if let Ok(Some((_, newer_election))) =
                bundle::fetch_newer(&self.connections, &known_election).await
            {
                let mut newest = self.newest.write();
                if newer_election.versions_in_force() > newest.versions_in_force() {
                    *newest = Arc::new(newer_election);
                }
            }
            self.clock.sleep(REFETCH_PAUSE).await;
        }
    }
}

/// An attempt without an answer may have recorded the note, and the next one then hears "already recorded". That is no
/// earlier report. Only for a report that is not the current one does the answer hide what recording it did.
fn effect_after_retries(delivery: &DeliveryReceipt<Receipt>) -> Effect {
    if delivery.effect != Effect::AlreadyRecorded {
        return delivery.effect;
    }
    let Leaf::Submission(report) = delivery.receipt.leaf() else {
        return Effect::Applied;
    };
    match delivery.head {
        Some(head) if head.hash != delivery.receipt.leaf_hash() => Effect::AlreadyRecorded,
        Some(_) if report.supersedes.is_some() => Effect::Corrected,
        Some(_) => Effect::Recorded,
        None => Effect::AlreadyRecorded,
    }
}

/// Verifies a receipt and checks that it is for this note. It compares texts, not bytes, because the same
/// text signed twice is one leaf.
pub fn verify_receipt_for(
    election: &Election,
    note: &SignedNote,
    bytes: &[u8],
) -> Result<Receipt, String> {
    let unverified = UnverifiedReceipt::parse(bytes).map_err(|error| error.to_string())?;
    let receipt = verify_receipt(&unverified, election)?;
    match SignedNote::parse(receipt.entry()) {
        Ok(recorded_note) if recorded_note.text_hash() == note.text_hash() => Ok(receipt),
        Ok(_) | Err(_) => Err("it is a receipt for another note".to_owned()),
    }
}

/// The receipt if it is valid in this election, or the reason why it is not.
pub fn verify_receipt(
    unverified: &UnverifiedReceipt,
    election: &Election,
) -> Result<Receipt, String> {
    let verification = unverified.verify(election);
    let receipt = verification.receipt().cloned();
    receipt.ok_or_else(|| verification.summary())
}

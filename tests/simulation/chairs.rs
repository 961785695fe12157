//! The simulated chairs. They use the client's real outbox and retry code, over a simulated network
//! and a simulated laptop disk that loses unsynced data.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use caucus::SubmissionId;
use cluster_client::answer::{NodeAnswer, NodeFailure};
use cluster_client::clock::Clock;
use cluster_client::disk::Disk;
use cluster_client::outbox::{EntryName, Outbox, UnprovenRecord};
use cluster_client::retry::{Courier, Delivery, RetrySchedule, SlowNodes, deliver};
use cluster_client::verify_receipt_for;
use ledger::Outcome;
use receipt::Receipt;
use testkit::Random;
use tests::history::{Op, OperationKind, WriteOutcome};
use tlog::UnixSeconds;
use tokio::time::{sleep, timeout};

use crate::host_state::{HostState, now_micros};
use crate::promises::Promises;
use crate::stage::SimulationStage;
use crate::wire::{self, NoAnswer, Request, Submit};

/// A chair's laptop: a folder that keeps track of what is synced.
#[derive(Clone, Debug, Default)]
pub struct Laptop(Arc<Mutex<Files>>);

#[derive(Debug, Default)]
struct Files {
    /// The files as programs see them.
    visible: BTreeMap<String, Vec<u8>>,
    /// The files that remain after a power cut.
    durable: BTreeMap<String, Vec<u8>>,
}

impl Laptop {
    /// Cuts the power: unsynced changes are lost.
    fn lose_power(&self) {
        let mut files = self.0.lock().unwrap();
        files.visible = files.durable.clone();
    }
}

impl Disk for Laptop {
    fn list(&self) -> io::Result<Vec<String>> {
        Ok(self.0.lock().unwrap().visible.keys().cloned().collect())
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        let files = self.0.lock().unwrap();
        let found = files.visible.get(name).cloned();
        found.ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn create(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let mut files = self.0.lock().unwrap();
        files.visible.insert(name.to_owned(), bytes.to_vec());
        Ok(())
    }

    fn sync(&self, _name: &str) -> io::Result<()> {
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut files = self.0.lock().unwrap();
        let bytes = files.visible.remove(from).ok_or(io::ErrorKind::NotFound)?;
        files.visible.insert(to.to_owned(), bytes);
        Ok(())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let mut files = self.0.lock().unwrap();
        let removed = files.visible.remove(name).map(drop);
        removed.ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn sync_directory(&self) -> io::Result<()> {
        let mut files = self.0.lock().unwrap();
        files.durable = files.visible.clone();
        Ok(())
    }
}

/// Virtual time for the client's retry code.
struct VirtualClock;

impl Clock for VirtualClock {
    fn unix(&self) -> UnixSeconds {
        UnixSeconds::new(now_micros() / 1_000_000)
    }

    fn monotonic(&self) -> Duration {
        Duration::from_micros(now_micros())
    }

    async fn sleep(&self, duration: Duration) {
        sleep(duration).await;
    }
}

/// Connections to the nodes.
struct NodeConnections {
    nodes: usize,
}

impl Courier for NodeConnections {
    fn nodes(&self) -> usize {
        self.nodes
    }

    async fn carry(
        &self,
        node: usize,
        note: &[u8],
        wait_limit: Duration,
    ) -> Result<NodeAnswer, NodeFailure> {
        let submit = Submit {
            note: note.to_vec(),
            patience_ms: wait_limit.as_millis() as u64,
        };
        let request = Request {
            submit: Some(submit),
            ..Request::default()
        };
        let to = 1 + node as u64;
        let answer = wire::ask(to, &request, wait_limit + Duration::from_millis(300)).await;
        let answer = answer.map_err(|no_answer| match no_answer {
            NoAnswer::Broken => NodeFailure::Unreachable("no connection".to_owned()),
            NoAnswer::TimedOut => NodeFailure::TimedOut,
        })?;
        let Ok(outcome) = Outcome::decode(&answer.outcome) else {
            return Err(NodeFailure::Unavailable(answer.error));
        };
        let receipt = (!answer.receipt.is_empty()).then(|| answer.receipt.into());
        let response = proto::convert::answer::SubmitAnswer { outcome, receipt };
        Ok(NodeAnswer::read(response.into()).unwrap())
    }
}

/// What the clients of a run have observed, and counts of their actions.
#[derive(Default)]
pub struct Observations {
    pub ops: Vec<Op>,
    /// Number of laptops that lost power during a delivery.
    pub laptop_power_cuts: u64,
    /// Number of notes that were sent again, although another client had already sent them.
    pub resent_notes: u64,
    /// Number of keystrokes at headquarters that were recorded.
    pub keystrokes: u64,
    /// Valid notes that were refused, with the reason.
    pub refused_notes: Vec<(usize, String)>,
    /// Numbers of the notes that got a receipt.
    pub receipted_notes: std::collections::BTreeSet<usize>,
    /// Whether the readers and the headquarters should stop.
    pub should_stop: bool,
}

/// Data that all clients share.
#[derive(Clone)]
pub struct SharedClientState {
    pub stage: Arc<SimulationStage>,
    pub observed: Arc<Mutex<Observations>>,
    /// The receipts that they got.
    pub promises: Arc<Mutex<Promises>>,
    /// The nodes' hosts, to check their disks at the moment of a receipt.
    pub hosts: Vec<HostState>,
    pub seed: u64,
    /// How many of a thousand deliveries are interrupted by a power cut of the laptop.
    pub laptop_cuts_per_mille: u64,
    /// The pause between two notes of one chair, in milliseconds.
    pub pause_ms: u64,
}

/// One chair. It puts every `chair_count`-th note, starting with `number`, into its outbox and sends it to
/// the nodes.
pub async fn run_chair(
    clients: SharedClientState,
    number: u64,
    chair_count: u64,
) -> Result<(), Box<dyn std::error::Error>> {
    let mut generator = Random::new(clients.seed * 31 + number);
    let outbox = Outbox::new(Laptop::default());
    let notes = clients.stage.notes.iter().enumerate();
    let own_notes = notes.filter(|(index, _)| {
        clients.stage.is_report(*index) && *index as u64 % chair_count == number
    });
    if number == 0 {
        let name = entry_name_of(0);
        outbox.store(&name, clients.stage.notes[0].bytes())?;
        while clients
            .send_entry(number, &outbox, &name, &mut generator)
            .await
        {}
    }
    while !clients
        .observed
        .lock()
        .unwrap()
        .receipted_notes
        .contains(&0)
    {
        sleep(Duration::from_millis(10)).await;
    }
    for (index, note) in own_notes {
        sleep(Duration::from_millis(
            clients.pause_ms / 2 + generator.below(clients.pause_ms),
        ))
        .await;
        let name = entry_name_of(index);
        outbox.store(&name, note.bytes())?;
        // From here on the note must be sent, whatever happens to the laptop.
        loop {
            let open: Vec<_> = outbox
                .list()?
                .into_iter()
                .filter(|entry| entry.state.is_unfinished())
                .collect();
            assert!(
                outbox.list()?.iter().any(|entry| entry.name == name),
                "note {index} is missing from the outbox"
            );
            if open.is_empty() {
                break;
            }
            for entry in open {
                clients
                    .send_entry(number, &outbox, &entry.name, &mut generator)
                    .await;
            }
        }
    }
    Ok(())
}

/// The administrator who records the manifest's successor, once the replacement of a node has begun.
pub async fn run_administrator(
    clients: SharedClientState,
    number: usize,
) -> Result<(), Box<dyn std::error::Error>> {
    while !clients.promises.lock().unwrap().is_replacing_node {
        sleep(Duration::from_millis(10)).await;
    }
    let mut generator = Random::new(clients.seed * 47);
    let outbox = Outbox::new(Laptop::default());
    let name = entry_name_of(number);
    outbox.store(&name, clients.stage.notes[number].bytes())?;
    while clients.send_entry(98, &outbox, &name, &mut generator).await {}
    Ok(())
}

fn entry_name_of(index: usize) -> EntryName {
    let mut id = [0; 16];
    id[8..].copy_from_slice(&(index as u64).to_be_bytes());
    EntryName::new("note", &SubmissionId::from_bytes(id))
}

impl SharedClientState {
    /// Sends an entry of the outbox. Returns whether the entry is still open afterwards.
    async fn send_entry(
        &self,
        client: u64,
        outbox: &Outbox<Laptop>,
        name: &EntryName,
        generator: &mut Random,
    ) -> bool {
        let bytes = outbox.disk().read(&format!("{name}.note")).unwrap();
        let number = self.note_number(&bytes);
        let schedule = RetrySchedule {
            time_limit: Duration::from_secs(6),
            cosignature_wait: Duration::from_millis(900),
            hedge_delay: Duration::from_millis(300),
            ..RetrySchedule::default()
        };
        let connections = NodeConnections {
            nodes: self.stage.host_count as usize,
        };
        let invoked_at = now_micros();
        let slow_nodes = SlowNodes::default();
        let delivery_future = deliver(
            &connections,
            &VirtualClock,
            &schedule,
            &slow_nodes,
            &bytes,
            |receipt| self.verify_receipt(number, receipt),
        );
        let is_cut = generator.below(1_000) < self.laptop_cuts_per_mille;
        let time_limit = Duration::from_millis(if is_cut {
            1 + generator.below(40)
        } else {
            60_000
        });
        let Ok(delivery) = timeout(time_limit, delivery_future).await else {
            outbox.disk().lose_power();
            self.observed.lock().unwrap().laptop_power_cuts += 1;
            self.record_write(client, invoked_at, number, WriteOutcome::Unknown);
            return true;
        };
        match delivery {
            Delivery::Receipted(receipted) => {
                let index = receipted.receipt.index().get();
                self.record_write(client, invoked_at, number, WriteOutcome::Leaf(index));
                self.observed.lock().unwrap().receipted_notes.insert(number);
                outbox.store_receipt(name, &receipted.bytes).unwrap();
                false
            }
            Delivery::Refused { refusal, .. } => {
                self.record_write(client, invoked_at, number, WriteOutcome::Refused);
                let mut observations = self.observed.lock().unwrap();
                observations
                    .refused_notes
                    .push((number, refusal.message.clone()));
                outbox.mark_refused(name, &refusal).unwrap();
                false
            }
            Delivery::NoReceiptYet(pending) => {
                self.record_write(client, invoked_at, number, WriteOutcome::Unknown);
                if let Some((effect, leaf)) = pending.claimed_record {
                    let leaf_index = leaf.index.get();
                    let recorded = UnprovenRecord { leaf_index, effect };
                    outbox.mark_recorded(name, &recorded).unwrap();
                }
                true
            }
        }
    }

    /// Verifies a receipt, and checks on the disks that its promise is kept.
    fn verify_receipt(&self, number: usize, bytes: &[u8]) -> Result<Receipt, String> {
        let note = &self.stage.notes[number];
        let receipt = verify_receipt_for(self.stage.election(), note, bytes)?;
        let mut promises = self.promises.lock().unwrap();
        promises.record(number, note.bytes(), &receipt, &self.hosts);
        Ok(receipt)
    }

    fn note_number(&self, bytes: &[u8]) -> usize {
        self.stage.note_numbers[bytes]
    }

    fn record_write(&self, client: u64, invoked_at: u64, number: usize, written: WriteOutcome) {
        let op = Op {
            client,
            invoked_at,
            returned_at: (written != WriteOutcome::Unknown).then(now_micros),
            kind: OperationKind::Write {
                id: number as u64,
                outcome: written,
            },
        };
        self.observed.lock().unwrap().ops.push(op);
    }

    /// Whether the readers and the headquarters should stop.
    pub fn is_over(&self) -> bool {
        self.observed.lock().unwrap().should_stop
    }
}

/// The number of the [`run_repeater`] in the history. It also counts an outcome that comes without a receipt.
pub const REPEATER: u64 = 99;

/// A client that sends notes again that others have sent, immediately or much later.
pub async fn run_repeater(clients: SharedClientState) -> Result<(), Box<dyn std::error::Error>> {
    let mut generator = Random::new(clients.seed * 37);
    let connections = NodeConnections {
        nodes: clients.stage.host_count as usize,
    };
    while !clients.is_over() {
        sleep(Duration::from_millis(20 + generator.below(160))).await;
        let known: Vec<usize> = {
            let observations = clients.observed.lock().unwrap();
            let writes = observations.ops.iter().filter_map(|op| match &op.kind {
                OperationKind::Write { id, .. } => Some(*id as usize),
                OperationKind::Read { .. } => None,
            });
            writes.collect()
        };
        if known.is_empty() {
            continue;
        }
        let number = known[generator.below(known.len() as u64) as usize];
        let note = clients.stage.notes[number].bytes().to_vec();
        let node = generator.below(clients.stage.host_count) as usize;
        let invoked_at = now_micros();
        let send_result = connections
            .carry(node, &note, Duration::from_millis(400))
            .await;
        clients.observed.lock().unwrap().resent_notes += 1;
        match send_result.map(|answer| (answer.outcome, answer.receipt)) {
            Ok((Outcome::Recorded { leaf, .. }, receipt)) => {
                let verified = receipt.map(|receipt| clients.verify_receipt(number, &receipt));
                if let Some(Err(why)) = verified {
                    clients.promises.lock().unwrap().record_invalid(number, why);
                }
                clients.record_write(
                    REPEATER,
                    invoked_at,
                    number,
                    WriteOutcome::Leaf(leaf.index.get()),
                );
            }
            Ok((Outcome::Refused { refusal, .. }, _)) => {
                clients.record_write(REPEATER, invoked_at, number, WriteOutcome::Refused);
                let mut observations = clients.observed.lock().unwrap();
                observations.refused_notes.push((number, refusal.message));
            }
            Err(_) => clients.record_write(REPEATER, invoked_at, number, WriteOutcome::Unknown),
        }
    }
    Ok(())
}

/// A client that repeatedly reads the size of the tree.
pub async fn run_reader(
    clients: SharedClientState,
    number: u64,
) -> Result<(), Box<dyn std::error::Error>> {
    let mut generator = Random::new(clients.seed * 41 + number);
    let request = Request {
        read: true,
        ..Request::default()
    };
    while !clients.is_over() {
        sleep(Duration::from_millis(10 + generator.below(40))).await;
        let to = 1 + generator.below(clients.stage.host_count);
        let invoked_at = now_micros();
        let answer = wire::ask(to, &request, Duration::from_millis(900)).await;
        let Some(head) = answer.ok().and_then(|answer| answer.tree_head) else {
            continue;
        };
        let op = Op {
            client: 100 + number,
            invoked_at,
            returned_at: Some(now_micros()),
            kind: OperationKind::Read {
                size: head.size,
                root: head.root,
            },
        };
        clients.observed.lock().unwrap().ops.push(op);
    }
    Ok(())
}

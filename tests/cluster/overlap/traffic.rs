//! Chairs and readers that never give up, and the history of their calls.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use cluster_client::Client;
use cluster_client::connection::Connections;
use cluster_client::retry::Delivery;
use futures::future::{join_all, try_join_all};
use proto::v1;
use receipt::Receipt;
use receipt::leaf::{Evidence, MediaType};
use tests::chairs::Report;
use tests::history::{Op, OperationKind, WriteOutcome};
use tests::load::longest_gap;
use tests::stage::{Stage, with_more_attendees};
use tlog::{LeafHash, SignedNote, leaf_hash, sha256};
use tokio::time::{Instant, sleep, timeout};

use super::deadline;
use super::newsroom::Newsroom;

/// Each chair has its own unit, and corrects its report again and again.
pub(super) const CHAIRS: usize = 3;
/// The pause between a chair's receipt and the next report.
const CHAIR_PAUSE: Duration = Duration::from_millis(400);
/// The pause between two reads from one node.
const READER_PAUSE: Duration = Duration::from_millis(700);
/// Every second report names this many photographs, so that it needs more than one packet.
const PHOTOGRAPHS: u8 = 12;
const PACKET_BYTES: usize = 1_400;

pub(super) struct Traffic {
    client: Client,
    started: Instant,
    is_over: Cell<bool>,
    history: RefCell<History>,
    receipt_times: RefCell<Vec<Duration>>,
    /// The leaves of all reports with a receipt.
    receipted: RefCell<BTreeSet<u64>>,
    /// For each chair, when it first sent the newest large report that has a receipt.
    large_sent: [Cell<Instant>; CHAIRS],
}

/// The calls of all chairs and readers.
#[derive(Default)]
pub(super) struct History {
    pub(super) ops: Vec<Op>,
    /// The id in `ops` of each report.
    pub(super) ids: BTreeMap<LeafHash, u64>,
    pub(super) reads: usize,
}

impl Traffic {
    pub(super) fn new(stage: &Stage, connections: Connections) -> Self {
        let started = Instant::now();
        Self {
            client: Client::new(connections, Arc::clone(&stage.cluster.election)),
            started,
            is_over: Cell::default(),
            history: RefCell::default(),
            receipt_times: RefCell::default(),
            receipted: RefCell::default(),
            large_sent: std::array::from_fn(|_| Cell::new(started)),
        }
    }

    /// Reports and reads until [`Self::end`], and until each chair has its last receipt.
    pub(super) async fn run(&self, stage: &Stage) -> anyhow::Result<History> {
        let chairs = try_join_all((0..CHAIRS).map(|chair| self.report(stage, chair)));
        let nodes = self.client.connections().addresses().count();
        let readers = async { Ok(join_all((0..nodes).map(|node| self.read(node))).await) };
        let mut newsroom = Newsroom::new(stage)?;
        let follow_future = self.follow(&mut newsroom, |_| self.is_over.get());
        tokio::try_join!(chairs, readers, follow_future)?;
        let receipted = self.receipted.take();
        let has_all = |it: &Newsroom| receipted.last().is_none_or(|last| it.cursor() > *last);
        let follow_future = timeout(deadline::WAIT_LIMIT, self.follow(&mut newsroom, has_all));
        follow_future
            .await
            .context("the feed does not reach the last report")??;
        let feed_reports = newsroom.report_leaves;
        ensure!(
            feed_reports.iter().eq(&receipted),
            "the feed has {feed_reports:?} of {receipted:?}"
        );
        Ok(self.history.take())
    }

    async fn follow(
        &self,
        newsroom: &mut Newsroom,
        is_done: impl Fn(&Newsroom) -> bool,
    ) -> anyhow::Result<()> {
        let nodes: Vec<_> = self.client.connections().addresses().collect();
        for node in nodes.iter().cycle() {
            if newsroom.events > 0 && is_done(newsroom) {
                break;
            }
            newsroom.read_feed(node.as_str()).await?;
            newsroom.read_events(node.as_str()).await?;
            sleep(Duration::from_millis(50)).await;
        }
        Ok(())
    }

    pub(super) fn end(&self) {
        self.is_over.set(true);
    }

    /// Waits until each chair has a receipt for a large report that it sends from now on. Returns the longest time
    /// without a receipt after `since`, and fails if that is too long.
    pub(super) async fn longest_gap_since(&self, since: Instant) -> anyhow::Result<Duration> {
        let start = Instant::now();
        loop {
            let from = since - self.started;
            let to = self.started.elapsed();
            let gap = longest_gap(&self.receipt_times.borrow(), from, to);
            ensure!(gap <= deadline::MAX_RECEIPT_GAP, "no receipt for {gap:.1?}");
            if self.large_sent.iter().all(|sent_at| sent_at.get() > start) {
                return Ok(gap);
            }
            let wait_time = start.elapsed();
            ensure!(
                wait_time <= deadline::WAIT_LIMIT,
                "a chair has no receipt for a large report after {wait_time:.1?}"
            );
            sleep(Duration::from_millis(50)).await;
        }
    }

    async fn report(&self, stage: &Stage, chair: usize) -> anyhow::Result<()> {
        let (unit, sheet) = stage.unit(chair)?;
        let mut seq = 0;
        let mut supersedes = None;
        while !self.is_over.get() {
            seq += 1;
            let is_large = seq % 2 == 0;
            let report = Report {
                unit: unit.clone(),
                seq,
                supersedes,
                worksheet: with_more_attendees(sheet.clone(), seq % 2),
                evidence: if is_large { photographs() } else { Vec::new() },
            };
            let note = stage.client.sign(report, stage.chair_key(&unit)?, 0)?;
            ensure!(!is_large || note.bytes().len() > PACKET_BYTES);
            let sent_at = Instant::now();
            let receipt = self.deliver(&note).await?;
            self.record_receipt(chair, sent_at, &note, &receipt);
            if is_large {
                self.large_sent[chair].set(sent_at);
            }
            supersedes = Some(receipt.leaf_hash());
            sleep(CHAIR_PAUSE).await;
        }
        Ok(())
    }

    async fn deliver(&self, note: &SignedNote) -> anyhow::Result<Receipt> {
        loop {
            match self.client.submit_signed(note).await {
                Delivery::Receipted(delivered) => return Ok(delivered.receipt),
                Delivery::Refused { refusal, .. } => bail!("a report was refused: {refusal:?}"),
                Delivery::NoReceiptYet(pending) => {
                    println!("  no receipt yet: {:?}", pending.failures);
                }
            }
        }
    }

    fn record_receipt(&self, chair: usize, sent_at: Instant, note: &SignedNote, receipt: &Receipt) {
        self.receipt_times.borrow_mut().push(self.started.elapsed());
        let id = {
            let ids = &mut self.history.borrow_mut().ids;
            let id = u64::try_from(ids.len()).unwrap();
            ids.insert(leaf_hash(note.bytes()), id);
            id
        };
        self.receipted.borrow_mut().insert(receipt.index().get());
        let written = WriteOutcome::Leaf(receipt.index().get());
        self.record(
            chair,
            sent_at,
            OperationKind::Write {
                id,
                outcome: written,
            },
        );
        // The receipt's tree has the new leaf, so it is also a read.
        let tree = receipt.checkpoint().checkpoint();
        let size = tree.size.get();
        let root = tree.root.as_bytes().to_vec();
        self.record(chair, sent_at, OperationKind::Read { size, root });
    }

    /// Asks one node for results that a majority confirms. A read that fails shows nothing, and is not recorded.
    async fn read(&self, node: usize) {
        let request = v1::GetResultsRequest {
            unreleased: true,
            ..v1::GetResultsRequest::default()
        };
        while !self.is_over.get() {
            let start = Instant::now();
            let answer = self
                .client
                .connections()
                .ask_one(node, Duration::ZERO, &request);
            if let Ok(results) = answer.await {
                let size = results.tree_size;
                let root = results.root.to_vec();
                self.record(CHAIRS + node, start, OperationKind::Read { size, root });
                self.history.borrow_mut().reads += 1;
            }
            sleep(READER_PAUSE).await;
        }
    }

    fn record(&self, client: usize, invoked_at: Instant, what: OperationKind) {
        let micros = |at: Instant| u64::try_from((at - self.started).as_micros()).unwrap();
        self.history.borrow_mut().ops.push(Op {
            client: u64::try_from(client).unwrap(),
            invoked_at: micros(invoked_at),
            returned_at: Some(micros(Instant::now())),
            kind: what,
        });
    }
}

fn photographs() -> Vec<Evidence> {
    let photograph = |number| Evidence {
        hash: sha256(&[number]),
        media_type: MediaType::parse("image/jpeg").unwrap(),
        byte_count: 250_000,
    };
    let mut all: Vec<Evidence> = (0..PHOTOGRAPHS).map(photograph).collect();
    all.sort_by_key(|it| tlog::b64::encode_hash(&it.hash));
    all
}

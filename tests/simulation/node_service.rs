//! The service of a simulated node: it records notes, requests cosignatures from the other nodes,
//! and serves receipts. Consensus, the ledger, the cosigner with its gate, and the receipts are the
//! real code. This file replaces the parts of `node` that use sockets and threads.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::StreamExt as _;
use ledger::{Command, Outcome, UnixMillis, View};
use node::cosigning::cosigner::{self, Cosigner, SignOutcome};
use receipt::UnverifiedReceipt;
use replica::trace::Event;
use replica::{Error, LeaderHealthSource, Observer, Replica, Role, codec};
use tlog::witness::gate::ProposedHead;
use tlog::{Checkpoint, Hash, LeafIndex, SignatureLine, SignedCheckpoint, TreeSize, UnixSeconds};
use tokio::time::{sleep, timeout};
use turmoil::net::{TcpListener, TcpStream};

use crate::host_state::{HostState, SimFile, Tracer};
use crate::sim::disk::SimState;
use crate::sim::has_mutant;
use crate::stage::SimulationStage;
use crate::states;
use crate::wire::{self, PORT, Request, Response, TreeHead};

/// How long a cosigner waits until its own disk has the tree.
const DISK_TIMEOUT: Duration = Duration::from_millis(250);

pub struct NodeService {
    host: HostState,
    stage: Arc<SimulationStage>,
    replica: Replica<SimState>,
    cosigner: Cosigner<SimFile>,
    tracer: Arc<Tracer>,
    published: Mutex<BTreeMap<TreeSize, SignedCheckpoint>>,
}

impl NodeService {
    /// Opens the cosigner's files and connects the parts.
    pub fn open(
        host: &HostState,
        stage: &Arc<SimulationStage>,
        replica: Replica<SimState>,
        tracer: Arc<Tracer>,
        is_first_start: bool,
    ) -> Result<Arc<Self>, node::NodeError> {
        let key = stage.cosigner(host.ordinal);
        let origin = stage.fixture.parsed_manifest.origin.clone();
        let cosigner = Cosigner::open(key, origin, host.cosigner_files.clone(), is_first_start)?;
        Ok(Arc::new(Self {
            host: host.clone(),
            stage: Arc::clone(stage),
            replica,
            cosigner,
            tracer,
            published: Mutex::default(),
        }))
    }

    /// Accepts connections and answers requests.
    pub async fn serve(self: Arc<Self>) -> io::Result<()> {
        let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
        loop {
            let (mut stream, _) = listener.accept().await?;
            let service = Arc::clone(&self);
            tokio::spawn(async move {
                // If a connection breaks, the caller notices it.
                let _ = service.call(&mut stream).await;
            });
        }
    }

    async fn call(&self, stream: &mut TcpStream) -> io::Result<()> {
        let request: Request = wire::read(stream).await?;
        let response = self.answer(request).await;
        wire::write(stream, &response).await
    }

    async fn answer(&self, request: Request) -> Response {
        if let Some(submit) = request.submit {
            return self.submit(submit.note, submit.patience_ms).await;
        }
        if request.read {
            return self.read().await;
        }
        if !request.forward.is_empty() {
            return match self.propose(request.forward.into()).await {
                Ok(outcome) => Response {
                    outcome: outcome.encode(),
                    ..Response::default()
                },
                Err(error) => error_response(error),
            };
        }
        if request.read_index {
            return match self.read_barrier().await {
                Ok(()) => Response {
                    index: self.replica.applied_watch().borrow().log_index,
                    ..Response::default()
                },
                Err(error) => error_response(error),
            };
        }
        if !request.desk_command.is_empty() {
            let at = UnixMillis::new(self.host.clock_ms());
            return match self
                .replica
                .propose_headquarters(at, request.desk_command.into())
                .await
            {
                Ok(answer) => Response {
                    desk_reply: serde_json::to_vec(&answer).unwrap(),
                    ..Response::default()
                },
                Err(error) => error_response(error),
            };
        }
        if let Some(entry) = request.compare_after {
            return Response {
                digests: states::digests(&self.replica, entry),
                ..Response::default()
            };
        }
        if let Some(head) = request.cosign {
            return self.cosign(head).await;
        }
        if let Ok(signed) = SignedCheckpoint::parse(&request.publish) {
            self.store_checkpoint(signed);
        }
        Response::default()
    }

    async fn propose(&self, command: bytes::Bytes) -> Result<Outcome, Error> {
        let command = codec::decode(command).map_err(|error| Error::Invalid {
            what: error.to_string(),
        })?;
        if self.host.skips_proposals.load(Relaxed) && self.replica.status().role == Role::Leader {
            let what = "this leader proposes nothing";
            return Err(Error::Unavailable { what });
        }
        self.replica.propose(command).await
    }

    /// Records a note, here or with one forwarding to the leader, and waits for its receipt.
    async fn submit(&self, note: Vec<u8>, patience_ms: u64) -> Response {
        let at = UnixMillis::new(self.host.clock_ms());
        let command = self.stage.command(at, note);
        let outcome = match self.record(command).await {
            Ok(outcome) => outcome,
            Err(response) => {
                if !has_mutant("wait-not-told") {
                    self.replica.record_unanswered_report();
                }
                return response;
            }
        };
        let wait_limit = Duration::from_millis(patience_ms);
        let receipt = match outcome.leaf() {
            Some(leaf) => self.receipt(leaf.index, wait_limit).await,
            None => None,
        };
        Response {
            outcome: outcome.encode(),
            receipt: receipt.unwrap_or_default(),
            ..Response::default()
        }
    }

    #[expect(clippy::result_large_err, reason = "the error is the response")]
    async fn record(&self, command: Command) -> Result<Outcome, Response> {
        let bytes = codec::encode(command).map_err(error_response)?;
        let leader = match self.propose(bytes.clone()).await {
            Ok(outcome) => return Ok(outcome),
            Err(Error::NotLeader { hint: Some(leader) }) => leader,
            Err(error) => return Err(error_response(error)),
        };
        let request = Request {
            forward: bytes.to_vec(),
            ..Request::default()
        };
        let answer = wire::ask(leader, &request, Duration::from_millis(1_200)).await;
        let answer = answer.map_err(|_| error_response("the leader did not answer"))?;
        Outcome::decode(&answer.outcome).map_err(|_| error_response(answer.error))
    }

    /// The receipt of a leaf. Waits until a published checkpoint covers it and this node has
    /// applied its tree.
    async fn receipt(&self, leaf: LeafIndex, wait_limit: Duration) -> Option<Vec<u8>> {
        let receipt_wait = async {
            loop {
                if let Some(receipt) = self.find_receipt(leaf) {
                    return receipt;
                }
                sleep(Duration::from_millis(3)).await;
            }
        };
        timeout(wait_limit, receipt_wait).await.ok()
    }

    fn find_receipt(&self, leaf: LeafIndex) -> Option<Vec<u8>> {
        let published = self.published.lock().unwrap();
        let (size, signed) = published.range(leaf.min_tree_size()..).next()?;
        let view = View::new(&**self.replica.state());
        if view.tree_size().unwrap() < *size {
            return None;
        }
        let entry = view.leaf(leaf).unwrap()?;
        let proof = view.inclusion_proof(leaf, *size).unwrap();
        Some(UnverifiedReceipt::build(entry, leaf, proof, signed.clone()).to_bytes())
    }

    /// The size and the root of the tree, confirmed by a majority.
    async fn read(&self) -> Response {
        let is_confirmed = match self.read_barrier().await {
            Err(Error::NotLeader { hint: Some(leader) }) => self.catch_up_with(leader).await,
            is_confirmed => is_confirmed.is_ok(),
        };
        if !is_confirmed {
            return error_response("no leader confirmed the state");
        }
        let view = View::new(&**self.replica.state());
        let head = TreeHead {
            size: view.tree_size().unwrap().get(),
            root: view.root().unwrap().as_bytes().to_vec(),
        };
        Response {
            tree_head: Some(head),
            ..Response::default()
        }
    }

    async fn read_barrier(&self) -> Result<(), Error> {
        if has_mutant("read-without-barrier") {
            return Ok(());
        }
        self.replica.linearize_read().await
    }

    async fn catch_up_with(&self, leader: u64) -> bool {
        let request = Request {
            read_index: true,
            ..Request::default()
        };
        let answer = wire::ask(leader, &request, Duration::from_millis(600)).await;
        let Some(index) = answer.ok().and_then(|answer| answer.index) else {
            return false;
        };
        let mut applied = self.replica.applied_watch();
        let wait = applied.wait_for(|progress| progress.log_index >= Some(index));
        matches!(timeout(Duration::from_millis(600), wait).await, Ok(Ok(_)))
    }

    /// Cosigns a tree if this node's own disk has it and the gate allows it.
    async fn cosign(&self, head: TreeHead) -> Response {
        let clock = self.host.clock_ms() / 1_000;
        let skewed = self.host.clock_skew_seconds.load(Relaxed) != 0;
        self.host.skewed_requests.fetch_add(skewed.into(), Relaxed);
        let refusal = Response {
            clock,
            ..Response::default()
        };
        let Some(root) = Hash::from_slice(&head.root) else {
            return refusal;
        };
        let proposal = ProposedHead {
            size: TreeSize::new(head.size),
            root,
        };
        let unapplied = has_mutant("head-unapplied");
        let mut flushed = self.replica.flushed_size_watch();
        let mut applied = self.replica.applied_watch();
        let wait = async {
            if has_mutant("watermark-without-flush") {
                let wait = applied.wait_for(|progress| progress.tree_size >= head.size);
                wait.await.is_ok()
            } else {
                let wait = flushed.wait_for(|flushed| *flushed >= head.size);
                wait.await.is_ok()
            }
        };
        if timeout(DISK_TIMEOUT, wait).await != Ok(true) && !unapplied {
            return refusal;
        }
        let durable = if unapplied || has_mutant("watermark-without-flush") {
            proposal.size
        } else {
            self.replica.flushed_tree_size()
        };
        let view = View::new(&**self.replica.state());
        let root_at = |size| {
            if size == proposal.size && unapplied {
                Ok(Some(root))
            } else {
                view.root_at(size)
            }
        };
        let clocks = cosigner::clocks(UnixSeconds::new(clock), self.stage.clocks());
        let trace_event = |event: &Event| self.tracer.on_event(event);
        let answer = self
            .cosigner
            .sign_if_allowed(proposal, durable, root_at, clocks, trace_event);
        let Ok(SignOutcome::Signed(line)) = answer else {
            return refusal;
        };
        self.check_last_leaf_on_disk(TreeSize::new(head.size));
        self.host
            .cosigned_trees
            .lock()
            .unwrap()
            .push((head.size, head.root.clone()));
        Response {
            cosignature: line.to_string(),
            clock,
            ..Response::default()
        }
    }

    /// Checks at the moment of a signature that the tree's last leaf is on this node's own disk.
    /// The leaves before it were checked when they were the last, or came in the same entry or
    /// snapshot.
    fn check_last_leaf_on_disk(&self, size: TreeSize) {
        let Some(last) = size.last_leaf() else { return };
        let entry = View::new(&**self.replica.state()).leaf(last).unwrap();
        let is_durable =
            entry.is_some_and(|entry| self.host.disk.would_keep_leaf(last.get(), &entry));
        self.host.record_disk_check(is_durable, || {
            format!("cosigns {size} leaves with the last")
        });
    }

    /// Stores a published checkpoint. Two checkpoints of one size with different roots are a
    /// violation.
    fn store_checkpoint(&self, signed: SignedCheckpoint) {
        let size = signed.checkpoint().size;
        let mut published = self.published.lock().unwrap();
        let merged = match published.remove(&size) {
            None => signed,
            Some(stored) if stored.checkpoint() != signed.checkpoint() => {
                self.host
                    .record_disk_check(false, || format!("knows two trees of {size} leaves"));
                stored
            }
            Some(stored) => signed
                .lines()
                .iter()
                .cloned()
                .fold(stored, SignedCheckpoint::with_line),
        };
        published.insert(size, merged);
    }

    fn published_size(&self) -> TreeSize {
        let published = self.published.lock().unwrap();
        published
            .last_key_value()
            .map_or(TreeSize::ZERO, |(size, _)| *size)
    }

    /// Runs the leader's cosigning rounds, one at a time, for the current tree.
    pub async fn run_rounds(self: Arc<Self>) {
        loop {
            sleep(Duration::from_millis(2)).await;
            let size = TreeSize::new(self.replica.applied_watch().borrow().tree_size);
            // The size is compared first, because a status is assembled from all metrics and costs
            // more.
            if size > self.published_size()
                && !self.host.skips_cosigning.load(Relaxed)
                && self.replica.status().role == Role::Leader
                && !self.round(size).await
            {
                sleep(Duration::from_millis(25)).await;
            }
        }
    }

    /// Runs one round. Returns whether a majority has signed.
    async fn round(&self, size: TreeSize) -> bool {
        let root = View::new(&**self.replica.state()).root_at(size);
        let Ok(Some(root)) = root else {
            return false;
        };
        let checkpoint = Checkpoint {
            origin: self.stage.fixture.parsed_manifest.origin.clone(),
            size,
            root,
        };
        let log = self.stage.fixture.log_key();
        let mut signed = SignedCheckpoint::new(checkpoint.clone(), log.sign(&checkpoint.text()));
        let head = TreeHead {
            size: size.get(),
            root: root.as_bytes().to_vec(),
        };
        let nodes = self.stage.nodes_at(self.replica.state(), size);
        let mut asking: futures::stream::FuturesUnordered<_> = nodes
            .iter()
            .map(|node| self.ask_to_cosign(node.ordinal, head.clone()))
            .collect();
        let mut signature_count = 0;
        while let Some((ordinal, line)) = asking.next().await {
            let node = nodes.iter().find(|node| node.ordinal == ordinal).unwrap();
            let Some(line) = line else { continue };
            if node
                .cosigner
                .verify_cosignature(&checkpoint, &line)
                .is_none()
            {
                continue;
            }
            signed = signed.with_line(line);
            signature_count += 1;
            if signature_count > self.stage.node_count / 2 {
                break;
            }
        }
        if signature_count <= self.stage.node_count / 2 {
            return false;
        }
        self.store_checkpoint(signed.clone());
        for ordinal in self.stage.ordinals() {
            if ordinal != self.host.ordinal {
                let request = Request {
                    publish: signed.to_bytes(),
                    ..Request::default()
                };
                tokio::spawn(async move {
                    // A node that misses this checkpoint receives the next one.
                    let _ = wire::ask(ordinal, &request, Duration::from_millis(500)).await;
                });
            }
        }
        true
    }

    async fn ask_to_cosign(&self, ordinal: u64, head: TreeHead) -> (u64, Option<SignatureLine>) {
        let response = if ordinal == self.host.ordinal {
            self.cosign(head).await
        } else {
            let request = Request {
                cosign: Some(head),
                ..Request::default()
            };
            match wire::ask(ordinal, &request, Duration::from_millis(400)).await {
                Ok(response) => response,
                Err(_) => return (ordinal, None),
            }
        };
        (ordinal, SignatureLine::parse(&response.cosignature).ok())
    }
}

impl LeaderHealthSource for NodeService {
    fn checkpoint_size(&self) -> Option<u64> {
        Some(self.published_size().get())
    }

    fn can_lead(&self) -> bool {
        true
    }

    async fn test_leader(&self) -> bool {
        self.record(replica::leader_test_entry()).await.is_ok()
    }
}

fn error_response(what: impl std::fmt::Display) -> Response {
    Response {
        error: format!("no outcome: {what}"),
        ..Response::default()
    }
}

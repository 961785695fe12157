//! The leader's cosigning rounds. Each is for the current tree, which is published as soon as a majority has cosigned
//! it. This needs no timer, and a signature costs the same for any number of submissions.
//!
//! Between near machines one round runs at a time, and the leaves that arrive meanwhile all go into the next one. Between
//! distant machines a round mostly waits for the network, so the next one starts as soon as the leader has signed.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use crate::telemetry::CosignResult;
use ledger::View;
use proto::raft::cosign_response::Refusal;
use receipt::NodeLine;
use replica::Role;
use tlog::witness::gate::ProposedHead;
use tlog::{Checkpoint, SignedCheckpoint, TreeSize, VerifierKey};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::Core;
use crate::cosigning::active_manifest::ActiveManifest;
use crate::cosigning::cosign_request::{self, CosignAnswer};
use crate::cosigning::gossip;

/// The pause after a round without a majority.
const PAUSE: Duration = Duration::from_millis(25);

/// How long this node's own disk may take before the other nodes are asked without this node's line. They may then have
/// to wait until they receive the published checkpoint.
const OWN_LINE_TIMEOUT: Duration = Duration::from_millis(50);

/// For at most this many new leaves, the leader and the other nodes flush their cosignatures at the same time, so that
/// chairs wait for one flush instead of two. Otherwise the leader signs first, and the others complete the checkpoint
/// themselves. That saves processor time under load, and a round trip between distant machines.
const MAX_PARALLEL_LEAVES: u64 = 4;

/// The most unpublished rounds between distant machines: a round trip of 80 ms, divided by a flush of 5 ms.
const OVERLAPPING_ROUNDS: usize = 16;

/// How long to wait before asking about the newest tree again if there is nothing new to sign.
const REPEAT_INTERVAL: Duration = Duration::from_secs(2);

/// A node's answer: its name, its key and the result.
type Reply = (String, VerifierKey, Result<CosignAnswer, String>);

/// The largest number of published rounds that wait for the lines of more nodes. Each ends by itself, because every
/// request has a deadline.
const MAX_LATE_ROUNDS: usize = 16;

/// The pause between two checkpoints that are published again with the lines of more nodes. Each is written, sent and
/// verified like a new one, and one with all lines serves every leaf before it.
const REPUBLISH_PAUSE: Duration = Duration::from_millis(200);

/// Runs rounds for as long as the node runs.
pub(crate) async fn run(core: Arc<Core>) {
    let mut applied = core.replica.applied_watch();
    let mut status = core.replica.status_watch();
    let mut late_rounds = LateRounds::new();
    let mut open_rounds = JoinSet::new();
    let mut open_sizes = BTreeSet::new();
    // This is a fixed time, not a pause: any change of the status or the tree restarts the loop.
    let mut repeat_at = Instant::now() + REPEAT_INTERVAL;
    loop {
        let leads = status.borrow_and_update().role == Role::Leader;
        let size = TreeSize::new(applied.borrow_and_update().tree_size);
        late_rounds.publish_due(&core);
        let published = core.disk.checkpoints.newest_size();
        open_sizes.retain(|open| *open > published);
        let newest = open_sizes.last().copied().unwrap_or(published);
        if leads && size > newest && open_sizes.len() < max_open_rounds(&core) {
            if let Some(round) = Round::start(&core, size).await {
                let core = Arc::clone(&core);
                open_rounds.spawn(async move { (size, round.collect_quorum(&core).await) });
                open_sizes.insert(size);
            } else {
                sleep(PAUSE).await;
            }
            repeat_at = Instant::now() + REPEAT_INTERVAL;
            continue;
        }
        let is_idle = leads && late_rounds.rounds.is_empty() && open_sizes.is_empty();
        tokio::select! {
            changed = applied.changed() => if changed.is_err() { return },
            changed = status.changed() => if changed.is_err() { return },
            Some(result) = open_rounds.join_next() => {
                let Some((size, round)) = propagate_panic(result) else { return };
                let was_last = open_sizes.remove(&size) && open_sizes.is_empty();
                match round {
                    Some(round) => late_rounds.wait_for_more(&core, round),
                    None if was_last => sleep(PAUSE).await,
                    None => {}
                }
            }
            Some(_ended) = late_rounds.rounds.join_next() => {}
            Some(extended) = late_rounds.receiver.recv() => late_rounds.keep_if_newest(extended),
            () = sleep_until(late_rounds.due), if late_rounds.extended.is_some() => {}
            () = sleep_until(repeat_at), if is_idle => {
                repeat_at = Instant::now() + REPEAT_INTERVAL;
                late_rounds.repeat_last_round(&core).await;
            }
        }
    }
}

const fn max_open_rounds(core: &Core) -> usize {
    match core.latency_factor {
        1 => 1,
        _ => OVERLAPPING_ROUNDS,
    }
}

/// A task's result, or `None` if it was cancelled. Its panic continues here, where it ends the node.
fn propagate_panic<T>(result: Result<T, JoinError>) -> Option<T> {
    match result.map_err(JoinError::try_into_panic) {
        Ok(value) => Some(value),
        Err(Ok(panic)) => std::panic::resume_unwind(panic),
        Err(Err(_cancelled)) => None,
    }
}

/// Asks the nodes to sign a published tree again, as a test. Returns whether a majority has signed.
pub(crate) async fn test_signing(core: &Arc<Core>, size: TreeSize) -> bool {
    Round::run(core, size).await.is_some()
}

/// Rounds that are already published. They collect the lines for the final level while the next rounds run.
struct LateRounds {
    rounds: JoinSet<()>,
    receiver: UnboundedReceiver<ExtendedCheckpoint>,
    sender: UnboundedSender<ExtendedCheckpoint>,
    /// The newest checkpoint that has gained lines and was not published again yet.
    extended: Option<ExtendedCheckpoint>,
    /// The earliest time to publish it.
    due: Instant,
}

/// A published checkpoint that has gained a line.
struct ExtendedCheckpoint {
    active: Arc<ActiveManifest>,
    signed: SignedCheckpoint,
}

impl LateRounds {
    fn new() -> Self {
        let (sender, receiver) = unbounded_channel();
        Self {
            rounds: JoinSet::new(),
            receiver,
            sender,
            extended: None,
            due: Instant::now(),
        }
    }

    /// Asks again about the newest published tree if fewer nodes have signed it than the final level needs. The
    /// previous leader may have been replaced, or a node may have been unreachable, and no new leaf may come for hours.
    async fn repeat_last_round(&mut self, core: &Arc<Core>) {
        let Some(newest) = core.disk.checkpoints.newest() else {
            return;
        };
        let size = newest.checkpoint().size;
        let Ok(Some(active)) = core.active_manifest(size).await else {
            return;
        };
        let nodes = active.nodes().iter();
        let signers = nodes.filter(|node| newest.line_of(&node.cosigner).is_some());
        if signers.count() < active.manifest.final_quorum()
            && let Some(round) = Round::run(core, size).await
        {
            self.wait_for_more(core, round);
        }
    }

    /// Lets a published round receive the answers that are still missing.
    fn wait_for_more(&mut self, core: &Arc<Core>, mut round: Round) {
        while self.rounds.try_join_next().is_some() {}
        if self.rounds.len() >= MAX_LATE_ROUNDS {
            return;
        }
        let core = Arc::clone(core);
        let sender = self.sender.clone();
        self.rounds.spawn(async move {
            while let Some(reply) = round.replies.join_next().await {
                if reply.is_ok_and(|reply| round.add_reply(&core, reply)) {
                    let active = Arc::clone(&round.active);
                    let signed = round.signed.clone();
                    // The receiver is closed once this node stops.
                    let _ = sender.send(ExtendedCheckpoint { active, signed });
                }
            }
        });
    }

    /// Publishes the checkpoint with its new lines again, if it is time.
    fn publish_due(&mut self, core: &Arc<Core>) {
        while let Ok(extended) = self.receiver.try_recv() {
            self.keep_if_newest(extended);
        }
        let now = Instant::now();
        if now >= self.due
            && let Some(ExtendedCheckpoint { active, signed }) = self.extended.take()
        {
            self.due = now + REPUBLISH_PAUSE;
            gossip::store_published(core, &active, signed);
        }
    }

    fn keep_if_newest(&mut self, extended: ExtendedCheckpoint) {
        let size = |extended: &ExtendedCheckpoint| extended.signed.checkpoint().size;
        let newest_size = self.extended.as_ref().map(size);
        if newest_size <= Some(size(&extended)) {
            self.extended = Some(extended);
        }
    }
}

struct Round {
    start_time: Instant,
    active: Arc<ActiveManifest>,
    signed: SignedCheckpoint,
    own_line: OwnLine,
    replies: JoinSet<Reply>,
}

/// Whether the requests to the other nodes contain this node's line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OwnLine {
    InRequests,
    NotInRequests,
}

impl Round {
    /// Asks the nodes about the tree of `size` and publishes it; `None` if it is not published.
    async fn run(core: &Arc<Core>, size: TreeSize) -> Option<Self> {
        Self::start(core, size).await?.collect_quorum(core).await
    }

    /// Asks every node of the manifest, including this one, about the tree of `size`.
    async fn start(core: &Arc<Core>, size: TreeSize) -> Option<Self> {
        let found = core.read_on_this_thread(|core, tables| {
            let view = View::new(tables);
            Ok((core.manifests.at_size(&view, size)?, view.root_at(size)?))
        });
        let found =
            found.inspect_err(|error| tracing::error!(%error, "no round: the tree cannot be read"));
        let (Some(active), Some(root)) = found.ok()? else {
            return None;
        };
        if active.manifest.origin != core.whoami.origin || core.disk.log_replaced.is_set() {
            return None;
        }
        let checkpoint = Checkpoint {
            origin: core.whoami.origin.clone(),
            size,
            root,
        };
        // The log's key is the same on every node, so clients that have pinned it need no other key. With an older
        // manifest that gives each node its own key, this is the leader's. Lines from all nodes would help only while
        // the node with the pinned key lives, and would lengthen every receipt by 130 bytes for each node.
        let log_line = core.disk.log_key.sign(&checkpoint.text());
        let verified = &core.manifests.verified_lines;
        verified.remember_own(core.disk.log_key.verifier(), &checkpoint, &log_line);
        let mut round = Self {
            start_time: Instant::now(),
            active,
            signed: SignedCheckpoint::new(checkpoint, log_line),
            own_line: OwnLine::NotInRequests,
            replies: JoinSet::new(),
        };
        let published = core.disk.checkpoints.newest_size();
        let new_leaves = size.get().saturating_sub(published.get());
        let max_wait = if new_leaves <= MAX_PARALLEL_LEAVES && core.latency_factor == 1 {
            Duration::ZERO
        } else {
            OWN_LINE_TIMEOUT
        };
        let tree = ProposedHead { size, root };
        round.request_all(core, tree, max_wait).await;
        Some(round)
    }

    /// Asks this node first, and the other nodes once it has answered or `max_wait` is over. If the request to the
    /// others contains this node's line, their own line completes a majority of three, so they need not wait for the
    /// published checkpoint.
    async fn request_all(&mut self, core: &Arc<Core>, tree: ProposedHead, max_wait: Duration) {
        let active = Arc::clone(&self.active);
        let is_own = |node: &&NodeLine| node.ordinal == core.whoami.ordinal;
        if let Some(own_node) = active.nodes().iter().find(is_own) {
            let task_core = Arc::clone(core);
            let ordinal = own_node.ordinal;
            let mut own_task =
                tokio::spawn(
                    async move { cosign_request::handle(&task_core, ordinal, tree).await },
                );
            let name = own_node.id.to_string();
            let key = own_node.cosigner.clone();
            // A timeout of zero would still wait for the timer's next millisecond.
            let own_answer = if max_wait.is_zero() {
                None
            } else {
                timeout(max_wait, &mut own_task).await.ok()
            };
            match own_answer {
                Some(Ok(result)) => {
                    if self.add_reply(core, (name, key, Ok(result))) {
                        self.own_line = OwnLine::InRequests;
                        core.peer_completions.record_request(tree.size);
                    }
                }
                Some(Err(_interrupted)) => {}
                None => {
                    let late_answer = async { own_task.await.map_err(|error| error.to_string()) };
                    self.replies.spawn(async { (name, key, late_answer.await) });
                }
            }
        }
        for node in active.nodes().iter().filter(|node| !is_own(node)) {
            let core = Arc::clone(core);
            let signed = self.signed.clone();
            let ordinal = node.ordinal;
            let name = node.id.to_string();
            let key = node.cosigner.clone();
            let request = async move { (name, key, request_line(&core, ordinal, &signed).await) };
            self.replies.spawn(request);
        }
    }

    /// Collects lines until the receipt policy is satisfied, then publishes. `None` if all nodes have answered and it
    /// is not satisfied.
    async fn collect_quorum(mut self, core: &Arc<Core>) -> Option<Self> {
        while !self.active.has_quorum(&self.signed) {
            if let Ok(reply) = self.replies.join_next().await? {
                self.add_reply(core, reply);
            }
        }
        if gossip::store_published(core, &self.active, self.signed.clone()) {
            let checkpoint_size = self.signed.checkpoint().size.get();
            let lines = self.signed.lines().len();
            tracing::debug!(checkpoint_size, lines, "published");
        }
        core.metrics.cosign_round.observe(self.start_time.elapsed());
        Some(self)
    }

    /// Counts a reply. Returns true if it brought a valid line. An invalid line is never attached, because clients that
    /// know its key would reject the checkpoint.
    fn add_reply(&mut self, core: &Core, reply: Reply) -> bool {
        let (name, key, answer) = reply;
        let result = match &answer {
            Ok(Ok(line)) => {
                let verified = &core.manifests.verified_lines;
                if verified.signs_checkpoint(&key, self.signed.checkpoint(), line) {
                    CosignResult::Signed
                } else {
                    CosignResult::Invalid
                }
            }
            Ok(Err(refusal)) => metric_label(*refusal),
            Err(_lost) => CosignResult::Timeout,
        };
        core.metrics.cosignatures.increment_with(&name, result);
        match (result, answer) {
            (CosignResult::Signed, Ok(Ok(line))) => {
                if self.own_line == OwnLine::InRequests {
                    core.peer_completions
                        .record_completion(&name, self.signed.checkpoint().size);
                }
                self.signed = self.signed.clone().with_line(line);
                true
            }
            (_, answer) => {
                tracing::debug!(peer = name, said = ?answer, "no line");
                false
            }
        }
    }
}

async fn request_line(
    core: &Arc<Core>,
    peer: u64,
    signed: &SignedCheckpoint,
) -> Result<CosignAnswer, String> {
    let response = core.peer_calls.cosign(peer, signed).await?;
    core.record_clock(peer, tlog::UnixSeconds::new(response.clock_unix_seconds));
    cosign_request::parse_response(&response).ok_or_else(|| "an invalid answer".to_owned())
}

fn metric_label(refusal: Refusal) -> CosignResult {
    match refusal {
        Refusal::Unspecified => CosignResult::Invalid,
        Refusal::NotYet => CosignResult::NotYet,
        Refusal::Behind => CosignResult::SignedLarger,
        Refusal::Mismatch => CosignResult::Mismatch,
        Refusal::Rewrite => CosignResult::Rewrite,
        Refusal::Clock => CosignResult::Clock,
        Refusal::Stopped => CosignResult::Stopped,
    }
}

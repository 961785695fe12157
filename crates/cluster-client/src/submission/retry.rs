//! Sends one note to the cluster until a receipt for it verifies or the time is over.
//!
//! This module is independent of the transport: [`Courier`] sends bytes to one node and returns its
//! answer, and [`Clock`] waits. Every attempt sends the same bytes. The nodes are asked in turn, and
//! several at the same time if an answer is slow. That is safe, because a node answers a note that is
//! already a leaf with that leaf. Nothing is stored here: the note is in the outbox before the first call
//! (`outbox.rs`).
//!
//! One receipt that verifies ends the delivery, whichever node sent it. A refusal proves nothing, so it
//! needs a majority of the nodes: one node that lies or has fallen behind cannot stop a report. If a
//! majority is unreachable, the cluster cannot record anything either, and the note stays open.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::{self, Either};
use futures::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tlog::sha256;

use crate::answer::{Effect, Head, LeafRef, NodeAnswer, NodeFailure, NodeRefusal, Outcome};
use crate::clock::Clock;

/// Sends a note to one node.
pub trait Courier: Sync {
    fn nodes(&self) -> usize;

    /// Sends the exact bytes of a note to the node at this place in the list and waits for the answer,
    /// for at most `time_limit`, not counting the transport.
    fn carry(
        &self,
        node: usize,
        note: &[u8],
        time_limit: Duration,
    ) -> impl Future<Output = Result<NodeAnswer, NodeFailure>> + Send;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetrySchedule {
    /// How long to try before the delivery ends with [`Delivery::NoReceiptYet`].
    pub time_limit: Duration,
    /// How long a node may wait for the cosignatures of one note.
    pub cosignature_wait: Duration,
    /// If a node takes longer than this, the next node is asked too.
    pub hedge_delay: Duration,
    /// Pause after every node has failed once; doubles up to `longest_pause`.
    pub first_pause: Duration,
    pub longest_pause: Duration,
}

impl Default for RetrySchedule {
    /// For a person at a keyboard: twenty seconds.
    fn default() -> RetrySchedule {
        RetrySchedule {
            time_limit: Duration::from_secs(20),
            cosignature_wait: Duration::from_secs(2),
            hedge_delay: Duration::from_millis(700),
            first_pause: Duration::from_millis(20),
            longest_pause: Duration::from_millis(320),
        }
    }
}

#[derive(Debug)]
pub enum Delivery<T> {
    /// There is a receipt, and it verified.
    Receipted(DeliveryReceipt<T>),
    /// A majority of the nodes refused the note.
    Refused {
        /// The reason that most of them gave.
        refusal: NodeRefusal,
        /// One of the nodes that gave this reason.
        node: usize,
    },
    /// The time is over without a receipt. The note may or may not be recorded.
    NoReceiptYet(NoReceiptYet),
}

/// The nodes that were slow recently, over all notes of a client. For a while they are asked last, so
/// that a person who enters several reports does not wait for the same node each time.
#[derive(Debug, Default)]
pub struct SlowNodes {
    /// When each node was last slow, by its place in the list.
    slow: Mutex<BTreeMap<usize, Duration>>,
}

impl SlowNodes {
    /// How long a slow node is asked last.
    const PENALTY: Duration = Duration::from_secs(10);

    fn mark_slow(&self, node: usize, now: Duration) {
        self.slow.lock().insert(node, now);
    }

    fn mark_responsive(&self, node: usize) {
        self.slow.lock().remove(&node);
    }

    fn is_slow(&self, node: usize, now: Duration) -> bool {
        let slow_since = self.slow.lock().get(&node).copied();
        slow_since.is_some_and(|slow_since| now < slow_since.saturating_add(Self::PENALTY))
    }
}

/// A verified receipt, and what the node claimed along with it.
#[derive(Debug)]
pub struct DeliveryReceipt<T> {
    /// The value that `verify` returned.
    pub receipt: T,
    pub bytes: Vec<u8>,
    /// What recording did, according to the node.
    pub effect: Effect,
    /// The unit's head, according to the node.
    pub head: Option<Head>,
    pub node_index: usize,
    pub attempts: u32,
}

/// What is known if the time ends without a receipt.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NoReceiptYet {
    /// A node claims that the note is this leaf, without a receipt to prove it.
    pub claimed_record: Option<(Effect, LeafRef)>,
    /// The last trouble with each node, by its place in the list.
    pub failures: BTreeMap<usize, NodeFailure>,
    pub attempts: u32,
}

/// Sends `note` until `verify` accepts a receipt, a majority of the nodes refuses the note, or the budget
/// is spent.
///
/// `verify` gets the bytes of a receipt and must check that the receipt is for this note. If it fails,
/// its error (one sentence) is stored as that node's trouble, and the next node is asked. Times in
/// `slow_nodes` are those of `clock`.
pub async fn deliver<T>(
    courier: &impl Courier,
    clock: &impl Clock,
    schedule: &RetrySchedule,
    slow_nodes: &SlowNodes,
    note: &[u8],
    verify: impl Fn(&[u8]) -> Result<T, String>,
) -> Delivery<T> {
    let mut state = DeliveryState::new(note, courier.nodes());
    let deadline = clock.monotonic().saturating_add(schedule.time_limit);
    let mut in_flight = FuturesUnordered::new();
    let mut ask_at = clock.monotonic();
    while state.node_count > 0 {
        let now = clock.monotonic();
        if now >= deadline {
            break;
        }
        if now >= ask_at {
            for in_flight_node in &state.in_flight_nodes {
                slow_nodes.mark_slow(*in_flight_node, now);
            }
            if let Some(node) = state.next(|node| slow_nodes.is_slow(node, now)) {
                in_flight.push(async move {
                    let answer = courier.carry(node, note, schedule.cosignature_wait).await;
                    (node, answer)
                });
            }
            ask_at = now.saturating_add(schedule.hedge_delay);
        }
        let pause = clock.sleep(ask_at.min(deadline).saturating_sub(now));
        if let Some((node, answer)) = answer_within(&mut in_flight, pause).await {
            if let Some(delivery) = state.on_answer(node, answer, &verify) {
                slow_nodes.mark_responsive(node);
                if matches!(delivery, Delivery::Refused { .. }) {
                    // A refusal that did not end the delivery marked its node as slow. Undo that.
                    for node in state.refusals.keys() {
                        slow_nodes.mark_responsive(*node);
                    }
                }
                return delivery;
            }
            slow_nodes.mark_slow(node, clock.monotonic());
            let pause = state.pause(schedule, node);
            ask_at = clock.monotonic().saturating_add(pause);
        }
    }
    Delivery::NoReceiptYet(state.not_yet)
}

/// The next answer, or `None` if the pause ends first.
async fn answer_within<F: Future>(
    in_flight: &mut FuturesUnordered<F>,
    pause: impl Future<Output = ()>,
) -> Option<F::Output> {
    if in_flight.is_empty() {
        pause.await;
        return None;
    }
    match future::select(in_flight.next(), std::pin::pin!(pause)).await {
        Either::Left((answer, _)) => answer,
        Either::Right(((), _)) => None,
    }
}

/// The state of a delivery: which node to ask next, and the answers so far.
#[derive(Default)]
struct DeliveryState {
    node_count: usize,
    not_yet: NoReceiptYet,
    /// The nodes that claimed that the note is recorded, but sent no receipt.
    recording_nodes: BTreeSet<usize>,
    /// The last refusal of each other node that refused the note.
    refusals: BTreeMap<usize, NodeRefusal>,
    /// The position in the rotation. Notes start at different nodes, chosen by their hash.
    turn: usize,
    in_flight_nodes: Vec<usize>,
    /// Answers without a result since the last pause.
    failures_since_pause: usize,
    cycles: u32,
    jitter: [u8; 32],
}

impl DeliveryState {
    fn new(note: &[u8], nodes: usize) -> DeliveryState {
        let jitter = *sha256(note).as_bytes();
        let turn = jitter.first().copied().map_or(0, usize::from);
        DeliveryState {
            node_count: nodes,
            turn,
            jitter,
            ..DeliveryState::default()
        }
    }

    /// The next node in turn that has no call in progress. Slow nodes come last.
    fn next(&mut self, is_slow: impl Fn(usize) -> bool) -> Option<usize> {
        let turns = (0..self.node_count).map(|offset| self.turn.wrapping_add(offset));
        let idle_nodes: Vec<_> = turns
            .filter_map(|turn| Some((turn, turn.checked_rem(self.node_count)?)))
            .filter(|(_, node)| !self.in_flight_nodes.contains(node))
            .collect();
        let fast_node = idle_nodes.iter().find(|(_, node)| !is_slow(*node));
        let (turn, node) = *fast_node.or_else(|| idle_nodes.first())?;
        self.turn = turn.wrapping_add(1);
        self.in_flight_nodes.push(node);
        self.not_yet.attempts = self.not_yet.attempts.saturating_add(1);
        Some(node)
    }

    /// Evaluates one answer. Returns `Some` if it ends the delivery.
    fn on_answer<T>(
        &mut self,
        node: usize,
        answer: Result<NodeAnswer, NodeFailure>,
        verify: &impl Fn(&[u8]) -> Result<T, String>,
    ) -> Option<Delivery<T>> {
        self.in_flight_nodes.retain(|other| *other != node);
        let failure = match answer.map(|answer| (answer.outcome, answer.receipt)) {
            Err(failure) => failure,
            Ok((Outcome::Recorded { effect, head, .. }, Some(bytes))) => match verify(&bytes) {
                Ok(verified) => {
                    return Some(Delivery::Receipted(DeliveryReceipt {
                        receipt: verified,
                        bytes: bytes.into(),
                        effect: self.effect(effect),
                        head,
                        node_index: node,
                        attempts: self.not_yet.attempts,
                    }));
                }
                Err(why) => NodeFailure::Misbehaved(format!("its receipt does not verify: {why}")),
            },
            Ok((Outcome::Recorded { effect, leaf, .. }, None)) => {
                self.not_yet.claimed_record.get_or_insert((effect, leaf));
                self.recording_nodes.insert(node);
                self.refusals.remove(&node);
                NodeFailure::Unavailable("recorded, not yet confirmed by a majority".to_owned())
            }
            Ok((Outcome::Refused { refusal, .. }, _)) => match self.on_refusal(node, refusal) {
                Ok(delivery) => return Some(delivery),
                Err(failure) => failure,
            },
        };
        self.not_yet.failures.insert(node, failure);
        None
    }

    /// What recording did. The first answer decides, because later answers to the same bytes can only be
    /// "already recorded".
    fn effect(&self, claimed_effect: Effect) -> Effect {
        match (claimed_effect, self.not_yet.claimed_record) {
            (Effect::AlreadyRecorded, Some((first, _))) => first,
            (claimed_effect, _) => claimed_effect,
        }
    }

    /// Evaluates a refusal. It ends the delivery once a majority of the nodes has refused the note.
    fn on_refusal<T>(
        &mut self,
        node: usize,
        refusal: NodeRefusal,
    ) -> Result<Delivery<T>, NodeFailure> {
        if self.recording_nodes.contains(&node) {
            let what = format!("refuses ({}) what it has recorded", refusal.code);
            return Err(NodeFailure::Misbehaved(what));
        }
        let minority_error = NodeFailure::Unavailable(format!(
            "it refuses (`{}`), but only a majority can: {}",
            refusal.code, refusal.message
        ));
        self.refusals.insert(node, refusal);
        if self.refusals.len().saturating_mul(2) <= self.node_count {
            return Err(minority_error);
        }
        let same_code_count =
            |code: &str| self.refusals.values().filter(|it| it.code == code).count();
        let refusals = self.refusals.iter();
        let commonest = refusals.max_by_key(|(_, refusal)| same_code_count(&refusal.code));
        let (node, refusal) = commonest.ok_or(minority_error)?;
        Ok(Delivery::Refused {
            refusal: refusal.clone(),
            node: *node,
        })
    }

    /// How long to wait before the next attempt. There is no pause while some nodes were not asked since
    /// the last one. After that the pause gets longer each time, and is never shorter than a busy node
    /// asked for.
    fn pause(&mut self, schedule: &RetrySchedule, node: usize) -> Duration {
        self.failures_since_pause = self.failures_since_pause.saturating_add(1);
        if self.failures_since_pause < self.node_count {
            return Duration::ZERO;
        }
        self.failures_since_pause = 0;
        let factor = 2_u32.saturating_pow(self.cycles.min(16));
        let cycle = usize::try_from(self.cycles).unwrap_or(0);
        let jitter = self.jitter.iter().cycle().nth(cycle).copied();
        self.cycles = self.cycles.saturating_add(1);
        let pause = schedule.first_pause.saturating_mul(factor);
        let pause = pause.min(schedule.longest_pause);
        // Wait between half and the whole pause, so that a thousand clients do not return at the same
        // time.
        let half = pause / 2;
        let extra = half.saturating_mul(u32::from(jitter.unwrap_or(0))) / 255;
        let pause = half.saturating_add(extra);
        if let Some(NodeFailure::Busy(requested_pause)) = self.not_yet.failures.get(&node) {
            return pause.max(*requested_pause);
        }
        pause
    }
}

#[cfg(test)]
mod tests;

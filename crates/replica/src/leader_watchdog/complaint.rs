//! Decides when a node that waits accuses the leader, and when it withdraws that. It makes no call.

use std::time::Duration;

use tokio::time::Instant;

/// The patience doubles at most this often, to about two minutes.
const MAX_DOUBLINGS: u32 = 5;

/// One node's wait for a checkpoint.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Complaint {
    /// Since when reports have waited without a checkpoint, under any leader.
    pub(super) waiting_since: Option<Instant>,
    pub(super) accused: Option<u64>,
    pub(super) last_deposed: Option<u64>,
    deposed_at_previous_step: Option<u64>,
    /// How many leaders were deposed during this wait.
    doublings: u32,
    /// The term in which `waited` is counted.
    term: u64,
    waited: Duration,
}

impl Complaint {
    /// Ends the wait, because work was done.
    pub(super) fn end_wait(&mut self) {
        *self = Self {
            last_deposed: self.last_deposed,
            ..Self::default()
        };
    }

    /// Gives the leader its whole time again.
    pub(super) fn restart_wait(&mut self) {
        self.waited = Duration::ZERO;
    }

    /// Adds `step` to the wait, if there is one. `leader` is `None` if this node leads or knows no leader.
    pub(super) fn advance(
        &mut self,
        step: Duration,
        max_wait: Duration,
        (leader, term): (Option<u64>, u64),
        deposed_node: Option<u64>,
    ) {
        self.last_deposed = deposed_node.or(self.last_deposed);
        if self.waiting_since.is_none() {
            return;
        }
        if std::mem::replace(&mut self.deposed_at_previous_step, deposed_node) != deposed_node
            && deposed_node.is_some()
        {
            self.doublings = MAX_DOUBLINGS.min(self.doublings + 1);
            self.restart_wait();
        }
        if std::mem::replace(&mut self.term, term) != term {
            self.restart_wait();
        }
        self.waited = self.waited.saturating_add(step);
        if self.waited >= max_wait.saturating_mul(1 << self.doublings) {
            // If no other node has won since the majority agreed, the deposed one may lead again.
            self.accused = leader.filter(|_| leader != deposed_node);
            self.restart_wait();
        }
    }
}

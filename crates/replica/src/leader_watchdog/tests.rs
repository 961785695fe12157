//! Three replicas whose probes pass, and whose leaders may get no work done. Node 1 leads at first.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use super::*;
use crate::tests::in_process::InProcessCluster;
use crate::tests::sim::disk::SimState;

#[derive(Default)]
struct SharedState {
    /// The nodes that answer no report while they lead.
    stalled: Mutex<BTreeSet<u64>>,
    checkpoint: AtomicU64,
    leader_test_count: AtomicU64,
}

struct Node(Replica<SimState>, Arc<SharedState>);

impl LeaderHealthSource for Node {
    fn checkpoint_size(&self) -> Option<u64> {
        Some(self.1.checkpoint.load(Relaxed))
    }

    fn can_lead(&self) -> bool {
        true
    }

    async fn test_leader(&self) -> bool {
        self.1.leader_test_count.fetch_add(1, Relaxed);
        let leader = self.0.status().leader;
        leader.is_some_and(|leader| !self.1.stalled.lock().contains(&leader))
    }
}

/// Only the nodes in `judging` follow the rule. The others behave like an earlier release.
async fn start(stalled: &[u64], judging: &[u64]) -> ([Replica<SimState>; 3], Arc<SharedState>) {
    let shared = Arc::new(SharedState::default());
    shared.stalled.lock().extend(stalled);
    let nodes = InProcessCluster::default().start_all().await;
    for (ordinal, replica) in (1..).zip(&nodes) {
        if judging.contains(&ordinal) {
            let node = Node(replica.clone(), Arc::clone(&shared));
            tokio::spawn(async move { node.0.judge_leader(&node).await });
        }
    }
    sleep(Duration::from_secs(1)).await;
    (nodes, shared)
}

/// The seconds at which another node has begun to lead, within so many seconds from now.
async fn leader_changes(node: &Replica<SimState>, seconds: u64) -> Vec<u64> {
    let mut leader = node.status().leader;
    let mut changes = Vec::new();
    for second in 1..=seconds {
        sleep(Duration::from_secs(1)).await;
        let current_leader = node.status().leader;
        if current_leader.is_some()
            && std::mem::replace(&mut leader, current_leader) != current_leader
        {
            changes.push(second);
        }
    }
    changes
}

#[tokio::test(start_paused = true)]
async fn judge_leader_replaces_an_idle_leader_after_one_report() {
    let (nodes, shared) = start(&[1], &[2, 3]).await;
    assert_eq!(
        leader_changes(&nodes[2], 30).await,
        [0; 0],
        "no report waits"
    );
    assert_eq!(shared.leader_test_count.load(Relaxed), 0);
    nodes[1].record_unanswered_report();
    let changes = leader_changes(&nodes[2], 60).await;
    assert!(matches!(changes[..], [5..=6]), "{changes:?}");
    assert_eq!(
        nodes.each_ref().map(Replica::checkpoint_wait),
        [Duration::ZERO; 3]
    );
}

#[tokio::test(start_paused = true)]
async fn judge_leader_keeps_a_leader_that_passes_the_tests() {
    let (nodes, shared) = start(&[], &[1, 2, 3]).await;
    for _ in 0..60 {
        nodes[1].record_unanswered_report();
        assert_eq!(leader_changes(&nodes[2], 1).await, [0; 0]);
    }
    let leader_test_count = shared.leader_test_count.load(Relaxed);
    assert!(
        (1..=180).contains(&leader_test_count),
        "{leader_test_count}"
    );
}

#[tokio::test(start_paused = true)]
async fn judge_leader_keeps_a_leader_while_checkpoints_come() {
    let (nodes, shared) = start(&[1], &[1, 2, 3]).await;
    for _ in 0..20 {
        nodes[1].record_unanswered_report();
        assert_eq!(leader_changes(&nodes[2], 3).await, [0; 0]);
        shared.checkpoint.fetch_add(1, Relaxed);
    }
}

#[tokio::test(start_paused = true)]
async fn judge_leader_needs_a_majority_that_follows_the_rule() {
    let (nodes, _shared) = start(&[1], &[1, 2]).await;
    nodes[1].record_unanswered_report();
    assert_eq!(leader_changes(&nodes[2], 60).await, [0; 0]);
    assert!(nodes[1].checkpoint_wait() > Duration::from_secs(59));
}

#[tokio::test(start_paused = true)]
async fn judge_leader_doubles_its_patience_until_a_checkpoint_comes() {
    let (nodes, shared) = start(&[1, 2, 3], &[1, 2, 3]).await;
    for _ in 0..2 {
        nodes[1].record_unanswered_report();
        let changes = leader_changes(&nodes[2], 70).await;
        let pauses = changes.windows(2).map(|pair| pair[1] - pair[0]);
        let pauses: Vec<u64> = changes.first().copied().into_iter().chain(pauses).collect();
        assert!(
            matches!(pauses[..], [5..=6, 8..=10, 16..=18, 32..=34]),
            "{pauses:?}"
        );
        shared.checkpoint.fetch_add(1, Relaxed);
        sleep(Duration::from_secs(2)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn judge_leader_lets_the_accused_lead_again_if_no_other_wins() {
    let (nodes, _shared) = start(&[1], &[1, 2, 3]).await;
    // The others say that they are fit, but never stand.
    for node in &nodes[1..] {
        node.inner.candidacy.set_torn();
    }
    nodes[1].record_unanswered_report();
    sleep(Duration::from_secs(7)).await;
    assert!(nodes[0].propose(leader_test_entry()).await.is_err());
    sleep(Duration::from_secs(8)).await;
    nodes[0].propose(leader_test_entry()).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn judge_leader_lets_a_drained_node_stand_while_reports_wait() {
    let (nodes, _shared) = start(&[1], &[2, 3]).await;
    nodes[1].set_electable(false);
    nodes[2].inner.candidacy.set_torn();
    nodes[0].shutdown().await;
    assert_eq!(leader_changes(&nodes[2], 30).await, [0; 0]);
    nodes[2].record_unanswered_report();
    let changes = leader_changes(&nodes[2], 30).await;
    assert!(matches!(changes[..], [3..=4]), "{changes:?}");
    assert_eq!(nodes[2].status().leader, Some(2));
}

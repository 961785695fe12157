//! Three replicas whose links or disks half work. Node 1 leads at first.

use std::time::Duration;

use ledger::{Command, UnixMillis};
use tokio::time::{sleep, timeout};

use crate::tests::in_process::InProcessCluster;
use crate::tests::sim::disk::SimState;
use crate::{Error, Replica, Role};

type Node = Replica<SimState>;

/// The time within which a majority must record again. The clock is simulated.
const RECOVERY_DEADLINE: Duration = Duration::from_secs(10);

/// Waits until one of these nodes has committed an entry, and returns its ordinal.
async fn wait_for_commit(nodes: &[&Node]) -> u64 {
    let recording = async {
        loop {
            for node in nodes {
                // The ledger refuses it, but it is a log entry like others.
                let junk = Command::note(UnixMillis::new(1), b"no note".as_slice());
                if node.propose(junk).await.is_ok() {
                    return node.status().ordinal;
                }
            }
            sleep(Duration::from_millis(50)).await;
        }
    };
    let statuses = || nodes.iter().map(|node| node.status()).collect::<Vec<_>>();
    let recorded = timeout(RECOVERY_DEADLINE, recording).await;
    recorded.unwrap_or_else(|_| panic!("nothing is recorded: {:#?}", statuses()))
}

/// The faults of one node that let its heartbeats through.
const FAULTS: [fn(&InProcessCluster, u64); 2] = [
    |cluster, node| cluster.block_calls(&[(1, node), (2, node), (3, node)]),
    |cluster, node| cluster.drop_large_messages_of(Some(node)),
];

#[tokio::test(start_paused = true)]
async fn half_dead_leader_is_replaced_and_stays_replaced() {
    for fault in FAULTS {
        let cluster = InProcessCluster::default();
        let [first, second, third] = cluster.start_all().await;
        fault(&cluster, 1);
        let leader = wait_for_commit(&[&second, &third]).await;
        let term = second.status().term;
        sleep(RECOVERY_DEADLINE).await;
        assert_eq!(wait_for_commit(&[&second, &third]).await, leader);
        assert_eq!(second.status().term, term);
        assert_ne!(first.status().role, Role::Leader);

        cluster.block_calls(&[]);
        cluster.drop_large_messages_of(None);
        sleep(Duration::from_secs(2)).await;
        assert_eq!(first.status().applied_index, second.status().applied_index);
        assert!(!first.links().is_cut_off(1) && !second.links().is_cut_off(1));
    }
}

#[tokio::test(start_paused = true)]
async fn half_dead_follower_does_not_unseat_the_leader() {
    let more: [fn(&InProcessCluster, u64); 3] = [
        |cluster, node| cluster.block_calls(&[(node, 1), (node, 2)]),
        |cluster, node| cluster.block_calls(&[(node, 1)]),
        |cluster, node| cluster.block_calls(&[(1, node)]),
    ];
    for fault in FAULTS.into_iter().chain(more) {
        let cluster = InProcessCluster::default();
        let [first, _second, _third] = cluster.start_all().await;
        let term = first.status().term;
        fault(&cluster, 3);
        sleep(RECOVERY_DEADLINE).await;
        assert_eq!(wait_for_commit(&[&first]).await, 1);
        assert_eq!(first.status().term, term);
    }
}

#[tokio::test(start_paused = true)]
async fn half_dead_node_leads_again_if_no_other_can() {
    let cluster = InProcessCluster::default();
    let [first, second, third] = cluster.start_all().await;
    // It can call the others, and has the whole log.
    cluster.block_calls(&[(2, 1), (3, 1)]);
    cluster.slow_disk(3, 3_600_000);
    sleep(RECOVERY_DEADLINE).await;
    assert_eq!(wait_for_commit(&[&first, &second, &third]).await, 1);
}

#[tokio::test(start_paused = true)]
async fn stalled_leader_with_one_broken_link_is_replaced() {
    let cluster = InProcessCluster::default();
    let [first, second, third] = cluster.start_all().await;
    cluster.slow_disk(1, 3_600_000);
    let junk = Command::note(UnixMillis::new(1), b"no note".as_slice());
    drop(timeout(Duration::from_millis(100), first.propose(junk)).await);
    cluster.block_calls(&[(1, 2), (2, 1)]);
    wait_for_commit(&[&second, &third]).await;
}

#[tokio::test(start_paused = true)]
async fn hand_over_refuses_a_node_that_is_cut_off() {
    let cluster = InProcessCluster::default();
    let [first, second, _third] = cluster.start_all().await;
    cluster.drop_large_messages_of(Some(3));
    sleep(RECOVERY_DEADLINE).await;
    let refused = first.transfer_leadership_to(3).await;
    assert!(matches!(refused, Err(Error::Invalid { .. })), "{refused:?}");
    first.transfer_leadership().await.unwrap();
    assert_eq!(second.status().role, Role::Leader);
}

#[tokio::test(start_paused = true)]
async fn hand_over_passes_over_a_drained_node() {
    for drained in [2, 3] {
        let nodes = InProcessCluster::default().start_all().await;
        nodes[drained - 1].set_electable(false);
        sleep(Duration::from_millis(200)).await;
        let ordinal = nodes[drained - 1].status().ordinal;
        let refused = nodes[0].transfer_leadership_to(ordinal).await;
        assert!(matches!(refused, Err(Error::Invalid { .. })), "{refused:?}");
        nodes[0].transfer_leadership().await.unwrap();
        assert_eq!(wait_for_commit(&nodes.each_ref()).await, 5 - ordinal);
    }
}

#[tokio::test(start_paused = true)]
async fn dead_leader_is_replaced_on_slow_disks() {
    let same = [150, 300, 700].map(|flush| [flush, flush]);
    for [second_ms, third_ms] in same.into_iter().chain([[1, 700], [700, 150]]) {
        let cluster = InProcessCluster::default();
        let [first, second, third] = cluster.start_all().await;
        cluster.slow_disk(2, second_ms);
        cluster.slow_disk(3, third_ms);
        wait_for_commit(&[&first]).await;
        sleep(Duration::from_secs(1)).await;
        cluster.cut(1);
        first.shutdown().await;
        wait_for_commit(&[&second, &third]).await;
        let term = second.status().term;
        for _ in 0..3 {
            wait_for_commit(&[&second, &third]).await;
        }
        assert_eq!(second.status().term, term, "{second_ms} and {third_ms} ms");
    }
}

#[tokio::test(start_paused = true)]
async fn hand_over_on_slow_disks_is_refused_or_ends_with_a_leader() {
    for flush in [150, 700] {
        let cluster = InProcessCluster::default();
        let [first, second, third] = cluster.start_all().await;
        (1..=3).for_each(|node| cluster.slow_disk(node, flush));
        for _ in 0..2 {
            wait_for_commit(&[&first]).await;
        }
        sleep(Duration::from_secs(2)).await;
        let refused = first.transfer_leadership_to(2).await;
        assert!(matches!(refused, Err(Error::Invalid { .. })), "{refused:?}");
        assert_eq!(wait_for_commit(&[&first]).await, 1);

        first.transfer_leadership().await.unwrap();
        wait_for_commit(&[&second, &third]).await;
    }
}

#[tokio::test(start_paused = true)]
async fn hand_over_from_a_stalled_disk_learns_the_new_leader() {
    let cluster = InProcessCluster::default();
    let [first, second, third] = cluster.start_all().await;
    cluster.slow_disk(1, 3_600_000);
    first.transfer_leadership().await.unwrap();
    wait_for_commit(&[&second, &third]).await;
}

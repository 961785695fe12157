//! A leader with a follower that causes trouble.

use std::time::Duration;

use ledger::{Command, UnixMillis};
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep, timeout};

use crate::Replica;
use crate::tests::in_process::InProcessCluster;
use crate::tests::sim::disk::SimState;

/// Waits until node 1 leads, which creates the cluster, and writes so many entries that its log drops the beginning.
async fn write_until_log_is_purged(leader: &Replica<SimState>) {
    let mut entries = 0;
    while leader.status().purged_index < Some(20) {
        entries += 1;
        assert!(entries < 2_000, "nothing is purged: {:?}", leader.status());
        let junk = Command::note(UnixMillis::new(1), b"no note".as_slice());
        // The ledger refuses it, but it is a log entry like others.
        if leader.propose(junk).await.is_err() {
            sleep(Duration::from_millis(20)).await;
        }
    }
}

async fn wait_until_applied(replica: &Replica<SimState>, index: u64) {
    let reached = replica.wait_for_status(|status| status.applied_index >= Some(index));
    let reached = timeout(Duration::from_mins(1), reached).await;
    assert!(reached.is_ok(), "{:?}", replica.status());
}

/// A full disk refuses each snapshot after all of it was sent. The leader sends it again soon, later once a second
/// because it is small, and the disk accepts it once it has room.
#[tokio::test(start_paused = true)]
async fn a_snapshot_that_is_refused_is_sent_again_at_growing_intervals() {
    let cluster = InProcessCluster::default();
    let leader = cluster.start(1).await;
    let _second = cluster.start(2).await;
    write_until_log_is_purged(&leader).await;
    cluster.refuse_snapshots(true);
    let third = cluster.start(3).await;
    sleep(Duration::from_secs(1)).await;
    let early_count = cluster.snapshots_sent();
    sleep(Duration::from_mins(2)).await;
    let total_count = cluster.snapshots_sent();
    assert!(early_count >= 2, "{early_count} in the first second");
    assert!(
        (early_count + 60..125).contains(&total_count),
        "{total_count} in two minutes"
    );
    cluster.refuse_snapshots(false);
    wait_until_applied(&third, 20).await;
}

/// A short restart is not logged. A long absence is logged once when it is certain, with the address and the cause, and
/// once when the member is back.
#[tokio::test(start_paused = true)]
async fn each_node_says_once_that_a_member_is_not_reached_and_once_that_it_is_again() {
    let log_file = tempfile::NamedTempFile::new().unwrap();
    let subscriber = tracing_subscriber::fmt()
        .with_ansi(false)
        .with_writer(log_file.reopen().unwrap())
        .finish();
    let _guard = tracing::subscriber::set_default(subscriber);
    let lines = || {
        let text = std::fs::read_to_string(log_file.path()).unwrap();
        let of_third = |line: &&str| line.contains("probes:") && line.contains("n3:7000");
        text.lines()
            .filter(of_third)
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let cluster = InProcessCluster::default();
    let leader = cluster.start(1).await;
    let _second = cluster.start(2).await;
    let third = cluster.start(3).await;
    wait_until_applied(&third, 0).await;
    for down_seconds in [1, 60] {
        let inbound = cluster.cut(3).unwrap();
        sleep(Duration::from_secs(down_seconds)).await;
        cluster.heal(inbound);
        sleep(Duration::from_secs(2)).await;
    }
    assert_eq!(leader.status().leader, Some(1));
    let lines = lines();
    let [down_line, _, up_line, _] = lines.as_slice() else {
        panic!("{lines:#?}");
    };
    assert!(
        down_line.contains("WARN") && down_line.contains("connection refused"),
        "{down_line}"
    );
    assert!(
        up_line.contains("INFO") && up_line.contains("answers again"),
        "{up_line}"
    );
}

#[tokio::test(start_paused = true)]
async fn heartbeats_share_one_stream_and_open_another_after_a_failure() {
    let cluster = InProcessCluster::default();
    let [leader, _second, _third] = cluster.start_all().await;
    let answers_lately = || leader.status().answered_ms_ago[&3] < Some(100);
    let before = cluster.streams_opened();
    sleep(Duration::from_secs(10)).await;
    assert_eq!(cluster.streams_opened(), before);
    assert!(answers_lately());

    let inbound = cluster.cut(3).unwrap();
    sleep(Duration::from_secs(1)).await;
    assert!(!answers_lately());
    cluster.heal(inbound);
    sleep(Duration::from_millis(100)).await;
    assert!(answers_lately());
}

/// With a paused clock, the runtime parks once for each moment at which a timer fires.
#[tokio::test(start_paused = true)]
async fn idle_nodes_wake_only_for_their_messages() {
    let cluster = InProcessCluster::default();
    let _nodes = cluster.start_all().await;
    let parks = || Handle::current().metrics().worker_park_count(0);
    let before = parks();
    sleep(Duration::from_secs(10)).await;
    let parks_per_second = (parks() - before) / 10;
    assert!((25..125).contains(&parks_per_second), "{parks_per_second}");
}

#[tokio::test(start_paused = true)]
async fn silent_leader_is_replaced_after_lease_and_election_timeout() {
    let cluster = InProcessCluster::default();
    let [leader, second, _third] = cluster.start_all().await;
    assert_eq!(second.status().leader, Some(1));
    leader.shutdown().await;
    let stopped_at = Instant::now();
    second
        .wait_for_status(|status| status.leader > Some(1))
        .await;
    // 280 to 320 ms after the last heartbeat, which was up to 40 ms ago.
    let waited = stopped_at.elapsed().as_millis();
    assert!((240..340).contains(&waited), "{waited} ms");
}

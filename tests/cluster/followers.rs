//! Streams of results deliver the same data as single requests, as soon as it is recorded.

use std::time::Duration;

use proto::v1::{ResultsSnapshot, WatchResultsRequest};
use tests::stage::Stage;
use tokio::time::timeout;

/// A stream must deliver a recorded report within this time.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);

/// The fields that do not depend on the node and the call.
fn comparable_fields(snapshot: ResultsSnapshot) -> ResultsSnapshot {
    ResultsSnapshot {
        linearizable: false,
        leader_heard_ms_ago: 0,
        ..snapshot
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_sees_each_report_with_its_unit() {
    let stage = Stage::prepare(4, 1).unwrap().start().await.unwrap();
    let request = WatchResultsRequest {
        units: true,
        unreleased: true,
        ..WatchResultsRequest::default()
    };
    let mut snapshots = stage.cluster.connections.ask_any(&request).await.unwrap();
    for reported in 0..4 {
        let snapshot_wait = async {
            loop {
                let snapshot = snapshots.message().await.unwrap().unwrap();
                if snapshot.units_reported == reported {
                    return snapshot;
                }
            }
        };
        let follower_snapshot = timeout(DELIVERY_TIMEOUT, snapshot_wait).await.unwrap();
        let reply = stage.cluster.linearizable_results(1).await.unwrap();
        assert!(reply.linearizable && !follower_snapshot.linearizable);
        assert_eq!(
            comparable_fields(follower_snapshot),
            comparable_fields(reply)
        );
        stage
            .send_report(usize::try_from(reported).unwrap())
            .await
            .unwrap();
    }
}

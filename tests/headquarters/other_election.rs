//! With the fingerprint of one election, no connection takes an answer from the nodes of another.

use std::time::Duration;

use receipt::Fingerprint;
use tests::desks::Headquarters;
use tests::stage::Stage;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_of_another_election_are_refused_by_every_connection() {
    let stage = Stage::open(4).await.unwrap();
    let other = Fingerprint::of(tlog::sha256(b"another election"));
    let desks = Headquarters::open(&stage.cluster, &[]).await.unwrap().desks;
    let ask = &cluster_client::request::GetStatus::default();
    for (fingerprint, expected_answers) in
        [(stage.cluster.keyed_election.fingerprint, 3), (other, 0)]
    {
        let connections = stage
            .cluster
            .connections
            .clone()
            .only_for_election(Some(fingerprint));
        let wait_limit = Duration::from_secs(20);
        let all = connections.ask_all(wait_limit, ask).await;
        assert_eq!(
            all.iter().filter(|(_, it)| it.is_ok()).count(),
            expected_answers
        );
        assert_eq!(
            connections.ask_one(0, wait_limit, ask).await.is_ok(),
            expected_answers > 0
        );
        let desks = desks.clone().of_election(Some(fingerprint));
        assert_eq!(desks.desk_of_each_node().await.len(), expected_answers);
    }
    let commands = [
        "results",
        "export --format press",
        "watch --changes 1",
        "outlook",
        "canvass",
        "feed",
    ];
    let runs = commands.map(|words| {
        let tally = stage.cluster.tally().args(words.split(' '));
        tally
            .variable("TALLY_FINGERPRINT", other.to_string())
            .run_async()
    });
    for (words, answer) in commands.iter().zip(futures::future::join_all(runs).await) {
        let stderr = answer.exits(10).stderr;
        assert!(stderr.contains("another election"), "{words}: {stderr}");
    }
}

//! One call on a node's files fails while the node starts. The node runs or exits with code 74, which the service
//! manager restarts. It never takes the error for damage.

use std::fs;
use std::iter::successors;
use std::path::Path;
use std::time::Duration;

use tests::figures;
use tests::stage::Stage;

use super::switched::compile;

const WAIT_LIMIT: Duration = Duration::from_secs(30);

#[derive(Debug, PartialEq, Eq)]
enum RestartOutcome {
    /// The call failed, and the node exited.
    Ended,
    /// The call failed, and the node runs.
    Ran,
    /// The start makes fewer calls.
    Undisturbed,
}

/// Starts node 1 so that its call `number` of this kind fails. The node does not run afterwards.
async fn start(stage: &Stage, library: &Path, call: &str, number: usize) -> RestartOutcome {
    let cluster = &stage.cluster;
    let folder = cluster.node_folder(1).unwrap();
    let log = folder.join("node.log");
    fs::write(&log, "").unwrap();
    let settings = [
        format!("LD_PRELOAD={}", library.display()),
        format!("TALLY_FAULT_FOLDER={}", folder.display()),
        format!("TALLY_FAULT_CALL={call}"),
        format!("TALLY_FAULT_NUMBER={number}"),
    ];
    let settings = settings.iter().map(String::as_str);
    let words: Vec<&str> = ["env"].into_iter().chain(settings).collect();
    cluster.start_with_prefix(1, &words).unwrap();
    let printed = cluster.wait("the end of the start", WAIT_LIMIT, async || {
        let printed = fs::read_to_string(&log).unwrap();
        (printed.contains("started") || printed.contains("tally-node: ")).then_some(printed)
    });
    let printed = printed.await.unwrap();
    assert!(!folder.join("data/damaged").exists(), "{printed}");
    if printed.contains("tally-node: ") {
        let (status, printed) = cluster.wait_for_exit(1).await.unwrap();
        assert_eq!(status.code(), Some(74), "{printed}");
        return RestartOutcome::Ended;
    }
    cluster.kill(1).await.unwrap();
    if printed.contains("injected fault") {
        RestartOutcome::Ran
    } else {
        RestartOutcome::Undisturbed
    }
}

/// A start makes hundreds of calls, so the numbers double. With `TALLY_NIGHTLY` they grow by a 32nd.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn start_exits_with_74_whichever_call_fails() {
    let stage = Stage::open(2).await.unwrap();
    let library = stage.folder().join("fault.so");
    compile("nth_call.c", &library);
    stage.send_report(0).await.unwrap();
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    stage.cluster.kill(1).await.unwrap();
    for call in ["flush", "read", "write", "open", "stat", "rename"] {
        let mut exit_count = 0;
        let next =
            |number: &usize| Some(number + (number / figures::usual_or_nightly(1, 32)).max(1));
        for number in successors(Some(1), next).take_while(|number| *number < 2_000) {
            match start(&stage, &library, call, number).await {
                RestartOutcome::Ended => exit_count += 1,
                RestartOutcome::Ran => {}
                RestartOutcome::Undisturbed => break,
            }
        }
        assert!(exit_count > 0, "no failed {call} ended the node");
    }
    stage.cluster.start_node(1).unwrap();
    stage.send_report(1).await.unwrap();
    stage.cluster.wait_for_same_tree(3).await.unwrap();
}

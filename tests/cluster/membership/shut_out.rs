//! Nodes with a lost or outdated data directory are excluded.

use std::time::Duration;

use admin::members::View;
use tests::spares::wait_until_up;
use tests::stage::Stage;

use super::{admin_controls, follower, refusal_code, with_spares};
use crate::identity::copy_folder;

/// A node that lost its data directory no longer knows its votes. It stays outside the cluster, and no order admits it
/// again under the same ordinal.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wiped_node_is_refused_by_itself_and_by_the_leader() {
    let stage = Stage::open(4).await.unwrap();
    let (mut spares, connections, _) = with_spares(&stage).await;
    spares.start(4).unwrap();
    let wiped = follower(&stage).await;
    wait_until_up(&stage.cluster, &connections, "n4")
        .await
        .unwrap();
    let admin = admin_controls(&stage, &connections, 0);
    let catch_up_wait = admin.wait_caught_up("n4", Duration::ZERO);
    assert!(
        catch_up_wait.await.is_err(),
        "a spare that was not added follows nobody"
    );
    admin.add_member("n4").await.unwrap();
    admin
        .wait_caught_up("n4", Duration::from_secs(20))
        .await
        .unwrap();

    stage.cluster.kill(wiped).await.unwrap();
    std::fs::remove_dir_all(stage.cluster.node_folder(wiped).unwrap().join("data")).unwrap();
    stage.cluster.start_node(wiped).unwrap();
    spares.kill(4).await.unwrap();
    std::fs::remove_dir_all(spares.folder(4).unwrap().join("data")).unwrap();
    spares.start(4).unwrap();
    let admin = admin_controls(&stage, &connections, 0);
    for id in [format!("n{wiped}"), "n4".to_owned()] {
        wait_until_up(&stage.cluster, &connections, &id)
            .await
            .unwrap();
        let refused = admin.add_member(&id).await.unwrap_err();
        assert_eq!(refusal_code(&refused), "impossible", "{refused}");
        let message = refused.to_string();
        assert!(
            message.contains("an ordinal is never used again"),
            "{message}"
        );
        let view = View::fetch(&connections).await;
        let node = view.node(&id).unwrap().status;
        assert_eq!(
            (node.role.as_str(), node.admitted),
            ("uninitialized", false)
        );
    }
    stage.send_report(0).await.unwrap();
}
/// The data directory of a follower is replaced by an older copy. The node's own later signatures prove that data is
/// missing, so the node exits and does not start again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_old_copy_of_a_directory_is_shut_out() {
    let stage = Stage::open(24).await.unwrap();
    for n in 0..4 {
        stage.send_report(n).await.unwrap();
    }
    stage.cluster.wait_for_same_tree(5).await.unwrap();
    let leader = stage.cluster.leader().await.unwrap();
    let follower = leader % 3 + 1;
    let data = stage.cluster.node_folder(follower).unwrap().join("data");
    stage.cluster.stop(follower).await.unwrap();
    let copied = stage.folder().join("copy");
    copy_folder(&data, &copied);
    stage.cluster.start_node(follower).unwrap();
    // Without the third node, the receipts need this follower's signatures.
    let third = follower % 3 + 1;
    stage.cluster.wait_caught_up(follower).await.unwrap();
    stage.cluster.stop(third).await.unwrap();
    for n in 4..16 {
        stage.send_report(n).await.unwrap();
    }
    stage.cluster.start_node(third).unwrap();
    stage.cluster.wait_for_same_tree(17).await.unwrap();
    stage.cluster.stop(follower).await.unwrap();
    std::fs::remove_dir_all(&data).unwrap();
    copy_folder(&copied, &data);
    for round in ["when it hears of it", "at its start"] {
        stage.cluster.start_node(follower).unwrap();
        let (status, printed) = stage.cluster.wait_for_exit(follower).await.unwrap();
        // Its tasks may log further lines while it exits.
        let mut output = printed.lines().rev();
        let last = output.find(|line| line.starts_with("tally-node: "));
        let last = last.unwrap_or_default();
        assert_eq!(status.code(), Some(78), "{round}: {printed}");
        assert!(last.contains("an old copy"), "{round}: {printed}");
    }
    stage.send_report(16).await.unwrap();
    let statuses = stage.cluster.statuses().await;
    assert_eq!(statuses.iter().flatten().count(), 2, "the others go on");
}

/// No signature proves what a node has stored, so a directory stays usable after such a claim.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_nodes_word_ends_a_node_and_marks_no_directory() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    let follower = follower(&stage).await;
    let data = stage.cluster.node_folder(follower).unwrap().join("data");
    let copied = stage.folder().join("copy");
    stage.cluster.stop(follower).await.unwrap();
    copy_folder(&data, &copied);
    stage.cluster.start_node(follower).unwrap();
    stage.send_report(1).await.unwrap();
    stage.cluster.wait_for_same_tree(3).await.unwrap();
    // The leader notes acknowledgements as it gossips.
    tokio::time::sleep(Duration::from_secs(3)).await;
    stage.cluster.stop(follower).await.unwrap();
    std::fs::copy(data.join("cosigner.state"), copied.join("cosigner.state")).unwrap();
    std::fs::remove_dir_all(&data).unwrap();
    copy_folder(&copied, &data);
    stage.cluster.start_node(follower).unwrap();
    let (status, printed) = stage.cluster.wait_for_exit(follower).await.unwrap();
    assert_eq!(status.code(), Some(78), "{printed}");
    assert!(printed.contains("an old copy, says the node"), "{printed}");
    let admission = |folder: &std::path::Path| std::fs::read(folder.join("admitted")).unwrap();
    assert_eq!(admission(&data), admission(&copied));
}

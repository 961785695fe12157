//! Headquarters after the loss of every disk. The printed cards work again, and every unread photograph is back in the
//! queue.

use std::path::{Path, PathBuf};

use admin::cluster::ClusterStart;
use admin::desks::{DeskClient, Session};
use admin::{auditor, desks};
use cluster_client::connection::Connections;
use headquarters::{Queue, Role};
use receipt::Election;
use testkit::{MailProvider, MailServer};
use tests::desks::Headquarters;
use tests::process::ChildProcess;
use tests::programs;
use tests::recovery_nodes::RecoveryNodes;
use tests::stage::Stage;

use super::mailbox::{mail, photograph, wait_for_success, wait_until};

/// New nodes that continue the log of a lost cluster.
struct Recovered {
    election: Election,
    connections: Connections,
    _running: Vec<ChildProcess>,
}

/// Kills every node, and continues with new ones from a copy of the log.
async fn lose_and_recover(stage: &Stage) -> Recovered {
    let copy = auditor::log::fetch::fetch_log(&stage.cluster.connections, 0);
    let copy = copy.await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.kill(ordinal).await.unwrap();
    }
    let folder = stage.folder().join("recovery");
    let new_nodes = RecoveryNodes::prepare(&stage.cluster, &copy, &folder).unwrap();
    let binary = programs::path("tally-node").unwrap();
    let start = |config: &PathBuf| {
        ChildProcess::start(&[], &binary, config, &config.with_file_name("node.log")).unwrap()
    };
    let processes = new_nodes.configs.iter().map(start).collect();
    let connections = new_nodes.connect().unwrap();
    let election =
        Election::open(&new_nodes.bundle, stage.cluster.keyed_election.fingerprint).unwrap();
    let recovery = ClusterStart {
        connections: &connections,
        bundle: &new_nodes.bundle,
        election: &election,
        key: stage.cluster.admin_key().unwrap(),
    };
    let recovery_future = recovery.recover(&new_nodes.manifest, &copy);
    recovery_future.await.unwrap();
    Recovered {
        election,
        connections,
        _running: processes,
    }
}

/// Runs `tally headquarters` with these arguments for these nodes.
pub(crate) async fn run_headquarters(stage: &Stage, nodes: &Connections, words: &[&str]) -> String {
    let nodes: Vec<String> = nodes.addresses().map(ToString::to_string).collect();
    let tally = stage
        .cluster
        .tally()
        .variable("TALLY_NODES", nodes.join(","));
    let command = tally.arg("headquarters").args(words).into_command();
    let printed = stage.folder().join("printed");
    let mut program = ChildProcess::spawn(command.into(), &printed).unwrap();
    let has_succeeded = wait_for_success(&mut program).await;
    let output = program.printed().unwrap();
    assert!(has_succeeded, "{words:?}: {output}");
    output
}

/// Writes a file with this text. Returns its path.
pub(crate) fn write_file(folder: &Path, name: &str, text: &str) -> String {
    let file = folder.join(name);
    std::fs::write(&file, text).unwrap();
    file.display().to_string()
}

/// Whether the nodes report the mailbox as unread. The alert uses the same value.
async fn is_mailbox_unread(desks: &DeskClient) -> bool {
    let desk = desks.desk(None).await.unwrap();
    desk.mailbox_silent_seconds.is_some()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(clippy::too_many_lines, reason = "one night, step by step")]
async fn cards_and_photographs_come_back_after_all_disks_were_lost() {
    let stage = Stage::open(4).await.unwrap();
    let people = [
        ("Mailbox", Role::Mailbox),
        ("Ana", Role::Operator),
        ("Ben", Role::Operator),
    ];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let folder = stage.folder();
    let lists = write_file(folder, "cards.lists", &headquarters.card_lists.join("\n"));
    let card = write_file(folder, "card", &headquarters.cards[0].code.to_string());
    let password = write_file(folder, "password", "secret");

    // Two photographs arrive by mail, and one from a chair's page.
    let unit = stage.unit_id(0).unwrap();
    let mails = (0..2).map(|number| mail(unit.as_str(), number).into_bytes());
    let server = MailServer::start(MailProvider::Gmail, "secret", mails).unwrap();
    let mailbox = format!("imap://sheets@127.0.0.1:{}", server.port);
    let secrets = ["--password-file", &password, "--card-file", &card];
    let fetch_mail = [&["mailbox", "--once", &mailbox][..], &secrets].concat();
    run_headquarters(&stage, &stage.cluster.connections, &fetch_mail).await;
    let chair_photo = photograph(7);
    let sent = headquarters.send_photograph(&stage.cluster, &unit, "image/jpeg", &chair_photo);
    sent.await.unwrap();
    let images = stage.cluster.node_folder(1).unwrap().join("data/images");
    wait_until(async || std::fs::read_dir(&images).unwrap().count() == 3).await;

    let recovered = lose_and_recover(&stage).await;
    let nodes = &recovered.connections;
    let desks = Headquarters::desks_at(nodes, &stage.cluster).unwrap();
    assert!(!is_mailbox_unread(&desks).await, "without a card for it");

    let without_lost = stage
        .cluster
        .tally()
        .args(["headquarters", "restore", "--lists", &lists]);
    let without_lost = without_lost.run_async().await.exits(2);
    assert!(without_lost.stderr.contains("Ben"), "{without_lost:?}");
    let ben = &headquarters.cards[2].code;
    let lost = headquarters.cards[2].number.0.to_string();
    for _ in 0..2 {
        run_headquarters(
            &stage,
            nodes,
            &["restore", "--lists", &lists, "--lost", &lost],
        )
        .await;
    }
    let ben = Session::begin(&desks, &recovered.election, ben, "1234", "desk 2").await;
    assert!(matches!(ben, Err(desks::DeskError::Refused { .. })));
    wait_until(async || is_mailbox_unread(&desks).await).await;
    run_headquarters(&stage, nodes, &fetch_mail).await;
    wait_until(async || !is_mailbox_unread(&desks).await).await;
    let images = images.display().to_string();
    let put_back = ["restore", "--images", &images, "--card-file", &card];
    for expected in [
        "1 photographs are in headquarters' queue, 2",
        "0 photographs are in headquarters' queue, 3",
    ] {
        let output = run_headquarters(&stage, nodes, &put_back).await;
        assert!(
            output.contains(&format!("{expected} were already there")),
            "{output}"
        );
    }

    let ana = &headquarters.cards[1].code;
    let ana = Session::begin(&desks, &recovered.election, ana, "1234", "desk 1");
    let ana = ana.await.unwrap();
    let waiting_photographs = async || {
        let queues = ana.fetch_desk().await.unwrap().queues;
        let photographs = queues.iter().find(|queue| queue.queue == Queue::Photos);
        photographs.unwrap().waiting
    };
    wait_until(async || waiting_photographs().await == 3).await;
}

//! When the election is closed, headquarters' personal data is deleted from every disk: on the running nodes, and on a
//! stopped node after its next start.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use headquarters::{ChairContact, ChairRequestKind, DeskAction, ImageInfo, Mail, Role};
use testkit::ProgramOutput;
use tests::desks::Headquarters;
use tests::figures::TestMeasurements;
use tests::stage::Stage;
use tlog::{b64, sha256};

/// Texts that occur nowhere else in a node's folder.
const PERSON: &str = "Wqzx-Operator-Jkvp";
const NUMBER: &str = "Xq7-515-Vb3-0142-Zk";
const LISTED_NUMBER: &str = "Ydf4-515-Nw8-0143-Hj";
const SENDER: &str = "Gmwq-sender-Pzhx@example.org";

/// The nodes must delete the data from their disks within this time.
const WAIT_LIMIT: Duration = Duration::from_mins(1);

fn picture(number: u8) -> Vec<u8> {
    let blocks = (0..200_u8).map(|block| *sha256(&[number, block]).as_bytes());
    b"%PDF".iter().copied().chain(blocks.flatten()).collect()
}

/// The data that must be deleted, with descriptions.
fn personal_data() -> [(&'static str, Vec<u8>); 6] {
    [
        ("a person", PERSON.into()),
        ("a number", NUMBER.into()),
        ("a listed number", LISTED_NUMBER.into()),
        ("a sender", SENDER.into()),
        ("a chair's picture", picture(1)[3_200..3_232].to_vec()),
        ("a mailed picture", picture(2)[3_200..3_232].to_vec()),
    ]
}

fn files_below(folder: &Path, found: &mut Vec<PathBuf>) {
    // A running node creates and removes files in the meantime.
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() {
            files_below(&path, found);
        } else {
            found.push(path);
        }
    }
}

/// Descriptions of the data that is still in files below a node's folder.
fn data_on_disk(stage: &Stage, ordinal: u64) -> Vec<String> {
    let mut files = Vec::new();
    files_below(&stage.cluster.node_folder(ordinal).unwrap(), &mut files);
    let mut found = Vec::new();
    for file in files {
        let bytes = fs::read(&file).unwrap_or_default();
        for (what, needle) in personal_data() {
            if bytes.windows(needle.len()).any(|part| part == needle) {
                found.push(format!("{what} in {}", file.display()));
            }
        }
    }
    found
}

/// Runs `tally` with two keys of a role.
async fn run_signed_by(stage: &Stage, role: &str, words: &[&str]) -> ProgramOutput {
    let folder = stage.cluster.paths.folder.join("keys").join(role);
    let keys = fs::read_dir(folder).unwrap().map(|key| key.unwrap().path());
    let mut keys: Vec<PathBuf> = keys
        .filter(|key| key.extension().is_some_and(|extension| extension == "key"))
        .collect();
    keys.sort();
    let laptop = stage.folder().join("laptop");
    let tally = stage.cluster.tally().variable("TALLY_OUTBOX", laptop);
    let tally = tally.folder(stage.folder());
    let mut tally = tally.arg("--json").args(words).arg("--yes");
    for key in keys.iter().take(2) {
        tally = tally.arg("--key").arg(key);
    }
    tally.run_async().await
}

async fn add_personal_data(stage: &Stage) {
    let people = [("Mailbox", Role::Mailbox), (PERSON, Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let call = ChairRequestKind::Call {
        phone: NUMBER.to_owned(),
        caller: "the chair".to_owned(),
    };
    headquarters
        .send_chair_request(&stage.cluster, &unit, call)
        .await
        .unwrap();
    let contact = ChairContact {
        name: PERSON.to_owned(),
        phone: LISTED_NUMBER.to_owned(),
    };
    let upload = headquarters.upload_chair_list(&stage.cluster, std::iter::once((&unit, contact)));
    upload.await.unwrap();
    let own_picture = picture(1);
    let sent = headquarters.send_photograph(&stage.cluster, &unit, "image/jpeg", &own_picture);
    sent.await.unwrap();
    let mailbox = headquarters.sign_in(1, "mailbox").await.unwrap();
    let mail = Mail {
        hash: b64::encode_hash(&sha256(b"a mail")),
        sender: SENDER.to_owned(),
        subject: "our sheet".to_owned(),
        text: String::new(),
        unit: None,
        images: vec![ImageInfo::of("image/jpeg", &picture(2))],
        remarks: Vec::new(),
    };
    mailbox.act(DeskAction::Mail(mail)).await.unwrap();
    headquarters.desks.send_image(&picture(2)).await.unwrap();
}

/// Whether every node has all the personal data on its disk.
fn is_everywhere(stage: &Stage) -> bool {
    let nodes = stage.cluster.ordinals().into_iter();
    let mut found = nodes.map(|ordinal| data_on_disk(stage, ordinal));
    found.all(|found| {
        let is_found = |what: &str| found.iter().any(|found| found.starts_with(what));
        personal_data().iter().all(|(what, _)| is_found(what))
    })
}

async fn nothing_is_deleted_while_the_election_is_open(stage: &Stage) {
    let spread = stage
        .cluster
        .wait("pictures on every disk", WAIT_LIMIT, async || {
            is_everywhere(stage).then_some(())
        });
    spread.await.unwrap();
    let refusal = run_signed_by(stage, "registrar", &["headquarters", "forget"]).await;
    refusal.exits(4);
    assert!(is_everywhere(stage));
}

fn check_saved_photographs(stage: &Stage, records: &Path) {
    let unit = stage.unit_id(0).unwrap().to_string();
    let list = fs::read_to_string(records.join("photographs.csv")).unwrap();
    for (subfolder, number) in [(unit.as_str(), 1), ("no precinct", 2)] {
        let mut files = Vec::new();
        files_below(&records.join(subfolder), &mut files);
        assert_eq!(files.len(), 1, "{list}");
        assert_eq!(fs::read(&files[0]).unwrap(), picture(number));
        assert!(list.contains(&sha256(&picture(number)).to_hex()), "{list}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn personal_data_leaves_every_disk_also_of_a_node_that_was_down() {
    let stage = Stage::open(4).await.unwrap();
    stage.send_report(0).await.unwrap();
    add_personal_data(&stage).await;
    nothing_is_deleted_while_the_election_is_open(&stage).await;

    // The leader keeps its log for a stopped follower.
    let leader = stage.cluster.leader().await.unwrap();
    let victim = stage
        .cluster
        .ordinals()
        .into_iter()
        .find(|ordinal| *ordinal != leader);
    let victim = victim.unwrap();
    stage.cluster.kill(victim).await.unwrap();
    let closed = run_signed_by(
        &stage,
        "publisher",
        &["close", "--reason", "all is counted"],
    )
    .await;
    closed.exits(0);
    let started = Instant::now();
    // With --yes the photographs are saved, as with Enter.
    let records = stage.folder().join("photographs");
    let words = ["headquarters", "forget", "--wait", "30"];
    let output = run_signed_by(&stage, "registrar", &words).await.exits(0);
    let elapsed = started.elapsed();
    check_saved_photographs(&stage, &records);
    assert!(output.stdout.contains("private/images"));
    assert_eq!(
        output.json_list("missing"),
        [format!("n{victim}")],
        "{:?}",
        output.json
    );
    for ordinal in stage.cluster.ordinals() {
        let found = data_on_disk(&stage, ordinal);
        assert_eq!(
            found.is_empty(),
            ordinal != victim,
            "node {ordinal}: {found:?}"
        );
    }

    // The node that was stopped deletes the data as well, also if the log does not grow any more.
    let started = Instant::now();
    stage.cluster.start_node(victim).unwrap();
    let deletion = stage.cluster.wait("a clean disk", WAIT_LIMIT, async || {
        data_on_disk(&stage, victim).is_empty().then_some(())
    });
    deletion.await.unwrap();
    stage.send_report(1).await.unwrap();
    TestMeasurements::of("forget")
        .time("nodes_that_run", elapsed)
        .time("node_that_was_down", started.elapsed())
        .print();

    // Every node can start with the remaining data. A second run of the command has nothing to wait for.
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.stop(ordinal).await.unwrap();
        stage.cluster.start_node(ordinal).unwrap();
        stage.cluster.wait_caught_up(ordinal).await.unwrap();
    }
    stage.send_report(2).await.unwrap();
    let rerun = run_signed_by(&stage, "registrar", &words).await.exits(0);
    assert!(rerun.json_list("missing").is_empty(), "{:?}", rerun.json);
}

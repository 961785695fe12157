//! Tests the client and the program over TLS with a mock node: which answers are accepted, which are refused, and which
//! data is never sent.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use admin::certificate::CertificateAuthority;
use admin::desks;
use cluster_client::Client;
use cluster_client::answer::Effect;
use cluster_client::bundle::{FetchError, fetch};
use cluster_client::connection::{Connections, NodeAddress};
use cluster_client::retry::{Delivery, RetrySchedule};
use cluster_client::sheet::Sheet;
use receipt::Leaf;
use tlog::UnixSeconds;

use crate::night::fixture::{LedgerNight, night, night_with_seed};
use crate::night::node::{NodeBehaviour, certificate_authority, now, start, start_at};
use crate::tally;

/// No program listens on this address: port 1 is reserved and unused.
const DEAD_ADDRESS: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 1);

fn connect(addresses: &[SocketAddr], authority: &CertificateAuthority) -> Connections {
    let addresses: Vec<NodeAddress> = addresses
        .iter()
        .map(|address| NodeAddress::parse(&address.to_string()).unwrap())
        .collect();
    Connections::open(
        &addresses,
        authority.certificate_and_key().certificate.as_bytes(),
    )
    .unwrap()
}

fn impatient_client(connections: Connections, night: &Arc<Mutex<LedgerNight>>) -> Client {
    let election = Arc::new(night.lock().unwrap().election.clone());
    Client::new(connections, election).with_schedule(RetrySchedule {
        time_limit: Duration::from_secs(2),
        hedge_delay: Duration::from_millis(100),
        ..RetrySchedule::default()
    })
}

#[tokio::test]
async fn one_living_node_among_dead_and_mute_ones_is_enough() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let mute = start(&night, &authority, NodeBehaviour::Mute);
    let honest = start(&night, &authority, NodeBehaviour::Honest);
    let client = impatient_client(
        connect(&[DEAD_ADDRESS, mute.address, honest.address], &authority),
        &night,
    );
    for unit_index in 0..4 {
        let note = night.lock().unwrap().signed_report(unit_index, 30);
        let Delivery::Receipted(receipted) = client.submit_signed(&note).await else {
            panic!("no receipt")
        };
        assert_eq!(receipted.receipt.entry(), note.bytes());
        assert_eq!(receipted.effect, Effect::Recorded);
    }
}

/// The node has a certificate from another authority. The client must not send it the note.
#[tokio::test]
async fn a_node_of_another_authority_never_sees_a_note() {
    let night = Arc::new(Mutex::new(night()));
    let own_authority = certificate_authority(&night.lock().unwrap());
    let other_authority = certificate_authority(&night.lock().unwrap());
    let stranger = start(&night, &other_authority, NodeBehaviour::Honest);
    let client = impatient_client(connect(&[stranger.address], &own_authority), &night);
    let note = night.lock().unwrap().signed_report(0, 30);
    let Delivery::NoReceiptYet(not_yet) = client.submit_signed(&note).await else {
        panic!("it was sent")
    };
    assert_eq!(stranger.submit_count(), 0);
    assert!(not_yet.attempts > 0);
}

/// The laptop's clock is a year slow, so the certificate is not valid yet.
#[tokio::test]
async fn a_clock_that_is_a_year_off_is_named() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let next_year = UnixSeconds::new(now().get() + 366 * 86_400);
    let node = start_at(&night, &authority, NodeBehaviour::Honest, next_year);
    let client = impatient_client(connect(&[node.address], &authority), &night);
    let note = night.lock().unwrap().signed_report(0, 30);
    let Delivery::NoReceiptYet(not_yet) = client.submit_signed(&note).await else {
        panic!("it was sent")
    };
    let failure = not_yet.failures[&0].to_string();
    assert!(
        failure.contains("clock says 20") && failure.contains("set the clock"),
        "{failure}"
    );
}

#[tokio::test]
async fn a_receipt_for_another_note_is_not_believed() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let old = {
        let mut night = night.lock().unwrap();
        let note = night.signed_report(0, 30);
        night.record(&note, &[0, 1]).to_bytes()
    };
    let liar = start(&night, &authority, NodeBehaviour::SameReceipt(old));
    let client = impatient_client(connect(&[liar.address], &authority), &night);
    let note = night.lock().unwrap().signed_report(1, 20);
    let Delivery::NoReceiptYet(not_yet) = client.submit_signed(&note).await else {
        panic!("it was believed")
    };
    let failure = not_yet.failures[&0].to_string();
    assert!(failure.contains("receipt for another note"), "{failure}");
}

/// A node reports the note as recorded, but sends no receipt.
#[tokio::test]
async fn an_outcome_without_a_receipt_is_a_claim() {
    use proto::v1;
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let recorded = v1::RecordedNotReceipted {
        effect: v1::Effect::Recorded.into(),
        leaf_index: 7,
        leaf_hash: vec![7; 32].into(),
    };
    let claim = v1::SubmitResponse {
        result: Some(v1::submit_response::Result::Recorded(recorded)),
        head: None,
    };
    let liar = start(&night, &authority, NodeBehaviour::SameResponse(claim));
    let client = impatient_client(connect(&[liar.address], &authority), &night);
    let note = night.lock().unwrap().signed_report(0, 30);
    let Delivery::NoReceiptYet(not_yet) = client.submit_signed(&note).await else {
        panic!("it was believed")
    };
    assert!(not_yet.claimed_record.is_some());
}

/// Headquarters' answers come from the same port as all others. Requests may be refused there.
#[tokio::test]
async fn headquarters_is_asked_where_the_nodes_are() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let node = start(&night, &authority, NodeBehaviour::Honest);
    let address = NodeAddress::parse(&node.address.to_string()).unwrap();
    let ca = authority.certificate_and_key().certificate.as_bytes();
    let desk_client = desks::DeskClient::open(&[address], ca).unwrap();
    assert!(desk_client.desk(None).await.unwrap().rehearsal);
    let note = "a list".to_owned();
    let list = headquarters::DeskRequest::Staff { note };
    desk_client.ask(None, &list).await.unwrap();
    assert_eq!(node.desk_requests(), [r#"{"staff":{"note":"a list"}}"#]);
    node.change(|responses| {
        responses.desk = Err((403, r#"{"code":"bad","message":"no"}"#.to_owned()));
    });
    let refused = desk_client.ask(None, &list).await.unwrap_err();
    assert_eq!(refused.to_string(), "no");
}

#[tokio::test]
async fn a_bundle_of_another_election_is_refused() {
    let own_night = night();
    let other_night = Arc::new(Mutex::new(night_with_seed(1)));
    let authority = certificate_authority(&own_night);
    let node = start(&other_night, &authority, NodeBehaviour::Honest);
    let connections = connect(&[DEAD_ADDRESS, node.address], &authority);
    let fetched = fetch(&connections, own_night.keyed_election.fingerprint).await;
    assert!(matches!(fetched, Err(FetchError::Untrusted(_))));
    let other_fingerprint = other_night.lock().unwrap().keyed_election.fingerprint;
    assert!(fetch(&connections, other_fingerprint).await.is_ok());
}

/// The first node in the list serves another election. The client continues with the next one.
#[tokio::test]
async fn where_one_node_serves_another_election_the_next_is_asked() {
    let own_night = Arc::new(Mutex::new(night()));
    let other_night = Arc::new(Mutex::new(night_with_seed(1)));
    let authority = certificate_authority(&own_night.lock().unwrap());
    let liar = start(&other_night, &authority, NodeBehaviour::Honest);
    let honest = start(&own_night, &authority, NodeBehaviour::Honest);
    let connections = connect(&[liar.address, honest.address], &authority);
    let fingerprint = own_night.lock().unwrap().keyed_election.fingerprint;
    let (_, election) = fetch(&connections, fingerprint).await.unwrap();
    assert!(fingerprint.matches(election.genesis()));
    // Later answers cannot be verified like the bundle.
    let status = connections
        .ask_any(&cluster_client::request::GetStatus::default())
        .await
        .unwrap();
    assert_eq!(status.genesis.as_ref(), election.genesis().as_bytes());
}

/// Runs the program as a chair would, with its files in `folder`.
pub(crate) fn run_json_in(folder: &Path, arguments: &[&str]) -> (i32, serde_json::Value) {
    let answer = tally().folder(folder).arg("--json").args(arguments).run();
    (answer.code, answer.only_json())
}

/// Writes the key, the certificate and the sheet of a unit.
fn write_chair_files(
    folder: &Path,
    night: &mut LedgerNight,
    authority: &CertificateAuthority,
    people: i64,
) {
    let note = night.signed_report(1, people);
    let Ok(Leaf::Submission(submission)) = Leaf::parse(&note) else {
        panic!("a report")
    };
    let sheet = Sheet::of_raw(&testkit::raw_sheet(
        &submission.unit,
        &submission.figures.worksheet,
    ));
    let keys = &night.keyed_election.units[&submission.unit];
    std::fs::write(
        folder.join("sheet.json"),
        serde_json::to_vec(&sheet).unwrap(),
    )
    .unwrap();
    std::fs::write(folder.join("a.key"), keys.chair.to_secret_text()).unwrap();
    std::fs::write(
        folder.join("ca.crt"),
        &authority.certificate_and_key().certificate,
    )
    .unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_program_ends_with_a_receipt_that_verifies_offline() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let node = start(&night, &authority, NodeBehaviour::Honest);
    let folder = tempfile::tempdir().unwrap();
    write_chair_files(folder.path(), &mut night.lock().unwrap(), &authority, 24);
    let nodes = format!("{DEAD_ADDRESS},{}", node.address);
    let fingerprint = night.lock().unwrap().keyed_election.fingerprint.to_string();
    let submit = [
        "submit",
        "sheet.json",
        "--key",
        "a.key",
        "--yes",
        "--outbox",
        "box",
        "--nodes",
        &nodes,
        "--ca",
        "ca.crt",
        "--fingerprint",
        &fingerprint,
    ];
    let (exit, answer) = run_json_in(folder.path(), &submit);
    assert_eq!(
        (exit, answer["state"].as_str()),
        (0, Some("receipted")),
        "{answer}"
    );
    // The same command gives the same note and the same leaf.
    let (exit, second_answer) = run_json_in(folder.path(), &submit);
    assert_eq!(
        (exit, &second_answer["leaf_index"]),
        (0, &answer["leaf_index"]),
        "{second_answer}"
    );
    assert_eq!(second_answer["effect"], "already_recorded");
    // The receipt verifies offline, with the bundle that the program has fetched and stored.
    let receipt = answer["receipt"].as_str().unwrap();
    let expected = night.lock().unwrap().keyed_election.fingerprint;
    let bundle = format!("box/bundle-{}", expected.short_code());
    let (exit, verified) = run_json_in(
        folder.path(),
        &[
            "receipt",
            "verify",
            receipt,
            "--bundle",
            &bundle,
            "--fingerprint",
            &fingerprint,
        ],
    );
    assert_eq!(
        (exit, &verified["receipts"][0]["verdict"]),
        (0, &"recorded".into())
    );
}

/// The first run finds a full disk, and the second one gets no answer although the node records the report.
#[tokio::test(flavor = "multi_thread")]
async fn outbox_send_reports_no_earlier_attempt_as_an_earlier_report() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let node = start(&night, &authority, NodeBehaviour::SameReceipt(Vec::new()));
    let folder = tempfile::tempdir().unwrap();
    write_chair_files(folder.path(), &mut night.lock().unwrap(), &authority, 24);
    let fingerprint = night.lock().unwrap().keyed_election.fingerprint;
    let options = format!(
        "--outbox box --nodes {} --ca ca.crt --fingerprint {fingerprint} --yes",
        node.address
    );
    let submit = format!("submit sheet.json --key a.key --wait 1 {options}");

    let full_disk = "trap '' XFSZ; exec prlimit --fsize=0 \"$0\" \"$@\"";
    let limited = testkit::Program::new("sh").args(["-c", full_disk, env!("CARGO_BIN_EXE_tally")]);
    let failed = limited.folder(&folder).arg_line(&submit).run().exits(1);
    assert!(failed.stderr.contains("File too large"), "{failed:?}");
    let files = std::fs::read_dir(folder.path().join("box")).unwrap();
    let files = files.filter(|it| it.as_ref().unwrap().path().is_file());
    assert_eq!(files.count(), 0);

    tally().folder(&folder).arg_line(&submit).run().exits(3);
    node.change(|responses| responses.behaviour = NodeBehaviour::Honest);
    let send = tally().folder(&folder).arg_line("outbox send");
    let output = send.arg_line(&options).run().exits(0).printed();
    assert!(output.contains(": Received.\n  code "), "{output}");
    assert!(
        !output.contains("leaf") && !output.contains("cosigned"),
        "{output}"
    );
}

/// A chair reports from one laptop and then from another one, which has an empty outbox.
#[tokio::test(flavor = "multi_thread")]
async fn figures_from_another_outbox_get_the_same_answer_each_time() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let node = start(&night, &authority, NodeBehaviour::Honest);
    let folder = tempfile::tempdir().unwrap();
    let nodes = node.address.to_string();
    let fingerprint = night.lock().unwrap().keyed_election.fingerprint.to_string();
    let submit = |outbox: &str, people: i64| {
        write_chair_files(
            folder.path(),
            &mut night.lock().unwrap(),
            &authority,
            people,
        );
        let words = format!(
            "submit sheet.json --key a.key --yes --outbox {outbox} --nodes {nodes} --ca ca.crt \
             --fingerprint {fingerprint}"
        );
        let words: Vec<&str> = words.split(' ').collect();
        let (exit, answer) = run_json_in(folder.path(), &words);
        (
            exit,
            answer["effect"].clone(),
            answer["same_figures"] == true,
            answer,
        )
    };
    let (exit, effect, _, answer) = submit("first", 24);
    assert_eq!((exit, effect), (0, "recorded".into()), "{answer}");
    for _ in 0..2 {
        let (exit, effect, same_report, answer) = submit("second", 18);
        assert_eq!(
            (exit, effect, same_report),
            (6, "rival".into(), false),
            "{answer}"
        );
        assert_eq!(answer["state"], "receipted");
    }
    for _ in 0..2 {
        let (exit, _, same_report, answer) = submit("third", 24);
        assert_eq!((exit, same_report), (0, true), "{answer}");
    }
    // The first report still counts, and the answer says so.
    let (exit, effect, same_report, answer) = submit("first", 24);
    assert_eq!(
        (exit, effect, same_report),
        (0, "already_recorded".into(), false),
        "{answer}"
    );
}

/// The first node has not seen the report that is corrected.
#[tokio::test(flavor = "multi_thread")]
async fn correction_names_the_newest_report_although_one_node_has_old_data() {
    let [old, night] = [(); 2].map(|()| Arc::new(Mutex::new(night())));
    let authority = certificate_authority(&night.lock().unwrap());
    let no_outcome = NodeBehaviour::SameResponse(proto::v1::SubmitResponse::default());
    let stale = start(&old, &authority, no_outcome);
    let current = [(); 2].map(|()| start(&night, &authority, NodeBehaviour::Honest));
    let folder = tempfile::tempdir().unwrap();
    let fingerprint = night.lock().unwrap().keyed_election.fingerprint.to_string();
    let send = |command: &str, people: i64, nodes: &str| {
        let mut night = night.lock().unwrap();
        write_chair_files(folder.path(), &mut night, &authority, people);
        drop(night);
        let words = format!(
            "{command} sheet.json --key a.key --yes --outbox box --nodes {nodes} --ca ca.crt \
             --fingerprint {fingerprint}"
        );
        run_json_in(folder.path(), &words.split(' ').collect::<Vec<_>>())
    };
    let nodes = format!("{},{}", current[0].address, current[1].address);
    assert_eq!(send("submit", 24, &nodes).0, 0);
    let (exit, answer) = send("correct", 18, &format!("{},{nodes}", stale.address));
    assert_eq!(
        (exit, &answer["effect"]),
        (0, &"corrected".into()),
        "{answer}"
    );
}

/// The text of a node's refusal is shown on one line and without control characters.
#[tokio::test(flavor = "multi_thread")]
async fn a_nodes_words_steer_no_terminal() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let forged = "no\u{1b}[2J\u{9b}31m\nReceived.\n  code  AAAA-BBBB";
    let node = start(&night, &authority, NodeBehaviour::Refusing(forged));
    let folder = tempfile::tempdir().unwrap();
    write_chair_files(folder.path(), &mut night.lock().unwrap(), &authority, 24);
    let fingerprint = night.lock().unwrap().keyed_election.fingerprint.to_string();
    let submit = |nodes: &str, json: &[&str]| {
        let words = format!(
            "submit sheet.json --key a.key --yes --outbox box --nodes {nodes} --ca ca.crt \
             --wait 3 --fingerprint {fingerprint}"
        );
        let answer = tally().folder(&folder).args(json).arg_line(&words).run();
        (answer.code, answer.stdout + &answer.stderr)
    };
    // If the other two nodes do not answer, the refusal of one node is not final. If it is the only configured node, it
    // is.
    let mute = [
        start(&night, &authority, NodeBehaviour::Mute),
        start(&night, &authority, NodeBehaviour::Mute),
    ];
    let three = format!("{},{},{}", node.address, mute[0].address, mute[1].address);
    for (nodes, exit) in [(three, 3), (node.address.to_string(), 4)] {
        for json in [&[][..], &["--json"]] {
            let (code, output) = submit(&nodes, json);
            assert_eq!(code, exit, "{output}");
            // In JSON, the answer for a waiting note does not contain texts from nodes.
            let shows_node_text = json.is_empty() || exit == 4;
            assert_eq!(output.contains("Received."), shows_node_text, "{output}");
            assert!(
                !output.lines().any(|line| line.starts_with("Received.")),
                "{output}"
            );
            assert!(
                !output.chars().any(|one| one.is_control() && one != '\n'),
                "{output:?}"
            );
        }
    }
}

/// The fingerprint is checked before anything is signed or sent.
#[tokio::test(flavor = "multi_thread")]
async fn the_program_sends_nothing_to_another_election() {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let node = start(&night, &authority, NodeBehaviour::Honest);
    let folder = tempfile::tempdir().unwrap();
    write_chair_files(folder.path(), &mut night.lock().unwrap(), &authority, 24);
    let nodes = node.address.to_string();
    let fingerprint = night_with_seed(1).keyed_election.fingerprint.to_string();
    let (exit, error) = run_json_in(
        folder.path(),
        &[
            "submit",
            "sheet.json",
            "--key",
            "a.key",
            "--yes",
            "--outbox",
            "box",
            "--nodes",
            &nodes,
            "--ca",
            "ca.crt",
            "--fingerprint",
            &fingerprint,
        ],
    );
    assert_eq!(
        (exit, &error["schema"]),
        (10, &"tally.error/v1".into()),
        "{error}"
    );
    assert_eq!(node.submit_count(), 0);
    let kept_count = std::fs::read_dir(folder.path().join("box"))
        .unwrap()
        .count();
    assert_eq!(kept_count, 0, "nothing was kept either");
}

/// All of the chair's nodes now serve another election. Her report is signed for the election whose bundle was stored,
/// and stays in the outbox. The nodes receive only that note.
#[tokio::test(flavor = "multi_thread")]
async fn where_every_node_serves_another_election_the_bundle_kept_here_is_used() {
    let own_night = Arc::new(Mutex::new(night()));
    let other_night = Arc::new(Mutex::new(night_with_seed(1)));
    let authority = certificate_authority(&own_night.lock().unwrap());
    let folder = tempfile::tempdir().unwrap();
    write_chair_files(
        folder.path(),
        &mut own_night.lock().unwrap(),
        &authority,
        24,
    );
    let kept_path = folder.path().join("kept");
    cluster_client::bundle::write_folder(
        &own_night.lock().unwrap().keyed_election.bundle,
        &kept_path,
    )
    .unwrap();
    let liar = start(&other_night, &authority, NodeBehaviour::Honest);
    let (exit, output) = run_json_in(
        folder.path(),
        &[
            "submit",
            "sheet.json",
            "--key",
            "a.key",
            "--yes",
            "--wait",
            "1",
            "--outbox",
            "box",
            "--nodes",
            &liar.address.to_string(),
            "--ca",
            "ca.crt",
            "--bundle",
            "kept",
        ],
    );
    assert_ne!(exit, 10, "{output}");
    assert_ne!(output["state"], "receipted", "{output}");
    let files = std::fs::read_dir(folder.path().join("box")).unwrap();
    let mut paths = files.map(|file| file.unwrap().path());
    assert!(
        paths.any(|path| path
            .extension()
            .is_some_and(|extension| extension == "note")),
        "{output}"
    );
}

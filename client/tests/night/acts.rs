//! Acts of headquarters, run against a mock node. The tests check the requests to the node, the
//! signatures, and the notes that the node receives.

use std::path::Path;
use std::sync::{Arc, Mutex};

use files::whole::{Access, write_new};
use receipt::Leaf;
use receipt::leaf::{Channel, Decision, Role, Scope};
use tlog::SignedNote;

use crate::night::fixture::{LedgerNight, night};
use crate::night::node::{Node, NodeBehaviour, certificate_authority, start};
use crate::night::wire::run_json_in;

/// A night with a node, and a folder with the keys of all people.
struct ActsFixture {
    night: Arc<Mutex<LedgerNight>>,
    node: Node,
    folder: tempfile::TempDir,
    fingerprint: String,
}

impl ActsFixture {
    fn open() -> ActsFixture {
        let night = Arc::new(Mutex::new(night()));
        let authority = certificate_authority(&night.lock().unwrap());
        let node = start(&night, &authority, NodeBehaviour::Honest);
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path();
        let fingerprint = {
            let night = night.lock().unwrap();
            for (role, keys) in &night.keyed_election.people {
                for (number, key) in (1..).zip(keys) {
                    let file = path.join(format!("{role}-{number}.key"));
                    std::fs::write(file, key.to_secret_text()).unwrap();
                }
            }
            night.keyed_election.fingerprint.to_string()
        };
        std::fs::write(
            path.join("ca.crt"),
            &authority.certificate_and_key().certificate,
        )
        .unwrap();
        ActsFixture {
            night,
            node,
            folder,
            fingerprint,
        }
    }

    fn path(&self) -> &Path {
        self.folder.path()
    }

    /// Records the report of a unit with `people` people in each of two groups.
    fn record_report(&self, unit_index: usize, people: i64) -> SignedNote {
        let mut night = self.night.lock().unwrap();
        let note = night.signed_report(unit_index, people);
        night.record(&note, &[0, 1]);
        note
    }

    /// Runs the program with the options for the cluster and a separate outbox.
    fn tally(&self, outbox: &str, arguments: &[&str]) -> (i32, serde_json::Value) {
        let nodes = self.node.address.to_string();
        let mut all = arguments.to_vec();
        all.extend(["--outbox", outbox, "--nodes", &nodes, "--ca", "ca.crt"]);
        all.extend(["--fingerprint", &self.fingerprint]);
        run_json_in(self.path(), &all)
    }

    /// The last note that the node received.
    fn last_note(&self) -> (SignedNote, Leaf) {
        let bytes = self.node.notes().pop().unwrap();
        let note = SignedNote::parse(&bytes).unwrap();
        let leaf = Leaf::parse(&note).unwrap();
        (note, leaf)
    }

    /// Checks that the note has exactly these keys' signatures, and that they are valid.
    fn assert_signed_by(&self, note: &SignedNote, role: Role, numbers: &[usize]) {
        assert_eq!(note.signatures().len(), numbers.len());
        let night = self.night.lock().unwrap();
        for number in numbers {
            let key = night.keyed_election.people[&role][*number].verifier();
            let line = note
                .signatures()
                .iter()
                .find(|line| key.is_claimed_by(line));
            assert!(key.verifies(note.text(), line.unwrap()));
        }
    }
}

fn assert_receipted((exit, sent): &(i32, serde_json::Value)) {
    assert_eq!((*exit, &sent["state"]), (0, &"receipted".into()), "{sent}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_review_names_the_head_that_the_node_says_stands() {
    let stage = ActsFixture::open();
    let head = stage.record_report(1, 24);
    let answer = stage.tally(
        "box",
        &[
            "review",
            "P-0002",
            "--hold",
            "--reason",
            "the photo is sideways",
            "--key",
            "reviewer-1.key",
            "--yes",
        ],
    );
    assert_receipted(&answer);
    let (note, Leaf::Review(review)) = stage.last_note() else {
        panic!("a review")
    };
    assert_eq!(review.of, head.leaf_hash());
    assert_eq!(review.decision, Decision::Hold);
    stage.assert_signed_by(&note, Role::Reviewer, &[0]);
}

/// The rival is named once by its leaf index and once by its hash, with the same result.
#[tokio::test(flavor = "multi_thread")]
async fn the_figures_to_take_are_named_by_number_or_hash() {
    let stage = ActsFixture::open();
    stage.record_report(1, 24);
    let rival = {
        let mut night = stage.night.lock().unwrap();
        let note = night.signed_report(1, 20);
        let outcome = night.apply(ledger::CommandBody::Note {
            bytes: note.bytes().to_vec(),
        });
        assert!(
            outcome.effect() == Some(ledger::Effect::Rival),
            "{outcome:?}"
        );
        outcome.leaf().unwrap()
    };
    let index = rival.index.to_string();
    let hash = tlog::b64::encode_hash(rival.hash.as_hash());
    for name in [&index, &hash] {
        let (exit, planned) = stage.tally(
            "box",
            &[
                "review",
                "P-0002",
                "--take",
                name,
                "--reason",
                "the photo says 20",
                "--key",
                "reviewer-1.key",
                "--dry-run",
            ],
        );
        assert_eq!(exit, 0, "{planned}");
        let text = planned["text"].as_str().unwrap();
        assert!(text.contains(&format!("\ntakes {hash}\n")), "{text}");
    }
    assert_eq!(stage.node.submit_count(), 0, "a dry run sends nothing");
    // Figures of another unit are refused.
    let (exit, error) = stage.tally(
        "box",
        &[
            "review",
            "P-0002",
            "--take",
            "0",
            "--reason",
            "no",
            "--key",
            "reviewer-1.key",
        ],
    );
    assert_eq!((exit, &error["schema"]), (2, &"tally.error/v1".into()));
}

#[tokio::test(flavor = "multi_thread")]
async fn two_publishers_at_two_machines_publish_together() {
    let stage = ActsFixture::open();
    stage.record_report(0, 24);
    let publish = [
        "publish",
        "--all",
        "--reason",
        "first results",
        "--key",
        "publisher-1.key",
        "--yes",
    ];
    // One publisher is not enough. The message explains how two publishers sign separately.
    let (exit, error) = stage.tally("first", &publish);
    assert_eq!(exit, 2, "{error}");
    assert!(
        error["now"].as_str().unwrap().contains("--sign-only"),
        "{error}"
    );
    let mut first = publish.to_vec();
    first.extend(["--sign-only", "all.note"]);
    let (exit, signed) = stage.tally("first", &first);
    assert_eq!(
        (exit, &signed["signers_needed"]),
        (0, &2.into()),
        "{signed}"
    );
    assert_eq!(
        stage.node.submit_count(),
        0,
        "nothing was sent by the first"
    );

    // A mail program changes the line ends to those of Windows.
    let file = stage.path().join("all.note");
    let mailed = std::fs::read_to_string(&file)
        .unwrap()
        .replace('\n', "\r\n");
    std::fs::write(&file, mailed).unwrap();

    // The same person cannot sign twice, and a person with another role cannot sign.
    for wrong_key in ["publisher-1.key", "reviewer-1.key"] {
        let (exit, error) =
            stage.tally("second", &["sign", "all.note", "--key", wrong_key, "--yes"]);
        assert_eq!(exit, 2, "{wrong_key}: {error}");
    }
    let answer = stage.tally(
        "second",
        &["sign", "all.note", "--key", "publisher-2.key", "--yes"],
    );
    assert_receipted(&answer);
    let (note, Leaf::Publish(gate)) = stage.last_note() else {
        panic!("a publish")
    };
    assert_eq!(gate.scope, Scope::All);
    stage.assert_signed_by(&note, Role::Publisher, &[0, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_note_that_was_changed_on_its_way_is_not_signed() {
    let stage = ActsFixture::open();
    let first = [
        "hold",
        "--unit",
        "P-0002",
        "--reason",
        "rows exchanged",
        "--key",
        "publisher-1.key",
        "--yes",
        "--sign-only",
        "hold.note",
    ];
    let (exit, signed) = stage.tally("first", &first);
    assert_eq!(exit, 0, "{signed}");
    let file = stage.path().join("hold.note");
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, text.replace("P-0002", "P-0003")).unwrap();
    let (exit, error) = stage.tally(
        "second",
        &["sign", "hold.note", "--key", "publisher-2.key", "--yes"],
    );
    assert_eq!(exit, 10, "{error}");
    assert_eq!(stage.node.submit_count(), 0);
}

/// Two operators with two keys on one machine. The voucher belongs to the unit.
#[tokio::test(flavor = "multi_thread")]
async fn two_operators_report_for_a_chair_on_the_telephone() {
    let stage = ActsFixture::open();
    let voucher = {
        let mut night = stage.night.lock().unwrap();
        let note = night.signed_report(1, 24);
        let Ok(Leaf::Submission(submission)) = Leaf::parse(&note) else {
            panic!("a report")
        };
        let sheet = cluster_client::sheet::Sheet::of_raw(&testkit::raw_sheet(
            &submission.unit,
            &submission.figures.worksheet,
        ));
        let json = serde_json::to_vec(&sheet).unwrap();
        std::fs::write(stage.path().join("sheet.json"), json).unwrap();
        night.keyed_election.units[&submission.unit].vouchers[0].to_string()
    };
    let mut submit = vec!["submit", "sheet.json", "--channel", "phone", "--yes"];
    submit.extend(["--key", "operator-1.key", "--key", "operator-2.key"]);
    let (exit, error) = stage.tally("box", &submit);
    assert_eq!(exit, 2, "without a voucher: {error}");
    let file = stage.path().join("voucher");
    write_new(&file, format!("{voucher}\n").as_bytes(), Access::Owner).unwrap();
    let from_file = [&submit[..], &["--voucher-file", "voucher"]].concat();
    assert_receipted(&stage.tally("box", &from_file));
    let (note, Leaf::Submission(submission)) = stage.last_note() else {
        panic!("a report")
    };
    assert_eq!(submission.channel, Some(Channel::Phone));
    stage.assert_signed_by(&note, Role::Operator, &[0, 1]);
    // The same command gives the same note, even with the voucher as an argument.
    submit.extend(["--voucher", &voucher]);
    let (exit, second_answer) = stage.tally("box", &submit);
    assert_eq!(
        (exit, &second_answer["effect"]),
        (0, &"already_recorded".into()),
        "{second_answer}"
    );
}

/// An operator's second record is blind: the program fetches only the bundle from the node.
#[tokio::test(flavor = "multi_thread")]
async fn a_second_record_with_an_unreadable_cell_is_taken() {
    let stage = ActsFixture::open();
    let note = stage.record_report(1, 24);
    let Ok(Leaf::Submission(submission)) = Leaf::parse(&note) else {
        panic!("a report")
    };
    let sheet = cluster_client::sheet::Sheet::of_raw(&testkit::raw_sheet(
        &submission.unit,
        &submission.figures.worksheet,
    ));
    let mut json = serde_json::to_value(&sheet).unwrap();
    json["groups"]["biden"]["final"] = "-".into();
    std::fs::write(stage.path().join("second.json"), json.to_string()).unwrap();
    std::fs::write(stage.path().join("sheet.jpg"), b"a photograph").unwrap();
    let answer = stage.tally(
        "box",
        &[
            "attest",
            "second.json",
            "--channel",
            "photo",
            "--evidence",
            "sheet.jpg",
            "--key",
            "operator-1.key",
            "--yes",
        ],
    );
    assert_receipted(&answer);
    let (_, Leaf::Attest(attest)) = stage.last_note() else {
        panic!("an attest")
    };
    assert!(!attest.figures.is_complete());
    assert_eq!(
        attest.figures.evidence[0].hash,
        tlog::sha256(b"a photograph")
    );
}

/// Sends every other kind of act for one unit. Each must get a receipt. Their effects are tested in
/// the ledger.
#[tokio::test(flavor = "multi_thread")]
async fn every_act_reaches_the_log() {
    let stage = ActsFixture::open();
    stage.record_report(1, 24);
    let Leaf::Submission(report) = Leaf::parse(&stage.record_report(2, 30)).unwrap() else {
        panic!("a report")
    };
    let mut sheet = cluster_client::sheet::Sheet::of_raw(&testkit::raw_sheet(
        &report.unit,
        &report.figures.worksheet,
    ));
    sheet.room.insert("attendees".to_owned(), 61);
    let json = serde_json::to_vec(&sheet).unwrap();
    std::fs::write(stage.path().join("sheet.json"), json).unwrap();

    let act = |words: &[&str], keys: &[&str]| {
        let mut all = words.to_vec();
        all.extend(["--reason", "because", "--yes"]);
        all.extend(keys.iter().flat_map(|key| ["--key", key]));
        let (code, answer) = stage.tally("box", &all);
        assert_eq!(
            (code, &answer["state"]),
            (0, &"receipted".into()),
            "{words:?}: {answer}"
        );
        answer
    };
    let reviewers = ["reviewer-1.key", "reviewer-2.key"];
    let registrars = ["registrar-1.key", "registrar-2.key"];
    let publishers = ["publisher-1.key", "publisher-2.key"];
    let dispute = act(
        &["dispute", "P-0002", "--cell", "biden final 12"],
        &["observer-1.key"],
    );
    let receipt = dispute["receipt"].as_str().unwrap();
    act(&["answer", receipt, "--upheld", "no"], &reviewers[..1]);
    act(&["recanvass", "sheet.json"], &reviewers);
    act(&["recount", "sheet.json", "--adopt"], &reviewers);
    act(&["review", "P-0003", "--ask"], &reviewers[..1]);
    act(&["void", "P-0002"], &registrars);
    act(&["roster", "withdraw", "yang"], &registrars);
    act(
        &["roster", "merge", "P-0006", "P-0003", "--delegates", "9"],
        &registrars,
    );
    act(&["hold", "--unit", "P-0003"], &publishers);
    act(&["publish", "--county", "C01"], &publishers);
    act(&["close"], &publishers);
    assert_eq!(stage.node.submit_count(), 11);
}

/// A dispute that claims the recorded figures is not sent, and neither is an answer to a leaf that
/// is no dispute.
#[tokio::test(flavor = "multi_thread")]
async fn a_claim_of_what_stands_and_an_answer_to_nothing_are_not_sent() {
    let stage = ActsFixture::open();
    stage.record_report(1, 24);
    let common_flags = ["--reason", "so", "--yes", "--key"];
    let mut same_dispute = vec!["dispute", "P-0002", "--cell", "biden final 24"];
    same_dispute.extend(common_flags);
    same_dispute.push("observer-1.key");
    let (exit, error) = stage.tally("box", &same_dispute);
    assert_eq!(exit, 2, "{error}");
    let mut bad_answer = vec!["answer", "1", "--upheld", "no"];
    bad_answer.extend(common_flags);
    bad_answer.push("reviewer-1.key");
    let (exit, error) = stage.tally("box", &bad_answer);
    assert_eq!(exit, 2, "{error}");
    assert_eq!(stage.node.submit_count(), 0);
}

/// Once figures are published, a review needs two reviewers. The refused note stays in the outbox.
/// With a second signature on the same text, it becomes another note.
#[tokio::test(flavor = "multi_thread")]
async fn a_review_of_published_figures_gets_its_second_hand_afterwards() {
    let stage = ActsFixture::open();
    stage.record_report(1, 24);
    let mut publish = vec!["publish", "--all", "--reason", "first results", "--yes"];
    publish.extend(["--key", "publisher-1.key", "--key", "publisher-2.key"]);
    assert_receipted(&stage.tally("box", &publish));
    let hold = [
        "review",
        "P-0002",
        "--hold",
        "--reason",
        "the chair called back",
        "--key",
        "reviewer-1.key",
        "--yes",
    ];
    let (exit, answer) = stage.tally("box", &hold);
    assert_eq!(
        (exit, &answer["refusal"]["code"]),
        (4, &"too_few_signers".into()),
        "{answer}"
    );
    let note = answer["note"].as_str().unwrap();
    let second = ["sign", note, "--key", "reviewer-2.key", "--yes"];
    let answer = stage.tally("box", &second);
    assert_receipted(&answer);
    assert_ne!(answer.1["note"].as_str().unwrap(), note, "both notes stay");
    stage.assert_signed_by(&stage.last_note().0, Role::Reviewer, &[0, 1]);
}

//! Compares the second verifier, `client/verifier`, with the first one. Both must give the same verdict, for the same
//! reason and with the same checks, for every receipt of a night and for every flipped bit of one receipt.
//!
//! The tests need Node.js and the built verifier. If it is missing or older than its sources, the tests build it with
//! `ops/dev/verifier.sh build`, and fail if that fails.

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};

use caucus::{ElectionRules, Roster, Unit};
use receipt::{Bundle, CheckResult, Election, Fingerprint, Reason, UnverifiedReceipt, Verdict};
use serde_json::{Value, json};
use setup::small_roster;
use testkit::Program;
use tlog::{InclusionProof, LeafIndex, TreeSize, b64, leaf_hash};

use crate::night::fixture::{LedgerNight, night, night_with};

/// Number of requests that are sent before their answers are read. It is small enough that no pipe becomes full.
const BATCH: usize = 16;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("verifier")
}

fn build() {
    let script = folder().join("../../ops/dev/verifier.sh");
    let status = Command::new(script).arg("build").status().unwrap();
    assert!(status.success(), "the second verifier does not build");
}

/// The second verifier, as a process that answers one line for each request.
pub(crate) struct SecondVerifier {
    process: Child,
    answers: BufReader<ChildStdout>,
}

impl SecondVerifier {
    fn open(night: &LedgerNight) -> Self {
        let bundle = &night.keyed_election.bundle;
        let manifests = bundle.manifests.iter().map(|it| it.note.bytes().to_vec());
        let files: Vec<Vec<u8>> = bundle.files.values().cloned().chain(manifests).collect();
        Self::open_files(&files, night.keyed_election.fingerprint)
    }

    /// Starts it with the files of a bundle.
    pub(crate) fn open_files(files: &[Vec<u8>], fingerprint: Fingerprint) -> Self {
        build();
        let mut process = Command::new("node")
            .arg("bin/serve.mjs")
            .current_dir(folder())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("node is installed (`ops/dev/install.sh test`)");
        let answers = BufReader::new(process.stdout.take().unwrap());
        let mut second = Self { process, answers };
        let answer = second.ask(&[json!({
            "bundle": files.iter().map(b64::encode).collect::<Vec<_>>(),
            "fingerprint": fingerprint.to_string(),
        })]);
        assert_eq!(answer[0]["verdict"], "opened", "{answer:?}");
        second
    }

    fn ask(&mut self, questions: &[Value]) -> Vec<Value> {
        let input = self.process.stdin.as_mut().unwrap();
        for question in questions {
            writeln!(input, "{question}").unwrap();
        }
        input.flush().unwrap();
        let read = |_| {
            let mut line = String::new();
            self.answers.read_line(&mut line).unwrap();
            serde_json::from_str(&line).unwrap_or_else(|error| panic!("{error}: {line:?}"))
        };
        (0..questions.len()).map(read).collect()
    }

    /// Sends all receipts, and compares each answer with the first verifier's.
    pub(crate) fn assert_agrees(
        &mut self,
        receipts: &[Vec<u8>],
        election: &Election,
    ) -> Vec<Value> {
        let mut all = Vec::new();
        for batch in receipts.chunks(BATCH) {
            let questions: Vec<_> = batch
                .iter()
                .map(|bytes| json!({ "receipt": b64::encode(bytes) }))
                .collect();
            for (bytes, mut actual) in batch.iter().zip(self.ask(&questions)) {
                let expected = first_verdict(bytes, election);
                if expected["verdict"] == "malformed" {
                    actual["reason"] = Value::Null;
                }
                let text = String::from_utf8_lossy(bytes);
                assert_eq!(actual, expected, "the two verifiers disagree about\n{text}");
                all.push(actual);
            }
        }
        all
    }
}

impl Drop for SecondVerifier {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// The verdict of the first verifier, in the format of the second.
fn first_verdict(bytes: &[u8], election: &Election) -> Value {
    let Ok(receipt) = UnverifiedReceipt::parse(bytes) else {
        return json!({ "verdict": "malformed", "reason": null });
    };
    let verification = receipt.verify(election);
    let result = |check: &receipt::Check| match &check.result {
        CheckResult::Passed => "passed",
        CheckResult::Failed(_) => "failed",
        CheckResult::NotChecked => "not_checked",
    };
    let (verdict, reason, level) = match &verification.verdict {
        Verdict::Recorded(receipt) => ("recorded", None, Some(receipt.level().to_string())),
        Verdict::RecordedHashOnly(unread) => ("recorded", None, Some(unread.level.to_string())),
        Verdict::TooFewCosigners { .. } => ("not_yet_witnessed", None, None),
        Verdict::NeedsNewerBundle { .. } if verification.needs_newer_program() => {
            ("needs_newer_program", None, None)
        }
        Verdict::NeedsNewerBundle { .. } => ("needs_newer_bundle", None, None),
        Verdict::Invalid(reason) => ("invalid", Some(reason_code(reason)), None),
    };
    let checks: Vec<_> = verification.checks.iter().map(result).collect();
    json!({ "verdict": verdict, "reason": reason, "level": level, "checks": checks })
}

fn reason_code(reason: &Reason) -> &'static str {
    match reason {
        Reason::OutsideTree => "outside_tree",
        Reason::WrongLog => "wrong_log",
        Reason::NoLogSignature => "no_log_signature",
        Reason::BadLine { .. } => "bad_line",
        Reason::TooFewNodes { .. } => "too_few_nodes",
        Reason::NotIncluded => "not_included",
        Reason::MalformedEntry(_) => "malformed_entry",
        Reason::WrongElection => "wrong_election",
        Reason::BadSignature { .. } => "bad_signature",
        Reason::WrongSigner { .. } => "wrong_signer",
        Reason::WrongSignerCount { .. } => "wrong_count",
    }
}

/// Every unit reports. Each receipt is tested with one, two and three cosigners, including that of the manifest.
#[test]
fn both_verifiers_say_the_same_of_a_whole_night() {
    let mut night = night();
    for unit_index in 0..9 {
        let note = night.signed_report(unit_index, 20 + i64::try_from(unit_index).unwrap());
        night.record(&note, &[0, 1]);
    }
    let cosigners: [&[usize]; 4] = [&[0], &[1, 2], &[2, 0], &[0, 1, 2]];
    let receipts: Vec<_> = (0..10)
        .flat_map(|index| cosigners.map(|nodes| night.receipt(LeafIndex::new(index), nodes)))
        .map(|receipt| receipt.to_bytes())
        .collect();
    let answers = SecondVerifier::open(&night).assert_agrees(&receipts, &night.election);
    let recorded = answers.iter().filter(|it| it["verdict"] == "recorded");
    assert_eq!((answers.len(), recorded.count()), (40, 30));
}

/// Candidates and places may have names with letters of any language. Julián Castro was a candidate until January 2020.
#[test]
fn both_verifiers_read_names_as_people_write_them() {
    let rules = ElectionRules::iowa_2020().to_string();
    let rules = ElectionRules::parse(&rules.replace("Joe Biden", "Julián Castro")).unwrap();
    let roster = small_roster(9, &rules).unwrap();
    let mut names = ["Peña Blanca", "O’Brien’s Hall", "Тбилиси", "東京"]
        .into_iter()
        .cycle();
    let units = roster.units().map(|unit| Unit {
        name: names.next().unwrap().to_owned(),
        ..unit.clone()
    });
    let roster = Roster::new(roster.sections().cloned(), units).unwrap();
    let mut night = night_with(7, roster, rules);
    let note = night.signed_report(0, 20);
    let receipt = night.record(&note, &[0, 1]).to_bytes();
    let answers = SecondVerifier::open(&night).assert_agrees(&[receipt], &night.election);
    assert_eq!(answers[0]["verdict"], "recorded");
}

/// Flips bits of the report inside its base64, and bits of the rest of the file: one of each byte, or all of them with
/// `TALLY_NIGHTLY`.
#[test]
fn both_verifiers_say_the_same_of_every_byte_with_a_bit_turned_over() {
    let all_bits = std::env::var_os("TALLY_NIGHTLY").is_some();
    let mut night = night();
    let note = night.signed_report(0, 40);
    let valid_receipt = night.record(&note, &[0, 1]);
    let flipped = |bytes: &[u8], from: usize| -> Vec<Vec<u8>> {
        let flip = |bit: usize| {
            let mut changed = bytes.to_vec();
            changed[bit / 8] ^= 1 << (bit % 8);
            changed
        };
        let bits = from * 8..bytes.len() * 8;
        bits.filter(|bit| all_bits || bit % 8 == bit / 8 % 8)
            .map(flip)
            .collect()
    };
    let file = valid_receipt.to_bytes();
    let from = file
        .windows(7)
        .position(|bytes| bytes == b"\nindex ")
        .unwrap();
    let mut receipts = flipped(&file, from);
    let with_entry = |entry: Vec<u8>| {
        let index = valid_receipt.index();
        let proof = valid_receipt.proof().clone();
        UnverifiedReceipt::build(entry, index, proof, valid_receipt.checkpoint().clone()).to_bytes()
    };
    receipts.extend(
        flipped(valid_receipt.entry(), 0)
            .into_iter()
            .map(with_entry),
    );
    let answers = SecondVerifier::open(&night).assert_agrees(&receipts, &night.election);
    let flips = if all_bits { 8 } else { 1 };
    assert_eq!(
        answers.len(),
        (file.len() - from + valid_receipt.entry().len()) * flips
    );
    // Every bit of the report is protected. No changed receipt is valid.
    assert!(answers.iter().all(|it| it["verdict"] != "recorded"));
}

/// The receipt of any text as the leaf after the manifest.
fn receipt_of(night: &LedgerNight, entry: &str, cosigners: &[usize]) -> Vec<u8> {
    let first = night.keyed_election.manifest_note.leaf_hash();
    let own_hash = leaf_hash(entry.as_bytes());
    let root = tlog::node_hash(first.as_hash(), own_hash.as_hash());
    let signed = night.checkpoint(TreeSize::new(2), root, cosigners);
    let hashes = vec![*first.as_hash()];
    UnverifiedReceipt::build(
        entry.into(),
        LeafIndex::new(1),
        InclusionProof { hashes },
        signed,
    )
    .to_bytes()
}

/// Only a cosigned leaf of this election can make a verifier ask for an update.
#[test]
fn both_verifiers_ask_for_an_update_for_an_invented_kind() {
    let night = night();
    let genesis = b64::encode_hash(night.election.genesis());
    let entry = |kind: &str, election: &str| {
        format!("precinct-tally/{kind}\nelection {election}\ngenesis {genesis}\nside heads\n")
    };
    let cases: [(&str, &str, &[usize], &str); 7] = [
        ("coin-toss/v1", "golden", &[0, 1], "needs_newer_program"),
        ("totals/v2", "golden", &[0, 1], "needs_newer_program"),
        ("constructor/v1", "golden", &[0, 1], "needs_newer_program"),
        ("coin-toss/v1", "golden", &[0], "not_yet_witnessed"),
        ("coin-toss/v1", "other", &[0, 1], "invalid"),
        ("Coin toss/v1", "golden", &[0, 1], "invalid"),
        ("void/v1", "golden", &[0, 1], "invalid"),
    ];
    let receipts =
        cases.map(|(kind, election, nodes, _)| receipt_of(&night, &entry(kind, election), nodes));
    // A later release may put the receipt of its leaf into the bundle.
    let bundle = &night.keyed_election.bundle;
    let mut files: Vec<Vec<u8>> = bundle.files.values().cloned().collect();
    files.extend([
        night.keyed_election.manifest_note.bytes().to_vec(),
        receipts[0].clone(),
    ]);
    let fingerprint = night.keyed_election.fingerprint;
    let election = Election::open(&Bundle::from_files(files.clone()), fingerprint).unwrap();
    let answers =
        SecondVerifier::open_files(&files, fingerprint).assert_agrees(&receipts, &election);
    for (case, answer) in cases.iter().zip(answers) {
        assert_eq!(answer["verdict"], case.3, "{case:?}");
    }

    let folder = tempfile::tempdir().unwrap();
    cluster_client::bundle::write_folder(bundle, &folder.path().join("bundle")).unwrap();
    std::fs::write(folder.path().join("new.receipt"), &receipts[0]).unwrap();
    let first = env!("CARGO_BIN_EXE_tally");
    let second = self::folder().join("bin/verify.mjs");
    for line in [
        [first, "receipt", "verify"].as_slice(),
        &[first, "receipt", "page", "--out", "page.html"],
        &["node", second.to_str().unwrap()],
    ] {
        let program = Program::new(line[0]).args(&line[1..]).folder(&folder);
        let program = program.arg_line("new.receipt --bundle bundle");
        let text = program.run().exits(11).printed();
        assert!(
            text.contains("pdate this program") && text.contains("`coin-toss/v1`"),
            "{text}"
        );
    }
}

/// The fingerprint of another election does not open the bundle.
#[test]
fn the_second_verifier_refuses_a_bundle_that_is_not_the_pinned_one() {
    let night = night();
    let mut second = SecondVerifier::open(&night);
    let other = Fingerprint::of(tlog::sha256(b"another"));
    let manifest = b64::encode(night.keyed_election.manifest_note.bytes());
    let question = json!({ "bundle": [manifest], "fingerprint": other.to_string() });
    assert_eq!(second.ask(&[question])[0]["verdict"], "bad_bundle");
}

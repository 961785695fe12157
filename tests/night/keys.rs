//! Lost, stolen and replaced keys, reports by telephone, and the limits for two registrars. Every step is a `tally`
//! command on a real cluster.

use std::path::{Path, PathBuf};

use cluster_client::sheet::Sheet;
use files::keyfile;
use receipt::leaf::{Activate, StatedReason};
use receipt::{Header, Leaf};
use serde_json::Value;
use tests::stage::{Stage, with_more_attendees};
use tlog::SignerKey;

use crate::laptop::{Laptop, key_files, results_row, write_sheet};

/// The folder with the files of one test.
struct Files(PathBuf);

impl Files {
    fn of(stage: &Stage) -> Self {
        Self(stage.folder().to_path_buf())
    }

    fn path_of(&self, name: &str) -> String {
        self.0.join(name).display().to_string()
    }

    /// Writes the public half of a key into a file.
    fn write_public_half(&self, laptop: &Laptop<'_>, key: &str, name: &str) -> String {
        let key_json = laptop.run_json(&["key", "show", key], 0);
        let file = self.path_of(name);
        std::fs::write(&file, key_json["verifier"].as_str().unwrap()).unwrap();
        file
    }
}

fn text(path: &Path) -> String {
    path.display().to_string()
}

/// Writes the unit's sheet with `people` more attendees, so that it differs from the original.
fn write_larger_sheet(stage: &Stage, n: usize, path: &str, people: u64) {
    let (unit, worksheet) = stage.unit(n).unwrap();
    let sheet = serde_json::to_string(&Sheet::of_raw(&testkit::raw_sheet(
        &unit,
        &with_more_attendees(worksheet, people),
    )))
    .unwrap();
    std::fs::write(path, sheet).unwrap();
}

fn refusal_code(answer: &Value) -> &str {
    answer["refusal"]["code"].as_str().unwrap_or_default()
}

/// Runs `tally key replace` for the key named by `key_options`, with these registrars.
fn replace(laptop: &Laptop<'_>, key_options: &[&str], out: &str, registrars: &[String]) -> Value {
    let mut words = vec!["key", "replace", "--plain", "--out", out, "--yes"];
    words.extend_from_slice(key_options);
    words.extend(["--reason", "lost on the night"]);
    words.extend(registrars.iter().flat_map(|key| ["--key", key.as_str()]));
    laptop.run_json(&words, 0)
}

/// The two registrars use separate machines. The chair uses the same laptop throughout.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_chairs_key_is_replaced_and_the_new_one_reports() {
    let stage = Stage::open(4).await.unwrap();
    let files = Files::of(&stage);
    let new_laptop = |outbox: &str| Laptop {
        stage: &stage,
        outbox: stage.folder().join(outbox),
    };
    let first = new_laptop("registrar-1");
    let second = new_laptop("registrar-2");
    let chair = new_laptop("chair");
    let registrars = key_files(&stage, "registrar");
    let (unit, _) = stage.unit(0).unwrap();
    let (path, old) = write_sheet(&stage, 0, stage.folder());
    let path = text(&path);
    let old = text(&old);

    let new = files.path_of("new.key");
    let pdf = files.path_of("card.pdf");
    let key_options = ["--unit", unit.as_str(), "--print-card", &pdf];
    let half_signed = replace(&first, &key_options, &new, &registrars[..1]);
    let note = half_signed["notes"][0].as_str().unwrap();
    assert_eq!(
        half_signed["notes"].as_array().unwrap().len(),
        1,
        "{half_signed}"
    );
    assert!(std::fs::read(&pdf).unwrap().starts_with(b"%PDF"));
    // With one signature nothing has changed, and the new key is still unknown.
    let submit = ["submit", &path, "--yes", "--key"];
    let refused = second.run_json(&[&submit[..], &[&new]].concat(), 4);
    assert_eq!(refusal_code(&refused), "unknown_key", "{refused}");

    let signed = second.run_json(&["sign", note, "--key", &registrars[1], "--yes"], 0);
    assert_eq!(signed["act"], "enrol", "{signed}");
    assert_eq!(signed["state"], "receipted", "{signed}");
    let refused = chair.run_json(&[&submit[..], &[&old]].concat(), 4);
    assert_eq!(refusal_code(&refused), "revoked_key", "{refused}");
    // The laptop and the figures are the same, but the new report is signed with the new key.
    let answer = chair.run_json(&[&submit[..], &[&new]].concat(), 0);
    assert_eq!(answer["effect"], "recorded", "{answer}");
    let receipt = answer["receipt"].as_str().unwrap();
    let verdict = chair.run_json(&["receipt", "verify", receipt], 0);
    assert_eq!(verdict["receipts"][0]["verdict"], "recorded", "{verdict}");
    assert_eq!(chair.run_json(&["log", "verify"], 0)["holds"], true);
}

/// The reports of a stolen key stay under review until the chair confirms them with the new key. When the new key is
/// lost as well, it is revoked, although no bundle names it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stolen_key_is_revoked_and_what_it_signed_is_held() {
    let stage = Stage::open(4).await.unwrap();
    let files = Files::of(&stage);
    let laptop = Laptop {
        stage: &stage,
        outbox: stage.folder().join("laptop"),
    };
    let registrars = key_files(&stage, "registrar");
    let two = &registrars[..2];
    let (unit, _) = stage.unit(0).unwrap();
    let (path, old) = write_sheet(&stage, 0, stage.folder());
    let path = text(&path);
    let old = text(&old);
    laptop.run_json(&["submit", &path, "--key", &old, "--yes"], 0);
    assert_eq!(results_row(&laptop, unit.as_str())["standing"], "received");

    let new = files.path_of("new.key");
    let key_options = ["--unit", unit.as_str(), "--stolen"];
    let replaced = replace(&laptop, &key_options, &new, two);
    assert_eq!(replaced["sent"][0]["act"], "enrol", "{replaced}");
    assert_eq!(replaced["sent"][1]["act"], "revoke", "{replaced}");
    assert_eq!(results_row(&laptop, unit.as_str())["standing"], "held");
    write_larger_sheet(&stage, 0, &path, 1);
    let refused = laptop.run_json(&["correct", &path, "--key", &old, "--yes"], 4);
    assert_eq!(refusal_code(&refused), "revoked_key", "{refused}");
    let corrected = laptop.run_json(&["correct", &path, "--key", &new, "--yes"], 0);
    assert_eq!(corrected["effect"], "corrected", "{corrected}");

    let newest = files.path_of("newest.key");
    let second_replacement = replace(&laptop, &["--unit", unit.as_str()], &newest, two);
    assert_eq!(
        second_replacement["replaces"], replaced["id"],
        "{second_replacement}"
    );
    write_larger_sheet(&stage, 0, &path, 2);
    let refused = laptop.run_json(&["correct", &path, "--key", &new, "--yes"], 4);
    assert_eq!(refusal_code(&refused), "revoked_key", "{refused}");
}

/// Two operators enter the report. The chair's voucher can be used for one report of its own unit.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_by_telephone_needs_two_operators_and_uses_up_its_voucher() {
    let stage = Stage::open(4).await.unwrap();
    let files = Files::of(&stage);
    let laptop = Laptop {
        stage: &stage,
        outbox: stage.folder().join("desk"),
    };
    let operators = key_files(&stage, "operator");
    let vouchers = |n: usize| -> Vec<String> {
        let (_, key) = write_sheet(&stage, n, stage.folder());
        let file = std::fs::read_to_string(key.with_extension("vouchers")).unwrap();
        file.lines().map(str::to_owned).collect()
    };
    let phone = |verb: &'static str, n: usize, voucher: &str, signers: &[String], exit: i32| {
        let path = files.path_of(&format!("{}.json", stage.unit_id(n).unwrap()));
        let mut words = vec![verb, &path, "--channel", "phone", "--yes"];
        words.extend(["--voucher", voucher]);
        words.extend(signers.iter().flat_map(|key| ["--key", key.as_str()]));
        laptop.run_json(&words, exit)
    };
    let own_codes = vouchers(0);
    let others = vouchers(1);
    phone("submit", 0, &own_codes[0], &operators[..1], 2);
    let refused = phone("submit", 0, &others[0], &operators[..2], 4);
    assert_eq!(refusal_code(&refused), "voucher_unknown", "{refused}");
    let answer = phone("submit", 0, &own_codes[0], &operators[..2], 0);
    assert_eq!(answer["effect"], "recorded", "{answer}");
    let receipt = answer["receipt"].as_str().unwrap();
    laptop.run_json(&["receipt", "verify", receipt], 0);

    write_larger_sheet(
        &stage,
        0,
        &files.path_of(&format!("{}.json", stage.unit_id(0).unwrap())),
        1,
    );
    let refused = phone("correct", 0, &own_codes[0], &operators[..2], 4);
    assert_eq!(refusal_code(&refused), "voucher_used", "{refused}");
    let corrected = phone("correct", 0, &own_codes[1], &operators[..2], 0);
    assert_eq!(corrected["effect"], "corrected", "{corrected}");
}

/// Two registrars replace the stolen key of a third one. After that the old key can sign nothing.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_two_registrars_stay_and_a_stolen_registrars_key_is_replaced() {
    let stage = Stage::open(4).await.unwrap();
    let files = Files::of(&stage);
    let laptop = Laptop {
        stage: &stage,
        outbox: stage.folder().join("desk"),
    };
    let mut registrars = key_files(&stage, "registrar");
    let revoke = |key: &str, signers: &[&str], exit: i32| {
        let file = files.write_public_half(&laptop, key, "revoked.pub");
        let mut words = vec!["revoke", "--verifier", &file, "--reason", "gone", "--yes"];
        words.extend(signers.iter().flat_map(|key| ["--key", *key]));
        laptop.run_json(&words, exit)
    };
    while let [first, second, .., last] = registrars.as_slice() {
        revoke(last, &[first, second], 0);
        registrars.pop();
    }
    let [first, second] = registrars.as_slice() else {
        panic!("an election has two registrars");
    };
    let refused = revoke(second, &[first, second], 4);
    assert_eq!(refusal_code(&refused), "few_registrars", "{refused}");

    let new = files.path_of("registrar.new.key");
    let key_options = ["--role", "registrar", "--person", "registrar-2", "--stolen"];
    replace(&laptop, &key_options, &new, &registrars);
    let close = |signers: [&str; 2], exit: i32| {
        let (unit, _) = stage.unit(3).unwrap();
        let close = [
            "roster",
            "close",
            unit.as_str(),
            "--reason",
            "flooded",
            "--yes",
        ];
        let keys = ["--key", signers[0], "--key", signers[1]];
        laptop.run_json(&[&close[..], &keys[..]].concat(), exit)
    };
    assert_eq!(refusal_code(&close([first, second], 4)), "revoked_key");
    let (unit, _) = stage.unit(3).unwrap();
    let words = ["roster", "close", unit.as_str(), "--reason", "flooded"];
    let keys = ["--key", first, "--key", second, "--yes"];
    let printed = laptop.tally(&[&words[..], &keys[..]].concat()).printed();
    assert!(printed.contains("have another registrar sign"), "{printed}");
    assert_eq!(close([first, &new], 0)["state"], "receipted");
}

/// An act of the administrators, signed with the keys in these files.
fn activation(stage: &Stage, id: u8) -> Leaf {
    Leaf::Activate(Activate {
        header: Header {
            election: stage.cluster.election.id().clone(),
            genesis: Some(*stage.cluster.election.genesis()),
            id: tests::chairs::submission_id(id),
            time: tlog::UnixSeconds::new(1),
        },
        manifest: tlog::sha256(b"a successor"),
        reason: StatedReason::parse("site A is lost").unwrap(),
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_operators_key_is_replaced() {
    let stage = Stage::open(4).await.unwrap();
    let files = Files::of(&stage);
    let laptop = Laptop {
        stage: &stage,
        outbox: stage.folder().join("desk"),
    };
    let registrars = key_files(&stage, "registrar");
    let operators = key_files(&stage, "operator");
    let new = files.path_of("operator.new.key");
    let key_options = ["--role", "operator", "--person", "operator-2"];
    replace(&laptop, &key_options, &new, &registrars[..2]);
    let (path, chair) = write_sheet(&stage, 0, stage.folder());
    let path = text(&path);
    let voucher = std::fs::read_to_string(chair.with_extension("vouchers")).unwrap();
    let voucher = voucher.lines().next().unwrap();
    let submit = [
        "submit",
        &path,
        "--channel",
        "phone",
        "--yes",
        "--voucher",
        voucher,
    ];
    let submit_with = |second: &str, exit: i32| {
        let keys = ["--key", &operators[0], "--key", second];
        laptop.run_json(&[&submit[..], &keys[..]].concat(), exit)
    };
    assert_eq!(refusal_code(&submit_with(&operators[1], 4)), "revoked_key");
    assert_eq!(submit_with(&new, 0)["effect"], "recorded");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_administrators_key_is_replaced() {
    let stage = Stage::open(4).await.unwrap();
    let files = Files::of(&stage);
    let laptop = Laptop {
        stage: &stage,
        outbox: stage.folder().join("desk"),
    };
    let registrars = key_files(&stage, "registrar");
    let new = files.path_of("admin.new.key");
    let key_options = ["--role", "admin", "--person", "admin-2"];
    replace(&laptop, &key_options, &new, &registrars[..2]);
    let read = |file: &str| {
        let secret = std::fs::read_to_string(file).unwrap();
        SignerKey::from_secret_text(secret.trim()).unwrap()
    };
    let admins = key_files(&stage, "admin");
    let first = read(&admins[0]);
    let old = read(&admins[1]);
    let new = read(&new);
    let refused = stage
        .send_act(&activation(&stage, 1), &[&first, &old])
        .await
        .unwrap();
    assert_eq!(refused.expect_refusal().unwrap().code, "revoked_key");
    let answer = stage
        .send_act(&activation(&stage, 2), &[&first, &new])
        .await
        .unwrap();
    answer.expect_receipt().unwrap();

    // There is no person with this name. The refusal lists the existing ones.
    let words = [
        "key", "replace", "--role", "admin", "--person", "admin-9", "--out",
    ];
    let other = files.path_of("other.key");
    let other_words = [
        other.as_str(),
        "--reason",
        "lost",
        "--yes",
        "--key",
        &registrars[0],
    ];
    let refusal = laptop.run_json(&[&words[..], &other_words[..]].concat(), 2);
    assert!(refusal.to_string().contains("hq/admin-1"), "{refusal}");
    assert!(!Path::new(&other).exists());
}

/// A chair signs with the secret from her card. She types it, and it is never written to disk.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chair_reports_straight_from_the_card() {
    let stage = Stage::open(4).await.unwrap();
    let laptop = Laptop {
        stage: &stage,
        outbox: stage.folder().join("chair"),
    };
    let (unit, _) = stage.unit(0).unwrap();
    let (path, _) = write_sheet(&stage, 0, stage.folder());
    let path = text(&path);
    let seed = stage.chair_key(&unit).unwrap().seed();
    let genesis = *stage.cluster.election.genesis().as_bytes();
    let chunks = keyfile::card_chunks(&seed, &genesis);
    let submit = ["submit", &path, "--card", unit.as_str(), "--yes"];

    let mut misread = chunks.clone();
    misread.swap(3, 4);
    let output = laptop
        .run_with_input(&submit, &misread.join(" "))
        .exits(2)
        .stdout;
    assert!(
        output.contains("group 4 and group 5 was misread"),
        "{output}"
    );
    // The card of another unit does not match.
    let (other, _) = stage.unit(1).unwrap();
    let stranger = keyfile::card_chunks(&stage.chair_key(&other).unwrap().seed(), &genesis);
    laptop.run_with_input(&submit, &stranger.join(" ")).exits(2);

    let answer = laptop.run_with_input(&submit, &chunks.join("\n").to_lowercase());
    let submit_answer = answer.exits(0).only_json();
    assert_eq!(submit_answer["effect"], "recorded", "{submit_answer}");
    let outbox_files = std::fs::read_dir(&laptop.outbox).unwrap();
    for file in outbox_files
        .map(|file| file.unwrap().path())
        .filter(|path| path.is_file())
    {
        let bytes = std::fs::read(&file).unwrap();
        let secret = chunks[0].as_bytes();
        assert!(!bytes.windows(secret.len()).any(|part| part == secret));
    }
}

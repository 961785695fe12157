//! What the commands tell people in an election with safeguards, and what they refuse before a passphrase is typed.

use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::process::{Command, Stdio};

use caucus::{Cell, ColumnId};
use cluster_client::sheet::Sheet;
use serde_json::Value;
use testkit::{Night, NightSize, Program};
use tests::stage::Stage;

use crate::laptop::{Laptop, key_files, results_row, write_sheet};

fn night() -> Night {
    let mut night = Night::generate(7, &NightSize::with_units(3));
    night.rules = night.rules.with_safeguards();
    night
}

fn laptop(stage: &Stage) -> Laptop<'_> {
    let outbox = stage.folder().join("laptop");
    Laptop { stage, outbox }
}

/// Two people of a role sign with `--yes`.
pub(crate) fn sign_as(laptop: &Laptop<'_>, role: &str, words: &[&str], code: i32) -> Value {
    let keys = key_files(laptop.stage, role);
    let signers = ["--key", &keys[0], "--key", &keys[1], "--yes"];
    laptop.run_json(&[words, &signers].concat(), code)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_report_after_a_certification_waits_for_two_reviewers() {
    let stage = Stage::prepare_night_of(night(), 3).unwrap();
    let stage = stage.start().await.unwrap();
    let laptop = laptop(&stage);
    stage.send_report(0).await.unwrap();
    sign_as(&laptop, "publisher", &["close", "--reason", "done"], 0);
    sign_as(&laptop, "publisher", &["certify"], 0);

    let (path, key) = write_sheet(&stage, 1, stage.folder());
    let path = path.to_str().unwrap();
    let key = key.to_str().unwrap();
    let sent = laptop.tally(&["submit", path, "--key", key, "--yes"]);
    let errors = sent.stderr;
    assert!(
        errors.contains("changes no figure unless reviewers"),
        "{errors}"
    );
    let reported = || laptop.run_json(&["results", "--unreleased"], 0)["units_reported"].clone();
    assert_eq!(reported(), 1);

    let recanvass = ["recanvass", path, "--adopt", "--reason", "found late"];
    let plan = sign_as(
        &laptop,
        "reviewer",
        &[&recanvass[..], &["--dry-run"]].concat(),
        0,
    );
    let mut warnings = plan["warnings"].as_array().unwrap().iter();
    assert!(
        warnings.any(|it| it["code"] == "changes_certified"),
        "{plan}"
    );
    sign_as(&laptop, "reviewer", &recanvass, 0);
    assert_eq!(reported(), 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_entry_does_not_take_the_lead_from_accepted_figures() {
    let mut night =
        Night::generate_of_kind(testkit::NightKind::Count, 7, &NightSize::with_units(3));
    let true_sheet = night.reports[0].worksheet.clone();
    let ballots = Cell::total(ColumnId::parse("ballots").unwrap());
    night.reports[0].worksheet = true_sheet.clone().with([(ballots, 1)]);
    let stage = Stage::prepare_night_of(night, 3).unwrap();
    let stage = stage.start().await.unwrap();
    let laptop = laptop(&stage);
    stage.send_report(0).await.unwrap();
    let has_leader = || {
        let results = laptop.run_json(&["results", "--unreleased"], 0);
        !results.to_string().contains("No leader yet")
    };
    assert!(!has_leader());
    let (unit, _) = stage.unit(0).unwrap();
    let accept = [
        "review",
        unit.as_str(),
        "--accept",
        "E_must",
        "--reason",
        "so",
    ];
    sign_as(&laptop, "reviewer", &accept, 0);
    let path = stage.folder().join("entry.json");
    std::fs::write(
        &path,
        serde_json::to_string(&Sheet::of_raw(&testkit::raw_sheet(&unit, &true_sheet))).unwrap(),
    )
    .unwrap();
    let operator = &key_files(&stage, "operator")[0];
    let attest = ["attest", path.to_str().unwrap(), "--channel", "paper"];
    laptop.run_json(&[&attest[..], &["--key", operator, "--yes"]].concat(), 0);
    assert_eq!(results_row(&laptop, unit.as_str())["standing"], "held");
    assert!(has_leader());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn embargo_outlasts_a_saved_publish_and_keeps_files_private() {
    let stage = Stage::prepare_embargoed(night(), Vec::new()).unwrap();
    let stage = stage.start().await.unwrap();
    let laptop = laptop(&stage);
    let path_of = |name: &str| stage.folder().join(name).display().to_string();
    stage.send_report(0).await.unwrap();
    let publishers = key_files(&stage, "publisher");
    let saved = path_of("saved.note");
    let publish = ["publish", "--all", "--reason", "time"];
    let first = ["--key", &publishers[0], "--sign-only", &saved, "--yes"];
    laptop.run_json(&[&publish[..], &first].concat(), 0);
    sign_as(
        &laptop,
        "publisher",
        &["hold", "--all", "--reason", "stop"],
        0,
    );
    laptop.run_json(&["sign", &saved, "--key", &publishers[1], "--yes"], 4);
    laptop.run_json(&["results", "--unreleased"], 4);

    let archive = path_of("archive");
    let statement = path_of("statement.pdf");
    let reader = ["--read-key", &key_files(&stage, "reader")[0]];
    laptop.run_json(&[&["log", "archive", &archive], &reader[..]].concat(), 0);
    sign_as(&laptop, "publisher", &["certify"], 0);
    let write = ["statement", "--out", &statement];
    laptop.run_json(&[&write[..], &reader].concat(), 0);
    let others_read = |path: &str| std::fs::metadata(path).unwrap().mode() & 0o077 != 0;
    assert!(!others_read(&archive) && !others_read(&statement));

    sign_as(&laptop, "publisher", &publish, 0);
    laptop.run_json(&["log", "archive", &archive], 0);
    assert!(others_read(&archive));

    let verifier = Program::new(xtask::root().join("ops/dev/verifier.sh"));
    verifier.arg("build").run().exits(0);
    let recount = Program::new(xtask::root().join("client/verifier/bin/recount.mjs"));
    let fingerprint = stage.cluster.keyed_election.fingerprint.to_string();
    let recount = recount
        .args([&archive, "--fingerprint", &fingerprint])
        .run();
    let output = recount.exits(0).stdout;
    assert!(
        output.contains("equal the totals that were certified"),
        "{output}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refusal_and_question_come_before_the_passphrase() {
    let stage = Stage::prepare_night_of(night(), 3).unwrap();
    let stage = stage.start().await.unwrap();
    let laptop = laptop(&stage);
    let passphrase = stage.folder().join("passphrase");
    std::fs::write(&passphrase, "a long enough passphrase\n").unwrap();
    let publishers = key_files(&stage, "publisher");
    for key in &publishers[..2] {
        let file = passphrase.to_str().unwrap();
        laptop.run_json(&["key", "encrypt", key, "--passphrase-file", file], 0);
    }
    let one = &publishers[0];
    let other = &publishers[1];
    for (words, code) in [
        (format!("certify --key {one} --key {other}"), 2),
        (format!("close --reason done --key {one}"), 2),
        (
            format!("close --reason done --key {one} --key {other}"),
            130,
        ),
    ] {
        let (screen_text, exit) = declined_at_a_terminal(&laptop, &words);
        assert_eq!(exit, Some(code), "{words}: {screen_text}");
        assert!(
            !screen_text.contains("passphrase") && !screen_text.contains("--yes"),
            "{screen_text}"
        );
    }
}

/// Runs `tally` under `script` of util-linux, and answers a question with no. Returns the screen and the exit code.
fn declined_at_a_terminal(laptop: &Laptop<'_>, words: &str) -> (String, Option<i32>) {
    let tally = laptop.program(&[]).into_command();
    let mut terminal = Command::new("timeout")
        .args([
            "60",
            "script",
            "-qec",
            &format!("\"$PROGRAM\" {words}"),
            "/dev/null",
        ])
        .envs(
            tally
                .get_envs()
                .filter_map(|(name, value)| Some((name, value?))),
        )
        .env("PROGRAM", tally.get_program())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut keyboard = terminal.stdin.take().unwrap();
    let mut screen = BufReader::new(terminal.stdout.take().unwrap());
    let mut screen_text = Vec::new();
    screen.read_until(b'?', &mut screen_text).unwrap();
    if screen_text.ends_with(b"?") {
        write!(keyboard, "n\r").unwrap();
    }
    let screen_text =
        String::from_utf8(screen_text).unwrap() + &std::io::read_to_string(screen).unwrap();
    (screen_text, terminal.wait().unwrap().code())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copies_of_figures_under_embargo_are_closed_to_other_users() {
    let stage = Stage::prepare_embargoed(night(), Vec::new()).unwrap();
    let stage = stage.start().await.unwrap();
    let laptop = laptop(&stage);
    let (sheet, key) = write_sheet(&stage, 0, stage.folder());
    let reader = &key_files(&stage, "reader")[0];
    std::fs::create_dir(stage.folder().join("mounted")).unwrap();
    for line in [
        format!("submit {} --key {} --yes", sheet.display(), key.display()),
        "outbox export exported".to_owned(),
        format!("receipt fetch 1 --out fetched.receipt --read-key {reader}"),
        "receipt page fetched.receipt --out receipt.html".to_owned(),
        format!("backup save --out backup.tar --read-key {reader}"),
        "backup restore backup.tar --out restored".to_owned(),
        "backup restore backup.tar --out mounted".to_owned(),
    ] {
        laptop
            .program(&[])
            .folder(stage.folder())
            .arg_line(&line)
            .run()
            .exits(0);
    }
    let exported = std::fs::read_dir(stage.folder().join("exported")).unwrap();
    let exported: Vec<_> = exported.map(|it| it.unwrap().path()).collect();
    assert_eq!(exported.len(), 2);
    let names = [
        "laptop",
        "fetched.receipt",
        "receipt.html",
        "restored",
        "mounted",
    ];
    for path in names
        .map(|it| stage.folder().join(it))
        .into_iter()
        .chain(exported)
    {
        assert_eq!(
            path.metadata().unwrap().mode() & 0o077,
            0,
            "{}",
            path.display()
        );
    }
}

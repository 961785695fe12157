//! "No answer" is never "no". Each command runs against nodes that fail its first request, then its second, and so on. It
//! must fail, say "not checked", name the fault, or print what it prints with sound nodes.

mod relays;

use std::collections::BTreeSet;

use testkit::{Night, NightSize, ProgramOutput};
use tests::help::flags_by_command;
use tests::stage::Stage;

use self::relays::{FAULT, Relays};
use crate::laptop::{Laptop, key_files, write_sheet};
use crate::safeguards::sign_as;

/// Each command with its arguments. A word in capitals is replaced by [`Scene::words`]. Acts are dry runs, so that
/// every run meets the same night.
const COMMANDS: &[(&str, &str)] = &[
    ("attest", "SHEET --channel paper OPERATOR"),
    ("backup save", "--out backup.tar"),
    ("canvass", ""),
    ("certify", "PUBLISHERS"),
    ("close", "--reason done PUBLISHERS"),
    ("cluster cosigning", ""),
    ("cluster status", ""),
    ("compare", "counts.csv --template"),
    ("correct", "SHEET CHAIR"),
    ("debug bundle", "--out debug.tar"),
    ("dispute", "UNIT CELL --reason paper OBSERVER"),
    ("doctor", ""),
    ("election bundle", "bundle"),
    ("election sheets", "--out sheets.pdf"),
    ("election show", ""),
    ("export", "--format csv --out results.csv"),
    ("feed", ""),
    ("hold", "--all --reason fault PUBLISHERS"),
    ("log archive", "archive"),
    ("log monitor", "watched --once"),
    ("log verify", ""),
    ("outlook", ""),
    ("pages export", "pages"),
    ("publish", "--all --reason checked PUBLISHERS"),
    ("recanvass", "SHEET --adopt --reason paper REVIEWERS"),
    ("receipt current", "RECEIPT"),
    ("receipt fetch", "1 --out fetched.receipt"),
    ("recount", "SHEET --reason paper REVIEWERS"),
    ("recover refill", "--receipts RECEIPT --out again"),
    ("results", ""),
    (
        "review",
        "UNIT --hold --of RECEIPT --reason check REVIEWERS",
    ),
    ("revoke", "--verifier VERIFIER --reason lost REGISTRARS"),
    ("roster close", "UNIT --reason flooded REGISTRARS"),
    ("sheet", "UNIT"),
    ("statement", "--out statement.pdf"),
    ("status", ""),
    ("submit", "SHEET CHAIR"),
    ("trace", "UNIT"),
    ("void", "UNIT --reason mistaken REGISTRARS"),
    ("watch", "--changes 1"),
];

/// The commands that ask nodes and are not run here, with the reason.
const NOT_RUN: &[(&str, &[&str])] = &[
    (
        "it runs until it is stopped",
        &[
            "backup keep",
            "canary",
            "drill run",
            "headquarters mailbox",
            "top",
        ],
    ),
    (
        "it changes the cluster or the machine, so no two runs meet the same one",
        &[
            "cluster add",
            "cluster drain",
            "cluster freeze",
            "cluster init",
            "cluster promote",
            "cluster remove",
            "cluster replace",
            "cluster restart",
            "cluster resume",
            "cluster resume-cosigning",
            "cluster succeed",
            "cluster transfer",
            "cluster unfreeze",
            "cluster upgrade",
            "headquarters cards",
            "headquarters chairs",
            "headquarters restore",
            "import",
            "node service",
            "outbox send",
            "recover retire",
            "recover start",
        ],
    ),
    (
        "this night lacks what it acts on",
        &[
            "activate",
            "answer",
            "drill plan",
            "drill score",
            "election amend",
            "election new",
            "enrol",
            "headquarters admit",
            "headquarters forget",
            "key replace",
            "receipt upgrade",
            "roster add",
            "roster merge",
            "roster withdraw",
            "scan",
            "sign",
        ],
    ),
];

#[test]
fn tables_have_every_command_that_asks_nodes() {
    let commands = flags_by_command("tally", &[]).unwrap().into_iter();
    let commands = commands.filter(|(_, flags)| flags.contains("--nodes"));
    let commands: BTreeSet<_> = commands.map(|(name, _)| name).collect();
    let not_run = NOT_RUN.iter().flat_map(|(_, names)| names.iter());
    let listed = COMMANDS.iter().map(|(name, _)| name).chain(not_run);
    assert_eq!(commands, listed.map(|it| format!("tally {it}")).collect());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_request_is_never_read_as_an_answer() {
    let scene = Scene::certified().await;
    let mut faults = Vec::new();
    for (name, arguments) in COMMANDS {
        let sound = scene.run(name, arguments, 0).await;
        if sound.code != 0 {
            faults.push(format!(
                "{name} fails with sound nodes:\n{}",
                sound.printed()
            ));
            continue;
        }
        for number in 1.. {
            let output = scene.run(name, arguments, number).await;
            let Some(path) = scene.relays.failed_path() else {
                break;
            };
            let text = output.printed().to_lowercase();
            let admits = text.contains("not checked") || text.contains(FAULT);
            let [expected, printed] = [&sound, &output].map(|it| sentences(name, it));
            if output.code == 0 && !admits && expected != printed {
                let lines: Vec<_> = expected.symmetric_difference(&printed).collect();
                faults.push(format!("{name}, request {number}, {path}: {lines:#?}"));
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// The printed lines, without the words that differ between two runs: times, ids, hashes and paths.
fn sentences(command: &str, output: &ProgramOutput) -> BTreeSet<String> {
    // A status has the positions of Raft's log, which its own test moves.
    let keeps_counts = !command.ends_with("status");
    let is_steady = |word: &&str| {
        (keeps_counts && word.len() < 3)
            || !word.contains(|it: char| it.is_ascii_digit() || it == '/')
    };
    let printed = output.printed();
    let lines = printed.lines().map(|line| {
        let words = line.split_whitespace().filter(is_steady);
        words.collect::<Vec<_>>().join(" ")
    });
    lines.collect()
}

struct Scene {
    stage: Stage,
    relays: Relays,
}

impl Scene {
    /// A night with safeguards, in which every precinct has reported.
    async fn certified() -> Self {
        let mut night = Night::generate(7, &NightSize::with_units(3));
        night.rules = night.rules.with_safeguards();
        let stage = Stage::prepare_night_of(night, 3).unwrap();
        let stage = stage.start().await.unwrap();
        let first = stage.send_report(0).await.unwrap();
        std::fs::write(
            stage.folder().join("first.receipt"),
            first.receipt.to_bytes(),
        )
        .unwrap();
        for unit in 1..3 {
            stage.send_report(unit).await.unwrap();
        }
        let laptop = Laptop {
            stage: &stage,
            outbox: stage.folder().join("laptop"),
        };
        sign_as(
            &laptop,
            "publisher",
            &["publish", "--all", "--reason", "open"],
            0,
        );
        sign_as(&laptop, "publisher", &["close", "--reason", "done"], 0);
        sign_as(&laptop, "publisher", &["certify"], 0);
        let relays = Relays::start(&stage.cluster);
        Self { stage, relays }
    }

    async fn run(&self, name: &str, arguments: &str, failing_request: usize) -> ProgramOutput {
        let folder = tempfile::tempdir().unwrap();
        let words = arguments.split_whitespace().flat_map(|it| self.words(it));
        let tally = self.stage.cluster.tally().folder(folder.path());
        let tally = tally.variable("TALLY_NODES", &self.relays.addresses);
        let tally = tally.variable("XDG_DATA_HOME", folder.path());
        let tally = tally.arg_line(name).args(words);
        self.relays.fail_request(failing_request);
        tally.run_async().await
    }

    fn words(&self, word: &str) -> Vec<String> {
        let stage = &self.stage;
        let (sheet, chair_key) = write_sheet(stage, 0, stage.folder());
        let signed_by = |keys: &[String]| {
            let keys = keys.iter().map(|key| format!("--key={key}"));
            keys.chain(["--dry-run".to_owned()]).collect()
        };
        let group = &stage.night.rules.groups()[0].id;
        match word {
            "UNIT" => vec![stage.unit(0).unwrap().0.to_string()],
            "SHEET" => vec![sheet.display().to_string()],
            "RECEIPT" => vec![stage.folder().join("first.receipt").display().to_string()],
            "VERIFIER" => {
                let key = stage.chair_key(&stage.unit(0).unwrap().0).unwrap();
                let file = stage.folder().join("chair.pub");
                std::fs::write(&file, key.verifier().to_string()).unwrap();
                vec![file.display().to_string()]
            }
            "CELL" => vec![format!("--cell={group} final 999")],
            "CHAIR" => signed_by(&[chair_key.display().to_string()]),
            "OBSERVER" => signed_by(&key_files(stage, "observer")[..1]),
            "OPERATOR" => signed_by(&key_files(stage, "operator")[..1]),
            "PUBLISHERS" => signed_by(&key_files(stage, "publisher")[..2]),
            "REGISTRARS" => signed_by(&key_files(stage, "registrar")[..2]),
            "REVIEWERS" => signed_by(&key_files(stage, "reviewer")[..2]),
            _ => vec![word.to_owned()],
        }
    }
}

//! Every command that writes runs on a full disk, and is killed within a write. No part may have a final name, the exit
//! code is not 0, and the same command then succeeds.
//!
//! A limit on the size of files stands in for the disk. The write that passes it fails if the signal `SIGXFSZ` is
//! ignored. Otherwise the signal ends the program as Ctrl-C does.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use testkit::{Night, NightSize, Program, ProgramOutput};
use tests::help::flags_by_command;
use tests::programs;
use tests::stage::Stage;

use self::Step::{Continues, Shell, Whole};
use crate::laptop::write_sheet;

/// Lines of a shell, with the variables of [`Scene::shell`].
enum Step {
    /// A command and its arguments. If it fails, it changes no file.
    Whole(&'static str, &'static str),
    /// If this command fails, it keeps the files that it has finished.
    Continues(&'static str, &'static str),
    /// Prepares later steps.
    Shell(&'static str),
}

const CEREMONY: &[Step] = &[
    Shell("printf 'county,precinct,voters\\nAda,North,400\\nAda,South,500\\n' > list.csv"),
    Whole(
        "election import",
        "list.csv --out imported --title Poll --yes --night vote --candidate Ruiz --candidate Park",
    ),
    Whole(
        "election new",
        "--development night --units 4 --time-zone America/Chicago",
    ),
    Whole(
        "election promote",
        "night --out live --election live --origin tally.example/live --opens '2040-01-31 7:00 PM' --closes '2040-01-31 11:00 PM'",
    ),
    Shell("mkdir keys && cp night/roster.txt night/rules.txt keys"),
    Whole(
        "election chairs",
        "--election e --roster night/roster.txt --out keys",
    ),
    Whole("key new", "--election e --person ana --out ana.key --plain"),
    Shell("echo 'correct horse battery' > words && chmod 600 words"),
    Whole("key encrypt", "ana.key --passphrase-file words"),
    Whole(
        "key from-card",
        "--out card.key --plain < night/keys/admin/admin-1.key",
    ),
    Whole(
        "node keygen",
        "--id n1 --ordinal 1 --origin tally.example/e --out n1 --plain",
    ),
    Whole("cert init", "ca --election e --plain"),
    Whole(
        "cert issue",
        "n1 --ca ca --election e --id n1 --ordinal 1 --plain",
    ),
    Shell(PLAN),
    Whole("election new", "--plan keys/plan.toml --out v1"),
    Whole("election successors", "v1"),
    Whole("election sign", "v1/manifest.txt --key A1.key --yes"),
    Shell("tally election sign v1/manifest.txt --key A2.key --yes"),
    Continues(
        "election assemble",
        "v1/manifest.A1.note v1/manifest.A2.note --out-bundle bundle",
    ),
    Shell(
        "echo key operator $(tally key new --election e --person bo --out bo.key --plain) >> keys/people.txt",
    ),
    Whole(
        "election next",
        "--plan keys/plan.toml --bundle bundle --out v2",
    ),
    Shell("mkdir -p root/etc/tally"),
    Whole(
        "node install",
        "n1 --host 127.0.0.1 --from night/nodes/n1 --bundle night/bundle --root root",
    ),
    Whole(
        "node service",
        "backup --root root --nodes 127.0.0.1:7100 --ca night/ca.crt --bundle night/bundle \
        --read-key night/keys/reader/reader-1.key",
    ),
];

/// Writes a plan with its people and machines.
const PLAN: &str = r"
    tally election plan --example | sed 's/caucus-2028-ia/e/; s/2028-/2040-/' > keys/plan.toml
    for person in authority:A1 authority:A2 admin:a1 admin:a2 registrar:r1 registrar:r2 publisher:p1 publisher:p2 \
        reviewer:v1 reviewer:v2 operator:o1 operator:o2 observer:b1 observer:b2 reader:rd; do
        echo key ${person%:*} $(tally key new --election e --person ${person#*:} --out ${person#*:}.key --plain)
    done > keys/people.txt
    for node in 2 3 4 '5 --spare'; do
        tally node keygen --origin tally.example/e --log-key n1/log.key --plain --out n${node% *} --id n${node% *} --ordinal $node
    done > keys/machines.txt";

const PAPERS: &[Step] = &[
    Whole("election bundle", "bundle"),
    Whole(
        "election guide",
        "chairs --pages https://report.example --out guide.pdf",
    ),
    Whole("election sheets", "--blank 1 --out sheets.pdf"),
    Whole("key cards", "$ELECTION/chairs --unit $UNIT --out cards.pdf"),
    Whole("pages export", "pages"),
    Whole("compare", "counts.csv --template"),
    Whole("debug bundle", "--out debug.tar"),
    Whole(
        "drill plan",
        "--out drill --chairs $ELECTION/chairs --faults 0 --calls 0 --photographs 0",
    ),
    Shell("printf 'name,role\\nAna Ruiz,reviewer\\n' > staff.csv"),
    Whole(
        "headquarters cards",
        "staff.csv --out staff.pdf --key $ELECTION/keys/registrar/registrar-1.key",
    ),
    Whole(
        "key replace",
        "--unit $UNIT --slot b --out b.key --plain --print-card b.pdf --reason lost $REGISTRARS",
    ),
    Whole(
        "roster add",
        "new --name New --county $COUNTY --delegates 1 --reason split --print-cards new.pdf --sign-only new.note --yes --key $ELECTION/keys/registrar/registrar-1.key",
    ),
    Whole(
        "hold",
        "--all --reason fault --sign-only hold.note --yes --key $ELECTION/keys/publisher/publisher-1.key",
    ),
];

const RESULTS: &[Step] = &[
    Whole("submit", "$SHEET --key $ELECTION/chairs/$UNIT.key --yes"),
    Continues("outbox export", "exported"),
    Whole("receipt fetch", "1 --out first.receipt"),
    Whole("receipt page", "first.receipt --out receipt.html"),
    Whole("receipt qr", "first.receipt --svg receipt.svg"),
    Whole("trace", "$UNIT --save trace"),
    Continues("log archive", "archive"),
    Shell(
        "tally publish --all --reason open $PUBLISHERS && tally close --reason done $PUBLISHERS && tally certify $PUBLISHERS",
    ),
    Whole("export", "--format press --out press.csv"),
    Whole("export", "--format json --all-contests --out contests"),
    Whole("statement", "--out statement.pdf"),
    Continues("log archive", "archive"),
    Continues("log monitor", "watched --once"),
    Whole("backup save", "--out backup.tar"),
    Shell("mkdir disk"),
    Whole("backup restore", "backup.tar --out disk"),
    Whole("recover rebuild", "--receipts exported --out rebuilt"),
    Whole(
        "recover manifest",
        "--from disk --origin tally.example/r2 --out recovery --development $ELECTION \
        --node 127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202",
    ),
];

/// The other commands, by the reason why they are not run. Acts write the outbox as `submit` does, and the file of
/// `--sign-only` as `hold` does.
const NOT_RUN: &[(&str, &str)] = &[
    (
        "it writes no file of its own",
        "audit, backup inspect, backup verify, canvass, cert show, check-export, cluster add, cluster cosigning, \
         cluster drain, cluster freeze, cluster init, cluster promote, cluster remove, cluster restart, cluster resume, \
         cluster resume-cosigning, cluster status, cluster succeed, cluster transfer, cluster unfreeze, \
         cluster upgrade, completions, doctor, election fingerprint, election plan, election show, feed, \
         headquarters chairs, headquarters mailbox, headquarters restore, hotline plan, key show, log verify, \
         outbox list, outlook, receipt code, receipt convert, receipt current, receipt show, receipt verify, \
         recover list, recover retire, results, sheet, status, top, watch, cluster replace",
    ),
    (
        "it is an act",
        "activate, answer, attest, certify, close, correct, dispute, election amend, enrol, headquarters admit, \
         headquarters forget, import, outbox send, publish, recanvass, recount, review, revoke, roster close, \
         roster merge, roster withdraw, scan, sign, void",
    ),
    (
        "it runs until it is stopped, or waits for people",
        "backup keep, canary, drill run, election setup, rehearse",
    ),
    (
        "it replaces files, and this night lacks what it acts on",
        "drill score, node renew, receipt upgrade, recover refill, recover start",
    ),
];

#[test]
fn tables_have_every_command() {
    let all: Vec<String> = flags_by_command("tally", &[])
        .unwrap()
        .into_keys()
        .collect();
    let is_group = |name: &String| all.iter().any(|it| it.starts_with(&format!("{name} ")));
    let commands = all.iter().filter(|it| *it != "tally ." && !is_group(it));
    let steps = [CEREMONY, PAPERS, RESULTS].into_iter().flatten();
    let run = steps.filter_map(|step| match step {
        Whole(name, _) | Continues(name, _) => Some(*name),
        Shell(_) => None,
    });
    let not_run = NOT_RUN.iter().flat_map(|(_, names)| names.split(", "));
    let listed: BTreeSet<String> = run.chain(not_run).map(|it| format!("tally {it}")).collect();
    assert_eq!(listed, commands.cloned().collect());
}

#[test]
fn ceremony_writes_whole_files_or_none() {
    let folder = tempfile::tempdir().unwrap();
    Scene::new(folder.path(), Vec::new()).play(CEREMONY);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn papers_are_whole_or_missing() {
    let stage = start_stage().await;
    Scene::of(&stage).play(PAPERS);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn results_are_whole_or_missing() {
    let stage = start_stage().await;
    Scene::of(&stage).play(RESULTS);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn log_archive_keeps_its_pages_after_a_failed_write_and_refuses_a_second_run() {
    let stage = start_stage().await;
    let scene = Scene::of(&stage);
    stage.send_report(0).await.unwrap();
    scene.shell("tally log archive site").exits(0);
    let site = scene.work.join("site");
    let pages = || {
        (
            files_in(&site.join("results")),
            std::fs::read(site.join("index.html")).unwrap(),
        )
    };
    let old_pages = pages();
    scene
        .shell("tally publish --all --reason open $PUBLISHERS && tally log monitor site --once")
        .exits(0);

    let failed = scene
        .shell(&format!("{FULL_AT_ONCE} tally log archive site"))
        .exits(1);
    assert!(
        failed.stderr.contains("the results page was not renewed"),
        "{failed:?}"
    );
    assert_eq!(pages(), old_pages);
    let second = scene.shell("flock site tally log archive site").exits(2);
    assert!(second.stderr.contains("is running in `site`"), "{second:?}");
    scene.shell("tally log archive site").exits(0);
    assert_ne!(pages(), old_pages);
}

async fn start_stage() -> Stage {
    let night = Night::generate(7, &NightSize::with_units(3));
    let stage = Stage::prepare_night_of(night, 3).unwrap();
    stage.configure(tests::stage::LONG_RAFT_TIMEOUTS).unwrap();
    stage.start().await.unwrap()
}

const FULL_AT_ONCE: &str = "trap '' XFSZ; prlimit --fsize=0";

/// What stands before a command in its runs. It is repeated until it succeeds.
const DISKS: [&str; 4] = [
    FULL_AT_ONCE,
    "prlimit --core=0 --fsize=1024",
    "trap '' XFSZ; prlimit --fsize=12000",
    "",
];

/// The exit code of a shell whose command was ended by `SIGXFSZ`.
const KILLED: i32 = 128 + 25;

struct Scene {
    /// The commands run here. The outbox and temporary files are outside.
    work: PathBuf,
    variables: Vec<(&'static str, String)>,
}

impl Scene {
    fn new(folder: &Path, mut variables: Vec<(&'static str, String)>) -> Self {
        let work = folder.join("work");
        std::fs::create_dir(&work).unwrap();
        let tally = programs::path("tally").unwrap();
        let programs = tally.parent().unwrap().display();
        variables.extend([
            ("PATH", format!("{programs}:/usr/bin:/bin")),
            ("TALLY_OUTBOX", "../laptop".to_owned()),
            ("TMPDIR", folder.display().to_string()),
        ]);
        Self { work, variables }
    }

    fn of(stage: &Stage) -> Self {
        let (unit, _) = stage.unit(0).unwrap();
        let (sheet, _) = write_sheet(stage, 0, stage.folder());
        let county = stage.night.roster.sections().next().unwrap();
        let two = |role: &str| {
            let key = format!("--key ../election/keys/{role}/{role}");
            format!("{key}-1.key {key}-2.key --yes")
        };
        let variables = vec![
            ("ELECTION", "../election".to_owned()),
            ("UNIT", unit.to_string()),
            ("COUNTY", county.id.to_string()),
            ("SHEET", sheet.display().to_string()),
            ("PUBLISHERS", two("publisher")),
            ("REGISTRARS", two("registrar")),
        ];
        Self::new(stage.folder(), variables)
    }

    fn shell(&self, line: &str) -> ProgramOutput {
        let cluster = "[ -z \"$ELECTION\" ] || { . $ELECTION/tally.env; TALLY_OUTBOX=../laptop; }";
        let script = format!("{cluster}\nset -e\n{line}\nexit");
        let shell = Program::new("sh").args(["-c", &script]).folder(&self.work);
        let variables = self.variables.iter();
        let shell = variables.fold(shell, |shell, (name, value)| shell.variable(name, value));
        shell.run()
    }

    fn play(&self, steps: &[Step]) {
        for step in steps {
            match step {
                Shell(line) => drop(self.shell(line).exits(0)),
                Whole(name, arguments) => {
                    let kept = self.run_until_done(&format!("tally {name} {arguments}"));
                    assert!(kept.is_empty(), "`{name}` failed, and left {kept:?}");
                }
                Continues(name, arguments) => {
                    self.run_until_done(&format!("tally {name} {arguments}"));
                }
            }
        }
    }

    /// Returns the files that failed runs have written. None is the mere beginning of what the last run writes.
    fn run_until_done(&self, line: &str) -> BTreeSet<PathBuf> {
        let before = files_in(&self.work);
        let mut kept: BTreeSet<(PathBuf, Vec<u8>)> = BTreeSet::new();
        for disk in DISKS {
            let output = self.shell(&format!("{disk} {line}"));
            let mut files = files_in(&self.work);
            let hidden: Vec<_> = files.extract_if(.., |path, _| is_hidden(path)).collect();
            let is_clean = hidden.is_empty() || output.code == KILLED;
            assert!(is_clean, "{output:?} left {:?}", hidden[0].0);
            if output.code == 0 {
                assert_ne!(disk, FULL_AT_ONCE, "{output:?}");
                for (path, bytes) in &kept {
                    let is_part = |whole: &Vec<u8>| whole != bytes && whole.starts_with(bytes);
                    assert!(
                        !files.get(path).is_some_and(is_part),
                        "`{line}` left a part of {path:?}"
                    );
                }
                return kept.into_iter().map(|(path, _)| path).collect();
            }
            let names_cause = output.code == KILLED || output.stderr.contains("File too large");
            assert!(
                names_cause && !output.stderr.contains("cannot read"),
                "{output:?}"
            );
            assert!(
                before.keys().all(|it| files.contains_key(it)),
                "{output:?} removed a file"
            );
            kept.extend(
                files
                    .into_iter()
                    .filter(|(path, bytes)| before.get(path) != Some(bytes)),
            );
        }
        panic!("`{line}` never succeeded");
    }
}

fn is_hidden(path: &Path) -> bool {
    path.iter()
        .any(|name| name.to_string_lossy().ends_with(".unfinished"))
}

fn files_in(path: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    if !path.is_dir() {
        return [(path.to_owned(), std::fs::read(path).unwrap())].into();
    }
    let entries = std::fs::read_dir(path).unwrap();
    entries
        .flat_map(|entry| files_in(&entry.unwrap().path()))
        .collect()
}

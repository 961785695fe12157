//! Every command that writes runs on a full disk, and is killed within a write. No part may have a final name, the exit
//! code is not 0, and the same command then succeeds.
//!
//! A limit on the size of files stands in for the disk. The write that passes it fails if the signal `SIGXFSZ` is
//! ignored. Otherwise the signal ends the program as Ctrl-C does.
//!
//! CI runs the tests `slow_*` only when it draws them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use testkit::{Night, NightSize, Program, ProgramOutput};
use tests::desks::Headquarters;
use tests::help::flags_by_command;
use tests::stage::Stage;
use tests::{ports, programs};

use self::Step::{Continues, Serves, Shell, Tolerates, Whole};
use crate::laptop::write_sheet;
use crate::no_answer::nights::{self, Recovery, WitnessedNight};
use crate::no_answer::outcome::CommandEnd;

/// Lines of a shell, with the variables of [`Scene::program`].
#[derive(Clone, Copy)]
enum Step {
    /// A command and its arguments. If it fails, it changes no file.
    Whole(&'static str, &'static str),
    /// If this command fails, it keeps the files that it has finished.
    Continues(&'static str, &'static str),
    /// The same for a command that runs until it is stopped. It is stopped after its first line of JSON.
    Serves(&'static str, &'static str),
    /// A command whose work must go on without its files. It may succeed on a full disk.
    Tolerates(&'static str, &'static str),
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
    Whole("node renew", "n1 --from night/nodes/n1 --root root"),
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

const SETUP: &[Step] = &[
    Shell("printf 'County,Precinct\\nAlder,North\\nAlder,South\\n' > list.csv"),
    Shell(
        "mkdir here && for owner in ana ben machines; do echo the words of $owner > here/$owner; done",
    ),
    Continues(
        "election setup",
        "list.csv --night vote --candidate Ash --candidate Elm --election poll --time-zone America/Chicago \
        --opens 2099-01-31T19:00 --pages report.example --machines 127.0.9.1,127.0.9.2,127.0.9.3 --spare 127.0.9.4 \
        --holder Ana --holder Ben --two-holders --passphrases here --yes",
    ),
];

const REHEARSAL: &[Step] = &[Serves("rehearse", "--base-port $PORT --json")];

const SERVICES: &[Step] = &[
    Tolerates(
        "canary",
        "--key $ELECTION/chairs/canary.key --reports 2 --every 2 --metrics $METRICS --state remembered",
    ),
    // On a busy machine the canary may end before it has compared the log.
    Shell(
        "for run in 1 2 3 4 5; do ls remembered/*.json || \
        tally canary --key $ELECTION/chairs/canary.key --reports 2 --every 2 --metrics $METRICS --state remembered; done",
    ),
    Shell("ls remembered/*.json"),
    Serves("backup keep", "--to backups --json"),
    Shell("tally backup verify backups/*.tar"),
    Shell("tally publish --all --reason open $PUBLISHERS"),
    Shell(
        "tally drill plan --chairs $ELECTION/chairs --seed 1 --faults 0 --calls 0 --photographs 0 --no-outage",
    ),
    Continues("drill run", "drill --at-once"),
    Whole("drill score", "drill"),
];

/// `scan` saves its preview in the outbox, so this one is in the folder that the test watches.
const PHOTOGRAPHS: &[Step] = &[
    Shell(
        "tally submit $SHEET --key $ELECTION/chairs/$UNIT.key --photo photo.png --outbox outbox --yes",
    ),
    Continues(
        "scan",
        "$UNIT --of photo.png --copy covered.png --outbox outbox --sign-only scan.note --yes \
        --key $ELECTION/keys/publisher/publisher-1.key",
    ),
    Shell("ls outbox/copy-*.jpg scan.note"),
    // Desks may show a state that is half a second old.
    Shell("tally close --reason done $PUBLISHERS && sleep 1"),
    Continues(
        "headquarters forget",
        "--save-photographs records --wait 60 $REGISTRARS",
    ),
    // A run that has failed must not have deleted the photograph.
    Shell("ls records/photographs.csv records/*/*"),
];

const RECOVERY: &[Step] = &[
    Continues(
        "recover start",
        "--from $COPY $NEW_NODES --receipts ../early.receipt --out again --key $ELECTION/keys/admin/admin-1.key",
    ),
    Continues(
        "recover refill",
        "$NEW_NODES --receipts ../late.receipt --out refilled",
    ),
    Shell("ls again/*.receipt refilled/*.receipt"),
];

const FINAL_RECEIPT: &[Step] = &[
    Shell("cp ../first.receipt ."),
    Whole("receipt upgrade", "first.receipt"),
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
         import, outbox send, publish, recanvass, recount, review, revoke, roster close, roster merge, \
         roster withdraw, sign, void",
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
    let steps = [
        CEREMONY,
        PAPERS,
        RESULTS,
        SETUP,
        REHEARSAL,
        SERVICES,
        PHOTOGRAPHS,
        RECOVERY,
        FINAL_RECEIPT,
    ];
    let run = steps.into_iter().flatten().filter_map(|step| match step {
        Whole(name, _) | Continues(name, _) | Serves(name, _) | Tolerates(name, _) => Some(*name),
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

#[test]
fn slow_setup_continues_after_a_full_disk() {
    let folder = tempfile::tempdir().unwrap();
    Scene::new(folder.path(), Vec::new()).play(SETUP);
}

#[test]
fn slow_rehearsal_starts_after_a_full_disk() {
    let folder = tempfile::tempdir().unwrap();
    let port = ports::reserve_range().unwrap();
    Scene::new(folder.path(), vec![("PORT", port.to_string())]).play(REHEARSAL);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_services_and_drills_leave_no_part() {
    let stage = nights::start(Stage::prepare_with_canary(None, 3, 3).unwrap()).await;
    let mut scene = Scene::of(&stage);
    let address = ports::reserve(1).unwrap().remove(0);
    scene.variables.push(("METRICS", address.to_string()));
    scene.play(SERVICES);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_photographs_are_whole_before_they_are_published_or_deleted() {
    let stage = start_stage().await;
    let scene = Scene::of(&stage);
    nights::write_photographs(&scene.work);
    let headquarters = Headquarters::open(&stage.cluster, &[]).await.unwrap();
    let photograph = std::fs::read(scene.work.join("photo.png")).unwrap();
    let unit = stage.unit_id(0).unwrap();
    headquarters
        .send_photograph(&stage.cluster, &unit, "image/png", &photograph)
        .await
        .unwrap();
    scene.play(PHOTOGRAPHS);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_recovery_continues_after_a_full_disk() {
    let stage = start_stage().await;
    let recovery = Recovery::prepare(&stage).await;
    let folders = &recovery.folders;
    let new_nodes = format!("--bundle {} --nodes {}", folders.bundle, recovery.addresses);
    let mut scene = Scene::of(&stage);
    scene.variables.push(("COPY", folders.copy.clone()));
    scene.variables.push(("NEW_NODES", new_nodes));
    scene.play(RECOVERY);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_receipt_upgrade_keeps_the_old_receipt() {
    let night = WitnessedNight::start().await;
    Scene::of(&night.stage).play(FINAL_RECEIPT);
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
    nights::start(Stage::prepare_night_of(night, 3).unwrap()).await
}

const FULL_AT_ONCE: &str = "trap '' XFSZ; exec prlimit --fsize=0";
const KILLED_WHEN_FULL: &str = "exec prlimit --core=0 --fsize=1024";
const FULL_LATER: &str = "trap '' XFSZ; exec prlimit --fsize=12000";
const NO_LIMIT: &str = "exec";

/// What stands before a command in its runs. It is repeated until it succeeds.
const DISKS: [&str; 4] = [FULL_AT_ONCE, KILLED_WHEN_FULL, FULL_LATER, NO_LIMIT];

/// The code of a command that was ended by `SIGXFSZ`.
const KILLED: i32 = 128 + 25;

type Files = BTreeMap<PathBuf, Vec<u8>>;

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
        self.program(line).run()
    }

    fn program(&self, line: &str) -> Program {
        let cluster = "[ -z \"$ELECTION\" ] || { . $ELECTION/tally.env; TALLY_OUTBOX=../laptop; }";
        let script = format!("{cluster}\nset -e\n{line}\nexit");
        let shell = Program::new("sh").args(["-c", &script]).folder(&self.work);
        let variables = self.variables.iter();
        variables.fold(shell, |shell, (name, value)| shell.variable(name, value))
    }

    fn play(&self, steps: &[Step]) {
        let faults: Vec<String> = steps.iter().flat_map(|it| self.find_faults(*it)).collect();
        assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    }

    fn find_faults(&self, step: Step) -> Vec<String> {
        match step {
            Whole(name, arguments)
            | Continues(name, arguments)
            | Serves(name, arguments)
            | Tolerates(name, arguments) => self.run_until_done(step, name, arguments),
            Shell(line) => {
                let CommandEnd { code, printed } = CommandEnd::of(self.program(line));
                Vec::from_iter((code != 0).then(|| format!("`{line}` ends with {code}\n{printed}")))
            }
        }
    }

    fn run_until_done(&self, step: Step, name: &str, arguments: &str) -> Vec<String> {
        let before = files_in(&self.work);
        let mut kept: BTreeSet<(PathBuf, Vec<u8>)> = BTreeSet::new();
        let mut faults = Vec::new();
        // The nodes of a rehearsal would inherit the limit, and cannot run with it.
        let is_tried = |disk: &&str| name != "rehearse" || *disk != FULL_LATER;
        for disk in DISKS.into_iter().filter(is_tried) {
            let program = self.program(&format!("{disk} tally {name} {arguments}"));
            let outcome = if matches!(step, Serves(..)) {
                CommandEnd::of_first_result(program)
            } else {
                CommandEnd::of(program)
            };
            let mut files = files_in(&self.work);
            let hidden: Vec<_> = files.extract_if(.., |path, _| is_hidden(path)).collect();
            let mut problems = Vec::from_iter(exit_problem(step, disk, &outcome).map(String::from));
            if outcome.code != KILLED {
                let leftovers = hidden.iter().filter(|(path, _)| !is_monitor_leftover(path));
                problems.extend(leftovers.map(|(path, _)| format!("it left {}", path.display())));
            }
            let is_done = outcome.code == 0 && (disk == NO_LIMIT || !matches!(step, Tolerates(..)));
            if is_done {
                problems.extend(kept_problems(step, &kept, &files));
            } else {
                let removed = before.keys().filter(|it| !files.contains_key(*it));
                problems.extend(removed.map(|it| format!("it removed {}", it.display())));
                let files = files.into_iter();
                kept.extend(files.filter(|(path, bytes)| before.get(path) != Some(bytes)));
            }
            if !problems.is_empty() {
                let CommandEnd { code, printed } = outcome;
                let problems = problems.join("; ");
                faults.push(format!(
                    "{name}, after `{disk}`, code {code}: {problems}\n{printed}"
                ));
            }
            if is_done {
                break;
            }
        }
        faults
    }
}

fn exit_problem(step: Step, disk: &str, outcome: &CommandEnd) -> Option<&'static str> {
    let printed = &outcome.printed;
    if outcome.code == 0 {
        let must_fail = disk == FULL_AT_ONCE && !matches!(step, Tolerates(..));
        return must_fail.then_some("it succeeds on a full disk");
    }
    if disk == NO_LIMIT {
        return Some("it does not succeed when the disk has room again");
    }
    let names_cause = outcome.code == KILLED || printed.contains("File too large");
    (!names_cause || printed.contains("cannot read")).then_some("it does not name the cause")
}

/// Checks the files that failed runs have written. None may be the mere beginning of what the last run wrote.
fn kept_problems(
    step: Step,
    kept_files: &BTreeSet<(PathBuf, Vec<u8>)>,
    files: &Files,
) -> Vec<String> {
    let mut problems = Vec::new();
    for (path, bytes) in kept_files {
        let is_part = |whole: &Vec<u8>| whole != bytes && whole.starts_with(bytes);
        // A drill's journal grows by lines, and its reader drops a line that was cut off.
        if files.get(path).is_some_and(is_part) && !path.ends_with("journal.jsonl") {
            problems.push(format!("a failed run left a part of {}", path.display()));
        } else if matches!(step, Whole(..)) {
            problems.push(format!("a failed run wrote {}", path.display()));
        }
    }
    problems
}

/// Whether this is the checkpoint that a service was remembering when it was killed. Its next write removes the file, but
/// a later run may end before that.
fn is_monitor_leftover(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name.ends_with(".json.unfinished") && !name.starts_with('.')
}

fn is_hidden(path: &Path) -> bool {
    path.iter()
        .any(|name| name.to_string_lossy().ends_with(".unfinished"))
}

fn files_in(path: &Path) -> Files {
    if !path.is_dir() {
        return [(path.to_owned(), std::fs::read(path).unwrap())].into();
    }
    let entries = std::fs::read_dir(path).unwrap();
    entries
        .flat_map(|entry| files_in(&entry.unwrap().path()))
        .collect()
}

//! Runs commands through the relays, compares their runs, and collects the faults.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use cluster_client::connection::Connections;
use testkit::{MailProvider, MailServer, Program};
use tests::programs;
use tests::stage::Stage;

use super::outcome::CommandEnd;
use super::relays::{AnswerSource, FAULT_MESSAGE, Relays, Traffic};
use super::steps::Step;
use crate::laptop::{key_files, write_sheet};

/// With one of these in a line that sound nodes do not cause, a command has told of the fault.
const ADMISSIONS: [&str; 3] = ["not checked", "not respond", FAULT_MESSAGE];

/// The output of these has durations, or positions in a log that their own runs move.
const CHANGING_COUNTS: [&str; 5] = [
    "canary",
    "cluster restart",
    "cluster status",
    "status",
    "top",
];

/// The numbers in a line with one of these words are times or sizes, which differ between two runs.
const MEASURES: [&str; 6] = ["bytes", "GiB", "MiB", "min", "ms", "s"];

/// A longer number is a time of day in seconds, or a part of a hash.
const MAX_STEADY_DIGITS: usize = 7;

/// So many requests to one path are failed, one in each run. Later ones only repeat a poll.
const MAX_FAILURES_OF_A_PATH: usize = 45;
/// An import sends all its notes in the same way.
const MAX_FAILED_SUBMISSIONS: usize = 3;

/// The exit codes of a panic, and of `timeout` for a command that hangs.
const CRASH_CODES: [i32; 2] = [101, 124];

/// The variables with the `--key` flags of one holder of a role, and of two.
const SIGNERS: [(&str, &str, usize); 11] = [
    ("ADMIN", "admin", 1),
    ("ADMINS", "admin", 2),
    ("AUTHORITIES", "authority", 2),
    ("OBSERVER", "observer", 1),
    ("OPERATOR", "operator", 1),
    ("PUBLISHER", "publisher", 1),
    ("PUBLISHERS", "publisher", 2),
    ("REGISTRAR", "registrar", 1),
    ("REGISTRARS", "registrar", 2),
    ("REVIEWER", "reviewer", 1),
    ("REVIEWERS", "reviewer", 2),
];

const MAIL: &str = "From: chair@example.org\r\nSubject: results\r\nMessage-ID: <1@example.org>\r\n\r\nPlease call.\r\n";

pub(super) struct Scene<'s> {
    stage: &'s Stage,
    relays: Relays,
    variables: BTreeMap<&'static str, String>,
    faults: Vec<String>,
}

#[derive(Clone, Copy)]
struct Case {
    name: &'static str,
    arguments: &'static str,
    source: AnswerSource,
    /// Runs the program to its end.
    runner: fn(Program) -> CommandEnd,
}

struct Run {
    outcome: CommandEnd,
    traffic: Traffic,
}

impl<'s> Scene<'s> {
    pub(super) fn of(stage: &'s Stage) -> Self {
        Self::with_nodes(stage, &stage.cluster.connections)
    }

    pub(super) fn with_nodes(stage: &'s Stage, nodes: &Connections) -> Self {
        let cluster = &stage.cluster;
        let mut scene = Self {
            stage,
            relays: Relays::start(cluster, nodes),
            variables: BTreeMap::new(),
            faults: Vec::new(),
        };
        std::fs::create_dir(scene.path("")).unwrap();
        let tally = programs::path("tally").unwrap();
        let programs = tally.parent().unwrap().display();
        scene.set_variable("PATH", format!("{programs}:/usr/bin:/bin"));
        scene.set_variable("TMPDIR", stage.folder().display());
        scene.set_variable("TALLY_BUNDLE", cluster.paths.bundle.display());
        scene.set_variable("TALLY_CA", cluster.paths.ca_file.display());
        scene.set_variable("TALLY_FINGERPRINT", cluster.keyed_election.fingerprint);
        scene.set_variable("ELECTION", cluster.paths.folder.display());
        let (sheet, chair_key) = write_sheet(stage, 0, stage.folder());
        scene.set_variable("UNIT", stage.unit_id(0).unwrap());
        scene.set_variable("SHEET", sheet.display());
        scene.set_variable("CHAIR", format!("--key {}", chair_key.display()));
        scene.set_variable("COUNTY", &stage.night.roster.sections().next().unwrap().id);
        let candidate = &stage.night.rules.groups()[0].id;
        scene.set_variable("CANDIDATE", candidate);
        scene.set_variable("CELL", format!("{candidate} final 999"));
        for (name, role, count) in SIGNERS {
            let keys = key_files(stage, role)[..count].join(" --key ");
            scene.set_variable(name, format!("--key {keys}"));
        }
        scene
    }

    /// Leads the later commands to other nodes.
    pub(super) fn relay_to(&mut self, nodes: &Connections) {
        self.relays = Relays::start(&self.stage.cluster, nodes);
    }

    pub(super) fn set_variable(&mut self, name: &'static str, value: impl Display) {
        self.variables.insert(name, format!("{value}"));
    }

    /// A path in the folder of which each run gets a copy.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.stage.folder().join("files").join(name)
    }

    pub(super) fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        std::fs::write(self.path(name), bytes).unwrap();
    }

    pub(super) async fn play(&mut self, steps: &[Step]) {
        for step in steps {
            let faults = Box::pin(self.find_faults(*step)).await;
            for fault in faults.unwrap_or_else(|failure| vec![failure]) {
                // A test that ends early still shows them.
                anstream::eprintln!("{fault}\n");
                self.faults.push(fault);
            }
        }
    }

    pub(super) fn expect_no_faults(self) {
        let headings = self.faults.iter().filter_map(|it| it.lines().next());
        let headings = headings.collect::<Vec<_>>().join("\n");
        assert!(headings.is_empty(), "the details are above:\n{headings}");
    }

    /// The error says why the step could not be checked.
    async fn find_faults(&self, step: Step) -> Result<Vec<String>, String> {
        let case = |name, arguments, source| Case {
            name,
            arguments,
            source,
            runner: CommandEnd::of,
        };
        let case = match step {
            Step::Repeatable(name, arguments) => case(name, arguments, AnswerSource::Nodes),
            Step::LongRunning(name, arguments) => Case {
                runner: CommandEnd::of_first_result,
                ..case(name, arguments, AnswerSource::Nodes)
            },
            Step::ChangesCluster(name, arguments) => {
                self.run_sound(case(name, arguments, AnswerSource::RecordedNodes))
                    .await?;
                case(name, arguments, AnswerSource::Replay)
            }
            Step::ReusesAnswers(name, arguments) => case(name, arguments, AnswerSource::Replay),
            Step::AsksNothing(name, arguments) => {
                let baseline = self
                    .run_sound(case(name, arguments, AnswerSource::Nodes))
                    .await?;
                let paths = baseline.traffic.paths.iter();
                return Ok(paths.map(|it| format!("{name} asks for {it}")).collect());
            }
            Step::Prepares(line) => return self.prepare(line).await.map(|()| Vec::new()),
        };
        self.fail_each_request(case).await
    }

    async fn fail_each_request(&self, case: Case) -> Result<Vec<String>, String> {
        let name = case.name;
        let mut baseline = self.run_sound(case).await?;
        if baseline.traffic.paths.is_empty() {
            return Err(format!("{name} sends no request through the relays"));
        }
        let mut faults = Vec::new();
        for number in failing_numbers(&baseline.traffic.paths) {
            let run = self.run(case, number).await;
            let Some(call) = &run.traffic.failed_call else {
                continue;
            };
            if case.source == AnswerSource::Nodes && run.fault(case, &baseline).is_some() {
                // Time alone may have changed what sound nodes say.
                baseline = self.run_sound(case).await?;
            }
            if let Some(fault) = run.fault(case, &baseline) {
                faults.push(format!("{name}, request {number}, {}: {fault}", call.path));
            }
            if CRASH_CODES.contains(&run.outcome.code) {
                break;
            }
        }
        Ok(faults)
    }

    async fn run_sound(&self, case: Case) -> Result<Run, String> {
        let run = self.run(case, 0).await;
        let CommandEnd { code, printed } = &run.outcome;
        if *code == 0 {
            return Ok(run);
        }
        let nodes = match case.source {
            AnswerSource::Nodes | AnswerSource::RecordedNodes => "sound nodes",
            AnswerSource::Replay => "the recorded answers",
        };
        Err(format!(
            "{} ends with {code} with {nodes}\n{printed}",
            case.name
        ))
    }

    async fn run(&self, case: Case, failing_number: usize) -> Run {
        let folder = tempfile::tempdir_in(self.stage.folder()).unwrap();
        let command = format!("tally {} {}", case.name, case.arguments);
        let line = format!("cp -a ../files/. .\nexec timeout --foreground 90 {command}");
        let mut shell = self.shell(&line, folder.path(), folder.path());
        // The program marks the messages that it has taken, so each run needs a mailbox of its own.
        let mail_server = command.contains("$MAILBOX").then(|| {
            MailServer::start(MailProvider::Gmail, "secret", [MAIL.as_bytes().to_vec()]).unwrap()
        });
        if let Some(MailServer { port, .. }) = &mail_server {
            shell = shell.variable("MAILBOX", format!("imap://sheets@127.0.0.1:{port}"));
        }
        self.relays.begin_run(case.source, failing_number);
        let task = tokio::task::spawn_blocking(move || (case.runner)(shell));
        let mut outcome = task.await.unwrap();
        outcome.printed.extend(private_folder_lines(folder.path()));
        let traffic = self.relays.traffic();
        Run { outcome, traffic }
    }

    async fn prepare(&self, line: &str) -> Result<(), String> {
        let shell = self.shell(line, &self.path(""), self.stage.folder());
        self.relays.begin_run(AnswerSource::Nodes, 0);
        let task = tokio::task::spawn_blocking(move || CommandEnd::of(shell));
        let CommandEnd { code, printed } = task.await.unwrap();
        if code == 0 {
            return Ok(());
        }
        Err(format!("a preparation ends with {code}: {line}\n{printed}"))
    }

    /// The outbox is below `data_folder`.
    fn shell(&self, line: &str, folder: &Path, data_folder: &Path) -> Program {
        let shell = Program::new("sh").args(["-ec", line]).folder(folder);
        let shell = shell.variable("XDG_DATA_HOME", data_folder);
        let shell = shell.variable("TALLY_NODES", &self.relays.addresses);
        let variables = self.variables.iter();
        variables.fold(shell, |shell, (name, value)| shell.variable(name, value))
    }
}

/// A line for each folder that only its owner can open, because a command may close one without a word.
fn private_folder_lines(folder: &Path) -> impl Iterator<Item = String> {
    let entries = std::fs::read_dir(folder).unwrap().map(Result::unwrap);
    let private_folders = entries.filter(|entry| {
        let metadata = entry.metadata().unwrap();
        metadata.is_dir() && metadata.permissions().mode() & 0o777 == 0o700
    });
    private_folders.map(|it| format!("\n({} is private)", it.file_name().display()))
}

/// The numbers of the requests to fail, from 1.
fn failing_numbers(paths: &[String]) -> Vec<usize> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut numbers = Vec::new();
    for (number, path) in (1..).zip(paths) {
        let limit = if path.ends_with("/Submit") {
            MAX_FAILED_SUBMISSIONS
        } else {
            MAX_FAILURES_OF_A_PATH
        };
        let count = counts.entry(path.as_str()).or_default();
        *count += 1;
        if *count <= limit {
            numbers.push(number);
        }
    }
    numbers
}

impl Run {
    /// What is wrong with this run, in which a request has failed.
    fn fault(&self, case: Case, baseline: &Self) -> Option<String> {
        let CommandEnd { code, printed } = &self.outcome;
        if CRASH_CODES.contains(code) {
            return Some(format!(
                "it panics or hangs, and ends with {code}\n{printed}"
            ));
        }
        let expected = sentences(case.name, &baseline.outcome.printed);
        let actual = sentences(case.name, printed);
        let admits = |line: &String| {
            let line = line.to_lowercase();
            ADMISSIONS.iter().any(|it| line.contains(it))
        };
        if *code != 0 || actual.difference(&expected).any(admits) {
            return None;
        }
        let missing = expected.difference(&actual).map(|it| format!("  - {it}"));
        let added = actual.difference(&expected).map(|it| format!("  + {it}"));
        let lines = missing.chain(added).collect::<Vec<_>>().join("\n");
        if !lines.is_empty() {
            return Some(format!("it ends with 0, and prints other lines\n{lines}"));
        }
        let lacks_change = self.traffic.changes.len() < baseline.traffic.changes.len();
        (case.source == AnswerSource::Replay && lacks_change)
            .then(|| format!("it ends with 0, but a change has reached no node\n{printed}"))
    }
}

/// The printed lines, without the words that differ between two runs: times, ids, hashes and paths.
pub(super) fn sentences(command: &str, printed: &str) -> BTreeSet<String> {
    let keeps_counts = !CHANGING_COUNTS.contains(&command);
    let lines = printed.lines().map(|line| {
        let mut bare_words = line.split_whitespace().map(without_punctuation);
        let has_measure = bare_words.any(|it| MEASURES.contains(&it));
        let is_steady = |word: &&str| {
            let is_count = word.len() < 3 || (!has_measure && is_plain_number(word));
            (keeps_counts && is_count)
                || !word.contains(|it: char| it.is_ascii_digit() || it == '/')
        };
        let words = line.split_whitespace().filter(is_steady);
        let line = words.collect::<Vec<_>>().join(" ");
        // An idle node has no recent flush to tell of.
        line.replace("Disk flushes in ms", "Disk's speed not checked")
    });
    lines.collect()
}

/// Such as `120`, `1,765`, `5.8629` or `(60%)`.
fn is_plain_number(word: &str) -> bool {
    let is_steady = |digits: &str| {
        digits.len() <= MAX_STEADY_DIGITS && digits.chars().all(|it| it.is_ascii_digit())
    };
    without_punctuation(word).split([',', '.']).all(is_steady)
}

fn without_punctuation(word: &str) -> &str {
    word.trim_matches(['(', ')', ',', '.', ':', ';', '%', '"'])
}

//! Checks the commands in the runbooks and in `docs/operations.md`. Read-only commands are run on a cluster. The other
//! commands have their own tests, so here only their names and options must exist.

use std::collections::BTreeSet;
use std::fs;

use testkit::ProgramOutput;
use tests::manual;
use tests::stage::Stage;

const READ_ONLY_COMMANDS: [&str; 11] = [
    "status",
    "doctor",
    "results",
    "trace",
    "export",
    "cluster status",
    "cluster cosigning",
    "log verify",
    "backup save",
    "backup verify",
    "debug bundle",
];

#[derive(Debug)]
struct RunbookCommand {
    /// The subcommand: `cluster transfer` in `tally cluster transfer ID --key ADMIN.key`.
    verb: String,
    command_line: String,
}

/// Every `tally` command in these pages, without duplicates.
fn runbook_commands() -> Vec<RunbookCommand> {
    let ops = xtask::root().join("ops");
    let runbooks = fs::read_dir(ops.join("runbooks")).unwrap();
    let pages = runbooks.map(|entry| entry.unwrap().path());
    let mut found = BTreeSet::new();
    for page in pages.chain([xtask::root().join("docs/operations.md")]) {
        let text = fs::read_to_string(page).unwrap();
        let blocks = manual::blocks(&text).into_iter();
        // Other tests run the blocks for single machines and for whole elections.
        let blocks = blocks.filter(|block| block.fence_label == "sh");
        let blocks: String = blocks.map(|block| block.text).collect();
        let lines = blocks
            .lines()
            .map(|line| line.split(" #").next().unwrap_or(line));
        // Inside a sentence a command may continue on the next line.
        let code = text.split('`').skip(1).step_by(2);
        let code = lines
            .chain(code)
            .map(|code| code.split_whitespace().collect::<Vec<_>>().join(" "));
        found.extend(code.filter_map(|code| Some(code.strip_prefix("tally ")?.to_owned())));
    }
    let is_verb = |word: &&str| {
        word.chars()
            .all(|letter| letter.is_ascii_lowercase() || letter == '-')
    };
    found
        .into_iter()
        .map(|command_line| {
            let words = command_line
                .split(' ')
                .take_while(|word| is_verb(word) && !word.starts_with('-'));
            let verb = words.collect::<Vec<_>>().join(" ");
            RunbookCommand { verb, command_line }
        })
        .collect()
}

async fn run_tally(stage: &Stage, command_line: &str) -> ProgramOutput {
    let tally = stage.cluster.tally().folder(stage.folder());
    tally.arg_line(command_line).run_async().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_command_of_a_runbook_does_what_it_is_given_for() {
    let stage = Stage::open(3).await.unwrap();
    stage.send_report(0).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let operations = stage.cluster.operations_address(1).unwrap().to_string();
    let log = stage.cluster.node_folder(1).unwrap().join("node.log");
    let placeholders = [
        ("UNIT", unit.as_str()),
        ("FORMAT", "csv"),
        ("HOST:PORT", &operations),
        ("LOG", log.to_str().unwrap()),
    ];
    let mut verbs_run = BTreeSet::new();
    for RunbookCommand { verb, command_line } in runbook_commands() {
        if READ_ONLY_COMMANDS.contains(&verb.as_str()) && !command_line.contains('<') {
            let file = if verb.starts_with("backup") {
                "night.tar"
            } else {
                "help.tar"
            };
            let command_line = placeholders.iter().fold(
                command_line.replace("FILE", file),
                |command_line, (name, value)| command_line.replace(name, value),
            );
            // This cluster is healthy, but not ready for a night.
            let exit = if command_line.contains("--readiness") {
                5
            } else {
                0
            };
            run_tally(&stage, &command_line).await.exits(exit);
            verbs_run.insert(verb);
        } else {
            let help = run_tally(&stage, &format!("{verb} --help")).await;
            let help = help.exits(0).stdout;
            for option in command_line
                .split(' ')
                .filter(|word| word.starts_with("--"))
            {
                assert!(help.contains(option), "`tally {verb}` has no {option}");
            }
        }
    }
    assert_eq!(verbs_run.len(), READ_ONLY_COMMANDS.len(), "{verbs_run:?}");
    nothing_secret_is_passed_on(&stage).await;
}

/// The support file must have the node's status, but not the keys that the caller tried to add.
async fn nothing_secret_is_passed_on(stage: &Stage) {
    let key = stage.cluster.node_folder(1).unwrap().join("log.key");
    let secret = fs::read_to_string(&key).unwrap();
    let command_line = format!("debug bundle --out secret.tar --add {}", key.display());
    run_tally(stage, &command_line).await.exits(0);
    let packed = fs::read(stage.folder().join("secret.tar")).unwrap();
    let packed = String::from_utf8_lossy(&packed);
    assert!(packed.contains("\"healthy\": true"), "{packed}");
    assert!(packed.contains("a private key was here") && !packed.contains(secret.trim()));
}

//! Enter and `--yes` make the same election on every way to one, and it has every protection.

use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use caucus::ElectionRules;
use import::election::NightTemplate;
use tests::ports;
use tests::programs;

const LIST: &str = "County,Precinct,Voters,Delegates,State Delegates,CONGDIST
Alder,North,900,4,9,1
Alder,South,800,3,9,2
";
const CONTESTS: &str = "contest,candidate\nMayor,Young\nMayor,Ash\nMayor,Other\nLevy,Yes/No\n";
const CANDIDATES: &str = "--candidate Young --candidate Ash --candidate Other";
const MACHINES: &str = "n1.example,n2.example,n3.example";

/// More than any command has questions. A question without a default uses up the rest.
const ENTER_PRESSES: usize = 40;
const CTRL_C: &str = "\x03";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CommandUnderTest {
    Import,
    Rehearse,
    Setup,
}

/// The options of each case: every kind of night, and the ballots that bring further questions.
fn cases() -> Vec<String> {
    let nights = NightTemplate::ALL.map(|night| format!("--night {} {CANDIDATES}", night.as_str()));
    let ballots = [
        "--night vote --candidate Yes/No".to_owned(),
        "--contests contests.csv".to_owned(),
        format!("--night vote {CANDIDATES} --delegates '3 in each district'"),
    ];
    nights.into_iter().chain(ballots).collect()
}

/// Runs a command at a terminal. Returns the files that describe its election, and the screen.
fn run_at_terminal(
    under_test: CommandUnderTest,
    list: &str,
    options: &str,
    keystrokes: &str,
) -> (Vec<String>, String) {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    fs::write(path("list.csv"), list).unwrap();
    fs::write(path("contests.csv"), CONTESTS).unwrap();
    let command = match under_test {
        CommandUnderTest::Import => "election import".to_owned(),
        CommandUnderTest::Rehearse => {
            format!("rehearse --base-port {}", ports::reserve_range().unwrap())
        }
        CommandUnderTest::Setup => {
            "election setup --election poll --time-zone UTC --opens '2099-01-31 7pm' \
                       --pages report.example --holder Ana --holder Ben --holder Cleo"
                .to_owned()
        }
    };
    // `script` of util-linux provides the terminal.
    let mut terminal = Command::new("timeout")
        .args(["120", "script", "-qfec"])
        .arg(format!(
            "exec \"$TALLY\" {command} list.csv --out out {options}"
        ))
        .arg("screen")
        .env("TALLY", programs::path("tally").unwrap())
        .current_dir(&folder)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    let mut keyboard = terminal.stdin.take().unwrap();
    keyboard.write_all(keystrokes.as_bytes()).unwrap();
    while terminal.try_wait().unwrap().is_none() {
        if path("out/rehearsal.toml").exists() {
            // The command may have ended meanwhile.
            let _ = keyboard.write_all(CTRL_C.as_bytes());
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    let names = ["rules.txt", "roster.txt", "staff.csv", "setup.toml"];
    let files = names.map(|name| fs::read_to_string(path("out").join(name)).ok());
    let screen = fs::read_to_string(path("screen")).unwrap();
    (files.into_iter().flatten().collect(), screen)
}

fn check_same_election(under_test: CommandUnderTest) {
    let enter_keys = "\r".repeat(ENTER_PRESSES);
    let (keystrokes, machines) = match under_test {
        CommandUnderTest::Import | CommandUnderTest::Rehearse => (enter_keys, String::new()),
        CommandUnderTest::Setup => (
            format!("{enter_keys}{MACHINES}\r{enter_keys}"),
            format!("--machines {MACHINES}"),
        ),
    };
    for options in cases() {
        let (with_enter, screen) = run_at_terminal(under_test, LIST, &options, &keystrokes);
        assert!(screen.contains("Title on pages"), "{options}\n{screen}");
        let (with_yes, _) = run_at_terminal(
            under_test,
            LIST,
            &format!("{options} {machines} --yes"),
            &keystrokes,
        );
        assert_eq!(with_enter, with_yes, "{options}\n{screen}");

        let rules = ElectionRules::parse(with_yes.first().expect(&screen)).unwrap();
        assert_eq!(rules, rules.clone().with_embargo().with_newest_safeguards());
        assert!(with_yes[1].contains("unit canary "), "{options}");
        if under_test == CommandUnderTest::Setup {
            assert!(with_yes[3].contains("second_pages = \"https://n2.example\""));
        }
    }
}

#[test]
fn import_makes_the_same_election_with_enter_and_yes() {
    check_same_election(CommandUnderTest::Import);
}

#[test]
fn rehearse_makes_the_same_election_with_enter_and_yes() {
    check_same_election(CommandUnderTest::Rehearse);
}

#[test]
fn setup_makes_the_same_election_with_enter_and_yes() {
    check_same_election(CommandUnderTest::Setup);
}

#[test]
fn guess_that_can_change_the_outcome_has_no_default() {
    let parties = "Precinct,Democratic voters,Republican voters\nLibrary,300,400\nMill,80,700\n";
    let vote = format!("--night vote {CANDIDATES}");
    let enter_keys = "\r".repeat(ENTER_PRESSES);
    for under_test in [
        CommandUnderTest::Import,
        CommandUnderTest::Rehearse,
        CommandUnderTest::Setup,
    ] {
        for (list, options, choice) in [
            (LIST, CANDIDATES, "--night iowa-2020"),
            (parties, &vote, "--column voters='Republican voters'  1100"),
        ] {
            for yes in ["", "--yes </dev/null"] {
                let (files, screen) =
                    run_at_terminal(under_test, list, &format!("{options} {yes}"), &enter_keys);
                assert!(files.is_empty() && screen.contains(choice), "{screen}");
            }
        }
    }
    let (files, screen) = run_at_terminal(
        CommandUnderTest::Import,
        parties,
        &vote,
        &format!("2\r{enter_keys}"),
    );
    assert!(files[1].contains(" 700 Mill"), "{screen}");
}

/// `Dialogue` gives Enter and `--yes` one default. A question beside it could give them two.
#[test]
fn questions_about_an_election_go_through_the_dialogue() {
    let cli = Path::new(env!("CARGO_MANIFEST_DIR")).join("../client/src/cli");
    let mut grep = Command::new("grep");
    grep.args(["-rlE", r"dialoguer|ask_with_default|ask_or_parse\("])
        .args(["authority", "guided"])
        .args(["--exclude=hosting.rs", "--exclude-dir=hosting"]);
    let output = grep.current_dir(cli).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
}

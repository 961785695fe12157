//! Tests `tally election import` with lists as parties and states keep them.

#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, even in its helper functions"
)]

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Command, Stdio};

use caucus::Roster;
use tempfile::TempDir;

use crate::tally;

const VOTE: &str = "--night vote --candidate Ash --candidate Elm";

/// Leaves only the lines that a table of candidates gives.
const BARE_SHEET: &str = "--no-blank-ballots --no-write-ins --order surname";

struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    /// Returns the command's messages, as an error if it refuses its input.
    fn tally(&self, arguments: &str) -> Result<String, String> {
        let mut command = tally().folder(&self.0);
        for (at, piece) in arguments.split('\'').enumerate() {
            command = if at % 2 == 0 {
                command.arg_line(piece)
            } else {
                command.arg(piece)
            };
        }
        let answer = command.run();
        match answer.code {
            0 => Ok(answer.stderr),
            _ => Err(answer.exits(2).stderr),
        }
    }

    fn import(&self, list: impl AsRef<[u8]>, out: &str, options: &str) -> Result<String, String> {
        fs::write(self.0.path().join("list"), list).unwrap();
        self.tally(&format!("election import list --yes --out {out} {options}"))
    }

    fn text(&self, file: &str) -> String {
        fs::read_to_string(self.0.path().join(file)).unwrap()
    }

    /// Each unit but the test line, as `county/id/name`.
    fn units(&self, out: &str) -> String {
        let roster = Roster::parse(&self.text(&format!("{out}/roster.txt"))).unwrap();
        let units = roster
            .units()
            .filter(|it| !it.id.is_canary())
            .map(|it| format!("{}/{}/{}", roster.area_of(it), it.id, it.name));
        units.collect::<Vec<_>>().join(", ")
    }
}

#[test]
fn import_says_whether_there_is_a_map_and_where_telephone_numbers_go() {
    let folder = Folder::new();
    let list =
        "County,FIPS,Precinct,Chair's phone\nAdair,19001,Hill,5155550100\nUnion,19175,Dale,\n";
    let output = folder.import(list, "names", VOTE).unwrap();
    assert!(
        output.contains("map: none, because Iowa and Kentucky"),
        "{output}"
    );
    assert!(
        output.contains("tally headquarters chairs list"),
        "{output}"
    );
    let advice = format!("{VOTE} --column county=County+FIPS");
    let output = folder.import(list, "codes", &advice).unwrap();
    assert!(output.contains("show the counties of Iowa"), "{output}");
}

#[test]
fn import_reads_or_refuses_each_list() {
    let mut failures = Vec::new();
    for case in include_str!("lists.txt").split("\n\n").skip(1) {
        let (heading, rest) = case.trim_end().split_once('\n').unwrap();
        let (list, expected) = rest.rsplit_once('\n').unwrap();
        let options = heading.split_once(':').unwrap_or_default().1;
        let folder = Folder::new();
        let read = folder
            .import(list, "out", &format!("{VOTE} {options}"))
            .map(|_| folder.units("out"));
        match (read, expected.split_once(' ').unwrap()) {
            (Ok(units), ("=", expected)) if units == expected => {}
            (Err(output), ("!", words)) if output.contains(words) => {}
            (Ok(other) | Err(other), _) => failures.push(format!("{heading}\n{other}")),
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
fn import_reads_precincts_and_candidates_from_one_workbook() {
    let book = include_bytes!("../../crates/spreadsheet/tests/files/workbooks/party.xlsx");
    let folder = Folder::new();
    let options = "--night vote --candidates list";
    folder.import(book, "out", options).unwrap();
    assert_eq!(
        folder.units("out"),
        "alder/alder-101/Alder 101, alder/alder-pena-blanca/Peña Blanca"
    );
    assert!(
        folder
            .text("out/rules.txt")
            .contains("ballots\ngroup 01-ruiz Ana Ruiz\ngroup 02-park Jo Park\n")
    );
    let output = folder
        .import(book, "other", &format!("{options} --sheet Damaged"))
        .unwrap_err();
    assert!(
        output.contains("line 2: `2026-03-02` is a date"),
        "{output}"
    );
}

#[test]
fn import_names_what_it_left_out_and_what_it_doubts() {
    let list =
        "Precinct,Voters,Where\nHill,0,Hall\nOAK TOWNSHIP,,\nPond,,\nDale,5,Barn\n東京,6,Shed\n";
    let output = Folder::new().import(list, "out", VOTE).unwrap();
    for words in [
        "left out as headings or notes: line 3 (OAK TOWNSHIP)",
        "have only a name: line 4 (Pond)",
        "0 voters for 1 precinct, such as Hill",
        "font lacks letters of 1 name, such as `東京`",
    ] {
        assert!(output.contains(words), "{words}: {output}");
    }
}

#[test]
fn import_counts_the_voters_of_joined_rows_once() {
    let list = "Precinct,Split,Candidate,Voters\nHill,a,Ann,10\nHill,a,Bob,10\nHill,b,Ann,20\nHill,b,Bob,20\n";
    let options = format!("{VOTE} --join-rows add");
    let output = Folder::new().import(list, "out", &options).unwrap();
    assert!(
        output.contains("precincts: 1; counties: 0; voters: 30"),
        "{output}"
    );
}

#[test]
fn import_keeps_the_ids_of_an_earlier_list_or_warns() {
    let folder = Folder::new();
    let list = |rows: &str| format!("County,No.,Precinct\n{}", rows.replace(' ', "\n"));
    let output = folder
        .import(list("A,1,North A,2,Suoth B,3,Lake"), "first", VOTE)
        .unwrap();
    assert!(!output.contains("warning"), "{output}");
    let longer_list = "C,1,Mill A,1,North A,2,South B,3,Lake";
    let output = folder.import(list(longer_list), "unkept", VOTE).unwrap();
    assert!(output.contains("--keep-ids"), "{output}");
    for (out, rows, expected, warning) in [
        (
            "grown",
            longer_list,
            "a/1/North, a/2/South, b/3/Lake, c/c-1/Mill",
            "new in the list: Mill",
        ),
        (
            "renumbered",
            "A,1,East A,2,North A,3,Suoth B,4,Lake",
            "a/1/North, a/2/Suoth, b/3/Lake, a/a-1/East",
            "new in the list: East",
        ),
        (
            "moved",
            "B,1,North C,3,Mill A,4,West",
            "b/1/North, a/4/West, c/c-3/Mill",
            "no longer in the list: Suoth (`2`), Lake",
        ),
    ] {
        let output = folder
            .import(list(rows), out, &format!("{VOTE} --keep-ids first"))
            .unwrap();
        assert_eq!(folder.units(out), expected);
        assert!(output.contains(warning), "{output}");
    }
}

#[test]
fn import_protects_an_election_unless_an_option_or_the_earlier_import_waives_it() {
    let folder = Folder::new();
    let list = "Precinct\nNorth\nSouth\n";
    let time = "first-results 2099-01-31T21:00-06:00";
    let no_embargo = "safeguards,level 5";
    let all = "embargo,safeguards,level 5";
    for (out, options, expected) in [
        ("plain", "", all),
        ("timed", &format!("--{time}"), &format!("{time},{all}")),
        (
            "file",
            "--keep-ids timed/roster.txt",
            &format!("{time},{all}"),
        ),
        ("open", "--keep-ids plain --no-embargo", no_embargo),
        ("kept", "--keep-ids open", no_embargo),
        ("closed", "--keep-ids open --embargo", all),
        ("older", "--no-embargo --no-safeguards", ""),
        ("raised", "--keep-ids older", all),
    ] {
        let output = folder
            .import(list, out, &format!("{VOTE} {options}"))
            .unwrap();
        let rules = folder.text(&format!("{out}/rules.txt"));
        let lines = rules
            .lines()
            .skip(2)
            .take_while(|it| !it.starts_with("room"));
        assert_eq!(lines.collect::<Vec<_>>().join(","), expected, "{options}");
        assert_eq!(
            output.contains("list --no-embargo"),
            !expected.contains("embargo"),
            "{output}"
        );
    }
}

#[test]
fn import_refuses_to_guess_between_columns_that_decide_the_outcome() {
    let caucus = "--night iowa-2020 --candidate Ash";
    let by_district = format!("{VOTE} --delegates '3 in each district'");
    for (header, options, choice) in [
        (
            "Active Voters,Total Voters,Ward code",
            VOTE,
            "voters=Total Voters",
        ),
        ("Total,Ash,Elm", VOTE, "voters="),
        (
            "Delegates 2020,Delegates 2028,State Delegates",
            caucus,
            "delegates=Delegates 2028",
        ),
        (
            "Delegates,State Delegates 2020,State Delegates 2028",
            caucus,
            "state-delegates=State Delegates 2028",
        ),
        (
            "Voters,Congressional 2010,Congressional 2020",
            &by_district,
            "district=Congressional 2020",
        ),
    ] {
        let folder = Folder::new();
        let list = format!("Precinct,{header}\nHill,4,2,2\n");
        let output = folder.import(&list, "out", options).unwrap_err();
        let (kind, column) = choice.split_once('=').unwrap();
        assert!(
            output.contains(&format!("--column {kind}=")) && output.contains(column),
            "{output}"
        );
        folder
            .import(&list, "out", &format!("{options} --column '{choice}'"))
            .unwrap();
    }
}

#[test]
fn import_adds_what_the_options_choose() {
    let folder = Folder::new();
    let list = "Precinct,Delegates\nNorth,4\n";
    let names = "--candidate Write-in --candidate Young --candidate Ash";
    let all = format!("{names} --title Poll --canary --blank-ballots --write-ins --order given");
    folder
        .import(list, "vote", &format!("--night early-vote {all}"))
        .unwrap();
    let rules = "\
precinct-tally/rules/v1
title Poll
embargo
safeguards
level 5
room ballots Ballots cast
room rejected Blank or rejected ballots
column early Early votes
column hall Votes in the room
result early + hall
must early + hall + rejected = ballots
group 01-young Young
group 02-ash Ash
group write-ins Write-in
";
    assert_eq!(folder.text("vote/rules.txt"), rules);
    let output = folder
        .import(
            list,
            "plain",
            &format!("--night vote {names} --no-write-ins"),
        )
        .unwrap();
    assert!(
        output.contains("“Write-in” stands for several people"),
        "{output}"
    );
    let output = folder
        .import(list, "caucus", &format!("--night nevada-2020 {all}"))
        .unwrap_err();
    assert!(output.contains("has no ballots"), "{output}");
    folder
        .import(
            list,
            "caucus",
            "--night nevada-2020 --candidate Ash --canary",
        )
        .unwrap();
    for out in ["vote", "caucus"] {
        assert!(
            folder
                .text(&format!("{out}/roster.txt"))
                .contains("unit canary ")
        );
        let files = format!("--roster {out}/roster.txt --rules {out}/rules.txt");
        folder
            .tally(&format!("election new --development {out}/night {files}"))
            .unwrap();
    }
}

/// `script` of util-linux provides the terminal.
#[test]
#[cfg(target_os = "linux")]
fn import_dialogue_waits_for_enter_and_recommends_a_whole_sheet() {
    assert!(!check_dialogue("y", "\r").contains("delegates"));
    // The Democratic rule brings no further question. It and the second rule are rejected.
    let keys = "40\rdemocratic\rn\r\rother\r\rmajority\r\rn\r\r\r15%\r\r\ry\r";
    let rules = check_dialogue("", keys);
    let lines =
        "delegates at-large 40\ndelegates qualify at-least 15/100\ndelegates all more-than 1/2\n";
    assert!(rules.contains(lines), "{rules}");
    assert!(!rules.contains("half-of-leader"), "{rules}");
}

/// Returns the rule file.
#[cfg(target_os = "linux")]
fn check_dialogue(confirmation: &str, delegates: &str) -> String {
    let folder = Folder::new();
    fs::write(folder.0.path().join("list"), "Precinct\nNorth\n").unwrap();
    let command = "\"$PROGRAM\" election import list --night vote --telephone 555-0100";
    let mut terminal = Command::new("timeout")
        .args(["120", "script", "-qec", command, "/dev/null"])
        .env("PROGRAM", env!("CARGO_BIN_EXE_tally"))
        .current_dir(&folder.0)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut keyboard = terminal.stdin.take().unwrap();
    let mut screen = BufReader::new(terminal.stdout.take().unwrap());
    screen.skip_until(b'?').unwrap();
    write!(
        keyboard,
        "{confirmation}\rYoung\rAsh\r\rOur poll\r\r{delegates}"
    )
    .unwrap();
    let screen_text = std::io::read_to_string(screen).unwrap();
    assert!(terminal.wait().unwrap().success(), "{screen_text}");
    let sheet = "`Our poll` has: Ballots cast; Blank or rejected ballots; Young; Ash; Write-ins";
    assert!(screen_text.contains(sheet), "{screen_text}");
    assert!(folder.text("caucus/roster.txt").contains("canary"));
    folder.text("caucus/rules.txt")
}

#[test]
fn headquarters_chairs_refuses_a_list_without_people() {
    let folder = Folder::new();
    folder
        .tally("election new --development night --units 2")
        .unwrap();
    for rows in ["", "P-0001,,\n"] {
        fs::write(
            folder.0.path().join("list"),
            format!("Precinct,Chair,Phone\n{rows}"),
        )
        .unwrap();
        let command =
            "headquarters chairs list --key none --bundle night/bundle --time-zone UTC --yes";
        let output = folder.tally(command).unwrap_err();
        assert!(output.contains("has no people"), "{output}");
    }
}

#[test]
fn import_reads_each_ballot_or_raises_its_doubt() {
    let mut failures = Vec::new();
    for case in include_str!("ballots.txt").split("\n\n").skip(1) {
        let folder = Folder::new();
        let (title, options) = case.lines().next().unwrap().split_once(": ").unwrap();
        let lines_with =
            |sign: &'static str| case.lines().filter_map(move |line| line.strip_prefix(sign));
        fs::write(
            folder.0.path().join("table"),
            lines_with("  ").collect::<Vec<_>>().join("\n"),
        )
        .unwrap();
        let list = lines_with("precincts ")
            .next()
            .unwrap_or("Precinct,District|Hill,1|Dale,2")
            .replace('|', "\n");
        let answer = folder.import(list, "out", &format!("--night vote {BARE_SHEET} {options}"));
        let rules = answer.as_ref().map_or_else(
            |_| String::new(),
            |_| folder.text("out/rules.txt").replace('\n', "|"),
        );
        let (Ok(messages) | Err(messages)) = &answer;
        let warnings: Vec<&str> = messages
            .lines()
            .filter(|line| line.starts_with("warning"))
            .collect();
        let is_right = lines_with("= ").all(|it| rules.contains(it))
            && lines_with("? ").all(|it| warnings.iter().any(|line| line.contains(it)))
            && (lines_with("? ").next().is_some() || warnings.is_empty())
            && answer.is_err() == lines_with("! ").any(|it| messages.contains(it));
        if !is_right {
            failures.push(format!("{title}\n{messages}{rules}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

const TWO_DISTRICTS: &str =
    "County,Precinct,Voters,CD\nAsh,Hill,950,1\nAsh,Dale,800,1\nElm,Pond,70,2\nElm,Mail,30,-\n";

#[test]
fn import_takes_only_a_district_of_few_precincts_for_a_typing_error() {
    let districts = [("1", 60), ("2", 11), ("3", 2)].map(|(id, count)| vec![id; count]);
    let rows = districts.concat().into_iter().enumerate();
    let rows: Vec<String> = rows
        .map(|(number, district)| format!("Ash,Hall {number},{district}"))
        .collect();
    let list = format!("County,Precinct,CD\n{}\n", rows.join("\n"));
    let plan = format!("{VOTE} --delegates '5 at large, 3 in each district'");
    let output = Folder::new().import(list, "sizes", &plan).unwrap();
    let output = output.split_whitespace().collect::<Vec<_>>().join(" ");
    let warnings = [2, 3].map(|id| output.contains(&format!("district {id} is far smaller")));
    assert_eq!(warnings, [false, true], "{output}");
}

#[test]
fn import_shows_the_delegate_plan_and_applies_most_votes() {
    let folder = Folder::new();
    let plan = format!("{VOTE} --delegates '5 at large, 3 in each district'");
    let output = folder
        .import(
            TWO_DISTRICTS,
            "shares",
            &format!("{plan} --delegate-threshold 3.33%"),
        )
        .unwrap();
    let output = output.split_whitespace().collect::<Vec<_>>().join(" ");
    for words in [
        "district 1 2 1750 3 district 2 1 70 3 in no district 1 30 0 at large 4 1850 5 total 4 1850 11",
        "at least 3.33% of the votes there",
        "No share of the votes takes all",
        "district 2 is far smaller",
        "Tally cannot apply",
    ] {
        assert!(output.contains(words), "{words}: {output}");
    }
    for (answer, line) in [
        ("plurality", "most-votes"),
        ("Most votes in each district", "most-votes-by-part"),
        ("never", "largest-fraction"),
    ] {
        folder
            .import(
                TWO_DISTRICTS,
                line,
                &format!("{plan} --winner-takes-all '{answer}'"),
            )
            .unwrap();
        assert!(
            folder
                .text(&format!("{line}/rules.txt"))
                .contains(&format!("at-large 5\ndelegates rounding {line}\n"))
        );
    }
    let no_districts =
        format!("{VOTE} --delegates 41 --winner-takes-all 'most votes in each district'");
    assert!(folder.import(TWO_DISTRICTS, "none", &no_districts).is_err());
    for answer in ["yes", "majority in each district", "40%"] {
        assert!(
            folder
                .import(
                    TWO_DISTRICTS,
                    "none",
                    &format!("{plan} --winner-takes-all '{answer}'")
                )
                .is_err()
        );
    }
}

#[test]
fn import_proposes_what_a_line_means_and_the_organiser_decides() {
    let folder = Folder::new();
    let ballot =
        format!("{VOTE} {BARE_SHEET} --candidate 'All others' --candidate 'None of the above'");
    let output = folder.import(TWO_DISTRICTS, "proposed", &ballot).unwrap();
    assert!(
        output.contains("give --line 'All others=candidate'"),
        "{output}"
    );
    assert!(
        folder
            .text("proposed/rules.txt")
            .contains("\nline above never\nline others several\ngroup")
    );
    let choices = "--line 'none of the above=candidate' --line Elm=never";
    folder
        .import(TWO_DISTRICTS, "chosen", &format!("{ballot} {choices}"))
        .unwrap();
    assert!(
        folder
            .text("chosen/rules.txt")
            .contains("ballots\nline elm never\nline others several\ngroup")
    );
    let why = folder.import(
        TWO_DISTRICTS,
        "unknown",
        &format!("{ballot} --line Fir=never"),
    );
    assert!(why.unwrap_err().contains("no line `Fir`"));
}

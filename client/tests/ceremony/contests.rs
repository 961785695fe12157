//! From a table of contests to an election, and the acts that change one.

use caucus::{ElectionRules, Roster};

use super::steps::CeremonyStage;

const IMPORT: &str = "election import list.csv --contests contests.csv --yes --no-blank-ballots --no-write-ins --no-canary";

fn stage() -> CeremonyStage {
    let stage = CeremonyStage::new();
    let list =
        "County,Precinct,Contests\nAlder,North,gov\nAlder,South,gov mayor\nAlder,West,gov mayor\n";
    stage.write("list.csv", list);
    let contests =
        "contest,name,candidate\ngov,Governor,Ann Ash\n,,Eli Elm\nmayor,Mayor,Ann Ash\n,,Oz Oak\n";
    stage.write("contests.csv", contests);
    stage
}

/// The contests and sheets of an import, as `contests.txt` writes them.
fn import_summary(stage: &CeremonyStage) -> String {
    let rules = ElectionRules::parse(&stage.text("caucus/rules.txt")).unwrap();
    let roster = Roster::parse(&stage.text("caucus/roster.txt")).unwrap();
    roster.check(&rules).unwrap();
    let contests = rules.contests_in_order().map(|part| {
        let ids: Vec<&str> = part.groups().iter().map(|it| it.id.as_str()).collect();
        let contest = part.contest_heading().unwrap();
        let method = part.method().to_string().trim_end().replace('\n', ", ");
        let method = format!(" [{method}]").replace(" []", "");
        format!("{} {}{method}: {}", contest.id, contest.name, ids.join(" "))
    });
    let units = roster.units();
    let sheets = units.filter_map(|it| Some(format!("{}/{}", it.id, it.sheet_id()?)));
    let sheets = Some(sheets.collect::<Vec<_>>().join(" ")).filter(|all| !all.is_empty());
    contests.chain(sheets).collect::<Vec<_>>().join("; ")
}

#[test]
fn import_reads_or_refuses_each_table_of_contests() {
    for case in include_str!("contests.txt").split("\n\n").skip(1) {
        let (heading, rest) = case.trim_end().split_once('\n').unwrap();
        let (files, expected) = rest.rsplit_once('\n').unwrap();
        let (contests, list) = files.split_once("\n--\n").unwrap_or((files, "Precinct\nA"));
        let stage = CeremonyStage::new();
        stage.write("contests.csv", contests);
        stage.write("list.csv", list);
        let options = heading.split_once(':').unwrap_or_default().1;
        let order = if options.contains("--order") {
            ""
        } else {
            "--order surname"
        };
        let command = format!("{IMPORT} {order} {options}");
        if let Some(words) = expected.strip_prefix("! ") {
            let output = stage.refusal_of(&command);
            assert!(output.contains(words), "{heading}: {output}");
            assert!(!stage.path("caucus").exists(), "{heading}");
        } else {
            stage.tally(&command);
            assert_eq!(
                format!("= {}", import_summary(&stage)),
                expected,
                "{heading}"
            );
        }
    }
}

#[test]
fn import_gives_contests_the_form_of_each_count() {
    let cases = [
        ("--votes-only", "column votes Votes\nresult votes\ncontest"),
        (
            "--no-blank-ballots",
            "result votes\nmust votes <= ballots\n",
        ),
        ("", "cast\neach rejected Blank"),
        (
            "--night early-vote --blank-ballots",
            "must early + hall + rejected = ballots\n",
        ),
        ("--night observers", "box\neach rejected Blank"),
    ];
    for (options, lines) in cases {
        let stage = stage();
        stage.tally(&format!(
            "election import list.csv --contests contests.csv --yes {options}"
        ));
        let rules = stage.text("caucus/rules.txt");
        assert!(rules.contains(lines), "{options}: {rules}");
        assert_eq!(rules.contains("room "), options != "--votes-only");
    }
}

#[test]
#[expect(clippy::too_many_lines, reason = "it is a table")]
fn amend_and_roster_name_contests_and_sheets() {
    let stage = stage();
    stage.tally(&format!("{IMPORT} --order surname"));
    stage.tally(
        "election new --development night --roster caucus/roster.txt --rules caucus/rules.txt",
    );
    let summary = stage.tally("election show --bundle night/bundle");
    assert_eq!(summary[0]["sheets"][1], "mayor (2 precincts): gov, mayor");
    let amend = "election amend";
    let add = "roster add east --name East --county alder";
    let cases = [
        (
            amend,
            "--rename-contest Mayor=Reeve",
            Ok("group mayor Reeve"),
        ),
        (
            amend,
            "--rename-contest Mayor=governor",
            Err("name of contest `gov`"),
        ),
        (
            amend,
            "--rename-candidate oak=Mayor:Oakes",
            Ok("group mayor.oak Oakes"),
        ),
        (
            amend,
            "--rename-candidate ash=Ashe",
            Err("gov.ash, mayor.ash"),
        ),
        (
            amend,
            "--rename-candidate ash=Ashe --contest mayor",
            Ok("group mayor.ash Ashe"),
        ),
        (amend, "--add-candidate Fir", Err("one of gov, mayor")),
        (
            amend,
            "--add-candidate Fir --contest Governor",
            Ok("add gov.fir Fir"),
        ),
        (add, "", Err("common (1 precinct): gov")),
        (add, "--sheet gov", Err("there is no sheet `gov`")),
        (add, "--sheet mayor", Ok("precinct alder/mayor - East")),
        (
            "roster merge",
            "alder-north alder-south",
            Err("different contests"),
        ),
        (
            "roster merge",
            "alder-west alder-south",
            Ok("alder-west alder-south"),
        ),
        ("roster withdraw", "ash", Err("mayor.ash")),
        ("roster withdraw", "oak", Ok("withdraw mayor.oak")),
        ("roster withdraw", "mayor.oak", Ok("withdraw mayor.oak")),
    ];
    for (number, (command, options, expected)) in cases.into_iter().enumerate() {
        let key = if command == amend {
            "authority/A1"
        } else {
            "registrar/registrar-1"
        };
        let line = format!(
            "{command} {options} --reason test --bundle night/bundle --key night/keys/{key}.key \
             --outbox outbox --yes --sign-only {number}.note"
        );
        let (output, words) = match expected {
            Ok(words) => {
                stage.tally(&line);
                (stage.text(&format!("{number}.note")), words)
            }
            Err(words) => (stage.refusal_of(&line), words),
        };
        assert!(output.contains(words), "{line}: {output}");
    }
}

#[test]
fn setup_takes_contests_and_can_be_repeated() {
    let stage = stage();
    std::fs::create_dir(stage.path("here")).unwrap();
    for owner in ["ana", "ben", "machines"] {
        stage.write(&format!("here/{owner}"), &format!("the words of {owner}\n"));
    }
    let setup = "election setup list.csv --contests contests.csv --election poll --time-zone UTC \
        --opens 2099-01-31T19:00 --pages report.example --machines 127.0.9.1,127.0.9.2,127.0.9.3 \
        --holder Ana --holder Ben --two-holders --passphrases here --yes";
    for _ in 0..2 {
        assert_eq!(stage.tally(setup)[0]["next"], "machines");
    }
    assert!(stage.text("live/roster.txt").contains(" canary/common "));
    stage.write(
        "contests.csv",
        &stage.text("contests.csv").replace("Oz", "Ozzy"),
    );
    assert!(stage.refusal_of(setup).contains("tally election amend"));
}

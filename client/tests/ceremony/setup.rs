//! `tally election setup` up to the machines' folders. `tests/machines/straw_poll.rs` goes on from there.

use std::fs;

use serde_json::Value;
use testkit::Program;

use super::steps::CeremonyStage;

const SETUP: &str = "election setup list.csv --night vote --candidate Ash --candidate Elmm --election poll \
    --time-zone America/Chicago --opens 2099-01-31T19:00 --pages report.example \
    --machines 127.0.9.1,127.0.9.2,127.0.9.3 --spare 127.0.9.4 --holder Ana --holder Ben --two-holders --passphrases here --yes";
const SETUP_AGAIN: &str = "election setup live --passphrases here --yes";
const SETUP_AT_HOME: &str = "election setup ben --passphrases home --yes";

/// A list of precincts, and these files with passphrases.
fn stage(passphrases: &[&str]) -> CeremonyStage {
    let stage = CeremonyStage::new();
    stage.write("list.csv", "County,Precinct\nAlder,North\nAlder,South\n");
    for folder in ["here", "home", "root/etc/tally"] {
        fs::create_dir_all(stage.path(folder)).unwrap();
    }
    for file in passphrases {
        stage.write(file, &format!("the words of {file}\n"));
    }
    stage
}

fn run_json(stage: &CeremonyStage, line: &str) -> Value {
    let [answer] = stage.tally(line).try_into().unwrap();
    answer
}

fn shell(stage: &CeremonyStage, script: &str) -> String {
    let shell = Program::new("sh").args(["-ec", script]);
    shell.folder(stage.path("")).run().exits(0).stdout
}

#[test]
fn setup_encrypts_keys_and_changes_nothing_after_signing() {
    let stage = stage(&["here/ana", "here/ben"]);
    assert!(stage.refusal_of(SETUP).contains("passphrase of `machines`"));
    let key = stage.text("live/holders/ana/admin.key");
    stage.write("here/machines", "the words of the machines\n");
    assert_eq!(run_json(&stage, SETUP)["next"], "machines");
    assert_eq!(stage.text("live/holders/ana/admin.key"), key);
    let plain = shell(
        &stage,
        "grep -rlE 'PRIVATE.KEY[+]|BEGIN PRIVATE KEY' live --exclude '*.pdf' | sort",
    );
    assert_eq!(plain, "live/backup-reader.key\nlive/canary.key\n");
    let sheets = shell(&stage, "pdftotext live/print/sheets.pdf -");
    assert!(sheets.contains("Reporting sheet") && !sheets.contains("REHEARSAL"));
    let election_json = run_json(&stage, "election show --bundle live/bundle");
    assert_eq!(election_json["kind"], "live");
    assert_eq!(
        election_json["versions"][0]["opens"],
        "2099-02-01T01:00:00Z"
    );

    let install = "node install n1 --host 127.0.9.1 --from live/machines/n1 --bundle live/machines/n1/bundle --root root";
    let issue = "cert issue n5 --ca live/ca --election poll --id n5 --ordinal 5";
    for command in [install, issue] {
        assert!(
            stage
                .refusal_of(&format!("{command} --passphrase-file here/ana"))
                .contains("wrong passphrase")
        );
        stage.tally(&format!("{command} --passphrase-file here/machines"));
    }
    assert!(
        stage
            .text("root/etc/tally/n1/peer.key")
            .starts_with("-----BEGIN PRIVATE KEY")
    );

    let files = || shell(&stage, "find live -type f | sort | xargs sha256sum");
    let before = files();
    for changed in [
        SETUP.replace("Elmm", "Elm"),
        format!("{SETUP_AGAIN} --pages other.example"),
    ] {
        assert!(stage.refusal_of(&changed).contains("tally election amend"));
    }
    assert!(
        stage
            .refusal_of("rehearse live --reset")
            .contains("live election")
    );
    assert_eq!(files(), before);
}

#[test]
fn setup_refuses_a_release_before_the_opening_and_gives_backups_a_reader() {
    let stage = stage(&["here/ana", "here/ben", "here/machines"]);
    let early_command = format!("{SETUP} --first-results 2099-01-31T18:00-06:00");
    assert!(
        stage
            .refusal_of(&early_command)
            .contains("before the election opens")
    );
    let later_command = format!("{SETUP_AGAIN} --first-results 9pm");
    assert_eq!(run_json(&stage, &later_command)["next"], "machines");
    assert_eq!(run_json(&stage, SETUP)["next"], "machines");
    let election_json = run_json(&stage, "election show --bundle live/bundle").to_string();
    assert!(
        election_json.contains("January 31, 2099, 9:00 PM") && election_json.contains("1 reader"),
        "{election_json}"
    );
    assert!(
        stage
            .refusal_of(&format!("{SETUP_AGAIN} --no-embargo"))
            .contains("is signed")
    );

    let service =
        "node service backup --root root --nodes n1:7100 --ca live/ca/ca.crt --bundle live/bundle";
    assert!(stage.refusal_of(service).contains("backups need a key"));
    assert!(
        stage
            .refusal_of(&format!("{service} --read-key live/holders/ana/admin.key"))
            .contains("encrypted key")
    );
    stage.tally(&format!("{service} --read-key live/backup-reader.key"));
    assert!(
        stage
            .text("root/etc/tally/backup.env")
            .ends_with("TALLY_READ_KEY=/etc/tally/backup.key\n")
    );
    assert_eq!(
        stage.text("root/etc/tally/backup.key"),
        stage.text("live/backup-reader.key")
    );
}

#[test]
fn setup_protects_older_rules_and_keeps_what_options_chose() {
    let stage = stage(&[]);
    stage.tally(
        "election import list.csv --night vote --candidate Ash --candidate Elm --out poll --yes \
         --no-embargo --no-safeguards",
    );
    let (_, answers) = SETUP.split_once("Elmm").unwrap();
    let setup = format!("election setup poll{answers}");
    let header_after = |line: &str| {
        stage.tally(line);
        let rules = stage.text("live/rules.txt");
        let lines = rules
            .lines()
            .skip(2)
            .take_while(|it| !it.starts_with("room"));
        lines.collect::<Vec<_>>().join(",")
    };
    assert_eq!(header_after(&setup), "embargo,safeguards,level 5");
    let time = "first-results 2099-01-31T21:00-06:00";
    let timed_flags = format!("{time},embargo,safeguards,level 5");
    assert_eq!(
        header_after(&format!("{SETUP_AGAIN} --first-results 9pm")),
        timed_flags
    );
    assert_eq!(header_after(&setup), timed_flags);
    let older = stage.text("live/rules.txt").replace("level 5\n", "");
    stage.write("live/rules.txt", &older);
    assert_eq!(header_after(SETUP_AGAIN), timed_flags);
    assert_eq!(
        header_after(&format!("{setup} --no-embargo --no-safeguards")),
        time
    );
    assert_eq!(header_after(&setup), time);
}

#[test]
fn setup_and_promote_protect_an_open_rehearsal_and_drop_its_time() {
    let stage = stage(&[]);
    stage.tally("election new --development old --units 2 --no-embargo --no-safeguards --first-results 2020-01-31T21:00-06:00");
    let (_, answers) = SETUP.split_once("Elmm").unwrap();
    stage.tally(&format!("election setup old{answers}"));
    stage.tally(
        "election promote old --out promoted --election poll --origin tally.example/poll --time-zone UTC \
         --opens 2099-01-31T19:00 --closes 2099-01-31T23:00",
    );
    for file in ["live/rules.txt", "promoted/rules.txt"] {
        assert!(
            stage
                .text(file)
                .contains("2020\nembargo\nsafeguards\nlevel 5\n"),
            "{file}"
        );
    }
}

#[test]
fn setup_gives_chair_secretary_and_public_a_machine_each() {
    let stage = stage(&["here/ana", "here/ben"]);
    stage.refusal_of(&SETUP.replace("127.0.9.2", "misspelt.example"));
    stage.write("here/machines", "the words of the machines\n");
    run_json(&stage, SETUP);
    let first_addresses = shell(
        &stage,
        "pdftotext live/print/cards-chairs.pdf - | sed -n 's,^page / página: https://,,p' | head -3",
    );
    assert_eq!(
        first_addresses,
        "report.example/report\nreport.example/report\n127.0.9.2/report\n"
    );
    assert!(shell(&stage, "pdftotext live/print/sheets.pdf -").contains("127.0.9.3/check"));
}

#[test]
fn live_keys_are_not_written_into_a_container() {
    let stage = stage(&["here/ana", "here/ben", "here/machines"]);
    stage.tally("election new --development old --units 2");
    // Only a folder on the root file system is deleted with a container.
    let devices = shell(&stage, "stat -c %d . / | uniq | wc -l");
    let code = if devices.trim() == "1" { 2 } else { 0 };
    for line in [
        format!("{SETUP} --out out"),
        "election new --development out --live --units 2".to_owned(),
        "election chairs --election poll --roster old/roster.txt --out out".to_owned(),
        "election promote old --out out --election poll --origin tally.example/poll --opens 2099-01-31T19:00 \
         --closes 2099-01-31T23:00"
            .to_owned(),
    ] {
        let tally = env!("CARGO_BIN_EXE_tally");
        let script = format!("rm -rf out; TALLY_REHEARSAL_LISTEN=0.0.0.0 '{tally}' {line}");
        Program::new("sh").args(["-c", &script]).folder(stage.path("")).run().exits(code);
        assert_eq!(stage.path("out").exists(), code == 0, "{line}");
    }
}

#[test]
fn signers_read_that_there_is_no_embargo() {
    let stage = stage(&["here/ana", "here/ben", "here/machines"]);
    let tally = env!("CARGO_BIN_EXE_tally");
    let output = shell(&stage, &format!("'{tally}' {SETUP} --no-embargo 2>&1"));
    let (before, proofread) = output.split_once("Proofread what").unwrap();
    let (proofread, _) = proofread.split_once("Technical details").unwrap();
    assert!(!before.contains("quorum") && !proofread.contains("quorum"));
    assert!(proofread.contains("(America/Chicago)"), "{output}");
    assert!(
        proofread.contains("none, and it cannot be added later"),
        "{output}"
    );
}

#[test]
fn setup_takes_keys_and_signatures_from_another_computer() {
    let stage = stage(&["here/ana", "here/machines", "home/ben"]);
    let answer = run_json(&stage, SETUP);
    assert_eq!([&answer["next"], &answer["who"]], ["holder-keys", "Ben"]);
    shell(&stage, "mv live/holders/ben ben");
    stage.tally(SETUP_AT_HOME);
    let answer = run_json(
        &stage,
        &format!("{SETUP_AGAIN} --hand-in ben/public-ben.txt"),
    );
    assert_eq!(
        [&answer["next"], &answer["who"]],
        ["signatures", "1 of Ben"]
    );
    let sign_at_home = || {
        shell(&stage, "cp -r live/ceremony ben");
        stage.tally(SETUP_AT_HOME);
    };
    sign_at_home();

    stage.write(
        "live/rules.txt",
        &stage.text("live/rules.txt").replace("Elmm", "Elm"),
    );
    let hand_in = format!("{SETUP_AGAIN} --hand-in ben/signatures-ben.txt");
    assert!(stage.refusal_of(&hand_in).contains("another text"));
    sign_at_home();
    assert_eq!(run_json(&stage, &hand_in)["next"], "machines");
    assert!(stage.text("live/bundle/rules.txt").contains(" Elm\n"));
}

#[test]
fn setup_refuses_unusable_answers_before_it_writes() {
    let stage = stage(&[]);
    for (right, wrong, cause) in [
        (",127.0.9.3", "", "three or five"),
        ("--holder Ben", "", "three people"),
        ("--two-holders", "", "three people"),
        ("2099", "2020", "has passed"),
        ("report.example", "http://report.example", "https"),
        ("--election poll", "", "--election"),
    ] {
        assert!(
            stage
                .refusal_of(&SETUP.replace(right, wrong))
                .contains(cause),
            "{cause}"
        );
        assert!(!stage.path("live").exists());
    }
}

#[test]
fn rehearse_says_how_to_install_a_missing_node() {
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let lone_program = folder.path().join("tally");
    fs::hard_link(env!("CARGO_BIN_EXE_tally"), &lone_program).unwrap();
    let tally = Program::new(lone_program)
        .without_variables()
        .folder(&folder);
    let answer = tally.arg("rehearse").run().exits(2);
    assert!(answer.stderr.contains("cargo install"));
    assert!(!folder.path().join("rehearsal").exists());
}

#[test]
fn setup_changes_the_sheet_of_an_earlier_folder_and_keeps_its_precincts() {
    let stage = stage(&[]);
    stage.write(
        "list.csv",
        "Precinct,House District\nNorth,1\nSouth,\"1, 2\"\n",
    );
    let table = "contest,candidate,seats\nBoard,Ash,1\n,Elm,\n,Fir,\nHouse district 1,Oak,\nHouse district 2,Pine,\n";
    stage.write("contests.csv", table);
    stage.tally("election import list.csv --contests contests.csv --no-write-ins --telephone 515-555-0100 --yes");
    stage.write("contests.csv", &table.replace("Ash,1", "Ash,2"));
    let (_, answers) = SETUP.split_once("Elmm").unwrap();
    stage.tally(&format!(
        "election setup caucus --contests contests.csv --write-ins {answers}"
    ));
    let expected = stage
        .text("caucus/rules.txt")
        .replace("Board\n", "Board\nseats 2\n");
    let rules = stage.text("live/rules.txt");
    assert_eq!(rules.replace("group write-ins Write-ins\n", ""), expected);
    assert!(
        rules.contains("write-ins") && rules.contains("(house-1 house-2)"),
        "{rules}"
    );
    assert_eq!(
        stage.text("live/roster.txt"),
        stage.text("caucus/roster.txt")
    );
}

#[test]
fn setup_checks_host_names_before_signing_and_lets_them_change_afterwards() {
    let stage = stage(&["here/ana", "here/ben", "here/machines"]);
    assert!(
        stage
            .refusal_of(&format!("{SETUP} --ssh-user admin"))
            .contains("127.0.9.1 is an address")
    );
    assert!(!stage.path("live").exists());

    run_json(&stage, SETUP);
    let file_hashes = || {
        shell(
            &stage,
            "sha256sum live/bundle/* live/machines/n4/cosigner.key",
        )
    };
    let before = file_hashes();
    stage.tally(&format!("{SETUP_AGAIN} --spare Spare.example."));
    assert_eq!(file_hashes(), before);
    assert!(
        stage
            .text("live/machines/n4/machine.toml")
            .contains("host = \"Spare.example\"")
    );
    stage.tally(
        "node install n4 --host Spare.example --from live/machines/n4 --bundle live/machines/n4/bundle --root root \
         --passphrase-file here/machines",
    );

    stage.write("live/.done/headquarters", "");
    let renamed = format!("{SETUP_AGAIN} --machines 127.0.9.1,127.0.9.7,127.0.9.3");
    assert!(
        stage
            .refusal_of(&renamed)
            .contains("n2 is installed as 127.0.9.2")
    );
}

#[test]
fn setup_does_not_lose_the_delegates_with_another_list() {
    let stage = stage(&["here/ana", "here/ben"]);
    assert!(
        stage
            .refusal_of(&format!(
                "{SETUP} --delegates 40 --delegate-rule democratic"
            ))
            .contains("passphrase")
    );
    stage.write("parts.csv", "Part,Delegates\nAt large,30\nPLEO,10\n");
    stage.refusal_of(&format!("{SETUP_AGAIN} --delegates parts.csv"));
    let rules = stage.text("live/rules.txt");
    for line in ["leaders 10\n", "half-of-leader\n", "passed-on\n"] {
        assert!(rules.contains(line), "{rules}");
    }
    let refusal = stage.refusal_of(&format!("{SETUP_AGAIN} --delegate-threshold 10%"));
    assert!(refusal.contains("needs at least 15%"), "{refusal}");
    stage.write("list.csv", "County,Precinct\nAlder,North\nAlder,East\n");
    for lossy in [
        "",
        "--delegates 40 --delegate-rule other",
        "--delegates 40 --delegate-threshold 15%",
    ] {
        assert!(
            stage
                .refusal_of(&format!("{SETUP} {lossy}"))
                .contains("would lose its delegates")
        );
    }
    assert!(
        stage
            .refusal_of(&format!("{SETUP} --delegates none"))
            .contains("passphrase")
    );
}

#[test]
fn setup_prints_the_number_for_reports_only_on_cards_and_its_folder_can_move() {
    let stage = stage(&["here/ana", "here/ben", "here/machines"]);
    let command_with_same_number =
        format!("{SETUP} --telephone +15155550199 --report-telephone 515-555-0199");
    assert!(
        stage
            .refusal_of(&command_with_same_number)
            .contains("also the public number")
    );
    run_json(
        &stage,
        &format!("{SETUP} --telephone 515-555-0100 --report-telephone 515-555-0199"),
    );
    let cards = shell(&stage, "pdftotext live/print/cards-chairs.pdf -");
    assert!(cards.contains("555-0199") && !cards.contains("555-0100"));
    for file in ["guide-chairs", "guide-volunteers"] {
        let text = shell(&stage, &format!("pdftotext live/print/{file}.pdf -"));
        assert!(
            !text.contains("555-0199") && text.contains("Embargo"),
            "{file}"
        );
    }
    let files = shell(&stage, "grep -rl 555-0199 live --exclude '*.pdf' | sort");
    assert_eq!(files, "live/setup.toml\nlive/tally.env\n");

    let variables = r#"ls "$TALLY_CA" "$TALLY_BUNDLE" >/dev/null; echo "$TALLY_CA""#;
    for script in [
        format!("mv live 'a copy'; cd 'a copy'; . ./tally.env; {variables}"),
        format!("bash -ec '. ./a*copy/tally.env; {variables}'"),
    ] {
        assert!(
            shell(&stage, &script).ends_with("/a copy/ca/ca.crt\n"),
            "{script}"
        );
    }
}

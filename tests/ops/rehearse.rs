//! `tally rehearse` with real nodes, and the quick start that describes it.

use std::io::{BufRead as _, BufReader};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tests::manual::{Step, blocks, steps};
use tests::ports;
use tests::programs;

/// A user's folder and ports.
struct Laptop {
    folder: tempfile::TempDir,
    port: u16,
}

/// A running `tally rehearse`. Dropping it sends SIGTERM.
struct Rehearsal {
    process: Child,
    welcome: Value,
}

impl Laptop {
    fn new() -> Self {
        let folder = tempfile::Builder::new().prefix("Ann's night ").tempdir();
        Self {
            folder: folder.unwrap(),
            port: ports::reserve_range().unwrap(),
        }
    }

    fn shell(&self, script: &str) -> Command {
        let tally = programs::path("tally").unwrap();
        let path = format!("{}:/usr/bin:/bin", tally.parent().unwrap().display());
        let mut shell = Command::new("bash");
        shell
            .args(["-ec", script])
            .current_dir(&self.folder)
            .stdin(Stdio::null());
        shell.env_clear().env("PATH", path);
        shell
    }

    /// Runs commands that must end with this code, and returns all that they print.
    fn run(&self, code: i32, script: &str) -> String {
        let output = self
            .shell(&format!("exec 2>&1\n{script}"))
            .output()
            .unwrap();
        let printed = String::from_utf8(output.stdout).unwrap();
        assert_eq!(output.status.code(), Some(code), "{script}\n{printed}");
        printed
    }

    fn rehearse(&self, words: &str) -> Rehearsal {
        let mut command = self.shell(&format!(
            "exec tally --json rehearse --base-port {} {words}",
            self.port
        ));
        // The shell is set up for another election.
        command
            .env("TALLY_FINGERPRINT", "other")
            .env("TALLY_KEY", "other.key");
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();
        let line = BufReader::new(process.stdout.take().unwrap())
            .lines()
            .next();
        let welcome = serde_json::from_str(&line.unwrap().unwrap()).unwrap();
        let rehearsal = Rehearsal { process, welcome };
        assert_eq!(
            rehearsal.welcome["schema"], "tally.rehearsal/v1",
            "{}",
            rehearsal.welcome
        );
        rehearsal
    }
}

impl Rehearsal {
    async fn get(&self, path: &str) -> String {
        let address = format!("{}{path}", self.welcome["pages"].as_str().unwrap());
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let answer = client.get(address).send().await.unwrap();
        answer.error_for_status().unwrap().text().await.unwrap()
    }
}

impl Drop for Rehearsal {
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.process), Signal::TERM);
        let status = self.process.wait().unwrap();
        assert!(status.success() || std::thread::panicking(), "{status}");
    }
}

#[tokio::test]
async fn quick_start_leads_to_receipts_and_continues_after_a_stop() {
    let laptop = Laptop::new();
    let rehearsal = laptop.rehearse("");
    let commands = steps(include_str!("../../docs/quickstart.md")).into_iter();
    let commands = commands.filter_map(|step| match step {
        Step::Command(line) => Some(line.replace(" --key", " --yes --key") + "\n"),
        Step::File { .. } => None,
    });
    let output = laptop.run(0, &commands.collect::<String>());
    assert_eq!(output.matches("Received").count(), 2, "{output}");
    laptop.run(
        0,
        "timeout 30 sh -c 'while test -e rehearsal/nodes/n1/pid; do sleep 0.1; done'",
    );
    assert!(
        rehearsal
            .get("/v1/units/alder-library/sheet")
            .await
            .contains("Library")
    );
    assert!(
        laptop
            .run(2, "tally rehearse --reset")
            .contains("is running")
    );
    drop(rehearsal);
    for offset in [0, 3, 10, 20] {
        assert!(TcpStream::connect(("127.0.0.1", laptop.port + offset)).is_err());
    }

    assert!(
        laptop
            .run(2, "tally rehearse --candidate Ash --candidate Elm")
            .contains("other options")
    );
    let rehearsal = laptop.rehearse("rehearsal --lan-address 127.0.0.2");
    assert!(
        rehearsal
            .get("/v1/units/alder-millbrook")
            .await
            .contains("submission")
    );
    let address = format!("http://127.0.0.2:{}", laptop.port + 3);
    laptop.run(
        0,
        &format!("for pdf in rehearsal/print/cards* rehearsal/print/guide*; do pdftotext $pdf - | grep -F {address}; done"),
    );
}

#[tokio::test]
async fn listen_changes_no_printed_address_and_the_pdfs_have_a_secret_path() {
    let laptop = Laptop::new();
    let refusal = laptop.run(2, "tally rehearse --listen 127.0.0.2 --lan");
    assert!(refusal.contains("--lan-address"), "{refusal}");
    let rehearsal = laptop.rehearse("--listen 127.0.0.2");
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let printed = |name: &str| rehearsal.welcome[name].as_str().unwrap();
    let get = async |address: &str| {
        assert!(client.get(address).send().await.is_err(), "{address}");
        let published = address.replace("//127.0.0.1:", "//127.0.0.2:");
        client.get(published).send().await.unwrap()
    };
    for name in ["chair", "second_pages", "readers", "health"] {
        assert_eq!(get(printed(name)).await.status(), 200, "{name}");
    }
    let list = get(printed("print_url")).await.text().await.unwrap();
    for file in std::fs::read_dir(laptop.folder.path().join("rehearsal/print")).unwrap() {
        let name = file.unwrap().file_name().into_string().unwrap();
        assert!(list.contains(&format!("href=\"{name}\"")), "{name}");
        let pdf = get(&printed("print_url").replace("index.html", &name)).await;
        assert!(pdf.bytes().await.unwrap().starts_with(b"%PDF"));
    }
    let guessed_url = format!("{}print/cards-chairs.pdf", printed("health"));
    let outside_url = printed("print_url").replace("index.html", "..%2Frehearsal.toml");
    for address in [guessed_url, outside_url] {
        assert_eq!(get(&address).await.status(), 404, "{address}");
    }
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn rehearse_and_setup_make_no_key_on_a_windows_drive() {
    let script = "echo County,Precinct >list.csv; mkdir disk drive
        unshare --mount --pid --fork bash -c 'bindfs --perms=a+rwx --chmod-ignore disk drive && cd drive &&
            { tally rehearse --yes; echo code $?; tally election setup ../list.csv --yes; echo code $?; }'
        rmdir disk";
    let output = Laptop::new().run(0, script);
    for text in ["cannot keep secrets", "`cd ~`", "code 2"] {
        assert_eq!(output.matches(text).count(), 2, "{output}");
    }
}

/// Runs its command when it is dropped, so that a failed test leaves no node behind.
struct Cleanup(Command);

impl Drop for Cleanup {
    fn drop(&mut self) {
        let _ = self.0.status();
    }
}

#[test]
fn recovery_of_the_manual_starts_new_nodes_at_the_addresses_on_the_cards() {
    let blocks = blocks(include_str!("../../docs/recovery.md")).into_iter();
    let blocks = blocks.filter(|block| block.section == "Practise in a rehearsal");
    let texts: Vec<String> = blocks.map(|block| block.text).collect();
    let [manifest, start, stop] = <[String; 3]>::try_from(texts).unwrap();
    let laptop = Laptop::new();
    let rehearsal = laptop.rehearse("--no-embargo");
    let run = |script: &str| laptop.run(0, &format!(". rehearsal/tally.env\n{script}"));
    run(
        "tally drill plan --chairs rehearsal/chairs --minutes 1 --faults 0 --calls 0 --photographs 0 --no-outage
         tally drill run > drill.log 2>&1 &
         trap 'kill $!; wait' EXIT
         timeout 60 sh -c 'until grep -qs report drill/journal.jsonl; do sleep 0.2; done'",
    );
    run(&format!("tally log archive copy\n{manifest}"));
    let _nodes = Cleanup(laptop.shell(&stop));
    let refusal = laptop.run(1, &start);
    assert!(refusal.contains("end the rehearsal"), "{refusal}");

    drop(rehearsal);
    let started = laptop.run(0, &start);
    assert!(started.contains("on 3 nodes"), "{started}");
    for pages in ["$TALLY_PAGES", "$TALLY_SECOND_PAGES"] {
        let url = format!("{pages}/v1/units/alder-library/sheet");
        let sheet = run(&format!("curl -fs --noproxy '*' {url}"));
        assert!(sheet.contains("Library"), "{sheet}");
    }
    let statement = run("tally statement --out statement.pdf");
    assert!(!statement.contains("time zone is unknown"), "{statement}");
    let score = laptop.run(1, ". rehearsal/tally.env; tally drill score");
    for sentence in ["The system: NOT FINISHED", "are valid and in the log"] {
        assert!(score.contains(sentence), "{score}");
    }
    laptop.run(0, "sed -i '/^— .*\\/n[0-9] /d' drill/outbox/*.receipt");
    let score = laptop.run(10, ". rehearsal/tally.env; tally drill score");
    assert!(score.contains("second entries: 0 of "), "{score}");
}

#[tokio::test]
async fn without_n1_only_first_visits_at_the_first_address_fail() {
    let laptop = Laptop::new();
    let rehearsal = laptop.rehearse("");
    let signal = |name| laptop.run(0, &format!("kill -{name} $(cat rehearsal/nodes/n1/pid)"));
    let opens = || {
        ["pages", "second_pages", "readers"].map(|link| {
            let address = rehearsal.welcome[link].as_str().unwrap();
            let mut curl = laptop.shell(&format!(
                "curl -fso /dev/null --noproxy '*' {address}/report"
            ));
            curl.status().unwrap().success()
        })
    };
    assert_eq!(opens(), [true; 3]);
    let wait_for = |link: &str, path: &str, text: &str| {
        let address = rehearsal.welcome[link].as_str().unwrap();
        format!(
            "until curl -s --noproxy '*' {address}{path} | grep -q '{text}'; do sleep 0.2; done"
        )
    };
    let script = [
        wait_for("pages", "/v1/units/alder-library/sheet", "Library"),
        wait_for("health", "", "TallyNodeDown"),
    ];
    signal("STOP");
    let mut wait_command = laptop.shell("timeout 60 sh -c \"$WAITS\"");
    let status = wait_command
        .env("WAITS", script.join("\n"))
        .status()
        .unwrap();
    let while_frozen = opens();
    signal("KILL");
    assert!(status.success(), "{status}");
    assert_eq!([while_frozen, opens()], [[false, true, true]; 2]);
}

#[test]
fn restart_draws_the_sheets_only_after_a_change_of_the_roster() {
    let laptop = Laptop::new();
    let run = |script: &str| laptop.run(0, &format!("cd rehearsal; . ./tally.env\n{script}"));
    let times = |files: &str| run(&format!("stat --format '%n %y' print/{files}"));
    let has_library = || run("pdftotext print/sheets.pdf -").contains("ID: alder-library\n");
    drop(laptop.rehearse(""));
    let all_times = times("*.pdf");
    let cards_times = times("cards-*.pdf");

    let second = laptop.rehearse("");
    assert_eq!(times("*.pdf"), all_times);
    assert!(has_library());
    // The rehearsal's own outbox does not learn of this act.
    run(
        "tally roster close alder-library --reason flood --outbox ../other --yes --key=keys/registrar/registrar-{1,2}.key",
    );
    drop(second);

    drop(laptop.rehearse(""));
    assert!(!has_library());
    assert_eq!(times("cards-*.pdf"), cards_times);
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn rehearse_with_a_long_list_opens_the_pages_before_it_draws() {
    let laptop = Laptop::new();
    let port = laptop.port;
    let script = format!(
        "(echo County,Precinct,Voters; seq -f 'Alder,Ward %g School,500' 51) > list.csv
         tally rehearse list.csv --title Poll --night vote --candidate Ash --candidate Elm --yes --base-port {port} > log 2>&1 &
         trap 'kill $!; wait; cat log' EXIT
         timeout 120 sh -c 'until grep -qs \"ready to print\" log; do sleep 0.2; done'
         test $(ls rehearsal/print | wc -l) = 6
         kill -KILL $(cat rehearsal/nodes/n[12]/pid)
         timeout 60 sh -c 'until grep -qs \"no report is recorded\" log; do sleep 0.2; done'"
    );
    let output = laptop.run(0, &script);
    let (_, after_welcome) = output.split_once("Ctrl-C stops").unwrap();
    assert!(after_welcome.contains("drawing the cards"), "{output}");
    assert!(after_welcome.contains("n1 and n2 have stopped"), "{output}");
}

#[tokio::test]
async fn reset_empties_the_log_and_keeps_cards_and_amendments() {
    let laptop = Laptop::new();
    let run = |script: &str| laptop.run(0, &format!("cd rehearsal; . ./tally.env\n{script}"));
    let report = "tally sheet mill | tally submit - --key mill.key --yes";
    let first = laptop.rehearse("--no-embargo");
    run("keys=$(echo --yes --key=keys/registrar/registrar-{1,2}.key)
        tally roster add mill --name Mill --county Alder --print-cards mill.pdf --reason split $keys
        tally key replace --unit mill --out mill.key --plain --reason lost $keys
        tally election amend --add-candidate 'Bo Best' --reason late --yes --key=keys/authority/A{1,2}.key");
    run(report);
    let counts = |command: &str| {
        run(&format!(
            "tally {command} | grep -o '1 of [0-9]* precincts'"
        ))
    };
    assert_eq!(counts("watch --changes 1"), counts("results"));
    let welcome = first.welcome.clone();
    drop(first);

    let second = laptop.rehearse("--reset");
    for link in ["chair", "secretary", "headquarters"] {
        assert_eq!(second.welcome[link], welcome[link]);
    }
    assert_eq!(second.welcome["later_cards"], serde_json::json!(["mill"]));
    assert!(!second.get("/v1/units/mill").await.contains("submission"));
    assert!(second.get("/v1/units/mill/sheet").await.contains("Bo Best"));
    assert!(run(report).contains("Received"));
    run("tally receipt verify outbox/*.receipt; tally log verify");
    let sheets = run("pdftotext print/sheets.pdf -");
    assert!(
        sheets.contains("ID: mill\n") && sheets.contains("Bo Best"),
        "{sheets}"
    );

    let live = run("tally election setup . --election poll --time-zone UTC --opens '2099-01-31 7pm' \\
        --pages report.example --machines 127.0.9.1,127.0.9.2,127.0.9.3 --holder Ana --holder Ben --holder Cleo > /dev/null 2>&1
        cat live/roster.txt live/rules.txt");
    assert!(
        live.contains("unit mill ") && live.contains("Bo Best") && live.contains("\nembargo\n"),
        "{live}"
    );
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn rehearse_with_drill_publishes_continues_after_a_stop_and_scores() {
    let laptop = Laptop::new();
    let wait_for = |test: &str| {
        laptop.run(
            0,
            &format!("timeout 120 sh -c 'until {test}; do sleep 0.2; done'"),
        )
    };
    let rehearsal = laptop.rehearse("--drill --minutes 1");
    wait_for("grep -qs report rehearsal/drill/journal.jsonl");
    let second =
        ". rehearsal/tally.env; tally drill plan --chairs rehearsal/chairs; tally drill run";
    assert!(laptop.run(2, second).contains("another drill is playing"));
    drop(rehearsal);
    let rehearsal = laptop.rehearse("rehearsal --drill");
    wait_for("test -e rehearsal/drill/score.pdf");
    let score = laptop.run(
        1,
        ". rehearsal/tally.env; tally drill score rehearsal/drill",
    );
    for sentence in [
        "The system: PASSED",
        "sums of 7 published reports",
        "4 right, 3 wrong, 4 missing",
    ] {
        assert!(score.contains(sentence), "{score}");
    }
    drop(rehearsal);
    drop(laptop.rehearse("rehearsal --reset"));
    laptop.run(1, "test -e rehearsal/drill");
}

#[test]
#[ignore = "runs with ./ops/test --only ops"]
fn rehearse_with_drill_leaves_the_end_of_an_embargo_to_the_publishers() {
    let laptop = Laptop::new();
    drop(laptop.rehearse("--embargo --drill --minutes 1"));
    let _rehearsal = laptop.rehearse("--embargo --drill");
    laptop.run(
        0,
        "timeout 120 sh -c 'until test -e rehearsal/drill/score.pdf; do sleep 0.2; done'",
    );
    let tally = |code, words: &str| {
        laptop.run(code, &format!("cd rehearsal; . ./tally.env; tally {words}"))
    };
    assert!(tally(4, "drill score").contains("--read-key"));
    assert!(
        tally(1, "drill score --read-key keys/reader/reader-1.key")
            .contains("Not checked: the totals")
    );
    tally(0, "compare counts.csv --template");
    assert!(tally(4, "compare counts.csv").contains("embargo"));
    assert!(
        tally(0, "log archive log --read-key keys/reader/reader-1.key")
            .contains("keep it off web servers")
    );
    tally(
        0,
        "publish --all --reason end --yes --key keys/publisher/publisher-1.key --key keys/publisher/publisher-2.key",
    );
    assert!(tally(1, "drill score").contains("sums of 7 published reports"));
}

#[test]
fn commands_under_an_embargo_compare_second_entries_and_warn_of_an_early_release() {
    let laptop = Laptop::new();
    let _rehearsal = laptop.rehearse("--embargo --first-results 'Jan 31 2099 9 PM'");
    let check = |code, script: &str, expected: &str| {
        let output = laptop.run(code, &format!("cd rehearsal; . ./tally.env; {script}"));
        assert!(output.contains(expected), "{script}\n{output}");
        output
    };
    let send = |command, votes, key| {
        format!(
            "tally sheet alder-library | sed '/^ballots\\|ruiz/s/= 0/= {votes}/' > sheet.toml
             tally {command} sheet.toml --yes --key chairs/alder-library.{key} --outbox {command}-{votes}"
        )
    };
    let advice = "add --read-key keys/reader/reader-1.key";
    check(4, "tally drill plan --chairs chairs", advice);
    check(0, &send("attest", 7, "s.key"), "no report yet");
    check(0, &send("submit", 9, "key"), "Share it only");
    check(0, &send("attest", 8, "s.key"), "9 -> 8");
    check(
        0,
        &send("attest", 9, "s.key"),
        "agree with the current report. The precinct is under review",
    );

    let tally = "TALLY_READ_KEY=keys/reader/reader-1.key tally";
    check(
        6,
        &format!("{tally} receipt current attest-9/*.receipt"),
        "NOT A REPORT",
    );
    check(
        0,
        &format!("{tally} export --format csv"),
        "No votes are published",
    );
    for guide in ["chairs", "volunteers"] {
        check(
            0,
            &format!("pdftotext print/guide-{guide}.pdf -"),
            "Jan 31, 9:00 PM",
        );
    }

    let publish = "tally publish --all --reason end --yes --key keys/publisher/publisher-1.key --key keys/publisher/publisher-2.key";
    check(2, publish, "add --early");
    let early_command = format!("{publish} --early");
    let output = check(
        0,
        &early_command,
        "EARLY: the release is planned for Saturday",
    );
    assert!(
        output.contains("11 of 12 precincts have not reported"),
        "{output}"
    );
    assert!(!check(0, publish, "The state now").contains("EARLY"));
}

#[tokio::test]
async fn moved_precinct_counts_in_its_new_district_and_its_county_stays_whole_on_the_map() {
    let laptop = Laptop::new();
    laptop.run(
        0,
        "printf '%s\\n' County,Precinct,Voters,CG Washoe,Hill,90,1 'Washoe,Old Mill,90,1' Nye,Dale,90,2 > list.csv
         printf '%s\\n' 'contest,candidate,delegates,winner takes all,needs' Levy,Yes/No,,,majority \\
             'President,Ash,3 in each district,most votes in each district,' President,Elm,,, > contests.csv",
    );
    let rehearsal = laptop.rehearse(
        "list.csv --contests contests.csv --title 'Spring vote' --no-blank-ballots --yes",
    );
    let run =
        |code, script: &str| laptop.run(code, &format!("cd rehearsal; . ./tally.env\n{script}"));
    let amend = "tally election amend --reason slip --yes --key=keys/authority/A{1,2}.key";
    let output = run(
        0,
        &format!("{amend} --contest levy --add-candidate Maybe --dry-run"),
    );
    assert!(
        output.contains("WARNING: `Levy` is a question that “Yes” carries now"),
        "{output}"
    );
    let output = run(0, &format!("{amend} --move-precinct 'old mill=02'"));
    assert!(
        output.contains("the district of precinct washoe-old-mill: `1` becomes `2`"),
        "{output}"
    );

    let replace = "tally key replace --print-card card.pdf --reason lost --yes --key=keys/registrar/registrar-{1,2}.key";
    assert!(run(4, &format!("{replace} --unit mill")).contains("did you mean `washoe-old-mill`"));
    let card = run(
        0,
        &format!(
            "test ! -e card.pdf; {replace} --unit 'Hill, Washoe' --slot b; pdftotext card.pdf -"
        ),
    );
    assert!(
        card.contains("precinct / precinto: Hill, Washoe\nelection / elección: Spring vote\n"),
        "{card}"
    );

    run(
        0,
        "for report in washoe-hill:ash washoe-old-mill:elm; do
             tally sheet ${report%:*} | sed \"/^ballots\\|${report#*:}/s/= 0/= 9/\" | tally submit - --yes --key chairs/${report%:*}.key
         done
         tally publish --all --reason open --yes --key=keys/publisher/publisher-{1,2}.key
         tally export --format json --contest president --out results.json; tally log archive copy",
    );
    let counties: Value =
        serde_json::from_str(&rehearsal.get("/v1/page/counties?contest=president").await).unwrap();
    assert_eq!(counties["districts"][1]["lines"][0]["name"], "Elm");
    assert_eq!(counties["districts"][1]["lines"][0]["delegates"], 3);
    let whole_state = counties["counties"].as_array().unwrap().last().unwrap();
    assert_eq!(
        (&whole_state["name"], &whole_state["outline"]),
        (&"Washoe".into(), &"32031".into())
    );
    assert_eq!(whole_state["values"], serde_json::json!([[9], [9], [0]]));

    check_recount(&laptop, &run(0, "echo -n $TALLY_FINGERPRINT"));
    check_ruling(&laptop, &rehearsal).await;
}

/// Dale's report ties district 2. The key holders record the party's ruling while an embargo is in force again.
async fn check_ruling(laptop: &Laptop, rehearsal: &Rehearsal) {
    let check = |code, script: &str, expected: &str| {
        let script = format!("cd rehearsal; . ./tally.env; unset TALLY_READ_KEY\n{script}");
        let output = laptop.run(code, &script);
        assert!(output.contains(expected), "{script}\n{output}");
    };
    let publishers = "--reason over --yes --key=keys/publisher/publisher-{1,2}.key";
    let reader = "--read-key keys/reader/reader-1.key";
    let amend = "tally election amend --reason coin --yes --key keys/authority/A1.key";
    let rule = |options: &str| format!("{amend} {reader} {options}");
    let sign = |file: &str| format!("tally sign {file} --yes --key keys/authority/A2.key {reader}");

    check(2, &rule("--ruling Ash --dry-run"), "no such tie");
    let report = "tally sheet nye-dale | sed '/^ballots\\|ash/s/= 0/= 9/' | tally submit - --yes --key chairs/nye-dale.key";
    check(0, report, "Received");
    check(4, &rule("--ruling Ash=3 --dry-run"), "needs a closed night");
    let close = format!("tally close {publishers}; tally hold --all {publishers}");
    check(0, &close, "in force");
    check(
        4,
        &format!("{amend} --ruling Ash=3 --dry-run"),
        "--read-key",
    );
    let question = "3 delegates (President, District 2), for which Ash and Elm are tied";
    check(2, &rule("--ruling Ash --dry-run"), question);
    check(2, &rule("--ruling write-ins=3 --dry-run"), "who are tied");
    check(
        0,
        &rule("--ruling Ash=3 --sign-only late.note"),
        "cannot be replaced",
    );
    let options = "--ruling Ash --ruling elm=2 --part 'district 2' --sign-only ruling.note";
    check(0, &rule(options), "gave 1 to Ash and 2 to Elm");
    let afterwards = format!("{} 2>&1 | sed -n '/The state now/,$p'", sign("ruling.note"));
    check(0, &afterwards, "ruling gives 2 delegates to Elm");
    check(4, &sign("late.note"), "no longer open");

    let path = "/v1/page/corrections?contest=president";
    check(0, &format!("tally publish --all {publishers}"), "Recorded");
    let corrections: Value = serde_json::from_str(&rehearsal.get(path).await).unwrap();
    let newest = &corrections["edits"][0];
    assert_eq!(
        (&newest["kind"], &newest["reason"]),
        (&"ruling".into(), &"coin".into())
    );
}

/// The second verifier must agree with `results.json`.
fn check_recount(laptop: &Laptop, fingerprint: &str) {
    let recount = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../client/verifier/bin/recount.mjs"
    );
    let mut node = Command::new("node");
    node.args([
        recount,
        "copy",
        "results.json",
        "--fingerprint",
        fingerprint,
    ]);
    let output = node
        .current_dir(laptop.folder.path().join("rehearsal"))
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
}

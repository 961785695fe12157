//! Follows `docs/drill.md` with 1,765 precincts, and switches the leader off. Then the election replaces the drill.

use std::time::Duration;

use serde_json::Value;
use testkit::{Night, NightSize};
use tests::figures::TestMeasurements;

use crate::guide::{OPERATIONS_PAGE, run_blocks, run_in_shell};
use crate::machine::{Machine, wait_until};
use crate::party::{Party, SETUP_ANSWERS, without_prompts};

const PAGE: &str = include_str!("../../docs/drill.md");

/// Writes the files of a rehearsal with a full roster.
fn write_rehearsal(party: &Party) {
    let laptop = &party.laptop;
    let night = Night::generate(1, &NightSize::iowa_2020()).with_invented_names();
    let roster =
        import::election::with_canary(&night.roster, import::election::NightTemplate::Iowa2020)
            .unwrap();
    // These machines leave out the packages that `tally` recommends.
    laptop.run("apt-get install --yes -qq poppler-utils; mkdir rehearsal");
    laptop.write("rehearsal/roster.txt", &roster.to_string());
    laptop.write("rehearsal/rules.txt", &night.rules.to_string());
    laptop.write(
        "players.csv",
        "Name,Phone\nAna,515 555 0101\nBen,515 555 0102\n",
    );
}

/// Waits for the line of `tally drill run` that has these words.
fn wait_for_line(laptop: &Machine, words: &str) -> String {
    let output = || laptop.run("sleep 1; cat output");
    assert!(
        wait_until(Duration::from_mins(3), || output().contains(words)),
        "{}",
        output()
    );
    output()
        .lines()
        .find(|line| line.contains(words))
        .unwrap()
        .to_owned()
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn drill_of_a_whole_night_passes_the_system_with_the_leader_switched_off() {
    let mut party = Party::rent_from_providers();
    write_rehearsal(&party);
    let laptop = &party.laptop;
    let page = without_prompts(PAGE)
        .replace("players.csv", "~/players.csv")
        .replace("--minutes 60", "--minutes 4")
        .replace(
            "drill run plan",
            "drill run plan > ~/output 2>&1 < /dev/null &",
        );
    run_blocks(laptop, "desk", &page, |section| {
        section.starts_with(['1', '2', '3'])
    });
    run_in_shell(
        laptop,
        &wait_for_line(laptop, "headquarters chairs").replace("REGISTRAR", "holders/ana/registrar"),
    );

    let prompt_line = wait_for_line(laptop, "Switch off the leading node");
    let leader = *party
        .machines
        .keys()
        .find(|name| prompt_line.contains(*name))
        .unwrap();
    party.machines.remove(leader).unwrap().cut_power();
    wait_for_line(laptop, "Switch it on again");
    wait_for_line(laptop, "The chairs have finished");
    println!(
        "{}",
        run_in_shell(
            laptop,
            "cat ~/output; tally drill score plan | tail --lines 30"
        )
    );

    let score: Value = serde_json::from_str(&run_in_shell(
        laptop,
        "tally drill score plan --json || test $? = 1",
    ))
    .unwrap();
    let number = |path: &str| score.pointer(path).unwrap().as_u64().unwrap();
    assert_eq!(
        [&score["system"], &score["headquarters"]],
        ["passed", "failed"]
    );
    assert_eq!(score["outages"][0]["was_leader"], true);
    assert_eq!(number("/units"), 1765);
    assert!(number("/outages/0/receipts") > 1000 && number("/totals/reports") > 1500);
    assert_eq!(
        (number("/kinds/0/flagged"), number("/kinds/0/repaired")),
        (number("/kinds/0/planted"), 0)
    );
    TestMeasurements::of("a drill of 1,765 precincts in four minutes")
        .count("receipts", number("/receipts/verified").try_into().unwrap())
        .time("p99", Duration::from_millis(number("/receipt_p99_ms")))
        .time(
            "longest",
            Duration::from_millis(number("/receipt_longest_ms")),
        )
        .print();
    party.machines.insert(leader, party.host.boot(leader));
    the_election_replaces_the_drill(&party);
}

fn the_election_replaces_the_drill(party: &Party) {
    run_in_shell(&party.laptop, "cd ~");
    let output = party.install();
    assert!(
        output.contains("A drill runs on n1, n2, n3") && output.contains("NOT READY: 6 of 8"),
        "{output}"
    );
    assert!(party.send_test_report() < 100);
    for machine in party.machines.values() {
        machine.run("test ! -e /etc/letsencrypt/archive/tally/cert2.pem; ! grep --recursive poll-drill /etc/tally");
    }

    // Nothing in the drill's folder, and no further drill, changes the election.
    let state = || {
        let script = "find /etc/tally -type f -exec sha256sum {} +; pgrep tally";
        party.run_on_all(script)
    };
    let before = state();
    run_in_shell(&party.laptop, "cd ~/drill; . ./tally.env");
    let (_, output) = party.try_setup(".");
    assert!(
        output.contains("n1: it serves another election"),
        "{output}"
    );
    run_blocks(
        &party.laptop,
        "desk",
        &OPERATIONS_PAGE.replace("\ndone", " || true\ndone").replace(
            "\ntally backup save --out b",
            "\n! tally backup save --out b",
        ),
        |section| section == "Remove everything",
    );
    run_in_shell(&party.laptop, "cd ~");
    let (code, output) = party.try_setup(&format!("precincts.csv --night vote --candidate Ash --candidate Elm {SETUP_ANSWERS} --ssh-user admin --drill --out second"));
    assert!(
        code == Some(5) && output.contains("it serves another election"),
        "{output}"
    );
    assert_eq!(state(), before);
}

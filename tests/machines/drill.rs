//! Follows `docs/drill.md` on the machines of `docs/by-hand.md`, with 1,765 precincts, and switches the leader off.

use std::time::Duration;

use serde_json::Value;
use testkit::{Night, Scale};
use tests::figures::Figures;

use crate::guide::{BY_HAND, follow, install_by_hand, run};
use crate::machine::{Machine, wait_until};
use crate::party::Party;

const PAGE: &str = include_str!("../../docs/drill.md");

/// Installs a rehearsal with a full roster, which replaces the guide's three precincts.
fn install(party: &Party) {
    let desk = &party.desk;
    let night = Night::generate(1, &Scale::iowa_2020()).with_invented_names();
    let roster = lists::import::with_canary(&night.roster, lists::import::Night::Iowa2020).unwrap();
    // These machines leave out the packages that `tally` recommends.
    desk.run("apt-get install --yes -qq poppler-utils; mkdir ours");
    desk.write("ours/roster.txt", &roster.to_string());
    desk.write("ours/rules.txt", &night.rules.to_string());
    desk.write("ours/staff.csv", &lists::import::staff(12));
    desk.write(
        "players.csv",
        "Name,Phone\nAna,515 555 0101\nBen,515 555 0102\n",
    );
    let page = BY_HAND.replace("cat > election.toml", "cp ours/* .\ncat > election.toml");
    install_by_hand(party, &page);
}

/// Waits for the line of `tally drill run` that has these words.
fn line_with(desk: &Machine, words: &str) -> String {
    let output = || desk.run("sleep 1; cat output");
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
    let mut party = Party::rent();
    install(&party);
    let desk = &party.desk;
    let page = PAGE
        .replace(" --key=", " --yes --key=")
        .replace("--minutes 60", "--minutes 4")
        .replace(
            "drill run drill",
            "drill run drill > output 2>&1 < /dev/null &",
        );
    follow(desk, "desk", &page, |section| {
        section.starts_with(['1', '2', '3'])
    });
    run(
        desk,
        &line_with(desk, "headquarters chairs").replace("REGISTRAR", "registrar-1"),
    );

    let cue = line_with(desk, "Switch off the leading node");
    let leader = *party
        .machines
        .keys()
        .find(|name| cue.contains(*name))
        .unwrap();
    party.machines.remove(leader).unwrap().cut_power();
    line_with(desk, "Switch it on again");
    line_with(desk, "The chairs have finished");
    println!(
        "{}",
        run(
            desk,
            "cat output; tally drill score drill | tail --lines 30"
        )
    );

    let score: Value =
        serde_json::from_str(&run(desk, "tally drill score drill --json || test $? = 1")).unwrap();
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
    Figures::of("a drill of 1,765 precincts in four minutes")
        .count("receipts", number("/receipts/verified").try_into().unwrap())
        .time("p99", Duration::from_millis(number("/receipt_p99_ms")))
        .time(
            "longest",
            Duration::from_millis(number("/receipt_longest_ms")),
        )
        .print();
}

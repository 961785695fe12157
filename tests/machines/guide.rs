//! Runs the blocks of the manual in shells, one after the other, and installs bare machines by hand with them.

use std::time::{Duration, Instant};

use tests::figures::TestMeasurements;
use tests::manual;

use crate::machine::{Machine, wait_until};
use crate::party::Party;

pub(crate) const BY_HAND_PAGE: &str = include_str!("../../docs/by-hand.md");
pub(crate) const OPERATIONS_PAGE: &str = include_str!("../../docs/operations.md");

/// The longest time until the health page shows a change.
const ALERT_WITHIN: Duration = Duration::from_mins(2);

/// Variables, functions and the current folder are kept between blocks, as in a shell that stays open.
pub(crate) const RESTORE_SHELL: &str =
    "set +o pipefail -a; if [ -e ~/.shell ]; then . ~/.shell; fi\n";
const SAVE_SHELL: &str =
    "\n{ export -p; declare -f; umask -p; printf 'cd %q\\n' \"$PWD\"; } > ~/.shell\n";

/// Creates a package with a later version on the desk, like the next release.
pub(crate) const MAKE_NEXT_RELEASE: &str = "dpkg-deb --raw-extract tally_*.deb next
sed --in-place 's/^\\(Version: .*+\\)./\\19/' next/DEBIAN/control
dpkg-deb -Zgzip -z1 --build next .
";

/// Runs commands in the persistent shell of a machine.
pub(crate) fn run_in_shell(machine: &Machine, script: &str) -> String {
    machine.run(&format!("{RESTORE_SHELL}{script}{SAVE_SHELL}"))
}

/// Runs the blocks of a page for this machine below the headings that `is_wanted` accepts. Returns their number.
pub(crate) fn run_blocks(
    machine: &Machine,
    machine_label: &str,
    page: &str,
    is_wanted: fn(&str) -> bool,
) -> usize {
    let blocks = manual::blocks(page).into_iter();
    let blocks = blocks.filter(|block| block.fence_label == format!("sh {machine_label}"));
    let wanted: Vec<_> = blocks.filter(|block| is_wanted(block.section)).collect();
    assert!(
        !wanted.is_empty(),
        "the page has no such blocks for `{machine_label}`"
    );
    for block in &wanted {
        let started = Instant::now();
        run_in_shell(
            machine,
            &block
                .text
                .replace(".example.org", ".example")
                .replace("domain=example.org", "domain=example"),
        );
        println!("{}: {} s", block.section, started.elapsed().as_secs());
    }
    wanted.len()
}

/// Reports for a precinct of the guide's election as its chair, and waits for the receipt. Each group is given as its
/// people and its delegates.
fn report(laptop: &Machine, unit: &str, birch: [u8; 2], cedar: [u8; 2]) {
    let group = |[people, delegates]: [u8; 2]| {
        format!("{{ first = {people}, final = {people}, delegates = {delegates} }}")
    };
    let attendees = birch[0] + cedar[0];
    let [birch, cedar, uncommitted] = [birch, cedar, [0, 0]].map(group);
    run_in_shell(
        laptop,
        &format!(
            "tally submit - --key sealed/chairs/{unit}.key --yes --outbox outbox --wait 60 <<END
unit = \"{unit}\"
attendees = {attendees}
[groups]
birch = {birch}
cedar = {cedar}
uncommitted = {uncommitted}
END
"
        ),
    );
}

fn health_page_shows(monitor: &Machine, parts: &[&str]) {
    let page = || monitor.run("curl --silent http://127.0.0.1:7310/");
    let is_shown = || parts.iter().all(|part| page().contains(part));
    assert!(wait_until(ALERT_WITHIN, is_shown), "{}", page());
}

/// Follows the numbered steps of `by-hand.md`. A small election stands in for the key holders' work. It opens
/// so soon that reports are no trials.
fn install_by_hand(party: &Party) -> usize {
    let election = format!("```sh desk\n{}```\n\n## 5.", include_str!("election.sh"));
    run_blocks(
        &party.laptop,
        "desk",
        &BY_HAND_PAGE
            .replace("## 5.", &election)
            .replace("7 days 19:00", "11 hours"),
        |section| section.starts_with(|first: char| first.is_ascii_digit()),
    )
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn bare_machines_become_a_cluster_by_hand_and_bare_again() {
    let mut party = Party::rent();
    let started = Instant::now();
    let blocks = install_by_hand(&party);
    TestMeasurements::of("from bare machines to a cluster, by hand")
        .time("installed", started.elapsed())
        .count("blocks_pasted", blocks)
        .print();

    for watcher in ["n2", "n3"] {
        health_page_shows(
            &party.machines[watcher],
            &[">Chairs get receipts<", "receipt "],
        );
    }
    report(&party.laptop, "P-0001", [33, 4], [27, 3]);
    party.machines.remove("n2").unwrap().cut_power();
    report(&party.laptop, "P-0002", [30, 3], [20, 2]);
    party
        .internet
        .wait_for_alert(&["n2.example does not respond"]);
    health_page_shows(
        &party.machines["n3"],
        &["n2 does not respond", "no machine serves the page"],
    );
    party.machines.insert("n2", party.host.boot("n2"));

    remove_everything(&party);
}

pub(crate) fn remove_everything(party: &Party) {
    run_blocks(&party.laptop, "desk", OPERATIONS_PAGE, |section| {
        section == "Remove everything"
    });
    for machine in party.machines.values() {
        let leftovers = machine.try_run(
            "pgrep 'tally|nginx' || true; nft list tables | grep tally; ls -d /etc/tally* /var/lib/tally*",
        );
        assert_eq!(String::from_utf8_lossy(&leftovers.stdout), "");
    }
}

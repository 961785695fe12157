//! Follows the manual on bare machines: the blocks of four pages are run in shells, one after the other.

use std::time::{Duration, Instant};

use tests::figures::Figures;
use tests::manual;

use crate::machine::{Host, Machine, wait_until};
use crate::package;

pub(crate) const INSTALL: &str = include_str!("../../docs/install.md");
const MONITORING: &str = include_str!("../../docs/monitoring.md");
const OPERATIONS: &str = include_str!("../../docs/operations.md");
const RECOVERY: &str = include_str!("../../docs/recovery.md");
const NODES: [&str; 3] = ["n1", "n2", "n3"];

/// The longest time until the alert about a dead node. The manual promises 30 seconds.
const ALERT: Duration = Duration::from_mins(2);

/// Variables, functions and the current folder are kept between blocks, as in a shell that stays open.
const RESUME: &str = "set +o pipefail -a; if [ -e ~/.shell ]; then . ~/.shell; fi\n";
const SUSPEND: &str =
    "\n{ export -p; declare -f; umask -p; printf 'cd %q\\n' \"$PWD\"; } > ~/.shell\n";

/// Creates a package with a later version on the desk, like the next release.
const NEXT_RELEASE: &str = "dpkg-deb --raw-extract tally_*.deb next
sed --in-place 's/^\\(Version: .*+\\)./\\19/' next/DEBIAN/control
dpkg-deb -Zgzip -z1 --build next .
";
/// Creates a new backup and copies it to the desk.
const FETCH_BACKUP: &str =
    "ssh root@n3.$domain 'rm /var/lib/tally-backups/*; systemctl restart tally-backup
  until ls /var/lib/tally-backups/*.tar; do sleep 0.2; done'
scp root@n3.$domain:/var/lib/tally-backups/*.tar night.tar
";

/// Runs commands in the persistent shell of a machine.
pub(crate) fn run(machine: &Machine, script: &str) -> String {
    machine.run(&format!("{RESUME}{script}{SUSPEND}"))
}

/// Runs the blocks of a page for this machine below the headings that `is_wanted` accepts. Returns their number.
pub(crate) fn follow(
    machine: &Machine,
    place: &str,
    page: &str,
    is_wanted: fn(&str) -> bool,
) -> usize {
    let blocks = manual::blocks(page).into_iter();
    let blocks = blocks.filter(|block| block.info == format!("sh {place}"));
    let wanted: Vec<_> = blocks.filter(|block| is_wanted(block.section)).collect();
    assert!(
        !wanted.is_empty(),
        "the page has no such blocks for `{place}`"
    );
    for block in &wanted {
        let started = Instant::now();
        run(
            machine,
            &block.text.replace("domain=example.org", "domain=example"),
        );
        println!("{}: {} s", block.section, started.elapsed().as_secs());
    }
    wanted.len()
}

/// Reports for a precinct of the guide's election as its chair, and waits for the receipt. Each group is given as its
/// people and its delegates.
fn report(desk: &Machine, unit: &str, birch: [u8; 2], cedar: [u8; 2]) {
    let group = |[people, delegates]: [u8; 2]| {
        format!("{{ first = {people}, final = {people}, delegates = {delegates} }}")
    };
    let attendees = birch[0] + cedar[0];
    let [birch, cedar, uncommitted] = [birch, cedar, [0, 0]].map(group);
    run(
        desk,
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

/// Number of values that a reader must fill in: the variables in the first block of each page.
fn values() -> usize {
    let first = [INSTALL, MONITORING].map(|page| {
        let first = manual::blocks(page)
            .into_iter()
            .find(|block| block.info.starts_with("sh "));
        first.map_or(0, |block| block.text.lines().count())
    });
    first.iter().sum()
}

const HEALTHY: [&str; 3] = [
    ">Chairs get receipts<",
    "2 of 2 machines answer",
    "receipt ",
];

fn health_page_shows(monitor: &Machine, parts: &[&str]) {
    let page = || monitor.run("curl --silent http://127.0.0.1:7310/");
    let is_shown = || parts.iter().all(|part| page().contains(part));
    assert!(wait_until(ALERT, is_shown), "{}", page());
}

fn operators_learn_of_n2(monitor: &Machine) {
    let is_told = || {
        let alerts = monitor.run("amtool --alertmanager.url=http://127.0.0.1:9093 alert query");
        alerts.contains("n2.example does not answer")
    };
    assert!(wait_until(ALERT, is_told));
    health_page_shows(
        monitor,
        &["n2 has not answered", "answers on 1 of 2 machines"],
    );
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn bare_machines_become_a_cluster_that_outlives_its_disks() {
    let host = Host::open();
    let desk = host.boot("desk");
    let package = package::package();
    let name = package.file_name().unwrap().to_str().unwrap();
    desk.copy(&package, name);
    let [n1, n2, n3] = NODES.map(|name| host.boot(name));
    for machine in [&n1, &n2, &n3] {
        package::add_pages(machine);
    }

    let started = Instant::now();
    let installed = follow(&desk, "desk", INSTALL, |section| {
        section.starts_with(|first: char| first.is_ascii_digit())
    });
    let watched = follow(&n3, "monitor", MONITORING, |_| true);
    Figures::of("from bare machines to a cluster, by the guide")
        .time("installed", started.elapsed())
        .count("blocks_pasted", installed + watched)
        .count("values_filled_in", values())
        .print();

    health_page_shows(&n3, &HEALTHY);
    report(&desk, "P-0001", [33, 4], [27, 3]);
    n2.cut_power();
    report(&desk, "P-0002", [30, 3], [20, 2]);
    operators_learn_of_n2(&n3);
    let n2 = host.boot("n2");
    let is_healthy = || {
        let status = desk.try_run(&format!("{RESUME}tally status"));
        status.status.success()
    };
    assert!(wait_until(Duration::from_mins(1), is_healthy));

    run(&desk, NEXT_RELEASE);
    follow(&desk, "desk", OPERATIONS, |section| {
        section == "Restart or upgrade every node"
    });
    for machine in [&n1, &n2, &n3] {
        let version = machine.run("dpkg-query --show --showformat '${Version}' tally");
        assert!(version.contains("+9"), "{version}");
    }
    run(&desk, FETCH_BACKUP);
    follow(&desk, "desk", OPERATIONS, |section| {
        section == "Remove everything"
    });
    for machine in [n1, n2, n3] {
        let left = machine.try_run("pgrep tally; ls -d /etc/tally* /var/lib/tally*");
        assert!(
            left.stdout.is_empty(),
            "{}",
            String::from_utf8_lossy(&left.stdout)
        );
        host.destroy(machine);
    }

    let _bare = NODES.map(|name| host.boot(name));
    follow(&desk, "desk", RECOVERY, |_| true);
    let results = run(&desk, "tally results --unreleased --units");
    for unit in ["P-0001", "P-0002"] {
        assert!(results.contains(unit), "{results}");
    }
}

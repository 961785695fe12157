//! Follows `docs/election.md` on bare machines: from a list of precincts, through a rehearsal, to the statement.

use std::time::Instant;

use tests::figures::Figures;
use tests::manual;

use crate::guide::{INSTALL, follow, run};
use crate::machine::{Host, Machine};
use crate::package;

const PAGE: &str = include_str!("../../docs/election.md");

const NO_PAGES: &str = "has no pages";

/// Stands in for the people who type passphrases.
const PASSPHRASES: &str = "(umask 077; mkdir typed; cd typed
echo 'correct horse battery' | tee ana ben cleo machines tally-passphrase)
export CREDENTIALS_DIRECTORY=~/typed";

/// Stands in for the answers at the terminal.
const ANSWERS: &str = "--election poll --time-zone America/Chicago --opens \"$(date --iso-8601=seconds)\" \
    --pages report.example --second-pages report2.example \
    --machines n1.example,n2.example,n3.example --spare n4.example \
    --holder Ana --holder Ben --holder Cleo";

/// A user without privileges rehearses, and a neighbour opens the chairs' page.
fn rehearse(desk: &Machine, neighbour: &Machine) {
    desk.write(
        "/tmp/precincts.csv",
        "County,Precinct\nAlder,Library\nBirchwood,Library\n",
    );
    package::add_pages(desk);
    let welcome = desk.run(
        "ip route add default via 10.32.0.1
        systemd-run --unit rehearsal --uid nobody --working-directory /tmp --property StandardOutput=file:$PWD/said \\
          tally rehearse precincts.csv --night vote --candidate 'Ana Ruiz' --candidate 'Jo Park' --yes --lan
        timeout 90 sh -c 'until grep -qs Ctrl-C said; do systemctl is-active -q rehearsal || exit; sleep 0.2; done'
        cat said",
    );
    assert!(
        welcome.contains("http://10.32.0.15:7103/report#"),
        "{welcome}"
    );
    assert!(welcome.contains("security keys do not work"), "{welcome}");
    let sheet =
        neighbour.run("curl --fail --silent http://10.32.0.15:7103/v1/units/alder-library/sheet");
    assert!(sheet.contains("Jo Park"), "{sheet}");
    let page = neighbour.run("curl --fail --silent http://10.32.0.15:7103/report");
    assert!(page.contains("/assets/"), "{page}");
    assert!(!welcome.contains(NO_PAGES), "{welcome}");
    desk.run("systemctl stop rehearsal; mv /tmp/rehearsal .");
}

/// The page with options in place of what people type at prompts.
fn without_prompts(text: &str) -> String {
    text.replace("setup rehearsal", &format!("setup rehearsal {ANSWERS}"))
        .replace(
            "election setup ",
            "election setup --yes --passphrases ~/typed ",
        )
        .replace(" --key=", " --yes --key=")
}

/// The commands of the page's numbered steps, after the rehearsal.
fn commands() -> Vec<String> {
    let blocks = manual::blocks(PAGE).into_iter();
    let blocks = blocks
        .filter(|block| block.info == "sh desk" && block.section.starts_with(['2', '3', '4']));
    let text: String = blocks.map(|block| block.text).collect();
    text.lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn setup_leads_from_a_rehearsal_to_a_cluster_in_twelve_commands() {
    let host = Host::open();
    let [desk, n1, n2, n3, n4] = ["desk", "n1", "n2", "n3", "n4"].map(|name| host.boot(name));
    package::install(&desk);
    desk.run("mv tally.deb tally_1.deb");
    for machine in [&desk, &n1, &n2, &n3, &n4] {
        run(machine, PASSPHRASES);
    }
    rehearse(&desk, &n1);

    let (started, commands, mut said) = (Instant::now(), commands(), String::new());
    for command in &commands {
        assert!(
            said.is_empty() || said.contains(command),
            "`{command}` was not announced:\n{said}"
        );
        said += &run(&desk, &without_prompts(command));
    }
    assert!(
        said.contains("The cluster of 3 machines is healthy"),
        "{said}"
    );
    assert!(commands.len() <= 12);
    Figures::of("from a rehearsal to a live cluster with cards")
        .time("set_up", started.elapsed())
        .count("commands", commands.len())
        .print();

    for command in commands.iter().filter(|command| command.contains("n1")) {
        said = run(&desk, &without_prompts(&command.replace("n1", "n4")));
    }
    let again = run(&n4, &without_prompts("tally election setup n4 2>&1"));
    assert!(again.contains(NO_PAGES), "{again}");
    let page = without_prompts(PAGE);
    follow(&desk, "desk", &page, |section| section == "Mishaps");
    follow(&desk, "desk", INSTALL, |section| {
        ["1. ", "7. "].iter().any(|step| section.starts_with(step))
    });
    host.destroy(n2);
    let replace = said
        .lines()
        .find(|line| line.contains("cluster replace"))
        .unwrap();
    let keys = "--key=holders/{ana,cleo}/admin.key";
    run(
        &desk,
        &replace
            .replace("LOST-ID", "n2")
            .replace("--key ADMIN.key --key ADMIN.key", keys),
    );
    run(
        &desk,
        "export TALLY_NODES=${TALLY_NODES/n2/n4}; tally canary --key canary.key --reports 1",
    );
    follow(&desk, "desk", &page, |section| {
        section.starts_with(['6', '7', '8', '9'])
    });
    run(&desk, "test -s statement.pdf");
    let results = run(&desk, "tally results");
    assert!(results.contains("0 of 3 precincts reported"), "{results}");
    assert!(run(&desk, "cat results.csv").contains("Jo Parke"));
}

//! Follows `docs/election.md` on bare machines: from a list of precincts, through a rehearsal, to the statement.

use serde_json::Value;

use crate::guide::{BY_HAND_PAGE, MAKE_NEXT_RELEASE, run_blocks, run_in_shell};
use crate::machine::Machine;
use crate::party::{LIST_ARGUMENTS, PASSPHRASES, PRECINCTS, Party, SETUP_ANSWERS, without_prompts};
use crate::released_node;

const PAGE: &str = include_str!("../../docs/election.md");

const NO_PAGES: &str = "has no pages";

/// Puts the file `tally-node` into the desk's package, with an earlier version. Today's package is kept.
pub(crate) const MAKE_EARLIER_PACKAGE: &str = "mv tally_1.deb today.deb
dpkg-deb --raw-extract today.deb earlier
install tally-node earlier/usr/bin
sed --in-place 's/^Version: .*/Version: 1.0/' earlier/DEBIAN/control
dpkg-deb -Zgzip -z1 --build earlier tally_1.deb";

/// A user without privileges rehearses, and a neighbour opens the chairs' page.
fn rehearse(laptop: &Machine, neighbour: &Machine) {
    laptop.write("/tmp/precincts.csv", PRECINCTS);
    let output = laptop.run(
        "ip route add default via 10.32.0.1
        systemd-run --unit rehearsal --uid nobody --working-directory /tmp --property StandardOutput=file:$PWD/output \\
          tally rehearse precincts.csv --night vote --candidate 'Ana Ruiz' --candidate 'Jo Park' --yes --lan
        timeout 90 sh -c 'until grep -qs Ctrl-C output; do systemctl is-active -q rehearsal || exit; sleep 0.2; done'
        cat output",
    );
    assert!(
        output.contains("http://10.32.0.15:7103/report#"),
        "{output}"
    );
    assert!(output.contains("security keys do not work"), "{output}");
    let sheet =
        neighbour.run("curl --fail --silent http://10.32.0.15:7103/v1/units/alder-library/sheet");
    assert!(sheet.contains("Jo Park"), "{sheet}");
    let page = neighbour.run("curl --fail --silent http://10.32.0.15:7103/report");
    assert!(page.contains("/assets/"), "{page}");
    assert!(!output.contains(NO_PAGES), "{output}");
    laptop.run("systemctl stop rehearsal; mv /tmp/rehearsal .");
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn setup_leads_from_a_rehearsal_to_the_statement() {
    let party = Party::rent();
    rehearse(&party.laptop, &party.machines["n1"]);
    let page = without_prompts(PAGE).replace("--date tomorrow ", "");
    run_blocks(&party.laptop, "desk", &page, |section| {
        section.starts_with(['2', '3', '4', '5'])
    });
    run_blocks(&party.laptop, "desk", &page, |section| section == "Mishaps");
    run_blocks(&party.laptop, "desk", &page, |section| {
        section.starts_with(['6', '7', '8', '9'])
    });
    party.laptop.run("apt-get install --yes -qq poppler-utils");
    for paper in ["statement", "print/sheets", "print/guide-chairs"] {
        run_in_shell(
            &party.laptop,
            &format!(
                "pdftotext {paper}.pdf - | grep --fixed-strings https://results.example/check"
            ),
        );
    }
    let results = run_in_shell(&party.laptop, "tally results");
    assert!(results.contains("0 of 3 precincts reported"), "{results}");
    assert!(run_in_shell(&party.laptop, "cat results.csv").contains("Jo Parke"));
}

/// Earlier releases printed the same lines, and wrote the same folder.
fn install_by_printed_lines(party: &Party) {
    // These nodes need port 7100.
    party.laptop.run("nft delete table inet home");
    for machine in party.machines.values() {
        run_in_shell(machine, PASSPHRASES);
        machine.run("rm /etc/ssh/sshd_config.d/root.conf; cp .ssh/id_ed25519.pub .ssh/authorized_keys; systemctl reload ssh");
    }
    let answer = run_in_shell(
        &party.laptop,
        &without_prompts(&format!(
            "tally election setup {LIST_ARGUMENTS} {} --no-safeguards --no-embargo --json",
            SETUP_ANSWERS.replace("--readers results.example", "")
        )),
    );
    let answer: Value = serde_json::from_str(&answer).unwrap();
    let lines = answer["instructions"].as_array().unwrap().iter();
    let commands: Vec<&str> = lines
        .filter_map(|it| it.as_str()?.strip_prefix("  "))
        .collect();
    assert_eq!(commands.len(), 10);
    let output: Vec<String> = commands
        .iter()
        .map(|it| run_in_shell(&party.laptop, &without_prompts(it)))
        .collect();
    assert!(
        output[9].contains("The cluster of 3 machines is healthy"),
        "{output:?}"
    );
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn a_cluster_of_released_nodes_is_upgraded_and_setup_changes_nothing() {
    let party = Party::rent();
    party
        .laptop
        .copy(&released_node::newest_binary(), "tally-node");
    party.laptop.run(MAKE_EARLIER_PACKAGE);
    install_by_printed_lines(&party);
    let version_of =
        |machine: &Machine| machine.run("/proc/$(pgrep --exact tally-node)/exe --version");
    let earlier = party.laptop.run("./tally-node --version");
    assert!(party.machines.values().all(|it| version_of(it) == earlier));
    run_in_shell(
        &party.laptop,
        &format!(
            "mv today.deb tally_1.deb; {MAKE_NEXT_RELEASE} cp tally_*+9*.deb live; cd live; . ./tally.env; cp holders/ana/admin.key admin-1.key"
        ),
    );
    run_blocks(&party.laptop, "desk", BY_HAND_PAGE, |section| {
        ["1. Fill in", "Upgrade"].contains(&section)
    });
    assert!(party.machines.values().all(|it| version_of(it) != earlier));
    let state = || {
        let script = "find /etc/tally /etc/systemd/system -type f -exec sha256sum {} +; pgrep tally; dpkg-query --show";
        party.run_on_all(script)
    };
    let before = state();
    assert!(before.contains("+9"), "{before}");
    assert!(
        party
            .setup(". --ssh-user admin")
            .contains("setup leaves its machines alone")
    );
    assert_eq!(state(), before);

    run_blocks(&party.laptop, "desk", BY_HAND_PAGE, |section| {
        section == "Nodes that run already" || section.starts_with(['6', '8'])
    });
    party.send_test_report();
    assert!(
        party
            .internet
            .browse("https://report.example/report")
            .contains("/assets/")
    );
}

//! Follows `docs/recovery.md` after machines were destroyed.

use crate::guide::run_in_shell;
use crate::party::Party;

pub(crate) const RECOVERY_PAGE: &str = include_str!("../../docs/recovery.md");

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn the_manual_adds_a_node_and_recovers_on_bare_machines() {
    let mut party = Party::rent();
    party.install();
    party.destroy("n1");
    party.add_machine("n5");
    party.run_blocks(RECOVERY_PAGE, |section| section == "Without a spare");
    assert!(run_in_shell(&party.laptop, "tally status").contains("n5.example:443"));

    for name in ["n2", "n3", "n5"] {
        party.destroy(name);
        party.add_machine(name);
    }
    party.edit_dns("s/n1 report.example/n1/; s/n5.example n5/& report.example/");
    let output = party.setup(".");
    assert!(output.contains("n2: its node's files are gone"), "{output}");
    party.machines["n2"].run("! test -e /etc/tally");
    party.run_blocks(RECOVERY_PAGE, |section| {
        section.starts_with(|first: char| first.is_ascii_digit())
    });
    party.send_test_report();
    let output = party.setup(". --stop-old-nodes");
    assert!(
        output.contains("n1.example was not reached") && !output.contains("is stopped"),
        "{output}"
    );
    let output = party.setup(".");
    assert!(!output.contains("a recent backup"), "{output}");
    assert!(
        output.contains("it has kept all since its recovery"),
        "{output}"
    );
    assert!(
        party
            .internet
            .browse("https://report.example/report")
            .contains("/assets/")
    );
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn the_manual_recovers_all_that_the_one_survivor_has() {
    let mut party = Party::rent();
    party.install();
    run_in_shell(&party.laptop, "tally backup restore backups --out eve");
    party.machines["n1"].run(
        "echo 'echo Welcome' > ~admin/.bashrc; cd /var/lib/tally/n1/images
        for text in one two; do echo $text > $(echo $text | sha256sum | head --bytes 64); done
        echo damaged > $(echo three | sha256sum | head --bytes 64)",
    );
    let last_leaf = (0..3).map(|_| party.send_test_report()).max().unwrap();
    run_in_shell(
        &party.laptop,
        &format!(
            "mkdir receipts; tally receipt fetch {last_leaf} --out receipts/last.receipt --nodes n1.example:443"
        ),
    );
    for name in ["n2", "n3"] {
        party.destroy(name);
        party.add_machine(name);
    }
    let (code, output) = party.try_setup(". --recover eve");
    assert!(
        code == Some(2) && output.contains("n1 still has"),
        "{output}"
    );
    assert_eq!(party.try_setup(". --stop-old-nodes").0, Some(2));
    party.machines["n1"].run("systemctl is-active tally-node@n1");

    party.run_blocks(RECOVERY_PAGE, |section| {
        section.starts_with(|first: char| first.is_ascii_digit())
    });
    party.machines["n1"].run("! systemctl is-enabled tally-node@n1 && test -d /var/lib/tally/n1");
    assert!(party.send_test_report() > last_leaf);
    run_in_shell(
        &party.laptop,
        "tally log archive after; tally log verify --from after",
    );
    let missing = run_in_shell(
        &party.laptop,
        "tally recover list --from after --receipts receipts",
    );
    assert!(
        missing.contains("nothing else is known to be missing"),
        "{missing}"
    );
    assert_eq!(
        run_in_shell(&party.laptop, "cat private/images/* | sort"),
        "one\ntwo\n"
    );
    run_in_shell(
        &party.laptop,
        "grep --quiet tally-node private/journals/n2.example/*; ! grep Welcome private/journals/*/*",
    );
}

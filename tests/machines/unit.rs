//! One machine: the package is installed, and its unit starts a node. The node gives receipts, even after a power cut.

use std::time::{Duration, Instant};

use tests::figures::TestMeasurements;

use crate::machine::{Host, Machine, wait_until};
use crate::{package, services};

/// A roster with only the canary's unit, whose reports can be repeated.
const ROSTER: &str = "precinct-tally/roster/v1
county canary 1 0 - Test line
unit canary precinct canary 1 Test line
";

/// Creates and installs an election with one node, with the commands of an operator. With the embargo, backups need a key.
const SET_UP: &str = r"
tally election new --development election --nodes 1 --roster roster.txt --embargo --first-results '2099-01-31 9 PM'
tally node install n1 --host 127.0.0.1 --from election/nodes/n1 --bundle election/bundle
";

/// Creates a certificate of a public authority that this machine trusts, as phones do. It has the file names that
/// certbot uses.
const PUBLIC_CERTIFICATE: &str = r"
tally cert init public --election public-authority --plain
cp public/ca.crt /usr/local/share/ca-certificates/public.crt
update-ca-certificates
tally cert issue live --plain --ca public --election any --id n1 --ordinal 1 --host n1.example
mv live/api.crt live/fullchain.pem
mv live/api.key live/privkey.pem
rm live/peer.*
RENEWED_LINEAGE=live /usr/share/tally/certbot-hook
";

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn a_node_starts_by_its_unit_and_gives_receipts_after_a_power_cut() {
    let started = Instant::now();
    let host = Host::open();
    let machine = host.boot("n1");
    let boot_time = started.elapsed();
    package::install(&machine);
    let install_time = started.elapsed();
    machine.write("roster.txt", ROSTER);
    machine.run(SET_UP);
    machine.run("systemctl enable --now tally-node@n1");
    machine.run(". election/tally.env; tally cluster init --key election/keys/admin/admin-1.key");
    send_test_report(&machine);
    let receipt_time = started.elapsed();
    services::check(&machine);

    machine.reboot();
    send_test_report(&machine);
    machine.cut_power();
    let machine = host.boot("n1");
    send_test_report(&machine);
    TestMeasurements::of("a booted machine")
        .time("booted", boot_time)
        .time("installed", install_time)
        .time("first_receipt", receipt_time)
        .time("receipt_after_power_cut", started.elapsed())
        .print();
    expect_public_certificate(&machine);
}

fn send_test_report(machine: &Machine) {
    machine.run(". election/tally.env; tally canary --reports 1 --key election/chairs/canary.key");
}

/// Checks that browsers accept the node's name, and that the canary can report through it, as a chair would.
fn expect_public_certificate(machine: &Machine) {
    machine.run(PUBLIC_CERTIFICATE);
    let public_env = ". election/tally.env; export TALLY_CA=/etc/ssl/certs/ca-certificates.crt TALLY_NODES=n1.example:7100";
    let accepted = || {
        let output = machine.try_run(&format!(
            "{public_env}; tally doctor --page n1.example:7100"
        ));
        String::from_utf8_lossy(&output.stdout).contains("phones accept")
    };
    assert!(
        wait_until(Duration::from_secs(30), accepted),
        "{}",
        machine.journal()
    );
    machine.run(&format!(
        "{public_env}; tally canary --reports 1 --key election/chairs/canary.key"
    ));
}

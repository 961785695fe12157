//! Tests of the package's systemd units. A node reports its status, refuses a broken configuration, and is restarted
//! after every failure. The other programs start in their sandboxes.

use std::time::Duration;

use crate::machine::{Machine, wait_until};

const WAIT_LIMIT: Duration = Duration::from_secs(30);

/// Checks the running node `n1`, with the election in the folder `election`, and every other unit.
pub(crate) fn check(machine: &Machine) {
    node_says_what_it_does(machine);
    reload_refuses_a_broken_configuration(machine);
    node_is_restarted_whenever_it_fails(machine);
    others_start(machine);
}

/// Waits until the script succeeds.
fn wait_for(machine: &Machine, what: &str, script: &str) {
    let succeeds = || machine.try_run(script).status.success();
    let journal = || machine.journal();
    assert!(wait_until(WAIT_LIMIT, succeeds), "{what}: {}", journal());
}

fn node_says_what_it_does(machine: &Machine) {
    let script = "systemctl status tally-node@n1 | grep 'Status: \"leader; members n1; healthy\"'";
    wait_for(machine, "the status line", script);
    machine.run("test -x /usr/lib/tally/builds/installed/tally-node");
}

fn reload_refuses_a_broken_configuration(machine: &Machine) {
    let process = || machine.run("systemctl show -P MainPID tally-node@n1");
    let before = process();
    machine.run("systemctl reload tally-node@n1");
    let break_config = "cd /etc/tally/n1; cp -p node.toml kept; echo 'nonsense = 1' >>node.toml; systemctl reload tally-node@n1";
    assert!(!machine.try_run(break_config).status.success());
    machine.run("cd /etc/tally/n1; mv kept node.toml; systemctl reload tally-node@n1");
    assert_eq!(process(), before);

    // The reason is logged as a warning or an error, and informational lines are not.
    let warnings = machine.run("journalctl -u tally-node@n1 -p warning -o cat");
    assert!(warnings.contains("unknown field `nonsense`"), "{warnings}");
    assert!(!warnings.contains("\"level\":\"INFO\""), "{warnings}");
}

fn node_is_restarted_whenever_it_fails(machine: &Machine) {
    // With systemd's defaults, it would give up after this many failures in a row.
    machine.run(
        "for _ in {1..6}; do
            systemctl kill --signal=KILL tally-node@n1
            until [ \"$(systemctl is-active tally-node@n1)\" != active ]; do sleep 0.05; done
            until systemctl is-active --quiet tally-node@n1; do sleep 0.05; done
        done",
    );
    // The watchdog ends a node that hangs.
    machine.run(
        "mkdir -p /run/systemd/system/tally-node@n1.service.d
        printf '[Service]\\nWatchdogSec=2\\n' >/run/systemd/system/tally-node@n1.service.d/watchdog.conf
        systemctl daemon-reload
        systemctl restart tally-node@n1
        systemctl kill --signal=STOP tally-node@n1",
    );
    let script = "journalctl -u tally-node@n1 -o cat | grep 'Watchdog timeout' && systemctl is-active tally-node@n1";
    wait_for(machine, "the watchdog", script);
    machine.run(
        "rm -r /run/systemd/system/tally-node@n1.service.d
        systemctl daemon-reload
        systemctl restart tally-node@n1",
    );
}

fn others_start(machine: &Machine) {
    machine.run(SET_UP_OTHERS);
    for (what, script) in [
        (
            "the canary",
            "journalctl -u tally-canary -o cat | grep 'its receipt after'",
        ),
        ("the backup", "ls /var/lib/tally-backups/*.tar"),
        (
            "the witness",
            "journalctl -u tally-witness@w1 -o cat | grep 'follows tally.example'",
        ),
        // The test's card is not listed at headquarters, and only a node can tell that.
        (
            "the mailbox",
            "journalctl -u tally-mailbox -o cat | grep 'this card is not in use'",
        ),
    ] {
        wait_for(machine, what, script);
    }
    machine.run("systemctl is-active tally-canary tally-backup tally-witness@w1");
    machine.run("systemctl stop tally-canary tally-backup tally-witness@w1 tally-mailbox");
}

const SET_UP_OTHERS: &str = r#"
. election/tally.env
cp -r election/bundle election/ca.crt /etc/tally
install -m 640 -g tally election/chairs/canary.key /etc/tally/canary.key
common="TALLY_NODES=$TALLY_NODES
TALLY_CA=/etc/tally/ca.crt
TALLY_FINGERPRINT=$TALLY_FINGERPRINT"
tally node service backup --read-key election/keys/reader/reader-1.key
printf '%s\nTALLY_KEY=/etc/tally/canary.key\n' "$common" >/etc/tally/canary.env
printf '%s\nTALLY_BUNDLE=/etc/tally/bundle\nMAILBOX=imap://sheets@localhost:1143\n' "$common" >/etc/tally/mailbox.env
echo "OPTIONS=--bundle /etc/tally/bundle --fingerprint $TALLY_FINGERPRINT --listen 127.0.0.1:7400" >/etc/tally/witness-w1.env
chmod -R a+rX /etc/tally/bundle /etc/tally/ca.crt
echo secret >/etc/tally/mailbox.secret
head -n 1 election/chairs/canary.vouchers >/etc/tally/mailbox.card
chmod 600 /etc/tally/mailbox.secret /etc/tally/mailbox.card
systemctl start tally-canary tally-backup tally-witness@w1 tally-mailbox
"#;

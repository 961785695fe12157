//! `tally election setup` on rented machines, with real `ssh`, `sudo` and certbot.

use std::time::{Duration, Instant};

use tests::figures::TestMeasurements;

use crate::guide::{
    MAKE_NEXT_RELEASE, OPERATIONS_PAGE, RESTORE_SHELL, remove_everything, run_blocks, run_in_shell,
};
use crate::machine::wait_until;
use crate::package;
use crate::party::{LIST_ARGUMENTS, NODES, Party, SETUP_ANSWERS, WATCHERS, without_prompts};
use crate::public_name::{
    certificate_at, new_receipt_code, renew, time_first_visit, without_power,
};
use crate::recovery::RECOVERY_PAGE;

const READERS_PAGE: &str = include_str!("../../docs/readers.md");

const UNMET_DEPENDENCY: &str = "mkdir -p newer/DEBIAN
dpkg-deb --field tally_1.deb | sed 's/^Depends: .*/Depends: adduser, libc6 (>= 99)/' > newer/DEBIAN/control
dpkg-deb --build newer";

const WAIT_LIMIT: Duration = Duration::from_mins(3);

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn setup_gets_past_faults_and_kills_to_ready_and_any_machine_may_die() {
    let mut party = Party::rent_from_providers();
    party.machines["n2"].run(
        "printf 'Port 22\\nPort 2222\\n' > /etc/ssh/sshd_config.d/port.conf; systemctl restart ssh",
    );
    all_faults_are_named_and_nothing_changes(&party);
    let started = Instant::now();
    setup_is_killed_after_each_machine(&party);
    party.become_ready(WATCHERS);
    TestMeasurements::of("from three bare machines to READY, with three kills")
        .time("ready", started.elapsed())
        .print();
    strangers_need_only_the_public_authority(&party);
    all_else_is_closed(&party);
    for name in NODES {
        a_power_cut_brings_a_receipt_and_an_alert(&mut party, name);
    }
    a_restore_of_all_machines_is_noticed(&party);
}

fn all_faults_are_named_and_nothing_changes(party: &Party) {
    let close_port_80 = "nft 'table inet provider { chain in { type filter hook input priority 0; tcp dport 80 drop; }; }'";
    party.machines["n3"].run(&format!(
        "apt-get install --yes -qq nftables; {close_port_80}"
    ));
    party.machines["n1"].run("ufw delete allow 7101/tcp");
    party.laptop.run(UNMET_DEPENDENCY);
    party.edit_dns("s/ report2.example//; $a 2001:db8::99 n1.example");
    let (code, output) = party.try_setup(&format!(
        "{LIST_ARGUMENTS} {SETUP_ANSWERS} --ssh-user admin --package newer.deb"
    ));
    assert_eq!(code, Some(5));
    for fault in [
        "report2.example leads nowhere; set this record in the DNS: report2.example CNAME n2.example",
        "n3: port 80 is closed",
        "n1: port 7101 is closed to n2.example (no answer); run `sudo ufw allow 7101/tcp` there",
        "n2: apt cannot install what the package needs (libc6 (>= 99)",
        "n1: n1.example has the AAAA record 2001:db8::99",
    ] {
        assert!(output.contains(fault), "{output}");
    }
    for machine in party.machines.values() {
        machine.run("! test -e /etc/tally && ! dpkg --status tally 2>/dev/null");
    }
    party.machines["n3"].run("nft delete table inet provider");
    party.machines["n1"].run("ufw allow 7101/tcp");
    party.laptop.run("rm live/tally.deb");
    party.edit_dns("s/n2.example n2/& report2.example/; /2001:db8/d");
}

fn setup_is_killed_after_each_machine(party: &Party) {
    let setup = without_prompts("tally election setup live");
    for name in NODES {
        let output = run_in_shell(
            &party.laptop,
            &format!(
                ": > output; {setup} > output 2>&1 &
                while kill -0 $! && ! grep --quiet '✓ {name}' output; do sleep 0.1; done
                sleep 1; kill -KILL $! || true; wait || true; cat output"
            ),
        );
        assert!(output.contains(&format!("✓ {name}")), "{output}");
    }
    // This firewall lets the first check pass, and blocks the path that is installed.
    party.machines["n2"].run("nft 'table inet own { chain in { type filter hook input priority 0; tcp dport 7100 drop; }; }'");
    let (code, output) = party.try_setup("live");
    assert!(
        code == Some(5)
            && output.contains("n2: port 443 is closed")
            && output.contains("allow 7100"),
        "{output}"
    );
    party.machines["n2"].run("nft delete table inet own");
    party.machines["n1"].run("sed --in-place '/^Package: libexpat1$/,/^$/ s/^Version: .*/Version: 2.5.0-1/' /var/lib/dpkg/status");
    let output = party.setup("live");
    assert!(output.contains("NOT READY: 6 of 8"), "{output}");
    assert!(
        output.contains("n1 lacks security updates for libexpat1."),
        "{output}"
    );
    run_in_shell(
        &party.laptop,
        "cd live; . ./tally.env; ls backups/tally-*.tar",
    );
    for machine in party.machines.values() {
        assert_eq!(
            machine
                .run("ls /etc/letsencrypt/archive/tally/cert*")
                .lines()
                .count(),
            1
        );
    }
}

fn strangers_need_only_the_public_authority(party: &Party) {
    for name in ["report", "report2", "n3"] {
        let page = party
            .internet
            .browse(&format!("https://{name}.example/report"));
        assert!(page.contains("/assets/"), "{page}");
    }
    let status = party.internet.browse("https://n3.example/v1/status");
    assert!(
        status.contains("report2.example") && status.contains("n1.example:443"),
        "{status}"
    );
    party.laptop.run("tally results --nodes report.example:443");
    for node in NODES {
        certificate_at(party, node, "results.example");
    }
    for name in ["results", "report2"] {
        let redirect = party.internet.browse(&format!(
            "--output /dev/null --write-out '%{{redirect_url}}' http://{name}.example/check"
        ));
        assert_eq!(redirect, format!("https://{name}.example/check"));
    }
}

fn all_else_is_closed(party: &Party) {
    let n2 = &party.machines["n2"];
    let n3 = &party.machines["n3"];
    n2.run("systemd-run systemd-socket-activate --listen 3000 --accept true; sleep 1; : <>/dev/tcp/127.0.0.1/3000");
    let is_open = |port: u16| {
        let connect = format!("timeout 1 bash -c ': <>/dev/tcp/n2.example/{port}'");
        party.internet.outside.try_run(&connect).status.success()
    };
    assert_eq!([2222, 3000].map(is_open), [true, false]);
    for service in ["canary", "backup"] {
        let readable = n3.run(&format!(
            "nsenter --mount --target $(systemctl show -P MainPID tally-{service}) setpriv --reuid tally --regid tally --clear-groups \
             find /etc/tally /var/lib/tally /run/tally-{service} -type f -readable 2>/dev/null || true"
        ));
        assert!(
            readable.contains("trusted.crt") && !readable.contains("n3"),
            "{readable}"
        );
    }
    // A machine answers for the others only under the public name.
    n3.run("mkdir -p /var/www/html/.well-known/acme-challenge; echo n3 > /var/www/html/.well-known/acme-challenge/token");
    for (name, status) in [("results", "200"), ("report", "404")] {
        let ask = format!(
            "curl --silent --output /dev/null --write-out '%{{http_code}}' --connect-to ::n1.example: http://{name}.example/.well-known/acme-challenge/token"
        );
        assert_eq!(party.internet.outside.run(&ask), status);
    }
}

fn a_power_cut_brings_a_receipt_and_an_alert(party: &mut Party, name: &'static str) {
    party.internet.forget_alerts();
    let code = new_receipt_code(party);
    without_power(party, name, |party| {
        party.send_test_report();
        let doctor = run_in_shell(&party.laptop, "tally doctor || true");
        assert!(
            doctor.contains("gives no results: at 10.32.0.1"),
            "{doctor}"
        );
        let visit = time_first_visit(party, "chromium", name, &code).unwrap();
        TestMeasurements::of("a first visit to the public name without its first machine")
            .time(name, visit)
            .print();
        party
            .internet
            .wait_for_alert(&["firing", &format!("{name}.example does not respond")]);
    });
    let machine = &party.machines[name];
    let is_healthy = || {
        party
            .laptop
            .try_run(&format!("{RESTORE_SHELL}tally status"))
            .status
            .success()
    };
    assert!(wait_until(WAIT_LIMIT, is_healthy), "{}", machine.journal());
    for port in [7101, 7102, 9090, 9093, 9100] {
        party.internet.outside.run(&format!(
            "! timeout 1 bash -c ': <>/dev/tcp/{name}.example/{port}'"
        ));
    }
    renew(party, name, "results.example");
}

fn a_restore_of_all_machines_is_noticed(party: &Party) {
    let run_on_all = |script: &str| {
        for (name, machine) in &party.machines {
            machine.run(&script.replace("ID", name));
        }
    };
    let stop = "systemctl stop tally-node@ID tally-canary tally-backup";
    run_on_all(stop);
    run_on_all("cp --archive /var/lib/tally snapshot; systemctl start tally-node@ID");
    party.send_test_report();
    party.expect_ready(".");
    run_on_all(stop);
    run_on_all(
        "rm -rf /var/lib/tally /var/lib/tally-{canary,backups}; cp --archive snapshot /var/lib/tally; systemctl start tally-node@ID",
    );
    party.send_test_report();
    let (code, output) = party.try_setup(".");
    assert!(
        code == Some(10) && output.contains("the log has lost entries"),
        "{output}"
    );
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn the_manual_brings_in_the_spare_and_upgrades() {
    let mut party = Party::rent();
    party.install();
    party.become_ready(WATCHERS);
    party.edit_dns("s/^.* results.example/10.32.0.17 results.example/");
    let cache = party.internet.rent(&party.host, "cache");
    cache.run("sed --in-place 's/^.* results.example/10.32.0.17 results.example/' /etc/hosts");
    package::install(&cache);
    run_blocks(&cache, "cache", READERS_PAGE, |_| true);
    cache.run("certbot renew --force-renewal --no-random-sleep-on-renew");

    party.destroy("n1");
    for _ in NODES {
        assert!(
            party
                .internet
                .browse("--location https://results.example/check")
                .contains("/assets/")
        );
    }
    party.add_machine("n4");
    party.laptop.run("echo 10.32.0.14 n4.example >> /etc/hosts");
    party.run_blocks(RECOVERY_PAGE, |section| section == "With a spare");
    party.edit_dns("s/^.* results.example/10.32.0.17 results.example/; s/n1 report.example/n1/; s/10.32.0.14 n4.example.*/& report.example/");
    party.expect_ready(".");
    party.machines["n2"].run("test ! -e /etc/letsencrypt/live/tally-public");
    assert!(
        party
            .internet
            .browse("https://report.example/report")
            .contains("/assets/")
    );
    assert!(
        party
            .internet
            .browse("https://results.example/v1/page/counties")
            .contains("counties")
    );

    run_in_shell(
        &party.laptop,
        &format!("(cd ..; {MAKE_NEXT_RELEASE} mv tally_1.deb old.deb)"),
    );
    party.run_blocks(OPERATIONS_PAGE, |section| {
        section == "Restart or upgrade every node"
    });
    for machine in party.machines.values() {
        let version = machine.run("dpkg-query --show --showformat '${Version}' tally");
        assert!(version.contains("+9"), "{version}");
    }
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn machines_that_are_40_ms_apart_get_timeouts_that_cause_no_election() {
    let party = Party::rent();
    for machine in party.machines.values() {
        party.host.delay_packets(machine);
    }
    let is_slow = || {
        party.machines["n1"]
            .try_run("ping -c 2 -i 0.2 n3.example | grep 'mdev = 4'")
            .status
            .success()
    };
    assert!(wait_until(WAIT_LIMIT, is_slow));
    party.install();
    for (name, machine) in &party.machines {
        machine.run(&format!(
            "grep --line-regexp 'election_min_ms = 250' /etc/tally/{name}/node.toml"
        ));
    }
    let terms = || {
        run_in_shell(
            &party.laptop,
            "tally cluster status | awk '$2 ~ /:[0-9]+$/ { print $5 }'",
        )
    };
    let before = terms();
    assert_eq!(before.lines().count(), 3);
    let seconds = std::env::var("TALLY_BUSY_SECONDS").map_or(600, |it| it.parse().unwrap());
    let reports = run_in_shell(
        &party.laptop,
        &format!("tally canary --key canary.key --every 1 --reports {seconds}"),
    );
    assert_eq!(reports.matches("its receipt after").count(), seconds);
    assert_eq!(terms(), before);
    TestMeasurements::of("reports at 40 ms between the machines")
        .count("receipts", seconds)
        .count("elections", 0)
        .print();
}

/// The watchers are n5, which has no node, and n3.
fn the_phone_hears_of_each_missing_watcher(party: &mut Party) {
    party.laptop.run(
        "cd ~root && systemd-run --unit health-page --setenv HOME=$PWD sh $PWD/live/health-page.sh",
    );
    let page_opens = |party: &Party| {
        let page = || {
            party.laptop.try_run(
                "curl --silent --max-time 3 http://127.0.0.1:7310/ | grep '>Chairs get receipts'",
            )
        };
        assert!(
            wait_until(WAIT_LIMIT, || page().status.success()),
            "{}",
            party.laptop.run("journalctl -u health-page")
        );
    };
    page_opens(party);
    let received_alerts = party.internet.outside.run("cat heard");
    assert!(
        received_alerts
            .lines()
            .all(|it| it.contains("TallyTestAlert") || it.contains("TallyCardsUnopened")),
        "{received_alerts}"
    );
    without_power(party, "n5", |party| {
        let alert = party
            .internet
            .wait_for_alert(&["The monitoring on n5.example does not work"]);
        let link = alert
            .split("\"runbook_url\":\"")
            .nth(1)
            .and_then(|it| it.split('"').next());
        assert!(
            party
                .internet
                .browse(link.unwrap())
                .contains("A watcher is missing")
        );
        page_opens(party);
        party.machines["n3"].run("systemctl stop prometheus");
        party
            .internet
            .wait_for_alert(&["The monitoring works on no machine"]);
    });
    party.laptop.run("systemctl stop health-page");
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn a_fourth_machine_watches_the_desks_are_closed_and_all_is_removed() {
    let mut party = Party::rent_from_providers();
    party.add_machine("n4");
    party.laptop.run("echo 10.32.0.14 n4.example >> /etc/hosts");
    party.add_machine("n5");
    party.setup(&format!(
        "{LIST_ARGUMENTS} {SETUP_ANSWERS} --ssh-user admin --monitor n5.example --desk-network 192.0.2.0/24"
    ));
    run_in_shell(&party.laptop, "cd live; . ./tally.env");
    party.become_ready(["n5.example", "n3"]);
    the_phone_hears_of_each_missing_watcher(&mut party);
    let open_desk = "curl --silent --cacert public.crt --output /dev/null --write-out '%{http_code}' https://report.example/desk";
    assert_eq!(party.internet.outside.run(open_desk), "403");
    party.machines["n4"].run("test -e /etc/tally/n4/log.key");
    remove_everything(&party);
}

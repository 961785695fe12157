//! The one name for the public, which leads to every node.

use std::time::{Duration, Instant};

use tests::figures::TestMeasurements;

use crate::guide::{MAKE_NEXT_RELEASE, remove_everything, run_in_shell};
use crate::machine::wait_until;
use crate::party::{LIST_ARGUMENTS, NODES, Party, SETUP_ANSWERS};
use crate::straw_poll::MAKE_EARLIER_PACKAGE;

const RENEW: &str = "certbot renew --force-renewal --no-random-sleep-on-renew";
const WAIT_LIMIT: Duration = Duration::from_mins(1);

/// The longest time that a reader may wait for the results and the check of a receipt together.
const FIRST_VISIT: Duration = Duration::from_secs(10);

fn address_of(node: &str) -> String {
    node.replace('n', "10.32.0.1")
}

/// The certificate with which a node serves the results under this name. The test fails if a phone would refuse it.
pub(crate) fn certificate_at(party: &Party, node: &str, name: &str) -> String {
    party.internet.browse(&format!(
        "--resolve {name}:443:{} --write-out '%{{certs}}' --output /dev/null https://{name}/v1/page/totals",
        address_of(node)
    ))
}

/// Renews a machine's certificates as its timer would, and waits until its node serves a new one.
pub(crate) fn renew(party: &Party, node: &str, name: &str) {
    let before = certificate_at(party, node, name);
    party.machines[node].run(&format!("systemctl is-active certbot.timer; {RENEW}"));
    assert!(wait_until(WAIT_LIMIT, || certificate_at(party, node, name) != before));
}

/// How long a new browser needs for the results and the check of a receipt, if the DNS names this node first.
pub(crate) fn time_first_visit(
    party: &Party,
    engine: &str,
    first: &str,
    code: &str,
) -> Result<Duration, String> {
    let mut nodes = NODES;
    nodes.sort_by_key(|it| *it != first);
    let mut visit = party.internet.outside.command_in_network("node");
    let visit = visit
        .arg(crate::root().join("client/web/test/public-name.mjs"))
        .args([engine, "https://results.example", code])
        .args(nodes.map(address_of))
        .env(
            "HOSTS",
            party.internet.outside.run("grep example /etc/hosts"),
        );
    let output = visit.output().unwrap();
    let [printed, complaint] =
        [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
    let milliseconds = printed
        .trim()
        .parse()
        .map_err(|_| format!("{printed}{complaint}"));
    milliseconds.map(Duration::from_millis)
}

pub(crate) fn new_receipt_code(party: &Party) -> String {
    let leaf = party.send_test_report();
    let script = format!(
        "tally receipt fetch {leaf} --out ~/{leaf}.receipt >&2; tally receipt code ~/{leaf}.receipt --json"
    );
    let answer: serde_json::Value =
        serde_json::from_str(&run_in_shell(&party.laptop, &script)).unwrap();
    answer["code"].as_str().unwrap().to_owned()
}

/// Does the work while a machine has no power. The reader's packets to it vanish, as on the internet.
pub(crate) fn without_power(party: &mut Party, node: &'static str, work: impl FnOnce(&Party)) {
    let outside = &party.internet.outside;
    let address = address_of(node);
    party.machines.remove(node).unwrap().cut_power();
    outside.run(&format!(
        "ip neighbour replace {address} lladdr 02:00:00:00:00:01 dev host0 nud permanent"
    ));
    work(party);
    outside.run(&format!("ip neighbour delete {address} dev host0"));
    party.machines.insert(node, party.host.boot(node));
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn machines_of_release_1_2_renew_after_the_upgrade_and_the_public_name_blocks_nothing() {
    let party = Party::rent();
    let laptop = &party.laptop;
    let n1 = &party.machines["n1"];
    let mut scripts = String::new();
    for name in ["prepare-machine", "certbot-hook"] {
        let git = testkit::Program::new("git").folder(crate::root());
        laptop.write(
            name,
            &git.arg_line(&format!("show cc25e8dc:ops/{name}"))
                .run()
                .exits(0)
                .stdout,
        );
        scripts.extend(["install ", name, " earlier/usr/share/tally\n"]);
    }
    laptop.run(&MAKE_EARLIER_PACKAGE.replace("install tally-node earlier/usr/bin", &scripts));
    let answers = SETUP_ANSWERS.replace("--readers results.example", "");
    party.setup(&format!("{LIST_ARGUMENTS} {answers} --ssh-user admin"));
    n1.run("grep 'authenticator = standalone' /etc/letsencrypt/renewal/tally.conf");

    // The authority gets an address at which nothing answers.
    let outside = &party.internet.outside;
    outside.run("cp /etc/hosts hosts; sed --in-place '/results.example/d' /etc/hosts; echo 10.32.0.15 results.example >> /etc/hosts");
    laptop.run(&format!("mv today.deb tally_1.deb; {MAKE_NEXT_RELEASE}"));
    let output = party.setup("live --package tally_*+9*.deb --readers results.example");
    assert_eq!(
        output
            .matches("its certificate for this name was refused")
            .count(),
        3,
        "{output}"
    );
    renew(&party, "n1", "report.example");

    outside.run("cp hosts /etc/hosts");
    let output = party.setup("live");
    assert!(
        output.contains("https://results.example opens on 3 machines"),
        "{output}"
    );
    renew(&party, "n3", "results.example");

    outside.run("sed --in-place /results.example/d /etc/hosts");
    let own_certificate = || n1.run("cat /etc/letsencrypt/live/tally/fullchain.pem");
    let before = own_certificate();
    assert!(!n1.try_run(RENEW).status.success());
    assert_ne!(own_certificate(), before);
    certificate_at(&party, "n1", "results.example");
    n1.run("cd /etc/letsencrypt/live/tally-public; openssl x509 -in cert.pem -key privkey.pem -days 6 -out ~/short; cat ~/short > cert.pem");
    assert!(
        !n1.try_run("certbot renew --no-random-sleep-on-renew")
            .status
            .success()
    );
    assert_eq!(n1.run("cat /etc/tally/n1/api.crt"), own_certificate());
}

/// Whether a reader's connection to the node is refused.
fn is_port_closed(party: &Party, node: &str) -> bool {
    let script = format!("curl --silent --insecure --max-time 0.3 https://{node}.example/livez");
    party.internet.outside.try_run(&script).status.code() == Some(7)
}

/// Freezes a node, and waits until its port is closed. Returns how long that took.
fn suspend_node(party: &Party, node: &str) -> Duration {
    // The restart gives the visit a whole period of systemd's watchdog.
    party.machines[node].run(&format!(
        "systemctl restart tally-node@{node}; systemctl kill --signal STOP tally-node@{node}"
    ));
    let frozen = Instant::now();
    assert!(wait_until(WAIT_LIMIT, || is_port_closed(party, node)));
    frozen.elapsed()
}

/// Prints the figures of `docs/dev/browsers.md`.
#[test]
#[ignore = "runs with ./ops/test --only ops; runs with ./ops/test --nightly; needs root to run containers"]
fn three_browsers_meet_a_dead_a_stopped_a_frozen_and_an_empty_node() {
    let mut party = Party::rent();
    party.install();
    let code = new_receipt_code(&party);
    let visit = |party: &Party, fault: &str, engines: &[&str]| {
        let mut figures = TestMeasurements::of("a first visit to the public name");
        for engine in engines {
            if fault == "frozen" {
                figures = figures.time(&format!("closed_{engine}"), suspend_node(party, "n1"));
            }
            let time = time_first_visit(party, engine, "n1", &code);
            println!("{fault}, {engine}: {time:?}");
            let time = time.unwrap();
            assert!(time <= FIRST_VISIT, "{fault}, {engine}");
            figures = figures.time(&format!("{fault}_{engine}"), time);
        }
        figures.print();
    };
    let all = ["chromium", "firefox", "webkit"];
    visit(&party, "sound", &all);
    // Firefox waits 90 s for a machine without power.
    without_power(&mut party, "n1", |party| {
        visit(party, "dead", &["chromium", "webkit"]);
    });
    visit(&party, "frozen", &all);
    let n1 = &party.machines["n1"];
    party.machines["n2"].run("timeout 5 bash -c ': < /dev/tcp/n1.example/7101'");
    n1.run("systemctl kill --signal CONT tally-node@n1");
    assert!(wait_until(WAIT_LIMIT, || !is_port_closed(&party, "n1")));
    certificate_at(&party, "n1", "results.example");
    n1.run("systemctl stop tally-node@n1");
    visit(&party, "stopped", &all);
    n1.run("rm -r /var/lib/tally/n1; systemctl start tally-node@n1");
    assert!(!is_port_closed(&party, "n1"));
    visit(&party, "empty", &all);

    for backup in ["/dev/null", "$(ls backups/*.tar | tail --lines 1)"] {
        let clear_command =
            "ssh $ssh_user@n2.example sudo /usr/share/tally/clear-machine $TALLY_FINGERPRINT";
        let refusal = run_in_shell(&party.laptop, &format!("! {clear_command} < {backup} 2>&1"));
        println!("{refusal}");
        assert!(refusal.contains("nothing was removed there"), "{refusal}");
    }
    remove_everything(&party);
}

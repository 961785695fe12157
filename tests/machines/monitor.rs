//! Sets up a monitoring machine and a proxy with the blocks of the manual and Debian's own programs.

use std::time::Duration;

use tests::manual;

use crate::machine::{Host, Machine, wait_until};
use crate::package;

const INSTALL: &str = include_str!("../../docs/install.md");
const MONITORING: &str = include_str!("../../docs/monitoring.md");

/// Installs one of the three nodes that the manual names. It accepts callers' addresses from the proxy.
const SET_UP: &str = r#"
tally election new --development election --node 10.32.0.11:7100,10.32.0.11:7101,10.32.0.11:7102
cp -r election/nodes/n1 /etc/tally/n1
sed -i 's|^data_dir = .*|data_dir = "/var/lib/tally/n1"|; s|^\[peers\]|proxies = ["10.32.0.15"]\n\n[peers]|' /etc/tally/n1/node.toml
chown -R root:tally /etc/tally
chmod -R u=rwX,g=rX,o= /etc/tally
systemctl enable --now tally-node@n1
. election/tally.env
tally cluster init --key election/keys/admin/admin-1.key
"#;

/// Receives one webhook and appends it to a file.
const EAR: &str = r#"#!/bin/bash
read -r _ path _
while IFS= read -r line && [ "${line%$'\r'}" ]; do
    case ${line,,} in content-length:*) length=${line//[^0-9]/} ;; esac
done
printf '%s %s\n' "$path" "$(head --bytes "$length")" >>~root/heard
printf 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n'
"#;

/// Time limit for events that the manual promises within a minute.
const PATIENCE: Duration = Duration::from_mins(2);

/// The blocks of a page for one machine, such as `sh monitor`.
fn blocks(page: &str, info: &str) -> Vec<String> {
    let blocks = manual::blocks(page).into_iter();
    let blocks = blocks.filter(|block| block.info == info);
    blocks
        .map(|block| block.text.replace("domain=example.org", "domain=example"))
        .collect()
}

fn listen_for_alerts(machine: &Machine) {
    machine.write("/usr/local/bin/ear", EAR);
    let socket = "[Socket]\nListenStream=127.0.0.1:9099\nAccept=yes\n";
    machine.write("/etc/systemd/system/ear.socket", socket);
    let service = "[Service]\nExecStart=/usr/local/bin/ear\nStandardInput=socket\n";
    machine.write("/etc/systemd/system/ear@.service", service);
    machine.run("chmod +x /usr/local/bin/ear; systemctl start ear.socket");
}

/// Whether the commands print this text in time.
fn prints(machine: &Machine, script: &str, text: &str) -> bool {
    wait_until(PATIENCE, || {
        let printed = machine.try_run(script).stdout;
        String::from_utf8_lossy(&printed).contains(text)
    })
}

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn debian_watches_nodes_and_passes_callers_on_with_the_shipped_files() {
    let host = Host::open();
    let node = host.boot("n1");
    package::install(&node);
    node.run(SET_UP);
    let authority = node.run("cat election/ca.crt");

    let desk = host.boot("desk");
    package::install(&desk);
    listen_for_alerts(&desk);
    let mut watching = blocks(MONITORING, "sh monitor");
    let look = watching.pop().unwrap();
    desk.run(&watching.concat());
    let up = r#"up{instance="n1.example", job="tally"} => 1"#;
    assert!(prints(&desk, &look, up), "{}", desk.journal());
    // The manual's other two nodes do not exist.
    let heard = "n2.example does not answer.";
    let script = "grep ^/desk heard";
    assert!(prints(&desk, script, heard), "{}", desk.journal());

    desk.write("ca.crt", &authority);
    desk.run(&blocks(INSTALL, "sh proxy").concat());
    for port in [443, 8443] {
        let ask = format!(
            "curl --silent --cacert ca.crt --connect-to ::127.0.0.1:{port} https://10.32.0.11/v1/status"
        );
        assert!(prints(&desk, &ask, r#""node":"n1""#), "{}", desk.journal());
    }
}

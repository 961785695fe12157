//! Sets up a proxy with the block of the manual and Debian's own HAProxy.

use std::time::Duration;

use crate::guide::{BY_HAND_PAGE, run_blocks};
use crate::machine::{Host, wait_until};
use crate::package;

/// Installs one of the three nodes that the manual names. It accepts callers' addresses from the proxy.
const SET_UP: &str = r#"
tally election new --development election --no-embargo --node 10.32.0.11:7100,10.32.0.11:7101,10.32.0.11:7102
cp -r election/nodes/n1 /etc/tally/n1
sed -i 's|^data_dir = .*|data_dir = "/var/lib/tally/n1"|; s|^\[peers\]|proxies = ["10.32.0.15"]\n\n[peers]|' /etc/tally/n1/node.toml
chown -R root:tally /etc/tally
chmod -R u=rwX,g=rX,o= /etc/tally
systemctl enable --now tally-node@n1
. election/tally.env
tally cluster init --key election/keys/admin/admin-1.key
"#;

#[test]
#[ignore = "runs with ./ops/test --only ops; needs root to run containers"]
fn haproxy_passes_callers_on_with_the_shipped_file() {
    let host = Host::open();
    let [node, proxy] = ["n1", "desk"].map(|name| host.boot(name));
    package::install(&node);
    node.run(SET_UP);
    package::install(&proxy);
    proxy.write("ca.crt", &node.run("cat election/ca.crt"));
    run_blocks(&proxy, "proxy", BY_HAND_PAGE, |_| true);
    for port in [443, 8443] {
        let ask = format!(
            "curl --silent --cacert ca.crt --connect-to ::127.0.0.1:{port} https://10.32.0.11/v1/status | grep '\"node\":\"n1\"'"
        );
        let answers = || proxy.try_run(&ask).status.success();
        assert!(
            wait_until(Duration::from_mins(2), answers),
            "{}",
            proxy.journal()
        );
    }
}

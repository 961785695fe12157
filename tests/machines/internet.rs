//! Stands in for Let's Encrypt, with Debian's pebble, and for ntfy.sh. Both run on the test's own machine `outside`.

use std::time::Duration;

use crate::machine::{Host, Machine, wait_until};
use crate::package;

/// The longest time until an alert arrives. The manual promises 30 seconds for a dead node.
const ALERT_WITHIN: Duration = Duration::from_mins(2);

const START: &str = r#"
apt-get install --yes -qq pebble python3
subject='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
openssl req -x509 $subject -subj /CN=root -keyout root.key -out root.crt
openssl req -x509 $subject -subj /CN=services -CA root.crt -CAkey root.key -keyout services.key -out services.crt \
  -addext subjectAltName=DNS:acme.example,DNS:ntfy.sh -addext basicConstraints=CA:FALSE
echo '{"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
  "certificate": "services.crt", "privateKey": "services.key"}}' > pebble.json
systemd-run --unit pebble --same-dir -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 \
  pebble -config pebble.json
touch heard
systemd-run --unit ntfy --same-dir python3 ntfy.py
curl --silent --fail --retry 30 --retry-delay 1 --retry-connrefused --cacert root.crt https://acme.example:15000/roots/0 > public.crt
"#;

/// Certbot reads its server from its own settings, so Tally needs no option for tests.
const TRUST: &str = "update-ca-certificates
mkdir -p .config/letsencrypt
echo 'server = https://acme.example:14000/dir' > .config/letsencrypt/cli.ini";

/// The machine with both services.
pub(crate) struct Internet {
    pub(crate) outside: Machine,
}

impl Internet {
    pub(crate) fn start(host: &Host) -> Self {
        let outside = host.boot("outside");
        outside.write("ntfy.py", include_str!("ntfy.py"));
        outside.run(START);
        Self { outside }
    }

    /// Boots a bare machine that trusts both services, as a rented one trusts the real ones.
    pub(crate) fn rent(&self, host: &Host, name: &'static str) -> Machine {
        let machine = host.boot(name);
        for file in ["root.crt", "public.crt"] {
            let certificate = self.outside.run(&format!("cat {file}"));
            machine.write(
                &format!("/usr/local/share/ca-certificates/{file}"),
                &certificate,
            );
        }
        machine.run(TRUST);
        package::add_pages(&machine);
        machine
    }

    /// Waits for a message with all these texts, and returns it.
    pub(crate) fn wait_for_alert(&self, texts: &[&str]) -> String {
        let received_alerts = || self.outside.run("cat heard");
        let find = || {
            received_alerts()
                .lines()
                .find(|line| texts.iter().all(|it| line.contains(it)))
                .map(str::to_owned)
        };
        assert!(
            wait_until(ALERT_WITHIN, || find().is_some()),
            "{texts:?}: {}",
            received_alerts()
        );
        find().unwrap()
    }

    pub(crate) fn forget_alerts(&self) {
        self.outside.run(": > heard");
    }

    /// Opens an address as a phone does, which trusts only the public authority.
    pub(crate) fn browse(&self, address: &str) -> String {
        self.outside.run(&format!(
            "curl --silent --show-error --fail --max-time 20 --cacert public.crt {address}"
        ))
    }
}

//! Removes secrets from text before it is given to other people. Addresses of people become numbers. The
//! same address always gets the same number, so that related lines can still be recognized.

mod codes;
mod keys;
mod secret_values;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

use self::secret_values::SecretBlock;
pub use self::secret_values::is_secret as is_secret_name;

const PLACEHOLDER: &str = "[a secret was here]";

/// Redacts several texts in the same way.
#[derive(Debug, Default)]
pub struct Redaction {
    public_addresses: BTreeSet<IpAddr>,
    aliases: BTreeMap<IpAddr, usize>,
}

impl Redaction {
    pub fn keeping_addresses(public_addresses: BTreeSet<IpAddr>) -> Self {
        Self {
            public_addresses,
            aliases: BTreeMap::new(),
        }
    }

    /// The text without secrets and addresses.
    pub fn apply(&mut self, text: &str) -> String {
        let text = keys::redact_pem(text);
        let mut output = String::with_capacity(text.len());
        let mut block = SecretBlock::default();
        for line in text.split_inclusive('\n') {
            if block.continues(line) {
                continue;
            }
            let line = secret_values::redact(line, &mut block);
            let line = keys::redact(&line);
            let line = redact_links(&line);
            let line = codes::redact(&line);
            self.redact_addresses(&line, &mut output);
        }
        output
    }

    fn redact_addresses(&mut self, line: &str, output: &mut String) {
        for piece in line.split_inclusive(ends_word) {
            let word = piece.trim_end_matches(ends_word);
            let separator = piece.get(word.len()..).unwrap_or_default();
            self.redact_word(word, output);
            output.push_str(separator);
        }
    }

    fn redact_word(&mut self, word: &str, output: &mut String) {
        // The word may be at the end of a sentence or before an explanation.
        let trimmed = word.trim_end_matches(['.', ':']);
        let address = trimmed.parse::<SocketAddr>().map(|address| address.ip());
        match address.or_else(|_| trimmed.parse::<IpAddr>()) {
            Ok(address) if !self.is_public(address) => {
                let next = self.aliases.len().saturating_add(1);
                let number = self.aliases.entry(address).or_insert(next);
                output.extend(["address-", &number.to_string()]);
                output.push_str(word.get(trimmed.len()..).unwrap_or_default());
            }
            Ok(_) | Err(_) => output.push_str(word),
        }
    }

    fn is_public(&self, address: IpAddr) -> bool {
        address.is_loopback()
            || address.is_unspecified()
            || self.public_addresses.contains(&address)
    }
}

/// The characters that can be next to an address in logs, JSON and settings.
fn ends_word(c: char) -> bool {
    c.is_whitespace() || "\"'`()[]{}<>,;=|/\\".contains(c)
}

/// The scheme that our certificates use to name a node. Such a name is not a link.
const NODE_SCHEME: &str = "tally";

/// The line with only the schemes, hosts and ports of its links. After the host there may be a card's key, a session,
/// or the secret part of a webhook's address. Before it there may be a name and a password.
fn redact_links(line: &str) -> String {
    let Some((before, link)) = line.split_once("://") else {
        return line.to_owned();
    };
    let ends_link = |c: char| c.is_whitespace() || "\"'`<>\\,;)}".contains(c);
    let end = link.find(ends_link).unwrap_or(link.len());
    let (link, after) = link.split_at_checked(end).unwrap_or_default();
    let after = redact_links(after);
    if before.ends_with(NODE_SCHEME) {
        return [before, "://", link, &after].concat();
    }
    let host_end = link.find(['/', '?', '#']).unwrap_or(link.len());
    let (user_and_host, path) = link.split_at_checked(host_end).unwrap_or_default();
    let (user, host) = match user_and_host.rsplit_once('@') {
        Some((_, host)) => ([PLACEHOLDER, "@"].concat(), host),
        None => (String::new(), user_and_host),
    };
    let path = match path {
        "" | "/" => path.to_owned(),
        _ => ["/", PLACEHOLDER].concat(),
    };
    [before, "://", &user, host, &path, &after].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_a_number_and_the_same_one_each_time() {
        let mut redaction =
            Redaction::keeping_addresses(BTreeSet::from(["198.51.100.1".parse().unwrap()]));
        let log = "{\"from\":\"203.0.113.7:53211\",\"node\":\"198.51.100.1:7101\"}\n\
                   203.0.113.7: refused; [2001:db8::9]:443 at 21:51:00.59 in node::tasks, version 0.1.0\n";
        assert_eq!(
            redaction.apply(log),
            "{\"from\":\"address-1\",\"node\":\"198.51.100.1:7101\"}\n\
             address-1: refused; [address-2]:443 at 21:51:00.59 in node::tasks, version 0.1.0\n"
        );
        assert_eq!(redaction.apply("ip=203.0.113.7"), "ip=address-1");
        assert_eq!(
            redaction.apply("listen = \"0.0.0.0:7100\""),
            "listen = \"0.0.0.0:7100\""
        );
    }

    /// Every kind of secret of the product, as it appears in the files and logs that people send.
    #[test]
    fn no_secret_is_left() {
        let secrets = [
            // Keys of signers, of nodes that cosign, and encrypted ones; their names contain slashes.
            "PRIVATE+KEY+caucus-2028-ia/P-0001/a+0123abcd+AQABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f",
            "key = \"PRIVATE+KEY+tally.example/night/n1+0a1b2c3d+BBBBBBBBBBBBBBBBBBBB/BBBBBBBBBBBBBBBBBBB+BBB=\"",
            "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqGSM49\n-----END PRIVATE KEY-----",
            "{\"key\":\"-----BEGIN ENCRYPTED PRIVATE KEY-----\\nMIGHAgEAMBMGByqGSM49\\n-----END ENCRYPTED PRIVATE KEY-----\"}",
            "  n1.key: UFJJVkFURStLRVkrdGFsbHkuZXhhbXBsZS9uaWdodC9uMQ==",
            "  peer.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0g=",
            // The same on paper: typed, and in the link of its code.
            "4T9K-W 0G1H-3 7ZZP-A",
            "GET https://report.example/report#PRIVATE+KEY+ia/P-0001/a+0123abcd+AQABAgME&election=ia 200",
            "opened https://report.example/desk#card=G2HP-YXPC-V819-BHS9-FA",
            // Vouchers and cards of headquarters.
            "she read out G2HP-YXPC-V819-BHS9-FA",
            "typed as g2hp yxpc v819 bhs9 fa",
            "sign_in {\"card\":\"ABCDEFGH\",\"pin\":\"4711\",\"session\":\"Zk3vT0aQm1xY9bWc5dEf7g\"}",
            "{\"body\":\"{\\\"pin\\\":\\\"4711\\\"}\"}",
            "wrong PIN 4711 at desk 3",
            "authorization: Bearer Zk3vT0aQm1xY9bWc5dEf7g",
            "curl -H 'X-Test: Bearer Zk3vT0aQm1xY9bWc5dEf7g' https://n1.example",
            // Settings.
            "SMTP_PASSWORD=hunter2 and more",
            "SMTP_PASS='hunter2'",
            "Environment=\"MAILBOX_PASSWORD=hunter2\" \"OTHER=1\"",
            "SetCredential=tally-passphrase:hunter2 and more",
            "ExecStart=/usr/bin/relay --token hunter2 --port 25",
            "passphrase = \"hunter2\"",
            "stringData:\n  mailbox.secret: |\n    hunter2\n    and more",
            "MAILBOX=imaps://sheets:hunter2@mail.example.org/INBOX",
            // Anyone who has a webhook's address can write there.
            "      - url: https://hooks.example/services/T0HUNTER2/B1/Zk3vT0aQm1xY",
            "        routing_key: hunter2",
        ];
        let secret_fragments = [
            "AQAB", "BBBB", "MIGH", "UFJJ", "LS0t", "4T9K", "7ZZP", "G2HP", "g2hp", "FA", " fa",
            "ABCDEFGH", "4711", "Zk3v", "hunter2", "HUNTER2", "and more", "sheets",
        ];
        for secret in secrets {
            let output = Redaction::default().apply(&format!("before\n{secret}\nafter\n"));
            for part in secret_fragments {
                assert!(
                    !output.contains(part),
                    "{part} of {secret} is left: {output}"
                );
            }
            assert!(
                output.starts_with("before\n") && output.ends_with("\nafter\n"),
                "{output}"
            );
        }
    }

    /// Text that helps to find a fault is not changed.
    #[test]
    fn redaction_keeps_text_without_secrets() {
        let text = "{\"level\":\"WARN\",\"target\":\"node::tasks::session\",\"root\":\"gKNvdszaApXHKXyXyQUZv0E7m8kD2tk3Bi+EoLYZ2Zg=\"}\n\
                    passphrase_file = \"/etc/tally/n1/passphrase\"\n\
                    certificate = \"api.crt\"\n\
                    -----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n\
                    tally_submissions_total{outcome=\"recorded\"} 1765\n\
                    the PIN is asked for again; 3 sessions, P-0001, 2026-12-23T20:15:00Z, version 1.0.0-3\n\
                    collector = \"http://127.0.0.1:4317\"\n\
                    tally://rehearsal-2028/node/1\n";
        assert_eq!(Redaction::default().apply(text), text);
    }
}

//! Reads a policy file. White space and comments may vary as the specification allows; everything else is
//! strict.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use caucus::{LineError, parse_number};
use tlog::{Algorithm, VerifierKey};

use super::{Policy, PolicyLog, PolicyWitness, Quorum, SignerGroup, Threshold};

const MAX_BYTES: usize = 65_536;

/// Maximum number of logs, witnesses or groups. The specification requires at least 32.
const MAX_LISTED: usize = 64;

impl Policy {
    /// Reads a policy file. The error names the line.
    pub fn parse(text: &str) -> Result<Self, LineError> {
        if text.len() > MAX_BYTES {
            return Err(LineError::new(1, format!("more than {MAX_BYTES} bytes")));
        }
        let mut reader = PolicyReader::default();
        for line in text.strip_suffix('\n').unwrap_or(text).split('\n') {
            reader.line = reader.line.saturating_add(1);
            let is_control = |byte: u8| byte < 0x20 && byte != b'\t' || byte == 0x7f;
            if line.bytes().any(is_control) {
                return Err(reader.error("a control character"));
            }
            let items: Vec<&str> = line
                .split([' ', '\t'])
                .filter(|item| !item.is_empty())
                .collect();
            reader.read_line(&items)?;
        }
        if !text.is_empty() && !text.ends_with('\n') {
            return Err(reader.error("the line does not end"));
        }
        match reader.quorum {
            Some(quorum) => Ok(Self {
                logs: reader.logs,
                witnesses: reader.witnesses,
                groups: reader.groups,
                quorum,
            }),
            None => Err(reader.error("there is no `quorum` line")),
        }
    }
}

#[derive(Default)]
struct PolicyReader {
    line: u32,
    logs: Vec<PolicyLog>,
    witnesses: Vec<PolicyWitness>,
    groups: Vec<SignerGroup>,
    quorum: Option<Quorum>,
    /// Names of witnesses and groups.
    names: BTreeSet<String>,
    /// Names that are already members of a group.
    members: BTreeSet<String>,
}

impl PolicyReader {
    fn error(&self, what: impl Into<String>) -> LineError {
        LineError::new(self.line, what)
    }

    fn read_line(&mut self, items: &[&str]) -> Result<(), LineError> {
        match items {
            [] => Ok(()),
            [first, ..] if first.starts_with('#') => Ok(()),
            ["log", key] => self.add_log(key, None),
            ["log", key, url] => self.add_log(key, Some(url)),
            ["witness", name, key] => self.add_witness(name, key, None),
            ["witness", name, key, url] => self.add_witness(name, key, Some(url)),
            ["group", name, needed, members @ ..] => self.add_group(name, needed, members),
            ["quorum", name] => self.set_quorum(name),
            [..] => Err(self.error("expected `log`, `witness`, `group` or `quorum`")),
        }
    }

    fn add_log(&mut self, key: &str, url: Option<&str>) -> Result<(), LineError> {
        let key = self.parse_key(key, Algorithm::Ed25519)?;
        let mut logs = self.logs.iter();
        if logs.any(|log| log.key.public_bytes() == key.public_bytes()) {
            return Err(self.error("the log's key is listed twice"));
        }
        self.check_limit(self.logs.len())?;
        let url = url.map(String::from);
        self.logs.push(PolicyLog { key, url });
        Ok(())
    }

    fn add_witness(&mut self, name: &str, key: &str, url: Option<&str>) -> Result<(), LineError> {
        let key = self.parse_key(key, Algorithm::CosignatureV1)?;
        let mut witnesses = self.witnesses.iter();
        if witnesses.any(|it| it.key.public_bytes() == key.public_bytes()) {
            return Err(self.error("the witness's key is listed twice"));
        }
        self.check_limit(self.witnesses.len())?;
        let name = self.define_name(name)?;
        let url = url.map(String::from);
        self.witnesses.push(PolicyWitness { name, key, url });
        Ok(())
    }

    fn add_group(&mut self, name: &str, needed: &str, members: &[&str]) -> Result<(), LineError> {
        if members.is_empty() {
            return Err(self.error("a group has at least one member"));
        }
        for member in members {
            if !self.names.contains(*member) {
                return Err(self.error(format!("`{member}` is not defined above")));
            }
            if !self.members.insert((*member).to_string()) {
                return Err(self.error(format!("`{member}` is a member already")));
            }
        }
        let needed = match needed {
            "all" => Threshold::All,
            "any" => Threshold::Any,
            count => parse_number(count)
                .and_then(|count| usize::try_from(count).ok())
                .filter(|count| (1..=members.len()).contains(count))
                .map(Threshold::Count)
                .ok_or_else(|| self.error("a group needs `all`, `any` or 1 to all members"))?,
        };
        self.check_limit(self.groups.len())?;
        let name = self.define_name(name)?;
        let members = members.iter().map(ToString::to_string).collect();
        self.groups.push(SignerGroup {
            name,
            needed,
            members,
        });
        Ok(())
    }

    fn set_quorum(&mut self, name: &str) -> Result<(), LineError> {
        if self.quorum.is_some() {
            return Err(self.error("a second `quorum` line"));
        }
        self.quorum = Some(if name == "none" {
            Quorum::NoWitness
        } else if self.names.contains(name) {
            Quorum::Named(name.to_string())
        } else {
            return Err(self.error(format!("`{name}` is not defined above")));
        });
        Ok(())
    }

    fn parse_key(&self, text: &str, algorithm: Algorithm) -> Result<VerifierKey, LineError> {
        let key = VerifierKey::parse(text).map_err(|error| self.error(error.to_string()))?;
        let has_type = key.algorithm() == algorithm;
        has_type.ok_or_else(|| self.error("a key of the wrong type for its line"))?;
        Ok(key)
    }

    fn define_name(&mut self, name: &str) -> Result<String, LineError> {
        if name == "none" || !self.names.insert(name.to_string()) {
            return Err(self.error(format!("`{name}` is taken")));
        }
        Ok(name.to_string())
    }

    fn check_limit(&self, listed_count: usize) -> Result<(), LineError> {
        (listed_count < MAX_LISTED).ok_or_else(|| self.error("too many lines of one kind"))
    }
}

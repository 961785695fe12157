//! Rules within one manifest that go beyond its grammar.
//!
//! A text that breaks one of them is malformed, and the error names the line. No ordinal, name or key appears
//! twice. Names and types of keys match their place. Every role has as many keys as its acts need signers.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};

use caucus::LineError;
use tlog::{MAX_SIGNATURES, VerifierKey};

use super::{Manifest, NodeId, NodeLine, VersionStart};
use crate::leaf::header::Role;
use crate::lines::line_at;

/// The number of the `genesis` line, the same in every note.
const GENESIS_LINE: u32 = 3;

/// The number of the `version` line, the first after the header.
const VERSION_LINE: u32 = 6;

/// How many keys each role needs: as many as its acts need signers.
const MIN_KEYS: [(Role, usize); 6] = [
    (Role::Admin, 2),
    (Role::Authority, 1),
    (Role::Operator, 2),
    (Role::Publisher, 2),
    (Role::Registrar, 2),
    (Role::Reviewer, 2),
];

pub(super) fn validate(manifest: &Manifest, first_key_line: u32) -> Result<(), LineError> {
    check_version(manifest)?;
    let mut checker = KeyChecker {
        line: first_key_line,
        ..KeyChecker::default()
    };
    checker.check_people(manifest)?;
    checker.check_machines(manifest)?;
    checker.check_witnesses(manifest)?;
    if manifest.opens_at > manifest.closes_at {
        // The lines `opens` and `closes` follow the witnesses.
        let line = line_at(checker.line, 1);
        return Err(LineError::new(line, "it closes before it opens"));
    }
    Ok(())
}

/// Version 1 has neither genesis nor predecessor; every other version has both.
fn check_version(manifest: &Manifest) -> Result<(), LineError> {
    let is_first = manifest.version == 1;
    if is_first != manifest.header.genesis.is_none() {
        let what = "only version 1 has `genesis -`";
        return Err(LineError::new(GENESIS_LINE, what));
    }
    if is_first != manifest.previous_hash.is_none() {
        let line = line_at(VERSION_LINE, 1);
        return Err(LineError::new(line, "only version 1 has `previous -`"));
    }
    let needs_predecessor = manifest.takes_effect == VersionStart::OnceActivated
        || manifest.recovered_prefix.is_some()
        || !manifest.lost_versions.is_empty();
    if is_first && needs_predecessor {
        let what = "version 1 is no successor and recovers nothing";
        return Err(LineError::new(VERSION_LINE, what));
    }
    let what = match &manifest.recovered_prefix {
        Some(prefix) if prefix.origin == manifest.origin => "a recovered log needs a new origin",
        None if !manifest.lost_versions.is_empty() => "`lost` belongs to a recovered log",
        Some(_) | None => return Ok(()),
    };
    Err(LineError::new(VERSION_LINE, what))
}

/// Checks the lines that have keys, in their order.
#[derive(Default)]
struct KeyChecker {
    /// The line that is checked next.
    line: u32,
    /// The ordinals, ids, names and keys of earlier lines.
    ordinals: BTreeSet<u64>,
    ids: BTreeSet<String>,
    names: BTreeSet<String>,
    keys: BTreeSet<[u8; 32]>,
}

impl KeyChecker {
    fn check_people(&mut self, manifest: &Manifest) -> Result<(), LineError> {
        let first_line = self.line;
        for person in &manifest.keys {
            if has_node_name(manifest, &person.key) {
                return Err(self.error("a person's key has a node's name"));
            }
            self.add_name(&person.key)?;
            self.add_key(&person.key)?;
            self.line = line_at(self.line, 1);
        }
        let names: BTreeSet<_> = manifest
            .keys_of(Role::Authority)
            .map(VerifierKey::name)
            .collect();
        let authority_line = first_line.saturating_sub(1);
        if !manifest.authority.names.iter().eq(names.iter().copied()) {
            let what = "the names are not those of the keys of role authority";
            return Err(LineError::new(authority_line, what));
        }
        let count = u64::try_from(names.len()).unwrap_or(u64::MAX);
        if manifest.authority.threshold > count {
            let what = "the threshold is above the number of names";
            return Err(LineError::new(authority_line, what));
        }
        for (role, min_keys) in MIN_KEYS {
            if manifest.keys_of(role).count() < min_keys {
                let what = format!("role {role} needs at least {min_keys} keys");
                return Err(LineError::new(first_line, what));
            }
        }
        Ok(())
    }

    fn check_machines(&mut self, manifest: &Manifest) -> Result<(), LineError> {
        if manifest.nodes.is_empty() {
            return Err(self.error("at least one node"));
        }
        // A receipt has one line of the log and may have one of each cosigner. Verifiers read at most
        // `MAX_SIGNATURES` lines.
        let nodes = manifest.nodes.len();
        let witnesses = manifest.witnesses.len();
        if nodes.saturating_add(witnesses).saturating_add(1) > MAX_SIGNATURES {
            let what =
                format!("more nodes and witnesses than a checkpoint has lines ({MAX_SIGNATURES})");
            return Err(self.error(what));
        }
        // A log key that all machines share is one key. If only some machines share a log key, it is a duplicate.
        if let Some(key) = manifest.log_key() {
            self.add_key(key)?;
        }
        for node in manifest.nodes_and_spares() {
            self.check_machine(manifest, node)?;
            self.line = line_at(self.line, 1);
        }
        Ok(())
    }

    fn check_machine(&mut self, manifest: &Manifest, node: &NodeLine) -> Result<(), LineError> {
        if !self.ordinals.insert(node.ordinal) {
            return Err(self.listed_twice(&format!("ordinal {}", node.ordinal)));
        }
        self.add_id(&node.id)?;
        if node.log_key.name() != manifest.origin.key_name() {
            return Err(self.error(format!("the log key must be named `{}`", manifest.origin)));
        }
        let name = format!("{}/{}", manifest.origin, node.id);
        if node.cosigner.name().as_str() != name {
            return Err(self.error(format!("the cosigner key must be named `{name}`")));
        }
        // All log keys have the origin as their name. Only the names of cosigner keys must be unique.
        self.add_name(&node.cosigner)?;
        if manifest.log_key().is_none() {
            self.add_key(&node.log_key)?;
        }
        self.add_key(&node.cosigner)
    }

    fn check_witnesses(&mut self, manifest: &Manifest) -> Result<(), LineError> {
        for witness in &manifest.witnesses {
            self.add_id(&witness.id)?;
            self.add_name(&witness.key)?;
            self.add_key(&witness.key)?;
            if has_node_name(manifest, &witness.key) {
                return Err(self.error("an outside witness has a node's name"));
            }
            self.line = line_at(self.line, 1);
        }
        Ok(())
    }

    fn add_id(&mut self, id: &NodeId) -> Result<(), LineError> {
        let is_new = self.ids.insert(id.to_string());
        is_new.ok_or_else(|| self.listed_twice(&format!("the id `{id}`")))
    }

    fn add_name(&mut self, key: &VerifierKey) -> Result<(), LineError> {
        let is_new = self.names.insert(key.name().to_string());
        is_new.ok_or_else(|| self.listed_twice(&format!("the key name `{}`", key.name())))
    }

    /// Refuses a key that was used before. A key with two roles would count as two signers.
    fn add_key(&mut self, key: &VerifierKey) -> Result<(), LineError> {
        let is_new = self.keys.insert(*key.public_bytes());
        is_new.ok_or_else(|| self.listed_twice(&format!("the key of `{}`", key.name())))
    }

    fn listed_twice(&self, what: &str) -> LineError {
        self.error(format!("{what} is listed twice"))
    }

    fn error(&self, what: impl Into<String>) -> LineError {
        LineError::new(self.line, what)
    }
}

/// Whether a key is named like the log or like one of its nodes.
fn has_node_name(manifest: &Manifest, key: &VerifierKey) -> bool {
    let rest = key.name().as_str().strip_prefix(manifest.origin.as_str());
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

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
    let first_node_line = line_at(first_key_line, manifest.keys.len());
    let first_witness_line = line_at(first_node_line, manifest.nodes_and_spares().count());
    check_version(manifest)?;
    let mut used_names = UsedNames::default();
    check_people(manifest, first_key_line, &mut used_names)?;
    check_machines(manifest, first_node_line, &mut used_names)?;
    check_witnesses(manifest, first_witness_line, &mut used_names)?;
    if manifest.opens_at > manifest.closes_at {
        let opens = line_at(first_witness_line, manifest.witnesses.len());
        let line = line_at(opens, 1);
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

fn check_people(
    manifest: &Manifest,
    first_line: u32,
    used_names: &mut UsedNames,
) -> Result<(), LineError> {
    let node_prefix = format!("{}/", manifest.origin);
    for (offset, person) in manifest.keys.iter().enumerate() {
        let line = line_at(first_line, offset);
        let name = person.key.name();
        if name == manifest.origin.key_name() || name.as_str().starts_with(&node_prefix) {
            return Err(LineError::new(line, "a person's key has a node's name"));
        }
        used_names.add_name(line, &person.key)?;
        used_names.add_key(line, &person.key)?;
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

fn check_machines(
    manifest: &Manifest,
    first_line: u32,
    used_names: &mut UsedNames,
) -> Result<(), LineError> {
    if manifest.nodes.is_empty() {
        return Err(LineError::new(first_line, "at least one node"));
    }
    // A receipt has one line of the log and may have one of each cosigner. Verifiers read at most
    // `MAX_SIGNATURES` lines.
    let nodes = manifest.nodes.len();
    let witnesses = manifest.witnesses.len();
    if nodes.saturating_add(witnesses).saturating_add(1) > MAX_SIGNATURES {
        let what =
            format!("more nodes and witnesses than a checkpoint has lines ({MAX_SIGNATURES})");
        return Err(LineError::new(first_line, what));
    }
    // A log key that all machines share is one key. If only some machines share a log key, it is a duplicate.
    if let Some(key) = manifest.log_key() {
        used_names.add_key(first_line, key)?;
    }
    for (offset, node) in manifest.nodes_and_spares().enumerate() {
        check_machine(manifest, line_at(first_line, offset), node, used_names)?;
    }
    Ok(())
}

fn check_witnesses(
    manifest: &Manifest,
    first_line: u32,
    used_names: &mut UsedNames,
) -> Result<(), LineError> {
    let node_prefix = format!("{}/", manifest.origin);
    for (offset, witness) in manifest.witnesses.iter().enumerate() {
        let line = line_at(first_line, offset);
        used_names.add_id(line, &witness.id)?;
        used_names.add_name(line, &witness.key)?;
        used_names.add_key(line, &witness.key)?;
        let name = witness.key.name();
        if name == manifest.origin.key_name() || name.as_str().starts_with(&node_prefix) {
            return Err(LineError::new(line, "an outside witness has a node's name"));
        }
    }
    Ok(())
}

fn check_machine(
    manifest: &Manifest,
    line: u32,
    node: &NodeLine,
    used_names: &mut UsedNames,
) -> Result<(), LineError> {
    if !used_names.ordinals.insert(node.ordinal) {
        return Err(listed_twice(line, &format!("ordinal {}", node.ordinal)));
    }
    used_names.add_id(line, &node.id)?;
    if node.log_key.name() != manifest.origin.key_name() {
        let what = format!("the log key must be named `{}`", manifest.origin);
        return Err(LineError::new(line, what));
    }
    let name = format!("{}/{}", manifest.origin, node.id);
    if node.cosigner.name().as_str() != name {
        let what = format!("the cosigner key must be named `{name}`");
        return Err(LineError::new(line, what));
    }
    // All log keys have the origin as their name. Only the names of cosigner keys must be unique.
    used_names.add_name(line, &node.cosigner)?;
    if manifest.log_key().is_none() {
        used_names.add_key(line, &node.log_key)?;
    }
    used_names.add_key(line, &node.cosigner)
}

/// The ordinals, ids, names and keys of earlier lines.
#[derive(Default)]
struct UsedNames {
    ordinals: BTreeSet<u64>,
    ids: BTreeSet<String>,
    names: BTreeSet<String>,
    keys: BTreeSet<[u8; 32]>,
}

impl UsedNames {
    fn add_id(&mut self, line: u32, id: &NodeId) -> Result<(), LineError> {
        let is_new = self.ids.insert(id.to_string());
        is_new.ok_or_else(|| listed_twice(line, &format!("the id `{id}`")))
    }

    fn add_name(&mut self, line: u32, key: &VerifierKey) -> Result<(), LineError> {
        let is_new = self.names.insert(key.name().to_string());
        is_new.ok_or_else(|| listed_twice(line, &format!("the key name `{}`", key.name())))
    }

    /// Refuses a key that was used before. A key with two roles would count as two signers.
    fn add_key(&mut self, line: u32, key: &VerifierKey) -> Result<(), LineError> {
        let is_new = self.keys.insert(*key.public_bytes());
        is_new.ok_or_else(|| listed_twice(line, &format!("the key of `{}`", key.name())))
    }
}

fn listed_twice(line: u32, what: &str) -> LineError {
    LineError::new(line, format!("{what} is listed twice"))
}

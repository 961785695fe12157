//! The manifest's own lines, read and written.

use alloc::vec::Vec;
use core::fmt;

use caucus::{LineError, parse_number};
use tlog::{Algorithm, Hash, KeyName, Origin, TreeSize, UnixSeconds, VerifierKey, b64};

use super::{
    Authority, CountedFile, ElectionKind, MAX_ORDINAL, Manifest, NodeId, NodeLine, PersonKey,
    RecoveredPrefix, VersionStart, WitnessLine, check,
};
use crate::leaf::header::{Header, Role};
use crate::leaf::keys::parse_ed25519_key;
use crate::lines::{self, Lines};

/// The lists of a manifest have no limit of their own, because the number of lines of the whole text is
/// limited.
const NO_LIMIT: usize = usize::MAX;

impl Manifest {
    pub(crate) fn read(header: Header, lines: &mut Lines<'_>) -> Result<Self, LineError> {
        let version = lines.value("version", "<number from 1>", lines::parse_positive)?;
        let previous = lines.value("previous", "<hash or ->", |text| {
            lines::parse_or_dash(text, b64::decode_hash).ok()
        })?;
        let takes_effect = if lines.take_flag("successor") {
            VersionStart::OnceActivated
        } else {
            VersionStart::WithItsLeaf
        };
        let kind = lines.value("kind", "<live|rehearsal>", ElectionKind::parse)?;
        let origin = lines.value("origin", "<origin>", parse_origin)?;
        let recovered_prefix =
            lines.optional("recovered", "<origin> <size> <root>", parse_recovered)?;
        let lost_versions = lines.sorted_list("lost", "<hash>", NO_LIMIT, |text| {
            Some((text, b64::decode_hash(text)?))
        })?;
        let authority = lines.value("authority", AUTHORITY_SHAPE, parse_authority)?;
        let first_key_line = lines.number();
        let seconds = |text: &str| parse_number(text).map(UnixSeconds::new);
        let manifest = Self {
            header,
            version,
            previous_hash: previous,
            takes_effect,
            kind,
            origin,
            recovered_prefix,
            lost_versions,
            authority,
            keys: lines.sorted_list("key", "<role> <verifier key>", NO_LIMIT, parse_person)?,
            nodes: lines.sorted_list("node", NODE_SHAPE, NO_LIMIT, parse_node)?,
            spares: lines.sorted_list("spare", NODE_SHAPE, NO_LIMIT, parse_node)?,
            witnesses: lines.sorted_list("witness", WITNESS_SHAPE, NO_LIMIT, parse_witness)?,
            opens_at: lines.value("opens", "<seconds>", seconds)?,
            closes_at: lines.value("closes", "<seconds>", seconds)?,
            receipt_policy_hash: lines.value("policy", "receipt <hash>", |it| {
                parse_named_hash(it, "receipt")
            })?,
            final_policy_hash: lines
                .value("policy", "final <hash>", |it| parse_named_hash(it, "final"))?,
            roll: lines.value("roll", "<count> <hash>", parse_counted_file)?,
            roster: lines.value("roster", "<count> <hash>", parse_counted_file)?,
            rules_hash: lines.value("rules", "<hash>", b64::decode_hash)?,
        };
        check::validate(&manifest, first_key_line)?;
        Ok(manifest)
    }

    pub(crate) fn write(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "version {}", self.version)?;
        let previous = lines::hash_or_dash(self.previous_hash.as_ref());
        writeln!(f, "previous {previous}")?;
        match self.takes_effect {
            VersionStart::WithItsLeaf => {}
            VersionStart::OnceActivated => writeln!(f, "successor")?,
        }
        writeln!(f, "kind {}", self.kind)?;
        writeln!(f, "origin {}", self.origin)?;
        if let Some(RecoveredPrefix { origin, size, root }) = &self.recovered_prefix {
            writeln!(f, "recovered {origin} {size} {}", b64::encode_hash(root))?;
        }
        for version_hash in &self.lost_versions {
            writeln!(f, "lost {}", b64::encode_hash(version_hash))?;
        }
        write!(f, "authority {}", self.authority.threshold)?;
        for name in &self.authority.names {
            write!(f, " {name}")?;
        }
        writeln!(f)?;
        for PersonKey { role, key } in &self.keys {
            writeln!(f, "key {role} {key}")?;
        }
        let nodes = self.nodes.iter().map(|node| ("node", node));
        let spares = self.spares.iter().map(|node| ("spare", node));
        for (keyword, node) in nodes.chain(spares) {
            write!(f, "{keyword} {} {} ", node.ordinal, node.id)?;
            writeln!(f, "{} {}", node.log_key, node.cosigner)?;
        }
        for WitnessLine { id, key } in &self.witnesses {
            writeln!(f, "witness {id} {key}")?;
        }
        writeln!(f, "opens {}", self.opens_at)?;
        writeln!(f, "closes {}", self.closes_at)?;
        for (level, hash) in [
            ("receipt", self.receipt_policy_hash),
            ("final", self.final_policy_hash),
        ] {
            writeln!(f, "policy {level} {}", b64::encode_hash(&hash))?;
        }
        for (name, CountedFile { count, hash }) in [("roll", self.roll), ("roster", self.roster)] {
            writeln!(f, "{name} {count} {}", b64::encode_hash(&hash))?;
        }
        writeln!(f, "rules {}", b64::encode_hash(&self.rules_hash))
    }
}

const AUTHORITY_SHAPE: &str = "<threshold> <names, ascending>";
const WITNESS_SHAPE: &str = "<id> <verifier key>";
const NODE_SHAPE: &str = "<ordinal> <id> <log key> <cosigner key>";

fn parse_origin(text: &str) -> Option<Origin> {
    Origin::parse_election(text).ok()
}

fn parse_recovered(text: &str) -> Option<RecoveredPrefix> {
    let [old, size, root] = lines::split_fields(text)?;
    Some(RecoveredPrefix {
        origin: parse_origin(old)?,
        size: lines::parse_positive(size).map(TreeSize::new)?,
        root: b64::decode_hash(root)?,
    })
}

fn parse_authority(text: &str) -> Option<Authority> {
    let (threshold, names) = text.split_once(' ')?;
    let names = names
        .split(' ')
        .map(|name| KeyName::parse(name).ok())
        .collect::<Option<Vec<_>>>()?;
    let is_ascending = names.is_sorted_by(|before, after| before < after);
    let threshold = lines::parse_positive(threshold)?;
    is_ascending.then_some(Authority { threshold, names })
}

fn parse_person(text: &str) -> Option<(&str, PersonKey)> {
    let [role, key] = lines::split_fields(text)?;
    let role = Role::parse(role)?;
    let key = parse_ed25519_key(key)?;
    Some((text, PersonKey { role, key }))
}

fn parse_node(text: &str) -> Option<(u64, NodeLine)> {
    let [ordinal, id, log, cosigner] = lines::split_fields(text)?;
    let node = NodeLine {
        ordinal: lines::parse_positive(ordinal).filter(|ordinal| *ordinal <= MAX_ORDINAL)?,
        id: NodeId::parse(id)?,
        log_key: parse_ed25519_key(log)?,
        cosigner: parse_cosigner_key(cosigner)?,
    };
    Some((node.ordinal, node))
}

fn parse_witness(text: &str) -> Option<(NodeId, WitnessLine)> {
    let [id, key] = lines::split_fields(text)?;
    let witness = WitnessLine {
        id: NodeId::parse(id)?,
        key: parse_cosigner_key(key)?,
    };
    Some((witness.id.clone(), witness))
}

fn parse_cosigner_key(text: &str) -> Option<VerifierKey> {
    VerifierKey::parse(text)
        .ok()
        .filter(|key| key.algorithm() == Algorithm::CosignatureV1)
}

fn parse_named_hash(text: &str, name: &str) -> Option<Hash> {
    let [word, hash] = lines::split_fields(text)?;
    (word == name).then(|| b64::decode_hash(hash))?
}

fn parse_counted_file(text: &str) -> Option<CountedFile> {
    let [count, hash] = lines::split_fields(text)?;
    Some(CountedFile {
        count: parse_number(count)?,
        hash: b64::decode_hash(hash)?,
    })
}

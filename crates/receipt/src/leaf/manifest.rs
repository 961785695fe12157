//! The manifest: the people, nodes and keys of an election, and the files that belong to it.
//!
//! This module has its grammar and the rules for a single version. `bundle` checks that versions follow each
//! other. The ledger decides whether a version is in force.

mod check;
mod lines;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use tlog::{Hash, KeyName, Origin, SignedNote, TreeSize, UnixSeconds, VerifierKey};

use super::Leaf;
use super::header::{Header, Role};

/// The largest ordinal. The short form of a receipt has six bits for a node.
pub const MAX_ORDINAL: u64 = 63;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Manifest {
    /// The header. Only version 1 has no genesis.
    pub header: Header,
    /// From 1.
    pub version: u64,
    /// SHA-256 of the text of the version before; absent in version 1.
    pub previous_hash: Option<Hash>,
    /// Whether the version waits for an `activate`.
    pub takes_effect: VersionStart,
    pub kind: ElectionKind,
    pub origin: Origin,
    /// The log that this one continues, if a majority of its nodes was lost.
    pub recovered_prefix: Option<RecoveredPrefix>,
    /// Versions of the old log that were missing in its backup, by the hash of their texts.
    pub lost_versions: Vec<Hash>,
    /// The keys that may sign the next version.
    pub authority: Authority,
    /// Keys of people, ascending by role and key.
    pub keys: Vec<PersonKey>,
    /// The nodes that quorums count, ascending by ordinal.
    pub nodes: Vec<NodeLine>,
    /// Spare machines that may replace a node. Quorums do not count them. Ascending by ordinal.
    pub spares: Vec<NodeLine>,
    /// Outside witnesses, ascending by id.
    pub witnesses: Vec<WitnessLine>,
    /// When the caucuses begin. For information only: no decision depends on it.
    pub opens_at: UnixSeconds,
    /// When the caucuses end. For information only.
    pub closes_at: UnixSeconds,
    /// SHA-256 of the policy file of receipt level.
    pub receipt_policy_hash: Hash,
    /// SHA-256 of the policy file of final level.
    pub final_policy_hash: Hash,
    /// The roll: how many lines it has, and its hash.
    pub roll: CountedFile,
    /// The roster: how many units it has, and its hash.
    pub roster: CountedFile,
    /// SHA-256 of the rule file.
    pub rules_hash: Hash,
}

caucus::words! {
    /// Whether a manifest is for the real election or a rehearsal.
    pub ElectionKind {
        Live "live",
        /// A rehearsal. It has its own genesis, origin and keys, and every page says that it is a rehearsal.
        Rehearsal "rehearsal",
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VersionStart {
    /// As soon as its own leaf is recorded.
    WithItsLeaf,
    /// Signed before the night (line `successor`). Its leaf needs an `activate` before it.
    OnceActivated,
}

/// The part of an old log from which a recovered log continues.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecoveredPrefix {
    /// The old log.
    pub origin: Origin,
    /// How many of its leaves the new log begins with. This version is leaf number `size`.
    pub size: TreeSize,
    pub root: Hash,
}

/// The keys that may sign a manifest, and how many of them must sign.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Authority {
    /// How many must sign: at least 1, at most as many as there are names.
    pub threshold: u64,
    /// The names of all keys of role authority, ascending.
    pub names: Vec<KeyName>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PersonKey {
    pub role: Role,
    /// The key, of type Ed25519.
    pub key: VerifierKey,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeLine {
    /// The node's number in consensus and in short receipts: 1 to [`MAX_ORDINAL`], never used
    /// again for another node.
    pub ordinal: u64,
    /// Its name, never used again either.
    pub id: NodeId,
    /// Signs checkpoints for the log; named like the origin. Either all machines have the same log key, or
    /// each has its own: see [`Manifest::log_key`].
    pub log_key: VerifierKey,
    /// Cosigns checkpoints for this node; named `<origin>/<id>`.
    pub cosigner: VerifierKey,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WitnessLine {
    pub id: NodeId,
    /// Its key, of the cosignature type.
    pub key: VerifierKey,
}

/// A file's hash, and its number of entries, which people can compare.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CountedFile {
    pub count: u64,
    /// SHA-256 of its bytes.
    pub hash: Hash,
}

/// The name of a node or witness: 1 to 32 of `a-z`, `0-9` and `-`; the first is a letter or digit. It becomes
/// part of a host name and of a key's name. `none`, `nodes`, `outside` and `final` are refused, because they
/// have a meaning in policy files.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display)]
pub struct NodeId(String);

impl NodeId {
    pub fn parse(text: &str) -> Option<Self> {
        let is_valid = (1..=32).contains(&text.len())
            && !text.starts_with('-')
            && text
                .bytes()
                .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
            && !matches!(text, "none" | "nodes" | "outside" | "final");
        is_valid.then(|| Self(text.into()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Why the signatures of a manifest are not valid or not enough.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotEndorsed {
    #[error("{got} of the authority's keys signed, {need} are needed")]
    TooFew { need: u64, got: u64 },
    #[error("`{name}` is not a key of the authority")]
    UnknownKey { name: KeyName },
    #[error("the signature of `{name}` does not verify")]
    BadSignature { name: KeyName },
}

impl Manifest {
    /// If an election has trials and opens at `opens`, reports that were signed before this time are trials. The twelve
    /// hours between the two allow for a wrong time zone.
    pub const fn end_of_trials(opens: UnixSeconds) -> UnixSeconds {
        UnixSeconds::new(opens.get().saturating_sub(12 * 3600))
    }

    pub fn text(&self) -> String {
        Leaf::from(self.clone()).text()
    }

    /// The election's genesis: the one in the header, or for version 1 the hash of its own text.
    pub fn genesis(&self) -> Hash {
        self.header
            .genesis
            .unwrap_or_else(|| tlog::sha256(self.text().as_bytes()))
    }

    /// The files that belong to this version, by their hashes: rules, roster, roll, and the policies
    /// of receipt level and final level.
    pub const fn named_files(&self) -> [Hash; 5] {
        [
            self.rules_hash,
            self.roster.hash,
            self.roll.hash,
            self.receipt_policy_hash,
            self.final_policy_hash,
        ]
    }

    pub fn keys_of(&self, role: Role) -> impl Iterator<Item = &VerifierKey> {
        self.keys
            .iter()
            .filter(move |person| person.role == role)
            .map(|person| &person.key)
    }

    /// The log's own key, if all nodes and spares have the same one. A program that pinned it accepts every
    /// checkpoint, whichever node leads. It does not show which node signed; the cosigner keys do. `None` if
    /// each machine has its own log key, as in elections of earlier releases.
    pub fn log_key(&self) -> Option<&VerifierKey> {
        let mut log_keys = self.nodes_and_spares().map(|node| &node.log_key);
        let first = log_keys.next()?;
        log_keys.all(|log| log == first).then_some(first)
    }

    /// The keys that may sign for the log, in the order of the nodes, each once.
    pub fn log_keys(&self) -> impl Iterator<Item = &VerifierKey> {
        let count = if self.log_key().is_some() {
            1
        } else {
            self.nodes.len()
        };
        self.nodes.iter().map(|node| &node.log_key).take(count)
    }

    pub fn nodes_and_spares(&self) -> impl Iterator<Item = &NodeLine> {
        self.nodes.iter().chain(&self.spares)
    }

    /// A machine of an `earlier` version, and one of this version that reuses its ordinal, its id or its keys. Under the
    /// same origin, an ordinal or id must keep its keys. Under a new origin every machine needs new keys.
    pub fn find_reuse<'m>(&'m self, earlier: &'m Self) -> Option<(&'m NodeLine, &'m NodeLine)> {
        earlier.nodes_and_spares().find_map(|old| {
            let new = self.nodes_and_spares().find(|new| {
                if earlier.origin == self.origin {
                    (new.ordinal == old.ordinal || new.id == old.id) && *new != old
                } else {
                    new.log_key.public_bytes() == old.log_key.public_bytes()
                        || new.cosigner.public_bytes() == old.cosigner.public_bytes()
                }
            });
            Some((old, new?))
        })
    }

    /// The node with this ordinal. Spares are not searched.
    pub fn node(&self, ordinal: u64) -> Option<&NodeLine> {
        self.nodes.iter().find(|node| node.ordinal == ordinal)
    }

    /// How many nodes must cosign at receipt level: a majority of the node lines.
    pub fn receipt_quorum(&self) -> usize {
        (self.nodes.len() >> 1).saturating_add(1)
    }

    /// How many nodes must cosign at final level, in addition to an outside witness: floor((n + f) / 2) + 1
    /// of the node lines, so that two such quorums share f + 1 nodes. f is the number of nodes that may lie:
    /// 1 if there are three or more nodes, otherwise 0.
    pub fn final_quorum(&self) -> usize {
        let faulty = usize::from(self.nodes.len() >= 3);
        (self.nodes.len().saturating_add(faulty) >> 1).saturating_add(1)
    }

    /// Whether enough keys of this version's authority signed `note`, and no other key did.
    ///
    /// Every line must be of an authority key and must verify. One more line that does not verify refuses the
    /// note, because the same text can be signed again.
    pub fn check_endorsement(&self, note: &SignedNote) -> Result<(), NotEndorsed> {
        let mut signers = BTreeSet::new();
        for line in note.signatures() {
            let name = line.name.clone();
            let mut keys = self.keys_of(Role::Authority);
            let Some(key) = keys.find(|key| key.is_claimed_by(line)) else {
                return Err(NotEndorsed::UnknownKey { name });
            };
            if !key.verifies(note.text(), line) {
                return Err(NotEndorsed::BadSignature { name });
            }
            signers.insert(key);
        }
        let got = u64::try_from(signers.len()).unwrap_or(u64::MAX);
        let need = self.authority.threshold;
        (got >= need).ok_or(NotEndorsed::TooFew { need, got })
    }
}

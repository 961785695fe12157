//! The lines with which every signed note begins, and values that several leaf types share.

use alloc::string::String;
use core::fmt;

use caucus::{ElectionId, ElectionRules, LineError, SubmissionId};
use tlog::{Hash, KeyId, KeyName, LeafHash, SignatureLine, UnixSeconds, VerifierKey, b64};

use super::field::Field;
use crate::lines::{self, Lines};

/// The lines after the first one: the election, the note's id and the claimed time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Header {
    pub election: ElectionId,
    /// SHA-256 of the text of manifest version 1. It binds the note to one instance of the election, so that
    /// a note signed for a rehearsal cannot be replayed. Only version 1 of the manifest has none.
    pub genesis: Option<Hash>,
    /// 128 bits that the signer chooses, of which at least the last 64 are random. A retry is recognised by this id.
    pub id: SubmissionId,
    /// The time that the signer claims. With safeguards it decides about an act that [names](Header::name_leaf) no leaf.
    pub time: UnixSeconds,
}

impl Header {
    /// How many bytes of a leaf's hash an id can begin with.
    const HASH_PREFIX_LEN: usize = 8;

    /// Lets the id begin like the hash of `latest_leaf`: the newest leaf that the signer was shown before she decided.
    pub fn name_leaf(&mut self, latest_leaf: &LeafHash) {
        let mut id = *self.id.as_bytes();
        let prefix = latest_leaf.as_bytes().iter().take(Self::HASH_PREFIX_LEN);
        for (byte, source) in id.iter_mut().zip(prefix) {
            *byte = *source;
        }
        self.id = SubmissionId::from_bytes(id);
    }

    /// The first bytes of the hash of the leaf that the id [names](Header::name_leaf). In other ids they are random.
    pub fn named_leaf_prefix(&self) -> &[u8] {
        self.id.as_bytes().split_at(Self::HASH_PREFIX_LEN).0
    }

    /// Reads the four lines. `genesis -` is accepted here; the caller checks whether the leaf's type allows
    /// it.
    pub(crate) fn read(lines: &mut Lines<'_>) -> Result<Self, LineError> {
        Ok(Self {
            election: Field::read(lines, "election")?,
            genesis: lines.value("genesis", "<hash>", |text| {
                lines::parse_or_dash(text, b64::decode_hash).ok()
            })?,
            id: lines.value("id", "<32 lower-case hexadecimal characters>", |text| {
                SubmissionId::parse(text).ok()
            })?,
            time: Field::read(lines, "time")?,
        })
    }
}

impl fmt::Display for Header {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "election {}", self.election)?;
        writeln!(f, "genesis {}", lines::hash_or_dash(self.genesis.as_ref()))?;
        writeln!(f, "id {}", self.id)?;
        writeln!(f, "time {}", self.time)
    }
}

caucus::words! {
    /// What a person's key may be used for.
    pub Role {
        /// Operates the nodes; may activate a successor manifest.
        Admin "admin",
        /// Signs manifests, offline, `t` of `m` together.
        Authority "authority",
        /// Observes for a campaign; may dispute a figure.
        Observer "observer",
        /// Takes reports by telephone and keys sheets from photographs and paper.
        Operator "operator",
        /// Decides what the public pages show. Two publishers must sign.
        Publisher "publisher",
        /// Reads all figures under an embargo, and signs no leaf. Other elections do not have this role.
        Reader "reader",
        /// Enrols and revokes keys and amends the roster. Two registrars must sign.
        Registrar "registrar",
        /// Decides about units under review, because of findings or contradictory records.
        Reviewer "reviewer",
    }
}

impl Role {
    pub fn of_rules(rules: &ElectionRules) -> impl Iterator<Item = Self> {
        let all = Self::ALL.iter().copied();
        all.filter(|role| *role != Self::Reader || rules.has_embargo())
    }
}

caucus::words! {
    pub YesNo {
        Yes "yes",
        No "no",
    }
}

/// The reason that the signers gave: 1 to 200 printable ASCII characters.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display)]
pub struct StatedReason(pub(super) String);

impl StatedReason {
    /// Maximum length in bytes. A reason is read on one line of a log.
    pub const MAX_LEN: usize = 200;

    pub fn parse(text: &str) -> Option<Self> {
        let valid = (1..=Self::MAX_LEN).contains(&text.len());
        let printable = text.bytes().all(|byte| matches!(byte, 0x20..=0x7e));
        (valid && printable).then(|| Self(text.into()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Refers to a key by its name and id, in `revoke` and `replaces`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display)]
#[display("{name} {id}")]
pub struct KeyReference {
    pub name: KeyName,
    /// The first four bytes of the hash over name, type and key.
    pub id: KeyId,
}

impl KeyReference {
    pub fn of_line(line: &SignatureLine) -> Self {
        let name = line.name.clone();
        let id = line.id;
        Self { name, id }
    }

    pub fn parse(text: &str) -> Option<Self> {
        let [name, id] = lines::split_fields(text)?;
        Some(Self {
            name: KeyName::parse(name).ok()?,
            id: KeyId::parse(id)?,
        })
    }
}

impl From<&VerifierKey> for KeyReference {
    fn from(key: &VerifierKey) -> Self {
        let name = key.name().clone();
        let id = key.id();
        Self { name, id }
    }
}

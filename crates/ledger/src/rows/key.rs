//! Keys: what each key may sign, and whether it still may.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::Slot;
use once_cell::race::OnceBox;
use receipt::leaf::{KeyPurpose, KeyReference};
use tlog::{KeyError, LeafIndex, VerifierKey};

use super::KEYS;
use crate::codec::impl_codec;
use crate::tables::{Fault, Tables};

/// Whether a key may still sign for its place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum GrantState {
    Active,
    /// A chair's key after the spare was used: what it signs is recorded as a rival.
    Suspended,
    /// A manifest version removed it, or another key replaced it: it may no longer sign.
    Ended,
}

/// A place that a key has or had: a slot of a unit, or a role.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Grant {
    pub(crate) purpose: KeyPurpose,
    pub(crate) state: GrantState,
    /// Whether a leaf was recorded under this grant: the first one of a spare suspends its chair's.
    pub(crate) usage: Usage,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    Unused,
    Used,
}

/// What a revocation means for earlier signatures of the key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Revocation {
    /// They still count.
    NotStolen,
    /// This leaf revoked the key as stolen. Nothing that it signed counts any more.
    Stolen(LeafIndex),
}

/// A key as text. It is parsed when it first verifies a signature, because that takes longer than reading the whole
/// row.
#[derive(Debug, Clone)]
pub(crate) struct KeyText {
    pub(crate) text: String,
    parsed: OnceBox<VerifierKey>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct KeyRow {
    pub(crate) vkey: KeyText,
    pub(crate) revoked: Option<Revocation>,
    pub(crate) grants: Vec<Grant>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Signer {
    pub key: KeyReference,
    /// The slot, for a key of the unit's chair or secretary.
    pub slot: Option<Slot>,
}

impl KeyText {
    pub(crate) const fn new(text: String) -> Self {
        let parsed = OnceBox::new();
        Self { text, parsed }
    }

    /// The parsed key. It was examined before it was enrolled.
    pub(crate) fn verifier_key(&self) -> Result<&VerifierKey, KeyError> {
        let parse = || VerifierKey::parse_unchecked(&self.text).map(Box::new);
        self.parsed.get_or_try_init(parse)
    }
}

impl PartialEq for KeyText {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for KeyText {}

impl KeyRow {
    pub(crate) fn new(vkey: String) -> Self {
        Self {
            vkey: KeyText::new(vkey),
            revoked: None,
            grants: Vec::new(),
        }
    }

    /// Whether the key may sign anything now, even if only rivals.
    pub(crate) fn is_in_force(&self) -> bool {
        self.revoked.is_none() && self.grants.iter().any(|it| it.state != GrantState::Ended)
    }

    /// The grant for a place, if the key ever had it.
    pub(crate) fn grant(&self, place: &KeyPurpose) -> Option<&Grant> {
        self.grants.iter().find(|grant| grant.purpose == *place)
    }

    /// Grants the key a place, or makes an earlier grant active again.
    pub(crate) fn activate_grant(&mut self, place: KeyPurpose) {
        match self.grants.iter_mut().find(|grant| grant.purpose == place) {
            Some(grant) => grant.state = GrantState::Active,
            None => self.grants.push(Grant {
                purpose: place,
                state: GrantState::Active,
                usage: Usage::Unused,
            }),
        }
    }

    /// Whether its reports in this place are recorded as rivals.
    pub(crate) fn is_suspended(&self, place: &KeyPurpose) -> bool {
        self.grant_state(place) == Some(GrantState::Suspended)
    }

    /// Whether the key may sign in this place now, and is not suspended.
    pub(crate) fn is_active_in(&self, place: &KeyPurpose) -> bool {
        self.revoked.is_none() && self.grant_state(place) == Some(GrantState::Active)
    }

    fn grant_state(&self, place: &KeyPurpose) -> Option<GrantState> {
        Some(self.grant(place)?.state)
    }
}

impl_codec!(struct KeyReference { id, name });
impl_codec!(struct Signer { key, slot });
impl_codec!(struct KeyRow { vkey, revoked, grants });
impl_codec!(struct Grant { purpose, state, usage });
impl_codec!(enum GrantState { 0 => Active, 1 => Suspended, 2 => Ended });
impl_codec!(enum Usage { 0 => Unused, 1 => Used });
impl_codec!(enum Revocation { 0 => NotStolen, 1 => Stolen(leaf) });

/// The keys of one name: those that were ever enrolled for one slot of one unit.
pub(crate) fn keys_named<T: Tables>(
    tables: &T,
    name: &str,
) -> Result<Vec<(KeyReference, KeyRow)>, Fault> {
    KEYS.scan(tables, alloc::format!("{name}\0").as_bytes(), usize::MAX)
}

//! Leaves that add and revoke keys during the night: enrol and revoke.

use core::fmt;

use caucus::{LineError, Slot, UnitId};
use tlog::{Algorithm, VerifierKey};

use super::field::{Field, fields};
use super::header::{Header, KeyReference, Role, StatedReason};
use crate::lines::Lines;

/// A new key for a slot of a unit or for a role. Active from the next leaf on.
///
/// ```text
/// unit <unit>
/// slot a|b|s                     these two, or
/// role <role>                    any but authority
/// vkey <verifier key>
/// [replaces <key name> <key id>]
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Enrol {
    pub header: Header,
    pub purpose: KeyPurpose,
    /// The key, of type Ed25519. A slot's key is named `<election>/<unit>/<slot>`.
    pub key: VerifierKey,
    pub replaces: Option<KeyReference>,
    pub reason: StatedReason,
}

/// What a key is for: a slot of a unit, or a role.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum KeyPurpose {
    /// A chair's (a, b) or a secretary's (s) key.
    Slot { unit: UnitId, slot: Slot },
    /// A role at headquarters. Never [`Role::Authority`], because only manifests list its keys.
    Role(Role),
}

impl KeyPurpose {
    fn read(lines: &mut Lines<'_>) -> Result<Self, LineError> {
        if lines.is_at("unit") {
            let unit = UnitId::read(lines, "unit")?;
            let slot = lines.value("slot", "<a|b|s>", Slot::parse)?;
            return Ok(Self::Slot { unit, slot });
        }
        let role = lines.value("role", "<role other than authority>", |word| {
            Role::parse(word).filter(|role| *role != Role::Authority)
        })?;
        Ok(Self::Role(role))
    }
}

impl Enrol {
    pub(super) fn read(header: Header, lines: &mut Lines<'_>) -> Result<Self, LineError> {
        let purpose = KeyPurpose::read(lines)?;
        let line = lines.number();
        let key = lines.value("vkey", "<verifier key of type Ed25519>", parse_ed25519_key)?;
        if let KeyPurpose::Slot { unit, slot } = &purpose {
            let name = alloc::format!("{}/{unit}/{}", header.election, slot);
            if key.name().as_str() != name {
                let what = alloc::format!("the key must be named `{name}`");
                return Err(LineError::new(line, what));
            }
        }
        let replaces = lines.optional("replaces", "<key name> <key id>", KeyReference::parse)?;
        Ok(Self {
            header,
            purpose,
            key,
            replaces,
            reason: StatedReason::read(lines, "reason")?,
        })
    }

    pub(super) fn write(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.purpose {
            KeyPurpose::Slot { unit, slot } => {
                writeln!(f, "unit {unit}")?;
                writeln!(f, "slot {slot}")?;
            }
            KeyPurpose::Role(role) => writeln!(f, "role {role}")?,
        }
        writeln!(f, "vkey {}", self.key)?;
        if let Some(replaces) = &self.replaces {
            writeln!(f, "replaces {replaces}")?;
        }
        writeln!(f, "reason {}", self.reason)
    }
}

/// A key that signs notes: plain Ed25519, not a cosigner's.
pub(crate) fn parse_ed25519_key(text: &str) -> Option<VerifierKey> {
    VerifierKey::parse(text)
        .ok()
        .filter(|key| key.algorithm() == Algorithm::Ed25519)
}

/// Revokes a key. The key is inactive from the next leaf on.
///
/// ```text
/// key <key name> <key id>
/// earlier stand|doubt
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Revoke {
    pub header: Header,
    pub key: KeyReference,
    pub earlier: Earlier,
    pub reason: StatedReason,
}

caucus::words! {
    /// What happens to the earlier notes of a revoked key.
    pub Earlier {
        /// The key was stolen. Current reports, second entries and reviews that it signed are withdrawn, and
        /// their units are put under review.
        Doubt "doubt",
        /// The key was lost. Its notes remain valid.
        Stand "stand",
    }
}

fields!(Revoke: key, earlier, reason);

//! Who must sign which leaf.
//!
//! These are the minimum rules of each type. The ledger checks whether a key is active at that point of the
//! log, and whether published figures need more signers.

use caucus::{Slot, UnitId};

use super::{KeyPurpose, Leaf, Role};

/// The signatures that a leaf must have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Signers {
    /// `t` keys of the authority in force. For a manifest that is the previous version's, and for version 1 its own.
    Authority,
    /// Exactly one of the unit's chair keys, `a` or `b`.
    Chair,
    /// One operator, or the unit's secretary.
    OperatorOrSecretary,
    /// At least `count` different keys of one role.
    Role { role: Role, count: usize },
    /// No signature: the leaf is derived.
    Nobody,
}

impl Signers {
    /// Whether a key of this place may sign a leaf about this unit.
    pub fn allows(&self, unit: Option<&UnitId>, purpose: &KeyPurpose) -> bool {
        match (self, purpose) {
            (Self::Authority, KeyPurpose::Role(role)) => *role == Role::Authority,
            (Self::Role { role: wanted, .. }, KeyPurpose::Role(role)) => role == wanted,
            (Self::OperatorOrSecretary, KeyPurpose::Role(role)) => *role == Role::Operator,
            (Self::OperatorOrSecretary, KeyPurpose::Slot { unit: owner, slot }) => {
                unit == Some(owner) && *slot == Slot::S
            }
            (Self::Chair, KeyPurpose::Slot { unit: owner, slot }) => {
                unit == Some(owner) && matches!(slot, Slot::A | Slot::B)
            }
            (Self::Chair, KeyPurpose::Role(_))
            | (Self::Authority | Self::Role { .. }, KeyPurpose::Slot { .. })
            | (Self::Nobody, KeyPurpose::Slot { .. } | KeyPurpose::Role(_)) => false,
        }
    }

    /// The minimum number of different keys that must sign. For the authority the manifest sets it; it is at
    /// least 1.
    pub const fn min_keys(&self) -> usize {
        match self {
            Self::Authority | Self::Chair | Self::OperatorOrSecretary => 1,
            Self::Role { count, .. } => *count,
            Self::Nobody => 0,
        }
    }

    /// The maximum number of keys that may sign. A chair's report has one signature, and so has a second
    /// record.
    pub const fn max_keys(&self) -> usize {
        match self {
            Self::Chair | Self::OperatorOrSecretary => 1,
            Self::Authority | Self::Role { .. } => usize::MAX,
            Self::Nobody => 0,
        }
    }
}

impl Leaf {
    pub fn signers(&self) -> Signers {
        let keys = |role, count| Signers::Role { role, count };
        match self {
            Self::Manifest(_) | Self::Amend(_) | Self::Ruling(_) => Signers::Authority,
            Self::Activate(_) => keys(Role::Admin, 2),
            Self::Submission(report) => match report.channel {
                None => Signers::Chair,
                Some(_) if report.is_call_without_code() => keys(Role::Reviewer, 2),
                Some(_) => keys(Role::Operator, 2),
            },
            Self::Attest(_) => Signers::OperatorOrSecretary,
            Self::Review(_) | Self::Answer(_) => keys(Role::Reviewer, 1),
            Self::Dispute(_) => keys(Role::Observer, 1),
            Self::Recanvass(_) | Self::Recount(_) | Self::CellCorrection(_) => {
                keys(Role::Reviewer, 2)
            }
            Self::Publish(_) | Self::Hold(_) | Self::Close(_) => keys(Role::Publisher, 2),
            Self::Void(_)
            | Self::Enrol(_)
            | Self::Revoke(_)
            | Self::Vouchers(_)
            | Self::Roster(_) => keys(Role::Registrar, 2),
            Self::Totals(_) => Signers::Nobody,
        }
    }
}

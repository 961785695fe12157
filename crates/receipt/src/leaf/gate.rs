//! Leaves that open or close something: publish and hold, close, activate.

use alloc::format;
use core::fmt;

use caucus::{CountyId, LineError, UnitId, parse_number};
use tlog::{Hash, LeafHash, LeafIndex, b64};

use super::field::{Field, fields};
use super::header::{Header, StatedReason};
use crate::lines::{self, Lines};

/// The body of both publish and hold: which results the results page and the feeds may show. The log itself
/// always shows every leaf.
///
/// ```text
/// scope all | county <county> | unit <unit>
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Gate {
    pub header: Header,
    pub scope: Scope,
    pub reason: StatedReason,
}

impl Gate {
    /// The reason with which a hold of everything opens the night, if the election's date is wrong.
    pub const OPENING_REASON: &'static str = "the night is open";

    /// Whether it opens the night as a hold. No other act does, so publishers cannot do it by accident.
    pub fn opens_night(&self) -> bool {
        self.scope == Scope::All && self.reason.as_str() == Self::OPENING_REASON
    }
}

/// The results that a publish or hold applies to. The latest leaf with the narrowest scope decides.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub enum Scope {
    #[display("all")]
    All,
    #[display("county {_0}")]
    County(CountyId),
    #[display("unit {_0}")]
    Unit(UnitId),
}

impl Scope {
    /// The same scope, with the id of its county instead of that of a section.
    #[must_use]
    pub fn of_whole_county(&self, roster: &caucus::Roster) -> Self {
        match self {
            Self::County(id) => Self::County(roster.county(id).map_or(id, |it| &it.id).clone()),
            Self::All | Self::Unit(_) => self.clone(),
        }
    }

    /// Reads a scope as a note has it: `all`, `county ID` or `unit ID`.
    pub fn parse(text: &str) -> Option<Self> {
        if text == "all" {
            return Some(Self::All);
        }
        match lines::split_fields(text)? {
            ["county", county] => CountyId::parse(county).ok().map(Self::County),
            ["unit", unit] => UnitId::parse(unit).ok().map(Self::Unit),
            [_, _] => None,
        }
    }
}

fields!(Gate: scope, reason);

/// Closes the night. Reports after this leaf are marked late.
///
/// ```text
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Close {
    pub header: Header,
    pub reason: StatedReason,
}

fields!(Close: reason);

impl Close {
    /// The totals that it certifies, if its reason names some.
    pub fn certified_totals(&self) -> Option<TotalsRef> {
        TotalsRef::from_reason(&self.reason)
    }
}

/// The totals leaf whose figures two publishers certify: the totals of the state and of each district, county
/// and pool. The publishers sign a [`Close`] with the following reason. Nodes and auditors of earlier
/// releases accept it, because to them it is an ordinary reason.
///
/// ```text
/// reason certified totals <leaf index> <leaf hash>
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TotalsRef {
    pub index: LeafIndex,
    pub hash: LeafHash,
}

impl TotalsRef {
    /// The reason text that names these totals.
    pub fn reason(&self) -> StatedReason {
        let hash = b64::encode_hash(self.hash.as_hash());
        StatedReason(format!("certified totals {} {hash}", self.index))
    }

    fn from_reason(reason: &StatedReason) -> Option<Self> {
        let rest = reason.as_str().strip_prefix("certified totals ")?;
        let (index, hash) = rest.split_once(' ')?;
        Some(Self {
            index: LeafIndex::new(parse_number(index)?),
            hash: LeafHash::from_hash(b64::decode_hash(hash)?),
        })
    }
}

/// Allows a successor manifest, signed before the night, to be recorded in the log.
///
/// ```text
/// manifest <hash of the manifest's text>
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Activate {
    pub header: Header,
    /// SHA-256 of the manifest's text.
    pub manifest: Hash,
    pub reason: StatedReason,
}

fields!(Activate: manifest, reason);

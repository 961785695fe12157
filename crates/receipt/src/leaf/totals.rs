//! The only leaf without signatures: the totals derived after each publish, hold and close.
//!
//! A sum may reach 2^64 - 1, although a figure on a sheet ends at 2^53 - 1: two sheets at their limit must give valid
//! totals.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use caucus::{ElectionId, GroupId, LineError, parse_number};
use tlog::{Hash, LeafIndex, b64, parse_decimal};

use super::field::Field;
use crate::lines::Lines;

/// Statewide totals at one leaf. They are a pure function of the leaves before it, so a replay compares them
/// and never applies them. They have neither a time nor an id.
///
/// ```text
/// precinct-tally/totals/v1
/// election <election>
/// genesis <hash>
/// of <leaf index>
/// row <group> <sum> … <fraction>    *   one sum for each column; what ranks the groups
/// [row - <sum> …]                       the room, in a count
/// results <hash of the results file>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DerivedTotals {
    pub election: ElectionId,
    /// SHA-256 of the text of manifest version 1.
    pub genesis: Hash,
    /// The publish, hold or close that these totals follow.
    pub after_leaf: LeafIndex,
    /// One row a group, ascending, then in a count that of the room.
    pub rows: Vec<TotalsRow>,
    /// SHA-256 of the results file.
    pub results_hash: Hash,
}

/// One group's statewide totals, or the room's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TotalsRow {
    /// The group; `None` for the room.
    pub group: Option<GroupId>,
    /// One sum for each of its columns, in the order of the form.
    pub numbers: Vec<u64>,
    /// The exact number that ranks the groups: state delegate equivalents, or in a count the result. `None`
    /// for the room.
    pub sde: Option<SdeText>,
}

/// A fraction as `caucus::Score` writes it, `<numerator>/<denominator>` in lowest terms. Only its form is
/// checked here. A replay derives the value again and compares it.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct SdeText(String);

impl SdeText {
    /// Maximum length in characters. Iowa's counties and pools need about 400, and 250 counties with a
    /// thousand delegates each need about 2,000.
    pub const MAX_LEN: usize = 4_096;

    pub fn parse(text: &str) -> Option<Self> {
        let (numerator, denominator) = text.split_once('/')?;
        let is_number = |part: &str| {
            !part.is_empty()
                && part.bytes().all(|byte| byte.is_ascii_digit())
                && (part == "0" || !part.starts_with('0'))
        };
        let is_valid = text.len() <= Self::MAX_LEN
            && is_number(numerator)
            && is_number(denominator)
            && denominator != "0";
        is_valid.then(|| Self(text.into()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl TotalsRow {
    fn parse(text: &str) -> Option<((bool, Option<GroupId>), Self)> {
        let (group, sums) = text.split_once(' ')?;
        let (sums, sde) = match sums.rsplit_once(' ') {
            Some((sums, last)) if last.contains('/') => (sums, Some(SdeText::parse(last)?)),
            Some(_) | None => (sums, None),
        };
        // Iowa's rules may have a group called `-`. Only the room's row has no fraction, so the fraction
        // tells them apart.
        let group = match (&sde, group) {
            (Some(_), group) => Some(GroupId::parse(group).ok()?),
            (None, "-") => None,
            (None, _) => return None,
        };
        // A sum may be larger than any number on one sheet.
        let numbers = sums.split(' ').map(parse_decimal).collect::<Option<_>>()?;
        let row = Self {
            group: group.clone(),
            numbers,
            sde,
        };
        Some(((group.is_none(), group), row))
    }
}

impl fmt::Display for TotalsRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.group.as_ref().map_or("-", GroupId::as_str))?;
        for number in &self.numbers {
            write!(f, " {number}")?;
        }
        match &self.sde {
            Some(sde) => write!(f, " {sde}"),
            None => Ok(()),
        }
    }
}

impl DerivedTotals {
    pub(super) fn read(lines: &mut Lines<'_>) -> Result<Self, LineError> {
        const ROW_SHAPE: &str = "<group or -> <sum> … [<fraction>]";
        Ok(Self {
            election: Field::read(lines, "election")?,
            genesis: Field::read(lines, "genesis")?,
            after_leaf: LeafIndex::new(lines.value("of", "<leaf index>", parse_number)?),
            rows: lines.sorted_list("row", ROW_SHAPE, usize::MAX, TotalsRow::parse)?,
            results_hash: Field::read(lines, "results")?,
        })
    }

    pub(super) fn write(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "election {}", self.election)?;
        writeln!(f, "genesis {}", b64::encode_hash(&self.genesis))?;
        writeln!(f, "of {}", self.after_leaf)?;
        for row in &self.rows {
            writeln!(f, "row {row}")?;
        }
        writeln!(f, "results {}", b64::encode_hash(&self.results_hash))
    }
}

impl From<&caucus::Score> for SdeText {
    fn from(sde: &caucus::Score) -> Self {
        Self(sde.fraction_text())
    }
}

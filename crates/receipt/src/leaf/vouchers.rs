//! The leaf that gives an added unit its telephone codes. The roll has those of all other units.

use alloc::collections::BTreeSet;
use alloc::string::String;
use core::fmt;

use caucus::UnitId;
use merkle::Hash;
use note::b64;

use super::field::Field;
use super::header::{Header, StatedReason};
use crate::lines::{Lines, Malformed, parse_hash};

/// The vouchers of a unit that has none. They are valid from the next leaf on.
///
/// ```text
/// unit <unit>
/// voucher <hash>                 1 to 16 lines, ascending by their text
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Vouchers {
    /// The election, the note's id and its time.
    pub header: Header,
    /// The precinct or satellite.
    pub unit: UnitId,
    /// The [hash](crate::VoucherCode::hash) of each code.
    pub hashes: BTreeSet<Hash>,
    pub reason: StatedReason,
}

impl Vouchers {
    /// The most vouchers in one leaf. A unit usually has three.
    pub const MAX: u8 = 16;

    /// Whether a note with these bytes is of this kind.
    pub fn begins(note: &[u8]) -> bool {
        note.starts_with(b"precinct-tally/vouchers/v1\n")
    }

    pub(super) fn read(header: Header, lines: &mut Lines<'_>) -> Result<Self, Malformed> {
        let unit = UnitId::read(lines, "unit")?;
        let hashes = lines.sorted_list("voucher", "<hash>", Self::MAX.into(), |text| {
            Some((text, parse_hash(text)?))
        })?;
        if hashes.is_empty() {
            return Err(lines.error("expected `voucher <hash>`"));
        }
        Ok(Self {
            header,
            unit,
            hashes: hashes.into_iter().collect(),
            reason: StatedReason::read(lines, "reason")?,
        })
    }

    pub(super) fn write(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "unit {}", self.unit)?;
        let ascending: BTreeSet<String> = self.hashes.iter().map(b64::encode_hash).collect();
        for hash in ascending {
            writeln!(f, "voucher {hash}")?;
        }
        writeln!(f, "reason {}", self.reason)
    }
}

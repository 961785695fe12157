//! The leaf that gives an added unit its telephone codes. The roll has those of all other units.

use alloc::collections::BTreeSet;
use alloc::string::String;
use core::fmt;

use caucus::{LineError, UnitId};
use tlog::{Hash, b64};

use super::field::{Field, fields};
use super::header::{Header, StatedReason};
use crate::lines::Lines;

/// The vouchers of a unit that has none. They are valid from the next leaf on.
///
/// ```text
/// unit <unit>
/// voucher <hash>                 1 to 16 lines, ascending by their text
/// reason <text>
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Vouchers {
    pub header: Header,
    pub unit: UnitId,
    /// The [hash](crate::VoucherCode::hash) of each code.
    pub hashes: BTreeSet<Hash>,
    pub reason: StatedReason,
}

impl Vouchers {
    /// The most vouchers in one leaf. A unit usually has three.
    pub const MAX_CODES: u8 = 16;
}

fields!(Vouchers: unit, hashes, reason);

impl Field for BTreeSet<Hash> {
    fn read(lines: &mut Lines<'_>, _keyword: &str) -> Result<Self, LineError> {
        let hashes =
            lines.non_empty_list("voucher", "<hash>", Vouchers::MAX_CODES.into(), |text| {
                Some((text, b64::decode_hash(text)?))
            })?;
        Ok(hashes.into_iter().collect())
    }

    fn write(&self, _keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sorted_hashes: BTreeSet<String> = self.iter().map(b64::encode_hash).collect();
        sorted_hashes
            .iter()
            .try_for_each(|hash| writeln!(f, "voucher {hash}"))
    }
}

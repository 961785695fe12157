//! Writes numbers with exactly the given digits in JSON.
//!
//! `serde_json` uses a float when it writes or reads a fraction. No float may be used for a count, so
//! fractions are written and read as the text of the number (`RawValue`). The feature `arbitrary_precision`
//! would also do this, but it changes how every crate in the program reads numbers with `serde_json`.

use serde::ser::Error as _;
use serde::{Serialize, Serializer};
use serde_json::value::RawValue;

/// The decimals of state delegate equivalents, as in the party's published results.
pub(crate) const SDE_DECIMALS: u8 = 4;

/// A decimal number, written with exactly these digits.
pub(crate) struct Decimal(pub(crate) String);

impl Serialize for Decimal {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let digits: &RawValue = serde_json::from_str(&self.0).map_err(S::Error::custom)?;
        digits.serialize(serializer)
    }
}

//! JSON forms of wire messages and receipts, for programs that don't use protobuf.

use prost::bytes::Bytes;
use receipt::{ReceiptLevel, UnverifiedReceipt};
use serde::{Deserialize, Serialize, Serializer};
use tlog::b64;

/// Serializes a hash as hexadecimal digits, or as an empty string if the field is empty.
pub(crate) fn hex<S: Serializer>(bytes: &Bytes, serializer: S) -> Result<S::Ok, S::Error> {
    let hash = tlog::Hash::from_slice(bytes);
    serializer.serialize_str(&hash.map_or_else(String::new, |hash| hash.to_hex()))
}

/// Whether a number is zero, so that serde can leave out the field.
#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde asks with a reference"
)]
pub(crate) const fn is_zero(number: &u64) -> bool {
    *number == 0
}

pub(crate) fn text<S: Serializer>(bytes: &Bytes, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&String::from_utf8_lossy(bytes))
}

/// A receipt in JSON:
///
/// ```text
/// {"format":"precinct-tally/receipt/v1","entry":base64,"index":number,
///  "inclusion":[base64, …],"checkpoint":"…","level":"receipt"|"final"}
/// ```
///
/// It has the same content as the `.tlog-proof` file. `level` is the finding of the program that wrote it; readers must
/// not trust it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Receipt"))]
#[serde(deny_unknown_fields)]
pub struct ReceiptJson {
    /// Always `precinct-tally/receipt/v1`.
    pub format: String,
    /// The exact bytes of the leaf, in base64.
    pub entry: String,
    /// Its index in the log.
    pub index: u64,
    /// The hashes that lead to the root, the leaf's sibling first.
    pub inclusion: Vec<String>,
    /// The signed checkpoint, verbatim.
    pub checkpoint: String,
    /// The level that the program which wrote it found: `receipt` or `final`.
    pub level: String,
}

impl ReceiptJson {
    /// The value of `format`.
    pub const FORMAT: &'static str = "precinct-tally/receipt/v1";

    pub fn new(receipt: &UnverifiedReceipt, level: ReceiptLevel) -> Self {
        let hashes = &receipt.proof().hashes;
        Self {
            format: Self::FORMAT.to_owned(),
            entry: b64::encode(receipt.entry()),
            index: receipt.index().get(),
            inclusion: hashes.iter().map(b64::encode_hash).collect(),
            checkpoint: String::from_utf8_lossy(&receipt.checkpoint().to_bytes()).into_owned(),
            level: level.to_string(),
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn openapi_file_describes_receipts() {
        let schemas = xtask::openapi::response_schemas(|generator| {
            generator.subschema_for::<super::ReceiptJson>();
        });
        xtask::openapi::compare_schemas(schemas).unwrap();
    }
}

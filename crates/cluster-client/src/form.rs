//! The forms in which people pass on a receipt: the file, JSON, and the text of a QR code.
//!
//! The JSON form is [`proto::json::ReceiptJson`]. Nothing is verified here.

use proto::json::ReceiptJson;
use receipt::{
    CompactError, CompactReceipt, ReceiptError, ReceiptLevel, ShortCode, UnverifiedReceipt,
};
use tlog::{InclusionProof, LeafIndex, MAX_PROOF_HASHES, SignedCheckpoint, b64};

use crate::text_repair::repair_text;

/// A receipt as it was passed on, in any form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReceiptForm {
    Whole(UnverifiedReceipt),
    /// The receipt without the report, which it names by its hash.
    Compact(CompactReceipt),
}

#[derive(Debug, thiserror::Error)]
pub enum FormError {
    /// It is not a `.tlog-proof`, and does not look like another form.
    #[error(transparent)]
    File(#[from] ReceiptError),
    /// It begins like JSON, but is not the JSON form.
    #[error("the JSON is not a receipt: {0}")]
    Json(String),
    /// It begins like the text of a QR code, but is not one.
    #[error(transparent)]
    Compact(#[from] CompactError),
}

impl ReceiptForm {
    /// Reads a receipt in any form; its first character decides which. Undoes the changes that mail
    /// programs and editors make to a text file.
    pub fn read(bytes: &[u8]) -> Result<Self, FormError> {
        let repaired = repair_text(bytes);
        let bytes = repaired.as_ref();
        match bytes.trim_ascii_start() {
            [b'{', ..] => from_json(bytes).map(Self::Whole),
            text @ [b'P', b'T', ..] => {
                let text = std::str::from_utf8(text).map_err(|_| CompactError::Malformed)?;
                Ok(Self::Compact(CompactReceipt::parse(text)?))
            }
            _ => Ok(Self::Whole(UnverifiedReceipt::parse(bytes)?)),
        }
    }

    /// The code that people read to each other.
    pub fn short_code(&self) -> ShortCode {
        match self {
            Self::Whole(receipt) => receipt.code(),
            Self::Compact(compact) => compact.code(),
        }
    }
}

/// Whether bytes have the mark of a receipt. If they do but are not a receipt, they were one and have
/// been changed.
pub fn looks_like_receipt(bytes: &[u8]) -> bool {
    let text = repair_text(bytes);
    let text = String::from_utf8_lossy(&text);
    text.contains("c2sp.org/tlog-proof@v1")
        || text.contains(ReceiptJson::FORMAT)
        || text.trim_start().starts_with("PT1:")
}

pub fn to_json(receipt: &UnverifiedReceipt, level: ReceiptLevel) -> String {
    serde_json::to_string(&ReceiptJson::new(receipt, level)).unwrap_or_default()
}

pub fn from_json(bytes: &[u8]) -> Result<UnverifiedReceipt, FormError> {
    let invalid = |what: &str| FormError::Json(what.to_owned());
    if bytes.len() > UnverifiedReceipt::MAX_BYTES.saturating_mul(2) {
        return Err(invalid("it is larger than any receipt"));
    }
    let json: ReceiptJson =
        serde_json::from_slice(bytes).map_err(|error| FormError::Json(error.to_string()))?;
    if json.format != ReceiptJson::FORMAT {
        return Err(invalid("its `format` is not precinct-tally/receipt/v1"));
    }
    if ReceiptLevel::parse(&json.level).is_none() {
        return Err(invalid("its `level` is neither receipt nor final"));
    }
    if json.inclusion.len() > MAX_PROOF_HASHES {
        return Err(invalid("more hashes than a proof can have"));
    }
    let decoded = json.inclusion.iter().map(|hash| b64::decode_hash(hash));
    let hashes = decoded
        .collect::<Option<_>>()
        .ok_or_else(|| invalid("`inclusion` is a list of hashes in base64"))?;
    let entry = b64::decode(&json.entry).ok_or_else(|| invalid("`entry` is not base64"))?;
    let checkpoint = SignedCheckpoint::parse(json.checkpoint.as_bytes())
        .map_err(|error| FormError::Json(format!("the checkpoint: {error}")))?;
    let index = LeafIndex::new(json.index);
    let receipt = UnverifiedReceipt::build(entry, index, InclusionProof { hashes }, checkpoint);
    // A receipt must also be valid as a file, whose grammar limits sizes and numbers.
    Ok(UnverifiedReceipt::parse(&receipt.to_bytes())?)
}

#[cfg(test)]
mod tests {
    use receipt::Election;
    use testkit::Fixture;
    use tlog::{TreeSize, leaf_hash, node_hash};

    use super::*;

    /// Leaf 1 of 2: the night's first report, after the manifest.
    fn receipt() -> UnverifiedReceipt {
        let fixture = Fixture::small();
        let entry = fixture.first_report_note(&fixture.night.reports[0]);
        let manifest = leaf_hash(fixture.manifest_note.bytes());
        let root = node_hash(manifest.as_hash(), leaf_hash(entry.bytes()).as_hash());
        let checkpoint = fixture.checkpoint(TreeSize::new(2), root, &[1, 2]);
        let proof = InclusionProof {
            hashes: vec![*manifest.as_hash()],
        };
        UnverifiedReceipt::build(entry.bytes().to_vec(), LeafIndex::new(1), proof, checkpoint)
    }

    #[test]
    fn json_says_what_the_file_says() {
        let receipt = receipt();
        let json = to_json(&receipt, ReceiptLevel::Receipt);
        assert_eq!(from_json(json.as_bytes()).unwrap(), receipt);
        assert_eq!(
            ReceiptForm::read(json.as_bytes()).unwrap(),
            ReceiptForm::Whole(receipt)
        );
    }

    #[test]
    fn a_form_is_known_by_how_it_begins() {
        let receipt = receipt();
        let whole = ReceiptForm::read(&receipt.to_bytes()).unwrap();
        assert_eq!(whole, ReceiptForm::Whole(receipt.clone()));
        let fixture = Fixture::small();
        let election = Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap();
        assert!(receipt.verify(&election).receipt().is_some());
        let compact = CompactReceipt::of(&receipt, &election).unwrap();
        let read = ReceiptForm::read(compact.to_text().as_bytes()).unwrap();
        assert_eq!(read, ReceiptForm::Compact(compact));
    }

    /// A mail program or an editor changes only how the lines of a text end.
    #[test]
    fn every_form_is_read_as_editors_save_it() {
        let receipt = receipt();
        let file = String::from_utf8(receipt.to_bytes()).unwrap();
        for text in [file, to_json(&receipt, ReceiptLevel::Receipt)] {
            for saved in [
                text.replace('\n', "\r\n"),
                format!("\u{feff}{text}"),
                format!("{text}\n"),
                format!("\n{text}\r\n\r\n"),
            ] {
                let read = ReceiptForm::read(saved.as_bytes()).unwrap();
                assert_eq!(read, ReceiptForm::Whole(receipt.clone()), "{saved:?}");
            }
        }
    }

    #[test]
    fn was_receipt_recognises_a_receipt_that_mail_has_wrapped() {
        let file = String::from_utf8(receipt().to_bytes()).unwrap();
        let wrapped = file.replacen("\nextra ", "\nextra=20\n", 1);
        let quoted = file.replace('\n', "\n> ");
        let torn: String = file.chars().take(200).collect();
        for changed in [&wrapped, &quoted, &torn] {
            assert!(ReceiptForm::read(changed.as_bytes()).is_err());
            assert!(looks_like_receipt(changed.as_bytes()), "{changed}");
        }
        assert!(!looks_like_receipt(b"unit = \"P-0001\"\n"));
    }

    #[test]
    fn json_outside_the_form_is_refused_with_what_is_wrong() {
        let json = to_json(&receipt(), ReceiptLevel::Receipt);
        for (from, to, sentence) in [
            ("receipt/v1", "receipt/v2", "`format`"),
            ("\"receipt\"}", "\"sure\"}", "`level`"),
            ("\"index\":", "\"indexes\":", "unknown field `indexes`"),
            ("\"inclusion\":[\"", "\"inclusion\":[\"A", "`inclusion`"),
            ("\"entry\":\"", "\"entry\":\"*", "`entry`"),
        ] {
            assert!(json.contains(from), "{from}");
            let error = from_json(json.replacen(from, to, 1).as_bytes()).unwrap_err();
            assert!(error.to_string().contains(sentence), "{error}");
        }
    }
}

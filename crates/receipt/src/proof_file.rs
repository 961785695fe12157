//! Reads and writes the receipt file, `.tlog-proof`, as in `docs/formats.md`. Nothing is verified here.
//!
//! The specification calls `extra` opaque and not authenticated. Here it is the leaf, which the proof authenticates. It
//! is required, because without it a person cannot read what the receipt is for.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::LineError;
use tlog::{
    InclusionProof, LeafHash, LeafIndex, Limits, MAX_PROOF_HASHES, SignedCheckpoint, b64,
    leaf_hash, parse_decimal,
};

use crate::code::ShortCode;
use crate::lines::line_at;

const HEADING: &str = "c2sp.org/tlog-proof@v1";

/// A parsed receipt. Nothing is verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnverifiedReceipt {
    entry: Vec<u8>,
    index: LeafIndex,
    proof: InclusionProof,
    checkpoint: SignedCheckpoint,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReceiptError {
    /// More bytes than any receipt has. The content was not read.
    #[error("the file has {bytes} bytes; at most {limit} are read")]
    TooLarge { bytes: usize, limit: usize },
    #[error(transparent)]
    Malformed(LineError),
}

impl UnverifiedReceipt {
    /// The maximum size of a receipt file in bytes. The receipt of a note has about 1,500 bytes; the limit
    /// leaves room for the largest manifest, in base64, and the largest checkpoint.
    pub const MAX_BYTES: usize =
        Limits::MANIFEST.bytes.div_ceil(3) * 4 + Limits::CHECKPOINT.bytes + 4_096;

    /// Builds a receipt from the exact entry, its index, the path to the root, and the signed checkpoint.
    pub const fn build(
        entry: Vec<u8>,
        index: LeafIndex,
        proof: InclusionProof,
        checkpoint: SignedCheckpoint,
    ) -> Self {
        Self {
            entry,
            index,
            proof,
            checkpoint,
        }
    }

    /// Reads a receipt file. It is stricter than the specification: no carriage returns, no leading zeros,
    /// canonical base64, a final line feed, and nothing after it.
    pub fn parse(bytes: &[u8]) -> Result<Self, ReceiptError> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(ReceiptError::TooLarge {
                bytes: bytes.len(),
                limit: Self::MAX_BYTES,
            });
        }
        let text = core::str::from_utf8(bytes).map_err(|_| malformed(1, "not UTF-8"))?;
        let (proof_text, checkpoint) = text
            .split_once("\n\n")
            .ok_or_else(|| malformed(1, "no empty line before the checkpoint"))?;
        let mut lines = proof_text.split('\n');
        if lines.next() != Some(HEADING) {
            return Err(malformed(1, format!("expected `{HEADING}`")));
        }
        let entry = lines
            .next()
            .and_then(|line| b64::decode(line.strip_prefix("extra ")?))
            .ok_or_else(|| malformed(2, "expected `extra <base64 of the entry>`"))?;
        let index = lines
            .next()
            .and_then(|line| parse_decimal(line.strip_prefix("index ")?))
            .ok_or_else(|| malformed(3, "expected `index <number>`"))?;
        let mut hashes = Vec::new();
        for (number, line) in (4_u32..).zip(lines) {
            let hash = b64::decode_hash(line)
                .ok_or_else(|| malformed(number, "expected the base64 of a hash"))?;
            if hashes.len() >= MAX_PROOF_HASHES {
                let what = format!("more than {MAX_PROOF_HASHES} hashes");
                return Err(malformed(number, what));
            }
            hashes.push(hash);
        }
        let first_line = line_at(5, hashes.len());
        let checkpoint = SignedCheckpoint::parse(checkpoint.as_bytes())
            .map_err(|error| malformed(first_line, format!("the checkpoint: {error}")))?;
        let index = LeafIndex::new(index);
        Ok(Self {
            entry,
            index,
            proof: InclusionProof { hashes },
            checkpoint,
        })
    }

    /// The receipt file. [`UnverifiedReceipt::parse`] reads it.
    pub fn to_bytes(&self) -> Vec<u8> {
        let checkpoint = self.checkpoint.to_bytes();
        Self::encode_file(&self.entry, self.index, &self.proof, &checkpoint)
    }

    /// The receipt file of these parts. `checkpoint` is a signed checkpoint's bytes, which many receipts share.
    pub fn encode_file(
        entry: &[u8],
        index: LeafIndex,
        proof: &InclusionProof,
        checkpoint: &[u8],
    ) -> Vec<u8> {
        let mut text = format!("{HEADING}\nextra {}\nindex {index}\n", b64::encode(entry));
        for hash in &proof.hashes {
            text.push_str(&b64::encode_hash(hash));
            text.push('\n');
        }
        [text.as_bytes(), b"\n", checkpoint].concat()
    }

    /// The exact bytes of the leaf that the receipt is for.
    pub fn entry(&self) -> &[u8] {
        &self.entry
    }

    pub const fn index(&self) -> LeafIndex {
        self.index
    }

    /// The path from the leaf to the root.
    pub const fn proof(&self) -> &InclusionProof {
        &self.proof
    }

    pub const fn checkpoint(&self) -> &SignedCheckpoint {
        &self.checkpoint
    }

    pub fn leaf_hash(&self) -> LeafHash {
        leaf_hash(&self.entry)
    }

    /// The short code of the leaf, for people to compare.
    pub fn code(&self) -> ShortCode {
        ShortCode::of_leaf(&self.leaf_hash())
    }
}

fn malformed(line: u32, what: impl Into<String>) -> ReceiptError {
    ReceiptError::Malformed(LineError::new(line, what))
}

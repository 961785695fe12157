//! The body of `add-checkpoint`, which a log sends to a witness. The log also offers it to people
//! who compare two of its tree heads.

use alloc::format;
use alloc::vec::Vec;

use crate::merkle::{ConsistencyProof, MAX_PROOF_HASHES, TreeSize};
use crate::note::{CheckpointError, Limits, SignedCheckpoint, b64, parse_decimal};

/// Most bytes of a body: the old size, 63 hashes and a checkpoint.
pub const MAX_REQUEST_BYTES: usize = Limits::CHECKPOINT.bytes + 45 * MAX_PROOF_HASHES + 64;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddCheckpoint {
    /// The size the log believes the witness saw last; 0 for none.
    pub old_size: TreeSize,
    /// From the old size to the checkpoint's; empty from 0 and for equal sizes.
    pub proof: ConsistencyProof,
    pub checkpoint: SignedCheckpoint,
}

impl AddCheckpoint {
    pub fn parse(body: &[u8]) -> Result<Self, RequestError> {
        if body.len() > MAX_REQUEST_BYTES {
            return Err(RequestError::TooLarge { bytes: body.len() });
        }
        let body = str::from_utf8(body).map_err(|_| RequestError::Header)?;
        let (header, checkpoint) = body.split_once("\n\n").ok_or(RequestError::Header)?;
        let mut lines = header.split('\n');
        let old = lines
            .next()
            .and_then(|line| line.strip_prefix("old "))
            .and_then(parse_decimal)
            .map(TreeSize::new)
            .filter(|size| *size <= TreeSize::MAX_STATED)
            .ok_or(RequestError::Header)?;
        let hashes: Vec<_> = lines
            .map(b64::decode_hash)
            .collect::<Option<_>>()
            .ok_or(RequestError::Proof)?;
        if hashes.len() > MAX_PROOF_HASHES {
            return Err(RequestError::Proof);
        }
        let checkpoint = SignedCheckpoint::parse(checkpoint.as_bytes())?;
        Ok(Self {
            old_size: old,
            proof: ConsistencyProof { hashes },
            checkpoint,
        })
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        let mut body = format!("old {}\n", self.old_size);
        for hash in &self.proof.hashes {
            body.push_str(&b64::encode_hash(hash));
            body.push('\n');
        }
        [body.as_bytes(), b"\n", &self.checkpoint.to_bytes()].concat()
    }
}

/// Why bytes are not a request. All these errors are answered with HTTP status 400.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    #[error("the request has {bytes} bytes, more than {MAX_REQUEST_BYTES}")]
    TooLarge { bytes: usize },
    /// Not UTF-8, no `old` line, or no blank line.
    #[error("a request begins with `old <size>` and has a blank line before the checkpoint")]
    Header,
    /// A line between them is not a hash, or there are more than 63.
    #[error("a consistency proof is at most 63 lines of 32 bytes in base64")]
    Proof,
    #[error("read the checkpoint to be cosigned")]
    Checkpoint(#[from] CheckpointError),
}

//! Decides whether an outside witness cosigns, by `c2sp.org/tlog-witness`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::merkle::{EMPTY_ROOT, Hash, TreeSize};
use crate::note::{Algorithm, Origin, SignedCheckpoint, VerifierKey};

use crate::witness::AddCheckpoint;

/// The keys that a witness pins for one log.
///
/// A log key alone is not enough. With a key stolen from a node, a thief could lead a witness onto
/// a false branch, from which the witness could not return. So a checkpoint must carry cosignatures
/// of a quorum of the log's nodes before this witness adds its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    origin: Origin,
    // INVARIANT: all Ed25519 and named after the origin; at least one.
    log_keys: Vec<VerifierKey>,
    // INVARIANT: all cosignature/v1, each once; at least `quorum`.
    cosigners: Vec<VerifierKey>,
    quorum: usize,
}

/// The largest tree head of the log that this witness has cosigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastSeen {
    pub size: TreeSize,
    pub root: Hash,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Decline {
    #[error("unknown log")]
    UnknownOrigin,
    #[error("no signature of the log verifies")]
    NoLogSignature,
    /// A line of a known key does not verify, so somebody has tampered with it.
    #[error("a known key's signature does not verify")]
    BadSignature,
    #[error("{have} of the log's nodes cosigned; {need} are needed")]
    BelowQuorum {
        /// Distinct nodes with a valid cosignature.
        have: usize,
        need: usize,
    },
    #[error("the old size is larger than the checkpoint's")]
    Shrinks,
    /// The witness last saw another size than the request states.
    #[error("the last size seen is {seen}")]
    WrongOldSize {
        /// The size it saw last, which is the body of the answer.
        seen: TreeSize,
    },
    /// The same size with another root: the log has signed two histories.
    #[error("another root was seen at this size")]
    OtherRoot,
    /// The proof does not lead from the last tree to this one.
    #[error("the consistency proof does not verify")]
    Inconsistent,
}

impl Decline {
    /// The HTTP status of the answer, by the specification. A missing quorum is this witness's own
    /// rule, and is answered like missing signatures.
    pub const fn status(self) -> u16 {
        match self {
            Self::Shrinks => 400,
            Self::NoLogSignature | Self::BadSignature | Self::BelowQuorum { .. } => 403,
            Self::UnknownOrigin => 404,
            Self::WrongOldSize { .. } => 409,
            Self::OtherRoot | Self::Inconsistent => 422,
        }
    }
}

impl Witness {
    /// A witness of one log. At least `quorum` of the distinct `cosigners` must have signed a
    /// checkpoint. With 0 it is a standard witness, which a stolen log key can lead onto a false
    /// branch.
    pub fn new(
        origin: Origin,
        log_keys: Vec<VerifierKey>,
        mut cosigners: Vec<VerifierKey>,
        quorum: usize,
    ) -> Result<Self, WitnessKeyError> {
        let is_log_key = |key: &VerifierKey| {
            key.algorithm() == Algorithm::Ed25519 && key.name() == origin.key_name()
        };
        if log_keys.is_empty() || !log_keys.iter().all(is_log_key) {
            return Err(WitnessKeyError::LogKeys);
        }
        cosigners.sort();
        cosigners.dedup();
        let cosigns = |key: &VerifierKey| key.algorithm() == Algorithm::CosignatureV1;
        let keys: BTreeSet<_> = cosigners.iter().map(VerifierKey::public_bytes).collect();
        if quorum > keys.len() || keys.len() < cosigners.len() || !cosigners.iter().all(cosigns) {
            return Err(WitnessKeyError::InvalidCosigners);
        }
        Ok(Self {
            origin,
            log_keys,
            cosigners,
            quorum,
        })
    }

    /// Decides whether to cosign the log's checkpoint, given what was seen of the log last. The
    /// caller must not let two requests for one log be considered at once, and must save the checkpoint
    /// durably before it sends the signature.
    pub fn decide_cosigning(
        &self,
        last: Option<&LastSeen>,
        request: &AddCheckpoint,
    ) -> Result<(), Decline> {
        self.check_signers(&request.checkpoint)?;
        check_growth(last, request)
    }

    fn check_signers(&self, signed: &SignedCheckpoint) -> Result<(), Decline> {
        let checkpoint = signed.checkpoint();
        if checkpoint.origin != self.origin {
            return Err(Decline::UnknownOrigin);
        }
        if count_signers(&self.log_keys, signed)? == 0 {
            return Err(Decline::NoLogSignature);
        }
        let have = count_signers(&self.cosigners, signed)?;
        let need = self.quorum;
        (have >= need).ok_or(Decline::BelowQuorum { have, need })
    }
}

/// Counts the keys that signed. Fails if a line of one of them does not verify, or if a key has two
/// lines.
fn count_signers(keys: &[VerifierKey], signed: &SignedCheckpoint) -> Result<usize, Decline> {
    let mut signers: usize = 0;
    for key in keys {
        if let Some(line) = signed.line_of(key) {
            if !key.signs_checkpoint(signed.checkpoint(), line) || signed.has_second_line_of(key) {
                return Err(Decline::BadSignature);
            }
            signers = signers.saturating_add(1);
        }
    }
    Ok(signers)
}

/// Checks that the checkpoint extends what was seen last, and that the request names that size.
fn check_growth(last: Option<&LastSeen>, request: &AddCheckpoint) -> Result<(), Decline> {
    let checkpoint = request.checkpoint.checkpoint();
    if request.old_size > checkpoint.size {
        return Err(Decline::Shrinks);
    }
    let prior = last.copied().unwrap_or(LastSeen {
        size: TreeSize::ZERO,
        root: EMPTY_ROOT,
    });
    if request.old_size != prior.size {
        return Err(Decline::WrongOldSize { seen: prior.size });
    }
    if checkpoint.size == prior.size && checkpoint.root != prior.root {
        return Err(Decline::OtherRoot);
    }
    let is_consistent = if prior.size == TreeSize::ZERO {
        // Every tree extends the empty one, so there is nothing to prove.
        request.proof.hashes.is_empty()
    } else {
        request
            .proof
            .verify(prior.size, checkpoint.size, &prior.root, &checkpoint.root)
            .is_ok()
    };
    is_consistent.ok_or(Decline::Inconsistent)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WitnessKeyError {
    /// There is none, or one does not sign texts or has another name than the origin.
    #[error(
        "a log needs at least one key, and its keys must sign texts and be named after its origin"
    )]
    LogKeys,
    /// One does not cosign, one key has two names, or there are fewer distinct keys than the
    /// quorum.
    #[error("the cosigners must be different keys that cosign, at least as many as the quorum")]
    InvalidCosigners,
}

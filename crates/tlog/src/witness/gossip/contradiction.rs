//! Two signed heads of one log that cannot both be true, as a text that can be verified with the
//! public keys alone. Either they have the same size and different roots, or a proof shows that the
//! larger tree begins with another tree of the smaller one's size.
//!
//! ```abnf
//! evidence = %s"tally-split-view/v1" LF
//!            *(%s"both " vkey LF)          ; who signed both notes, ascending
//!            [%s"begins " hash *(SP hash) LF]
//!                                          ; the root at one's size with which other's tree begins,
//!                                          ; then the consistency proof of that
//!            %s"one " num LF note          ; num: the bytes of the signed note that follows
//!            %s"other " num LF note
//! ```
//! The `both` lines are for people. A reader derives them again from the notes and the keys.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::merkle::{ConsistencyProof, Hash, TreeSize};
use crate::note::{SignedCheckpoint, VerifierKey, b64};

/// The first line of the text, which names the version.
const VERSION: &str = "tally-split-view/v1";

/// Two heads that cannot both be true.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contradiction {
    // INVARIANT: of one origin; every line verifies, at least one each.
    one: SignedCheckpoint,
    other: SignedCheckpoint,
    // INVARIANT: of one size with two roots without a beginning; with one, `other` is larger and
    // verifiably begins with another root at the size of `one`.
    beginning: Option<TreePrefix>,
    // INVARIANT: ascending, each once.
    double_signers: Vec<VerifierKey>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TreePrefix {
    /// The root at the smaller size.
    pub root: Hash,
    /// The proof that the larger tree begins with it.
    pub proof: ConsistencyProof,
}

impl Contradiction {
    /// Compares two notes. Returns `None` if they do not contradict each other, or if none of
    /// `keys` signed one of them. Lines that do not verify are left out of the result.
    ///
    /// `keys` has the keys of each node in turn. A key that occurs for several nodes, as the log's
    /// own does, counts as a signer but accuses no node.
    pub fn between(
        keys: &[VerifierKey],
        one: &SignedCheckpoint,
        other: &SignedCheckpoint,
    ) -> Option<Self> {
        let head = one.checkpoint();
        let other_head = other.checkpoint();
        if head.size != other_head.size || head.root == other_head.root {
            return None;
        }
        Self::new(keys, one, other, None)
    }

    /// Compares a note with a larger one whose tree begins differently.
    pub fn across_sizes(
        keys: &[VerifierKey],
        smaller: &SignedCheckpoint,
        beginning: TreePrefix,
        larger: &SignedCheckpoint,
    ) -> Option<Self> {
        let small = smaller.checkpoint();
        let large = larger.checkpoint();
        let TreePrefix { root, proof } = &beginning;
        let proof_check = proof.verify(small.size, large.size, root, &large.root);
        if proof_check.is_err() || small.size == large.size || small.root == *root {
            return None;
        }
        Self::new(keys, smaller, larger, Some(beginning))
    }

    fn new(
        keys: &[VerifierKey],
        one: &SignedCheckpoint,
        other: &SignedCheckpoint,
        beginning: Option<TreePrefix>,
    ) -> Option<Self> {
        if one.checkpoint().origin != other.checkpoint().origin {
            return None;
        }
        let (one, one_keys) = verify_lines(keys, one)?;
        let (other, other_keys) = verify_lines(keys, other)?;
        let mut double_signers: Vec<_> = one_keys
            .into_iter()
            .filter(|key| other_keys.contains(key) && !is_shared(keys, key))
            .cloned()
            .collect();
        double_signers.sort();
        double_signers.dedup();
        Some(Self {
            one,
            other,
            beginning,
            double_signers,
        })
    }

    /// The size that has two roots.
    pub const fn size(&self) -> TreeSize {
        self.one.checkpoint().size
    }

    /// The two notes, with the lines that verified.
    pub const fn notes(&self) -> (&SignedCheckpoint, &SignedCheckpoint) {
        (&self.one, &self.other)
    }

    /// The keys of single nodes that signed both notes, ascending. No honest key is ever among
    /// them.
    /// If there is none, one of the two sides lies, and the notes do not show which.
    pub fn double_signers(&self) -> &[VerifierKey] {
        &self.double_signers
    }

    pub fn to_text(&self) -> String {
        let mut text = format!("{VERSION}\n");
        for key in &self.double_signers {
            text.extend(["both ", &key.to_string(), "\n"]);
        }
        if let Some(TreePrefix { root, proof }) = &self.beginning {
            text.push_str("begins");
            for hash in [root].into_iter().chain(&proof.hashes) {
                text.extend([" ", &b64::encode_hash(hash)]);
            }
            text.push('\n');
        }
        for (side, signed) in [("one", &self.one), ("other", &self.other)] {
            let note = signed.to_bytes();
            text.extend([side, " ", &note.len().to_string(), "\n"]);
            text.push_str(&String::from_utf8_lossy(&note));
        }
        text
    }
}

/// Whether several nodes have this key, so that it does not identify the signer.
fn is_shared(keys: &[VerifierKey], key: &VerifierKey) -> bool {
    keys.iter().filter(|other| *other == key).count() > 1
}

/// The note with only the lines that verify, and their keys; `None` if no line verifies.
pub(super) fn verify_lines<'k>(
    keys: &'k [VerifierKey],
    signed: &SignedCheckpoint,
) -> Option<(SignedCheckpoint, Vec<&'k VerifierKey>)> {
    let checkpoint = signed.checkpoint();
    let mut filtered: Option<SignedCheckpoint> = None;
    let mut signers = Vec::new();
    for key in keys {
        if signers.contains(&key) {
            continue;
        }
        let line = signed.line_of(key);
        let line = line.filter(|line| key.signs_checkpoint(checkpoint, line));
        if let Some(line) = line {
            filtered = Some(match filtered {
                None => SignedCheckpoint::new(checkpoint.clone(), line.clone()),
                Some(filtered) => filtered.with_line(line.clone()),
            });
            signers.push(key);
        }
    }
    filtered.map(|filtered| (filtered, signers))
}

//! Remembers valid signature lines, so that this node verifies each only once. A note's line is
//! checked on arrival and again in `apply`. A checkpoint's line is checked in the round that
//! collects it, and again for each peer that sends it.
//!
//! Only exactly the same key, text and line match. Invalid lines are not remembered.

use std::num::NonZeroUsize;

use lru::LruCache;
use parking_lot::Mutex;
use tlog::{Checkpoint, Hash, SignatureLine, VerifierKey};

/// A note is applied within seconds of its arrival. So many lines are more than a burst of them, and take a megabyte.
const CAPACITY: NonZeroUsize = NonZeroUsize::new(8_192).unwrap();

/// The digests of valid lines, by their signatures.
#[derive(Debug)]
pub struct VerifiedLines(Mutex<LruCache<Vec<u8>, Hash>>);

impl Default for VerifiedLines {
    fn default() -> Self {
        Self(Mutex::new(LruCache::sparse(CAPACITY)))
    }
}

impl VerifiedLines {
    /// Whether `line` is `key`'s signature of `text`, from memory or by verifying it.
    pub fn verifies(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        self.is_cached_or(key, text, line, || key.verifies(text, line))
    }

    /// Like [`Self::verifies`], for a line that will not be checked again. It is not remembered.
    pub(crate) fn verifies_without_caching(
        &self,
        key: &VerifierKey,
        text: &str,
        line: &SignatureLine,
    ) -> bool {
        self.is_cached(key, text, line) || key.verifies(text, line)
    }

    /// Whether `line` is `key`'s signature of `checkpoint`, as a log or as a cosigner.
    pub fn signs_checkpoint(
        &self,
        key: &VerifierKey,
        checkpoint: &Checkpoint,
        line: &SignatureLine,
    ) -> bool {
        let verify = || key.signs_checkpoint(checkpoint, line);
        self.is_cached_or(key, &checkpoint.text(), line, verify)
    }

    /// Remembers a line that this node has made itself.
    pub fn remember_own(&self, key: &VerifierKey, checkpoint: &Checkpoint, line: &SignatureLine) {
        self.remember(key, &checkpoint.text(), line);
    }

    fn is_cached_or(
        &self,
        key: &VerifierKey,
        text: &str,
        line: &SignatureLine,
        verify: impl FnOnce() -> bool,
    ) -> bool {
        if self.is_cached(key, text, line) {
            return true;
        }
        // Verified without the lock: this is the expensive part.
        let is_valid = verify();
        if is_valid {
            self.remember(key, text, line);
        }
        is_valid
    }

    fn is_cached(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        let cached = self.0.lock().peek(&line.body).copied();
        key.is_claimed_by(line) && cached.is_some_and(|cached| cached == digest(key, text, line))
    }

    fn remember(&self, key: &VerifierKey, text: &str, line: &SignatureLine) {
        let digest = digest(key, text, line);
        self.0.lock().put(line.body.clone(), digest);
    }
}

/// The digest of a line whose name and id are those of the key. Each part is preceded by its
/// length, so that different parts cannot give the same bytes.
fn digest(key: &VerifierKey, text: &str, line: &SignatureLine) -> Hash {
    let mut bytes = Vec::with_capacity(text.len().saturating_add(256));
    bytes.push(key.algorithm().byte());
    bytes.extend_from_slice(key.public_bytes());
    for part in [key.name().as_str().as_bytes(), text.as_bytes(), &line.body] {
        bytes.extend_from_slice(&part.len().to_be_bytes());
        bytes.extend_from_slice(part);
    }
    tlog::sha256(&bytes)
}

#[cfg(test)]
mod tests {
    use tlog::{KeyName, SignerKey};

    use super::*;

    #[test]
    fn verified_lines_remember_no_invalid_signature() {
        let name = KeyName::parse("chair.example").unwrap();
        let key = SignerKey::from_seed(name, [7; 32]);
        let line = key.sign("a text\n");
        let verified = VerifiedLines::default();
        for _ in 0..2 {
            assert!(verified.verifies(key.verifier(), "a text\n", &line));
            assert!(!verified.verifies(key.verifier(), "another text\n", &line));
        }
        assert!(verified.is_cached(key.verifier(), "a text\n", &line));
        assert!(!verified.is_cached(key.verifier(), "another text\n", &line));
        assert!(!verified.verifies_without_caching(key.verifier(), "another text\n", &line));
    }
}

//! Secret keys. One kind signs texts, the other cosigns checkpoints, and neither can be used for the other
//! purpose.
//!
//! The text form is that of signed notes and is not encrypted. A program that writes it to a file must make
//! the file readable only to its owner. The module `files::keyfile` has an encrypted form. Signing is deterministic
//! (RFC 8032), so it needs no randomness. The seeds are wiped from memory when a key is dropped; callers must
//! wipe the texts that they made from them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use ed25519_dalek::{Signer as _, SigningKey};

use crate::note::key::{encode_key_bytes, split_key_bytes, split_key_text};
use crate::note::{Algorithm, Checkpoint, KeyId, KeyName, SignatureLine, UnixSeconds, VerifierKey};

/// A secret key that signs texts (type `0x01`): a chair's, an official's, a node's for the log.
#[derive(derive_more::Debug)]
#[debug("SignerKey {{ verifier: {:?}, .. }}", self.verifier())]
pub struct SignerKey(SecretKey);

impl SignerKey {
    /// The key of 32 random bytes.
    pub fn from_seed(name: KeyName, seed: [u8; 32]) -> Self {
        Self(SecretKey::new(name, Algorithm::Ed25519, &seed))
    }

    /// Reads `PRIVATE+KEY+<name>+<key id>+<base64 of type and seed>`.
    pub fn from_secret_text(text: &str) -> Result<Self, SecretKeyError> {
        SecretKey::parse(text, Algorithm::Ed25519).map(Self)
    }

    /// The text that [`SignerKey::from_secret_text`] reads: a secret.
    pub fn to_secret_text(&self) -> String {
        self.0.to_text()
    }

    /// The 32 bytes from which the key is made: a secret.
    pub fn seed(&self) -> [u8; 32] {
        self.0.key.to_bytes()
    }

    pub const fn verifier(&self) -> &VerifierKey {
        &self.0.verifier
    }

    /// Signs a text, exactly as given: a note's text with its last LF.
    pub fn sign(&self, text: &str) -> SignatureLine {
        self.0
            .line(self.0.key.sign(text.as_bytes()).to_bytes().to_vec())
    }
}

/// A secret key that cosigns checkpoints (type `0x04`): a node's or an outside witness's. It must never
/// cosign two histories; the crate `witness` ensures that.
#[derive(derive_more::Debug)]
#[debug("CosignerKey {{ verifier: {:?}, .. }}", self.verifier())]
pub struct CosignerKey(SecretKey);

impl CosignerKey {
    /// The key of 32 random bytes. Do not use the bytes of another key: the specification requires different
    /// keys for different types.
    pub fn from_seed(name: KeyName, seed: [u8; 32]) -> Self {
        Self(SecretKey::new(name, Algorithm::CosignatureV1, &seed))
    }

    /// Reads `PRIVATE+KEY+<name>+<key id>+<base64 of type and seed>`.
    pub fn from_secret_text(text: &str) -> Result<Self, SecretKeyError> {
        SecretKey::parse(text, Algorithm::CosignatureV1).map(Self)
    }

    /// The text that [`CosignerKey::from_secret_text`] reads: a secret.
    pub fn to_secret_text(&self) -> String {
        self.0.to_text()
    }

    /// The 32 bytes from which the key is made: a secret.
    pub fn seed(&self) -> [u8; 32] {
        self.0.key.to_bytes()
    }

    /// The public key, as the manifest names it.
    pub const fn verifier(&self) -> &VerifierKey {
        &self.0.verifier
    }

    /// States that at `time` this checkpoint was the largest one seen, and consistent with all earlier ones.
    pub fn cosign(&self, checkpoint: &Checkpoint, time: UnixSeconds) -> SignatureLine {
        let signature = self.0.key.sign(checkpoint.cosigned_text(time).as_bytes());
        let mut body = time.get().to_be_bytes().to_vec();
        body.extend_from_slice(&signature.to_bytes());
        self.0.line(body)
    }
}

/// Why a text is not the expected secret key. The error never contains the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SecretKeyError {
    #[error("a secret key is `PRIVATE+KEY+<name>+<key id>+<base64>`")]
    Malformed,
    /// A key of the other kind: one signs texts, the other cosigns checkpoints.
    #[error("the secret key is of the wrong kind")]
    OtherKind,
    /// The key id belongs to another key: the name or the seed was changed.
    #[error("the secret key's id is `{computed}`, not `{stated}`")]
    WrongId { computed: KeyId, stated: KeyId },
}

/// What both kinds have in common. It has no `Debug`, so that only the public key can be shown.
struct SecretKey {
    verifier: VerifierKey,
    key: SigningKey,
}

const PREFIX: &str = "PRIVATE+KEY+";

impl SecretKey {
    fn new(name: KeyName, algorithm: Algorithm, seed: &[u8; 32]) -> Self {
        let key = SigningKey::from_bytes(seed);
        Self {
            verifier: VerifierKey::from_trusted(name, algorithm, key.verifying_key()),
            key,
        }
    }

    fn parse(text: &str, kind: Algorithm) -> Result<Self, SecretKeyError> {
        let rest = text.strip_prefix(PREFIX).ok_or(SecretKeyError::Malformed)?;
        let (name, stated, bytes) = split_key_text(rest).ok_or(SecretKeyError::Malformed)?;
        let (algorithm, seed) = split_key_bytes(&bytes).map_err(|_| SecretKeyError::Malformed)?;
        if algorithm != kind {
            return Err(SecretKeyError::OtherKind);
        }
        let secret = Self::new(name, kind, seed);
        let computed = secret.verifier.id();
        if computed != stated {
            return Err(SecretKeyError::WrongId { computed, stated });
        }
        Ok(secret)
    }

    fn to_text(&self) -> String {
        let bytes = encode_key_bytes(self.verifier.algorithm(), self.key.as_bytes());
        let name = self.verifier.name();
        let id = self.verifier.id();
        format!("{PREFIX}{name}+{id}+{bytes}")
    }

    fn line(&self, body: Vec<u8>) -> SignatureLine {
        SignatureLine {
            name: self.verifier.name().clone(),
            id: self.verifier.id(),
            body,
        }
    }
}

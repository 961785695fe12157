//! Public keys: their names, the checks before they may be enrolled, and the verification of signatures.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

use ed25519_dalek::{Signature, VerifyingKey};

use crate::merkle;
use crate::note::{Checkpoint, KeyId, KeyName, SignatureLine, UnixSeconds, b64, torsion};

/// What a key signs. The type byte is part of keys and key ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Algorithm {
    /// `0x01`: pure Ed25519 over the text of a note.
    Ed25519,
    /// `0x04`: a timed cosignature over a checkpoint, and nothing else.
    CosignatureV1,
}

impl Algorithm {
    pub const fn byte(self) -> u8 {
        match self {
            Self::Ed25519 => 0x01,
            Self::CosignatureV1 => 0x04,
        }
    }

    pub const fn from_byte(byte: u8) -> Option<Self> {
        match byte {
            0x01 => Some(Self::Ed25519),
            0x04 => Some(Self::CosignatureV1),
            _ => None,
        }
    }
}

/// A public key with its name. It has passed the checks that the crate's documentation describes, now or
/// before it was stored, so it may be enrolled.
#[derive(Clone, derive_more::Debug)]
#[debug("{self}")]
pub struct VerifierKey {
    name: KeyName,
    id: KeyId,
    algorithm: Algorithm,
    // INVARIANT: canonical, not of small order, torsion-free.
    key: VerifyingKey,
}

impl VerifierKey {
    /// Checks a public key and gives it a name.
    pub fn new(name: KeyName, algorithm: Algorithm, public: &[u8; 32]) -> Result<Self, KeyError> {
        Self::new_unchecked(name, algorithm, public)?.validate()
    }

    /// Reads and checks `<name>+<key id>+<base64 of type and key>` from any source.
    pub fn parse(text: &str) -> Result<Self, KeyError> {
        Self::parse_unchecked(text)?.validate()
    }

    /// As [`VerifierKey::parse`] for each text. It checks all keys for torsion at once.
    pub fn parse_all(texts: &[&str]) -> Vec<Result<Self, KeyError>> {
        let parse = |text: &&str| Self::parse_unchecked(text)?.check_encoding();
        let keys: Vec<Result<Self, KeyError>> = texts.iter().map(parse).collect();
        let public_keys: Vec<&VerifyingKey> = keys.iter().flatten().map(|it| &it.key).collect();
        if torsion::are_all_torsion_free(&public_keys) {
            return keys;
        }
        keys.into_iter().map(|key| key?.check_torsion()).collect()
    }

    /// Reads a key from trusted storage. [`VerifierKey::parse`] must have checked it before it was stored.
    /// The check is skipped here, because it costs more than verifying a signature.
    pub fn parse_unchecked(text: &str) -> Result<Self, KeyError> {
        let (name, stated, bytes) = split_key_text(text).ok_or(KeyError::Malformed)?;
        let (algorithm, public) = split_key_bytes(&bytes)?;
        let key = Self::new_unchecked(name, algorithm, public)?;
        let computed = key.id;
        if computed != stated {
            return Err(KeyError::WrongId { computed, stated });
        }
        Ok(key)
    }

    fn new_unchecked(
        name: KeyName,
        algorithm: Algorithm,
        public: &[u8; 32],
    ) -> Result<Self, KeyError> {
        let key = VerifyingKey::from_bytes(public).map_err(|_| KeyError::NotOnCurve)?;
        Ok(Self::from_trusted(name, algorithm, key))
    }

    /// The checks that every key must pass before it is enrolled.
    fn validate(self) -> Result<Self, KeyError> {
        self.check_encoding()?.check_torsion()
    }

    fn check_encoding(self) -> Result<Self, KeyError> {
        if self.key.to_edwards().compress().as_bytes() != self.key.as_bytes() {
            return Err(KeyError::NotCanonical);
        }
        if self.key.is_weak() {
            return Err(KeyError::Weak);
        }
        Ok(self)
    }

    fn check_torsion(self) -> Result<Self, KeyError> {
        if !self.key.to_edwards().is_torsion_free() {
            return Err(KeyError::Torsion);
        }
        Ok(self)
    }

    /// A key derived from a seed. It needs no checks.
    pub(crate) fn from_trusted(name: KeyName, algorithm: Algorithm, key: VerifyingKey) -> Self {
        let id = key_id(&name, algorithm, key.as_bytes());
        Self {
            name,
            id,
            algorithm,
            key,
        }
    }

    /// Its name. It need not be unique: all log keys of the nodes are named like the origin.
    pub const fn name(&self) -> &KeyName {
        &self.name
    }

    /// Its id, which distinguishes keys of the same name.
    pub const fn id(&self) -> KeyId {
        self.id
    }

    pub const fn algorithm(&self) -> Algorithm {
        self.algorithm
    }

    pub fn public_bytes(&self) -> &[u8; 32] {
        self.key.as_bytes()
    }

    /// Whether a line has this key's name and id.
    pub fn is_claimed_by(&self, line: &SignatureLine) -> bool {
        line.name == self.name && line.id == self.id
    }

    /// Whether `line` is this key's signature over `text`. Always `false` for a key that cosigns.
    pub fn verifies(&self, text: &str, line: &SignatureLine) -> bool {
        match self.algorithm {
            Algorithm::Ed25519 => {
                self.is_claimed_by(line)
                    && <&[u8; 64]>::try_from(line.body.as_slice())
                        .is_ok_and(|signature| self.accepts(text.as_bytes(), signature))
            }
            Algorithm::CosignatureV1 => false,
        }
    }

    /// The time at which this key cosigned `checkpoint`, if `line` verifies. Always `None` for a key that
    /// signs texts.
    pub fn verify_cosignature(
        &self,
        checkpoint: &Checkpoint,
        line: &SignatureLine,
    ) -> Option<UnixSeconds> {
        match self.algorithm {
            Algorithm::CosignatureV1 if self.is_claimed_by(line) => {
                let time = line.claimed_time()?;
                let message = checkpoint.cosigned_text(time);
                let signature = line.body.last_chunk()?;
                self.accepts(message.as_bytes(), signature).then_some(time)
            }
            Algorithm::Ed25519 | Algorithm::CosignatureV1 => None,
        }
    }

    /// Whether `line` is this key's signature of `checkpoint`: the signature of a log, or the cosignature of
    /// a witness.
    pub fn signs_checkpoint(&self, checkpoint: &Checkpoint, line: &SignatureLine) -> bool {
        match self.algorithm {
            Algorithm::Ed25519 => self.verifies(&checkpoint.text(), line),
            Algorithm::CosignatureV1 => self.verify_cosignature(checkpoint, line).is_some(),
        }
    }

    /// The acceptance rule that the crate's documentation describes.
    fn accepts(&self, message: &[u8], signature: &[u8; 64]) -> bool {
        self.key
            .verify_strict(message, &Signature::from_bytes(signature))
            .is_ok()
    }

    fn sort_key(&self) -> (&KeyName, Algorithm, &[u8; 32]) {
        (&self.name, self.algorithm, self.key.as_bytes())
    }
}

/// `<name>+<key id>+<base64 of type and key>`, which parses back.
impl fmt::Display for VerifierKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bytes = encode_key_bytes(self.algorithm, self.key.as_bytes());
        write!(formatter, "{}+{}+{bytes}", self.name, self.id)
    }
}

impl PartialEq for VerifierKey {
    fn eq(&self, other: &Self) -> bool {
        self.sort_key() == other.sort_key()
    }
}

impl Eq for VerifierKey {}

impl PartialOrd for VerifierKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// By name, then algorithm, then public key.
impl Ord for VerifierKey {
    fn cmp(&self, other: &Self) -> Ordering {
        self.sort_key().cmp(&other.sort_key())
    }
}

/// Why a key cannot be enrolled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    /// Not `<name>+<8 hex digits>+<base64>`, or not 33 bytes.
    #[error("a key is `<name>+<key id>+<base64>`")]
    Malformed,
    #[error("a key of unknown type {byte:#04x}")]
    UnknownType { byte: u8 },
    /// The key id belongs to another key, or the name was changed.
    #[error("the key id of this name and key is `{computed}`, not `{stated}`")]
    WrongId { computed: KeyId, stated: KeyId },
    #[error("the public key is not a point of the curve")]
    NotOnCurve,
    /// A point of small order: anyone can sign for it.
    #[error("the public key is weak")]
    Weak,
    /// A point outside the prime-order group: verifiers disagree about its signatures.
    #[error("the public key has a torsion component")]
    Torsion,
    #[error("the public key is not canonically encoded")]
    NotCanonical,
}

/// The base64 part of a key: type byte, then 32 bytes.
pub(crate) fn encode_key_bytes(algorithm: Algorithm, bytes: &[u8; 32]) -> String {
    let mut tagged_bytes = Vec::from([algorithm.byte()]);
    tagged_bytes.extend_from_slice(bytes);
    b64::encode(tagged_bytes)
}

/// The name, the key id and the decoded bytes of `<name>+<key id>+<base64>`.
pub(crate) fn split_key_text(text: &str) -> Option<(KeyName, KeyId, Vec<u8>)> {
    // Base64 may contain a `+` too, so only the first two separate the parts.
    let mut parts = text.splitn(3, '+');
    let name = KeyName::parse(parts.next()?).ok()?;
    let id = KeyId::parse(parts.next()?)?;
    Some((name, id, b64::decode(parts.next()?)?))
}

/// The reverse of [`encode_key_bytes`], after decoding base64.
pub(crate) fn split_key_bytes(bytes: &[u8]) -> Result<(Algorithm, &[u8; 32]), KeyError> {
    let (byte, key) = bytes.split_first().ok_or(KeyError::Malformed)?;
    let algorithm = Algorithm::from_byte(*byte).ok_or(KeyError::UnknownType { byte: *byte })?;
    let key = key.try_into().map_err(|_| KeyError::Malformed)?;
    Ok((algorithm, key))
}

/// The first 4 bytes of SHA-256 over name, LF, type byte and public key.
fn key_id(name: &KeyName, algorithm: Algorithm, public: &[u8; 32]) -> KeyId {
    let mut input = name.as_str().as_bytes().to_vec();
    input.extend_from_slice(&[b'\n', algorithm.byte()]);
    input.extend_from_slice(public);
    let [a, b, c, d, ..] = *merkle::sha256(&input).as_bytes();
    KeyId::from_bytes([a, b, c, d])
}

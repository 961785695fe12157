//! Secret key files, plain or encrypted with a passphrase.
//!
//! ```text
//! plain   PRIVATE+KEY+<name>+<key id>+<base64 of type and seed>      one line; for a desk
//!
//! sealed  <name>+<key id>+<base64 of type and public key>            the public half, readable by all
//!         -----BEGIN ENCRYPTED PRIVATE KEY-----                      PKCS#8 (RFC 5958): scrypt
//!         ...                                                        (RFC 7914), AES-256-CBC,
//!         -----END ENCRYPTED PRIVATE KEY-----                        algorithm Ed25519 (RFC 8410)
//! ```
//!
//! A sealed key shows its public half without the passphrase. It opens only if the seed inside gives that
//! public half, so a file with the halves of two keys is refused. Other programs can open the sealed part
//! like any PKCS#8 file.
//!
//! Salt and initialisation vector are arguments: this module draws no random bytes and prompts for nothing.

mod card;
mod passphrase;
mod sealed;
mod secret_file;

use std::io;
use std::path::{Path, PathBuf};

use tlog::{Algorithm, CosignerKey, KeyError, SecretKeyError, SignerKey, VerifierKey};

pub use card::{BadCard, CardForm, TypedCard, card_chunks, card_seed, parse_card};
pub use passphrase::{Passphrase, SYSTEMD_CREDENTIAL, credential_file};
pub use sealed::{SaltAndIv, is_sealed_pem, open_pem, seal_pem};
pub use secret_file::{ExposedSecret, SecretFile};

const PLAIN_PREFIX: &str = "PRIVATE+KEY+";

#[derive(Debug)]
pub enum SecretKey {
    Signer(SignerKey),
    Cosigner(CosignerKey),
}

/// A parsed key file. Its public half is known even if the key is sealed.
#[derive(derive_more::Debug)]
#[debug("KeyFile({verifier})")]
pub struct KeyFile {
    verifier: VerifierKey,
    content: Content,
    exposure: Option<ExposedSecret>,
}

enum Content {
    Plain(Box<SecretKey>),
    Sealed(String),
}

/// Why a key file cannot be read or opened. No error text contains a secret.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("read the key file `{}`", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("not a secret key")]
    BadPlainKey(#[source] SecretKeyError),
    /// The first line of a sealed key is not a public key.
    #[error(
        "a key file is one line `PRIVATE+KEY+…`, or a public key with an encrypted one below it"
    )]
    BadPublicKey(#[source] KeyError),
    /// The part below the public key is not an encrypted key of the expected form.
    #[error("the encrypted part is damaged or of another kind: {0}")]
    Damaged(&'static str),
    #[error("the key `{name}` is encrypted; give its passphrase in a file")]
    NeedsPassphrase { name: String },
    #[error("wrong passphrase for the key `{name}`")]
    WrongPassphrase { name: String },
    #[error("the encrypted key is not the one that its first line names, `{name}`")]
    OtherKey { name: String },
    #[error("`{name}` is a key of the other kind: one signs texts, the other cosigns checkpoints")]
    OtherKind { name: String },
    /// The passphrase is missing, is too short or too long, or has more than one line.
    #[error(
        "a passphrase is one line of {} to {} bytes",
        Passphrase::MIN_BYTES,
        Passphrase::MAX_BYTES
    )]
    BadPassphrase,
}

impl KeyFile {
    pub fn parse(text: &str) -> Result<Self, Error> {
        if text.starts_with(PLAIN_PREFIX) {
            let key = SecretKey::from_plain(text.trim_end()).map_err(Error::BadPlainKey)?;
            return Ok(Self {
                verifier: key.verifier().clone(),
                content: Content::Plain(Box::new(key)),
                exposure: None,
            });
        }
        let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
        Ok(Self {
            verifier: VerifierKey::parse(first.trim_end()).map_err(Error::BadPublicKey)?,
            content: Content::Sealed(rest.to_owned()),
            exposure: None,
        })
    }

    pub fn verifier(&self) -> &VerifierKey {
        &self.verifier
    }

    /// Set if every user of the machine may read the key file. This matters for an encrypted key too, because
    /// its passphrase can be guessed.
    pub const fn exposure(&self) -> Option<&ExposedSecret> {
        self.exposure.as_ref()
    }

    pub fn is_sealed(&self) -> bool {
        matches!(self.content, Content::Sealed(_))
    }

    /// The secret key. A plain key needs no passphrase and ignores one.
    pub fn open(self, passphrase: Option<&Passphrase>) -> Result<SecretKey, Error> {
        match (self.content, passphrase) {
            (Content::Plain(key), _) => Ok(*key),
            (Content::Sealed(pem), Some(passphrase)) => {
                sealed::open(&self.verifier, &pem, passphrase)
            }
            (Content::Sealed(_), None) => Err(Error::NeedsPassphrase {
                name: self.verifier.name().to_string(),
            }),
        }
    }
}

impl SecretKey {
    /// The secret key with this public half's name and kind, and with this seed.
    pub(crate) fn from_seed(verifier: &VerifierKey, seed: [u8; 32]) -> Self {
        let name = verifier.name().clone();
        match verifier.algorithm() {
            Algorithm::Ed25519 => Self::Signer(SignerKey::from_seed(name, seed)),
            Algorithm::CosignatureV1 => Self::Cosigner(CosignerKey::from_seed(name, seed)),
        }
    }

    fn from_plain(text: &str) -> Result<Self, SecretKeyError> {
        match SignerKey::from_secret_text(text) {
            Err(SecretKeyError::OtherKind) => {
                CosignerKey::from_secret_text(text).map(Self::Cosigner)
            }
            key => key.map(Self::Signer),
        }
    }

    pub fn verifier(&self) -> &VerifierKey {
        match self {
            Self::Signer(key) => key.verifier(),
            Self::Cosigner(key) => key.verifier(),
        }
    }

    pub fn into_signer(self) -> Result<SignerKey, Error> {
        match self {
            Self::Signer(key) => Ok(key),
            Self::Cosigner(key) => Err(other_kind(key.verifier())),
        }
    }

    pub fn into_cosigner(self) -> Result<CosignerKey, Error> {
        match self {
            Self::Cosigner(key) => Ok(key),
            Self::Signer(key) => Err(other_kind(key.verifier())),
        }
    }

    /// The text of a plain file: a secret.
    pub fn to_plain(&self) -> String {
        let line = match self {
            Self::Signer(key) => key.to_secret_text(),
            Self::Cosigner(key) => key.to_secret_text(),
        };
        format!("{line}\n")
    }

    pub(crate) fn seed(&self) -> [u8; 32] {
        match self {
            Self::Signer(key) => key.seed(),
            Self::Cosigner(key) => key.seed(),
        }
    }
}

fn other_kind(verifier: &VerifierKey) -> Error {
    Error::OtherKind {
        name: verifier.name().to_string(),
    }
}

pub fn read(path: &Path) -> Result<KeyFile, Error> {
    let (key, exposure) = read_secret(path, KeyFile::parse)?;
    Ok(KeyFile { exposure, ..key })
}

fn read_secret<T>(
    path: &Path,
    parse: fn(&str) -> Result<T, Error>,
) -> Result<(T, Option<ExposedSecret>), Error> {
    let read_error = |source| Error::Read {
        path: path.to_owned(),
        source,
    };
    let file = SecretFile::read(path).map_err(read_error)?;
    let secret = parse(file.text().map_err(read_error)?)?;
    Ok((secret, file.exposure().cloned()))
}

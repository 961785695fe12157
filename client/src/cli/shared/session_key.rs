//! A key that signs in a session. If a person must type its passphrase, it stays locked until it is needed, so that
//! refusals and the question come first.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use tlog::{SignerKey, VerifierKey};

use super::{CliResult, Output, Passphrases, secrets};

#[derive(Debug)]
pub(crate) struct SessionKey {
    verifier: VerifierKey,
    file: PathBuf,
    secret: OnceLock<SignerKey>,
}

impl SessionKey {
    /// Reads a key file, and opens it unless that needs a person.
    pub(crate) fn read(output: Output, passphrases: &Passphrases, path: &Path) -> CliResult<Self> {
        let file = secrets::read_without_warning(path)?;
        if !(file.is_sealed() && passphrases.needs_prompt() && output.can_ask()) {
            return passphrases.signer(output, path).map(Self::from);
        }
        Ok(Self {
            verifier: file.verifier().clone(),
            file: path.to_owned(),
            secret: OnceLock::new(),
        })
    }

    pub(crate) const fn verifier(&self) -> &VerifierKey {
        &self.verifier
    }

    pub(crate) fn is_locked(&self) -> bool {
        self.secret.get().is_none()
    }

    /// The secret key. The first call may ask for the passphrase.
    pub(crate) fn open(&self, output: Output) -> CliResult<&SignerKey> {
        if let Some(key) = self.secret.get() {
            return Ok(key);
        }
        let key = Passphrases::default().signer(output, &self.file)?;
        Ok(self.secret.get_or_init(|| key))
    }
}

impl From<SignerKey> for SessionKey {
    fn from(key: SignerKey) -> Self {
        Self {
            verifier: key.verifier().clone(),
            file: PathBuf::new(),
            secret: OnceLock::from(key),
        }
    }
}

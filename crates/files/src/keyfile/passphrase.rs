//! The passphrase of a sealed key, and the files from which it is read.
//!
//! It is never an argument of a command or an environment variable, because other users of the machine can
//! read both.

use std::path::{Path, PathBuf};

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use pkcs8::der::zeroize::Zeroizing;

use crate::keyfile::{Error, ExposedSecret, read_secret};

pub const SYSTEMD_CREDENTIAL: &str = "tally-passphrase";

/// A passphrase; wiped from memory when dropped.
#[derive(derive_more::Debug)]
#[debug("Passphrase(not shown)")]
pub struct Passphrase {
    line: Zeroizing<String>,
    exposure: Option<ExposedSecret>,
}

impl Passphrase {
    /// Minimum length in bytes. Shorter passphrases can be guessed, however much a guess costs.
    pub const MIN_BYTES: usize = 8;

    /// Maximum length in bytes. A longer text means that the wrong file was named.
    pub const MAX_BYTES: usize = 1024;

    /// Reads one line, with or without its line end.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let line = text.strip_suffix('\n').unwrap_or(text);
        let line = line.strip_suffix('\r').unwrap_or(line);
        let is_valid = (Self::MIN_BYTES..=Self::MAX_BYTES).contains(&line.len())
            && !line.contains(['\n', '\r', '\0']);
        if !is_valid {
            return Err(Error::BadPassphrase);
        }
        Ok(Self {
            line: Zeroizing::new(line.to_owned()),
            exposure: None,
        })
    }

    pub fn read(path: &Path) -> Result<Self, Error> {
        let (parsed, exposure) = read_secret(path, Self::parse)?;
        Ok(Self { exposure, ..parsed })
    }

    /// Set if every user of the machine may read the passphrase's file.
    pub const fn exposure(&self) -> Option<&ExposedSecret> {
        self.exposure.as_ref()
    }

    pub(crate) fn as_bytes(&self) -> &[u8] {
        self.line.as_bytes()
    }

    /// The passphrase as it was given, then its other forms in Unicode. An accent is part of its letter or a second
    /// character, depending on the keyboard, and a key is encrypted with the form that was given then.
    pub(crate) fn unicode_forms(&self) -> Vec<Zeroizing<String>> {
        let composed = ComposingNormalizerBorrowed::new_nfc().normalize(&self.line);
        let decomposed = DecomposingNormalizerBorrowed::new_nfd().normalize(&self.line);
        let normalized = [composed, decomposed].map(|form| Zeroizing::new(form.into_owned()));
        let others = normalized.into_iter().filter(|form| *form != self.line);
        std::iter::once(self.line.clone()).chain(others).collect()
    }
}

/// The file in which the service manager provides the passphrase, if it does:
/// `LoadCredential=tally-passphrase:…`.
pub fn credential_file() -> Option<PathBuf> {
    let folder = std::env::var_os("CREDENTIALS_DIRECTORY")?;
    let file = PathBuf::from(folder).join(SYSTEMD_CREDENTIAL);
    file.exists().then_some(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each form costs as much as a guess.
    #[test]
    fn forms_has_no_form_twice() {
        let count = |text| Passphrase::parse(text).unwrap().unicode_forms().len();
        assert_eq!(count("no accent"), 1);
        assert_eq!(count("muy ma\u{f1}ana"), 2);
        assert_eq!(count("muy man\u{303}ana"), 2);
    }

    #[test]
    fn a_passphrase_is_one_line_and_not_a_short_one() {
        assert_eq!(
            Passphrase::parse("eight ch\n").unwrap().as_bytes(),
            b"eight ch"
        );
        assert_eq!(
            Passphrase::parse("eight ch\r\n").unwrap().as_bytes(),
            b"eight ch"
        );
        let long = "x".repeat(Passphrase::MAX_BYTES + 1);
        for bad in ["", "\n", "short", "two lines\nof text", long.as_str()] {
            assert!(Passphrase::parse(bad).is_err(), "{bad:?}");
        }
        assert!(!format!("{:?}", Passphrase::parse("eight ch").unwrap()).contains("eight"));
    }
}

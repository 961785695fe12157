//! The encrypted part of a key file: PKCS#8 under a passphrase.

use pkcs8::der::Decode as _;
use pkcs8::der::pem::LineEnding;
use pkcs8::der::zeroize::Zeroizing;
use pkcs8::pkcs5::{pbes2, scrypt::Params};
use pkcs8::spki::AlgorithmIdentifierRef;
use pkcs8::{EncryptedPrivateKeyInfoRef, ObjectIdentifier, PrivateKeyInfoRef, SecretDocument};
use tlog::VerifierKey;

use crate::keyfile::{Error, Passphrase, SecretKey};

/// Ed25519 (RFC 8410, section 3).
const ED25519: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.101.112");

/// The label of the encrypted form in RFC 7468.
const PEM_LABEL: &str = "ENCRYPTED PRIVATE KEY";

/// An OCTET STRING of 32 bytes inside the OCTET STRING of the key (RFC 8410, section 7).
const SEED_PREFIX: [u8; 2] = [0x04, 0x20];

/// The cost of a guess: 2^15 blocks of 1 KiB. OpenSSL and other readers of PKCS#8 accept this cost with their
/// default limits.
const SCRYPT_LOG_N: u8 = 15;

const NOT_PEM: Error = Error::Damaged("it is not PEM");
const NOT_PKCS8: Error = Error::Damaged("it is not PKCS#8");

/// The random bytes for one sealed key. Never use them twice.
#[derive(Debug, Clone, Copy)]
pub struct SaltAndIv {
    /// Gives a different encryption key for the same passphrase.
    pub salt: [u8; 16],
    pub iv: [u8; 16],
}

impl SecretKey {
    /// The text of a sealed file. Encrypting takes a moment and 32 MiB of memory. Each guess costs the same
    /// for an attacker who has the file.
    pub fn to_sealed(
        &self,
        passphrase: &Passphrase,
        salt_and_iv: &SaltAndIv,
    ) -> Result<String, Error> {
        let encode_error = |_| Error::Damaged("it cannot be encoded");
        let mut seed = Zeroizing::new(SEED_PREFIX.to_vec());
        seed.extend_from_slice(&self.seed());
        let algorithm = AlgorithmIdentifierRef {
            oid: ED25519,
            parameters: None,
        };
        let seed = pkcs8::der::asn1::OctetStringRef::new(&seed).map_err(encode_error)?;
        let info = PrivateKeyInfoRef::new(algorithm, seed);
        let pem = encrypt(&info, passphrase, salt_and_iv)?;
        Ok(format!("{}\n{pem}", self.verifier()))
    }
}

/// Encrypts the key of a TLS certificate, which is PKCS#8 in PEM.
pub fn seal_pem(
    pem: &str,
    passphrase: &Passphrase,
    salt_and_iv: &SaltAndIv,
) -> Result<String, Error> {
    let (_, document) = SecretDocument::from_pem(pem).map_err(|_| NOT_PEM)?;
    let info = PrivateKeyInfoRef::from_der(document.as_bytes()).map_err(|_| NOT_PKCS8)?;
    encrypt(&info, passphrase, salt_and_iv)
}

/// Whether a text is what [`seal_pem`] returns.
pub fn is_sealed_pem(text: &str) -> bool {
    text.starts_with(&format!("-----BEGIN {PEM_LABEL}-----"))
}

/// Reverses [`seal_pem`]. An error calls the key `name`.
pub fn open_pem(name: &str, pem: &str, passphrase: &Passphrase) -> Result<String, Error> {
    to_pem(&decrypt(name, pem, passphrase)?, "PRIVATE KEY")
}

fn to_pem(document: &SecretDocument, label: &'static str) -> Result<String, Error> {
    let pem = document.to_pem(label, LineEnding::LF);
    pem.map(|pem| pem.to_string())
        .map_err(|_| Error::Damaged("it cannot be encoded"))
}

fn encrypt(
    info: &PrivateKeyInfoRef<'_>,
    passphrase: &Passphrase,
    salt_and_iv: &SaltAndIv,
) -> Result<String, Error> {
    let cost = Params::new(SCRYPT_LOG_N, Params::RECOMMENDED_R, Params::RECOMMENDED_P)
        .map_err(|_| Error::Damaged("the cost of a guess is out of range"))?;
    let parameters =
        pbes2::Parameters::generate_scrypt_aes256cbc(cost, &salt_and_iv.salt, salt_and_iv.iv)
            .map_err(|_| Error::Damaged("the salt is too long"))?;
    let document = info
        .encrypt_with_params(parameters, passphrase.as_bytes())
        .map_err(|_| Error::Damaged("it cannot be encrypted"))?;
    to_pem(&document, PEM_LABEL)
}

fn decrypt(name: &str, pem: &str, passphrase: &Passphrase) -> Result<SecretDocument, Error> {
    let (label, document) = SecretDocument::from_pem(pem).map_err(|_| NOT_PEM)?;
    if label != PEM_LABEL {
        return Err(Error::Damaged("it is not labelled ENCRYPTED PRIVATE KEY"));
    }
    let info = EncryptedPrivateKeyInfoRef::from_der(document.as_bytes()).map_err(|_| NOT_PKCS8)?;
    // The cipher's padding detects nearly every wrong passphrase. The structure inside detects the rest.
    passphrase
        .unicode_forms()
        .iter()
        .filter_map(|form| info.decrypt(form.as_bytes()).ok())
        .find(|plaintext| PrivateKeyInfoRef::from_der(plaintext.as_bytes()).is_ok())
        .ok_or_else(|| Error::WrongPassphrase {
            name: name.to_owned(),
        })
}

pub(crate) fn open(
    verifier: &VerifierKey,
    pem: &str,
    passphrase: &Passphrase,
) -> Result<SecretKey, Error> {
    let name = verifier.name().to_string();
    let plaintext = decrypt(&name, pem, passphrase)?;
    let info = PrivateKeyInfoRef::from_der(plaintext.as_bytes()).map_err(|_| NOT_PKCS8)?;
    if info.algorithm.oid != ED25519 {
        return Err(Error::Damaged("it is not an Ed25519 key"));
    }
    let seed = info
        .private_key
        .as_bytes()
        .strip_prefix(&SEED_PREFIX)
        .and_then(|seed| <[u8; 32]>::try_from(seed).ok())
        .ok_or(Error::Damaged("its seed does not have 32 bytes"))?;
    let key = SecretKey::from_seed(verifier, seed);
    if key.verifier().public_bytes() == verifier.public_bytes() {
        Ok(key)
    } else {
        Err(Error::OtherKey { name })
    }
}

#[cfg(test)]
mod tests {
    use tlog::{CosignerKey, KeyName, SignerKey};

    use super::*;
    use crate::keyfile::KeyFile;

    const SALT_AND_IV: SaltAndIv = SaltAndIv {
        salt: [7; 16],
        iv: [9; 16],
    };

    fn passphrase(text: &str) -> Passphrase {
        Passphrase::parse(text).unwrap()
    }

    fn signer(seed: u8) -> SecretKey {
        let name = KeyName::parse("desk/hq/admin-1").unwrap();
        SecretKey::Signer(SignerKey::from_seed(name, [seed; 32]))
    }

    fn sealed(key: &SecretKey) -> String {
        key.to_sealed(&passphrase("correct horse"), &SALT_AND_IV)
            .unwrap()
    }

    #[test]
    fn both_kinds_come_back_from_both_forms() {
        let name = KeyName::parse("tally.example/desk/n1").unwrap();
        let cosigner = SecretKey::Cosigner(CosignerKey::from_seed(name, [3; 32]));
        for key in [signer(1), cosigner] {
            for text in [key.to_plain(), sealed(&key)] {
                let file = KeyFile::parse(&text).unwrap();
                assert_eq!(file.verifier().to_string(), key.verifier().to_string());
                let opened = file.open(Some(&passphrase("correct horse"))).unwrap();
                assert_eq!(opened.to_plain(), key.to_plain());
            }
        }
    }

    /// A sealed file contains neither the seed nor the plain text of the key.
    #[test]
    fn a_sealed_file_shows_the_public_half_and_nothing_of_the_secret() {
        let key = signer(1);
        let text = sealed(&key);
        assert!(text.starts_with(&format!(
            "{}\n-----BEGIN ENCRYPTED PRIVATE KEY-----\n",
            key.verifier()
        )));
        let secret = key.to_plain();
        let seed = secret.trim_end().rsplit('+').next().unwrap();
        assert!(!text.contains(seed));
        assert!(!text.contains("PRIVATE+KEY"));
    }

    #[test]
    fn a_wrong_passphrase_is_named_and_a_missing_one_asked_for() {
        let text = sealed(&signer(1));
        let wrong = passphrase("incorrect horse");
        let open = |passphrase_text| {
            KeyFile::parse(&text)
                .unwrap()
                .open(passphrase_text)
                .unwrap_err()
                .to_string()
        };
        assert_eq!(
            open(Some(&wrong)),
            "wrong passphrase for the key `desk/hq/admin-1`"
        );
        assert!(open(None).contains("is encrypted; give its passphrase"));
    }

    #[test]
    fn open_accepts_an_accent_in_both_forms_but_needs_it() {
        let forms = ["muy ma\u{f1}ana", "muy man\u{303}ana"];
        for chosen in forms {
            let text = signer(1).to_sealed(&passphrase(chosen), &SALT_AND_IV);
            let text = text.unwrap();
            let open = |typed| KeyFile::parse(&text)?.open(Some(&passphrase(typed)));
            for typed in forms {
                assert_eq!(open(typed).unwrap().to_plain(), signer(1).to_plain());
            }
            let error = open("muy manana").unwrap_err();
            assert!(matches!(error, Error::WrongPassphrase { .. }), "{error}");
        }
    }

    #[test]
    fn the_seed_inside_must_give_the_public_key_outside() {
        let own_file = sealed(&signer(1));
        let other = sealed(&signer(2));
        let first = own_file.lines().next().unwrap();
        let rest = other.split_once('\n').unwrap().1;
        let file = KeyFile::parse(&format!("{first}\n{rest}")).unwrap();
        let error = file.open(Some(&passphrase("correct horse"))).unwrap_err();
        assert!(matches!(error, Error::OtherKey { .. }), "{error}");
    }

    #[test]
    fn no_changed_byte_of_the_encrypted_part_opens_as_another_key() {
        let text = sealed(&signer(1));
        let (first, pem) = text.split_once('\n').unwrap();
        let (_, document) = SecretDocument::from_pem(pem).unwrap();
        // Only every seventh byte is changed, because each try costs as much as a guess.
        for index in (0..document.as_bytes().len()).step_by(7) {
            let mut bytes = document.as_bytes().to_vec();
            bytes[index] ^= 1;
            let changed = SecretDocument::try_from(bytes.as_slice());
            let Ok(changed) = changed else { continue };
            let pem = changed.to_pem(PEM_LABEL, LineEnding::LF).unwrap();
            let file = KeyFile::parse(&format!("{first}\n{}", pem.as_str())).unwrap();
            assert!(
                file.open(Some(&passphrase("correct horse"))).is_err(),
                "byte {index}"
            );
        }
    }

    #[test]
    fn salt_and_vector_decide_the_bytes_so_the_same_ones_repeat_them() {
        assert_eq!(sealed(&signer(1)), sealed(&signer(1)));
        let other = SaltAndIv {
            salt: [8; 16],
            ..SALT_AND_IV
        };
        let resealed = signer(1)
            .to_sealed(&passphrase("correct horse"), &other)
            .unwrap();
        assert_ne!(sealed(&signer(1)), resealed);
    }

    #[test]
    fn key_file_parse_refuses_other_text() {
        for text in ["", "\n", "PRIVATE+KEY+x", "hello\nworld\n"] {
            assert!(KeyFile::parse(text).is_err(), "{text:?}");
        }
    }
}

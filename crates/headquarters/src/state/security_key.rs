//! USB security keys (WebAuthn) for signing in, and their signatures.
//!
//! The model of a key is not checked, because only a signed-in person can add one. Full WebAuthn libraries bring their
//! own elliptic curves. This file only verifies a signature by a known key, with the same curves as TLS.

use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, UnparsedPublicKey, VerificationAlgorithm,
};
use serde::{Deserialize, Serialize};
use tlog::{b64, sha256};

/// The DER prefix of each supported kind of public key, with its signature algorithm.
const KEY_ALGORITHMS: [(&[u8], &dyn VerificationAlgorithm); 2] = [
    (
        b"\x30\x59\x30\x13\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00",
        &ECDSA_P256_SHA256_ASN1,
    ),
    (b"\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00", &ED25519),
];

/// The flags in a security key's answer that mean "user present" and "user verified", by a PIN of the key or a
/// fingerprint. A person who finds a lost key therefore cannot use it.
const USER_VERIFIED_FLAGS: u8 = 0b101;

/// A security key, as stored with its owner in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecurityKey {
    /// The credential id, in base64. Browsers use it to address the key.
    pub id: String,
    /// The public key (`SubjectPublicKeyInfo`), in base64.
    pub key: String,
    /// The name of the site that it is for.
    pub site: String,
    /// When it was added, in Unix milliseconds, by the browser's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub added: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub station: Option<String>,
}

/// A newly created credential, as reported by the browser. All fields are base64.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AddedKey {
    /// The credential id.
    pub id: String,
    /// Its public key (`SubjectPublicKeyInfo`).
    pub key: String,
    /// The browser's `clientDataJSON`.
    pub client_data: String,
    /// The security key's authenticator data.
    pub authenticator_data: String,
}

/// A challenge that a security key has signed. All fields are base64.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Touch"))]
pub struct KeyAssertion {
    /// The credential id.
    pub id: String,
    /// The browser's `clientDataJSON`.
    pub client_data: String,
    /// The security key's authenticator data.
    pub authenticator_data: String,
    /// The key's signature over both.
    pub signature: String,
}

/// The fields of `clientDataJSON` that are checked.
#[derive(Deserialize)]
struct ClientData {
    r#type: String,
    challenge: String,
    origin: String,
}

impl SecurityKey {
    /// Checks a new credential. Returns the key and the challenge that the browser was given for it.
    pub fn from_credential(credential: &AddedKey) -> Option<(Self, Vec<u8>)> {
        let client_json = b64::decode(&credential.client_data)?;
        let (site, challenge) = parse_client_data(&client_json, "webauthn.create")?;
        check_user_verified(&b64::decode(&credential.authenticator_data)?, &site)?;
        split_algorithm(&b64::decode(&credential.key)?)?;
        let key = Self {
            id: credential.id.clone(),
            key: credential.key.clone(),
            site,
            added: None,
            station: None,
        };
        Some((key, challenge))
    }

    /// Verifies a signature by this key. Returns the signed challenge if the key's owner was verified.
    pub fn verified_challenge(&self, assertion: &KeyAssertion) -> Option<Vec<u8>> {
        let client_json = b64::decode(&assertion.client_data)?;
        let (site, challenge) = parse_client_data(&client_json, "webauthn.get")?;
        let mut signed_bytes = b64::decode(&assertion.authenticator_data)?;
        check_user_verified(&signed_bytes, &site)?;
        signed_bytes.extend_from_slice(sha256(&client_json).as_bytes());
        let key = b64::decode(&self.key)?;
        let (key, algorithm) = split_algorithm(&key)?;
        let signature = b64::decode(&assertion.signature)?;
        let verification = UnparsedPublicKey::new(algorithm, key).verify(&signed_bytes, &signature);
        let is_this_key = assertion.id == self.id && site == self.site;
        (is_this_key && verification.is_ok()).then_some(challenge)
    }
}

/// The site that the browser was on, and the challenge that it was given.
fn parse_client_data(client_json: &[u8], kind: &str) -> Option<(String, Vec<u8>)> {
    let data: ClientData = serde_json::from_slice(client_json).ok()?;
    let challenge = decode_base64url(&data.challenge)?;
    let (_, host) = data.origin.split_once("://")?;
    let site = host.rsplit_once(':').map_or(host, |(site, _)| site);
    (data.r#type == kind).then(|| (site.to_owned(), challenge))
}

/// Decodes base64url without padding.
fn decode_base64url(text: &str) -> Option<Vec<u8>> {
    let mut text = text.replace('-', "+").replace('_', "/");
    while !text.len().is_multiple_of(4) {
        text.push('=');
    }
    b64::decode(&text)
}

fn check_user_verified(authenticator_data: &[u8], site: &str) -> Option<()> {
    let (site_hash, rest) = authenticator_data.split_at_checked(32)?;
    let is_verified = rest.first()? & USER_VERIFIED_FLAGS == USER_VERIFIED_FLAGS;
    (site_hash == sha256(site.as_bytes()).as_bytes() && is_verified).then_some(())
}

fn split_algorithm(key: &[u8]) -> Option<(&[u8], &'static dyn VerificationAlgorithm)> {
    let mut kinds = KEY_ALGORITHMS.iter();
    kinds.find_map(|(prefix, algorithm)| Some((key.strip_prefix(*prefix)?, *algorithm)))
}

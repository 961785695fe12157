//! A USB security key, with its answers as a browser passes them on.

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, KeyPair as _};
use headquarters::{KeyAssertion, SecurityKey};
use tlog::{b64, sha256};

/// The DER prefix of a public key on P-256.
const P256: &[u8] = b"\x30\x59\x30\x13\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00";

const SITE: &str = "report.example";

pub(crate) struct FakeSecurityKey(EcdsaKeyPair);

impl FakeSecurityKey {
    pub(crate) fn new() -> Self {
        Self(EcdsaKeyPair::generate(&ECDSA_P256_SHA256_ASN1_SIGNING).unwrap())
    }

    /// The key, as stored with its owner.
    pub(crate) fn stored_json(&self) -> String {
        let key = SecurityKey {
            id: "a2V5".to_owned(),
            key: b64::encode([P256, self.0.public_key().as_ref()].concat()),
            site: SITE.to_owned(),
            added: None,
            station: None,
        };
        serde_json::to_string(&key).unwrap()
    }

    /// Signs the SHA-256 of a text, as if a browser had asked for it and the owner had touched the
    /// key.
    pub(crate) fn sign_challenge(&self, text: &str) -> KeyAssertion {
        let challenge = b64::encode(sha256(text.as_bytes()).as_bytes());
        let challenge = challenge.replace('+', "-").replace('/', "_");
        let client = serde_json::json!({
            "type": "webauthn.get",
            "challenge": challenge.trim_end_matches('='),
            "origin": format!("https://{SITE}:8443"),
        });
        let client = client.to_string();
        let data = [sha256(SITE.as_bytes()).as_bytes(), &[5][..], &[0; 4]].concat();
        let signed = [&data[..], sha256(client.as_bytes()).as_bytes()].concat();
        let signature = self.0.sign(&SystemRandom::new(), &signed).unwrap();
        KeyAssertion {
            id: "a2V5".to_owned(),
            client_data: b64::encode(client),
            authenticator_data: b64::encode(data),
            signature: b64::encode(signature.as_ref()),
        }
    }
}

//! Hashes of secrets.

use serde::{Deserialize, Serialize};
use tlog::{b64, sha256};

/// A secret's hash, as stored in the state. Nobody can sign in with a hash from the log or a disk.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
#[serde(transparent)]
pub struct SecretHash(String);

impl SecretHash {
    pub fn of_card(code: &str) -> Self {
        Self::hash_secret("card", code)
    }

    /// Hashes a PIN together with its card's code. The same PIN has another hash with every card.
    pub fn of_pin(card: &str, pin: &str) -> Self {
        Self::hash_secret("pin", &format!("{card}\0{pin}"))
    }

    pub fn of_session(token: &str) -> Self {
        Self::hash_secret("session", token)
    }

    pub fn of_source_address(address: &str) -> Self {
        Self::hash_secret("source", address)
    }

    fn hash_secret(kind: &str, secret: &str) -> Self {
        let hash = sha256(format!("tally-headquarters/{kind}\0{secret}").as_bytes());
        Self(b64::encode_hash(&hash))
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

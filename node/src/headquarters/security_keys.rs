//! Challenges for USB security keys (WebAuthn), for cards without keys. Crate [`headquarters`] reads what a
//! key has signed. Later pages use their own challenge for a sign-in, which every node checks.
//!
//! ```text
//! 16 random bytes | creation time, in milliseconds of this run | SHA-256 of this run's secret and the first two parts
//! ```
//! A node stores a challenge only after a key has answered it, so requests for many challenges cannot use up any limit.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use headquarters::{AddedKey, KeyAssertion, SecurityKey};
use parking_lot::Mutex;
use tlog::{b64, sha256};

use crate::process::random;

/// How long a person may take to answer with the key.
const LIFETIME: Duration = Duration::from_mins(3);

/// The number of bytes before the hash.
const PREFIX_BYTES: usize = 24;

#[derive(Debug)]
pub(crate) struct Challenges {
    /// `None` if the system has no random numbers.
    secret: Option<[u8; 32]>,
    started: Instant,
    /// Answered challenges, with the time of the answer. A challenge can be answered only once.
    answered: Mutex<BTreeMap<Vec<u8>, Instant>>,
}

impl Default for Challenges {
    fn default() -> Self {
        Self {
            secret: random().ok(),
            started: Instant::now(),
            answered: Mutex::default(),
        }
    }
}

impl Challenges {
    /// Creates a challenge for one answer, in base64.
    pub(crate) fn new_challenge(&self, now: Instant) -> Option<String> {
        let nonce = random::<16>().ok()?;
        let prefix = [&nonce[..], &self.uptime_ms(now).to_be_bytes()].concat();
        let hash = self.hash(&prefix)?;
        Some(b64::encode([&prefix[..], hash.as_bytes()].concat()))
    }

    /// Accepts a challenge if this node created it recently and it has not been answered before.
    fn redeem(&self, challenge: &[u8], now: Instant) -> bool {
        let Some((prefix, hash)) = challenge.split_at_checked(PREFIX_BYTES) else {
            return false;
        };
        let expected = self.hash(prefix);
        // The hashes of both are compared, so that the duration of the comparison reveals nothing.
        if expected.is_none_or(|expected| sha256(expected.as_bytes()) != sha256(hash)) {
            return false;
        }
        let created_ms = prefix.last_chunk().map_or(0, |it| u64::from_be_bytes(*it));
        let age = self.uptime_ms(now).saturating_sub(created_ms);
        let mut answered = self.answered.lock();
        answered.retain(|_, at| now.saturating_duration_since(*at) < LIFETIME);
        u128::from(age) < LIFETIME.as_millis() && answered.insert(challenge.to_vec(), now).is_none()
    }

    fn hash(&self, prefix: &[u8]) -> Option<tlog::Hash> {
        Some(sha256(&[&self.secret?[..], prefix].concat()))
    }

    fn uptime_ms(&self, now: Instant) -> u64 {
        let since = now.saturating_duration_since(self.started);
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    }

    /// The key that a signed-in person adds, if its challenge is valid.
    pub(crate) fn accept_key(&self, added_key: &AddedKey, now: Instant) -> Option<SecurityKey> {
        let (key, challenge) = SecurityKey::from_credential(added_key)?;
        self.redeem(&challenge, now).then_some(key)
    }

    /// Whether a key has answered a challenge of this node.
    pub(crate) fn verify_assertion(
        &self,
        assertion: &KeyAssertion,
        key: &SecurityKey,
        now: Instant,
    ) -> bool {
        let challenge = key.verified_challenge(assertion);
        challenge.is_some_and(|challenge| self.redeem(&challenge, now))
    }
}

#[cfg(test)]
mod tests {
    use tlog::{KeyName, SignerKey};

    use super::*;

    const ED25519_KEY_PREFIX: &[u8] = b"\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00";

    /// A key that signs with Ed25519, in the form in which browsers pass on its answers.
    struct FakeKey(SignerKey);

    impl FakeKey {
        fn client_data(kind: &str, challenge: &str) -> String {
            let challenge = challenge.replace('+', "-").replace('/', "_");
            let challenge = challenge.trim_end_matches('=');
            serde_json::json!({
                "type": kind, "challenge": challenge, "origin": "https://report.example:8443",
            })
            .to_string()
        }

        fn authenticator_data() -> Vec<u8> {
            let site = sha256(b"report.example");
            [site.as_bytes(), &[5][..], &[0; 4]].concat()
        }

        fn register(&self, challenge: &str) -> AddedKey {
            let key = [ED25519_KEY_PREFIX, self.0.verifier().public_bytes()].concat();
            AddedKey {
                id: "a2V5".to_owned(),
                key: b64::encode(key),
                client_data: b64::encode(Self::client_data("webauthn.create", challenge)),
                authenticator_data: b64::encode(Self::authenticator_data()),
            }
        }
    }

    #[test]
    fn challenges_that_nobody_answers_keep_no_key_out() {
        let fake_key = FakeKey(SignerKey::from_seed(KeyName::parse("a").unwrap(), [7; 32]));
        let challenges = Challenges::default();
        let now = Instant::now();
        let first = challenges.new_challenge(now).unwrap();
        for _ in 0..2_000 {
            challenges.new_challenge(now).unwrap();
        }
        assert!(
            challenges
                .accept_key(&fake_key.register(&first), now)
                .is_some()
        );
        let last = challenges.new_challenge(now).unwrap();
        assert!(
            challenges
                .accept_key(&fake_key.register(&last), now)
                .is_some()
        );
    }

    #[test]
    fn a_challenge_is_answered_once_and_by_a_touch() {
        let fake_key = FakeKey(SignerKey::from_seed(KeyName::parse("a").unwrap(), [7; 32]));
        let challenges = Challenges::default();
        let now = Instant::now();
        let challenge = challenges.new_challenge(now).unwrap();
        let added_key = fake_key.register(&challenge);
        let credential = challenges.accept_key(&added_key, now).unwrap();
        assert_eq!(credential.site, "report.example");
        assert_eq!(
            challenges.accept_key(&added_key, now),
            None,
            "answered twice"
        );
        let late = challenges.new_challenge(now).unwrap();
        let after = now + LIFETIME;
        assert_eq!(
            challenges.accept_key(&fake_key.register(&late), after),
            None
        );
        for length in [0, 32, 56] {
            let unissued = fake_key.register(&b64::encode(vec![1; length]));
            assert_eq!(
                challenges.accept_key(&unissued, now),
                None,
                "nobody drew it"
            );
        }

        // A signature of other bytes is not valid.
        let challenge = challenges.new_challenge(now).unwrap();
        let assertion = KeyAssertion {
            id: credential.id.clone(),
            client_data: b64::encode(FakeKey::client_data("webauthn.get", &challenge)),
            authenticator_data: b64::encode(FakeKey::authenticator_data()),
            signature: b64::encode([0; 64]),
        };
        assert!(!challenges.verify_assertion(&assertion, &credential, now));
    }
}

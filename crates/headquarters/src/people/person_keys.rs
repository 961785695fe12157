//! Keys that people add: signing keys of their browsers, and security keys for signing in.

use ledger::{RuleLevel, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::proof::DeskKey;
use crate::people::staff::{Actor, parse_key};
use crate::state::person::Person;
use crate::state::rows::Rows;
use crate::state::security_key::SecurityKey;

/// Most signing keys of one person, who has one in each browser. The limit for security keys is the same.
const MAX_KEYS: usize = 32;

/// The longest credential of a security key, in bytes of JSON.
const MAX_CREDENTIAL_BYTES: usize = 4_096;

impl<T: Tables> Actor<'_, '_, T> {
    /// Adds a signing key to the actor. `endorsement` is a [`DeskKey`] in which the person's card vouches for it.
    pub(crate) fn offer_key(
        &mut self,
        vkey: String,
        endorsement: Option<String>,
    ) -> Result<DeskReply, CommandError> {
        if self.rows.has_sign_in_limits()? {
            self.require_fresh_sign_in()?;
        }
        let mut person = self.person.clone();
        self.rows.add_signing_key(&mut person, vkey, endorsement)?;
        if person != self.person {
            self.rows.put_person(&person);
        }
        Ok(DeskReply::DONE)
    }

    pub(crate) fn add_security_key(
        &mut self,
        credential: String,
    ) -> Result<DeskReply, CommandError> {
        if self.rows.has_sign_in_limits()? {
            self.require_fresh_sign_in()?;
        }
        let mut person = self.person.clone();
        if credential.len() > MAX_CREDENTIAL_BYTES || person.security_keys.len() >= MAX_KEYS {
            return Err(Refusal::malformed("no more security keys can be added").into());
        }
        person.security_keys.push(credential);
        self.rows.put_person(&person);
        Ok(DeskReply::DONE)
    }

    /// Removes one security key. The others still work.
    pub(crate) fn remove_security_key(&mut self, id: &str) -> Result<DeskReply, CommandError> {
        self.require_fresh_sign_in()?;
        let mut person = self.person.clone();
        let key_count = person.security_keys.len();
        person.security_keys.retain(|key| {
            let key = serde_json::from_str::<SecurityKey>(key);
            key.is_ok_and(|key| key.id != id)
        });
        if person.security_keys.len() == key_count {
            return Err(Refusal::malformed("you have no such security key").into());
        }
        self.rows.put_person(&person);
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Adds a signing key to a person. `endorsement` is the [`DeskKey`] in which the person's card vouches for it.
    pub(crate) fn add_signing_key(
        &self,
        person: &mut Person,
        vkey: String,
        endorsement: Option<String>,
    ) -> Result<(), CommandError> {
        let key = parse_key(&vkey)?;
        // The key's name contains its owner's number. Every entry that it signs therefore names the right person.
        let manifests = self.ledger().manifests()?;
        let mut parts = key.name().as_str().split('/').skip(1);
        let kind = parts.next();
        let number = parts.next();
        // Under a name of another form, the key would count as another person's.
        let has_known_form = matches!(kind, Some("person" | "desk")) && parts.next().is_none()
            || !self.has_rule_level(RuleLevel::ONE_PERSON_ONE_SIGNER)?;
        let has_owner_name = number == Some(&person.number.0.to_string()) && has_known_form;
        if manifests.is_empty() || !has_owner_name {
            let what = "the key is not named after the person who offers it";
            return Err(Refusal::malformed(what).into());
        }
        if !person.keys.contains(&vkey) {
            if person.keys.len() >= MAX_KEYS {
                let oldest = person.keys.remove(0);
                person.vouched_keys.remove(&oldest);
            }
            person.keys.push(vkey.clone());
        }
        if let (Some(note), Some(card_key)) = (endorsement, &person.card_key) {
            let genesis = self.genesis()?;
            if !DeskKey::is_vouched(&note, &genesis.unwrap_or_default(), &vkey, card_key) {
                return Err(Refusal::BadSignature.into());
            }
            person.vouched_keys.insert(vkey, note);
        }
        Ok(())
    }
}

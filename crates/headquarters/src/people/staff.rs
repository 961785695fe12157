//! The people at headquarters, and the actor of a command.

use std::collections::BTreeSet;

use ledger::{Fault, RuleLevel, Tables};
use receipt::leaf::KeyReference;
use tlog::VerifierKey;

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::proof::DeskKey;
use crate::signed_requests::{ListedCard, Staff, parse_note};
use crate::state::person::{Decision, Person, PersonNumber, Role, Session};
use crate::state::rows::{OWNERS_BY_CARD, OWNERS_BY_CARD_KEY, Rows};
use crate::state::secret::SecretHash;

/// The longest name of a person, a desk or anything else that is displayed on one line, in bytes.
const MAX_NAME_BYTES: usize = 200;

#[derive(Debug)]
pub(crate) struct Actor<'r, 'a, T> {
    pub(crate) rows: &'r mut Rows<'a, T>,
    pub(crate) person: Person,
    pub(crate) session: Session,
}

/// Numbers of people whom a supervisor admits start here. Cards have lower ones.
pub(crate) const FIRST_GUEST_NUMBER: u32 = 10_001;

/// How far a signer's clock may differ from the nodes' clocks, in milliseconds.
pub(crate) const MAX_CLOCK_SKEW_MS: u64 = 10 * 60 * 1000;

impl<T: Tables> Actor<'_, '_, T> {
    pub(crate) const fn decision_now(&self) -> Decision {
        Decision {
            by: self.person.number,
            at: self.rows.now,
        }
    }

    pub(crate) fn require_role(&self, role: Role) -> Result<(), Refusal> {
        (self.person.role == role).ok_or(Refusal::NotYours)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Applies a registrar's list. A list that has a time never replaces a later one.
    pub(crate) fn apply_staff_list(&mut self, staff: Staff) -> Result<DeskReply, CommandError> {
        let checks_proofs = self.has_rule_level(RuleLevel::PROVEN_DESK_ACTIONS)?;
        let time = staff.time.filter(|_| checks_proofs);
        self.check_list_time(time.unwrap_or_default())?;
        for entry in staff.people {
            if entry.number.0 >= FIRST_GUEST_NUMBER {
                let what = format!("the number of a card is below {FIRST_GUEST_NUMBER}");
                return Err(Refusal::malformed(what).into());
            }
            let old_person = self.person(entry.number)?;
            let (card, card_key) = card_identity(entry.card, checks_proofs)?;
            let mut queue = None;
            let mut ended_items = 0;
            let mut lost_keys = BTreeSet::new();
            if let Some(old_person) = old_person {
                if (&old_person.card, &old_person.card_key) == (&card, &card_key) {
                    continue;
                }
                if old_person.listed.is_some() && time <= old_person.listed {
                    let what = format!("a later list has a new card for {}", entry.number.0);
                    return Err(Refusal::malformed(what).into());
                }
                self.retire_card(&old_person)?;
                queue = old_person.queue;
                ended_items = old_person.ended;
                lost_keys = old_person.lost_keys;
                lost_keys.extend(old_person.vouched_keys.into_keys());
                if old_person.dismissed {
                    lost_keys.extend(old_person.keys);
                }
            }
            let mut person = Person {
                queue,
                ended: ended_items,
                proven: card_key.is_some(),
                card_key,
                card,
                listed: time,
                lost_keys,
                ..Person::new(entry.number, check_short_text(entry.name)?, entry.role)
            };
            if let (Some(note), true) = (entry.signing, checks_proofs) {
                let (_, DeskKey { vkey, .. }) = parse_note(&note).ok_or(Refusal::BadSignature)?;
                self.add_signing_key(&mut person, vkey, Some(note))?;
            }
            if let Some(card) = &person.card {
                self.put(OWNERS_BY_CARD, card.as_str(), &entry.number);
            }
            if let Some(key) = &person.card_key {
                self.put(OWNERS_BY_CARD_KEY, key, &entry.number);
            }
            self.put_person(&person);
        }
        Ok(DeskReply::DONE)
    }

    /// Applies a saved list. The `lost_cards`, and cards whose keys the log has revoked, come back out of use. No signature
    /// covers `lost_cards`, so it cannot end a card that works already.
    pub(crate) fn restore_staff_list(
        &mut self,
        staff: Staff,
        lost_cards: &[PersonNumber],
    ) -> Result<DeskReply, CommandError> {
        let mut old_people = Vec::new();
        for entry in &staff.people {
            old_people.push((entry.number, self.person(entry.number)?));
        }
        let answer = self.apply_staff_list(staff)?;
        for (number, old_person) in old_people {
            let mut person = self.person(number)?.ok_or(Refusal::UnknownCard)?;
            let is_unchanged = old_person.as_ref() == Some(&person);
            if is_unchanged && lost_cards.contains(&number) && !person.dismissed {
                let what = format!(
                    "card {} works already; a supervisor takes it out of use",
                    number.0
                );
                return Err(Refusal::malformed(what).into());
            }
            if !is_unchanged && (lost_cards.contains(&number) || self.has_revoked_key(&person)?) {
                person.dismissed = true;
                self.put_person(&person);
            }
        }
        Ok(answer)
    }

    fn has_revoked_key(&self, person: &Person) -> Result<bool, CommandError> {
        for vkey in &person.keys {
            let key = KeyReference::from(&parse_key(vkey)?);
            if self.ledger().is_revoked(&key)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Refuses a registrar's list that is dated in the future.
    pub(crate) fn check_list_time(&self, time: u64) -> Result<(), Refusal> {
        if time > self.now.saturating_add(MAX_CLOCK_SKEW_MS) {
            let what =
                "the list is dated in the future; set the clock of the machine that signed it";
            return Err(Refusal::malformed(what));
        }
        Ok(())
    }

    /// Removes a person's card and ends all of the person's sessions.
    pub(crate) fn retire_card(&mut self, person: &Person) -> Result<(), Fault> {
        if let Some(old_card) = &person.card {
            self.remove(OWNERS_BY_CARD, old_card.as_str());
        }
        if let Some(old_card) = &person.card_key {
            self.remove(OWNERS_BY_CARD_KEY, old_card);
        }
        self.remove_sessions_of(person.number)
    }
}

/// How a listed card is identified: by the hash of its code or by its public key.
fn card_identity(
    card: ListedCard,
    checks_proofs: bool,
) -> Result<(Option<SecretHash>, Option<String>), Refusal> {
    match card {
        ListedCard::Code(hash) => Ok((Some(hash), None)),
        ListedCard::Key(key) if checks_proofs => {
            parse_key(&key)?;
            Ok((None, Some(key)))
        }
        ListedCard::Key(_) => {
            let what = "cards can have keys only after all nodes are upgraded";
            Err(Refusal::malformed(what))
        }
    }
}

pub(crate) fn parse_key(vkey: &str) -> Result<VerifierKey, Refusal> {
    VerifierKey::parse(vkey).map_err(|error| Refusal::malformed(error.to_string()))
}

/// Refuses control characters and characters that change the direction of reading, for names that strangers type.
pub(crate) fn check_printable(text: &str) -> Result<(), Refusal> {
    let is_unsafe = |character: char| {
        character.is_control()
            || matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    if text.contains(is_unsafe) {
        let what = "this has characters that change the direction of reading; type it again";
        return Err(Refusal::malformed(what));
    }
    Ok(())
}

/// Refuses a text that is too long for one line.
pub(crate) fn check_short_text(text: String) -> Result<String, Refusal> {
    if text.len() > MAX_NAME_BYTES {
        let what = format!("a name has more than {MAX_NAME_BYTES} bytes");
        return Err(Refusal::malformed(what));
    }
    Ok(text)
}

//! Sessions: signing in and out, and finding the actor of an act.

use std::collections::BTreeMap;

use ledger::{Fault, RuleLevel, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::old_rules;
use crate::people::pin;
use crate::people::staff::{Actor, check_short_text};
use crate::state::person::{Person, PersonNumber, Role, Session};
use crate::state::rows::{OWNERS_BY_CARD, Rows, SESSIONS};
use crate::state::secret::SecretHash;

impl<T: Tables> Actor<'_, '_, T> {
    /// Ends a session, and puts the actor's item back. For the mailbox's program, this ends all its sessions,
    /// including those of earlier runs that were killed. An abandoned session would otherwise make the mailbox look
    /// unattended.
    pub(crate) fn sign_out(&mut self, session: &SecretHash) -> Result<DeskReply, CommandError> {
        self.rows.requeue_item_of(self.person.number)?;
        match self.person.role {
            Role::Mailbox => self.rows.remove_sessions_of(self.person.number)?,
            Role::Operator | Role::Reviewer | Role::Supervisor | Role::Publisher => {
                self.rows.remove(SESSIONS, session.as_str());
                // A reload or a lock has left earlier sessions at this desk.
                if self
                    .rows
                    .has_rule_level(RuleLevel::SIGN_OUT_ENDS_SESSIONS)?
                {
                    let desk = (self.person.number, &self.session.station);
                    self.rows
                        .remove_sessions(|_, it| Ok((it.person, &it.station) == desk))?;
                }
            }
        }
        Ok(DeskReply::DONE)
    }

    /// Refuses the act unless the actor has just entered the PIN. An abandoned desk therefore cannot be used to decide
    /// about people and keys.
    pub(crate) fn require_fresh_sign_in(&self) -> Result<(), Refusal> {
        let is_fresh = self.session.has_recent_sign_in(self.rows.now);
        is_fresh.ok_or(Refusal::SignInAgain)
    }
}

impl<'a, T: Tables> Rows<'a, T> {
    pub(crate) fn sign_in(
        &mut self,
        card: &SecretHash,
        pin: &SecretHash,
        session: &SecretHash,
        station: String,
    ) -> Result<DeskReply, CommandError> {
        let number = self.get(OWNERS_BY_CARD, card.as_str())?;
        let number = number.ok_or(Refusal::UnknownCard)?;
        let mut person = self.person(number)?.ok_or(Refusal::UnknownCard)?;
        let old_person = person.clone();
        let pin_result = self.try_pin(&mut person, pin)?;
        if person != old_person {
            self.put_person(&person);
        }
        match pin_result {
            Ok(()) => self.begin_session(number, session, station, None),
            Err(refusal) => Ok(DeskReply::Refused(refusal)),
        }
    }

    /// Checks a PIN and counts wrong ones. The first use of a card sets its PIN.
    pub(crate) fn try_pin(
        &self,
        person: &mut Person,
        pin: &SecretHash,
    ) -> Result<Result<(), Refusal>, Fault> {
        Ok(if person.dismissed {
            Err(Refusal::Dismissed)
        } else if self.has_rule_level(RuleLevel::SESSION_AND_PIN_LIMITS)? {
            pin::try_pin(person, pin, self.now)
        } else {
            old_rules::try_pin(person, pin)
        })
    }

    /// Signs in a person whose security key one node has checked. This is enough only for people whom any node could
    /// sign in.
    pub(crate) fn sign_in_checked_by_node(
        &mut self,
        number: PersonNumber,
        session: &SecretHash,
        station: String,
    ) -> Result<DeskReply, CommandError> {
        let person = self.person(number)?.ok_or(Refusal::UnknownCard)?;
        if person.dismissed {
            return Err(Refusal::Dismissed.into());
        }
        if person.proven {
            return Err(Refusal::BadSignature.into());
        }
        self.begin_session(number, session, station, None)
    }

    /// Begins a session. If it has a `key`, the acts in it must be signed with that key.
    pub(crate) fn begin_session(
        &mut self,
        person: PersonNumber,
        session_hash: &SecretHash,
        station: String,
        key: Option<String>,
    ) -> Result<DeskReply, CommandError> {
        let station = check_short_text(station)?;
        let old_session = self.session(session_hash)?;
        if old_session.is_some_and(|old| old.key.is_some()) {
            return Err(Refusal::malformed("this session has begun already").into());
        }
        if self.has_rule_level(RuleLevel::SESSION_AND_PIN_LIMITS)? {
            self.remove_sessions(|rows, session| {
                let person = rows.person(session.person)?;
                Ok(person.is_none_or(|person| has_expired(&person, session, rows.now)))
            })?;
        }
        let session = Session {
            person,
            station,
            since: self.now,
            last_seen: self.now,
            key,
            answers: BTreeMap::new(),
        };
        self.put_session(session_hash, &session);
        Ok(DeskReply::DONE)
    }

    pub(crate) fn actor(
        &mut self,
        session_hash: &SecretHash,
    ) -> Result<Actor<'_, 'a, T>, CommandError> {
        let mut session = self.session(session_hash)?.ok_or(Refusal::SignedOut)?;
        let person = self.person(session.person)?.ok_or(Refusal::SignedOut)?;
        if self.has_rule_level(RuleLevel::SESSION_AND_PIN_LIMITS)?
            && has_expired(&person, &session, self.now)
        {
            return Err(Refusal::SignedOut.into());
        }
        session.last_seen = self.now;
        self.put_session(session_hash, &session);
        Ok(Actor {
            rows: self,
            person,
            session,
        })
    }
}

/// Whether a session has ended because the browser sent nothing for too long. A program's session does not end: it has
/// no screen that could be left unlocked, and supervisors must notice when it stops.
pub(crate) fn has_expired(person: &Person, session: &Session, now: u64) -> bool {
    person.role != Role::Mailbox && session.has_timed_out(now)
}

//! Commands that come with a proof. Every node verifies the proof here, whichever node has sent the command. The
//! formats are in [`proof`](crate::people::proof).

use ledger::{Changes, Tables};
use tlog::sha256;

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::proof::{NewSession, SessionAct, SignInWith};
use crate::people::staff::{MAX_CLOCK_SKEW_MS, parse_key};
use crate::signed_requests::parse_signed_text;
use crate::state::person::Person;
use crate::state::rows::{OWNERS_BY_CARD_KEY, Rows};
use crate::state::security_key::KeyAssertion;

impl<T: Tables> Rows<'_, T> {
    /// Signs in a person who has signed with the key of a card.
    pub(crate) fn sign_in_by_card(&mut self, note: &str) -> Result<DeskReply, CommandError> {
        let mut card_owner = None;
        let login =
            CommandError::split_refusal(self.verify_signers(note, 1, |login: &NewSession| {
                let SignInWith::Card { key, .. } = &login.with else {
                    return Ok(Vec::new());
                };
                card_owner = self.get(OWNERS_BY_CARD_KEY, key)?;
                Ok(card_owner.map(|_| key.clone()).into_iter().collect())
            }))?;
        let number = card_owner.ok_or(Refusal::UnknownCard)?;
        let mut person = self.person(number)?.ok_or(Refusal::UnknownCard)?;
        let (login, _) = login?;
        let SignInWith::Card { pin, .. } = &login.with else {
            return Err(Refusal::BadSignature.into());
        };
        if let Some(answer) = self.replay_answer(&mut person, &login)? {
            return Ok(answer);
        }
        let old_person = person.clone();
        let pin_result = self.try_pin(&mut person, pin)?;
        if pin_result.is_ok() || person != old_person {
            self.record_sign_in(&mut person, &login);
        }
        match pin_result {
            Ok(()) => self.open_session(&person, login),
            Err(refusal) => Ok(DeskReply::Refused(refusal)),
        }
    }

    /// Signs in a person whose security key has signed the text that begins the session.
    pub(crate) fn sign_in_by_security_key(
        &mut self,
        text: &str,
        assertion: &KeyAssertion,
    ) -> Result<DeskReply, CommandError> {
        let genesis = self.genesis()?;
        let login = parse_signed_text::<NewSession>(text)
            .filter(|login| genesis.as_ref() == Some(&login.genesis))
            .ok_or_else(|| Refusal::malformed("this does not begin a session of this election"))?;
        let SignInWith::SecurityKey { person } = login.with else {
            return Err(Refusal::BadSignature.into());
        };
        let mut person = self.person(person)?.ok_or(Refusal::UnknownCard)?;
        let challenge = sha256(text.as_bytes());
        let mut keys = person.parsed_security_keys().into_iter();
        if !keys
            .any(|key| key.verified_challenge(assertion).as_deref() == Some(challenge.as_bytes()))
        {
            return Err(Refusal::BadSignature.into());
        }
        if person.dismissed {
            return Err(Refusal::Dismissed.into());
        }
        if let Some(answer) = self.replay_answer(&mut person, &login)? {
            return Ok(answer);
        }
        self.record_sign_in(&mut person, &login);
        self.open_session(&person, login)
    }

    /// The answer to a sign-in that came before or is too old, so that a copy of it is useless. The limit on its
    /// age also limits how long sign-ins must be stored.
    fn replay_answer(
        &self,
        person: &mut Person,
        login: &NewSession,
    ) -> Result<Option<DeskReply>, CommandError> {
        if login.time.abs_diff(self.now) > MAX_CLOCK_SKEW_MS {
            return Err(Refusal::malformed("signing in took too long; try it again").into());
        }
        if person.sign_ins.contains_key(&login.session) {
            let session = self.session(&login.session)?;
            let is_same_session =
                session.is_some_and(|session| session.key.as_ref() == Some(&login.key));
            return Ok(Some(if is_same_session {
                DeskReply::DONE
            } else {
                DeskReply::Refused(Refusal::SignedOut)
            }));
        }
        let is_fresh = |time: u64| self.now.saturating_sub(time) <= MAX_CLOCK_SKEW_MS;
        person.sign_ins.retain(|_, time| is_fresh(*time));
        Ok(None)
    }

    fn record_sign_in(&mut self, person: &mut Person, login: &NewSession) {
        person.sign_ins.insert(login.session.clone(), login.time);
        self.put_person(person);
    }

    fn open_session(
        &mut self,
        person: &Person,
        login: NewSession,
    ) -> Result<DeskReply, CommandError> {
        parse_key(&login.key)?;
        let key = Some(login.key);
        self.begin_session(person.number, &login.session, login.station, key)
    }
}

/// Carries out an act that is signed with the key of a session. The answer is stored with the session, even if it is a
/// refusal. No node can therefore propose the act again when circumstances have changed.
pub(crate) fn apply_proven_act<T: Tables>(
    tables: &T,
    now: u64,
    note: &str,
) -> Result<(DeskReply, Changes), CommandError> {
    let mut rows = Rows::new(tables, now);
    let mut session = None;
    let signed_act =
        CommandError::split_refusal(rows.verify_signers(note, 1, |act: &SessionAct| {
            session = rows.session(&act.session)?;
            Ok(session.iter().filter_map(|it| it.key.clone()).collect())
        }))?;
    let session = session.ok_or(Refusal::SignedOut)?;
    let (signed_act, _) = signed_act?;
    let session_hash = signed_act.session;
    let number = signed_act.number;
    if let Some(answer) = session.answer_to(number) {
        return Ok((answer, Changes::default()));
    }
    let outcome = rows
        .actor(&session_hash)?
        .act(&session_hash, signed_act.act);
    let answer = CommandError::split_refusal(outcome)?.unwrap_or_else(|refusal| {
        rows = Rows::new(tables, now);
        DeskReply::Refused(refusal)
    });
    // A session that has just ended has no row any more.
    if let Some(mut session) = rows.session(&session_hash)? {
        session.store_answer(number, answer.clone());
        rows.put_session(&session_hash, &session);
    }
    Ok((answer, rows.into_changes()))
}

//! Commands that come with a proof. Every node verifies the proof here, whichever node has sent the command. The
//! formats are in [`proof`](crate::people::proof).

use ledger::{Changes, RuleChange, Tables};
use merkle::sha256;

use crate::answer::{Answer, Refusal};
use crate::people::proof::{NewSession, SessionAct, SignInWith};
use crate::people::staff::{MAX_CLOCK_SKEW_MS, parse_key};
use crate::signed::parse_signed_text;
use crate::state::person::Person;
use crate::state::rows::{CARD_KEYS, Rows};
use crate::state::security_key::Touch;
use crate::stop::Stop;

impl<T: Tables> Rows<'_, T> {
    /// Signs in a person who has signed with the key of a card.
    pub(crate) fn sign_in_by_card(&mut self, note: &str) -> Result<Answer, Stop> {
        self.require(RuleChange::ProvenActs)?;
        let mut holder = None;
        let new = Stop::separate(self.verify(note, 1, |new: &NewSession| {
            let SignInWith::Card { key, .. } = &new.with else {
                return Ok(Vec::new());
            };
            holder = self.get(CARD_KEYS, key)?;
            Ok(holder.map(|_| key.clone()).into_iter().collect())
        }))?;
        let number = holder.ok_or(Refusal::UnknownCard)?;
        let mut person = self.person(number)?.ok_or(Refusal::UnknownCard)?;
        let (new, _) = new?;
        let SignInWith::Card { pin, .. } = &new.with else {
            return Err(Refusal::BadSignature.into());
        };
        if let Some(answer) = self.replay_answer(&mut person, &new)? {
            return Ok(answer);
        }
        let before = person.clone();
        let pin_result = self.try_pin(&mut person, pin)?;
        if pin_result.is_ok() || person != before {
            self.record_sign_in(&mut person, &new);
        }
        match pin_result {
            Ok(()) => self.open_session(&person, new),
            Err(refusal) => Ok(Answer::Refused(refusal)),
        }
    }

    /// Signs in a person whose security key has signed the text that begins the session.
    pub(crate) fn sign_in_by_touch(&mut self, text: &str, touch: &Touch) -> Result<Answer, Stop> {
        self.require(RuleChange::ProvenActs)?;
        let genesis = self.genesis()?;
        let new = parse_signed_text::<NewSession>(text)
            .filter(|new| genesis.as_ref() == Some(&new.genesis))
            .ok_or_else(|| Refusal::malformed("this does not begin a session of this election"))?;
        let SignInWith::SecurityKey { person } = new.with else {
            return Err(Refusal::BadSignature.into());
        };
        let mut person = self.person(person)?.ok_or(Refusal::UnknownCard)?;
        let challenge = sha256(text.as_bytes());
        let mut keys = person.parsed_security_keys().into_iter();
        if !keys.any(|key| key.signed(touch).as_deref() == Some(challenge.as_bytes())) {
            return Err(Refusal::BadSignature.into());
        }
        if person.dismissed {
            return Err(Refusal::Dismissed.into());
        }
        if let Some(answer) = self.replay_answer(&mut person, &new)? {
            return Ok(answer);
        }
        self.record_sign_in(&mut person, &new);
        self.open_session(&person, new)
    }

    /// The answer to a sign-in that came before or is too old, so that nobody can use a copy of it. The limit on its
    /// age also limits how long sign-ins must be stored.
    fn replay_answer(&self, person: &mut Person, new: &NewSession) -> Result<Option<Answer>, Stop> {
        if new.time.abs_diff(self.now) > MAX_CLOCK_SKEW_MS {
            return Err(Refusal::malformed("signing in took too long; try it again").into());
        }
        if person.sign_ins.contains_key(&new.session) {
            let session = self.session(&new.session)?;
            let is_same_session =
                session.is_some_and(|session| session.key.as_ref() == Some(&new.key));
            return Ok(Some(if is_same_session {
                Answer::DONE
            } else {
                Answer::Refused(Refusal::SignedOut)
            }));
        }
        let is_fresh = |time: u64| self.now.saturating_sub(time) <= MAX_CLOCK_SKEW_MS;
        person.sign_ins.retain(|_, time| is_fresh(*time));
        Ok(None)
    }

    fn record_sign_in(&mut self, person: &mut Person, new: &NewSession) {
        person.sign_ins.insert(new.session.clone(), new.time);
        self.put_person(person);
    }

    fn open_session(&mut self, person: &Person, new: NewSession) -> Result<Answer, Stop> {
        parse_key(&new.key)?;
        self.begin_session(person.number, &new.session, new.station, Some(new.key))
    }
}

/// Carries out an act that is signed with the key of a session. The answer is stored with the session, even if it is a
/// refusal. No node can therefore propose the act again when circumstances have changed.
pub(crate) fn act<T: Tables>(tables: &T, now: u64, note: &str) -> Result<(Answer, Changes), Stop> {
    let mut rows = Rows::new(tables, now);
    rows.require(RuleChange::ProvenActs)?;
    let mut session = None;
    let signed = Stop::separate(rows.verify(note, 1, |act: &SessionAct| {
        session = rows.session(&act.session)?;
        Ok(session
            .iter()
            .filter_map(|session| session.key.clone())
            .collect())
    }))?;
    let session = session.ok_or(Refusal::SignedOut)?;
    let (signed, _) = signed?;
    let (hash, number) = (signed.session, signed.number);
    if let Some(answer) = session.answer_to(number) {
        return Ok((answer, Changes::default()));
    }
    let outcome = rows.author(&hash)?.act(&hash, signed.act);
    let answer = Stop::separate(outcome)?.unwrap_or_else(|refusal| {
        rows = Rows::new(tables, now);
        Answer::Refused(refusal)
    });
    // A session that has just ended has no row any more.
    if let Some(mut session) = rows.session(&hash)? {
        session.remember(number, answer.clone());
        rows.put_session(&hash, &session);
    }
    Ok((answer, rows.into_changes()))
}

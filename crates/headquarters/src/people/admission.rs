//! People without a card: a desk asks for admission, and a supervisor admits or dismisses people.

use ledger::{RuleLevel, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::pin;
use crate::people::staff::{
    Actor, FIRST_GUEST_NUMBER, check_printable, check_short_text, parse_key,
};
use crate::state::person::{AdmissionRequest, Person, PersonNumber, Role};
use crate::state::rows::{ADMISSION_REQUESTS, OWNERS_BY_CARD_KEY, PEOPLE, Rows};
use crate::state::secret::SecretHash;

/// Most desks that may wait at the same time. This is enough for a whole second site.
const MAX_WAITING_DESKS: usize = 100;

/// Most desks behind one address that may wait. A room stays below this, because a supervisor admits people faster than
/// they arrive.
const MAX_PER_SOURCE: usize = 20;

impl<T: Tables> Actor<'_, '_, T> {
    pub(crate) fn admit(
        &mut self,
        code: &str,
        role: Role,
        key: Option<&str>,
    ) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Supervisor)?;
        let mut request = self.rows.get(ADMISSION_REQUESTS, code)?;
        let has_limits = self.rows.has_sign_in_limits()?;
        if has_limits {
            self.require_fresh_sign_in()?;
            if !matches!(role, Role::Operator | Role::Reviewer) {
                let what = "supervisors and programs come from the registrars' list";
                return Err(Refusal::malformed(what).into());
            }
            request = request.filter(|request| request.is_waiting(self.rows.now));
        }
        let request = request.ok_or(Refusal::NoDoor)?;
        // A supervisor who signs her acts admits only the key that her page displayed, not another one under the same
        // code.
        if self.session.key.is_some() && key != request.key.as_deref() {
            return Err(Refusal::NoDoor.into());
        }
        let person = self.rows.cardless_person_named(request.name, role)?;
        let number = person.number;
        self.rows.put_person(&Person {
            free_since: self.rows.now,
            proven: self.person.proven && request.key.is_some(),
            admission: has_limits.then(|| self.decision_now()),
            ..person
        });
        self.rows.remove(ADMISSION_REQUESTS, code);
        self.rows
            .begin_session(number, &request.session, request.station, request.key)
    }

    /// Gives a card to a person who was admitted without one. Only the person's browser has its code.
    pub(crate) fn issue_card(
        &mut self,
        key: String,
        pin: SecretHash,
    ) -> Result<DeskReply, CommandError> {
        let mut person = self.person.clone();
        parse_key(&key)?;
        if person.has_card() || self.rows.get(OWNERS_BY_CARD_KEY, &key)?.is_some() {
            return Err(Refusal::NotYours.into());
        }
        self.rows.put(OWNERS_BY_CARD_KEY, &key, &person.number);
        person.card_key = Some(key);
        person.pin = Some(pin);
        self.rows.put_person(&person);
        Ok(DeskReply::DONE)
    }

    pub(crate) fn unlock(&mut self, number: PersonNumber) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Supervisor)?;
        self.require_fresh_sign_in()?;
        let mut person = self.rows.person(number)?.ok_or(Refusal::UnknownCard)?;
        pin::unlock(&mut person);
        self.rows.put_person(&person);
        Ok(DeskReply::DONE)
    }

    /// Disables a card. Its sessions end, and its owner's item goes back to its queue.
    pub(crate) fn dismiss(&mut self, number: PersonNumber) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Supervisor)?;
        let mut person = self.rows.person(number)?.ok_or(Refusal::UnknownCard)?;
        if self.rows.has_sign_in_limits()? {
            self.require_fresh_sign_in()?;
            person.dismissal = Some(self.decision_now());
        }
        person.dismissed = true;
        self.rows.put_person(&person);
        self.rows.remove_sessions_of(number)?;
        self.rows.requeue_item_of(number)?;
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// The person who is admitted under this name. If she was admitted before, she keeps her number and role, so that
    /// she never counts as two people. She gets a new card.
    fn cardless_person_named(&mut self, name: String, role: Role) -> Result<Person, CommandError> {
        let people = self.all(PEOPLE)?;
        let last_number = people.iter().map(|it| it.number.0).max().unwrap_or(0);
        let may_return = self.has_rule_level(RuleLevel::READMISSION_KEEPS_PERSON)?;
        let name_key = |name: &str| name.split_whitespace().collect::<String>().to_lowercase();
        let is_guest = |person: &Person| person.number.0 >= FIRST_GUEST_NUMBER;
        let mut guests = people.into_iter().filter(is_guest);
        let Some(guest) =
            guests.find(|it| may_return && !it.dismissed && name_key(&it.name) == name_key(&name))
        else {
            let number = PersonNumber(last_number.saturating_add(1).max(FIRST_GUEST_NUMBER));
            return Ok(Person::new(number, name, role));
        };
        if self.present_people()?.contains(&guest.number) {
            let why = format!(
                "{name} is signed in at another desk; if this is another person, she must add to her name"
            );
            return Err(Refusal::StillOpen { why }.into());
        }
        self.retire_card(&guest)?;
        Ok(Person {
            keys: guest.keys,
            vouched_keys: guest.vouched_keys,
            ended: guest.ended,
            ..Person::new(guest.number, guest.name, guest.role)
        })
    }

    pub(crate) fn request_admission(
        &mut self,
        mut request: AdmissionRequest,
    ) -> Result<DeskReply, CommandError> {
        if let Some(key) = &request.key
            && self.has_rule_level(RuleLevel::PROVEN_DESK_ACTIONS)?
        {
            parse_key(key)?;
        } else {
            request.key = None;
        }
        let has_limits = self.has_sign_in_limits()?;
        request.source = request.source.filter(|_| has_limits);
        let mut waiting_count = 0_usize;
        let mut same_source = 0_usize;
        let mut code_owner = None;
        for other in self.all(ADMISSION_REQUESTS)? {
            if !other.is_waiting(request.since) || other.session == request.session {
                self.remove(ADMISSION_REQUESTS, &other.code);
            } else {
                waiting_count = waiting_count.saturating_add(1);
                same_source =
                    same_source.saturating_add(usize::from(other.source == request.source));
                code_owner =
                    code_owner.or_else(|| (other.code == request.code).then_some(other.station));
            }
        }
        if let Some(owner_name) = code_owner {
            return Err(Refusal::Taken { by: owner_name }.into());
        }
        if waiting_count >= MAX_WAITING_DESKS {
            let what =
                "too many desks are waiting already; a supervisor has to admit some of them first";
            return Err(Refusal::malformed(what).into());
        }
        if has_limits && same_source >= MAX_PER_SOURCE {
            let what = format!(
                "{MAX_PER_SOURCE} people at your location are waiting already; a supervisor has to admit some of them first"
            );
            return Err(Refusal::malformed(what).into());
        }
        if has_limits {
            check_printable(&request.station)?;
            check_printable(&request.name)?;
        }
        let code = &request.code;
        let is_code =
            (3..=8).contains(&code.len()) && code.bytes().all(|byte| byte.is_ascii_digit());
        if !is_code {
            return Err(Refusal::malformed("a code is three to eight digits").into());
        }
        request.station = check_short_text(request.station)?;
        request.name = check_short_text(request.name)?;
        self.put(ADMISSION_REQUESTS, &request.code, &request);
        Ok(DeskReply::DONE)
    }
}

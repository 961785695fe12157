//! Read access to the work of headquarters.

use std::collections::BTreeMap;
use std::time::Duration;

use ledger::{Fault, RuleLevel, Tables};
use serde::{Deserialize, Serialize};
use tlog::{KeyId, KeyName, SignedNote, VerifierKey};

use crate::answer::{CommandError, Refusal};
use crate::calls::queue::CallQueue;
use crate::people::sessions::has_expired;
use crate::queue::{ItemId, Queue};
use crate::signed_requests::CallQuestion;
use crate::state::counts::EndedItems;
use crate::state::item::Item;
use crate::state::person::{Decision, Person, PersonNumber, Role, Session};
use crate::state::rows::{
    ADMISSION_REQUESTS, CHANGE_COUNT, DELETIONS, Deletions, IMAGES, KnownImage, OWNERS_BY_CARD,
    OWNERS_BY_CARD_KEY, PEOPLE, Rows, SESSIONS,
};
use crate::state::secret::SecretHash;

/// Typed reads over the tables, at one point in time.
#[derive(Debug)]
pub struct Headquarters<'a, T> {
    pub(crate) rows: Rows<'a, T>,
}

/// The state of a queue, for everybody.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "QueueState"))]
pub struct QueueView {
    /// The queue.
    pub queue: Queue,
    /// How many items wait to be taken.
    pub waiting: u64,
    /// How long the oldest waiting item has waited, in seconds.
    pub oldest_seconds: Option<u64>,
    /// How many of the waiting items are due later, because a chair was promised a call at a certain time.
    #[serde(default)]
    pub later: u64,
    /// How many items people work on.
    pub held: u64,
    /// How many items have ended.
    pub ended: u64,
    /// In how many seconds the people who work on the queue now will have finished it. None if nobody works on it.
    pub clear_in_seconds: Option<u64>,
    /// The people responsible for it: those present who were assigned to it or work on one of its items.
    pub owners: Vec<String>,
}

/// A person at headquarters, as displayed to supervisors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Station"))]
pub struct PersonView {
    /// The number on the card.
    pub number: PersonNumber,
    /// The name.
    pub name: String,
    /// What the person may do.
    pub role: Role,
    /// The queue to which a supervisor has assigned the person.
    pub queue: Option<Queue>,
    /// How many items the person has ended.
    pub ended: u32,
    /// Whether the card is disabled.
    pub dismissed: bool,
    /// For how many more seconds the card stays locked after wrong PINs.
    #[serde(default)]
    pub locked_seconds: Option<u64>,
    /// The supervisor's decision to admit the person. None for people on a registrar's list.
    #[serde(default)]
    pub admission: Option<DecisionView>,
    /// The supervisor's decision to disable the card.
    #[serde(default)]
    pub dismissal: Option<DecisionView>,
    /// Whether only this person can act under this name.
    #[serde(default)]
    pub proven: bool,
    /// The desk or tablet at which the person is signed in.
    pub station: Option<String>,
    /// The item that the person works on.
    pub item: Option<ItemId>,
    /// For how many seconds the person has worked on it, or has been idle.
    pub for_seconds: Option<u64>,
}

/// A supervisor's decision about a person, with the supervisor's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Decision"))]
pub struct DecisionView {
    /// The number of the supervisor.
    pub number: PersonNumber,
    /// The supervisor's name.
    pub name: String,
    /// When, in Unix milliseconds.
    pub at: u64,
}

/// A desk that waits for admission, as displayed to supervisors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Door"))]
pub struct AdmissionRequestView {
    /// Always empty: the supervisor types the code that the person tells her.
    pub code: String,
    /// Name of the desk or tablet.
    pub station: String,
    /// Name of the person at the desk.
    pub name: String,
    /// The public key of the desk's session. A supervisor who admits the desk sends it back.
    #[serde(default)]
    pub key: Option<String>,
}

/// The state of a chair's call, as displayed to her.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CallProgress {
    /// How many calls come before hers. None while she is being called.
    pub ahead: Option<usize>,
    /// The expected wait in seconds. None if nobody answers calls.
    pub wait_seconds: Option<u64>,
    /// Questions from headquarters.
    pub questions: Vec<String>,
    /// The code word that the caller from headquarters says first.
    #[serde(default)]
    pub word: Option<String>,
    /// Her questions that have not been answered yet.
    #[serde(default)]
    pub asked: Vec<String>,
    /// Whether she has only written, so that she waits for a reply and not for a call.
    #[serde(default)]
    pub only_written: bool,
    /// How many operators have signed her figures.
    #[serde(default)]
    pub signatures: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyStatus {
    /// Two registrars have not admitted a key yet.
    NotAdmitted,
    InForce,
    /// Registrars have revoked a key, and no other is in force.
    Revoked,
}

impl<'a, T: Tables> Headquarters<'a, T> {
    /// Reads the work from `tables`. `now` is Unix time in milliseconds.
    pub fn new(tables: &'a T, now: u64) -> Self {
        let rows = Rows::new(tables, now);
        Self { rows }
    }

    pub fn was_used(&self) -> Result<bool, Fault> {
        Ok(!self.rows.all(PEOPLE)?.is_empty() || self.rows.get(DELETIONS, "")?.is_some())
    }

    pub fn signed_in_person(
        &self,
        session: &SecretHash,
    ) -> Result<Option<(Person, Session)>, Fault> {
        let Some(session) = self.rows.session(session)? else {
            return Ok(None);
        };
        let Some(person) = self.rows.person(session.person)? else {
            return Ok(None);
        };
        // This uses the log's time. With its own clock, a node that is ahead would sign everybody out.
        let ledger = self.rows.ledger();
        let now = ledger.latest_command_time()?.get();
        let is_expired = ledger.is_rule_active(RuleLevel::SESSION_AND_PIN_LIMITS)?
            && has_expired(&person, &session, now);
        Ok((!is_expired).then_some((person, session)))
    }

    /// The current time in Unix milliseconds. It is never earlier than the last command.
    pub fn now_ms(&self) -> Result<u64, Fault> {
        let latest = self.rows.ledger().latest_command_time()?;
        Ok(self.rows.now.max(latest.get()))
    }

    /// Whether a registrar has listed a card with this public key.
    pub fn knows_card_key(&self, key: &str) -> Result<bool, Fault> {
        Ok(self.rows.get(OWNERS_BY_CARD_KEY, key)?.is_some())
    }

    pub fn knows_card(&self, card: &SecretHash) -> Result<bool, Fault> {
        Ok(self.rows.get(OWNERS_BY_CARD, card.as_str())?.is_some())
    }

    /// The owner of a card, found by its public key or by the hash of its code.
    pub fn card_holder(
        &self,
        key: Option<&str>,
        card: &SecretHash,
    ) -> Result<Option<Person>, Fault> {
        let mut number = key.map_or(Ok(None), |key| self.rows.get(OWNERS_BY_CARD_KEY, key))?;
        if number.is_none() {
            number = self.rows.get(OWNERS_BY_CARD, card.as_str())?;
        }
        number.map_or(Ok(None), |number| self.rows.person(number))
    }

    pub fn person(&self, number: PersonNumber) -> Result<Option<Person>, Fault> {
        self.rows.person(number)
    }

    /// Whether nodes refuse signatures by this key, because a supervisor has disabled its owner's card, the card was
    /// replaced, or it ended when the personal data was deleted. The ledger lists the key until two registrars revoke it.
    pub fn refuses_key(&self, name: &KeyName, id: KeyId) -> Result<bool, Fault> {
        let Some(number) = PersonNumber::of_key(name) else {
            return Ok(false);
        };
        let is_key = |key: &String| VerifierKey::parse(key).is_ok_and(|key| key.id() == id);
        let person = self.rows.person(number)?;
        let is_lost = |person: &Person| person.dismissed || person.lost_keys.iter().any(is_key);
        let is_own = |person: &Person| person.keys.iter().any(is_key);
        // A deletion also removes the record of lost cards, so only keys of cards made since then count.
        let is_deleted = self.deletions()?.is_some() && !person.as_ref().is_some_and(is_own);
        Ok(is_deleted || person.as_ref().is_some_and(is_lost))
    }

    /// What the registrars have decided about a person's keys.
    pub fn key_status(&self, election: &str, number: PersonNumber) -> Result<KeyStatus, Fault> {
        let ledger = self.rows.ledger();
        let mut status = KeyStatus::NotAdmitted;
        for name in ["person", "desk"].map(|kind| format!("{election}/{kind}/{}", number.0)) {
            for key in ledger.keys_in_force_named(&name)? {
                if !self.refuses_key(&key.name, key.id)? {
                    return Ok(KeyStatus::InForce);
                }
            }
            if ledger.knows_revoked_key_named(&name)? {
                status = KeyStatus::Revoked;
            }
        }
        Ok(status)
    }

    /// Whether nodes refuse one of the signatures of a note.
    pub fn refuses_signer(&self, note: &SignedNote) -> Result<bool, Fault> {
        for line in note.signatures() {
            if self.refuses_key(&line.name, line.id)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Everybody who has ever had a card or was admitted.
    pub fn people(&self) -> Result<Vec<Person>, Fault> {
        self.rows.all(PEOPLE)
    }

    /// A text that changes whenever the log or headquarters' work does. `None` while the rule level counts no changes.
    pub fn desk_version(&self) -> Result<Option<String>, Fault> {
        let leaves = self.rows.ledger().tree_size()?;
        let changes = self.rows.get(CHANGE_COUNT, "")?;
        Ok(changes.map(|changes| format!("{leaves}.{changes}")))
    }

    /// The precincts in which reviewers must decide about a count that was not adopted.
    pub fn units_with_open_recounts(&self) -> Result<Vec<caucus::UnitId>, Fault> {
        self.rows.units_with_open_recounts()
    }

    /// The names of the precincts that have a dispute without an answer, by their ids.
    pub fn disputed_unit_names(&self) -> Result<BTreeMap<String, String>, Fault> {
        let units = self.rows.ledger().disputed_units()?.into_iter();
        let names = units.map(|unit| (unit.id.to_string(), unit.name));
        Ok(names.collect())
    }

    pub fn queues(&self) -> Result<Vec<QueueView>, Fault> {
        let items = self.rows.open_items()?;
        let present = self.rows.present_people()?;
        let mut people = self.rows.all(PEOPLE)?;
        people.retain(|person| present.contains(&person.number));
        let counts = self.rows.item_counts()?;
        let unassigned_reviews = self.rows.unassigned_review_count(&items)?;
        let queues = Queue::ALL.into_iter().map(|queue| {
            let ended_items = counts.ended_in(queue);
            let (taken_items, waiting_items): (Vec<&Item>, Vec<&Item>) = items
                .iter()
                .filter(|item| item.queue() == queue && item.has_all_images())
                .filter(|item| !item.waits_for_chair(&items))
                .partition(|item| item.is_being_worked_on(&present));
            let oldest = waiting_items.iter().map(|item| item.arrived_at).min();
            let owners = people.iter().filter(|person| {
                let works_on = |item: &&Item| item.is_worked_on_by(person.number);
                person.queue == Some(queue) || taken_items.iter().any(works_on)
            });
            let owners = owners.map(|person| person.name.clone()).collect();
            let mut waiting_count = to_u64(waiting_items.len());
            let taken_count = to_u64(taken_items.len());
            if queue == Queue::Review {
                waiting_count = waiting_count.saturating_add(unassigned_reviews);
            }
            let is_later = |item: &&&Item| item.not_before > self.rows.now;
            QueueView {
                queue,
                waiting: waiting_count,
                later: to_u64(waiting_items.iter().filter(is_later).count()),
                oldest_seconds: oldest.map(|at| self.rows.now.saturating_sub(at) / 1_000),
                held: taken_count,
                ended: u64::from(ended_items.items),
                clear_in_seconds: seconds_to_clear(ended_items, waiting_count, taken_count),
                owners,
            }
        });
        Ok(queues.collect())
    }

    /// For how many seconds the program that empties the mailbox has sent nothing. None if it is not signed in.
    pub fn mailbox_silent_seconds(&self) -> Result<Option<u64>, Fault> {
        let mut last_seen = None;
        for session in self.rows.all(SESSIONS)? {
            let person = self.rows.person(session.person)?;
            if person.is_some_and(|person| person.role == Role::Mailbox) {
                last_seen = last_seen.max(Some(session.last_seen));
            }
        }
        Ok(last_seen.map(|at| self.rows.now.saturating_sub(at) / 1_000))
    }

    /// Whether there is a card for the program that empties the mailbox, and no such program has ever signed in.
    pub fn mailbox_never_signed_in(&self) -> Result<bool, Fault> {
        let mut mailboxes = self.rows.all(PEOPLE)?;
        mailboxes.retain(|person| person.role == Role::Mailbox && !person.dismissed);
        Ok(!mailboxes.is_empty() && mailboxes.iter().all(|mailbox| mailbox.pin.is_none()))
    }

    /// Everybody with a card, and what they work on.
    pub fn staff(&self) -> Result<Vec<PersonView>, Fault> {
        let now = self.rows.now;
        let mut sessions = self.rows.all(SESSIONS)?;
        sessions.retain(|session| session.is_present(now));
        sessions.sort_by_key(|session| session.last_seen);
        let mut newest_sessions: BTreeMap<PersonNumber, Session> = BTreeMap::new();
        newest_sessions.extend(sessions.into_iter().map(|it| (it.person, it)));
        let people = self.rows.all(PEOPLE)?.into_iter();
        let staff = people.map(|person| {
            let session = newest_sessions.remove(&person.number);
            let item = self.rows.current_item(person.number)?;
            let idle_since = session.as_ref().map(|it| it.since.max(person.free_since));
            let holder = item.as_ref().and_then(|item| item.holder);
            let since = holder.map(|holder| holder.since).or(idle_since);
            Ok(PersonView {
                number: person.number,
                name: person.name,
                role: person.role,
                queue: person.queue,
                ended: person.ended,
                dismissed: person.dismissed,
                locked_seconds: person.pin_lock.and_then(|lock| lock.seconds_left(now)),
                admission: self.decision_view(person.admission)?,
                dismissal: self.decision_view(person.dismissal)?,
                proven: person.proven,
                station: session.map(|session| session.station),
                item: item.map(|item| item.id),
                for_seconds: since.map(|since| now.saturating_sub(since) / 1_000),
            })
        });
        staff.collect()
    }

    pub fn decision_view(&self, decision: Option<Decision>) -> Result<Option<DecisionView>, Fault> {
        let view = decision.map(|Decision { by: number, at }| {
            let name = self.rows.name_of(Some(number))?.unwrap_or_default();
            Ok(DecisionView { number, name, at })
        });
        view.transpose()
    }

    pub fn admission_requests(&self) -> Result<Vec<AdmissionRequestView>, Fault> {
        let requests = self.rows.all(ADMISSION_REQUESTS)?.into_iter();
        let waiting_requests = requests.filter(|request| request.is_waiting(self.rows.now));
        let views = waiting_requests.map(|request| AdmissionRequestView {
            code: String::new(),
            station: request.station,
            name: request.name,
            key: request.key,
        });
        Ok(views.collect())
    }

    /// The state of the chairs' calls, by unit.
    pub fn call_progress_by_unit(&self) -> Result<BTreeMap<String, CallProgress>, Fault> {
        let mut items = self.rows.open_items()?;
        for call in &mut items {
            if self.rows.is_answered_by_report(call)? {
                call.remarks.clear();
            }
        }
        let present = self.rows.present_people()?;
        let queue = CallQueue::of_items(&items, &self.rows.item_counts()?, &present);
        let now = Duration::from_millis(self.rows.now);
        let wait_behind = queue.chair_wait_by_place(now);
        let places: BTreeMap<ItemId, usize> = queue.waiting_chairs().zip(0..).collect();
        let calls = items.iter().filter(|item| item.is_chair_call());
        let progress_by_unit = calls.filter_map(|call| {
            let ahead = places.get(&call.id).copied();
            let questions = call.remarks.iter().filter(|remark| remark.is_question);
            let signed_readings = call.readings.iter().filter(|one| one.note.is_some());
            let progress = CallProgress {
                ahead,
                wait_seconds: ahead.and_then(&wait_behind).map(|wait| wait.as_secs()),
                questions: questions.map(|remark| remark.text.clone()).collect(),
                word: call.call_word().map(ToOwned::to_owned),
                asked: call.chair_questions.clone(),
                only_written: call.is_written_question() && call.readings.is_empty(),
                signatures: signed_readings.count(),
            };
            Some((call.unit.clone()?, progress))
        });
        Ok(progress_by_unit.collect())
    }

    /// Checks a chair's question about the state of her call, a signed [`CallQuestion`], and
    /// returns her unit.
    pub fn verify_call_question(&self, note: &str) -> Result<Result<String, Refusal>, Fault> {
        let question = self.rows.verify_chair(note, |it: &CallQuestion| &it.unit);
        CommandError::split_refusal(question.map(|question| question.unit))
    }

    pub fn deletions(&self) -> Result<Option<Deletions>, Fault> {
        self.rows.get(DELETIONS, "")
    }

    pub fn deletion_blocker(&self) -> Result<Option<String>, Fault> {
        self.rows.deletion_blocker()
    }

    pub fn image(&self, hash: &str) -> Result<Option<KnownImage>, Fault> {
        self.rows.get(IMAGES, hash)
    }

    pub fn images(&self) -> Result<Vec<KnownImage>, Fault> {
        self.rows.all(IMAGES)
    }
}

pub(crate) fn to_u64(items: usize) -> u64 {
    u64::try_from(items).unwrap_or(u64::MAX)
}

/// How long the people who work on items now need for all open items, at the average pace so far.
fn seconds_to_clear(ended_items: EndedItems, waiting_count: u64, taken_count: u64) -> Option<u64> {
    let open = u32::try_from(waiting_count.saturating_add(taken_count)).unwrap_or(u32::MAX);
    let total_time = ended_items.average_time().saturating_mul(open);
    let time_left = total_time.checked_div(u32::try_from(taken_count).ok()?)?;
    Some(time_left.as_secs())
}

//! People at headquarters, and their sessions.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use tlog::KeyName;

use crate::answer::{DeskReply, Refusal};
use crate::queue::Queue;
use crate::state::secret::SecretHash;
use crate::state::security_key::SecurityKey;

/// The number on a card. It tells apart the cards of people at one desk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
#[serde(transparent)]
pub struct PersonNumber(pub u32);

impl PersonNumber {
    /// The owner of a key. The names of headquarters' keys end with `person` or `desk` and the number on the card.
    pub fn of_key(name: &KeyName) -> Option<Self> {
        let mut parts = name.as_str().split('/').skip(1);
        let is_person = matches!(parts.next(), Some("person" | "desk"));
        let number = parts.next().filter(|_| is_person)?;
        number.parse().ok().map(Self)
    }
}

/// What a person may do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Answers calls and types sheets.
    Operator,
    /// Decides about units under review.
    Reviewer,
    /// Admits people and distributes the work.
    Supervisor,
    /// A program that fetches the mail.
    Mailbox,
    /// Decides with a second publisher what the results page shows.
    Publisher,
}

impl Role {
    /// Whether people with this role can sign the results of a queue's items.
    pub const fn works_on(self, queue: Queue) -> bool {
        match self {
            Self::Operator => matches!(queue, Queue::Calls | Queue::Photos),
            Self::Reviewer => matches!(queue, Queue::Review),
            Self::Supervisor => true,
            Self::Mailbox | Self::Publisher => false,
        }
    }

    /// The role with which the ledger enrols the person's signing keys.
    pub const fn signs_as(self) -> receipt::leaf::Role {
        match self {
            Self::Reviewer => receipt::leaf::Role::Reviewer,
            Self::Publisher => receipt::leaf::Role::Publisher,
            Self::Operator | Self::Supervisor | Self::Mailbox => receipt::leaf::Role::Operator,
        }
    }
}

/// A person who has a card or was admitted without one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub number: PersonNumber,
    pub name: String,
    pub role: Role,
    /// The queue to which a supervisor has assigned the person.
    pub queue: Option<Queue>,
    /// The supervisor's decision to do so, until the person takes the next item.
    #[serde(rename = "sent", default, skip_serializing_if = "Option::is_none")]
    pub queue_change: Option<Decision>,
    /// Public halves of the signing keys that the person's browsers have made.
    #[serde(default)]
    pub keys: Vec<String>,
    /// Security keys for signing in, as the nodes store them.
    #[serde(default)]
    pub security_keys: Vec<String>,
    #[serde(default)]
    pub ended: u32,
    /// Since when the person has worked on nothing, in Unix milliseconds.
    #[serde(default)]
    pub free_since: u64,
    #[serde(default)]
    pub dismissed: bool,
    /// The supervisor's decision to admit the person. None for people on a registrar's list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admission: Option<Decision>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dismissal: Option<Decision>,
    /// Whether only this person can act under this name. That is so if a registrar has listed the card's key, or if a
    /// supervisor with such a card has admitted the person. Any node could act for everybody else.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub proven: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub card_key: Option<String>,
    /// The signing keys that the card vouches for, each with its signed [`DeskKey`](crate::DeskKey).
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub vouched_keys: BTreeMap<String, String>,
    /// Signing keys of lost cards. The nodes refuse their signatures.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) lost_keys: BTreeSet<String>,
    /// When a registrar listed the person, in Unix milliseconds; none on lists without a time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) listed: Option<u64>,
    /// Recent sign-ins with a proof: the new sessions, with their times. They prevent a sign-in from being used twice.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) sign_ins: BTreeMap<SecretHash, u64>,
    /// The hash of the card's code, for a card without a key.
    pub(crate) card: Option<SecretHash>,
    /// The hash of the PIN, which the first use of the card sets.
    pub(crate) pin: Option<SecretHash>,
    /// The number of wrong PINs in a row, since the last right one.
    #[serde(default)]
    pub(crate) wrong_pins: u8,
    /// The lock of the card after too many wrong PINs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) pin_lock: Option<PinLock>,
}

impl Person {
    pub(crate) const fn new(number: PersonNumber, name: String, role: Role) -> Self {
        Self {
            number,
            name,
            role,
            queue: None,
            queue_change: None,
            keys: Vec::new(),
            security_keys: Vec::new(),
            ended: 0,
            free_since: 0,
            dismissed: false,
            admission: None,
            dismissal: None,
            proven: false,
            card_key: None,
            vouched_keys: BTreeMap::new(),
            lost_keys: BTreeSet::new(),
            listed: None,
            sign_ins: BTreeMap::new(),
            card: None,
            pin: None,
            wrong_pins: 0,
            pin_lock: None,
        }
    }

    /// The queue from which the person gets items, unless the person chooses another one.
    pub fn assigned_queue(&self) -> Queue {
        self.queue.unwrap_or(match self.role {
            Role::Reviewer => Queue::Review,
            Role::Operator | Role::Supervisor | Role::Mailbox | Role::Publisher => Queue::Calls,
        })
    }

    /// The person's security keys, without those that cannot be parsed.
    pub fn parsed_security_keys(&self) -> Vec<SecurityKey> {
        let keys = self.security_keys.iter();
        keys.flat_map(|key| serde_json::from_str(key)).collect()
    }

    pub const fn has_card(&self) -> bool {
        self.card.is_some() || self.card_key.is_some()
    }

    /// Whether the card has a PIN. The first use of the card sets it.
    pub const fn has_pin(&self) -> bool {
        self.pin.is_some()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    /// The supervisor or publisher.
    pub by: PersonNumber,
    /// When, in Unix milliseconds.
    pub at: u64,
}

/// A person's session in one browser.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    pub person: PersonNumber,
    pub station: String,
    /// Since when, in Unix milliseconds.
    pub since: u64,
    /// When the nodes last heard from the browser, in Unix milliseconds.
    #[serde(rename = "seen")]
    pub last_seen: u64,
    /// The public key that verifies the acts in the session. None for a session that began without a proof.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The answers to the latest signed acts, by their numbers.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) answers: BTreeMap<u64, DeskReply>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AdmissionRequest {
    /// The code on its screen.
    pub(crate) code: String,
    pub(crate) station: String,
    pub(crate) name: String,
    /// Since when, in Unix milliseconds.
    pub(crate) since: u64,
    pub(crate) session: SecretHash,
    /// The public key that verifies the acts in the session.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) key: Option<String>,
    /// Hash of the caller's address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) source: Option<SecretHash>,
}

/// How long a desk can wait for admission. After this time, it has to ask again.
const ADMISSION_WAIT_MS: u64 = 10 * 60 * 1000;

impl AdmissionRequest {
    pub(crate) const fn is_waiting(&self, now: u64) -> bool {
        now.saturating_sub(self.since) < ADMISSION_WAIT_MS
    }
}

/// How long a browser may send nothing before the person's item goes back to its queue. By then it has missed three
/// signs of life, or a tablet's battery is empty.
const ABSENT_AFTER_MS: u64 = 3 * 60 * 1000;

/// How long a browser may send nothing before its session ends. The page sends signs of life until five minutes after
/// the last touch, so a desk is signed out ten minutes after its user has left.
const IDLE_AFTER_MS: u64 = 5 * 60 * 1000;

/// How long after signing in a person may do what needs a fresh PIN, such as admitting people. This leaves time to look
/// for a security key.
const FRESH_SIGN_IN_MS: u64 = 3 * 60 * 1000;

/// Signed acts of one session whose answers are stored. A page or a program never has so many in flight at a time.
const MAX_STORED_ANSWERS: usize = 32;

impl Session {
    /// The answer to the act with this number, if the act came before. An act that is older than all stored ones is
    /// refused.
    pub(crate) fn answer_to(&self, number: u64) -> Option<DeskReply> {
        let oldest = self.answers.keys().next();
        if self.answers.len() >= MAX_STORED_ANSWERS && oldest.is_some_and(|it| number < *it) {
            let refusal = Refusal::malformed("later acts were carried out already");
            return Some(DeskReply::Refused(refusal));
        }
        self.answers.get(&number).cloned()
    }

    pub(crate) fn store_answer(&mut self, number: u64, answer: DeskReply) {
        self.answers.insert(number, answer);
        while self.answers.len() > MAX_STORED_ANSWERS {
            self.answers.pop_first();
        }
    }

    /// Whether the session has ended because the browser sent nothing for too long.
    pub(crate) const fn has_timed_out(&self, now: u64) -> bool {
        now.saturating_sub(self.last_seen) >= IDLE_AFTER_MS
    }

    pub(crate) const fn has_recent_sign_in(&self, now: u64) -> bool {
        now.saturating_sub(self.since) < FRESH_SIGN_IN_MS
    }

    pub const fn is_present(&self, now: u64) -> bool {
        now.saturating_sub(self.last_seen) < ABSENT_AFTER_MS
    }
}

/// How long a card is locked for the first time. Each time after that takes twice as long, so that a thief of a card has
/// about 65 tries in a night of eight hours.
const FIRST_LOCK_MS: u64 = 60 * 1000;

const LONGEST_LOCK_MS: u64 = 60 * 60 * 1000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PinLock {
    /// How often it was locked since the last right PIN.
    times: u8,
    /// When the lock ends, in Unix milliseconds.
    until: u64,
}

impl PinLock {
    /// The remaining time in seconds. None if the lock has ended.
    pub(crate) fn seconds_left(&self, now: u64) -> Option<u64> {
        let left_ms = self.until.saturating_sub(now);
        (left_ms > 0).then(|| left_ms.div_ceil(1000))
    }

    pub(crate) fn next(previous: Option<Self>, now: u64) -> Self {
        let times = previous.map_or(0, |lock| lock.times);
        let doubled_ms = FIRST_LOCK_MS.checked_shl(times.into());
        let duration = doubled_ms.unwrap_or(LONGEST_LOCK_MS).min(LONGEST_LOCK_MS);
        Self {
            times: times.saturating_add(1).min(32),
            until: now.saturating_add(duration),
        }
    }
}

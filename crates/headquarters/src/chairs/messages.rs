//! Messages to chairs: from a supervisor to many chairs, or an answer to one chair's question.
//!
//! ```text
//! precinct-tally/message/v1 LF
//! JSON of ChairMessage LF
//! ```
//! The author signs a message with the key that also signs reports. A chair's page displays the message after it has
//! verified the signature and the receipt of the leaf with which two registrars have enrolled that key. A node
//! therefore cannot write to chairs by itself.

use std::collections::{BTreeMap, BTreeSet};

use ledger::{Fault, RuleLevel, Tables};
use serde::{Deserialize, Serialize};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::chairs::phone_list::CHAIRS;
use crate::people::staff::Actor;
use crate::queries::Headquarters;
use crate::signed_requests::{Signable, parse_note};
use crate::state::index::Index;
use crate::state::item::{Ending, Item};
use crate::state::person::{PersonNumber, Role};
use crate::state::rows::{RowKind, Rows, number_key};

/// Messages to chairs, by their numbers.
pub(crate) const MESSAGES: RowKind<SentMessage> = RowKind::new("work/message/");

/// The longest message and the longest question, in bytes. This fits on a phone's screen.
const MAX_MESSAGE_BYTES: usize = 1_000;

/// Most questions of one chair that may wait at the same time.
const MAX_QUESTIONS: usize = 5;

/// A text for chairs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "SignedMessage"))]
pub struct ChairMessage {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// When it was signed, in Unix milliseconds.
    pub time: u64,
    /// The recipients.
    pub to: Addressees,
    /// The text.
    pub text: String,
}

/// The recipients of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Addressees {
    /// All chairs.
    All,
    /// The chairs of a county, by its id.
    County(String),
    /// Chairs whose precinct has not reported when it is sent.
    NotReported,
    /// The chair of one precinct: an answer to her question.
    Unit(String),
}

impl Signable for ChairMessage {
    const FIRST_LINE: &'static str = "precinct-tally/message/v1";
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentMessage {
    /// Messages are numbered in the order in which they were sent, from 1.
    pub number: u64,
    /// The signed [`ChairMessage`].
    pub note: String,
    /// The hash of the leaf that enrols the signer's key, in hexadecimal digits.
    pub enrolment: String,
    pub by: PersonNumber,
    /// When it was sent, in Unix milliseconds.
    pub at: u64,
    /// The precincts that it is for.
    pub to: BTreeSet<String>,
}

/// All messages, and how far each chair has read them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Messages {
    /// In the order in which they were sent.
    pub sent: Vec<SentMessage>,
    /// The number of the last message that a precinct's chair has read.
    pub(crate) last_read_by_unit: BTreeMap<String, u64>,
}

impl Messages {
    /// The messages that the chair of a precinct has not read yet.
    pub fn unread_by(&self, unit: &str) -> impl Iterator<Item = &SentMessage> {
        let last_read = self.last_read_by_unit.get(unit).copied().unwrap_or(0);
        let sent_messages = self.sent.iter();
        sent_messages.filter(move |it| it.number > last_read && it.to.contains(unit))
    }
}

/// A message to many chairs, as displayed to people at headquarters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "SentMessage"))]
pub struct MessageView {
    /// Its number.
    pub number: u64,
    /// When it was sent, in Unix milliseconds.
    pub at: u64,
    /// The author's name.
    pub by: String,
    /// The recipients.
    pub to: Addressees,
    /// The text.
    pub text: String,
    /// How many chairs it was sent to.
    pub chairs: usize,
    /// How many of them have read it.
    pub read: usize,
}

impl<T: Tables> Headquarters<'_, T> {
    /// Every message to chairs, with how far each chair has read them.
    pub fn messages(&self) -> Result<Messages, Fault> {
        let chairs = self.rows.entries(CHAIRS)?.into_iter();
        let last_read = chairs.map(|(unit, chair)| (unit, chair.read)).collect();
        Ok(Messages {
            sent: self.rows.all(MESSAGES)?,
            last_read_by_unit: last_read,
        })
    }

    /// Messages to many chairs, the newest first, with the number of chairs who have read them.
    pub fn broadcasts(&self) -> Result<Vec<MessageView>, Fault> {
        let roster = self.rows.ledger().shared_roster()?;
        let precincts = roster.iter().flat_map(|it| it.real_units());
        let precincts: BTreeSet<&str> = precincts.map(|it| it.id.as_str()).collect();
        let mut views = Vec::new();
        for sent in self.rows.all(MESSAGES)?.into_iter().rev() {
            let Some((_, message)) = parse_note::<ChairMessage>(&sent.note) else {
                continue;
            };
            if matches!(message.to, Addressees::Unit(_)) {
                continue;
            }
            let mut read_count = 0_usize;
            // The test line has no chair.
            let units = sent.to.iter();
            let chairs = units.filter(|it| precincts.contains(it.as_str()));
            for unit in chairs.clone() {
                let has_read = self.rows.chair(unit)?.read >= sent.number;
                read_count = read_count.saturating_add(usize::from(has_read));
            }
            views.push(MessageView {
                number: sent.number,
                at: sent.at,
                by: self.rows.name_of(Some(sent.by))?.unwrap_or_default(),
                to: message.to,
                text: message.text,
                chairs: chairs.count(),
                read: read_count,
            });
        }
        Ok(views)
    }
}

impl<T: Tables> Actor<'_, '_, T> {
    /// Sends a message that the actor has signed. If it answers the question that the actor works on, that question
    /// ends.
    pub(crate) fn send_message(&mut self, note: String) -> Result<DeskReply, CommandError> {
        let (message, key) = self.verify_message(&note)?;
        check_message(&message.text)?;
        let own_item = self.rows.current_item(self.person.number)?;
        let answered_item = match &message.to {
            Addressees::Unit(unit) => own_item.filter(|item| item.unit.as_ref() == Some(unit)),
            Addressees::All | Addressees::County(_) | Addressees::NotReported => None,
        };
        if answered_item.is_none() {
            self.require_role(Role::Supervisor)?;
        }
        let enrolment = self.rows.ledger().enrolment_of(&key)?;
        let enrolment = enrolment.ok_or(Refusal::BadSignature)?.hash.to_hex();
        let to = self.rows.addressed_units(&message.to)?;
        let sent_messages = self.rows.rows_mentioning(MESSAGES, &note)?;
        if sent_messages.iter().any(|it| it.note == note) {
            // The same message came again. Chairs must not get it twice.
            return Ok(DeskReply::DONE);
        }
        let number = self.rows.last_message_number()?.saturating_add(1);
        let sent_message = SentMessage {
            number,
            note,
            enrolment,
            by: self.person.number,
            at: self.rows.now,
            to,
        };
        self.rows.put(MESSAGES, &number_key(number), &sent_message);
        match answered_item {
            Some(item) => self.close_questions(item),
            None => Ok(DeskReply::DONE),
        }
    }

    /// Parses a message and finds the actor's key that has signed it.
    fn verify_message(&self, note: &str) -> Result<(ChairMessage, String), CommandError> {
        let ledger = self.rows.ledger();
        let mut refusal = Refusal::BadSignature;
        for key in &self.person.keys {
            if !ledger.is_key_of_role(self.person.role.signs_as(), key)? {
                continue;
            }
            let verified = self.rows.verify_signers(note, 1, |_| Ok(vec![key.clone()]));
            match CommandError::split_refusal(verified)? {
                Ok((message, _)) => return Ok((message, key.clone())),
                Err(why) => refusal = why,
            }
        }
        Err(refusal.into())
    }

    /// Ends the questions that the actor has seen. The call stays open if the chair has asked more, wants to be called,
    /// or must answer a question.
    fn close_questions(&mut self, mut item: Item) -> Result<DeskReply, CommandError> {
        let is_only_written = item.is_written_question();
        // An answer is to the first question at least.
        item.seen_questions = item.seen_questions.map(|seen_count| seen_count.max(1));
        item.chair_questions = item.take_unseen_questions();
        self.rows.put_item(&item);
        if is_only_written && item.chair_questions.is_empty() {
            self.end_item(item.id, &Ending::Settled)
        } else {
            Ok(DeskReply::with_item(item.id))
        }
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Adds a chair's question to the call that she waits for, or to a new one.
    pub(crate) fn add_question(
        &mut self,
        unit: String,
        question: String,
    ) -> Result<Item, CommandError> {
        check_message(&question)?;
        let open_call = self.open_call_of(&unit)?;
        let mut item = open_call.map_or_else(|| self.new_call(unit), Ok)?;
        if item.chair_questions.len() >= MAX_QUESTIONS {
            let what =
                "headquarters has not answered your other questions yet; ask to be called instead";
            return Err(Refusal::malformed(what).into());
        }
        if item.holder.is_some() && self.has_rule_level(RuleLevel::QUESTIONS_STAY)? {
            item.seen_questions
                .get_or_insert(item.chair_questions.len());
        }
        item.chair_questions.push(question);
        self.put_item(&item);
        Ok(item)
    }

    /// 0 before the first message.
    fn last_message_number(&self) -> Result<u64, Fault> {
        if let Some(number) = self.read_index(Index::last_message)?
            && self.get(MESSAGES, &number_key(number))?.is_some()
        {
            return Ok(number);
        }
        Ok(self.all(MESSAGES)?.last().map_or(0, |it| it.number))
    }

    fn addressed_units(&self, to: &Addressees) -> Result<BTreeSet<String>, CommandError> {
        let ledger = self.ledger();
        if let Addressees::Unit(id) = to
            && let Ok(unit) = caucus::UnitId::parse(id)
            && ledger.unit_on_roster(&unit)?.is_some()
        {
            return Ok(BTreeSet::from([unit.to_string()]));
        }
        let no_chair = || Refusal::malformed("no chair would get this message");
        let roster = ledger.shared_roster()?.ok_or_else(no_chair)?;
        let is_by_county = self.has_rule_level(RuleLevel::WHOLE_COUNTIES)?;
        let mut units = BTreeSet::new();
        for unit in roster.units() {
            let is_addressed = match to {
                Addressees::All => true,
                Addressees::County(county) => match unit.section() {
                    // Before level 5 a message went to one section of a county.
                    Some(section) if !is_by_county => section.as_str() == county,
                    Some(_) | None => roster.area_of(unit) == county,
                },
                Addressees::NotReported => ledger.head(&unit.id)?.is_none(),
                Addressees::Unit(_) => false,
            };
            if is_addressed {
                units.insert(unit.id.to_string());
            }
        }
        if units.is_empty() {
            return Err(no_chair().into());
        }
        Ok(units)
    }
}

/// Refuses a text that is empty, too long, or contains characters that change the direction of reading.
fn check_message(text: &str) -> Result<(), Refusal> {
    if text.trim().is_empty() {
        return Err(Refusal::malformed("the text is empty"));
    }
    if text.len() > MAX_MESSAGE_BYTES {
        let what = format!("the text has more than {MAX_MESSAGE_BYTES} bytes");
        return Err(Refusal::malformed(what));
    }
    crate::people::staff::check_printable(&text.replace('\n', " "))
}

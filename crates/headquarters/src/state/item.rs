//! Work items: a call, a photograph or a unit under review.

use std::collections::{BTreeMap, BTreeSet};

use caucus::UnitId;
use serde::{Deserialize, Serialize};

use crate::queue::{ItemId, Queue};
use crate::state::call_word::call_word;
use crate::state::person::PersonNumber;

pub(crate) const ILLEGIBLE: &str = "?";

/// A work item. At most one person works on it at a time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    pub id: ItemId,
    /// When it arrived, in Unix milliseconds.
    #[serde(rename = "came")]
    pub arrived_at: u64,
    #[serde(rename = "matter")]
    pub content: ItemContent,
    /// The precinct that it is about, as far as known.
    pub unit: Option<String>,
    /// The earliest time at which it can be taken, in Unix milliseconds.
    #[serde(default)]
    pub not_before: u64,
    /// The person who works on it.
    pub holder: Option<Holder>,
    /// The person to whom a supervisor has assigned it.
    #[serde(rename = "given", default, skip_serializing_if = "Option::is_none")]
    pub reservation: Option<Holder>,
    #[serde(default)]
    pub for_supervisor: bool,
    /// What the last person who worked on it has typed.
    #[serde(default)]
    pub typed: Option<TypedCells>,
    /// The operator who had typed the figures of a call that another person has finished.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begun_by: Option<PersonNumber>,
    /// The latest reading of each person who has read the sheet.
    #[serde(default)]
    pub readings: Vec<Reading>,
    #[serde(default)]
    pub remarks: Vec<Remark>,
    /// The code that the caller has read out. Her report includes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voucher: Option<String>,
    /// The person who last put it back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left_by: Option<PersonNumber>,
    /// The items of all sheets in its picture; empty if the picture shows one sheet.
    #[serde(default)]
    pub sheets: Vec<ItemId>,
    /// The call in which the chair is asked about it. No other volunteer takes the item until that call has ended.
    #[serde(default)]
    pub waits_for: Option<ItemId>,
    /// The chair's answers about illegible figures.
    #[serde(default)]
    pub answers: BTreeMap<String, String>,
    /// Whether the call consists only of questions to the chair. It then ends with the last answer.
    #[serde(rename = "only_asks", default)]
    pub is_only_questions: bool,
    /// The leaf of the report about which a reviewer has asked the chair; 0 if the precinct had none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub questioned_report: Option<u64>,
    #[serde(rename = "asked", default, skip_serializing_if = "Vec::is_empty")]
    pub chair_questions: Vec<String>,
    /// How many of the chair's questions its holder was given. `None` unless more have come since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen_questions: Option<usize>,
    #[serde(default)]
    pub end: Option<EndRecord>,
}

/// The kinds of items, with their details.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Matter"))]
#[serde(rename_all = "snake_case")]
pub enum ItemContent {
    /// A person wants to be called.
    Call {
        /// The number.
        phone: String,
        /// The caller's name.
        caller: String,
        /// Whether the caller has proved that she represents a precinct.
        lane: Caller,
    },
    /// A second person listens to a call while the figures are read back, and also writes them down.
    Listen {
        /// The call.
        call: ItemId,
        /// The operator's desk.
        station: String,
    },
    /// Photographs of a sheet.
    Photo {
        /// The message that they came in. None if they came from the chair's page, which signs them with her key.
        mail: Option<Message>,
        /// The images.
        images: Vec<Image>,
    },
    /// A unit that is under review in the ledger.
    Review {
        /// A review that one reviewer has signed and that needs a second one.
        note: Option<String>,
        /// The photographs that the unit's reports and second entries refer to.
        #[serde(default)]
        images: Vec<Image>,
    },
}

impl ItemContent {
    pub(crate) const fn call(phone: String, caller: String, lane: Caller) -> Self {
        Self::Call {
            phone,
            caller,
            lane,
        }
    }

    pub(crate) fn images_mut(&mut self) -> &mut [Image] {
        match self {
            Self::Photo { images, .. } | Self::Review { images, .. } => images,
            Self::Call { .. } | Self::Listen { .. } => &mut [],
        }
    }
}

/// Kinds of callers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Caller {
    /// A chair, identified by her key or by a code from her sealed card.
    Chair,
    /// Any other caller.
    Other,
}

/// A message from the mailbox.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "MailMessage"))]
pub struct Message {
    /// The sender, as given in the message.
    pub sender: String,
    /// The subject, as given in the message.
    pub subject: String,
    /// The body text.
    #[serde(default)]
    pub text: String,
}

/// An image, identified by its hash.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "SheetImage"))]
pub struct Image {
    /// SHA-256 of its bytes, in base64.
    pub hash: String,
    /// Its media type.
    pub media_type: String,
    /// Size in bytes.
    pub bytes: u64,
    /// Whether a majority of the nodes has stored it.
    pub stored: bool,
    /// How it is displayed to everybody.
    #[serde(flatten)]
    pub shown: DisplaySettings,
}

/// How an image is displayed: the settings of the last person who adjusted it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DisplaySettings {
    /// The rotation that makes it upright.
    #[serde(default)]
    pub turn: Turn,
    /// Its zoom level.
    #[serde(default)]
    pub zoom: Zoom,
    /// How many steps brighter it is displayed.
    #[serde(default)]
    pub brightness: u8,
    /// How many steps of contrast are added.
    #[serde(default)]
    pub contrast: u8,
    /// Where the sheet's rows are.
    #[serde(default)]
    pub rows: Option<RowMarks>,
}

/// The positions of a sheet's first and last group, in thousandths of the upright picture's height.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RowMarks {
    /// The first group.
    pub first: u16,
    /// The last group.
    pub last: u16,
}

/// Clockwise rotation in steps of 90 degrees.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Turn {
    /// The image is upright.
    #[default]
    None,
    /// The image's left side is its top.
    Right,
    /// The image is upside down.
    Over,
    /// The image's right side is its top.
    Left,
}

/// The size of an image beside the grid that its figures are typed into.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Zoom {
    /// The whole image is visible.
    #[default]
    Whole,
    /// Twice as large.
    Double,
    /// Three times.
    Triple,
    /// Four times.
    Quadruple,
}

/// The person who works on an item or to whom it is assigned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    pub person: PersonNumber,
    /// Since when, in Unix milliseconds.
    pub since: u64,
}

/// How long an item stays reserved for the person to whom a supervisor assigned it. This is longer than a call that the
/// person may be on.
const RESERVATION_MS: u64 = 10 * 60 * 1000;

/// The cells of a sheet, as last saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TypedCells {
    /// Who typed them.
    pub by: PersonNumber,
    /// The cells.
    pub cells: BTreeMap<String, String>,
}

/// The figures that one person has read from a sheet or heard.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reading {
    pub by: PersonNumber,
    /// Every figure by its name.
    pub figures: BTreeMap<String, String>,
    /// The report with these figures, signed by the reader.
    pub note: Option<String>,
    /// Whether the chair has since answered what was illegible, so that the reader can complete the sheet.
    #[serde(default)]
    pub is_completed: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    /// The author; none for remarks by the system.
    pub by: Option<PersonNumber>,
    pub text: String,
    #[serde(default)]
    pub is_question: bool,
    /// When, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<u64>,
    /// The item and figures that the question is about.
    #[serde(rename = "asks", default)]
    pub question: Option<Question>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// The item that waits for the answer.
    pub about: ItemId,
    /// The names of the illegible figures. Empty if the answer is free text.
    pub cells: Vec<String>,
}

/// The outcome of an item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// It led to a leaf.
    Recorded {
        /// The leaf's hash, in hexadecimal digits.
        leaf: String,
    },
    /// It is settled, and nothing had to be recorded.
    Settled,
    /// The caller was a journalist or a campaign, and was told where the results are.
    Press,
    /// It has nothing to do with the election.
    Junk,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndRecord {
    pub how: Ending,
    /// The person who ended it. None if the chair withdrew it.
    pub by: Option<PersonNumber>,
    /// When, in Unix milliseconds.
    pub at: u64,
}

impl Item {
    pub(crate) fn new(
        id: ItemId,
        arrived_at: u64,
        content: ItemContent,
        unit: Option<String>,
    ) -> Self {
        Self {
            id,
            arrived_at,
            content,
            unit,
            not_before: 0,
            holder: None,
            reservation: None,
            for_supervisor: false,
            typed: None,
            begun_by: None,
            readings: Vec::new(),
            remarks: Vec::new(),
            voucher: None,
            left_by: None,
            sheets: Vec::new(),
            waits_for: None,
            answers: BTreeMap::new(),
            is_only_questions: false,
            questioned_report: None,
            chair_questions: Vec::new(),
            seen_questions: None,
            end: None,
        }
    }

    pub const fn queue(&self) -> Queue {
        match &self.content {
            ItemContent::Call { .. } | ItemContent::Listen { .. } => Queue::Calls,
            ItemContent::Photo { .. } => Queue::Photos,
            ItemContent::Review { .. } => Queue::Review,
        }
    }

    /// The id of the precinct that it is about, as far as known.
    pub(crate) fn unit_id(&self) -> Option<UnitId> {
        UnitId::parse(self.unit.as_deref()?).ok()
    }

    pub(crate) fn is_worked_on_by(&self, person: PersonNumber) -> bool {
        self.holder.is_some_and(|holder| holder.person == person)
    }

    /// The person who works on it, if that person is present.
    pub(crate) fn present_holder(&self, present: &BTreeSet<PersonNumber>) -> Option<PersonNumber> {
        Some(self.holder?.person).filter(|person| present.contains(person))
    }

    pub(crate) fn is_being_worked_on(&self, present: &BTreeSet<PersonNumber>) -> bool {
        self.present_holder(present).is_some()
    }

    /// The person for whom it is still reserved, because a supervisor has assigned it.
    pub(crate) fn reserved_for(&self, now: u64) -> Option<PersonNumber> {
        let reservation = self.reservation?;
        (now.saturating_sub(reservation.since) < RESERVATION_MS).then_some(reservation.person)
    }

    /// How long the current person has worked on it at `now`, in milliseconds.
    pub(crate) fn worked_ms(&self, now: u64) -> u64 {
        self.holder
            .map_or(0, |holder| now.saturating_sub(holder.since))
    }

    /// Whether it is a call of a caller who has proved that she represents a precinct.
    pub(crate) fn is_chair_call(&self) -> bool {
        matches!(self.content, ItemContent::Call { lane, .. } if lane == Caller::Chair)
    }

    /// Whether it is a call without a number, a caller, a precinct, figures or remarks.
    pub(crate) fn is_blank_call(&self) -> bool {
        matches!(&self.content, ItemContent::Call { phone, caller, .. } if phone.is_empty() && caller.is_empty())
            && self.unit.is_none()
            && self.typed.is_none()
            && self.remarks.is_empty()
    }

    /// Whether the chair has only written: neither she nor headquarters has asked for a call.
    pub(crate) fn is_written_question(&self) -> bool {
        !self.chair_questions.is_empty()
            && matches!(&self.content, ItemContent::Call { phone, .. } if phone.is_empty())
            && !self.remarks.iter().any(|remark| remark.is_question)
    }

    /// Removes the questions that have come since its holder took it, and returns them.
    pub(crate) fn take_unseen_questions(&mut self) -> Vec<String> {
        let count = self.chair_questions.len();
        let seen_count = self.seen_questions.take().unwrap_or(count);
        self.chair_questions.split_off(seen_count.min(count))
    }

    /// The code word that the operator says first when calling a chair. Her page displays it too.
    pub(crate) fn call_word(&self) -> Option<&'static str> {
        self.is_chair_call()
            .then(|| call_word(self.id, self.arrived_at))
    }

    /// Whether the chair has not been asked about it yet: the call is among `open_items`, which ascend by id.
    pub(crate) fn waits_for_chair(&self, open_items: &[Self]) -> bool {
        let is_open = |call| open_items.binary_search_by_key(&call, |it| it.id).is_ok();
        self.waits_for.is_some_and(is_open)
    }

    /// Whether everything has arrived that is needed to start work on it.
    pub fn has_all_images(&self) -> bool {
        match &self.content {
            ItemContent::Photo { images, .. } => images.iter().all(|image| image.stored),
            ItemContent::Call { .. } | ItemContent::Listen { .. } | ItemContent::Review { .. } => {
                true
            }
        }
    }

    pub fn reading_of(&self, person: PersonNumber) -> Option<&Reading> {
        self.readings.iter().find(|reading| reading.by == person)
    }

    /// Another person's reading with the same figures as this person's.
    pub fn agreeing_reading(&self, person: PersonNumber) -> Option<&Reading> {
        let own_reading = self.reading_of(person)?;
        let mut other_readings = self.readings.iter().filter(|other| other.by != person);
        other_readings.find(|other| other.figures == own_reading.figures)
    }

    /// Whether this person can take the item: the person has not entered its figures yet, or is one of two who must
    /// settle a difference. The person who looked at it last does not get it again.
    pub(crate) fn can_be_taken_by(
        &self,
        person: PersonNumber,
        present: &BTreeSet<PersonNumber>,
    ) -> bool {
        if self.reading_of(person).is_some() {
            return self.must_revisit(person);
        }
        let mut readers = self.readings.iter().map(|reading| reading.by);
        self.readings.len() < 2
            || !readers.any(|reader| present.contains(&reader) && self.must_revisit(reader))
    }

    /// Whether a person who has already read the sheet must work on it again.
    fn must_revisit(&self, person: PersonNumber) -> bool {
        let is_last = self.readings.last().is_some_and(|last| last.by == person);
        let is_completed = self.reading_of(person).is_some_and(|it| it.is_completed);
        is_completed
            || self.note_to_sign(person).is_some()
            || !is_last && self.agreed_figures().is_none()
    }

    /// The other person's reading that is closest to this person's, if both have one.
    pub(crate) fn closest_other_reading(&self, person: PersonNumber) -> Option<&Reading> {
        let own_reading = self.reading_of(person)?;
        let other_readings = self.readings.iter().filter(|other| other.by != person);
        other_readings.min_by_key(|other| own_reading.differing_cells(other).len())
    }

    /// The figures on which two people agree, if any two do.
    pub fn agreed_figures(&self) -> Option<&BTreeMap<String, String>> {
        let mut readings = self.readings.iter();
        let agreed_reading = readings.find(|reading| self.agreeing_reading(reading.by).is_some());
        agreed_reading.map(|reading| &reading.figures)
    }

    /// The report that this person must also sign. Both have read the same figures, and the first of them who could
    /// write a report has signed it.
    pub fn note_to_sign(&self, person: PersonNumber) -> Option<&str> {
        let other = self.agreeing_reading(person)?;
        let position = |reader| self.readings.iter().position(|it| it.by == reader);
        let other_is_first = position(other.by) < position(person);
        let own_reading = self.reading_of(person)?;
        let uses_other_note = other_is_first || own_reading.note.is_none();
        other.note.as_deref().filter(|_| uses_other_note)
    }
}

impl Reading {
    pub(crate) fn differing_cells(&self, other: &Self) -> Vec<String> {
        let names = self.figures.keys().chain(other.figures.keys());
        let differing_names =
            names.filter(|name| self.figures.get(*name) != other.figures.get(*name));
        let names: BTreeSet<&String> = differing_names.collect();
        names.into_iter().cloned().collect()
    }
}

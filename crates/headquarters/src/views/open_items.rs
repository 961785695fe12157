//! The list of all open items, for supervisors.

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};

use crate::queries::Headquarters;
use crate::queue::{ItemId, Queue};
use crate::state::item::{Item, ItemContent};
use crate::state::person::PersonNumber;
use crate::views::item_view::RemarkView;

/// An open item, without figures, telephone numbers and pictures.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OpenItem {
    /// Its number.
    pub id: ItemId,
    /// Its queue.
    pub queue: Queue,
    /// What it is.
    pub kind: ItemKind,
    /// When it arrived, in Unix milliseconds.
    pub came: u64,
    /// The precinct that it is about, as far as known.
    pub unit: Option<String>,
    /// The precinct's name.
    pub name: Option<String>,
    /// The caller or sender, as given by themselves. For a call that needs a listener, the operator's desk.
    pub from: String,
    /// Who or what it waits for while nobody works on it.
    pub awaits: WaitReason,
    /// Whether it waits until the chair has answered a question.
    #[serde(default)]
    pub waits_for_chair: bool,
    /// The person who works on it.
    pub holder: Option<PersonNumber>,
    /// The person to whom a supervisor has assigned it.
    pub given_to: Option<PersonNumber>,
    /// The people who have read the sheet. The second reader must be another person.
    pub read_by: Vec<PersonNumber>,
    /// Who handed it to a supervisor, and why.
    pub handed_over: Option<RemarkView>,
}

/// What kind of work an item is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ItemKind {
    /// A person wants to be called.
    Call,
    /// A call that needs a second person who listens.
    Listen,
    /// Photographs of a sheet.
    Photo,
    /// A report under review.
    Review,
}

/// Who or what an item waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum WaitReason {
    /// Anybody who works on its queue.
    Anybody,
    /// A supervisor.
    Supervisor,
    /// A person who has not read or signed it yet.
    SecondPerson,
    /// The time at which the chair is to be called back.
    Time,
    /// Its pictures, which are still being stored.
    Pictures,
}

impl<T: Tables> Headquarters<'_, T> {
    /// All open items, the oldest first.
    pub fn open_items(&self) -> Result<Vec<OpenItem>, Fault> {
        self.summarize_all(self.rows.open_items()?)
    }

    /// The open items of one precinct, the oldest first.
    pub fn open_items_of(&self, unit: &str) -> Result<Vec<OpenItem>, Fault> {
        let mut items = self.rows.open_items_mentioning(unit)?;
        items.retain(|item| item.unit.as_deref() == Some(unit));
        self.summarize_all(items)
    }

    fn summarize_all(&self, items: Vec<Item>) -> Result<Vec<OpenItem>, Fault> {
        let present = self.rows.present_people()?;
        let items = items.into_iter().map(|mut item| {
            // The items of people who have left are waiting again.
            item.holder = item.holder.filter(|_| item.is_being_worked_on(&present));
            self.summarize(item)
        });
        items.collect()
    }

    /// The item that a supervisor has assigned to this person, who has not taken it yet.
    pub fn reserved_item(&self, person: PersonNumber) -> Result<Option<OpenItem>, Fault> {
        let reserved_item = self.rows.reserved_item(person)?;
        reserved_item.map(|item| self.summarize(item)).transpose()
    }

    fn summarize(&self, item: Item) -> Result<OpenItem, Fault> {
        let unit = item
            .unit_id()
            .map(|id| self.rows.ledger().unit_on_roster(&id));
        let name = unit.transpose()?.flatten().map(|unit| unit.name);
        let last_remark = item.remarks.iter().rfind(|remark| !remark.is_question);
        let handed_over = last_remark.filter(|_| item.for_supervisor);
        let (kind, from) = match &item.content {
            ItemContent::Call { caller, .. } => (ItemKind::Call, caller.clone()),
            ItemContent::Listen { station, .. } => (ItemKind::Listen, station.clone()),
            ItemContent::Photo { mail, .. } => {
                let sender = mail.as_ref().map(|mail| mail.sender.clone());
                (ItemKind::Photo, sender.unwrap_or_default())
            }
            ItemContent::Review { .. } => (ItemKind::Review, String::new()),
        };
        let question_call = item.waits_for.map(|call| self.rows.find_open_item(call));
        let question_call = question_call.transpose()?;
        Ok(OpenItem {
            id: item.id,
            queue: item.queue(),
            kind,
            came: item.arrived_at,
            name,
            from,
            awaits: self.wait_reason(&item),
            waits_for_chair: question_call.flatten().is_some(),
            holder: item.holder.map(|holder| holder.person),
            given_to: item.reserved_for(self.rows.now),
            read_by: item.readings.iter().map(|reading| reading.by).collect(),
            handed_over: handed_over.map(|it| self.remark_view(it)).transpose()?,
            unit: item.unit,
        })
    }

    fn wait_reason(&self, item: &Item) -> WaitReason {
        if item.for_supervisor {
            WaitReason::Supervisor
        } else if !item.has_all_images() {
            WaitReason::Pictures
        } else if item.not_before > self.rows.now {
            WaitReason::Time
        } else if item.readings.is_empty() {
            WaitReason::Anybody
        } else {
            WaitReason::SecondPerson
        }
    }
}

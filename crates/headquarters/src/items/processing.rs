//! What a person does with an item, from the first keystroke to its end.

use std::collections::{BTreeMap, BTreeSet};

use caucus::UnitId;
use ledger::{Fault, RuleLevel, Tables};
use receipt::Leaf;
use tlog::{Hash, LeafHash};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::items::lifecycle::{MAX_TEXT_BYTES, add_remark};
use crate::people::staff::Actor;
use crate::photos::limits;
use crate::queue::ItemId;
use crate::state::item::{Ending, Item, ItemContent, Reading, TypedCells};
use crate::state::person::{PersonNumber, Role};
use crate::state::rows::{KNOWN_SENDERS, LISTEN_ITEMS, Rows, item_key};

/// Enough for the typed cells of a sheet with many groups.
const MAX_CELLS: usize = 400;

impl<T: Tables> Actor<'_, '_, T> {
    pub(crate) fn save_cells(
        &mut self,
        id: ItemId,
        cells: BTreeMap<String, String>,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        check_cells(&cells)?;
        let by = self.person.number;
        item.typed = Some(TypedCells { by, cells });
        self.rows.put_item(&item);
        Ok(DeskReply::DONE)
    }

    pub(crate) fn set_unit(&mut self, id: ItemId, unit: &str) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let unit = self.rows.known_unit(unit)?.to_string();
        if item.unit.as_ref() == Some(&unit) {
            return Ok(DeskReply::DONE);
        }
        // The readings so far were signed for another precinct, and the caller's code belongs to that precinct too.
        item.readings.clear();
        item.voucher = None;
        if let ItemContent::Call { .. } = item.content
            && let Some(mut listen_item) = self.rows.listen_item_of(id)?
        {
            listen_item.unit = Some(unit.clone());
            self.rows.put_item(&listen_item);
        }
        item.unit = Some(unit);
        self.rows.put_item(&item);
        Ok(DeskReply::DONE)
    }

    /// Saves a person's reading. A listener's reading is stored with the call, next to the operator's.
    pub(crate) fn save_reading(
        &mut self,
        id: ItemId,
        figures: BTreeMap<String, String>,
        note: Option<String>,
    ) -> Result<DeskReply, CommandError> {
        let mut sheet_item = self.own_item(id)?;
        check_cells(&figures)?;
        if note.as_ref().is_some_and(|it| it.len() > MAX_TEXT_BYTES) {
            return Err(Refusal::malformed("the note is too long").into());
        }
        if let ItemContent::Listen { call, .. } = sheet_item.content {
            sheet_item = self.rows.find_open_item(call)?.ok_or(Refusal::NoItem)?;
        }
        let person_number = self.person.number;
        // What another operator had begun is this reading now. She must not find it in the second call.
        if sheet_item.id == id
            && matches!(sheet_item.content, ItemContent::Call { .. })
            && self
                .rows
                .has_rule_level(RuleLevel::CALL_DRAFTS_CHANGE_OWNER)?
            && let Some(typed_entry) = sheet_item.typed.take_if(|it| it.by != person_number)
        {
            sheet_item.begun_by = Some(typed_entry.by);
        }
        sheet_item.readings.retain(|it| it.by != person_number);
        sheet_item.readings.push(Reading {
            by: person_number,
            figures,
            note,
            is_completed: false,
        });
        self.rows.put_item(&sheet_item);
        Ok(DeskReply::with_item(id))
    }

    pub(crate) fn request_listener(&mut self, id: ItemId) -> Result<DeskReply, CommandError> {
        let call = self.own_item(id)?;
        if self.rows.listen_item_of(id)?.is_none() {
            let station = self.session.station.clone();
            let content = ItemContent::Listen { call: id, station };
            let listen_item = self.rows.new_item(content, call.unit)?;
            self.rows.put(LISTEN_ITEMS, &item_key(id), &listen_item.id);
        }
        Ok(DeskReply::with_item(id))
    }

    pub(crate) fn postpone(&mut self, id: ItemId, minutes: u32) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let wait_ms = u64::from(minutes.min(24 * 60)).saturating_mul(60_000);
        item.not_before = self.rows.now.saturating_add(wait_ms);
        // An item that a supervisor has looked at and put back is available to everybody again.
        if self.person.role == Role::Supervisor
            && self.rows.has_rule_level(RuleLevel::SUPERVISION)?
        {
            item.for_supervisor = false;
        }
        self.rows.requeue(item)?;
        Ok(DeskReply::DONE)
    }

    pub(crate) fn hand_over(&mut self, id: ItemId, why: &str) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        add_remark(&mut item, Some(self.person.number), why)?;
        item.for_supervisor = true;
        self.rows.requeue(item)?;
        Ok(DeskReply::DONE)
    }

    /// Ends an item. A report from a call also ends the item of the other person on the call. Everybody whose reading
    /// became the report is credited.
    pub(crate) fn end_item(
        &mut self,
        id: ItemId,
        ending: &Ending,
    ) -> Result<DeskReply, CommandError> {
        let item = self.own_item(id)?;
        if let Ending::Recorded { leaf } = ending {
            self.rows.check_recorded(&item, leaf)?;
        }
        let is_recorded = matches!(ending, Ending::Recorded { .. });
        let partner_item = match &item.content {
            ItemContent::Listen { call, .. } if is_recorded => self.rows.find_open_item(*call)?,
            ItemContent::Call { .. } => self.rows.listen_item_of(id)?,
            ItemContent::Listen { .. } | ItemContent::Photo { .. } | ItemContent::Review { .. } => {
                None
            }
        };
        if let ItemContent::Photo { mail, .. } = &item.content
            && let Some(mail) = mail
            && is_recorded
            && self.rows.has_rule_level(RuleLevel::PHOTOGRAPH_LIMITS)?
        {
            self.rows
                .put(KNOWN_SENDERS, &limits::sender_address(&mail.sender), &true);
        }
        let person_number = self.person.number;
        let mut credited_people = BTreeSet::from([person_number]);
        for mut ended_item in [Some(item), partner_item].into_iter().flatten() {
            // Every reader is credited, not only the one who submitted the report.
            if is_recorded && self.rows.has_rule_level(RuleLevel::SEPARATE_ENTRIES)? {
                credited_people.extend(ended_item.readings.iter().map(|reading| reading.by));
            }
            let unit = ended_item.unit.clone().unwrap_or_default();
            let unseen_questions = ended_item.take_unseen_questions();
            self.rows
                .end_and_count(ended_item, person_number, ending.clone())?;
            for question in unseen_questions {
                self.rows.add_question(unit.clone(), question)?;
            }
        }
        for number in credited_people {
            let Some(mut person) = self.rows.person(number)? else {
                continue;
            };
            person.ended = person.ended.saturating_add(1);
            if self.rows.current_item(number)?.is_none() {
                person.free_since = self.rows.now;
            }
            self.rows.put_person(&person);
        }
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Refuses an end whose leaf is missing from the log or belongs to another unit.
    fn check_recorded(&self, item: &Item, leaf: &str) -> Result<(), CommandError> {
        let ledger = self.ledger();
        if !ledger.is_rule_active(RuleLevel::RECORDED_LEAF_EXISTS)? {
            return Ok(());
        }
        let hash = Hash::from_hex(leaf).map(LeafHash::from_hash);
        let index = hash.map_or(Ok(None), |hash| ledger.leaf_by_hash(&hash))?;
        let entry = index.map_or(Ok(None), |index| ledger.leaf(index))?;
        let leaf_entry = entry.and_then(|entry| Leaf::parse_entry(&entry).ok());
        let unit = leaf_entry.as_ref().and_then(|(leaf, _)| leaf.unit());
        if unit.is_none() || unit.map(UnitId::as_str) != item.unit.as_deref() {
            return Err(Refusal::NotRecorded.into());
        }
        Ok(())
    }

    fn end_and_count(&mut self, item: Item, by: PersonNumber, ending: Ending) -> Result<(), Fault> {
        let mut counts = self.item_counts()?;
        let worked_ms = item.worked_ms(self.now);
        if let Some(totals) = counts.ended_of_kind_mut(&item.content) {
            totals.items = totals.items.saturating_add(1);
            totals.worked_ms = totals.worked_ms.saturating_add(worked_ms);
        }
        self.put_item_counts(&counts);
        self.mark_ended(item, Some(by), ending);
        Ok(())
    }
}

pub(crate) fn check_cells(cells: &BTreeMap<String, String>) -> Result<(), Refusal> {
    let is_short = |text: &String| text.len() <= 100;
    if cells.len() > MAX_CELLS || !cells.keys().chain(cells.values()).all(is_short) {
        let what = "more or longer figures than a sheet has";
        return Err(Refusal::malformed(what));
    }
    Ok(())
}

//! Questions to chairs, for example about an illegible figure. Each question belongs to a call. The item that it is
//! about can wait until the chair has answered.

use std::collections::BTreeMap;

use ledger::{Fault, RuleLevel, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::items::lifecycle::add_remark;
use crate::items::processing::check_cells;
use crate::people::staff::Actor;
use crate::queue::{ItemId, Queue};
use crate::state::item::{Caller, Ending, ILLEGIBLE, Item, ItemContent, Question, Remark};
use crate::state::rows::{ENDED_ITEMS, Rows};

impl<T: Tables> Actor<'_, '_, T> {
    /// Adds a question to the call that the chair waits for, or to a new one.
    pub(crate) fn ask_chair(
        &mut self,
        id: ItemId,
        question: &str,
        cells: Vec<String>,
        item_waits: bool,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let unit = item.unit.clone();
        let unit = unit.ok_or_else(|| Refusal::malformed("set the precinct first"))?;
        let item_waits = item_waits && self.rows.has_rule_level(RuleLevel::SETTLED_READINGS)?;
        let empty_cells = cells.iter().map(|cell| (cell.clone(), String::new()));
        check_cells(&empty_cells.collect())?;
        let open_call = self.rows.open_call_of(&unit)?.filter(|call| call.id != id);
        let mut call = match open_call {
            Some(call) => call,
            None => self.rows.new_question_call(unit, item_waits)?,
        };
        if self.rows.is_answered_by_report(&call)? {
            call.remarks.retain(|remark| !remark.is_question);
        }
        let is_review_question = item_waits
            && item.queue() == Queue::Review
            && self.rows.has_rule_level(RuleLevel::TASKS_FOLLOW_LOG)?;
        item.questioned_report =
            is_review_question.then_some(self.rows.current_report_leaf(&item)?);
        // A new report does not answer a question about a photograph.
        let has_photo_question = call.questioned_report.is_none()
            && call.remarks.iter().any(|remark| remark.is_question);
        call.questioned_report = item.questioned_report.filter(|_| !has_photo_question);
        let remark = add_remark(&mut call, Some(self.person.number), question)?;
        remark.is_question = true;
        remark.question = item_waits.then_some(Question { about: id, cells });
        self.rows.put_item(&call);
        if item_waits {
            item.waits_for = Some(call.id);
            self.rows.requeue(item)?;
        }
        Ok(DeskReply::with_item(call.id))
    }

    /// Passes the chair's answer to the item that waits for it. It fills in the illegible figures of the sheet's
    /// readings.
    pub(crate) fn record_answer(
        &mut self,
        id: ItemId,
        subject_item: ItemId,
        figures: BTreeMap<String, String>,
        answer_text: &str,
    ) -> Result<DeskReply, CommandError> {
        let mut call = self.own_item(id)?;
        check_cells(&figures)?;
        let is_about_item =
            |it: &Remark| it.question.as_ref().map(|it| it.about) == Some(subject_item);
        if !call.remarks.iter().any(is_about_item) {
            return Err(Refusal::NoItem.into());
        }
        call.remarks.retain(|remark| !is_about_item(remark));
        if let Some(mut item) = self.rows.find_open_item(subject_item)? {
            for reading in &mut item.readings {
                for (name, figure_read) in &mut reading.figures {
                    if let Some(figure) = figures.get(name).filter(|_| figure_read == ILLEGIBLE) {
                        figure_read.clone_from(figure);
                        reading.is_completed = true;
                    }
                }
            }
            item.answers.extend(figures);
            item.waits_for = None;
            if !answer_text.is_empty() {
                add_remark(&mut item, Some(self.person.number), answer_text)?;
            }
            self.rows.put_item(&item);
        }
        // The call stays open if she has questions of her own.
        let is_finished = call.is_only_questions
            && call.chair_questions.is_empty()
            && !call.remarks.iter().any(|remark| remark.is_question);
        self.rows.put_item(&call);
        if is_finished {
            return self.end_item(id, &Ending::Settled);
        }
        Ok(DeskReply::DONE)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Creates a call for a question. A call that consists only of questions gets the phone number of the chair's last
    /// call.
    fn new_question_call(&mut self, unit: String, is_only_questions: bool) -> Result<Item, Fault> {
        let ended_items = if is_only_questions {
            self.rows_mentioning(ENDED_ITEMS, &unit)?
        } else {
            Vec::new()
        };
        let last_contact = ended_items.into_iter().rev().find_map(|item| {
            let is_same_chair = item.is_chair_call() && item.unit.as_ref() == Some(&unit);
            let ItemContent::Call { phone, caller, .. } = item.content else {
                return None;
            };
            (is_same_chair && !phone.is_empty()).then_some((phone, caller))
        });
        let (phone, caller) = last_contact.unwrap_or_default();
        let content = ItemContent::call(phone, caller, Caller::Chair);
        let mut call = self.new_item(content, Some(unit))?;
        call.is_only_questions = is_only_questions;
        Ok(call)
    }
}

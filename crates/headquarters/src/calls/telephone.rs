//! What an operator does during a phone call: takes the call, checks the caller's code, and records her name and
//! number.

use ledger::{Fault, Tables};
use receipt::VoucherCode;

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::command::Contact;
use crate::items::lifecycle::add_remark;
use crate::people::staff::{Actor, check_short_text};
use crate::queue::ItemId;
use crate::state::item::{Caller, Ending, Item, ItemContent};

impl<T: Tables> Actor<'_, '_, T> {
    /// Creates a call for the person who is on the actor's telephone now.
    pub(crate) fn start_call(&mut self) -> Result<DeskReply, CommandError> {
        self.rows.requeue_item_of(self.person.number)?;
        let content = ItemContent::call(String::new(), String::new(), Caller::Other);
        let mut item = self.rows.new_item(content, None)?;
        self.take_item(&mut item)
    }

    /// Checks the caller's code, which proves her precinct. If her precinct also has a call in the queue, the two calls
    /// become one, which keeps everything that was typed.
    pub(crate) fn identify_caller(
        &mut self,
        id: ItemId,
        unit: &str,
        code: &str,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let unit = self.rows.known_unit(unit)?;
        let code = VoucherCode::parse(code)
            .map_err(|error| Refusal::malformed(format!("ask for the code again: {error}")))?;
        let voucher = self.rows.ledger().voucher(&unit, &code)?;
        let voucher =
            voucher.ok_or_else(|| Refusal::malformed("the code belongs to another precinct"))?;
        if voucher.used_by.is_some() {
            let what = "a report has used this code; ask for the next one on the list";
            return Err(Refusal::malformed(what).into());
        }
        let unit = unit.to_string();
        if let Some(queued_call) = self.waiting_call(&unit, id)? {
            item = self.merge_calls(item, queued_call);
            self.take_item(&mut item)?;
        }
        if item.unit.as_ref() != Some(&unit) {
            // The readings so far were signed for another precinct.
            item.readings.clear();
            item.unit = Some(unit);
        }
        item.voucher = Some(code.to_string());
        let ItemContent::Call { lane, .. } = &mut item.content else {
            return Err(Refusal::malformed("this is not a call").into());
        };
        *lane = Caller::Chair;
        self.rows.put_item(&item);
        Ok(DeskReply::with_item(item.id))
    }

    pub(crate) fn set_contact(
        &mut self,
        id: ItemId,
        contact: Contact,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let ItemContent::Call { phone, caller, .. } = &mut item.content else {
            return Err(Refusal::malformed("this is not a call").into());
        };
        *phone = check_short_text(contact.phone)?;
        *caller = check_short_text(contact.caller)?;
        self.rows.put_item(&item);
        Ok(DeskReply::with_item(id))
    }

    /// Adds a note for the next person who works on the item.
    pub(crate) fn leave_remark(
        &mut self,
        id: ItemId,
        text: &str,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.own_item(id)?;
        let remark = add_remark(&mut item, Some(self.person.number), text)?;
        remark.at = Some(self.rows.now);
        self.rows.put_item(&item);
        Ok(DeskReply::with_item(id))
    }

    /// Another open call of this precinct's chair, unless a person who is present works on it.
    fn waiting_call(&self, unit: &str, except_id: ItemId) -> Result<Option<Item>, Fault> {
        let present = self.rows.present_people()?;
        let call = self.rows.open_call_of(unit)?;
        Ok(call.filter(|call| call.id != except_id && !call.is_being_worked_on(&present)))
    }

    /// Merges the new call into the waiting one, which continues.
    fn merge_calls(&mut self, new_call: Item, mut queued_call: Item) -> Item {
        if let (
            ItemContent::Call { phone, caller, .. },
            ItemContent::Call {
                phone: old_phone,
                caller: old_caller,
                ..
            },
        ) = (&new_call.content, &mut queued_call.content)
        {
            if !phone.is_empty() {
                old_phone.clone_from(phone);
            }
            if !caller.is_empty() {
                old_caller.clone_from(caller);
            }
        }
        queued_call.remarks.extend(new_call.remarks.iter().cloned());
        if new_call.typed.is_some() {
            queued_call.typed.clone_from(&new_call.typed);
        }
        self.rows.mark_ended(new_call, None, Ending::Settled);
        queued_call
    }
}

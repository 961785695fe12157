//! Open items: creating, finding and ending them.

use caucus::UnitId;
use ledger::{Fault, Tables};

use crate::answer::{CommandError, Refusal};
use crate::people::staff::Actor;
use crate::queue::ItemId;
use crate::state::item::{EndRecord, Ending, Item, ItemContent, Remark};
use crate::state::person::PersonNumber;
use crate::state::rows::Rows;

pub(crate) const MAX_TEXT_BYTES: usize = 8_192;

impl<T: Tables> Actor<'_, '_, T> {
    pub(crate) fn own_item(&self, id: ItemId) -> Result<Item, CommandError> {
        let item = self.rows.find_open_item(id)?.ok_or(Refusal::NoItem)?;
        match item.holder {
            Some(holder) if holder.person == self.person.number => Ok(item),
            Some(holder) => Err(self.rows.refusal_taken_by(holder.person)?.into()),
            None => Err(Refusal::NoItem.into()),
        }
    }
}

impl<T: Tables> Rows<'_, T> {
    pub(crate) fn new_item(
        &mut self,
        content: ItemContent,
        unit: Option<String>,
    ) -> Result<Item, Fault> {
        let mut counts = self.item_counts()?;
        counts.items = counts.items.saturating_add(1);
        self.put_item_counts(&counts);
        let item = Item::new(ItemId(counts.items), self.now, content, unit);
        self.put_item(&item);
        Ok(item)
    }

    pub(crate) fn mark_ended(&mut self, mut item: Item, by: Option<PersonNumber>, how: Ending) {
        let at = self.now;
        item.end = Some(EndRecord { how, by, at });
        self.put_ended_item(&item);
    }

    pub(crate) fn known_unit(&self, unit: &str) -> Result<UnitId, CommandError> {
        let id = UnitId::parse(unit).map_err(|_| Refusal::UnknownUnit)?;
        if !self.ledger().knows_unit(&id)? {
            return Err(Refusal::UnknownUnit.into());
        }
        Ok(id)
    }

    /// The open call of a unit's chair. A caller who only claims to call about the unit does not count as its chair.
    pub(crate) fn open_call_of(&self, unit: &str) -> Result<Option<Item>, Fault> {
        let mut items = self.open_items_mentioning(unit)?.into_iter();
        Ok(items.find(|item| item.unit.as_deref() == Some(unit) && item.is_chair_call()))
    }

    pub(crate) fn refusal_taken_by(&self, person: PersonNumber) -> Result<Refusal, Fault> {
        let person = self.name_of(Some(person))?.unwrap_or_default();
        Ok(Refusal::Taken { by: person })
    }
}

pub(crate) fn add_remark<'i>(
    item: &'i mut Item,
    person: Option<PersonNumber>,
    text: &str,
) -> Result<&'i mut Remark, Refusal> {
    if text.len() > MAX_TEXT_BYTES {
        return Err(Refusal::malformed("the text is too long"));
    }
    Ok(item.remarks.push_mut(Remark {
        by: person,
        text: text.to_owned(),
        is_question: false,
        at: None,
        question: None,
    }))
}

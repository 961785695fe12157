//! Assigns items to people. A person works on at most one item, and an item has at most one person.

use std::collections::BTreeSet;
use std::time::Duration;

use ledger::{Fault, RuleLevel, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::calls::queue::CallQueue;
use crate::people::staff::Actor;
use crate::queue::{ItemId, Queue};
use crate::state::item::{EndRecord, Ending, Holder, Item, ItemContent};
use crate::state::person::{Person, PersonNumber, Role};
use crate::state::rows::{ENDED_ITEMS, Rows, SESSIONS, item_key};

impl<T: Tables> Actor<'_, '_, T> {
    /// Gives the actor the next item of a queue. An actor who already works on an item gets that one.
    pub(crate) fn take_next(&mut self, queue: Option<Queue>) -> Result<DeskReply, CommandError> {
        let actor = &self.person;
        let number = actor.number;
        if let Some(current) = self.rows.current_item(number)? {
            return Ok(DeskReply::with_item(current.id));
        }
        if let Some(mut reserved_item) = self.rows.reserved_item(number)? {
            return self.take_item(&mut reserved_item);
        }
        let items = self.rows.close_answered_and_list_open()?;
        let queue = queue.unwrap_or_else(|| actor.assigned_queue());
        let now = self.rows.now;
        let present = self.rows.present_people()?;
        let has_separate_entries = self.rows.has_rule_level(RuleLevel::SEPARATE_ENTRIES)?;
        let has_settled_readings = self.rows.has_rule_level(RuleLevel::SETTLED_READINGS)?;
        let may_take_from = |owner| owner == number || !present.contains(&owner);
        let can_take = |item: &Item| item.can_be_taken_by(number, &present);
        let left_to_others = self.rows.calls_left_to_others(number, &items, &present)?;
        let is_eligible = |item: &&Item| {
            item.queue() == queue
                && !left_to_others.contains(&item.id)
                && !item.is_being_worked_on(&present)
                && item.not_before <= now
                && item.has_all_images()
                && item.reserved_for(now).is_none_or(may_take_from)
                && (!item.for_supervisor || actor.role == Role::Supervisor)
                && match item.content {
                    ItemContent::Call { .. } if has_separate_entries => can_take(item),
                    ItemContent::Photo { .. } | ItemContent::Review { .. }
                        if has_settled_readings =>
                    {
                        can_take(item) && !item.waits_for_chair(&items)
                    }
                    ItemContent::Call { .. }
                    | ItemContent::Listen { .. }
                    | ItemContent::Photo { .. }
                    | ItemContent::Review { .. } => item.reading_of(number).is_none(),
                }
        };
        let next_id = match queue {
            Queue::Calls => match self.urgent_call(items.iter().filter(is_eligible))? {
                Some(urgent) => Some(urgent),
                None => self
                    .rows
                    .next_call(&items, &present, |item| is_eligible(&item))?,
            },
            Queue::Photos => self.rows.next_photo(items.iter().filter(is_eligible))?,
            Queue::Review => items.iter().find(is_eligible).map(|item| item.id),
        };
        if next_id.is_none()
            && queue == Queue::Review
            && has_settled_readings
            && let Some(unit) = self.rows.next_unit_to_review(&items)?
        {
            return self.start_review(unit);
        }
        let next = items.into_iter().find(|item| Some(item.id) == next_id);
        next.map_or(Ok(DeskReply::DONE), |mut item| self.take_item(&mut item))
    }

    /// The call that skips the line: one to listen to, or else one that lacks only the actor's signature.
    fn urgent_call<'i>(
        &self,
        mut eligible: impl Iterator<Item = &'i Item> + Clone,
    ) -> Result<Option<ItemId>, Fault> {
        let is_listen_item = |item: &&Item| matches!(item.content, ItemContent::Listen { .. });
        let prefers_signing = self.rows.has_rule_level(RuleLevel::SIGNATURES_FIRST)?;
        let needs_signature =
            |item: &&Item| prefers_signing && item.reading_of(self.person.number).is_some();
        let listen_item = eligible.clone().find(is_listen_item);
        let urgent = listen_item.or_else(|| eligible.find(needs_signature));
        Ok(urgent.map(|item| item.id))
    }

    /// Gives an item to the actor, and answers with it.
    pub(crate) fn take_item(&mut self, item: &mut Item) -> Result<DeskReply, CommandError> {
        let holder = Holder {
            person: self.person.number,
            since: self.rows.now,
        };
        item.reservation = None;
        item.seen_questions = None;
        self.rows.set_holder(item, holder);
        // By taking an item, the person has acknowledged the move to another queue.
        if let Some(mut person) = self.rows.person(holder.person)?
            && person.queue_change.take().is_some()
        {
            self.rows.put_person(&person);
        }
        Ok(DeskReply::with_item(item.id))
    }

    /// Takes a unit that is under review in the ledger, so that two people don't review the same one.
    pub(crate) fn start_review(&mut self, unit: String) -> Result<DeskReply, CommandError> {
        let id = self.rows.known_unit(&unit)?;
        let person_number = self.person.number;
        let present = self.rows.present_people()?;
        let mut items = self.rows.close_answered_and_list_open()?.into_iter();
        let review_item =
            items.find(|item| item.queue() == Queue::Review && item.unit.as_ref() == Some(&unit));
        let mut item = if let Some(item) = review_item {
            item
        } else {
            let note = None;
            let images = Vec::new();
            let content = ItemContent::Review { note, images };
            self.rows.new_item(content, Some(unit))?
        };
        let holder = item.present_holder(&present);
        if let Some(other) = holder.filter(|holder| *holder != person_number) {
            return Err(self.rows.refusal_taken_by(other)?.into());
        }
        if let ItemContent::Review { images, .. } = &mut item.content {
            let mut earlier_images = std::mem::replace(images, self.rows.evidence_images_of(&id)?);
            if self
                .rows
                .has_rule_level(RuleLevel::REVIEWS_KEEP_PHOTOGRAPHS)?
            {
                let own_item = self.rows.current_item(person_number)?;
                if let Some(mut own_item) =
                    own_item.filter(|own| own.unit_id().as_ref() == Some(&id))
                {
                    earlier_images.extend_from_slice(own_item.content.images_mut());
                }
                for image in earlier_images {
                    if images.iter().all(|known| known.hash != image.hash) {
                        images.push(image);
                    }
                }
            }
        }
        self.rows.requeue_item_of(person_number)?;
        self.take_item(&mut item)
    }

    /// Reopens an item for the person who has just ended it or left it for others.
    pub(crate) fn reopen(&mut self, id: ItemId) -> Result<DeskReply, CommandError> {
        let person_number = self.person.number;
        if self.rows.has_rule_level(RuleLevel::SEPARATE_ENTRIES)?
            && let Some(item) = self.rows.find_open_item(id)?
        {
            return self.take_back(item);
        }
        let key = item_key(id);
        let mut item = self.rows.get(ENDED_ITEMS, &key)?.ok_or(Refusal::NoItem)?;
        self.rows.remove(ENDED_ITEMS, &key);
        let ended_at = match item.end.take() {
            Some(EndRecord {
                how: Ending::Settled | Ending::Press | Ending::Junk,
                by: Some(by),
                at,
            }) if by == person_number => at,
            Some(_) | None => return Err(Refusal::NotYours.into()),
        };
        let mut counts = self.rows.item_counts()?;
        if let Some(totals) = counts.ended_of_kind_mut(&item.content) {
            totals.items = totals.items.saturating_sub(1);
            totals.worked_ms = totals.worked_ms.saturating_sub(item.worked_ms(ended_at));
        }
        self.rows.put_item_counts(&counts);
        self.rows.requeue_item_of(person_number)?;
        if let Some(mut person) = self.rows.person(person_number)? {
            person.ended = person.ended.saturating_sub(1);
            self.rows.put_person(&person);
        }
        self.take_item(&mut item)
    }

    /// Takes back an item that the actor has put off or handed to a supervisor, unless somebody else works on it now.
    fn take_back(&mut self, mut item: Item) -> Result<DeskReply, CommandError> {
        let person_number = self.person.number;
        if let Some(holder) = item.present_holder(&self.rows.present_people()?) {
            return Err(self.rows.refusal_taken_by(holder)?.into());
        }
        if item.left_by != Some(person_number) {
            return Err(Refusal::NotYours.into());
        }
        item.not_before = 0;
        item.for_supervisor = false;
        self.rows.requeue_item_of(person_number)?;
        self.take_item(&mut item)
    }
}

impl<T: Tables> Rows<'_, T> {
    /// The people who are present. Items of absent people go to the next person who takes one.
    pub(crate) fn present_people(&self) -> Result<BTreeSet<PersonNumber>, Fault> {
        let sessions = self.all(SESSIONS)?.into_iter();
        let live_sessions = sessions.filter(|session| session.is_present(self.now));
        Ok(live_sessions.map(|session| session.person).collect())
    }

    /// The calls whose first entry this person has begun. She gets the second only if no other operator can take it.
    fn calls_left_to_others(
        &self,
        person: PersonNumber,
        items: &[Item],
        present: &BTreeSet<PersonNumber>,
    ) -> Result<BTreeSet<ItemId>, Fault> {
        let mut calls = BTreeSet::new();
        let is_begun =
            |item: &&Item| item.begun_by == Some(person) && item.reading_of(person).is_none();
        for call in items.iter().filter(is_begun) {
            for other in present.iter().filter(|other| **other != person) {
                let takes_calls = |other: Person| {
                    other.role == Role::Operator && other.assigned_queue() == Queue::Calls
                };
                if call.reading_of(*other).is_none()
                    && self.person(*other)?.is_some_and(takes_calls)
                {
                    calls.insert(call.id);
                }
            }
        }
        Ok(calls)
    }

    /// The oldest photographs from a known sender or, if there are none, the oldest of all. Known senders come first,
    /// because anybody can write to the mailbox. Before all comes one that lacks only its second reader.
    fn next_photo<'i>(
        &self,
        items: impl Iterator<Item = &'i Item> + Clone,
    ) -> Result<Option<ItemId>, Fault> {
        if self.has_rule_level(RuleLevel::SECOND_READINGS_FIRST)?
            && let Some(half_read_item) = items.clone().find(|item| !item.readings.is_empty())
        {
            return Ok(Some(half_read_item.id));
        }
        let prefers_known = self.has_rule_level(RuleLevel::PHOTOGRAPH_LIMITS)?;
        let mut oldest = None;
        for item in items {
            let ItemContent::Photo { mail, .. } = &item.content else {
                continue;
            };
            if !prefers_known || self.knows_sender_of(mail.as_ref())? {
                return Ok(Some(item.id));
            }
            oldest = oldest.or(Some(item.id));
        }
        Ok(oldest)
    }

    /// The next call in turn. Calls that this person cannot take are skipped and keep their places.
    fn next_call(
        &mut self,
        items: &[Item],
        present: &BTreeSet<PersonNumber>,
        is_eligible: impl Fn(&Item) -> bool,
    ) -> Result<Option<ItemId>, CommandError> {
        let mut counts = self.item_counts()?;
        let callable = items
            .iter()
            .filter(|item| item.is_being_worked_on(present) || is_eligible(item));
        let mut queue = CallQueue::of_items(callable, &counts, present);
        let Some(id) = queue.take_next(Duration::from_millis(self.now)) else {
            return Ok(None);
        };
        counts.turns = counts.turns.wrapping_add(1);
        self.put_item_counts(&counts);
        Ok(Some(id))
    }

    pub(crate) fn requeue_item_of(&mut self, person: PersonNumber) -> Result<(), CommandError> {
        let item = self.current_item(person)?;
        item.map_or(Ok(()), |item| self.requeue(item))
    }

    /// Puts an item back into its queue, where it has kept its place. The next person who takes a call continues with
    /// what was typed. If somebody listens to the call, that person's item ends.
    pub(crate) fn requeue(&mut self, mut item: Item) -> Result<(), CommandError> {
        let keeps_readings = self.has_rule_level(RuleLevel::SEPARATE_ENTRIES)?;
        let holder = item.holder.take();
        if keeps_readings {
            item.left_by = holder.map(|holder| holder.person);
        }
        if let ItemContent::Call { .. } = item.content {
            if !keeps_readings {
                item.readings.clear();
            }
            if let Some(listen_item) = self.listen_item_of(item.id)? {
                // What the second person has typed is also kept for the next one.
                if keeps_readings
                    && let Some(typed_entry) = &listen_item.typed
                    && item.reading_of(typed_entry.by).is_none()
                    && !item.readings.is_empty()
                {
                    item.typed = Some(typed_entry.clone());
                }
                self.mark_ended(listen_item, None, Ending::Settled);
            }
        }
        if item.is_blank_call() && self.has_rule_level(RuleLevel::NEEDLESS_CALLS_END)? {
            self.mark_ended(item, None, Ending::Settled);
        } else {
            self.put_item(&item);
        }
        if let Some(holder) = holder
            && let Some(mut person) = self.person(holder.person)?
        {
            person.free_since = self.now;
            self.put_person(&person);
        }
        Ok(())
    }
}

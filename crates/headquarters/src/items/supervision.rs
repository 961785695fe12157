//! What supervisors do with the queues: open items, assign them to people, and move people to a queue.

use ledger::{RuleLevel, Tables};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::staff::Actor;
use crate::queue::{ItemId, Queue};
use crate::state::item::{Holder, Item};
use crate::state::person::{PersonNumber, Role};
use crate::state::rows::PEOPLE;

impl<T: Tables> Actor<'_, '_, T> {
    /// Takes a waiting item, even if it is reserved for somebody. The item that the supervisor worked on goes back to
    /// its queue.
    pub(crate) fn take_waiting(&mut self, id: ItemId) -> Result<DeskReply, CommandError> {
        let mut item = self.waiting_item(id)?;
        let person_number = self.person.number;
        if !item.is_worked_on_by(person_number) {
            self.rows.requeue_item_of(person_number)?;
            self.take_item(&mut item)?;
        }
        Ok(DeskReply::with_item(id))
    }

    /// Reserves a waiting item for a person, who gets it next.
    pub(crate) fn reserve_item(
        &mut self,
        id: ItemId,
        to: PersonNumber,
    ) -> Result<DeskReply, CommandError> {
        let mut item = self.waiting_item(id)?;
        let person = self.rows.person(to)?.filter(|person| !person.dismissed);
        let person = person.ok_or(Refusal::UnknownCard)?;
        let can_take = item.can_be_taken_by(to, &self.rows.present_people()?);
        if !person.role.works_on(item.queue()) || !can_take {
            return Err(Refusal::NotForThem.into());
        }
        if item.holder.is_some() {
            self.rows.requeue(item)?;
            item = self.rows.find_open_item(id)?.ok_or(Refusal::NoItem)?;
        }
        item.for_supervisor = false;
        item.not_before = 0;
        let since = self.rows.now;
        let holder = Holder { person: to, since };
        self.rows.reserve_for(&mut item, holder);
        Ok(DeskReply::DONE)
    }

    pub(crate) fn assign_people(
        &mut self,
        people: &[PersonNumber],
        queue: Queue,
    ) -> Result<DeskReply, CommandError> {
        self.require_role(Role::Supervisor)?;
        let has_supervision = self.rows.has_rule_level(RuleLevel::SUPERVISION)?;
        // A supervisor who moves one person sees whom, so the check is only for several people.
        if has_supervision && people.len() > 1 {
            self.check_queues_staffed(people, queue)?;
        }
        for person in people {
            let mut person = self.rows.person(*person)?.ok_or(Refusal::UnknownCard)?;
            if has_supervision && person.assigned_queue() != queue {
                person.queue_change = Some(self.decision_now());
            }
            person.queue = Some(queue);
            self.rows.put_person(&person);
        }
        Ok(DeskReply::DONE)
    }

    /// Refuses to move everybody who is present away from a queue.
    fn check_queues_staffed(
        &self,
        movers: &[PersonNumber],
        target: Queue,
    ) -> Result<(), CommandError> {
        let present = self.rows.present_people()?;
        let mut staff = self.rows.all(PEOPLE)?;
        staff.retain(|person| {
            // Supervisors are not assigned to a queue.
            present.contains(&person.number)
                && matches!(person.role, Role::Operator | Role::Reviewer)
        });
        for queue in Queue::ALL.into_iter().filter(|queue| *queue != target) {
            let in_queue = staff.iter().filter(|it| it.assigned_queue() == queue);
            let mut in_queue = in_queue.peekable();
            if in_queue.peek().is_some() && in_queue.all(|person| movers.contains(&person.number)) {
                return Err(Refusal::EmptiesQueue { queue }.into());
            }
        }
        Ok(())
    }

    /// An item that a supervisor may take or assign. An item that another person works on is refused while that person
    /// is present.
    fn waiting_item(&self, id: ItemId) -> Result<Item, CommandError> {
        self.require_role(Role::Supervisor)?;
        let item = self.rows.find_open_item(id)?.ok_or(Refusal::NoItem)?;
        let holder = item.present_holder(&self.rows.present_people()?);
        if let Some(other) = holder.filter(|holder| *holder != self.person.number) {
            return Err(self.rows.refusal_taken_by(other)?.into());
        }
        Ok(item)
    }
}

//! Dispatches the acts of signed-in people, whether or not their session's key has signed them.

use ledger::Tables;

use crate::answer::Answer;
use crate::command::Act;
use crate::failure::Failure;
use crate::people::staff::Actor;
use crate::state::secret::SecretHash;

impl<T: Tables> Actor<'_, '_, T> {
    /// Carries out one act, which came with `session`.
    pub(crate) fn act(&mut self, session: &SecretHash, act: Act) -> Result<Answer, Failure> {
        match act {
            Act::Stay => Ok(Answer::DONE),
            Act::SignOut => self.sign_out(session),
            Act::OfferKey { vkey, card } => self.offer_key(vkey, card),
            Act::AddSecurityKey { credential } => self.add_security_key(credential),
            Act::Propose { note } => self.propose(note),
            Act::DropProposal { id } => self.drop_proposal(&id),
            Act::Admit { code, role, key } => self.admit(&code, role, key.as_deref()),
            Act::TakeCard { key, pin } => self.issue_card(key, pin),
            Act::RemoveSecurityKey { id } => self.remove_security_key(&id),
            Act::Unlock { person } => self.unlock(person),
            Act::Assign { people, queue } => self.assign_people(&people, queue),
            Act::Open { item } => self.take_waiting(item),
            Act::Give { item, person } => self.reserve_item(item, person),
            Act::Comment { unit, text } => self.comment(&unit, text),
            Act::Dismiss { person } => self.dismiss(person),
            Act::Next { queue } => self.take_next(queue),
            Act::Review { unit } => self.start_review(unit),
            Act::PutIn(call) => self.queue_call(call),
            Act::TakeCall => self.start_call(),
            Act::Identify { item, unit, code } => self.identify(item, &unit, &code),
            Act::Reach { item, contact } => self.set_contact(item, contact),
            Act::AddNote { item, text } => self.leave_remark(item, &text),
            Act::Mail(mail) => self.add_mail(mail),
            Act::Keep { item, cells } => self.save_cells(item, cells),
            Act::Place { item, unit } => self.set_unit(item, &unit),
            Act::AnotherSheet { item } => self.add_sheet(item),
            Act::Adjust { item, image, shown } => self.adjust_image(item, image, shown),
            Act::Read {
                item,
                figures,
                note,
            } => self.save_reading(item, figures, note),
            Act::Listen { item } => self.request_listener(item),
            Act::Ask {
                item,
                question,
                cells,
                waits,
            } => self.ask_chair(item, &question, cells, waits),
            Act::Answer {
                item,
                about,
                figures,
                said,
            } => self.record_answer(item, about, figures, &said),
            Act::CallChairs { units } => self.call_chairs(&units),
            Act::TellChairs { note } => self.send_message(note),
            Act::Countersign { item, note } => self.request_countersignature(item, note),
            Act::Disagree { item, why } => self.disagree(item, &why),
            Act::Later { item, minutes } => self.postpone(item, minutes),
            Act::HandOver { item, why } => self.hand_over(item, &why),
            Act::Reopen { item } => self.reopen(item),
            Act::End { item, ending } => self.end(item, &ending),
        }
    }
}

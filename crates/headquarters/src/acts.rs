//! Dispatches the acts of signed-in people, whether or not their session's key has signed them.

use ledger::Tables;

use crate::answer::DeskReply;
use crate::command::DeskAction;
use crate::failure::CommandError;
use crate::people::staff::Actor;
use crate::state::secret::SecretHash;

impl<T: Tables> Actor<'_, '_, T> {
    /// Carries out one act, which came with `session`.
    pub(crate) fn act(
        &mut self,
        session: &SecretHash,
        act: DeskAction,
    ) -> Result<DeskReply, CommandError> {
        match act {
            DeskAction::Stay => Ok(DeskReply::DONE),
            DeskAction::SignOut => self.sign_out(session),
            DeskAction::OfferKey { vkey, card } => self.offer_key(vkey, card),
            DeskAction::AddSecurityKey { credential } => self.add_security_key(credential),
            DeskAction::Propose { note } => self.propose(note),
            DeskAction::DropProposal { id } => self.drop_proposal(&id),
            DeskAction::Admit { code, role, key } => self.admit(&code, role, key.as_deref()),
            DeskAction::TakeCard { key, pin } => self.issue_card(key, pin),
            DeskAction::RemoveSecurityKey { id } => self.remove_security_key(&id),
            DeskAction::Unlock { person } => self.unlock(person),
            DeskAction::Assign { people, queue } => self.assign_people(&people, queue),
            DeskAction::Open { item } => self.take_waiting(item),
            DeskAction::Give { item, person } => self.reserve_item(item, person),
            DeskAction::Comment { unit, text } => self.comment(&unit, text),
            DeskAction::Dismiss { person } => self.dismiss(person),
            DeskAction::Next { queue } => self.take_next(queue),
            DeskAction::Review { unit } => self.start_review(unit),
            DeskAction::PutIn(call) => self.queue_call(call),
            DeskAction::TakeCall => self.start_call(),
            DeskAction::Identify { item, unit, code } => self.identify(item, &unit, &code),
            DeskAction::Reach { item, contact } => self.set_contact(item, contact),
            DeskAction::AddNote { item, text } => self.leave_remark(item, &text),
            DeskAction::Mail(mail) => self.add_mail(mail),
            DeskAction::Keep { item, cells } => self.save_cells(item, cells),
            DeskAction::Place { item, unit } => self.set_unit(item, &unit),
            DeskAction::AnotherSheet { item } => self.add_sheet(item),
            DeskAction::Adjust { item, image, shown } => self.adjust_image(item, image, shown),
            DeskAction::Read {
                item,
                figures,
                note,
            } => self.save_reading(item, figures, note),
            DeskAction::Listen { item } => self.request_listener(item),
            DeskAction::Ask {
                item,
                question,
                cells,
                waits,
            } => self.ask_chair(item, &question, cells, waits),
            DeskAction::Answer {
                item,
                about,
                figures,
                said,
            } => self.record_answer(item, about, figures, &said),
            DeskAction::CallChairs { units } => self.call_chairs(&units),
            DeskAction::TellChairs { note } => self.send_message(note),
            DeskAction::Countersign { item, note } => self.request_countersignature(item, note),
            DeskAction::Disagree { item, why } => self.disagree(item, &why),
            DeskAction::Later { item, minutes } => self.postpone(item, minutes),
            DeskAction::HandOver { item, why } => self.hand_over(item, &why),
            DeskAction::Reopen { item } => self.reopen(item),
            DeskAction::End { item, ending } => self.end_item(item, &ending),
        }
    }
}

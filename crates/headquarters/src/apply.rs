//! Applies commands to the state.

use ledger::{Changes, Fault, Tables, View};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::command::{Command, DeskAction};
use crate::old_rules;
use crate::people::staff::Actor;
use crate::people::verify_proofs;
use crate::signed_requests::ChairRequest;
use crate::state::index;
use crate::state::person::AdmissionRequest;
use crate::state::rows::Rows;
use crate::state::secret::SecretHash;

/// Applies the JSON command in `bytes` to the state in `tables`. It uses the time of the last command that had one.
///
/// A refusal is a normal answer. An error means that the state cannot be read. If `tables` has a cache, the caller must
/// write the changes, because an index in that cache follows them.
pub fn apply<T: Tables>(tables: &T, bytes: &[u8]) -> Result<(DeskReply, Changes), Fault> {
    let now = View::new(tables).latest_command_time()?.get();
    let (answer, changes) = apply_at(tables, now, bytes)?;
    index::record(tables, &changes)?;
    Ok((answer, changes))
}

fn apply_at<T: Tables>(tables: &T, now: u64, bytes: &[u8]) -> Result<(DeskReply, Changes), Fault> {
    let level = View::new(tables).rule_level()?;
    let command = serde_json::from_slice::<Command>(bytes).ok();
    let Some(command) = command.filter(|command| old_rules::exists_at_level(command, level)) else {
        let refusal = Refusal::malformed("headquarters knows no such command");
        return Ok((DeskReply::Refused(refusal), Changes::default()));
    };
    let outcome = if let Command::ProvenAct { note } = &command {
        verify_proofs::apply_proven_act(tables, now, note)
    } else {
        let mut rows = Rows::new(tables, now);
        execute(&mut rows, command).map(|answer| (answer, rows.into_changes()))
    };
    let refuse = |refusal| (DeskReply::Refused(refusal), Changes::default());
    let (answer, changes) = CommandError::split_refusal(outcome)?.unwrap_or_else(refuse);
    let mut rows = Rows::new(tables, now);
    rows.add_changes_and_bump_version(changes)?;
    Ok((answer, rows.into_changes()))
}

/// Returns the refusal if this state refuses the command in `bytes` without any change. Such a command need not become
/// an entry of the log. A wrong PIN must, because it is counted.
///
/// `clock` is the current time in Unix milliseconds, because the last command may be hours old.
pub fn find_refusal<T: Tables>(
    tables: &T,
    clock: u64,
    bytes: &[u8],
) -> Result<Option<Refusal>, Fault> {
    let now = View::new(tables).latest_command_time()?.get().max(clock);
    let (answer, changes) = apply_at(tables, now, bytes)?;
    Ok(match answer {
        DeskReply::Refused(refusal) if changes.rows.is_empty() => Some(refusal),
        DeskReply::Refused(_) | DeskReply::Done { .. } => None,
    })
}

fn execute<T: Tables>(rows: &mut Rows<'_, T>, command: Command) -> Result<DeskReply, CommandError> {
    match command {
        Command::Staff { note } => {
            let staff = rows.verify_registrars(&note, 1)?;
            rows.apply_staff_list(staff)
        }
        Command::RestoreStaff { note, lost } => {
            let staff = rows.verify_registrars(&note, 1)?;
            rows.restore_staff_list(staff, &lost)
        }
        Command::SignIn {
            card,
            pin,
            session,
            station,
        } => rows.sign_in(&card, &pin, &session, station),
        Command::ProvenSignIn { note } => rows.sign_in_by_card(&note),
        Command::SecurityKeySignIn { text, touch } => rows.sign_in_by_security_key(&text, &touch),
        Command::VouchedSignIn {
            person,
            session,
            station,
        } => rows.sign_in_checked_by_node(person, &session, station),
        Command::AskAdmission {
            session,
            station,
            name,
            code,
            key,
            source,
        } => {
            let admission = AdmissionRequest {
                code,
                station,
                name,
                since: rows.now,
                session,
                key,
                source,
            };
            rows.request_admission(admission)
        }
        Command::Chair { note } => {
            let request = rows.verify_chair(&note, |request: &ChairRequest| &request.unit)?;
            rows.handle_request(request, &note)
        }
        Command::Chairs { note } => rows.apply_chair_list(&note),
        Command::Forget { note } => rows.delete_personal_data(&note),
        Command::Scan { note } => rows.apply_scan_note(&note),
        Command::ImageStored { image } => rows.mark_image_stored(&image),
        // [`apply`] handles this command before it gets here, because it creates its own rows.
        Command::ProvenAct { .. } => Err(Refusal::BadSignature.into()),
        Command::Act { session, act } => {
            let mut actor = rows.actor(&session)?;
            // A session with a key accepts signed acts only: every node knows the session's hash and could otherwise
            // act for its owner.
            if actor.session.key.is_some() {
                return Err(Refusal::BadSignature.into());
            }
            actor.act(&session, act)
        }
    }
}

impl<T: Tables> Actor<'_, '_, T> {
    /// Carries out one act, which came with `session`, whether or not the session's key has signed it.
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
            DeskAction::Identify { item, unit, code } => self.identify_caller(item, &unit, &code),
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

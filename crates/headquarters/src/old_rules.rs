//! Rules of earlier levels. A node that rebuilds its state applies each stored entry at the level that it had then.

use ledger::RuleLevel;

use crate::answer::Refusal;
use crate::command::{Command, DeskAction};
use crate::signed_requests::{ChairRequest, ChairRequestKind, Staff, parse_note};
use crate::state::person::{Person, Role};
use crate::state::secret::SecretHash;

/// The limit of waiting proposals before [`RuleLevel::PROPOSAL_FOR_EACH_SCOPE`].
pub(crate) const MAX_PROPOSALS: usize = 50;

/// Wrong PINs in a row that locked a card permanently, before [`RuleLevel::SESSION_AND_PIN_LIMITS`].
const MAX_WRONG_PINS: u8 = 5;

/// Whether headquarters has this command at `level`. If not, it is refused like an unknown one, and changes nothing.
pub(crate) fn exists_at_level(command: &Command, level: RuleLevel) -> bool {
    match command {
        Command::RestoreStaff { .. } => level >= RuleLevel::STAFF_WITHOUT_LOST_CARDS,
        _ if level > RuleLevel::FIRST => true,
        Command::SignIn { .. }
        | Command::VouchedSignIn { .. }
        | Command::AskAdmission { .. }
        | Command::ImageStored { .. } => true,
        Command::Staff { note } => parse_note::<Staff>(note).is_none_or(|(_, staff)| {
            let mut people = staff.people.iter();
            people.all(|person| person.role != Role::Publisher)
        }),
        Command::Chair { note } => parse_note::<ChairRequest>(note).is_none_or(|(_, request)| {
            !matches!(
                request.wish,
                ChairRequestKind::Question { .. } | ChairRequestKind::Progress { .. }
            )
        }),
        Command::Act { act, .. } => is_of_first_level(act),
        Command::ProvenSignIn { .. }
        | Command::SecurityKeySignIn { .. }
        | Command::ProvenAct { .. }
        | Command::Chairs { .. }
        | Command::Forget { .. }
        | Command::Scan { .. } => false,
    }
}

/// The acts of level 0. This list never changes.
fn is_of_first_level(act: &DeskAction) -> bool {
    if let DeskAction::Admit { role, .. } = act {
        return *role != Role::Publisher;
    }
    matches!(
        act,
        DeskAction::Stay
            | DeskAction::SignOut
            | DeskAction::OfferKey { .. }
            | DeskAction::AddSecurityKey { .. }
            | DeskAction::Assign { .. }
            | DeskAction::Dismiss { .. }
            | DeskAction::Next { .. }
            | DeskAction::Review { .. }
            | DeskAction::PutIn(_)
            | DeskAction::Mail(_)
            | DeskAction::Keep { .. }
            | DeskAction::Place { .. }
            | DeskAction::Adjust { .. }
            | DeskAction::Read { .. }
            | DeskAction::Listen { .. }
            | DeskAction::Ask { .. }
            | DeskAction::Countersign { .. }
            | DeskAction::Later { .. }
            | DeskAction::HandOver { .. }
            | DeskAction::Reopen { .. }
            | DeskAction::End { .. }
    )
}

/// Checks a PIN as before [`RuleLevel::SESSION_AND_PIN_LIMITS`].
pub(crate) fn try_pin(person: &mut Person, pin: &SecretHash) -> Result<(), Refusal> {
    if person.wrong_pins >= MAX_WRONG_PINS {
        return Err(Refusal::WrongPin { left: 0 });
    }
    if person.pin.get_or_insert_with(|| pin.clone()) != pin {
        person.wrong_pins = person.wrong_pins.saturating_add(1);
        let left = MAX_WRONG_PINS.saturating_sub(person.wrong_pins);
        return Err(Refusal::WrongPin { left });
    }
    person.wrong_pins = 0;
    Ok(())
}

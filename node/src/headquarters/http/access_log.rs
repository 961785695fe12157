//! Logs and counts who gets access to headquarters. A line has the number of a card and never a name, because the
//! journal outlasts `tally headquarters forget`. The node that took the request writes it.

use std::sync::Arc;

use crate::telemetry::DeskAccess;
use headquarters::{
    Command, DeskAction, DeskReply, Headquarters, NewSession, PersonNumber, Refusal, SecretHash,
    SignInWith,
};
use ledger::{Fault, Tables};

use crate::Core;
use crate::headquarters::work;

/// Logs a command if it signs in, admits, unlocks or dismisses. `caller` is the person whose session has sent it.
pub(super) async fn log_command(
    core: &Arc<Core>,
    command: Command,
    answer: &DeskReply,
    caller: Option<PersonNumber>,
) {
    let Some(event) = event_of(&command, answer) else {
        return;
    };
    let card = work::read(core, move |hq| card_number(hq, &command)).await;
    let reason = match answer {
        DeskReply::Refused(refusal) => Some(refusal.code()),
        DeskReply::Done { .. } => None,
    };
    let is_supervised = !matches!(event, DeskAccess::SignedIn | DeskAccess::Refused);
    let supervisor = caller.filter(|_| is_supervised);
    log_event(core, event, card.ok().flatten(), reason, supervisor);
}

/// Logs an event that no command follows.
pub(super) fn log_event(
    core: &Core,
    event: DeskAccess,
    card: Option<PersonNumber>,
    reason: Option<&'static str>,
    supervisor: Option<PersonNumber>,
) {
    let [card, supervisor] = [card, supervisor].map(|number| number.map(|it| it.0));
    let message = match event {
        DeskAccess::SignedIn => "a person signed in at headquarters",
        DeskAccess::Refused => "a sign-in at headquarters was refused",
        DeskAccess::Admitted => "a person without a card was admitted at headquarters",
        DeskAccess::Unlocked => "a card of headquarters was unlocked",
        DeskAccess::Dismissed => "a card of headquarters was taken out of use",
    };
    tracing::info!(card, reason, supervisor, "{message}");
    core.metrics.desk_access.increment(event);
}

fn event_of(command: &Command, answer: &DeskReply) -> Option<DeskAccess> {
    let signs_in = matches!(
        command,
        Command::SignIn { .. }
            | Command::ProvenSignIn { .. }
            | Command::SecurityKeySignIn { .. }
            | Command::VouchedSignIn { .. }
    );
    match (answer, command.session_act().map(|(_, act)| act)) {
        (DeskReply::Refused(Refusal::Malformed { .. }), _) => None,
        (DeskReply::Refused(_), _) => signs_in.then_some(DeskAccess::Refused),
        (DeskReply::Done { .. }, Some(DeskAction::Admit { .. })) => Some(DeskAccess::Admitted),
        (DeskReply::Done { .. }, Some(DeskAction::Unlock { .. })) => Some(DeskAccess::Unlocked),
        (DeskReply::Done { .. }, Some(DeskAction::Dismiss { .. })) => Some(DeskAccess::Dismissed),
        (DeskReply::Done { .. }, _) => signs_in.then_some(DeskAccess::SignedIn),
    }
}

fn card_number<T: Tables>(
    hq: &Headquarters<'_, T>,
    command: &Command,
) -> Result<Option<PersonNumber>, Fault> {
    let holder = |key, card| Ok(hq.card_holder(key, card)?.map(|it| it.number));
    if let Command::SignIn { card, .. } = command {
        return holder(None, card);
    }
    if let Command::VouchedSignIn { person, .. } = command {
        return Ok(Some(*person));
    }
    match (NewSession::of(command), command.session_act()) {
        (Some(session), _) => match &session.with {
            SignInWith::Card { key, .. } => holder(Some(key), &SecretHash::of_card("")),
            SignInWith::SecurityKey { person } => Ok(Some(*person)),
        },
        (None, Some((_, DeskAction::Unlock { person } | DeskAction::Dismiss { person }))) => {
            Ok(Some(person))
        }
        // An admitted person gets the next number.
        (None, _) => Ok(hq.people()?.iter().map(|it| it.number).max()),
    }
}

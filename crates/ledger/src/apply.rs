//! Applies one command: returns its outcome and its changes.

use alloc::vec::Vec;

use caucus::Refusal;
use receipt::Leaf;

use crate::apply_error::ApplyError;
use crate::changes::Changes;
use crate::command::{Act, Command, UnixMillis};
use crate::draft::Draft;
use crate::examined::Examined;
use crate::intake::{self, Admission, AuthenticAct};
use crate::outcome::Outcome;
use crate::rows::{self, CountKind, Release};
use crate::tables::{Fault, Tables};
use crate::{
    amend, attest, close, dispute, keys, manifest, publish, recount, review, roster, side_state,
    staleness, submit,
};

/// Applies a command to the state in `tables`.
///
/// The result depends on the two arguments alone. The caller must write all changes before it applies the next
/// command to the same tables, or put them on top with an [`Overlay`](crate::Overlay). A refusal is an outcome. An
/// error means that the state cannot be read; then nothing was decided.
pub fn apply<T: Tables>(tables: &T, command: &Command) -> Result<(Outcome, Changes), Fault> {
    let files = match &command.act {
        Act::Note { .. } => &[][..],
        Act::Manifest { files, .. } => files.as_slice(),
    };
    let examined = Examined::from_cache(tables, command.note_bytes());
    apply_examined(tables, command.at, examined, files)
}

/// Runs the checks that all types of notes share, and changes nothing. `None` means that the note is authentic in
/// this state, and only [`apply()`] can decide about it. Otherwise this is the outcome that `apply` would give.
///
/// It costs less than `apply`, and keeps notes that would be refused out of the log.
pub fn screen<T: Tables>(tables: &T, command: &Command) -> Result<Option<Outcome>, Fault> {
    let examined = Examined::from_cache(tables, command.note_bytes());
    Ok(match intake::admit(tables, examined)? {
        Admission::Authentic(_) => None,
        Admission::Decided(outcome) => Some(outcome),
    })
}

/// As [`apply()`], for bytes that were examined beforehand. `files` are the files sent with a manifest. The result
/// does not depend on which keys were known during the examination.
pub fn apply_examined<T: Tables>(
    tables: &T,
    time: UnixMillis,
    examined: Examined,
    files: &[Vec<u8>],
) -> Result<(Outcome, Changes), Fault> {
    let mut draft = Draft::new(tables);
    let outcome = match intake::admit(tables, examined)? {
        Admission::Decided(outcome) => outcome,
        Admission::Authentic(act) => match dispatch(&mut draft, &act, files) {
            Ok(outcome) => {
                if (act.leaf.manifest()).is_some_and(|it| it.recovered.is_some()) {
                    amend::restore(&mut draft, files)?;
                }
                side_state::record_leaf_time(&mut draft, time, &outcome)?;
                outcome
            }
            Err(ApplyError::Fault(fault)) => return Err(fault),
            Err(ApplyError::Refused(refusal)) => {
                // Drop everything that the refused act has written so far.
                draft = Draft::new(tables);
                side_state::record_refusal(&mut draft, time, &act, &refusal)?;
                Outcome::Refused {
                    refusal,
                    head: rows::head_of(tables, intake::subject_unit(&act.leaf))?,
                }
            }
        },
    };
    side_state::advance_time(&mut draft, time)?;
    draft.seal_side_state()?;
    Ok((outcome, draft.into_changes()))
}

/// Calls the function for each type of note.
pub(crate) fn dispatch<T: Tables>(
    draft: &mut Draft<'_, T>,
    act: &AuthenticAct,
    files: &[Vec<u8>],
) -> Result<Outcome, ApplyError> {
    intake::check_id(draft, act)?;
    staleness::check(draft, &act.leaf)?;
    match &*act.leaf {
        Leaf::Manifest(manifest) => manifest::put_in_force(draft, act, manifest, files),
        Leaf::Activate(activate) => manifest::activate(draft, act, activate),
        Leaf::Submission(submission) => submit::record(draft, act, submission),
        Leaf::Attest(attest) => attest::record(draft, act, attest),
        Leaf::Enrol(enrol) => keys::enrol(draft, act, enrol),
        Leaf::Revoke(revoke) => keys::revoke(draft, act, revoke),
        Leaf::Close(close) => close::close(draft, act, close),
        Leaf::Review(review) => review::review(draft, act, review),
        Leaf::Void(void) => review::void(draft, act, void),
        Leaf::Dispute(dispute) => dispute::dispute(draft, act, dispute),
        Leaf::Answer(answer) => dispute::answer(draft, act, answer),
        Leaf::Recanvass(count) => recount::record(draft, act, count, CountKind::Recanvass),
        Leaf::Recount(count) => recount::record(draft, act, count, CountKind::Recount),
        Leaf::Publish(gate) => publish::set_gate(draft, act, gate, Release::Released),
        Leaf::Hold(gate) => publish::set_gate(draft, act, gate, Release::Withheld),
        Leaf::Vouchers(vouchers) => roster::add_vouchers(draft, act, vouchers),
        Leaf::Roster(change) => roster::amend(draft, act, change),
        Leaf::Amend(amend) => amend::record(draft, act, amend),
        // Intake refuses signed totals.
        Leaf::Totals(_) => Err(Refusal::WrongRole.into()),
    }
}

//! Applies one command: returns its outcome and its changes.

use alloc::vec::Vec;

use caucus::Refusal;
use receipt::Leaf;

use crate::changes::Changes;
use crate::command::{Command, CommandBody, UnixMillis};
use crate::examined::ExaminedNote;
use crate::intake::{self, Admission, AuthenticAct};
use crate::old_rules::compatible_refusal;
use crate::outcome::Outcome;
use crate::rows::{self, RecountKind, Release};
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{
    amend, attest, close, correction, dispute, keys, manifest, publish, recount, review, roster,
    ruling, side_state, staleness, submit, trials,
};

/// Applies a command to the state in `tables`.
///
/// The result depends on the two arguments alone. The caller must write all changes before it applies the next
/// command to the same tables, or put them on top with an [`Overlay`](crate::Overlay). A refusal is an outcome. An
/// error means that the state cannot be read; then nothing was decided.
pub fn apply<T: Tables>(tables: &T, command: &Command) -> Result<(Outcome, Changes), Fault> {
    let files = match &command.body {
        CommandBody::Note { .. } => &[][..],
        CommandBody::Manifest { files, .. } => files.as_slice(),
    };
    let examined_note = ExaminedNote::from_cache(tables, command.note_bytes());
    apply_examined(tables, command.at, examined_note, files)
}

/// Runs the checks that all types of notes share, and changes nothing. `None` means that the note is authentic in
/// this state, and only [`apply()`] can decide about it. Otherwise this is the outcome that `apply` would give.
///
/// It costs less than `apply`, and keeps notes that would be refused out of the log.
pub fn precheck<T: Tables>(tables: &T, command: &Command) -> Result<Option<Outcome>, Fault> {
    let examined_note = ExaminedNote::from_cache(tables, command.note_bytes());
    Ok(match intake::admit(tables, examined_note)? {
        Admission::Authentic(_) => None,
        Admission::Decided(outcome) => Some(trials::outcome_of_resent(tables, outcome)?),
    })
}

/// As [`apply()`], for bytes that were examined beforehand. `files` are the files sent with a manifest. The result
/// does not depend on which keys were known during the examination.
pub fn apply_examined<T: Tables>(
    tables: &T,
    time: UnixMillis,
    examined_note: ExaminedNote,
    files: &[Vec<u8>],
) -> Result<(Outcome, Changes), Fault> {
    let mut txn = Transaction::new(tables);
    let outcome = match intake::admit(tables, examined_note)? {
        Admission::Decided(outcome) => trials::outcome_of_resent(tables, outcome)?,
        Admission::Authentic(act) => match dispatch(&mut txn, &act, files) {
            Ok(outcome) => {
                if (act.leaf.manifest()).is_some_and(|it| it.recovered_prefix.is_some()) {
                    amend::restore(&mut txn, files)?;
                }
                side_state::record_leaf_time(&mut txn, time, &outcome)?;
                outcome
            }
            Err(ApplyError::Fault(fault)) => return Err(fault),
            Err(ApplyError::Refused(refusal)) => {
                // Drop everything that the refused act has written so far.
                txn = Transaction::new(tables);
                let refusal = compatible_refusal(tables, refusal)?;
                side_state::record_refusal(&mut txn, time, &act, &refusal)?;
                Outcome::Refused {
                    refusal,
                    head: rows::head_of(tables, intake::subject_unit(&act.leaf))?,
                }
            }
        },
    };
    side_state::advance_time(&mut txn, time)?;
    txn.update_side_digest()?;
    Ok((outcome, txn.into_changes()))
}

/// Calls the function for each type of note.
pub(crate) fn dispatch<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    files: &[Vec<u8>],
) -> Result<Outcome, ApplyError> {
    intake::check_id_unused(txn, act)?;
    staleness::check(txn, &act.leaf)?;
    match &*act.leaf {
        Leaf::Manifest(manifest) => manifest::put_in_force(txn, act, manifest, files),
        Leaf::Activate(activate) => manifest::activate(txn, act, activate),
        Leaf::Submission(submission) => submit::record(txn, act, submission),
        Leaf::Attest(attest) => attest::record(txn, act, attest),
        Leaf::Enrol(enrol) => keys::enrol(txn, act, enrol),
        Leaf::Revoke(revoke) => keys::revoke(txn, act, revoke),
        Leaf::Close(close) => close::close(txn, act, close),
        Leaf::Review(review) => review::review(txn, act, review),
        Leaf::Void(void) => review::void(txn, act, void),
        Leaf::Dispute(dispute) => dispute::dispute(txn, act, dispute),
        Leaf::Answer(answer) => dispute::answer(txn, act, answer),
        Leaf::Recanvass(count) => recount::record(txn, act, count, RecountKind::Recanvass),
        Leaf::Recount(count) => recount::record(txn, act, count, RecountKind::Recount),
        Leaf::CellCorrection(correction) => correction::record(txn, act, correction),
        Leaf::Publish(gate) => publish::set_gate(txn, act, gate, Release::Released),
        Leaf::Hold(gate) => {
            trials::open_night(txn, gate)?;
            publish::set_gate(txn, act, gate, Release::Withheld)
        }
        Leaf::Vouchers(vouchers) => roster::add_vouchers(txn, act, vouchers),
        Leaf::Roster(change) => roster::apply_change(txn, act, change),
        Leaf::Amend(amend) => amend::record(txn, act, amend),
        Leaf::Ruling(ruling) => ruling::record(txn, act, ruling),
        // Intake refuses signed totals.
        Leaf::Totals(_) => Err(Refusal::WrongRole.into()),
    }
}

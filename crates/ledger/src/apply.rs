//! Applies one command: returns its outcome and its changes.

use alloc::vec::Vec;

use caucus::Refusal;
use receipt::Leaf;

use crate::apply_error::ApplyError;
use crate::changes::Changes;
use crate::command::{Act, Command, UnixMillis};
use crate::draft::Draft;
use crate::examined::Examined;
use crate::intake::{self, Admission, Authentic};
use crate::outcome::Outcome;
use crate::rows::{self, CountKind, Release};
use crate::tables::{Fault, Tables};
use crate::{
    amend, attest, close, dispute, keys, manifest, publish, recount, review, roster, side,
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
        Admission::Settled(outcome) => Some(outcome),
    })
}

/// As [`apply()`], for bytes that were examined beforehand. `files` are the files sent with a manifest. The result
/// does not depend on which keys were known during the examination.
pub fn apply_examined<T: Tables>(
    tables: &T,
    at: UnixMillis,
    examined: Examined,
    files: &[Vec<u8>],
) -> Result<(Outcome, Changes), Fault> {
    let mut draft = Draft::new(tables);
    let outcome = match intake::admit(tables, examined)? {
        Admission::Settled(outcome) => outcome,
        Admission::Authentic(authentic) => match act(&mut draft, &authentic, files) {
            Ok(outcome) => {
                if (authentic.leaf.manifest()).is_some_and(|it| it.recovered.is_some()) {
                    amend::restore(&mut draft, files)?;
                }
                side::record_leaf_time(&mut draft, at, &outcome)?;
                outcome
            }
            Err(ApplyError::Fault(fault)) => return Err(fault),
            Err(ApplyError::Refused(refusal)) => {
                // Drop everything that the refused act has written so far.
                draft = Draft::new(tables);
                side::record_refusal(&mut draft, at, &authentic, &refusal)?;
                Outcome::Refused {
                    refusal,
                    head: rows::head_of(tables, intake::subject(&authentic.leaf))?,
                }
            }
        },
    };
    side::advance_time(&mut draft, at)?;
    draft.seal_side()?;
    Ok((outcome, draft.into_changes()))
}

/// Calls the function for each type of note.
pub(crate) fn act<T: Tables>(
    draft: &mut Draft<'_, T>,
    authentic: &Authentic,
    files: &[Vec<u8>],
) -> Result<Outcome, ApplyError> {
    intake::check_id(draft, authentic)?;
    staleness::check(draft, &authentic.leaf)?;
    match &*authentic.leaf {
        Leaf::Manifest(manifest) => manifest::put_in_force(draft, authentic, manifest, files),
        Leaf::Activate(activate) => manifest::activate(draft, authentic, activate),
        Leaf::Submission(submission) => submit::record(draft, authentic, submission),
        Leaf::Attest(attest) => attest::record(draft, authentic, attest),
        Leaf::Enrol(enrol) => keys::enrol(draft, authentic, enrol),
        Leaf::Revoke(revoke) => keys::revoke(draft, authentic, revoke),
        Leaf::Close(act) => close::close(draft, authentic, act),
        Leaf::Review(review) => review::review(draft, authentic, review),
        Leaf::Void(void) => review::void(draft, authentic, void),
        Leaf::Dispute(dispute) => dispute::dispute(draft, authentic, dispute),
        Leaf::Answer(answer) => dispute::answer(draft, authentic, answer),
        Leaf::Recanvass(count) => recount::record(draft, authentic, count, CountKind::Recanvass),
        Leaf::Recount(count) => recount::record(draft, authentic, count, CountKind::Recount),
        Leaf::Publish(gate) => publish::set(draft, authentic, gate, Release::Released),
        Leaf::Hold(gate) => publish::set(draft, authentic, gate, Release::Withheld),
        Leaf::Vouchers(vouchers) => roster::add_vouchers(draft, authentic, vouchers),
        Leaf::Roster(change) => roster::amend(draft, authentic, change),
        Leaf::Amend(amend) => amend::record(draft, authentic, amend),
        // Intake refuses signed totals.
        Leaf::Totals(_) => Err(Refusal::WrongRole.into()),
    }
}

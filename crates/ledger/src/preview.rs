//! The state as it would be after an act that is not signed yet. Nothing here is recorded.

use caucus::Refusal;
use receipt::Leaf;
use receipt::leaf::Scope;

use crate::overlay::Overlay;
use crate::rows::{self, Release};
use crate::tables::{ApplyError, Fault, Tables};
use crate::transaction::Transaction;
use crate::{apply, intake};

#[derive(Debug)]
pub enum Preview<'a, T> {
    /// It would be recorded. This is the state afterwards.
    Recorded(Overlay<'a, T>),
    /// It would be refused with any signers.
    Refused(Refusal),
    /// Its effect depends on its signers or on a secret, as that of a report does.
    Unknown,
}

/// Applies an act as if the right people had signed it. It runs the same code as [`apply()`](crate::apply()).
pub fn as_if_signed<'a, T: Tables>(tables: &'a T, leaf: &Leaf) -> Result<Preview<'a, T>, Fault> {
    if matches!(leaf, Leaf::Attest(_) | Leaf::Manifest(_) | Leaf::Totals(_))
        || matches!(leaf, Leaf::Submission(report) if !report.is_call_without_code())
    {
        return Ok(Preview::Unknown);
    }
    let mut txn = Transaction::new(tables);
    let result =
        intake::admit_unsigned(tables, leaf).and_then(|act| apply::dispatch(&mut txn, &act, &[]));
    match result {
        Ok(_) => Ok(Preview::Recorded(txn)),
        Err(ApplyError::Refused(refusal)) => Ok(Preview::Refused(refusal)),
        Err(ApplyError::Fault(fault)) => Err(fault),
    }
}

/// The state as if publishers released or withheld these scopes now, so that pages can preview the change.
pub fn as_if_gates_set<'a, 's, T: Tables>(
    tables: &'a T,
    scopes: impl IntoIterator<Item = &'s Scope>,
    release: Release,
) -> Result<Overlay<'a, T>, Fault> {
    let mut txn = Overlay::new(tables);
    let next_index = rows::next_index(&txn)?;
    for scope in scopes {
        let old_row = rows::GATES.get(&txn, scope)?;
        crate::publish_gates::set_release(&mut txn, scope, old_row, (release, next_index))?;
    }
    Ok(txn)
}

//! Finds the newest certification: a close whose reason names a totals leaf. It writes the same rows as every other
//! close, so it is read from the leaves.

use merkle::LeafIndex;
use note::UnixSeconds;
use receipt::Leaf;
use receipt::leaf::{CertifiedTotals, Scope};

use crate::rows;
use crate::tables::{Fault, Tables};

/// The leaf of the newest certification, its signed time, and the leaf of its totals.
pub(crate) fn newest<T: Tables>(
    tables: &T,
) -> Result<Option<(LeafIndex, UnixSeconds, LeafIndex)>, Fault> {
    if rows::CLOSED.get(tables)?.is_none() {
        return Ok(None);
    }
    for (by, ()) in rows::TRAILS
        .with_prefix(tables, &Scope::All)?
        .into_iter()
        .rev()
    {
        if let Some((signed, totals)) = read_at(tables, by)? {
            return Ok(Some((by, signed, totals)));
        }
    }
    Ok(None)
}

/// The signed time and the leaf of the totals, if the leaf `by` is a certification.
pub(crate) fn read_at<T: Tables>(
    tables: &T,
    by: LeafIndex,
) -> Result<Option<(UnixSeconds, LeafIndex)>, Fault> {
    if let Leaf::Close(close) = &*rows::content(tables, by)?
        && let Some(totals_ref) = close.certified()
        && has_totals(tables, &totals_ref, by)?
    {
        return Ok(Some((close.header.time, totals_ref.index)));
    }
    Ok(None)
}

/// Whether the log had these totals before the leaf `by`.
pub(crate) fn has_totals<T: Tables>(
    tables: &T,
    totals_ref: &CertifiedTotals,
    by: LeafIndex,
) -> Result<bool, Fault> {
    Ok(totals_ref.index < by
        && rows::LEAF_HASHES.get(tables, &totals_ref.hash)? == Some(totals_ref.index)
        && matches!(*rows::content(tables, totals_ref.index)?, Leaf::Totals(_)))
}

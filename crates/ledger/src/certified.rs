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
    for (by, ()) in rows::TRAILS.of(tables, &Scope::All)?.into_iter().rev() {
        if let Some((signed, totals)) = at(tables, by)? {
            return Ok(Some((by, signed, totals)));
        }
    }
    Ok(None)
}

/// The signed time and the leaf of the totals, if the leaf `by` is a certification.
pub(crate) fn at<T: Tables>(
    tables: &T,
    by: LeafIndex,
) -> Result<Option<(UnixSeconds, LeafIndex)>, Fault> {
    if let Leaf::Close(close) = &*rows::content(tables, by)?
        && let Some(named) = close.certified()
        && has_totals(tables, &named, by)?
    {
        return Ok(Some((close.header.time, named.index)));
    }
    Ok(None)
}

/// Whether the log had these totals before the leaf `by`.
pub(crate) fn has_totals<T: Tables>(
    tables: &T,
    named: &CertifiedTotals,
    by: LeafIndex,
) -> Result<bool, Fault> {
    Ok(named.index < by
        && rows::LEAF_HASHES.get(tables, &named.hash)? == Some(named.index)
        && matches!(*rows::content(tables, named.index)?, Leaf::Totals(_)))
}

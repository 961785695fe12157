//! Finds the newest certification: a close whose reason names a totals leaf. It writes the same rows as every other
//! close, so it is read from the leaves.

use receipt::Leaf;
use receipt::leaf::{Scope, TotalsRef};
use tlog::{LeafIndex, UnixSeconds};

use crate::rows;
use crate::tables::{Fault, Tables};

/// The leaf of the newest certification, its signed time, and the leaf of its totals.
pub(crate) fn newest<T: Tables>(
    tables: &T,
) -> Result<Option<(LeafIndex, UnixSeconds, LeafIndex)>, Fault> {
    if rows::FIRST_CLOSE.get(tables)?.is_none() {
        return Ok(None);
    }
    for leaf in rows::trail(tables, &Scope::All)?.into_iter().rev() {
        if let Some((signed_at, totals)) = read_certification(tables, leaf)? {
            return Ok(Some((leaf, signed_at, totals)));
        }
    }
    Ok(None)
}

/// The signed time and the leaf of the totals, if the leaf `leaf` is a certification.
pub(crate) fn read_certification<T: Tables>(
    tables: &T,
    leaf: LeafIndex,
) -> Result<Option<(UnixSeconds, LeafIndex)>, Fault> {
    if let Leaf::Close(close) = &*rows::parsed_leaf(tables, leaf)?
        && let Some(totals) = close.certified_totals()
        && has_totals(tables, &totals, leaf)?
    {
        return Ok(Some((close.header.time, totals.index)));
    }
    Ok(None)
}

/// Whether the log had these totals before the leaf `leaf`.
pub(crate) fn has_totals<T: Tables>(
    tables: &T,
    totals: &TotalsRef,
    leaf: LeafIndex,
) -> Result<bool, Fault> {
    Ok(totals.index < leaf
        && rows::LEAF_BY_HASH.get(tables, &totals.hash)? == Some(totals.index)
        && matches!(*rows::parsed_leaf(tables, totals.index)?, Leaf::Totals(_)))
}

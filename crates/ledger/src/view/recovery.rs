//! Whether the log was continued from a copy.

use tlog::{LeafIndex, UnixSeconds};

use super::View;
use crate::staleness;
use crate::tables::{Fault, Tables};

/// The version of the manifest that has continued the log from a copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recovery {
    /// Its leaf. All earlier leaves come from the copy.
    pub leaf: LeafIndex,
    /// The time that its signers state.
    pub signed_at: UnixSeconds,
}

impl<T: Tables> View<'_, T> {
    pub fn recovery(&self) -> Result<Option<Recovery>, Fault> {
        let Some(leaf) = staleness::newest_recovery(self.tables)? else {
            return Ok(None);
        };
        Ok(staleness::signed_at(self.tables, leaf)?.map(|signed_at| Recovery { leaf, signed_at }))
    }
}

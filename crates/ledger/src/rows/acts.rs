//! The rows that acts write apart from heads: gates, disputes, recanvasses and recounts, closed and merged units,
//! refused notes and manifests.

use alloc::string::String;
use alloc::vec::Vec;

use caucus::{Unit, UnitId};
use receipt::leaf::{KeyReference, YesNo};
use tlog::{Hash, LeafHash, LeafIndex};

use crate::codec::{Codec, impl_codec};
use crate::command::UnixMillis;
use crate::tables::{Fault, Table};

/// The latest publish or hold for one scope.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct GateRow {
    pub(crate) release: Release,
    pub(crate) leaf: LeafIndex,
    /// The last act that withheld figures which had been shown. `None` if there was none.
    pub(crate) shown_until: Option<LeafIndex>,
}

/// Whether the result pages and feeds may show figures. Only an embargo closes the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Release {
    Released,
    Withheld,
}

/// A dispute: its leaf, the head that it is about, who raised it, and the answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DisputeRow {
    pub(crate) hash: LeafHash,
    pub(crate) head_hash: LeafHash,
    pub(crate) signer: KeyReference,
    pub(crate) answer: Option<(LeafIndex, YesNo)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RecountRow {
    pub(crate) hash: LeafHash,
    pub(crate) kind: RecountKind,
    pub(crate) adopted: YesNo,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecountKind {
    /// The party checks the sheets again.
    Recanvass,
    /// The cards are counted again because a campaign demands it.
    Recount,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RemovedRow {
    pub(crate) roster_line: String,
    /// The act that closed or merged it.
    pub(crate) leaf: LeafIndex,
    pub(crate) merged_into: Option<UnitId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RefusedRow {
    pub(crate) time: UnixMillis,
    pub(crate) refusal_code: String,
    pub(crate) note: Vec<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ManifestRow {
    pub(crate) index: LeafIndex,
    pub(crate) text_hash: Hash,
}

impl_codec!(enum Release { 0 => Withheld, 1 => Released });
impl_codec!(struct GateRow { release, leaf, shown_until });
impl_codec!(struct DisputeRow { hash, head_hash, signer, answer });
impl_codec!(enum RecountKind { 0 => Recanvass, 1 => Recount });
impl_codec!(struct RecountRow { hash, kind, adopted });
impl_codec!(struct RemovedRow { roster_line, leaf, merged_into });
impl_codec!(struct RefusedRow { time, refusal_code, note });
impl_codec!(struct ManifestRow { index, text_hash });

impl GateRow {
    /// The row of the act `leaf`. Until then `old_row` has decided about its scope.
    pub(crate) fn after_act(old_row: Option<Self>, release: Release, leaf: LeafIndex) -> Self {
        let was_published = old_row.is_some_and(|row| row.release == Release::Released);
        let shown_until = if was_published && release == Release::Withheld {
            Some(leaf)
        } else {
            old_row.and_then(|row| row.shown_until)
        };
        Self {
            release,
            leaf,
            shown_until,
        }
    }

    /// Whether its scope was published at any time.
    pub(crate) fn was_released(self) -> bool {
        self.release == Release::Released || self.shown_until.is_some()
    }
}

impl RemovedRow {
    pub(crate) fn unit(&self) -> Result<Unit, Fault> {
        let table = Table::RemovedUnit;
        Unit::from_row(self.roster_line.as_bytes()).map_err(|what| Fault::Corrupt { table, what })
    }
}

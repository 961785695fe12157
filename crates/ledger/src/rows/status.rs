//! The rows about a unit's status: its head, the submissions beside it, attestations and vouchers.

use alloc::vec::Vec;

use caucus::{FindingCode, Refusal, Slot, Standing, Unit, UnitId, Worksheet};
use receipt::Leaf;
use tlog::{LeafHash, LeafIndex};

use super::key::Signer;
use super::row_key::RowKey;
use super::{ATTESTS, OTHER_RECORDS, STATUSES, UNITS, parsed_leaf, parsed_leaf_by_ref};
use crate::codec::{DecodeError, impl_codec};
use crate::outcome::{Head, LeafRef};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};

/// The head of a unit: its current report.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HeadRow {
    pub(crate) leaf: Head,
    /// The leaf whose figures count. It differs from the head if a review took the figures of another record.
    pub(crate) figures_leaf: LeafIndex,
    pub(crate) origin: HeadOrigin,
    /// All signers of the figures, and of the review that took them.
    pub(crate) signers: Vec<Signer>,
}

/// How a head came about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeadOrigin {
    /// A report: its own leaf is the head.
    Submitted,
    /// A review took the figures of another record: the review's leaf is the head.
    TakenByReview,
    /// A recanvass or recount was adopted: its leaf is the head.
    AdoptedRecount,
    /// A correction changed single cells: its leaf is the head.
    CellsCorrected,
    /// A correction or recanvass changed the figures of a call without a code, and they still count only as such.
    ChangedCodelessCall,
}

/// A voucher of the roll, and the leaf that used it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum VoucherRow {
    Unused,
    Used(LeafIndex),
}

/// A unit's head and everything that determines its standing.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct StatusRow {
    pub(crate) head: Option<HeadRow>,
    /// Why the unit is under review, ascending.
    pub(crate) review_codes: Vec<FindingCode>,
    /// Leaves of other signers that agree with the head, ascending.
    pub(crate) confirmations: Vec<LeafIndex>,
    /// The codes that reviews of this head have settled, each with the last review, ascending.
    pub(crate) settlements: Vec<(FindingCode, LeafIndex)>,
    /// The last review whose settlements count.
    pub(crate) acceptance_leaf: Option<LeafIndex>,
    /// The last question about this head.
    pub(crate) question_leaf: Option<LeafIndex>,
    /// The last review that keeps the unit under review.
    pub(crate) review_hold_leaf: Option<LeafIndex>,
    /// The leaf that last changed figures which the result pages had shown.
    pub(crate) changed_after_shown: Option<LeafIndex>,
}

/// The most rivals of one key for one unit. A chair whose correction does not fit tries a few times. More than this
/// means that the key is shared or stolen, and they would flood the reviewers.
pub const MAX_RIVALS: usize = 16;

/// A record beside the head: a rival, a late predecessor, a voided head or a stray.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OtherRecordRow {
    pub(crate) hash: LeafHash,
    pub(crate) standing: RecordStanding,
    pub(crate) signers: Vec<Signer>,
}

impl OtherRecordRow {
    pub(crate) fn new(hash: LeafHash, standing: RecordStanding, signers: &[Signer]) -> Self {
        Self {
            hash,
            standing,
            signers: signers.to_vec(),
        }
    }
}

/// How a recorded note beside the head relates to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordStanding {
    /// Its compared cells equal the head's, and those of every head since a reviewer last looked at it.
    Agrees,
    /// Its compared cells differed from a head. The unit is under review until a reviewer decides.
    Differs,
    /// The head's own chain names it as a predecessor.
    Superseded,
    /// It was the head and was voided.
    Voided,
    /// It was sent for a closed or merged unit.
    Stray,
    /// It repeats the report that counted when it came.
    Repeat,
}

/// A signer's newest attestation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct AttestRow {
    pub(crate) leaf: LeafIndex,
    pub(crate) slot: Option<Slot>,
}

impl_codec!(struct HeadRow { leaf, figures_leaf, origin, signers });
impl_codec!(enum HeadOrigin { 0 => Submitted, 1 => TakenByReview, 2 => AdoptedRecount, 3 => CellsCorrected, 4 => ChangedCodelessCall });
impl_codec!(enum VoucherRow { 0 => Unused, 1 => Used(leaf) });
impl_codec!(struct OtherRecordRow { hash, standing, signers });
impl_codec!(enum RecordStanding { 0 => Agrees, 1 => Differs, 2 => Superseded, 3 => Voided, 4 => Stray, 5 => Repeat });
impl_codec!(struct AttestRow { leaf, slot });
impl_codec!(struct StatusRow {
    head,
    review_codes,
    confirmations,
    settlements,
    acceptance_leaf,
    question_leaf,
    review_hold_leaf,
    changed_after_shown,
});

/// The records of a unit beside its head. Superseded ones are separate, because their number is unlimited and they are
/// never compared again. Key: the unit's id and 0x00 to 0x03.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RecordSet {
    /// Reports that compete with the head. [`MAX_RIVALS`] limits their number.
    Rivals(UnitId),
    /// Reports that never were the head: predecessors that its chain names, and [repeats](crate::repeat).
    Superseded(UnitId),
    /// Voided heads and strays.
    VoidedOrStray(UnitId),
    /// [Trials](crate::trials) that do not count.
    Trials(UnitId),
}

impl RecordSet {
    pub(crate) fn for_standing(standing: RecordStanding, unit: &UnitId) -> Self {
        match standing {
            RecordStanding::Agrees | RecordStanding::Differs => Self::Rivals(unit.clone()),
            RecordStanding::Superseded | RecordStanding::Repeat => Self::Superseded(unit.clone()),
            RecordStanding::Voided | RecordStanding::Stray => Self::VoidedOrStray(unit.clone()),
        }
    }
}

impl RowKey for RecordSet {
    fn write_key(&self, key: &mut Vec<u8>) {
        let (unit, tag) = match self {
            Self::Rivals(unit) => (unit, 0),
            Self::Superseded(unit) => (unit, 1),
            Self::VoidedOrStray(unit) => (unit, 2),
            Self::Trials(unit) => (unit, 3),
        };
        unit.write_key(key);
        key.push(tag);
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        let unit = UnitId::read_key(key)?;
        match u8::read_key(key)? {
            0 => Ok(Self::Rivals(unit)),
            1 => Ok(Self::Superseded(unit)),
            2 => Ok(Self::VoidedOrStray(unit)),
            3 => Ok(Self::Trials(unit)),
            _ => Err("an unknown group of records beside a head"),
        }
    }
}

impl StatusRow {
    /// The head in the form that outcomes and views return.
    pub(crate) fn head(&self) -> Option<Head> {
        self.head.as_ref().map(|row| row.leaf)
    }

    pub(crate) fn standing(&self) -> Standing {
        if self.head.is_none() {
            Standing::NotReported
        } else if !self.review_codes.is_empty() {
            Standing::UnderReview
        } else if self.confirmations.is_empty() && self.acceptance_leaf.is_none() {
            Standing::ReportedOnce
        } else {
            Standing::Confirmed
        }
    }

    /// The last review of this head that settled a code, if one did.
    pub(crate) fn settlement_leaf(&self, code: FindingCode) -> Option<LeafIndex> {
        let settlement = self.settlements.iter().find(|(it, _)| *it == code);
        settlement.map(|(_, review)| *review)
    }

    pub(crate) fn settle(&mut self, code: FindingCode, review: LeafIndex) {
        self.settlements.retain(|(it, _)| *it != code);
        self.settlements.push((code, review));
        self.settlements.sort_unstable();
    }
}

pub(crate) fn status<T: Tables>(tables: &T, unit: &UnitId) -> Result<StatusRow, Fault> {
    Ok(STATUSES.get(tables, unit)?.unwrap_or_default())
}

/// A unit whose head is the leaf `expected`, with its status and that head. Refuses an act about another leaf as stale.
pub(crate) fn require_head<T: Tables>(
    tables: &T,
    unit: &UnitId,
    expected: LeafHash,
) -> Result<(Unit, StatusRow, HeadRow), ApplyError> {
    let status = status(tables, unit)?;
    let head = status.head.clone().filter(|row| row.leaf.hash == expected);
    let head = head.ok_or(Refusal::Stale)?;
    // A unit with a head is on the roster in force.
    let unit = UNITS.get(tables, unit)?.ok_or(Refusal::Stale)?;
    Ok((unit, status, head))
}

/// The unit's head, which every outcome about a unit includes.
pub(crate) fn head_of<T: Tables>(tables: &T, unit: Option<&UnitId>) -> Result<Option<Head>, Fault> {
    match unit {
        Some(unit) => Ok(status(tables, unit)?.head()),
        None => Ok(None),
    }
}

/// A unit's rival submissions, ascending by leaf.
pub(crate) fn rivals<T: Tables>(
    tables: &T,
    unit: &UnitId,
) -> Result<Vec<(LeafIndex, OtherRecordRow)>, Fault> {
    OTHER_RECORDS.with_prefix(tables, &RecordSet::Rivals(unit.clone()))
}

/// A unit's strays, ascending by leaf.
pub(crate) fn strays<T: Tables>(
    tables: &T,
    unit: &UnitId,
) -> Result<Vec<(LeafIndex, OtherRecordRow)>, Fault> {
    let mut rows = OTHER_RECORDS.with_prefix(tables, &RecordSet::VoidedOrStray(unit.clone()))?;
    rows.retain(|(_, row)| row.standing == RecordStanding::Stray);
    Ok(rows)
}

/// The newest attestation of each signer of a unit.
pub(crate) fn attests<T: Tables>(
    tables: &T,
    unit: &UnitId,
) -> Result<Vec<(Signer, LeafIndex)>, Fault> {
    let rows = ATTESTS.with_prefix(tables, unit)?.into_iter();
    let attests = rows.map(|(key, AttestRow { leaf, slot })| (Signer { key, slot }, leaf));
    Ok(attests.collect())
}

/// The figures that count for a unit. Every cell has a value.
pub(crate) fn head_figures<T: Tables>(tables: &T, head: &HeadRow) -> Result<Worksheet, Fault> {
    let Head { index, hash, .. } = head.leaf;
    if head.figures_leaf == index {
        require_figures(&*parsed_leaf_by_ref(tables, &LeafRef { index, hash })?)
    } else {
        leaf_figures(tables, head.figures_leaf)
    }
}

/// The figures of a leaf that is a head or a rival.
pub(crate) fn leaf_figures<T: Tables>(tables: &T, index: LeafIndex) -> Result<Worksheet, Fault> {
    require_figures(&*parsed_leaf(tables, index)?)
}

fn require_figures(leaf: &Leaf) -> Result<Worksheet, Fault> {
    let what = "a head or rival is a leaf without figures";
    let fault = corrupt(Table::UnitStatus, what);
    leaf.worksheet().ok_or(fault)
}

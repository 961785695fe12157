//! The types of every table's keys and rows, and the reads that several acts share.
//! [`Transaction`](crate::transaction::Transaction) writes rows.
//!
//! `row_key.rs` encodes keys, and `codec.rs` encodes rows. The tables of sums store the `caucus` types of the same
//! names, one row for each basis. They contain only integers, and always equal the sums over all heads. An area without
//! a head has no row of sums, and one without a unit under review has no row in [`HELD_UNIT_COUNTS`].
//!
//! With contests each one has its own rows in these tables. The rows without a contest then count only units.

mod acts;
mod counts;
pub(crate) mod history;
mod key;
mod row_key;
mod status;
mod typed_table;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{
    Basis, ContestId, County, CountyId, CountyTotal, DistrictId, ElectionId, ElectionRules,
    GroupId, PoolId, PoolTotal, PrecinctsTotal, Scale, Standing, SubmissionId, Unit, UnitId,
};
use receipt::leaf::{KeyReference, Scope};
use receipt::{Leaf, Manifest};
use tlog::{Frontier, Hash, LeafHash, LeafIndex, SignedNote, TreeSize};

use crate::changes::EMPTY_DIGEST;
use crate::codec::RawBytes;
use crate::command::UnixMillis;
use crate::outcome::LeafRef;
use crate::tables::{Fault, Table, Tables, corrupt, parse_cached, read_rules};

pub use acts::{RecountKind, Release};
pub use counts::UnitCounts;
pub use history::UnitChange;
pub use key::Signer;
pub use status::{HeadOrigin, MAX_RIVALS, RecordStanding};

pub(crate) use acts::{DisputeRow, GateRow, ManifestRow, RecountRow, RefusedRow, RemovedRow};
pub(crate) use key::{Grant, GrantState, KeyRow, KeyText, Revocation, Usage, keys_named};
pub(crate) use row_key::{Area, RowKey};
pub(crate) use status::{
    AttestRow, HeadRow, OtherRecordRow, RecordSet, StatusRow, VoucherRow, attests, head_figures,
    head_of, leaf_figures, require_head, rivals, status, strays,
};
pub(crate) use typed_table::{NamedRow, TypedTable, scan};

/// Which sums a row belongs to.
pub(crate) type SumsKey = (Option<ContestId>, Basis);

/// Leaf → its exact bytes.
pub(crate) const LEAVES: TypedTable<LeafIndex, RawBytes> = TypedTable::new(Table::Leaf);
/// Level and place of a complete subtree → its hash.
pub(crate) const TREE_NODES: TypedTable<(u8, u64), Hash> = TypedTable::new(Table::TreeNode);
/// A note's text → its leaf.
pub(crate) const LEAF_BY_TEXT: TypedTable<Hash, LeafIndex> = TypedTable::new(Table::Text);
pub(crate) const LEAF_BY_HASH: TypedTable<LeafHash, LeafIndex> = TypedTable::new(Table::LeafHash);
pub(crate) const KEYS: TypedTable<KeyReference, KeyRow> = TypedTable::cached(Table::Key);
pub(crate) const USED_NOTE_IDS: TypedTable<(KeyReference, SubmissionId), LeafIndex> =
    TypedTable::new(Table::SignerId);
/// The roster in force.
pub(crate) const UNITS: TypedTable<UnitId, Unit> = TypedTable::cached(Table::Unit);
pub(crate) const STATUSES: TypedTable<UnitId, StatusRow> = TypedTable::cached(Table::UnitStatus);
/// The records beside a head: rivals, predecessors, voided heads, strays and trials.
pub(crate) const OTHER_RECORDS: TypedTable<(RecordSet, LeafIndex), OtherRecordRow> =
    TypedTable::new(Table::OtherRecord);
/// The predecessors that heads' chains name and that have not arrived.
pub(crate) const AWAITED_LEAVES: TypedTable<(UnitId, LeafHash), ()> =
    TypedTable::new(Table::Awaited);
/// Each signer's newest second entry for a unit.
pub(crate) const ATTESTS: TypedTable<(UnitId, KeyReference), AttestRow> =
    TypedTable::new(Table::Attest);
/// The vouchers of the roll and of added units, by their hashes.
pub(crate) const VOUCHERS: TypedTable<(UnitId, Hash), VoucherRow> = TypedTable::new(Table::Voucher);
/// By version.
pub(crate) const MANIFESTS: TypedTable<u64, ManifestRow> = TypedTable::new(Table::Manifest);
/// A manifest's text → the leaf that activated it.
pub(crate) const ACTIVATIONS: TypedTable<Hash, LeafIndex> = TypedTable::new(Table::Activated);
pub(crate) const FILES: TypedTable<Hash, RawBytes> = TypedTable::new(Table::File);
pub(crate) const COUNTIES: TypedTable<CountyId, County> = TypedTable::cached(Table::County);
pub(crate) const COUNTY_TOTALS: TypedTable<(SumsKey, CountyId), CountyTotal> =
    TypedTable::cached(Table::CountyTotal);
pub(crate) const POOL_TOTALS: TypedTable<(SumsKey, PoolId), PoolTotal> =
    TypedTable::cached(Table::PoolTotal);
/// By district, and without one for the whole contest.
pub(crate) const DISTRICT_TOTALS: TypedTable<(SumsKey, Option<DistrictId>), PrecinctsTotal> =
    TypedTable::cached(Table::PrecinctsTotal);
/// How many units are under review.
pub(crate) const HELD_UNIT_COUNTS: TypedTable<(Option<ContestId>, Area), u64> =
    TypedTable::new(Table::AreaHeld);
/// The running digest of all rows that are derived from leaves, after each leaf.
pub(crate) const LEAF_DIGESTS: TypedTable<LeafIndex, Hash> = TypedTable::new(Table::LeafDigest);
/// Refused notes of a key, by their position in its ring buffer.
pub(crate) const REFUSED_NOTES: TypedTable<(KeyReference, u8), RefusedRow> =
    TypedTable::new(Table::Refused);
/// How many authentic notes of a key were refused.
pub(crate) const REFUSALS_BY_KEY: TypedTable<KeyReference, u64> = TypedTable::new(Table::RefusedBy);
/// How many authentic notes were refused, by refusal code.
pub(crate) const REFUSALS_BY_CODE: TypedTable<String, u64> = TypedTable::new(Table::RefusedCount);
/// The latest publish or hold for exactly this scope.
pub(crate) const GATES: TypedTable<Scope, GateRow> = TypedTable::new(Table::Gate);
pub(crate) const DISPUTES: TypedTable<(UnitId, LeafIndex), DisputeRow> =
    TypedTable::new(Table::Dispute);
pub(crate) const RECOUNTS: TypedTable<(UnitId, LeafIndex), RecountRow> =
    TypedTable::new(Table::Recount);
/// Units that were closed or merged.
pub(crate) const REMOVED_UNITS: TypedTable<UnitId, RemovedRow> =
    TypedTable::new(Table::RemovedUnit);
pub(crate) const WITHDRAWALS: TypedTable<GroupId, LeafIndex> = TypedTable::new(Table::Withdrawn);
/// How many units are on the roster in force.
pub(crate) const AREA_UNIT_COUNTS: TypedTable<Area, u64> = TypedTable::new(Table::AreaUnits);
/// A hash of counts and a unit → the leaf of the unit's head.
pub(crate) const SHEET_HASHES: TypedTable<(Hash, UnitId), LeafIndex> =
    TypedTable::new(Table::SheetHash);
/// The leaves about a unit, a county or everything: one row, however many units an act concerns.
pub(crate) const TRAILS: TypedTable<(Scope, LeafIndex), ()> = TypedTable::new(Table::Trail);
/// The units that a leaf changed, before and after.
pub(crate) const UNIT_CHANGES: TypedTable<LeafIndex, Vec<UnitChange>> =
    TypedTable::new(Table::UnitChange);

pub(crate) const ELECTION: NamedRow<ElectionId> = NamedRow::new(Table::Meta, "election");
/// The text of manifest version 1.
pub(crate) const GENESIS: NamedRow<Hash> = NamedRow::new(Table::Meta, "genesis");
/// The tree's right edge.
pub(crate) const FRONTIER: NamedRow<Frontier> = NamedRow::new(Table::Meta, "frontier");
pub(crate) const RULES_HASH: NamedRow<Hash> = NamedRow::new(Table::Meta, "rules");
/// The authority's amendments: each leaf with the texts that its edits have replaced.
pub(crate) const AMENDMENTS: NamedRow<Vec<(LeafIndex, Vec<Option<String>>)>> =
    NamedRow::new(Table::Meta, "amendments");
/// The common denominator of the worth of all counties' delegates.
pub(crate) const WORTH_SCALE: NamedRow<Scale> = NamedRow::new(Table::Meta, "scale");
pub(crate) const MANIFEST_VERSION: NamedRow<u64> = NamedRow::new(Table::Meta, "version");
pub(crate) const UNIT_COUNTS: NamedRow<UnitCounts> = NamedRow::new(Table::Meta, "counts");
pub(crate) const FIRST_CLOSE: NamedRow<LeafIndex> = NamedRow::new(Table::Meta, "closed");
/// When the night opens, in Unix seconds. Only elections with [trials](crate::trials) have this row.
pub(crate) const OPENING_TIME: NamedRow<u64> = NamedRow::new(Table::Meta, "opening");
/// The latest time that came with a command.
pub(crate) const LATEST_COMMAND_TIME: NamedRow<UnixMillis> = NamedRow::new(Table::Side, "time");
/// The rule level that applies to the next entry.
pub(crate) const RULE_LEVEL: NamedRow<u64> = NamedRow::new(Table::Side, "rule_level");
/// Leaf → the nodes' time when it was recorded. Only for [barriers](crate::barriers); no name begins like these keys.
pub(crate) const RECORDED_AT: TypedTable<LeafIndex, UnixMillis> = TypedTable::new(Table::Side);
pub(crate) const SIDE_DIGEST: NamedRow<Hash> = NamedRow::new(Table::Side, "digest");

/// The rules in force. `None` before the first manifest.
pub(crate) fn rules<T: Tables>(tables: &T) -> Result<Option<Arc<ElectionRules>>, Fault> {
    let Some(hash) = RULES_HASH.get(tables)? else {
        return Ok(None);
    };
    let read = || {
        let file = file(tables, &hash)?;
        read_rules(&file.ok_or(corrupt(Table::File, "the rule file is missing"))?)
    };
    parse_cached(tables, &hash, read).map(Some)
}

pub(crate) fn has_safeguards<T: Tables>(tables: &T) -> Result<bool, Fault> {
    Ok(rules(tables)?.is_some_and(|rules| rules.has_safeguards()))
}

pub(crate) fn is_test_line<T: Tables>(tables: &T, unit: &Unit) -> Result<bool, Fault> {
    let county = unit.section().map(|id| COUNTIES.get_shared(tables, id));
    let Some(county) = county.transpose()?.flatten() else {
        return Ok(false);
    };
    let canary = match UnitId::parse("canary") {
        Ok(id) if county.is_worth_nothing() => UNITS.get_shared(tables, &id)?,
        Ok(_) | Err(_) => None,
    };
    Ok(county.is_for_tests(canary.as_deref()))
}

/// The rules with the contests of a unit, also of one that was closed or merged.
pub(crate) fn unit_rules<'r, T: Tables>(
    tables: &T,
    rules: &'r ElectionRules,
    unit: &UnitId,
) -> Result<&'r ElectionRules, Fault> {
    if !rules.has_contests() {
        return Ok(rules);
    }
    Ok(known_unit(tables, unit)?.map_or(rules, |unit| rules.of_unit(&unit)))
}

/// The counties of the roster, ascending.
pub(crate) fn counties<T: Tables>(tables: &T) -> Result<Vec<County>, Fault> {
    let counties = COUNTIES.all(tables)?.into_iter();
    Ok(counties.map(|(_, county)| county).collect())
}

pub(crate) fn rule_level<T: Tables>(tables: &T) -> Result<u32, Fault> {
    let level = RULE_LEVEL.get(tables)?.unwrap_or(0);
    u32::try_from(level).map_err(|_| corrupt(Table::Side, "the rule level is beyond 32 bits"))
}

pub(crate) fn file<T: Tables>(tables: &T, hash: &Hash) -> Result<Option<Vec<u8>>, Fault> {
    Ok(FILES.get(tables, hash)?.map(|file| file.0))
}

pub(crate) fn leaf<T: Tables>(tables: &T, index: LeafIndex) -> Result<Option<Vec<u8>>, Fault> {
    Ok(LEAVES.get(tables, &index)?.map(|leaf| leaf.0))
}

pub(crate) fn next_index<T: Tables>(tables: &T) -> Result<LeafIndex, Fault> {
    let frontier = FRONTIER.get(tables)?.unwrap_or_default();
    Ok(LeafIndex::new(frontier.size().get()))
}

/// The leaves about exactly this scope, ascending.
pub(crate) fn trail<T: Tables>(tables: &T, scope: &Scope) -> Result<Vec<LeafIndex>, Fault> {
    let rows = TRAILS.with_prefix(tables, scope)?.into_iter();
    Ok(rows.map(|(index, ())| index).collect())
}

/// The leaves about a unit before `end`, the newest first. Tables are scanned only upwards, so a long trail is read in
/// blocks of keys that differ in their last byte.
pub(crate) fn unit_trail_backwards<'a, T: Tables>(
    tables: &'a T,
    unit: &UnitId,
    end: LeafIndex,
) -> Result<impl Iterator<Item = Result<LeafIndex, Fault>> + use<'a, T>, Fault> {
    const BLOCK: usize = 256;
    let prefix = Scope::Unit(unit.clone()).to_prefix();
    let is_short = TRAILS.scan(tables, &prefix, BLOCK)?.len() < BLOCK;
    let last_block = if is_short { 0 } else { end.get() >> 8 };
    let rows = (0..=last_block).rev().flat_map(move |block| {
        let [_, block @ ..] = block.to_be_bytes();
        let key = [prefix.as_slice(), if is_short { &[][..] } else { &block }].concat();
        match TRAILS.scan(tables, &key, BLOCK) {
            Ok(rows) => rows
                .into_iter()
                .rev()
                .map(|((_, leaf), ())| Ok(leaf))
                .collect(),
            Err(fault) => alloc::vec![Err(fault)],
        }
    });
    Ok(rows.filter(move |it| !it.as_ref().is_ok_and(|index| *index >= end)))
}

pub(crate) fn unit_trail<T: Tables>(tables: &T, unit: &UnitId) -> Result<Vec<LeafIndex>, Fault> {
    trail(tables, &Scope::Unit(unit.clone()))
}

/// Whether this leaf changed the unit and left it confirmed.
pub(crate) fn is_confirmed_after<T: Tables>(
    tables: &T,
    unit: &UnitId,
    leaf: LeafIndex,
) -> Result<bool, Fault> {
    let changes = UNIT_CHANGES.get(tables, &leaf)?.unwrap_or_default();
    let mut unit_changes = changes.iter().filter(|it| it.unit == *unit);
    Ok(unit_changes.any(|it| it.after.standing == Standing::Confirmed))
}

pub(crate) fn leaf_by_text<T: Tables>(
    tables: &T,
    text_hash: &Hash,
) -> Result<Option<LeafRef>, Fault> {
    let index = LEAF_BY_TEXT.get(tables, text_hash)?;
    index.map(|index| leaf_ref(tables, index)).transpose()
}

/// Whether a unit is on the roster in force or was on it before.
pub(crate) fn is_known_unit<T: Tables>(tables: &T, id: &UnitId) -> Result<bool, Fault> {
    Ok(UNITS.has(tables, id)? || REMOVED_UNITS.has(tables, id)?)
}

/// A unit as it is on the roster in force, or was on it last.
pub(crate) fn known_unit<T: Tables>(tables: &T, id: &UnitId) -> Result<Option<Unit>, Fault> {
    if let Some(unit) = UNITS.get(tables, id)? {
        return Ok(Some(unit));
    }
    let removal = REMOVED_UNITS.get(tables, id)?;
    removal.map(|removal| removal.unit()).transpose()
}

/// The manifest version in force. `None` before the first.
pub(crate) fn manifest_in_force<T: Tables>(tables: &T) -> Result<Option<Manifest>, Fault> {
    let Some(version) = MANIFEST_VERSION.get(tables)? else {
        return Ok(None);
    };
    let row = MANIFESTS.get(tables, &version)?;
    let row = row.ok_or(corrupt(Table::Manifest, "the version in force is missing"))?;
    manifest_at_leaf(tables, row.index).map(Some)
}

pub(crate) fn manifest_at_leaf<T: Tables>(tables: &T, index: LeafIndex) -> Result<Manifest, Fault> {
    let Leaf::Manifest(manifest) = &*parsed_leaf(tables, index)? else {
        return Err(corrupt(Table::Manifest, "its leaf is not a manifest"));
    };
    Ok(Manifest::clone(manifest))
}

/// The parsed content of a leaf that a row points at.
pub(crate) fn parsed_leaf<T: Tables>(tables: &T, index: LeafIndex) -> Result<Arc<Leaf>, Fault> {
    parsed_leaf_by_ref(tables, &leaf_ref(tables, index)?)
}

/// As [`parsed_leaf`], for callers that have the leaf's hash already.
pub(crate) fn parsed_leaf_by_ref<T: Tables>(
    tables: &T,
    leaf: &LeafRef,
) -> Result<Arc<Leaf>, Fault> {
    parse_cached(tables, leaf.hash.as_hash(), || {
        Ok(parsed_leaf_and_note(tables, leaf.index)?.0)
    })
}

pub(crate) fn leaf_ref<T: Tables>(tables: &T, index: LeafIndex) -> Result<LeafRef, Fault> {
    let hash = TREE_NODES.get(tables, &(0, index.get()))?;
    let hash = hash.ok_or(corrupt(Table::TreeNode, "a leaf's own node is missing"))?;
    Ok(LeafRef::new(index, LeafHash::from_hash(hash)))
}

/// The content of a leaf that a row points at, and its note. Derived totals have no note.
pub(crate) fn parsed_leaf_and_note<T: Tables>(
    tables: &T,
    index: LeafIndex,
) -> Result<(Leaf, Option<SignedNote>), Fault> {
    let missing = corrupt(Table::Leaf, "a leaf that a row names is missing");
    let bytes = leaf(tables, index)?.ok_or(missing)?;
    Leaf::parse_entry(&bytes).map_err(|_| corrupt(Table::Leaf, "a leaf does not parse"))
}

/// The leaf digest after the first `size` leaves. `None` if the tree is smaller.
pub(crate) fn leaf_digest<T: Tables>(tables: &T, size: TreeSize) -> Result<Option<Hash>, Fault> {
    match size.last_leaf() {
        None => Ok(Some(EMPTY_DIGEST)),
        Some(last) => LEAF_DIGESTS.get(tables, &last),
    }
}

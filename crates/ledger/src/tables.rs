//! The state as plain keys and values, and the trait that reads it.
//!
//! An adapter (a database, a map, a snapshot) does not interpret the rows. It implements [`Tables::read`] and
//! [`Tables::scan`], and writes the rows of a [`Changes`](crate::Changes) in one step. `rows/` defines their meaning.
//!
//! Rows are bytes, and this crate has their codec. So adapters stay simple, and all compute the same digests.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use caucus::{ElectionRules, Refusal, Roster};
use tlog::{Hash, SignatureLine, VerifierKey};

use crate::key_index::KeyGroup;
use crate::value::{CachedValue, Value};

/// Declares the tables with their stable number, their stable name, and the origin of their rows.
macro_rules! tables {
    ($($(#[$doc:meta])* $table:ident = $id:literal, $name:literal, $origin:ident;)*) => {
        /// Every table of the state. The number and the name of a table never change: the number
        /// is part of the digests, the name is what a database calls its column family.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(derive_more::Display)]
#[display("{}", self.name())]
pub enum Table {
            $($(#[$doc])* $table,)*
        }

        impl Table {
            /// All tables, in ascending order of their numbers.
            pub const ALL: &'static [Table] = &[$(Table::$table,)*];

            /// The tables from which the roster is read.
            pub const OF_ROSTER: [Table; 2] = [Table::County, Table::Unit];

            /// The table's number. It is part of every digest.
            pub const fn id(self) -> u8 {
                match self { $(Table::$table => $id,)* }
            }

            #[expect(clippy::as_conversions, reason = "the variants are numbered in the order of `ALL`")]
            pub(crate) const fn position(self) -> usize {
                self as usize
            }

            pub const fn name(self) -> &'static str {
                match self { $(Table::$table => $name,)* }
            }

            /// Which digest covers the table.
            pub const fn row_source(self) -> RowSource {
                match self { $(Table::$table => RowSource::$origin,)* }
            }
        }
    };
}

tables! {
    /// Single facts by name: genesis, election, tree frontier, counts, the closing leaf.
    Meta = 1, "meta", Leaves;
    /// Leaf index → the leaf's exact bytes.
    Leaf = 2, "leaf", Leaves;
    /// Tree level and index → the hash of that complete subtree.
    TreeNode = 3, "node", Leaves;
    /// Hash of a note's text → leaf index.
    Text = 4, "text", Leaves;
    /// Leaf hash → leaf index.
    LeafHash = 5, "leaf_hash", Leaves;
    /// Key id and key name → what the key may sign, and whether it still may.
    Key = 6, "key", Leaves;
    /// Key id, key name and note id → leaf index. A signer uses each id once.
    SignerId = 7, "signer_id", Leaves;
    /// Unit id → the unit's line of the roster in force.
    Unit = 8, "unit", Leaves;
    /// Unit id → the unit's head, the reasons why it is under review, and the second entries that agree with the
    /// head.
    UnitStatus = 9, "unit_sheet", Leaves;
    /// Unit id and leaf index → a recorded note beside the head: a rival, a predecessor that arrived late, a voided
    /// head, or a note for a closed or merged unit.
    OtherRecord = 10, "rival", Leaves;
    /// Unit id and leaf hash → a predecessor that the head's chain names and that has not arrived.
    Awaited = 11, "awaited", Leaves;
    /// Unit id and key → leaf index of that signer's newest attestation.
    Attest = 12, "attest", Leaves;
    /// Unit id and voucher hash → unused, or the leaf that used it.
    Voucher = 13, "voucher", Leaves;
    /// Manifest version → its leaf index and the hash of its text.
    Manifest = 14, "manifest", Leaves;
    /// Hash of a manifest's text → the leaf that activated it.
    Activated = 15, "activated", Leaves;
    /// File hash → the file's bytes (roster, roll, rules, policies).
    File = 16, "file", Leaves;
    /// County id → the county's line of the roster in force.
    County = 17, "county", Leaves;
    /// Basis and county id → the sums of the county's heads.
    CountyTotal = 18, "county_total", Leaves;
    /// Basis and pool id → the sums of the pool's heads.
    PoolTotal = 19, "pool_total", Leaves;
    /// Leaf index → the leaf digest after the leaf.
    LeafDigest = 20, "leaf_digest", Leaves;
    /// Facts that have no leaves: the last time, the rule level, the side digest, and when leaves were recorded.
    Side = 21, "side", Side;
    /// Key and position in its ring buffer → an authentic note that was refused.
    Refused = 22, "refused", Side;
    /// Key → how many of its refused notes were kept so far.
    RefusedBy = 23, "refused_by", Side;
    /// Refusal code → how many authentic notes were refused with it.
    RefusedCount = 24, "refused_count", Side;
    /// Basis and district id, or basis alone for the contest → the sums of the precincts' heads.
    PrecinctsTotal = 25, "precincts_total", Leaves;
    /// County or pool → how many of its units are under review.
    AreaHeld = 26, "area_held", Leaves;
    /// Everything, a county or a unit → the latest publish or hold for exactly that scope.
    Gate = 40, "gate", Leaves;
    /// Unit id and leaf index → a campaign's dispute and the answer to it.
    Dispute = 41, "dispute", Leaves;
    /// Unit id and leaf index → a recanvass or recount.
    Recount = 42, "count_again", Leaves;
    /// Unit id → a unit that was on the roster and was closed or merged.
    RemovedUnit = 43, "gone", Leaves;
    /// Group id → the leaf that withdrew it.
    Withdrawn = 44, "withdrawn", Leaves;
    /// County or pool → how many units it has on the roster in force.
    AreaUnits = 45, "area_units", Leaves;
    /// Hash of the counts that two heads may share, and unit id → the leaf of the unit's head.
    SheetHash = 46, "print", Leaves;
    /// Unit, county or everything, and leaf index → nothing: the leaves about that scope.
    Trail = 47, "trail", Leaves;
    /// Leaf index → what the leaf did to which units.
    UnitChange = 48, "moved", Leaves;
}

/// Which of the two digests covers a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowSource {
    /// Derived from leaves alone: replaying the leaves gives the same rows.
    Leaves,
    /// Replicated, but without leaves: time and refused notes.
    Side,
}

/// The state cannot be read. This cannot be fixed while the node runs: the node stops, and the next start decides
/// what to do with its disk.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    #[error("read table `{table}`: {what}")]
    Storage { table: Table, what: String },
    /// A row is not in the form that this crate writes.
    #[error("row of table `{table}` is corrupt: {what}")]
    Corrupt { table: Table, what: &'static str },
}

/// Why an act stopped: it was refused, or the state cannot be read.
#[derive(Debug, derive_more::From)]
pub(crate) enum ApplyError {
    Refused(Refusal),
    Fault(Fault),
}

pub(crate) const fn corrupt(table: Table, what: &'static str) -> Fault {
    Fault::Corrupt { table, what }
}

/// Called with the key and value of each row of a scan, until it breaks.
pub type Visit<'v> = &'v mut (dyn FnMut(&[u8], &[u8]) -> ControlFlow<()> + 'v);

/// Read access to the state.
///
/// An adapter must show one consistent state for as long as a call of
/// [`apply`](crate::apply()) or a [`View`](crate::View) borrows it.
pub trait Tables {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault>;

    /// Visits every row whose key begins with `prefix`, in ascending order of keys, until the
    /// visitor breaks.
    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault>;

    /// Whether `line` is `key`'s signature of `text`, by the strict rule of [`VerifierKey::verifies`].
    ///
    /// An adapter may cache accepted signatures. It must never accept one that the strict rule refuses.
    fn accepts(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        key.verifies(text, line)
    }

    /// The cached parsed form of the bytes with this hash, if the adapter has it.
    fn recall(&self, _hash: &Hash) -> Option<CachedValue> {
        None
    }

    /// Offers the adapter the parsed form of the bytes with this hash. Caching it saves parsing: a report is read
    /// when it arrives, when it is applied, and when another replaces it.
    fn remember(&self, _hash: &Hash, _parsed: &CachedValue) {}

    /// What the adapter's [`KeyIndex`](crate::KeyIndex) finds. Without one, every search reads all keys.
    fn indexed_keys(&self, _group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        None
    }

    /// The cached roster in force, if the adapter has it and no county or unit has changed since.
    fn kept_roster(&self) -> Option<Arc<Roster>> {
        None
    }

    /// Offers the adapter the roster in force. It may cache it until a county or a unit changes.
    fn keep_roster(&self, _roster: &Arc<Roster>) {}
}

/// The parsed form of the bytes with this hash: from the adapter's cache, or else from `read`.
pub(crate) fn parse_cached<T: Tables, V: Send + Sync + 'static, E>(
    tables: &T,
    hash: &Hash,
    read: impl FnOnce() -> Result<V, E>,
) -> Result<Arc<V>, E> {
    let cached = tables.recall(hash).map(Arc::downcast);
    if let Some(Ok(cached)) = cached {
        return Ok(cached);
    }
    let parsed = Arc::new(read()?);
    let shared: CachedValue = Arc::<V>::clone(&parsed);
    tables.remember(hash, &shared);
    Ok(parsed)
}

/// Reads the bytes of a rule file that is in the state.
pub fn read_rules(bytes: &[u8]) -> Result<ElectionRules, Fault> {
    let text = core::str::from_utf8(bytes).ok();
    let rules = text.and_then(|text| ElectionRules::parse(text).ok());
    rules.ok_or(corrupt(Table::File, "the rule file does not parse"))
}

impl<T: Tables + ?Sized> Tables for &T {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        (**self).read(table, key)
    }

    fn scan(&self, table: Table, prefix: &[u8], visit: Visit<'_>) -> Result<(), Fault> {
        (**self).scan(table, prefix, visit)
    }

    fn accepts(&self, key: &VerifierKey, text: &str, line: &SignatureLine) -> bool {
        (**self).accepts(key, text, line)
    }

    fn recall(&self, hash: &Hash) -> Option<CachedValue> {
        (**self).recall(hash)
    }

    fn remember(&self, hash: &Hash, parsed: &CachedValue) {
        (**self).remember(hash, parsed);
    }

    fn indexed_keys(&self, group: &KeyGroup) -> Option<BTreeSet<Vec<u8>>> {
        (**self).indexed_keys(group)
    }

    fn kept_roster(&self) -> Option<Arc<Roster>> {
        (**self).kept_roster()
    }

    fn keep_roster(&self, roster: &Arc<Roster>) {
        (**self).keep_roster(roster);
    }
}

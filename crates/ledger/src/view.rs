//! Typed reads of the state. A view borrows the tables; it changes and caches nothing.

mod act_checks;
mod amendments;
mod certification;
mod contest;
mod contrary_records;
mod delegate_worth;
mod doubtful_sheets;
mod embargo;
mod findings;
mod history;
mod paper;
mod released_results;
mod roster_status;
mod rulings;
mod scenario;
mod scope_exceptions;
mod summary;
mod trials;
mod unit;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Ordering;

use caucus::{
    Basis, ContestId, ContestRules, ElectionRules, Results, Roster, Scale, Slot, Standing, Totals,
    Unit, UnitId,
};
use receipt::leaf::{KeyPurpose, KeyReference, Role};
use receipt::{Manifest, ShortCode, VoucherCode};
use tlog::{
    ConsistencyProof, Frontier, Hash, InclusionProof, LeafHash, LeafIndex, Nodes, ProveError,
    SignatureLine, TreeSize, VerifierKey, b64,
};

pub use amendments::AmendView;
pub use certification::Certification;
pub use contrary_records::{ContraryRecord, RecordKind};
pub use delegate_worth::WorthInputs;
pub use embargo::ReadAccess;
pub use findings::{ComparedFinding, FindingState, UnitFinding};
pub use history::{LeafChange, Recovery};
pub use paper::{PaperCheck, PaperState};
pub use released_results::GateView;
pub use roster_status::{RemovedUnit, RosterStatus};
pub use scenario::Scenario;
pub use scope_exceptions::ScopeException;
pub use summary::UnitSummary;
pub use unit::{
    AttestStanding, AttestView, DisputeView, HeadSource, Mark, OpenUnit, OtherRecordView,
    RecountView, UnitView,
};

use crate::changes::EMPTY_DIGEST;
use crate::command::UnixMillis;
use crate::key_index::{KeyGroup, keys_in};
use crate::keys;
use crate::outcome::{Head, LeafRef};
use crate::rows::{self, RowKey, UnitCounts, VoucherRow};
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::totals;

/// Typed reads over tables, of the whole election or of one contest ([`View::of_contest`]).
#[derive(Debug, Clone, Copy)]
pub struct View<'a, T> {
    tables: &'a T,
    contest: Option<ContestId>,
}

/// A manifest version and the leaf that put it in force.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ManifestVersion {
    /// Its version, from 1.
    pub version: u64,
    pub index: LeafIndex,
    pub text_hash: Hash,
}

/// A voucher of the roll, by its hash.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoucherView {
    pub unit: UnitId,
    /// [`VoucherCode::hash`].
    pub hash: Hash,
    pub used_by: Option<LeafIndex>,
}

impl VoucherView {
    const fn new((unit, hash): (UnitId, Hash), row: VoucherRow) -> Self {
        let used_by = match row {
            VoucherRow::Unused => None,
            VoucherRow::Used(leaf) => Some(leaf),
        };
        Self {
            unit,
            hash,
            used_by,
        }
    }
}

impl<'a, T: Tables> View<'a, T> {
    pub const fn new(tables: &'a T) -> Self {
        Self {
            tables,
            contest: None,
        }
    }

    /// Whether the key that a signature line names may sign something now. The signature itself is not verified.
    pub fn is_key_in_force(&self, line: &SignatureLine) -> Result<bool, Fault> {
        let key = KeyReference::of_line(line);
        let row = rows::KEYS.get(self.tables, &key)?;
        Ok(row.is_some_and(|row| row.is_in_force()))
    }

    pub fn tree_size(&self) -> Result<TreeSize, Fault> {
        Ok(self.frontier()?.size())
    }

    pub fn root(&self) -> Result<Hash, Fault> {
        Ok(self.frontier()?.root())
    }

    fn frontier(&self) -> Result<Frontier, Fault> {
        Ok(rows::FRONTIER.get(self.tables)?.unwrap_or_default())
    }

    /// The root of the first `size` leaves. `None` if the tree is smaller.
    pub fn root_at(&self, size: TreeSize) -> Result<Option<Hash>, Fault> {
        let frontier = self.frontier()?;
        match size.cmp(&frontier.size()) {
            Ordering::Greater => Ok(None),
            // The frontier gives the root of the whole tree. For a smaller tree the nodes must be read.
            Ordering::Equal => Ok(Some(frontier.root())),
            Ordering::Less => self.root_of_tree_nodes(size).map(Some),
        }
    }

    /// The root of the first `size` leaves, from the tree's nodes alone.
    pub(crate) fn root_of_tree_nodes(&self, size: TreeSize) -> Result<Hash, Fault> {
        tlog::root_at(&StoredNodes(self.tables), size)
    }

    pub fn leaf(&self, index: LeafIndex) -> Result<Option<Vec<u8>>, Fault> {
        rows::leaf(self.tables, index)
    }

    pub fn leaf_by_hash(&self, hash: &LeafHash) -> Result<Option<LeafIndex>, Fault> {
        rows::LEAF_BY_HASH.get(self.tables, hash)
    }

    /// The leaves with this short code: none or one. There are more only if a signer deliberately made two notes with
    /// the same code.
    pub fn leaves_by_code(&self, code: &ShortCode) -> Result<Vec<LeafRef>, Fault> {
        let matches = rows::LEAF_BY_HASH.scan(self.tables, code.prefix(), usize::MAX)?;
        let to_leaf = |(hash, index)| LeafRef { index, hash };
        Ok(matches.into_iter().map(to_leaf).collect())
    }

    /// The hash of a complete subtree, by its level and its index on that level. `None` if leaves of it are missing.
    pub fn subtree_hash(&self, level: u8, index: u64) -> Result<Option<Hash>, Fault> {
        rows::TREE_NODES.get(self.tables, &(level, index))
    }

    /// The leaf whose note has this text, by the text's SHA-256.
    pub fn leaf_by_text(&self, text_hash: &Hash) -> Result<Option<LeafRef>, Fault> {
        rows::leaf_by_text(self.tables, text_hash)
    }

    /// The proof that a leaf is among the first `size`.
    pub fn inclusion_proof(
        &self,
        index: LeafIndex,
        size: TreeSize,
    ) -> Result<InclusionProof, ProveError<Fault>> {
        let tree_size = self.tree_size().map_err(ProveError::Nodes)?;
        if size > tree_size {
            let size = tree_size;
            return Err(ProveError::NotInTree { index, size });
        }
        tlog::prove_inclusion(&StoredNodes(self.tables), index, size)
    }

    /// The proof that the first `to` leaves begin with the first `from`.
    pub fn consistency_proof(
        &self,
        from: TreeSize,
        to: TreeSize,
    ) -> Result<ConsistencyProof, ProveError<Fault>> {
        let tree_size = self.tree_size().map_err(ProveError::Nodes)?;
        if to > tree_size {
            let to = tree_size;
            return Err(ProveError::NotAnExtension { from, to });
        }
        tlog::prove_consistency(&StoredNodes(self.tables), from, to)
    }

    /// A unit's head: its current report.
    pub fn head(&self, unit: &UnitId) -> Result<Option<Head>, Fault> {
        Ok(self.shared_status(unit)?.head())
    }

    /// Whether a chair's next report would wait for reviewers instead of counting at once.
    pub fn next_report_needs_review(&self, unit: &Unit) -> Result<bool, Fault> {
        let status = rows::status(self.tables, &unit.id)?;
        crate::submit::next_report_needs_review(self.tables, unit, &status)
    }

    pub fn standing(&self, unit: &UnitId) -> Result<Standing, Fault> {
        Ok(rows::status(self.tables, unit)?.standing())
    }

    /// Every unit of the roster in force, ascending by id.
    pub fn units(&self) -> Result<Vec<Unit>, Fault> {
        if self.contest.is_some() {
            let roster = self.shared_roster()?;
            return Ok(roster.iter().flat_map(|it| it.units()).cloned().collect());
        }
        let units = rows::UNITS.all(self.tables)?.into_iter();
        Ok(units.map(|(_, unit)| unit).collect())
    }

    /// A unit's line of the whole election's roster in force.
    pub fn unit_on_roster(&self, id: &UnitId) -> Result<Option<Unit>, Fault> {
        rows::UNITS.get(self.tables, id)
    }

    pub fn unit_counts(&self) -> Result<UnitCounts, Fault> {
        if self.contest.is_some() {
            return self.counts_of_contest();
        }
        Ok(rows::UNIT_COUNTS.get(self.tables)?.unwrap_or_default())
    }

    /// [`Self::unit_counts`] without the test line.
    pub fn precinct_counts(&self) -> Result<UnitCounts, Fault> {
        let mut counts = self.unit_counts()?;
        // The roster of one contest is a copy, which takes time for every precinct.
        let roster = self.of_contest(None).shared_roster()?;
        for unit in roster.iter().flat_map(|it| it.test_units()) {
            if !self.includes_unit(unit)? {
                continue;
            }
            let standing = self.standing(&unit.id)?;
            let is_disputed =
                counts.disputed > 0 && self.open_dispute_counts()?.contains_key(&unit.id);
            for (count, is_counted) in [
                (&mut counts.reported, standing != Standing::NotReported),
                (&mut counts.verified, standing == Standing::Confirmed),
                (&mut counts.held, standing == Standing::UnderReview),
                (&mut counts.disputed, is_disputed),
            ] {
                *count = count.saturating_sub(is_counted.into());
            }
        }
        Ok(counts)
    }

    /// The sums of all heads that count on this basis. Those of a whole election with contests count only units.
    pub fn totals(&self, basis: Basis) -> Result<Totals, Fault> {
        totals::read_sums(self.tables, (self.contest, basis))
    }

    /// The raw results on this basis. `None` before the first manifest. This reads the sums of counties and pools, never
    /// the units. For a whole election with contests see [`Results::of_parts`].
    pub fn results(&self, basis: Basis) -> Result<Option<Results>, Fault> {
        let Some(rules) = self.shared_rules()? else {
            return Ok(None);
        };
        match totals::results(self.tables, &rules, basis) {
            Ok(contests) => Ok(Some(totals::join_contests(&rules, basis, contests))),
            Err(ApplyError::Fault(fault)) => Err(fault),
            Err(ApplyError::Refused(_)) => Err(corrupt(
                Table::CountyTotal,
                "the statewide sums are beyond 64 bits",
            )),
        }
    }

    /// As [`View::results`], [without the test line](Results::for_readers). People read these.
    pub fn results_for_readers(&self, basis: Basis) -> Result<Option<Results>, Fault> {
        let results = self.results(basis)?.zip(self.shared_roster()?);
        Ok(results.map(|(results, roster)| results.for_readers(&roster)))
    }

    /// The common denominator of the worth of all counties' delegates. `None` before the first manifest.
    pub fn worth_scale(&self) -> Result<Option<Scale>, Fault> {
        rows::WORTH_SCALE.get(self.tables)
    }

    /// The roster in force. `None` before the first manifest.
    pub fn roster(&self) -> Result<Option<Roster>, Fault> {
        Ok(self.shared_roster()?.map(Arc::unwrap_or_clone))
    }

    /// As [`View::roster`], without a copy. Tables that cache the roster read it again only after a county or a unit
    /// has changed.
    pub fn shared_roster(&self) -> Result<Option<Arc<Roster>>, Fault> {
        if self.contest.is_some() {
            let whole_roster = self.of_contest(None).shared_roster()?;
            let contest_roster = whole_roster.map(|it| self.contest_roster(&it));
            return Ok(contest_roster.transpose()?.flatten().map(Arc::new));
        }
        if let Some(roster) = self.tables.kept_roster() {
            return Ok(Some(roster));
        }
        let roster = self.read_roster()?.map(Arc::new);
        if let Some(roster) = &roster {
            self.tables.keep_roster(roster);
        }
        Ok(roster)
    }

    fn read_roster(&self) -> Result<Option<Roster>, Fault> {
        let units = self.units()?;
        if units.is_empty() {
            return Ok(None);
        }
        let counties = rows::counties(self.tables)?;
        let roster = Roster::new(counties, units).map(Some);
        roster.map_err(|_| corrupt(Table::County, "a unit's county is missing"))
    }

    /// The rules in force. `None` before the first manifest.
    pub fn rules(&self) -> Result<Option<ElectionRules>, Fault> {
        Ok(self.shared_rules()?.map(Arc::unwrap_or_clone))
    }

    /// As [`View::rules`], without a copy.
    pub fn shared_rules(&self) -> Result<Option<Arc<ElectionRules>>, Fault> {
        let all_rules = rows::rules(self.tables)?;
        Ok(match self.contest {
            None => all_rules,
            Some(contest) => {
                all_rules.and_then(|rules| rules.with_only_contest(contest).map(Arc::new))
            }
        })
    }

    /// The rules of the one contest that this view shows. `None` if it shows several, and before the first manifest.
    pub fn contest_rules(&self) -> Result<Option<Arc<ContestRules>>, Fault> {
        let rules = self.shared_rules()?;
        Ok(rules.and_then(|rules| rules.only_contest().cloned()))
    }

    pub fn manifests(&self) -> Result<Vec<ManifestVersion>, Fault> {
        let rows = rows::MANIFESTS.all(self.tables)?.into_iter();
        let versions = rows.map(|(version, row)| ManifestVersion {
            version,
            index: row.index,
            text_hash: row.text_hash,
        });
        Ok(versions.collect())
    }

    /// The manifest in force for a checkpoint of this size: the last one among its leaves.
    pub fn manifest_at(&self, size: TreeSize) -> Result<Option<Manifest>, Fault> {
        let versions = self.manifests()?;
        match versions.iter().rfind(|it| it.index.get() < size.get()) {
            Some(version) => rows::manifest_at_leaf(self.tables, version.index).map(Some),
            None => Ok(None),
        }
    }

    /// A file that a manifest binds, by its SHA-256.
    pub fn file(&self, hash: &Hash) -> Result<Option<Vec<u8>>, Fault> {
        rows::file(self.tables, hash)
    }

    /// The hash of the first manifest's text. `None` before it.
    pub fn genesis(&self) -> Result<Option<Hash>, Fault> {
        rows::GENESIS.get(self.tables)
    }

    /// The keys that may sign for a role now, as text.
    pub fn keys_of_role(&self, role: Role) -> Result<Vec<String>, Fault> {
        let place = KeyPurpose::Role(role);
        let keys = keys_in(self.tables, &KeyGroup::Role(role))?.into_iter();
        let active = keys.filter(|(_, row)| row.is_active_in(&place));
        Ok(active.map(|(_, row)| row.vkey.text).collect())
    }

    /// Those keys of [`View::keys_of_role`] that have this name. It reads no other key.
    pub fn keys_named(&self, role: Role, name: &str) -> Result<Vec<String>, Fault> {
        let place = KeyPurpose::Role(role);
        let keys = rows::keys_named(self.tables, name)?.into_iter();
        let active = keys.filter(|(_, row)| row.is_active_in(&place));
        Ok(active.map(|(_, row)| row.vkey.text).collect())
    }

    /// Whether [`View::keys_of_role`] has this key. It reads only the keys of the same name.
    pub fn is_key_of_role(&self, role: Role, vkey: &str) -> Result<bool, Fault> {
        let (name, _) = vkey.split_once('+').unwrap_or_default();
        Ok(self.keys_named(role, name)?.iter().any(|key| key == vkey))
    }

    /// The chair's keys whose reports count only if reviewers take them, because the unit's spare key has been used.
    pub fn suspended_keys(&self, unit: &UnitId) -> Result<Vec<KeyReference>, Fault> {
        let name = keys::slot_name(self.tables, unit, Slot::A)?;
        let place = keys::slot_purpose(unit, Slot::A);
        let keys = rows::keys_named(self.tables, &name)?.into_iter();
        let suspended_keys = keys.filter(|(_, row)| row.is_suspended(&place));
        Ok(suspended_keys.map(|(key, _)| key).collect())
    }

    /// The keys of this name that may sign now.
    pub fn keys_in_force_named(&self, name: &str) -> Result<Vec<KeyReference>, Fault> {
        let keys = rows::keys_named(self.tables, name)?.into_iter();
        let in_force = keys.filter(|(_, row)| row.is_in_force());
        Ok(in_force.map(|(key, _)| key).collect())
    }

    pub fn is_revoked(&self, key: &KeyReference) -> Result<bool, Fault> {
        let row = rows::KEYS.get_shared(self.tables, key)?;
        Ok(row.is_some_and(|row| row.revoked.is_some()))
    }

    /// Whether a key was revoked or replaced. False for an unknown key.
    pub fn is_out_of_force(&self, key: &KeyReference) -> Result<bool, Fault> {
        let row = rows::KEYS.get_shared(self.tables, key)?;
        Ok(row.is_some_and(|row| !row.is_in_force()))
    }

    pub fn knows_revoked_key_named(&self, name: &str) -> Result<bool, Fault> {
        let mut keys = rows::keys_named(self.tables, name)?.into_iter();
        Ok(keys.any(|(_, row)| row.revoked.is_some()))
    }

    /// The keys that may sign for a unit now, as text: its chair's, the spare's, the secretary's.
    pub fn keys_of_unit(&self, unit: &UnitId) -> Result<Vec<String>, Fault> {
        let mut keys = Vec::new();
        for slot in [Slot::A, Slot::B, Slot::S] {
            let name = keys::slot_name(self.tables, unit, slot)?;
            let named_keys = rows::keys_named(self.tables, &name)?.into_iter();
            let in_force = named_keys.filter(|(_, row)| row.is_in_force());
            keys.extend(in_force.map(|(_, row)| row.vkey.text));
        }
        Ok(keys)
    }

    /// The vouchers of one unit, or of all.
    pub fn vouchers(&self, unit: Option<&UnitId>) -> Result<Vec<VoucherView>, Fault> {
        let prefix = unit.map_or_default(RowKey::to_prefix);
        let rows = rows::VOUCHERS.scan(self.tables, &prefix, usize::MAX)?;
        let to_view = |(key, row)| VoucherView::new(key, row);
        Ok(rows.into_iter().map(to_view).collect())
    }

    pub fn voucher(&self, unit: &UnitId, code: &VoucherCode) -> Result<Option<VoucherView>, Fault> {
        let key = (unit.clone(), code.hash(unit));
        let row = rows::VOUCHERS.get(self.tables, &key)?;
        Ok(row.map(|row| VoucherView::new(key, row)))
    }

    /// A unit's key with this public half, whether it may still sign or not. The card itself does not say that.
    pub fn key_on_card(&self, public_key: &[u8; 32]) -> Result<Option<KeyReference>, Fault> {
        let tagged_key: Vec<u8> = [1].iter().chain(public_key).copied().collect();
        let public_key = KeyGroup::PublicKey(b64::encode(&tagged_key));
        let keys = keys_in(self.tables, &public_key)?.into_iter();
        let mut unit_keys = keys.filter(|(_, row)| {
            let is_of_unit = |place: &KeyPurpose| matches!(place, KeyPurpose::Slot { .. });
            row.grants.iter().any(|grant| is_of_unit(&grant.purpose))
        });
        Ok(unit_keys.next().map(|(key, _)| key))
    }

    /// Whether a key was revoked, or had this role and no longer has it. If it was not revoked and never had the role,
    /// the answer is no.
    pub fn has_lost_role(&self, key: &VerifierKey, role: Role) -> Result<bool, Fault> {
        let row = rows::KEYS.get(self.tables, &KeyReference::from(key))?;
        let place = KeyPurpose::Role(role);
        Ok(row.is_some_and(|row| {
            let had_role = row.grant(&place).is_some();
            row.revoked.is_some() || had_role && !row.is_active_in(&place)
        }))
    }

    pub fn first_close(&self) -> Result<Option<LeafIndex>, Fault> {
        rows::FIRST_CLOSE.get(self.tables)
    }

    /// The leaf digest after the first `size` leaves. `None` if the tree is smaller.
    pub fn leaf_digest(&self, size: TreeSize) -> Result<Option<Hash>, Fault> {
        rows::leaf_digest(self.tables, size)
    }

    /// The digest of the state without leaves, after the last command applied.
    pub fn side_digest(&self) -> Result<Hash, Fault> {
        Ok(rows::SIDE_DIGEST.get(self.tables)?.unwrap_or(EMPTY_DIGEST))
    }

    pub fn rule_level(&self) -> Result<RuleLevel, Fault> {
        Ok(RuleLevel::new(rows::rule_level(self.tables)?))
    }

    /// Whether this change of the rules applies to the next entry.
    pub fn is_rule_active(&self, change: RuleLevel) -> Result<bool, Fault> {
        change.is_active(self.tables)
    }

    /// The latest time that came with a command.
    pub fn latest_command_time(&self) -> Result<UnixMillis, Fault> {
        let time = rows::LATEST_COMMAND_TIME.get(self.tables)?;
        Ok(time.unwrap_or_default())
    }

    /// How many authentic notes were refused, by refusal code.
    pub fn refusal_counts(&self) -> Result<Vec<(String, u64)>, Fault> {
        rows::REFUSALS_BY_CODE.all(self.tables)
    }
}

/// The stored nodes of the tree, from which proofs are computed.
struct StoredNodes<'a, T>(&'a T);

impl<T: Tables> Nodes for StoredNodes<'_, T> {
    type Error = Fault;

    fn node(&self, level: u8, index: u64) -> Result<Hash, Fault> {
        let node = rows::TREE_NODES.get(self.0, &(level, index))?;
        node.ok_or(corrupt(Table::TreeNode, "a node of the tree is missing"))
    }
}

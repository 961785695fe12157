//! The invariants of the state. Tests check them after every command, and a node checks them for a state that it
//! received from another node. When a node starts, it checks less of its own state, see [`check_results`]. A node whose
//! state is not valid stops.
//!
//! ```text
//! leaves      numbered without a gap; each hash and text points back at its leaf
//! tree        nodes and frontier are those of the leaves
//! heads       each matches its leaf, and the counts of units match the heads
//! totals      equal the sums over all heads on each basis
//! replay      the leaves, applied again, give every row that is derived from leaves, and so the
//!             leaf digest
//! ```
//! Signatures are not verified here. They were verified when the leaves were applied, and [`replay`](crate::replay())
//! verifies them again for auditors who do not trust the node. These checks cannot detect that the whole log was
//! rewritten. Checkpoints that others have kept show that.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use caucus::{
    Basis, Roster, Scale, SheetRules, Sign, Standing, Totals, Unit, UnitId, UnitKind, Worksheet,
};
use receipt::Leaf;
use receipt::leaf::{Decision, YesNo};
use tlog::{Frontier, Hash, LeafIndex, ProveError};

use crate::assess::sums::CountedHead;
use crate::memory::Memory;
use crate::replay::{self, ReplayError};
use crate::rows::{self, HeadOrigin, HeadRow, UnitCounts};
use crate::tables::{Fault, RowSource, Table, Tables};
use crate::totals::{self, HeldUnitCounts};
use crate::view::View;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvariantError {
    /// A row does not match the other rows.
    #[error("table `{table}` is not valid: {what}")]
    Row { table: Table, what: &'static str },
    #[error("the leaves cannot be replayed: {0}")]
    Replay(#[from] ReplayError),
    /// The state cannot be read.
    #[error(transparent)]
    Fault(#[from] Fault),
}

/// The state after the first `size` leaves, rebuilt in memory.
pub fn state_at<T: Tables>(tables: &T, size: usize) -> Result<Memory, InvariantError> {
    let leaves = read_leaves(tables)?.into_iter().take(size);
    Ok(replay::replay_unverified(leaves, &read_files(tables)?)?)
}

/// Checks everything. Its time and its memory grow with the leaves.
pub fn check<T: Tables>(tables: &T) -> Result<(), InvariantError> {
    let leaves = read_leaves(tables)?;
    check_tree(tables, &leaves)?;
    check_heads(tables)?;
    let files = read_files(tables)?;
    check_same_rows(tables, &replay::replay_unverified(&leaves, &files)?)
}

/// Checks what a node publishes and what it signs next: the results match the heads, every head and its figures are in
/// the tree, and the root matches the nodes. The time grows with the number of units and hardly with the number of
/// leaves, so a node with a long history starts as fast as one with a short one.
///
/// All other rows of a node's own state are trusted. The database has a checksum for each block, and nodes compare
/// digests, which shows rows that were computed differently.
pub fn check_results<T: Tables>(tables: &T) -> Result<(), InvariantError> {
    check_heads(tables)?;
    read_files(tables)?;
    let view = View::new(tables);
    let size = view.tree_size()?;
    let root = view.root()?;
    if view.root_of_tree_nodes(size)? != root {
        let what = "the root does not match the nodes";
        return Err(violation(Table::TreeNode, what));
    }
    let statuses = rows::STATUSES.all(tables)?.into_iter();
    let current_reports = statuses.filter_map(|(_, status)| status.head);
    // For most heads the two are the same leaf.
    let leaves: BTreeSet<_> = current_reports
        .flat_map(|head| [head.leaf.index, head.figures_leaf])
        .collect();
    for index in leaves {
        let leaf = tlog::leaf_hash(&view.leaf(index)?.unwrap_or_default());
        let proof = match view.inclusion_proof(index, size) {
            Ok(proof) => Some(proof),
            Err(ProveError::Nodes(fault)) => return Err(fault.into()),
            Err(ProveError::NotInTree { .. } | ProveError::NotAnExtension { .. }) => None,
        };
        let is_included = proof.is_some_and(|it| it.verify(index, size, leaf, &root).is_ok());
        if !is_included {
            return Err(violation(Table::Leaf, "a head is not in the tree"));
        }
    }
    Ok(())
}

fn read_files<T: Tables>(tables: &T) -> Result<BTreeMap<Hash, Vec<u8>>, InvariantError> {
    let files = rows::FILES.all(tables)?.into_iter();
    let files: BTreeMap<_, _> = files.map(|(hash, file)| (hash, file.0)).collect();
    if files.iter().any(|(hash, it)| tlog::sha256(it) != *hash) {
        return Err(violation(Table::File, "a file does not match its hash"));
    }
    Ok(files)
}

fn violation(table: Table, what: &'static str) -> InvariantError {
    InvariantError::Row { table, what }
}

fn read_leaves<T: Tables>(tables: &T) -> Result<Vec<Vec<u8>>, InvariantError> {
    let leaves = rows::LEAVES.all(tables)?;
    let indices = leaves.iter().map(|(index, _)| index.get());
    if indices.zip(0..).any(|(index, position)| index != position) {
        return Err(violation(Table::Leaf, "the leaf numbers have a gap"));
    }
    Ok(leaves.into_iter().map(|(_, leaf)| leaf.0).collect())
}

/// Rebuilds the tree from the leaves and compares every node.
fn check_tree<T: Tables>(tables: &T, leaves: &[Vec<u8>]) -> Result<(), InvariantError> {
    let mut frontier = Frontier::new();
    let mut node_count = 0_usize;
    for (position, leaf) in (0_u64..).zip(leaves) {
        let hash = tlog::leaf_hash(leaf);
        if rows::LEAF_BY_HASH.get(tables, &hash)? != Some(LeafIndex::new(position)) {
            let what = "a leaf's hash does not point at it";
            return Err(violation(Table::LeafHash, what));
        }
        for node in frontier.push(hash) {
            node_count = node_count.saturating_add(1);
            if rows::TREE_NODES.get(tables, &(node.level, node.index))? != Some(node.hash) {
                let what = "a node is not the hash of its children";
                return Err(violation(Table::TreeNode, what));
            }
        }
    }
    if rows::FRONTIER.get(tables)?.unwrap_or_default() != frontier {
        let what = "the frontier does not match the leaves";
        return Err(violation(Table::Meta, what));
    }
    if rows::TREE_NODES.all(tables)?.len() != node_count {
        let what = "there are nodes of missing leaves";
        return Err(violation(Table::TreeNode, what));
    }
    Ok(())
}

/// Checks that each head is a record of its unit, and that counts and sums match the heads.
fn check_heads<T: Tables>(tables: &T) -> Result<(), InvariantError> {
    let statuses = rows::STATUSES.all(tables)?;
    let Some(roster) = View::new(tables).roster()? else {
        if statuses.is_empty() {
            return Ok(());
        }
        let what = "there are reports before the first manifest";
        return Err(violation(Table::UnitStatus, what));
    };
    let mut counted_heads = Vec::new();
    let mut counts = UnitCounts::default();
    for (id, status) in statuses {
        counts = counts
            .plus_unit(status.standing())
            .ok_or_else(|| violation(Table::Meta, "more reports than can be counted"))?;
        let Some(row) = &status.head else {
            continue;
        };
        // A closed or merged unit may have records, but no head.
        let Some(unit) = roster.unit(&id) else {
            let what = "a unit that is not on the roster has a head";
            return Err(violation(Table::UnitStatus, what));
        };
        let head = row.leaf;
        let bytes = rows::leaf(tables, head.index)?.unwrap_or_default();
        if tlog::leaf_hash(&bytes) != head.hash {
            let what = "a head's hash does not match its leaf";
            return Err(violation(Table::UnitStatus, what));
        }
        let worksheet = checked_figures(tables, &id, row)?;
        counted_heads.push((unit, worksheet, status.standing()));
    }
    let disputes = rows::DISPUTES.all(tables)?.into_iter();
    let open_disputes = disputes.filter(|(_, dispute)| dispute.answer.is_none());
    let disputed_units: BTreeSet<UnitId> = open_disputes.map(|((unit, _), _)| unit).collect();
    counts.disputed = u64::try_from(disputed_units.len()).unwrap_or(u64::MAX);
    if rows::UNIT_COUNTS.get(tables)?.unwrap_or_default() != counts {
        return Err(violation(Table::Meta, "the counts do not match the heads"));
    }
    check_sums(tables, &roster, &counted_heads)
}

/// Checks that the sums on each basis and the numbers of units under review match these heads.
fn check_sums<T: Tables>(
    tables: &T,
    roster: &Roster,
    counted_heads: &[(&Unit, Worksheet, Standing)],
) -> Result<(), InvariantError> {
    let scale = Scale::of(roster.sections());
    if rows::WORTH_SCALE.get(tables)?.as_ref() != Some(&scale) {
        let what = "the scale does not match the counties";
        return Err(violation(Table::Meta, what));
    }
    let no_rules = || violation(Table::File, "there are reports without rules");
    let rules = rows::rules(tables)?.ok_or_else(no_rules)?;
    let heads: Vec<_> = counted_heads
        .iter()
        .map(|(unit, worksheet, standing)| CountedHead::new(unit, worksheet, *standing))
        .collect();
    check_contest_sums(tables, &rules, (roster, &scale), &heads)?;
    for contest_rules in rules.contests_in_order() {
        if let Some(contest) = contest_rules.contest_heading() {
            let has_contest = |head: &CountedHead<'_>| {
                rules.of_unit(head.unit).contest_rules(contest.id).is_some()
            };
            let heads: Vec<_> = heads.iter().copied().filter(has_contest).collect();
            check_contest_sums(tables, contest_rules, (roster, &scale), &heads)?;
        }
    }
    Ok(())
}

/// As [`check_sums`], for one contest or for the whole election.
fn check_contest_sums<T: Tables>(
    tables: &T,
    rules: &SheetRules,
    (roster, scale): (&Roster, &Scale),
    heads: &[CountedHead<'_>],
) -> Result<(), InvariantError> {
    let contest = rules.contest_heading().map(|contest| contest.id);
    for basis in Basis::ALL {
        let mut sums = Totals::default();
        for head in heads {
            if let Some((unit, sheet)) = head.contribution(basis, rules) {
                sums.add_or_remove(unit, &sheet, (rules, roster, scale), Sign::Add)
                    .map_err(|_| violation(Table::CountyTotal, "the heads cannot be added up"))?;
            }
        }
        if totals::read_sums(tables, (contest, basis))? != sums {
            let what = "the sums do not match the heads";
            return Err(violation(Table::CountyTotal, what));
        }
    }
    let mut held_units = HeldUnitCounts::default();
    for CountedHead { unit, standing, .. } in heads {
        if *standing == Standing::UnderReview {
            let count: &mut u64 = match &unit.kind {
                UnitKind::Precinct { county, .. } => {
                    held_units.counties.entry(county.clone()).or_default()
                }
                UnitKind::Satellite { pool } => held_units.pools.entry(pool.clone()).or_default(),
            };
            *count = count.saturating_add(1);
        }
    }
    if totals::held_unit_counts(tables, contest)? != held_units {
        let what = "the numbers of units under review do not match the heads";
        return Err(violation(Table::AreaHeld, what));
    }
    Ok(())
}

/// The figures of a head. Checks that they come from the leaf that the head's origin requires.
fn checked_figures<T: Tables>(
    tables: &T,
    unit: &UnitId,
    row: &HeadRow,
) -> Result<Worksheet, InvariantError> {
    let is_for_unit = |leaf: &Leaf| leaf.unit() == Some(unit);
    let head = rows::parsed_leaf(tables, row.leaf.index)?;
    let is_valid = is_for_unit(&head)
        && match (row.origin, &*head) {
            (HeadOrigin::Submitted, Leaf::Submission(submission)) => {
                submission.seq == row.leaf.seq && row.figures_leaf == row.leaf.index
            }
            (
                HeadOrigin::CellsCorrected | HeadOrigin::ChangedCodelessCall,
                Leaf::CellCorrection(_),
            ) => row.figures_leaf == row.leaf.index,
            (
                HeadOrigin::AdoptedRecount | HeadOrigin::ChangedCodelessCall,
                Leaf::Recanvass(count) | Leaf::Recount(count),
            ) => count.adopt == YesNo::Yes && row.figures_leaf == row.leaf.index,
            (HeadOrigin::TakenByReview, Leaf::Review(review)) => {
                let taken_leaf = rows::leaf(tables, row.figures_leaf)?.unwrap_or_default();
                is_for_unit(&*rows::parsed_leaf(tables, row.figures_leaf)?)
                    && review.decision == Decision::Take(tlog::leaf_hash(&taken_leaf))
            }
            (
                HeadOrigin::Submitted
                | HeadOrigin::TakenByReview
                | HeadOrigin::AdoptedRecount
                | HeadOrigin::CellsCorrected
                | HeadOrigin::ChangedCodelessCall,
                _,
            ) => false,
        };
    if !is_valid {
        let what = "a head does not match its leaf";
        return Err(violation(Table::UnitStatus, what));
    }
    Ok(rows::head_figures(tables, row)?)
}

/// Whether every table derived from leaves has the same rows as the replayed one.
fn check_same_rows<T: Tables>(
    tables: &T,
    replayed_tables: &impl Tables,
) -> Result<(), InvariantError> {
    let row = |key: &[u8], value: &[u8]| Ok((key.to_vec(), value.to_vec()));
    let all = Table::ALL.iter();
    for &table in all.filter(|it| it.row_source() == RowSource::Leaves) {
        let stored_rows = rows::scan(tables, table, &[], usize::MAX, row)?;
        let replayed_rows = rows::scan(replayed_tables, table, &[], usize::MAX, row)?;
        if stored_rows != replayed_rows {
            return Err(violation(table, "its rows differ from those of a replay"));
        }
    }
    Ok(())
}

//! Checks that anyone can run after the night, with the election's bundle, the receipts on the chairs' disks and the
//! leaves that any node serves.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use admin::auditor;
use anyhow::{Context, ensure};
use caucus::{AwardRules, Basis, ColumnId, ResultRow, Results, SheetRules};
use proto::v1;
use receipt::{Bundle, Election, Fingerprint, Leaf, UnverifiedReceipt};
use tlog::{Frontier, Hash, LeafHash, leaf_hash};

/// The receipts in a folder, each verified with the bundle alone.
#[derive(Debug, Default)]
pub struct Receipts {
    /// Leaf hash to leaf index, of every receipt that verified.
    pub verified: BTreeMap<LeafHash, u64>,
    pub file_count: usize,
    /// Files that did not verify, with the reason.
    pub failed: Vec<String>,
}

/// Verifies every `*.receipt` file in `folder` offline. The election is opened from the bundle's folder and the
/// fingerprint, as an outside auditor would do it.
pub fn verify_receipts(
    folder: &Path,
    bundle: &Path,
    fingerprint: Fingerprint,
) -> anyhow::Result<Receipts> {
    let election = Election::open(&cluster_client::bundle::read_folder(bundle)?, fingerprint)?;
    let mut receipts = Receipts::default();
    for file in std::fs::read_dir(folder)? {
        let path = file?.path();
        if path
            .extension()
            .is_none_or(|extension| extension != "receipt")
        {
            continue;
        }
        receipts.file_count += 1;
        let bytes = std::fs::read(&path)?;
        match verify_one(&election, &bytes) {
            Ok((hash, index)) => {
                receipts.verified.insert(hash, index);
            }
            Err(reason) => receipts
                .failed
                .push(format!("{}: {reason}", path.display())),
        }
    }
    Ok(receipts)
}

/// Verifies one receipt. Returns the hash and the index of its leaf.
pub fn verify_one(election: &Election, bytes: &[u8]) -> Result<(LeafHash, u64), String> {
    let receipt = UnverifiedReceipt::parse(bytes).map_err(|error| error.to_string())?;
    let verification = receipt.verify(election);
    let receipt = verification
        .receipt()
        .ok_or_else(|| verification.summary())?;
    Ok((receipt.leaf_hash(), receipt.index().get()))
}

/// The log as one node serves it.
#[derive(Debug)]
pub struct Log {
    /// The leaves, in order.
    pub entries: Vec<Vec<u8>>,
    /// The root over them, computed here.
    pub root: Hash,
    index_by_hash: BTreeMap<LeafHash, u64>,
}

impl Log {
    /// Computes the hashes and the root of the leaves.
    pub fn new(entries: Vec<Vec<u8>>) -> Self {
        let mut frontier = Frontier::new();
        let mut index_by_hash = BTreeMap::new();
        for (entry, index) in entries.iter().zip(0..) {
            let hash = leaf_hash(entry);
            frontier.push(hash);
            index_by_hash.entry(hash).or_insert(index);
        }
        Self {
            root: frontier.root(),
            index_by_hash,
            entries,
        }
    }

    /// The index of the leaf with this hash.
    pub fn index_of(&self, hash: &LeafHash) -> Option<u64> {
        self.index_by_hash.get(hash).copied()
    }

    /// Number of leaves that repeat an earlier one: the same text, or the same unit and sequence number.
    pub fn duplicates(&self) -> anyhow::Result<usize> {
        let mut texts = BTreeSet::new();
        let mut numbers = BTreeSet::new();
        let mut duplicates = 0;
        for entry in &self.entries {
            let parsed = Leaf::parse_entry(entry);
            let (leaf, _) = parsed.map_err(|error| anyhow::anyhow!("a leaf: {error}"))?;
            let text = tlog::sha256(leaf.text().as_bytes());
            let mut is_duplicate = false;
            if let Leaf::Submission(submission) = leaf {
                is_duplicate = !numbers.insert((submission.unit, submission.seq));
            }
            if !texts.insert(text) || is_duplicate {
                duplicates += 1;
            }
        }
        Ok(duplicates)
    }

    /// Computes the results from the leaves and the bundle, without data from a node.
    pub fn recompute(&self, bundle: &Bundle) -> anyhow::Result<Recomputed> {
        let tables = auditor::log::fetch::recompute(bundle, &self.entries)?;
        ledger::check(&tables).map_err(|violation| anyhow::anyhow!("{violation}"))?;
        let view = ledger::View::new(&tables);
        let results_on = |basis| view.results(basis)?.context("the log has no manifest");
        Ok(Recomputed {
            reported: results_on(Basis::Reported)?,
            recomputed: results_on(Basis::Recomputed)?,
            verified: results_on(Basis::Verified)?,
            tables,
        })
    }
}

/// The results and the state, computed from the leaves alone.
#[derive(Debug)]
pub struct Recomputed {
    pub reported: Results,
    /// With the delegates that the rules award.
    pub recomputed: Results,
    /// Verified units only.
    pub verified: Results,
    /// The whole state.
    pub tables: ledger::Memory,
}

/// Whether a node shows exactly the recomputed results, in every row of every area and on each basis.
pub fn same_results(served: &v1::ResultsSnapshot, computed: &Recomputed) -> anyhow::Result<bool> {
    same_as_view(served, &ledger::View::new(&computed.tables))
}

/// The same for a view of the recomputed state, which may be that of one contest.
pub fn same_as_view(
    served: &v1::ResultsSnapshot,
    view: &ledger::View<'_, ledger::Memory>,
) -> anyhow::Result<bool> {
    let results_on = |basis| view.results(basis)?.context("the log has no manifest");
    let reported = &results_on(Basis::Reported)?;
    let recomputed = &results_on(Basis::Recomputed)?;
    let verified = &results_on(Basis::Verified)?;
    let rules = view.rules()?.context("the log has no manifest")?;
    let same_rows = |served: &[v1::GroupResult], on_basis: &Results, computed: &[ResultRow]| {
        if on_basis.basis == Basis::Recomputed && rules.award().is_none() {
            // The rules of a count award no delegates.
            return served.is_empty();
        }
        let mut rows = served.iter().zip(computed);
        served.len() == computed.len() && rows.all(|(served, row)| is_same(&rules, served, row))
    };
    let mut all_equal = same_rows(&served.statewide, reported, &reported.statewide)
        && same_rows(&served.recomputed, recomputed, &recomputed.statewide)
        && same_rows(&served.verified, verified, &verified.statewide);
    let areas = served
        .counties
        .iter()
        .chain(&served.pools)
        .chain(&served.districts);
    let mut shown_areas = 0;
    for area in areas {
        for (rows, results) in [
            (&area.groups, reported),
            (&area.recomputed, recomputed),
            (&area.verified, verified),
        ] {
            let computed_area = areas_of(results).find(|(id, _)| *id == area.id);
            // An area without counted units has no rows on either side.
            all_equal &= computed_area.map_or(rows.is_empty(), |(_, computed_area)| {
                same_rows(rows, results, computed_area)
            });
        }
        shown_areas += usize::from(!area.groups.is_empty());
    }
    ensure!(shown_areas > 0, "a node shows no areas");
    Ok(all_equal && shown_areas == areas_of(reported).count())
}

fn areas_of(results: &Results) -> impl Iterator<Item = (&str, &Vec<ResultRow>)> {
    let counties = results
        .counties
        .iter()
        .map(|(id, rows)| (id.as_str(), rows));
    let pools = results.pools.iter().map(|(id, rows)| (id.as_str(), rows));
    let districts = results.districts.iter();
    counties
        .chain(pools)
        .chain(districts.map(|(id, rows)| (id.as_str(), rows)))
}

fn is_same(rules: &SheetRules, served: &v1::GroupResult, computed: &ResultRow) -> bool {
    let group = computed.group.as_ref();
    let mut row = v1::GroupResult {
        group: group.map_or_default(ToString::to_string),
        name: served.name.clone(),
        sde: served.sde.clone(),
        ..v1::GroupResult::default()
    };
    let form = rules.form();
    if form.column(ColumnId::ATTENDEES).is_none() {
        let columns = match group {
            Some(_) => form.group_columns(),
            None => form.room_columns(),
        };
        let names = columns.iter().map(|column| column.id.to_string());
        row.numbers = names.zip(computed.numbers.iter().copied()).collect();
    }
    let result = computed.sum_of(rules, form.result_sum());
    if rules.award().is_some() {
        [row.first_alignment, row.final_alignment] = alignments(rules, computed);
        row.delegates = result;
        row.sde_exact = computed.sde.fraction_text();
    } else if group.is_some() {
        row.result = result;
    }
    row == *served
}

/// The number of people in a row at the first and at the final alignment.
pub(crate) fn alignments(rules: &SheetRules, row: &ResultRow) -> [u64; 2] {
    let inputs = rules.award().map(AwardRules::inputs);
    inputs.map_or([0, 0], |inputs| {
        [&inputs.first, &inputs.last].map(|sum| row.sum_of(rules, sum))
    })
}

//! The close of the night. Later reports are marked late; everything else goes on. The totals at the close become a
//! leaf of their own.

use alloc::string::String;
use core::fmt::Write as _;

use caucus::{Basis, ContestRules, ElectionId, Refusal, ResultRow, Results};
use receipt::Leaf;
use receipt::leaf::{Close, DerivedTotals, Scope, TotalsRow};
use tlog::{Hash, LeafIndex, b64};

use crate::intake::AuthenticAct;
use crate::outcome::{LeafRef, Outcome};
use crate::tables::{ApplyError, Tables};
use crate::transaction::Transaction;
use crate::view::View;
use crate::{rows, totals};

/// Closes the night. A second close only derives the totals again. With safeguards a certification must name current
/// totals.
pub(crate) fn close<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    close: &Close,
) -> Result<Outcome, ApplyError> {
    if let Some(totals) = close.certified_totals()
        && rows::has_safeguards(txn)?
        && !View::new(&*txn).are_totals_current(&totals)?
    {
        return Err(Refusal::Stale.into());
    }
    let leaf = txn.append_act(act)?;
    if rows::FIRST_CLOSE.get(txn)?.is_none() {
        txn.set(rows::FIRST_CLOSE, leaf.index);
    }
    txn.set_leaf_scope(Scope::All);
    finish_with_totals(txn, act, leaf)
}

/// Finishes the leaf of an act, and appends the totals after it. They are not signed: the same leaves always give the
/// same bytes.
pub(crate) fn finish_with_totals<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    leaf: LeafRef,
) -> Result<Outcome, ApplyError> {
    let outcome = txn.finish_act(act, leaf)?;
    let rules = rows::rules(txn)?.ok_or(Refusal::NoManifest)?;
    let contest_results = totals::results(txn, &rules, Basis::Reported)?;
    let genesis = rows::GENESIS.get(txn)?.ok_or(Refusal::NoManifest)?;
    let election = rows::ELECTION.get(txn)?.ok_or(Refusal::NoManifest)?;
    let is_salted = rules.has_safeguards() && rules.has_embargo();
    let salt = is_salted.then(|| act.note.bytes());
    let file = results_file((&election, &genesis), leaf.index, salt, &contest_results);
    let results = totals::join_contests(&rules, Basis::Reported, contest_results);
    let derived_totals = DerivedTotals {
        election,
        genesis,
        after_leaf: leaf.index,
        rows: results.statewide.iter().map(totals_row).collect(),
        results_hash: tlog::sha256(file.as_bytes()),
    };
    let text = Leaf::Totals(derived_totals).text();
    let text = text.as_bytes();
    // A receipt for a leaf outside the grammar would not verify, and no page could show it.
    if Leaf::parse_entry(text).is_err() {
        return Err(Refusal::SumTooLarge.into());
    }
    let totals_leaf = txn.append_leaf(text, tlog::leaf_hash(text), &tlog::sha256(text))?;
    txn.finish_leaf(totals_leaf.index)?;
    Ok(outcome)
}

fn totals_row(row: &ResultRow) -> TotalsRow {
    TotalsRow {
        group: row.group.clone(),
        numbers: row.numbers.clone(),
        sde: row.group.as_ref().map(|_| (&row.sde).into()),
    }
}

/// The results file whose hash a totals leaf carries. `docs/formats.md` has its format. With an embargo and safeguards,
/// the leaf `act_index` is its `salt`.
pub fn results_file(
    (election, genesis): (&ElectionId, &Hash),
    act_index: LeafIndex,
    salt: Option<&[u8]>,
    contests: &[(&ContestRules, Results)],
) -> String {
    let genesis = b64::encode_hash(genesis);
    let mut file = alloc::format!(
        "precinct-tally/results/v1\nelection {election}\ngenesis {genesis}\nof {act_index}\n"
    );
    if let Some(act) = salt {
        file.extend(["salt ", &b64::encode_hash(&tlog::sha256(act)), "\n"]);
    }
    for (contest_rules, results) in contests {
        if let Some(contest) = contest_rules.contest_heading() {
            file.extend(["contest ", contest.id.as_str(), "\n"]);
        }
        write_rows(&mut file, results);
    }
    file
}

fn write_rows(text: &mut String, results: &Results) {
    let mut write_area = |area: core::fmt::Arguments<'_>, rows: &[ResultRow]| {
        for row in rows {
            // Writing to a string does not fail.
            let _ = writeln!(text, "{area} {}", totals_row(row));
        }
    };
    write_area(format_args!("state"), &results.statewide);
    for (district, rows) in &results.districts {
        write_area(format_args!("district {district}"), rows);
    }
    for (county, rows) in &results.counties {
        write_area(format_args!("county {county}"), rows);
    }
    for (pool, rows) in &results.pools {
        write_area(format_args!("pool {pool}"), rows);
    }
}

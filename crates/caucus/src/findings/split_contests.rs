//! The check across split contests that stand in one pair of brackets. No voter has two of them, so together they have
//! no more ballots than the room.

use alloc::string::String;
use alloc::vec::Vec;

use super::count_checks::CheckSide;
use crate::column::Cell;
use crate::finding::{Finding, FindingCode};
use crate::form::{Check, CheckSeverity};
use crate::phrases::list_in_words;
use crate::roster::Unit;
use crate::rules::{ContestRules, ElectionRules, SheetRules};
use crate::worksheet::Worksheet;

/// The findings about a unit's whole sheet, whose rules these are.
pub(super) fn split_findings(
    unit: &Unit,
    rules: &ElectionRules,
    sheet: &Worksheet,
) -> Vec<Finding> {
    let checks = rules.form().checks().iter();
    let checks = checks.filter(|it| it.severity == CheckSeverity::Must);
    let is_precinct_column = |id| rules.form().room_columns().iter().any(|it| it.id == id);
    let checks = checks.filter(|it| {
        it.right.columns().all(is_precinct_column) && !it.left.columns().any(is_precinct_column)
    });
    let mut contest_sets = rules.split_contest_sets();
    contest_sets.retain(|parts| parts.len() > 1);
    let findings = contest_sets.into_iter().flat_map(|parts| {
        let run = move |check| run_check(unit, rules, &parts, check, sheet);
        checks.clone().filter_map(run)
    });
    findings.collect()
}

fn run_check(
    unit: &Unit,
    rules: &SheetRules,
    parts: &[&ContestRules],
    check: &Check,
    sheet: &Worksheet,
) -> Option<Finding> {
    let min = |part: &&ContestRules| {
        Some(CheckSide::from_sheet(unit, part, &sheet.of_contest(part)?, &check.left).min)
    };
    let minimums: Vec<u64> = parts.iter().filter_map(min).collect();
    let total = minimums.iter().copied().fold(0, u64::saturating_add);
    let ballot_limit = sheet.total(&check.right);
    // A contest that is too large alone has its own finding.
    if total <= ballot_limit || minimums.iter().any(|ballots| *ballots > ballot_limit) {
        return None;
    }
    let contests = parts.iter().filter_map(|it| it.contest_heading());
    let names: Vec<String> = contests.map(|it| it.name.clone()).collect();
    let detail = alloc::format!(
        "{} together: {} need at least {total} ballots, {} {ballot_limit}: the first must not be larger",
        list_in_words(&names, "and"),
        rules.form().column_names(&check.left),
        rules.form().column_names(&check.right)
    );
    let part_cells = parts.iter().flat_map(|part| {
        let totals = check.left.columns().map(Cell::total);
        totals.map(|cell| part.cell_in_report(&cell))
    });
    let cells = part_cells.chain(check.right.columns().map(Cell::total));
    let code = FindingCode::RequiredSumDiffers;
    Some(Finding::new(code, cells.collect(), detail))
}

//! The checks that need no award: sums that must agree, and votes against the number of people who may vote.
//!
//! Numbers of the room count ballots. With several marks, or in a split contest, votes stand for a range of ballots, and
//! a check of totals passes if any number in that range passes.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::column::{Cell, ColumnId};
use crate::finding::{Finding, FindingCode};
use crate::form::{Check, CheckSeverity, Relation, Sum};
use crate::id::GroupId;
use crate::roster::Unit;
use crate::rules::{ContestRules, SheetRules};
use crate::worksheet::Worksheet;

/// The findings about a count, apart from the form's own checks.
pub(super) fn plain_vote_findings(
    unit: &Unit,
    rules: &ContestRules,
    worksheet: &Worksheet,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    let result_columns = rules.form().result_sum();
    let votes = worksheet.total(result_columns);
    let min = rules.min_ballots(worksheet, result_columns);
    let cells = || result_columns.columns().map(Cell::total).collect();
    if let Some(size) = unit.delegates_or_voters().filter(|size| min > *size) {
        let detail = match rules.method().marks_per_ballot() {
            1 => format!("{votes} counted, {size} may vote here"),
            _ => format!("{votes} votes need at least {min} ballots, {size} may vote here"),
        };
        let code = FindingCode::MoreVotesThanVoters;
        findings.push(Finding::new(code, cells(), detail));
    }
    let precinct_columns = rules.form().room_columns();
    // A sheet without numbers of the room cannot show that no voter came.
    if votes == 0 && (precinct_columns.is_empty() || !worksheet.is_zero()) {
        let room_texts = precinct_columns.iter().map(|column| {
            let number = worksheet.number(column.id, None);
            format!("{} {number}", column.name)
        });
        let room_texts = room_texts.collect::<Vec<_>>();
        let detail = match room_texts.as_slice() {
            [] => "0 votes".to_string(),
            room_texts => room_texts.join(", "),
        };
        findings.push(Finding::new(FindingCode::NoVotes, cells(), detail));
    }
    findings
}

impl Unit {
    /// Whether a finding shows no wrong figure once reviewers have accepted it. A unit for absentee ballots is listed with
    /// 0 voters, and so always has more ballots.
    pub fn is_excused_once_accepted(&self, code: FindingCode) -> bool {
        code == FindingCode::MoreVotesThanVoters && self.delegates_or_voters() == Some(0)
    }
}

/// Adds a finding for each of the form's own checks that fails.
pub(super) fn check_form(
    unit: &Unit,
    rules: &ContestRules,
    worksheet: &Worksheet,
    findings: &mut Vec<Finding>,
) {
    for check in rules.form().checks() {
        let check_columns = || check.left.columns().chain(check.right.columns());
        let columns = rules.form().group_columns();
        // A check that names only columns of the groups applies to each group.
        if check_columns().all(|id| columns.iter().any(|column| column.id == id)) {
            for group in rules.groups() {
                let side = |sum: &Sum| CheckSide::exactly(worksheet.sum_of_group(sum, &group.id));
                findings.extend(run_check(rules, check, side, Some(&group.id)));
            }
        } else {
            let side = |sum: &Sum| CheckSide::from_sheet(unit, rules, worksheet, sum);
            findings.extend(run_check(rules, check, side, None));
        }
    }
}

/// The numbers that one side of a check may stand for.
#[derive(Clone, Copy)]
pub(super) struct CheckSide {
    pub(super) min: u64,
    max: u64,
    /// Whether it counts the ballots behind votes, and not the written numbers.
    is_range: bool,
}

impl CheckSide {
    const fn exactly(number: u64) -> Self {
        Self {
            min: number,
            max: number,
            is_range: false,
        }
    }

    pub(super) fn from_sheet(
        unit: &Unit,
        rules: &ContestRules,
        worksheet: &Worksheet,
        sum: &Sum,
    ) -> Self {
        let total = worksheet.total(sum);
        let is_split = rules.is_split_in(unit);
        if rules.method().marks_per_ballot() == 1 && !is_split {
            return Self::exactly(total);
        }
        let is_vote = |id: &ColumnId| rules.form().result_sum().columns().any(|it| it == *id);
        let votes = Sum(sum.columns().filter(is_vote).collect());
        if votes.0.is_empty() {
            return Self::exactly(total);
        }
        let non_votes = total.saturating_sub(worksheet.total(&votes));
        Self {
            min: non_votes.saturating_add(rules.min_ballots(worksheet, &votes)),
            max: if is_split { u64::MAX } else { total },
            is_range: true,
        }
    }

    /// The end of the range that is nearest to the other side.
    fn describe(self, is_larger: bool) -> String {
        match (self.is_range, is_larger) {
            (false, _) => self.min.to_string(),
            (true, true) => format!("need at least {} ballots", self.min),
            (true, false) => format!("fill at most {} ballots", self.max),
        }
    }
}

/// Runs a check for one group or for the whole sheet. Returns a finding if it fails.
fn run_check(
    rules: &SheetRules,
    check: &Check,
    side: impl Fn(&Sum) -> CheckSide,
    group: Option<&GroupId>,
) -> Option<Finding> {
    let left = side(&check.left);
    let right = side(&check.right);
    let is_larger = left.min > right.max;
    let overlaps = !is_larger && right.min <= left.max;
    let (passes, demand) = match check.relation {
        Relation::Equal if left.is_range || right.is_range => (overlaps, "these do not fit"),
        Relation::Equal => (overlaps, "they must be equal"),
        Relation::AtMost => (!is_larger, "the first must not be larger"),
    };
    if passes {
        return None;
    }
    let code = match check.severity {
        CheckSeverity::Must => FindingCode::RequiredSumDiffers,
        CheckSeverity::Should => FindingCode::ExpectedSumDiffers,
    };
    let left = left.describe(is_larger);
    let right = right.describe(!is_larger);
    let detail = format!(
        "{} {left}, {} {right}: {demand}",
        rules.form().column_names(&check.left),
        rules.form().column_names(&check.right)
    );
    let cell = |column: ColumnId| Cell {
        column,
        group: group.cloned(),
    };
    let columns = check.left.columns().chain(check.right.columns());
    Some(Finding::new(code, columns.map(cell).collect(), detail))
}

//! The rows of a sheet with contests. They have one height, and readers of photographs count them in this order:
//!
//! ```text
//! for each contest   its name
//!                    a row for each candidate
//!                    the totals, if the form has a check
//!                    a row for each `each` number, which is in the last column
//! ```
//! One spare row follows the last contest.

use caucus::{Column, ContestHeading, ContestRules, ElectionRules, Group};

/// One row of the table. The rules are those of its contest.
#[derive(Debug, Clone, Copy)]
pub(super) enum Row<'r> {
    Heading(&'r ContestRules, &'r ContestHeading),
    Candidate(&'r ContestRules, &'r Group),
    Totals(&'r ContestRules),
    ContestFigure(&'r ContestHeading, &'r Column),
}

/// The rows of all pages. Empty without contests.
pub(super) fn rows(rules: &ElectionRules) -> Vec<Row<'_>> {
    let form = rules.form();
    let mut rows = Vec::new();
    for contest_rules in rules.parts() {
        let Some(contest) = contest_rules.contest() else {
            continue;
        };
        rows.push(Row::Heading(contest_rules, contest));
        let groups = contest_rules.groups().iter();
        rows.extend(groups.map(|it| Row::Candidate(contest_rules, it)));
        rows.extend((!form.checks().is_empty()).then_some(Row::Totals(contest_rules)));
        let contest_wide_columns = contest_rules.per_contest_columns().iter();
        rows.extend(contest_wide_columns.map(|it| Row::ContestFigure(contest, it)));
    }
    rows
}

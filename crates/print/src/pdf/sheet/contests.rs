//! The table of a sheet with contests. Its rows have one height, and readers of photographs count them in this order:
//!
//! ```text
//! for each contest   its name
//!                    a row for each candidate
//!                    the totals, if the form has a check
//!                    a row for each `each` number, which is in the last column
//! ```
//! One spare row follows the last contest.

use caucus::{Column, ContestHeading, ContestRules, ElectionRules, Group};

use super::canvas::{BLACK, Canvas};
use super::layout::{Rect, len_u16};
use super::table::{PADDING, draw_number};
use super::{SheetPage, voting_rules, words};
use crate::pdf::fonts::Typeface;

/// The shade behind a contest's name. It is darker than a stripe, and too light to be taken for a corner mark.
const HEADING_SHADE: f32 = 0.8;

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
    for contest_rules in rules.contests_in_order() {
        let Some(contest) = contest_rules.contest_heading() else {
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

impl SheetPage<'_> {
    pub(super) fn draw_contests(&self, canvas: &mut Canvas<'_>) {
        let grid = self.grid;
        let rows = rows(self.rules);
        let mut contest_name = String::new();
        let mut is_striped = false;
        for (position, row) in (0..grid.first_row + grid.rows_on_page).zip(rows) {
            if let Row::Heading(_, contest) = row {
                contest_name =
                    words::printable_name(canvas.fonts, &contest.name, contest.id.as_str());
            }
            if position == grid.first_row {
                let label = match row {
                    Row::Heading(..) => words::CANDIDATE,
                    Row::Candidate(..) | Row::Totals(_) | Row::ContestFigure(..) => {
                        [contest_name.as_str(), words::CONTEST_CONTINUED]
                    }
                };
                self.draw_header(canvas, label);
            }
            let Some(index) = position.checked_sub(grid.first_row) else {
                continue;
            };
            let area = grid.row(index);
            match row {
                Row::Heading(contest_rules, _) => {
                    self.draw_contest_name(canvas, area, contest_rules, &contest_name);
                }
                Row::Candidate(contest_rules, group) => {
                    let row_id = contest_rules.group_in_report(&group.id);
                    self.draw_candidate(canvas, area, (&row_id, &group.name), is_striped);
                }
                Row::Totals(contest_rules) => self.draw_totals(canvas, area, contest_rules),
                Row::ContestFigure(contest, column) => {
                    self.draw_contest_figure(canvas, area, contest, column);
                }
            }
            is_striped = matches!(row, Row::Candidate(..)) && !is_striped;
        }
        if grid.is_last_page() {
            let spare_row = grid.row(grid.rows_on_page);
            let (top_edge, _) = spare_row.split_top(0.0);
            canvas.underline(BLACK, top_edge);
            self.draw_spare_row(canvas, spare_row, words::ADDED_TO_CONTEST);
        }
    }

    fn draw_contest_name(
        &self,
        canvas: &mut Canvas<'_>,
        row: Rect,
        contest_rules: &ContestRules,
        name: &str,
    ) {
        canvas.fill(HEADING_SHADE, [row.inset(0.0, 0.5)]);
        let mut area = row.inset(PADDING, 0.0);
        if let Some(lines) = voting_rules::rule_lines(self.rules, contest_rules) {
            let (left, right) = area.split_left(area.width / 2.0);
            let lines = lines
                .map(|line| words::printable_name(canvas.fonts, &line, ""))
                .join("\n");
            canvas.text(Typeface::Plain, 8.0, right, &lines);
            area = left;
        }
        canvas.text(Typeface::Bold, 12.0, area, name);
    }

    fn draw_totals(&self, canvas: &mut Canvas<'_>, row: Rect, contest_rules: &ContestRules) {
        let (top_edge, _) = row.split_top(0.0);
        canvas.underline(BLACK, top_edge);
        let name = self.grid.name_cell(row).inset(PADDING, 0.0);
        canvas.text(Typeface::Bold, 12.0, name, "Total");
        self.draw_cells(canvas, row, |column| self.total(contest_rules, column));
    }

    fn draw_contest_figure(
        &self,
        canvas: &mut Canvas<'_>,
        row: Rect,
        contest: &ContestHeading,
        column: &Column,
    ) {
        let last_column = len_u16(self.rules.form().group_columns()).saturating_sub(1);
        let cell = self.grid.cell(row, last_column);
        let [english, spanish] = words::column_names(canvas.fonts, column);
        let name = if english == spanish {
            english
        } else {
            format!("{english} / {spanish}")
        };
        let label = row.split_left(cell.x).0.inset(PADDING, 0.0);
        canvas.text(Typeface::Bold, 10.0, label, &name);
        let id = contest.id.row_id();
        let figure = self.figure(column.id, Some(&id));
        draw_number(canvas, cell, self.box_count(column.id), figure);
        self.draw_blot_if_any(canvas, cell, column.id, &id);
    }
}

//! The figures of a sheet, in the order of phones and desks: the room, then a column for each number of a candidate.

use caucus::{ColumnId, GroupId, SheetRules, Unit};

use super::canvas::{BLACK, Canvas};
use super::layout::{self, Rect, SHEET_WIDE_LABEL_WIDTH, len_u16};
use super::{SheetPage, words};
use crate::pdf::fonts::Typeface;

/// The shade of every second row, which leads the eye from a name to its boxes.
const STRIPE_SHADE: f32 = 0.93;

/// A digit needs 4 mm. A cell without so much room for each digit is one box.
const MIN_BOX_WIDTH: f32 = 12.0;
const MAX_BOX_WIDTH: f32 = 22.0;

/// The space at the left and right in a cell.
pub(super) const PADDING: f32 = 4.0;

impl SheetPage<'_> {
    pub(super) fn draw_figures(&self, canvas: &mut Canvas<'_>) {
        let grid = self.grid;
        if grid.page == 1 {
            self.draw_sheet_wide_figures(canvas);
        }
        if self.rules.has_contests() {
            return self.draw_contests(canvas);
        }
        self.draw_header(canvas, words::CANDIDATE);
        let groups = self.rules.groups().iter().skip(grid.first_row.into());
        for (index, group) in (0..grid.rows_on_page).zip(groups) {
            let candidate = (&group.id, group.name.as_str());
            self.draw_candidate(canvas, grid.row(index), candidate, index % 2 == 1);
        }
        if grid.is_last_page() {
            self.draw_closing_rows(canvas);
        }
    }

    pub(super) fn draw_candidate(
        &self,
        canvas: &mut Canvas<'_>,
        row: Rect,
        (id, name): (&GroupId, &str),
        is_striped: bool,
    ) {
        let grid = self.grid;
        if is_striped {
            canvas.fill(STRIPE_SHADE, [row]);
        }
        let name = words::printable_name(canvas.fonts, name, id.as_str());
        let name_area = grid.name_cell(row).inset(PADDING, 0.0);
        canvas.text(Typeface::Plain, 12.0, name_area, &name);
        self.draw_cells(canvas, row, |column| self.figure(column, Some(id)));
        for (index, column) in (0..).zip(self.rules.form().group_columns()) {
            self.draw_blot_if_any(canvas, grid.cell(row, index), column.id, id);
        }
    }

    /// Covers the boxes of a cell, if it is the blotted one.
    pub(super) fn draw_blot_if_any(
        &self,
        canvas: &mut Canvas<'_>,
        cell: Rect,
        column: ColumnId,
        row: &GroupId,
    ) {
        if self.is_blotted(column, Some(row)) {
            let width = MAX_BOX_WIDTH * f32::from(self.box_count(column)) + 2.0 * PADDING;
            canvas.draw_blot(cell.split_left(width.min(cell.width)).0);
        }
    }

    fn draw_sheet_wide_figures(&self, canvas: &mut Canvas<'_>) {
        for (index, column) in (0..).zip(self.rules.form().room_columns()) {
            // The gap and the shade show which label belongs to which boxes.
            let gap = f32::from(index % 2 * 14);
            let (_, field) = layout::sheet_wide_cell(index).split_left(gap);
            canvas.fill(STRIPE_SHADE, [field.inset(0.0, 1.0)]);
            let (label, cell) = field.split_left(f32::from(SHEET_WIDE_LABEL_WIDTH) - gap);
            let names = words::column_names(canvas.fonts, column);
            draw_label(canvas, label, &names);
            let figure = self.figure(column.id, None);
            draw_number(canvas, cell, self.box_count(column.id), figure);
        }
    }

    pub(super) fn draw_header(&self, canvas: &mut Canvas<'_>, label: [&str; 2]) {
        let header = self.grid.header();
        draw_label(canvas, self.grid.name_cell(header), &label);
        for (index, column) in (0..).zip(self.rules.form().group_columns()) {
            let names = words::column_names(canvas.fonts, column);
            draw_label(canvas, self.grid.cell(header, index), &names);
        }
        canvas.underline(BLACK, header);
    }

    /// A row for a candidate who is added after printing, and the totals.
    fn draw_closing_rows(&self, canvas: &mut Canvas<'_>) {
        let grid = self.grid;
        let spare_row = grid.row(grid.rows_on_page);
        let totals = grid.row(grid.rows_on_page + 1);
        self.draw_spare_row(canvas, spare_row, "If added by HQ:\nSi lo añade la sede:");
        let total = if grid.page_count == 1 {
            "Total"
        } else {
            "Total of all pages / de todas las páginas"
        };
        let name_area = grid.name_cell(totals).inset(PADDING, 0.0);
        canvas.text(Typeface::Bold, 12.0, name_area, total);
        self.draw_cells(canvas, totals, |column| self.total(self.rules, column));
        canvas.underline(BLACK, totals);
    }

    pub(super) fn draw_spare_row(&self, canvas: &mut Canvas<'_>, row: Rect, hint: &str) {
        let name = self.grid.name_cell(row).inset(PADDING, 0.0);
        let (hint_area, _) = name.split_left(name.width / 2.0);
        canvas.text(Typeface::Plain, 6.5, hint_area, hint);
        self.draw_cells(canvas, row, |_| None);
        canvas.underline(BLACK, row);
    }

    /// The sum of a column over the candidates of one count.
    pub(super) fn total(&self, rules: &SheetRules, column: ColumnId) -> Option<u64> {
        rules.groups().iter().try_fold(0, |sum, group| {
            let row_id = rules.group_in_report(&group.id);
            self.figure(column, Some(&row_id))?.checked_add(sum)
        })
    }

    pub(super) fn draw_cells(
        &self,
        canvas: &mut Canvas<'_>,
        row: Rect,
        figure: impl Fn(ColumnId) -> Option<u64>,
    ) {
        for (index, column) in (0..).zip(self.rules.form().group_columns()) {
            let cell = self.grid.cell(row, index);
            draw_number(canvas, cell, self.box_count(column.id), figure(column.id));
        }
    }

    fn is_blotted(&self, column: ColumnId, group: Option<&GroupId>) -> bool {
        let blotted_cell = self.sheet.blotted_cell;
        blotted_cell.is_some_and(|cell| cell.column == column && cell.group.as_ref() == group)
    }

    pub(super) fn figure(&self, column: ColumnId, group: Option<&GroupId>) -> Option<u64> {
        let figures = self.sheet.figures?;
        (!self.is_blotted(column, group)).then(|| figures.number(column, group))
    }

    pub(super) fn box_count(&self, column: ColumnId) -> u16 {
        let size = self.sheet.unit.and_then(Unit::delegates_or_voters);
        let size_digits = size.map(|size| len_u16(size.to_string().as_bytes()));
        let result_sum = self.rules.form().result_sum();
        let is_result = result_sum.columns().any(|id| id == column);
        match self.rules.award() {
            Some(_) if is_result => size_digits.unwrap_or(3).max(2),
            Some(_) => 4,
            None => size_digits.unwrap_or(5).max(4),
        }
    }
}

/// A name in bold, with its Spanish below it if that differs.
fn draw_label(canvas: &mut Canvas<'_>, area: Rect, [english, spanish]: &[impl AsRef<str>; 2]) {
    let area = area.inset(PADDING, 2.0);
    let english = english.as_ref();
    let spanish = spanish.as_ref();
    if english == spanish {
        canvas.text(Typeface::Bold, 10.0, area, english);
    } else {
        let (upper, lower) = area.split_top(0.53 * area.height);
        canvas.text(Typeface::Bold, 10.0, upper, english);
        canvas.text(Typeface::Plain, 8.5, lower, spanish);
    }
}

pub(super) fn draw_number(canvas: &mut Canvas<'_>, cell: Rect, digits: u16, figure: Option<u64>) {
    let figure = figure.map_or_default(|figure| figure.to_string());
    let digits = digits.max(len_u16(figure.as_bytes()));
    let inner = cell.inset(PADDING, if cell.height < 24.0 { 1.5 } else { 3.0 });
    let width = (inner.width / f32::from(digits)).floor().min(MAX_BOX_WIDTH);
    if width < MIN_BOX_WIDTH {
        canvas.draw_boxes([inner]);
        if !figure.is_empty() {
            canvas.write_digits(inner, &figure);
        }
        return;
    }
    let (boxes, _) = inner.split_left(width * f32::from(digits));
    canvas.draw_boxes(boxes.columns(digits));
    for (area, digit) in boxes.columns(digits).rev().zip(figure.chars().rev()) {
        canvas.write_digits(area, &digit.to_string());
    }
}

//! Where the parts of a sheet are, in points from the centre of the upper left corner mark, with `y` downwards. The
//! drawing is the same on every size of paper.
//!
//! The pages that read photographs rely on the marks, [`QR_AREA`], [`sheet_wide_cell`] and [`Grid::cell`]. Row heights
//! and page breaks may change, because each page's code states them.

use caucus::{ElectionRules, SheetRules};

use super::contests::{Row, rows};

/// The distances between the centres of the corner marks. They leave 10 mm at the edges of both A4 and Letter.
pub(super) const WIDTH: u16 = 520;
pub(super) const HEIGHT: u16 = 716;

/// The side of a corner mark. 12 points around it stay white.
pub(super) const CORNER_MARK_SIDE: f32 = 18.0;

/// The dark part of the code. 16 points around it stay white.
pub(super) const QR_AREA: Rect = Rect::new(376.0, 0.0, 116.0, 116.0);

/// Figures and footnotes lie between these lines.
const BODY_TOP: u16 = 136;
pub(super) const BODY_BOTTOM: u16 = 584;

/// All names and signatures lie below this line, so that one rectangle covers them in a public copy.
pub(super) const SIGNATURES_TOP: f32 = 620.0;

pub(super) const SHEET_WIDE_LABEL_WIDTH: u16 = 160;
const SHEET_WIDE_HEIGHT: u16 = 28;

/// The height of the line for a game of chance.
pub(super) const TIEBREAK_HEIGHT: u16 = 28;

/// The greatest height of the footnotes. It leaves room for a row, the spare row and the totals.
pub(super) const MAX_FOOTNOTES_HEIGHT: u16 = 250;

/// Rows are 6 to 11 mm high. People cannot write in lower ones.
const MIN_ROW_HEIGHT: u16 = 18;
const MAX_ROW_HEIGHT: u16 = 32;

const MAX_COLUMN_WIDTH: u16 = 100;
const MIN_NAME_WIDTH: u16 = 130;

/// The spare row and the totals.
const CLOSING_ROWS: u16 = 2;

#[derive(Debug, Clone, Copy)]
pub(super) struct Rect {
    pub(super) x: f32,
    pub(super) y: f32,
    pub(super) width: f32,
    pub(super) height: f32,
}

impl Rect {
    pub(super) const fn new(x: f32, y: f32, width: f32, height: f32) -> Self {
        Self {
            x,
            y,
            width,
            height,
        }
    }

    /// A strip as wide as the sheet.
    pub(super) fn full_width(y: u16, height: u16) -> Self {
        Self::new(0.0, y.into(), WIDTH.into(), height.into())
    }

    pub(super) fn inset(self, x: f32, y: f32) -> Self {
        let width = self.width - 2.0 * x;
        let height = self.height - 2.0 * y;
        Self::new(self.x + x, self.y + y, width, height)
    }

    /// The left part with this width, and the rest.
    pub(super) fn split_left(self, width: f32) -> (Self, Self) {
        let rest = Self::new(self.x + width, self.y, self.width - width, self.height);
        (Self { width, ..self }, rest)
    }

    /// The upper part with this height, and the rest.
    pub(super) fn split_top(self, height: f32) -> (Self, Self) {
        let rest = Self::new(self.x, self.y + height, self.width, self.height - height);
        (Self { height, ..self }, rest)
    }

    /// Equal parts from left to right.
    pub(super) fn columns(self, parts: u16) -> impl DoubleEndedIterator<Item = Self> {
        let width = self.width / f32::from(parts);
        (0..parts).map(move |part| {
            Self::new(self.x + f32::from(part) * width, self.y, width, self.height)
        })
    }
}

/// The table of candidates on one page.
#[derive(Debug, Clone, Copy)]
pub(super) struct Grid {
    /// The page's number, from 1.
    pub(super) page: u16,
    pub(super) page_count: u16,
    /// The number of candidates on earlier pages. With contests it counts all kinds of rows, as `rows` does.
    pub(super) first_row: u16,
    /// The number of candidates on this page.
    pub(super) rows_on_page: u16,
    /// The upper edge of the first row.
    pub(super) top: u16,
    pub(super) row_height: u16,
    pub(super) column_width: u16,
    columns: u16,
    /// The number of rows that follow on the last page.
    closing_rows: u16,
}

impl Grid {
    pub(super) const fn is_last_page(self) -> bool {
        self.page == self.page_count
    }

    pub(super) fn header(self) -> Rect {
        let height = header_height(self.column_width);
        Rect::full_width(self.top - height, height)
    }

    pub(super) fn row(self, row: u16) -> Rect {
        Rect::full_width(self.top + row * self.row_height, self.row_height)
    }

    pub(super) fn name_cell(self, row: Rect) -> Rect {
        row.split_left(self.cell(row, 0).x).0
    }

    pub(super) fn cell(self, row: Rect, column: u16) -> Rect {
        let x = WIDTH - (self.columns - column) * self.column_width;
        Rect::new(x.into(), row.y, self.column_width.into(), row.height)
    }

    /// The space under the totals of the last page.
    pub(super) fn below_totals(self) -> Rect {
        let top = self.top + (self.rows_on_page + self.closing_rows) * self.row_height;
        Rect::full_width(top, BODY_BOTTOM.saturating_sub(top))
    }
}

/// A figure of the whole room with its label. They are on the first page, two on a line.
pub(super) fn sheet_wide_cell(index: u16) -> Rect {
    let x = WIDTH / 2 * (index % 2);
    let y = BODY_TOP + SHEET_WIDE_HEIGHT * (index / 2);
    let width = f32::from(WIDTH / 2);
    Rect::new(x.into(), y.into(), width, SHEET_WIDE_HEIGHT.into())
}

/// Breaks the table into as few pages as possible, and then makes its rows as high as possible.
pub(super) fn grids(rules: &ElectionRules, footnotes_height: u16) -> Vec<Grid> {
    let foot_height = footnotes_height + rules.award().map_or(0, |_| TIEBREAK_HEIGHT);
    let rows = rows(rules);
    let choices = (MIN_ROW_HEIGHT..=MAX_ROW_HEIGHT)
        .rev()
        .map(|pitch| paginate(rules, &rows, foot_height, pitch));
    choices.min_by_key(Vec::len).unwrap_or_default()
}

fn paginate(
    rules: &SheetRules,
    contest_rows: &[Row<'_>],
    foot_height: u16,
    pitch: u16,
) -> Vec<Grid> {
    let columns = len_u16(rules.form().group_columns());
    let (row_count, closing_rows) = if rules.has_contests() {
        (len_u16(contest_rows), 1)
    } else {
        (len_u16(rules.groups()), CLOSING_ROWS)
    };
    let begins_contest =
        |row: u16| matches!(contest_rows.get(usize::from(row)), Some(Row::Heading(..)));
    let column_width = MAX_COLUMN_WIDTH.min((WIDTH - MIN_NAME_WIDTH) / columns.max(1));
    let mut sheet_wide_height =
        len_u16(rules.form().room_columns()).div_ceil(2) * SHEET_WIDE_HEIGHT;
    let mut grids = Vec::new();
    let mut first_row = 0;
    while first_row < row_count {
        let top =
            BODY_TOP + std::mem::take(&mut sheet_wide_height) + 4 + header_height(column_width);
        let remaining = row_count - first_row;
        let height = BODY_BOTTOM - top;
        let rows = if (remaining + closing_rows) * pitch + foot_height <= height {
            remaining
        } else {
            // The totals are never alone on a page.
            let max_rows = (height / pitch).min(remaining - 1);
            // A contest is divided only if it has a page to itself.
            (1..=max_rows)
                .rfind(|rows| begins_contest(first_row + rows))
                .unwrap_or(max_rows)
        };
        let page = len_u16(&grids) + 1;
        grids.push(Grid {
            page,
            page_count: page,
            first_row,
            rows_on_page: rows,
            top,
            row_height: pitch,
            column_width,
            columns,
            closing_rows,
        });
        first_row += rows;
    }
    let page_count = len_u16(&grids);
    for grid in &mut grids {
        grid.page_count = page_count;
    }
    grids
}

// A later page always takes the last candidate, so `paginate` ends.
const _: () = assert!(
    BODY_TOP
        + 4
        + header_height(0)
        + (1 + CLOSING_ROWS) * MAX_ROW_HEIGHT
        + MAX_FOOTNOTES_HEIGHT
        + TIEBREAK_HEIGHT
        <= BODY_BOTTOM
);

/// The names of narrow columns need more lines.
const fn header_height(column_width: u16) -> u16 {
    if column_width < MAX_COLUMN_WIDTH {
        42
    } else {
        28
    }
}

/// The length of a list that the rules limit.
pub(super) fn len_u16<T>(items: &[T]) -> u16 {
    u16::try_from(items.len()).unwrap_or(u16::MAX)
}

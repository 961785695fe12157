//! Tables without borders and trailing spaces, so that they can be copied.

use comfy_table::{CellAlignment, Table, presets};

use super::Joined;

/// Formats rows below their column names. Columns of numbers are aligned to the right.
pub(crate) fn table<'h>(
    header: impl IntoIterator<Item = &'h str>,
    rows: impl IntoIterator<Item = impl Into<Vec<String>>>,
) -> String {
    let rows: Vec<Vec<String>> = rows.into_iter().map(Into::into).collect();
    let is_digit = |character: char| character.is_ascii_digit();
    let is_number = |cell: &String| cell.chars().all(|it| is_digit(it) || "-.?".contains(it));
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    table.set_header(header);
    for (index, column) in table.column_iter_mut().enumerate() {
        let cells = || rows.iter().filter_map(|row| row.get(index));
        if cells().all(is_number) && cells().any(|cell| cell.contains(is_digit)) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.add_rows(rows);
    let lines = table.lines().map(|it| it.trim_end().to_owned());
    lines.joined("\n")
}

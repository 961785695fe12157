//! Tables without borders and trailing spaces, so that they can be copied.

use comfy_table::{CellAlignment, Table, presets};

/// Formats rows below their column names. Columns of numbers are aligned to the right.
pub(crate) fn table<'h>(
    header: impl IntoIterator<Item = &'h str>,
    rows: impl IntoIterator<Item = impl Into<Vec<String>>>,
) -> String {
    let rows: Vec<Vec<String>> = rows.into_iter().map(Into::into).collect();
    let is_number = |cell: &String| {
        let mut characters = cell.chars();
        characters.all(|character| character.is_ascii_digit() || "-.?".contains(character))
    };
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    table.set_header(header);
    for (index, column) in table.column_iter_mut().enumerate() {
        let cells = || rows.iter().filter_map(|row| row.get(index));
        if cells().all(is_number)
            && cells().any(|cell| cell.contains(|character: char| character.is_ascii_digit()))
        {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.add_rows(rows);
    let lines: Vec<_> = table.lines().collect();
    let lines = lines.iter().map(|line| line.trim_end());
    lines.collect::<Vec<_>>().join("\n")
}

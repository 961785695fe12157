//! Puts a sheet together from the sheets of its contests, which share the numbers of the room.

use std::collections::BTreeMap;

use caucus::{Cell, ContestRules, Worksheet};

pub(super) fn whole_cells(part: &ContestRules, sheet: &Worksheet) -> Vec<(Cell, u64)> {
    let cells = sheet.cells().iter();
    cells
        .map(|(cell, number)| (part.whole_cell(cell), *number))
        .collect()
}

pub(super) fn shared_cells(part: &ContestRules, sheet: &Worksheet) -> Vec<(Cell, u64)> {
    let mut cells = whole_cells(part, sheet);
    cells.retain(|(cell, _)| cell.group.is_none());
    cells
}

/// A sheet of `part` with the room and the column totals of `model`, the sheet of another contest. Each of its rows is a
/// sum of the model's rows, so it passes the same checks.
pub(super) fn derive_sheet(part: &ContestRules, model: &Worksheet) -> Worksheet {
    let initial_cells = part.cells().map(|cell| {
        let number = model.get(&cell).filter(|_| cell.group.is_none());
        (cell, number.copied().unwrap_or_default())
    });
    let mut cells: BTreeMap<Cell, u64> = initial_cells.collect();
    for column in part.form().group_columns() {
        let groups = part.groups().iter().cycle();
        for ((_, number), group) in model.column(column.id).iter().zip(groups) {
            *cells.entry(Cell::of(column.id, &group.id)).or_default() += number;
        }
    }
    Worksheet::new(cells, Vec::new())
}

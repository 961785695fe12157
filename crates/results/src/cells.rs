//! The figures of a unit or an area, cell by cell, as the tables and the NIST file write them. `expected.rs`
//! takes the expected figures from the publication and does not use this module.

use caucus::{Basis, Column, ColumnId, GroupId, ResultRow, SheetRules};

use crate::expected::sde_of;
use crate::publication::Figures;

pub(crate) type ExportCell = (Basis, ColumnId, String);

/// One group's figures in an area, or the room's.
pub(crate) fn area_cells(rules: &SheetRules, basis: Basis, row: &ResultRow) -> Vec<ExportCell> {
    let columns = columns_of(rules, row);
    let numbers = columns.iter().zip(&row.numbers);
    let numbers = numbers.map(|(column, number)| (basis, column.id, number.to_string()));
    let sde_cell = rules
        .award()
        .map(|_| (basis, ColumnId::SDE, row.sde.decimal(4)));
    numbers.chain(sde_cell).collect()
}

/// One group's figures at a unit: those reported, then those that the rules of an award give. The rules never
/// change the numbers of people.
pub(crate) fn unit_group_cells(
    rules: &SheetRules,
    figures: &Figures,
    group: &GroupId,
) -> Vec<ExportCell> {
    let sheet = &figures.worksheet;
    let columns = rules.form().group_columns().iter();
    let cells = columns.map(|column| {
        let number = sheet.number(column.id, Some(group));
        (Basis::Reported, column.id, number.to_string())
    });
    let mut cells: Vec<ExportCell> = cells.collect();
    if rules.award().is_some() {
        let delegates = figures.recomputed_award.by_group.get(group).to_string();
        let sde = sde_of(&figures.sde, group).decimal(4);
        cells.push((Basis::Reported, ColumnId::SDE, sde));
        let result_columns = rules.form().result_sum().columns();
        cells.extend(result_columns.map(|column| (Basis::Recomputed, column, delegates.clone())));
        let recomputed_sde = sde_of(&figures.recomputed_sde, group).decimal(4);
        cells.push((Basis::Recomputed, ColumnId::SDE, recomputed_sde));
    }
    cells
}

/// The columns that the numbers of `row` stand in.
pub(crate) fn columns_of<'r>(rules: &'r SheetRules, row: &ResultRow) -> &'r [Column] {
    match &row.group {
        Some(_) => rules.form().group_columns(),
        None => rules.form().room_columns(),
    }
}

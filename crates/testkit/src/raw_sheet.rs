//! Turns checked figures back into the form in which people write them.

use caucus::{RawTie, RawWorksheet, UnitId, Worksheet};

pub fn raw_sheet(unit: &UnitId, worksheet: &Worksheet) -> RawWorksheet {
    let mut sheet = RawWorksheet {
        unit: unit.to_string(),
        ..RawWorksheet::default()
    };
    for (cell, number) in worksheet.cells() {
        let row = match &cell.group {
            Some(group) => sheet.groups.entry(group.to_string()).or_default(),
            None => &mut sheet.room,
        };
        // Every permitted count fits into an `i64`.
        row.extend(i64::try_from(*number).map(|number| (cell.column.to_string(), number)));
    }
    let ties = worksheet.ties.iter().map(|tie| RawTie {
        kind: tie.kind(),
        groups: tie.groups().iter().map(ToString::to_string).collect(),
        settled_for: tie.settled_for().to_string(),
        chance: tie.chance(),
    });
    sheet.ties = ties.collect();
    sheet
}

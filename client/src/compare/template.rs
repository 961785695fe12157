//! An empty table for a campaign's figures.

use caucus::{Roster, Rules};
use export::page::area_name;
use export::{as_name, as_text};

use super::headings::cell_name;

/// A CSV file with one row for each unit and one column for each cell, in the order of the paper sheet. It begins with
/// a byte order mark, without which Excel misreads accents.
pub fn template(rules: &Rules, roster: &Roster) -> Result<Vec<u8>, csv::Error> {
    let mut table = csv::Writer::from_writer(Vec::from("\u{feff}"));
    let cells = rules.cells().map(|cell| as_text(&cell_name(rules, &cell)));
    let places = ["Precinct ID", "County", "Precinct name"].map(str::to_owned);
    table.write_record(places.into_iter().chain(cells))?;
    let mut units: Vec<_> = roster.units().filter(|unit| !unit.id.is_canary()).collect();
    units.sort_by_key(|unit| area_name(roster, rules, unit));
    for unit in units {
        let places = [
            as_text(unit.id.as_str()),
            as_name("County", area_name(roster, rules, unit)),
            as_name("Precinct", &unit.name),
        ];
        table.write_record(
            places
                .into_iter()
                .chain(rules.cells().map(|_| String::new())),
        )?;
    }
    Ok(table
        .into_inner()
        .map_err(csv::IntoInnerError::into_error)?)
}

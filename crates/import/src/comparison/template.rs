//! An empty table for a campaign's figures.

use caucus::{Cell, ContestRules, ElectionRules, Roster};
use results::page::area_name;
use results::{csv_name, csv_text};

use super::headings::cell_name;

/// A CSV file with one row for each unit and one column for each cell, in the order of the paper sheet. It begins with
/// a byte order mark, without which Excel misreads accents.
pub fn template(rules: &ElectionRules, roster: &Roster) -> csv::Result<Vec<u8>> {
    write_csv(rules, roster, &rules.cells().collect::<Vec<_>>())
}

/// As [`template`], with only the units and cells of one contest. Its headings name the contest.
pub fn contest_template(
    rules: &ElectionRules,
    roster: &Roster,
    contest: &ContestRules,
) -> csv::Result<Vec<u8>> {
    let cells = contest.cells().map(|it| contest.cell_in_report(&it));
    let cells: Vec<Cell> = cells.collect();
    write_csv(rules, &roster.of_contest(rules, contest), &cells)
}

/// A cell that is not on a unit's sheet has `n/a`.
fn write_csv(rules: &ElectionRules, roster: &Roster, cells: &[Cell]) -> csv::Result<Vec<u8>> {
    let mut table = csv::Writer::from_writer(Vec::from("\u{feff}"));
    let names = cells.iter().map(|cell| csv_text(&cell_name(rules, cell)));
    let labels = ["Precinct ID", "County", "Precinct name"].map(str::to_owned);
    table.write_record(labels.into_iter().chain(names))?;
    let mut units: Vec<_> = roster.real_units().collect();
    units.sort_by_key(|unit| area_name(roster, rules, unit));
    for unit in units {
        let labels = [
            csv_text(unit.id.as_str()),
            csv_name("County", area_name(roster, rules, unit)),
            csv_name("Precinct", &unit.name),
        ];
        let unit_rules = rules.of_unit(unit);
        let figures = cells.iter().map(|cell| match &cell.group {
            Some(group) if unit_rules.row_name(group).is_none() => "n/a".to_owned(),
            Some(_) | None => String::new(),
        });
        table.write_record(labels.into_iter().chain(figures))?;
    }
    table.into_inner().map_err(|it| it.into_error().into())
}

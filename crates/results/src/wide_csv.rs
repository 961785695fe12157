//! The wide table: one row for each unit, for spreadsheets.
//!
//! The first columns describe the unit and its standing, as in the tidy table. Then come the numbers of the
//! room and, in an award, `undecided`. Then come the figures of each group, with the group's id in the
//! heading. In Iowa 2020:
//!
//! ```text
//! attendees | undecided
//! <group> first | final | delegates | sde | recomputed delegates | recomputed sde
//! result_status | certified_at | test_line | fips_code | outcome_text | outcome_elected | outcome_passed | outcome_final
//! ```
//!
//! Zeros are written. A unit that is silent or withheld has empty cells from the room's numbers on. The table
//! has no areas, so that a spreadsheet cannot add them to the units by mistake.

use caucus::{Column, SheetRules, Unit};

use crate::expected::{Field, join_words};
use crate::names::csv_text;
use crate::publication::{Publication, UnitRow};
use crate::tidy_csv::sheet_figures;

const HEADER: [&str; 14] = [
    "election",
    "mode",
    "log_size",
    "unit",
    "level",
    "name",
    "within",
    "published",
    "standing",
    "marks",
    "findings",
    "seq",
    "leaf",
    "leaf_hash",
];

pub(crate) fn write(publication: &Publication) -> Result<Vec<u8>, csv::Error> {
    let mut table = crate::csv_table();
    let rules = &publication.rules;
    let headings = figure_headings(rules);
    let figure_names = headings.iter().map(String::as_str);
    let header = HEADER.into_iter().chain(figure_names);
    let header = header.chain(["result_status", "certified_at", "test_line", "fips_code"]);
    table.write_record(header.chain(Field::OUTCOME_FIELDS.map(Field::as_str)))?;
    let outcome = publication.outcome_cells().map(|it| csv_text(&it));
    let certified_at = publication.certified_at.map_or_default(|it| it.to_string());
    let status = [publication.file_status().to_string(), certified_at];
    for (unit, row) in publication.unit_rows() {
        let figures = match row.report.figures() {
            Some(figures) => {
                let cells = sheet_figures(rules, figures).into_iter();
                cells.map(|(.., figure)| figure).collect()
            }
            None => vec![String::new(); headings.len()],
        };
        let description = unit_description_cells(publication, unit, row);
        let cells = description.into_iter().chain(figures);
        let fips = publication.fips(publication.county_or_pool_of(unit));
        // No file has the test line, so its column is empty.
        let location = ["", fips.unwrap_or_default()].map(str::to_owned);
        let cells = cells.chain(status.clone()).chain(location);
        table.write_record(cells.chain(outcome.clone()))?;
    }
    crate::csv_bytes(table)
}

/// The headings of all figures, in the order of [`sheet_figures`].
fn figure_headings(rules: &SheetRules) -> Vec<String> {
    let form = rules.form();
    let name = |column: &Column| column.id.to_string();
    let mut headings: Vec<String> = form.room_columns().iter().map(name).collect();
    let mut group_headings: Vec<String> = form.group_columns().iter().map(name).collect();
    if rules.award().is_some() {
        headings.push("undecided".to_owned());
        group_headings.push("sde".to_owned());
        let result_columns = form.result_sum().columns();
        group_headings.extend(result_columns.map(|column| format!("recomputed {column}")));
        group_headings.push("recomputed sde".to_owned());
    }
    for group in rules.groups() {
        headings.extend(group_headings.iter().map(|it| format!("{} {it}", group.id)));
    }
    headings
}

fn unit_description_cells(publication: &Publication, unit: &Unit, row: &UnitRow) -> [String; 14] {
    let head = row.report.head();
    [
        publication.election.to_string(),
        publication.mode.to_string(),
        publication.log_head.size.to_string(),
        row.unit.to_string(),
        unit.kind.as_str().to_owned(),
        csv_text(&unit.name),
        publication.roster.area_of(unit).to_owned(),
        row.report.publish_state().to_string(),
        row.standing.to_string(),
        join_words(&row.marks),
        join_words(&row.findings),
        head.map_or_default(|head| head.seq.to_string()),
        head.map_or_default(|head| head.index.to_string()),
        head.map_or_default(|head| head.hash.to_hex()),
    ]
}

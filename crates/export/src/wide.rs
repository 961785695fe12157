//! The wide table: one row for each unit, for spreadsheets.
//!
//! The first columns describe the unit and its standing, as in the tidy table. Then come the numbers of the
//! room and, in an award, `undecided`. Then come the figures of each group, with the group's id in the
//! heading. In Iowa 2020:
//!
//! ```text
//! attendees | undecided
//! <group> first | final | delegates | sde | recomputed delegates | recomputed sde
//! result_status | certified_at
//! ```
//!
//! Zeros are written. A unit that is silent or withheld has empty cells from the room's numbers on. The table
//! has no areas, so that a spreadsheet cannot add them to the units by mistake.

use caucus::{Rules, Unit};

use crate::cells::of_unit;
use crate::facts::{certified_at, joined};
use crate::publication::{Publication, UnitRow};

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

/// The table's bytes.
pub(crate) fn write(publication: &Publication) -> Result<Vec<u8>, csv::Error> {
    let mut table = crate::csv_table();
    for column in HEADER {
        table.write_field(column)?;
    }
    let rules = &publication.rules;
    let room = rules.form().room();
    for column in room {
        table.write_field(column.id.as_str())?;
    }
    if rules.award().is_some() {
        table.write_field("undecided")?;
    }
    let headings = headings(rules);
    for group in rules.groups() {
        for column in &headings {
            table.write_field(format!("{} {column}", group.id))?;
        }
    }
    table.write_field("result_status")?;
    table.write_field("certified_at")?;
    table.write_record(None::<&[u8]>)?;
    for (unit, row) in publication.listed() {
        for text in facts(publication, unit, row) {
            table.write_field(text)?;
        }
        let figures = row.report.figures();
        for column in room {
            let number = figures.map(|figures| figures.worksheet.number(column.id, None));
            table.write_field(number.map(|number| number.to_string()).unwrap_or_default())?;
        }
        if rules.award().is_some() {
            let undecided = figures.map(|figures| figures.recomputed.undecided.to_string());
            table.write_field(undecided.unwrap_or_default())?;
        }
        for group in rules.groups() {
            match figures {
                None => headings.iter().try_for_each(|_| table.write_field(""))?,
                Some(figures) => {
                    for (.., figure) in of_unit(rules, figures, &group.id) {
                        table.write_field(figure)?;
                    }
                }
            }
        }
        table.write_field(publication.status().as_str())?;
        table.write_field(certified_at(publication))?;
        table.write_record(None::<&[u8]>)?;
    }
    table
        .into_inner()
        .map_err(|error| error.into_error().into())
}

/// The headings of a group's figures, in the order of [`of_unit`].
fn headings(rules: &Rules) -> Vec<String> {
    let columns = rules.form().columns().iter();
    let mut headings: Vec<String> = columns.map(|column| column.id.to_string()).collect();
    if rules.award().is_some() {
        headings.push("sde".to_owned());
        let result = rules.form().result().columns();
        headings.extend(result.map(|column| format!("recomputed {column}")));
        headings.push("recomputed sde".to_owned());
    }
    headings
}

fn facts(publication: &Publication, unit: &Unit, row: &UnitRow) -> [String; 14] {
    let head = row.report.head();
    [
        publication.election.to_string(),
        publication.mode.to_string(),
        publication.log.size.to_string(),
        row.unit.to_string(),
        unit.kind.as_str().to_owned(),
        crate::names::as_text(&unit.name),
        unit.kind.area().to_owned(),
        row.report.published().to_string(),
        row.standing.to_string(),
        joined(&row.marks),
        joined(&row.findings),
        head.map(|head| head.seq.to_string()).unwrap_or_default(),
        head.map(|head| head.leaf.to_string()).unwrap_or_default(),
        head.map(|head| head.hash.to_hex()).unwrap_or_default(),
    ]
}

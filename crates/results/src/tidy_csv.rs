//! The tidy table: one row for each figure, with everything that is known about it.
//!
//! ```text
//! election mode log_size   the contest, `live` or `rehearsal`, the log's size: in every row
//! level place name within  precinct, satellite, county, pool, district, state or national; its id and
//!                          name; the county or pool of a unit, the district of a county or pool
//! published standing marks findings      of a unit; several words with a space between them
//! seq leaf leaf_hash       of a unit: version of its sheet, place in the log, hash of the leaf
//! units reported verified  of an area: units of the roster, released ones, verified ones of these
//! basis group set figure   reported, recomputed or verified; the group, or none for a number of the room; the
//!                          column of the form, `sde`, `undecided`, or `being_checked` for national delegates; the number
//! result_status certified_at   unofficial, certified, or corrected since; when two publishers certified: in every row
//! precincts_total precincts_reported precincts_confirmed precincts_percent_reported   of an area
//! test_line fips_code      always empty; the code of a county, or of a unit's county
//! outcome_text outcome_elected outcome_passed outcome_final   in the rows of the state
//! ```
//!
//! Zeros are written. A unit that is silent or withheld has one row without a figure, and so has an area in
//! which nothing was counted. Only an award has `sde`, `undecided` and the recomputed basis. On the
//! recomputed basis a unit has only delegates and `sde`, because its numbers of people are the reported ones.
//! A unit counts on the verified basis if its standing is verified.

use std::borrow::Cow;

use caucus::{Basis, DistrictId, GroupId, SheetRules};
use serde::Serialize;

use crate::areas::{Area, area_rows, areas};
use crate::cells::{ExportCell, area_cells, unit_group_cells};
use crate::expected::join_words;
use crate::names::csv_text;
use crate::place::PlaceId;
use crate::publication::{Figures, Publication};

/// A row; its fields are the columns, in their order.
#[derive(Default, Serialize)]
struct CsvRow<'a> {
    election: &'a str,
    mode: &'static str,
    log_size: u64,
    level: &'static str,
    place: &'a str,
    name: String,
    within: &'a str,
    published: &'static str,
    standing: &'static str,
    marks: String,
    findings: String,
    seq: Option<u64>,
    leaf: Option<u64>,
    leaf_hash: String,
    units: Option<u64>,
    reported: Option<u64>,
    verified: Option<u64>,
    basis: &'static str,
    group: &'a str,
    set: Cow<'a, str>,
    figure: String,
    result_status: &'static str,
    certified_at: String,
    precincts_total: Option<u64>,
    precincts_reported: Option<u64>,
    precincts_confirmed: Option<u64>,
    precincts_percent_reported: String,
    test_line: Option<bool>,
    fips_code: Option<&'static str>,
    outcome_text: String,
    outcome_elected: String,
    outcome_passed: String,
    outcome_final: String,
}

/// A figure: basis, group, set and number. The group is empty for a figure of the room.
type LabelledFigure<'a> = (Basis, &'a str, Cow<'a, str>, String);

pub(crate) fn write(publication: &Publication) -> Result<Vec<u8>, csv::Error> {
    let mut table = crate::csv_table();
    let result_status = publication.file_status();
    let base_row = |level, place| CsvRow {
        election: publication.election.as_str(),
        mode: publication.mode.as_str(),
        log_size: publication.log_head.size.get(),
        result_status,
        certified_at: publication.certified_at.map_or_default(|it| it.to_string()),
        level,
        place,
        ..CsvRow::default()
    };
    for area in areas(publication) {
        let row = base_row(area.place.level.as_str(), area.place.id);
        let row = area_row(publication, &area, row);
        let mut figures = Vec::new();
        for basis in Basis::ALL {
            for row in area_rows(publication, basis, area.place).unwrap_or_default() {
                let group = row.group.as_ref().map_or("", GroupId::as_str);
                let cells = area_cells(&publication.rules, basis, row);
                figures.extend(group_figures(group, cells));
            }
        }
        write_rows(&mut table, row, figures)?;
    }
    for (basis, rows) in &publication.national_delegates {
        for row in rows {
            let group = row.group.as_str();
            let figure = (*basis, group, "delegates".into(), row.delegates.to_string());
            let row = base_row("national", &row.category);
            write_rows(&mut table, row, vec![figure])?;
        }
    }
    for (part, seats) in &publication.national_in_doubt {
        let count = seats.to_string();
        let figure = (Basis::Reported, "", "being_checked".into(), count);
        write_rows(&mut table, base_row("national", part), vec![figure])?;
    }
    for (unit, unit_row) in publication.unit_rows() {
        let head = unit_row.report.head();
        let row = CsvRow {
            name: csv_text(&unit.name),
            within: publication.roster.area_of(unit),
            published: unit_row.report.publish_state().as_str(),
            standing: unit_row.standing.as_str(),
            marks: join_words(&unit_row.marks),
            findings: join_words(&unit_row.findings),
            seq: head.map(|head| head.seq),
            leaf: head.map(|head| head.index.get()),
            leaf_hash: head.map_or_default(|head| head.hash.to_hex()),
            fips_code: publication.fips(publication.county_or_pool_of(unit)),
            ..base_row(unit.kind.as_str(), unit.id.as_str())
        };
        let figures = unit_row.report.figures();
        let figures = figures.map(|figures| sheet_figures(&publication.rules, figures));
        write_rows(&mut table, row, figures.unwrap_or_default())?;
    }
    crate::csv_bytes(table)
}

fn area_row<'a>(publication: &Publication, area: &Area<'a>, row: CsvRow<'a>) -> CsvRow<'a> {
    let outcome = (area.place == PlaceId::STATE).then(|| publication.outcome_cells());
    let [outcome_text, outcome_elected, outcome_passed, outcome_final] =
        outcome.unwrap_or_default().map(|it| csv_text(&it));
    CsvRow {
        precincts_total: Some(area.counts.units),
        precincts_reported: Some(area.counts.reported),
        precincts_confirmed: Some(area.counts.verified),
        precincts_percent_reported: area.counts.percent_reporting(),
        fips_code: publication.fips(area.place),
        outcome_text,
        outcome_elected,
        outcome_passed,
        outcome_final,
        name: csv_text(area.name),
        within: area.district.map_or("", DistrictId::as_str),
        units: Some(area.counts.units),
        reported: Some(area.counts.reported),
        verified: Some(area.counts.verified),
        ..row
    }
}

/// The figures of a unit: those of the room, then group by group.
pub(crate) fn sheet_figures<'a>(
    rules: &'a SheetRules,
    figures: &Figures,
) -> Vec<LabelledFigure<'a>> {
    let sheet_wide = rules.form().room_columns().iter().map(|column| {
        let number = figures.worksheet.number(column.id, None).to_string();
        (Basis::Reported, "", column.id.as_str().into(), number)
    });
    let undecided = rules.award().map(|_| {
        let undecided = figures.recomputed_award.undecided.to_string();
        (Basis::Recomputed, "", "undecided".into(), undecided)
    });
    let groups = rules.groups().iter();
    let groups = groups
        .flat_map(|it| group_figures(it.id.as_str(), unit_group_cells(rules, figures, &it.id)));
    sheet_wide.chain(undecided).chain(groups).collect()
}

fn group_figures(group: &str, cells: Vec<ExportCell>) -> impl Iterator<Item = LabelledFigure<'_>> {
    let cells = cells.into_iter();
    cells.map(move |(basis, column, figure)| (basis, group, column.to_string().into(), figure))
}

/// Writes a row for each figure. If there are none, writes one row without a figure.
fn write_rows<'a>(
    table: &mut csv::Writer<Vec<u8>>,
    mut row: CsvRow<'a>,
    figures: Vec<LabelledFigure<'a>>,
) -> Result<(), csv::Error> {
    if figures.is_empty() {
        return table.serialize(row);
    }
    for (basis, group, column, figure) in figures {
        row.basis = basis.as_str();
        row.group = group;
        row.set = column;
        row.figure = figure;
        table.serialize(&row)?;
    }
    Ok(())
}

//! The file for the press: a table for people, with names instead of ids.
//!
//! ```text
//! Level | County | Precinct | Status | Precincts included | Precincts | <room>… | <Candidate>, <column>… | Note | Election | Results | As of
//! Contest | Percent of precincts | FIPS | Outcome | Elected | Passed | Final | <Candidate>, National delegates… | Open national delegates
//! National delegates being checked | <Candidate>, Quota… | Votes that move a delegate | How the delegates are divided
//! ```
//!
//! The first row is the total, then come the counties and pools, the precincts, those that were closed or merged, and
//! the parts of the national delegates: the districts, then those that the whole state divides.
//! Only a contest with such delegates has their columns. Cells of unpublished figures are
//! empty. The test line has no row. The file is CSV in UTF-8 with a byte order mark, without which Excel misreads accents.
//! Only an election with several contests has the column `Contest`. Only the total has the outcome. An area with a
//! split precinct has no sum of the ballots cast, because some of them lack the contest. Precincts without a county have
//! an empty cell `County`, and no county's row includes them.

use std::collections::BTreeMap;

use caucus::{
    Basis, Column, ColumnId, ContestRules, Group, GroupId, Part, SheetRules, Standing, Unit,
};
use ledger::RemovedUnit;
use receipt::ElectionKind;

use crate::areas::{area_rows, percent_rounded_down};
use crate::delegates::DelegatePart;
use crate::expected::sde_of;
use crate::names::{area_name, csv_name, csv_text};
use crate::place::{Level, PlaceId};
use crate::publication::{Publication, ShownReport, UnitRow};

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

const FIRST_HEADINGS: [&str; 6] = [
    "Level",
    "County",
    "Precinct",
    "Status",
    "Precincts included",
    "Precincts",
];
const LAST_HEADINGS: [&str; 4] = ["Note", "Election", "Results", "As of"];
const CONTEST_HEADING: &str = "Contest";
const EXTRA_HEADINGS: [&str; 6] = [
    "Percent of precincts",
    "FIPS",
    "Outcome",
    "Elected",
    "Passed",
    "Final",
];

#[derive(Debug, thiserror::Error)]
pub enum PressFault {
    /// It cannot be written or read as a table.
    #[error("the press file is not a table")]
    Table(#[from] csv::Error),
    /// A cell differs from the publication, or a sum from its precincts.
    #[error("the press file differs from the results in `{0}`")]
    Differs(String),
    /// The publication is that of a whole election with contests.
    #[error("{}", crate::fault::ONE_CONTEST_ONLY)]
    SeveralContests,
}

struct FigureColumn<'a> {
    heading: String,
    column: ColumnId,
    group: Option<&'a GroupId>,
}

type UnitWithRow<'a> = (&'a Unit, &'a UnitRow);

/// Writes the file, reads it back, and compares its figures with the sheets.
pub(crate) fn write_checked(publication: &Publication) -> Result<Vec<u8>, PressFault> {
    let rules = publication.rules.only_contest();
    let rules = rules.ok_or(PressFault::SeveralContests)?;
    let bytes = write(publication, rules)?;
    check_sums(publication, rules, &bytes)?;
    Ok(bytes)
}

fn write(publication: &Publication, rules: &ContestRules) -> Result<Vec<u8>, csv::Error> {
    let columns = figure_columns(publication);
    let mut table = crate::csv_table();
    let headings = columns.iter().map(|column| column.heading.as_str());
    let headings = FIRST_HEADINGS.into_iter().chain(headings);
    let contest = publication.rules.contest_heading().map(|_| CONTEST_HEADING);
    let headings = headings.chain(LAST_HEADINGS).chain(contest);
    let national_headings = delegate_headings(rules);
    let headings = headings.chain(EXTRA_HEADINGS);
    table.write_record(headings.chain(national_headings.iter().map(String::as_str)))?;
    let outcome = publication.outcome(rules);
    let parts = outcome.map_or_default(|it| DelegatePart::all(&it.ranking));
    let units: Vec<UnitWithRow<'_>> = publication.unit_rows().collect();
    let areas = by_area(publication);
    let repeated_cells: Vec<String> = repeated_cells(publication).collect();
    let mut write_row = |cells: Vec<String>, mut extra: Vec<String>| {
        extra.resize(
            EXTRA_HEADINGS.len() + national_headings.len(),
            String::new(),
        );
        table.write_record(cells.iter().chain(&repeated_cells).chain(&extra))
    };
    let figures = |label, place, units: &[UnitWithRow<'_>]| {
        area_row(publication, rules, &columns, (label, place), units)
    };
    let extra = |place, units: &[UnitWithRow<'_>]| extra_cells(publication, place, units);
    let total_extra = [
        extra(PlaceId::STATE, &units),
        outcome_cells(publication),
        delegate_cells(rules, &parts),
    ];
    write_row(
        figures(["Total".into(), String::new()], PlaceId::STATE, &units),
        total_extra.concat(),
    )?;
    for ((name, place), units) in areas.iter().filter(|((name, _), _)| !name.is_empty()) {
        let label = ["County".into(), csv_name("County", name)];
        write_row(figures(label, *place, units), extra(*place, units))?;
    }
    for ((name, place), units) in &areas {
        for unit in units {
            let row = unit_row(&publication.rules, &columns, name, *unit);
            write_row(row, extra(*place, &[*unit]))?;
        }
    }
    for removed in &publication.removed_units {
        write_row(removed_row(publication, &columns, removed), Vec::new())?;
    }
    let sized_parts = rules.national_rule().map_or_default(|it| it.parts());
    for (part, _) in sized_parts.iter().filter(|(_, seats)| seats.get() > 0) {
        let (level, place, units) = area_of_part(publication, rules, part, &units);
        let mut cells = extra(place, &units);
        cells.resize(EXTRA_HEADINGS.len(), String::new());
        let own_part = parts.iter().find(|it| it.part == *part);
        cells.extend(own_part.map_or_default(|it| part_cells(rules, it)));
        write_row(figures([level.into(), part.name()], place, &units), cells)?;
    }
    Ok([BYTE_ORDER_MARK, &crate::csv_bytes(table)?].concat())
}

/// The precincts of each county and pool, ascending by its name.
fn by_area(publication: &Publication) -> BTreeMap<(&str, PlaceId<'_>), Vec<UnitWithRow<'_>>> {
    let mut areas: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (unit, row) in publication.unit_rows() {
        let place = publication.county_or_pool_of(unit);
        let name = area_name(&publication.roster, &publication.rules, unit);
        areas.entry((name, place)).or_default().push((unit, row));
    }
    areas
}

/// The level of a part's row, and the place and precincts whose votes divide it.
fn area_of_part<'a>(
    publication: &Publication,
    rules: &ContestRules,
    part: &'a Part,
    units: &[UnitWithRow<'a>],
) -> (&'static str, PlaceId<'a>, Vec<UnitWithRow<'a>>) {
    let mut units = units.to_vec();
    match part {
        Part::District(id) if !id.is_statewide() => {
            units.retain(|(unit, _)| publication.roster.district_of(rules, unit) == Some(id));
            ("District", Level::District.with_id(id.as_str()), units)
        }
        Part::District(_) | Part::Seats | Part::AtLarge | Part::PartyLeaders => {
            ("Delegates", PlaceId::STATE, units)
        }
    }
}

/// Empty without national delegates.
fn delegate_headings(rules: &ContestRules) -> Vec<String> {
    let for_each = |what: &'static str| {
        let groups = rules.groups().iter();
        groups.map(move |it| csv_text(&format!("{}, {what}", it.name)))
    };
    if rules.national_rule().is_none() {
        return Vec::new();
    }
    let mut headings: Vec<String> = for_each("National delegates").collect();
    headings.push("Open national delegates".to_owned());
    headings.push("National delegates being checked".to_owned());
    headings.extend(for_each("Quota"));
    headings.push("Votes that move a delegate".to_owned());
    headings.push("How the delegates are divided".to_owned());
    headings
}

/// Each group's delegates in these parts, the open ones, and those that are being checked. Empty without a part. A
/// number that is not known yet has an empty cell.
fn delegate_cells(rules: &SheetRules, parts: &[DelegatePart]) -> Vec<String> {
    let of_groups = rules.groups().iter().map(|group| {
        let lines = parts.iter().flat_map(|it| &it.lines);
        let lines = lines.filter(|it| it.group == group.id.as_str());
        let counts = lines.map(|it| it.delegates);
        let sum: u64 = counts.clone().flatten().sum();
        Some(sum).filter(|sum| *sum > 0 || counts.clone().all(|it| it.is_some()))
    });
    let open = parts.iter().map(|it| it.open).sum();
    let being_checked = parts.iter().map(|it| it.being_checked).sum();
    let counts = of_groups.chain([Some(open), Some(being_checked)]);
    let cells = counts.map(|count| count.map_or_default(|it| it.to_string()));
    cells.filter(|_| !parts.is_empty()).collect()
}

/// The cells of [`delegate_headings`] for one part.
fn part_cells(rules: &SheetRules, part: &DelegatePart) -> Vec<String> {
    let quotas = rules.groups().iter().map(|group| {
        let line = part.lines.iter().find(|it| it.group == group.id.as_str());
        line.and_then(|it| it.quota.clone()).unwrap_or_default()
    });
    let mut cells = delegate_cells(rules, std::slice::from_ref(part));
    cells.extend(quotas);
    cells.push(part.votes_to_move.map_or_default(|it| it.to_string()));
    cells.push(csv_text(&part.notes_text()));
    cells
}

/// The percentage of these precincts that is in, and the code of their county.
fn extra_cells(
    publication: &Publication,
    place: PlaceId<'_>,
    units: &[UnitWithRow<'_>],
) -> Vec<String> {
    let published_units = units.iter().filter(|(_, it)| it.report.figures().is_some());
    let [included, total] =
        [published_units.count(), units.len()].map(|it| u64::try_from(it).unwrap_or(u64::MAX));
    let fips = publication.fips(place).unwrap_or_default().to_owned();
    vec![percent_rounded_down(included, total), fips]
}

fn outcome_cells(publication: &Publication) -> Vec<String> {
    let [text, elected, passed, is_final] = publication.outcome_cells();
    let [passed, is_final] =
        [passed, is_final].map(|it| it.replace("true", "Yes").replace("false", "No"));
    vec![csv_text(&text), csv_text(&elected), passed, is_final]
}

/// The room's columns, then one column after the other for all groups. The figures that rank the groups come first.
fn figure_columns(publication: &Publication) -> Vec<FigureColumn<'_>> {
    let rules = &publication.rules;
    let form = rules.form();
    let id_and_name = |column: &Column| (column.id, column.name.clone());
    let total_column = match rules.award() {
        Some(_) => Some((ColumnId::SDE, "State delegates".to_owned())),
        None if form.result_sum().columns().count() > 1 => Some((TOTAL_COLUMN, "Total".to_owned())),
        None => None,
    };
    let sheet_wide_columns = form.room_columns().iter().map(|column| FigureColumn {
        heading: csv_text(&column.name),
        column: column.id,
        group: None,
    });
    let name = |group: &Group| {
        let is_withdrawn = publication.withdrawn_groups.contains(&group.id);
        caucus::name_with_withdrawal(&group.name, is_withdrawn)
    };
    let form_columns = form.group_columns().iter().map(id_and_name);
    let columns = total_column.into_iter().chain(form_columns);
    let group_columns = columns.flat_map(|(column, title)| {
        rules.groups().iter().map(move |group| FigureColumn {
            heading: csv_text(&format!("{}, {title}", name(group))),
            column,
            group: Some(&group.id),
        })
    });
    sheet_wide_columns.chain(group_columns).collect()
}

/// Stands for the sum that ranks the groups of a count. A count has no equivalents, so their id is free.
const TOTAL_COLUMN: ColumnId = ColumnId::SDE;

fn area_row(
    publication: &Publication,
    rules: &ContestRules,
    columns: &[FigureColumn<'_>],
    (label, place): ([String; 2], PlaceId<'_>),
    units: &[UnitWithRow<'_>],
) -> Vec<String> {
    let published_units = units.iter().filter(|(_, it)| it.report.figures().is_some());
    let impossible = published_units
        .clone()
        .filter(|(unit, it)| is_impossible(unit, it));
    let sums = area_rows(publication, Basis::Reported, place);
    let sums = sums.filter(|_| published_units.clone().next().is_some());
    let is_split = units.iter().any(|(unit, _)| rules.is_split_in(unit));
    let has_contest_sum = |column| !is_split || rules.has_total_of(column);
    let figures = columns.iter().map(|FigureColumn { column, group, .. }| {
        let row = sums.and_then(|sums| sums.iter().find(|row| row.group.as_ref() == *group));
        match (row, group) {
            (Some(row), Some(_)) if *column == TOTAL_COLUMN && rules.award().is_none() => {
                row.sum_of(rules, rules.form().result_sum()).to_string()
            }
            (Some(row), Some(_)) => {
                let cells = crate::cells::area_cells(rules, Basis::Reported, row);
                let cell = cells.into_iter().find(|(_, id, _)| id == column);
                cell.map_or_default(|(.., figure)| figure)
            }
            // The ledger does not add up the room's numbers of every form.
            (_, None) if sums.is_some() && has_contest_sum(*column) => {
                let sheets = units.iter().filter_map(|(_, row)| row.report.figures());
                let numbers = sheets.map(|it| it.worksheet.number(*column, None));
                numbers.fold(0, u64::saturating_add).to_string()
            }
            _ => String::new(),
        }
    });
    let withheld = units
        .iter()
        .filter(|(_, it)| matches!(it.report, ShownReport::Withheld(_)));
    let note = note_on_sum(impossible.count(), withheld.count());
    let counts = [published_units.clone().count(), units.len()].map(|count| count.to_string());
    let first_cells = label.into_iter().chain([String::new(), String::new()]);
    let cells = first_cells.chain(counts).chain(figures);
    cells.chain([note]).collect()
}

fn note_on_sum(impossible: usize, withheld: usize) -> String {
    let precincts = |count: usize| (count > 0).then(|| caucus::count_with_noun(count, "precinct"));
    let notes = [
        precincts(impossible).map(|text| format!("Includes {text} whose figures cannot be right")),
        precincts(withheld)
            .map(|text| format!("Leaves out {text} whose figures are not published")),
    ];
    notes.into_iter().flatten().collect::<Vec<_>>().join(". ")
}

fn unit_row(
    rules: &SheetRules,
    columns: &[FigureColumn<'_>],
    area: &str,
    (unit, row): UnitWithRow<'_>,
) -> Vec<String> {
    let status = match (&row.report, row.standing) {
        (ShownReport::NotReported, _) | (_, Standing::NotReported) => "Not reported",
        (ShownReport::Withheld(_), _) => "Not published",
        (ShownReport::Released(..), Standing::ReportedOnce) => "Reported once",
        (ShownReport::Released(..), Standing::Confirmed) => "Confirmed",
        (ShownReport::Released(..), Standing::UnderReview) => "Under review",
    };
    let shown = row.report.figures();
    let result_sum = rules.form().result_sum();
    let figures = columns.iter().map(|column| match (shown, column.group) {
        (None, _) => String::new(),
        (Some(it), Some(group)) if column.column == TOTAL_COLUMN => match rules.award() {
            Some(_) => sde_of(&it.sde, group).decimal(4),
            None => it.worksheet.sum_of_group(result_sum, group).to_string(),
        },
        (Some(it), group) => it.worksheet.number(column.column, group).to_string(),
    });
    let has_warning = shown.is_some() && is_impossible(unit, row);
    let warning = has_warning.then_some("These figures cannot be right");
    let void_note = "Its report was taken out of the results";
    let note = row.is_voided.then_some(void_note).or(warning);
    let first_cells = [
        "Precinct".to_owned(),
        csv_name("County", area),
        csv_name("Precinct", &unit.name),
        status.to_owned(),
        u8::from(shown.is_some()).to_string(),
        "1".to_owned(),
    ];
    let cells = first_cells.into_iter().chain(figures);
    cells.chain([note.unwrap_or("").to_owned()]).collect()
}

/// A closed or merged precinct has a level of its own, so that it is in no count of the rows of precincts.
fn removed_row(
    publication: &Publication,
    columns: &[FigureColumn<'_>],
    removed: &RemovedUnit,
) -> Vec<String> {
    let (status, mut note) = match &removed.merged_into {
        None => ("Closed", "It did not meet".to_owned()),
        Some(id) => {
            let removed_units = publication.removed_units.iter().map(|it| &it.unit);
            let mut units = publication.roster.units().chain(removed_units);
            let host = units.find(|it| it.id == *id);
            let name = host.map_or(id.as_str(), |it| &it.name);
            let note = format!("Only the report of {name} counts for both");
            ("Merged", note)
        }
    };
    if removed.has_older_report {
        note.push_str(". That report is from before the merge");
    }
    if removed.is_voided {
        note.push_str(". Its own report was taken out of the results");
    }
    if removed.may_be_uncounted() {
        note.push_str(". The totals may lack its votes");
    }
    let area = area_name(&publication.roster, &publication.rules, &removed.unit);
    let mut cells = vec![
        "Former precinct".to_owned(),
        csv_name("County", area),
        csv_name("Precinct", &removed.unit.name),
        status.to_owned(),
    ];
    cells.resize(FIRST_HEADINGS.len() + columns.len(), String::new());
    cells.push(csv_text(&note));
    cells
}

fn is_impossible(unit: &Unit, row: &UnitRow) -> bool {
    let is_settled = row.standing != Standing::UnderReview;
    let mut codes = row.findings.iter();
    codes.any(|code| code.is_impossible() && !(is_settled && unit.is_excused_once_accepted(*code)))
}

/// The cells that every row repeats, so that a row that was copied still says what it is.
fn repeated_cells(publication: &Publication) -> impl Iterator<Item = String> {
    let status = match publication.mode {
        ElectionKind::Rehearsal => "Rehearsal: do not publish".to_owned(),
        ElectionKind::Live => publication.official.to_string(),
    };
    let contest = publication.rules.contest_heading();
    let title = csv_name("Election", &publication.title);
    [title, status, publication.generated_at.to_string()]
        .into_iter()
        .chain(contest.map(|contest| csv_name(CONTEST_HEADING, &contest.name)))
}

/// Adds up every column of whole numbers, for each level of rows. Each sum must be that of the published sheets.
fn check_sums(
    publication: &Publication,
    rules: &ContestRules,
    bytes: &[u8],
) -> Result<(), PressFault> {
    let mut table = csv::Reader::from_reader(bytes);
    let headings = table.headers()?.clone();
    let records: Vec<csv::StringRecord> = table.records().collect::<Result<_, _>>()?;
    if let Some(contest) = publication.rules.contest_heading() {
        let name = csv_name(CONTEST_HEADING, &contest.name);
        let headings: Vec<&str> = headings.iter().collect();
        let index = headings.iter().rposition(|it| *it == CONTEST_HEADING);
        let mut names = records.iter().map(|record| record.get(index?));
        if names.any(|it| it != Some(&name)) {
            return Err(PressFault::Differs(CONTEST_HEADING.to_owned()));
        }
    }
    // A heading can occur twice, because an election chooses the names of its columns and candidates.
    let (columns, positions): (Vec<_>, Vec<usize>) = figure_columns(publication)
        .into_iter()
        .zip(FIRST_HEADINGS.len()..)
        .filter(|(it, _)| it.column != TOTAL_COLUMN)
        .unzip();
    for (column, position) in columns.iter().zip(&positions) {
        if headings.get(*position) != Some(column.heading.as_str()) {
            return Err(PressFault::Differs(column.heading.clone()));
        }
    }
    // It goes row by row, because the rows of a large state do not fit into the processor's cache.
    let mut expected = vec![0; columns.len()];
    let reports = publication.unit_rows();
    for figures in reports.filter_map(|(_, row)| row.report.figures()) {
        for (sum, it) in expected.iter_mut().zip(&columns) {
            *sum += u128::from(figures.worksheet.number(it.column, it.group));
        }
    }
    for level in ["Precinct", "Total", "County"] {
        let mut sums = vec![Some(0); columns.len()];
        for record in records.iter().filter(|it| counts_for_level(it, level)) {
            for (sum, position) in sums.iter_mut().zip(&positions) {
                let cell = record.get(*position);
                if cell != Some("") {
                    *sum = sum.and_then(|it| u128::checked_add(it, cell?.parse().ok()?));
                }
            }
        }
        for ((sum, expected), it) in sums.into_iter().zip(&expected).zip(&columns) {
            let has_sums = it.group.is_some() || rules.has_total_of(it.column);
            if sum != Some(*expected) && (has_sums || level == "Precinct") {
                return Err(PressFault::Differs(it.heading.clone()));
            }
        }
    }
    Ok(())
}

/// A precinct without a county is in no county's row, so its own row counts among the counties.
fn counts_for_level(record: &csv::StringRecord, level: &str) -> bool {
    let row_level = record.get(0);
    let lacks_county = row_level == Some("Precinct") && record.get(1) == Some("");
    row_level == Some(level) || (level == "County" && lacks_county)
}

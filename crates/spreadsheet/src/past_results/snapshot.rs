//! One snapshot: every cell that a release showed, by unit and group.

use std::collections::BTreeMap;
use std::path::Path;

use caucus::{
    GroupId, MAX_WRITTEN_COUNT, People, PublishedFigure, PublishedRow, RoundedScore, SheetRules,
    UnitId,
};
use files::text::is_digits;

use super::published::{PublishedUnit, parse_sde};
use super::roster_files::{RosterFiles, UnitLabel};
use super::stem_of;
use crate::{FieldError, Row, Table, TableError};

const REQUIRED_COLUMNS: [&str; 6] = [
    "precinct_id",
    "county",
    "code",
    "candidate",
    "first_alignment",
    "final_alignment",
];

/// The column that may be missing in a release.
const SDE_COLUMN: &str = "sde";

/// Whether a release has state delegate equivalents. The one of 10 February 2020 has only counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Equivalents {
    Present,
    /// No cell has them. They are read as 0, and nothing is concluded from them.
    Absent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot {
    /// The file's name without its ending.
    pub name: String,
    /// The units that it shows. All others had not reported.
    pub units: BTreeMap<UnitId, PublishedUnit>,
    pub equivalents: Equivalents,
    /// The warning about skipped lines above the header.
    pub skipped_lines: Option<String>,
}

impl Snapshot {
    /// Reads a snapshot. Every unit in it must be in `roster_files` and must have every group of `rules`
    /// exactly once.
    pub fn read(
        path: &Path,
        roster_files: &RosterFiles,
        rules: &SheetRules,
    ) -> Result<Self, TableError> {
        let table = Table::read(path, &REQUIRED_COLUMNS)?.with_decimal_mark_from(SDE_COLUMN);
        let equivalents = if table.is_column_empty(SDE_COLUMN) {
            Equivalents::Absent
        } else {
            Equivalents::Present
        };
        let mut units: BTreeMap<UnitId, (PublishedUnit, Row<'_>)> = BTreeMap::new();
        for row in table.rows() {
            let label = find_unit(row, roster_files)?;
            let attendees = row.optional_count("attendees")?.and_then(People::new);
            let cell = parse_figures(row, attendees, equivalents)?;
            let group = find_group(row, rules)?;
            let (published_unit, last_row) = units.entry(label.unit.clone()).or_insert_with(|| {
                let published_unit = PublishedUnit {
                    first_published_ms: label.first_published_ms,
                    attendees,
                    cells: PublishedRow::new(),
                };
                (published_unit, row)
            });
            if published_unit.attendees != attendees {
                let to_text = |people: Option<People>| people.map_or_default(|it| it.to_string());
                let error = FieldError::AttendanceDiffers {
                    row_value: to_text(attendees),
                    before: to_text(published_unit.attendees),
                };
                return Err(row.error("attendees", error));
            }
            if published_unit.cells.insert(group, cell).is_some() {
                let text = row.text("candidate").to_owned();
                return Err(row.error("candidate", FieldError::GroupTwice(text)));
            }
            let totals = [
                ("first_alignment", published_unit.first_alignment_total()),
                ("final_alignment", published_unit.final_alignment_total()),
            ];
            for (field, total) in totals {
                if total.get() > MAX_WRITTEN_COUNT {
                    return Err(row.error(field, FieldError::TooLarge(total.to_string())));
                }
            }
            *last_row = row;
        }
        for (published_unit, last_row) in units.values() {
            let is_missing = |group: &&caucus::Group| !published_unit.cells.contains_key(&group.id);
            if let Some(missing) = rules.groups().iter().find(is_missing) {
                let error = FieldError::GroupMissing(missing.id.clone());
                return Err(last_row.error("candidate", error));
            }
        }
        let units = units.into_iter().map(|(id, (figures, _))| (id, figures));
        Ok(Self {
            name: stem_of(path),
            units: units.collect(),
            equivalents,
            skipped_lines: table.skipped_lines,
        })
    }
}

/// Finds the row's unit. The row's county and code must match it, because a wrong id with valid
/// figures would pass every other check.
fn find_unit<'a>(row: Row<'_>, roster_files: &'a RosterFiles) -> Result<&'a UnitLabel, TableError> {
    let id = row.text("precinct_id");
    if id.is_empty() {
        return Err(row.error("precinct_id", FieldError::NoUnit));
    }
    let label = roster_files.label(id);
    let label = row.parse("precinct_id", |_| label, FieldError::UnknownUnit)?;
    for (field, listed) in [("county", &label.county), ("code", &label.code)] {
        let row_value = row.text(field);
        if !matches_listed(row_value, listed) {
            let error = FieldError::ListingDiffers {
                row_value: row_value.to_owned(),
                listed: listed.clone(),
            };
            return Err(row.error(field, error));
        }
    }
    Ok(label)
}

/// Whether a field matches the listed one. Spreadsheets remove the leading zeros of a code such as
/// `02`. This is accepted, because the id already identifies the unit.
fn matches_listed(actual: &str, listed: &str) -> bool {
    let without_zeros = |text: &str| text.trim_start_matches('0').to_owned();
    actual == listed
        || is_digits(actual) && is_digits(listed) && without_zeros(actual) == without_zeros(listed)
}

/// Finds a candidate's group, by the group's id in upper or lower case, or by its name in the rules.
fn find_group(row: Row<'_>, rules: &SheetRules) -> Result<GroupId, TableError> {
    let text = row.text("candidate");
    let id = text.to_lowercase();
    let matches_name = |group: &&caucus::Group| group.id.as_str() == id || group.name == text;
    let group = rules.groups().iter().find(matches_name);
    let id = group.map(|group| group.id.clone());
    row.parse("candidate", |_| id, FieldError::UnknownGroup)
}

fn parse_figures(
    row: Row<'_>,
    attendees: Option<People>,
    equivalents: Equivalents,
) -> Result<PublishedFigure, TableError> {
    let people = |field| match (row.count(field)?, attendees.map(People::get)) {
        (count, Some(attendees)) if count > attendees => {
            Err(row.error(field, FieldError::AboveAttendance { count, attendees }))
        }
        (count, _) => Ok(People::of_sum(count)),
    };
    Ok(PublishedFigure {
        first: people("first_alignment")?,
        last: people("final_alignment")?,
        sde: match equivalents {
            Equivalents::Present => {
                parse_sde(&row.decimal(SDE_COLUMN)).map_err(|error| row.error(SDE_COLUMN, error))?
            }
            Equivalents::Absent => RoundedScore::default(),
        },
    })
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Arrival {
    pub unit: UnitId,
    /// Milliseconds since the first batch.
    pub offset_ms: u64,
}

/// Returns the units in the order of their batches, with the real time between batches. Units of
/// one batch are sorted by id and a millisecond apart.
pub fn arrivals(snapshot: &Snapshot) -> Vec<Arrival> {
    let units = snapshot.units.iter();
    let mut order: Vec<(u64, &UnitId)> =
        units.map(|(id, it)| (it.first_published_ms, id)).collect();
    order.sort();
    let start = order.first().map_or(0, |(first_ms, _)| *first_ms);
    let arrival = |(position, (batch_ms, unit)): (u64, (u64, &UnitId))| Arrival {
        unit: unit.clone(),
        offset_ms: batch_ms.saturating_sub(start).saturating_add(position),
    };
    (0_u64..).zip(order).map(arrival).collect()
}

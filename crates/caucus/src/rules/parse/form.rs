//! Reading the form of a sheet, and the award that reads it.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Group, field, read_thresholds, required};
use crate::column::{Column, ColumnId};
use crate::form::{
    Check, CheckSeverity, Form, MAX_CELLS, MAX_COLUMNS, MAX_ROOM_COLUMNS, Relation, Sum,
};
use crate::line_reader::{LineError, Lines, parse_name};
use crate::rules::{AwardInputs, AwardRules, AwardVariant};

const MAX_CHECKS: usize = 16;

/// Ids that other files of this project use, and the column that identifies a sheet of Iowa 2020.
const RESERVED_IDS: [&str; 22] = [
    "attendees",
    "channel",
    "election",
    "evidence",
    "findings",
    "group",
    "groups",
    "leaf",
    "level",
    "marks",
    "mode",
    "name",
    "part",
    "published",
    "recomputed",
    "sde",
    "seq",
    "standing",
    "ties",
    "undecided",
    "unit",
    "within",
];

/// Whether a form comes next, rather than the thresholds of Iowa 2020.
pub(super) fn is_next(lines: &Lines<'_>) -> bool {
    ["room", "each", "column"]
        .iter()
        .any(|word| lines.peek_after(word).is_some())
}

pub(super) fn read(lines: &mut Lines<'_>) -> Result<Form, LineError> {
    let mut ids = BTreeSet::new();
    let precinct_columns = read_columns(lines, "room", MAX_ROOM_COLUMNS, &mut ids)?;
    let room_left = MAX_ROOM_COLUMNS.saturating_sub(precinct_columns.len());
    let contest_columns = read_columns(lines, "each", room_left, &mut ids)?;
    let columns = read_columns(lines, "column", MAX_COLUMNS, &mut ids)?;
    if columns.is_empty() {
        return Err(lines.error("expected `column …`"));
    }
    let is_group_column = |id: ColumnId| columns.iter().any(|column| column.id == id);
    let group_sum = |text: &str| parse_sum(text, is_group_column);
    let result = required(lines, "result", "a sum of columns", group_sum)?;
    let mut checks = Vec::new();
    while let Some((severity, rest)) = CheckSeverity::ALL
        .into_iter()
        .find_map(|severity| Some((severity, lines.peek_after(severity.as_str())?)))
    {
        if checks.len() == MAX_CHECKS {
            return Err(lines.error(format!("at most {MAX_CHECKS} checks")));
        }
        let check = parse_check(severity, rest, |id| ids.contains(&id));
        let what = "two sums of the columns above with ` = ` or ` <= ` between them";
        let expected = || lines.error(format!("`{severity}`: `{rest}` is not {what}"));
        checks.push(check.ok_or_else(expected)?);
        lines.advance();
    }
    Ok(Form {
        precinct_columns,
        contest_columns,
        columns,
        result,
        checks,
    })
}

/// All lines of a kind. Their order is that of the paper.
fn read_columns(
    lines: &mut Lines<'_>,
    word: &str,
    limit: usize,
    ids: &mut BTreeSet<ColumnId>,
) -> Result<Vec<Column>, LineError> {
    let mut columns = Vec::new();
    while let Some(rest) = lines.peek_after(word) {
        let line_error = |what: String| lines.error(format!("`{word}`: {what}"));
        if columns.len() == limit {
            return Err(lines.error(format!("at most {limit} `{word}` lines")));
        }
        let mut words = rest.splitn(2, ' ');
        let what = "an id of 1 to 16 lower-case letters, digits and `-`";
        let id = field(words.next(), what, ColumnId::parse).map_err(line_error)?;
        let name = field(words.next(), "a name", parse_name).map_err(line_error)?;
        if RESERVED_IDS.contains(&id.as_str()) {
            return Err(line_error(format!("`{id}` is reserved; choose another id")));
        }
        if !ids.insert(id) {
            return Err(line_error(format!("`{id}` is listed twice")));
        }
        columns.push(Column { id, name });
        lines.advance();
    }
    Ok(columns)
}

fn parse_check(
    severity: CheckSeverity,
    text: &str,
    exists: impl Fn(ColumnId) -> bool + Copy,
) -> Option<Check> {
    Relation::ALL.into_iter().find_map(|relation| {
        let (left, right) = text.split_once(&format!(" {relation} "))?;
        Some(Check {
            severity,
            left: parse_sum(left, exists)?,
            relation,
            right: parse_sum(right, exists)?,
        })
    })
}

/// Reads a sum of known columns, each at most once.
fn parse_sum(text: &str, exists: impl Fn(ColumnId) -> bool) -> Option<Sum> {
    let ids = text.split(" + ").map(ColumnId::parse);
    let ids: Vec<ColumnId> = ids.collect::<Option<_>>()?;
    let is_unique = ids.iter().collect::<BTreeSet<_>>().len() == ids.len();
    (is_unique && ids.iter().all(|id| exists(*id))).then_some(Sum(ids))
}

pub(super) fn read_award(lines: &mut Lines<'_>, form: &Form) -> Result<AwardRules, LineError> {
    let variant = required(lines, "award", "`nevada-2020`", |text| {
        AwardVariant::parse(text).filter(|variant| *variant == AwardVariant::Nevada2020)
    })?;
    if form.result.0.len() != 1 {
        return Err(lines.error("the result of an award is one column, its delegates"));
    }
    let is_group_column = |id: ColumnId| form.columns.iter().any(|column| column.id == id);
    let any_sum = |text: &str| parse_sum(text, |id| form.column(id).is_some());
    let group_sum = |text: &str| parse_sum(text, is_group_column);
    let what = "a sum of the columns above";
    let inputs = AwardInputs {
        attendees: required(lines, "uses attendees", what, any_sum)?,
        first: required(lines, "uses first", "a sum of `column` lines", group_sum)?,
        last: required(lines, "uses final", "a sum of `column` lines", group_sum)?,
    };
    read_thresholds(lines, variant, inputs)
}

/// Checks that a sheet with these groups has at most [`MAX_CELLS`] cells, and that no group has the id `-`, which means
/// the room in a note.
pub(super) fn check_size(form: &Form, first_line: u32, groups: &[Group]) -> Result<(), LineError> {
    for (line, group) in (first_line..).zip(groups) {
        if group.id.as_str() == "-" {
            return Err(LineError::new(line, "`group`: `-` stands for the room"));
        }
    }
    let cells = groups.len().saturating_mul(form.columns.len());
    let cells = cells.saturating_add(form.precinct_columns.len());
    if cells > MAX_CELLS {
        let groups = groups.len();
        let columns = form.columns.len();
        let what = format!(
            "{groups} groups with {columns} columns make {cells} cells, and a sheet has at most {MAX_CELLS}"
        );
        return Err(LineError::new(first_line, what));
    }
    Ok(())
}

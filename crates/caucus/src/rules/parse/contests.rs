//! Reading the contests of a rule file, and the sheets that list them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Group, delegate_rule, form, method, optional, read_group_lines};
use crate::column::ColumnId;
use crate::form::{Form, MAX_CELLS};
use crate::id::{ContestId, SheetId, TOKEN_MAX};
use crate::line_reader::{LineError, Lines, field, parse_name};
use crate::rules::contest::ContestSettings;
use crate::rules::outline::{ContestOutline, SheetOutline};
use crate::rules::{Base, ContestHeading, MAX_ALL_GROUPS, MAX_CONTESTS, MAX_SHEETS};

/// Reads all `contest` lines with their groups, and the `sheet` lines.
pub(super) fn read(
    lines: &mut Lines<'_>,
    form: &Form,
) -> Result<(Vec<ContestOutline>, Vec<SheetOutline>), LineError> {
    let first_line = lines.number();
    let mut contests = Vec::new();
    let mut contest_lines = Vec::new();
    while let Some(rest) = lines.peek_after("contest") {
        let heading = parse_heading(rest, &contests);
        let heading = heading.map_err(|what| lines.error(format!("`contest`: {what}")))?;
        contest_lines.push((lines.number(), heading.id));
        lines.advance();
        let omitted = read_omitted(lines, form)?;
        let settings = ContestSettings {
            omitted_column: omitted,
            method: method::read(lines, &form.for_contest(omitted))?,
            delegate_rule: delegate_rule::read(lines)?,
            line_kinds: super::read_line_kinds(lines)?,
            ..ContestSettings::default()
        };
        let groups = read_groups(lines, form, heading.id, &contests)?;
        contests.push(ContestOutline {
            heading: Some(heading),
            settings,
            groups,
        });
    }
    if contests.len() < 2 {
        let what = "expected a second `contest`; for one list of groups write no `contest` line";
        return Err(lines.error(what));
    }
    let mut sheets = Vec::new();
    while let Some(rest) = lines.peek_after("sheet") {
        let sheet = parse_sheet(rest, form, &mut contests, &sheets);
        sheets.push(sheet.map_err(|what| lines.error(format!("`sheet`: {what}")))?);
        lines.advance();
    }
    if sheets.is_empty() {
        let sizes = contests.iter().map(|contest| contest.groups.len());
        check_size(form, sizes).map_err(|what| LineError::new(first_line, what))?;
        return Ok((contests, sheets));
    }
    for (line, id) in contest_lines {
        if !sheets.iter().any(|(_, listed)| listed.contains(&id)) {
            let what = format!("`contest`: `{id}` is on no `sheet` line");
            return Err(LineError::new(line, what));
        }
    }
    Ok((contests, sheets))
}

/// Reads the `each` number that a contest does not have. The other terms of a check must then bound its right side.
fn read_omitted(lines: &mut Lines<'_>, form: &Form) -> Result<Option<ColumnId>, LineError> {
    let what = "an `each` number that checks only add to their left side";
    optional(lines, "without", what, |text| {
        let id = form
            .per_contest_columns()
            .iter()
            .find(|it| it.id.as_str() == text)?
            .id;
        let mut checks = form.checks.iter();
        checks
            .all(|it| it.left.0 != [id] && !it.right.0.contains(&id))
            .then_some(id)
    })
}

fn parse_heading(text: &str, earlier: &[ContestOutline]) -> Result<ContestHeading, String> {
    if earlier.len() == MAX_CONTESTS {
        return Err(format!("an election has at most {MAX_CONTESTS}"));
    }
    let mut words = text.splitn(2, ' ');
    let what = "an id of 1 to 16 lower-case letters, digits and `-`";
    let id = field(words.next(), what, ContestId::parse)?;
    let name = field(words.next(), "a name", parse_name)?;
    for other in earlier.iter().filter_map(|it| it.heading.as_ref()) {
        if other.id == id {
            return Err(format!("`{id}` is listed twice"));
        }
        if other.name == name {
            return Err(format!("another one is called `{name}` as well"));
        }
    }
    Ok(ContestHeading { id, name })
}

fn read_groups(
    lines: &mut Lines<'_>,
    form: &Form,
    contest: ContestId,
    earlier: &[ContestOutline],
) -> Result<Vec<Group>, LineError> {
    let first_line = lines.number();
    let groups = read_group_lines(lines)?;
    form::check_size(form, first_line, &groups)?;
    let earlier = earlier.iter().flat_map(|contest| &contest.groups);
    for ((line, group), index) in (first_line..).zip(&groups).zip(earlier.count()..) {
        let what = if index == MAX_ALL_GROUPS {
            format!("all contests together have at most {MAX_ALL_GROUPS}")
        } else if contest.group_row(&group.id).is_none() {
            format!("`{contest}.{}` is longer than {TOKEN_MAX} bytes", group.id)
        } else {
            continue;
        };
        return Err(LineError::new(line, format!("`group`: {what}")));
    }
    Ok(groups)
}

/// Reads a `sheet` line, and notes the sheet in the contests that it splits.
fn parse_sheet(
    text: &str,
    form: &Form,
    contests: &mut [ContestOutline],
    earlier: &[SheetOutline],
) -> Result<SheetOutline, String> {
    if earlier.len() == MAX_SHEETS {
        return Err(format!("an election has at most {MAX_SHEETS}"));
    }
    let mut words = text.split(' ');
    let id = field(words.next(), "a sheet's id", SheetId::parse)?;
    if earlier.last().is_some_and(|(last, _)| *last >= id) {
        return Err("the lines must ascend, each once".into());
    }
    // One pass over the contests also checks the order, and that none is listed twice.
    let mut remaining = contests.iter_mut().filter_map(|it| Some((it.id()?, it)));
    let mut listed = Vec::new();
    let mut bracket = None;
    for token in words {
        let after_open = token.strip_prefix('(').filter(|_| bracket.is_none());
        let word = after_open.unwrap_or(token);
        let before_close = word
            .strip_suffix(')')
            .filter(|_| after_open.is_some() || bracket.is_some());
        let word = before_close.unwrap_or(word);
        let entry = remaining.find(|(id, _)| id.as_str() == word);
        let (contest, outline) = entry.ok_or_else(|| {
            format!("`{word}` is not a contest, or not in the order of the `contest` lines")
        })?;
        if let Some(first_in_bracket) = bracket.or_else(|| after_open.map(|_| contest)) {
            let threshold = outline.settings.method.threshold();
            if threshold.is_some_and(|it| it.base != Base::Votes) {
                return Err(format!(
                    "only some voters have `{word}`, so its threshold must be a share of votes"
                ));
            }
            outline.settings.splits.insert(id.clone(), first_in_bracket);
            bracket = before_close.is_none().then_some(first_in_bracket);
        }
        listed.push((contest, outline.groups.len()));
    }
    if bracket.is_some() {
        return Err("a bracket is not closed".into());
    }
    if listed.is_empty() {
        return Err("a contest is missing".into());
    }
    check_size(form, listed.iter().map(|(_, groups)| *groups))?;
    Ok((id, listed.iter().map(|(contest, _)| *contest).collect()))
}

/// Checks that a sheet whose contests have so many groups has at most [`MAX_CELLS`] cells.
fn check_size(form: &Form, groups: impl Iterator<Item = usize>) -> Result<(), String> {
    let cells = groups.fold(form.precinct_columns.len(), |cells, groups| {
        let group_cells = groups.saturating_mul(form.columns.len());
        cells
            .saturating_add(group_cells)
            .saturating_add(form.contest_columns.len())
    });
    if cells > MAX_CELLS {
        return Err(format!(
            "these contests make {cells} cells, and a sheet has at most {MAX_CELLS}"
        ));
    }
    Ok(())
}

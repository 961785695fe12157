//! Reads a table with a row for each candidate as the contests of an election.
//!
//! ```text
//! contest,name,candidate        Office,District,Candidate
//! governor,Governor,Ann Ash     Governor,,Ann Ash
//! governor,Governor,Eli Elm     ,,Eli Elm
//! q1,Question 1,Yes/No          State House,12,Fay Fir
//! ```

use std::collections::BTreeSet;

use caucus::{MAX_CONTESTS, MAX_GROUPS};
use files::text::{self, words};
use spreadsheet::Table;

use super::contest_assignment::parse_yes_no;
use super::contest_ids::{contest_ids, name_key};
use super::contest_row::{ContestRow, county_key};
use super::list::invalid_name_reason;
use super::mangled_cells::describe_mangling;
use super::{
    Contest, ContestColumns, DelegateSettings, Problem, WinningRule, groups_from_names,
    is_blank_or_sum, is_question, is_write_ins,
};
use crate::names::find_fault;

/// A contest that has no id yet.
#[derive(Default)]
struct DraftContest {
    line: u64,
    code: String,
    name: String,
    candidates: Vec<(u64, String)>,
    winning: WinningRule,
    delegates: DelegateSettings,
    has_blank: Option<bool>,
    counties: BTreeSet<Vec<String>>,
}

/// The contests in the order of their first rows.
pub fn contests(table: &Table, columns: &ContestColumns) -> Result<Vec<Contest>, Vec<Problem>> {
    let mut drafts = Vec::new();
    let mut problems = Vec::new();
    for row in columns.rows(table) {
        let outcome = check_cells(&row).and_then(|()| add_row(&mut drafts, &row));
        problems.extend(outcome.err().map(|what| Problem::new(row.line, what)));
    }
    // A refused row would cause further problems that are not the table's.
    if problems.is_empty() {
        problems.extend(drafts.iter().filter_map(check_candidates));
        for draft in &mut drafts {
            if columns.has_unqualified_threshold {
                let threshold = &mut draft.winning.threshold;
                draft.delegates.move_threshold_from(threshold);
            }
            problems.extend(add_winning_from_name(draft).err());
        }
        problems.extend(check_contests(&drafts));
    }
    if !problems.is_empty() {
        problems.sort_by_key(|problem| problem.line);
        return Err(problems);
    }
    let codes_and_names = drafts.iter().map(|it| (it.code.as_str(), it.name.as_str()));
    let ids = contest_ids(&codes_and_names.collect::<Vec<_>>());
    let contests = drafts.into_iter().zip(ids).map(|(it, id)| Contest {
        line: it.line,
        id,
        code: it.code,
        name: it.name,
        candidates: it.candidates.into_iter().map(|(_, name)| name).collect(),
        winning_rule: it.winning,
        delegate_settings: it.delegates,
        has_blank_line: it.has_blank,
        split_sheets: BTreeSet::new(),
        counties: if it.counties.contains(&Vec::new()) {
            BTreeSet::new()
        } else {
            it.counties
        },
    });
    Ok(contests.collect())
}

fn check_cells(row: &ContestRow) -> Result<(), String> {
    if row.inherits_district {
        return Err(format!(
            "it may belong to `{}` or to no district; write its district, or `at large`",
            row.name
        ));
    }
    let fault = |cell: &str| describe_mangling(cell).or_else(|| find_fault(cell));
    let cells = [&row.code, &row.name, &row.candidate].into_iter();
    let mut filled_cells = cells.filter(|cell| !cell.is_empty());
    let reason = filled_cells.find_map(|cell| invalid_name_reason(cell, fault));
    reason.map_or(Ok(()), Err)
}

fn add_row(drafts: &mut Vec<DraftContest>, row: &ContestRow) -> Result<(), String> {
    let candidates = candidates_in(&row.candidate)?;
    let index = contest_index(drafts, row)?;
    if index == drafts.len() {
        drafts.push(DraftContest {
            line: row.line,
            code: row.code.clone(),
            name: row.display_name().to_owned(),
            ..DraftContest::default()
        });
    }
    if let Some(contest) = drafts.get_mut(index) {
        let candidates = candidates.into_iter().map(|name| (row.line, name));
        contest.candidates.extend(candidates);
        contest.counties.insert(county_key(&row.county));
        let stated = row.parse_winning_rule()?;
        let in_contest = |what| format!("in `{}`, {what}", contest.name);
        contest.winning = contest.winning.merge(stated).map_err(in_contest)?;
        let stated = row.parse_delegates()?;
        let merged = contest.delegates.clone().merge(stated);
        contest.delegates = merged.map_err(in_contest)?;
        if !row.blank_line_cell.is_empty() {
            let stated =
                parse_yes_no(&row.blank_line_cell).filter(|it| contest.has_blank != Some(!it));
            let what = "write either `yes` or `no` under `blank ballots`, or rename that column";
            contest.has_blank = Some(stated.ok_or_else(|| in_contest(what.to_owned()))?);
        }
    }
    Ok(())
}

/// Adds what the contest's name says about how it is won.
fn add_winning_from_name(contest: &mut DraftContest) -> Result<(), Problem> {
    let problem = |what: &str| Problem::new(contest.line, format!("in `{}`, {what}", contest.name));
    let names = contest.candidates.iter().map(|(_, name)| name.clone());
    let names: Vec<String> = names.collect();
    let mut from_name = WinningRule::of_name(&contest.name);
    let stated = contest.winning;
    if is_question(&names) {
        // The text of a question may speak of seats.
        from_name.seats = None;
        from_name.marks = None;
        if stated.seats.max(stated.marks) > Some(1) {
            let what = "a question has several seats or marks; leave those cells empty";
            return Err(problem(what));
        }
    }
    let combined = stated.merge(from_name).map_err(|what| problem(&what))?;
    if combined.seats.is_some() && combined.marks > combined.seats {
        let what = "a voter has more marks than there are seats; correct one of the numbers";
        return Err(problem(what));
    }
    contest.winning = combined;
    Ok(())
}

/// The index of a row's contest; after the last one if it is new.
fn contest_index(drafts: &[DraftContest], row: &ContestRow) -> Result<usize, String> {
    let ContestRow { code, name, .. } = row;
    if code.is_empty() && name.is_empty() {
        return Err(format!(
            "`{}` has no contest; write the contest into this row",
            row.candidate
        ));
    }
    let find = |search_key: &str, field: fn(&DraftContest) -> &String| {
        let search_key = name_key(search_key);
        let mut all = drafts.iter().enumerate();
        all.find(|(_, it)| !field(it).is_empty() && name_key(field(it)) == search_key)
    };
    let display_name = row.display_name();
    match (find(code, |it| &it.code), find(display_name, |it| &it.name)) {
        (Some((_, it)), _) if !name.is_empty() && name_key(name) != name_key(&it.name) => {
            Err(format!(
                "`{code}` is called `{name}` here and `{}` in line {}; write one name, or give each contest its own id",
                it.name, it.line
            ))
        }
        (None, Some((_, it))) if !code.is_empty() => Err(format!(
            "`{display_name}` is the name of another contest in line {}; give each contest one id and its own name",
            it.line
        )),
        (Some((index, _)), _) | (None, Some((index, _))) => Ok(index),
        (None, None) => Ok(drafts.len()),
    }
}

/// A cell has one candidate, or all answers to a question: `Yes/No`. A row without one is a heading.
fn candidates_in(cell: &str) -> Result<Vec<String>, String> {
    let parts = cell.replace(" or ", "/").replace(" o ", "/");
    let parts = parts.split(['/', ',', ';']).map(text::normalize_name);
    let parts: Vec<String> = parts.filter(|part| !part.is_empty()).collect();
    if parts.is_empty() || is_question(&parts) {
        return Ok(parts);
    }
    if cell.contains(';') {
        return Err(format!(
            "`{cell}` looks like several candidates; write each into a row of its own"
        ));
    }
    Ok(vec![cell.to_owned()])
}

fn check_candidates(contest: &DraftContest) -> Option<Problem> {
    let name = &contest.name;
    let all = &contest.candidates;
    let mut real_names: Vec<String> = all.iter().map(|(_, name)| name.clone()).collect();
    real_names.retain(|name| !is_write_ins(name) && !is_blank_or_sum(name));
    if real_names.is_empty() || all.len() > MAX_GROUPS {
        let what = if real_names.is_empty() && all.iter().any(|(_, name)| is_write_ins(name)) {
            "has only write-ins, which are not counted by name; add a row for each person who is expected, or leave \
             the contest out"
                .to_owned()
        } else if real_names.is_empty() {
            "has no candidate; add a row for each, or write `Yes/No` for a question".to_owned()
        } else {
            format!("has more than {MAX_GROUPS} candidates; check the contest in its rows")
        };
        return Some(Problem::new(contest.line, format!("`{name}` {what}")));
    }
    let duplicate = all.iter().find_map(|(line, candidate)| {
        let mut earlier = all.iter().take_while(|(other, _)| other < line);
        let (first, _) = earlier.find(|(_, other)| words(other) == words(candidate))?;
        let what = format!(
            "`{candidate}` is a candidate for `{name}` in line {first}, too; for one person delete one line and report \
             her votes together, and for two people add something to each name"
        );
        Some(Problem::new(*line, what))
    });
    duplicate.or_else(|| {
        let what = groups_from_names(&real_names).err()?;
        Some(Problem::new(contest.line, format!("in `{name}`, {what}")))
    })
}

fn check_contests(drafts: &[DraftContest]) -> Option<Problem> {
    if let Some(surplus) = drafts.get(MAX_CONTESTS) {
        let what = format!(
            "an election has at most {MAX_CONTESTS} contests; hold a second one for `{}` and those below",
            surplus.name
        );
        return Some(Problem::new(surplus.line, what));
    }
    let has_one_row = |it: &DraftContest| it.candidates.iter().all(|(line, _)| *line == it.line);
    let unopposed = drafts.iter().find(|it| it.candidates.len() == 1);
    match (drafts, unopposed) {
        ([], _) => Some(Problem::new(
            1,
            "the file has no contest; add a row for each candidate",
        )),
        ([DraftContest { line, name, .. }], _) => {
            let remedy = "add the others, or give this file with --candidates instead";
            let what = format!("`{name}` is the only contest; {remedy}");
            Some(Problem::new(*line, what))
        }
        // The other candidates may be in the same cell, or in further columns.
        (_, Some(DraftContest { line, name, .. })) if drafts.iter().all(has_one_row) => {
            let what = format!(
                "every contest has one row, so `{name}` would have one candidate; write each candidate into a row of its \
                 own, or add a row `Write-ins` if there is no opponent"
            );
            Some(Problem::new(*line, what))
        }
        _ => None,
    }
}

//! Reads which contests each precinct of a list has, and makes one sheet for each combination.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{ContestId, ElectionRules, Roster, SheetId, UnitKind};
use files::text::{is_listed_word, joined};
use spreadsheet::Table;

use super::contest::SheetContest;
use super::contest_assignment::{ContestAssignment, means_split};
use super::contest_ids::name_key;
use super::contest_row::county_key;
use super::districts::District;
use super::{ColumnKind, Columns, Contest, ContestsBySheet, Precinct, Problem};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SheetProblems {
    OfPrecincts(Vec<Problem>),
    OfContests(Vec<Problem>),
}

const MAX_LISTED: usize = 24;

/// Gives each precinct its sheet, if the list has a column for its contests, or the contests have counties. It also
/// notes in each contest the sheets on which only some voters have it.
pub fn assign_sheets(
    precincts: &mut [Precinct],
    columns: &Columns,
    marks: &ContestAssignment,
    contests: &mut [Contest],
) -> Result<ContestsBySheet, SheetProblems> {
    let has_column = columns.index_of(ColumnKind::Contests).is_some();
    if !has_column && !contests.iter().any(Contest::is_limited_to_counties) {
        return Ok(ContestsBySheet::new());
    }
    let mut contest_lists = contests_of(precincts, has_column.then_some(marks), contests)
        .map_err(SheetProblems::OfPrecincts)?;
    mark_splits(&mut contest_lists, contests);
    let distinct_lists: BTreeSet<&Vec<SheetContest>> = contest_lists.iter().collect();
    let is_used = |id| distinct_lists.iter().any(|list| has_contest(list, id));
    let unused_contests = contests.iter().filter(|it| !is_used(it.id)).map(|contest| {
        let Contest { line, name, id, .. } = contest;
        let remedy =
            match District::from_name(name).filter(|_| *marks != ContestAssignment::default()) {
                _ if contest.is_limited_to_counties() => {
                    "write its county as the list of precincts does".to_owned()
                }
                Some(district) => format!("give a precinct the district {}", district.number),
                None => format!("write `{id}` into the list of precincts where it is asked"),
            };
        let what = format!("no precinct has `{name}`; {remedy}, or delete its rows");
        Problem::new(*line, what)
    });
    let unused_contests: Vec<Problem> = unused_contests.collect();
    if !unused_contests.is_empty() {
        return Err(SheetProblems::OfContests(unused_contests));
    }
    if distinct_lists.len() == 1 && !contest_lists.iter().flatten().any(|it| it.is_split) {
        return Ok(ContestsBySheet::new());
    }
    let ids = sheet_ids(&distinct_lists);
    for (precinct, list) in precincts.iter_mut().zip(&contest_lists) {
        precinct.sheet = ids.get(list).cloned();
    }
    for contest in contests {
        let split = SheetContest {
            id: contest.id,
            is_split: true,
        };
        let sheets = ids.iter().filter(|(list, _)| list.contains(&split));
        contest.split_sheets = sheets.map(|(_, id)| id.clone()).collect();
    }
    let sheets = ids
        .into_iter()
        .map(|(list, id)| (id, list.iter().map(|it| it.id).collect()));
    Ok(sheets.collect())
}

fn has_contest(sheet: &[SheetContest], id: ContestId) -> bool {
    sheet.iter().any(|it| it.id == id)
}

/// The contests of each office that has several districts.
fn offices(contests: &[Contest]) -> Vec<Vec<&Contest>> {
    let mut offices: BTreeMap<_, Vec<&Contest>> = BTreeMap::new();
    for contest in contests {
        if let Some(district) = District::from_name(&contest.name) {
            let office = offices.entry(district.shared_words).or_default();
            office.push(contest);
        }
    }
    offices.into_values().filter(|it| it.len() > 1).collect()
}

/// In a precinct with two districts of one office, each has only some voters. If no precinct has just one district,
/// all voters may vote in all of them.
fn mark_splits(contest_lists: &mut [Vec<SheetContest>], contests: &[Contest]) {
    for office in offices(contests) {
        let count =
            |list: &[SheetContest]| office.iter().filter(|it| has_contest(list, it.id)).count();
        if contest_lists.iter().any(|list| count(list) == 1) {
            let split_lists = contest_lists.iter_mut().filter(|list| count(list) > 1);
            for entry in split_lists.flatten() {
                entry.is_split |= office.iter().any(|it| it.id == entry.id);
            }
        }
    }
}

/// The names of two districts of one office that every voter gets.
pub fn unassigned_districts<'c>(
    contests: &'c [Contest],
    sheets: &ContestsBySheet,
) -> Option<[&'c str; 2]> {
    let is_everywhere = |it: &&Contest| {
        it.split_sheets.is_empty() && sheets.values().all(|sheet| sheet.contains(&it.id))
    };
    offices(contests).into_iter().find_map(|office| {
        let mut shared_offices = office.into_iter().filter(is_everywhere);
        let mut next_name = || Some(shared_offices.next()?.name.as_str());
        Some([next_name()?, next_name()?])
    })
}

/// `marks` is `None` if the list has no column for the contests.
fn contests_of(
    precincts: &[Precinct],
    marks: Option<&ContestAssignment>,
    contests: &[Contest],
) -> Result<Vec<Vec<SheetContest>>, Vec<Problem>> {
    let mut contest_lists = Vec::new();
    let mut problems = Vec::new();
    let names = ContestNames::new(contests);
    for precinct in precincts {
        let by_marks = marks.and_then(|it| it.read(&precinct.contests_text, contests));
        let by_name = || names.read(marks.map_or("all", |_| &precinct.contests_text));
        let county = county_key(&precinct.county);
        let is_elsewhere =
            |it: &Contest| it.is_limited_to_counties() && !it.counties.contains(&county);
        let is_here = |id| !contests.iter().any(|it| it.id == id && is_elsewhere(it));
        let mut entries: Result<Vec<SheetContest>, String> = by_marks.map_or_else(by_name, Ok);
        if let Ok(list) = &mut entries {
            list.retain(|it| is_here(it.id));
        }
        let what = match entries {
            Ok(list) if list.is_empty() && marks.is_none() => format!(
                "the table has no contest for the county of `{}`; write its county as the table does, in a column `county`",
                precinct.name
            ),
            Ok(list) if list.is_empty() => format!(
                "`{}` has no contest; name or mark its contests",
                precinct.name
            ),
            Ok(list) => {
                contest_lists.push(list);
                continue;
            }
            Err(unknown) => {
                let known_ids = contests.iter().take(MAX_LISTED).map(|it| it.id.as_str());
                let has_more = contests.len() > MAX_LISTED;
                let ellipsis = if has_more { ", …" } else { "" };
                format!(
                    "`{unknown}` is not a contest; write a contest's name, or one of {}{ellipsis}",
                    joined(known_ids, ", ")
                )
            }
        };
        problems.push(Problem::new(precinct.line, what));
    }
    problems.is_empty().then_some(contest_lists).ok_or(problems)
}

/// A sheet is named after the contests that not all sheets have: `us1_hd57`.
fn sheet_ids<'k>(
    distinct_lists: &BTreeSet<&'k Vec<SheetContest>>,
) -> BTreeMap<&'k Vec<SheetContest>, SheetId> {
    let mut used_ids = BTreeSet::new();
    let is_everywhere = |id| distinct_lists.iter().all(|list| has_contest(list, id));
    let mut ids = BTreeMap::new();
    for (number, list) in (1_usize..).zip(distinct_lists) {
        let distinctive = list.iter().filter(|it| !is_everywhere(it.id));
        let mut parts: Vec<&str> = distinctive.map(|it| it.id.as_str()).collect();
        parts.extend(list.iter().any(|it| it.is_split).then_some("split"));
        parts.extend(parts.is_empty().then_some("common"));
        let name = parts.join("_");
        let full_id = SheetId::parse(&name).ok();
        let free_id = full_id.filter(|id| used_ids.insert(id.clone()));
        // No contest's id has a dot, so the second id is not taken.
        let id = free_id.or_else(|| SheetId::parse(&format!("{name:.24}.{number}")).ok());
        ids.extend(id.map(|id| (*list, id)));
    }
    ids
}

/// The name of a column that seems to say which contests a precinct has, and is not read as that.
pub fn overlooked_contest_column(
    table: &Table,
    columns: &Columns,
    contests: &[Contest],
) -> Option<String> {
    let names = ContestNames::new(contests);
    let names_contest = |text: &str| {
        text.contains(char::is_alphabetic) && names.read(text).is_ok_and(|list| !list.is_empty())
    };
    let mut headings = table.header().iter().enumerate();
    let (index, _) = headings.find(|(index, heading)| {
        let values = table.column_values(*index).filter(|cell| !cell.is_empty());
        let (contest_cells, others): (Vec<_>, Vec<_>) = values.partition(|it| names_contest(it));
        // If no column has the contests, one that was guessed to be the district or the county may have them.
        let is_read = match columns.index_of(ColumnKind::Contests) {
            Some(_) => columns.uses(*index),
            None => columns.indexes_of(columns.key_kind()).contains(index),
        };
        !is_read
            && (names_contest(heading) && !columns.uses(*index)
                || contest_cells.len() > others.len())
    })?;
    Some(Columns::label(table, index))
}

/// The roster in which the canary has the sheet with the fewest cells.
pub fn with_canary_sheet(roster: &Roster, rules: &ElectionRules) -> Result<Roster, String> {
    let sheets = rules.sheets();
    let shortest = sheets.min_by_key(|(_, sheet)| sheet.cells().count());
    let units = roster.units().cloned().map(|mut unit| {
        if let UnitKind::Precinct { sheet, .. } = &mut unit.kind
            && unit.id.is_canary()
            && sheet.is_none()
        {
            *sheet = shortest.map(|(id, _)| id.clone());
        }
        unit
    });
    Roster::new(roster.sections().cloned(), units)
}

/// Every way in which a list may name a contest.
struct ContestNames<'c> {
    contests: &'c [Contest],
    ids_by_name: BTreeMap<Vec<String>, ContestId>,
    /// No name has more words than this.
    max_words: usize,
}

impl<'c> ContestNames<'c> {
    fn new(contests: &'c [Contest]) -> Self {
        // A later entry replaces an earlier one, so what a person wrote wins over an id that was made.
        let ids = contests.iter().map(|it| (name_key(it.id.as_str()), it.id));
        let names = contests.iter().map(|it| (name_key(&it.name), it.id));
        let codes = contests.iter().map(|it| (name_key(&it.code), it.id));
        let all = ids.chain(names).chain(codes);
        let ids_by_name: BTreeMap<_, _> = all.filter(|(key, _)| !key.is_empty()).collect();
        let byte_counts = contests.iter().map(|it| it.name.len().max(it.code.len()));
        Self {
            contests,
            ids_by_name,
            max_words: byte_counts.max().unwrap_or_default(),
        }
    }

    /// The contests in a cell, in the order of the paper. The error is the text that names none.
    fn read(&self, cell: &str) -> Result<Vec<SheetContest>, String> {
        let all = self.contests.iter().map(|contest| contest.id);
        let mut found = BTreeMap::new();
        for fragment in cell.split([';', '|']) {
            match self.read_fragment(fragment) {
                Ok(entries) => found.extend(entries.into_iter().map(|it| (it.id, it.is_split))),
                Err(_) if is_listed_word(&name_key(fragment).concat(), "all todas todos") => {
                    for id in all.clone() {
                        found.entry(id).or_insert(false);
                    }
                }
                Err(unknown) => return Err(unknown),
            }
        }
        let entry = |id| {
            let is_split = *found.get(&id)?;
            Some(SheetContest { id, is_split })
        };
        Ok(all.filter_map(entry).collect())
    }

    /// Names have spaces and commas too, so the longest run of words that names a contest is taken. `(part)` may follow it.
    fn read_fragment(&self, fragment: &str) -> Result<Vec<SheetContest>, String> {
        let whole_contest = |id| SheetContest {
            id,
            is_split: false,
        };
        let tokens = fragment.split([' ', '\n', ',', '/', '+']);
        let tokens: Vec<&str> = tokens.filter(|token| !name_key(token).is_empty()).collect();
        let by_code = |token: &&str| self.contests.iter().find(|it| it.code == *token);
        let as_code = |token: &&str| by_code(token).map(|it| whole_contest(it.id));
        if let Some(ids) = tokens.iter().map(as_code).collect() {
            return Ok(ids);
        }
        let mut rest = tokens.as_slice();
        let mut ids = Vec::new();
        while let Some((first, after_first)) = rest.split_first() {
            let mut lengths = (1..=rest.len().min(self.max_words)).rev();
            let longest_match = lengths.find_map(|length| {
                let (run, after) = rest.split_at_checked(length)?;
                let run: Vec<String> = run.iter().flat_map(|token| name_key(token)).collect();
                Some((*self.ids_by_name.get(&run)?, after))
            });
            rest = match longest_match {
                Some((id, after)) => {
                    ids.push(whole_contest(id));
                    after
                }
                None if matches!(*first, "and" | "y") => after_first,
                None => {
                    let last = ids.last_mut().filter(|_| means_split(first));
                    last.ok_or_else(|| rest.join(" "))?.is_split = true;
                    after_first
                }
            };
        }
        Ok(ids)
    }
}

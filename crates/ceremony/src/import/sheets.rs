//! Reads which contests each precinct of a list has, and makes one sheet for each combination.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{ContestId, Kind, Roster, Rules, SheetId};
use release::Table;

use super::Problem;
use super::column_kind::ColumnKind;
use super::columns::Columns;
use super::contest::{Contest, Sheets};
use super::contest_ids::key;
use super::contest_marks::ContestMarks;
use super::precinct::Precinct;

/// Why the precincts cannot get their sheets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SheetProblems {
    /// Lines of the list of precincts.
    OfPrecincts(Vec<Problem>),
    /// Lines of the table of contests.
    OfContests(Vec<Problem>),
}

/// How many ids a message names.
const NAMED: usize = 24;

/// Gives each precinct its sheet, if the list has a column for its contests.
pub fn assign_sheets(
    precincts: &mut [Precinct],
    columns: &Columns,
    marks: &ContestMarks,
    contests: &[Contest],
) -> Result<Sheets, SheetProblems> {
    if columns.place(ColumnKind::Contests).is_none() {
        return Ok(Sheets::new());
    }
    let lists = contests_of(precincts, marks, contests).map_err(SheetProblems::OfPrecincts)?;
    let kinds: BTreeSet<&Vec<ContestId>> = lists.iter().collect();
    let unused = contests
        .iter()
        .filter(|contest| !kinds.iter().any(|kind| kind.contains(&contest.id)));
    let unused = unused.map(|Contest { line, name, id, .. }| {
        let what = format!(
            "no precinct has `{name}`; write `{id}` into the list of precincts where it is asked, or delete its rows"
        );
        Problem::new(*line, what)
    });
    let unused: Vec<Problem> = unused.collect();
    if !unused.is_empty() {
        return Err(SheetProblems::OfContests(unused));
    }
    if kinds.len() == 1 {
        return Ok(Sheets::new());
    }
    let ids = sheet_ids(&kinds);
    for (precinct, list) in precincts.iter_mut().zip(&lists) {
        precinct.sheet = ids.get(list).cloned();
    }
    let sheets = ids.into_iter().map(|(list, id)| (id, list.clone()));
    Ok(sheets.collect())
}

fn contests_of(
    precincts: &[Precinct],
    marks: &ContestMarks,
    contests: &[Contest],
) -> Result<Vec<Vec<ContestId>>, Vec<Problem>> {
    let (mut lists, mut problems) = (Vec::new(), Vec::new());
    let names = Names::of(contests);
    for precinct in precincts {
        let marked = marks.read(&precinct.contests, contests);
        let what = match marked.map_or_else(|| names.read(&precinct.contests), Ok) {
            Ok(list) if list.is_empty() => format!(
                "`{}` has no contest; name or mark its contests",
                precinct.name
            ),
            Ok(list) => {
                lists.push(list);
                continue;
            }
            Err(unknown) => {
                let known = contests.iter().take(NAMED).map(|it| it.id.as_str());
                let more = if contests.len() > NAMED { ", …" } else { "" };
                format!(
                    "`{unknown}` is not a contest; write a contest's name, or one of {}{more}",
                    known.collect::<Vec<_>>().join(", ")
                )
            }
        };
        problems.push(Problem::new(precinct.line, what));
    }
    if problems.is_empty() {
        Ok(lists)
    } else {
        Err(problems)
    }
}

/// A sheet is named after the contests that not all sheets have: `us1_hd57`.
fn sheet_ids<'k>(kinds: &BTreeSet<&'k Vec<ContestId>>) -> BTreeMap<&'k Vec<ContestId>, SheetId> {
    let mut taken = BTreeSet::new();
    let named = (1_usize..).zip(kinds).filter_map(|(number, kind)| {
        let is_own = |id: &&ContestId| !kinds.iter().all(|other| other.contains(id));
        let own: Vec<&str> = kind.iter().filter(is_own).map(ContestId::as_str).collect();
        let name = if own.is_empty() {
            "common".to_owned()
        } else {
            own.join("_")
        };
        let whole = SheetId::parse(&name).ok();
        let id = whole.filter(|id| taken.insert(id.clone())).or_else(|| {
            // No contest's id has a dot, so this id is not taken.
            let start: String = name.chars().take(24).collect();
            SheetId::parse(&format!("{start}.{number}")).ok()
        });
        Some((*kind, id?))
    });
    named.collect()
}

/// The name of a column that seems to say which contests a precinct has, and is not read as that.
pub fn overlooked_contests(
    table: &Table,
    columns: &Columns,
    contests: &[Contest],
) -> Option<String> {
    let names = Names::of(contests);
    let names_some = |text: &str| {
        text.contains(char::is_alphabetic) && names.read(text).is_ok_and(|list| !list.is_empty())
    };
    let mut all = table.header().iter().enumerate();
    let (place, _) = all.find(|(place, heading)| {
        let cells = table.rows().map(|row| row.cell(*place));
        let (naming, others): (Vec<_>, Vec<_>) = cells
            .filter(|cell| !cell.is_empty())
            .partition(|cell| names_some(cell));
        // If no column has the contests, one that was guessed to be the district or the county may have them.
        let is_read = match columns.place(ColumnKind::Contests) {
            Some(_) => columns.uses(*place),
            None => columns.places(columns.key()).contains(place),
        };
        !is_read && (names_some(heading) && !columns.uses(*place) || naming.len() > others.len())
    })?;
    Some(Columns::label(table, place))
}

/// The roster in which the canary has the sheet with the fewest cells.
pub fn with_canary_sheet(roster: &Roster, rules: &Rules) -> Result<Roster, String> {
    let sheets = rules.sheets();
    let shortest = sheets.min_by_key(|(_, sheet)| sheet.cells().count());
    let units = roster.units().cloned().map(|mut unit| {
        if let Kind::Precinct { sheet, .. } = &mut unit.kind
            && unit.id.is_canary()
            && sheet.is_none()
        {
            *sheet = shortest.map(|(id, _)| id.clone());
        }
        unit
    });
    Roster::new(roster.counties().cloned(), units)
}

/// Every way in which a list may name a contest.
struct Names<'c> {
    contests: &'c [Contest],
    known: BTreeMap<Vec<String>, ContestId>,
    /// The most words of a name.
    longest: usize,
}

impl<'c> Names<'c> {
    fn of(contests: &'c [Contest]) -> Self {
        // A later entry replaces an earlier one, so what a person wrote wins over an id that was made.
        let ids = contests.iter().map(|it| (key(it.id.as_str()), it.id));
        let names = contests.iter().map(|it| (key(&it.name), it.id));
        let codes = contests.iter().map(|it| (key(&it.code), it.id));
        let all = ids.chain(names).chain(codes);
        let known: BTreeMap<_, _> = all.filter(|(key, _)| !key.is_empty()).collect();
        let longest = contests.iter().map(|it| it.name.len().max(it.code.len()));
        Self {
            contests,
            known,
            longest: longest.max().unwrap_or_default(),
        }
    }

    /// The contests in a cell, in the order of the paper. The error is the text that names none.
    fn read(&self, cell: &str) -> Result<Vec<ContestId>, String> {
        let all = self.contests.iter().map(|contest| contest.id);
        let mut found = BTreeSet::new();
        for piece in cell.split([';', '|']) {
            match self.read_piece(piece) {
                Ok(ids) => found.extend(ids),
                Err(_) if matches!(key(piece).concat().as_str(), "all" | "todas" | "todos") => {
                    found.extend(all.clone());
                }
                Err(unknown) => return Err(unknown),
            }
        }
        Ok(all.filter(|id| found.contains(id)).collect())
    }

    /// Names have spaces and commas too, so the longest run of words that names a contest is taken.
    fn read_piece(&self, piece: &str) -> Result<Vec<ContestId>, String> {
        let tokens = piece.split([' ', '\n', ',', '/', '+']);
        let tokens: Vec<&str> = tokens.filter(|token| !key(token).is_empty()).collect();
        let as_code = |token: &&str| Some(self.contests.iter().find(|it| it.code == *token)?.id);
        if let Some(ids) = tokens.iter().map(as_code).collect() {
            return Ok(ids);
        }
        let (mut rest, mut ids) = (tokens.as_slice(), Vec::new());
        while let Some((first, after_first)) = rest.split_first() {
            let named = (1..=rest.len().min(self.longest)).rev().find_map(|length| {
                let (run, after) = rest.split_at_checked(length)?;
                let run: Vec<String> = run.iter().flat_map(|token| key(token)).collect();
                Some((*self.known.get(&run)?, after))
            });
            rest = match named {
                Some((id, after)) => {
                    ids.push(id);
                    after
                }
                None if matches!(*first, "and" | "y") => after_first,
                None => return Err(rest.join(" ")),
            };
        }
        Ok(ids)
    }
}

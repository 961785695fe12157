//! Finds the columns of a table of contests, and fills the cells that people leave blank to repeat the row above.

use std::collections::BTreeSet;

use release::{Likeness, Row, Table};
use text::words;

use super::column_kind::header_words;
use super::columns::Columns;
use super::contest_ids::key;

const CODE: &str = "contest id, contest code, contest number, contest no, race id, office id, office code, id, code, \
                    clave, codigo";
const CONTEST: &str = "contest, office, race, question, office or question, office question, contienda, cargo, pregunta";
const NAME: &str = "contest name, contest title, race name, office name, office title";
/// Headings that mean the contest or the candidate, whichever has no other column.
const VAGUE: &str = "name, title, nombre";
const CANDIDATE: &str = "candidate, candidate name, candidates, candidate or choice, candidate or answer, \
                         candidate choice, choice, choice name, choices, option, options, answer, answers, \
                         candidato, candidata, candidatos, opcion";
const DISTRICT: &str = "district, district name, district number, distrito, ward, seat";
const SEATS: &str = "seats, vote for, votes allowed, number elected, number to elect";

/// The places of the columns in a table of contests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContestColumns {
    code: Option<usize>,
    name: Option<usize>,
    district: Option<usize>,
    seats: Option<usize>,
    candidate: usize,
}

/// One row, with the contest of the row above if it names none.
#[derive(Debug, Clone, Default)]
pub(super) struct ContestRow {
    pub(super) line: u64,
    pub(super) code: String,
    /// With its district, if the table has a column for it.
    pub(super) name: String,
    /// Whether it names the office of the row above without its district, which may mean that district or none.
    pub(super) lacks_district: bool,
    pub(super) seats: String,
    pub(super) candidate: String,
}

impl ContestColumns {
    /// How much a cell looks like the name of such a column. A list of precincts in the same workbook also has `Name`
    /// and `Id`, so they do not count.
    pub fn likeness(cell: &str) -> Option<Likeness> {
        let mut lists = [CONTEST, NAME, CANDIDATE].into_iter();
        let is_known = lists.any(|names| rank(names, cell).is_some());
        is_known.then_some(Likeness::Exact)
    }

    /// The name of a column that puts the candidates of a table into different contests.
    pub fn dividing(table: &Table) -> Option<String> {
        let mut headings = table.header().iter().enumerate();
        let (place, _) = headings.find(|(place, heading)| {
            let cells = table.rows().map(|row| key(row.cell(*place)));
            let contests: BTreeSet<_> = cells.filter(|cell| !cell.is_empty()).collect();
            rank(CONTEST, heading)
                .or_else(|| rank(NAME, heading))
                .is_some()
                && contests.len() > 1
        })?;
        Some(Columns::label(table, place))
    }

    /// The columns, or which one is missing.
    pub fn find(table: &Table) -> Result<Self, &'static str> {
        let place = |names| {
            let header = table.header().iter().enumerate();
            let ranked = header.filter_map(|(place, cell)| Some((rank(names, cell)?, place)));
            ranked.min().map(|(_, place)| place)
        };
        let mut vague = place(VAGUE);
        let candidate = place(CANDIDATE).or_else(|| vague.take());
        let (code, name) = match (place(CODE), place(CONTEST), place(NAME)) {
            (code, contest, Some(name)) => (code.or(contest), Some(name)),
            (Some(code), contest, None) => (Some(code), contest.or(vague)),
            (None, Some(contest), None) if vague.is_some() => (Some(contest), vague),
            (None, contest, None) => (None, contest.or(vague)),
        };
        code.or(name).ok_or("no column looks like the contests")?;
        Ok(Self {
            code,
            name,
            district: place(DISTRICT),
            seats: place(SEATS),
            candidate: candidate.ok_or("no column looks like the candidates")?,
        })
    }

    /// The names of the columns that have values and are not read.
    pub fn unused(&self, table: &Table) -> Vec<String> {
        let candidate = Some(self.candidate);
        let used = [self.code, self.name, self.district, self.seats, candidate];
        (0..table.header().len())
            .filter(|place| !used.contains(&Some(*place)))
            .filter(|place| table.rows().any(|row| !row.cell(*place).is_empty()))
            .map(|place| Columns::label(table, place))
            .collect()
    }

    pub(super) fn rows(&self, table: &Table) -> Vec<ContestRow> {
        let mut above = [String::new(), String::new(), String::new()];
        let read = |row: Row<'_>| {
            let cell = |place: Option<usize>| {
                place.map_or_else(String::new, |place| row.unwrapped(row.cell(place)))
            };
            let own = [self.code, self.name, self.district].map(cell);
            let has_name_only = own.each_ref().map(String::is_empty) == [true, false, true];
            above = repeated(own, &above);
            let [code, name, district] = &above;
            ContestRow {
                line: row.line(),
                code: code.clone(),
                name: self.with_district(table, name, district),
                lacks_district: has_name_only && !district.is_empty(),
                seats: cell(self.seats),
                candidate: cell(Some(self.candidate)),
            }
        };
        table.rows().map(read).collect()
    }

    /// `State House, district 12`, unless the name has its district already.
    fn with_district(&self, table: &Table, name: &str, district: &str) -> String {
        if name.is_empty() || words(name).ends_with(&words(district)) {
            return name.to_owned();
        }
        let heading = self.district.and_then(|place| table.header().get(place));
        let noun = heading.and_then(|heading| header_words(heading).into_iter().next());
        match noun.filter(|_| district.len() <= 3) {
            Some(noun) => format!("{name}, {noun} {district}"),
            None => format!("{name}, {district}"),
        }
    }
}

/// Fills the blank ones among code, name and district from the row above, unless the row begins another contest.
fn repeated(own: [String; 3], above: &[String; 3]) -> [String; 3] {
    let ([code, name, district], [code_above, name_above, district_above]) = (&own, above);
    let agrees = |own: &str, above: &str| own.is_empty() || key(own) == key(above);
    if !agrees(code, code_above) || !agrees(name, name_above) {
        own
    } else if !agrees(district, district_above) {
        [code.clone(), name_above.clone(), district.clone()]
    } else {
        above.clone()
    }
}

fn rank(names: &str, cell: &str) -> Option<usize> {
    let cell = header_words(cell).concat();
    let mut names = names.split(", ");
    names.position(|name| name.replace(' ', "") == cell)
}

//! Finds the columns of a table of contests, and fills the cells that people leave blank to repeat the row above.

use std::collections::{BTreeMap, BTreeSet};

use spreadsheet::{Likeness, Row, Table};
use text::words;

use super::candidates::is_person_name;
use super::column_kind::header_words;
use super::columns::Columns;
use super::contest::Contest;
use super::contest_counties::{county_key, divide, places_contests};
use super::contest_ids::key;
use super::contest_row::ContestRow;
use super::winning::{Winning, other_method};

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
const COUNTY: &str = "county, county name, condado";
const SEATS: &str = "seats, number of seats, no of seats, num seats, open seats, seats available, seats to fill, \
                     number elected, number to elect, number to be elected, to elect, winners, number of winners, \
                     vacancies, number of vacancies, positions, number of positions, puestos, escanos";
const MARKS: &str = "vote for, vote for up to, vote for number, number to vote for, num vote for, votes allowed, \
                     marks, max votes, maximum votes, votes per voter, max selections, choose up to";
const NEEDS: &str = "needs, threshold, majority, majority needed, majority required, required majority, vote required, \
                     needed to pass, required to pass, to pass, passing threshold, passage threshold";

/// The places of the columns in a table of contests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContestColumns {
    code: Option<usize>,
    name: Option<usize>,
    district: Option<usize>,
    county: Option<usize>,
    /// Seats, marks and threshold.
    winning: [Option<usize>; 3],
    candidate: usize,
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
        let place = |names| place(table, names);
        let mut vague = place(VAGUE);
        let candidate = place(CANDIDATE).or_else(|| vague.take());
        let (code, name) = match (place(CODE), place(CONTEST), place(NAME)) {
            (code, contest, Some(name)) => (code.or(contest), Some(name)),
            (Some(code), contest, None) => (Some(code), contest.or(vague)),
            (None, Some(contest), None) if vague.is_some() => (Some(contest), vague),
            (None, contest, None) => (None, contest.or(vague)),
        };
        code.or(name).ok_or("no column looks like the contests")?;
        let mut columns = Self {
            code,
            name,
            district: place(DISTRICT),
            county: place(COUNTY),
            winning: [SEATS, MARKS, NEEDS].map(place),
            candidate: candidate.ok_or("no column looks like the candidates")?,
        };
        if !places_contests(&columns.written_rows(table)) {
            columns.county = None;
        }
        Ok(columns)
    }

    /// What a table with the candidates of one contest says about how it is won.
    pub fn winning(table: &Table) -> Result<Winning, String> {
        let places = [SEATS, MARKS, NEEDS].map(|names| place(table, names));
        let office = place(table, CONTEST).or_else(|| place(table, NAME));
        table.rows().try_fold(Winning::default(), |all, row| {
            let cell = |place: Option<usize>| place.map_or("", |place| row.cell(place));
            all.and(Winning::of_cells(places.map(cell))?)?
                .and(Winning::of_name(cell(office)))
        })
    }

    /// Warnings about contests that the table may mean otherwise.
    pub fn doubts(&self, table: &Table, contests: &[Contest]) -> Vec<String> {
        let rows = self.rows(table);
        let races = contests.iter().filter(|it| !it.is_question());
        let mut doubts: Vec<String> = races.filter_map(|it| other_method(&it.name)).collect();
        for place in self.unused_places(table) {
            doubts.extend(table.rows().find_map(|row| other_method(row.cell(place))));
            let divided = contests.iter().filter(|contest| {
                let mut fields: BTreeMap<Vec<String>, u8> = BTreeMap::new();
                let own = rows.iter().zip(table.rows());
                for (_, row) in own.filter(|(it, _)| {
                    it.shown_name() == contest.name && is_person_name(&it.candidate)
                }) {
                    let count = fields.entry(key(row.cell(place))).or_default();
                    *count = count.saturating_add(1);
                }
                let seats = contest.winning.seats.or(contest.winning.marks).unwrap_or(1);
                fields
                    .iter()
                    .filter(|(value, count)| !value.is_empty() && **count > seats)
                    .count()
                    > 1
            });
            doubts.extend(divided.map(|Contest { name, .. }| {
                let column = Columns::label(table, place);
                format!(
                    "all candidates for `{name}` run against each other, although the column `{column}` divides them; if \
                     these are separate contests, add the `{column}` to each contest's name"
                )
            }));
        }
        let behind_local = contests.iter().skip_while(|it| !it.is_local());
        doubts.extend(behind_local.filter(|it| !it.is_local()).map(|Contest { name, .. }| {
            format!("`{name}` has no county, so every county gets it; if that is wrong, write the county into its rows")
        }));
        doubts
    }

    /// The names of the columns that have values and are not read.
    pub fn unused(&self, table: &Table) -> Vec<String> {
        let places = self.unused_places(table).into_iter();
        places.map(|place| Columns::label(table, place)).collect()
    }

    fn unused_places(&self, table: &Table) -> Vec<usize> {
        let used = [
            self.code,
            self.name,
            self.district,
            self.county,
            Some(self.candidate),
        ];
        (0..table.header().len())
            .filter(|place| !used.contains(&Some(*place)) && !self.winning.contains(&Some(*place)))
            .filter(|place| table.rows().any(|row| !row.cell(*place).is_empty()))
            .collect()
    }

    /// The rows, in which each county's contest has a name of its own.
    pub(super) fn rows(&self, table: &Table) -> Vec<ContestRow> {
        let mut rows = self.written_rows(table);
        divide(&mut rows);
        rows
    }

    fn written_rows(&self, table: &Table) -> Vec<ContestRow> {
        let (mut above, mut county) =
            ([String::new(), String::new(), String::new()], String::new());
        let read = |row: Row<'_>| {
            let cell = |place: Option<usize>| {
                place.map_or_else(String::new, |place| row.unwrapped(row.cell(place)))
            };
            let mut own = [self.code, self.name, self.district].map(cell);
            // Data tools write whole numbers so if a column has empty cells.
            if let Some(length) = own[2].strip_suffix(".0").map(str::len) {
                own[2].truncate(length);
            }
            let has_name_only = own.each_ref().map(String::is_empty) == [true, false, true];
            let now = repeated(own, &above);
            if now != above || !cell(self.county).is_empty() {
                county = Some(cell(self.county))
                    .filter(|it| !county_key(it).is_empty())
                    .unwrap_or_default();
            }
            above = now;
            let [code, name, district] = &above;
            ContestRow {
                line: row.line(),
                code: code.clone(),
                name: self.with_district(table, name, district),
                lacks_district: has_name_only && !district.is_empty(),
                county: county.clone(),
                winning: self.winning.map(cell),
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

fn place(table: &Table, names: &str) -> Option<usize> {
    let header = table.header().iter().enumerate();
    let ranked = header.filter_map(|(place, cell)| Some((rank(names, cell)?, place)));
    ranked.min().map(|(_, place)| place)
}

fn rank(names: &str, cell: &str) -> Option<usize> {
    let spellings = [header_words(cell).concat(), words(cell).concat()];
    let mut names = names.split(", ");
    names.position(|name| spellings.contains(&name.replace(' ', "")))
}

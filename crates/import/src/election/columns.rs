//! The meaning of each column of a list, and how people choose it.

use std::collections::{BTreeMap, BTreeSet};

use files::text::{joined, words};
use spreadsheet::{HeaderMatch, Row, Table, column_letters};

use super::column_kind::ColumnKind::{self, Contests, County, Id, Name};
use super::column_kind::header_words;
use super::night::NightTemplate;
use super::profile::{ColumnProfile, is_wordlike};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ColumnChoice {
    pub(crate) kind: ColumnKind,
    /// Its name in the header; empty if no column has it.
    pub(crate) header: String,
}

/// The indexes of the columns in the header.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Columns(BTreeMap<ColumnKind, Vec<usize>>);

/// A cell with more words is a sentence, not the name of a column.
const MAX_HEADER_WORDS: usize = 6;

impl ColumnChoice {
    /// An empty `header` says that no column has this kind.
    pub fn new(kind: ColumnKind, header: &str) -> Self {
        let header = header.trim().to_owned();
        Self { kind, header }
    }

    /// Parses `voters=Active Voters`, or `voters=` if no column has it.
    pub fn parse(text: &str) -> Result<Self, String> {
        Self::parse_among(&[Contests], text)
            .or_else(|_| Self::parse_among(ColumnKind::OF_PRECINCTS, text))
    }

    /// The same for a list with columns of these kinds.
    pub fn parse_among(kinds: &[ColumnKind], text: &str) -> Result<Self, String> {
        let (word, header) = text.split_once('=').unwrap_or((text, ""));
        let word = match word.trim() {
            "precinct" => "name",
            word => word,
        };
        match kinds.iter().find(|kind| kind.to_string() == word) {
            Some(kind) if text.contains('=') => Ok(Self::new(*kind, header)),
            Some(_) | None => {
                let names = joined(kinds, ", ");
                Err(format!("write WHAT=HEADER, with one of {names} for WHAT"))
            }
        }
    }

    /// For the joined sheets of a workbook: their names as the counties, unless a column or a choice has the counties.
    /// A town gives way to the sheets.
    pub fn tabs_as_counties(table: &Table, overrides: &[Self]) -> Option<Self> {
        let kind = County;
        let header = Columns::label(table, tab_name_column(table)?);
        let is_county = |column: &ColumnProfile<'_>| {
            column.match_rank(kind).is_some() && !column.header_has("city town ciudad")
        };
        let has_county = overrides.iter().any(|choice| choice.kind == kind)
            || ColumnProfile::all(table).iter().any(is_county);
        (!has_county).then_some(Self { kind, header })
    }

    /// The indexes of its columns. A name, an id or a county may be in several: `Ward+Precinct`.
    fn indexes(&self, table: &Table) -> Result<Vec<usize>, String> {
        if self.header.is_empty() {
            return Ok(Vec::new());
        }
        let find_column = |name: &str| {
            let header = table.header();
            let is_lettered = |index: &usize| is_same_heading(&letter_label(*index), name);
            let exact = header.iter().position(|cell| cell == name.trim());
            exact
                .or_else(|| header.iter().position(|cell| is_same_heading(cell, name)))
                .or_else(|| (0..header.len()).find(is_lettered))
                .ok_or_else(|| format!("no column is called `{name}`"))
        };
        let may_be_several = matches!(self.kind, Name | Id | County | Contests);
        match find_column(&self.header) {
            Err(_) if may_be_several => self.header.split('+').map(find_column).collect(),
            single => single.map(|index| vec![index]),
        }
    }

    fn matches_heading(&self, cell: &str) -> bool {
        let mut names = self.header.split('+').chain([self.header.as_str()]);
        !self.header.is_empty() && names.any(|name| is_same_heading(name, cell))
    }
}

/// The index of the column with each row's sheet, which a table has if it joins the sheets of a workbook.
pub(super) fn tab_name_column(table: &Table) -> Option<usize> {
    let index = table.header().iter().rposition(|name| name == "Sheet")?;
    (!table.column_values(index).any(str::is_empty)).then_some(index)
}

fn is_same_heading(one: &str, other: &str) -> bool {
    let one_words = words(one);
    one == other || !one_words.is_empty() && one_words == words(other)
}

/// A column as a spreadsheet calls it: `column A`, `column AB`.
fn letter_label(index: usize) -> String {
    format!("column {}", column_letters(index))
}

impl Columns {
    /// How much a cell looks like the name of a column of one of these kinds.
    pub fn header_match(
        kinds: &[ColumnKind],
        cell: &str,
        overrides: &[ColumnChoice],
    ) -> Option<HeaderMatch> {
        let header = header_words(cell);
        let has_likeness = |likeness: HeaderMatch| {
            let mut matches = kinds.iter().filter_map(|it| it.header_match(&header));
            matches.any(|it| it == likeness)
        };
        if overrides.iter().any(|it| it.matches_heading(cell)) || has_likeness(HeaderMatch::Exact) {
            return Some(HeaderMatch::Exact);
        }
        // `Precinct 12` is a value, but `Voters 2024` is a name.
        let is_short_number = |word: &String| word.len() < 4 && word.parse::<u16>().is_ok();
        let is_fallback = kinds.iter().any(|kind| kind.is_fallback_heading(&header));
        let may_be_name = header.len() <= MAX_HEADER_WORDS && !header.iter().any(is_short_number);
        let is_partial = is_fallback || may_be_name && has_likeness(HeaderMatch::Partial);
        is_partial.then_some(HeaderMatch::Partial)
    }

    /// A column's name for people and for `--column`: its letter if it has no name of its own.
    pub fn label(table: &Table, index: usize) -> String {
        let header = table.header();
        let is_unique = |name: &&String| {
            !name.is_empty() && !header.iter().take(index).any(|before| before == *name)
        };
        let name = header.get(index).filter(is_unique).cloned();
        name.unwrap_or_else(|| letter_label(index))
    }

    pub(super) fn from_choices(table: &Table, overrides: &[ColumnChoice]) -> Result<Self, String> {
        let indexes = overrides.iter().map(|it| Ok((it.kind, it.indexes(table)?)));
        indexes.collect::<Result<_, _>>().map(Self)
    }

    pub(crate) fn set(&mut self, kind: ColumnKind, indexes: Vec<usize>) {
        self.0.insert(kind, indexes);
    }

    /// Reads these columns as this kind, and no longer as the kinds that were guessed.
    pub(super) fn reassign(&mut self, kind: ColumnKind, indexes: Vec<usize>) {
        self.0
            .retain(|_, current| !current.iter().any(|index| indexes.contains(index)));
        self.set(kind, indexes);
    }

    /// Stops reading the columns of this kind, and returns their indexes.
    pub fn remove(&mut self, kind: ColumnKind) -> Vec<usize> {
        self.0.remove(&kind).unwrap_or_default()
    }

    /// The kind that tells the precincts of a county apart.
    pub fn key_kind(&self) -> ColumnKind {
        self.index_of(Id).map_or(Name, |_| Id)
    }

    /// A row's county, and its code or else its name, in lower case.
    pub(super) fn row_key(&self, row: Row<'_>) -> Option<[String; 2]> {
        let mut keys = [Id, Name].into_iter().map(|kind| self.text(row, kind));
        let key = keys.find(|text| !text.is_empty())?;
        Some([self.text(row, County), key].map(|text| text.to_lowercase()))
    }

    /// Whether it was decided that no column has this kind.
    pub(super) fn is_declared_absent(&self, kind: ColumnKind) -> bool {
        self.0.get(&kind).is_some_and(Vec::is_empty)
    }

    /// How many rows have the county and the key of an earlier row.
    pub fn repeated_row_count(&self, table: &Table) -> usize {
        let mut keys_seen = BTreeSet::new();
        let keys = table.rows().filter_map(|row| self.row_key(row));
        keys.filter(|key| !keys_seen.insert(key.clone())).count()
    }

    /// Whether so many rows repeat that the columns must be wrong, not the rows: several, and more than one in twenty.
    pub fn repeats_too_often(&self, table: &Table) -> bool {
        self.repeated_row_count(table) > (table.rows().count() / 20).max(1)
    }

    /// Says which column this kind of night needs, if the list lacks it.
    pub fn describe_missing(&self, template: NightTemplate) -> Option<&'static str> {
        let lacks_column = |kind| self.index_of(kind).is_none();
        if lacks_column(Name) && lacks_column(Id) {
            Some("no column looks like the names of the precincts")
        } else if template.elects_delegates() && lacks_column(ColumnKind::Delegates) {
            Some("no column says how many delegates a precinct elects")
        } else if template == NightTemplate::Iowa2020 && lacks_column(ColumnKind::StateDelegates) {
            Some(
                "no column says how many delegates the precinct's county sends to the state convention",
            )
        } else {
            None
        }
    }

    /// The index of a column in the header, if the list has it.
    pub fn index_of(&self, kind: ColumnKind) -> Option<usize> {
        self.indexes_of(kind).last().copied()
    }

    /// The indexes of all columns that make up a value.
    pub fn indexes_of(&self, kind: ColumnKind) -> &[usize] {
        self.0.get(&kind).map_or(&[], Vec::as_slice)
    }

    pub fn uses(&self, index: usize) -> bool {
        self.0.values().any(|indexes| indexes.contains(&index))
    }

    /// A row's value on one line. Several columns give `2-1` or `Milltown 2 1`.
    pub fn text(&self, row: Row<'_>, kind: ColumnKind) -> String {
        let indexes = self.indexes_of(kind).iter();
        join_cells(indexes.map(|index| row.on_one_line(row.cell(*index))))
    }

    /// The indexes of further columns that look like this kind and have no other use.
    pub(super) fn unused_of_kind(&self, kind: ColumnKind, header: &[String]) -> Vec<usize> {
        let is_unused = |index: &usize| !self.uses(*index);
        let matches = header.iter().enumerate();
        let matches = matches.filter(|(_, name)| kind.match_rank(&header_words(name)).is_some());
        matches.map(|(index, _)| index).filter(is_unused).collect()
    }

    /// A row's cell in the column of this kind; empty if there is no such column.
    pub(super) fn cell<'r>(&self, row: Row<'r>, kind: ColumnKind) -> &'r str {
        self.index_of(kind).map_or("", |index| row.cell(index))
    }
}

/// Joins the parts of a value that is in several columns.
pub(super) fn join_cells(parts: impl Iterator<Item = String>) -> String {
    let parts: Vec<String> = parts.filter(|part| !part.is_empty()).collect();
    let has_words = parts.iter().any(|part| is_wordlike(part));
    parts.join(if has_words { " " } else { "-" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::election::tests::table_of;

    /// A header, the kind of night, and the columns that are found: `-` for none.
    const HEADERS: &str = "\
County,Precinct,Registered Voters | vote | name=Precinct county=County voters=Registered Voters
COUNTY NAME,PRECINCT NAME,PRECINCT CODE,ACTIVE VOTERS | vote | name=PRECINCT NAME id=PRECINCT CODE county=COUNTY NAME voters=ACTIVE VOTERS
Precinct,Precinct Name,Total | vote | name=Precinct Name id=Precinct voters=Total
Code,County FIPS,County,Polling Place,Registered Democrats | vote | name=Polling Place id=Code county=County voters=Registered Democrats
Municipio,Recinto,Mesa,Inscritos | observers | name=Recinto id=Mesa county=Municipio voters=Inscritos
Código,Nombre,Electores habilitados,Departamento | observers | name=Nombre id=Código county=Departamento voters=Electores habilitados
Number of registered voters (2024),Ward,Votes 2020 | vote | name=Ward voters=Number of registered voters (2024)
Pct No.,County,Delegates,State Delegates,County Convention Delegates,CD | iowa-2020 | id=Pct No. county=County delegates=Delegates convention=County Convention Delegates state-delegates=State Delegates district=CD
County,Precinct,Precinct Delegates | nevada-2020 | name=Precinct county=County delegates=Precinct Delegates
County,Precinct,Precinct Delegates | vote | name=Precinct county=County
County,Precinct No.,Precinct,Active Voters,Polling place | vote | name=Precinct id=Precinct No. county=County voters=Active Voters
CNTY,Election District,Voters | vote | name=Election District county=CNTY voters=Voters
Precinct,Election District,CO | vote | name=Precinct
#,Organizing Unit,CD | vote | name=Organizing Unit district=CD
Organizing Unit,Precinct | vote | name=Precinct
A,B | vote |
";

    #[test]
    fn columns_are_found_by_what_people_call_them() {
        for case in HEADERS.lines() {
            let parts: Vec<&str> = case.split('|').map(str::trim).collect();
            let table = table_of(parts[0], ColumnKind::OF_PRECINCTS);
            let night = NightTemplate::ALL
                .into_iter()
                .find(|night| night.as_str() == parts[1]);
            let columns = Columns::guess(&table, night.unwrap(), &[]).unwrap();
            let found = columns
                .0
                .iter()
                .map(|(kind, indexes)| format!("{kind}={}", table.header()[indexes[0]]));
            assert_eq!(found.collect::<Vec<_>>().join(" "), parts[2], "{case}");
        }
    }

    #[test]
    fn a_person_decides() {
        let table = table_of(
            "County,Precinct,Active,All voters",
            ColumnKind::OF_PRECINCTS,
        );
        let choices = ["voters=active", "county="].map(|text| ColumnChoice::parse(text).unwrap());
        let columns = Columns::guess(&table, NightTemplate::Vote, &choices).unwrap();
        assert_eq!(columns.index_of(ColumnKind::Voters), Some(2));
        assert_eq!(columns.index_of(County), None);
        let wrong = |text| {
            let choice = ColumnChoice::parse(text)?;
            Columns::guess(&table, NightTemplate::Vote, &[choice]).map(|_| ())
        };
        assert!(wrong("voters=Total").unwrap_err().contains("`Total`"));
        assert!(wrong("delegates=Active").unwrap_err().contains("no use"));
        assert!(wrong("voters").unwrap_err().contains("WHAT=HEADER"));
        assert!(wrong("people=Active").unwrap_err().contains("voters"));
    }
}

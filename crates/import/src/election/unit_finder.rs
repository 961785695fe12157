//! Finds the unit of each row in a table of figures, by the same names as in a list of chairs.

use caucus::{Roster, UnitId};
use spreadsheet::{Row, Table};

use super::columns::Columns;
use super::precinct::Precinct;
use super::precinct_reader::PrecinctReader;
use super::sums;
use super::unit_index::UnitIndex;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RowSubject {
    Unit(UnitId),
    /// Its label says that it adds up other rows.
    Sum,
    /// No single unit fits: the cause and the remedy.
    Unknown(String),
}

#[derive(derive_more::Debug)]
#[debug("UnitFinder {{ .. }}")]
pub struct UnitFinder<'a> {
    roster: &'a Roster,
    unit_index: UnitIndex<'a>,
    reader: PrecinctReader<'a>,
    /// A table with one row for each figure names the same unit many times in a row.
    last_lookup: Option<(Precinct, RowSubject)>,
}

impl<'a> UnitFinder<'a> {
    pub fn new(table: &Table, columns: &'a Columns, roster: &'a Roster) -> Self {
        Self {
            roster,
            unit_index: UnitIndex::new(roster),
            reader: PrecinctReader::new(table, columns),
            last_lookup: None,
        }
    }

    /// What a row is about. If its id, name and county contradict each other, it is about no unit.
    pub fn find(&mut self, row: Row<'_>) -> RowSubject {
        let precinct = Precinct {
            line: 0,
            ..self.reader.read(row)
        };
        let subject = match self.last_lookup.take() {
            Some((last, subject)) if last == precinct => subject,
            Some(_) | None => self.look_up(row, &precinct),
        };
        self.last_lookup = Some((precinct, subject.clone()));
        subject
    }

    fn look_up(&self, row: Row<'_>, precinct: &Precinct) -> RowSubject {
        let matched = self.unit_index.find(precinct).or_else(|why| {
            let mut spellings =
                std::iter::once(without_prefix(precinct)).chain(self.with_county_id(precinct));
            let unit = spellings.find_map(|other| self.unit_index.find(&other).ok());
            unit.ok_or(why)
        });
        match matched {
            Ok(unit) => RowSubject::Unit(unit),
            Err(_) if sums::is_sum(precinct) => RowSubject::Sum,
            Err(_) if precinct.name.is_empty() && precinct.code.is_empty() => RowSubject::Unknown(
                "no precinct is named; write its name or id in every row".to_owned(),
            ),
            Err(why) => RowSubject::Unknown(self.reader.find_mangled_cell(row).unwrap_or(why)),
        }
    }

    /// A roster that was made from published releases has the county's id before each code: `19057-BU1T`.
    fn with_county_id(&self, precinct: &Precinct) -> Option<Precinct> {
        let mut counties = self.roster.counties();
        let county = counties.find(|county| county.name.eq_ignore_ascii_case(&precinct.county))?;
        Some(Precinct {
            code: format!("{}-{}", county.id, precinct.code.replace([' ', '/'], "-")),
            ..precinct.clone()
        })
    }
}

/// Tally's own tables write `Precinct 1-2` for `1-2`, which a spreadsheet would turn into a date.
fn without_prefix(precinct: &Precinct) -> Precinct {
    let name = precinct.name.strip_prefix("Precinct ");
    Precinct {
        name: name.unwrap_or(&precinct.name).to_owned(),
        ..precinct.clone()
    }
}

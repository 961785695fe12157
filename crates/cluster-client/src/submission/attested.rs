//! A sheet as the second entry records it. It has the shape of [`crate::sheet`], but a cell that could
//! not be read is `"-"`.
//!
//! ```toml
//! unit = "19001-1NW"
//! attendees = "-"
//!
//! [groups]
//! biden  = { first = 40, final = 50, delegates = 3 }
//! warren = { first = "-", final = 40, delegates = 2 }
//! ```
//!
//! A missing cell is an error, because it may have been forgotten.

use std::fmt;

use caucus::{ElectionRules, Problem, RawRow, RawWorksheet, Unit, Worksheet};
use receipt::leaf::{AttestedFigures, Evidence};
use serde::Serialize;
use serde::de::{Deserializer, Error, Unexpected, Visitor};

use crate::sheet::{BadSheet, CellValue, Game, Row, Sheet};
use crate::typed;

/// What a second entry has in one cell; a `caucus::Cell` is the cell's place on the sheet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub enum Cell {
    #[default]
    #[serde(rename = "-")]
    Unreadable,
    #[serde(untagged)]
    Number(i64),
}

pub type AttestedSheet = Sheet<Cell>;

impl CellValue for Cell {
    fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Cell>, D::Error> {
        deserializer.deserialize_any(CellVisitor).map(Some)
    }
}

impl Cell {
    /// Parses what a person typed: a whole number, or a dash of any length. Anything else gives `None`.
    pub fn parse(text: &str) -> Option<Cell> {
        match text.trim() {
            "-" | "–" | "—" | "−" => Some(Cell::Unreadable),
            number => typed::whole_number(number).ok().map(Cell::Number),
        }
    }

    fn or_zero(self) -> i64 {
        match self {
            Cell::Number(number) => number,
            Cell::Unreadable => 0,
        }
    }
}

struct CellVisitor;

impl Visitor<'_> for CellVisitor {
    type Value = Cell;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a count in plain digits, or \"-\" for a cell that could not be read")
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Cell, E> {
        Ok(Cell::Number(number))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Cell, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Cell, E> {
        Cell::parse(text).ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
    }
}

impl AttestedSheet {
    /// Checks the sheet for this unit and returns all problems at once.
    pub fn check(
        &self,
        unit: &Unit,
        rules: &ElectionRules,
        evidence: Vec<Evidence>,
    ) -> Result<AttestedFigures, Vec<Problem>> {
        let ties = self.ties.iter().map(Game::to_raw);
        let problem = |error: BadSheet| Problem {
            field: "ties".to_owned(),
            what: error.to_string(),
        };
        let bad_ties: Vec<Problem> = ties.clone().filter_map(Result::err).map(problem).collect();
        if !bad_ties.is_empty() {
            return Err(bad_ties);
        }
        // `check` needs numbers, so unreadable cells are 0 there. They become empty again below.
        let numbers = |row: &Row<Cell>| -> RawRow {
            let cells = row.iter();
            cells.map(|(id, it)| (id.clone(), it.or_zero())).collect()
        };
        let rows = self.groups.iter();
        let raw = RawWorksheet {
            unit: self.unit.clone(),
            room: numbers(&self.room),
            groups: rows.map(|(id, row)| (id.clone(), numbers(row))).collect(),
            ties: ties.flatten().collect(),
        };
        let worksheet = raw.check(unit, rules)?;
        let is_readable = |cell: &caucus::Cell| {
            let row = match &cell.group {
                Some(group) => self.groups.get(group.as_str()),
                None => Some(&self.room),
            };
            let cell = row.and_then(|row| row.get(cell.column.as_str()));
            matches!(cell, Some(Cell::Number(_)))
        };
        let cells = worksheet.cells().iter();
        let cells =
            cells.map(|(cell, number)| (cell.clone(), is_readable(cell).then_some(*number)));
        Ok(AttestedFigures {
            worksheet: Worksheet::new(cells, worksheet.ties.clone()),
            evidence,
        })
    }
}

#[cfg(test)]
mod tests {
    use caucus::ColumnId;

    use super::*;

    fn sheet(text: &str) -> AttestedSheet {
        let rules = ElectionRules::iowa_2020();
        let mut sheet = AttestedSheet::parse(text).unwrap();
        for group in rules.groups() {
            let zeros =
                ["first", "final", "delegates"].map(|column| (column.to_owned(), Cell::Number(0)));
            let row = Row::from(zeros);
            sheet.groups.entry(group.id.to_string()).or_insert(row);
        }
        sheet
    }

    fn unit() -> Unit {
        Unit::parse_line("unit P-1 precinct C 4 One").unwrap()
    }

    #[test]
    fn a_dash_is_a_cell_that_could_not_be_read_and_a_zero_is_a_zero() {
        let sheet = sheet(
            "unit = \"P-1\"\nattendees = \"-\"\n[groups]\n\
             biden = { first = 40, final = \"-\", delegates = 0 }\n",
        );
        let figures = sheet
            .check(&unit(), &ElectionRules::iowa_2020(), Vec::new())
            .unwrap();
        let biden = caucus::GroupId::parse("biden").unwrap();
        let cell = |column, group| {
            let cell = caucus::Cell { column, group };
            *figures.worksheet.get(&cell).unwrap()
        };
        assert_eq!(cell(ColumnId::ATTENDEES, None), None);
        assert_eq!(cell(ColumnId::FIRST, Some(biden.clone())), Some(40));
        assert_eq!(cell(ColumnId::FINAL, Some(biden.clone())), None);
        assert_eq!(cell(ColumnId::DELEGATES, Some(biden)), Some(0));
        assert!(!figures.is_complete());
    }

    #[test]
    fn a_missing_cell_is_not_an_unreadable_one() {
        let mut sheet = sheet("unit = \"P-1\"\n");
        sheet.groups.get_mut("yang").unwrap().remove("delegates");
        let problems = sheet
            .check(&unit(), &ElectionRules::iowa_2020(), Vec::new())
            .unwrap_err();
        let fields: Vec<&str> = problems.iter().map(|one| one.field.as_str()).collect();
        assert_eq!(fields, ["attendees", "yang delegates"]);
    }

    #[test]
    fn cells_are_read_as_people_type_them() {
        let cell = |text: &str| {
            let sheet = AttestedSheet::parse(&format!("unit = \"P-1\"\nattendees = {text}\n"));
            sheet.unwrap().room["attendees"]
        };
        assert_eq!(cell("\"–\""), Cell::Unreadable);
        assert_eq!(cell("\"60\""), Cell::Number(60));
        assert_eq!(cell("60"), Cell::Number(60));
    }

    #[test]
    fn another_mark_is_refused() {
        let error = AttestedSheet::parse("unit = \"P-1\"\nattendees = \"?\"\n").unwrap_err();
        assert!(error.to_string().contains("could not be read"), "{error}");
    }
}

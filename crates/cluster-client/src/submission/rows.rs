//! Reads the table `groups` of a sheet's file. A row has cells, and may have tables that are rows of their own.

use std::collections::BTreeMap;
use std::fmt;
use std::marker::PhantomData;

use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserializer, Error, IntoDeserializer, MapAccess, Visitor};

/// One group's row, or the room's: cells by column. Missing cells are left out.
pub type Row<N = i64> = BTreeMap<String, N>;

/// A value that a cell of a file can have.
pub trait CellValue: Default {
    /// Reads a cell; `None` if it is empty.
    fn read<'de, D: Deserializer<'de>>(input: D) -> Result<Option<Self>, D::Error>;
}

/// The rows by their ids, without empty cells. The id of an inner row is that of the outer one, a dot, and its key.
pub(super) struct Rows<N>(pub(super) BTreeMap<String, Row<N>>);

type Table<N> = BTreeMap<String, Entry<N>>;

enum Entry<N> {
    Cell(Option<N>),
    Table(Table<N>),
}

impl<'de, N: CellValue> Deserialize<'de> for Rows<N> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Rows<N>, D::Error> {
        let mut rows = Rows(BTreeMap::new());
        for (id, table) in BTreeMap::<String, Table<N>>::deserialize(input)? {
            rows.add(id, table).map_err(D::Error::custom)?;
        }
        Ok(rows)
    }
}

impl<N> Rows<N> {
    /// The parsers of TOML and JSON limit the depth.
    fn add(&mut self, id: String, table: Table<N>) -> Result<(), String> {
        let mut row = Row::new();
        let mut has_tables = false;
        for (key, entry) in table {
            match entry {
                Entry::Cell(cell) => row.extend(cell.map(|cell| (key, cell))),
                Entry::Table(inner) => {
                    has_tables = true;
                    self.add(format!("{id}.{key}"), inner)?;
                }
            }
        }
        if has_tables && row.is_empty() {
            return Ok(());
        }
        if self.0.contains_key(&id) {
            return Err(format!("the row `{id}` is written twice; delete one"));
        }
        self.0.insert(id, row);
        Ok(())
    }
}

impl<'de, N: CellValue> Deserialize<'de> for Entry<N> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Entry<N>, D::Error> {
        input.deserialize_any(EntryVisitor(PhantomData))
    }
}

struct EntryVisitor<N>(PhantomData<N>);

fn cell<'de, N: CellValue, E: Error>(value: impl IntoDeserializer<'de, E>) -> Result<Entry<N>, E> {
    N::read(value.into_deserializer()).map(Entry::Cell)
}

impl<'de, N: CellValue> Visitor<'de> for EntryVisitor<N> {
    type Value = Entry<N>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a count in plain digits")
    }

    fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<Entry<N>, A::Error> {
        Table::deserialize(MapAccessDeserializer::new(table)).map(Entry::Table)
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Entry<N>, E> {
        cell(number)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Entry<N>, E> {
        cell(number)
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Entry<N>, E> {
        cell(number)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Entry<N>, E> {
        cell(text)
    }

    fn visit_unit<E: Error>(self) -> Result<Entry<N>, E> {
        cell(())
    }
}

#[cfg(test)]
mod tests {
    use caucus::{ElectionRules, Unit};

    use crate::sheet::Sheet;

    const RULES: &str = "precinct-tally/rules/v1\ntitle Polls\neach rejected Rejected ballots\ncolumn votes Votes\n\
        result votes\ncontest mayor Mayor\ngroup ash Ash\ngroup j.d J.D.\ncontest plan The plan\n\
        group approved Approved\ngroup rejected Rejected\n";

    #[test]
    fn blank_sheet_has_a_table_for_each_contest_and_is_read_back() {
        let rules = ElectionRules::parse(RULES).unwrap();
        let unit = Unit::parse_line("unit P-1 precinct C - One").unwrap();
        let blank = Sheet::blank(&unit.id, &rules);
        assert!(blank.contains("[groups.mayor]  # Mayor\n"), "{blank}");
        let typed = (1..=6).fold(blank, |text, n| text.replacen("= 0", &format!("= {n}"), 1));
        let sheet = Sheet::parse(&typed).unwrap();
        let worksheet = sheet.to_raw().unwrap().check(&unit, &rules).unwrap();
        let numbers = rules.cells().map(|cell| *worksheet.get(&cell).unwrap());
        assert_eq!(numbers.collect::<Vec<_>>(), [1, 2, 3, 4, 6, 5]);
        let saved = Sheet::of_raw(&testkit::raw_sheet(&unit.id, &worksheet))
            .to_toml()
            .unwrap();
        assert_eq!(Sheet::parse(&saved), Ok(sheet));
    }

    #[test]
    fn parse_refuses_a_row_that_is_written_in_both_ways() {
        let text = r#"{"unit": "P", "groups": {"a": {"b": {"votes": 1}}, "a.b": {"votes": 2}}}"#;
        let error = Sheet::<i64>::parse(text).unwrap_err().to_string();
        assert!(error.contains("`a.b` is written twice"), "{error}");
    }
}

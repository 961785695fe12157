//! The types of `caucus` in JSON.

/// A unit as its line in a roster.
pub(crate) mod unit {
    use caucus::Unit;
    use serde::de::Error as _;
    use serde::{Deserialize as _, Deserializer, Serializer};

    pub(crate) fn serialize<S: Serializer>(unit: &Unit, ser: S) -> Result<S::Ok, S::Error> {
        ser.serialize_str(&unit.to_line())
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(de: D) -> Result<Unit, D::Error> {
        Unit::parse_line(&String::deserialize(de)?).map_err(D::Error::custom)
    }
}

/// A sheet as an object such as `{"ballots": 7, "ruiz votes": 7}`. Games of chance are left out.
pub(crate) mod sheet {
    use std::collections::BTreeMap;

    use caucus::{Cell, ColumnId, Worksheet};
    use serde::de::Error as _;
    use serde::{Deserialize as _, Deserializer, Serializer};

    pub(crate) fn serialize<S: Serializer>(sheet: &Worksheet, ser: S) -> Result<S::Ok, S::Error> {
        let cells = sheet.cells().iter();
        ser.collect_map(cells.map(|(cell, number)| (cell.to_string(), number)))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(de: D) -> Result<Worksheet, D::Error> {
        let by_name = BTreeMap::<String, u64>::deserialize(de)?;
        let cells: Option<Vec<_>> = by_name
            .iter()
            .map(|(name, number)| Some((cell(name)?, *number)))
            .collect();
        let cells = cells.ok_or_else(|| D::Error::custom("a cell's name is not valid"))?;
        Ok(Worksheet::new(cells, Vec::new()))
    }

    fn cell(name: &str) -> Option<Cell> {
        Some(match name.split_once(' ') {
            Some((group, column)) => Cell::of(ColumnId::parse(column)?, &group.parse().ok()?),
            None => Cell::total(ColumnId::parse(name)?),
        })
    }
}

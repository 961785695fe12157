//! Reads the document back into single values. Only its name determines what a member contains, as for any
//! outside reader. None of the writer's types is used, so that a wrong name in them is found.

use std::fmt;

use caucus::{Basis, ColumnId};
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::{CUSTOM_FORM_SCHEMA, SCHEMA};
use crate::Format;
use crate::expected::{Column, ExpectedValues, Field};
use crate::fault::{Difference, ExportFault};
use crate::place::{Level, PlaceId, place_of};

/// An object's members in their order, including repeated ones. Empty for null.
#[derive(Default)]
struct Object<'a>(Vec<(&'a str, &'a RawValue)>);

impl<'a> Deserialize<'a> for Object<'a> {
    fn deserialize<D: Deserializer<'a>>(deserializer: D) -> Result<Self, D::Error> {
        struct Members;

        impl<'a> Visitor<'a> for Members {
            type Value = Object<'a>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an object")
            }

            fn visit_unit<E>(self) -> Result<Object<'a>, E> {
                Ok(Object::default())
            }

            fn visit_map<A: MapAccess<'a>>(self, mut map: A) -> Result<Object<'a>, A::Error> {
                let mut members = Vec::new();
                while let Some(member) = map.next_entry()? {
                    members.push(member);
                }
                Ok(Object(members))
            }
        }

        deserializer.deserialize_any(Members)
    }
}

/// Reads the document back and compares every value with the publication.
pub(crate) fn verify(expected: &ExpectedValues<'_>, bytes: &[u8]) -> Result<(), ExportFault> {
    let document: Object<'_> = serde_json::from_slice(bytes).map_err(|error| unreadable(&error))?;
    let checker = ValueChecker(expected);
    for (name, value) in &document.0 {
        match *name {
            "schema" if [SCHEMA, CUSTOM_FORM_SCHEMA].contains(&parse::<&str>(value)?) => {}
            "contest" => checker.check_member(PlaceId::DOCUMENT, Field::Contest.as_str(), value)?,
            "contest_name" => {
                checker.check_member(PlaceId::DOCUMENT, Field::ContestName.as_str(), value)?;
            }
            "log" => {
                for (name, value) in parse::<Object<'_>>(value)?.0 {
                    checker.check_member(PlaceId::DOCUMENT, &format!("log_{name}"), value)?;
                }
            }
            // It follows from the rows of `national`, which are compared.
            "national_open" => {}
            "national_being_checked" => {
                for (part, seats) in parse::<Object<'_>>(value)?.0 {
                    let place = Level::NationalDelegates.with_id(part);
                    checker.check_member(place, Field::BeingChecked.as_str(), seats)?;
                }
            }
            "outcome" => checker.check_outcome(&parse(value)?)?,
            "groups" => {
                for group in parse::<Vec<Object<'_>>>(value)? {
                    let place = Level::Group.with_id(group.str_member("group")?);
                    checker.check_place(place, &group)?;
                }
            }
            "areas" => {
                for area in parse::<Vec<Object<'_>>>(value)? {
                    let level = area.str_member("level")?;
                    let place = place_of(level, area.str_member("place")?);
                    checker.check_place(place.ok_or_else(|| unexpected(level))?, &area)?;
                }
            }
            "units" => {
                for unit in parse::<Vec<Object<'_>>>(value)? {
                    checker.check_place(Level::Unit.with_id(unit.str_member("unit")?), &unit)?;
                }
            }
            "national" => {
                for (basis, row) in rows(value)? {
                    let place = Level::NationalDelegates.with_id(row.str_member("part")?);
                    checker.check_row(place, basis, &row)?;
                }
            }
            name => checker.check_member(PlaceId::DOCUMENT, name, value)?,
        }
    }
    Ok(())
}

fn unreadable(error: &serde_json::Error) -> ExportFault {
    ExportFault::unreadable(Format::Json, error)
}

fn unexpected(written: &str) -> ExportFault {
    let written = written.to_owned();
    ExportFault::of_file(Format::Json, Difference::Unexpected { written })
}

fn parse<'a, T: Deserialize<'a>>(value: &'a RawValue) -> Result<T, ExportFault> {
    serde_json::from_str(value.get()).map_err(|error| unreadable(&error))
}

fn rows(value: &RawValue) -> Result<Vec<(Basis, Object<'_>)>, ExportFault> {
    let mut basis_rows = Vec::new();
    for (word, rows) in parse::<Object<'_>>(value)?.0 {
        let basis = Basis::parse(word).ok_or_else(|| unexpected(word))?;
        let rows = parse::<Vec<Object<'_>>>(rows)?.into_iter();
        basis_rows.extend(rows.map(|row| (basis, row)));
    }
    Ok(basis_rows)
}

impl<'a> Object<'a> {
    /// A member that is an id or a word, and therefore has no escapes.
    fn str_member(&self, name: &str) -> Result<&'a str, ExportFault> {
        let member = self.0.iter().find(|(other, _)| *other == name);
        parse(member.ok_or_else(|| unexpected(name))?.1)
    }
}

struct ValueChecker<'e, 'a>(&'e ExpectedValues<'a>);

impl ValueChecker<'_, '_> {
    /// Compares everything about a place, including its figures.
    fn check_place(&self, place: PlaceId<'_>, members: &Object<'_>) -> Result<(), ExportFault> {
        for (name, value) in &members.0 {
            match *name {
                "group" | "place" | "unit" => {}
                "head" | "figures" => self.check_place(place, &parse(value)?)?,
                "groups" => {
                    for row in parse::<Vec<Object<'_>>>(value)? {
                        self.check_row(place, Basis::Reported, &row)?;
                    }
                }
                "results" => {
                    for (basis, row) in rows(value)? {
                        self.check_row(place, basis, &row)?;
                    }
                }
                name => self.check_member(place, name, value)?,
            }
        }
        Ok(())
    }

    fn check_outcome(&self, members: &Object<'_>) -> Result<(), ExportFault> {
        for (name, value) in &members.0 {
            let field = match *name {
                "text" => Field::Outcome,
                "elected_names" => Field::Elected,
                "passed" => Field::Passed,
                "is_final" => Field::Final,
                _ => continue,
            };
            self.check_member(PlaceId::DOCUMENT, field.as_str(), value)?;
        }
        Ok(())
    }

    /// Compares one group's figures.
    fn check_row(
        &self,
        place: PlaceId<'_>,
        basis: Basis,
        row: &Object<'_>,
    ) -> Result<(), ExportFault> {
        // The room's row has no group.
        let group = match row.0.iter().find(|(name, _)| *name == "group") {
            Some((_, value)) if value.get() == "null" => "",
            Some(_) | None => row.str_member("group")?,
        };
        for (name, value) in &row.0 {
            match *name {
                "group" | "part" => {}
                "recomputed" => {
                    for (name, value) in parse::<Object<'_>>(value)?.0 {
                        self.check_figure(place, Basis::Recomputed, group, name, value)?;
                    }
                }
                name => self.check_figure(place, basis, group, name, value)?,
            }
        }
        Ok(())
    }

    fn check_figure(
        &self,
        place: PlaceId<'_>,
        basis: Basis,
        group: &str,
        name: &str,
        value: &RawValue,
    ) -> Result<(), ExportFault> {
        if name == "sde_exact" {
            let column = Column::SdeFraction(basis, group);
            return self.0.check_value(place, column, parse(value)?);
        }
        let column_id = ColumnId::parse(name).ok_or_else(|| unexpected(name))?;
        self.0
            .check_value(place, Column::Cell(basis, column_id, group), digits(value)?)
    }

    /// Compares a value that has the name of its member. Null and an empty list contain no value.
    fn check_member(
        &self,
        place: PlaceId<'_>,
        name: &str,
        value: &RawValue,
    ) -> Result<(), ExportFault> {
        if place.level == Level::Group && (name, value.get()) == ("withdrawn", "true") {
            let column = Column::Field(Field::Candidacy);
            return self.0.check_value(place, column, name);
        }
        let Some(field) = Field::parse(name) else {
            // Every other member is a number of the room.
            return self.check_figure(place, Basis::Reported, "", name, value);
        };
        let text = match value.get() {
            "null" | "[]" => return Ok(()),
            word @ ("true" | "false") => word,
            _ if field == Field::Elected => &parse::<Vec<String>>(value)?.join("; "),
            _ if field.is_number() => digits(value)?,
            _ if matches!(field, Field::Marks | Field::Findings) => {
                &parse::<Vec<&str>>(value)?.join(" ")
            }
            _ => &parse::<String>(value)?,
        };
        self.0.check_value(place, Column::Field(field), text)
    }
}

/// The digits of a number, exactly as they are written.
fn digits(value: &RawValue) -> Result<&str, ExportFault> {
    let digits = value.get();
    let is_number = digits.starts_with(|first: char| first.is_ascii_digit());
    let number = is_number.then_some(digits);
    number.ok_or_else(|| unexpected(digits))
}

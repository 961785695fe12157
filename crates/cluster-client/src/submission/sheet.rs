//! A sheet as a file: TOML or JSON of one shape, read into a `RawWorksheet` and written back.
//!
//! ```toml
//! unit = "19001-1NW"
//! attendees = 90
//!
//! [groups]                    # every group; 0 if it had no supporters
//! biden  = { first = 40, final = 50, delegates = 3 }
//! warren = { first = 30, final = 40, delegates = 2 }
//!
//! [[ties]]                    # one block for each game of chance, in the order they were settled
//! kind = "award"              # award: one delegate more; reduce: one fewer; merge: must realign
//! groups = ["biden", "warren"]
//! settled_for = "biden"
//! by = "coin"                 # or "straws"
//! ```
//!
//! The names of the numbers come from the rule file; these are those of Iowa 2020. A field that the rules
//! do not have is refused, because a misspelt group must not become a zero. Numbers may be in quotes, and
//! quotes may be typographic, as word processors make them.
//!
//! With contests each one has a table. A table within a row is the row whose id continues behind a dot.
//!
//! ```toml
//! [groups.governor]
//! ash = { votes = 162 }       # the row `governor.ash`
//! rejected = 5                # the row `governor`
//! ```

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};
use std::marker::PhantomData;

use caucus::{Chance, ContestRules, ElectionRules, Group, RawTie, RawWorksheet, TieKind, UnitId};
use files::text;
use serde::de::{DeserializeOwned, Deserializer, Error as _, MapAccess, Visitor};
use serde::{Deserialize, Serialize};

use super::rows::Rows;
pub use super::rows::{CellValue, Row};
use crate::typed;

/// Why a text is not a sheet: the parser's message, with its line.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct BadSheet(String);

/// The file's shape. A cell is a count; in a second entry it is a [`Cell`](crate::attested::Cell).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Sheet<N = i64> {
    pub unit: String,
    /// Numbers of the whole room, by column.
    #[serde(flatten)]
    pub room: Row<N>,
    pub groups: BTreeMap<String, Row<N>>,
    /// Games of chance, in the order they were settled.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ties: Vec<Game>,
}

struct OptionalCell<N>(Option<N>);

impl<'de, N: CellValue> Deserialize<'de> for OptionalCell<N> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<OptionalCell<N>, D::Error> {
        N::read(input).map(OptionalCell)
    }
}

/// Every field other than the unit, the groups and the ties is a number of the room.
/// [`RawWorksheet::check`] refuses fields that the rules do not have.
impl<'de, N: CellValue> Deserialize<'de> for Sheet<N> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Sheet<N>, D::Error> {
        struct SheetVisitor<N>(PhantomData<N>);

        impl<'de, N: CellValue> Visitor<'de> for SheetVisitor<N> {
            type Value = Sheet<N>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a sheet")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Sheet<N>, A::Error> {
                let mut unit = None;
                let mut sheet = Sheet::<N>::default();
                while let Some(field) = fields.next_key::<String>()? {
                    match field.as_str() {
                        "unit" => unit = Some(fields.next_value()?),
                        "ties" => sheet.ties = fields.next_value()?,
                        "groups" => sheet.groups = fields.next_value::<Rows<N>>()?.0,
                        _ => {
                            let OptionalCell(number) = fields.next_value()?;
                            sheet.room.extend(number.map(|number| (field, number)));
                        }
                    }
                }
                sheet.unit = unit.ok_or_else(|| A::Error::missing_field("unit"))?;
                Ok(sheet)
            }
        }

        input.deserialize_map(SheetVisitor(PhantomData))
    }
}

/// A game of chance that settled a tie.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Game {
    /// `award`, `reduce` or `merge`.
    pub kind: String,
    pub groups: Vec<String>,
    /// The group that won or lost it.
    pub settled_for: String,
    /// `coin`, `straws` or `cards`.
    pub by: String,
}

impl<N: CellValue> Sheet<N> {
    /// Reads a sheet; a text that begins with `{` is JSON, any other TOML.
    pub fn parse(text: &str) -> Result<Sheet<N>, BadSheet> {
        // A sheet has only ids and numbers, so no typographic quote is part of a value.
        parse_as(&text::straighten_quotes(text))
    }
}

impl Sheet {
    pub fn of_raw(raw: &RawWorksheet) -> Sheet {
        let game = |tie: &RawTie| Game {
            kind: tie.kind.to_string(),
            groups: tie.groups.clone(),
            settled_for: tie.settled_for.clone(),
            by: tie.chance.to_string(),
        };
        Sheet {
            unit: raw.unit.clone(),
            room: raw.room.clone(),
            groups: raw.groups.clone(),
            ties: raw.ties.iter().map(game).collect(),
        }
    }

    /// The sheet as TOML, to be read again by [`Sheet::parse`].
    pub fn to_toml(&self) -> Result<String, BadSheet> {
        toml::to_string(self).map_err(|error| BadSheet(error.to_string()))
    }

    /// Converts the sheet for `caucus` to check.
    pub fn to_raw(&self) -> Result<RawWorksheet, BadSheet> {
        let ties = self.ties.iter().map(Game::to_raw);
        Ok(RawWorksheet {
            unit: self.unit.trim().to_owned(),
            room: self.room.clone(),
            groups: self.groups.clone(),
            ties: ties.collect::<Result<_, _>>()?,
        })
    }

    /// An empty sheet to fill in, as TOML, with the names of columns and groups in comments. With contests the rules
    /// must be those of the unit.
    pub fn blank(unit: &UnitId, rules: &ElectionRules) -> String {
        let form = rules.form();
        let mut text = format!("unit = \"{unit}\"\n");
        for column in form.room_columns() {
            let _ = writeln!(text, "{} = 0  # {}", column.id, column.name);
        }
        for contest_rules in rules.contests_in_order() {
            text.push_str(&blank_table(contest_rules));
        }
        if let Some(award) = rules.award() {
            let quote = |chance: &Chance| format!("\"{chance}\"");
            let chances: Vec<String> = award.games_of_chance().iter().map(quote).collect();
            let games = chances.join("           # or ");
            let _ = write!(
                text,
                "\n# One block for each game of chance, in the order they were settled:\n\
                 # [[ties]]\n# kind = \"award\"        # or \"reduce\", \"merge\"\n\
                 # groups = [\"…\", \"…\"]\n# settled_for = \"…\"\n# by = {games}\n",
            );
        }
        text
    }
}

/// The empty table of one contest, with its `each` numbers.
fn blank_table(contest_rules: &ContestRules) -> String {
    let contest_columns = contest_rules.per_contest_columns();
    let columns = contest_rules.form().group_columns().iter();
    let names: Vec<&str> = columns.clone().map(|it| it.name.as_str()).collect();
    let zeros: Vec<String> = columns.map(|it| format!("{} = 0", it.id)).collect();
    let heading = match contest_rules.contest_heading() {
        Some(contest) => format!("[groups.{}]  # {}", contest.id, contest.name),
        None => "[groups]".to_owned(),
    };
    let mut text = format!("\n{heading}\n# {}\n", names.join(", "));
    for rule in contest_rules.method_in_words() {
        let _ = writeln!(text, "# {rule}");
    }
    // A table has each key once, so a group with the id of an `each` number gets a table of its own.
    let has_column_name = |group: &&Group| {
        let id = group.id.as_str();
        contest_columns.iter().any(|it| it.id.as_str() == id)
    };
    let (clashing_groups, groups): (Vec<_>, Vec<_>) =
        contest_rules.groups().iter().partition(has_column_name);
    let width = groups.iter().map(|group| group.id.as_str().len()).max();
    let width = width.unwrap_or(0);
    for Group { id, name } in groups {
        let _ = writeln!(text, "{id:width$} = {{ {} }}  # {name}", zeros.join(", "));
    }
    for column in contest_columns {
        let _ = writeln!(text, "{} = 0  # {}", column.id, column.name);
    }
    for Group { id, name } in clashing_groups {
        let qualified_id = contest_rules.group_in_report(id);
        let zeros = zeros.join("\n");
        let _ = writeln!(text, "\n[groups.\"{qualified_id}\"]  # {name}\n{zeros}");
    }
    text
}

/// Reads a file of this shape or a similar one. A text that begins with `{` is JSON, any other TOML.
pub fn parse_as<T: DeserializeOwned>(text: &str) -> Result<T, BadSheet> {
    let text = text.trim_start_matches('\u{feff}');
    let mut lines = text.lines().map(str::trim_start);
    let first_line = lines.find(|line| !line.is_empty() && !line.starts_with(['#', '/', '*']));
    if text.trim_start().starts_with('{') {
        serde_json::from_str(&typed::without_point_zero(text))
            .map_err(|error| BadSheet(error.to_string()))
    } else if first_line.is_some_and(|line| line.starts_with('{')) {
        let why = "JSON has no comments; delete the lines before `{`";
        Err(BadSheet(why.to_owned()))
    } else {
        toml::from_str(text).map_err(|error| BadSheet(error.to_string().trim_end().to_owned()))
    }
}

impl Game {
    pub fn to_raw(&self) -> Result<RawTie, BadSheet> {
        let Game { kind, by, .. } = self;
        let bad_kind = format!("a tie is `award`, `reduce` or `merge`, not `{kind}`");
        let kind = TieKind::parse(kind).ok_or(BadSheet(bad_kind))?;
        let bad_chance = format!("a tie is settled by `coin`, `straws` or `cards`, not `{by}`");
        let chance = Chance::parse(by).ok_or(BadSheet(bad_chance))?;
        Ok(RawTie {
            kind,
            groups: self.groups.clone(),
            settled_for: self.settled_for.clone(),
            chance,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOML: &str = r#"
        unit = "P-12"
        attendees = 90
        [groups]
        biden = { first = 40, final = 50, delegates = 3 }
        warren = { first = 30, final = 40, delegates = 2 }
        [[ties]]
        kind = "award"
        groups = ["biden", "warren"]
        settled_for = "biden"
        by = "coin"
    "#;

    fn read(text: &str) -> Result<Sheet, BadSheet> {
        Sheet::parse(text)
    }

    #[test]
    fn toml_and_json_are_one_shape() {
        let sheet = read(TOML).unwrap();
        assert_eq!(sheet.groups["biden"]["final"], 50);
        let json = serde_json::to_string(&sheet).unwrap();
        assert_eq!(read(&json).unwrap(), sheet);
        let raw = sheet.to_raw().unwrap();
        assert_eq!(raw.groups["warren"]["delegates"], 2);
        assert_eq!(raw.ties[0].chance, Chance::Coin);
    }

    #[test]
    fn a_misspelt_field_is_named_beside_the_one_that_is_missing() {
        let unit = caucus::Unit::parse_line("unit P-12 precinct C 5 One").unwrap();
        for (from, to, expected_text) in [
            ("attendees", "atendees", ["attendees", "atendees"]),
            ("final = 50", "last = 50", ["biden final", "biden last"]),
        ] {
            let sheet = read(&TOML.replace(from, to)).unwrap();
            let raw = sheet.to_raw().unwrap();
            let problems = raw.check(&unit, &ElectionRules::iowa_2020()).unwrap_err();
            for name in expected_text {
                assert!(
                    problems.iter().any(|one| one.field == name),
                    "{name}: {problems:?}"
                );
            }
        }
    }

    #[test]
    fn a_missing_cell_stays_missing() {
        let sheet = read(&TOML.replace(", delegates = 3", "")).unwrap();
        assert!(!sheet.to_raw().unwrap().groups["biden"].contains_key("delegates"));
    }

    /// Editors and web pages add byte order marks, typographic quotes, quotes around numbers and unusual
    /// spaces.
    #[test]
    fn a_sheet_may_be_written_with_any_editor() {
        let sheet = read(TOML).unwrap();
        let json = serde_json::to_string(&sheet).unwrap();
        for text in [
            format!("\u{feff}{TOML}"),
            format!("\u{feff}{json}"),
            TOML.replace("\"P-12\"", "“P-12”"),
            TOML.replace("\"coin\"", "‘coin’"),
            TOML.replace("unit =", "unit\u{a0}="),
            TOML.replace("= 90", "= \"90\""),
            TOML.replace("= 90", "= \" 90 \""),
            json.replace(":90", ":\"90\""),
            json.replace(":90", ":90.0"),
            json.replace('"', "”"),
        ] {
            assert_eq!(read(&text).as_ref(), Ok(&sheet), "{text}");
        }
        let large = read(&TOML.replace("= 90", "= \"1,060\"")).unwrap();
        assert_eq!(large.room["attendees"], 1060);
    }

    #[test]
    fn read_names_a_comment_before_json() {
        let error = read("// Ames 1\n{}").unwrap_err();
        assert!(
            error.to_string().contains("JSON has no comments"),
            "{error}"
        );
    }

    #[test]
    fn a_number_that_may_be_another_one_is_refused_at_its_line() {
        for number in [
            "\"1.060\"",
            "\"9O\"",
            "90.5",
            "90.0",
            "true",
            "\"99999999999999999999\"",
        ] {
            let error = read(&TOML.replace("= 90", &format!("= {number}"))).unwrap_err();
            assert!(error.to_string().contains("line 3"), "{number}: {error}");
            assert!(
                error.to_string().contains("plain digits"),
                "{number}: {error}"
            );
        }
        let empty = read(&TOML.replace("= 90", "= \"\"")).unwrap();
        assert!(empty.room.is_empty(), "an empty cell is a missing one");
    }

    #[test]
    fn a_half_typed_sheet_is_written_and_read_again() {
        let mut sheet = read(TOML).unwrap();
        sheet.groups.get_mut("warren").unwrap().remove("final");
        let raw = sheet.to_raw().unwrap();
        let text = Sheet::of_raw(&raw).to_toml().unwrap();
        assert_eq!(read(&text).unwrap(), sheet, "{text}");
    }

    #[test]
    fn a_blank_sheet_can_be_read_and_lists_every_group() {
        let rules = ElectionRules::iowa_2020();
        let unit = UnitId::parse("P-12").unwrap();
        let sheet = read(&Sheet::blank(&unit, &rules)).unwrap();
        assert_eq!(sheet.groups.len(), rules.groups().len());
        assert_eq!(sheet.unit, "P-12");
    }
}

//! The plan of a drill, which contains the answers.

use std::collections::BTreeMap;
use std::time::Duration;

use caucus::{Cell, ColumnId, Unit, Worksheet};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// What every scripted chair does, and what her paper says.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// The seed that gives this plan again.
    pub seed: u64,
    pub minutes: u16,
    /// The units, in the order of their times.
    pub units: Vec<UnitPlan>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitPlan {
    #[serde(serialize_with = "write_unit", deserialize_with = "read_unit")]
    pub unit: Unit,
    /// The true sheet.
    #[serde(serialize_with = "write_sheet", deserialize_with = "read_sheet")]
    pub paper: Worksheet,
    /// When the chair reports, in milliseconds from the start.
    pub at_ms: u64,
    pub channel: Channel,
    pub mistake: Option<Mistake>,
    /// Her photograph of the true sheet.
    pub photograph: Option<Photograph>,
    /// The person who answers if headquarters calls her.
    pub player: Option<Player>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Channel {
    /// She signs and sends a report.
    Page {
        #[serde(serialize_with = "write_sheet", deserialize_with = "read_sheet")]
        typed: Worksheet,
        /// Whether the secretary enters the true sheet afterwards.
        second_entry: bool,
    },
    /// She sends only a photograph.
    Photograph,
    /// She asks headquarters to call her.
    Call,
    Nothing,
}

caucus::words! {
    /// In the order in which a small drill gets them. The words are those of the printed tables.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub Mistake {
        Contradiction "Report breaks the rules",
        /// The report adds up all the same.
        Swapped "Two candidates swapped",
        Silent "Chair never reports",
        /// The blot covers one figure.
        Illegible "Blot on the photograph",
        WrongPrecinct "A neighbour's figures",
        Correction "Chair corrects herself",
    }
}

impl Mistake {
    /// Whether a second record or a rule can put the unit under review.
    pub const fn needs_review(self) -> bool {
        matches!(
            self,
            Self::Contradiction | Self::Swapped | Self::WrongPrecinct
        )
    }
}

/// How a sheet is photographed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Photograph {
    /// The sheet's angle, clockwise.
    pub degrees: i16,
}

/// A person who plays chairs on the telephone.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Player {
    pub name: String,
    pub phone: String,
}

impl Plan {
    pub fn duration(&self) -> Duration {
        Duration::from_mins(self.minutes.into())
    }

    /// When the last chair has reported. The remaining quarter is for corrections and for headquarters.
    pub fn last_arrival(&self) -> Duration {
        self.duration() * 3 / 4
    }

    /// When the leading node is to be switched off, and when on again.
    pub fn planned_outage(&self) -> (Duration, Duration) {
        (self.duration() / 3, self.duration() * 2 / 3)
    }
}

impl UnitPlan {
    /// The cell under the blot: the largest figure of a candidate.
    pub fn blotted_cell(&self) -> Option<&Cell> {
        let cells = self.paper.cells().iter();
        let cells = cells.filter(|(cell, _)| cell.group.is_some());
        let (cell, _) = cells.max_by_key(|(_, number)| *number)?;
        (self.mistake == Some(Mistake::Illegible)).then_some(cell)
    }
}

/// As its line in a roster.
fn write_unit<S: Serializer>(unit: &Unit, ser: S) -> Result<S::Ok, S::Error> {
    ser.serialize_str(&unit.to_line())
}

fn read_unit<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Unit, D::Error> {
    Unit::parse_line(&String::deserialize(deserializer)?).map_err(D::Error::custom)
}

/// As an object such as `{"ballots": 7, "ruiz votes": 7}`. Games of chance are left out.
fn write_sheet<S: Serializer>(sheet: &Worksheet, ser: S) -> Result<S::Ok, S::Error> {
    let cells = sheet.cells().iter();
    ser.collect_map(cells.map(|(cell, number)| (cell.to_string(), number)))
}

fn read_sheet<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Worksheet, D::Error> {
    let by_name = BTreeMap::<String, u64>::deserialize(deserializer)?.into_iter();
    let cells = by_name.map(|(name, number)| Some((parse_cell(&name)?, number)));
    let cells: Option<Vec<_>> = cells.collect();
    let cells = cells.ok_or_else(|| D::Error::custom("a cell's name is not valid"))?;
    Ok(Worksheet::new(cells, Vec::new()))
}

fn parse_cell(name: &str) -> Option<Cell> {
    Some(match name.split_once(' ') {
        Some((group, column)) => Cell::of(ColumnId::parse(column)?, &group.parse().ok()?),
        None => Cell::total(ColumnId::parse(name)?),
    })
}

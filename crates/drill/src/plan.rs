//! The plan of a drill, which contains the answers.

use std::time::Duration;

use caucus::{Cell, Unit, Worksheet};
use serde::{Deserialize, Serialize};

use crate::json;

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
    #[serde(with = "json::unit")]
    pub unit: Unit,
    /// The true sheet.
    #[serde(with = "json::sheet")]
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
        #[serde(with = "json::sheet")]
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

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Mistake {
    /// The report breaks the rules.
    Contradiction,
    /// The report adds up, but two candidates are swapped.
    Swapped,
    /// No report comes.
    Silent,
    /// A blot covers one figure on the photograph.
    Illegible,
    /// The report has a neighbour's figures.
    WrongPrecinct,
    /// The report is wrong, and the chair corrects it later.
    Correction,
}

impl Mistake {
    /// All kinds, in the order in which a small drill gets them.
    pub const ALL: [Self; 6] = [
        Self::Contradiction,
        Self::Swapped,
        Self::Silent,
        Self::Illegible,
        Self::WrongPrecinct,
        Self::Correction,
    ];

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
    pub fn length(&self) -> Duration {
        Duration::from_mins(self.minutes.into())
    }

    /// When the last chair has reported. The remaining quarter is for corrections and for headquarters.
    pub fn last_arrival(&self) -> Duration {
        self.length() * 3 / 4
    }

    /// When the leading node is to be switched off, and when on again.
    pub fn planned_outage(&self) -> (Duration, Duration) {
        (self.length() / 3, self.length() * 2 / 3)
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

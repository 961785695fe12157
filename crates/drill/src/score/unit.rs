//! Compares one unit's history with its true sheet.

use caucus::{Cell, Standing, Worksheet};
use serde::Serialize;

use super::{UnitRecord, UnitVersion};
use crate::plan::{Channel, Mistake, UnitPlan};

/// Why a unit needs work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Task {
    /// Its chair has asked for a call.
    Call,
    /// Its chair has sent only a photograph.
    Photograph,
    #[serde(untagged)]
    Planted(Mistake),
}

/// A unit whose current figures are not the true ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Miss {
    pub unit: String,
    pub name: String,
    /// `None` if its chair's report was right.
    pub kind: Option<Task>,
    pub state: MissState,
    /// The cells that differ, with the current and the true figure.
    #[serde(skip)]
    pub cells: Vec<(Cell, u64, u64)>,
}

caucus::words! {
    /// The state of a miss, the most harmful first.
    #[derive(Serialize)]
    #[serde(rename_all = "snake_case")]
    pub MissState {
        Accepted "The review ended with wrong figures",
        /// The unit was never under review.
        Unnoticed "Wrong figures count unnoticed",
        Missing "No figures count yet",
        UnderReview "Still under review",
    }
}

/// A unit whose part has begun.
pub(super) struct StartedUnit<'a> {
    pub(super) plan: &'a UnitPlan,
    pub(super) record: &'a UnitRecord,
    /// When its first step was done, in Unix seconds.
    pub(super) started_at: u64,
    pub(super) first_report_leaf: Option<u64>,
}

impl StartedUnit<'_> {
    pub(super) fn task(&self) -> Option<Task> {
        match (self.plan.mistake, &self.plan.channel) {
            (Some(mistake), _) => Some(Task::Planted(mistake)),
            (None, Channel::Call) => Some(Task::Call),
            (None, Channel::Photograph) => Some(Task::Photograph),
            (None, Channel::Page { .. } | Channel::Nothing) => None,
        }
    }

    pub(super) fn was_ever_under_review(&self) -> bool {
        self.record.versions.iter().any(is_version_under_review)
    }

    pub(super) fn is_under_review(&self) -> bool {
        let latest = self.record.versions.last();
        latest.is_some_and(is_version_under_review)
    }

    /// Whether a contradiction was recorded without starting a review. A later review does not excuse that.
    pub(super) fn escaped_review(&self) -> bool {
        let mut versions = self.record.versions.iter();
        self.plan.mistake == Some(Mistake::Contradiction)
            && versions.any(|version| {
                Some(version.leaf) == self.first_report_leaf && !is_version_under_review(version)
            })
    }

    /// The seconds until the figures became true for good; `None` if they are not true now.
    pub(super) fn repair_seconds(&self) -> Option<u64> {
        let is_true = |version: &&UnitVersion| {
            let figures = version.figures.as_ref();
            figures.is_some_and(|sheet| self.wrong_cells(sheet).is_empty())
        };
        let newest_first = self.record.versions.iter().rev();
        let repair = newest_first.take_while(is_true).last()?;
        Some(repair.time.saturating_sub(self.started_at))
    }

    pub(super) fn miss(&self) -> Option<Miss> {
        let figures = self.record.current_figures();
        let cells = figures.map(|sheet| self.wrong_cells(sheet));
        let state = match &cells {
            None => MissState::Missing,
            Some(cells) if cells.is_empty() => return None,
            Some(_) if self.is_under_review() => MissState::UnderReview,
            Some(_) if self.was_ever_under_review() => MissState::Accepted,
            Some(_) => MissState::Unnoticed,
        };
        Some(Miss {
            unit: self.plan.unit.id.to_string(),
            name: self.plan.unit.name.clone(),
            kind: self.task(),
            state,
            cells: cells.unwrap_or_default(),
        })
    }

    fn wrong_cells(&self, sheet: &Worksheet) -> Vec<(Cell, u64, u64)> {
        let wrong_cells = sheet.cells().iter().filter_map(|(cell, number)| {
            let true_figure = self.plan.paper.number(cell.column, cell.group.as_ref());
            (true_figure != *number).then(|| (cell.clone(), *number, true_figure))
        });
        wrong_cells.collect()
    }
}

fn is_version_under_review(version: &UnitVersion) -> bool {
    version.standing == Standing::UnderReview
}

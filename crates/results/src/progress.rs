//! How many precincts are in each of the five states that people read.

use caucus::Standing;
use serde::Serialize;

/// How many precincts of an area are in each state. The test line is no precinct.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageProgress"))]
pub struct Progress {
    /// All precincts.
    pub units: u64,
    /// Without a report.
    pub not_reported: u64,
    /// Published, and verified by a second record or a review.
    pub confirmed: u64,
    /// Published, with one record.
    pub reported_once: u64,
    /// Published, and under review.
    pub under_review: u64,
    /// Reported, and not published.
    pub unpublished: u64,
    /// Of the published units: those whose figures cannot be right.
    pub impossible: u64,
}

impl Progress {
    /// How many precincts have figures in the sums.
    pub const fn included(&self) -> u64 {
        self.confirmed + self.reported_once + self.under_review
    }

    pub(crate) fn add_unit(&mut self, standing: Standing, is_shown: bool, is_impossible: bool) {
        self.units += 1;
        match standing {
            Standing::NotReported => self.not_reported += 1,
            _ if !is_shown => self.unpublished += 1,
            Standing::Confirmed => self.confirmed += 1,
            Standing::ReportedOnce => self.reported_once += 1,
            Standing::UnderReview => self.under_review += 1,
        }
        self.impossible += u64::from(is_shown && is_impossible);
    }
}

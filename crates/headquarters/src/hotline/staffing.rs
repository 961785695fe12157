//! How many people headquarters needs for a night of a given size.

use std::num::NonZeroU32;
use std::time::Duration;

use crate::hotline::Plan;

/// One in this many chairs calls; the others report from their phones.
const CHAIRS_PER_CALL: u32 = 5;
/// The length of a call, in which the figures are read back.
const CALL_LENGTH: Duration = Duration::from_mins(8);
/// All calls come within this time.
const CALL_PERIOD: Duration = Duration::from_hours(1);
const MAX_WAIT: Duration = Duration::from_mins(15);
/// One reviewer for this many precincts, to settle contradictory reports.
const PRECINCTS_PER_REVIEWER: u32 = 100;
/// Two people sign what the results page shows.
const PUBLISHERS: u32 = 2;
const OPERATORS_PER_SUPERVISOR: u32 = 15;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Staffing {
    /// They admit people and distribute the work.
    pub supervisors: u32,
    /// They answer calls and type sheets.
    pub operators: u32,
    /// They decide about reports under review.
    pub reviewers: u32,
    /// They decide what the results page shows.
    pub publishers: u32,
}

impl Staffing {
    /// The people for this many precincts. The number of operators comes from a simulation of the calls.
    pub fn for_precincts(precincts: usize) -> Self {
        let precincts = u32::try_from(precincts).unwrap_or(u32::MAX);
        let plan = Plan {
            calls: precincts.div_ceil(CHAIRS_PER_CALL),
            period: CALL_PERIOD,
            call_length: CALL_LENGTH,
            stations: NonZeroU32::MIN,
        };
        // Two operators read a photographed sheet, and two reviewers sign once figures are published.
        let operators = plan
            .stations_for(MAX_WAIT)
            .map_or(2, |stations| stations.get().max(2));
        Self {
            supervisors: operators.div_ceil(OPERATORS_PER_SUPERVISOR),
            operators,
            reviewers: precincts.div_ceil(PRECINCTS_PER_REVIEWER).max(2),
            publishers: PUBLISHERS,
        }
    }
}

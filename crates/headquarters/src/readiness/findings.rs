//! Checks that an administrator has made from outside, and has sent to the nodes for the supervisor's page.
//!
//! ```text
//! precinct-tally/findings/v1 LF
//! JSON of Findings LF
//! ```
//! A node keeps them in memory. After its restart it lists their topics as not checked.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Check, State, Topic};
use crate::signed_requests::Signable;

/// How long a finding counts: from the eve to the night.
const VALID_SECONDS: u64 = 24 * 3_600;

/// How far the time of findings may be from the node's clock. An administrator's order is valid as long.
const MAX_SKEW_SECONDS: u64 = 300;

/// The nodes judge the other topics themselves.
const EXTERNAL_TOPICS: [Topic; 4] = [Topic::Nodes, Topic::Phones, Topic::Backup, Topic::Alerts];

/// What `tally doctor --readiness` has found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "ReadinessFindings"))]
pub struct Findings {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// When it was signed, in Unix seconds.
    pub time: u64,
    /// The checks of nodes, phones, backup and alerts that were made.
    pub checks: Vec<Check>,
}

impl Signable for Findings {
    const FIRST_LINE: &'static str = "precinct-tally/findings/v1";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnusableFindings {
    #[error("the findings were signed for another election")]
    OtherElection,
    /// They are old, or a clock is wrong.
    #[error(
        "the time of the findings is more than five minutes from this node's; set the clock that is wrong"
    )]
    TimeOutOfRange,
}

/// The newest finding for each topic. Runs on several machines add up.
#[derive(Debug, Default)]
pub struct DoctorChecks(BTreeMap<Topic, Check>);

impl DoctorChecks {
    /// Keeps findings whose signature the caller has verified. A run without evidence leaves an earlier proof in place.
    pub fn store(
        &mut self,
        findings: Findings,
        genesis: &str,
        now: u64,
    ) -> Result<(), UnusableFindings> {
        if findings.genesis != genesis {
            return Err(UnusableFindings::OtherElection);
        }
        if findings.time.abs_diff(now) > MAX_SKEW_SECONDS {
            return Err(UnusableFindings::TimeOutOfRange);
        }
        self.0
            .retain(|_, stored_finding| is_current(stored_finding, now));
        for mut check in findings.checks {
            check.checked = Some(findings.time);
            let keeps_stored = self.0.get(&check.topic).is_some_and(|stored_finding| {
                stored_finding.checked > check.checked
                    || (stored_finding.state, check.state) == (State::Proven, State::NotChecked)
            });
            if EXTERNAL_TOPICS.contains(&check.topic) && !keeps_stored {
                self.0.insert(check.topic, check);
            }
        }
        Ok(())
    }

    pub fn current(&self, now: u64) -> Vec<Check> {
        let current = self.0.values().filter(|it| is_current(it, now));
        current.cloned().collect()
    }
}

fn is_current(check: &Check, now: u64) -> bool {
    let age = check.checked.map(|time| time.abs_diff(now));
    age.is_some_and(|age| age < VALID_SECONDS)
}

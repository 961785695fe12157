//! The checklist before the night, and its verdict. `tally doctor --readiness` and the supervisor's page show it.
//!
//! ```text
//! cluster   what a node knows of itself: the other nodes, the freeze, the canary
//! people    chairs by county, and cards by role
//! findings  what only a program outside the nodes can check, signed by an administrator
//! ```
//! Each item is judged in one place. Nothing here is replicated or changes the state.

mod cluster;
mod findings;
mod people;

use serde::{Deserialize, Serialize};

pub use cluster::{CanaryReports, ClusterFacts};
pub use findings::{DoctorChecks, Findings, UnusableFindings};
pub use people::{CountyChairs, Headcount, RoleCards};

/// What is proven before the night, and what is missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Readiness {
    /// The verdict, which follows from the checks.
    pub verdict: Verdict,
    /// One check for each topic.
    pub checks: Vec<Check>,
    /// The chairs of each county, the least prepared county first.
    pub counties: Vec<CountyChairs>,
    /// The people of each role.
    pub roles: Vec<RoleCards>,
    /// Whether the election was signed without safeguards. They cannot be added, so the verdict does not depend on it.
    #[serde(default)]
    pub lacks_safeguards: bool,
}

/// Whether the night can begin.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "ReadinessVerdict"))]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Every item is proven.
    Ready,
    /// No item is missing, but some are not checked.
    NotProven,
    /// An item is missing.
    NotReady,
}

/// One item of the checklist. Its sentences are in English.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "ReadinessCheck"))]
pub struct Check {
    /// What was checked.
    #[serde(rename = "check")]
    pub topic: Topic,
    /// The result.
    pub state: State,
    /// The evidence.
    pub says: String,
    /// How to fix or check an item that is not proven.
    #[serde(rename = "mend", default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
    /// What the evidence of a proven item does not show.
    #[serde(rename = "limit", default, skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
    /// When an administrator found this, in Unix seconds. Absent if it was checked for this answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checked: Option<u64>,
}

/// The subject of a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "ReadinessTopic"))]
#[serde(rename_all = "snake_case")]
pub enum Topic {
    /// The cluster is healthy.
    Nodes,
    /// Phones accept the certificates of the pages.
    Phones,
    /// The build is frozen.
    Build,
    /// A recent backup exists.
    Backup,
    /// A canary reports.
    Canary,
    /// Alerts reach a person.
    Alerts,
    /// The chairs of every county have practised.
    Chairs,
    /// Each role at headquarters has enough people.
    Staff,
}

/// The result of a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "ReadinessState"))]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// There is evidence for it.
    Proven,
    /// There is evidence against it.
    Missing,
    /// There is not enough evidence for either.
    NotChecked,
}

impl Readiness {
    /// The list as one node can judge it.
    pub fn of_node(cluster: &ClusterFacts, people: Headcount) -> Self {
        let checks = cluster.checks().into_iter().chain(people.checks());
        let readiness = Self {
            counties: people.counties,
            roles: people.roles,
            ..Self::unknown("", "")
        };
        readiness.with_checks(checks)
    }

    /// The list if no node has sent one, with the cause and its remedy.
    pub fn unknown(cause: &str, remedy: &str) -> Self {
        let node_check = |topic| Check::not_checked(topic, cause, remedy);
        let external_check = |topic, input, flags| {
            let remedy = format!("run `tally doctor --readiness {flags}`");
            Check::not_checked(topic, format!("the {input} was not given"), remedy)
        };
        Self {
            verdict: Verdict::NotProven,
            checks: vec![
                node_check(Topic::Nodes),
                external_check(Topic::Phones, "address that phones open", "--page HOST"),
                node_check(Topic::Build),
                external_check(Topic::Backup, "folder of the backups", "--backups DIR"),
                node_check(Topic::Canary),
                external_check(Topic::Alerts, "address of Prometheus", "--prometheus URL"),
                node_check(Topic::Chairs),
                node_check(Topic::Staff),
            ],
            counties: Vec::new(),
            roles: Vec::new(),
            lacks_safeguards: false,
        }
    }

    /// Replaces checks by better informed ones. A fault that a node sees now gives way only to another current fault.
    #[must_use]
    pub fn with_checks(mut self, checks: impl IntoIterator<Item = Check>) -> Self {
        for check in checks {
            let current_check = self.checks.iter_mut().find(|it| it.topic == check.topic);
            if let Some(current_check) = current_check
                && (check.is_missing_now() || !current_check.is_missing_now())
            {
                *current_check = check;
            }
        }
        self.verdict = match [State::Missing, State::NotChecked].map(|it| self.count(it)) {
            [0, 0] => Verdict::Ready,
            [0, _] => Verdict::NotProven,
            _ => Verdict::NotReady,
        };
        self
    }

    pub fn count(&self, state: State) -> usize {
        self.checks.iter().filter(|it| it.state == state).count()
    }
}

impl Check {
    /// A proven item. `not_shown` completes the sentence "this does not show …".
    pub fn proven(topic: Topic, evidence: impl Into<String>, not_shown: &str) -> Self {
        Self {
            topic,
            state: State::Proven,
            says: evidence.into(),
            remedy: None,
            caveat: Some(format!("this does not show {not_shown}")),
            checked: None,
        }
    }

    pub fn missing(topic: Topic, evidence: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            topic,
            state: State::Missing,
            says: evidence.into(),
            remedy: Some(remedy.into()),
            caveat: None,
            checked: None,
        }
    }

    /// An item without enough evidence, with how to get it.
    pub fn not_checked(
        topic: Topic,
        evidence: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            state: State::NotChecked,
            ..Self::missing(topic, evidence, remedy)
        }
    }

    /// Whether the item is missing by a current check, and not by an earlier finding.
    pub fn is_missing_now(&self) -> bool {
        self.state == State::Missing && self.checked.is_none()
    }
}

/// An age for people, rounded down: `90 s`, `5 minutes`, `3 days`.
pub fn age_in_words(seconds: u64) -> String {
    let mut units = [(86_400, "days"), (3_600, "hours"), (60, "minutes")].into_iter();
    let (length, unit) = units
        .find(|(length, _)| seconds / length >= 2)
        .unwrap_or((1, "s"));
    format!("{} {unit}", seconds / length)
}

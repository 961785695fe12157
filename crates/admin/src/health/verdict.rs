//! The one answer to "do chairs get receipts?". The health page, the commands and the canary's metrics only print it.

use std::fmt;

use serde::Serialize;

use crate::health::checks::{CheckName, Severity};
use crate::health::diagnosis::{Diagnosis, Finding};
use crate::health::summary::State;

pub(crate) const UNKNOWN_HEADLINE: &str = "It is not known whether chairs get receipts";

/// Whether chairs get receipts, and all that needs attention.
#[derive(Debug, Serialize)]
pub struct Verdict {
    pub(crate) state: State,
    /// What chairs meet.
    pub headline: &'static str,
    /// Causes come before their effects.
    pub(crate) problems: Vec<Problem>,
    #[serde(skip)]
    pub(super) diagnosis: Diagnosis,
}

#[derive(Debug, Clone, Serialize)]
pub(crate) struct Problem {
    #[serde(rename = "says")]
    pub(crate) message: String,
    /// The name of a file in `ops/runbooks`.
    pub(crate) runbook: &'static str,
    /// The id that takes the place of `ID` in the runbook.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) node: Option<String>,
}

impl Verdict {
    /// The faults that make the cluster unhealthy. Early warnings and problems around the nodes are not among them.
    pub fn faults(&self) -> Vec<String> {
        let findings = self.diagnosis.findings.iter();
        let faults = findings.filter(|it| it.check.severity == Severity::Fault);
        let problems = faults.filter_map(Finding::problem);
        problems.map(|it| it.message).collect()
    }

    /// Whether the headline warns of anything, even if it is no fault of the nodes.
    pub fn needs_attention(&self) -> bool {
        self.state != State::Good
    }

    /// What the checks with this name have found.
    pub fn findings(&self, name: CheckName) -> Vec<String> {
        let findings = self.diagnosis.findings.iter();
        let selected = findings.filter(|it| it.check.name == name);
        selected.map(|it| it.message.clone()).collect()
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.state.symbol(), self.headline)?;
        for problem in &self.problems {
            write!(f, "\n  {}", problem.message)?;
            write!(f, "\n    What to do: ops/runbooks/{}.md", problem.runbook)?;
            if let Some(id) = &problem.node {
                write!(f, ", with {id} as ID")?;
            }
        }
        Ok(())
    }
}

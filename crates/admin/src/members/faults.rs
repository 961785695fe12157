//! The checks that a node has not passed.

use std::cmp::Reverse;

use proto::health::{Cause, Severity};
use proto::v1::NodeStatus;

/// One check that has not passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fault<'a> {
    /// The check's name, such as `store`.
    pub name: &'a str,
    pub cause: Cause,
    /// Whether the node is ready nevertheless.
    pub severity: Severity,
    /// The sentence for people. It begins with the name.
    pub sentence: &'a str,
}

impl<'a> Fault<'a> {
    /// The sentence without the check's name.
    pub fn reason(&self) -> &'a str {
        let suffix = self.sentence.strip_prefix(self.name);
        let reason = suffix.and_then(|suffix| suffix.strip_prefix(": "));
        reason.unwrap_or(self.sentence)
    }
}

/// The faults of a node. Failed checks come before warnings.
pub fn list(status: &NodeStatus) -> Vec<Fault<'_>> {
    // A check with the severity of a later release may be the reason why the node is not ready.
    let unknown_severity = if status.ready {
        Severity::Warning
    } else {
        Severity::Failed
    };
    let faults = status.checks.iter().map(|check| Fault {
        name: &check.name,
        cause: Cause::parse(&check.cause).unwrap_or(Cause::Unknown),
        severity: Severity::parse(&check.severity).unwrap_or(unknown_severity),
        sentence: &check.sentence,
    });
    let mut faults: Vec<Fault<'_>> = faults.collect();
    faults.sort_by_key(|fault| Reverse(fault.severity));
    faults
}

pub fn find<'a>(status: &'a NodeStatus, causes: &[Cause]) -> Option<Fault<'a>> {
    let mut faults = list(status).into_iter();
    faults.find(|it| causes.contains(&it.cause))
}

#[cfg(test)]
pub(super) mod tests {
    use proto::v1::node_status::Check;

    use super::*;

    /// A failed check, which is named by the start of its sentence.
    pub(in crate::members) fn failed(cause: Cause, sentence: &str) -> Check {
        Check {
            name: sentence.split(':').next().unwrap().to_owned(),
            cause: cause.to_string(),
            severity: Severity::Failed.to_string(),
            node: String::new(),
            sentence: sentence.to_owned(),
        }
    }
}

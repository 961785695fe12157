//! The checks that a node has not passed.

use std::cmp::Reverse;

use proto::health::{Cause, Severity};
use proto::v1::NodeStatus;

use super::legacy_messages;

/// One check that has not passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fault<'a> {
    /// The check's name, such as `store`.
    pub name: &'a str,
    /// Why it has not passed.
    pub cause: Cause,
    /// Whether the node is ready nevertheless.
    pub severity: Severity,
    /// The id of the node.
    pub node: &'a str,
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

/// The faults of a node of any release. Failed checks come before warnings.
pub fn list(status: &NodeStatus) -> Vec<Fault<'_>> {
    if status.checks.is_empty() {
        let problems = status.problems.iter().map(|it| (it, Severity::Failed));
        let warnings = status.warnings.iter().map(|it| (it, Severity::Warning));
        let faults = problems.chain(warnings).map(|(sentence, severity)| Fault {
            name: legacy_messages::check_name(sentence),
            cause: legacy_messages::parse_cause(sentence),
            severity,
            node: &status.node,
            sentence,
        });
        return faults.collect();
    }
    let faults = status.checks.iter().map(|check| Fault {
        name: &check.name,
        cause: Cause::parse(&check.cause).unwrap_or(Cause::Unknown),
        severity: Severity::parse(&check.severity).unwrap_or(Severity::Warning),
        node: &status.node,
        sentence: &check.sentence,
    });
    let mut faults: Vec<Fault<'_>> = faults.collect();
    faults.sort_by_key(|fault| Reverse(fault.severity));
    faults
}

/// The first fault of a node that has one of these causes.
pub fn find<'a>(status: &'a NodeStatus, causes: &[Cause]) -> Option<Fault<'a>> {
    list(status)
        .into_iter()
        .find(|it| causes.contains(&it.cause))
}

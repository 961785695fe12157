//! Turns the doctor's checks into two items of the checklist. Before the night a warning counts as missing.

use cluster_client::connection::NodeAddress;
use files::text::joined;
use headquarters::readiness::{Check, Topic};

use crate::health::checks::{CheckName, Severity};
use crate::health::doctor::{CheckLine, Checkup};
use crate::members::{View, health};

const PAGE_CHECKS: [CheckName; 2] = [CheckName::Phones, CheckName::Scripts];

/// Whether the cluster is healthy. The remedy is that of the first problem, because others may follow from it.
pub(super) fn check_nodes(checkup: &Checkup, view: &View) -> Check {
    let lines = checkup.checks.iter();
    let mut lines = lines.filter(|it| !PAGE_CHECKS.contains(&it.name));
    let failed_lines = lines.clone().filter(|it| it.severity >= Severity::Warning);
    let failed_lines: Vec<&CheckLine> = failed_lines.collect();
    let headline = checkup.verdict.headline;
    let mut faults = checkup.verdict.faults();
    if faults.is_empty() {
        faults.extend(failed_lines.iter().map(|it| format!("{}.", it.message)));
    }
    if !faults.is_empty() {
        let remedy = failed_lines.first().and_then(|it| it.remedy.as_deref());
        let remedy = remedy.unwrap_or("run `tally status`, which names the runbook");
        let message = format!("{headline}: {}", faults.join(" "));
        return Check::missing(Topic::Nodes, message, remedy);
    }
    if let Some(line) = lines.find(|it| it.severity == Severity::NotChecked) {
        let remedy = line.remedy.as_deref().unwrap_or_default();
        return Check::not_checked(Topic::Nodes, &line.message, remedy);
    }
    let voters = health::members(view).iter().filter(|it| it.voter);
    let ids = joined(voters.map(|it| &it.name), ", ");
    let message = format!("{headline}: {ids} pass every check of `tally doctor`");
    let caveat = "that they have separate power and networks";
    Check::proven(Topic::Nodes, message, caveat)
}

/// Whether phones accept the certificates, and get the release's scripts. The nodes' own names can show a fault, but
/// cards may have another name.
pub(super) fn check_phones(lines: &[CheckLine], page_hosts: &[NodeAddress]) -> Option<Check> {
    let mut lines = lines.iter().filter(|it| PAGE_CHECKS.contains(&it.name));
    if let Some(line) = lines.find(|it| it.severity != Severity::Passed) {
        let remedy = line.remedy.as_deref().unwrap_or_default();
        return Some(Check::missing(Topic::Phones, &line.message, remedy));
    }
    let message = format!(
        "{} has a valid certificate of an authority that this machine trusts, and serves this version's scripts",
        joined(page_hosts.iter().map(NodeAddress::as_str), ", ")
    );
    let caveat = if page_hosts.len() > 1 {
        "that the cards have these addresses, or that mobile networks reach them"
    } else {
        "that the cards have this address and a second one (give --page twice), or that mobile networks reach it"
    };
    (!page_hosts.is_empty()).then(|| Check::proven(Topic::Phones, message, caveat))
}

#[cfg(test)]
mod tests {
    use headquarters::readiness::State;

    use super::*;

    #[test]
    fn phones_are_proven_only_for_a_named_page() {
        let state = |severity, page_hosts: &[NodeAddress]| {
            let check = CheckLine {
                name: CheckName::Phones,
                severity,
                message: String::new(),
                remedy: None,
            };
            check_phones(&[check], page_hosts).map(|check| check.state)
        };
        let page = [NodeAddress::parse("report.example:443").unwrap()];
        assert_eq!(state(Severity::Passed, &page), Some(State::Proven));
        assert_eq!(state(Severity::Passed, &[]), None);
        assert_eq!(state(Severity::Warning, &[]), Some(State::Missing));
    }
}

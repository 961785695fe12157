//! Turns the doctor's checks into two items of the checklist. Before the night a warning counts as missing.

use admin::members::View;
use admin::members::checkup::{self, Verdict};
use client_core::connection::NodeAddress;
use headquarters::readiness::{Check, Topic};

use super::scripts::SCRIPTS_CHECK;

const PHONES_CHECK: &str = "phones";

fn is_page_check(check: &checkup::Check) -> bool {
    [PHONES_CHECK, SCRIPTS_CHECK].contains(&check.check)
}

/// Whether the cluster is healthy. The remedy is that of the first problem, because others may follow from it.
pub(super) fn check_nodes(checks: &[checkup::Check], view: &View) -> Check {
    let has_failed = |it: &&checkup::Check| !is_page_check(it) && it.verdict != Verdict::Passed;
    let failed: Vec<_> = checks.iter().filter(has_failed).collect();
    if let Some(first_failed) = failed.first() {
        let messages: Vec<&str> = failed
            .iter()
            .copied()
            .map(checkup::Check::message)
            .collect();
        return Check::missing(
            Topic::Nodes,
            messages.join("; "),
            first_failed.remedy().unwrap_or_default(),
        );
    }
    let members = view
        .leader()
        .into_iter()
        .flat_map(|leader| &leader.status().members);
    let voters: Vec<&str> = members
        .filter(|it| it.voter)
        .map(|it| it.name.as_str())
        .collect();
    let without_address: Vec<&str> = voters
        .iter()
        .copied()
        .filter(|id| view.node(id).is_err())
        .collect();
    if !without_address.is_empty() {
        let message = format!("no address was given for {}", without_address.join(", "));
        return Check::not_checked(
            Topic::Nodes,
            message,
            "name every node in --nodes or TALLY_NODES",
        );
    }
    let message = format!("{} pass every check of `tally doctor`", voters.join(", "));
    Check::proven(
        Topic::Nodes,
        message,
        "that they have separate power and networks",
    )
}

/// Whether phones accept the certificates, and get the release's scripts. The nodes' own names can show a fault, but
/// cards may have another name.
pub(super) fn check_phones(checks: &[checkup::Check], pages: &[NodeAddress]) -> Option<Check> {
    let mut checks = checks.iter().filter(|it| is_page_check(it));
    if let Some(check) = checks.find(|it| it.verdict != Verdict::Passed) {
        return Some(Check::missing(
            Topic::Phones,
            check.message(),
            check.remedy().unwrap_or_default(),
        ));
    }
    let names: Vec<&str> = pages.iter().map(NodeAddress::as_str).collect();
    let message = format!(
        "{} has a valid certificate of an authority that this machine trusts, and serves this version's scripts",
        names.join(", ")
    );
    let caveat = if pages.len() > 1 {
        "that the cards have these addresses, or that mobile networks reach them"
    } else {
        "that the cards have this address and a second one (give --page twice), or that mobile networks reach it"
    };
    (!pages.is_empty()).then(|| Check::proven(Topic::Phones, message, caveat))
}

#[cfg(test)]
mod tests {
    use headquarters::readiness::State;

    use super::*;

    #[test]
    fn phones_are_proven_only_for_a_named_page() {
        let state = |verdict, pages: &[NodeAddress]| {
            let check = checkup::Check {
                check: PHONES_CHECK,
                verdict,
                says: String::new(),
                mend: None,
            };
            check_phones(&[check], pages).map(|check| check.state)
        };
        let page = [NodeAddress::parse("report.example:443").unwrap()];
        assert_eq!(state(Verdict::Passed, &page), Some(State::Proven));
        assert_eq!(state(Verdict::Passed, &[]), None);
        assert_eq!(state(Verdict::Warning, &[]), Some(State::Missing));
    }
}

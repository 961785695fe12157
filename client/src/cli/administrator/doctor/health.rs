//! Turns the doctor's checks into two items of the checklist. Before the night a warning counts as missing.

use admin::members::View;
use admin::members::checkup::{self, Verdict};
use client_core::connection::NodeAddress;
use headquarters::readiness::{Check, Topic};

use super::scripts::SCRIPTS;

const PHONES: &str = "phones";

fn is_of_pages(check: &checkup::Check) -> bool {
    [PHONES, SCRIPTS].contains(&check.check)
}

/// Whether the cluster is healthy. The remedy is that of the first problem, because others may follow from it.
pub(super) fn nodes(checks: &[checkup::Check], view: &View) -> Check {
    let is_wrong = |it: &&checkup::Check| !is_of_pages(it) && it.verdict != Verdict::Passed;
    let wrong: Vec<_> = checks.iter().filter(is_wrong).collect();
    if let Some(first) = wrong.first() {
        let says: Vec<&str> = wrong.iter().map(|it| it.says.as_str()).collect();
        return Check::missing(
            Topic::Nodes,
            says.join("; "),
            first.mend.unwrap_or_default(),
        );
    }
    let members = view
        .leader()
        .into_iter()
        .flat_map(|leader| &leader.says.members);
    let voters: Vec<&str> = members
        .filter(|it| it.voter)
        .map(|it| it.name.as_str())
        .collect();
    let unasked: Vec<&str> = voters
        .iter()
        .copied()
        .filter(|id| view.node(id).is_err())
        .collect();
    if !unasked.is_empty() {
        let says = format!("no address was given for {}", unasked.join(", "));
        return Check::not_checked(
            Topic::Nodes,
            says,
            "name every node in --nodes or TALLY_NODES",
        );
    }
    let says = format!("{} pass every check of `tally doctor`", voters.join(", "));
    Check::proven(
        Topic::Nodes,
        says,
        "that they have separate power and networks",
    )
}

/// Whether phones accept the certificates, and get the release's scripts. The nodes' own names can show a fault, but
/// cards may have another name.
pub(super) fn phones(checks: &[checkup::Check], pages: &[NodeAddress]) -> Option<Check> {
    let mut checks = checks.iter().filter(|it| is_of_pages(it));
    if let Some(check) = checks.find(|it| it.verdict != Verdict::Passed) {
        return Some(Check::missing(
            Topic::Phones,
            &check.says,
            check.mend.unwrap_or_default(),
        ));
    }
    let names: Vec<&str> = pages.iter().map(NodeAddress::as_str).collect();
    let says = format!(
        "{} has a valid certificate of an authority that this machine trusts, and serves this version's scripts",
        names.join(", ")
    );
    let limit = if pages.len() > 1 {
        "that the cards have these addresses, or that mobile networks reach them"
    } else {
        "that the cards have this address and a second one (give --page twice), or that mobile networks reach it"
    };
    (!pages.is_empty()).then(|| Check::proven(Topic::Phones, says, limit))
}

#[cfg(test)]
mod tests {
    use headquarters::readiness::State;

    use super::*;

    #[test]
    fn phones_are_proven_only_for_a_named_page() {
        let state = |verdict, pages: &[NodeAddress]| {
            let check = checkup::Check {
                check: PHONES,
                verdict,
                says: String::new(),
                mend: None,
            };
            phones(&[check], pages).map(|check| check.state)
        };
        let page = [NodeAddress::parse("report.example:443").unwrap()];
        assert_eq!(state(Verdict::Passed, &page), Some(State::Proven));
        assert_eq!(state(Verdict::Passed, &[]), None);
        assert_eq!(state(Verdict::Warning, &[]), Some(State::Missing));
    }
}

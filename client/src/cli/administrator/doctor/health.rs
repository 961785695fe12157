//! Turns the doctor's checks into two items of the checklist. Before the night a warning counts as missing.

use admin::members::View;
use admin::members::checkup::{self, Verdict};
use cluster_client::connection::NodeAddress;
use headquarters::readiness::{Check, Topic};

use super::Checkup;
use super::script_check::SCRIPTS_CHECK;

const PHONES_CHECK: &str = "phones";

fn is_page_check(check: &checkup::Check) -> bool {
    [PHONES_CHECK, SCRIPTS_CHECK].contains(&check.name)
}

/// Whether the cluster is healthy. The remedy is that of the first problem, because others may follow from it.
pub(super) fn check_nodes(checkup: &Checkup, view: &View) -> Check {
    let has_failed = |it: &&checkup::Check| !is_page_check(it) && it.verdict != Verdict::Passed;
    let failed: Vec<_> = checkup.checks.iter().filter(has_failed).collect();
    let headline = checkup.verdict.headline;
    let mut faults = checkup.verdict.faults();
    if faults.is_empty() {
        faults.extend(failed.iter().map(|it| format!("{}.", it.message.as_str())));
    }
    if !faults.is_empty() {
        let remedy = failed.first().and_then(|it| it.remedy);
        let remedy = remedy.unwrap_or("run `tally status`, which names the runbook");
        let message = format!("{headline}: {}", faults.join(" "));
        return Check::missing(Topic::Nodes, message, remedy);
    }
    let leader = view.leader().into_iter();
    let members = leader.flat_map(|leader| &leader.status.members);
    let voters = members.filter(|it| it.voter);
    let voters: Vec<&str> = voters.map(|it| it.name.as_str()).collect();
    let mut without_address = voters.clone();
    without_address.retain(|id| view.node(id).is_err());
    if !without_address.is_empty() {
        let message = format!("no address was given for {}", without_address.join(", "));
        let remedy = "name every node in --nodes or TALLY_NODES";
        return Check::not_checked(Topic::Nodes, message, remedy);
    }
    let names = voters.join(", ");
    let message = format!("{headline}: {names} pass every check of `tally doctor`");
    let caveat = "that they have separate power and networks";
    Check::proven(Topic::Nodes, message, caveat)
}

/// Whether phones accept the certificates, and get the release's scripts. The nodes' own names can show a fault, but
/// cards may have another name.
pub(super) fn check_phones(checks: &[checkup::Check], page_hosts: &[NodeAddress]) -> Option<Check> {
    let mut checks = checks.iter().filter(|it| is_page_check(it));
    if let Some(check) = checks.find(|it| it.verdict != Verdict::Passed) {
        let remedy = check.remedy.unwrap_or_default();
        return Some(Check::missing(Topic::Phones, &check.message, remedy));
    }
    let names: Vec<&str> = page_hosts.iter().map(NodeAddress::as_str).collect();
    let message = format!(
        "{} has a valid certificate of an authority that this machine trusts, and serves this version's scripts",
        names.join(", ")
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
        let state = |verdict, page_hosts: &[NodeAddress]| {
            let check = checkup::Check {
                name: PHONES_CHECK,
                verdict,
                message: String::new(),
                remedy: None,
            };
            check_phones(&[check], page_hosts).map(|check| check.state)
        };
        let page = [NodeAddress::parse("report.example:443").unwrap()];
        assert_eq!(state(Verdict::Passed, &page), Some(State::Proven));
        assert_eq!(state(Verdict::Passed, &[]), None);
        assert_eq!(state(Verdict::Warning, &[]), Some(State::Missing));
    }
}

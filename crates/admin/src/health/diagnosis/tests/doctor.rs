//! The rows that `tally doctor` selects, and nodes that have several addresses or none.

use cluster_client::answer::NodeFailure;
use proto::health::Cause;
use proto::v1::NodeStatus;

use super::{NO_MARGIN, healthy};
use crate::health::diagnosis::evaluate;
use crate::health::doctor::check_expiry_at_close;
use crate::health::history::History;
use crate::health::observation::Observation;
use crate::health::{CheckName, Checkup, Severity, Verdict};
use crate::members::View;

fn checkup(view: &View) -> Checkup {
    Checkup::new(view, Verdict::of_nodes(view))
}

fn problems(checkup: &Checkup) -> Vec<(CheckName, Severity)> {
    let lines = checkup.checks.iter().map(|it| (it.name, it.severity));
    lines.filter(|(_, it)| *it != Severity::Passed).collect()
}

/// The answers of the nodes with these indexes, each at an address that is not in the member list.
fn ask(observation: &Observation, indexes: &[usize]) -> View {
    let nodes = (1..).zip(indexes).map(|(port, index)| {
        let address = format!("alias:{port}").parse().unwrap();
        let (_, answer) = &observation.view.nodes[*index];
        (address, answer.clone())
    });
    View {
        nodes: nodes.collect(),
    }
}

#[test]
fn checkup_passes_a_healthy_cluster_whose_nodes_do_not_report_on_their_machines() {
    let checkup = checkup(&healthy().view);
    assert_eq!(problems(&checkup), []);
    assert_eq!(checkup.checks[0].message, "all 3 nodes answer");
    assert_eq!(checkup.restartable, ["n2", "n3", "n1"]);
}

#[test]
fn checkup_lets_no_other_node_restart_while_one_is_down() {
    let mut observation = healthy();
    observation.kill(2);
    let one_down = checkup(&observation.view);
    let nodes = (CheckName::Nodes, Severity::Fault);
    let margin = (CheckName::Margin, Severity::Failed);
    assert_eq!(problems(&one_down), [nodes, margin]);
    assert_eq!(one_down.restartable, ["n3"]);
    let no_answer = checkup(&ask(&observation, &[2]));
    assert_eq!(problems(&no_answer), [nodes]);
    assert_eq!(no_answer.checks.len(), 1);
    assert!(no_answer.restartable.is_empty());
}

#[test]
fn checkup_of_the_last_node_compares_no_logs_and_names_the_recovery() {
    let mut observation = healthy();
    observation.kill(1);
    observation.kill(2);
    let problem = "leader: no majority: nothing can be recorded";
    observation.fail(&[0], Cause::NoMajority, problem);
    let verdict = evaluate(&observation, &History::default()).verdict;
    let checkup = Checkup::new(&observation.view, verdict);
    let line = |name| checkup.checks.iter().find(|it| it.name == name).unwrap();
    assert_eq!(line(CheckName::Agreement).severity, Severity::NotChecked);
    assert_eq!(line(CheckName::Readers).severity, Severity::NotChecked);
    let remedy = line(CheckName::Leader).remedy.as_deref().unwrap();
    assert!(remedy.ends_with("docs/recovery.md"), "{remedy}");
}

#[test]
fn checkup_passes_the_logs_only_if_two_have_one_size() {
    for (sizes, expected) in [
        ([7, 8, 9], Severity::NotChecked),
        ([7, 0, 0], Severity::NotChecked),
        ([8, 8, 7], Severity::Passed),
    ] {
        let mut observation = healthy();
        for (status, size) in observation.statuses().zip(sizes) {
            status.tree_size = size;
        }
        let checkup = checkup(&observation.view);
        let mut lines = checkup.checks.iter();
        let line = lines.find(|it| it.name == CheckName::Agreement).unwrap();
        assert_eq!(line.severity, expected, "{sizes:?}");
    }
}

#[test]
fn checkup_counts_a_node_with_two_addresses_once() {
    let checkup = checkup(&ask(&healthy(), &[0, 0, 1]));
    let nodes_not_checked = (CheckName::Nodes, Severity::NotChecked);
    assert_eq!(problems(&checkup), [nodes_not_checked]);
    assert!(checkup.checks[0].message.starts_with("n3 was not asked"));
    assert!(checkup.healthy && checkup.not_checked.contains(&"n3".to_owned()));
    assert!(checkup.restartable.is_empty());
}

#[test]
fn checkup_finds_a_dead_node_whose_address_was_not_given() {
    let mut observation = healthy();
    observation.kill(2);
    for (indexes, reporter) in [(&[0, 1][..], "n1"), (&[1][..], "n2")] {
        let checkup = checkup(&ask(&observation, indexes));
        let fault = format!("n3 does not respond to {reporter}.");
        assert_eq!(checkup.verdict.faults(), [fault]);
        assert_eq!(checkup.verdict.problems.len(), 1, "{}", checkup.verdict);
        assert!(checkup.verdict.headline.ends_with(NO_MARGIN));
        assert!(checkup.restartable.is_empty());
    }
}

#[test]
fn checkup_blames_no_node_for_a_dead_address_that_is_no_members() {
    let mut view = ask(&healthy(), &[0, 1]);
    view.nodes[1].1 = Err(NodeFailure::TimedOut);
    let verdict = checkup(&view).verdict;
    let fault = "alias:2 does not respond: no answer in time.";
    assert_eq!(verdict.faults(), [fault]);
    assert_eq!(verdict.problems[0].runbook, "TallyAddressUnreachable");
    assert!(!verdict.headline.ends_with(NO_MARGIN));
}

#[test]
fn checkup_looks_at_each_machine() {
    let faults: [(fn(&mut NodeStatus), _); 5] = [
        (
            |it| it.time = Some(0),
            (CheckName::Clocks, Severity::Failed),
        ),
        (
            |it| it.free_bytes = Some(5),
            (CheckName::Room, Severity::Failed),
        ),
        (
            |it| it.certificate_expires = Some(0),
            (CheckName::Certificates, Severity::Warning),
        ),
        (
            |it| it.version = "1.0.1".to_owned(),
            (CheckName::Versions, Severity::Warning),
        ),
        (
            |it| it.installed_build = "1.0.1".to_owned(),
            (CheckName::Installed, Severity::Warning),
        ),
    ];
    for (spoil, expected) in faults {
        let mut observation = healthy();
        spoil(observation.statuses().next().unwrap());
        let checkup = checkup(&observation.view);
        assert_eq!(problems(&checkup), [expected]);
        let (_, severity) = expected;
        assert_eq!(checkup.healthy, severity == Severity::Warning);
        assert!(checkup.verdict.faults().is_empty());
    }
}

#[test]
fn checkup_names_an_upgrade_that_waits_for_the_end_of_a_freeze() {
    let mut observation = healthy();
    let status = observation.statuses().next().unwrap();
    status.version = "1.0.0".to_owned();
    status.installed_build = "1.0.1".to_owned();
    status.allowed_builds = vec!["1.0.0".to_owned()];
    let findings = Verdict::of_nodes(&observation.view).findings(CheckName::Installed);
    let expected = "n1 runs the frozen build 1.0.0; 1.0.1 is installed";
    assert_eq!(findings[0], expected);
}

#[test]
fn check_certificates_last_names_those_that_end_before_the_election_closes() {
    let mut observation = healthy();
    observation.statuses().next().unwrap().certificate_expires = Some(90 * 86_400);
    let mut verdict = Verdict::of_nodes(&healthy().view);
    for days in [89, 91] {
        check_expiry_at_close(&observation.view, days * 86_400, &mut verdict.diagnosis);
    }
    let checkup = Checkup::new(&observation.view, verdict);
    let mut lines = checkup.checks.iter();
    let line = lines.find(|it| it.name == CheckName::Certificates).unwrap();
    let expected = "a certificate of n1 ends before the election closes on 1970-04-02";
    assert_eq!(line.message, expected);
}

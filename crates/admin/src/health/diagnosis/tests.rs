//! Judges invented observations of three nodes, of which n1 leads.

mod doctor;

use cluster_client::answer::NodeFailure;
use proto::health::Cause;
use proto::v1::node_activity::{Desks, LastMinute, Queue, Refusals};
use proto::v1::node_status::Member;
use proto::v1::{NodeActivity, NodeStatus};

use super::*;
use crate::health::observation::{
    BackupState, CanaryState, Comparison, Comparisons, ExternalChecks, MachineProbe, SiteProbe,
};

const NOW: u64 = 1_800_000_000;

fn status(own_ordinal: u64) -> NodeStatus {
    let member = |ordinal| Member {
        ordinal,
        name: format!("n{ordinal}"),
        api_address: format!("h:{ordinal}"),
        voter: true,
        matched_index: Some(0),
        answered_ms_ago: Some(1),
        ..Member::default()
    };
    NodeStatus {
        node: format!("n{own_ordinal}"),
        ordinal: own_ordinal,
        role: if own_ordinal == 1 {
            "leader"
        } else {
            "follower"
        }
        .to_owned(),
        leader: 1,
        has_leader: Some(true),
        ready: true,
        tree_size: 1,
        members: (1..=3).map(member).collect(),
        ..NodeStatus::default()
    }
}

fn site_probe(name: &str, machines: &[u8]) -> SiteProbe {
    let machine = |number: &u8| MachineProbe {
        address: ([192, 0, 2, *number], 443).into(),
        node: Some(format!("n{number}")),
        fault: None,
        certificate_expiry: Some(NOW + 15 * 86_400),
    };
    SiteProbe {
        site: name.parse().unwrap(),
        machines: Ok(machines.iter().map(machine).collect()),
    }
}

fn healthy() -> Observation {
    let activity = NodeActivity {
        precincts: 100,
        last_minute: Some(LastMinute::default()),
        desks: Some(Desks::default()),
        ..NodeActivity::default()
    };
    let answer = |ordinal| (format!("h:{ordinal}").parse().unwrap(), Ok(status(ordinal)));
    Observation {
        now: NOW,
        view: View {
            nodes: (1..=3).map(answer).collect(),
        },
        activities: vec![Some(activity); 3],
        last_id_by_address: [1, 2, 3]
            .map(|it| (format!("h:{it}"), format!("n{it}")))
            .into(),
        external: ExternalChecks {
            card_sites: [
                Some(site_probe("a.example", &[1, 2])),
                Some(site_probe("b.example", &[3])),
            ],
            results_url: "https://results.example".to_owned(),
            results_probe: None,
            results_age: Some(Ok(2)),
            backup: Some(BackupState::AgeSeconds(300)),
        },
        canary: None,
        comparisons: Comparisons::default(),
    }
}

impl Observation {
    fn statuses(&mut self) -> impl Iterator<Item = &mut NodeStatus> {
        self.view
            .nodes
            .iter_mut()
            .filter_map(|(_, it)| it.as_mut().ok())
    }

    fn activity(&mut self) -> &mut NodeActivity {
        self.activities[2].as_mut().unwrap()
    }

    fn kill(&mut self, index: usize) {
        let (_, answer) = &mut self.view.nodes[index];
        *answer = Err(NodeFailure::Unreachable("Connection refused".to_owned()));
        for status in self.statuses() {
            status.members[index].unreached = true;
            status.members[index].answered_ms_ago = Some(9_000);
        }
    }

    fn fail(&mut self, indexes: &[usize], cause: Cause, problem: &str) {
        for index in indexes {
            let (_, answer) = &mut self.view.nodes[*index];
            let status = answer.as_mut().unwrap();
            status.ready = false;
            status.checks = vec![proto::v1::node_status::Check {
                name: problem.split(':').next().unwrap().to_owned(),
                cause: cause.to_string(),
                severity: "failed".to_owned(),
                node: status.node.clone(),
                sentence: problem.to_owned(),
            }];
            status.has_leader = Some(!problem.starts_with("leader: "));
        }
    }

    fn set_refusals(&mut self, count: u64, receipts: u64) {
        let code = "wrong_election".to_owned();
        self.activity().last_minute = Some(LastMinute {
            receipts,
            refusals: vec![Refusals { code, count }],
            ..LastMinute::default()
        });
    }

    fn hang_site(&mut self, address: usize) {
        let address = self.external.card_sites[address].as_mut().unwrap();
        for machine in address.machines.iter_mut().flatten() {
            machine.fault = Some("it does not answer in time".to_owned());
        }
    }
}

/// Judges an observation with this fault two minutes after a healthy one. `expected` is a part of the headline, the
/// runbook of the first problem, and a part of its sentence.
#[track_caller]
fn check(fault: impl FnOnce(&mut Observation), expected: [&str; 3]) -> Health {
    let mut history = History::default();
    let mut observation = healthy();
    history.add(&observation);
    observation.now += 120;
    fault(&mut observation);
    history.add(&observation);
    let first = evaluate(&observation, &history).to_string();
    assert!(
        !first.contains("runs and works"),
        "the others may not know yet: {first}"
    );
    history.add(&observation);
    let health = evaluate(&observation, &history);
    let first = health.verdict.problems.first();
    let (runbook, message) = first.map_or(("", ""), |it| (it.runbook, &it.message));
    let [headline, expected_runbook, excerpt] = expected;
    assert!(health.verdict.headline.ends_with(headline), "{health}");
    assert!(
        runbook == expected_runbook && message.contains(excerpt),
        "{health}"
    );
    assert_eq!(
        health.verdict.state == State::Good,
        first.is_none(),
        "{health}"
    );
    health
}

const NO_PROBLEM: [&str; 3] = ["Chairs get receipts", "", ""];
const NO_MARGIN: &str = "no further node may fail";
const NO_RECEIPTS: &str = "Chairs get no receipts";
const ATTENTION: &str = "something needs attention";

#[test]
fn health_tells_a_stopped_program_from_a_frozen_node_and_a_closed_port() {
    let stopped = "n3 does not respond: its machine runs";
    check(|it| it.kill(2), [NO_MARGIN, "TallyNodeDown", stopped]);
    let time_out = |it: &mut Observation| it.view.nodes[2].1 = Err(NodeFailure::TimedOut);
    let freeze = |it: &mut Observation| {
        it.kill(2);
        time_out(it);
    };
    check(freeze, [NO_MARGIN, "TallyNodeDown", "frozen"]);
    check(
        time_out,
        [ATTENTION, "TallyAddressUnreachable", "n3 runs and works"],
    );
    let hide_leader = |it: &mut Observation| it.view.nodes[0].1 = Err(NodeFailure::TimedOut);
    check(
        hide_leader,
        [ATTENTION, "TallyAddressUnreachable", "n1 runs and works"],
    );
}

#[test]
fn health_says_no_receipts_without_a_majority_that_records_and_signs() {
    let kill_two_nodes = |it: &mut Observation| {
        it.kill(1);
        it.kill(2);
        it.fail(
            &[0],
            Cause::NoMajority,
            "leader: no majority: nothing can be recorded",
        );
    };
    check(kill_two_nodes, [NO_RECEIPTS, "TallyNodeDown", "n2"]);
    let unsigned = |it: &mut Observation| {
        it.fail(
            &[1, 2],
            Cause::LeaderRootDiffers,
            "cosigning: its root differs",
        );
    };
    check(
        unsigned,
        [
            NO_RECEIPTS,
            "TallyNodeUnwell",
            "n2 fails its check \"cosigning\"",
        ],
    );
    let stall_commits = |it: &mut Observation| {
        it.fail(
            &[0, 1, 2],
            Cause::EntriesUncommitted,
            "commits: 2 entries wait",
        );
    };
    let health = check(stall_commits, [NO_RECEIPTS, "TallyNodeUnwell", "commits"]);
    assert_eq!(health.verdict.problems.len(), 2, "{health}");
}

#[test]
fn health_says_which_leader_to_stop_and_counts_the_open_wait() {
    let wait = |it: &mut Observation| {
        it.fail(
            &[1, 2],
            Cause::LeaderRootDiffers,
            "cosigning: its root differs",
        );
        it.statuses().for_each(|it| it.waited_ms = Some(41_000));
    };
    let verdict = "No receipt for 41 s. n1 leads and gets no work done. Stop n1.";
    let health = check(wait, [NO_RECEIPTS, "TallyReceiptsPending", verdict]);
    assert_eq!(
        (health.verdict.problems.len(), &*health.leader),
        (1, "n1 leads.")
    );
    let minute = health.charts.minutes.last().unwrap();
    assert_eq!(minute.longest_wait_ms, Some(41_000));
    let page = crate::health::page::render(Some((&health, std::time::Duration::ZERO)));
    assert!(
        page.into_string()
            .contains("/TallyReceiptsPending.md?node=n1")
    );
}

#[test]
fn health_names_the_import_of_a_recovery_and_not_its_symptoms() {
    let import = |it: &mut Observation| {
        it.fail(&[0, 1, 2], Cause::ReceiptsPending, "receipts: 582 wait");
        for status in it.statuses() {
            status.manifest_version = 1;
            status.tree_size = 582;
        }
    };
    let expected = [NO_RECEIPTS, "TallyNoLeader", "has restored 582 entries"];
    let health = check(import, expected);
    assert_eq!(health.verdict.problems.len(), 1, "{health}");
    let member_problems = health.verdict.findings(CheckName::Members);
    assert!(!member_problems.concat().contains("gives votes"));
    let mut observation = healthy();
    import(&mut observation);
    assert!(crate::members::health::untested_nodes(&observation.view).is_empty());
}

#[test]
fn health_names_the_refill_of_a_recovery_only_if_every_voter_is_closed() {
    let close = |observation: &mut Observation, indexes: &[usize]| {
        observation.fail(indexes, Cause::Refilling, "intake: only lost reports");
        observation.statuses().for_each(|it| it.tree_size = 590);
    };
    let excerpt = "lost entries again, and the log has 590 entries";
    let health = check(
        |it| close(it, &[0, 1, 2]),
        [NO_RECEIPTS, "TallyNoLeader", excerpt],
    );
    assert_eq!(health.verdict.problems.len(), 1, "{health}");
    let excerpt = "n3 fails its check \"intake\"";
    check(
        |it| close(it, &[2]),
        [NO_MARGIN, "TallyNodeUnwell", excerpt],
    );
}

const SLOW_READ: &str = "linearizable_read: no leader confirmed the state within a second";

#[test]
fn health_blames_a_slow_leader_only_if_its_followers_are_sound_and_linked() {
    let slow = [
        "but slowly",
        "TallyLeaderSlow",
        "n1 leads and is slow. Move the lead",
    ];
    let health = check(
        |it| it.fail(&[1, 2], Cause::ReadUnconfirmed, SLOW_READ),
        slow,
    );
    assert_eq!(health.verdict.faults().len(), 1, "{health}");
    check(
        |it| it.fail(&[2], Cause::ReadUnconfirmed, SLOW_READ),
        [NO_MARGIN, "TallyLinkBroken", "n3"],
    );
    let unlinked = |it: &mut Observation| {
        it.fail(&[1, 2], Cause::ReadUnconfirmed, SLOW_READ);
        it.view.nodes[1].1.as_mut().unwrap().members[2].unreached = true;
    };
    check(unlinked, [NO_MARGIN, "TallyLinkBroken", "n2"]);
}

#[test]
fn health_follows_the_waits_of_chairs_and_not_the_calls_of_one_node() {
    let minutes = |counts: [(u64, u64); 3], longest_wait_ms| {
        move |it: &mut Observation| {
            for (activity, (receipts, unanswered)) in it.activities.iter_mut().zip(counts) {
                let minute = LastMinute {
                    receipts,
                    unanswered,
                    longest_wait_ms,
                    ..LastMinute::default()
                };
                activity.as_mut().unwrap().last_minute = Some(minute);
            }
        }
    };
    check(minutes([(0, 90), (9, 0), (9, 0)], 100), NO_PROBLEM);
    let waiting = ["wait for their receipts", "TallyNoLeader", "90 times"];
    check(minutes([(0, 45), (0, 45), (9, 0)], 100), waiting);
    check(
        minutes([(9, 0); 3], 13_000),
        ["but slowly", "TallyLeaderSlow", "waited 13 s"],
    );
}

#[test]
fn health_claims_no_outage_for_nodes_that_it_did_not_ask() {
    let mut observation = healthy();
    observation.fail(&[2], Cause::EntriesUncommitted, "commits: 2 entries wait");
    observation.view.nodes.drain(..2);
    assert_eq!(
        Verdict::of_nodes(&observation.view).headline,
        UNKNOWN_HEADLINE
    );
}

#[test]
fn health_names_only_runbooks_that_exist() {
    let crate_folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
    let words = include_str!("../checks.rs").split('"');
    for name in words.filter(|it| it.starts_with("Tally")) {
        let runbook = crate_folder.join(format!("../../ops/runbooks/{name}.md"));
        assert!(runbook.exists(), "{name}");
    }
}

#[test]
fn health_does_not_repeat_a_cut_off_node_that_nothing_is_recorded() {
    let cut_off = |it: &mut Observation| {
        it.fail(
            &[2],
            Cause::NoMajority,
            "leader: no majority: nothing can be recorded",
        );
    };
    check(
        cut_off,
        [NO_MARGIN, "TallyLinkBroken", "n3 has lost contact"],
    );
}

#[test]
fn health_has_nothing_green_from_nodes_that_do_not_answer() {
    let kill_all = |it: &mut Observation| {
        (0..3).for_each(|index| it.kill(index));
        it.external = ExternalChecks::default();
    };
    let health = check(kill_all, ["no node answers", "TallyNodeDown", "n1"]);
    assert!(!health.to_string().contains('✓'), "{health}");
    assert!(health.progress.is_none());
}

#[test]
fn health_names_the_machine_that_phones_cannot_reach() {
    let unreachable = "TallyAddressUnreachable";
    let second = "second address, https://b.example, does not open on 192.0.2.3";
    check(
        |it| it.hang_site(1),
        ["their card's other address", unreachable, second],
    );
    check(
        |it| (0..2).for_each(|address| it.hang_site(address)),
        ["opened the page before", unreachable, "first"],
    );
    let share_machine =
        |it: &mut Observation| it.external.card_sites[1] = Some(site_probe("b.example", &[2]));
    check(
        share_machine,
        [
            ATTENTION,
            unreachable,
            "Both addresses of the cards lead to n2",
        ],
    );
}

#[test]
fn health_names_a_node_behind_a_dead_address_only_if_the_node_is_down() {
    let mut observation = healthy();
    observation.hang_site(1);
    let text = |it: &Observation| evaluate(it, &History::default()).verdict.to_string();
    assert!(!text(&observation).contains("n3"));
    observation.kill(2);
    assert!(text(&observation).contains("does not open on n3 (192.0.2.3)"));
}

#[test]
fn health_is_quiet_below_the_limits_of_the_alerts() {
    check(|_| {}, NO_PROBLEM);
    check(|it| it.set_refusals(9, 0), NO_PROBLEM);
    check(|it| it.set_refusals(40, 40), NO_PROBLEM);
    check(|it| it.activity().stalled_seconds = 900, NO_PROBLEM);
    check(|it| it.external.results_age = Some(Ok(30)), NO_PROBLEM);
}

#[test]
fn health_warns_beyond_the_limits_of_the_alerts() {
    check(
        |it| it.set_refusals(10, 1),
        ["get no receipt", "TallyReportsRefused", "wrong_election"],
    );
    check(
        |it| it.activity().stalled_seconds = 901,
        ["have stopped", "TallyReportsStopped", "100 precincts"],
    );
    check(
        |it| it.external.results_age = Some(Ok(31)),
        [ATTENTION, "TallyResultsStale", "31 seconds"],
    );
    check(
        |it| it.external.backup = Some(BackupState::AgeSeconds(7_200)),
        [ATTENTION, "TallyBackupStale", "2 hours"],
    );
    let photographs = Some(Queue {
        waiting: 37,
        oldest_seconds: 1_440,
    });
    let wait = |it: &mut Observation| {
        it.activity().desks = Some(Desks {
            photographs,
            ..Desks::default()
        });
    };
    check(wait, [ATTENTION, "TallyQueueUnattended", "24 minutes"]);
    let canary = Some(CanaryState {
        failure_streak: 2,
        ..CanaryState::default()
    });
    check(
        |it| it.canary = canary,
        ["the test reports fail", "TallyNoLeader", "last 2 test"],
    );
}

#[test]
fn health_names_a_lost_log_before_all_else() {
    let mut observation = healthy();
    observation.kill(1);
    observation.kill(2);
    observation.comparisons.scripts = Some(Comparison::Differs("a script differs".to_owned()));
    observation.comparisons.log = Some(Comparison::Differs("it is shorter".to_owned()));
    let health = evaluate(&observation, &History::default());
    assert_eq!(
        health.verdict.headline,
        "The log has lost entries that had receipts"
    );
    let runbooks: Vec<_> = health
        .verdict
        .problems
        .iter()
        .map(|it| it.runbook)
        .collect();
    assert_eq!(runbooks[..2], ["TallyLogLost", "TallyScriptsChanged"]);
}

#[test]
fn health_names_a_certificate_that_ends_soon() {
    let mut observation = healthy();
    assert!(
        evaluate(&observation, &History::default())
            .verdict
            .problems
            .is_empty()
    );
    let second = observation.external.card_sites[1].as_mut().unwrap();
    second.machines.as_mut().unwrap()[0].certificate_expiry = Some(NOW + 3 * 86_400);
    let problems = evaluate(&observation, &History::default()).verdict.problems;
    let expected = "The certificate of https://b.example on n3 (192.0.2.3) expires in 3 days.";
    assert_eq!(problems[0].message, expected);
    observation.external.results_probe = observation.external.card_sites[1].take();
    let problems = evaluate(&observation, &History::default()).verdict.problems;
    assert_eq!(problems[0].message, expected);
}

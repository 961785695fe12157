//! The checklist before the night.

use headquarters::readiness::State::{Missing, NotChecked, Proven};
use headquarters::readiness::{
    CanaryReports, Check, ClusterFacts, DoctorChecks, Findings, Headcount, Readiness, State, Topic,
    UnusableFindings, Verdict,
};
use headquarters::{ChairRequestKind, DeskAction, NodeCounts, PersonNumber, Role};

use crate::chairs::enrol;
use crate::room::Room;

const NOW: u64 = 1_000_000;

fn healthy_cluster() -> ClusterFacts {
    ClusterFacts {
        node_counts: NodeCounts {
            nodes: 3,
            responding: 3,
            is_recording: true,
        },
        faults: Vec::new(),
        allowed_builds: vec!["1.0".to_owned()],
        other_build_members: Vec::new(),
        canary: CanaryReports::AgesInSeconds(vec![240, 300]),
    }
}

/// The list of an election that needs no people.
fn checklist(cluster: &ClusterFacts) -> Readiness {
    Readiness::of_node(
        cluster,
        Headcount {
            counties: Vec::new(),
            roles: Vec::new(),
        },
    )
}

fn topics(list: &Readiness, state: State) -> Vec<Topic> {
    let checks = list.checks.iter().filter(|it| it.state == state);
    checks.map(|it| it.topic).collect()
}

fn external_checks() -> [Check; 4] {
    [Topic::Nodes, Topic::Phones, Topic::Backup, Topic::Alerts].map(|it| Check::proven(it, "", ""))
}

fn findings(time: u64, topic: Topic, state: State) -> Findings {
    Findings {
        election: "poll".to_owned(),
        genesis: "ours".to_owned(),
        time,
        checks: vec![Check {
            state,
            ..Check::proven(topic, "", "")
        }],
    }
}

#[test]
fn readiness_is_ready_only_if_every_item_is_proven() {
    assert_eq!(
        checklist(&healthy_cluster())
            .with_checks(external_checks())
            .verdict,
        Verdict::Ready
    );
    for left_out in external_checks() {
        let list = checklist(&healthy_cluster())
            .with_checks(external_checks().into_iter().filter(|it| *it != left_out));
        assert_eq!(list.verdict, Verdict::NotProven);
        assert_eq!(topics(&list, NotChecked), [left_out.topic]);
    }
}

#[test]
fn readiness_names_each_fault_whatever_was_found_outside() {
    let faults: [(fn(&mut ClusterFacts), _); 10] = [
        (|it| it.node_counts.responding = 2, Topic::Nodes),
        (|it| it.node_counts.is_recording = false, Topic::Nodes),
        (|it| it.faults.push("drained".to_owned()), Topic::Nodes),
        (|it| it.allowed_builds.clear(), Topic::Build),
        (|it| it.allowed_builds.push("1.1".to_owned()), Topic::Build),
        (
            |it| it.other_build_members.push("n2".to_owned()),
            Topic::Build,
        ),
        (|it| it.canary = CanaryReports::NoTestLine, Topic::Canary),
        (
            |it| it.canary = CanaryReports::AgesInSeconds(vec![]),
            Topic::Canary,
        ),
        (
            |it| it.canary = CanaryReports::AgesInSeconds(vec![1]),
            Topic::Canary,
        ),
        (
            |it| it.canary = CanaryReports::AgesInSeconds(vec![1, 301]),
            Topic::Canary,
        ),
    ];
    for (spoil, topic) in faults {
        let mut cluster = healthy_cluster();
        spoil(&mut cluster);
        let list = checklist(&cluster).with_checks(external_checks());
        assert_eq!(topics(&list, Missing), [topic], "{cluster:?}");
        assert_eq!(list.verdict, Verdict::NotReady);
    }
}

#[test]
fn readiness_keeps_the_newest_evidence_for_a_day() {
    let mut shared = DoctorChecks::default();
    for (time, sent, expected) in [
        (NOW, Missing, Missing),
        (NOW - 1, Proven, Missing),
        (NOW + 1, NotChecked, NotChecked),
        (NOW + 2, Proven, Proven),
        (NOW + 3, NotChecked, Proven),
        (NOW + 4, Missing, Missing),
    ] {
        shared
            .store(findings(time, Topic::Alerts, sent), "ours", NOW)
            .unwrap();
        assert_eq!(shared.current(NOW)[0].state, expected, "{time}");
    }
    assert_eq!(shared.current(NOW + 86_403).len(), 1);
    assert_eq!(shared.current(NOW + 86_404), []);
}

#[test]
fn readiness_keeps_no_findings_of_another_election_time_or_topic() {
    let mut shared = DoctorChecks::default();
    for (time, topic, genesis, expected) in [
        (
            NOW,
            Topic::Backup,
            "other",
            Err(UnusableFindings::OtherElection),
        ),
        (
            NOW - 301,
            Topic::Backup,
            "ours",
            Err(UnusableFindings::TimeOutOfRange),
        ),
        (
            NOW + 301,
            Topic::Backup,
            "ours",
            Err(UnusableFindings::TimeOutOfRange),
        ),
        (NOW, Topic::Chairs, "ours", Ok(())),
    ] {
        assert_eq!(
            shared.store(findings(time, topic, Proven), genesis, NOW),
            expected
        );
    }
    assert_eq!(shared.current(NOW), []);
}

#[test]
fn readiness_needs_practice_in_every_county() {
    let mut room = Room::at_newest_rule_level(&[(1, Role::Supervisor)]);
    let chairs = room.view().chairs().unwrap();
    let county = &chairs[0].county_id;
    let mut waiting = Vec::new();
    for unit_index in 0..chairs.len() {
        let unit = room.unit(unit_index).to_string();
        let practised = chairs
            .iter()
            .any(|it| it.unit == unit && it.county_id != *county);
        room.send_wish(
            unit_index,
            ChairRequestKind::Progress { practised, read: 0 },
        );
        waiting.extend((!practised).then_some(unit_index));
    }
    let list =
        |room: &Room| Readiness::of_node(&healthy_cluster(), room.view().headcount().unwrap());
    let first = list(&room).counties.remove(0);
    assert_eq!(
        (&first.county, first.opened, first.practised),
        (county, first.chairs, 0)
    );
    for (done_count, unit_index) in (1..).zip(waiting) {
        room.send_wish(
            unit_index,
            ChairRequestKind::Progress {
                practised: true,
                read: 0,
            },
        );
        let is_proven = topics(&list(&room), Proven).contains(&Topic::Chairs);
        assert_eq!(
            is_proven,
            done_count * 5 >= first.chairs * 4,
            "{done_count}"
        );
    }
}

#[test]
fn readiness_counts_only_cards_that_can_sign() {
    let mut room = Room::at_newest_rule_level(&[
        (1, Role::Supervisor),
        (2, Role::Operator),
        (3, Role::Operator),
    ]);
    let operators = |room: &Room| {
        let cards = room.view().headcount().unwrap().roles[0];
        (cards.people, cards.unadmitted, cards.needed)
    };
    assert_eq!(operators(&room), (0, 2, 2));
    for person in [1, 2] {
        room.sign_in(person);
        enrol(&mut room, person);
    }
    assert_eq!(operators(&room), (1, 1, 2));
    room.act(
        1,
        DeskAction::Dismiss {
            person: PersonNumber(2),
        },
    );
    assert_eq!(operators(&room), (0, 1, 2));
}

//! A cluster is upgraded from a release to this build, node by node, while chairs report, and then downgraded again.
//!
//! The tests in this file start with the first release, and those in `desks` with later ones.

mod desks;

use std::os::unix::process::ExitStatusExt as _;
use std::path::Path;

use admin::members::replace::Replacement;
use caucus::{Cell, Chance, ColumnId, Tie, TieKind, Unit, Worksheet};
use client_core::answer::Outcome;
use client_core::chair;
use client_core::clock::Clock as _;
use client_core::random::SeededRandom;
use merkle::{LeafHash, sha256};
use note::UnixSeconds;
use proto::v1;
use receipt::Leaf;
use receipt::leaf::{Amendment, ClaimedCell, Dispute, Role, RosterChange, StatedReason};
use rustix::process::Signal;
use tests::cluster::beside_this_program;
use tests::figures::Figures;
use tests::ports;
use tests::spares::{prepared, until_up};
use tests::stage::Stage;

use super::{controls, every_receipt_verifies, follower, under_load, voters, with_spares};
use crate::levels::witness_at;
use crate::ports::carry;
use crate::released_node;

/// Replaces the program of every node, the leader's last.
async fn go_over(stage: &Stage, program: &Path, this: &Path) {
    let cluster = &stage.cluster;
    let mut order = cluster.ordinals();
    let leader = cluster.leader().await.unwrap();
    order.sort_by_key(|ordinal| *ordinal == leader);
    for ordinal in order {
        let status = cluster.stop(ordinal).await.unwrap();
        // The released node could abort at the end of an orderly shutdown. This version must not.
        let aborted = status.signal() == Some(Signal::ABORT.as_raw());
        let ended = status.success() || (aborted && program == this);
        assert!(ended, "n{ordinal}: {status}");
        cluster.start_program(ordinal, program).unwrap();
        cluster.caught_up(ordinal).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn the_released_version_goes_over_to_this_one_and_back() {
    let released = released_node::first();
    let this = beside_this_program("tally-node").unwrap();
    let absent_witness = witness_at(ports::reserve(1).unwrap()[0]);
    let stage = Stage::prepare_released(24, absent_witness, released.clone()).unwrap();
    let stage = stage.run().await.unwrap();
    let connections = stage.cluster.connections.clone();
    for (scenario, program) in [
        ("upgrade", &this),
        ("step back", &released),
        ("upgrade again", &this),
    ] {
        let (longest, seen) = under_load(&stage, 4, async |tally| {
            let begun = stage.desk.clock.monotonic();
            go_over(&stage, program, &this).await;
            tally.longest_gap(begun, stage.desk.clock.monotonic())
        })
        .await;
        for ordinal in stage.cluster.ordinals() {
            let process = stage.cluster.process(ordinal, |process| Ok(process.id()));
            let id = process.unwrap().unwrap();
            let runs = std::fs::read_link(format!("/proc/{id}/exe")).unwrap();
            assert_eq!(runs, program.canonicalize().unwrap());
        }
        every_receipt_verifies(&stage, &connections).await;
        Figures::of(scenario)
            .count("receipts", seen.receipts.len())
            .time("longest_gap", longest)
            .print();
    }
    let size = stage.cluster.statuses().await;
    let size = size.iter().flatten().map(|status| status.tree_size).max();
    stage.cluster.settled(size.unwrap()).await.unwrap();
}

/// Notes that the released version cannot read: another column, cards, a precinct of unknown size, a claim about a
/// cell.
fn unread(stage: &Stage) -> Vec<Vec<u8>> {
    let (unit, sheet) = stage.unit(0).unwrap();
    let chair = stage.chair(&unit).unwrap();
    let report = |worksheet| {
        let report = chair::Report::first(unit.clone(), worksheet);
        stage.desk.sign(report, chair, 9).unwrap()
    };
    let [one, other, ..] = stage.night.rules.groups() else {
        panic!("there are two groups")
    };
    let votes = Cell::of(ColumnId::parse("votes").unwrap(), &one.id);
    let mut tied = sheet;
    let groups = vec![one.id.clone(), other.id.clone()];
    tied.ties = vec![Tie::new(TieKind::Award, groups, one.id.clone(), Chance::Cards).unwrap()];
    let act = |leaf: Leaf, role: Role| {
        let keys: Vec<_> = stage.people(role).unwrap().iter().take(2).collect();
        chair::sign(&leaf, &keys).unwrap()
    };
    let header = |seed| {
        let election = stage.desk.client.election();
        chair::header(election, &mut SeededRandom::new(seed), UnixSeconds::new(1))
    };
    let county = stage.night.roster.counties().next().unwrap();
    let line = format!("unit P-new precinct {} - New", county.id);
    let added = Leaf::Roster(RosterChange {
        header: header(1),
        amendment: Amendment::Add(Unit::parse_line(&line).unwrap()),
        reason: StatedReason::parse("a new hall").unwrap(),
    });
    let claimed = Leaf::Dispute(Dispute {
        header: header(2),
        unit: unit.clone(),
        of: LeafHash::from_hash(sha256(b"a report")),
        cells: vec![ClaimedCell {
            cell: votes.clone(),
            claimed: 2,
        }],
        reason: StatedReason::parse("we counted, too").unwrap(),
    });
    let notes = [
        report(Worksheet::new([(votes, 1)], Vec::new())),
        report(tied),
        act(added, Role::Registrar),
        act(claimed, Role::Observer),
    ];
    notes.map(|note| note.bytes().to_vec()).into()
}

/// No node records a note that some of the others cannot read, whichever version leads or receives it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn nodes_of_both_versions_refuse_the_same_lines() {
    let released = released_node::first();
    let this = beside_this_program("tally-node").unwrap();
    let absent_witness = witness_at(ports::reserve(1).unwrap()[0]);
    let stage = Stage::prepare_released(4, absent_witness, released).unwrap();
    let stage = stage.run().await.unwrap();
    stage.report(1).await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        stage.cluster.stop(ordinal).await.unwrap();
        stage.cluster.start_program(ordinal, &this).unwrap();
        stage.cluster.caught_up(ordinal).await.unwrap();
        for note in unread(&stage) {
            for index in 0..3 {
                let answer = carry(&stage, index, &note).await.unwrap();
                let Outcome::Refused { refusal, .. } = answer.outcome else {
                    panic!("node {index}: {answer:?}")
                };
                assert_eq!(refusal.code, "malformed", "{}", refusal.message);
            }
        }
    }
    stage.report(0).await.unwrap();
    let size = stage.cluster.statuses().await;
    let size = size.iter().flatten().map(|status| status.tree_size).max();
    let statuses = stage.cluster.settled(size.unwrap()).await.unwrap();
    let side = |status: &v1::NodeStatus| status.side_digest.clone();
    assert!(
        statuses
            .iter()
            .all(|status| side(status) == side(&statuses[0]))
    );
}

/// The leader's release does not change the voters by itself, so the administrator orders each step.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn a_node_of_the_released_version_is_replaced() {
    let released = released_node::first();
    let absent_witness = witness_at(ports::reserve(1).unwrap()[0]);
    let stage = Stage::prepare_released(4, absent_witness, released).unwrap();
    let stage = stage.run().await.unwrap();
    let (mut spares, connections, second) = with_spares(&stage).await;
    spares.start(4).unwrap();
    until_up(&stage.cluster, &connections, "n4").await.unwrap();
    let dead = follower(&stage).await;
    stage.cluster.kill(dead).await.unwrap();
    let replacement = Replacement {
        out: format!("n{dead}"),
        by: "n4".to_owned(),
        successors: prepared(&stage.cluster, &second).unwrap(),
        reason: StatedReason::parse("its disk is gone").unwrap(),
    };
    let desk = controls(&stage, &connections, 0);
    let admins = stage.people(Role::Admin).unwrap();
    desk.replace(&replacement, admins, |_| ()).await.unwrap();
    let others = (1..=4).filter(|one| *one != dead);
    assert_eq!(voters(&connections).await, others.collect());
    stage.report(0).await.unwrap();
}

//! Monitors nodes and witnesses that show the same log, an old state of it, or another log.

use std::path::Path;

use admin::auditor::log::archive::Archive;
use admin::auditor::log::folder::Folder;
use admin::auditor::log::monitor::{Event, Monitor, MonitorTarget, UnitFilter};
use receipt::LeafKind;
use testkit::Fixture;
use tlog::{SignedCheckpoint, TreeSize, UnixSeconds, sha256};

use crate::log::made::{Writer, election, fixture, for_each_leaf, write_log};
use crate::log::serve::{EMBARGO_FILE, FolderServer, serve};

fn watch(
    path: &Path,
    fixture: &Fixture,
    nodes: &[&FolderServer],
    witnesses: &[&FolderServer],
) -> Monitor {
    watch_for(path, fixture, nodes, witnesses, UnitFilter::default())
}

fn watch_for(
    path: &Path,
    fixture: &Fixture,
    nodes: &[&FolderServer],
    witnesses: &[&FolderServer],
    interest: UnitFilter,
) -> Monitor {
    let target = MonitorTarget {
        sources: nodes.iter().map(|server| server.source()).collect(),
        witnesses: witnesses.iter().map(|server| server.web()).collect(),
        unit_filter: interest,
    };
    let archive = Archive::open(Folder::at(path)).unwrap();
    Monitor::open(archive, fixture.bundle(), election(fixture), target).unwrap()
}

/// A time long after the night, when no checkpoint counts as stale.
const LONG_AFTER_NIGHT: UnixSeconds = UnixSeconds::new(u64::MAX);

async fn poll(monitor: &mut Monitor) -> Vec<Event> {
    monitor.poll(LONG_AFTER_NIGHT).await.unwrap()
}

fn agreed_sizes(events: &[Event]) -> Vec<u64> {
    let size = |event: &Event| match event {
        Event::Agrees { size, .. } => Some(*size),
        _ => None,
    };
    events.iter().filter_map(size).collect()
}

fn find_fork(events: &[Event]) -> (u64, u64, Vec<u8>) {
    let found = events.iter().find_map(|event| match event {
        Event::Forked {
            archive_size,
            size,
            evidence,
            ..
        } => Some((*archive_size, *size, std::fs::read(evidence).unwrap())),
        _ => None,
    });
    found.unwrap_or_else(|| panic!("no fork in {events:?}"))
}

/// Publishes the log of a cluster that left out one early leaf.
fn write_log_without(
    fixture: &Fixture,
    left_out: u64,
    count: u64,
    path: &Path,
) -> SignedCheckpoint {
    let mut writer = Writer::at(path);
    let mut index = 0;
    for_each_leaf(fixture, count + 1, |entry| {
        if index != left_out {
            writer.push(entry);
        }
        index += 1;
    });
    writer.finish(fixture)
}

#[tokio::test]
async fn nodes_that_are_at_different_places_of_one_log_agree() {
    let fixture = fixture(20);
    let (behind, ahead, archive_dir) = three_folders();
    write_log(&fixture, 40, behind.path());
    write_log(&fixture, 300, ahead.path());
    let first = serve(behind.path()).await;
    let second = serve(ahead.path()).await;
    let mut monitor = watch(archive_dir.path(), &fixture, &[&first, &second], &[]);
    assert_eq!(agreed_sizes(&poll(&mut monitor).await), [40, 300]);
    assert_eq!(agreed_sizes(&poll(&mut monitor).await), [40, 300]);
}

/// Two logs of 60 leaves, both cosigned. The evidence has both signed checkpoints.
#[tokio::test]
async fn two_roots_at_one_size_are_evidence() {
    let fixture = fixture(20);
    let (honest, forked, archive_dir) = three_folders();
    let honest_checkpoint = write_log(&fixture, 60, honest.path());
    let forked_checkpoint = write_log_without(&fixture, 30, 60, forked.path());
    let first = serve(honest.path()).await;
    let second = serve(forked.path()).await;
    let mut monitor = watch(archive_dir.path(), &fixture, &[&first, &second], &[]);
    let (own, other, evidence) = find_fork(&poll(&mut monitor).await);
    assert_eq!((own, other), (60, 60));
    let text = String::from_utf8(evidence).unwrap();
    for signed in [honest_checkpoint, forked_checkpoint] {
        let signed = String::from_utf8(signed.to_bytes()).unwrap();
        assert!(text.contains(&signed), "{text}");
    }
}

/// The longer log does not start with the shorter one. This is found whichever node is read first.
#[tokio::test]
async fn logs_of_different_sizes_that_are_not_one_are_found() {
    let fixture = fixture(20);
    let (short, long, _) = three_folders();
    write_log(&fixture, 60, short.path());
    write_log_without(&fixture, 30, 300, long.path());
    let short = serve(short.path()).await;
    let long = serve(long.path()).await;
    for (nodes, sizes) in [([&short, &long], (60, 300)), ([&long, &short], (300, 60))] {
        let archive_dir = tempfile::tempdir().unwrap();
        let mut monitor = watch(archive_dir.path(), &fixture, &nodes, &[]);
        let (own, other, _) = find_fork(&poll(&mut monitor).await);
        assert_eq!((own, other), sizes);
    }
}

/// All nodes change to another log while the monitor is not running. The stored checkpoint reveals
/// it.
#[tokio::test]
async fn a_log_rewritten_between_two_runs_is_found() {
    let fixture = fixture(20);
    let (before, after, archive_dir) = three_folders();
    write_log(&fixture, 60, before.path());
    write_log_without(&fixture, 30, 300, after.path());
    let server = serve(before.path()).await;
    poll(&mut watch(archive_dir.path(), &fixture, &[&server], &[])).await;
    let server = serve(after.path()).await;
    let events = poll(&mut watch(archive_dir.path(), &fixture, &[&server], &[])).await;
    assert_eq!(find_fork(&events).0, 60);
}

/// A witness serves the log under the hash of its origin. It may agree, have seen a longer log than
/// the nodes show, have seen another log, or show a checkpoint that no node signed.
#[tokio::test]
async fn monitor_compares_the_checkpoint_of_a_witness() {
    let fixture = fixture(20);
    let (node, longer, other) = three_folders();
    let checkpoint = write_log(&fixture, 60, node.path());
    let longer_checkpoint = write_log(&fixture, 80, longer.path());
    let forked_checkpoint = write_log_without(&fixture, 30, 50, other.path());
    let foreign = Fixture::small().checkpoint(
        checkpoint.checkpoint().size,
        checkpoint.checkpoint().root,
        &crate::log::made::COSIGNERS,
    );
    let node = serve(node.path()).await;
    let origin = checkpoint.checkpoint().origin.as_str().as_bytes();
    let origin_hash = sha256(origin).to_hex();
    for (witness_checkpoint, expected) in [
        (checkpoint, "agrees"),
        (longer_checkpoint, "withheld"),
        (forked_checkpoint, "forked"),
        (foreign, "trouble"),
    ] {
        let archive_dir = tempfile::tempdir().unwrap();
        let witness = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(witness.path().join(&origin_hash)).unwrap();
        let file = witness.path().join(&origin_hash).join("checkpoint");
        std::fs::write(file, witness_checkpoint.to_bytes()).unwrap();
        let witness = serve(witness.path()).await;
        let mut monitor = watch(archive_dir.path(), &fixture, &[&node], &[&witness]);
        let events = poll(&mut monitor).await;
        let outcome = match events.last().unwrap() {
            Event::Agrees { .. } => "agrees",
            Event::LeavesMissing { .. } => "withheld",
            Event::Forked { .. } => "forked",
            Event::Trouble { .. } => "trouble",
            Event::Entry { .. } | Event::Stale { .. } => "something else",
        };
        assert_eq!(outcome, expected, "{events:?}");
    }
}

/// 61 leaves of 20 units: the manifest, which is about no unit, and three leaves of each unit.
#[tokio::test]
async fn only_leaves_of_those_who_are_cared_about_are_told_and_each_once() {
    let fixture = fixture(20);
    let (node, archive_dir, _) = three_folders();
    write_log(&fixture, 61, node.path());
    let server = serve(node.path()).await;
    let unit = fixture.night.reports[3].unit.clone();
    let interest = UnitFilter {
        units: [unit.clone()].into(),
        ..UnitFilter::default()
    };
    let mut monitor = watch_for(archive_dir.path(), &fixture, &[&server], &[], interest);
    let leaf_events = |events: &[Event]| {
        let entry = |event: &Event| match event {
            Event::Entry {
                index, kind, unit, ..
            } => Some((*index, *kind, unit.clone())),
            _ => None,
        };
        events.iter().filter_map(entry).collect::<Vec<_>>()
    };
    let first = leaf_events(&poll(&mut monitor).await);
    let expected: Vec<_> = [4, 24, 44]
        .map(|index| (index, LeafKind::Submission, Some(unit.to_string())))
        .into();
    assert_eq!(first, expected);
    assert_eq!(leaf_events(&poll(&mut monitor).await), []);
}

/// A checkpoint is fresh when it was just cosigned, and stale 61 s later. When the caucuses are
/// closed, it is never stale.
#[tokio::test]
async fn a_checkpoint_is_stale_only_while_the_caucuses_are_open() {
    let fixture = fixture(20);
    let (node, archive_dir, _) = three_folders();
    let signed = write_log(&fixture, 40, node.path());
    let server = serve(node.path()).await;
    let election = election(&fixture);
    let policy = election.latest_version().receipt_policy();
    let cosigned_at = policy
        .evaluate(&signed)
        .cosigners
        .into_values()
        .max()
        .unwrap()
        .get();
    let manifest = election.latest_version().manifest();
    let open_hours = manifest.opens_at.get()..manifest.closes_at.get();
    assert!(
        open_hours.contains(&(cosigned_at + 61)),
        "{open_hours:?} {cosigned_at}"
    );
    let mut monitor = watch(archive_dir.path(), &fixture, &[&server], &[]);
    for (now, stale) in [
        (cosigned_at + 60, false),
        (cosigned_at + 61, true),
        (open_hours.end, false),
    ] {
        let events = monitor.poll(UnixSeconds::new(now)).await.unwrap();
        let found = events
            .iter()
            .any(|event| matches!(event, Event::Stale { .. }));
        assert_eq!(found, stale, "{now}: {events:?}");
    }
    let archive = Archive::open(Folder::at(archive_dir.path())).unwrap();
    assert_eq!(archive.tree().size(), TreeSize::new(40));
}

fn three_folders() -> (tempfile::TempDir, tempfile::TempDir, tempfile::TempDir) {
    let new = || tempfile::tempdir().unwrap();
    (new(), new(), new())
}

#[tokio::test]
async fn monitor_finds_a_log_that_was_rewritten_under_an_embargo() {
    let fixture = fixture(20);
    let (first, rewritten, archive_dir) = three_folders();
    write_log(&fixture, 30, first.path());
    let other = write_log_without(&fixture, 5, 40, rewritten.path());
    for folder in [&first, &rewritten] {
        std::fs::write(folder.path().join(EMBARGO_FILE), "").unwrap();
    }
    let honest = serve(first.path()).await;
    let lying_server = serve(rewritten.path()).await;
    let mut monitor = watch(archive_dir.path(), &fixture, &[&honest], &[]);
    assert_eq!(agreed_sizes(&poll(&mut monitor).await), [30]);
    assert!(monitor.is_embargoed());

    let mut monitor = watch(archive_dir.path(), &fixture, &[&lying_server], &[]);
    assert!(matches!(
        poll(&mut monitor).await[..],
        [Event::Trouble { .. }]
    ));
    let send_proof = |hashes: &[tlog::Hash]| {
        let lines: Vec<_> = hashes.iter().map(tlog::b64::encode_hash).collect();
        let proof = format!("old 30\n{}\n\n", lines.join("\n"));
        let proof = [proof.into_bytes(), other.to_bytes()].concat();
        Folder::at(rewritten.path())
            .write("v1/consistency", &proof)
            .unwrap();
    };
    let log = Archive::open(Folder::at(rewritten.path())).unwrap();
    let proof = tlog::prove_consistency(log.tree(), TreeSize::new(30), TreeSize::new(40)).unwrap();
    send_proof(&vec![sha256(b""); proof.hashes.len()]);
    assert!(matches!(
        poll(&mut monitor).await[..],
        [Event::Trouble { .. }]
    ));
    send_proof(&proof.hashes);
    assert!(matches!(find_fork(&poll(&mut monitor).await), (30, 40, _)));

    std::fs::remove_file(rewritten.path().join(EMBARGO_FILE)).unwrap();
    assert!(matches!(find_fork(&poll(&mut monitor).await), (40, 30, _)));
}

/// The proof from such a size leaves the old root out.
#[tokio::test]
async fn monitor_finds_a_fork_after_a_power_of_two_under_an_embargo() {
    let fixture = fixture(20);
    for size in [8, 16, 32] {
        let (first, rewritten, archive_dir) = three_folders();
        write_log(&fixture, size, first.path());
        let other = write_log_without(&fixture, 5, 40, rewritten.path());
        for folder in [&first, &rewritten] {
            std::fs::write(folder.path().join(EMBARGO_FILE), "").unwrap();
        }
        let honest = serve(first.path()).await;
        let lying_server = serve(rewritten.path()).await;
        let mut monitor = watch(archive_dir.path(), &fixture, &[&honest, &lying_server], &[]);
        assert!(
            poll(&mut monitor)
                .await
                .iter()
                .any(Event::lacks_consistency_proof)
        );
        assert!(
            archive_dir
                .path()
                .join(format!("evidence/unproven-{size}.txt"))
                .exists()
        );

        let log = Archive::open(Folder::at(rewritten.path())).unwrap();
        for old in [size - 1, size] {
            let proof = tlog::prove_consistency(log.tree(), TreeSize::new(old), TreeSize::new(40));
            let hashes = proof.unwrap().hashes;
            let lines: Vec<_> = hashes.iter().map(tlog::b64::encode_hash).collect();
            let proof = format!("old {old}\n{}\n\n", lines.join("\n"));
            let proof = [proof.into_bytes(), other.to_bytes()].concat();
            let file = format!("v1/consistency?from={old}&to=40");
            Folder::at(rewritten.path()).write(&file, &proof).unwrap();
        }
        assert_eq!(find_fork(&poll(&mut monitor).await).0, size);
    }
}

#[test]
fn event_has_the_released_json_fields() {
    let entry = Event::Entry {
        index: 4,
        kind: LeafKind::Submission,
        unit: None,
    };
    let source = "n1".to_owned();
    let missing = Event::LeavesMissing { source, size: 9 };
    assert_eq!(
        serde_json::to_string(&[entry, missing]).unwrap(),
        r#"[{"event":"entry","leaf":4,"kind":"submission"},{"event":"withheld","source":"n1","size":9}]"#
    );
}

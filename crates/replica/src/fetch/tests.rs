//! What a fetched snapshot changes in the log, and what remains of one that cannot be used.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;

use super::{fetch_missing_state, missing_entry};
use crate::config::{BlockingExecutor, Observer, ReplicaConfig};
use crate::error::Error;
use crate::interfaces::{Log, MetaKey, Position, Record};
use crate::tests::other_members::{OtherMembers, members};
use crate::tests::sim::disk::{SimDisk, SimLog, SimState};
use crate::trace::Event;
use crate::types::{CommandBytes, Entry, LeaderId, LogId, Payload};
use crate::{state_machine, wire};

const PURGED: u64 = 10;
const LAST: u64 = 20;

fn log_id_at(term: u64, index: u64) -> LogId {
    LogId::new(LeaderId { term, node_id: 1 }, index)
}

/// A log of term 1 that has dropped its first entries, on a disk without a state.
async fn purged_log(disk: &SimDisk) -> SimLog {
    let log = disk.open_log();
    let record = |index| Record {
        index,
        term: 1,
        payload: wire::entry_to_bytes(Entry {
            log_id: log_id_at(1, index),
            payload: Payload::Normal(CommandBytes(vec![1].into())),
        }),
    };
    log.append((0..=LAST).map(record).collect(), Box::new(|_| {}));
    let to = Position {
        index: PURGED,
        term: 1,
    };
    log.purge_to(to, wire::log_id_to_bytes(log_id_at(1, PURGED)))
        .await
        .unwrap();
    log.save(MetaKey::Members, wire::members_to_bytes(&members()))
        .await
        .unwrap();
    log
}

#[derive(Default)]
struct EventRecorder(Mutex<Vec<Event>>);

impl Observer for EventRecorder {
    fn on_applied(&self, _entries: usize, _took: Duration) {}

    fn on_event(&self, event: &Event) {
        self.0.lock().push(*event);
    }
}

/// The results: which node sent the snapshot, where the state and the log end now, and the reported
/// events.
struct FetchOutcome {
    sender: Result<Option<u64>, Error>,
    applied: Option<LogId>,
    last: Option<u64>,
    events: Vec<Event>,
}

async fn run_fetch(others: &[(u64, LogId)]) -> FetchOutcome {
    let disk = SimDisk::new(1, 0..1);
    let log = purged_log(&disk).await;
    let state: Arc<SimState> = Arc::new(disk.open_state());
    assert_eq!(missing_entry(&log, &*state), Ok(Some(log_id_at(1, PURGED))));
    let recorder = Arc::new(EventRecorder::default());
    let observer: Arc<dyn Observer> = Arc::<EventRecorder>::clone(&recorder);
    let mut config = ReplicaConfig::new(1, 1);
    config.executor = BlockingExecutor::InPlace;
    config.observer = observer;
    // The node's own snapshot would do, if the node called itself by mistake.
    let own = [(1, log_id_at(1, LAST))].into_iter();
    let others = OtherMembers::with_snapshots(own.chain(others.iter().copied()));
    let from = fetch_missing_state(&config, &log, &state, &others).await;
    let events = recorder.0.lock().clone();
    FetchOutcome {
        sender: from,
        applied: state_machine::last_applied(&*state).unwrap().last_log_id,
        last: log.bounds().unwrap().last.map(|last| last.index),
        events,
    }
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_that_agrees_with_the_log_leaves_the_log_as_it_is() {
    for last in [
        log_id_at(1, PURGED),
        log_id_at(1, 15),
        log_id_at(1, LAST),
        log_id_at(2, LAST + 5),
    ] {
        let outcome = run_fetch(&[(2, last)]).await;
        assert_eq!(outcome.sender, Ok(Some(2)), "{last}");
        assert_eq!((outcome.applied, outcome.last), (Some(last), Some(LAST)));
        assert_eq!(outcome.events, []);
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_removes_entries_that_contradict_the_snapshot() {
    let outcome = run_fetch(&[(2, log_id_at(2, 15))]).await;
    assert_eq!(outcome.sender, Ok(Some(2)));
    assert_eq!(
        (outcome.applied, outcome.last),
        (Some(log_id_at(2, 15)), Some(14))
    );
    assert_eq!(outcome.events, [Event::Truncated { index: Some(14) }]);
}

#[tokio::test(start_paused = true)]
async fn a_member_that_is_away_or_behind_is_passed_over() {
    for older_snapshots in [vec![], vec![(2, log_id_at(1, PURGED - 1))]] {
        let snapshots = [older_snapshots.clone(), vec![(3, log_id_at(1, 15))]].concat();
        let outcome = run_fetch(&snapshots).await;
        assert_eq!(outcome.sender, Ok(Some(3)), "{older_snapshots:?}");
        let outcome = run_fetch(&older_snapshots).await;
        assert!(matches!(outcome.sender, Err(Error::Unavailable { .. })));
        assert_eq!((outcome.applied, outcome.last), (None, Some(LAST)));
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_asks_no_member_if_the_log_is_whole() {
    let disk = SimDisk::new(1, 0..1);
    let log = disk.open_log();
    let state = Arc::new(disk.open_state());
    let config = ReplicaConfig::new(1, 1);
    let others = OtherMembers::default();
    let reply = fetch_missing_state(&config, &log, &state, &others).await;
    assert_eq!(reply, Ok(None));
}

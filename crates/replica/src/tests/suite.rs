//! openraft's own storage suite on both pairs of adapters: RocksDB and the simulated disk.
//!
//! The suite does not test crashes; `tests/simulation` and `store`'s own tests do.

use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use futures::FutureExt;
use openraft::StorageError;
use openraft::testing::log::{StoreBuilder, Suite};
use parking_lot::Mutex;
use tempfile::TempDir;

use store::{BootId, DataDir, Identity, Incarnation, LogDb, LogOptions};

use crate::config::ReplicaConfig;
use crate::interfaces::{Bounds, FlushCallback, Log, MetaKey, Position, Record, State};
use crate::log::LogStore;
use crate::rocks::{RocksLog, RocksState};
use crate::state_machine::StateMachine;
use crate::torn_log::TornLogRecovery;
use crate::types::{SeededRng, TypeConfig};
use crate::watermark::{AppliedPosition, DurableWatermark};

use super::sim::disk::{SimDisk, SimLog, SimState};

/// A log that may begin at any index, as some of the suite's logs do. Our logs begin at 0, and one
/// that does not counts as damaged when it is opened. So the missing beginning is purged first, and
/// that purge is hidden from the suite. If the suite purges exactly up to there, the log need not
/// do anything, so the suite's log id is returned from here.
struct AnyStartLog<L>(L, Mutex<Option<Bytes>>);

const HIDDEN_PURGE: &[u8] = b"the beginning that never was";

impl<L: Log> Log for AnyStartLog<L> {
    fn bounds(&self) -> io::Result<Bounds> {
        let mut bounds = self.0.bounds()?;
        if bounds.purged_log_id.as_deref() == Some(HIDDEN_PURGE) {
            bounds.purged_log_id.clone_from(&self.1.lock());
        }
        Ok(bounds)
    }

    fn append(&self, records: Vec<Record>, on_flushed: FlushCallback) {
        let bounds = self.0.bounds().unwrap();
        let first = records.first().map_or(0, |record| record.index);
        if bounds.last.is_none() && bounds.purged_log_id.is_none() && first > 0 {
            let to = Position {
                index: first - 1,
                term: 0,
            };
            // Queued when first polled; the append comes after it in the queue.
            let purge = self.0.purge_to(to, Bytes::from_static(HIDDEN_PURGE));
            let _ = purge.now_or_never();
        }
        self.0.append(records, on_flushed);
    }

    async fn truncate_after(&self, after: Option<u64>) -> io::Result<()> {
        self.0.truncate_after(after).await
    }

    async fn purge_to(&self, to: Position, encoded_log_id: Bytes) -> io::Result<()> {
        self.1.lock().replace(encoded_log_id.clone());
        self.0.purge_to(to, encoded_log_id).await
    }

    async fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<Record>> {
        self.0.read(range, max_bytes).await
    }

    async fn save(&self, key: MetaKey, value: Bytes) -> io::Result<()> {
        self.0.save(key, value).await
    }

    fn save_lazily(&self, key: MetaKey, value: Bytes) {
        self.0.save_lazily(key, value);
    }

    fn meta(&self, key: MetaKey) -> io::Result<Option<Bytes>> {
        self.0.meta(key)
    }

    fn is_torn(&self) -> bool {
        self.0.is_torn()
    }

    async fn set_repaired(&self) -> io::Result<()> {
        self.0.set_repaired().await
    }
}

type Stores<L, S> = (LogStore<AnyStartLog<L>>, StateMachine<S>);

fn stores<L: Log, S: State>(log: L, state: S) -> Stores<L, S> {
    let watermark = Arc::new(DurableWatermark::new(AppliedPosition::default(), None));
    let torn_log = Arc::new(TornLogRecovery::new(false));
    let config = ReplicaConfig::new(0, 1);
    let machine = StateMachine::new(Arc::new(state), Arc::clone(&watermark), &config);
    let log = Arc::new(AnyStartLog(log, Mutex::default()));
    (LogStore::new(&log, &watermark, &torn_log, &config), machine)
}

struct Simulated;

impl StoreBuilder<TypeConfig, LogStore<AnyStartLog<SimLog>>, StateMachine<SimState>, ()>
    for Simulated
{
    async fn build(
        &self,
    ) -> Result<((), LogStore<AnyStartLog<SimLog>>, StateMachine<SimState>), StorageError<TypeConfig>>
    {
        let disk = SimDisk::new(1, 100..900);
        let (log, machine) = stores(disk.open_log(), disk.open_state());
        Ok(((), log, machine))
    }
}

struct Rocks;

impl StoreBuilder<TypeConfig, LogStore<AnyStartLog<RocksLog>>, StateMachine<RocksState>, TempDir>
    for Rocks
{
    async fn build(
        &self,
    ) -> Result<
        (
            TempDir,
            LogStore<AnyStartLog<RocksLog>>,
            StateMachine<RocksState>,
        ),
        StorageError<TypeConfig>,
    > {
        let folder = tempfile::tempdir().unwrap();
        let (log, state) = open_rocks(folder.path());
        let (log, machine) = stores(log, state);
        Ok((folder, log, machine))
    }
}

pub(crate) fn open_rocks(path: &Path) -> (RocksLog, RocksState) {
    let directory = DataDir::lock(path).unwrap();
    let identity = Identity {
        genesis: "A".repeat(43) + "=",
        origin: "tally.example/suite".to_owned(),
        ordinal: 0,
        incarnation: Incarnation::from_bytes([7; 16]),
    };
    directory.write_identity(&identity).unwrap();
    let options = LogOptions {
        boot: BootId::current().unwrap(),
        observer: Arc::new(()),
    };
    let log = LogDb::open(&directory, &identity, options).unwrap();
    (
        RocksLog::new(Arc::new(log)),
        RocksState::open(&directory).unwrap(),
    )
}

#[tokio::test(start_paused = true)]
async fn the_suite_passes_on_the_simulated_disk() {
    let suite = Box::pin(Suite::test_all(Simulated));
    SeededRng::new(1).run_seeded(suite).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn the_suite_passes_on_rocksdb() {
    let suite = Box::pin(Suite::test_all(Rocks));
    SeededRng::new(1).run_seeded(suite).await.unwrap();
}

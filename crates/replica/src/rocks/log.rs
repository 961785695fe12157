//! The Raft log in RocksDB.

use std::io;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::oneshot;

use store::{LogDb, TailState};

use crate::interfaces::{Bounds, FlushCallback, Log, MetaKey, Position, Record};

#[derive(Debug)]
pub struct RocksLog {
    database: Arc<LogDb>,
}

impl RocksLog {
    /// A log over `database`, which the node keeps a handle to for its statistics and to close it.
    pub fn new(database: Arc<LogDb>) -> Self {
        Self { database }
    }

    /// Queues an operation and waits until the writer thread reports its result.
    async fn submit(&self, queue: impl FnOnce(&LogDb, store::Callback) + Send) -> io::Result<()> {
        let (sender, receiver) = oneshot::channel();
        let on_done: store::Callback = Box::new(move |result| {
            // If the replica is shutting down, the receiver may have been dropped.
            let _ = sender.send(result);
        });
        queue(&self.database, on_done);
        let ended = |_| io::Error::other("the log writer ended without an answer");
        Ok(receiver.await.map_err(ended)??)
    }
}

const fn key_name(key: MetaKey) -> &'static str {
    match key {
        MetaKey::Vote => "vote",
        MetaKey::Committed => "committed",
        MetaKey::Members => "members",
    }
}

impl Log for RocksLog {
    fn bounds(&self) -> io::Result<Bounds> {
        let bounds = self.database.bounds()?;
        let purged_to = bounds.purged.as_ref().map(|purged| purged.position);
        Ok(Bounds {
            last: bounds.last.filter(|last| Some(*last) != purged_to),
            purged_log_id: bounds.purged.map(|purged| purged.caller_data),
        })
    }

    fn append(&self, records: Vec<Record>, on_done: FlushCallback) {
        let on_done = Box::new(move |result: Result<(), store::Error>| {
            on_done(result.map_err(io::Error::from));
        });
        self.database.append(records, on_done);
    }

    async fn truncate_after(&self, after: Option<u64>) -> io::Result<()> {
        self.submit(|log, on_done| log.truncate_after(after, on_done))
            .await
    }

    async fn purge_to(&self, to: Position, encoded_log_id: Bytes) -> io::Result<()> {
        self.submit(|log, on_done| log.purge_to(to, encoded_log_id, on_done))
            .await
    }

    async fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<Record>> {
        if let Some(recent) = self.database.read_recent(range.clone(), max_bytes)? {
            return Ok(recent);
        }
        let database = Arc::clone(&self.database);
        let reading = tokio::task::spawn_blocking(move || database.read(range, max_bytes));
        Ok(reading.await.map_err(io::Error::other)??)
    }

    async fn save(&self, key: MetaKey, value: Bytes) -> io::Result<()> {
        self.submit(|log, on_done| log.save_meta(key_name(key), value, on_done))
            .await
    }

    fn save_lazily(&self, key: MetaKey, value: Bytes) {
        self.database.save_meta_lazily(key_name(key), value);
    }

    fn meta(&self, key: MetaKey) -> io::Result<Option<Bytes>> {
        Ok(self.database.meta(key_name(key))?)
    }

    fn is_torn(&self) -> bool {
        self.database.tail_state() == TailState::TornTail
    }

    async fn set_repaired(&self) -> io::Result<()> {
        self.submit(LogDb::set_repaired).await
    }
}

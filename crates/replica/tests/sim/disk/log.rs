//! An open log: one task writes what is queued, with one virtual fsync for each group.

use std::collections::VecDeque;
use std::io;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use replica::interfaces::{Bounds, FlushCallback, Log, MetaKey, Position, Record};
use tokio::sync::{Notify, oneshot};

use super::super::has_mutant;
use super::{Contents, SimDisk, Write};

struct Shared {
    disk: SimDisk,
    /// The readable contents: everything that was queued.
    view: Mutex<Contents>,
    waiting: Mutex<VecDeque<(Write, FlushCallback)>>,
    work: Notify,
}

impl Shared {
    async fn run_writer(self: Arc<Self>) {
        loop {
            self.work.notified().await;
            loop {
                let group: Vec<_> = self.waiting.lock().unwrap().drain(..).collect();
                if group.is_empty() {
                    break;
                }
                let fsync = {
                    let mut data = self.disk.lock();
                    data.queued
                        .extend(group.iter().map(|(write, _)| write.clone()));
                    let Range { start, end } = data.fsync_micros;
                    let fsync = start + data.random.below(end.saturating_sub(start));
                    data.slow_fsyncs += u64::from(data.slowness > 1);
                    fsync * data.slowness
                };
                tokio::time::sleep(Duration::from_micros(fsync)).await;
                let fails = {
                    let mut data = self.disk.lock();
                    data.failed_fsyncs += u64::from(data.failing);
                    data.failing
                };
                if fails {
                    for (_, on_flushed) in group {
                        on_flushed(Err(io::Error::other("the disk failed")));
                    }
                    continue;
                }
                self.disk.lock().flush();
                for (_, on_flushed) in group {
                    on_flushed(Ok(()));
                }
            }
        }
    }

    fn queue(&self, write: Write, on_flushed: FlushCallback) {
        self.view.lock().unwrap().apply(&write);
        self.waiting.lock().unwrap().push_back((write, on_flushed));
        self.work.notify_one();
    }

    async fn write_and_wait(&self, write: Write) -> io::Result<()> {
        let (sender, ended) = oneshot::channel();
        let on_flushed = Box::new(move |result| {
            let _ = sender.send(result);
        });
        self.queue(write, on_flushed);
        ended.await.map_err(io::Error::other)?
    }
}

pub struct SimLog {
    shared: Arc<Shared>,
    writer: tokio::task::JoinHandle<()>,
}

impl SimLog {
    pub(super) fn open(disk: SimDisk) -> Self {
        let contents = disk.lock().log.clone();
        let shared = Arc::new(Shared {
            disk,
            view: Mutex::new(contents),
            waiting: Mutex::new(VecDeque::new()),
            work: Notify::new(),
        });
        let writer = tokio::spawn(Arc::clone(&shared).run_writer());
        Self { shared, writer }
    }
}

impl Drop for SimLog {
    fn drop(&mut self) {
        self.writer.abort();
    }
}

impl Log for SimLog {
    fn bounds(&self) -> io::Result<Bounds> {
        let view = self.shared.view.lock().unwrap();
        Ok(Bounds {
            purged_log_id: view.purged.as_ref().map(|(_, label)| label.clone()),
            last: view
                .records
                .last_key_value()
                .map(|(_, record)| record.position()),
        })
    }

    fn append(&self, records: Vec<Record>, on_flushed: FlushCallback) {
        let write = Write::Append(records);
        if has_mutant("callback-before-fsync") {
            self.shared.queue(write, Box::new(|_| {}));
            return on_flushed(Ok(()));
        }
        self.shared.queue(write, on_flushed);
    }

    async fn truncate_after(&self, after: Option<u64>) -> io::Result<()> {
        self.shared.write_and_wait(Write::Truncate(after)).await
    }

    async fn purge_to(&self, to: Position, label: Bytes) -> io::Result<()> {
        self.shared.write_and_wait(Write::Purge(to, label)).await
    }

    async fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<Record>> {
        let view = self.shared.view.lock().unwrap();
        let mut bytes = 0;
        let mut records = Vec::new();
        for (_, record) in view.records.range(range) {
            if bytes >= max_bytes && !records.is_empty() {
                break;
            }
            bytes += record.payload.len();
            records.push(record.clone());
        }
        Ok(records)
    }

    async fn save(&self, key: MetaKey, value: Bytes) -> io::Result<()> {
        if key == MetaKey::Vote && has_mutant("vote-not-fsynced") {
            self.save_lazily(key, value);
            return Ok(());
        }
        self.shared.write_and_wait(Write::Meta(key, value)).await
    }

    fn save_lazily(&self, key: MetaKey, value: Bytes) {
        self.shared.queue(Write::Meta(key, value), Box::new(|_| {}));
    }

    fn meta(&self, key: MetaKey) -> io::Result<Option<Bytes>> {
        Ok(self.shared.view.lock().unwrap().meta.get(&key).cloned())
    }

    fn is_torn(&self) -> bool {
        self.shared.disk.is_torn()
    }

    async fn set_repaired(&self) -> io::Result<()> {
        self.shared.disk.lock().torn = false;
        Ok(())
    }
}

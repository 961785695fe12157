//! openraft's log storage over the [`Log`] interface.
//!
//! It has neither disk nor thread: it encodes entries, and reports a finished flush first to the
//! durable watermark, then to openraft.

use std::fmt::{Debug, Display};
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::Arc;

use futures::stream::{self, Stream, TryStreamExt};
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};

use crate::candidacy::Candidacy;
use crate::config::{Observer, ReplicaConfig};
use crate::flush_times::FlushTimes;
use crate::interfaces::{Log, MetaKey, Position, Record};
use crate::torn_log::TornLogRecovery;
use crate::trace::Event;
use crate::types::{Entry, LogId, TypeConfig, Vote};
use crate::watermark::DurableWatermark;
use crate::wire;

/// Most bytes of entries in one append request. A single larger entry is still sent.
const MAX_APPEND_BYTES: usize = 1024 * 1024;

/// The log as openraft sees it; clones share it.
#[derive(Debug)]
pub(crate) struct LogStore<L> {
    log: Arc<L>,
    watermark: Arc<DurableWatermark>,
    torn_log: Arc<TornLogRecovery>,
    pub(crate) disk_flushes: Arc<FlushTimes>,
    pub(crate) candidacy: Arc<Candidacy>,
    observer: Arc<dyn Observer>,
}

impl<L> Clone for LogStore<L> {
    fn clone(&self) -> Self {
        Self {
            log: Arc::clone(&self.log),
            watermark: Arc::clone(&self.watermark),
            torn_log: Arc::clone(&self.torn_log),
            disk_flushes: Arc::clone(&self.disk_flushes),
            candidacy: Arc::clone(&self.candidacy),
            observer: Arc::clone(&self.observer),
        }
    }
}

impl<L: Log> LogStore<L> {
    pub(crate) fn new(
        log: &Arc<L>,
        watermark: &Arc<DurableWatermark>,
        torn_log: &Arc<TornLogRecovery>,
        config: &ReplicaConfig,
    ) -> Self {
        Self {
            log: Arc::clone(log),
            watermark: Arc::clone(watermark),
            torn_log: Arc::clone(torn_log),
            disk_flushes: Arc::default(),
            candidacy: Arc::new(Candidacy::new(config, torn_log.is_torn())),
            observer: Arc::clone(&config.observer),
        }
    }

    async fn entries(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<Entry>> {
        if range.is_empty() {
            return Ok(Vec::new());
        }
        let records = self.log.read(range, max_bytes).await?;
        records
            .into_iter()
            .map(|record| {
                let entry = wire::entry_from_bytes(record.payload).map_err(corrupt)?;
                if entry.log_id.index == record.index {
                    Ok(entry)
                } else {
                    Err(corrupt("a log entry with another index than its record"))
                }
            })
            .collect()
    }
}

fn corrupt(what: impl Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what.to_string())
}

fn half_open(range: &impl RangeBounds<u64>) -> Range<u64> {
    let start = match range.start_bound() {
        Bound::Included(&start) => start,
        Bound::Excluded(&start) => start.saturating_add(1),
        Bound::Unbounded => 0,
    };
    let end = match range.end_bound() {
        Bound::Included(&end) => end.saturating_add(1),
        Bound::Excluded(&end) => end,
        Bound::Unbounded => u64::MAX,
    };
    start..end
}

impl<L: Log> RaftLogReader<TypeConfig> for LogStore<L> {
    async fn try_get_log_entries<RB>(&mut self, range: RB) -> io::Result<Vec<Entry>>
    where
        RB: RangeBounds<u64> + Clone + Debug + Send,
    {
        let range = half_open(&range);
        let mut entries = Vec::new();
        let mut next = range.start;
        loop {
            let chunk = self.entries(next..range.end, MAX_APPEND_BYTES).await?;
            let Some(last) = chunk.last() else {
                return Ok(entries);
            };
            next = last.log_id.index.saturating_add(1);
            entries.extend(chunk);
        }
    }

    async fn entries_stream<RB>(
        &mut self,
        range: RB,
    ) -> impl Stream<Item = io::Result<Entry>> + Send
    where
        RB: RangeBounds<u64> + Clone + Debug + Send,
    {
        // After a restart, applying may be far behind, so it gets the entries piece by piece.
        let log = self.clone();
        let end = half_open(&range).end;
        let chunks = stream::try_unfold(half_open(&range).start, move |next| {
            let log = log.clone();
            async move {
                let chunk = log.entries(next..end, MAX_APPEND_BYTES).await?;
                let last = chunk.last().map(|entry| entry.log_id.index);
                Ok::<_, io::Error>(last.map(|last| (chunk, last.saturating_add(1))))
            }
        });
        chunks
            .map_ok(|chunk| stream::iter(chunk.into_iter().map(Ok)))
            .try_flatten()
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.entries(start..end, MAX_APPEND_BYTES).await
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        let vote = self.log.meta(MetaKey::Vote)?.map(wire::vote_from_bytes);
        vote.transpose().map_err(corrupt)
    }
}

impl<L: Log> RaftLogStorage<TypeConfig> for LogStore<L> {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let bounds = self.log.bounds()?;
        let last_purged = bounds.purged_log_id.map(wire::log_id_from_bytes);
        let last_purged = last_purged.transpose().map_err(corrupt)?;
        let mut last = None;
        if let Some(Position { index, .. }) = bounds.last {
            let range = index..index.saturating_add(1);
            last = self.entries(range, usize::MAX).await?.pop();
        }
        Ok(LogState {
            last_purged_log_id: last_purged,
            last_log_id: last.map(|entry| entry.log_id).or(last_purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        self.disk_flushes.begin();
        let saving = self.log.save(MetaKey::Vote, wire::vote_to_bytes(vote));
        self.candidacy.while_saving(vote, saving).await?;
        self.disk_flushes.end();
        self.observer.on_event(&Event::Voted {
            term: vote.leader_id.term,
            node: vote.leader_id.node_id,
            committed: vote.committed,
        });
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        if let Some(committed) = committed {
            self.log
                .save_lazily(MetaKey::Committed, wire::log_id_to_bytes(committed));
            self.observer.on_event(&Event::Committed {
                index: committed.index,
                term: committed.leader_id.term,
            });
        }
        Ok(())
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        let bytes = self.log.meta(MetaKey::Committed)?;
        let committed = bytes.map(wire::log_id_from_bytes);
        committed.transpose().map_err(corrupt)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + Send,
        I::IntoIter: Send,
    {
        let mut last = None;
        let records: Vec<Record> = entries
            .into_iter()
            .map(|entry| {
                last = Some(entry.log_id);
                Record {
                    index: entry.log_id.index,
                    term: entry.log_id.leader_id.term,
                    payload: wire::entry_to_bytes(entry),
                }
            })
            .collect();
        let watermark = Arc::clone(&self.watermark);
        let torn_log = Arc::clone(&self.torn_log);
        let observer = Arc::clone(&self.observer);
        if let Some(last) = last {
            observer.on_event(&Event::Appended {
                index: last.index,
                term: last.leader_id.term,
            });
        }
        let disk_flushes = Arc::clone(&self.disk_flushes);
        disk_flushes.begin();
        let on_flushed = move |result: io::Result<()>| {
            disk_flushes.end();
            if let (Ok(()), Some(last)) = (&result, last) {
                observer.on_event(&Event::Flushed {
                    index: last.index,
                    term: last.leader_id.term,
                });
                watermark.record_flushed(last.index);
                torn_log.record_flushed(Some(last));
            }
            callback.io_completed(result);
        };
        self.log.append(records, Box::new(on_flushed));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let after = last.map(|log_id| log_id.index);
        self.log.truncate_after(after).await?;
        self.watermark.record_truncated(after);
        self.observer.on_event(&Event::Truncated { index: after });
        Ok(())
    }

    async fn purge(&mut self, to: LogId) -> io::Result<()> {
        let encoded_log_id = wire::log_id_to_bytes(to);
        let position = Position {
            index: to.index,
            term: to.leader_id.term,
        };
        self.log.purge_to(position, encoded_log_id).await?;
        // Everything up to here is on disk, in the log or in a snapshot, even if the snapshot ends
        // beyond the log.
        self.torn_log.record_flushed(Some(to));
        self.observer.on_event(&Event::Purged { index: to.index });
        Ok(())
    }
}

//! The thread that writes the log: one group after another, each with one fsync, until the first
//! error.

use std::error::Error as StdError;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rocksdb::WriteBatch;

use super::database::LogDatabase;
use super::queue::{AcceptedOperation, NextWrite, Operation, SharedQueue};
use super::wal::WalWatermark;
use super::{GroupCommit, LogObserver, Position, TailState};
use crate::error::Error;
use crate::files::DurableFile;
use crate::log::mark::LogMark;

/// How far the mark may lag behind. Entries of this time could be deleted from the log unnoticed.
const MARK_INTERVAL: Duration = Duration::from_secs(1);

/// The same on a slow disk. Saving the mark takes two flushes, during which votes and entries wait.
const SLOWEST_MARK_INTERVAL: Duration = Duration::from_secs(30);

/// The pause after a mark that took this long to save. Marks get a twentieth of the disk's time.
fn mark_interval(save_duration: Duration) -> Duration {
    let interval = save_duration.saturating_mul(20);
    interval.clamp(MARK_INTERVAL, SLOWEST_MARK_INTERVAL)
}

type WriteFn =
    dyn FnMut(&LogDatabase, WriteBatch, bool) -> Result<(), Box<dyn StdError + Send + Sync>> + Send;

/// The step that writes a batch to the disk, with an fsync if the second argument is true.
pub(super) struct WriteStep(pub(super) Box<WriteFn>);

impl WriteStep {
    pub(super) fn to_disk() -> Self {
        Self(Box::new(|disk, batch, sync| Ok(disk.write(batch, sync)?)))
    }
}

pub(super) struct Writer {
    shared: Arc<SharedQueue>,
    disk: Arc<LogDatabase>,
    write_step: WriteStep,
    log_mark_file: DurableFile,
    mark: LogMark,
    marked_at: Instant,
    mark_interval: Duration,
    /// Whether something is durable that the mark does not cover yet.
    is_mark_stale: bool,
    /// RocksDB's sequence number when the log was opened, and after the last fsync.
    watermark: WalWatermark,
    purged: Option<Position>,
    observer: Arc<dyn LogObserver>,
    scratch: Vec<u8>,
}

impl Writer {
    pub(super) fn new(
        shared: Arc<SharedQueue>,
        disk: Arc<LogDatabase>,
        write_step: WriteStep,
        log_mark_file: DurableFile,
        mark: LogMark,
        purged: Option<Position>,
        observer: Arc<dyn LogObserver>,
    ) -> Self {
        Self {
            shared,
            disk,
            write_step,
            log_mark_file,
            marked_at: Instant::now(),
            mark_interval: MARK_INTERVAL,
            is_mark_stale: false,
            watermark: WalWatermark {
                last_at_open: mark.change_count,
                flushed: mark.change_count,
            },
            mark,
            purged,
            observer,
            scratch: Vec::new(),
        }
    }

    pub(super) fn run(mut self) {
        loop {
            let mark_at = self.marked_at.checked_add(self.mark_interval);
            match self.shared.next(mark_at.filter(|_| self.is_mark_stale)) {
                NextWrite::Group(group) => {
                    if !self.write_or_stop(group) {
                        return;
                    }
                }
                NextWrite::Idle => {}
                NextWrite::Closed => {
                    match self.raise_mark() {
                        Ok(()) => self.shared.record_closed(),
                        Err(error) => self.stop(error, Vec::new()),
                    }
                    return;
                }
            }
            if self.is_mark_stale
                && self.marked_at.elapsed() >= self.mark_interval
                && let Err(error) = self.raise_mark()
            {
                self.stop(error, Vec::new());
                return;
            }
        }
    }

    /// Writes a group and reports the result to its callers. Returns false if the log has stopped.
    fn write_or_stop(&mut self, group: Vec<AcceptedOperation>) -> bool {
        let commit = match self.write(&group) {
            Ok(commit) => commit,
            Err(error) => {
                self.stop(error, group);
                return false;
            }
        };
        // The group is on disk now, and a crash from here on loses none of it. Callers and
        // observers are told only after this point.
        self.shared.record_written(&group);
        for request in group {
            (request.on_done)(Ok(()));
        }
        self.observer.on_group_written(&commit);
        true
    }

    fn write(&mut self, group: &[AcceptedOperation]) -> Result<GroupCommit, Error> {
        // Tests must not take the time of a disk that is slow already.
        let is_requested = &self.shared.is_log_mark_requested;
        if is_requested.swap(false, Ordering::Relaxed)
            && self.marked_at.elapsed() >= MARK_INTERVAL
            && self.mark_interval < SLOWEST_MARK_INTERVAL / 2
        {
            self.is_mark_stale = true;
            self.raise_mark()?;
        }
        self.lower_mark(group)?;
        let mut batch = WriteBatch::default();
        // First in the batch, so that the start after a power cut can read it even if the rest was
        // torn.
        batch.put_log_data(self.watermark.to_bytes());
        let mut needs_sync = false;
        let mut is_repaired = false;
        for request in group {
            let removed = &request.removed_indexes;
            needs_sync |= !matches!(request.operation, Operation::LazyMeta(..));
            match &request.operation {
                Operation::Append(new_entries) => {
                    for entry in new_entries {
                        self.disk.add_entry(&mut batch, entry, &mut self.scratch)?;
                    }
                }
                Operation::SaveMeta(key, value) | Operation::LazyMeta(key, value) => {
                    self.disk.add_meta(&mut batch, key, value)?;
                }
                Operation::Truncate { .. } => self.disk.add_removal(&mut batch, removed.clone())?,
                Operation::Purge(purge_point) if !removed.is_empty() => {
                    self.disk.add_removal(&mut batch, removed.clone())?;
                    self.disk.add_purged(&mut batch, purge_point)?;
                }
                Operation::Purge(_) => {}
                Operation::SetRepaired => is_repaired = true,
            }
        }
        let start = Instant::now();
        (self.write_step.0)(&self.disk, batch, needs_sync).map_err(|error| {
            Error::disk(format!("write `{}`", self.disk.path().display()), error)
        })?;
        let write_duration = start.elapsed();
        self.after_write(group, needs_sync, is_repaired)?;
        Ok(GroupCommit {
            operations: group.len(),
            write_duration,
            synced: needs_sync,
        })
    }

    fn after_write(
        &mut self,
        group: &[AcceptedOperation],
        needs_sync: bool,
        is_repaired: bool,
    ) -> Result<(), Error> {
        for request in group {
            if let Operation::Purge(purge_point) = &request.operation
                && !request.removed_indexes.is_empty()
            {
                self.purged = Some(purge_point.position);
                self.disk
                    .delete_purged_files(request.removed_indexes.clone());
            }
        }
        if needs_sync {
            self.watermark.flushed = self.disk.change_count();
            self.is_mark_stale = true;
        }
        if is_repaired {
            self.mark.tail_state = TailState::Clean;
            self.mark.save(&self.log_mark_file)?;
        }
        Ok(())
    }

    /// Lowers the mark, durably, if the group removes entries that the mark covers. In the other
    /// order, a crash in between would leave a correct log that is shorter than its mark.
    fn lower_mark(&mut self, group: &[AcceptedOperation]) -> Result<(), Error> {
        let is_truncation =
            |it: &&AcceptedOperation| matches!(it.operation, Operation::Truncate { .. });
        let truncations = group.iter().filter(is_truncation);
        let Some(end) = truncations.map(|it| it.removed_indexes.start).min() else {
            return Ok(());
        };
        if self.mark.position.is_some_and(|it| it.index >= end) {
            self.mark.position = self.position_before(end)?;
            self.mark.save(&self.log_mark_file)?;
        }
        Ok(())
    }

    fn raise_mark(&mut self) -> Result<(), Error> {
        if self.is_mark_stale {
            self.mark.position = self.position_before(self.shared.written_end())?;
            self.mark.change_count = self.watermark.flushed;
            let start = Instant::now();
            self.mark.save(&self.log_mark_file)?;
            self.mark_interval = mark_interval(start.elapsed());
            self.is_mark_stale = false;
            self.marked_at = Instant::now();
        }
        Ok(())
    }

    /// The last position below `end`, which is on disk or was purged.
    fn position_before(&self, end: u64) -> Result<Option<Position>, Error> {
        let Some(index) = end.checked_sub(1) else {
            return Ok(None);
        };
        if let Some(purged) = self.purged
            && index <= purged.index
        {
            return Ok(Some(purged));
        }
        let entry = self.disk.entry(index)?;
        let entry = entry.ok_or_else(|| self.disk.missing_entry_error(index))?;
        Ok(Some(entry.position()))
    }

    /// Stops the log. After a failed fsync the kernel treats the pages as clean, so a retry would
    /// report as written what is not. Every operation from here on fails.
    fn stop(&self, error: Error, group: Vec<AcceptedOperation>) {
        let reason = error_chain(&error);
        let queued_requests = self.shared.stop(&reason);
        // The observer is told first, so that a caller whose operation failed finds the stop
        // already reported.
        self.observer.on_stopped(&reason);
        let mut first_error = Some(error);
        for request in group.into_iter().chain(queued_requests) {
            let error = first_error.take();
            (request.on_done)(Err(error.unwrap_or_else(|| Error::stopped(&reason))));
        }
    }
}

/// Ends the log if a completion or an observer panics: callers would otherwise wait for ever.
impl Drop for Writer {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let reason = "its thread panicked";
            let queued_requests = self.shared.stop(reason);
            self.observer.on_stopped(reason);
            for request in queued_requests {
                (request.on_done)(Err(Error::stopped(reason)));
            }
        }
    }
}

fn error_chain(error: &Error) -> String {
    let causes = std::iter::successors(error.source(), |&cause| cause.source());
    causes.fold(error.to_string(), |text, cause| format!("{text}: {cause}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mark_interval_grows_only_on_a_slow_disk_and_has_a_limit() {
        let interval_secs = |saving| mark_interval(Duration::from_millis(saving)).as_secs();
        assert_eq!(
            [2, 50, 300, 1_400, 60_000].map(interval_secs),
            [1, 1, 6, 28, 30]
        );
    }
}

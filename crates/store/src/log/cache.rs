//! The log as accepted: its ends, its recent entries, and how much of it is durable. It uses
//! neither disk nor locks.

use std::collections::VecDeque;
use std::ops::Range;

use super::{Bounds, Entry, LogDb, Position, PurgePoint};
use crate::error::Error;

/// Most bytes of durable entries that stay in memory for followers and for `apply`.
const CACHE_BYTES: usize = 8 << 20;

/// The ends of the log on disk when the log was opened.
#[derive(Debug, Default)]
pub(super) struct StoredBounds {
    pub(super) purged: Option<PurgePoint>,
    /// The last entry; `None` if there is none after the purged part.
    pub(super) last: Option<Entry>,
}

impl StoredBounds {
    /// The position of the last entry, or of the last purged one if there is no entry.
    pub(super) fn last_position(&self) -> Option<Position> {
        let purged = self.purged.as_ref().map(|purged| purged.position);
        self.last.as_ref().map(Entry::position).or(purged)
    }
}

/// The log as its callers see it, ahead of the disk.
#[derive(Debug)]
pub(super) struct LogCache {
    purged: Option<PurgePoint>,
    /// One past the last entry.
    end: u64,
    /// The newest entries. INVARIANT: consecutive, the last at `end - 1`, and every entry that the
    /// writer has not yet written is among them.
    cached: VecDeque<Entry>,
    cached_bytes: usize,
    /// One past the last entry that the writer has made durable.
    pub(super) written_end: u64,
    /// The new ends of the truncations that the writer has not carried out yet, in their order.
    truncations: VecDeque<u64>,
    /// Counts truncations and purges, so that a slow read can detect that it mixed two logs.
    pub(super) removal_count: u64,
}

#[derive(Debug)]
pub(super) struct ReadPlan {
    /// To be read from the disk first; empty if all are in memory.
    pub(super) from_disk: Range<u64>,
    /// The entries after those, as far as the limit of bytes allows.
    pub(super) cached: Vec<Entry>,
    pub(super) removal_count: u64,
}

impl LogCache {
    pub(super) fn new(stored_bounds: StoredBounds) -> Self {
        let last = stored_bounds.last_position();
        let end = last.map_or(0, |last| last.index.saturating_add(1));
        let mut cache = Self {
            purged: stored_bounds.purged,
            end,
            cached: VecDeque::new(),
            cached_bytes: 0,
            written_end: end,
            truncations: VecDeque::new(),
            removal_count: 0,
        };
        if let Some(last) = stored_bounds.last {
            cache.push(last);
        }
        cache
    }

    pub(super) fn first_index(&self) -> u64 {
        let purged = self.purged.as_ref();
        purged.map_or(0, |it| it.position.index.saturating_add(1))
    }

    /// Every index below this one is durable and will stay. Entries that a queued truncation will
    /// remove do not count.
    pub(super) fn flushed_end(&self) -> u64 {
        let cuts = self.truncations.iter().copied();
        cuts.fold(self.written_end, u64::min)
    }

    /// The ends, and the index of the last entry if its term must be read from the disk.
    pub(super) fn bounds(&self) -> (Bounds, Option<u64>) {
        let purged = self.purged.clone();
        if self.first_index() >= self.end {
            let last = purged.as_ref().map(|purged| purged.position);
            return (Bounds { purged, last }, None);
        }
        let last = self.cached.back().map(Entry::position);
        let uncached_index = last.is_none().then(|| self.end.saturating_sub(1));
        (Bounds { purged, last }, uncached_index)
    }

    /// Checks that `entries` may follow: no gap, no falling term, no payload beyond the limit.
    pub(super) fn check_append(&self, entries: &[Entry]) -> Result<(), Error> {
        let (bounds, _) = self.bounds();
        let mut expected = self.end;
        let mut term = bounds.last.map_or(0, |last| last.term);
        for entry in entries {
            let index = entry.index;
            let next_term = entry.term;
            let bytes = entry.payload.len();
            if index != expected {
                return Err(Error::misuse(format!(
                    "entry {index} does not follow the log, which ends before {expected}"
                )));
            }
            if next_term < term {
                return Err(Error::misuse(format!(
                    "entry {index} has term {next_term} after term {term}"
                )));
            }
            if bytes > LogDb::MAX_PAYLOAD {
                return Err(Error::misuse(format!(
                    "entry {index} has {bytes} bytes, more than {}",
                    LogDb::MAX_PAYLOAD
                )));
            }
            term = next_term;
            expected = expected.saturating_add(1);
        }
        Ok(())
    }

    /// Checks that a purge up to `last_position` agrees with the entries. If it named another entry than the
    /// log has there, the entries that remain would not follow it.
    pub(super) fn check_purge(&self, last_position: Position) -> Result<(), Error> {
        let mut cached = self.cached.iter();
        match cached.find(|entry| entry.index == last_position.index) {
            Some(entry) if entry.term != last_position.term => Err(Error::misuse(format!(
                "a purge up to entry {} of term {} meets an entry of term {}",
                last_position.index, last_position.term, entry.term
            ))),
            Some(_) | None => Ok(()),
        }
    }

    pub(super) fn append(&mut self, entries: &[Entry]) {
        for entry in entries {
            self.end = entry.index.saturating_add(1);
            self.push(entry.clone());
        }
    }

    /// Removes everything from `end` on, but nothing below the purged part, and returns the removed
    /// range.
    pub(super) fn truncate(&mut self, end: u64) -> Range<u64> {
        let end = end.clamp(self.first_index(), self.end);
        let cut = end..self.end;
        self.end = end;
        while let Some(entry) = self.cached.pop_back_if(|last| last.index >= end) {
            self.cached_bytes = self.cached_bytes.saturating_sub(entry.payload.len());
        }
        self.truncations.push_back(end);
        self.removal_count = self.removal_count.wrapping_add(1);
        cut
    }

    /// Removes everything up to `purge_point` and returns the removed range; `None` if all of that was
    /// removed before.
    pub(super) fn purge(&mut self, purge_point: &PurgePoint) -> Option<Range<u64>> {
        let first = self.first_index();
        let new_first = purge_point.position.index.saturating_add(1);
        if new_first <= first {
            return None;
        }
        self.purged = Some(purge_point.clone());
        self.end = self.end.max(new_first);
        while let Some(entry) = self.cached.pop_front_if(|oldest| oldest.index < new_first) {
            self.cached_bytes = self.cached_bytes.saturating_sub(entry.payload.len());
        }
        self.removal_count = self.removal_count.wrapping_add(1);
        Some(first..new_first)
    }

    /// Records that the writer has made everything below `end` durable.
    pub(super) fn record_appended(&mut self, end: u64) {
        self.written_end = end;
    }

    /// Records that the writer has carried out the oldest truncation.
    pub(super) fn record_truncated(&mut self) {
        if let Some(end) = self.truncations.pop_front() {
            self.written_end = self.written_end.min(end);
        }
    }

    /// Records that the writer has carried out a purge. A snapshot replaces the purged entries.
    pub(super) fn record_purged(&mut self, last_position: Position) {
        self.written_end = self.written_end.max(last_position.index.saturating_add(1));
    }

    /// Drops durable entries beyond the cache's size. The newest stays, because its term is needed.
    pub(super) fn evict(&mut self) {
        let flushed_end = self.flushed_end();
        while self.cached_bytes > CACHE_BYTES
            && self.cached.len() > 1
            && let Some(entry) = self.cached.pop_front_if(|it| it.index < flushed_end)
        {
            self.cached_bytes = self.cached_bytes.saturating_sub(entry.payload.len());
        }
    }

    pub(super) fn plan_read(&self, range: Range<u64>, max_bytes: usize) -> ReadPlan {
        let start = range.start.max(self.first_index());
        let end = range.end.min(self.end);
        let first_cached = self.cached.front().map_or(self.end, |oldest| oldest.index);
        let disk_end = end.min(first_cached);
        let mut cached_entries = Vec::new();
        let skipped_count =
            usize::try_from(start.saturating_sub(first_cached)).unwrap_or(usize::MAX);
        let from_start = self.cached.iter().skip(skipped_count);
        let in_range = from_start.take_while(|entry| entry.index < end);
        extend_in_budget(&mut cached_entries, in_range.cloned(), max_bytes);
        ReadPlan {
            from_disk: if start < disk_end {
                start..disk_end
            } else {
                0..0
            },
            cached: cached_entries,
            removal_count: self.removal_count,
        }
    }

    fn push(&mut self, entry: Entry) {
        self.cached_bytes = self.cached_bytes.saturating_add(entry.payload.len());
        self.cached.push_back(entry);
    }
}

/// Moves entries while their payloads fit into `budget`. The first entry always fits.
pub(super) fn extend_in_budget(
    entries: &mut Vec<Entry>,
    source: impl IntoIterator<Item = Entry>,
    budget: usize,
) {
    let mut used_bytes = 0_usize;
    for entry in source {
        used_bytes = used_bytes.saturating_add(entry.payload.len());
        if used_bytes > budget && !entries.is_empty() {
            return;
        }
        entries.push(entry);
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    fn entry(index: u64, term: u64) -> Entry {
        Entry {
            index,
            term,
            payload: Bytes::from(vec![0; 10]),
        }
    }

    fn entries(range: Range<u64>, term: u64) -> Vec<Entry> {
        range.map(|index| entry(index, term)).collect()
    }

    fn purged(index: u64, term: u64) -> PurgePoint {
        PurgePoint {
            position: Position { index, term },
            caller_data: Bytes::new(),
        }
    }

    fn indexes(entries: &[Entry]) -> Vec<u64> {
        entries.iter().map(|entry| entry.index).collect()
    }

    #[test]
    fn a_truncation_lowers_what_counts_as_flushed_before_the_writer_has_come_to_it() {
        let mut cache = LogCache::new(StoredBounds::default());
        cache.append(&entries(0..10, 1));
        cache.record_appended(5);
        assert_eq!(cache.flushed_end(), 5);
        cache.truncate(3);
        assert_eq!(cache.flushed_end(), 3);
        cache.append(&entries(3..6, 2));
        // The writer now finishes the ten entries that were queued before the truncation.
        cache.record_appended(10);
        assert_eq!(
            cache.flushed_end(),
            3,
            "entries about to be cut off do not count"
        );
        cache.record_truncated();
        assert_eq!(cache.flushed_end(), 3);
        cache.record_appended(6);
        assert_eq!(cache.flushed_end(), 6);
    }

    #[test]
    fn a_purge_beyond_the_end_leaves_an_empty_log_that_goes_on_behind_it() {
        let mut cache = LogCache::new(StoredBounds::default());
        cache.append(&entries(0..4, 1));
        assert_eq!(cache.purge(&purged(9, 3)), Some(0..10));
        let (bounds, _) = cache.bounds();
        assert_eq!(bounds.last, Some(Position { index: 9, term: 3 }));
        assert!(cache.check_append(&[entry(4, 3)]).is_err());
        assert!(
            cache.check_append(&[entry(10, 2)]).is_err(),
            "a term below the snapshot's"
        );
        assert!(cache.check_append(&[entry(10, 3)]).is_ok());
        cache.record_purged(Position { index: 9, term: 3 });
        assert_eq!(cache.flushed_end(), 10);
        assert_eq!(cache.purge(&purged(9, 3)), None);
    }

    #[test]
    fn a_range_is_split_between_disk_and_memory() {
        let last = Some(entry(4, 1));
        let mut cache = LogCache::new(StoredBounds {
            purged: Some(purged(1, 1)),
            last,
        });
        cache.append(&entries(5..8, 1));
        let plan = cache.plan_read(0..7, usize::MAX);
        assert_eq!(
            (plan.from_disk, indexes(&plan.cached)),
            (2..4, vec![4, 5, 6])
        );
        let plan = cache.plan_read(5..100, usize::MAX);
        assert_eq!(
            (plan.from_disk, indexes(&plan.cached)),
            (0..0, vec![5, 6, 7])
        );
        let plan = cache.plan_read(2..3, usize::MAX);
        assert_eq!((plan.from_disk, indexes(&plan.cached)), (2..3, vec![]));
        let plan = cache.plan_read(8..9, usize::MAX);
        assert_eq!((plan.from_disk, indexes(&plan.cached)), (0..0, vec![]));
        let plan = cache.plan_read(5..8, 20);
        assert_eq!(indexes(&plan.cached), [5, 6], "ten bytes each");
        let plan = cache.plan_read(5..8, 0);
        assert_eq!(indexes(&plan.cached), [5], "one always fits");
    }

    #[test]
    fn entries_that_are_not_durable_are_never_evicted() {
        let mut cache = LogCache::new(StoredBounds::default());
        let big = |index| Entry {
            index,
            term: 1,
            payload: Bytes::from(vec![0; CACHE_BYTES / 2]),
        };
        cache.append(&[big(0), big(1), big(2), big(3)]);
        cache.evict();
        assert_eq!(cache.plan_read(0..4, usize::MAX).cached.len(), 4);
        cache.record_appended(1);
        cache.evict();
        assert_eq!(
            indexes(&cache.plan_read(0..4, usize::MAX).cached),
            [1, 2, 3]
        );
        cache.record_appended(4);
        cache.evict();
        assert_eq!(indexes(&cache.plan_read(0..4, usize::MAX).cached), [2, 3]);
    }

    #[test]
    fn a_truncation_below_the_cache_leaves_the_last_term_to_be_read() {
        let last = Some(entry(4, 1));
        let mut cache = LogCache::new(StoredBounds { purged: None, last });
        assert_eq!(cache.truncate(3), 3..5);
        assert_eq!(
            cache.bounds(),
            (
                Bounds {
                    purged: None,
                    last: None
                },
                Some(2)
            )
        );
        assert_eq!(cache.truncate(0), 0..3);
        assert_eq!(
            cache.bounds(),
            (
                Bounds {
                    purged: None,
                    last: None
                },
                None
            )
        );
    }
}

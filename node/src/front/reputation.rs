//! Remembers recent notes of callers: invalid signatures and authentic notes, by source. The memory is limited and may
//! lose entries, because the limits for all callers together do not depend on it.

use std::num::NonZeroUsize;
use std::time::{Duration, Instant};

use lru::LruCache;
use parking_lot::Mutex;
use tlog::KeyId;

use crate::front::source::CallerNetwork;

/// The number of entries of each kind. Each takes about a hundred bytes.
const CAPACITY: NonZeroUsize = NonZeroUsize::MIN.saturating_add(4_095);

/// After this many invalid signatures, notes that name the same key from the same source count as strangers' notes.
const MAX_FAILURES: u32 = 3;

/// How long they count as strangers' notes, from the last invalid signature.
const SUSPECT_PERIOD: Duration = Duration::from_mins(1);

/// How long an authentic note counts for its source, and for its key at that source.
const PROVEN_PERIOD: Duration = Duration::from_hours(1);

/// A key that reads under an embargo is logged once in this time.
const READER_LOG_PERIOD: Duration = Duration::from_hours(1);

/// Recent results for sources, and for the keys that notes from a source name. The names of keys are public, so an
/// invalid signature only affects notes with the same key from the same source. Other callers behind the same address
/// keep their permits. So does a caller whose own notes there were authentic.
#[derive(Debug)]
pub(super) struct Reputation(Mutex<ReputationTables>);

#[derive(Debug)]
struct ReputationTables {
    failures: LruCache<(CallerNetwork, KeyId), Failures>,
    proven_keys: LruCache<(CallerNetwork, KeyId), Instant>,
    proven_sources: LruCache<CallerNetwork, Instant>,
    logged_readers: LruCache<KeyId, Instant>,
}

#[derive(Debug, Clone, Copy)]
struct Failures {
    count: u32,
    last: Instant,
}

impl Default for Reputation {
    fn default() -> Self {
        Self(Mutex::new(ReputationTables {
            failures: LruCache::new(CAPACITY),
            proven_keys: LruCache::new(CAPACITY),
            proven_sources: LruCache::new(CAPACITY),
            logged_readers: LruCache::new(CAPACITY),
        }))
    }
}

fn is_recent(moment: Option<&Instant>, span: Duration, now: Instant) -> bool {
    moment.is_some_and(|moment| now.saturating_duration_since(*moment) < span)
}

impl Reputation {
    /// Notes that a key reads under an embargo. Returns whether a line in the journal is due.
    pub(super) fn record_reader(&self, key: KeyId, now: Instant) -> bool {
        let readers = &mut self.0.lock().logged_readers;
        let is_due = !is_recent(readers.peek(&key), READER_LOG_PERIOD, now);
        if is_due {
            readers.put(key, now);
        }
        is_due
    }

    /// Whether notes from this source that named this key had invalid signatures lately.
    pub(super) fn is_suspect(&self, source: CallerNetwork, key: KeyId, now: Instant) -> bool {
        let tables = self.0.lock();
        let failures = tables.failures.peek(&(source, key));
        failures.is_some_and(|failures| {
            failures.count >= MAX_FAILURES && is_recent(Some(&failures.last), SUSPECT_PERIOD, now)
        }) && !is_recent(tables.proven_keys.peek(&(source, key)), PROVEN_PERIOD, now)
    }

    /// Whether an authentic note came from this source lately.
    pub(super) fn sent_authentic(&self, source: CallerNetwork, now: Instant) -> bool {
        let tables = self.0.lock();
        is_recent(tables.proven_sources.peek(&source), PROVEN_PERIOD, now)
    }

    /// Records that the key that a note named had not signed it.
    pub(super) fn record_failure(&self, source: CallerNetwork, key: KeyId, now: Instant) {
        let mut tables = self.0.lock();
        let before = tables.failures.peek(&(source, key));
        let recent = before.filter(|before| is_recent(Some(&before.last), SUSPECT_PERIOD, now));
        let count = recent.map_or(0, |before| before.count).saturating_add(1);
        let failures = Failures { count, last: now };
        tables.failures.put((source, key), failures);
    }

    /// Records an authentic note, with the key that it named, if any.
    pub(super) fn record_authentic(&self, source: CallerNetwork, key: Option<KeyId>, now: Instant) {
        let mut tables = self.0.lock();
        tables.proven_sources.put(source, now);
        if let Some(key) = key {
            tables.proven_keys.put((source, key), now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::front::source::tests::source;

    const CHAIR: KeyId = KeyId::from_bytes([1; 4]);
    const NEIGHBOUR: KeyId = KeyId::from_bytes([2; 4]);

    #[test]
    fn the_third_failure_makes_a_claim_suspect_until_a_minute_has_passed() {
        let reputation = Reputation::default();
        let now = Instant::now();
        let network = source(1);
        for n in 0..MAX_FAILURES {
            assert!(!reputation.is_suspect(network, CHAIR, now), "after {n}");
            reputation.record_failure(network, CHAIR, now);
        }
        assert!(reputation.is_suspect(network, CHAIR, now));
        assert!(!reputation.is_suspect(network, NEIGHBOUR, now));
        assert!(!reputation.is_suspect(source(2), CHAIR, now));
        assert!(!reputation.is_suspect(network, CHAIR, now + SUSPECT_PERIOD));
        // An old invalid signature does not count together with a new one.
        reputation.record_failure(network, CHAIR, now + SUSPECT_PERIOD);
        assert!(!reputation.is_suspect(network, CHAIR, now + SUSPECT_PERIOD));
    }

    #[test]
    fn reputation_keeps_an_authentic_caller_in_its_lane() {
        let reputation = Reputation::default();
        let now = Instant::now();
        let network = source(1);
        assert!(!reputation.sent_authentic(network, now));
        reputation.record_authentic(network, Some(CHAIR), now);
        assert!(reputation.sent_authentic(network, now));
        for _ in 0..MAX_FAILURES {
            reputation.record_failure(network, CHAIR, now);
        }
        assert!(!reputation.is_suspect(network, CHAIR, now));
        assert!(!reputation.sent_authentic(network, now + PROVEN_PERIOD));
    }
}

//! Permits for calls of one kind. Each source can get only part of them, so that no source can take them all.

use std::collections::HashMap;
use std::sync::Arc;

use crate::telemetry::RejectReason;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::front::source::CallerNetwork;

#[derive(Debug)]
pub(crate) struct Permits {
    free: Arc<Semaphore>,
    /// The number of permits that each source has. Sources without permits are not listed.
    in_use: Mutex<HashMap<CallerNetwork, usize>>,
    per_source: usize,
}

/// One permit. It becomes free when this is dropped.
#[derive(Debug)]
pub(crate) struct Permit {
    _permit: OwnedSemaphorePermit,
    _share: Option<Share>,
}

/// A permit that counts towards the limit of its source.
#[derive(Debug)]
struct Share {
    permits: Arc<Permits>,
    source: CallerNetwork,
}

impl Permits {
    pub(super) fn new(total: usize, per_source: usize) -> Arc<Self> {
        Arc::new(Self {
            free: Arc::new(Semaphore::new(total)),
            in_use: Mutex::default(),
            per_source,
        })
    }

    /// `total` permits in total, and at most half of them for one source.
    pub(super) fn half_per_source(total: usize) -> Arc<Self> {
        Self::new(total, total.div_ceil(2))
    }

    pub(super) fn take(self: &Arc<Self>, source: CallerNetwork) -> Result<Permit, RejectReason> {
        self.take_within(source, self.per_source)
    }

    /// Like [`Self::take`], for a source that may have at most `limit` permits.
    pub(super) fn take_within(
        self: &Arc<Self>,
        source: CallerNetwork,
        limit: usize,
    ) -> Result<Permit, RejectReason> {
        let share = self.take_share(source, limit).ok_or(RejectReason::Share)?;
        Ok(Permit {
            _permit: self.acquire()?,
            _share: Some(share),
        })
    }

    /// Takes a permit that counts against no source.
    pub(super) fn take_for_node(&self) -> Result<Permit, RejectReason> {
        Ok(Permit {
            _permit: self.acquire()?,
            _share: None,
        })
    }

    pub(super) fn free_count(&self) -> usize {
        self.free.available_permits()
    }

    fn acquire(&self) -> Result<OwnedSemaphorePermit, RejectReason> {
        let permit = Arc::clone(&self.free).try_acquire_owned();
        permit.map_err(|_exhausted| RejectReason::InFlight)
    }

    fn take_share(self: &Arc<Self>, source: CallerNetwork, limit: usize) -> Option<Share> {
        let mut in_use = self.in_use.lock();
        let count = in_use.entry(source).or_default();
        if *count >= limit.min(self.per_source) {
            return None;
        }
        *count = count.saturating_add(1);
        Some(Share {
            permits: Arc::clone(self),
            source,
        })
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        let mut in_use = self.permits.in_use.lock();
        if let Some(count) = in_use.get_mut(&self.source) {
            *count = count.saturating_sub(1);
            if *count == 0 {
                in_use.remove(&self.source);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::front::source::tests::source;

    #[test]
    fn a_place_is_free_again_when_its_call_ends_and_nobody_has_them_all() {
        let permits = Permits::half_per_source(3);
        let taken_permits = [1, 1, 2].map(|last_octet| permits.take(source(last_octet)));
        assert!(taken_permits.iter().all(Result::is_ok));
        assert_eq!(permits.take(source(1)).unwrap_err(), RejectReason::Share);
        assert_eq!(permits.take(source(3)).unwrap_err(), RejectReason::InFlight);
        assert_eq!(permits.take_for_node().unwrap_err(), RejectReason::InFlight);
        drop(taken_permits);
        assert!(permits.in_use.lock().is_empty());
        permits.take_for_node().unwrap();
        assert_eq!(
            permits.take_within(source(1), 0).unwrap_err(),
            RejectReason::Share
        );
    }
}

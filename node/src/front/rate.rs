//! Limits the rate of calls: constant on average, with room for a burst.

use std::num::NonZeroU32;

use governor::clock::{Clock, DefaultClock};
use governor::middleware::NoOpMiddleware;
use governor::state::keyed::HashMapStateStore;
use governor::state::{InMemoryState, NotKeyed};
use governor::{Quota, RateLimiter};

use super::source::CallerNetwork;

/// The number of sources to remember. Above it, sources that could start a full burst again are removed.
const MAX_SOURCES: usize = 4_096;

/// `per_second` calls a second on average, and `burst` at the same time.
pub(crate) fn quota(per_second: u32, burst: u32) -> Quota {
    let non_zero = |count| NonZeroU32::new(count).unwrap_or(NonZeroU32::MIN);
    Quota::per_second(non_zero(per_second)).allow_burst(non_zero(burst))
}

/// A rate limit for each source, and one for all sources together.
#[derive(Debug)]
pub(crate) struct RateLimit<C: Clock = DefaultClock> {
    per_source:
        RateLimiter<CallerNetwork, HashMapStateStore<CallerNetwork>, C, NoOpMiddleware<C::Instant>>,
    overall: RateLimiter<NotKeyed, InMemoryState, C, NoOpMiddleware<C::Instant>>,
}

impl RateLimit {
    pub(crate) fn new(per_source: Quota, overall: Quota) -> Self {
        Self::with_clock(per_source, overall, &DefaultClock::default())
    }
}

impl<C: Clock + Clone> RateLimit<C> {
    fn with_clock(per_source: Quota, overall: Quota, clock: &C) -> Self {
        Self {
            per_source: RateLimiter::hashmap_with_clock(per_source, clock.clone()),
            overall: RateLimiter::direct_with_clock(overall, clock.clone()),
        }
    }

    /// Whether another call may come from this source. Calls over a source's own limit do not count towards the limit
    /// for all.
    pub(crate) fn allows(&self, source: CallerNetwork) -> bool {
        if self.per_source.len() >= MAX_SOURCES {
            self.per_source.retain_recent();
        }
        self.per_source.check_key(&source).is_ok() && self.overall.check().is_ok()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use governor::clock::FakeRelativeClock;

    use super::*;
    use crate::front::source::tests::source;

    #[test]
    fn a_source_has_its_burst_and_then_its_rate_and_all_together_have_one_too() {
        let clock = FakeRelativeClock::default();
        let rate = RateLimit::with_clock(quota(20, 40), quota(200, 200), &clock);
        let allowed_calls = |last_octet| {
            (0..1_000)
                .filter(|_| rate.allows(source(last_octet)))
                .count()
        };
        assert_eq!(allowed_calls(1), 40);
        assert_eq!((2..=255).map(allowed_calls).sum::<usize>(), 160);
        clock.advance(Duration::from_millis(50));
        assert_eq!(allowed_calls(1), 1);
    }
}

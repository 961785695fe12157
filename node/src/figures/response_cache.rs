//! Computes responses of one kind once for all callers. A caller that asks right after a response was computed waits a
//! moment for the next one, unless it accepts a slightly older one. Computing responses therefore uses a small part of
//! one core, however large the state is, however fast it grows and however many callers there are.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until};

/// The shortest time between the starts of two computations. It allows ten a second.
pub(crate) const MIN_COMPUTE_GAP: Duration = Duration::from_millis(100);

/// The pause is also at least this many times as long as the last computation took, so that readers cannot
/// take the cores that chairs need.
const PAUSE_FACTOR: u32 = 4;

/// The number of kinds that are kept by default. It allows eight for each of the most contests.
const DEFAULT_CAPACITY: usize = 8 * caucus::MAX_CONTESTS;

/// The newest response of type `T` for each `K` that a caller has asked for.
#[derive(Debug)]
pub(crate) struct ResponseCache<K, T> {
    /// Each kind with the time of its last request.
    slots: parking_lot::Mutex<BTreeMap<K, (Instant, Slot<T>)>>,
    capacity: usize,
}

/// The last response. It is locked while the next one is computed.
type Slot<T> = Arc<Mutex<Option<CachedResponse<T>>>>;

#[derive(Debug)]
struct CachedResponse<T> {
    computed_at: Instant,
    next_allowed: Instant,
    /// The size of the tree that it was computed from.
    size: u64,
    /// Whether a second caller has got it.
    is_shared: bool,
    value: Arc<T>,
}

impl<K, T> ResponseCache<K, T> {
    /// Keeps at most this many kinds. The one that was not requested for the longest time is dropped first.
    pub(crate) const fn with_capacity(capacity: usize) -> Self {
        Self {
            slots: parking_lot::Mutex::new(BTreeMap::new()),
            capacity,
        }
    }
}

impl<K: Ord, T> ResponseCache<K, T> {
    /// A response from a tree of at least `size` leaves, or one that is younger than `max_age` if several callers want
    /// it. This is the last response, or one that is being computed for another caller, or the result of `compute`.
    /// `compute` runs only in the last case, and also returns the size of the tree that it read.
    pub(crate) async fn get<E>(
        &self,
        key: K,
        size: u64,
        max_age: Duration,
        compute: impl Future<Output = Result<(u64, T), E>>,
    ) -> Result<Arc<T>, E> {
        let slot = self.slot(key);
        // The caller that computes a response keeps this lock. Callers that wait for it then find the result.
        let mut entry = slot.lock().await;
        if let Some(entry) = entry.as_mut() {
            let is_in_demand = entry.is_shared || Instant::now() < entry.next_allowed;
            if entry.size >= size || is_in_demand && entry.computed_at.elapsed() < max_age {
                entry.is_shared = true;
                return Ok(Arc::clone(&entry.value));
            }
            sleep_until(entry.next_allowed).await;
        }
        let computed_at = Instant::now();
        let (size, value) = compute.await?;
        let value = Arc::new(value);
        let pause = MIN_COMPUTE_GAP.max(computed_at.elapsed().saturating_mul(PAUSE_FACTOR));
        *entry = Some(CachedResponse {
            computed_at,
            next_allowed: computed_at.checked_add(pause).unwrap_or(computed_at),
            size,
            is_shared: false,
            value: Arc::clone(&value),
        });
        Ok(value)
    }

    fn slot(&self, key: K) -> Slot<T> {
        let mut slots = self.slots.lock();
        if slots.len() >= self.capacity && !slots.contains_key(&key) {
            let oldest = slots.values().map(|(last_used, _)| *last_used).min();
            slots.retain(|_, (last_used, _)| Some(*last_used) != oldest);
        }
        let now = Instant::now();
        let (last_used, slot) = slots.entry(key).or_insert_with(|| (now, Slot::default()));
        *last_used = now;
        Arc::clone(slot)
    }
}

impl<T> ResponseCache<(), T> {
    /// Like [`Self::get`], for data that can change without a new leaf. Only its age shows whether it is current.
    pub(crate) async fn get_fresh<E>(
        &self,
        max_age: Duration,
        compute: impl Future<Output = Result<T, E>>,
    ) -> Result<Arc<T>, E> {
        let compute = async { Ok((0, compute.await?)) };
        self.get((), u64::MAX, max_age, compute).await
    }
}

impl<K, T> Default for ResponseCache<K, T> {
    fn default() -> Self {
        Self::with_capacity(DEFAULT_CAPACITY)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::convert::Infallible;

    use super::*;

    /// A growing tree, and the number of responses that were computed from it.
    #[derive(Debug, Default)]
    struct Tree {
        size: Cell<u64>,
        computations: Cell<u32>,
        cache: ResponseCache<(), u64>,
    }

    impl Tree {
        /// A response for a caller that asks now, if computing one takes this long.
        async fn get(&self, compute_time: Duration) -> u64 {
            let compute = async {
                let size = self.size.get();
                tokio::time::sleep(compute_time).await;
                self.computations.set(self.computations.get() + 1);
                Ok::<_, Infallible>((size, size))
            };
            let Ok(value) = self
                .cache
                .get((), self.size.get(), Duration::ZERO, compute)
                .await;
            *value
        }
    }

    const SHORT: Duration = Duration::from_millis(5);

    #[tokio::test(start_paused = true)]
    async fn those_who_ask_together_share_one_answer() {
        let tree = Tree::default();
        tree.size.set(7);
        let all = (0..50).map(|_| tree.get(SHORT));
        let answers = futures::future::join_all(all).await;
        assert_eq!((answers, tree.computations.get()), (vec![7; 50], 1));
    }

    #[tokio::test(start_paused = true)]
    async fn newest_never_answers_with_a_state_from_before_the_call() {
        let tree = Tree::default();
        let started = Instant::now();
        for size in 1..=20 {
            tree.size.set(size);
            assert!(tree.get(SHORT).await >= size);
            // If nothing has changed, nothing is computed, and no caller waits.
            assert!(tree.get(SHORT).await >= size);
        }
        assert_eq!(tree.computations.get(), 20);
        assert!(
            started.elapsed() >= MIN_COMPUTE_GAP * 19,
            "{:?}",
            started.elapsed()
        );
    }

    #[tokio::test(start_paused = true)]
    async fn making_answers_takes_a_small_part_of_the_time_however_long_one_takes() {
        let tree = Tree::default();
        let long_time = Duration::from_secs(1);
        let started = Instant::now();
        for size in 1..=20 {
            tree.size.set(size);
            tree.get(long_time).await;
        }
        let min_elapsed = long_time * PAUSE_FACTOR * (tree.computations.get() - 1);
        assert!(started.elapsed() >= min_elapsed, "{:?}", started.elapsed());
    }

    #[tokio::test(start_paused = true)]
    async fn at_most_drops_the_kind_that_was_not_requested_for_the_longest_time() {
        let cache = ResponseCache::with_capacity(2);
        let mut computations = Vec::new();
        for key in ["a", "b", "a", "c", "a", "b"] {
            let compute = async {
                computations.push(key);
                Ok::<_, Infallible>((1, ()))
            };
            let Ok(_) = cache.get(key, 1, Duration::ZERO, compute).await;
            tokio::time::advance(SHORT).await;
        }
        assert_eq!(computations, ["a", "b", "c", "b"]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_failure_is_for_who_saw_it_and_the_next_tries_again() {
        let cache: ResponseCache<(), u64> = ResponseCache::default();
        let failed = cache.get((), 1, Duration::ZERO, async { Err("no") });
        assert_eq!(failed.await, Err("no"));
        let answer = cache.get((), 1, Duration::ZERO, async { Ok::<_, &str>((1, 5)) });
        assert_eq!(answer.await.map(|value| *value), Ok(5));
    }

    #[tokio::test(start_paused = true)]
    async fn an_answer_is_made_anew_when_the_tree_has_grown_and_a_moment_has_passed() {
        let cache = ResponseCache::default();
        let computations = Cell::new(0);
        let get = async |size| {
            let compute = async {
                computations.set(computations.get() + 1);
                Ok::<_, Infallible>((size, size))
            };
            let Ok(value) = cache.get((), size, Duration::from_secs(1), compute).await;
            *value
        };
        assert_eq!((get(5).await, get(5).await, get(6).await), (5, 5, 5));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert_eq!((get(5).await, get(6).await, computations.get()), (5, 6, 2));
        tokio::time::advance(MIN_COMPUTE_GAP).await;
        assert_eq!(get(7).await, 7, "a lone caller gets no old response");
    }
}

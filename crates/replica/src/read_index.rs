//! Shares one request to the other nodes among all callers that arrive at the same time. Readers
//! and strangers whose keys are looked up may call without limit, so this bounds the number of
//! rounds that they cost the cluster.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until};

/// The time between the starts of two rounds: at most fifty a second.
const MIN_INTERVAL: Duration = Duration::from_millis(20);

/// The shared rounds of one request whose answers are of type `T`.
#[derive(Debug)]
pub struct CoalescedReadIndex<T> {
    arrivals: AtomicU64,
    last_round: Mutex<Option<Round<T>>>,
}

#[derive(Debug)]
struct Round<T> {
    /// How many callers had arrived when it began. Its answer is for all of them.
    arrivals: u64,
    start: Instant,
    answer: T,
}

impl<T: Clone> CoalescedReadIndex<T> {
    /// The answer of a round that begins after this call. If no other caller starts that round,
    /// this one does, with `request`.
    pub async fn join_next_round(&self, request: impl AsyncFnOnce() -> T) -> T {
        let ticket = self.arrivals.fetch_add(1, Ordering::SeqCst);
        // Locked for a whole round. A caller that waits here arrived after that round had begun, or
        // finds its answer.
        let mut last_round = self.last_round.lock().await;
        if let Some(round) = last_round.as_ref() {
            if ticket < round.arrivals {
                return round.answer.clone();
            }
            sleep_until(round.start + MIN_INTERVAL).await;
        }
        let arrivals = self.arrivals.load(Ordering::SeqCst);
        let start = Instant::now();
        let answer = request().await;
        *last_round = Some(Round {
            arrivals,
            start,
            answer: answer.clone(),
        });
        answer
    }
}

impl<T> Default for CoalescedReadIndex<T> {
    fn default() -> Self {
        Self {
            arrivals: AtomicU64::default(),
            last_round: Mutex::default(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    const ROUND_DURATION: Duration = Duration::from_millis(5);

    #[derive(Debug, Default)]
    struct Peers {
        rounds: CoalescedReadIndex<Duration>,
        round_count: Cell<u64>,
    }

    impl Peers {
        /// When the round of the returned answer began, and when this caller arrived.
        async fn request(&self, start: Instant) -> (Duration, Duration) {
            let at = start.elapsed();
            let round = async || {
                let began = start.elapsed();
                self.round_count.set(self.round_count.get() + 1);
                tokio::time::sleep(ROUND_DURATION).await;
                began
            };
            (self.rounds.join_next_round(round).await, at)
        }
    }

    #[tokio::test(start_paused = true)]
    async fn read_index_comes_from_a_round_that_began_after_the_call() {
        let peers = Peers::default();
        let start = Instant::now();
        let all = (0..1_000).map(|n| {
            let peers = &peers;
            async move {
                tokio::time::sleep(Duration::from_micros(n * 997)).await;
                peers.request(start).await
            }
        });
        for (round, at) in futures::future::join_all(all).await {
            assert!(round >= at, "asked at {at:?}, round of {round:?}");
        }
        // A thousand asked within a second.
        assert!((49..=51).contains(&peers.round_count.get()), "{peers:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn read_index_of_a_single_caller_is_not_delayed() {
        let peers = Peers::default();
        let start = Instant::now();
        for _ in 0..10 {
            let (round, at) = peers.request(start).await;
            assert_eq!(round, at);
            tokio::time::sleep(MIN_INTERVAL).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_round_that_is_given_up_leaves_the_others_to_make_their_own() {
        let peers = Peers::default();
        let start = Instant::now();
        let timed_request = tokio::time::timeout(ROUND_DURATION / 2, peers.request(start));
        let other = async {
            tokio::time::sleep(ROUND_DURATION / 4).await;
            peers.request(start).await
        };
        let (timed_request, (round, at)) = tokio::join!(timed_request, other);
        assert!(timed_request.is_err());
        assert!(round >= at);
    }
}

//! Limits expensive work that anyone can request. Requests run one at a time, on threads that serve no calls, and for
//! at most half of the time.

use std::sync::Arc;

use tokio::sync::Mutex;
use tokio::time::Instant;
use tonic::Status;

/// The lock for the work, with the time from which it may start again.
#[derive(Debug, Clone)]
pub(crate) struct Throttle(Arc<Mutex<Instant>>);

impl Throttle {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Mutex::new(Instant::now())))
    }

    /// Waits for a turn, then does the work.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Status> {
        let mut next_start = Arc::clone(&self.0).lock_owned().await;
        tokio::time::sleep_until(*next_start).await;
        // The work itself keeps the lock, so that a caller that disconnects does not start the next work early.
        let task = crate::process::blocking::run(move || {
            let start = Instant::now();
            let result = work();
            let end = Instant::now();
            *next_start = end.checked_add(end - start).unwrap_or(end);
            result
        });
        task.await
            .map_err(|_interrupted| Status::unavailable("this node is shutting down"))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[tokio::test]
    async fn one_is_looked_at_at_a_time_and_for_half_of_the_time() {
        const WORK: Duration = Duration::from_millis(20);
        let throttle = Throttle::new();
        let start = Instant::now();
        let work = || std::thread::sleep(WORK);
        let (first, second) = tokio::join!(throttle.run(work), throttle.run(work));
        first.and(second).unwrap();
        assert!(start.elapsed() >= WORK * 3);
    }
}

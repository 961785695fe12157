//! Limits how many threads wait for the disk for one kind of work.
//!
//! A runtime has few threads that may block. If each request took one while the disk stalls, none would be left to
//! apply entries or to read the state.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::process::blocking::{self, Interrupted};

/// The turns of one kind of disk work.
#[derive(Debug)]
pub(crate) struct DiskPermits(Arc<Semaphore>);

/// The right to use one thread.
#[derive(Debug)]
pub(crate) struct DiskPermit(OwnedSemaphorePermit);

impl DiskPermits {
    pub(crate) fn new(threads: usize) -> Self {
        Self(Arc::new(Semaphore::new(threads)))
    }

    /// Waits for a turn, without a thread.
    pub(crate) async fn take(&self) -> Result<DiskPermit, Interrupted> {
        let permit = Arc::clone(&self.0).acquire_owned().await;
        permit.map(DiskPermit).map_err(|_closed| Interrupted)
    }

    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Interrupted> {
        self.take().await?.run(work).await
    }
}

impl DiskPermit {
    /// Does `work`. The turn ends with the work, even if the caller has stopped waiting.
    pub(crate) async fn run<T: Send + 'static>(
        self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Interrupted> {
        blocking::run(move || {
            let _permit = self.0;
            work()
        })
        .await
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[tokio::test]
    async fn turn_lasts_until_the_work_ends_although_the_caller_has_left() {
        let permits = DiskPermits::new(1);
        let (resume, stalled) = std::sync::mpsc::channel::<()>();
        assert!(permits.run(move || stalled.recv()).now_or_never().is_none());
        assert!(permits.take().now_or_never().is_none());
        resume.send(()).unwrap();
        assert_eq!(permits.run(|| 7).await, Ok(7));
    }
}

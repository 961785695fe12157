//! The node's background tasks. Each has a name, and all are stopped together and awaited. If a task panics, the node
//! ends, because otherwise the failure would go unnoticed.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::task::JoinHandle;
use tokio::time::{Interval, MissedTickBehavior, timeout};
use tokio_util::sync::CancellationToken;

use crate::process::fatal_error::FatalError;
use crate::process::node_error::NodeError;

const STOP_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug)]
pub(crate) struct Tasks {
    stop: CancellationToken,
    handles: Mutex<Vec<(&'static str, JoinHandle<()>)>>,
    /// Set when a task panics.
    fatal: Arc<FatalError>,
}

impl Tasks {
    pub(crate) fn new(fatal: &Arc<FatalError>) -> Self {
        Self {
            stop: CancellationToken::new(),
            handles: Mutex::new(Vec::new()),
            fatal: Arc::clone(fatal),
        }
    }

    /// Starts a task. On shutdown it is dropped at its next `await`.
    pub(crate) fn spawn(
        &self,
        name: &'static str,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        let guard = PanicGuard {
            name,
            fatal: Arc::clone(&self.fatal),
        };
        // All tasks have one type, so that tokio's generic code is compiled once.
        let work: Pin<Box<dyn Future<Output = ()> + Send>> = Box::pin(work);
        let stop = self.stop.clone();
        let handle = tokio::spawn(async move {
            let _guard = guard;
            stop.run_until_cancelled(work).await;
        });
        self.handles.lock().push((name, handle));
    }

    /// Stops every task and waits for it. A task that does not stop in time is aborted.
    pub(crate) async fn stop_all(&self) {
        self.stop.cancel();
        let handles = std::mem::take(&mut *self.handles.lock());
        for (task, mut handle) in handles {
            if timeout(STOP_TIMEOUT, &mut handle).await.is_err() {
                tracing::warn!(task, "a task did not stop in time");
                handle.abort();
            }
        }
    }
}

/// Ticks immediately and then once every `period`. After a late tick, the next one comes a full `period` later.
pub(crate) fn every(period: Duration) -> Interval {
    let mut tick = tokio::time::interval(period);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    tick
}

/// Ends the node if its task panics.
struct PanicGuard {
    name: &'static str,
    fatal: Arc<FatalError>,
}

impl Drop for PanicGuard {
    fn drop(&mut self) {
        if std::thread::panicking() {
            tracing::error!(task = self.name, "a task panicked");
            self.fatal.set(NodeError::Panicked);
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot::error::TryRecvError;

    use super::*;

    #[tokio::test]
    async fn a_task_that_panics_is_noticed() {
        let fatal = Arc::default();
        let tasks = Tasks::new(&fatal);
        tasks.spawn("calm", async {});
        tasks.spawn("broken", async { panic!("on purpose") });
        fatal.wait().await;
    }

    #[tokio::test]
    async fn every_task_is_ended_and_awaited() {
        let fatal = Arc::default();
        let tasks = Tasks::new(&fatal);
        let (sender, mut receiver) = tokio::sync::oneshot::channel::<()>();
        tasks.spawn("waits", async move {
            let _sender = sender;
            std::future::pending::<()>().await;
        });
        tasks.stop_all().await;
        assert_eq!(receiver.try_recv(), Err(TryRecvError::Closed));
        assert!(fatal.take().is_none());
    }
}

//! The threads of consensus. They have their own runtime, so that many concurrent calls cannot delay a heartbeat.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::runtime::{Handle, Runtime};

use crate::process::node_error::NodeError;

/// The nice value of the first thread, relative to the node's other threads. It has little work, which must be done
/// immediately.
const NICE: i32 = -10;

/// The runtime of consensus. A runtime must not be dropped on a thread of another runtime, so a failed start ends it in
/// the background.
#[derive(Debug)]
pub(crate) struct ConsensusRuntime {
    pub(crate) handle: Handle,
    runtime: Option<Runtime>,
}

impl ConsensusRuntime {
    /// Starts the runtime. Its only worker is the first thread to start. If the system allows it, this thread gets
    /// priority over the node's other threads, because it would have to wait for them on a machine whose cores are all
    /// busy.
    pub(crate) fn start() -> Result<Self, NodeError> {
        let is_first_started = AtomicBool::new(true);
        let is_first_named = AtomicBool::new(true);
        tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .max_blocking_threads(8)
            .thread_name_fn(move || {
                let is_worker = is_first_named.swap(false, Ordering::Relaxed);
                if is_worker { "consensus" } else { "apply" }.to_owned()
            })
            .on_thread_start(move || {
                if is_first_started.swap(false, Ordering::Relaxed)
                    && rustix::process::nice(NICE).is_err()
                {
                    tracing::info!(
                        "consensus gets no priority; `LimitNICE=-10` of the service would allow it"
                    );
                }
            })
            .enable_all()
            .build()
            .map(|runtime| Self {
                handle: runtime.handle().clone(),
                runtime: Some(runtime),
            })
            .map_err(|error| NodeError::system("start the consensus thread", error))
    }

    /// Waits for the runtime's threads. If one still works in RocksDB when the process ends, the process aborts, and an
    /// orderly stop looks like a crash.
    pub(crate) async fn end(mut self, max_wait: Duration) {
        if let Some(runtime) = self.runtime.take() {
            let shutdown = move || runtime.shutdown_timeout(max_wait);
            let _ended = tokio::task::spawn_blocking(shutdown).await;
        }
    }
}

impl Drop for ConsensusRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

//! The reason to end a running node. Any part can set it, and `main` ends the process with it.

use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use crate::process::node_error::NodeError;

#[derive(Debug, Default)]
pub(crate) struct FatalError {
    reason: Mutex<Option<NodeError>>,
    is_set: CancellationToken,
}

impl FatalError {
    /// Ends the node with `reason`. Only the first reason is kept.
    pub(crate) fn set(&self, reason: NodeError) {
        let mut slot = self.reason.lock();
        if slot.is_none() {
            tracing::error!(error = %reason, "the node must end");
            *slot = Some(reason);
        }
        self.is_set.cancel();
    }

    pub(crate) async fn wait(&self) {
        self.is_set.cancelled().await;
    }

    pub(crate) fn take(&self) -> Option<NodeError> {
        self.reason.lock().take()
    }
}

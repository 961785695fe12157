//! Gives the replica what it needs to judge the leader by its receipts.

use std::sync::Arc;

use replica::LeaderHealthSource;

use crate::consensus::{read_barrier, step_down};
use crate::{Core, submission};

/// Judges the leader for as long as the node runs.
pub(crate) async fn run(core: Arc<Core>) {
    core.replica.judge_leader(&NodeHealthSource(&core)).await;
}

struct NodeHealthSource<'a>(&'a Arc<Core>);

impl LeaderHealthSource for NodeHealthSource<'_> {
    fn checkpoint_size(&self) -> Option<u64> {
        let size = self.0.disk.checkpoints.newest_size().get();
        self.0.gives_receipts().then_some(size)
    }

    fn can_lead(&self) -> bool {
        step_down::reason_not_to_lead(self.0).is_none()
    }

    async fn test_leader(&self) -> bool {
        submission::record_test_entry(self.0).await.is_ok()
            && read_barrier::wait(self.0).await.is_ok()
    }
}

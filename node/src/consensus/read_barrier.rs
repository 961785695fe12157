//! Makes sure that a read covers everything that the whole cluster has recorded, not only what this node has applied.
//! On the leader, a majority confirms that it still leads. Another node waits until it has applied what the leader had
//! committed.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::time::timeout;

use crate::Core;

/// How long a read waits for the cluster. After that, pages show older figures with a notice.
const TIMEOUT: Duration = Duration::from_secs(1);

/// Returns once this node has applied everything that any node recorded before the call. The future is boxed for the
/// same reason as in `Core::read_with`.
pub(crate) fn wait(core: &Arc<Core>) -> BoxFuture<'_, Result<(), replica::Error>> {
    Box::pin(async {
        let requested_at = core.uptime();
        let result = timeout(TIMEOUT, catch_up(core)).await;
        let what = "no leader confirmed the state within a second";
        result.unwrap_or(Err(replica::Error::Unavailable { what }))?;
        core.observations().record_state_current(requested_at);
        Ok(())
    })
}

async fn catch_up(core: &Arc<Core>) -> Result<(), replica::Error> {
    match core.replica.linearize_read().await {
        Err(replica::Error::NotLeader { hint: Some(leader) }) => {
            let index = core.peer_calls.read_index(leader).await?;
            core.observations()
                .record_leader_commit(index, core.uptime());
            let mut applied = core.replica.applied_watch();
            let wait = applied.wait_for(|it| it.log_index >= Some(index));
            wait.await
                .map(drop)
                .map_err(|_ended| replica::Error::Fatal {
                    what: "consensus has ended".to_owned(),
                })
        }
        result => result.inspect(|()| {
            let committed = core.replica.read_status(|status| status.committed_index);
            let committed = committed.unwrap_or_default();
            core.observations()
                .record_leader_commit(committed, core.uptime());
        }),
    }
}

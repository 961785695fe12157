//! The leader changes the voters to match the active manifest. A node that has caught up gets its vote, and a member
//! that is no longer a node leaves. `proto::members` finds one safe step at a time. If this node loses leadership, the
//! next leader continues.

use std::sync::Arc;
use std::time::Duration;

use proto::members::next_voters;
use receipt::OrderVerb;

use crate::Core;
use crate::orders::manifest_members::ManifestMembers;
use crate::orders::members::{change, cluster_status};
use crate::process::tasks::every;

const PERIOD: Duration = Duration::from_secs(1);

pub(crate) async fn run(core: Arc<Core>) {
    let mut tick = every(PERIOD);
    loop {
        tick.tick().await;
        if core.is_leader() {
            follow_manifest(&core).await;
        }
    }
}

async fn follow_manifest(core: &Arc<Core>) {
    let Ok(Some(active)) = core.active_manifest_now() else {
        return;
    };
    // While the leaves of a lost log are imported, the active manifest names that log's nodes.
    if active.manifest.origin != core.whoami.origin {
        return;
    }
    let nodes = active.nodes().iter().map(|line| line.ordinal).collect();
    let _guard = core.seen_orders.execution_lock.lock().await;
    let status = cluster_status(core, None);
    let Some(voters) = next_voters(&status, &nodes) else {
        return;
    };
    // A newer version may already be active, because a new leader may not have applied all entries yet.
    let is_current = core.replica.linearize_read().await.is_ok();
    let members = core.read(|_, view| ManifestMembers::read(view)).await;
    let (true, Ok(Some(members))) = (is_current, members) else {
        return;
    };
    let version = members.version();
    let order = OrderVerb::Voters(voters);
    match change(core, &members, status.membership_index, &order).await {
        Ok(()) => tracing::info!(%order, version, "the voters follow the manifest"),
        Err(why) => tracing::info!(%order, version, code = why.code, %why, "the voters stay"),
    }
}

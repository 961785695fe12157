//! Regularly checks this node: changes of leader, the conditions for admission, its health, and whether it matches the
//! manifest.

use std::sync::Arc;
use std::time::Duration;

use tonic_health::server::HealthReporter;

use crate::identity::whoami;
use crate::operations::{gauges, readiness};
use crate::process::tasks::every;
use crate::{Core, NodeError, grpc};

const PERIOD: Duration = Duration::from_millis(500);

pub(super) async fn run(core: Arc<Core>, health: HealthReporter) {
    let mut tick = every(PERIOD);
    let mut status = core.replica.status_watch();
    let mut leader = None;
    let mut is_manifest_checked = false;
    loop {
        // A change of leader triggers a check immediately.
        let changed = async {
            let new_leader = status.wait_for(|status| status.leader != leader).await;
            new_leader.map(|status| status.leader)
        };
        tokio::select! {
            _ = tick.tick() => {}
            Ok(new_leader) = changed => leader = new_leader,
        }
        gauges::update_admission_load(&core);
        let checks = readiness::refresh(&core).await;
        let ready = readiness::all_passed(&checks);
        if ready {
            core.disk.allowed_builds.mark_node_ready();
        }
        grpc::report_health(&health, ready).await;
        is_manifest_checked = is_manifest_checked || check_against_manifest(&core);
    }
}

/// Counts and logs changes of leader.
pub(super) async fn watch_leaders(core: Arc<Core>) {
    let mut status = core.replica.status_watch();
    let mut last_leader = status.borrow_and_update().leader;
    while status.changed().await.is_ok() {
        let (leader, term) = {
            let status = status.borrow_and_update();
            (status.leader, status.term)
        };
        if leader == last_leader {
            continue;
        }
        if leader.is_some() {
            core.metrics.raft_leader_changes.increment();
        }
        last_leader = leader;
        let leader = leader.unwrap_or_default();
        tracing::info!(leader, term, "leadership changed");
    }
    let what = "consensus ended unexpectedly".to_owned();
    let why = core.consensus_stop_reason(&replica::Error::Fatal { what });
    core.fatal_error.set(why);
}

/// Checks whether the member list has this data directory for this node, if the node is in the list.
fn check_incarnation(core: &Core) -> Result<(), NodeError> {
    let own_incarnation = core.disk.incarnation.to_string();
    let member = core.replica.read_status(|status| {
        let member = status.members.nodes.get(&core.whoami.ordinal);
        member.map(|member| member.incarnation.clone())
    });
    match member {
        Some(incarnation) if incarnation != own_incarnation => Err(NodeError::Identity {
            what: format!(
                "the member list has data directory `{incarnation}` for this node, and this is {own_incarnation}"
            ),
            advice: "put the directory back that belongs to this node, or replace the node with \
                     `tally cluster replace`",
        }),
        Some(_) | None => Ok(()),
    }
}

/// Checks this node against its line as soon as there is a manifest. Returns whether that has been done.
fn check_against_manifest(core: &Arc<Core>) -> bool {
    let Ok(Some(active)) = core.active_manifest_now() else {
        return false;
    };
    if active.manifest.origin != core.whoami.origin {
        // The leaves of a lost log are being imported. The manifest with this node's line comes after them.
        return false;
    }
    if let Err(error) = check_incarnation(core) {
        core.fatal_error.set(error);
        return true;
    }
    match whoami::check_manifest_entry(&core.whoami, &core.disk.public_keys, &active.manifest) {
        Ok(()) => {
            let kind = if active.is_rehearsal() {
                "REHEARSAL"
            } else {
                "live"
            };
            tracing::info!(
                election = core.whoami.election,
                kind,
                "the election is known"
            );
        }
        Err(error) => core.fatal_error.set(error),
    }
    true
}

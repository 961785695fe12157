//! Measures this node: values for the metrics, and the conditions under which admission refuses submissions.

use std::sync::Arc;
use std::time::Duration;

use caucus::Standing;
use headquarters::Headquarters;
use receipt::ReceiptLevel;
use replica::{ReplicaStatus, Role};

use crate::figures::embargo;
use crate::figures::progress::Progress;
use crate::headquarters::work;
use crate::operations::readiness::{self, Verdict};
use crate::{Core, ReadPriority};

/// A voter that has not answered the leader for this long does not count as present. The time allows for several
/// heartbeats and an election.
const MAX_SILENCE_MS: u64 = 1_000;

/// For how long before the caucuses begin the chairs are counted. That reads every precinct, so it stops for the night.
const CHAIR_COUNT_SECONDS: u64 = 14 * 86_400;

pub(crate) async fn measure(core: &Arc<Core>) {
    let metrics = &core.metrics;
    let status = core.replica.status();
    measure_consensus(core, &status);
    metrics.store_free.set(free_bytes(core));
    metrics.disk_stall.set(core.disk_stall_time());
    let applied = core.applied_size().get();
    let cosigned_size = core.disk.checkpoints.newest_size().get();
    metrics.tree_size.set(applied);
    let sizes = &metrics.checkpoint_size;
    sizes.set(ReceiptLevel::Receipt.as_str(), cosigned_size);
    let final_size = core.disk.checkpoints.newest_final_size().get();
    sizes.set(ReceiptLevel::Final.as_str(), final_size);
    let pending = applied.saturating_sub(cosigned_size);
    metrics.receipts_pending.set(pending);
    let pending_since = core.unix_seconds_at(observe_receipts(core));
    metrics.receipts_pending_since.set(pending_since);
    metrics.clock.set(core.clock.seconds().get());
    let last_checkpoint_at = core.observations().last_checkpoint_at;
    let age = last_checkpoint_at.map(|at| core.uptime().saturating_sub(at));
    metrics.checkpoint_age.set(age.unwrap_or_default());
    let is_stopped = core.disk.cosigner.stop_reason().is_some();
    metrics.cosigning_stopped.set(u64::from(is_stopped));
    let checks = readiness::checks(core);
    metrics.ready.set(u64::from(readiness::all_passed(&checks)));
    for check in checks {
        let failed = check.verdict != Verdict::Passed;
        metrics.check_failed.set(check.name, u64::from(failed));
    }
    measure_units(core).await;
    measure_queues(core).await;
    measure_chairs(core).await;
    let lookup = core.read(|core, view| embargo::status(view, core.clock.seconds()));
    if let Ok(embargo) = lookup.await {
        let overdue = embargo.map_or(0, |embargo| embargo.overdue_seconds);
        metrics.embargo_overdue.set(overdue);
    }
}

/// Counts the chairs who have opened their cards, by county.
async fn measure_chairs(core: &Arc<Core>) {
    let Ok(Some(active)) = core.active_manifest_now() else {
        return;
    };
    let metrics = &core.metrics;
    let opens = active.manifest.opens_at.get();
    metrics.election_opens.set(opens);
    let seconds_left = opens.saturating_sub(core.clock.seconds().get());
    let mut counties = Vec::new();
    if (1..=CHAIR_COUNT_SECONDS).contains(&seconds_left) {
        let lookup = core.read_tables(ReadPriority::Immediate, |core, tables| {
            Headquarters::new(tables, core.now().get()).chairs_by_county()
        });
        counties = lookup.await.unwrap_or_default();
    }
    // A renamed county must not keep its old series.
    metrics.chairs.clear();
    metrics.chairs_opened.clear();
    for county in counties {
        let id = &county.county;
        let name = &county.name;
        metrics.chairs.set_pair(id, name, county.chairs);
        metrics.chairs_opened.set_pair(id, name, county.opened);
    }
}

/// Measures how long calls, photographs and reviews have waited for headquarters.
async fn measure_queues(core: &Arc<Core>) {
    let lookup = core.read_tables(ReadPriority::Immediate, work::waiting_work);
    let Ok(waiting_work) = lookup.await else {
        return;
    };
    let idle_seconds = waiting_work.mailbox_idle_seconds.unwrap_or_default();
    core.metrics.mailbox_silent.set(idle_seconds);
    for queue in waiting_work.queues {
        let label = queue.queue.name();
        core.metrics.queue_waiting.set(label, queue.waiting);
        let oldest = queue.oldest_seconds.unwrap_or_default();
        core.metrics.queue_oldest.set(label, oldest);
    }
}

async fn measure_units(core: &Arc<Core>) {
    let read = core.read(|core, view| {
        let progress = Progress::read(view)?;
        let active = core.manifests.current(view)?;
        Ok((progress, progress.stalled_seconds(core, view)?, active))
    });
    if let Ok((progress, stalled, active)) = read.await {
        core.metrics.reports_stalled.set(stalled);
        let verified_or_held = progress.verified.saturating_add(progress.held);
        let received_count = progress.reported.saturating_sub(verified_or_held);
        let counts = [
            (Standing::NotReported, progress.missing()),
            (Standing::ReportedOnce, received_count),
            (Standing::Confirmed, progress.verified),
            (Standing::UnderReview, progress.held),
        ];
        for (standing, count) in counts {
            core.metrics.units.set(standing.as_str(), count);
        }
        if let Some(active) = active {
            let kind = active.manifest.kind.as_str();
            let election = &core.whoami.election;
            core.metrics.election_info.set_pair(election, kind, 1);
        }
    }
}

/// Checks whether reports wait for their receipts. Returns since when they have waited without any progress.
fn observe_receipts(core: &Core) -> Option<Duration> {
    let applied = core.applied_size();
    // The leaves that a recovery imports wait for no receipt.
    let cosigned_size = if core.is_recovering().is_ok_and(|it| it) {
        applied
    } else {
        core.disk.checkpoints.newest_size()
    };
    let mut observations = core.observations();
    let receipts = &mut observations.unreceipted;
    receipts.update(applied.get(), cosigned_size.get(), core.uptime())
}

/// Measures the backlog and the free disk space, and passes them to admission.
pub(crate) fn update_admission_load(core: &Core) {
    observe_receipts(core);
    let backlog = core.replica.read_status(|status| {
        let committed = status.committed_index.unwrap_or_default();
        committed.saturating_sub(status.applied_index.unwrap_or_default())
    });
    core.admission.record_load(backlog, free_bytes(core));
}

/// Free bytes on the disk. If they cannot be read, the disk counts as full, because the next write might fail.
fn free_bytes(core: &Core) -> u64 {
    core.disk.directory.free_bytes().unwrap_or(0)
}

fn measure_consensus(core: &Core, status: &ReplicaStatus) {
    let metrics = &core.metrics;
    let leads = status.role == Role::Leader;
    metrics.raft_has_leader.set(u64::from(core.has_leader()));
    metrics.raft_is_leader.set(u64::from(leads));
    metrics.raft_term.set(status.term);
    for (gauge, index) in [
        (&metrics.raft_last_log_index, status.last_log_index),
        (&metrics.raft_committed_index, status.committed_index),
        (&metrics.raft_applied_index, status.applied_index),
        (&metrics.raft_snapshot_index, status.snapshot_index),
        (&metrics.raft_purged_index, status.purged_index),
    ] {
        gauge.set(index.unwrap_or_default());
    }
    let ack = status.quorum_ack_ms_ago.filter(|_| leads).unwrap_or(0);
    metrics.raft_quorum_ack_age.set(Duration::from_millis(ack));
    let links = core.replica.links();
    let probes_pass = |voter| !links.probes_fail(status.ordinal, voter);
    let margin = quorum_margin(status, reachable_voters(core, status), probes_pass);
    metrics.quorum_margin.set(margin);
    for (peer, node) in core.other_members() {
        let lag = if leads { lag(status, peer) } else { 0 };
        metrics.raft_replication_lag.set(&node.name, lag);
        let round_trip = core.replica.round_trip(peer);
        metrics.peer_round_trip.set(&node.name, round_trip);
    }
}

fn lag(status: &ReplicaStatus, peer: u64) -> u64 {
    let matched_index = status.matched_indexes.get(&peer).copied().flatten();
    let end = |last: Option<u64>| last.map_or(0, |index| index.saturating_add(1));
    end(status.last_log_index).saturating_sub(end(matched_index))
}

/// The number of voters that this node hears itself, if it follows a leader with a majority.
fn reachable_voters(core: &Core, status: &ReplicaStatus) -> Option<usize> {
    let reachable = || {
        let voters = &status.members.voters;
        let observations = core.observations();
        observations.count_present(voters, status.ordinal, core.uptime())
    };
    core.has_leader().then(reachable)
}

/// The number of present voters beyond the majority, as the leader counts them. Another node uses the voters that it
/// hears itself: at least 0 while there is a leader, because a leader needs a majority, and -1 otherwise.
fn quorum_margin(
    status: &ReplicaStatus,
    reachable: Option<usize>,
    probes_pass: impl Fn(u64) -> bool,
) -> i64 {
    let voters = status.members.voters.len();
    let to_signed = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
    let beyond_majority =
        |present_count| to_signed(present_count).saturating_sub(to_signed(voters / 2 + 1));
    if status.role != Role::Leader {
        return reachable.map_or(-1, |reachable| beyond_majority(reachable).max(0));
    }
    let is_present = |voter: &&u64| {
        let silence = status.answered_ms_ago.get(*voter).copied().flatten();
        **voter == status.ordinal
            || silence.is_some_and(|ago| ago <= MAX_SILENCE_MS && probes_pass(**voter))
    };
    beyond_majority(status.members.voters.iter().filter(is_present).count())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use replica::MembersStatus;

    use super::*;

    fn leader_of_three(answered_ms_ago: [(u64, Option<u64>); 2]) -> ReplicaStatus {
        ReplicaStatus {
            ordinal: 1,
            leader: Some(1),
            role: Role::Leader,
            term: 2,
            last_log_index: Some(9),
            committed_index: Some(9),
            applied_index: Some(9),
            snapshot_index: None,
            purged_index: None,
            members: MembersStatus {
                voters: [1, 2, 3].into(),
                nodes: BTreeMap::new(),
            },
            membership_index: Some(1),
            is_joint_membership: false,
            matched_indexes: BTreeMap::from([(2, Some(9)), (3, Some(4))]),
            quorum_ack_ms_ago: Some(3),
            answered_ms_ago: answered_ms_ago.into(),
            failure: None,
        }
    }

    #[test]
    fn the_margin_is_how_many_nodes_may_still_be_lost() {
        for (answered, expected) in [
            ([(2, Some(5)), (3, Some(9))], 1),
            ([(2, Some(5)), (3, Some(60_000))], 0),
            ([(2, None), (3, Some(60_000))], -1),
        ] {
            let status = leader_of_three(answered);
            assert_eq!(quorum_margin(&status, Some(3), |_| true), expected);
        }
        let only_heartbeats_pass = leader_of_three([(2, Some(5)), (3, Some(5))]);
        assert_eq!(
            quorum_margin(&only_heartbeats_pass, Some(3), |voter| voter != 3),
            0
        );
        let follower = ReplicaStatus {
            role: Role::Follower,
            ..leader_of_three([(2, None), (3, None)])
        };
        for (reachable, expected) in [(Some(3), 1), (Some(2), 0), (Some(1), 0), (None, -1)] {
            assert_eq!(quorum_margin(&follower, reachable, |_| true), expected);
        }
    }

    #[test]
    fn lag_counts_the_entries_a_member_lacks() {
        let status = leader_of_three([(2, Some(5)), (3, Some(5))]);
        assert_eq!((lag(&status, 2), lag(&status, 3)), (0, 5));
        assert_eq!(lag(&status, 4), 10);
    }
}

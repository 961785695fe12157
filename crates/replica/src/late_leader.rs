//! Shortens the pause after a leader's death.
//!
//! If the leader misses a heartbeat, a follower opens the connections that an election needs. If the leader's machine
//! then refuses a probe, its process has ended, and the follower stands as soon as the lease is over instead of one
//! election timeout later. It still needs the pre-votes of a majority, so a false alarm changes no leader.

use std::sync::Arc;

use futures::future::{join, join_all};
use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::config::ReplicaConfig;
use crate::interfaces::{Lane, Peer, State, Transport};
use crate::links::{Links, own_link_report};
use crate::state_machine::Raft;
use crate::types::SeededRng;

/// Watches the leader's requests, until the task is aborted.
pub(crate) async fn watch<S: State, T: Transport>(
    (raft, rng): (Raft<S>, Arc<SeededRng>),
    (links, transport): (Arc<Links>, Arc<T>),
    config: ReplicaConfig,
) {
    let vote = || raft.metrics().borrow_watched().vote;
    let max_silence = config.heartbeat_period * 2;
    let mut handled_append = links.last_append_at();
    loop {
        let last_append = links.last_append_at();
        let old_vote = vote();
        if last_append == handled_append || !old_vote.committed {
            sleep(max_silence).await;
            continue;
        }
        let is_unchanged = || links.last_append_at() == last_append && vote() == old_vote;
        sleep_until(last_append + max_silence).await;
        if !is_unchanged() {
            continue;
        }
        handled_append = last_append;
        let leader = old_vote.leader_id.node_id;
        let report = own_link_report(&links, &raft);
        let members = Arc::clone(&raft.metrics().borrow_watched().membership_config);
        let probe = async |to: u64, lane| {
            let peer = transport.peer(to, members.membership().get_node(&to)?, lane);
            let answer = timeout(config.election_max, peer.probe(report.clone()));
            answer.await.ok()
        };
        let others = members.membership().voter_ids();
        let others = others.filter(|it| ![leader, config.ordinal].contains(it));
        let opening = others.flat_map(|to| [probe(to, Lane::Control), probe(to, Lane::Append)]);
        let opening = join_all(opening.collect::<Vec<_>>());
        let campaigning = async {
            if !matches!(probe(leader, Lane::Probe).await, Some(Err(_))) {
                return;
            }
            let lease_end = last_append + config.election_max;
            sleep_until(lease_end).await;
            // The other followers' leases may end a moment later.
            while is_unchanged() && Instant::now() < lease_end + config.election_min {
                if raft.runtime_config().is_elect_enabled() {
                    // An error means that consensus has ended.
                    drop(rng.run_seeded(raft.trigger().elect(true)).await);
                }
                sleep(config.heartbeat_period / 4).await;
            }
        };
        join(opening, campaigning).await;
    }
}

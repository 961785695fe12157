//! Nodes that compare their states, like `node::cosigning::gossip`. Each node sends a log position and the digest of
//! its state there, and receives the other node's digest at the same position. All nodes are honest, so there must
//! never be a difference, however late a node reports what it has applied.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use ledger::View;
use replica::{Replica, applied_index};
use tlog::Hash;
use tlog::witness::gossip::{DigestPosition as Position, StateComparison, StateMismatches};
use tokio::time::sleep;

use crate::host_state::{HostState, now_micros};
use crate::sim::disk::SimState;
use crate::sim::has_mutant;
use crate::wire::{self, Digest, Request};

/// Pause between two rounds. A real node compares every second, but a run lasts only a few seconds.
const PERIOD: Duration = Duration::from_millis(40);

/// The position and the digest of the newest state, and of the state after `entry` if the node still has that digest.
pub fn digests(replica: &Replica<SimState>, entry: u64) -> Vec<Digest> {
    let state = &**replica.state();
    // No entry can be applied between these two reads, because there is only one thread and it does not wait here.
    let position = if has_mutant("position-from-watch") {
        replica.applied_watch().borrow().log_index
    } else {
        applied_index(state).unwrap()
    };
    let newest = View::new(state).side_digest().unwrap();
    let newest = position.map(|after| (after, newest));
    let at_entry = replica.side_digest_after(entry);
    let at_entry = at_entry.map(|digest| (entry, digest));
    let positions = newest.into_iter().chain(at_entry);
    let digest = |(after, digest): (u64, Hash)| Digest {
        after_entry: after,
        digest: digest.as_bytes().to_vec(),
    };
    positions.map(digest).collect()
}

/// Compares this node's state with the others' as long as the node runs.
pub async fn compare(host: HostState, replica: Replica<SimState>, nodes: u64) {
    let mut mismatches = StateMismatches::default();
    loop {
        sleep(PERIOD).await;
        for other in (1..=nodes).filter(|other| *other != host.ordinal) {
            let Some(own_digest) = digests(&replica, 0).into_iter().next() else {
                continue;
            };
            let request = Request {
                compare_after: Some(own_digest.after_entry),
                ..Request::default()
            };
            let Ok(answer) = wire::ask(other, &request, PERIOD).await else {
                continue;
            };
            let mut equal = BTreeMap::new();
            for peer_digest in answer.digests {
                let local_digest = if peer_digest.after_entry == own_digest.after_entry {
                    Hash::from_slice(&own_digest.digest)
                } else {
                    replica.side_digest_after(peer_digest.after_entry)
                };
                let digests = local_digest.zip(Hash::from_slice(&peer_digest.digest));
                let position = Position::SideState(peer_digest.after_entry);
                equal.extend(
                    digests.map(|(own_digest, peer_digest)| (position, own_digest == peer_digest)),
                );
            }
            host.comparisons.fetch_add(equal.len() as u64, Relaxed);
            let now = Duration::from_micros(now_micros());
            let found = mismatches.compare(other, &equal, now);
            if !matches!(
                found,
                StateComparison::NotCompared | StateComparison::Agrees
            ) {
                let ordinal = host.ordinal;
                let what = format!("node {ordinal} sees another state at node {other}: {found:?}");
                host.state_differences.lock().unwrap().push(what);
            }
        }
    }
}

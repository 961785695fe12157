//! Sends the probes, and logs which members they do not reach.
//!
//! Probes have their own connections and are answered without consensus, disk or admission. Overload
//! and slow disks therefore break no link.

use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::{Either, join, join_all, pending, select};
use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep_until, timeout_at};

use proto::raft;

use super::Links;
use crate::interfaces::{Lane, Peer, State, Transport};
use crate::membership::PeerNode;
use crate::state_machine::Raft;
use crate::wire;

/// Fills a jumbo frame of 9,000 bytes, so that a probe meets every limit on the size of packets.
static PADDING: [u8; 9_000] = [0; 9_000];

/// News start at most this many probes to one member in a period.
const MAX_PROBES: u32 = 10;

/// This node's report, as a probe or as the answer to one.
pub(crate) fn own_link_report<S: State>(links: &Links, raft: &Raft<S>) -> raft::LinkReport {
    let map = links.link_map();
    let mut report = map.link_report(links.ordinal).cloned().unwrap_or_default();
    report.flush_time = links.disk_flushes.current_delay();
    report.vote = Some(raft.metrics().borrow_watched().vote);
    wire::encode_link_report(&report, Bytes::from_static(&PADDING))
}

/// Probes all other members, for as long as consensus runs.
pub(crate) async fn run<S: State, T: Transport>(
    links: Arc<Links>,
    raft: Raft<S>,
    transport: Arc<T>,
) {
    let mut metrics = raft.server_metrics();
    loop {
        let members = Arc::clone(&metrics.borrow_watched().membership_config);
        links.set_membership(members.membership());
        let peers = members.nodes().filter(|(to, _)| **to != links.ordinal);
        let probes =
            peers.map(|(to, node)| probe_repeatedly(&links, &raft, &*transport, *to, node));
        let probing = join(join_all(probes), pending::<()>());
        let membership_change = metrics.wait_until(|metrics| metrics.membership_config != members);
        if let Either::Left((Err(_ended), _)) = select(pin!(membership_change), pin!(probing)).await
        {
            return;
        }
    }
}

async fn probe_repeatedly<S: State, T: Transport>(
    links: &Links,
    raft: &Raft<S>,
    transport: &T,
    to: u64,
    node: &PeerNode,
) {
    let peer = transport.peer(to, node, Lane::Probe);
    let address = &node.peer_address;
    let mut wakeup = links.wakeup.subscribe();
    loop {
        let start = Instant::now();
        let was_unreached = links.is_unreached(to);
        let end = start + links.period;
        wakeup.mark_unchanged();
        let answer = match timeout_at(end, peer.probe(own_link_report(links, raft))).await {
            Ok(answer) => answer.map_err(|failure| failure.why().to_owned()),
            Err(_) => Err("no answer in time".to_owned()),
        };
        match answer {
            Ok(report) => {
                links.record_answer(to, wire::decode_link_report(report), start.elapsed());
                if was_unreached {
                    tracing::info!(peer = to, address, "a member answers again");
                }
            }
            Err(_) if was_unreached => links.record_failure(to),
            Err(cause) => {
                // A refused connection fails at once, but a restart must not break a link.
                sleep_until(end).await;
                links.record_failure(to);
                if links.is_unreached(to) {
                    tracing::warn!(
                        peer = to,
                        address,
                        cause,
                        "cannot reach a member at its address in the member list"
                    );
                }
            }
        }
        if timeout_at(end, wakeup.changed()).await.is_ok() {
            sleep_until(start + links.period / MAX_PROBES).await;
        }
    }
}

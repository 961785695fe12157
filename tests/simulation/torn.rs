//! Power cuts that tear a node's log.

use crate::cluster::Cluster;

/// What a power cut has left of a log.
#[derive(Clone, Copy, Debug)]
pub struct Tear {
    pub node: u64,
    /// Number of lines in the trace before the power cut.
    pub trace_lines_before: usize,
    /// The last remaining entry.
    pub last_kept_entry: Option<u64>,
    /// The term and the candidate of the remaining vote.
    pub vote: Option<(u64, u64)>,
    pub lost_flushed_write: bool,
}

/// Cuts a node's power and tears off the last write of its log.
pub fn tear(cluster: &mut Cluster, node: u64) {
    let lost_flushed = cluster.disk(node).tear_last_write();
    cluster.crash(node);
    let host = cluster.host(node);
    let tear = Tear {
        node,
        trace_lines_before: host.trace.lock().unwrap().len(),
        last_kept_entry: host.disk.durable_index(),
        vote: host.durable_vote(),
        lost_flushed_write: lost_flushed,
    };
    cluster.tears.push(tear);
}

//! Fetches a node's whole log and recomputes everything from its leaves alone, so that the node need not
//! be trusted.

use std::time::Duration;

use cluster_client::answer::NodeFailure;
use cluster_client::connection::Connections;
use proto::v1;
use receipt::Bundle;
use tlog::{Hash, TreeSize};

/// How long one file or one page of leaves may take.
pub(super) const PAGE_TIMEOUT: Duration = Duration::from_secs(10);
/// Entries that are requested at once; a node sends no more.
const PAGE_SIZE: u64 = 256;

/// Fetches every leaf that the node at this place in the list has, in order. The node may be behind.
pub async fn fetch_log(
    connections: &Connections,
    node: usize,
) -> Result<Vec<Vec<u8>>, NodeFailure> {
    let connections = &connections.allowing_stale_reads();
    let mut entries: Vec<Vec<u8>> = Vec::new();
    loop {
        let from = u64::try_from(entries.len()).unwrap_or(u64::MAX);
        let page = fetch_entries(connections, node, from, PAGE_SIZE).await?;
        if page.from != from {
            let what = "entries from another place than requested";
            return Err(NodeFailure::Misbehaved(what.to_owned()));
        }
        entries.extend(page.entries.iter().map(|entry| entry.to_vec()));
        let count = u64::try_from(entries.len()).unwrap_or(u64::MAX);
        if count >= page.tree_size {
            return Ok(entries);
        }
        if page.entries.is_empty() {
            let what = "it stops before the end of its log";
            return Err(NodeFailure::Misbehaved(what.to_owned()));
        }
    }
}

/// Entries of a node's log beginning with `from`, as many as the node sends at once.
pub(super) async fn fetch_entries(
    connections: &Connections,
    node: usize,
    from: u64,
    limit: u64,
) -> Result<v1::GetEntriesResponse, NodeFailure> {
    let request = v1::GetEntriesRequest { from, limit };
    connections.ask_one(node, PAGE_TIMEOUT, &request).await
}

/// The node's newest published checkpoint (if any), and the size and root it computes itself.
pub async fn fetch_checkpoint(
    connections: &Connections,
    node: usize,
) -> Result<(Vec<u8>, TreeSize, Option<Hash>), NodeFailure> {
    let request = v1::GetCheckpointRequest {};
    let answer = connections.ask_one(node, PAGE_TIMEOUT, &request).await?;
    let root = Hash::from_slice(&answer.root);
    let size = TreeSize::new(answer.tree_size);
    Ok((answer.checkpoint.to_vec(), size, root))
}

/// Applies all leaves in order by the ledger's own rules and returns the state that they lead to: heads,
/// totals, tree. Every signature is checked again.
pub fn recompute(
    bundle: &Bundle,
    entries: &[Vec<u8>],
) -> Result<ledger::Memory, ledger::ReplayError> {
    ledger::replay(entries.iter().map(Vec::as_slice), &bundle.files)
}

//! The photographs whose sheets are in the log. Every report that was read from photographs names them by
//! their hashes.

use std::collections::{BTreeMap, BTreeSet};

use crate::auditor::log::fetch::fetch_log;
use cluster_client::connection::Connections;
use receipt::{Election, Leaf};
use tlog::{SignedNote, b64};

/// The hashes, in base64, that the logs of a majority of the election's nodes name. A single lying node
/// can hide no photograph.
pub async fn reported_images(connections: &Connections, election: &Election) -> BTreeSet<String> {
    let node_count = election.latest().manifest().nodes.len();
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for (node, _) in connections.addresses().enumerate() {
        let leaves = fetch_log(connections, node).await.unwrap_or_default();
        for hash in images_of(&leaves) {
            let count = counts.entry(hash).or_default();
            *count = count.saturating_add(1);
        }
    }
    counts.retain(|_, count| *count > node_count / 2);
    counts.into_keys().collect()
}

/// The hashes, in base64, of the photographs that the reports among these leaves name.
pub fn images_of(leaves: &[Vec<u8>]) -> BTreeSet<String> {
    let notes = leaves
        .iter()
        .filter_map(|leaf| SignedNote::parse(leaf).ok());
    let evidence = notes.filter_map(|note| match Leaf::parse(&note) {
        Ok(Leaf::Submission(report)) => Some(report.figures.evidence),
        _ => None,
    });
    let images = evidence.flatten();
    images.map(|image| b64::encode_hash(&image.hash)).collect()
}

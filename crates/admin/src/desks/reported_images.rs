//! The photographs whose sheets are in the log. Every report that was read from photographs names them by
//! their hashes.

use std::collections::{BTreeMap, BTreeSet};

use crate::auditor::log::fetch::fetch_log;
use crate::members::View;
use cluster_client::connection::{Connections, Error};
use receipt::{Election, Leaf};
use tlog::{SignedNote, b64};

/// The hashes, in base64, that the logs of a majority of the election's nodes name. A single lying node
/// can hide no photograph. It is an error if no majority sends its log.
pub async fn reported_images(
    connections: &Connections,
    election: &Election,
) -> Result<BTreeSet<String>, Error> {
    let majority = election.latest_version().manifest().receipt_quorum();
    let mut failures = Vec::new();
    let mut senders = BTreeSet::new();
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for (node, (address, status)) in View::fetch(connections).await.nodes.into_iter().enumerate() {
        let log = async { Ok((status?.node, fetch_log(connections, node).await?)) };
        match log.await {
            Err(failure) => failures.push((address, failure)),
            Ok((id, _)) if senders.contains(&id) => {}
            Ok((id, leaves)) => {
                senders.insert(id);
                for hash in images_of(&leaves) {
                    let count = counts.entry(hash).or_default();
                    *count = count.saturating_add(1);
                }
            }
        }
    }
    if senders.len() < majority {
        return Err(Error::AllFailed(failures));
    }
    counts.retain(|_, count| *count >= majority);
    Ok(counts.into_keys().collect())
}

/// The hashes, in base64, of the photographs that the reports among these leaves name.
pub fn images_of(leaves: &[Vec<u8>]) -> BTreeSet<String> {
    let notes = leaves.iter().filter_map(|it| SignedNote::parse(it).ok());
    let evidence = notes.filter_map(|note| match Leaf::parse(&note) {
        Ok(Leaf::Submission(report)) => Some(report.figures.evidence),
        _ => None,
    });
    let images = evidence.flatten();
    images.map(|image| b64::encode_hash(&image.hash)).collect()
}

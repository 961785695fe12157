//! The versions that the authority signs before the night, one for each replacement that may be needed:
//! each node by each spare, and after each of those every further replacement.
//!
//! A successor states only which node is replaced by which spare, so everything that leaves have changed
//! in the meantime stays in force.

use caucus::SubmissionId;
use cluster_client::random::Random;
use receipt::{Manifest, NodeLine, VersionStart};
use tlog::UnixSeconds;

use super::draft::{check_manifest, hash, set_policy_hashes};
use super::error::Error;

/// A version that is ready to be activated.
#[derive(Debug, Clone)]
pub struct Successor {
    /// The replacements in order, each as `-NODE-by-SPARE`.
    swaps: String,
    pub manifest: Manifest,
}

impl Successor {
    /// The name of its files: the version, then each node with its spare.
    pub fn name(&self) -> String {
        format!("{}{}", self.manifest.version, self.swaps)
    }
}

/// Every successor of a version, with up to `depth` replacements in a row, in the order of the ordinals.
pub fn successors(
    previous: &Manifest,
    depth: u8,
    random: &mut impl Random,
    now: UnixSeconds,
) -> Result<Vec<Successor>, Error> {
    let mut all = Vec::new();
    let Some(remaining_depth) = depth.checked_sub(1) else {
        return Ok(all);
    };
    for old_node in &previous.nodes {
        for spare in &previous.spares {
            let mut content = with_spare(previous, old_node, spare);
            content.header.genesis = Some(previous.genesis());
            content.header.id = SubmissionId::from_bytes(random.id());
            content.header.time = now;
            content.version = previous.version.saturating_add(1);
            content.previous_hash = Some(hash(&previous.text()));
            content.takes_effect = VersionStart::OnceActivated;
            set_policy_hashes(&mut content);
            check_manifest(&content)?;
            let later_manifests = successors(&content, remaining_depth, random, now)?;
            let first = Successor {
                swaps: String::new(),
                manifest: content,
            };
            for mut successor in std::iter::once(first).chain(later_manifests) {
                successor.swaps = format!("-{}-by-{}{}", old_node.id, spare.id, successor.swaps);
                all.push(successor);
            }
        }
    }
    Ok(all)
}

/// The manifest with one node removed and one spare in its place.
fn with_spare(manifest: &Manifest, old_node: &NodeLine, spare: &NodeLine) -> Manifest {
    let mut content = manifest.clone();
    // Only a recovering version names a recovered log and lost versions.
    content.recovered_prefix = None;
    content.lost_versions = Vec::new();
    content.nodes.retain(|node| node != old_node);
    content.nodes.push(spare.clone());
    content.nodes.sort_by_key(|node| node.ordinal);
    content.spares.retain(|other| other != spare);
    content
}

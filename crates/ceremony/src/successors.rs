//! The versions that the authority signs before the night, one for each replacement that may be needed:
//! each node by each spare, and after each of those every further replacement.
//!
//! A successor states only which node is replaced by which spare, so everything that leaves have changed
//! in the meantime stays in force.

use caucus::SubmissionId;
use client_core::random::Random;
use note::UnixSeconds;
use receipt::{Effect, Manifest, NodeId, NodeLine};

use super::draft::{Before, check_manifest, genesis, set_policy_hashes};
use super::error::Error;

/// A version that is ready to be activated.
#[derive(Debug, Clone)]
pub struct Successor {
    /// The replacements in order: the node, and the spare that replaces it.
    pub swaps: Vec<(NodeId, NodeId)>,
    pub content: Manifest,
    /// Its policy file of receipt level.
    pub receipt_policy: String,
    /// Its policy file of final level.
    pub final_policy: String,
}

impl Successor {
    /// The name of its files: the version, then each node with its spare.
    pub fn name(&self) -> String {
        let swaps = self.swaps.iter();
        let swaps = swaps.map(|(old_node, spare)| format!("-{old_node}-by-{spare}"));
        std::iter::once(self.content.version.to_string())
            .chain(swaps)
            .collect()
    }
}

/// Every successor of a version, with up to `depth` replacements in a row, in the order of the ordinals.
pub fn successors(
    previous: Before<'_>,
    depth: u8,
    random: &mut impl Random,
    now: UnixSeconds,
) -> Result<Vec<Successor>, Error> {
    let mut all = Vec::new();
    collect_successors(previous, &[], depth, random, now, &mut all)?;
    Ok(all)
}

fn collect_successors(
    previous: Before<'_>,
    swaps: &[(NodeId, NodeId)],
    depth: u8,
    random: &mut impl Random,
    now: UnixSeconds,
    all: &mut Vec<Successor>,
) -> Result<(), Error> {
    let Some(remaining_depth) = depth.checked_sub(1) else {
        return Ok(());
    };
    let genesis = genesis(&previous);
    for old_node in &previous.manifest.nodes {
        for spare in &previous.manifest.spares {
            let mut content = with_spare(previous.manifest, old_node, spare);
            content.header.genesis = Some(genesis);
            content.header.id = SubmissionId::from_bytes(random.id());
            content.header.time = now;
            content.version = previous.manifest.version.saturating_add(1);
            content.previous = Some(previous.hash);
            content.effect = Effect::OnceActivated;
            let [receipt_policy, final_policy] = set_policy_hashes(&mut content);
            check_manifest(&content)?;
            let swaps = [swaps, &[(old_node.id.clone(), spare.id.clone())]].concat();
            let next_version = Before {
                manifest: &content,
                hash: merkle::sha256(content.text().as_bytes()),
            };
            all.push(Successor {
                swaps: swaps.clone(),
                content: content.clone(),
                receipt_policy,
                final_policy,
            });
            collect_successors(next_version, &swaps, remaining_depth, random, now, all)?;
        }
    }
    Ok(())
}

/// The manifest with one node removed and one spare in its place.
fn with_spare(manifest: &Manifest, old_node: &NodeLine, spare: &NodeLine) -> Manifest {
    let mut content = manifest.clone();
    // Only a recovering version names a recovered log and lost versions.
    content.recovered = None;
    content.lost = Vec::new();
    content.nodes.retain(|node| node != old_node);
    content.nodes.push(spare.clone());
    content.nodes.sort_by_key(|node| node.ordinal);
    content.spares.retain(|other| other != spare);
    content
}

//! The versions that the authority signs before the night, one for each replacement that may be needed:
//! each node by each spare, and after each of those every further replacement.
//!
//! A successor states only which node is replaced by which spare, so everything that leaves have changed
//! in the meantime stays in force.

use caucus::SubmissionId;
use client_core::random::Random;
use note::UnixSeconds;
use receipt::{Effect, Manifest, NodeId, NodeLine};

use super::draft::{Before, check_text, genesis, name_policies};
use super::error::Error;

/// A version that is ready to be activated.
#[derive(Debug, Clone)]
pub struct Successor {
    /// The replacements in order: the node, and the spare that replaces it.
    pub swaps: Vec<(NodeId, NodeId)>,
    /// Its contents.
    pub content: Manifest,
    /// Its policy file of receipt level.
    pub receipt_policy: String,
    /// Its policy file of final level.
    pub final_policy: String,
}

impl Successor {
    /// The name of its files: the version, then each node with its spare.
    pub fn name(&self) -> String {
        let swaps = self.swaps.iter().map(|(out, by)| format!("-{out}-by-{by}"));
        std::iter::once(self.content.version.to_string())
            .chain(swaps)
            .collect()
    }
}

/// Every successor of a version, with up to `deep` replacements in a row, in the order of the ordinals.
pub fn successors(
    before: Before<'_>,
    deep: u8,
    random: &mut impl Random,
    now: UnixSeconds,
) -> Result<Vec<Successor>, Error> {
    let mut all = Vec::new();
    follow(before, &[], deep, random, now, &mut all)?;
    Ok(all)
}

fn follow(
    before: Before<'_>,
    swaps: &[(NodeId, NodeId)],
    deep: u8,
    random: &mut impl Random,
    now: UnixSeconds,
    all: &mut Vec<Successor>,
) -> Result<(), Error> {
    let Some(deeper) = deep.checked_sub(1) else {
        return Ok(());
    };
    let genesis = genesis(&before);
    for out in &before.manifest.nodes {
        for by in &before.manifest.spares {
            let mut content = replaced(before.manifest, out, by);
            content.header.genesis = Some(genesis);
            content.header.id = SubmissionId::from_bytes(random.id());
            content.header.time = now;
            content.version = before.manifest.version.saturating_add(1);
            content.previous = Some(before.hash);
            content.effect = Effect::OnceActivated;
            let [receipt_policy, final_policy] = name_policies(&mut content);
            check_text(&content)?;
            let swaps = [swaps, &[(out.id.clone(), by.id.clone())]].concat();
            let next = Before {
                manifest: &content,
                hash: merkle::sha256(content.text().as_bytes()),
            };
            all.push(Successor {
                swaps: swaps.clone(),
                content: content.clone(),
                receipt_policy,
                final_policy,
            });
            follow(next, &swaps, deeper, random, now, all)?;
        }
    }
    Ok(())
}

/// The manifest with one node removed and one spare in its place.
fn replaced(manifest: &Manifest, out: &NodeLine, by: &NodeLine) -> Manifest {
    let mut content = manifest.clone();
    content.recovered = None;
    content.lost = Vec::new();
    content.nodes.retain(|node| node != out);
    content.nodes.push(by.clone());
    content.nodes.sort_by_key(|node| node.ordinal);
    content.spares.retain(|spare| spare != by);
    content
}

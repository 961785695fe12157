//! The policies that follow from a manifest.
//!
//! Quorums count the `node` lines of the version in force, not the voters of the consensus group. Receipt
//! level needs a majority of them. Final level needs the strong quorum and one outside witness.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Write as _;

use super::{Policy, PolicyLog, PolicyWitness, Quorum, SignerGroup, Threshold};
use crate::leaf::manifest::Manifest;

/// The end of the final-level policy file if the manifest names no outside witness. The key's bytes are the
/// SHA-256 of `tally/nobody 0`. They are a valid point of the curve that was found by search and not derived
/// from a secret key, so no secret key for it is known. No node can be called `NOBODY`.
const NO_WITNESS_TAIL: &str = "\
# No outside witness is named, so nothing reaches final level: nobody has the secret of this key.
witness NOBODY nobody.invalid+ea579c47+BJ8kka6icyPL6VuTi46gP4bQMx3uattYAflhWBTzdqG5
group outside any NOBODY
group final all nodes outside
quorum final
";

/// The same ending in elections that earlier releases created.
const LEGACY_TAIL: &str = "# no outside witness is named, so nothing reaches final level\n";

const NODES: &str = "nodes";
const OUTSIDE: &str = "outside";
const FINAL: &str = "final";

impl Policy {
    /// Receipt level: a majority of the nodes.
    pub fn of_receipt_level(manifest: &Manifest) -> Self {
        let nodes = node_group(manifest, manifest.receipt_quorum());
        Self::new(manifest, [nodes].into(), NODES)
    }

    /// Final level: [`Manifest::final_quorum`] of the nodes and one outside witness. `None` if the manifest
    /// names no outside witness, because then no checkpoint can reach final level.
    pub fn of_final_level(manifest: &Manifest) -> Option<Self> {
        if manifest.witnesses.is_empty() {
            return None;
        }
        let witnesses = manifest.witnesses.iter().map(|it| it.id.to_string());
        let outside_witnesses = SignerGroup {
            name: OUTSIDE.to_string(),
            needed: Threshold::Any,
            members: witnesses.collect(),
        };
        let root = SignerGroup {
            name: FINAL.to_string(),
            needed: Threshold::All,
            members: [NODES.to_string(), OUTSIDE.to_string()].into(),
        };
        let nodes = node_group(manifest, manifest.final_quorum());
        let groups = [nodes, outside_witnesses, root];
        Some(Self::new(manifest, groups.into(), FINAL))
    }

    /// The policy file whose hash the manifest names as `policy final`.
    ///
    /// If there is no outside witness, no program that reads the file may accept a checkpoint at final level.
    /// The format cannot say that directly, because a group needs members and a file needs a quorum. So the
    /// quorum requires a witness whose secret key is unknown.
    pub fn final_policy_file(manifest: &Manifest) -> String {
        if let Some(policy) = Self::of_final_level(manifest) {
            return policy.to_string();
        }
        nodes_section(manifest) + NO_WITNESS_TAIL
    }

    /// Whether a file is the valid `policy final` of a manifest. If the manifest names an outside witness,
    /// only white space and comments may differ from [`Policy::final_policy_file`]. If it names none, the text must
    /// be the same, or the one without a `quorum` line that earlier releases wrote.
    pub fn is_final_policy_file(manifest: &Manifest, text: &str) -> bool {
        if let Some(policy) = Self::of_final_level(manifest) {
            return Self::parse(text).is_ok_and(|file| file.to_string() == policy.to_string());
        }
        let legacy = nodes_section(manifest) + LEGACY_TAIL;
        text == Self::final_policy_file(manifest) || text == legacy
    }

    fn new(manifest: &Manifest, groups: Vec<SignerGroup>, quorum: &str) -> Self {
        let nodes = manifest.nodes.iter().map(|node| (&node.id, &node.cosigner));
        let outside_witnesses = manifest.witnesses.iter().map(|it| (&it.id, &it.key));
        let logs = manifest.log_keys().cloned();
        Self {
            logs: logs.map(|key| PolicyLog { key, url: None }).collect(),
            witnesses: nodes
                .chain(outside_witnesses)
                .map(|(id, key)| PolicyWitness {
                    name: id.to_string(),
                    key: key.clone(),
                    url: None,
                })
                .collect(),
            groups,
            quorum: Quorum::Named(quorum.to_string()),
        }
    }
}

/// The keys and the strong quorum of the nodes, which begin a final-level policy file.
fn nodes_section(manifest: &Manifest) -> String {
    let partial = Policy::new(manifest, Vec::new(), NODES);
    let mut text = String::new();
    // Writing to a `String` cannot fail.
    let _ = partial.write_keys(&mut text);
    let _ = write!(text, "{}", node_group(manifest, manifest.final_quorum()));
    text
}

fn node_group(manifest: &Manifest, count: usize) -> SignerGroup {
    SignerGroup {
        name: NODES.to_string(),
        needed: Threshold::Count(count),
        members: manifest.nodes.iter().map(|it| it.id.to_string()).collect(),
    }
}

//! All nodes have the same state, byte for byte: tallies, tree, known texts and digests. The
//! ledger's own invariants are valid in each of them.

use std::collections::BTreeMap;

use ledger::View;
use replica::applied_index;
use replica::interfaces::State as _;

use super::{Invariant, RunResults};
use crate::cluster::Cluster;

/// The root and the digest of the side state after each applied entry, from the first node that was
/// checked there.
#[derive(Default)]
pub struct Identical {
    evaluations: u64,
    first_digests: BTreeMap<u64, (tlog::Hash, tlog::Hash)>,
    /// The applied index of each node at the last check.
    last_checked: BTreeMap<u64, u64>,
}

impl Invariant for Identical {
    fn name(&self) -> &'static str {
        "I5 states are identical"
    }

    fn watch(&mut self, cluster: &Cluster) -> Result<(), String> {
        for node in cluster.running_members() {
            let Some(replica) = cluster.host(node).replica() else {
                continue;
            };
            let Some(index) = applied_index(&**replica.state()).unwrap() else {
                continue;
            };
            if self.last_checked.insert(node, index) == Some(index) {
                continue;
            }
            let view = View::new(&**replica.state());
            let digest = (view.root().unwrap(), view.side_digest().unwrap());
            self.evaluations += 1;
            let first_digest = *self.first_digests.entry(index).or_insert(digest);
            if first_digest != digest {
                return Err(format!("node {node} differs after entry {index}"));
            }
        }
        Ok(())
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        if !run.has_converged {
            return Ok(());
        }
        let states = run.states();
        let Some(first) = states.first() else {
            return Err("no node is up".to_owned());
        };
        let rows = first.rows();
        let applied_position = first.applied().unwrap();
        for state in &states {
            self.evaluations += 1;
            if state.rows() != rows || state.applied().unwrap() != applied_position {
                return Err("two nodes at one position have different rows".to_owned());
            }
        }
        ledger::check(&rows).map_err(|violation| violation.to_string())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

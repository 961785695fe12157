//! There are no two roots for one size among all trees that were cosigned, read or used in a
//! receipt.

use std::collections::BTreeMap;

use tests::history::OperationKind;

use super::{Invariant, RunResults};

#[derive(Default)]
pub struct Roots {
    evaluations: u64,
}

impl Invariant for Roots {
    fn name(&self) -> &'static str {
        "I3 no two roots for one size"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let mut roots: BTreeMap<u64, Vec<u8>> = BTreeMap::new();
        let signed = run.cluster.hosts.iter().flat_map(|host| {
            let signed = host.cosigned_trees.lock().unwrap();
            signed.clone()
        });
        let promised_roots = run.promises.all.iter();
        let promised_roots =
            promised_roots.map(|promise| (promise.tree_size, promise.root.as_bytes().to_vec()));
        let read = run.observed.ops.iter().filter_map(|op| match &op.kind {
            OperationKind::Read { size, root } => Some((*size, root.clone())),
            OperationKind::Write { .. } => None,
        });
        for (size, root) in signed.chain(promised_roots).chain(read) {
            self.evaluations += 1;
            let first_root = roots.entry(size).or_insert_with(|| root.clone());
            if *first_root != root {
                return Err(format!("two roots over {size} leaves"));
            }
        }
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

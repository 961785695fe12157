//! Every receipt that was verified during the run is still valid at the end, and its root is the
//! final log's root at that size.

use cluster_client::verify_receipt_for;
use tlog::TreeSize;

use super::{Invariant, RunResults};

#[derive(Default)]
pub struct Receipts {
    evaluations: u64,
}

impl Invariant for Receipts {
    fn name(&self) -> &'static str {
        "I2 every receipt verifies"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let states = run.states();
        let mut checked = std::collections::BTreeSet::new();
        for promise in &run.promises.all {
            if !checked.insert((promise.note_number, promise.tree_size)) {
                continue;
            }
            self.evaluations += 1;
            let note = &run.stage.notes[promise.note_number];
            let receipt = verify_receipt_for(run.stage.election(), note, &promise.bytes)?;
            if receipt.index().get() != promise.leaf_index {
                return Err(format!("note {} has two places", promise.note_number));
            }
            if !run.has_converged {
                continue;
            }
            for state in &states {
                let view = ledger::View::new(&**state);
                let root = view.root_at(TreeSize::new(promise.tree_size)).unwrap();
                if root != Some(promise.root) {
                    return Err(format!(
                        "the log has {root:?} at size {}",
                        promise.tree_size
                    ));
                }
            }
        }
        if run.has_converged && run.observed.receipted_notes.len() != run.stage.notes.len() {
            return Err(format!(
                "{} of {} notes have a receipt; refused: {:?}",
                run.observed.receipted_notes.len(),
                run.stage.notes.len(),
                run.observed.refused_notes.first()
            ));
        }
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

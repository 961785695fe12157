//! A note that is sent several times is one leaf, and every answer names that leaf.

use std::collections::BTreeMap;

use tests::history::{OperationKind, WriteOutcome};

use super::{Invariant, RunResults};

#[derive(Default)]
pub struct Once {
    evaluations: u64,
}

impl Invariant for Once {
    fn name(&self) -> &'static str {
        "I6 a note is one leaf"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let mut leaf_by_note = BTreeMap::new();
        for op in &run.observed.ops {
            if let OperationKind::Write {
                id,
                outcome: WriteOutcome::Leaf(leaf),
            } = op.kind
            {
                self.evaluations += 1;
                if *leaf_by_note.entry(id).or_insert(leaf) != leaf {
                    return Err(format!("note {id} was acknowledged as two leaves"));
                }
            }
        }
        if let Some((number, why)) = run.observed.refused_notes.first() {
            return Err(format!("note {number}, which is valid, was refused: {why}"));
        }
        let leaves = run.leaves();
        let different: std::collections::BTreeSet<_> = leaves.iter().collect();
        self.evaluations += 1;
        if different.len() != leaves.len() {
            return Err(format!(
                "{} leaves, {} different ones",
                leaves.len(),
                different.len()
            ));
        }
        if run.has_converged && leaves.len() != run.stage.notes.len() {
            return Err(format!(
                "{} leaves of {} notes",
                leaves.len(),
                run.stage.notes.len()
            ));
        }
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

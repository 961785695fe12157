//! No acknowledged submission is lost: every node's log has it at the index in the acknowledgement.

use ledger::View;
use tests::history::{OperationKind, WriteOutcome};
use tlog::LeafIndex;

use super::{Invariant, RunResults};

#[derive(Default)]
pub struct Acknowledged {
    evaluations: u64,
}

impl Invariant for Acknowledged {
    fn name(&self) -> &'static str {
        "I1 no acknowledged submission is lost"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        if !run.has_converged {
            return Ok(());
        }
        for state in run.states() {
            let view = View::new(&*state);
            for op in &run.observed.ops {
                let OperationKind::Write {
                    id,
                    outcome: WriteOutcome::Leaf(leaf),
                } = &op.kind
                else {
                    continue;
                };
                self.evaluations += 1;
                let stored = view.leaf(LeafIndex::new(*leaf)).unwrap();
                if stored.as_deref() != Some(run.stage.notes[*id as usize].bytes()) {
                    return Err(format!("note {id}, acknowledged as leaf {leaf}"));
                }
            }
        }
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

//! Writes and default reads are linearizable. The checker is in `tests::history`.

use ledger::View;
use tests::history::{FinalLog, Verdict, check};
use tlog::TreeSize;

use super::{Invariant, RunResults};

#[derive(Default)]
pub struct Linear {
    evaluations: u64,
}

impl Invariant for Linear {
    fn name(&self) -> &'static str {
        "I4 the history is linearizable"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        if !run.has_converged {
            return Ok(());
        }
        let Some(state) = run.states().into_iter().next() else {
            return Err("unknown: no node is up".to_owned());
        };
        let view = View::new(&*state);
        let leaves: Vec<_> = run
            .leaves()
            .iter()
            .map(|leaf| {
                run.stage
                    .note_numbers
                    .get(leaf)
                    .map(|number| *number as u64)
            })
            .collect();
        let size = leaves.len() as u64;
        let root = |size| {
            let root = view.root_at(TreeSize::new(size)).unwrap();
            root.map(|root| root.as_bytes().to_vec())
        };
        let roots = (0..=size).map(|size| root(size).unwrap_or_default());
        let log = FinalLog {
            roots: roots.collect(),
            leaves,
        };
        self.evaluations += run.observed.ops.len() as u64;
        match check(&run.observed.ops, &log) {
            Verdict::Linearizable(_) => Ok(()),
            Verdict::Violated(why) => Err(why),
            Verdict::Unknown(why) => Err(format!("unknown: {why}")),
        }
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

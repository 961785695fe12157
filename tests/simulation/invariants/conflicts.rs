//! Conflicting reports of a unit are never replaced silently. Each recorded report is either the
//! current one, an earlier one in its chain of corrections, or shown next to it.

use std::collections::BTreeSet;

use ledger::View;

use super::current_reports::reports_by_unit;
use super::{Invariant, RunResults};

#[derive(Default)]
pub struct Conflicts {
    evaluations: u64,
}

impl Invariant for Conflicts {
    fn name(&self) -> &'static str {
        "I9 conflicts are shown"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let Some(state) = run.states().into_iter().next() else {
            return Ok(());
        };
        let view = View::new(&*state);
        for (unit, (head, all)) in reports_by_unit(&run.leaves()) {
            let shown_indexes = view.unit(&unit).unwrap();
            let shown_indexes: BTreeSet<u64> = shown_indexes
                .iter()
                .flat_map(|unit| &unit.other_records)
                .map(|rival| rival.leaf.index.get())
                .collect();
            let mut chain = BTreeSet::from([head.hash]);
            let mut earlier_hash = head.supersedes;
            while let Some(hash) = earlier_hash {
                chain.insert(hash);
                let found = all.iter().find(|report| report.hash == hash);
                earlier_hash = found.and_then(|report| report.supersedes);
            }
            for report in &all {
                self.evaluations += 1;
                if !chain.contains(&report.hash) && !shown_indexes.contains(&report.index) {
                    return Err(format!("unit {unit}: leaf {} is not shown", report.index));
                }
            }
        }
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

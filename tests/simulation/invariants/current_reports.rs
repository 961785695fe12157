//! The current report of each unit is the one that a simple fold over the log gives. The fold has
//! fifty lines and shares only the notes' parser with the ledger.

use std::collections::BTreeMap;

use caucus::UnitId;
use ledger::View;
use receipt::Leaf;
use tlog::{LeafHash, leaf_hash};

use super::{Invariant, RunResults};

/// A report in the fold.
#[derive(Clone, Debug)]
pub struct CountedReport {
    pub hash: LeafHash,
    pub index: u64,
    /// Its sequence number in its chain.
    pub seq: u64,
    /// The hash of the report that it corrects.
    pub supersedes: Option<LeafHash>,
}

/// The submissions of a log by unit, in the log's order. The first value is the current one.
pub fn reports_by_unit(
    leaves: &[Vec<u8>],
) -> BTreeMap<UnitId, (CountedReport, Vec<CountedReport>)> {
    let mut units: BTreeMap<UnitId, (CountedReport, Vec<CountedReport>)> = BTreeMap::new();
    for (bytes, index) in leaves.iter().zip(0..) {
        let Ok((Leaf::Submission(submission), _)) = Leaf::parse_entry(bytes) else {
            continue;
        };
        let report = CountedReport {
            hash: leaf_hash(bytes),
            index,
            seq: submission.seq,
            supersedes: submission.supersedes,
        };
        match units.get_mut(&submission.unit) {
            None => {
                let first = (report.clone(), vec![report]);
                units.insert(submission.unit.clone(), first);
            }
            Some((head, all)) => {
                // A submission that corrects the current report replaces it. All others are only
                // listed.
                if report.supersedes == Some(head.hash) && report.seq == head.seq + 1 {
                    *head = report.clone();
                }
                all.push(report);
            }
        }
    }
    units
}

#[derive(Default)]
pub struct CurrentReports {
    evaluations: u64,
}

impl Invariant for CurrentReports {
    fn name(&self) -> &'static str {
        "I7 the tally is the fold of the log"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let units = reports_by_unit(&run.leaves());
        let Some(state) = run.states().into_iter().next() else {
            return Ok(());
        };
        let view = View::new(&*state);
        for (unit, (head, _)) in &units {
            self.evaluations += 1;
            let stored = view.head(unit).unwrap();
            if stored.map(|stored| stored.index.get()) != Some(head.index) {
                return Err(format!(
                    "unit {unit}: leaf {} is current in the fold, {stored:?} in the ledger",
                    head.index
                ));
            }
        }
        let reported = view.unit_counts().unwrap().reported;
        if reported != units.len() as u64 {
            return Err(format!(
                "{} units by the fold, {reported} in the ledger",
                units.len()
            ));
        }
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}

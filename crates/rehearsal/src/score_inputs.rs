//! Scores a drill by its journal, its outbox, the published totals and the log.

use caucus::ContestId;
use cluster_client::outbox::Entry;
use drill::Journal;
use drill::score::{DrillScore, Records, TotalsCheck};
use ledger::{Fault, Tables, View};
use proto::v1;
use receipt::Election;

use crate::drill_folder::Drill;
use crate::records::{check_receipts, reported_by_others};

/// What the log is compared with. It is read in this order and before the log, so a running drill cannot overtake it.
#[derive(Debug)]
pub struct ScoreInputs {
    pub journal: Journal,
    pub outbox: Vec<Entry>,
    /// One file for each contest, all of one size of the log. Empty if the log is a copy.
    pub exports: Vec<(v1::ExportHead, Vec<u8>)>,
}

impl ScoreInputs {
    /// Removes from `records` the units that others have reported, and scores the rest. `None` if the outbox lacks
    /// receipts that the journal names.
    pub fn score(
        &self,
        drill: &Drill,
        view: &View<'_, impl Tables>,
        election: &Election,
        records: &mut Records,
        totals: Option<TotalsCheck>,
    ) -> Result<Option<DrillScore>, Fault> {
        let plan = &drill.saved.plan;
        // Headquarters cannot know which of two chairs has the true sheet, so such units are not scored.
        for unit in reported_by_others(view, drill.saved.leaves, drill.id_seed(), &plan.steps())? {
            records.units.remove(&unit);
        }
        let receipts = check_receipts(view, election, &self.outbox)?;
        if receipts.verified + receipts.problems.len() < self.journal.receipt_count() {
            return Ok(None);
        }
        let score = DrillScore::compute(plan, &self.journal, records, receipts, totals);
        Ok(Some(score))
    }

    /// Checks every contest against the records at the time of the export. If a contest's file is missing, all its
    /// sums are missing.
    pub fn check_totals(&self, records: &Records) -> Option<TotalsCheck> {
        let checks = records.rules.parts().map(|part| {
            let contest = part.contest().map(|contest| contest.id);
            let mut files = self.exports.iter();
            let file = files.find(|(header, _)| ContestId::parse(&header.contest) == contest);
            TotalsCheck::for_contest(records, contest, file.map_or(&[], |(_, csv)| csv))
        });
        checks.reduce(TotalsCheck::merge)
    }
}

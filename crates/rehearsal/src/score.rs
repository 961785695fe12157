//! Scores a drill by its journal, its outbox, the published totals and the log.

use caucus::ContestId;
use cluster_client::outbox::Entry;
use cluster_client::request::ExportFile;
use cluster_client::{CliError, CliResult, Exit, OrFail};
use drill::Journal;
use drill::score::{DrillScore, Records, TotalsCheck};
use ledger::View;

use crate::drill_folder::Drill;
use crate::records::{VerifiedLog, read_records, require_some};
use crate::score_page::ScorePage;

/// What the log is compared with. It is read in this order and before the log, so a running drill cannot overtake it.
#[derive(Debug)]
pub struct ScoreInputs {
    drill: Drill,
    journal: Journal,
    outbox: Vec<Entry>,
    /// One file for each contest, all of one size of the log. Empty if the log is a copy.
    pub exports: Vec<ExportFile>,
}

impl ScoreInputs {
    /// Reads all but the exports.
    pub fn read(drill: Drill) -> CliResult<Self> {
        let journal = drill.journal()?;
        if journal.0.is_empty() {
            return Err(CliError::new(Exit::Failed, "the drill has not begun")
                .advise(format!("run `{}`", drill.command_line("run"))));
        }
        Ok(Self {
            journal,
            outbox: drill.outbox_entries()?,
            exports: Vec::new(),
            drill,
        })
    }

    /// `None` if the log is older than the exports.
    pub fn score(&self, log: &VerifiedLog<'_>) -> CliResult<Option<ScorePage<'_>>> {
        let Self { drill, journal, .. } = self;
        let size = log.view.tree_size()?.get();
        let mut records = require_some(read_records(&log.view)?)?;
        let totals = match self.exports.first() {
            None => None,
            Some((export, _)) if export.tree_size > size => return Ok(None),
            Some((export, _)) if export.tree_size == size => self.check_totals(&records),
            Some((export, _)) => self.check_totals(&records_at(log, export.tree_size)?),
        };
        // Headquarters cannot know which of two chairs has the true sheet, so such units are not scored.
        for unit in log.reported_by_others(drill)? {
            records.units.remove(&unit);
        }
        let receipts = log.check_receipts(&self.outbox)?;
        if receipts.verified + receipts.problems.len() < journal.receipt_count() {
            let outbox = drill.folder.quoted_path("outbox");
            let what = format!("receipts are missing in {outbox}");
            return Err(CliError::new(Exit::CannotVerify, what)
                .advise("score in the folder in which the drill ran"));
        }
        Ok(Some(ScorePage {
            drill,
            journal,
            score: DrillScore::compute(&drill.saved_plan.plan, journal, &records, receipts, totals),
            records,
        }))
    }

    /// Checks every contest against the records at the time of the export. If a contest's file is missing, all its
    /// sums are missing.
    fn check_totals(&self, records: &Records) -> Option<TotalsCheck> {
        let checks = records.rules.contests_in_order().map(|part| {
            let contest = part.contest_heading().map(|contest| contest.id);
            let mut files = self.exports.iter();
            let file = files.find(|(header, _)| ContestId::parse(&header.contest) == contest);
            TotalsCheck::for_contest(records, contest, file.map_or(&[], |(_, csv)| csv))
        });
        checks.reduce(TotalsCheck::merge)
    }
}

/// The records after the first `size` leaves.
fn records_at(log: &VerifiedLog<'_>, size: u64) -> CliResult<Records> {
    let what = "cannot read the log";
    let leaves = log.folder.leaves().or_fail(Exit::Failed, what)?;
    let first_leaves = (0..size).zip(leaves).map(|(_, leaf)| leaf);
    let state = ledger::replay(first_leaves, &log.bundle.files).or_fail(Exit::Invalid, what)?;
    require_some(read_records(&View::new(&state))?)
}

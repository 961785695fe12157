//! `tally recover list`: shows what a copy of the log has, and what it is known to lack.

use std::path::PathBuf;

use admin::recovery::{CopySummary, LogCopy, SurvivingData};
use clap::Args;

use crate::cli::shared::{BundleFlags, CliResult, Output};

/// Show the size of a copy of the log, and its known missing leaves.
#[derive(Debug, Args)]
#[command(after_help = "\
A copy does not show what was recorded after it. Receipts do, because each names a leaf that a
majority had stored. So do longer copies, and witnesses, which keep the size of the last tree that
they cosigned. Collect all receipts, from outboxes, printed pages and campaigns.

Without --from, only the first manifest of the bundle counts as the copy.

Example:
  tally recover list --from copy --receipts outbox --log campaign-a --witness w1 --bundle bundle")]
pub(crate) struct ListMissing {
    /// A copy of the log.
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    #[command(flatten)]
    evidence: EvidenceFlags,
    #[command(flatten)]
    trust: BundleFlags,
}

/// Data from people and machines that were not affected by the loss.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Handed in")]
pub(crate) struct EvidenceFlags {
    /// Receipts, or folders to search for receipts (`*.receipt`, `*.tlog-proof`) and waiting reports (`*.note`).
    #[arg(long, value_name = "PATH", num_args = 1..)]
    receipts: Vec<PathBuf>,
    /// Other copies of the log, from a surviving node or from anyone who archived it.
    #[arg(long = "log", value_name = "DIR", num_args = 1..)]
    logs: Vec<PathBuf>,
    /// The last checkpoints of witnesses: a witness's folder, or a file with a checkpoint.
    #[arg(long = "witness", value_name = "PATH", num_args = 1..)]
    witnesses: Vec<PathBuf>,
}

impl ListMissing {
    pub(super) fn run(self, output: Output) -> CliResult {
        let copy = super::open_copy(&self.trust, self.from.as_deref())?;
        let summary = self.evidence.summarize(&copy, output)?;
        output.print_result("tally.recover-listed/v1", &summary, || {
            summary.text(usize::MAX)
        })
    }
}

impl EvidenceFlags {
    pub(crate) fn summarize(&self, copy: &LogCopy, output: Output) -> CliResult<CopySummary> {
        let surviving_data = SurvivingData {
            receipts: self.receipts.clone(),
            logs: self.logs.clone(),
        };
        copy.summarize(&surviving_data, &self.witnesses, output)
    }
}

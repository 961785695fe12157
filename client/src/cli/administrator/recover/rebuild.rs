//! `tally recover rebuild`: rebuilds the log from receipts if no copy is left.

use std::path::PathBuf;

use admin::recovery;
use clap::Args;

use crate::cli::shared::{BundleFlags, CliResult, Output, file_io};

/// Rebuild a copy of the log from receipts, if no other copy is left.
#[derive(Debug, Args)]
#[command(after_help = "\
The copy ends before the first leaf without a receipt. Later leaves are sent again with `tally
recover refill`. If there is no receipt for the first report, no copy can be made: then leave
--from out in the next steps, and everything is sent again.

Example:
  tally recover rebuild --receipts outboxes campaign-a --bundle bundle --out copy")]
pub(crate) struct RebuildLog {
    /// Receipts, or folders to search for receipts (`*.receipt`, `*.tlog-proof`).
    #[arg(long, value_name = "PATH", num_args = 1.., required = true)]
    receipts: Vec<PathBuf>,
    /// The folder for the copy; it must be new or empty.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    trust: BundleFlags,
}

impl RebuildLog {
    pub(super) fn run(self, output: Output) -> CliResult {
        file_io::expect_empty(&self.out)?;
        let log_copy = super::open_copy(&self.trust, None)?;
        let rebuilt = recovery::rebuild(&log_copy, &self.receipts, &self.out, output)?;
        output.print_result("tally.recover-rebuilt/v1", &rebuilt, || {
            let mut lines = vec![format!(
                "{} entries were rebuilt in `{}`; a majority of the nodes has signed them",
                rebuilt.leaves, rebuilt.folder
            )];
            if let count @ 1.. = rebuilt.later_leaves {
                let advice = "`tally recover refill` sends them again";
                lines.push(format!("receipts have {count} later entries: {advice}"));
            }
            lines.extend((!rebuilt.gaps.is_empty()).then(|| recovery::GAP_ADVICE.to_owned()));
            lines.join("\n")
        })
    }
}

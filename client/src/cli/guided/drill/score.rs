//! `tally drill score`: verifies the log, and compares it with the plan and the journal.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use drill::score::{DrillScore, Records, Verdict};
use ledger::View;
use proto::v1;
use rehearsal::{Drill, ScoreInputs, ScorePage, read_records};
use results::{Download, Format};

use super::folder::open_drill;
use super::log::{self, READ_ERROR, VerifiedLog, require_some};
use crate::cli::auditor::log::read_leaves;
use crate::cli::auditor::log::verify::LogSource;
use crate::cli::block_on;
use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail, Output, table, trust};

/// Say what the system and headquarters have caught, and write it on one page.
#[derive(Debug, Args)]
#[command(after_help = "\
The system passes if nothing was refused, every receipt is valid and in the log, every report that
breaks the rules came under review, and the published totals are the sums of the reports.
Headquarters passes if every precinct has the figures of its true sheet.

Run it at any time, and as often as you like. It names the mistakes that are still open, and
replaces score.pdf in the folder. With --from, the totals are not checked.

Exit codes: 0 if both pass, 10 if the system fails, else 1.

Examples:
  tally drill score drill
  tally drill score drill --from night-log")]
pub(crate) struct ScoreDrill {
    /// The folder that `tally drill plan` wrote.
    #[arg(value_name = "DIR", default_value = "drill")]
    pub(in crate::cli::guided) folder: PathBuf,
    #[command(flatten)]
    pub(in crate::cli::guided) source: LogSource,
}

/// How often a log is fetched that is older than the export. Each attempt begins with another node.
const FETCH_ATTEMPTS: usize = 6;
const RETRY_DELAY: Duration = Duration::from_millis(500);

impl ScoreDrill {
    pub(in crate::cli::guided) fn run(self, output: Output) -> CliResult {
        let fingerprint = log::expect_rehearsal(&self.source.remote.trust)?;
        let drill = &open_drill(&self.folder, fingerprint)?;
        let journal = drill.journal()?;
        if journal.0.is_empty() {
            return Err(CliError::new(Exit::Failed, "the drill has not begun")
                .advise(format!("run `{}`", drill.command("run"))));
        }
        block_on(async {
            let inputs = ScoreInputs {
                journal,
                outbox: drill.outbox_entries()?,
                exports: self.fetch_exports(output).await?,
            };
            let (score, records) = &self.score(output, drill, &inputs).await?;
            let page = ScorePage {
                drill,
                journal: &inputs.journal,
                records,
                score,
            };
            page.write_pdf()?;
            output.result("tally.drill-score/v1", score, || page.text(table))?;
            Ok(match score.system {
                Verdict::Failed => Exit::Invalid,
                Verdict::Passed | Verdict::Unfinished => {
                    Exit::Failed.or_done_if(score.headquarters == Verdict::Passed)
                }
            })
        })
    }

    async fn fetch_exports(&self, output: Output) -> CliResult<Vec<(v1::ExportHead, Vec<u8>)>> {
        if self.source.from.is_some() {
            return Ok(Vec::new());
        }
        let request = v1::GetExportRequest {
            format: Download::Data(Format::CsvTidy).as_str().to_owned(),
            all_contests: true,
            ..v1::GetExportRequest::default()
        };
        let LogSource { reader, remote, .. } = &self.source;
        let connections = reader.connect(output, &remote.network)?;
        let files = connections.ask_any(&request).await;
        match files.map_err(|error| trust::no_answer("fetch the export", &error)) {
            Err(failure) if failure.exit == Exit::Refused => Err(failure),
            other => other.advise("the nodes must run: on a laptop, continue `tally rehearse` first; otherwise see `tally status`"),
        }
    }

    async fn score(
        &self,
        output: Output,
        drill: &Drill,
        inputs: &ScoreInputs,
    ) -> CliResult<(DrillScore, Records)> {
        let mut source = self.source.clone();
        for _ in 0..FETCH_ATTEMPTS {
            if let Some(scored) =
                log::read(output, &source, |log| score_log(drill, inputs, log)).await?
            {
                return Ok(scored);
            }
            let nodes = &mut source.remote.network.nodes;
            if let Some(last) = nodes.pop() {
                nodes.insert(0, last);
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
        let what = "no node has a cosigned log that is as new as the results";
        Err(CliError::new(Exit::CannotVerify, what).advise("run `tally doctor`, then score again"))
    }
}

/// `None` if the log is older than the export.
fn score_log(
    drill: &Drill,
    inputs: &ScoreInputs,
    log: &VerifiedLog<'_>,
) -> CliResult<Option<(DrillScore, Records)>> {
    let size = log.view.tree_size().or_fail(Exit::Failed, READ_ERROR)?;
    let size = size.get();
    let mut records = require_some(read_records(&log.view))?;
    let totals = match inputs.exports.first() {
        None => None,
        Some((export, _)) if export.tree_size > size => return Ok(None),
        Some((export, _)) if export.tree_size == size => inputs.check_totals(&records),
        Some((export, _)) => inputs.check_totals(&records_at(log, export.tree_size)?),
    };
    let score = inputs.score(drill, &log.view, log.election, &mut records, totals);
    let score = score.or_fail(Exit::Failed, READ_ERROR)?.ok_or_else(|| {
        let what = format!("receipts are missing in {}", drill.quoted_path("outbox"));
        CliError::new(Exit::CannotVerify, what).advise("score in the folder in which the drill ran")
    })?;
    Ok(Some((score, records)))
}

/// The records after the first `size` leaves.
fn records_at(log: &VerifiedLog<'_>, size: u64) -> CliResult<Records> {
    let leaves = (0..size).zip(read_leaves(log.path)?).map(|(_, leaf)| leaf);
    let state = ledger::replay(leaves, &log.bundle.files).or_fail(Exit::Invalid, READ_ERROR)?;
    require_some(read_records(&View::new(&state)))
}

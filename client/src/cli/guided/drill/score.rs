//! `tally drill score`: verifies the log, and compares it with the plan and the journal.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use proto::v1;
use rehearsal::{Drill, ScoreInputs};
use results::{Download, Format};

use super::{expect_rehearsal, read_log};
use crate::cli::auditor::log::verify::LogSource;
use crate::cli::block_on;
use crate::cli::shared::{Advise, CliError, CliResult, Exit, Output, table, trust};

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
    pub(in crate::cli::guided) fn run(mut self, output: Output) -> CliResult {
        let fingerprint = expect_rehearsal(&self.source.remote.bundle_flags)?;
        let mut inputs = ScoreInputs::read(Drill::open(&self.folder, fingerprint)?)?;
        block_on(async {
            inputs.exports = self.fetch_exports(output).await?;
            for _ in 0..FETCH_ATTEMPTS {
                if let Some(page) = read_log(output, &self.source, |log| inputs.score(log)).await? {
                    page.write_pdf()?;
                    output
                        .print_result("tally.drill-score/v1", &page.score, || page.text(table))?;
                    return Ok(page.exit());
                }
                let nodes = &mut self.source.remote.network.nodes;
                if let Some(last) = nodes.pop() {
                    nodes.insert(0, last);
                }
                tokio::time::sleep(RETRY_DELAY).await;
            }
            let what = "no node has a signed log that is as new as the results";
            Err(CliError::new(Exit::CannotVerify, what)
                .advise("run `tally doctor`, then score again"))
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
        match files.map_err(|error| trust::no_answer_failure("fetch the export", &error)) {
            Err(failure) if failure.exit == Exit::Refused => Err(failure),
            other => other.advise("the nodes must run: on a laptop, continue `tally rehearse` first; otherwise see `tally status`"),
        }
    }
}

//! `tally correct`: reports new figures that replace a unit's current report. The log keeps both reports.

use std::path::PathBuf;

use clap::Args;

use super::report::{ReportSession, SigningFlags};
use crate::cli::shared::{Exit, Facts, Failure, Outcome, Output, current_report};

/// Correct a unit's current report with new figures.
#[derive(Debug, Args)]
#[command(after_help = "\
Nothing is overwritten: a correction is a new report that names the one it corrects, and the log
keeps both. The command fetches the current report first and shows the cells that change.

Example:
  tally correct sheet.toml --key chairs/P-0001.key")]
pub(crate) struct Correct {
    /// The whole sheet with its new figures, as TOML or JSON; `-` reads standard input.
    sheet: PathBuf,
    #[command(flatten)]
    signing: SigningFlags,
}

impl Correct {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let mut reporter =
            ReportSession::open(output, self.signing, Some(&self.sheet), None).await?;
        let worksheet = reporter.worksheet()?;
        let Some(connections) = &reporter.session.connections else {
            return Err(
                Failure::usage("a correction needs the report that it corrects")
                    .why("no nodes were given")
                    .advise("give --nodes host:port,… or set TALLY_NODES"),
            );
        };
        let current = current_report::require(connections, &reporter.unit.id).await?;
        let changes =
            current_report::changes(reporter.session.rules(), &current.worksheet, &worksheet);
        if changes.is_empty() {
            let facts = Facts::default()
                .with("unit", reporter.unit.id.as_str())
                .with("leaf_index", current.leaf_index)
                .with("effect", "unchanged");
            let headline = "The current report has the same figures; nothing was sent.";
            return output.facts("tally.unchanged/v1", headline, &facts);
        }
        output.say(&format!("corrects leaf {}:", current.leaf_index));
        output.say(&format!("  {}", changes.join("\n  ")));
        let seq = current.seq.saturating_add(1);
        let result = reporter.report(seq, Some(current.hash), &worksheet).await?;
        result.map_or(Ok(Exit::Done), |result| result.print(output))
    }
}

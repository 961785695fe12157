//! `tally correct`: reports new figures that replace a unit's current report. The log keeps both reports.

use std::path::PathBuf;

use caucus::Slot;
use clap::Args;

use super::report::{ReportSession, SigningFlags};
use crate::cli::shared::current_report::{self, CurrentReport};
use crate::cli::shared::signing_session::SigningSession;
use crate::cli::shared::{CliResult, Exit, Facts, Output, signers, warn};

/// Correct a precinct's current report with new figures.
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
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let mut reporter =
            ReportSession::open(output, self.signing, Some(&self.sheet), None).await?;
        let worksheet = reporter.read_worksheet()?;
        let what = "no nodes were given to fetch the report that this corrects";
        let connections = reporter.session.require_connections(what)?;
        let current = current_report::require(connections, &reporter.unit.id).await?;
        let changes =
            current_report::change_lines(reporter.session.rules(), &current.worksheet, &worksheet);
        if changes.is_empty() {
            let facts = Facts::default()
                .with("unit", reporter.unit.id.as_str())
                .with("leaf_index", current.leaf_index)
                .with("effect", "unchanged")
                .only_in_json(&["unit", "leaf_index", "effect"]);
            let headline = "The current report has the same figures; nothing was sent.";
            return output.print_facts("tally.unchanged/v1", headline, &facts);
        }
        let changes = changes.join("\n  ");
        output.say(&format!("changes to the current report:\n  {changes}"));
        warn_if_spare_was_used(&reporter.session, &current);
        let seq = current.seq.saturating_add(1);
        let result = reporter.report(seq, Some(current.hash), &worksheet).await?;
        result.map_or(Ok(Exit::Done), |result| result.print(output))
    }
}

/// The first report with the spare card suspends the chair's own. Her key's name does not tell whether she has got a
/// new card since.
fn warn_if_spare_was_used(session: &SigningSession, current: &CurrentReport) {
    let slot_of = |name: &str| signers::slot_of(&session.election, name).map(|(_, slot)| slot);
    let mut own_names = session.keys.iter().map(|key| key.verifier().name());
    if own_names.any(|name| slot_of(name.as_str()) == Some(Slot::A))
        && current
            .report_signers()
            .any(|name| slot_of(name) == Some(Slot::B))
    {
        warn(
            "this precinct has reported with its spare card: unless your card was printed after that, this \
             correction changes no figure and puts the precinct under review; sign with the spare card instead",
        );
    }
}

//! `tally submit` and `tally correct`: send a sheet and get a receipt.

use std::path::PathBuf;

use caucus::Slot;
use clap::Args;
use serde::Serialize;

use super::report::{ReportSession, SigningFlags};
use crate::cli::shared::current_report::{self, CurrentReport};
use crate::cli::shared::{CliResult, Exit, Output, SigningSession, signers, warn};

/// Report a precinct's figures and get a receipt.
#[derive(Debug, Args)]
#[command(after_help = SUBMIT_HELP)]
pub(crate) struct Submit {
    /// The sheet as TOML or JSON; `-` reads standard input. Without it, the command asks for every figure.
    sheet: Option<PathBuf>,
    /// The precinct, if operators type the figures at the questions.
    #[arg(
        long,
        value_name = "UNIT",
        requires = "channel",
        conflicts_with = "sheet"
    )]
    unit: Option<String>,
    #[command(flatten)]
    signing: SigningFlags,
}

const SUBMIT_HELP: &str = "\
A chair's key names the precinct. The command
  1. fetches the election's bundle from a node and checks it against the fingerprint
  2. checks the sheet by the rules, calculates the award, and shows everything that does not add up
  3. signs the report and saves it in the outbox; from here on it cannot be lost
  4. sends the same bytes to the nodes until it has verified a receipt
  5. saves the receipt in the outbox and prints its code

If there is no receipt in time, the command says so and ends with 3. The report stays in the outbox;
send it again with `tally outbox send`. If you run the same command again, it sends the same report,
which is recorded only once. Answers to the questions are saved as a draft while you type.

A report that reaches headquarters by phone, photo or paper needs the signatures of two operators: use
two --key, or --sign-only and then `tally sign`.

Examples:
  tally submit sheet.toml --key chairs/P-0001.key
  tally submit --key chairs/P-0001.key                 # asks for every figure
  tally submit sheet.json --key P-0001.key --photo sheet.jpg --wait 60
  tally submit - --key P-0001.key --json < sheet.json
  tally submit sheet.toml --channel phone --key operator-1.key --key operator-2.key
                                                       # asks for the chair's voucher
  tally submit sheet.toml --channel photo --evidence sheet.jpg --key operator-1.key \\
      --sign-only P-0001.note";

impl Submit {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let mut reporter =
            ReportSession::open(output, self.signing, self.sheet.as_deref(), self.unit).await?;
        let worksheet = reporter.read_worksheet()?;
        let result = match reporter.find_same_report(&worksheet).await? {
            Some(note) => {
                output.say("this report is already in the outbox; sending it again unchanged");
                Some(reporter.session.send(&note).await?)
            }
            None => reporter.sign_and_send(1, None, &worksheet).await?,
        };
        let Some(result) = result else {
            return Ok(Exit::Done);
        };
        if let Some(current_report) = result.contradicted_report
            && reporter.wants_correction(&result)?
        {
            let seq = current_report.seq.saturating_add(1);
            let corrected = reporter
                .sign_and_send(seq, Some(current_report.hash), &worksheet)
                .await?;
            return corrected.map_or(Ok(Exit::Done), |result| result.print(output));
        }
        result.print(output)
    }
}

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

#[derive(Serialize)]
struct UnchangedJson<'a> {
    unit: &'a str,
    leaf_index: u64,
    effect: &'static str,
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
            let result = UnchangedJson {
                unit: reporter.unit.id.as_str(),
                leaf_index: current.leaf_index,
                effect: "unchanged",
            };
            let text = || "The current report has the same figures; nothing was sent.".to_owned();
            return output.print_result("tally.unchanged/v1", &result, text);
        }
        let changes = changes.join("\n  ");
        output.say(&format!("changes to the current report:\n  {changes}"));
        warn_if_spare_was_used(&reporter.session, &current);
        let seq = current.seq.saturating_add(1);
        let result = reporter
            .sign_and_send(seq, Some(current.hash), &worksheet)
            .await?;
        result.map_or(Ok(Exit::Done), |result| result.print(output))
    }
}

/// The first report with the spare card suspends the chair's own. Her key's name does not tell whether she has got a
/// new card since.
fn warn_if_spare_was_used(session: &SigningSession, current: &CurrentReport) {
    let slot_of = |name: &str| signers::slot_of(&session.election, name).map(|(_, slot)| slot);
    let mut own_names = session.keys.iter().map(|key| key.verifier().name());
    let mut earlier_names = current.report_signers();
    if own_names.any(|name| slot_of(name.as_str()) == Some(Slot::A))
        && earlier_names.any(|name| slot_of(name) == Some(Slot::B))
    {
        warn(
            "this precinct has reported with its spare card: unless your card was printed after that, this \
             correction changes no figure and puts the precinct under review; sign with the spare card instead",
        );
    }
}

//! `tally recanvass` and `tally recount`: record later counts of a unit, beside its current figures.

use std::path::PathBuf;

use caucus::UnitId;
use clap::Args;
use receipt::Leaf;
use receipt::leaf::{Answered, CountAgain, Figures};

use crate::cli::chair::sheet_file;
use crate::cli::shared::{
    Act, Outcome, ReasonFlag, SigningSession, current_report, evidence, remarks,
};

/// Record the result of a recanvass of a unit's paper sheets; two reviewers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The figures are listed in their own column, beside the current ones. With --adopt they also become
the unit's figures.

Examples:
  tally recanvass sheet.toml --reason 'sheet against the log, 18 Feb' \\
      --key reviewer-1.key --key reviewer-2.key
  tally recanvass sheet.toml --adopt --reason 'transcription' --sign-only recanvass.note \\
      --key reviewer-1.key")]
pub(crate) struct Recanvass {
    #[command(flatten)]
    again: RecountFlags,
}

/// Record the result of a recount of a unit's preference cards; two reviewers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The figures are listed in their own column, beside the current ones. With --adopt they also become
the unit's figures.

Example:
  tally recount sheet.toml --adopt --reason 'cards counted on 27 Feb' --evidence cards.pdf \\
      --key reviewer-1.key --key reviewer-2.key")]
pub(crate) struct Recount {
    #[command(flatten)]
    again: RecountFlags,
}

/// The flags of both commands.
#[derive(Debug, Args)]
struct RecountFlags {
    /// The whole sheet as TOML or JSON; `-` reads standard input.
    sheet: PathBuf,
    /// Use these figures as the unit's figures.
    #[arg(long)]
    adopt: bool,
    /// A file that shows the sheet. The record has its hash. Repeat it for each file.
    #[arg(long, value_name = "FILE")]
    evidence: Vec<PathBuf>,
    #[command(flatten)]
    why: ReasonFlag,
}

impl Act for Recanvass {
    async fn leaf(self, session: &SigningSession) -> Outcome<Leaf> {
        let counted = self.again.read(session).await?;
        Ok(Leaf::Recanvass(Box::new(counted)))
    }
}

impl Act for Recount {
    async fn leaf(self, session: &SigningSession) -> Outcome<Leaf> {
        let counted = self.again.read(session).await?;
        Ok(Leaf::Recount(Box::new(counted)))
    }
}

impl RecountFlags {
    async fn read(self, session: &SigningSession) -> Outcome<CountAgain> {
        let raw = sheet_file::read(&self.sheet)?;
        let unit = sheet_file::unit_of_sheet(session, &raw.unit).await?;
        let rules = session.rules();
        let worksheet = raw.check(&unit, rules).map_err(|problems| {
            sheet_file::problems(&problems).now("correct these cells; nothing was sent")
        })?;
        beside_what_stands(session, &unit.id, &worksheet).await;
        for finding in caucus::findings(&unit, rules, &worksheet) {
            let remark = remarks::finding_line(&finding);
            session.output.say(&format!("  {remark}"));
        }
        Ok(CountAgain {
            header: session.header(),
            unit: unit.id,
            figures: Figures {
                worksheet,
                evidence: evidence::of_files(&self.evidence)?,
            },
            adopt: if self.adopt {
                Answered::Yes
            } else {
                Answered::No
            },
            reason: self.why.reason,
        })
    }
}

/// Shows the differences from the current figures if a node responds. The act does not need them.
async fn beside_what_stands(
    session: &SigningSession,
    unit: &UnitId,
    worksheet: &caucus::Worksheet,
) {
    let Some(connections) = &session.connections else {
        return;
    };
    if let Ok(Some(standing)) = current_report::find(connections, unit).await {
        let changes = current_report::changes(session.rules(), &standing.worksheet, worksheet);
        let changes = if changes.is_empty() {
            "the current figures are the same".to_owned()
        } else {
            format!(
                "differences from the current figures:\n  {}",
                changes.join("\n  ")
            )
        };
        session.aloud().say(&changes);
    }
}

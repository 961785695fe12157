//! `tally recanvass` and `tally recount`: record later counts of a unit, beside its current figures.

use std::path::{Path, PathBuf};

use caucus::{Unit, UnitId, Worksheet};
use clap::Args;
use import::comparison;
use receipt::Leaf;
use receipt::leaf::{Figures, NewCount, YesNo};

use crate::cli::chair::sheet_file;
use crate::cli::shared::leaf_name::{LeafName, parse_leaf_name};
use crate::cli::shared::{
    ActArgs, CliError, CliResult, ReasonFlag, SigningSession, current_report, findings, warn,
};

/// Record the result of a recanvass of a precinct's paper sheets; two reviewers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The figures are listed in their own column, beside the current ones. With --adopt they also become
the precinct's figures.

With --from, the figures are those of an entry in the log, such as a paper sheet that an operator
typed for a precinct without a report. `tally canvass` lists these entries. Figures that reviewers
have corrected since that entry stay as corrected.

Examples:
  tally recanvass sheet.toml --reason 'sheet against the log, 18 Feb' \\
      --key reviewer-1.key --key reviewer-2.key
  tally recanvass --from 214 --adopt --reason 'the sheet came by mail' \\
      --key reviewer-1.key --key reviewer-2.key
  tally recanvass sheet.toml --adopt --reason 'transcription' --sign-only recanvass.note \\
      --key reviewer-1.key")]
pub(crate) struct Recanvass {
    /// The whole sheet as TOML or JSON; `-` reads standard input.
    #[arg(required_unless_present = "from")]
    sheet: Option<PathBuf>,
    /// Use the figures of this entry instead of a sheet: its number, its hash, or its receipt.
    #[arg(long, value_name = "ENTRY", value_parser = parse_leaf_name, conflicts_with = "sheet")]
    from: Option<LeafName>,
    #[command(flatten)]
    flags: CountAgainFlags,
}

/// Record the result of a recount of a precinct's preference cards; two reviewers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The figures are listed in their own column, beside the current ones. With --adopt they also become
the precinct's figures.

Example:
  tally recount sheet.toml --adopt --reason 'cards counted on 27 Feb' --evidence cards.pdf \\
      --key reviewer-1.key --key reviewer-2.key")]
pub(crate) struct Recount {
    /// The whole sheet as TOML or JSON; `-` reads standard input.
    sheet: PathBuf,
    #[command(flatten)]
    flags: CountAgainFlags,
}

/// The flags of both commands.
#[derive(Debug, Args)]
struct CountAgainFlags {
    /// Use these figures as the precinct's figures.
    #[arg(long)]
    adopt: bool,
    /// A file that shows the sheet. The record has its hash. Repeat it for each file.
    #[arg(long, value_name = "FILE")]
    evidence: Vec<PathBuf>,
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Recanvass {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let (unit, worksheet) = match &self.from {
            Some(entry) => read_entry(session, entry).await?,
            None => read_sheet(session, &self.sheet.unwrap_or_default()).await?,
        };
        let recount = self.flags.into_new_count(session, unit, worksheet);
        Ok(Leaf::Recanvass(Box::new(recount.await?)))
    }
}

impl ActArgs for Recount {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let (unit, worksheet) = read_sheet(session, &self.sheet).await?;
        let recount = self.flags.into_new_count(session, unit, worksheet);
        Ok(Leaf::Recount(Box::new(recount.await?)))
    }
}

async fn read_sheet(session: &SigningSession, file: &Path) -> CliResult<(Unit, Worksheet)> {
    let raw = sheet_file::read(file)?;
    let unit = sheet_file::unit_of_sheet(session, &raw.unit).await?;
    let worksheet = raw.check(&unit, session.rules()).map_err(|problems| {
        sheet_file::invalid_cells(&problems).advise("correct these cells; nothing was sent")
    })?;
    Ok((unit, worksheet))
}

/// The unit and the figures of an entry that states every cell. Cells that were corrected since keep their correction.
async fn read_entry(session: &SigningSession, entry: &LeafName) -> CliResult<(Unit, Worksheet)> {
    let found = entry.find(session).await?;
    let leaf = found.leaf.ok_or_else(|| {
        CliError::usage("that entry cannot be read")
            .advise("give --nodes host:port,… or name the entry by its receipt")
    })?;
    let worksheet = leaf.worksheet();
    let known_unit = match leaf.unit() {
        Some(id) => session.current_unit(id).await,
        None => None,
    };
    let rules = session.rules();
    let rules = known_unit.as_ref().map_or(rules, |it| rules.of_unit(it));
    let Some(worksheet) = worksheet.filter(|it| it.lists_cells_of(rules)) else {
        let why = if matches!(leaf, Leaf::Attest(_) | Leaf::Submission(_)) {
            "a cell is unreadable or missing".to_owned()
        } else {
            format!("it is of kind {}", leaf.kind())
        };
        return Err(CliError::usage("that entry has no whole sheet")
            .why(why)
            .advise("check the number with `tally canvass`, or give the sheet as a file"));
    };
    let unit = match known_unit {
        Some(unit) => unit,
        None => sheet_file::require_unit(session, leaf.unit().cloned()).await?,
    };
    let current = match &session.connections {
        Some(connections) => current_report::find(connections, &unit.id).await?,
        None => None,
    };
    let corrected = current.map_or_default(|it| it.cells_corrected_since(&found.hash));
    for (cell, number) in &corrected {
        if let Some(entry_figure) = worksheet.get(cell).filter(|it| *it != number) {
            let name = comparison::cell_name(session.rules().of_unit(&unit), cell);
            warn(&format!(
                "{name} stays {number}, as reviewers have corrected it since; that entry has {entry_figure}; to change it too, give a sheet instead of --from"
            ));
        }
    }
    Ok((unit, worksheet.with(corrected)))
}

impl CountAgainFlags {
    async fn into_new_count(
        self,
        session: &SigningSession,
        unit: Unit,
        worksheet: Worksheet,
    ) -> CliResult<NewCount> {
        let rules = session.rules();
        show_differences(session, &unit.id, &worksheet).await;
        for finding in caucus::findings(&unit, rules, &worksheet) {
            let remark = findings::finding_line(&finding, &session.wording());
            session.output.say(&format!("  {remark}"));
        }
        Ok(NewCount {
            header: session.new_header(),
            unit: unit.id,
            figures: Figures {
                worksheet,
                evidence: sheet_file::hash_evidence(&self.evidence)?,
            },
            adopt: if self.adopt { YesNo::Yes } else { YesNo::No },
            reason: self.why.reason,
        })
    }
}

/// Shows the differences from the current figures if a node responds. The act does not need them.
async fn show_differences(session: &SigningSession, unit: &UnitId, worksheet: &Worksheet) {
    let Some(connections) = &session.connections else {
        return;
    };
    let Ok(current) = current_report::find(connections, unit).await else {
        return session.explain("not checked against the current figures, which no node has sent");
    };
    let Some(current) = current else { return };
    let changes = current_report::change_lines(session.rules(), &current.worksheet, worksheet);
    session.explain(&match changes.join("\n  ").as_str() {
        "" => "the current figures are the same".to_owned(),
        changes => format!("differences from the current figures:\n  {changes}"),
    });
}

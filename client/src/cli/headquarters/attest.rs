//! `tally attest`: makes a second record of a sheet, independent of the first.

use std::path::PathBuf;

use caucus::{Slot, UnitId};
use clap::Args;
use cluster_client::attested::AttestedSheet;
use receipt::Leaf;
use receipt::leaf::Channel;

use crate::cli::chair::sheet_file;
use crate::cli::shared::prompts::{self, Terminal};
use crate::cli::shared::{ActArgs, CliError, CliResult, SigningSession, file_io, signers};

/// Record a precinct's sheet a second time; one operator, or the precinct's secretary, signs.
#[derive(Debug, Args)]
#[command(after_help = "\
Type what the paper, the photograph or the caller says, without looking at the reported figures: the
nodes compare them. If the figures are equal, the precinct is confirmed, otherwise it is under
review. `tally trace UNIT` then shows why. A secretary corrects her entry by running the command
again. An operator cannot replace her paper entry if it differs: another one types the sheet, and
reviewers decide.
For a cell that cannot be read, write \"-\" in the file, or type - at the questions.

Examples:
  tally sheet P-0001 > second.toml         # then fill it in
  tally attest second.toml --channel photo --evidence sheet.jpg --key operator-1.key
  tally attest --unit P-0001 --channel paper --key operator-1.key     # asks for every figure
  tally attest sheet.toml --key P-0001-s.key                          # the secretary, in the room")]
pub(crate) struct Attest {
    /// The sheet as TOML or JSON; `-` reads standard input. Without it, the command asks for every figure.
    sheet: Option<PathBuf>,
    /// The precinct, if the command asks for the figures.
    #[arg(long, value_name = "UNIT", conflicts_with = "sheet")]
    unit: Option<String>,
    /// The source of the figures: paper, phone, photo or room. Secretaries use room.
    #[arg(long, value_parser = sheet_file::parse_channel)]
    channel: Option<Channel>,
    /// A file that shows the sheet. The record has its hash. Repeat it for each file.
    #[arg(long, value_name = "FILE")]
    evidence: Vec<PathBuf>,
}

impl ActArgs for Attest {
    const QUESTION: &'static str = "Does this match the sheet? Sign and send it?";

    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let evidence = sheet_file::hash_evidence(&self.evidence)?;
        let own_unit = secretary_unit(session);
        let default_channel = own_unit.is_some().then_some(Channel::Room);
        let channel = self.channel.or(default_channel).ok_or_else(|| {
            CliError::usage("`--channel` is missing")
                .advise("say where the figures came from: paper, phone, photo or room")
        })?;
        let (unit, sheet) = if let Some(file) = &self.sheet {
            let sheet = AttestedSheet::parse(&file_io::read_text(file)?)
                .map_err(|error| sheet_file::unreadable(file, &error))?;
            let unit = sheet_file::unit_of_sheet(session, &sheet.unit).await?;
            (unit, sheet)
        } else {
            let id = session.optional_unit_id(self.unit.as_deref()).await?;
            let unit = sheet_file::require_unit(session, id.or(own_unit)).await?;
            let mut terminal = Terminal::new(session.output)?;
            let sheet = prompts::ask_second_entry(&mut terminal, &unit, session.rules())?;
            (unit, sheet)
        };
        let rules = session.rules();
        let figures = sheet.check(&unit, rules, evidence).map_err(|problems| {
            sheet_file::invalid_cells(&problems)
                .advise("correct these cells; use \"-\" for one that cannot be read")
        })?;
        if channel == Channel::Paper && rules.has_safeguards() {
            let warning = "if this entry differs from the report, you cannot replace it, and reviewers must decide";
            session.output.say(warning);
        }
        Ok(Leaf::Attest(Box::new(receipt::leaf::Attest {
            header: session.new_header(),
            unit: unit.id,
            channel,
            figures,
        })))
    }
}

fn secretary_unit(session: &SigningSession) -> Option<UnitId> {
    let name = session.keys.first()?.verifier().name().to_string();
    signers::slot_of(&session.election, &name)
        .filter(|(_, slot)| *slot == Slot::S)
        .map(|(unit, _)| unit)
}

//! Reads a sheet that a person filled in, for every command that takes one.

use std::path::Path;

use caucus::{Problem, RawWorksheet, Unit, UnitId};
use cluster_client::sheet::{BadSheet, Sheet};
use receipt::leaf::Channel;

use super::sheet;
use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail, SigningSession, file_io};

pub(crate) fn read(file: &Path) -> CliResult<RawWorksheet> {
    Sheet::parse(&file_io::read_text(file)?)
        .and_then(|sheet| sheet.to_raw())
        .map_err(|error| unreadable(file, &error))
}

pub(crate) async fn unit_of_sheet(session: &SigningSession, id_text: &str) -> CliResult<Unit> {
    let id = UnitId::parse(id_text)
        .or_fail(Exit::Usage, "the sheet does not name its precinct")
        .advise("its first line is `unit = \"…\"`; `tally sheet UNIT` prints an empty one")?;
    require_unit(session, Some(id)).await
}

/// The unit whose figures are asked for at the terminal.
pub(crate) async fn require_unit(session: &SigningSession, id: Option<UnitId>) -> CliResult<Unit> {
    let id = id.ok_or_else(|| {
        CliError::usage("neither a sheet nor a precinct was given")
            .advise("give the sheet as a file, or --unit UNIT to be asked")
    })?;
    let unit = session.unit(&id).await;
    unit.ok_or_else(|| sheet::unknown_unit(&id))
}

pub(crate) fn parse_channel(text: &str) -> Result<Channel, String> {
    Channel::parse(text).ok_or_else(|| "a channel is paper, phone, photo or room".to_owned())
}

pub(crate) fn unreadable(file: &Path, error: &BadSheet) -> CliError {
    CliError::usage(format!("cannot read the sheet `{}`", file.display()))
        .why(error.to_string())
        .advise("`tally sheet UNIT` prints an empty one to fill in")
}

pub(crate) fn invalid_cells(problems: &[Problem]) -> CliError {
    CliError::usage("this sheet cannot be sent as it is").why_each(problems)
}

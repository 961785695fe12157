//! Reads a sheet that a person filled in, and its photographs, for every command that takes one.

use std::path::{Path, PathBuf};

use caucus::{Problem, RawWorksheet, Unit, UnitId};
use cluster_client::sheet::{BadSheet, Sheet};
use receipt::leaf::{Channel, Evidence, MAX_EVIDENCE, MediaType};
use tlog::sha256;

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
    let unit = session.current_unit(&id).await;
    unit.ok_or_else(|| sheet::unknown_unit(&id))
}

pub(crate) fn parse_channel(text: &str) -> Result<Channel, &'static str> {
    Channel::parse(text).ok_or("a channel is paper, phone, photo or room")
}

pub(crate) fn unreadable(file: &Path, error: &BadSheet) -> CliError {
    CliError::usage(format!("cannot read the sheet `{}`", file.display()))
        .why(error.to_string())
        .advise("`tally sheet UNIT` prints an empty one to fill in")
}

pub(crate) fn invalid_cells(problems: &[Problem]) -> CliError {
    CliError::usage("this sheet cannot be sent as it is").why_each(problems)
}

/// Notes name the files that show a sheet by their hashes, each once and in this order. The files are not sent.
pub(crate) fn hash_evidence(paths: &[PathBuf]) -> CliResult<Vec<Evidence>> {
    let evidence = paths.iter().map(|path| hash_file(path));
    let mut evidence = evidence.collect::<CliResult<Vec<_>>>()?;
    evidence.sort_by_cached_key(|item| tlog::b64::encode_hash(&item.hash));
    evidence.dedup_by_key(|item| item.hash);
    if evidence.len() > MAX_EVIDENCE {
        return Err(CliError::usage("too many files for one sheet")
            .advise(format!("give at most {MAX_EVIDENCE} files")));
    }
    Ok(evidence)
}

fn hash_file(file: &Path) -> CliResult<Evidence> {
    let bytes = file_io::read(file)?;
    let extension = file.extension().and_then(|text| text.to_str());
    let media_type = match extension.unwrap_or_default().to_ascii_lowercase().as_str() {
        "jpg" | "jpeg" => "image/jpeg",
        "png" => "image/png",
        "heic" => "image/heic",
        "webp" => "image/webp",
        "pdf" => "application/pdf",
        _ => "application/octet-stream",
    };
    let media_type = MediaType::parse(media_type)
        .ok_or_else(|| CliError::usage(format!("cannot name the type of `{}`", file.display())))?;
    Ok(Evidence {
        hash: sha256(&bytes),
        media_type,
        byte_count: u64::try_from(bytes.len()).unwrap_or(u64::MAX),
    })
}

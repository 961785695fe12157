//! Saves headquarters' photographs by precinct, for organisations that must keep their records.

use std::path::{Path, PathBuf};

use admin::desks::{DeskClient, DeskError};
use caucus::UnitId;
use cluster_client::chair::sign_read_request;
use files::dates::timestamp;
use headquarters::Photograph;
use tlog::{Hash, UnixSeconds, b64, sha256};

use super::desk_failure;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, OrFail, Progress, SigningSession, file_io,
};

/// The folder for photographs without a precinct. No unit's id has a space.
const NO_PRECINCT: &str = "no precinct";

const LIST_FILE: &str = "photographs.csv";

/// Saves every photograph into a folder that only its owner can read, and lists them there. Returns their number. A
/// second run fetches only the missing files.
pub(super) async fn save(
    session: &SigningSession,
    desks: &DeskClient,
    folder: &Path,
) -> CliResult<usize> {
    let registrar = session.first_key()?;
    let what = "the photographs were not saved, and nothing was deleted";
    let failure = |error: DeskError| desk_failure(what, &error);
    // A request expires after some minutes, so each call gets its own.
    let request = || {
        sign_read_request(session.new_header(), registrar)
            .or_fail(Exit::Usage, "this cannot be signed")
    };
    let photographs = desks.photographs(&request()?).await.map_err(failure)?;
    file_io::make_private_folder(folder)?;
    let _progress = Progress::start(session.output, "saving", photographs.len(), "photographs");
    let mut rows = vec![["precinct", "file", "sha256", "came", "read by cards"].map(str::to_owned)];
    for photograph in &photographs {
        let hash = b64::decode_hash(&photograph.hash).ok_or_else(wrong_photograph)?;
        let subfolder = subfolder_name(photograph);
        let file = if let Some(file) = saved_file(folder, &subfolder, &hash) {
            file
        } else {
            let answer = desks.photograph(&request()?, &hash).await;
            write(folder, &subfolder, &hash, &answer.map_err(failure)?)?
        };
        rows.push(row(photograph, &file, &hash));
    }
    write_list(&folder.join(LIST_FILE), &rows)?;
    Ok(photographs.len())
}

/// The name of a photograph's folder. A node's answer must not lead out of the folder that the person has named.
fn subfolder_name(photograph: &Photograph) -> String {
    let unit = photograph.unit.as_deref();
    let unit = unit.and_then(|it| UnitId::parse(it).ok());
    let unit = unit.filter(|id| id.as_str().contains(|character| character != '.'));
    unit.map_or_else(|| NO_PRECINCT.to_owned(), |id| id.to_string())
}

/// How the files of each type begin, with the offset of these bytes.
const FILE_TYPES: [(&str, usize, &[u8]); 6] = [
    ("jpg", 0, b"\xff\xd8"),
    ("png", 0, b"\x89PNG"),
    ("pdf", 0, b"%PDF"),
    ("webp", 8, b"WEBP"),
    ("heic", 4, b"ftyp"),
    ("bin", 0, b""),
];

fn file_path(subfolder: &str, hash: &Hash, extension: &str) -> PathBuf {
    Path::new(subfolder).join(format!("{:.16}.{extension}", hash.to_hex()))
}

/// The file that an earlier run has saved whole.
fn saved_file(folder: &Path, subfolder: &str, hash: &Hash) -> Option<PathBuf> {
    let extensions = FILE_TYPES.iter().map(|(extension, ..)| extension);
    let mut paths = extensions.map(|extension| file_path(subfolder, hash, extension));
    paths.find(|file| std::fs::read(folder.join(file)).is_ok_and(|bytes| sha256(&bytes) == *hash))
}

fn write(folder: &Path, subfolder: &str, hash: &Hash, bytes: &[u8]) -> CliResult<PathBuf> {
    if sha256(bytes) != *hash {
        return Err(wrong_photograph());
    }
    let file_type = FILE_TYPES
        .iter()
        .find(|(_, offset, magic)| bytes.get(*offset..).is_some_and(|it| it.starts_with(magic)));
    let extension = file_type.map_or("bin", |(extension, ..)| extension);
    let file = file_path(subfolder, hash, extension);
    // The nodes delete their copies next, so this one must be on the disk.
    file_io::replace(&folder.join(&file), bytes)?;
    Ok(file)
}

fn row(photograph: &Photograph, file: &Path, hash: &Hash) -> [String; 5] {
    let time_text =
        |milliseconds: u64| timestamp(UnixSeconds::new(milliseconds / 1000)).to_string();
    [
        results::csv_text(&subfolder_name(photograph)),
        results::csv_text(&file.display().to_string()),
        hash.to_hex(),
        photograph.came.map_or_default(time_text),
        photograph.readers.iter().map(|it| it.0).joined(" and "),
    ]
}

fn write_list(path: &Path, rows: &[[String; 5]]) -> CliResult<()> {
    let mut list = csv::Writer::from_writer(Vec::new());
    for row in rows {
        list.write_record(row).or_unwritable(path)?;
    }
    file_io::replace(path, &list.into_inner().or_unwritable(path)?)
}

fn wrong_photograph() -> CliError {
    CliError::invalid("a node sent another photograph than it listed; nothing was deleted")
        .advise("ask another node with --nodes")
}

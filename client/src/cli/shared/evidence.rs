//! Photographs and other files that show a sheet. Notes name them by their hashes; the files are not sent.

use std::path::{Path, PathBuf};

use receipt::leaf::{Evidence, MAX_EVIDENCE, MediaType};
use tlog::sha256;

use super::{CliError, CliResult, file_io};

/// Hashes files and removes duplicates, in the order in which notes list them.
pub(crate) fn from_files(paths: &[PathBuf]) -> CliResult<Vec<Evidence>> {
    let evidence = paths.iter().map(|path| from_file(path));
    let mut evidence = evidence.collect::<CliResult<Vec<_>>>()?;
    evidence.sort_by_cached_key(|item| tlog::b64::encode_hash(&item.hash));
    evidence.dedup_by_key(|item| item.hash);
    if evidence.len() > MAX_EVIDENCE {
        return Err(CliError::usage("too many files for one sheet")
            .advise(format!("give at most {MAX_EVIDENCE} files")));
    }
    Ok(evidence)
}

fn from_file(file: &Path) -> CliResult<Evidence> {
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

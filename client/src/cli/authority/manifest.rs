//! Reads and writes manifest files: unsigned, partly signed, or from the folder of a version.

use std::path::Path;

use receipt::{Leaf, Manifest};
use tlog::{Limits, SignatureLine, SignedNote};

use crate::cli::shared::{CliError, CliResult, file_io};

pub(super) struct ManifestFile {
    pub(super) text: String,
    pub(super) signatures: Vec<SignatureLine>,
}

/// Reads an unsigned manifest, or a signed note with the signatures so far.
pub(super) fn read_manifest(file: &Path) -> CliResult<ManifestFile> {
    let bytes = file_io::read(file)?;
    if let Ok(note) = SignedNote::parse_within(&bytes, Limits::MANIFEST) {
        return Ok(ManifestFile {
            text: note.text().to_owned(),
            signatures: note.signatures().to_vec(),
        });
    }
    let text = String::from_utf8(bytes)
        .map_err(|_| CliError::usage(format!("`{}` is not a manifest", file.display())))?;
    parse_manifest(&text, file)?;
    Ok(ManifestFile {
        text,
        signatures: Vec::new(),
    })
}

/// Parses a manifest by the rules that every node applies.
pub(super) fn parse_manifest(text: &str, file: &Path) -> CliResult<Manifest> {
    let invalid = || {
        CliError::invalid(format!("`{}` is not a valid manifest", file.display())).advise(
            "nothing was signed; write the text again with `tally election new` or \
             `tally election next`",
        )
    };
    let leaf = Leaf::parse_text(text).map_err(|error| invalid().caused_by(&error))?;
    leaf.manifest()
        .cloned()
        .ok_or_else(|| invalid().why(format!("it is a signed act of kind {}", leaf.kind())))
}

/// Reads the version in a folder: the signed manifest if there is one, else the unsigned text.
pub(super) fn read_version(folder: &Path) -> CliResult<Manifest> {
    let note_file = Some(folder.join("manifest.note")).filter(|file| file.exists());
    let file = note_file.unwrap_or_else(|| folder.join("manifest.txt"));
    let text = read_manifest(&file)?.text;
    if let Ok(Leaf::Manifest(manifest)) = Leaf::parse_text(&text) {
        return Ok(*manifest);
    }
    let what = format!("there is no manifest in `{}`", folder.display());
    Err(CliError::usage(what))
}

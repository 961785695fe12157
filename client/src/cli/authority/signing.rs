//! Signatures of the authority. Each is made on a machine that needs no network; `assemble` joins them. This module has
//! what both commands share.

mod assemble;
mod proofread;
mod sign;
mod version_files;

use receipt::Manifest;
use receipt::leaf::Role;
use tlog::{SignatureLine, SignedNote};

use super::manifest::ManifestFile;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail};

pub(crate) use assemble::Assemble;
pub(crate) use sign::SignManifest;

/// Checks that every signature so far is a valid one of the authority.
fn check_signatures(governing_version: &Manifest, input: &ManifestFile) -> CliResult<()> {
    for line in &input.signatures {
        let mut keys = governing_version.keys_of(Role::Authority);
        let key = keys.find(|key| key.is_claimed_by(line));
        if !key.is_some_and(|key| key.verifies(&input.text, line)) {
            let name = &line.name;
            let what =
                format!("the signature by `{name}` is not a valid signature of the authority");
            return Err(CliError::invalid(what).advise(
                "the text was changed, or somebody else signed it; begin again with the unsigned text",
            ));
        }
    }
    Ok(())
}

fn signed_note(text: &str, signatures: Vec<SignatureLine>) -> CliResult<SignedNote> {
    SignedNote::assemble(text, signatures)
        .or_fail(Exit::Invalid, "the manifest does not fit into a note")
}

fn signer_names(note: &SignedNote) -> Vec<String> {
    let signatures = note.signatures().iter();
    signatures.map(|line| line.name.to_string()).collect()
}

//! `tally election assemble`: joins signatures that were made separately, and writes the bundle when there are enough.

use std::path::PathBuf;

use clap::Args;
use cluster_client::bundle;
use files::whole::{folder_of, has_bytes};
use receipt::{Fingerprint, Manifest};
use serde::Serialize;
use tlog::{SignatureLine, b64};

use super::version_files::VersionFiles;
use super::{check_signatures, signed_note, signer_names};
use crate::cli::authority::manifest::{ManifestFile, parse_manifest, read_manifest};
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, Rows, file_io};

/// Join separate signatures of a manifest; with enough of them, write the bundle.
#[derive(Debug, Args)]
#[command(after_help = "\
A version with as many signatures as the authority's threshold is verified and written into the
bundle of --out-bundle. With fewer signatures the command joins them and says how many are
missing. Put successors into the same bundle: `tally cluster` looks for them there.

Examples:
  tally election assemble ceremony/manifest.A1.note ceremony/manifest.A2.note \\
      --out ceremony/manifest.note --out-bundle ceremony/bundle
  tally election assemble ceremony/successors/*/manifest.A?.note --bundle ceremony/bundle \\
      --out-bundle ceremony/bundle")]
pub(crate) struct Assemble {
    /// Signed notes, each with at least one signature. Notes with the same text are joined.
    #[arg(required = true, value_name = "NOTE")]
    notes: Vec<PathBuf>,
    /// The new file for the joined note [default: manifest.note in the folder of the first].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// A folder with the previous versions and their files; needed from version 2 on.
    #[arg(long, value_name = "DIR")]
    bundle: Vec<PathBuf>,
    /// The folder for the bundle, written when there are enough signatures.
    #[arg(long, value_name = "DIR")]
    out_bundle: Option<PathBuf>,
}

struct SignedText {
    folder: PathBuf,
    manifest: Manifest,
    input: ManifestFile,
}

#[derive(Serialize)]
struct AssembledJson<'a> {
    version: u64,
    text_hash: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    fingerprint: Option<String>,
    note: Option<&'a str>,
    signers: Vec<String>,
    missing: u64,
}

impl Assemble {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let signed_texts = self.signed_texts()?;
        if self.out.is_some() && signed_texts.len() > 1 {
            let what = "these notes sign different texts, and --out names one file";
            let advice = "if they should be the same, the signers had different files: begin again with one file; \
                 without --out each note is written beside its text";
            return Err(CliError::invalid(what).advise(advice));
        }
        let mut versions = VersionFiles::read(&self.notes, &self.bundle)?;
        let mut is_complete = false;
        for signed in signed_texts {
            is_complete |= self.join(output, signed, &mut versions)?;
        }
        if let Some(folder) = self.out_bundle.as_ref().filter(|_| is_complete) {
            let complete_bundle = versions.into_bundle()?;
            bundle::write_folder(&complete_bundle, folder).or_unwritable(folder)?;
            output.say(&format!("the bundle is in {}", folder.display()));
        }
        Ok(Exit::Done)
    }

    /// The notes grouped by their text, in the order of their versions.
    fn signed_texts(&self) -> CliResult<Vec<SignedText>> {
        let mut signed_texts: Vec<SignedText> = Vec::new();
        for file in &self.notes {
            let input = read_manifest(file)?;
            let manifest = parse_manifest(&input.text, file)?;
            let has_same_text = |it: &&mut SignedText| it.input.text == input.text;
            match signed_texts.iter_mut().find(has_same_text) {
                Some(signed) => {
                    for line in input.signatures {
                        let signatures = &mut signed.input.signatures;
                        let is_same = |it: &SignatureLine| it.name == line.name && it.id == line.id;
                        if !signatures.iter().any(is_same) {
                            signatures.push(line);
                        }
                    }
                }
                None => signed_texts.push(SignedText {
                    folder: folder_of(file).to_owned(),
                    manifest,
                    input,
                }),
            }
        }
        signed_texts.sort_by_key(|signed| signed.manifest.version);
        Ok(signed_texts)
    }

    /// Joins the signatures of one text and writes them; returns whether there are enough.
    fn join(
        &self,
        output: Output,
        signed: SignedText,
        versions: &mut VersionFiles,
    ) -> CliResult<bool> {
        let manifest = signed.manifest;
        let input = signed.input;
        let previous = versions.previous_version(&manifest)?;
        let governing_version = previous.as_ref().unwrap_or(&manifest);
        check_signatures(governing_version, &input)?;
        let note = signed_note(&input.text, input.signatures)?;
        let count = u64::try_from(note.signatures().len()).unwrap_or(u64::MAX);
        let missing = governing_version.authority.threshold.saturating_sub(count);
        if missing == 0 {
            versions.add_version(&note)?;
        }
        let default_out = signed.folder.join("manifest.note");
        let out = self.out.clone().unwrap_or(default_out);
        // An earlier run may have failed at a later note, or at the bundle.
        if !has_bytes(&out, note.bytes()) {
            file_io::write_new(&out, note.bytes())?;
        }
        let hash = note.text_hash();
        let result = AssembledJson {
            version: manifest.version,
            text_hash: b64::encode_hash(&hash),
            fingerprint: (manifest.version == 1).then(|| Fingerprint::of(hash).to_string()),
            note: out.to_str(),
            signers: signer_names(&note),
            missing,
        };
        let headline = match missing {
            0 => "complete".to_owned(),
            missing => format!("{missing} more keys of the authority must sign"),
        };
        let text = || Rows::of(&result).text_under(&headline);
        output.print_result("tally.manifest-assembled/v1", &result, text)?;
        Ok(missing == 0)
    }
}

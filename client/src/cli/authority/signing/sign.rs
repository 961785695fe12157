//! `tally election sign`: shows a manifest and adds one signature of the authority.

use std::path::{Path, PathBuf};

use clap::Args;
use files::whole::folder_of;
use jiff::tz::TimeZone;
use receipt::leaf::Role;
use receipt::{ElectionKind, Fingerprint, Manifest};
use serde::Serialize;
use tlog::{VerifierKey, b64};

use super::version_files::VersionFiles;
use super::{check_signatures, proofread, signed_note, signer_names};
use crate::cli::auditor::log::time_zone;
use crate::cli::authority::manifest::{ManifestFile, parse_manifest, read_manifest};
use crate::cli::authority::{ManifestJson, immutable_files, listed_roles};
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, Output, Passphrases, Rows, SessionKey, file_io,
};

/// Show a manifest and add one signature of the authority.
#[derive(Debug, Args)]
#[command(after_help = "\
Needs no network. The files that the manifest names must be in its folder; they are checked
against it. From version 2 on, the previous version must be in --bundle, and the command shows the
changes. Each signature is written to its own file, so several people can sign copies at the same
time; `tally election assemble` joins them.

Examples:
  tally election sign ceremony/manifest.txt --key A1.key
  tally election sign version-2/manifest.txt --bundle caucus-bundle --key A2.key
  tally election sign ceremony/successors/*/manifest.txt --bundle ceremony --key A1.key")]
pub(crate) struct SignManifest {
    /// Unsigned manifests, or notes with other signatures; they are signed one after the other.
    #[arg(required = true, value_name = "MANIFEST")]
    manifests: Vec<PathBuf>,
    /// The authority's secret key.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// The file for the signed note [default: in the manifest's folder, named after the key].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// A folder with the previous versions and their files; needed from version 2 on.
    #[arg(long, value_name = "DIR")]
    bundle: Vec<PathBuf>,
    /// For a recovery: the copy of the log that it continues [default: the folder around --bundle].
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    /// Sign without asking.
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    passphrases: Passphrases,
}

#[derive(Serialize)]
struct SignedManifestJson<'a> {
    version: u64,
    says: Vec<String>,
    text_hash: String,
    note: Option<&'a str>,
    signers: Vec<String>,
    needed: u64,
}

impl SignManifest {
    pub(crate) fn run(self, output: Output) -> CliResult {
        if self.out.is_some() && self.manifests.len() > 1 {
            return Err(CliError::usage("--out names one file")
                .advise("leave --out out: each signature is then written beside its manifest"));
        }
        let versions = VersionFiles::read(&self.manifests, &self.bundle)?;
        let key = SessionKey::read(output, &self.passphrases, &self.key)?;
        for file in &self.manifests {
            self.sign(output, file, &versions, &key)?;
        }
        Ok(Exit::Done)
    }

    fn sign(
        &self,
        output: Output,
        file: &Path,
        versions: &VersionFiles,
        key: &SessionKey,
    ) -> CliResult<()> {
        let input = read_manifest(file)?;
        let manifest = parse_manifest(&input.text, file)?;
        let previous = versions.previous_version(&manifest)?;
        let governing_version = previous.as_ref().unwrap_or(&manifest);
        versions.check_files(&manifest)?;
        let hashes = [manifest.rules_hash, manifest.roster.hash];
        immutable_files::check_unchanged(governing_version, hashes)?;
        check_signatures(governing_version, &input)?;
        check_may_sign(governing_version, key.verifier(), &input)?;
        let mut details = manifest_lines(&manifest, previous.as_ref(), &input.text);
        // Later versions cannot change these, and an amendment may have outdated the file.
        let files = versions.rules_and_roster(&manifest);
        let files = files.filter(|_| previous.is_none());
        let summary = match (&previous, &files) {
            (Some(previous), _) => {
                let changes =
                    proofread::changes((previous, &manifest), self.from.as_deref(), &self.bundle)?;
                let heading = format!("Check what version {} changes:", manifest.version);
                proofread::section(&heading, &changes)
            }
            (None, Some((rules, roster))) => {
                let zone = time_zone::from_folder(folder_of(file)).unwrap_or(TimeZone::UTC);
                proofread::screen_lines(&manifest, rules, roster, &zone)
            }
            (None, None) => Vec::new(),
        };
        output.say(&proofread::screen_text(&summary, &details));
        if let Some((rules, roster)) = &files {
            details.extend(proofread::json_lines(rules, roster));
        }
        if !self.yes && !output.ask_yes_no("Sign this?")? {
            let advice = "repeat the command with --yes to sign without a question";
            return Err(output.declined_failure("the manifest was not signed", advice));
        }
        let mut signatures = input.signatures;
        signatures.push(key.open(output)?.sign(&input.text));
        let note = signed_note(&input.text, signatures)?;
        let short_name = key.verifier().name().as_str().rsplit('/').next();
        let out = self.out.clone().unwrap_or_else(|| {
            folder_of(file).join(format!("manifest.{}.note", short_name.unwrap_or("signed")))
        });
        file_io::write_new(&out, note.bytes())?;
        let result = SignedManifestJson {
            version: manifest.version,
            says: details,
            text_hash: b64::encode_hash(&note.text_hash()),
            note: out.to_str(),
            signers: signer_names(&note),
            needed: governing_version.authority.threshold,
        };
        let signers = result.signers.join(" and ");
        let file = out.display();
        let needed = result.needed;
        let text = || format!("signed by {signers}; {needed} must sign\n  note  {file}");
        output.print_result("tally.manifest-signed/v1", &result, text)?;
        Ok(())
    }
}

fn check_may_sign(
    governing_version: &Manifest,
    key: &VerifierKey,
    input: &ManifestFile,
) -> CliResult<()> {
    let mut authority = governing_version.keys_of(Role::Authority);
    if !authority.any(|member| member.to_string() == key.to_string()) {
        let names = governing_version.authority.names.iter();
        let what = format!("`{}` is not a key of the authority", key.name());
        return Err(CliError::usage(what).why(format!("the authority is {}", names.joined(", "))));
    }
    if input.signatures.iter().any(|line| key.is_claimed_by(line)) {
        let what = format!("`{}` has already signed it", key.name());
        return Err(CliError::usage(what).advise("sign with another key of the authority"));
    }
    Ok(())
}

fn manifest_lines(manifest: &Manifest, previous: Option<&Manifest>, text: &str) -> Vec<String> {
    let hash = tlog::sha256(text.as_bytes());
    let mut rows = Rows::of(&ManifestJson::new(manifest, previous))
        .row("election", manifest.header.election.as_str())
        .row("kind", manifest.kind.to_string());
    for role in listed_roles(manifest) {
        let keys = manifest.keys_of(*role).map(|key| key.name().as_str());
        rows = rows.row(role.as_str(), keys.collect::<Vec<_>>());
    }
    let fingerprint = (manifest.version == 1).then(|| Fingerprint::of(hash).to_string());
    rows = rows
        .row("units", manifest.roster.count)
        .row("roll lines", manifest.roll.count)
        .row("text", b64::encode_hash(&hash))
        .row("fingerprint", fingerprint);
    let rehearsal = (manifest.kind == ElectionKind::Rehearsal).then(|| "REHEARSAL".to_owned());
    rehearsal.into_iter().chain(rows.lines()).collect()
}

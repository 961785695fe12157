//! `tally scan`: publishes a copy of a paper sheet on which names are covered.

use std::path::{Path, PathBuf};

use admin::desks::{DeskClient, DeskError};
use caucus::UnitId;
use clap::{ArgGroup, Args};
use headquarters::{DeskRequest, ImageInfo, ScanRelease};
use mailbox::photo;
use serde::Serialize;
use tlog::{Hash, SignedNote, b64, sha256};

use super::{desk_failure, read_half_signed, sign_or_save};
use crate::cli::shared::{
    CliError, CliResult, Exit, OrFail, Output, Rows, SignerFlags, SigningSession, file_io,
};

/// Publish a copy of a paper sheet, or take it back; two publishers or reviewers sign.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("what").required(true).args(["copy", "take_back"])),
    group(ArgGroup::new("about").required(true).args(["unit", "note"])),
    after_help = "\
The results page shows the copy with the precinct. First cover every name and signature in it with
a solid colour, because everybody can see the whole file. The command draws transparent areas
black, removes the picture's location and the model of the phone, and saves the result for you to
look at before you sign. It refuses a copy on which nothing is covered. The original photograph
stays at headquarters.

If you find a name on a published copy, take it back; one signature is enough.

Examples:
  tally scan P-0001 --of photo.jpg --copy covered.png --key publisher-1.key --key publisher-2.key
  tally scan P-0001 --of photo.jpg --copy covered.png --key publisher-1.key --sign-only scan.note
  tally scan --note scan.note --copy covered.png --key publisher-2.key        # at another machine
  tally scan P-0001 --of photo.jpg --take-back --key publisher-1.key"
)]
pub(crate) struct Scan {
    /// The precinct or satellite.
    #[arg(requires = "of")]
    unit: Option<String>,
    /// The photograph: its file, or its hash as the results page shows it.
    #[arg(long, value_name = "FILE|SHA256")]
    of: Option<String>,
    /// The copy with covered names.
    #[arg(long, value_name = "FILE")]
    copy: Option<PathBuf>,
    /// Stop publishing the copy; one signature is enough.
    #[arg(long)]
    take_back: bool,
    /// The file that another person signed with --sign-only.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["of", "take_back"])]
    note: Option<PathBuf>,
    #[command(flatten)]
    signers: SignerFlags,
}

impl Scan {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let desks = self.signers.options.remote.network.desk_client()?;
        let picture = match &self.copy {
            Some(file) => {
                let covered_jpeg = photo::covered_jpeg(&file_io::read(file)?);
                let what = format!("cannot use `{}`", file.display());
                Some(covered_jpeg.or_fail(Exit::Usage, what)?)
            }
            None => None,
        };
        let info_of = |picture| ImageInfo::of(photo::MEDIA_TYPE, picture);
        let copy_info = picture.as_deref().map(info_of);
        let session = self.signers.open(output).await?;
        let (release, signatures) = match (&self.note, &self.unit, &self.of) {
            (Some(file), ..) => {
                let (release, signatures) =
                    read_half_signed::<ScanRelease>(file, &session.election, |it| &it.genesis)?;
                if release.copy != copy_info {
                    let what = "the signed file names another copy";
                    let advice = "give the same file in --copy as the other person";
                    return Err(CliError::usage(what).advise(advice));
                }
                output.say(&format!("a copy of the sheet of {}", release.unit));
                (release, signatures)
            }
            (None, Some(unit), Some(original_file_or_hash)) => {
                let unit = &session.unit_id(unit).await?;
                let release = new_release(&session, unit, original_file_or_hash, copy_info)?;
                (release, Vec::new())
            }
            (None, ..) => return Err(CliError::usage("give the precinct and --of")),
        };
        if let (Some(file), Some(picture)) = (&self.copy, &picture) {
            refuse_original(file, picture, self.of.as_deref(), &release)?;
            save_preview(&session, picture)?;
        }
        let question = if self.take_back {
            "Take the copy back?"
        } else {
            "Are all names and signatures covered in that file?"
        };
        let next_command = |note: &str| format!("tally scan --note {note} --copy FILE --key FILE");
        match sign_or_save(&session, question, &release, signatures, next_command)? {
            Some(note) => send(output, &desks, &note, picture.as_deref()).await,
            None => Ok(Exit::Done),
        }
    }
}

/// Refuses a copy that is the photograph in the signed text, or looks like the original's file.
fn refuse_original(
    copy_file: &Path,
    picture: &[u8],
    original_file_or_hash: Option<&str>,
    release: &ScanRelease,
) -> CliResult<()> {
    let hash = b64::encode_hash(&sha256(&file_io::read(copy_file)?));
    let is_same_file = release.original == hash;
    let original = original_file_or_hash.and_then(|file| std::fs::read(file).ok());
    let original = original.and_then(|bytes| photo::upright_jpeg(&bytes).ok());
    if is_same_file || original.is_some_and(|original| photo::look_alike(&original, picture)) {
        let file = copy_file.display();
        let what = format!("nothing is covered in `{file}`: it shows the original photograph");
        return Err(CliError::usage(what).advise(
            "paint over every name and signature, save the picture, and give it in --copy",
        ));
    }
    Ok(())
}

/// Saves the exact file that everybody will see, and tells the signer where it is.
fn save_preview(session: &SigningSession, picture: &[u8]) -> CliResult<()> {
    let name = format!("copy-{:.12}.jpg", sha256(picture).to_hex());
    let file = session.outbox.disk().path().join(name);
    file_io::replace(&file, picture)?;
    let file = file.display();
    let message = format!("Everybody will see exactly this file; open it now:\n  {file}");
    session.explain(&message);
    Ok(())
}

#[derive(Serialize)]
struct ScanJson {
    #[serde(skip_serializing_if = "Option::is_none")]
    copy: Option<String>,
}

async fn send(
    output: Output,
    desks: &DeskClient,
    note: &SignedNote,
    picture: Option<&[u8]>,
) -> CliResult {
    let signature_count = note.signatures().len();
    let note = String::from_utf8_lossy(note.bytes()).into_owned();
    let answer = desks.ask(None, &DeskRequest::Scan { note }).await;
    answer.map_err(|error| {
        if matches!(&error, DeskError::Refused { code, .. } if code == "not_recorded") {
            let what = "no report of this precinct names this photograph; nothing was changed";
            return CliError::new(Exit::Refused, what)
                .advise("give in --of the very file that was sent with the report");
        }
        desk_failure("nothing was changed", &error)
    })?;
    let mut result = ScanJson { copy: None };
    if let Some(picture) = picture {
        let upload = desks.send_image(picture).await;
        let hash = upload.map_err(|error| desk_failure("the copy was not sent", &error))?;
        result.copy = Some(hash.to_hex());
    }
    let headline = match (picture, signature_count) {
        (None, _) => "The copy is taken back. Caches may show it for another hour.",
        (Some(_), 1) => {
            "The copy waits for a second person, who signs it at headquarters or with --note."
        }
        (Some(_), _) => {
            "The copy is released. Everybody sees it while the precinct's results are published."
        }
    };
    let text = || Rows::of(&result).text_under(headline);
    output.print_result("tally.scan/v1", &result, text)
}

fn new_release(
    session: &SigningSession,
    unit: &UnitId,
    original_file_or_hash: &str,
    copy: Option<ImageInfo>,
) -> CliResult<ScanRelease> {
    let original = match Hash::from_hex(original_file_or_hash) {
        Some(hash) => hash,
        None => sha256(&file_io::read(original_file_or_hash.as_ref())?),
    };
    Ok(ScanRelease {
        election: session.election.id().to_string(),
        genesis: b64::encode_hash(session.election.genesis()),
        unit: unit.to_string(),
        original: b64::encode_hash(&original),
        copy,
        time: session.new_header().time.get().saturating_mul(1_000),
    })
}

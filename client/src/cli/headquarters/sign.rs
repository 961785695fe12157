//! `tally sign`: adds a signature to an act that another person signed first.

use std::path::{Path, PathBuf};

use clap::builder::Resettable;
use clap::{Args, Id};
use cluster_client::text_repair::repair_text;
use headquarters::{ScanRelease, Signable as _};
use proto::v1::GetEffectRequest;
use receipt::Leaf;
use receipt::leaf::RosterEdit;
use tlog::SignedNote;

use super::certify;
use crate::cli::shared::confirm_and_send::{Acts, PendingAct};
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, Output, RulingReaderFlag, SignerFlags, SigningSession,
    current_report, effect, file_io, warn,
};

/// Show a signed act, add a signature, and send it.
#[derive(Debug, Args)]
#[command(after_help = "\
The first person signs with --sign-only FILE and gives you the file, on a memory stick or in any
other way. It is not secret, and any change would make its signature invalid. This command shows
its content, signs it and sends it. If the act has all its signatures, leave --key out to send it
unchanged.

Examples:
  tally publish --all --reason 'first results' --key publisher-1.key --sign-only all.note
  tally sign all.note --key publisher-2.key
  tally sign new.note new.revoke.note --key registrar-2.key
  tally sign all.note --dry-run                       # only shows its content")]
#[command(mut_arg("keys", |keys| keys.required_unless_present(Resettable::<Id>::Reset)))]
pub(crate) struct SignNote {
    /// The files, as --sign-only or `tally key replace` wrote them. They are signed one after the other.
    #[arg(required = true, value_name = "FILE")]
    notes: Vec<PathBuf>,
    /// With --yes: sign a publication although the planned time of the first results has not come.
    #[arg(long)]
    early: bool,
    #[command(flatten)]
    reader: RulingReaderFlag,
    #[command(flatten)]
    signers: SignerFlags,
}

impl SignNote {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        if self.notes.len() > 1 && self.signers.options.sign_only.is_some() {
            let what = "--sign-only cannot write several acts to one file";
            return Err(CliError::usage(what).advise("sign each file with a separate command"));
        }
        let notes = self.notes.iter().map(|file| read_acts(file, self.early));
        let notes = notes.collect::<CliResult<Vec<_>>>()?;
        let mut session = self.signers.open_with_locked_keys(output).await?;
        let mut exit = Exit::Done;
        for acts in &notes {
            if let Leaf::Ruling(_) = acts.first.leaf {
                session.read_with(self.reader.read_key.as_deref())?;
            }
            // If one note is refused, continue with the others: a stolen key must be revoked.
            let act_exit = add_signature(&mut session, acts).await?;
            exit = Exit::first_failure([exit, act_exit]);
            // If a unit was not added, the keys that follow could go to another unit with its id.
            let adds_unit = matches!(&acts.first.leaf, Leaf::Roster(it) if matches!(it.edit, RosterEdit::Add(_)));
            if adds_unit && act_exit != Exit::Done && notes.len() > 1 {
                warn("the precinct is not added, so the acts after it were not signed or sent");
                break;
            }
        }
        Ok(exit)
    }
}

/// Reads a file with one note, or with a publish or hold and the same act for scopes within it.
fn read_acts(file: &Path, may_be_early: bool) -> CliResult<Acts> {
    let not_a_note = || {
        CliError::usage(format!("`{}` is not a signed act", file.display()))
            .advise("copy the file again that --sign-only wrote, without changes")
    };
    let parse_act = |bytes: &[u8]| {
        let note = SignedNote::parse(bytes).map_err(|error| not_a_note().caused_by(&error))?;
        if note.text().starts_with(ScanRelease::FIRST_LINE) {
            let what = format!("`{}` releases a scanned sheet", file.display());
            return Err(CliError::usage(what)
                .advise("sign it with `tally scan --note FILE --copy FILE --key FILE`"));
        }
        let leaf = Leaf::parse(&note).map_err(|error| not_a_note().caused_by(&error))?;
        let signatures = note.signatures().to_vec();
        Ok(PendingAct { leaf, signatures })
    };
    let bytes = file_io::read(file)?;
    let repaired = repair_text(&bytes);
    let notes = split_notes(&repaired);
    let mut acts = notes.iter().map(|note| parse_act(note));
    let first = acts.next().ok_or_else(not_a_note)??;
    let for_narrower_scopes = acts.collect::<CliResult<Vec<PendingAct>>>()?;
    // The signer is shown only the scopes of the others, so nothing else in them may differ.
    let kind_and_reason = |leaf: &Leaf| {
        let gate = effect::as_publish_or_hold(leaf)?;
        Some((leaf.kind(), gate.reason.clone()))
    };
    let is_like_first = |act: &PendingAct| {
        kind_and_reason(&act.leaf).is_some_and(|it| Some(it) == kind_and_reason(&first.leaf))
    };
    if !for_narrower_scopes.iter().all(is_like_first) {
        return Err(not_a_note().why("it has several different acts"));
    }
    Ok(Acts {
        first,
        for_narrower_scopes,
        allows_early_publish: may_be_early,
    })
}

/// Splits a file into notes. A note ends with its signature lines.
fn split_notes(bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut notes: Vec<Vec<u8>> = Vec::new();
    let mut was_signature = false;
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        let is_signature = line.starts_with("\u{2014} ".as_bytes());
        match notes.last_mut() {
            Some(note) if is_signature || !was_signature => note.extend_from_slice(line),
            Some(_) | None => notes.push(line.to_vec()),
        }
        was_signature = is_signature;
    }
    notes
}

async fn add_signature(session: &mut SigningSession, acts: &Acts) -> CliResult {
    let election = &session.election;
    let leaf = &acts.first.leaf;
    let is_of_election =
        |act: &PendingAct| act.leaf.is_of_election(election.id(), election.genesis());
    if !acts.all().all(is_of_election) {
        let advice =
            "check the bundle or the fingerprint; a rehearsal's act is valid only in the rehearsal";
        return Err(CliError::usage("this act belongs to another election").advise(advice));
    }
    let signatures = acts.first.signatures.iter();
    let names = signatures.map(|line| &line.name).joined(" and ");
    session.output.say(&format!("signed so far by {names}"));
    let is_publish_or_hold = effect::as_publish_or_hold(leaf).is_some();
    if !is_publish_or_hold && !matches!(leaf, Leaf::Amend(_) | Leaf::Enrol(_) | Leaf::Ruling(_)) {
        session.unlock_read_key().await?;
    }
    certify::show_certified(session, leaf).await?;
    if let Leaf::Submission(report) = leaf
        && session.is_settled(&report.unit).await
    {
        warn(current_report::SETTLED_WARNING);
    }
    let question = if session.keys.is_empty() {
        "Send it unchanged?"
    } else {
        "Sign and send it?"
    };
    let request = GetEffectRequest {
        with_named: !acts.for_narrower_scopes.is_empty(),
        ..GetEffectRequest::default()
    };
    let effect = session
        .preview_effect(leaf, &acts.first.signatures, request)
        .await?;
    session
        .confirm_and_send(question, acts, effect.as_ref())
        .await
}

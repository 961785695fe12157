//! `tally key replace`: replaces a lost or stolen key on the night. One command makes the new key, enrols it, and signs
//! and sends the acts, which need two registrars.
//!
//! The new key is enrolled before the old one is revoked. Otherwise replacing one of two registrars would leave too few
//! to sign.

use std::path::{Path, PathBuf};

use caucus::{ElectionId, Slot};
use clap::Args;
use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::shell;
use files::keyfile::SecretKey;
use files::whole::{Access, Unfinished};
use receipt::Leaf;
use receipt::leaf::{Earlier, Enrol, KeyPurpose, KeyReference, Revoke, Role, StatedReason};
use serde::Serialize;
use tlog::{KeyName, SignedNote, SignerKey, VerifierKey};

use super::cards::CardLayout;
use super::{KeyJson, card_text, lookup};
use crate::cli::block_on;
use crate::cli::chair::sheet::unknown_unit;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, Output, Passphrases, ReasonFlag, Rows, SignerFlags,
    SigningSession, container, file_io, secrets, send, sorted_keys, warn,
};

const SCHEMA: &str = "tally.key-replaced/v1";

/// Replace a lost or stolen card or key; two registrars sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The command makes the new key and enrols it in place of the old one. With --stolen it also revokes
the old key: its earlier reports are then in doubt, and their precincts stay under review until
somebody has checked them. The log tells which key is replaced. A precinct's other cards and its
telephone codes stay valid. To replace a person, see `tally enrol --help`.

With two --key the acts are signed and sent. With one, the command writes them beside the new key;
the second registrar signs them with `tally sign`. Until then the old key stays valid.

The holder can make the new key instead with `tally key new`; give its public key in --verifier.

Examples:
  tally key replace --unit P-0001 --print-card card.pdf --reason 'card lost, seen in person' \\
      --key registrar-1.key --key registrar-2.key
  tally key replace --unit P-0001 --stolen --out new.key --print-card card.pdf \\
      --reason 'car broken into' --key registrar-1.key     # then on the other machine:
  tally sign new.note new.revoke.note --key registrar-2.key
  tally key replace --role operator --person operator-2 --out operator-2.new.key \\
      --reason 'laptop left in a taxi' --key registrar-1.key --key registrar-2.key")]
pub(crate) struct ReplaceKey {
    /// The precinct of the old key.
    #[arg(long, conflicts_with = "role")]
    unit: Option<String>,
    /// The slot: `a` for the chair, `b` for the sealed spare, `s` for the secretary.
    #[arg(long, value_parser = super::parse_slot, default_value = "a", conflicts_with = "role")]
    slot: Slot,
    /// The role of the old key: admin, observer, operator, publisher, registrar or reviewer.
    #[arg(long, value_parser = super::parse_role, required_unless_present = "unit", requires = "person")]
    role: Option<Role>,
    /// The owner's name at headquarters.
    #[arg(long, value_name = "NAME", requires = "role")]
    person: Option<String>,
    /// The key was stolen, not only lost: revoke it, and put what it signed in doubt.
    #[arg(long)]
    stolen: bool,
    /// A file with the old public key, needed if several keys have this place.
    #[arg(long, value_name = "FILE")]
    replaces: Option<PathBuf>,
    /// A file with the new public key, if its holder made the key.
    #[arg(long, value_name = "FILE", conflicts_with = "out")]
    verifier: Option<PathBuf>,
    #[command(flatten)]
    new_files: NewKeyFiles,
    #[command(flatten)]
    why: ReasonFlag,
    #[command(flatten)]
    signers: SignerFlags,
}

/// The files for a key that is made here.
#[derive(Debug, Args)]
struct NewKeyFiles {
    /// The file for the new secret key; it must not exist.
    #[arg(long, value_name = "FILE", required_unless_present_any = ["verifier", "print_card"])]
    out: Option<PathBuf>,
    /// Print the new key's card to this PDF; it must not exist.
    #[arg(long, value_name = "FILE", conflicts_with = "verifier")]
    print_card: Option<PathBuf>,
    #[command(flatten)]
    layout: CardLayout,
    #[command(flatten)]
    encryption: secrets::Encryption,
    /// A file with the passphrase for the new key. Without it, the command asks twice.
    #[arg(long, value_name = "FILE", requires = "out", conflicts_with = "plain")]
    new_passphrase_file: Option<PathBuf>,
}

#[derive(Serialize)]
struct ReplacementJson<'a> {
    place: String,
    #[serde(flatten)]
    key: KeyJson,
    #[serde(skip_serializing_if = "Option::is_none")]
    replaces: Option<String>,
    stolen: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    key_file: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    card: Option<&'a str>,
}

#[derive(Serialize)]
struct SentJson<'a> {
    #[serde(flatten)]
    replacement: ReplacementJson<'a>,
    #[serde(serialize_with = "sorted_keys")]
    sent: Vec<send::SendResult>,
}

#[derive(Serialize)]
struct HalfSignedJson<'a> {
    #[serde(flatten)]
    replacement: ReplacementJson<'a>,
    notes: Option<Vec<&'a str>>,
    signers: Vec<&'a str>,
}

impl ReplaceKey {
    pub(crate) fn run(mut self: Box<Self>, output: Output) -> CliResult {
        // If a second signature is missing, the notes are written beside the new key.
        let stem = self.new_files.out.as_ref().or(self.verifier.as_ref());
        if let Some(stem) = stem.or(self.new_files.print_card.as_ref()) {
            self.signers
                .write_to_file_if_one_signer(&stem.with_extension("note"));
        }
        let paths = [
            &self.new_files.out,
            &self.new_files.print_card,
            &self.signers.options.sign_only,
        ];
        for file in paths.into_iter().flatten() {
            let advice = "choose another file; keys and signed acts are never overwritten";
            file_io::expect_absent(file, advice)?;
        }
        block_on(self.replace(output))
    }

    async fn replace(self, output: Output) -> CliResult {
        let mut session = self.signers.open(output).await?;
        let unit = session.optional_unit_id(self.unit.as_deref()).await?;
        let owner = super::key_purpose(unit.map(|it| (it, self.slot)), self.role)?;
        let name = key_name(session.election.id(), &owner, self.person.as_deref())?;
        let old_key = match &self.replaces {
            Some(file) => Some(KeyReference::from(&file_io::read_verifier(file)?)),
            None => current_key(&session, &owner, &name, self.stolen).await?,
        };
        let (new_key, verifier) = if let Some(file) = &self.verifier {
            (None, check_name(file_io::read_verifier(file)?, &name)?)
        } else {
            let key = SignerKey::from_seed(name, SystemRandom.card_seed());
            let verifier = key.verifier().clone();
            (Some(key), verifier)
        };
        let new_files = self.new_files;
        let card = new_files.card(&session, &owner, new_key.as_ref()).await?;
        let mut leaves = vec![Leaf::Enrol(Enrol {
            header: session.new_header(),
            purpose: owner.clone(),
            key: verifier.clone(),
            replaces: old_key.clone(),
            reason: self.why.reason.clone(),
        })];
        if self.stolen {
            leaves.push(revocation(&session, old_key.as_ref(), self.why.reason)?);
        }
        confirm(&session, &leaves).await?;
        if session.options.dry_run {
            for leaf in &leaves {
                session.sign_and_send(leaf).await?;
            }
            return Ok(Exit::Done);
        }

        let notes = sign(&mut session, &leaves, new_key.as_ref(), old_key.as_ref())?;
        let replacement = ReplacementJson {
            place: owner_text(&owner),
            key: KeyJson::new(&verifier),
            replaces: old_key.map(|old_key| old_key.id.to_string()),
            stolen: self.stolen,
            key_file: new_files.out.as_deref().and_then(Path::to_str),
            card: new_files.print_card.as_deref().and_then(Path::to_str),
        };
        let files = match new_key {
            Some(key) => new_files.begin(output, key, card)?,
            None => Vec::new(),
        };
        match &session.options.sign_only {
            Some(file) => save_half_signed(&session, file, &notes, files, replacement),
            None => send(&session, &notes, &files, replacement).await,
        }
    }
}

/// Shows the acts with their effects, and asks about the first, which is the enrolment.
async fn confirm(session: &SigningSession, leaves: &[Leaf]) -> CliResult<()> {
    for leaf in leaves {
        session.check_signers(leaf, &[])?;
        session.print_leaf(leaf);
        session.print_effect(leaf).await;
    }
    if let Some(enrolment) = leaves.first() {
        let question = "Make the new key and sign these acts?";
        session.confirm_act(question, enrolment).await?;
    }
    Ok(())
}

impl NewKeyFiles {
    async fn card(
        &self,
        session: &SigningSession,
        owner: &KeyPurpose,
        key: Option<&SignerKey>,
    ) -> CliResult<Option<Vec<u8>>> {
        let Some(key) = key.filter(|_| self.print_card.is_some()) else {
            return Ok(None);
        };
        let election = &session.election;
        let card = match owner {
            KeyPurpose::Slot { unit, slot } => {
                let current = session.current_unit(unit).await;
                let unit = current.ok_or_else(|| unknown_unit(unit))?;
                let urls = self.layout.addresses(election)?;
                let contacts = (urls.as_ref(), self.layout.telephone.number(election));
                card_text::unit_card(election, &unit, *slot, key, contacts)
            }
            KeyPurpose::Role(role) => card_text::role_card(election, *role, key),
        };
        self.layout.draw(&[card]).map(Some)
    }

    /// Writes the key and its card. They must be finished before a note leaves the program, so that no leaf names a key
    /// that was lost.
    fn begin(
        &self,
        output: Output,
        key: SignerKey,
        card: Option<Vec<u8>>,
    ) -> CliResult<Vec<Unfinished>> {
        let mut files = Vec::new();
        if let Some(out) = &self.out {
            let passphrases = Passphrases {
                files: self.new_passphrase_file.iter().cloned().collect(),
            };
            let hint = "the holder of the new key chooses its passphrase";
            let passphrase = self.encryption.passphrase(output, &passphrases, hint)?;
            container::expect_persistent(out)?;
            let text = secrets::key_text(&SecretKey::Signer(key), passphrase.as_ref())?;
            files.push(file_io::begin_file(out, text.as_bytes(), Access::Owner)?);
        }
        if let Some((file, card)) = self.print_card.as_ref().zip(card) {
            files.push(file_io::begin_file(file, &card, Access::Owner)?);
            output.say("print the card, seal it, and delete its file");
        }
        Ok(files)
    }
}

/// Signs the enrolment and the revocation. When the revocation is sent, the old key is no longer valid. A registrar who
/// replaces her own key therefore signs the revocation with the new one.
fn sign(
    session: &mut SigningSession,
    leaves: &[Leaf],
    new_key: Option<&SignerKey>,
    old_key: Option<&KeyReference>,
) -> CliResult<Vec<SignedNote>> {
    let mut notes = Vec::new();
    for leaf in leaves {
        notes.push(session.sign(leaf, Vec::new())?);
        if let (Some(new_key), Some(old_key)) = (new_key, old_key) {
            session.replace_key(old_key, new_key);
        }
    }
    Ok(notes)
}

/// Sends the notes one after the other. All are saved before the first is sent, so that none is lost if this machine
/// stops. A stolen key must be revoked even if the new one is refused.
async fn send(
    session: &SigningSession,
    notes: &[SignedNote],
    files: &[Unfinished],
    replacement: ReplacementJson<'_>,
) -> CliResult {
    file_io::finish_files(files)?;
    for (index, note) in notes.iter().enumerate() {
        let saved = send::save(&session.outbox, note);
        if saved.is_err() && index == 0 {
            // No note names the new key, and its files would stop the next run.
            for file in files {
                let _ = std::fs::remove_file(file.target());
            }
        }
        saved?;
    }
    let mut results = Vec::new();
    for note in notes {
        results.push(session.send(note).await?);
    }
    let is_in_force = results.first().is_some_and(|it| it.exit == Exit::Done);
    let headline = if is_in_force {
        "The new key is valid, and a key that it replaces is not. A precinct's telephone codes stay valid."
    } else {
        "The key is not replaced yet."
    };
    let mut lines = vec![Rows::of(&replacement).text_under(headline)];
    for (act, result) in ["the new key", "the revocation"].iter().zip(&results) {
        lines.push(format!("{act}: {}", result.message));
    }
    let exit = Exit::first_failure(results.iter().map(|result| result.exit));
    let result = SentJson {
        replacement,
        sent: results,
    };
    let text = || lines.join("\n");
    session.output.print_result(SCHEMA, &result, text)?;
    Ok(exit)
}

/// Writes the notes for the second registrar: `new.note` and `new.revoke.note`.
fn save_half_signed(
    session: &SigningSession,
    file: &Path,
    notes: &[SignedNote],
    mut files: Vec<Unfinished>,
    replacement: ReplacementJson<'_>,
) -> CliResult {
    let note_files = [file.to_owned(), file.with_extension("revoke.note")];
    let mut paths = Vec::new();
    for (note, path) in notes.iter().zip(&note_files) {
        files.push(file_io::begin_file(path, note.bytes(), Access::Everyone)?);
        paths.push(shell::quote_path(path));
    }
    file_io::finish_files(&files)?;
    let keys = session.keys.iter();
    let written_files = note_files.iter().take(notes.len());
    let result = HalfSignedJson {
        replacement,
        notes: written_files.map(|it| it.to_str()).collect(),
        signers: keys.map(|key| key.verifier().name().as_str()).collect(),
    };
    let headline = format!(
        "Signed once. Until a second registrar signs, the old key stays valid. On that registrar's machine, run\n  \
         `tally sign {} --key FILE`",
        paths.join(" ")
    );
    let text = || Rows::of(&result).without(&["notes"]).text_under(&headline);
    session.output.print_result(SCHEMA, &result, text)
}

fn owner_text(owner: &KeyPurpose) -> String {
    match owner {
        KeyPurpose::Slot { unit, slot } => format!("slot {slot} of {unit}"),
        KeyPurpose::Role(role) => format!("role {role}"),
    }
}

fn revocation(
    session: &SigningSession,
    old_key: Option<&KeyReference>,
    reason: StatedReason,
) -> CliResult<Leaf> {
    let old_key = old_key.ok_or_else(|| {
        let what = "this place has no key, so none can be revoked";
        CliError::usage(what).advise("give the stolen public key with --replaces FILE")
    })?;
    Ok(Leaf::Revoke(Revoke {
        header: session.new_header(),
        key: old_key.clone(),
        earlier: Earlier::Doubt,
        reason,
    }))
}

async fn current_key(
    session: &SigningSession,
    owner: &KeyPurpose,
    name: &KeyName,
    is_stolen: bool,
) -> CliResult<Option<KeyReference>> {
    let leaves = lookup::fetch_leaves(session.output, session.connections.as_ref()).await;
    let owner_keys = lookup::current_keys(&session.election, &leaves, owner);
    let has_name = |key: &&KeyReference| key.name == *name;
    let matching_keys: Vec<&KeyReference> = owner_keys.iter().filter(has_name).collect();
    match (matching_keys.as_slice(), owner) {
        ([key], _) => {
            if is_stolen && let Some(predecessor) = lookup::undoubted_predecessor(&leaves, key) {
                let new_id = key.id;
                let old_id = predecessor.id;
                warn(&format!(
                    "this revokes {new_id}, which has replaced {old_id} already. If {old_id} is the stolen key, \
                     run `tally revoke --key-id {old_id} --doubt` instead; otherwise what it signed keeps counting"
                ));
            }
            Ok(Some((*key).clone()))
        }
        ([], KeyPurpose::Slot { .. }) => {
            session.output.say("this place has no key now");
            Ok(None)
        }
        ([], KeyPurpose::Role(role)) => {
            let names = owner_keys.iter().map(|key| &key.name).joined(", ");
            let failure = CliError::usage(format!("`{name}` is not a key of role {role}"));
            let why = format!("the role's keys are {names}");
            let advice = "give the person's name as listed there; `tally enrol` adds a person";
            Err(failure.why(why).advise(advice))
        }
        (keys, _) => {
            let failure = CliError::usage("this place has more than one key");
            let advice = "revoke the surplus key with `tally revoke --key-id ID`, or give the lost one with --replaces FILE";
            Err(failure.why(keys.iter().joined(", ")).advise(advice))
        }
    }
}

/// The name of a place's key. `person` may be a name at headquarters or the whole name of the key.
fn key_name(election: &ElectionId, owner: &KeyPurpose, person: Option<&str>) -> CliResult<KeyName> {
    let name = match (owner, person) {
        (KeyPurpose::Slot { unit, slot }, _) => format!("{election}/{unit}/{slot}"),
        (KeyPurpose::Role(_), Some(name)) if name.starts_with(&format!("{election}/")) => {
            name.to_owned()
        }
        (KeyPurpose::Role(_), Some(person)) => format!("{election}/hq/{person}"),
        (KeyPurpose::Role(_), None) => return Err(super::no_owner()),
    };
    super::key_name(&name)
}

/// Checks the name of a key that was made elsewhere. It must be the name of its place, because the key is looked up by
/// it.
fn check_name(key: VerifierKey, name: &KeyName) -> CliResult<VerifierKey> {
    if key.name() == name {
        return Ok(key);
    }
    let what = format!("the new key is named {}, not {name}", key.name());
    Err(CliError::usage(what).advise("make it again with the same --unit and --slot, or --person"))
}

//! `tally key`: makes personal keys, prints them as cards, and reads cards.

pub(super) mod added_unit;
mod card_text;
mod cards;
pub(super) mod lookup;
mod replace;

use std::path::PathBuf;

use caucus::{ElectionId, Slot, UnitId};
use clap::{Args, Subcommand};
use cluster_client::random::{Random as _, SystemRandom};
use files::keyfile::SecretKey;
use files::whole::{self, Access};
use receipt::leaf::{KeyPurpose, Role};
use serde::Serialize;
use tlog::{KeyName, SignerKey, VerifierKey};

use crate::cli::shared::{CliError, CliResult, Output, Passphrases, Rows, file_io, secrets};

/// Print the chairs' cards, replace a lost card, and make personal keys.
#[derive(Debug, Subcommand)]
#[command(after_help = "\
A key is a file that is encrypted with a passphrase; with --plain it is one line of text. Only its
owner can read it. Give the public key to the registrars, who enrol it. The secret key never
leaves the machine.")]
pub(crate) enum KeyCommand {
    New(NewKey),
    Show(ShowKey),
    Encrypt(Encrypt),
    Cards(cards::KeyCards),
    FromCard(cards::FromCard),
    Replace(Box<replace::ReplaceKey>),
}

/// Make a new secret key and print its public key.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  tally key new --election caucus-2028 --unit P-0001 --slot a --out P-0001.key
  tally key new --election caucus-2028 --person operator-7 --out operator-7.key

The file has the public key as plain text and the secret key as encrypted PKCS#8
(scrypt and AES-256). The passphrase is typed twice or read from a file; it is never an argument.")]
pub(crate) struct NewKey {
    /// The election's name.
    #[arg(long, value_name = "NAME")]
    election: ElectionId,
    /// The precinct that the key reports for.
    #[arg(long, requires = "slot", conflicts_with = "person")]
    unit: Option<UnitId>,
    /// The slot: `a` for the chair, `b` for the sealed spare, `s` for the secretary.
    #[arg(long, value_parser = parse_slot)]
    slot: Option<Slot>,
    /// The person's name at headquarters, for the key of a role.
    #[arg(long, required_unless_present = "unit", value_name = "NAME")]
    person: Option<String>,
    /// The file for the secret key; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    encryption: secrets::Encryption,
    #[command(flatten)]
    passphrases: Passphrases,
}

/// Encrypt a plain key file with a passphrase, in place.
#[derive(Debug, Args)]
pub(crate) struct Encrypt {
    /// A plain secret key file.
    file: PathBuf,
    #[command(flatten)]
    passphrases: Passphrases,
}

/// Show the owner of a key without showing the secret.
#[derive(Debug, Args)]
pub(crate) struct ShowKey {
    /// A secret key file.
    file: PathBuf,
}

/// A public key, the same for every command here.
#[derive(Serialize)]
struct KeyJson {
    name: String,
    id: String,
    verifier: String,
}

impl KeyJson {
    fn new(key: &VerifierKey) -> Self {
        Self {
            name: key.name().as_str().to_owned(),
            id: key.id().to_string(),
            verifier: key.to_string(),
        }
    }

    fn print(&self, output: Output) -> CliResult {
        output.print_result("tally.key/v1", self, || Rows::of(self).text())
    }
}

/// Prints only the public key, which people give to the registrars.
fn print_public_key(output: Output, key: &VerifierKey) -> CliResult {
    output.print_result("tally.key/v1", &KeyJson::new(key), || key.to_string())
}

fn key_name(name: &str) -> CliResult<KeyName> {
    KeyName::parse(name).map_err(|_| {
        CliError::usage(format!("`{name}` cannot be the name of a key"))
            .advise("names have no spaces, no `+` and at most 128 characters")
    })
}

impl KeyCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            KeyCommand::New(new) => new.run(output),
            KeyCommand::Show(show) => show.run(output),
            KeyCommand::Encrypt(encrypt) => encrypt.run(output),
            KeyCommand::Cards(cards) => cards.run(output),
            KeyCommand::FromCard(card) => card.run(output),
            KeyCommand::Replace(replace) => replace.run(output),
        }
    }
}

impl NewKey {
    fn run(self, output: Output) -> CliResult {
        let name = match (&self.unit, self.slot, &self.person) {
            (Some(unit), Some(slot), _) => format!("{}/{unit}/{slot}", self.election),
            (_, _, Some(person)) => format!("{}/hq/{person}", self.election),
            (_, _, None) => return Err(no_owner()),
        };
        let name = key_name(&name)?;
        file_io::expect_absent(&self.out, "choose another file; keys are never overwritten")?;
        let key = SecretKey::Signer(SignerKey::from_seed(name, SystemRandom.card_seed()));
        self.encryption
            .write_key(output, &self.passphrases, &self.out, &key)?;
        let file = self.out.display();
        output.say(&format!("the secret key is in {file}; keep it secret"));
        print_public_key(output, key.verifier())
    }
}

impl ShowKey {
    fn run(self, output: Output) -> CliResult {
        let file = secrets::read(&self.file)?;
        KeyJson::new(file.verifier()).print(output)
    }
}

impl Encrypt {
    fn run(self, output: Output) -> CliResult {
        let file = secrets::read(&self.file)?;
        if file.is_sealed() {
            let what = format!("`{}` is encrypted already", self.file.display());
            return Err(CliError::usage(what));
        }
        let failure = |error| secrets::key_file_error(&self.file, &error);
        let key = file.open(None).map_err(failure)?;
        let text = secrets::seal(&key, &self.passphrases.new_passphrase(output)?)?;
        whole::replace(&self.file, text.as_bytes(), Access::Owner)
            .map_err(file_io::write_error_for(&self.file))?;
        output.say("the disk or a copy may still contain the unencrypted key");
        print_public_key(output, key.verifier())
    }
}

pub(super) fn key_purpose(
    slot: Option<(UnitId, Slot)>,
    role: Option<Role>,
) -> CliResult<KeyPurpose> {
    let slot = slot.map(|(unit, slot)| KeyPurpose::Slot { unit, slot });
    slot.or_else(|| role.map(KeyPurpose::Role))
        .ok_or_else(no_owner)
}

fn no_owner() -> CliError {
    CliError::usage("the owner of the key was not given")
}

pub(super) fn parse_slot(text: &str) -> Result<Slot, &'static str> {
    Slot::parse(text).ok_or("a slot is a, b or s")
}

pub(super) fn parse_role(text: &str) -> Result<Role, &'static str> {
    Role::parse(text)
        .filter(|role| *role != Role::Authority)
        .ok_or("a role is admin, observer, operator, publisher, reader, registrar or reviewer")
}

//! The key holders' folders. A holder makes her keys on this computer, or on her own and hands in their public lines.

use std::path::PathBuf;

use cluster_client::random::{Random as _, SystemRandom};
use files::keyfile::{self, SecretKey};
use files::whole::Access;
use receipt::leaf::Role;
use serde::{Deserialize, Serialize};
use setup::hosting::READ_KEY_FILE;
use tlog::{KeyName, SignerKey, VerifierKey};

use super::answers::Holder;
use super::next_step::{NextStep, SETUP_COMPUTER, Stage, THIS_OR_OWN_COMPUTER};
use super::{Setup, SetupRun, manifest};
use crate::cli::guided::folder::Folder;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, OrFail, Output, container, file_io, input_files, secrets,
};

pub(super) const MARKER_FILE: &str = "holder.toml";

#[derive(Debug, Serialize, Deserialize)]
struct HolderMarker {
    election: String,
    holder: Holder,
}

impl SetupRun<'_> {
    /// Writes `people.txt`, or says whose keys are missing.
    pub(super) fn collect_keys(&self) -> CliResult<Option<NextStep>> {
        self.import_public_keys()?;
        if self.keyless_holders().next().is_some() {
            Stage::HolderKeys.announce(self.output);
        }
        for holder in self.keyless_holders() {
            let dir = self.folder_of(holder);
            let marker = self.marker(holder);
            dir.write_toml(MARKER_FILE, &marker)?;
            let readme = format!(
                include_str!("holder.txt"),
                name = holder.name,
                id = holder.id,
                election = marker.election
            );
            dir.write("README.txt", readme)?;
            if self.confirm_presence(holder, "to choose a passphrase")? {
                for (role, key) in marker.make_keys(self.options, self.output, &dir)? {
                    self.folder
                        .write(&public_key_file(holder, role), format!("{key}\n"))?;
                }
            }
        }
        let absent: Vec<&Holder> = self.keyless_holders().collect();
        if !absent.is_empty() {
            return Ok(Some(self.missing_keys_step(&absent)));
        }
        let lines = self
            .holder_roles()
            .map(|(holder, role)| Ok(format!("key {role} {}\n", self.public_key(holder, role)?)));
        let lines = lines.chain(self.reader_key_line().transpose());
        self.folder
            .write("people.txt", lines.collect::<CliResult<String>>()?)?;
        Ok(None)
    }

    /// Under an embargo: the line of the key with which the backup service reads. It makes the key once.
    fn reader_key_line(&self) -> CliResult<Option<String>> {
        const PUBLIC_KEY_FILE: &str = "public/backup-reader.pub";
        let rules = input_files::read_rules(&self.folder.path("rules.txt"))?;
        if !rules.has_embargo() {
            return Ok(None);
        }
        if !self.folder.has(PUBLIC_KEY_FILE) {
            let key = new_key(&format!("{}/hq/backup-reader", self.answers.election))?;
            let public = format!("{}\n", key.verifier());
            let secret = SecretKey::Signer(key).to_plain();
            self.folder.write(READ_KEY_FILE, secret)?;
            self.folder.write(PUBLIC_KEY_FILE, public)?;
            self.output.say(&format!(
                "{} is not encrypted and reads all figures under the embargo; it is for the backup service",
                self.folder.quoted_path(READ_KEY_FILE)
            ));
        }
        let key = self.folder.read(PUBLIC_KEY_FILE)?;
        Ok(Some(format!("key reader {key}")))
    }

    fn missing_keys_step(&self, absent_holders: &[&Holder]) -> NextStep {
        let mut instructions = vec![
            "Run this again when they are here:".to_owned(),
            format!("  {}", self.resume_command()),
        ];
        for Holder { name, id, .. } in absent_holders {
            let folder = self.folder.quoted_path(&format!("holders/{id}"));
            instructions.extend([
                format!("Or send {name} the folder {folder}. On that computer:"),
                format!("  tally election setup {id}"),
            ]);
        }
        instructions.extend(self.hand_in_instructions());
        let count = absent_holders.len();
        let total = self.answers.holders.len();
        NextStep {
            state: vec![format!("{count} of {total} key holders have no keys yet.")],
            stage: Stage::HolderKeys,
            who: join_names(absent_holders, " and "),
            location: THIS_OR_OWN_COMPUTER.to_owned(),
            instructions,
        }
    }

    pub(super) fn in_person_instructions(&self) -> [String; 2] {
        let advice = "Run this again when they are here. Add --keys DIR for a holder's folder on a memory stick:";
        [advice.to_owned(), format!("  {}", self.resume_command())]
    }

    pub(super) fn hand_in_instructions(&self) -> [String; 2] {
        [
            "Then, here, with each file that comes back:".to_owned(),
            format!("  {} --hand-in FILE", self.resume_command()),
        ]
    }

    /// Takes the public lines of `--hand-in`. Signatures are taken when the manifest is drafted.
    fn import_public_keys(&self) -> CliResult<()> {
        for file in &self.options.hand_in {
            let text = file_io::read_text(file)?;
            if signature_lines(&text).next().is_some() {
                continue;
            }
            let words = text.split_whitespace();
            let keys: Vec<_> = words.filter_map(|it| VerifierKey::parse(it).ok()).collect();
            if keys.is_empty() {
                let what = format!("`{}` has no public key and no signature", file.display());
                return Err(CliError::usage(what)
                    .advise("hand in the file that the holder's command named"));
            }
            keys.iter()
                .try_for_each(|key| self.import_public_key(key))?;
        }
        Ok(())
    }

    fn import_public_key(&self, key: &VerifierKey) -> CliResult<()> {
        let name = key.name().as_str();
        let owner = self
            .holder_roles()
            .find(|(holder, role)| self.marker(holder).key_name(*role) == name);
        let (holder, role) = owner.ok_or_else(|| {
            let what = format!("`{name}` is not the key of a holder of this election");
            let election = &self.answers.election;
            CliError::usage(what).why(format!("their keys are named {election}/hq/HOLDER-ROLE"))
        })?;
        let file = public_key_file(holder, role);
        if self.public_key(holder, role).is_ok_and(|it| it != *key) {
            let what = format!("{} has other keys already", holder.name);
            return Err(CliError::usage(what).advise(format!(
                "if the holder confirms the new ones, delete {} and hand the file in again",
                self.folder.quoted_path(&format!("public/{}", holder.id))
            )));
        }
        self.output.say(&format!(
            "{}: {role} key {}; compare this id by telephone",
            holder.name,
            key.id()
        ));
        self.folder.write(&file, format!("{key}\n"))
    }

    /// The file of the holder's key, if it is on this computer and the holder is here to open it.
    pub(super) fn find_local_key(
        &self,
        holder: &Holder,
        role: Role,
        purpose: &str,
    ) -> CliResult<Option<PathBuf>> {
        let key = self.public_key(holder, role)?;
        let moved_folders = self.options.keys.iter().map(Folder::at);
        let folders = moved_folders.chain([self.folder_of(holder)]);
        let mut files = folders.map(|folder| folder.path(&key_file(role)));
        let is_hers = |file: &PathBuf| keyfile::read(file).is_ok_and(|it| *it.verifier() == key);
        match files.find(is_hers) {
            Some(file) if self.confirm_presence(holder, purpose)? => Ok(Some(file)),
            Some(_) | None => Ok(None),
        }
    }

    fn confirm_presence(&self, holder: &Holder, purpose: &str) -> CliResult<bool> {
        let has_file = !self.options.passphrase_source(&holder.id).files.is_empty();
        let question = format!("Is {} here {purpose}?", holder.name);
        Ok(has_file || self.output.ask_yes_no(&question)?)
    }

    pub(super) fn holders_of(&self, role: Role) -> Vec<&Holder> {
        let holders = self.answers.holders.iter();
        holders.filter(|it| it.roles.contains(&role)).collect()
    }

    pub(super) fn public_key(&self, holder: &Holder, role: Role) -> CliResult<VerifierKey> {
        file_io::read_verifier(&self.folder.path(&public_key_file(holder, role)))
    }

    fn folder_of(&self, holder: &Holder) -> Folder {
        Folder::at(self.folder.path(&format!("holders/{}", holder.id)))
    }

    fn holder_roles(&self) -> impl Iterator<Item = (&Holder, Role)> {
        let holders = self.answers.holders.iter();
        holders.flat_map(|holder| holder.roles.iter().map(move |role| (holder, *role)))
    }

    fn keyless_holders(&self) -> impl Iterator<Item = &Holder> {
        let holders = self.answers.holders.iter();
        holders.filter(|holder| {
            let mut roles = holder.roles.iter();
            roles.any(|role| !self.folder.has(&public_key_file(holder, *role)))
        })
    }

    fn marker(&self, holder: &Holder) -> HolderMarker {
        HolderMarker {
            election: self.answers.election.clone(),
            holder: holder.clone(),
        }
    }
}

impl Setup {
    /// The part of a holder who works on her own computer: makes her keys, or signs if the folder has a manifest.
    pub(super) fn run_holder_step(&self, output: Output, dir: &Folder) -> CliResult<NextStep> {
        let marker: HolderMarker = dir.read_toml(MARKER_FILE)?;
        let holder @ Holder { name, id, .. } = &marker.holder;
        let mut state = Vec::new();
        let (stage, file, text) = if dir.has(manifest::CEREMONY_DIR) {
            self.require_passphrase_source(output, id)?;
            let key = dir.path(&key_file(Role::Authority));
            manifest::sign(self, output, dir, holder, &key)?;
            state.push(format!("{name} has signed."));
            let text = manifest::holder_signatures(dir, holder)?;
            (Stage::Signatures, format!("signatures-{id}.txt"), text)
        } else {
            container::expect_persistent(dir.root())?;
            let mut lines = Vec::new();
            for (role, key) in marker.make_keys(self, output, dir)? {
                lines.push(format!("key {role} {key}\n"));
                state.push(format!("{name}: {role} key {}", key.id()));
            }
            let text = lines.concat();
            (Stage::HolderKeys, format!("public-{id}.txt"), text)
        };
        dir.write(&file, text)?;
        let path = dir.quoted_path(&file);
        Ok(NextStep {
            state,
            stage,
            who: "the person who sent you this folder".to_owned(),
            location: SETUP_COMPUTER.to_owned(),
            instructions: vec![
                format!("Send back {path}, which has no secret. Keep the rest. That person runs:"),
                format!("  tally election setup FOLDER --hand-in {file}"),
            ],
        })
    }
}

impl HolderMarker {
    /// As `tally key new --person HOLDER-ROLE` names it.
    fn key_name(&self, role: Role) -> String {
        format!("{}/hq/{}-{role}", self.election, self.holder.id)
    }

    /// Makes the keys that the folder lacks, and returns the public halves of all.
    fn make_keys(
        &self,
        options: &Setup,
        output: Output,
        dir: &Folder,
    ) -> CliResult<Vec<(Role, VerifierKey)>> {
        let Holder { name, id, roles } = &self.holder;
        let missing = roles.iter().filter(|role| !dir.has(&key_file(**role)));
        let missing: Vec<&Role> = missing.collect();
        if !missing.is_empty() {
            output.say(&format!(
                "{name} chooses a passphrase of 8 or more characters. Nobody can recover it."
            ));
            let passphrase = options.new_passphrase(output, id)?;
            let sealed_keys = missing.into_iter().map(|role| {
                let key = SecretKey::Signer(new_key(&self.key_name(*role))?);
                let text = secrets::seal(&key, &passphrase)?;
                Ok((key_file(*role), text, Access::Owner))
            });
            // An interruption between two keys could leave them with different passphrases.
            file_io::add_files(dir.root(), sealed_keys.collect::<CliResult<Vec<_>>>()?)?;
        }
        let read_public_key = |role: &Role| {
            let key = secrets::read(&dir.path(&key_file(*role)))?;
            Ok((*role, key.verifier().clone()))
        };
        roles.iter().map(read_public_key).collect()
    }
}

fn new_key(name: &str) -> CliResult<SignerKey> {
    let name = KeyName::parse(name).or_fail(Exit::Usage, "the key cannot be named")?;
    Ok(SignerKey::from_seed(name, SystemRandom.card_seed()))
}

pub(super) fn join_names(holders: &[&Holder], separator: &str) -> String {
    holders.iter().map(|holder| &holder.name).joined(separator)
}

/// The lines of a note or of a handed-in file that are signatures.
pub(super) fn signature_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines()
        .map(str::trim)
        .filter(|line| line.starts_with("\u{2014} "))
}

pub(super) fn key_file(role: Role) -> String {
    format!("{role}.key")
}

/// Public keys are kept apart, because holders take their folders with them.
fn public_key_file(holder: &Holder, role: Role) -> String {
    format!("public/{}/{role}.pub", holder.id)
}

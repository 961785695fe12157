//! Signs and sends an act: the flags that all acts share, the keys, and the steps that `confirm_and_send` puts in order.
//!
//! The act is described in plain words before it is signed. If an act needs two signers, give two `--key` on one
//! machine, or use `--sign-only` on the first machine and `tally sign` on the second.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use caucus::{ElectionRules, GroupId, Roster, Unit, UnitId};
use clap::Args;
use cluster_client::connection::Connections;
use cluster_client::disk::Directory;
use cluster_client::outbox::Outbox;
use cluster_client::{Client, chair, shell};
use proto::v1::{ActEffect, ActToSign, Warning};
use receipt::leaf::{KeyReference, StatedReason};
use receipt::{Election, Header, Leaf};
use serde::Serialize;
use tlog::{SignatureLine, SignedNote, SignerKey};

use super::send::{self, SendResult};
use super::signers::{self, NoteSigners};
use super::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, OutboxFolder, Output, Passphrases,
    RetryFlag, SessionKey, Wording, current_report, describe, file_io, key_card, sorted_keys,
    trust,
};

/// The keys that sign, and the options for sending.
#[derive(Debug, Args)]
pub(crate) struct SignerFlags {
    /// A signer's secret key; give it once for each signer.
    #[arg(
        long = "key",
        env = "TALLY_KEY",
        value_name = "FILE",
        required_unless_present = "cards"
    )]
    pub(crate) keys: Vec<PathBuf>,
    /// Sign with a key's card, which the prompt asks for. Give the name on the card, or only the precinct for its chair.
    #[arg(long = "card", value_name = "NAME")]
    pub(crate) cards: Vec<String>,
    #[command(flatten)]
    pub(crate) options: SendOptions,
}

/// The options for signing and sending.
#[derive(Debug, Args)]
pub(crate) struct SendOptions {
    /// Show what would be signed, but sign and send nothing.
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Sign into this new file and send nothing. The second person adds a signature with `tally sign`.
    #[arg(long, value_name = "FILE", conflicts_with = "dry_run")]
    pub(crate) sign_only: Option<PathBuf>,
    /// Sign and send without asking.
    #[arg(long, short)]
    pub(crate) yes: bool,
    #[command(flatten)]
    pub(crate) retry: RetryFlag,
    #[command(flatten)]
    pub(crate) remote: NetworkAndBundleFlags,
    #[command(flatten)]
    pub(crate) outbox: OutboxFolder,
    #[command(flatten)]
    pub(crate) passphrases: Passphrases,
}

/// The reason for an act.
#[derive(Debug, Args)]
pub(crate) struct ReasonFlag {
    /// The reason, in one line. It is public for ever, so it takes no telephone number, mail address or volunteer's name.
    #[arg(long, value_parser = parse_reason)]
    pub(crate) reason: StatedReason,
}

/// An opened election with the keys that sign, the outbox, and the connections if nodes were given.
pub(crate) struct SigningSession {
    pub(crate) output: Output,
    pub(crate) options: SendOptions,
    pub(crate) keys: Vec<SessionKey>,
    pub(crate) election: Arc<Election>,
    pub(crate) connections: Option<Connections>,
    pub(crate) outbox: Outbox<Directory>,
    is_reachable: bool,
}

impl SignerFlags {
    /// If only one person signs here, writes to this file instead of sending, as --sign-only does.
    pub(crate) fn write_to_file_if_one_signer(&mut self, file: &Path) {
        let options = &mut self.options;
        if self.keys.len().saturating_add(self.cards.len()) == 1 && !options.dry_run {
            options.sign_only.get_or_insert_with(|| file.to_owned());
        }
    }

    /// Reads the keys and opens the election, for a command that reads figures.
    pub(crate) async fn open(self, output: Output) -> CliResult<SigningSession> {
        let mut session = self.open_with_locked_keys(output).await?;
        session.unlock_read_key().await?;
        Ok(session)
    }

    /// As [`Self::open`], without asking for a passphrase. Under an embargo the session may then read no figures.
    pub(crate) async fn open_with_locked_keys(self, output: Output) -> CliResult<SigningSession> {
        let read = |path: &PathBuf| SessionKey::read(output, &self.options.passphrases, path);
        let keys = self.keys.iter().map(read).collect::<CliResult<_>>()?;
        let mut session = self.options.open(output, keys).await?;
        if self.cards.len() > 1 && !output.can_ask() {
            return Err(CliError::usage("standard input can have only one card")
                .advise("run the command at a terminal, where it asks for each card"));
        }
        for card in &self.cards {
            let key = key_card::read_signer(output, &session.election, card)?;
            session.keys.push(key.into());
        }
        if session.keys.first().is_some_and(|key| !key.is_locked()) {
            session.use_first_key_for_reads()?;
        }
        Ok(session)
    }
}

impl SendOptions {
    pub(crate) async fn open(
        self,
        output: Output,
        keys: Vec<SessionKey>,
    ) -> CliResult<SigningSession> {
        let outbox = self.outbox.open()?;
        let (verified_election, connections, is_reachable) =
            trust::open_for_sending(output, &self.remote, outbox.disk().path()).await?;
        if verified_election.election.kind() == receipt::ElectionKind::Rehearsal {
            output.say("REHEARSAL: nothing sent here counts");
        }
        Ok(SigningSession {
            output,
            options: self,
            keys,
            election: verified_election.election,
            connections,
            outbox,
            is_reachable,
        })
    }
}

impl SigningSession {
    pub(crate) fn new_header(&self) -> Header {
        chair::header_now(&self.election)
    }

    pub(crate) fn first_key(&self) -> CliResult<&SignerKey> {
        let key = self.keys.first();
        key.ok_or_else(|| CliError::usage("no key was given"))?
            .open(self.output)
    }

    /// Asks for the first key's passphrase if figures can only be read with it.
    pub(crate) async fn unlock_read_key(&mut self) -> CliResult<()> {
        let is_locked = self.keys.first().is_some_and(SessionKey::is_locked);
        let may_need_key = is_locked && self.rules().has_embargo();
        let Some(connections) = self.reachable_connections().filter(|_| may_need_key) else {
            return Ok(());
        };
        let night = connections.night_state().await;
        if night.is_ok_and(|it| !it.embargoed) {
            return Ok(());
        }
        self.output.say(
            "the figures are under embargo, so reading them needs your key; this signs no act",
        );
        self.use_first_key_for_reads()
    }

    /// Under an embargo, reads figures with the key in this file from now on.
    pub(crate) fn read_with(&mut self, file: Option<&Path>) -> CliResult<()> {
        if let Some(file) = file.filter(|_| self.rules().has_embargo()) {
            let key = self.options.passphrases.open_signer(self.output, file)?;
            self.connections = self.connections.take().map(|it| it.reading_with(&key));
        }
        Ok(())
    }

    fn use_first_key_for_reads(&mut self) -> CliResult<()> {
        let key = self.first_key()?;
        self.connections = self.connections.clone().map(|it| it.reading_with(key));
        Ok(())
    }

    /// The signatures of the keys here. It asks for the passphrases that are still missing.
    pub(crate) fn sign_text(&self, text: &str) -> CliResult<Vec<SignatureLine>> {
        let sign = |key: &SessionKey| Ok(key.open(self.output)?.sign(text));
        self.keys.iter().map(sign).collect()
    }

    pub(crate) fn rules(&self) -> &ElectionRules {
        self.election.latest_version().rules()
    }

    pub(crate) fn roster(&self) -> &Roster {
        self.election.latest_version().roster()
    }

    /// The election's names on a screen; with `--json`, the released wording.
    pub(crate) fn wording(&self) -> Wording {
        if self.output.json {
            Wording::for_json()
        } else {
            Wording::from_rules(self.rules())
        }
    }

    /// As [`Self::wording`], for texts with times.
    pub(crate) async fn wording_with_zone(&self) -> Wording {
        let network = &self.options.remote.network;
        self.wording().with_zone_of(network).await
    }

    pub(crate) fn leaf_lines(&self, leaf: &Leaf) -> Vec<String> {
        describe::leaf_lines(leaf, &self.election, &self.wording())
    }

    /// Refuses an unknown group, because an act about a misspelt group would have no effect.
    pub(crate) fn check_group(&self, group: &GroupId) -> CliResult<()> {
        let rules = self.rules();
        if rules.group(group).is_some() {
            return Ok(());
        }
        let ids = rules.groups().iter().map(|group| &group.id);
        Err(CliError::unknown_name("candidate", group, ids))
    }

    /// The connections, if a node has answered when the session began.
    pub(crate) fn reachable_connections(&self) -> Option<&Connections> {
        self.connections.as_ref().filter(|_| self.is_reachable)
    }

    /// The connections, for a command that cannot work without nodes. `what` is its failure.
    pub(crate) fn require_connections(&self, what: &str) -> CliResult<&Connections> {
        let advice = "give --nodes host:port,… or set TALLY_NODES";
        let connections = self.connections.as_ref();
        connections.ok_or_else(|| CliError::usage(what).advise(advice))
    }

    /// A unit with the changes of the night, such as a merge. If no node knows better, it is the bundle's.
    pub(crate) async fn current_unit(&self, id: &UnitId) -> Option<Unit> {
        let current = match self.reachable_connections() {
            Some(connections) => current_report::fetch_unit(connections, id).await,
            None => Ok(None),
        };
        let current = trust::or_warn(current, "whether the precinct was changed tonight").flatten();
        current.or_else(|| self.roster().unit(id).cloned())
    }

    /// Whether a node says that a report for this unit would wait for reviewers.
    pub(crate) async fn is_settled(&self, id: &UnitId) -> bool {
        let Some(connections) = self.reachable_connections() else {
            return false;
        };
        let trace = connections.unit_trace(id, true).await;
        let trace = trust::or_warn(trace, "whether this report will wait for reviewers");
        trace.flatten().is_some_and(|trace| trace.wire.settled)
    }

    /// The signers of this leaf, checked as far as the bundle has their keys.
    pub(crate) fn check_signers(
        &self,
        leaf: &Leaf,
        earlier: &[SignatureLine],
    ) -> CliResult<NoteSigners> {
        let may_be_partial = self.options.sign_only.is_some() || self.options.dry_run;
        signers::check(&self.election, leaf, earlier, &self.keys, may_be_partial)
    }

    /// Describes a leaf in plain words. In a dry run the description is part of the result instead.
    pub(crate) fn print_leaf(&self, leaf: &Leaf) {
        if !self.options.dry_run {
            self.explain(&self.leaf_lines(leaf).join("\n"));
        }
    }

    /// The output for facts that a person needs to answer the question: `--quiet` does not hide them.
    pub(crate) fn prompt_output(&self) -> Output {
        let will_ask = !self.options.yes && self.output.can_ask();
        self.output.with_quiet(self.output.quiet && !will_ask)
    }

    pub(crate) fn explain(&self, text: &str) {
        self.prompt_output().say(text);
    }

    /// Continues only if the answer is yes, by flag or from a person.
    pub(crate) fn confirm(&self, question: &str) -> CliResult<()> {
        if self.options.yes || self.options.dry_run || self.output.ask_yes_no(question)? {
            return Ok(());
        }
        Err(self.output.declined_failure(
            "nothing was signed and nothing was sent",
            "repeat the command with --yes to sign without a question",
        ))
    }

    /// Signs a leaf and sends it. With `--dry-run` or `--sign-only` it sends nothing and returns `None`.
    pub(crate) async fn sign_and_send(&self, leaf: &Leaf) -> CliResult<Option<SendResult>> {
        let signers = self.check_signers(leaf, &[])?;
        if self.options.dry_run {
            self.print_dry_run(leaf, &self.leaf_lines(leaf), &signers, None)?;
            return Ok(None);
        }
        let note = self.sign(leaf, Vec::new())?;
        if let Some(file) = &self.options.sign_only {
            self.write_notes(file, leaf, &[note], &signers)?;
            return Ok(None);
        }
        self.send(&note).await.map(Some)
    }

    /// The signed note of a leaf: the existing signatures and those of the keys here.
    pub(crate) fn sign(&self, leaf: &Leaf, earlier: Vec<SignatureLine>) -> CliResult<SignedNote> {
        self.check_contact_details(leaf)?;
        let text = leaf.text();
        let signatures = [earlier, self.sign_text(&text)?].concat();
        let what = "this act cannot be signed";
        let note = SignedNote::assemble(&text, signatures).or_fail(Exit::Usage, what)?;
        // If a node would refuse the note as malformed, report it here, where it can be fixed.
        Leaf::parse(&note).or_fail(Exit::Usage, what)?;
        Ok(note)
    }

    pub(crate) fn replace_key(&mut self, old: &KeyReference, new: &SignerKey) {
        let is_old = |key: &&mut SessionKey| KeyReference::from(key.verifier()) == *old;
        for key in self.keys.iter_mut().filter(is_old) {
            *key = SignerKey::from_seed(new.verifier().name().clone(), new.seed()).into();
        }
    }

    pub(crate) async fn send(&self, note: &SignedNote) -> CliResult<SendResult> {
        self.send_with_output(self.output, note).await
    }

    pub(crate) async fn send_with_output(
        &self,
        output: Output,
        note: &SignedNote,
    ) -> CliResult<SendResult> {
        let first_name = send::entry_name(note)?;
        let is_new = matches!(self.outbox.note(&first_name), Ok(None));
        let is_waiting = !is_new && matches!(self.outbox.has_receipt(&first_name), Ok(false));
        let name = send::save(&self.outbox, note)?;
        let Some(connections) = &self.connections else {
            let mut result = SendResult::unsent(&self.outbox, &name, note).with_attempts(0);
            result.add_line("Send it with `tally outbox send`.");
            return Ok(result);
        };
        output.say("saved in the outbox; sending");
        let client = Client::new(connections.clone(), Arc::clone(&self.election));
        let client = if is_waiting {
            client.sending_waiting_notes()
        } else {
            client.sending_new_notes(is_new)
        };
        let mut result =
            send::deliver(&self.outbox, &client, &name, note, self.options.retry).await?;
        let refusal_code = result.refusal.as_ref().map(|refusal| refusal.code.as_str());
        if refusal_code == Some("too_few_signers") {
            let file = shell::quote_path(self.outbox.disk().path().join(format!("{name}.note")));
            result.add_line("  a second person must sign this with");
            result.add_line(&format!("  `tally sign {file} --key FILE`"));
        }
        Ok(result)
    }

    pub(super) fn print_dry_run(
        &self,
        leaf: &Leaf,
        description: &[String],
        signers: &NoteSigners,
        answer: Option<&ActEffect>,
    ) -> CliResult {
        let result = PlannedJson {
            subject: SubjectJson::new(leaf),
            says: description,
            warnings: answer.map_or_default(|it| it.warnings.as_slice()),
            acts: answer.map_or_default(|it| it.acts.as_slice()),
            signers: &signers.names,
            signers_needed: signers.needed,
            text: leaf.text(),
        };
        self.output.print_result("tally.planned/v1", &result, || {
            let description = description.join("\n");
            let signers = signers.describe();
            format!("{description}\nwould be signed by {signers}; nothing was signed and nothing was sent")
        })
    }

    /// Writes notes into one file for the next signer, one after the other.
    pub(super) fn write_notes(
        &self,
        file: &Path,
        leaf: &Leaf,
        notes: &[SignedNote],
        signers: &NoteSigners,
    ) -> CliResult {
        let bytes: Vec<&[u8]> = notes.iter().map(SignedNote::bytes).collect();
        file_io::write_new(file, &bytes.concat())?;
        if matches!(leaf, Leaf::Publish(_) | Leaf::Hold(_) | Leaf::Close(_)) {
            self.output.say("both publishers need key files for this act; a signature at /desk does not count for it");
        }
        let result = SignedJson {
            subject: SubjectJson::new(leaf),
            note: file.to_str(),
            signers: &signers.names,
            signers_needed: signers.needed,
        };
        self.output.print_result("tally.signed/v1", &result, || {
            let file = shell::quote_path(file);
            let next_step = if signers.names.len() < signers.needed {
                format!("`tally sign {file} --key FILE` on the next signer's machine")
            } else {
                format!("`tally sign {file}` sends it; it needs no further signature")
            };
            let signers = signers.describe();
            format!("signed by {signers}; nothing was sent\n  next {next_step}")
        })
    }
}

#[derive(Serialize)]
struct PlannedJson<'a> {
    #[serde(flatten)]
    subject: SubjectJson,
    says: &'a [String],
    #[serde(
        skip_serializing_if = "<[_]>::is_empty",
        serialize_with = "sorted_keys"
    )]
    warnings: &'a [Warning],
    #[serde(
        skip_serializing_if = "<[_]>::is_empty",
        serialize_with = "sorted_keys"
    )]
    acts: &'a [ActToSign],
    signers: &'a [String],
    signers_needed: usize,
    text: String,
}

#[derive(Serialize)]
struct SignedJson<'a> {
    #[serde(flatten)]
    subject: SubjectJson,
    note: Option<&'a str>,
    signers: &'a [String],
    signers_needed: usize,
}

#[derive(Serialize)]
struct SubjectJson {
    act: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
}

impl SubjectJson {
    fn new(leaf: &Leaf) -> Self {
        Self {
            act: leaf.kind().to_string(),
            unit: leaf.unit().map(ToString::to_string),
        }
    }
}

pub(crate) fn parse_reason(text: &str) -> Result<StatedReason, &'static str> {
    StatedReason::parse(text)
        .ok_or("a reason has 1 to 200 ASCII characters on one line, and no accents")
}

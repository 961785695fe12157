//! The steps of every act: describe it, show its effect, ask, sign, send, and report the state.

use caucus::Refusal;
use cluster_client::chair;
use futures::stream::{self, StreamExt as _};
use proto::v1::{ActEffect, GetEffectRequest, Warning};
use proto::warning::Code;
use receipt::Leaf;
use receipt::leaf::{KeyReference, Scope};
use tlog::{SignatureLine, SignedNote, UnixSeconds};

use super::describe::{self, row};
use super::send::{self, SendResult, StateAfterAct};
use super::signers::{NoteSigners, TWO_SIGNERS_ADVICE};
use super::{
    CliError, CliResult, Exit, OrFail, SessionKey, SigningSession, Wording, amendments, effect,
    trust, warn, warnings,
};

const MAX_IN_FLIGHT: usize = 8;

/// A request to read is valid for ten minutes. Dating it back lets this machine's clock be ahead as well as behind.
const BACKDATE_SECONDS: u64 = 240;

/// An act, with the signatures that others have already made.
#[derive(Debug, Clone)]
pub(crate) struct PendingAct {
    pub(crate) leaf: Leaf,
    pub(crate) signatures: Vec<SignatureLine>,
}

#[derive(Debug)]
pub(crate) struct Acts {
    pub(crate) first: PendingAct,
    /// The same publish or hold for counties and units that an earlier act has named.
    pub(crate) for_narrower_scopes: Vec<PendingAct>,
    /// Whether `--yes` also confirms a publication before the planned time.
    pub(crate) allows_early_publish: bool,
}

impl From<Leaf> for PendingAct {
    fn from(leaf: Leaf) -> Self {
        let signatures = Vec::new();
        Self { leaf, signatures }
    }
}

impl Acts {
    pub(crate) fn all(&self) -> impl Iterator<Item = &PendingAct> {
        std::iter::once(&self.first).chain(&self.for_narrower_scopes)
    }
}

impl SigningSession {
    /// Without an answer, it says so.
    pub(crate) async fn effect_of(&self, leaf: &Leaf) -> Option<ActEffect> {
        let answer = self.reachable_connections()?.effect_of(&leaf.text()).await;
        trust::or_warn(answer, "what this act changes")
    }

    /// Asks the nodes for the effect of an act that is about to be signed. `request` has its flags.
    ///
    /// Under an embargo the totals of a publish or hold need a key. Its passphrase is asked for only if the act can be
    /// recorded.
    pub(crate) async fn preview_effect(
        &mut self,
        leaf: &Leaf,
        signatures: &[SignatureLine],
        request: GetEffectRequest,
    ) -> CliResult<Option<ActEffect>> {
        let text = leaf.text();
        let own_keys = self.keys.iter().map(|it| KeyReference::from(it.verifier()));
        let keys = signatures.iter().map(KeyReference::of_line).chain(own_keys);
        let signers = keys.map(|it| format!("{} {}", it.name, it.id)).collect();
        let request = GetEffectRequest {
            text,
            signers,
            ..request
        };
        let Some(connections) = self.reachable_connections() else {
            return Ok(None);
        };
        let answer = connections.ask_any(&request).await.ok();
        let hides_totals = |it: &ActEffect| {
            let is_embargoed = it.before.as_ref().is_some_and(|state| state.embargoed);
            is_embargoed
                && matches!(leaf, Leaf::Publish(_))
                && it.refusal.is_empty()
                && warnings::blocking_warning(it).is_none()
        };
        if !answer.as_ref().is_some_and(hides_totals) {
            return Ok(answer);
        }
        self.unlock_read_key().await?;
        let Some(connections) = self.reachable_connections() else {
            return Ok(answer);
        };
        effect::authenticate_reader(connections, leaf).await;
        let with_totals = connections.ask_any(&request).await;
        Ok(trust::or_warn(with_totals, "which totals this publishes").or(answer))
    }

    pub(crate) async fn confirm_and_send(
        &self,
        question: &str,
        acts: &Acts,
        answer: Option<&ActEffect>,
    ) -> CliResult {
        let leaf = &acts.first.leaf;
        let mut signers = self.check_signers(leaf, &acts.first.signatures)?;
        for act in &acts.for_narrower_scopes {
            self.check_signers(&act.leaf, &act.signatures)?;
        }
        let required_signers = answer.and_then(|it| usize::try_from(it.signers).ok());
        signers.needed = signers.needed.max(required_signers.unwrap_or_default());
        let wording = self.wording_for(leaf, answer).await;
        let description = self.describe(acts, answer, &wording);
        if !self.options.dry_run {
            self.explain(&description.join("\n"));
        }
        match answer {
            Some(answer) => self.check_warnings(answer, &signers, &wording)?,
            None => self.warn_without_answer(leaf),
        }
        self.check_early(acts, answer)?;
        let mut warnings = answer.iter().flat_map(|it| &it.warnings);
        let question = warnings.find_map(warning_question).unwrap_or(question);
        self.confirm_act(question, leaf).await?;
        if self.options.dry_run {
            return self.print_dry_run(leaf, &description, &signers, answer);
        }
        let sign = |act: &PendingAct| self.sign(&act.leaf, act.signatures.clone());
        let notes = acts.all().map(sign).collect::<CliResult<Vec<_>>>()?;
        if let Some(file) = &self.options.sign_only {
            return self.write_notes(file, leaf, &notes, &signers);
        }
        let result = self.send_all(&notes).await?;
        self.with_night_state(result, leaf).await.print(self.output)
    }

    /// The session's wording, with the election's time zone if a warning or a certification has a time.
    async fn wording_for(&self, leaf: &Leaf, answer: Option<&ActEffect>) -> Wording {
        let has_time = |it: &ActEffect| it.warnings.iter().any(|warning| warning.time > 0);
        if describe::is_certification(leaf) || answer.is_some_and(has_time) {
            self.wording_with_zone().await
        } else {
            self.wording()
        }
    }

    fn describe(&self, acts: &Acts, answer: Option<&ActEffect>, wording: &Wording) -> Vec<String> {
        let leaf = &acts.first.leaf;
        let mut description = describe::leaf_lines(leaf, &self.election, wording);
        let for_narrower_scopes = acts.for_narrower_scopes.iter().map(|act| &act.leaf);
        let for_narrower_scopes = for_narrower_scopes.filter_map(effect::as_publish_or_hold);
        let names =
            for_narrower_scopes.map(|act| describe::scope(&self.election, &act.scope, wording));
        let names: Vec<String> = names.collect();
        description.extend((!names.is_empty()).then(|| row("also by name", names.join(", "))));
        // The nodes cannot preview these, because their effect depends on the signer.
        let has_preview = !matches!(leaf, Leaf::Submission(_) | Leaf::Attest(_));
        if has_preview && let Some(answer) = answer {
            description.extend(effect::change_lines(leaf, answer, wording));
        }
        description
    }

    /// Prints what one of several acts changes, for commands that sign and send by themselves. Each effect is that of
    /// the act alone, so only the warnings that stay true are printed.
    pub(crate) async fn print_effect(&self, leaf: &Leaf) {
        if let Some(answer) = &self.effect_of(leaf).await {
            let wording = self.wording_for(leaf, Some(answer)).await;
            let lines = effect::change_lines(leaf, answer, &wording);
            self.explain(&lines.join("\n"));
            let warnings = answer.warnings.iter();
            warnings
                .filter(|it| !it.has_code(Code::FewKeys) && !it.has_code(Code::NoReader))
                .for_each(|it| warnings::print(it, &wording));
        }
    }

    /// Prints the nodes' warnings, and fails if the act must not be signed.
    ///
    /// A script with `--yes` sends an act that will be refused, and gets the nodes' own refusal. A note for a file may
    /// be right by the time it is sent.
    fn check_warnings(
        &self,
        answer: &ActEffect,
        signers: &NoteSigners,
        wording: &Wording,
    ) -> CliResult<()> {
        if let Some(warning) = warnings::blocking_warning(answer) {
            return Err(warnings::failure(warning, wording));
        }
        let options = &self.options;
        let is_script = options.yes && !self.keys.iter().any(SessionKey::is_locked);
        let needed = signers.needed;
        let lacks_signers = signers.names.len() < needed && !answer.recorded;
        if !is_script && !options.dry_run && options.sign_only.is_none() {
            if let Some(refusal) = answer.warnings.iter().find(|it| it.has_code(Code::Refused)) {
                return Err(warnings::failure(refusal, wording));
            }
            if lacks_signers {
                let what = format!("{needed} people must sign this, so nothing was signed");
                return Err(CliError::new(Exit::Refused, what).advise(TWO_SIGNERS_ADVICE));
            }
        }
        if lacks_signers && options.sign_only.is_none() {
            warn(&format!(
                "{needed} people must sign this; {TWO_SIGNERS_ADVICE}"
            ));
        }
        for warning in &answer.warnings {
            warnings::print(warning, wording);
        }
        Ok(())
    }

    /// Enter declines to publish before the planned time, so `--yes` alone does too.
    fn check_early(&self, acts: &Acts, answer: Option<&ActEffect>) -> CliResult<()> {
        let mut warnings = answer.iter().flat_map(|it| &it.warnings);
        let is_early = warnings.any(|it| it.has_code(Code::BeforePlannedTime));
        if is_early && self.options.yes && !self.options.dry_run && !acts.allows_early_publish {
            let what = "the planned time has not come, so nothing was signed";
            return Err(CliError::usage(what).advise("to publish now, add --early"));
        }
        Ok(())
    }

    fn warn_without_answer(&self, leaf: &Leaf) {
        let has_embargo = self.rules().has_embargo();
        if has_embargo && matches!(leaf, Leaf::Publish(_)) {
            warn(
                "if the embargo still lasts, publishing everything ends it: every report becomes public for good",
            );
        }
        if effect::as_publish_or_hold(leaf).is_some_and(|act| !matches!(act.scope, Scope::Unit(_)))
        {
            warn(
                "not checked: no node shows the effect or its warnings; counties and precincts that were published or left out by name stay as they are",
            );
        } else if has_embargo && matches!(leaf, Leaf::Attest(_)) {
            self.output
                .say("your numbers are compared with the report after you have sent them");
        } else if self.connections.is_some() {
            self.output
                .say("not checked: no node shows the effect of this act");
        }
    }

    async fn with_night_state(&self, mut result: SendResult, leaf: &Leaf) -> SendResult {
        if result.state != "receipted" {
            return result;
        }
        if matches!(leaf, Leaf::Amend(_)) {
            let advice = amendments::update_bundle(self, &result);
            result.add_line(&advice);
        }
        if let Some(advice) = amendments::reprint_advice(leaf) {
            result.add_line(&advice);
        }
        if let Some(answer) = self.effect_of(leaf).await {
            result.add_line(&effect::state_lines(&answer).join("\n"));
            // The act is recorded by now, so `before` is the state with it.
            result.state_after = Some(StateAfterAct {
                night: answer.before,
                exceptions: answer.exceptions,
            });
        }
        result
    }

    /// Sends the first note, and then the others. The outcome is the first note's, with the others that have no receipt.
    async fn send_all(&self, notes: &[SignedNote]) -> CliResult<SendResult> {
        let Some((first, narrower_notes)) = notes.split_first() else {
            return Err(CliError::usage("there is nothing to send"));
        };
        let mut result = self.send(first).await?;
        if narrower_notes.is_empty() || result.refusal.is_some() {
            return Ok(result);
        }
        let count = narrower_notes.len();
        if result.state == "waiting" {
            for note in narrower_notes {
                send::save(&self.outbox, note)?;
            }
            result.add_line(&format!("{count} acts by name wait there too."));
            return Ok(result);
        }
        let quiet_output = self.output.with_quiet(true);
        self.output.say(&format!("sending {count} acts by name"));
        let sends =
            stream::iter(narrower_notes).map(|note| self.send_with_output(quiet_output, note));
        let mut outcomes = sends.buffered(MAX_IN_FLIGHT);
        let mut recorded = 0_usize;
        while let Some(outcome) = outcomes.next().await {
            let outcome = outcome?;
            if outcome.exit == Exit::Done {
                recorded = recorded.saturating_add(1);
            } else {
                warn(&outcome.message);
                result.exit = outcome.exit;
            }
        }
        result.add_line(&format!("  by name  {recorded} of {count} recorded"));
        result.by_name = Some(recorded);
        Ok(result)
    }

    /// Asks the question before an act is signed, unless its reason has private data, which the nodes refuse too.
    pub(crate) async fn confirm_act(&self, question: &str, leaf: &Leaf) -> CliResult<()> {
        self.check_contact_details(leaf)?;
        // The nodes compare names only for a key, and its passphrase is asked for after the question.
        if self.keys.first().is_some_and(SessionKey::is_locked) {
            self.confirm(question)?;
            if self.options.dry_run {
                return Ok(());
            }
            return self.check_listed_names(leaf).await;
        }
        self.check_listed_names(leaf).await?;
        self.confirm(question)
    }

    /// Fails for a telephone number or a mail address. It needs no node.
    pub(crate) fn check_contact_details(&self, leaf: &Leaf) -> CliResult<()> {
        if ledger::has_contact_details(leaf, self.rules(), self.roster()) {
            return Err(private_data_error());
        }
        Ok(())
    }

    /// If no node answers now, the nodes compare the names when the act is sent.
    async fn check_listed_names(&self, leaf: &Leaf) -> CliResult<()> {
        let needs_check = leaf.free_text().is_some() && !self.keys.is_empty();
        let Some(connections) = self.reachable_connections().filter(|_| needs_check) else {
            return Ok(());
        };
        let key = self.first_key()?;
        let mut header = self.new_header();
        header.time = UnixSeconds::new(header.time.get().saturating_sub(BACKDATE_SECONDS));
        let note = chair::sign_read_request(header, key)
            .or_fail(Exit::Failed, "cannot ask the nodes about the reason")?;
        let request = GetEffectRequest {
            text: leaf.text(),
            read_request: String::from_utf8_lossy(note.bytes()).into_owned(),
            ..GetEffectRequest::default()
        };
        let connections = connections.clone().reading_with(key);
        let answer = connections.ask_any(&request).await;
        let answer = trust::or_warn(answer, "whether the reason has a listed person's name");
        if answer.is_some_and(|it| it.warnings.iter().any(|it| it.has_code(Code::PrivateData))) {
            return Err(private_data_error());
        }
        Ok(())
    }
}

/// The question for a warning that changes what the act means.
fn warning_question(warning: &Warning) -> Option<&'static str> {
    if warning.has_code(Code::ClosesNight) {
        Some("Close the night and certify these results?")
    } else {
        let is_early = warning.has_code(Code::BeforePlannedTime);
        is_early.then_some("Publish before the planned time?")
    }
}

fn private_data_error() -> CliError {
    CliError::new(Exit::Refused, warnings::NOT_RECORDABLE)
        .why(Refusal::PrivateData.to_string())
        .advise(Refusal::PrivateData.advice())
}

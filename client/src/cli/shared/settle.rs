//! The steps of every act: describe it, show its effect, ask, sign, send, and report the state.

use caucus::Refusal;
use client_core::clock::{Clock as _, SystemClock};
use export::Moment;
use futures::stream::{self, StreamExt as _};
use note::{SignatureLine, SignedNote};
use proto::v1::ActEffect;
use receipt::Leaf;
use receipt::leaf::Scope;

use super::describe::{self, row};
use super::effect::{self, Effect};
use super::send::{self, SendResult};
use super::time::local_in_words;
use super::{Exit, Failure, Outcome, Output, SigningSession, amended, warn};

/// How many acts are on their way at the same time.
const AT_ONCE: usize = 8;

/// An act, with the signatures that others have already made.
#[derive(Debug, Clone)]
pub(crate) struct PendingAct {
    pub(crate) leaf: Leaf,
    pub(crate) before: Vec<SignatureLine>,
}

/// What one confirmation signs.
#[derive(Debug)]
pub(crate) struct Acts {
    pub(crate) first: PendingAct,
    /// The same publish or hold for counties and units that an earlier act has named.
    pub(crate) named: Vec<PendingAct>,
}

impl From<Leaf> for PendingAct {
    fn from(leaf: Leaf) -> Self {
        let before = Vec::new();
        Self { leaf, before }
    }
}

impl Acts {
    /// The first act and the others.
    pub(crate) fn all(&self) -> impl Iterator<Item = &PendingAct> {
        std::iter::once(&self.first).chain(&self.named)
    }

    fn named_scopes(&self) -> Vec<Scope> {
        let gates = self.named.iter().filter_map(|act| effect::gate(&act.leaf));
        gates.map(|gate| gate.scope.clone()).collect()
    }
}

impl SigningSession {
    /// Asks the nodes for the effect of an act.
    pub(crate) async fn effect_of(&self, leaf: &Leaf) -> Option<ActEffect> {
        let (connections, rules) = (self.reached()?, self.rules());
        if rules.has_contests() && rules.embargo().is_some() {
            effect::sign_in(connections, leaf).await;
        }
        effect::fetch(connections, &leaf.text()).await
    }

    /// Describes acts and their effect, asks, signs and sends them, and prints the outcome with the state.
    pub(crate) async fn settle(
        &self,
        question: &str,
        acts: &Acts,
        answer: Option<&ActEffect>,
    ) -> Outcome {
        let leaf = &acts.first.leaf;
        let hands = self.hands(leaf, &acts.first.before)?;
        for act in &acts.named {
            self.hands(&act.leaf, &act.before)?;
        }
        let together = &acts.named_scopes();
        let effect = answer.map(|answer| Effect {
            leaf,
            answer,
            together,
        });
        let mut says = describe::says(leaf, &self.election);
        if !together.is_empty() {
            let scopes = together.iter();
            let names: Vec<String> = scopes
                .map(|scope| describe::scope(&self.election, scope))
                .collect();
            says.push(row("also by name", names.join(", ")));
        }
        says.extend(effect.iter().flat_map(Effect::changes));
        if !self.options.dry_run {
            self.aloud().say(&says.join("\n"));
        }
        self.warn_of(leaf, effect.as_ref())?;
        let planned = self.later_release(leaf, answer);
        if let Some(planned) = &planned {
            warn(&format!(
                "this is EARLY: the release is planned for {planned}"
            ));
        }
        if self.options.dry_run {
            return self.plan(leaf, &says, &hands);
        }
        let closes = effect.as_ref().is_some_and(Effect::closes_to_certify);
        let question = planned.map_or(question, |_| END_EARLY);
        self.confirm(if closes { CLOSE_TOO } else { question })?;
        let notes = acts
            .all()
            .map(|act| self.sign(&act.leaf, act.before.clone()));
        let notes = notes.collect::<Outcome<Vec<_>>>()?;
        if let Some(file) = &self.options.sign_only {
            return self.write(file, leaf, &notes, &hands);
        }
        let sent = self.send_all(&notes).await?;
        self.with_state(sent, leaf).await.tell(self.output)
    }

    /// The planned time in words, if this act would end the embargo before it. Without an answer it may still last.
    fn later_release(&self, leaf: &Leaf, answer: Option<&ActEffect>) -> Option<String> {
        let planned = self.rules().embargo()?;
        let night = answer.and_then(|answer| answer.before.as_ref());
        let ends = publishes_all(leaf) && night.is_none_or(|night| night.embargoed);
        let is_early = SystemClock::start().unix().get() < Moment::of_local(planned)?.unix();
        (ends && is_early).then(|| local_in_words(planned))
    }

    /// Prints what one of several acts changes, for commands that sign and send by themselves.
    pub(crate) async fn say_effect(&self, leaf: &Leaf) {
        if let Some(answer) = &self.effect_of(leaf).await {
            let effect = Effect::alone(leaf, answer);
            self.aloud().say(&effect.changes().join("\n"));
            if !answer.refusal.is_empty() {
                effect.warnings().iter().for_each(|warning| warn(warning));
            } else if let Some(overtaken) = effect.overtaken() {
                warn(&overtaken);
            }
        }
    }

    /// Prints what a signer would not expect. Refuses a certification of outdated totals, an impossible amendment,
    /// and a partial release under an embargo.
    fn warn_of(&self, leaf: &Leaf, effect: Option<&Effect<'_>>) -> Outcome<()> {
        let Some(effect) = effect else {
            let has_embargo = self.rules().embargo().is_some();
            if has_embargo && publishes_all(leaf) {
                warn(&format!(
                    "if results were not published before: {}",
                    effect::ENDS_EMBARGO
                ));
            }
            let is_wide = |gate: &receipt::leaf::Gate| !matches!(gate.scope, Scope::Unit(_));
            if effect::gate(leaf).is_some_and(is_wide) {
                warn(
                    "no node shows the effect; counties and units that were published or withheld by name stay as they are",
                );
            } else if has_embargo && matches!(leaf, Leaf::Attest(_)) {
                self.output
                    .say("your numbers are compared with the report after you have sent them");
            } else if self.connections.is_some() {
                self.output.say("no node shows the effect of this act");
            }
            return Ok(());
        };
        if effect.answer.totals_outdated && !effect.answer.recorded {
            return Err(close_first(
                "the results have changed since the totals in the log",
            ));
        }
        // A signed note would wait in a file or the outbox, and take effect after the embargo.
        if effect.answer.refusal == Refusal::Embargoed.to_string() {
            return Err(Failure::new(
                Exit::Refused,
                "the nodes would refuse this, so nothing was signed",
            )
            .why(&effect.answer.refusal)
            .now(Refusal::Embargoed.advice()));
        }
        if matches!(leaf, Leaf::Amend(_)) && !effect.answer.refusal.is_empty() {
            return Err(Failure::new(
                Exit::Refused,
                "the nodes would refuse this, so nothing was signed",
            )
            .why(&effect.answer.refusal)
            .now("`tally election amend --help` says what can be changed, and until when"));
        }
        effect.warnings().iter().for_each(|warning| warn(warning));
        Ok(())
    }

    /// Adds the state after a recorded act to its outcome.
    async fn with_state(&self, mut sent: SendResult, leaf: &Leaf) -> SendResult {
        if sent.state != "receipted" {
            return sent;
        }
        if matches!(leaf, Leaf::Amend(_)) {
            sent.words = format!("{}\n{}", sent.words, amended::update_bundle(self, &sent));
        }
        if let Some(advice) = amended::advice_on_sheets(leaf) {
            sent.words = format!("{}\n{advice}", sent.words);
        }
        if let Some(answer) = &self.effect_of(leaf).await {
            let effect = Effect::alone(leaf, answer);
            sent.words = format!("{}\n{}", sent.words, effect.state().join("\n"));
            sent.facts = sent
                .facts
                .with("night", &answer.before)
                .with("exceptions", &answer.exceptions);
        }
        sent
    }

    /// Sends the first note, and then the others. The outcome is the first note's, with the others that have no receipt.
    async fn send_all(&self, notes: &[SignedNote]) -> Outcome<SendResult> {
        let Some((first, named)) = notes.split_first() else {
            return Err(Failure::new(Exit::Usage, "there is nothing to send"));
        };
        let mut sent = self.send(first).await?;
        if named.is_empty() || sent.refusal.is_some() {
            return Ok(sent);
        }
        let count = named.len();
        if sent.state == "waiting" {
            for note in named {
                send::keep(&self.outbox, note)?;
            }
            sent.words = format!("{}\n{count} acts by name wait there too.", sent.words);
            return Ok(sent);
        }
        let quiet = Output {
            quiet: true,
            ..self.output
        };
        self.output.say(&format!("sending {count} acts by name"));
        let sending = stream::iter(named).map(|note| self.send_saying(quiet, note));
        let mut outcomes = sending.buffered(AT_ONCE);
        let mut recorded = 0_usize;
        while let Some(outcome) = outcomes.next().await {
            let outcome = outcome?;
            if outcome.exit == Exit::Done {
                recorded = recorded.saturating_add(1);
            } else {
                warn(&outcome.words);
                sent.exit = outcome.exit;
            }
        }
        sent.words = format!("{}\n  by name  {recorded} of {count} recorded", sent.words);
        sent.facts = sent.facts.with("by_name", recorded);
        Ok(sent)
    }
}

const CLOSE_TOO: &str = "Close the night and certify these results?";
const END_EARLY: &str = "End the embargo before the planned time?";

fn publishes_all(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Publish(gate) if gate.scope == Scope::All)
}

/// The failure if there are no current totals to certify.
pub(crate) fn close_first(what: &str) -> Failure {
    Failure::new(Exit::Usage, what)
        .now("two publishers must run `tally close --reason TEXT` first; then begin again with `tally certify`")
}

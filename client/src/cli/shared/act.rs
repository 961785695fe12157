//! A command that signs one act: its flags, the leaf that it makes, and the question before signing.

use std::path::Path;

use clap::{Args, Command};
use proto::v1::{ActEffect, GetEffectRequest};
use receipt::Leaf;
use receipt::leaf::{Gate, Scope};
use tlog::{Hash, LeafHash};

use super::confirm_and_send::{Acts, PendingAct};
use super::{CliResult, Output, SignerFlags, SigningSession, effect, warnings};
use crate::cli::block_on;

/// The parts that differ between acts.
pub(crate) trait ActArgs: Args {
    const QUESTION: &'static str = "Sign and send this?";

    /// Whether making or previewing the act reads figures. Under an embargo that needs the first key's passphrase.
    const READS_FIGURES: bool = true;

    /// What becomes of counties and units that an earlier publish or hold has named.
    fn narrower_scopes(&self) -> NarrowerScopes {
        NarrowerScopes::Keep
    }

    fn may_be_early(&self) -> bool {
        false
    }

    /// The file of a key that reads figures instead of the first signer's.
    fn read_key(&self) -> Option<&Path> {
        None
    }

    /// Makes the leaf to sign. If a person needs more facts to decide, print them here.
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf>;
}

/// What a publish or hold does about narrower scopes with the opposite decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NarrowerScopes {
    /// They stay as they are.
    Keep,
    /// They stay, unless a person at the terminal chooses otherwise.
    Ask,
    /// The same act is signed for each of them.
    Override,
}

/// The flags of one act, and the flags that all acts share.
#[derive(Debug, Args)]
#[command(
    about = act_command::<A>().get_about().cloned().unwrap_or_default(),
    after_help = act_command::<A>().get_after_help().cloned().unwrap_or_default()
)]
pub(crate) struct ActCommand<A: Args> {
    #[command(flatten)]
    pub(crate) act: A,
    #[command(flatten)]
    pub(crate) signers: SignerFlags,
}

/// The act's own help. Without it clap would show the help of the flattened flags.
fn act_command<A: Args>() -> Command {
    A::augment_args(Command::new(""))
}

impl<A: ActArgs> ActCommand<A> {
    pub(crate) fn run(self, output: Output) -> CliResult {
        block_on(async {
            let mut session = self.signers.open_with_locked_keys(output).await?;
            if A::READS_FIGURES {
                session.unlock_read_key().await?;
            }
            session.read_with(self.act.read_key())?;
            let scopes = self.act.narrower_scopes();
            let may_be_early = self.act.may_be_early();
            let leaf = self.act.leaf(&session).await?;
            session.check_signers(&leaf, &[])?;
            let request = |overrides_narrower| GetEffectRequest {
                with_named: overrides_narrower,
                is_new: true,
                ..GetEffectRequest::default()
            };
            let overrides_narrower = scopes == NarrowerScopes::Override;
            let mut answer = session
                .preview_effect(&leaf, &[], request(overrides_narrower))
                .await?;
            if scopes == NarrowerScopes::Ask && ask_to_override(&session, answer.as_ref())? {
                answer = session.preview_effect(&leaf, &[], request(true)).await?;
            }
            let mut acts = pending_acts(&session, leaf, answer.as_ref());
            acts.allows_early_publish = may_be_early;
            session
                .confirm_and_send(A::QUESTION, &acts, answer.as_ref())
                .await
        })
    }
}

fn ask_to_override(session: &SigningSession, answer: Option<&ActEffect>) -> CliResult<bool> {
    let answer =
        answer.filter(|it| it.refusal.is_empty() && warnings::blocking_warning(it).is_none());
    let exceptions = answer.iter().flat_map(|it| &it.exceptions);
    let names: Vec<String> = exceptions.map(ToString::to_string).collect();
    if session.options.yes || session.options.dry_run || names.is_empty() {
        return Ok(false);
    }
    let question = format!("Left out by name: {}. Publish these too?", names.join(", "));
    session.output.ask_yes_no(&question)
}

/// The acts that the nodes have listed. Each names the leaf that its effect was computed with.
fn pending_acts(session: &SigningSession, leaf: Leaf, answer: Option<&ActEffect>) -> Acts {
    let listed_acts = answer.into_iter().flat_map(|it| it.acts.iter().skip(1));
    let base_leaf = answer.and_then(|it| Hash::from_hex(&it.acts.first()?.leaf));
    // Nothing overtakes the other acts, so they keep a random id.
    let is_decision = effect::as_publish_or_hold(&leaf).is_some()
        || matches!(
            leaf,
            Leaf::Review(_)
                | Leaf::Answer(_)
                | Leaf::Void(_)
                | Leaf::Recanvass(_)
                | Leaf::Recount(_)
                | Leaf::CellCorrection(_)
                | Leaf::Roster(_)
                | Leaf::Amend(_)
                | Leaf::Close(_)
        );
    let pending = |leaf: Leaf| match base_leaf.filter(|_| is_decision) {
        Some(base_leaf) => PendingAct::from(leaf.naming_seen_leaf(&LeafHash::from_hash(base_leaf))),
        None => leaf.into(),
    };
    let for_narrower_scopes =
        listed_acts.filter_map(|act| act_for_scope(session, &leaf, &act.scope));
    Acts {
        for_narrower_scopes: for_narrower_scopes.map(pending).collect(),
        first: pending(leaf),
        allows_early_publish: false,
    }
}

/// The same publish or hold for a narrower scope.
fn act_for_scope(session: &SigningSession, leaf: &Leaf, scope: &str) -> Option<Leaf> {
    let gate = Gate {
        header: session.new_header(),
        scope: Scope::parse(scope).filter(|scope| *scope != Scope::All)?,
        reason: effect::as_publish_or_hold(leaf)?.reason.clone(),
    };
    Some(if matches!(leaf, Leaf::Hold(_)) {
        Leaf::Hold(gate)
    } else {
        Leaf::Publish(gate)
    })
}

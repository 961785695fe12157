//! A command that signs one act: its flags, the leaf that it makes, and the question before signing.

use clap::{Args, Command};
use proto::v1::{ActEffect, Exception};
use receipt::Leaf;
use receipt::leaf::{Gate, Scope};

use super::settle::{Acts, PendingAct};
use super::{Outcome, Output, Signers, SigningSession, effect};
use crate::cli::on_network;

/// The parts that differ between acts.
pub(crate) trait Act: Args {
    /// The question before signing.
    const QUESTION: &'static str = "Sign and send this?";

    /// What becomes of counties and units that an earlier publish or hold has named.
    fn named_scopes(&self) -> NamedScopes {
        NamedScopes::Stay
    }

    /// Makes the leaf to sign. If a person needs more facts to decide, print them here.
    async fn leaf(self, session: &SigningSession) -> Outcome<Leaf>;
}

/// What a publish or hold does about narrower scopes with the opposite decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NamedScopes {
    /// They stay as they are.
    Stay,
    /// They stay, unless a person at the terminal chooses otherwise.
    Offer,
    /// The same act is signed for each of them.
    Follow,
}

/// The flags of one act, and the flags that all acts share.
#[derive(Debug, Args)]
#[command(
    about = command::<A>().get_about().cloned().unwrap_or_default(),
    after_help = command::<A>().get_after_help().cloned().unwrap_or_default()
)]
pub(crate) struct SignedAct<A: Args> {
    #[command(flatten)]
    pub(crate) act: A,
    #[command(flatten)]
    pub(crate) signers: Signers,
}

/// The act's own help. Without it clap would show the help of the flattened flags.
fn command<A: Args>() -> Command {
    A::augment_args(Command::new(""))
}

impl<A: Act> SignedAct<A> {
    /// Opens the election, shows the leaf, asks, signs, sends, and prints the outcome.
    pub(crate) fn run(self, output: Output) -> Outcome {
        on_network(async {
            let session = self.signers.open(output).await?;
            let scopes = self.act.named_scopes();
            let leaf = self.act.leaf(&session).await?;
            session.hands(&leaf, &[])?;
            // The log has no act that is later than this new one. A slow clock on this machine would suggest one.
            let effect = session.effect_of(&leaf).await;
            let effect = effect.map(|it| ActEffect { undoes: 0, ..it });
            let exceptions = effect.as_ref().map_or(&[][..], |it| &it.exceptions);
            let named = if follow(&session, scopes, exceptions)? {
                by_name(&session, &leaf, exceptions)
            } else {
                Vec::new()
            };
            let first = leaf.into();
            let acts = Acts { first, named };
            session.settle(A::QUESTION, &acts, effect.as_ref()).await
        })
    }
}

fn follow(
    session: &SigningSession,
    scopes: NamedScopes,
    exceptions: &[Exception],
) -> Outcome<bool> {
    let asks = !session.options.yes && !session.options.dry_run && !exceptions.is_empty();
    match scopes {
        NamedScopes::Offer if asks => {
            let names: Vec<String> = exceptions.iter().map(effect::exception).collect();
            let question = format!("Withheld by name: {}. Publish these too?", names.join(", "));
            session.output.ask(&question)
        }
        NamedScopes::Stay | NamedScopes::Offer => Ok(false),
        NamedScopes::Follow => Ok(true),
    }
}

/// The same publish or hold for each of these scopes.
fn by_name(session: &SigningSession, leaf: &Leaf, exceptions: &[Exception]) -> Vec<PendingAct> {
    let act = |exception: &Exception| {
        let gate = Gate {
            header: session.header(),
            scope: Scope::parse(&exception.scope).filter(|scope| *scope != Scope::All)?,
            reason: effect::gate(leaf)?.reason.clone(),
        };
        Some(if matches!(leaf, Leaf::Hold(_)) {
            Leaf::Hold(gate)
        } else {
            Leaf::Publish(gate)
        })
    };
    let acts = exceptions.iter().filter_map(act);
    acts.map(PendingAct::from).collect()
}

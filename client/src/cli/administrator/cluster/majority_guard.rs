//! Refuses orders that would cost the cluster its majority.

use std::time::Duration;

use admin::members::majority::{VoterLoss, Voters};
use admin::members::{AdminControls, View, poll_until};
use clap::Args;

use super::members::OrderSession;
use crate::cli::shared::{CliError, CliResult, Exit, Output, warn};

/// How long a node that has just started, or a new leader, may take to count.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(3);

/// The flag that overrides the check.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct MajorityGuard {
    /// Do it even if the cluster may lose its majority, which stops reporting.
    #[arg(long)]
    pub(super) force: bool,
}

impl MajorityGuard {
    /// Checks the loss of each of these nodes, one at a time; of every voter if none is given. Without a leader it lets
    /// the order pass, which then fails by itself.
    pub(super) async fn check(
        self,
        session: &OrderSession,
        loss: VoterLoss,
        ids: &[String],
    ) -> CliResult<()> {
        let noun = voters_noun(session.output);
        let poll = async || {
            let view = View::fetch_with_self_test(&session.connections).await;
            let Some(voters) = Voters::of(&view) else {
                return Err(None);
            };
            let mut targets = if ids.is_empty() { &voters.healthy } else { ids }.iter();
            match targets.find(|id| voters.is_endangered_by(loss, id)) {
                Some(id) => Err(Some((id.clone(), voters.describe_as(noun)))),
                None => Ok(()),
            }
        };
        let outcome = poll_until(SETTLE_TIMEOUT, poll).await;
        let Err(Some((id, voter_summary))) = outcome else {
            return Ok(());
        };
        let what = format!("without {id} the healthy {noun} are no majority");
        if self.force {
            warn(&format!("{what} ({voter_summary})"));
            return Ok(());
        }
        let advice = match loss {
            VoterLoss::Replacement => {
                "replace or start the other node first; --force skips this check"
            }
            VoterLoss::Stop | VoterLoss::Removal => {
                "start, resume or fix the other node first; --force goes on, and stops reporting"
            }
        };
        let failure = CliError::new(Exit::Unhealthy, format!("{what}; nothing was changed"));
        Err(failure.why(voter_summary).advise(advice))
    }
}

/// Ends a drain again if the other nodes do not work without this one. That can show only under a new leader.
pub(super) async fn undo_drain_if_unsafe(
    output: Output,
    controls: &AdminControls<'_>,
    id: &str,
) -> CliResult<()> {
    let poll = async || match Voters::of(&View::fetch_with_self_test(controls.connections).await) {
        Some(voters) if voters.has_healthy_majority() => Ok(()),
        voters => Err(voters),
    };
    let Err(voters) = poll_until(SETTLE_TIMEOUT, poll).await else {
        return Ok(());
    };
    controls.resume(id).await?;
    let noun = voters_noun(output);
    let what = format!("without {id} the healthy {noun} are no majority; {id} takes part again");
    let why = voters.map_or_else(|| "no node leads".to_owned(), |it| it.describe_as(noun));
    let advice =
        "first fix the faults in `tally status`; --force drains it, and can stop reporting";
    Err(CliError::new(Exit::Unhealthy, what).why(why).advise(advice))
}

/// The word for the nodes that vote. On a caucus night voters are people, so only JSON keeps that word.
pub(super) const fn voters_noun(output: Output) -> &'static str {
    if output.json { "voters" } else { "nodes" }
}

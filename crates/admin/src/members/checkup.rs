//! Which nodes may be restarted now.

use proto::health::Cause;
use proto::v1::node_status::Member;

use super::majority::{VoterLoss, Voters};
use super::view::{self, RespondingNode, View};
use super::{faults, health, outage};

/// The voters that may be stopped now, one at a time, with the leader last. A majority with nearly the
/// whole log always remains. Empty if there is no leader, or if one more loss would stop reporting. If the
/// leader does not answer, is slow or gets no work done, only it may be stopped. A node whose files were deleted would
/// not start again, and one in a refill would take new reports. A node that was not asked may have either fault, or
/// sign nothing, so it is neither offered nor counted on.
/// The answer rests on a self-test only if the view comes from [`View::fetch_with_self_test`].
pub fn restartable_nodes(view: &View) -> Vec<String> {
    if let Some(leader) = outage::blamed_leader(view) {
        return vec![leader];
    }
    let Ok(leader) = view.leader() else {
        let unreachable_leader =
            health::silent_leader(view).filter(|_| health::others_can_elect(view));
        return unreachable_leader.into_iter().map(str::to_owned).collect();
    };
    let voters = || leader.status.members.iter().filter(|member| member.voter);
    let was_contacted =
        |member: &&Member| view.node(&member.name).is_ok() || view.is_silent(member);
    let is_caught_up = |it: &&Member| was_contacted(it) && view::is_caught_up(leader.status, it);
    let total = voters().count();
    let caught_up_count = voters().filter(is_caught_up).count();
    let keeps_majority = |member: &&Member| {
        caught_up_count.saturating_sub(usize::from(is_caught_up(member))) > total / 2
    };
    let contacted = voters().filter(was_contacted);
    let mut stoppable: Vec<_> = contacted.filter(keeps_majority).collect();
    if let Some(voter_health) = Voters::of(view) {
        stoppable.retain(|member| !voter_health.is_endangered_by(VoterLoss::Stop, &member.name));
    }
    let must_run = |it: RespondingNode<'_>| {
        faults::find(it.status, &[Cause::FilesDeleted, Cause::Refilling]).is_some()
    };
    stoppable.retain(|member| !view.node(&member.name).is_ok_and(must_run));
    stoppable.sort_by_key(|member| member.ordinal == leader.status.ordinal);
    stoppable.iter().map(|it| it.name.clone()).collect()
}

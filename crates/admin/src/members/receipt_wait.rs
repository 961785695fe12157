//! Finds out whether a majority of the nodes waits for receipts, and under which leader.

use proto::v1::NodeStatus;

use super::view::{self, View};

/// The nodes replace a leader after four seconds, so a longer wait needs a person.
const LONG_WAIT_SECONDS: u64 = 5;

pub(super) struct ReceiptWait<'v> {
    pub(super) seconds: u64,
    pub(super) leader: Option<&'v str>,
    /// The status of the waiting node with the highest term.
    pub(super) status: &'v NodeStatus,
}

impl<'v> ReceiptWait<'v> {
    /// `None` if no reports wait, and if only a minority says that they do.
    pub(super) fn detect(view: &'v View) -> Option<Self> {
        let statuses = || view.statuses();
        let is_waiting = |status: &&NodeStatus| waited_seconds(status) >= LONG_WAIT_SECONDS;
        if statuses().any(|it| it.path_works == Some(true) && !is_waiting(&it)) {
            return None;
        }
        let status = statuses().filter(is_waiting).max_by_key(|it| it.term)?;
        let seconds = statuses().filter(is_waiting).map(waited_seconds).min()?;
        let leader = named_leader(view);
        let has_silent_node = view.silent().next().is_some();
        let is_leader_silent = has_silent_node && leader.is_some_and(|id| view.node(id).is_err());
        let waiting = statuses().filter(is_waiting).count() + usize::from(is_leader_silent);
        (waiting > view::voters(status).len() / 2).then_some(Self {
            seconds,
            leader,
            status,
        })
    }
}

/// The id of the node that most nodes name as their leader. It may not answer the caller, or have lost its majority.
pub fn named_leader(view: &View) -> Option<&str> {
    let statuses = || view.statuses();
    let named_leaders = statuses().filter_map(|it| Some((it, view::member(it, it.leader)?)));
    // A node still names a dead leader until another one is elected.
    let named_leaders =
        named_leaders.filter(|(_, it)| !it.unreached || view.node(&it.name).is_ok());
    let follower_count = |ordinal| statuses().filter(|it| it.leader == ordinal).count();
    let (_, leader) = named_leaders.max_by_key(|(it, _)| (follower_count(it.leader), it.term))?;
    Some(&leader.name)
}

fn waited_seconds(status: &NodeStatus) -> u64 {
    status.waited_ms.unwrap_or(0) / 1_000
}

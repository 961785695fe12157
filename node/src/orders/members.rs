//! Changes the members within the limits of the active manifest, either on an administrator's order or by the leader
//! itself.

use proto::v1::NodeStatus;
use proto::v1::node_status::Member;
use receipt::OrderVerb;
use replica::{Former, PeerNode, ReplicaStatus, Role};

use super::OrderRefusal;
use super::rules::ManifestMembers;
use crate::Core;

/// Adds a member, gives votes to exactly the named members, or removes a member. The change is based on the membership
/// at log position `expects`. A majority has confirmed `lines`.
pub(crate) async fn change(
    core: &Core,
    lines: &ManifestMembers,
    expects: u64,
    verb: &OrderVerb,
) -> Result<(), OrderRefusal> {
    let (replica, leader) = (&core.replica, members_of(core, Some(lines)));
    let changed = match verb {
        OrderVerb::Add {
            ordinal,
            incarnation,
            peer_address,
            api_address,
        } => {
            let node = PeerNode {
                name: lines.joining(*ordinal)?.id.to_string(),
                peer_address: peer_address.clone(),
                api_address: api_address.clone(),
                incarnation: incarnation.clone(),
            };
            replica.add_learner(expects, *ordinal, node).await
        }
        OrderVerb::Voters(voters) => {
            lines.voters(voters, &leader)?;
            let voters = voters.clone();
            replica.change_voters(expects, voters, Former::Leaves).await
        }
        OrderVerb::Leave(ordinal) => {
            lines.leaving(*ordinal, &leader)?;
            replica.remove_learner(expects, *ordinal).await
        }
        OrderVerb::Found(_)
        | OrderVerb::Drain(_)
        | OrderVerb::Resume(_)
        | OrderVerb::ResumeCosigning(_)
        | OrderVerb::Transfer(_) => Ok(()),
    };
    changed.map_err(|error| not_done(core, &error))
}

/// Converts an error of consensus into the answer to an order.
pub(crate) fn not_done(core: &Core, error: &replica::Error) -> OrderRefusal {
    let (code, advice) = match error {
        replica::Error::Overtaken { .. } => (
            "overtaken",
            "check the cluster's status, decide again, and give a new order",
        ),
        replica::Error::NotLeader { .. } => ("not_leader", "send the order to the node that leads"),
        replica::Error::Unavailable { .. } => (
            "unknown",
            "check the cluster's status: the change may have been made nevertheless",
        ),
        replica::Error::Invalid { .. } => ("impossible", "check the cluster's status"),
        replica::Error::Fatal { .. } => ("stopped", "see the node's log"),
    };
    // If two administrators give an order at the same time, the second one learns what the first has changed.
    let mut what = error.to_string();
    if code == "overtaken" {
        let members = in_words(&members_of(core, None));
        what = format!("{what}; {members}");
    }
    OrderRefusal::new(code, what, advice)
}

fn in_words(leader: &NodeStatus) -> String {
    let named = |voting: bool| {
        let members = leader.members.iter().filter(|it| it.voter == voting);
        let names: Vec<&str> = members.map(|member| member.name.as_str()).collect();
        names.join(", ")
    };
    let (voters, others) = (named(true), named(false));
    if others.is_empty() {
        format!("now {voters} vote")
    } else {
        format!("now {voters} vote and {others} follow without a vote")
    }
}

/// The members and their progress, according to consensus. `lines` adds the manifest's entries.
pub(crate) fn members_of(core: &Core, lines: Option<&ManifestMembers>) -> NodeStatus {
    let status = core.replica.status();
    NodeStatus {
        ordinal: status.ordinal,
        role: role(&status).to_owned(),
        leader: status.leader.unwrap_or_default(),
        term: status.term,
        last_log_index: status.last_log.unwrap_or_default(),
        committed_index: status.committed.unwrap_or_default(),
        members: members(core, &status, lines),
        membership_index: status.membership_index.unwrap_or_default(),
        joint: status.joint,
        moves_voters: true,
        ..NodeStatus::default()
    }
}

fn members(core: &Core, status: &ReplicaStatus, lines: Option<&ManifestMembers>) -> Vec<Member> {
    if status.members.nodes.is_empty() {
        return vec![Member {
            ordinal: core.whoami.ordinal,
            name: core.whoami.id.clone(),
            peer_address: core.whoami.peer_address.as_str().to_owned(),
            api_address: core.whoami.api_address.as_str().to_owned(),
            ..Member::default()
        }];
    }
    let (observed, links) = (core.observed(), core.replica.links());
    let member = |(ordinal, node): (&u64, &PeerNode)| Member {
        ordinal: *ordinal,
        name: node.name.clone(),
        peer_address: node.peer_address.clone(),
        api_address: node.api_address.clone(),
        voter: status.members.voters.contains(ordinal),
        matched_index: status.matched.get(ordinal).copied().flatten(),
        answered_ms_ago: status.answered_ms_ago.get(ordinal).copied().flatten(),
        line: lines.map_or("", |lines| lines.word(*ordinal)).to_owned(),
        excluded: observed.is_excluded(*ordinal),
        unreached: links.fails(status.ordinal, *ordinal),
        cut_off: links.is_cut_off(*ordinal)
            && links.is_ignored(*ordinal)
            && links.is_heard(*ordinal),
        connection_error: String::new(),
    };
    status.members.nodes.iter().map(member).collect()
}

/// This node's role as one word.
pub(crate) fn role(status: &ReplicaStatus) -> &'static str {
    if status.members.nodes.is_empty() && status.role != Role::Stopped {
        return "uninitialized";
    }
    match status.role {
        Role::Leader => "leader",
        Role::Follower => "follower",
        Role::Candidate => "candidate",
        Role::Learner => "learner",
        Role::Stopped => "stopped",
    }
}

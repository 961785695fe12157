//! Changes the members within the limits of the active manifest, either on an administrator's order or by the leader
//! itself.

use proto::v1::NodeStatus;
use proto::v1::node_status::Member;
use receipt::OrderVerb;
use replica::{PeerNode, ReplicaStatus, Role};

use super::OrderRefusal;
use super::manifest_members::ManifestMembers;
use crate::Core;

/// Adds a member, gives votes to exactly the named members, or removes a member. The change is based on the membership
/// at log position `expected`. A majority has confirmed `manifest`.
pub(crate) async fn change(
    core: &Core,
    manifest: &ManifestMembers,
    expected: u64,
    verb: &OrderVerb,
) -> Result<(), OrderRefusal> {
    let replica = &core.replica;
    let status = cluster_status(core, Some(manifest));
    let change_result = match verb {
        OrderVerb::Add {
            ordinal,
            incarnation,
            peer_address,
            api_address,
        } => {
            let node = PeerNode {
                name: manifest.check_join(*ordinal)?.id.to_string(),
                peer_address: peer_address.clone(),
                api_address: api_address.clone(),
                incarnation: incarnation.clone(),
            };
            replica.add_learner(expected, *ordinal, node).await
        }
        OrderVerb::Voters(voters) => {
            manifest.check_voters(voters, &status)?;
            replica.change_voters(expected, voters.clone()).await
        }
        OrderVerb::Leave(ordinal) => {
            manifest.check_leave(*ordinal, &status)?;
            replica.remove_learner(expected, *ordinal).await
        }
        OrderVerb::FoundCluster(_)
        | OrderVerb::Drain(_)
        | OrderVerb::Resume(_)
        | OrderVerb::ResumeCosigning(_)
        | OrderVerb::Transfer(_) => Ok(()),
    };
    change_result.map_err(|error| order_refusal(core, &error))
}

/// Converts an error of consensus into the answer to an order.
pub(crate) fn order_refusal(core: &Core, error: &replica::Error) -> OrderRefusal {
    let (code, advice) = match error {
        replica::Error::MembershipChanged { .. } => (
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
    let mut message = error.to_string();
    if code == "overtaken" {
        let members = describe_members(&cluster_status(core, None));
        message = format!("{message}; {members}");
    }
    OrderRefusal::new(code, message, advice)
}

fn describe_members(status: &NodeStatus) -> String {
    let names_of = |is_voter: bool| {
        let members = status.members.iter().filter(|it| it.voter == is_voter);
        let names: Vec<&str> = members.map(|member| member.name.as_str()).collect();
        names.join(", ")
    };
    let voters = names_of(true);
    let learners = names_of(false);
    if learners.is_empty() {
        format!("now {voters} vote")
    } else {
        format!("now {voters} vote and {learners} follow without a vote")
    }
}

/// The members and their progress, according to consensus. `manifest` adds the manifest's entries.
pub(crate) fn cluster_status(core: &Core, manifest: Option<&ManifestMembers>) -> NodeStatus {
    with_cluster_status(core, manifest, NodeStatus::default())
}

pub(crate) fn with_cluster_status(
    core: &Core,
    manifest: Option<&ManifestMembers>,
    rest: NodeStatus,
) -> NodeStatus {
    let status = core.replica.status();
    NodeStatus {
        ordinal: status.ordinal,
        role: role_name(&status).to_owned(),
        leader: status.leader.unwrap_or_default(),
        term: status.term,
        last_log_index: status.last_log_index.unwrap_or_default(),
        committed_index: status.committed_index.unwrap_or_default(),
        members: members(core, &status, manifest),
        membership_index: status.membership_index.unwrap_or_default(),
        joint: status.is_joint_membership,
        moves_voters: true,
        ..rest
    }
}

fn members(core: &Core, status: &ReplicaStatus, manifest: Option<&ManifestMembers>) -> Vec<Member> {
    if status.members.nodes.is_empty() {
        return vec![Member {
            ordinal: core.whoami.ordinal,
            name: core.whoami.id.clone(),
            peer_address: core.whoami.peer_address.to_string(),
            api_address: core.whoami.api_address.to_string(),
            ..Member::default()
        }];
    }
    let observations = core.observations();
    let links = core.replica.links();
    let member = |(ordinal, node): (&u64, &PeerNode)| Member {
        ordinal: *ordinal,
        name: node.name.clone(),
        peer_address: node.peer_address.clone(),
        api_address: node.api_address.clone(),
        voter: status.members.voters.contains(ordinal),
        matched_index: status.matched_indexes.get(ordinal).copied().flatten(),
        answered_ms_ago: status.answered_ms_ago.get(ordinal).copied().flatten(),
        line: manifest.map_or("", |it| it.line_kind(*ordinal)).to_owned(),
        excluded: observations.is_build_excluded(*ordinal),
        unreached: links.probes_fail(status.ordinal, *ordinal),
        cut_off: links.is_cut_off(*ordinal)
            && links.should_not_lead(*ordinal)
            && links.has_link_report(*ordinal),
        connection_error: String::new(),
    };
    status.members.nodes.iter().map(member).collect()
}

pub(crate) fn role_name(status: &ReplicaStatus) -> &'static str {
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

//! Founds a cluster, after checking its members and that all of them agree.
//!
//! An administrator of the manifest orders it and names the members. A new node founds the cluster only if every other
//! member agrees. Each confirms on the peers' port, with its own certificate, that it is new as well and starts with
//! exactly these members, including their data directories. A node that has the log never agrees, and a node that lost
//! its directory has another one than the others expect. So no second cluster can be founded next to a running one, or
//! while a single member of it remains, however many nodes lost their directories.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::RuleLevel;
use proto::v1::Member;
use receipt::Manifest;
use receipt::founders::{Founder, founders_hash};
use replica::PeerNode;
use store::Incarnation;
use tlog::Hash;
use tonic::Status;

use crate::Core;
use crate::directory::membership::AdmitError;

#[derive(Debug, Clone)]
pub(crate) struct InitialMembers(BTreeMap<u64, PeerNode>);

impl InitialMembers {
    /// Checks the members: exactly the manifest's nodes, each once, each with its data directory.
    pub(crate) fn new(manifest: &Manifest, members: Vec<Member>) -> Result<Self, Status> {
        let nodes = manifest.nodes.iter();
        let expected: BTreeSet<_> = nodes.map(|it| (it.ordinal, it.id.to_string())).collect();
        let actual = members.iter().map(|it| (it.ordinal, it.name.clone()));
        let actual: BTreeSet<_> = actual.collect();
        if expected != actual || actual.len() != members.len() {
            return Err(Status::invalid_argument(
                "the members must be the nodes of the manifest, each once",
            ));
        }
        let check_member = |member: Member| {
            let ordinal = member.ordinal;
            let incarnation = member.incarnation;
            if incarnation.parse::<Incarnation>().is_err() {
                return Err(Status::invalid_argument(format!(
                    "the members must name their data directories: 32 hexadecimal digits, as in each \
                     node's status; node {ordinal}'s is `{incarnation}`"
                )));
            }
            let is_graphic = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
            if !is_graphic(&member.peer_address) || !is_graphic(&member.api_address) {
                return Err(Status::invalid_argument(format!(
                    "an address of node {ordinal} is invalid"
                )));
            }
            let node = PeerNode {
                name: member.name,
                peer_address: member.peer_address,
                api_address: member.api_address,
                incarnation,
            };
            Ok((ordinal, node))
        };
        let checked = members.into_iter().map(check_member);
        checked.collect::<Result<_, _>>().map(Self)
    }

    /// A hash of all members. No part contains a space or a line feed, so different members have different hashes.
    pub(crate) fn hash(&self) -> Hash {
        founders_hash(self.0.iter().map(|(ordinal, node)| Founder {
            ordinal: *ordinal,
            name: &node.name,
            incarnation: &node.incarnation,
            peer_address: &node.peer_address,
            api_address: &node.api_address,
        }))
    }

    /// Admits this node to a cluster of these members. They must name this data directory.
    pub(crate) fn admit_this_node(&self, core: &Core) -> Result<(), Status> {
        let incarnation = core.disk.incarnation.to_string();
        let node = self.0.get(&core.whoami.ordinal);
        let node =
            node.ok_or_else(|| Status::invalid_argument("this node is not among the members"))?;
        if node.incarnation != incarnation {
            return Err(Status::failed_precondition(format!(
                "the member list has data directory {} for this node, and this is {incarnation}: a node \
                     that lost its directory must be replaced",
                node.incarnation
            )));
        }
        let admission = core.disk.membership.admit(self.hash());
        admission.map_err(|error| to_status(core, &error))
    }

    /// Founds the cluster, unless that was done before. Returns the highest rule level that every member supports. It
    /// fails if that is below the `required` level of the rule file.
    pub(crate) async fn create_cluster(
        &self,
        core: &Arc<Core>,
        required: RuleLevel,
    ) -> Result<RuleLevel, Status> {
        let required = required.max(RuleLevel::OLDEST_PEER);
        let hash = self.hash();
        let is_founded = core.is_initialized();
        if !is_founded {
            let agreement = core.disk.membership.agree_to_members(hash);
            agreement.map_err(|error| to_status(core, &error))?;
        }
        let peers = self.0.iter();
        let peers = peers.filter(|(ordinal, _)| **ordinal != core.whoami.ordinal);
        let mut level = RuleLevel::NEWEST;
        for (ordinal, node) in peers {
            let calls = &core.peer_calls;
            let request = calls.request_agreement(*ordinal, node, hash, is_founded);
            let response = request.await;
            level = level.min(response.map_err(|why| {
                Status::failed_precondition(format!(
                    "the cluster was not founded because node {ordinal} does not agree: {why}"
                ))
            })?);
            if level < required {
                return Err(Status::failed_precondition(format!(
                    "the election needs rule level {required}, and node {ordinal} supports only {level}: upgrade it"
                )));
            }
        }
        if !is_founded {
            tracing::info!(members = self.0.len(), "founding the cluster");
            core.disk.allowed_builds.mark_up_to_date();
            let init_result = core.replica.initialize(self.0.clone()).await;
            init_result.map_err(|error| Status::failed_precondition(error.to_string()))?;
        }
        Ok(level)
    }
}

/// Whether this node is new and starts with the members that have this hash.
pub(crate) fn agree_to_members(core: &Core, members_hash: Hash) -> Result<(), Status> {
    if core.is_initialized() {
        return Err(Status::failed_precondition(
            "this node belongs to a cluster already; a node that lost its directory must be replaced",
        ));
    }
    let agreement = core.disk.membership.agree_to_members(members_hash);
    agreement.map_err(|error| to_status(core, &error))?;
    // A cluster that begins now has no freeze yet.
    core.disk.allowed_builds.mark_up_to_date();
    Ok(())
}

pub(crate) fn to_status(core: &Core, error: &AdmitError) -> Status {
    match error {
        AdmitError::WrongState(_) => Status::failed_precondition(error.to_string()),
        AdmitError::Disk(cause) => {
            tracing::error!(error = %cause, "the admission could not be saved");
            core.fail_on_disk_error(cause);
            Status::internal(error.to_string())
        }
    }
}

#[cfg(test)]
mod tests {
    use testkit::Fixture;

    use super::*;

    fn members(fixture: &Fixture) -> Vec<Member> {
        let member = |line: &receipt::NodeLine| Member {
            ordinal: line.ordinal,
            name: line.id.to_string(),
            peer_address: format!("10.0.0.{}:1", line.ordinal),
            api_address: format!("10.0.0.{}:2", line.ordinal),
            incarnation: format!("{:032x}", line.ordinal),
        };
        fixture.parsed_manifest.nodes.iter().map(member).collect()
    }

    #[test]
    fn every_part_of_a_member_counts_and_their_order_does_not() {
        let fixture = Fixture::small();
        let hash = |members| {
            InitialMembers::new(&fixture.parsed_manifest, members)
                .unwrap()
                .hash()
        };
        let first = hash(members(&fixture));
        let reversed = members(&fixture).into_iter().rev().collect();
        assert_eq!(hash(reversed), first);
        let changes: [fn(&mut Member); 3] = [
            |member| member.peer_address.push('0'),
            |member| member.api_address.push('0'),
            |member| member.incarnation = "f".repeat(32),
        ];
        for change in changes {
            let mut other = members(&fixture);
            change(&mut other[0]);
            assert_ne!(hash(other), first);
        }
    }

    #[test]
    fn members_that_are_not_the_manifests_or_name_no_directory_are_refused() {
        let fixture = Fixture::small();
        let changes: [fn(&mut Vec<Member>); 6] = [
            |members| drop(members.pop()),
            |members| members[0].name = "n9".to_owned(),
            |members| members[1] = members[0].clone(),
            |members| members[0].incarnation.clear(),
            |members| members[0].incarnation = "F".repeat(32),
            |members| members[0].peer_address = "a b".to_owned(),
        ];
        for change in changes {
            let mut other = members(&fixture);
            change(&mut other);
            let refused = InitialMembers::new(&fixture.parsed_manifest, other).unwrap_err();
            assert_eq!(refused.code(), tonic::Code::InvalidArgument);
        }
    }
}

//! Which nodes to ask. The list follows the cluster's voters, so that a replacement needs no new setting.

use std::collections::BTreeMap;

use crate::members::view::{STATUS_TIMEOUT, View};
use cluster_client::connection::{Connections, Error, NodeAddress};
use proto::v1::GetActivityRequest;

use crate::health::observation::Observation;

/// How often a node that is healthy tests the path of a report. Each test costs an entry of the Raft log.
const MAX_SELF_TEST_AGE_SECONDS: u64 = 10;

#[derive(Debug)]
pub(crate) struct Members {
    configured: Vec<NodeAddress>,
    ca_pem: Vec<u8>,
    connections: Connections,
    /// The id of the node at each address.
    names: BTreeMap<String, String>,
}

impl Members {
    pub(crate) fn new(configured: Vec<NodeAddress>, ca_pem: Vec<u8>) -> Result<Self, Error> {
        Ok(Self {
            connections: Connections::open(&configured, &ca_pem)?,
            configured,
            ca_pem,
            names: BTreeMap::new(),
        })
    }

    /// Asks every node, and once more if the answers name other voters.
    pub(crate) async fn fetch(&mut self) -> Observation {
        let observation = self.fetch_known_nodes(MAX_SELF_TEST_AGE_SECONDS).await;
        let voters = self.update_voters(&observation.view);
        if self.connections.addresses().eq(&voters) {
            return observation;
        }
        let Ok(connections) = Connections::open(&voters, &self.ca_pem) else {
            return observation;
        };
        self.connections = connections;
        self.fetch_known_nodes(MAX_SELF_TEST_AGE_SECONDS).await
    }

    pub(crate) async fn fetch_known_nodes(&self, test_age_seconds: u64) -> Observation {
        let (view, activities) = futures::join!(
            View::fetch_with_recent_self_test(&self.connections, test_age_seconds),
            self.connections
                .ask_all(STATUS_TIMEOUT, &GetActivityRequest {})
        );
        Observation {
            activities: activities.into_iter().map(|(_, it)| it.ok()).collect(),
            last_id_by_address: self.names.clone(),
            ..Observation::of_nodes(view)
        }
    }

    /// The addresses of the voters; empty if no node knows them. A given address is preferred to the one in the member
    /// list, unless there are too few: then it is a name for several nodes.
    fn update_voters(&mut self, view: &View) -> Vec<NodeAddress> {
        for node in view.responding() {
            let name = node.status.node.clone();
            self.names.insert(node.address.to_string(), name);
        }
        let newest = view.newest_members_status();
        let voters = newest.iter().flat_map(|status| &status.members);
        let voters: Vec<_> = voters.filter(|member| member.voter).collect();
        let is_complete = self.configured.len() >= voters.len();
        let addresses = voters.into_iter().filter_map(|voter| {
            self.names
                .insert(voter.api_address.clone(), voter.name.clone());
            let is_its_address =
                |it: &&NodeAddress| self.names.get(it.as_str()) == Some(&voter.name);
            let given_address = self.configured.iter().find(is_its_address);
            let given_address = given_address.filter(|_| is_complete).cloned();
            given_address.or_else(|| voter.api_address.parse().ok())
        });
        addresses.collect()
    }
}

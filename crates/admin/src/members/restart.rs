//! Restarts one node after the other: drains it, restarts it and waits for it. The leader comes last.
//!
//! The operator provides the command that restarts a node, with the node's id in it. Before the next node
//! is touched, the previous one must have a new process that is ready and has nearly all of the leader's
//! log, and every other node must be healthy. So there is never more than one node down.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use cluster_client::shell;
use serde::Serialize;
use tokio::process::Command;

use super::view::{self, RespondingNode, View};
use super::{AdminControls, Error, checkup, wait_for};

#[derive(Debug, Clone)]
pub struct Restart {
    /// A shell command. `{id}` and `{ordinal}` are replaced by the node's in the manifest, `{address}` by the address
    /// that was given for it, and `{host}` by that address without its port. Each becomes one word of the command.
    pub command: String,
    /// The ids of the nodes; if there are none, all voters.
    pub only_nodes: Vec<String>,
    /// How long a node may take until it is healthy again.
    pub timeout: Duration,
    pub other_nodes: OtherNodes,
}

impl Restart {
    /// Whether it restarts only the one node that may be restarted. That node need not be healthy first.
    pub fn targets_only_safe_node(&self, view: &View) -> bool {
        self.only_nodes.len() == 1 && checkup::restartable_nodes(view) == self.only_nodes
    }
}

#[derive(Debug, Serialize)]
pub struct RestartedNode {
    pub node: String,
    pub version: String,
    /// The time from the drain until the node was healthy.
    pub took_ms: u128,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OtherNodes {
    /// All must be healthy before the first node is restarted.
    Healthy,
    /// The first node is restarted even if others are not healthy.
    Ignored,
}

impl AdminControls<'_> {
    /// Restarts nodes one after the other. After an error, no other node is touched. If the node with the
    /// error still runs, it is ordered to take part again.
    pub async fn restart(
        &self,
        restart: &Restart,
        mut say: impl FnMut(&str),
    ) -> Result<Vec<RestartedNode>, Error> {
        let what = "every node to be healthy before the first is restarted";
        if restart.other_nodes == OtherNodes::Healthy {
            let poll = async || {
                let view = &View::fetch_with_self_test(self.connections).await;
                (restart.targets_only_safe_node(view) || all_healthy(view)).then_some(())
            };
            wait_for(what, restart.timeout, poll).await?;
        }
        let view = self.wait_for_leader().await?;
        let members = view.leader()?.status.members.iter();
        let mut remaining: BTreeSet<String> = if restart.only_nodes.is_empty() {
            let voters = members.filter(|member| member.voter && view.node(&member.name).is_ok());
            voters.map(|member| member.name.clone()).collect()
        } else {
            restart.only_nodes.iter().cloned().collect()
        };
        // Find a node with a false name before any other is touched.
        for id in &remaining {
            self.unique_node(&view, id).await?;
        }
        let mut restarted = Vec::new();
        while let Some(first) = remaining.first() {
            let view = self.wait_for_leader().await?;
            let leader = view.leader()?.status.node.clone();
            let follower = remaining.iter().find(|id| **id != leader);
            let next = follower.unwrap_or(first).clone();
            restarted.push(self.restart_one(&view, &next, restart, &mut say).await?);
            remaining.remove(&next);
        }
        Ok(restarted)
    }

    async fn restart_one(
        &self,
        view: &View,
        id: &str,
        restart: &Restart,
        say: &mut impl FnMut(&str),
    ) -> Result<RestartedNode, Error> {
        let node = self.unique_node(view, id).await?;
        let old_run = node.status.run;
        let command = command_for(&restart.command, node);
        let started_at = Instant::now();
        self.drain(id).await?;
        say(&format!("{id} is drained"));
        if let Err(error) = run_command(id, &command).await {
            // The node may still run as before. If so, it is needed.
            let _ = self.resume(id).await;
            return Err(error);
        }
        say(&format!(
            "{id}: the command has ended; waiting until the node is healthy"
        ));
        let what = format!("`{id}` to restart and every node to be healthy");
        let poll = async || {
            // A test waits for a node that is down, so it runs only once this one is back.
            let view = View::fetch(self.connections).await;
            let is_back = |it: &RespondingNode<'_>| it.status.run != old_run && it.status.ready;
            view.node(id).ok().filter(is_back)?;
            let view = &View::fetch_with_self_test(self.connections).await;
            let node = view.node(id).ok()?.status;
            let is_healthy = match restart.other_nodes {
                OtherNodes::Healthy => all_healthy(view),
                OtherNodes::Ignored => node.ready,
            };
            is_healthy.then(|| node.version.clone())
        };
        let outcome = wait_for(&what, restart.timeout, poll).await;
        if outcome.is_err() {
            // The command may have succeeded without restarting the node.
            let view = View::fetch(self.connections).await;
            if view.node(id).is_ok_and(|node| node.status.draining) {
                let _ = self.resume(id).await;
            }
        }
        let version = outcome?;
        let took_ms = started_at.elapsed().as_millis();
        say(&format!(
            "{id} is healthy after {took_ms} ms, version {version}"
        ));
        Ok(RestartedNode {
            node: id.to_owned(),
            version,
            took_ms,
        })
    }

    /// The node with this id, if no other address answers with the same id.
    async fn unique_node<'v>(&self, view: &'v View, id: &str) -> Result<RespondingNode<'v>, Error> {
        let node = self.node(view, id).await?;
        let mut others = view.responding().filter(|it| it.index != node.index);
        let Some(other) = others.find(|it| it.status.node == id) else {
            return Ok(node);
        };
        Err(Error::WrongNode(format!(
            "{} and {} both answer as node `{id}`",
            node.address, other.address
        )))
    }
}

/// The operator's command for a node. The id and the ordinal are those of the manifest.
fn command_for(command: &str, node: RespondingNode<'_>) -> String {
    let (host, _) = node.address.as_str().rsplit_once(':').unwrap_or_default();
    command
        .replace("{host}", &shell::quote_word(host.trim_matches(['[', ']'])))
        .replace("{id}", &shell::quote_word(&node.status.node))
        .replace("{ordinal}", &node.status.ordinal.to_string())
        .replace("{address}", &shell::quote_word(node.address.as_str()))
}

/// Whether there is a leader and every voter answers, is ready, has failed no test, and has nearly all of the log.
/// All of them must report the same voters, because a single node could leave out those that are down.
fn all_healthy(view: &View) -> bool {
    let Ok(leader) = view.leader() else {
        return false;
    };
    let leader = leader.status;
    let mut voters = leader.members.iter().filter(|member| member.voter);
    !leader.joint
        && voters.all(|member| {
            let is_ready = view.node(&member.name).is_ok_and(|node| {
                let mut peers = node.status.members.iter().filter(|peer| peer.voter);
                node.status.ready
                    && node.status.path_works != Some(false)
                    && peers.all(|peer| peer.connection_error.is_empty())
                    && node.status.leader == leader.ordinal
                    && view::voters(node.status) == view::voters(leader)
            });
            is_ready && view::is_caught_up(leader, member)
        })
}

async fn run_command(node: &str, command: &str) -> Result<(), Error> {
    let outcome = match Command::new("sh").arg("-c").arg(command).status().await {
        Ok(status) if status.success() => return Ok(()),
        Ok(status) => format!("ended with {status}"),
        Err(error) => format!("did not start ({error})"),
    };
    Err(Error::Command {
        node: node.to_owned(),
        command: command.to_owned(),
        outcome,
    })
}

#[cfg(test)]
mod tests {
    use proto::v1::NodeStatus;
    use proto::v1::node_status::Member;

    use super::*;
    use cluster_client::connection::NodeAddress;

    fn status(ordinal: u64) -> NodeStatus {
        let member = |ordinal: u64| Member {
            ordinal,
            name: format!("n{ordinal}"),
            voter: true,
            matched_index: Some(10),
            answered_ms_ago: Some(1),
            ..Member::default()
        };
        NodeStatus {
            node: format!("n{ordinal}"),
            ordinal,
            role: if ordinal == 1 { "leader" } else { "follower" }.to_owned(),
            leader: 1,
            term: 1,
            last_log_index: 10,
            ready: true,
            members: (1..=3).map(member).collect(),
            ..NodeStatus::default()
        }
    }

    fn healthy_with(change: impl Fn(&mut [NodeStatus; 3])) -> bool {
        let mut nodes = [status(1), status(2), status(3)];
        change(&mut nodes);
        let address = NodeAddress::parse("h:1").unwrap();
        let nodes = nodes.into_iter().map(|one| (address.clone(), Ok(one)));
        all_healthy(&View {
            nodes: nodes.collect(),
        })
    }

    #[test]
    fn all_is_well_when_everybody_is() {
        assert!(healthy_with(|_| {}));
        assert!(!healthy_with(|nodes| nodes[2].ready = false));
        assert!(!healthy_with(|nodes| nodes[2].path_works = Some(false)));
        assert!(!healthy_with(|nodes| nodes[1].members[2]
            .connection_error =
            "expired".to_owned()));
        assert!(!healthy_with(|nodes| nodes[1].leader = 2));
        assert!(!healthy_with(|nodes| nodes[0].joint = true));
        assert!(!healthy_with(|nodes| nodes[0].role = "follower".to_owned()));
        assert!(!healthy_with(
            |nodes| nodes[0].members[2].answered_ms_ago = Some(5_000)
        ));
        assert!(!healthy_with(|nodes| nodes[2].node = "n4".to_owned()));
        // A node that claims to lead, and leaves out a node that is down.
        assert!(!healthy_with(|nodes| {
            nodes[0].members[2].voter = false;
            nodes[2].ready = false;
        }));
    }

    #[tokio::test]
    async fn a_command_that_fails_is_named() {
        run_command("n1", "true").await.unwrap();
        let error = run_command("n1", "exit 3").await.unwrap_err();
        assert!(error.to_string().contains("n1"), "{error}");
        assert!(error.to_string().contains("exit 3"), "{error}");
    }
}

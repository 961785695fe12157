//! Asks the nodes how long the log is. A valid log may still be old: a node that was cut off has no later records.
//!
//! A majority of the nodes has cosigned every receipt, so every majority includes a node that has its leaf. The sizes
//! are not signed. They only choose a source and cause warnings.

use std::cmp::Reverse;
use std::time::Duration;

use cluster_client::connection::Connections;
use receipt::Election;
use tlog::{Hash, TreeSize};

use super::source::LogLocation;
use crate::members::{View, poll_until};

/// A node completes a checkpoint that it has cosigned within a second.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The answers of the election's nodes. Fetch them before the log, so that later reports do not count as lacking.
#[derive(Debug)]
pub struct LogSizes {
    /// One for each node that has answered, however many addresses it has.
    answers: Vec<NodeSizes>,
    address_count: usize,
    node_count: usize,
    quorum: usize,
}

#[derive(Debug)]
struct NodeSizes {
    address: String,
    recorded: u64,
    checkpoint: u64,
}

impl LogSizes {
    /// Returns `None` if the sources are web servers.
    pub async fn of_sources(sources: &[LogLocation], election: &Election) -> Option<Self> {
        match sources.first()? {
            LogLocation::Node { connections, .. } => Some(Self::fetch(connections, election).await),
            LogLocation::Web(_) => None,
        }
    }

    /// Also waits briefly until a checkpoint has all recorded leaves.
    pub async fn fetch_and_await_checkpoint(
        connections: &Connections,
        election: &Election,
    ) -> Self {
        let sizes = Self::fetch(connections, election).await;
        let recorded = sizes.recorded();
        let is_covered = async || {
            let checkpoint = Self::fetch(connections, election).await.newest_checkpoint();
            (checkpoint >= recorded).then_some(()).ok_or(())
        };
        if sizes.newest_checkpoint() < recorded {
            // If none comes, the caller goes on without these leaves.
            let _ = poll_until(CHECKPOINT_TIMEOUT, is_covered).await;
        }
        sizes
    }

    async fn fetch(connections: &Connections, election: &Election) -> Self {
        let view = View::fetch(connections).await;
        let manifest = election.latest_version().manifest();
        let answers = manifest.nodes.iter().filter_map(|line| {
            view.nodes.iter().find_map(|(address, answer)| {
                let status = answer.as_ref().ok()?;
                // A node that has lost its data knows nothing of the log.
                let counts = status.node == line.id.as_str()
                    && status.tree_size > 0
                    && Hash::from_slice(&status.genesis) == Some(*election.genesis());
                counts.then(|| NodeSizes {
                    address: address.to_string(),
                    recorded: status.tree_size,
                    checkpoint: status.checkpoint_size,
                })
            })
        });
        Self {
            answers: answers.collect(),
            address_count: view.nodes.len(),
            node_count: manifest.nodes.len(),
            quorum: manifest.receipt_quorum(),
        }
    }

    /// The most leaves that a node has recorded.
    pub fn recorded(&self) -> u64 {
        let sizes = self.answers.iter().map(|it| it.recorded);
        sizes.max().unwrap_or(0)
    }

    fn newest_checkpoint(&self) -> u64 {
        let sizes = self.answers.iter().map(|it| it.checkpoint);
        sizes.max().unwrap_or(0)
    }

    /// Puts the nodes with the newest checkpoint first, and otherwise keeps the order.
    pub fn sort_newest_first(&self, sources: &mut [LogLocation]) {
        sources.sort_by_key(|source| {
            let address = source.name();
            let answer = self.answers.iter().find(|it| it.address == address);
            Reverse(answer.map(|it| it.checkpoint))
        });
    }

    /// Why these answers are not those of a majority; `None` if they are.
    pub fn why_no_majority(&self) -> Option<String> {
        let nodes = self.node_count;
        if self.address_count < self.quorum {
            let given = self.address_count;
            return Some(format!("--nodes names only {given} of {nodes} nodes"));
        }
        let answers = self.answers.len();
        (answers < self.quorum).then(|| format!("only {answers} of {nodes} nodes answered"))
    }

    /// Why a log of this size may not be the newest; `None` if a majority knows no later checkpoint.
    pub fn why_not_newest(&self, size: TreeSize) -> Option<String> {
        let newest = self.newest_checkpoint();
        if size.get() < newest {
            return Some(format!(
                "it has {size} leaves, and a node names a checkpoint of {newest} but did not send that log"
            ));
        }
        self.why_no_majority()
    }
}

//! Manages the nodes of a running cluster: which take part, which leads, which may be stopped.
//!
//! ```text
//! view             the status of every node, and which of them leads
//! contact          each node once, and the members that were not asked
//! lookup           finds a node by its id in the manifest
//! faults           the checks that a node has not passed, as data
//! health           which of these faults are causes, and what they mean for the cluster
//! receipt_wait     whether a majority waits for receipts
//! outage           the verdict while no receipts come, with the node to stop
//! slow_leader      a leader that gives receipts, but holds up its followers
//! links            which node or link is to blame for failing probes
//! signing          which of these faults keep a node from signing
//! checkup          which nodes may be restarted now
//! majority         whether the healthy voters stay a majority without one of them
//! phones           whether browsers accept the certificates of the pages
//! orders           one order: based on the status, signed, sent to the node that it is for
//! replace          a spare joins, a version that counts it is activated, and the leader gives it the vote
//! builds           which builds of the node may take part
//! restart          drains and restarts one node after the other, and waits for each
//! ```
//! Every step looks at the cluster first and does only what is not done yet. After an interruption, run
//! the command again: it continues. Nothing is stored between two runs.

pub mod builds;
pub mod checkup;
pub mod contact;
mod failure;
pub mod faults;
pub mod health;
pub mod links;
mod lookup;
pub mod majority;
pub mod orders;
pub mod outage;
pub mod phones;
mod receipt_wait;
pub mod replace;
pub mod restart;
pub mod signing;
pub mod slow_leader;
pub mod view;

use std::time::Duration;

use cluster_client::answer::{NodeFailure, NodeRefusal};
use cluster_client::clock::Clock;
use cluster_client::connection::{self, NodeAddress};
use tlog::NoteError;

pub use orders::Controls;
pub use view::View;

/// The remedy for a member whose data directory is empty. `NODE` stands for its id.
pub const EMPTY_MEMBER_ADVICE: &str =
    "put its own data directory back, never a copy, or run `tally cluster replace NODE --by SPARE`";

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Calls `attempt` until it succeeds, for at most `timeout`. After that, returns its last error.
pub async fn poll_until<T, E>(
    clock: &impl Clock,
    timeout: Duration,
    attempt: impl AsyncFn() -> Result<T, E>,
) -> Result<T, E> {
    let deadline = clock.monotonic().saturating_add(timeout);
    loop {
        match attempt().await {
            Err(_) if clock.monotonic() < deadline => clock.sleep(POLL_INTERVAL).await,
            result => return result,
        }
    }
}

/// Calls `poll` until it returns a value. The error names `what` was waited for.
pub(crate) async fn wait_for<T>(
    clock: &impl Clock,
    what: &str,
    timeout: Duration,
    poll: impl AsyncFn() -> Option<T>,
) -> Result<T, Error> {
    let result = poll_until(clock, timeout, async || poll().await.ok_or(())).await;
    result.map_err(|()| Error::TimedOut {
        what: what.to_owned(),
        timeout,
    })
}

/// Why an operation on the nodes was not done. The variants differ by who has to act.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{}", no_leader_message(.0))]
    NoLeader(Vec<(NodeAddress, NodeFailure)>),
    #[error("the node at {address} gave no answer: {failure}")]
    NoAnswer {
        address: NodeAddress,
        failure: NodeFailure,
    },
    #[error(transparent)]
    NoNodeAnswers(#[from] connection::Error),
    #[error("refused ({}): {}", .0.code, .0.message)]
    Refused(NodeRefusal),
    #[error("a node's answer is empty; it runs another version")]
    EmptyAnswer,
    #[error("node `{0}` answers at none of the addresses")]
    NoSuchNode(String),
    #[error("the election's manifests name no node `{0}`")]
    NotInManifest(String),
    /// The nodes that answered are not those of the manifest.
    #[error("{0}")]
    NodesDiffer(String),
    /// One node's data directory is empty, and others run already.
    #[error(
        "the cluster runs already, and the node at {0} has an empty data directory: it must be \
         replaced, because it has lost the record of its votes and signatures"
    )]
    EmptyDataDirectory(NodeAddress),
    /// The node that answered is not the one that the manifest names.
    #[error("{0}")]
    WrongNode(String),
    #[error("waited {} s for {what}", .timeout.as_secs())]
    TimedOut { what: String, timeout: Duration },
    /// No version replaces this node by this spare after the version in force.
    #[error("no version in the folder replaces `{old_node}` by `{spare}` after version {version}")]
    NoSuccessor {
        old_node: String,
        spare: String,
        version: u64,
    },
    #[error("the nodes run several builds: {0}")]
    SeveralBuilds(String),
    #[error("a node runs build `{0}`, whose name cannot be used in a freeze")]
    InvalidBuildName(String),
    #[error("the activation of version {version} has no receipt yet: {why}")]
    NotActivated { version: u64, why: String },
    /// The order does not fit into a note.
    #[error("sign the order")]
    Sign(#[from] NoteError),
    #[error("the command for node `{node}` {outcome}: {command}")]
    Command {
        node: String,
        command: String,
        outcome: String,
    },
}

fn no_leader_message(errors: &[(NodeAddress, NodeFailure)]) -> String {
    if errors.is_empty() {
        return "no node leads: an election may be under way".to_owned();
    }
    format!(
        "no leader answers: {}",
        connection::describe_failures(errors)
    )
}

//! Manages the nodes of a running cluster: which take part, which leads, which may be stopped.
//!
//! Every step looks at the cluster first and does only what is not done yet. After an interruption, run
//! the command again: it continues. Nothing is stored between two runs.

pub mod builds;
pub mod checkup;
pub mod contact;
pub mod faults;
pub mod health;
pub mod links;
pub mod majority;
pub mod orders;
pub mod outage;
pub mod phones;
pub mod replace;
pub mod restart;
pub mod signing;
pub mod view;

use std::time::Duration;

use cluster_client::answer::{NodeFailure, NodeRefusal};
use cluster_client::connection::{self, NodeAddress};
use cluster_client::{CliError, Exit};
use tlog::NoteError;
use tokio::time::{Instant, sleep};

pub use orders::AdminControls;
pub use view::View;

/// The remedy for a member whose data directory is empty. `NODE` stands for its id.
pub const EMPTY_MEMBER_ADVICE: &str =
    "put its own data directory back, never a copy, or run `tally cluster replace NODE --by SPARE`";

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Calls `attempt` until it succeeds, for at most `timeout`. After that, returns its last error.
pub async fn poll_until<T, E>(
    timeout: Duration,
    attempt: impl AsyncFn() -> Result<T, E>,
) -> Result<T, E> {
    let started_at = Instant::now();
    loop {
        match attempt().await {
            Err(_) if started_at.elapsed() < timeout => sleep(POLL_INTERVAL).await,
            result => return result,
        }
    }
}

/// Calls `poll` until it returns a value. The error names `what` was waited for.
pub(crate) async fn wait_for<T>(
    what: &str,
    timeout: Duration,
    poll: impl AsyncFn() -> Option<T>,
) -> Result<T, Error> {
    let result = poll_until(timeout, async || poll().await.ok_or(())).await;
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
    let failures = connection::describe_failures(errors);
    format!("no leader answers: {failures}")
}

impl From<Error> for CliError {
    fn from(error: Error) -> Self {
        let (exit, remedy) = exit_and_advice(&error);
        let failure = CliError::new(exit, "the cluster did not do this").caused_by(&error);
        if remedy.is_empty() {
            return failure;
        }
        failure.advise(remedy)
    }
}

fn exit_and_advice(error: &Error) -> (Exit, &str) {
    match error {
        Error::Refused(refusal) => (Exit::Refused, &refusal.advice),
        Error::NoLeader(_) | Error::NoAnswer { .. } | Error::NoNodeAnswers(_) => (
            Exit::NoAnswer,
            "start every node or open its port, as `tally status` says; you can run this command again",
        ),
        Error::NoSuchNode(_) => (
            Exit::Usage,
            "start the node if it is down, or open its port; its address must be in --at or TALLY_NODES",
        ),
        Error::NotInManifest(_) => (
            Exit::Usage,
            "give an id of the manifest, such as `n1`; `tally cluster status` shows them",
        ),
        Error::NodesDiffer(_) => (
            Exit::Usage,
            "give the addresses of exactly the nodes of the manifest",
        ),
        Error::EmptyDataDirectory(_) => (Exit::Refused, EMPTY_MEMBER_ADVICE),
        Error::WrongNode(_) => (
            Exit::Unhealthy,
            "give each node's address once; then check its machine before you send any order",
        ),
        Error::TimedOut { .. } | Error::NotActivated { .. } => (
            Exit::Unhealthy,
            "check `tally cluster status`, fix the problems, and run this command again",
        ),
        Error::NoSuccessor { .. } => (
            Exit::Usage,
            "give the folder with the signed versions; without one the authority must sign \
             (`tally election successors`, `sign`)",
        ),
        Error::EmptyAnswer => (Exit::Failed, "run the same version of `tally` as the nodes"),
        Error::Sign(_) => (Exit::Usage, "give another --key, or shorten the addresses"),
        Error::SeveralBuilds(_) => (
            Exit::Unhealthy,
            "restart the others on the new build first; see `tally cluster status`",
        ),
        Error::InvalidBuildName(_) => (
            Exit::Failed,
            "build the nodes with a TALLY_BUILD of letters, digits and . _ - + ~",
        ),
        Error::Command { .. } => (
            Exit::Failed,
            "fix the command and run this again; no other node was changed, and this one takes part again",
        ),
    }
}

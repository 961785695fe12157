//! Administrators' orders: whether an order is accepted, and which changes the manifest allows.
//!
//! ```text
//!   note ─► read ─► authorization.rs   election, time, key of an active administrator, not used before
//!               └─► members.rs         the change, which the leader can also decide itself (`cluster::voters`)
//!                   └─► manifest_members.rs   voters follow the manifest's node lines; a node that left stays away
//! ```
//! A freeze of the build is saved and passed on to the other nodes (`restrict_builds.rs`). Cosigning resumes after a
//! comparison with the other nodes (`cosigning::resume_order`). `grpc::cluster` carries out all other orders. The log
//! records only the change itself.

pub(crate) mod allowed_builds;
pub(crate) mod authorization;
pub(crate) mod manifest_members;
pub(crate) mod members;
pub(crate) mod restrict_builds;
pub(crate) mod rule_level;

use proto::v1;
use tonic::Status;

/// Why an order is refused: a stable code, the problem, and what to do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub(crate) struct OrderRefusal {
    pub(crate) code: &'static str,
    pub(crate) message: String,
    pub(crate) advice: &'static str,
}

impl OrderRefusal {
    pub(crate) fn new(
        code: &'static str,
        message: impl Into<String>,
        advice: &'static str,
    ) -> Self {
        Self {
            code,
            message: message.into(),
            advice,
        }
    }
}

#[derive(Debug, derive_more::From)]
pub(crate) enum OrderError {
    /// The order was refused. This is an ordinary answer.
    #[from]
    Refused(OrderRefusal),
    /// This node cannot carry it out.
    Failed(Status),
}

impl<E> From<E> for OrderError
where
    Status: From<E>,
{
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

impl From<OrderRefusal> for v1::Refusal {
    fn from(why: OrderRefusal) -> Self {
        Self {
            code: why.code.to_owned(),
            message: why.message,
            advice: why.advice.to_owned(),
            ..Self::default()
        }
    }
}

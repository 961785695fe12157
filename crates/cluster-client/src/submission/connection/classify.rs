//! Classifies the errors of nodes by what the caller does next. It calls no node.

use std::error::Error as _;
use std::time::Duration;

use proto::embargo::NOTICE_PREFIX;
use proto::v1;
use tonic::Code;

use super::NodeAddress;
use crate::answer::{NodeFailure, NodeRefusal};
use crate::cause;

/// How long to wait for a busy node that gives no time.
const BUSY_PAUSE: Duration = Duration::from_millis(250);

#[expect(clippy::wildcard_enum_match_arm, reason = "gRPC's codes are fixed")]
pub(super) fn classify_status(status: &tonic::Status) -> NodeFailure {
    let message = status.message();
    let unavailable = || NodeFailure::Unavailable(cause::sanitise(message));
    match status.code() {
        Code::Unavailable | Code::Unknown if status.source().is_some() => {
            NodeFailure::Unreachable(cause::root_cause(status))
        }
        Code::Unavailable => unavailable(),
        Code::FailedPrecondition if message.starts_with(NodeFailure::NO_ELECTION_PREFIX) => {
            unavailable()
        }
        Code::PermissionDenied if message.starts_with(NOTICE_PREFIX) => unavailable(),
        Code::NotFound => NodeFailure::UnknownName(cause::sanitise(message)),
        Code::ResourceExhausted => NodeFailure::Busy(requested_pause(status)),
        Code::DeadlineExceeded | Code::Cancelled => NodeFailure::TimedOut,
        _ => NodeFailure::Misbehaved(with_request_id(status)),
    }
}

/// The node's error message. If the fault is the node's own, the message includes the request id, which
/// is also in the node's log.
fn with_request_id(status: &tonic::Status) -> String {
    let message = cause::sanitise(status.message());
    let id = status.metadata().get("x-request-id");
    match (status.code(), id.and_then(|id| id.to_str().ok())) {
        (Code::Internal | Code::DataLoss | Code::Unknown, Some(id)) => {
            format!("{message} (request {})", cause::sanitise(id))
        }
        _ => message,
    }
}

/// The pause that a busy node asks for in `grpc-retry-pushback-ms`.
fn requested_pause(status: &tonic::Status) -> Duration {
    let header = status.metadata().get("grpc-retry-pushback-ms");
    let milliseconds = header.and_then(|value| value.to_str().ok()?.parse().ok());
    milliseconds.map_or(BUSY_PAUSE, Duration::from_millis)
}

/// Converts a refusal. The node's texts are cleaned, so they are safe to show and to store.
impl From<v1::Refusal> for NodeRefusal {
    fn from(refusal: v1::Refusal) -> NodeRefusal {
        NodeRefusal {
            code: cause::sanitise(&refusal.code),
            message: cause::sanitise(&refusal.message),
            advice: cause::sanitise(&refusal.advice),
            leaf_index: refusal.leaf_index,
        }
    }
}

/// Whether most nodes run but cannot answer yet. That is so just after the leader has died, and on a busy machine.
pub(super) fn may_answer_soon(failures: &[(NodeAddress, NodeFailure)]) -> bool {
    let transient = failures.iter().filter(|(_, it)| it.is_transient());
    transient.count() > failures.len() / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_node_says_how_long() {
        let mut status = tonic::Status::resource_exhausted("full");
        assert_eq!(classify_status(&status), NodeFailure::Busy(BUSY_PAUSE));
        status
            .metadata_mut()
            .insert("grpc-retry-pushback-ms", "1200".parse().unwrap());
        assert_eq!(
            classify_status(&status),
            NodeFailure::Busy(Duration::from_millis(1_200))
        );
    }
}

//! Converts errors to gRPC statuses in one table. A refusal is an ordinary response and is not converted here.
//!
//! | problem | status | the caller |
//! | --- | --- | --- |
//! | a limit is reached | `RESOURCE_EXHAUSTED` | waits as long as told, then sends the same again |
//! | no leader, no majority, shutting down | `UNAVAILABLE` | sends the same bytes to another node |
//! | the cluster is not initialised | `FAILED_PRECONDITION` | initialises it |
//! | the log continues under another origin | `FAILED_PRECONDITION` | calls the nodes in the newest bundle |
//! | the request is invalid | `INVALID_ARGUMENT` | corrects its program |
//! | the figures are under embargo | `PERMISSION_DENIED` | signs its request, or waits for the release |
//! | the requested item does not exist | `NOT_FOUND` | |
//! | this node's state is damaged | `DATA_LOSS` | calls another node |

use std::time::Duration;

use telemetry::RejectReason;
use tonic::Status;
use tonic::metadata::MetadataValue;

use crate::ReadError;
use crate::figures::contest::ContestError;
use crate::figures::export_cache::ExportError;
use crate::front::{CallError, SHORT_RETRY, retry_after};
use crate::headquarters::images::ImageError;
use crate::submission::RecordError;

/// The header for when to retry, in milliseconds. gRPC defines its name.
const PUSHBACK: &str = "grpc-retry-pushback-ms";

/// The header with the API address of the leader, as far as this node knows it.
const LEADER: &str = "tally-leader";

/// The status of a call that was rejected because of a limit.
pub(crate) fn rejected(reason: RejectReason) -> Status {
    let status = match reason {
        RejectReason::InFlight => Status::resource_exhausted("too many calls are in progress"),
        RejectReason::Share => {
            Status::resource_exhausted("your address has too many calls in progress")
        }
        RejectReason::Rate => {
            Status::resource_exhausted("too many requests without a known key, card or session")
        }
        RejectReason::Backlog => Status::resource_exhausted("this node is catching up"),
        RejectReason::DiskFloor => {
            Status::resource_exhausted("this node's disk is nearly full; it only serves reads")
        }
        RejectReason::Draining => Status::unavailable("this node is shutting down"),
    };
    with_pushback(status, retry_after(reason))
}

/// There is no cluster yet.
pub(crate) fn not_initialized() -> Status {
    Status::failed_precondition("this node has no election yet; run `tally cluster init`")
}

/// A field of a request has an invalid value.
pub(crate) fn invalid(message: &str) -> Status {
    Status::invalid_argument(message)
}

/// Reads a hash in a request.
pub(crate) fn parse_hash(bytes: &[u8]) -> Result<merkle::Hash, Status> {
    merkle::Hash::from_slice(bytes).ok_or_else(|| invalid("a hash has 32 bytes"))
}

/// Refuses a request that names one contest and asks for all.
pub(crate) fn check_contest_choice(contest: &str, all_contests: bool) -> Result<(), Status> {
    if all_contests && !contest.is_empty() {
        return Err(invalid("set `contest` or `all_contests`, not both"));
    }
    Ok(())
}

impl From<CallError> for Status {
    fn from(reason: CallError) -> Self {
        match reason {
            CallError::Rejected(reason) => rejected(reason),
            CallError::Embargoed(notice) => notice.to_status(),
            CallError::Unreadable => Self::data_loss("this node's state cannot be read"),
            CallError::NoElection => not_initialized(),
            CallError::InvalidLocal => Self::invalid_argument("`local` is true or false"),
            CallError::MayBeBehind => with_pushback(
                Self::unavailable("this node may be behind: no leader confirms its state"),
                SHORT_RETRY,
            ),
            CallError::TimedOut => Self::deadline_exceeded("the call did not arrive in time"),
            CallError::TooLarge => {
                Self::invalid_argument("the request is too large or was interrupted")
            }
            CallError::ForeignPage => Self::permission_denied(
                "the request comes from a web page that is not this election's",
            ),
        }
    }
}

impl From<ContestError> for Status {
    fn from(error: ContestError) -> Self {
        let message = error.to_string();
        match error {
            ContestError::Read(error) => error.into(),
            ContestError::Unknown { .. } | ContestError::OnlyOne { .. } => Self::not_found(message),
        }
    }
}

impl From<ImageError> for Status {
    fn from(error: ImageError) -> Self {
        let text = error.to_string();
        match error {
            ImageError::Unknown | ImageError::SizeMismatch | ImageError::NotAPicture => {
                Self::invalid_argument(text)
            }
            ImageError::NoSpace | ImageError::NotWritten => Self::resource_exhausted(text),
            ImageError::Record(error) => error.into(),
            ImageError::Read(error) => error.into(),
        }
    }
}

impl From<RecordError> for Status {
    fn from(error: RecordError) -> Self {
        let text = error.to_string();
        match error {
            RecordError::Unavailable { leader, .. } => {
                let status = with_pushback(Self::unavailable(text), SHORT_RETRY);
                with_leader(status, leader.as_deref())
            }
            RecordError::LogReplaced => Self::failed_precondition(text),
            RecordError::Stopped(_) => Self::data_loss(text),
        }
    }
}

impl From<ReadError> for Status {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Fault(_) => CallError::Unreadable.into(),
            ReadError::Interrupted => Self::unavailable("this node is shutting down"),
        }
    }
}

impl From<ExportError> for Status {
    fn from(error: ExportError) -> Self {
        let message = error.to_string();
        match error {
            ExportError::Read(error) => error.into(),
            ExportError::Undated => Self::unavailable(message),
            ExportError::Invalid(_) => Self::data_loss(message),
            ExportError::BeyondLog => Self::invalid_argument(message),
            ExportError::WriteFailed => Self::internal(message),
        }
    }
}

/// A majority did not confirm that the state is current for a read.
pub(crate) fn unconfirmed(error: &replica::Error) -> Status {
    match error {
        replica::Error::Fatal { .. } => Status::data_loss("this node has stopped"),
        replica::Error::NotLeader { .. }
        | replica::Error::Unavailable { .. }
        | replica::Error::MembershipChanged { .. }
        | replica::Error::Invalid { .. } => {
            with_pushback(Status::unavailable(error.to_string()), SHORT_RETRY)
        }
    }
}

/// Adds the address of the leader, if it is known.
pub(crate) fn with_leader(mut status: Status, leader: Option<&str>) -> Status {
    if let Some(leader) = leader.and_then(|leader| MetadataValue::try_from(leader).ok()) {
        status.metadata_mut().insert(LEADER, leader);
    }
    status
}

fn with_pushback(mut status: Status, delay: Duration) -> Status {
    let milliseconds = u64::try_from(delay.as_millis()).unwrap_or(u64::MAX);
    status.metadata_mut().insert(PUSHBACK, milliseconds.into());
    status
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rejected_caller_is_told_when_to_come_back_and_who_leads() {
        let status = rejected(RejectReason::InFlight);
        assert_eq!(status.code(), tonic::Code::ResourceExhausted);
        assert_eq!(status.metadata().get(PUSHBACK).unwrap(), "250");

        let leader = Some("n2.example:7101".to_owned());
        let status = Status::from(RecordError::Unavailable {
            what: "gone".to_owned(),
            leader,
        });
        assert_eq!(status.code(), tonic::Code::Unavailable);
        assert_eq!(status.metadata().get(LEADER).unwrap(), "n2.example:7101");
    }
}

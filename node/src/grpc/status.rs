//! Errors as gRPC statuses. [`Problem`] has their table.

use tonic::{Code, Status};

use crate::ReadError;
use crate::front::problem::Problem;
use crate::front::{CallError, SHORT_RETRY};
use crate::submission::RecordError;

pub(crate) fn parse_hash(bytes: &[u8]) -> Result<tlog::Hash, Status> {
    tlog::Hash::from_slice(bytes).ok_or_else(|| invalid("a hash has 32 bytes"))
}

pub(crate) fn invalid(message: &str) -> Status {
    Status::invalid_argument(message)
}

/// Refuses a request that names one contest and asks for all.
pub(crate) fn check_contest_choice(contest: &str, all_contests: bool) -> Result<(), Status> {
    if all_contests && !contest.is_empty() {
        return Err(invalid("set `contest` or `all_contests`, not both"));
    }
    Ok(())
}

/// A majority did not confirm that the state is current for a read.
pub(crate) fn read_unconfirmed(error: &replica::Error) -> Problem {
    match error {
        replica::Error::Fatal { .. } => {
            Problem::internal("this node has stopped").with_code(Code::DataLoss)
        }
        replica::Error::NotLeader { .. }
        | replica::Error::Unavailable { .. }
        | replica::Error::MembershipChanged { .. }
        | replica::Error::Invalid { .. } => {
            Problem::unavailable(error.to_string()).with_retry_delay(SHORT_RETRY)
        }
    }
}

impl From<CallError> for Status {
    fn from(error: CallError) -> Self {
        Problem::from(error).into()
    }
}

impl From<ReadError> for Status {
    fn from(error: ReadError) -> Self {
        Problem::from(error).into()
    }
}

impl From<RecordError> for Status {
    fn from(error: RecordError) -> Self {
        Problem::from(error).into()
    }
}

#[cfg(test)]
mod tests {
    use crate::telemetry::RejectReason;

    use super::*;

    #[test]
    fn a_rejected_caller_is_told_when_to_come_back_and_who_leads() {
        let status = Status::from(Problem::from(RejectReason::InFlight));
        assert_eq!(status.code(), Code::ResourceExhausted);
        assert_eq!(
            status.metadata().get("grpc-retry-pushback-ms").unwrap(),
            "250"
        );

        let leader = Some("n2.example:7101".to_owned());
        let status = Status::from(RecordError::Unavailable {
            what: "gone".to_owned(),
            leader,
        });
        assert_eq!(status.code(), Code::Unavailable);
        assert_eq!(
            status.metadata().get("tally-leader").unwrap(),
            "n2.example:7101"
        );
    }
}

//! Errors as callers get them, over HTTP and gRPC. A refusal is no error in this sense: it is an ordinary response.
//!
//! | problem | HTTP | gRPC | the caller |
//! | --- | --- | --- | --- |
//! | the request is invalid, or too large | 400, 413 | `INVALID_ARGUMENT` | corrects it |
//! | the figures are under embargo | 403 | `PERMISSION_DENIED` | signs its request, or waits for the release |
//! | the requested item does not exist | 404 | `NOT_FOUND` | |
//! | the request did not arrive in time | 408 | `DEADLINE_EXCEEDED` | sends it again |
//! | the log continues under another origin | 410 | `FAILED_PRECONDITION` | calls the nodes in the newest bundle |
//! | a limit is reached | 429 | `RESOURCE_EXHAUSTED` | waits as long as told, then sends the same again |
//! | a full disk, a backlog | 503 | `RESOURCE_EXHAUSTED` | sends the same bytes to another node |
//! | no leader, no majority, shutting down | 503 | `UNAVAILABLE` | sends the same bytes to another node |
//! | the cluster is not initialised | 503 | `FAILED_PRECONDITION` | initialises it |
//! | this node's state is damaged | 500 | `DATA_LOSS` | calls another node |

use std::time::Duration;

use crate::telemetry::RejectReason;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use proto::embargo::{self, EmbargoNotice};
use tonic::{Code, Status};

use super::policy::RequestBody;
use super::response::build;
use super::{CallError, SHORT_RETRY, retry_after};
use crate::ReadError;

/// For data that can change at any moment. Caches must check it for every request.
pub(crate) const NO_CACHE: &str = "no-cache";

/// The content type of notes, checkpoints, receipts and sentences.
pub(crate) const TEXT: &str = "text/plain; charset=utf-8";

/// The header with the API address of the leader, as far as this node knows it.
const LEADER: &str = "tally-leader";

/// When to retry, in seconds. This is the smallest value that the header allows.
const RETRY_SECONDS: HeaderValue = HeaderValue::from_static("1");

/// The header for when to retry, in milliseconds. gRPC defines its name.
const PUSHBACK: &str = "grpc-retry-pushback-ms";

/// An error response, in both protocols.
#[derive(Debug)]
pub(crate) struct Problem {
    status: StatusCode,
    code: Code,
    message: String,
    /// What to do. Only HTTP sends it, after the message.
    advice: Option<&'static str>,
    grpc_message: Option<&'static str>,
    /// When a caller of gRPC may retry.
    pushback: Option<Duration>,
    leader: Option<String>,
    embargo: Option<Box<EmbargoNotice>>,
}

impl Problem {
    pub(crate) fn new(status: StatusCode, message: impl Into<String>) -> Self {
        let code = match status {
            StatusCode::BAD_REQUEST
            | StatusCode::PAYLOAD_TOO_LARGE
            | StatusCode::UNPROCESSABLE_ENTITY => Code::InvalidArgument,
            StatusCode::FORBIDDEN => Code::PermissionDenied,
            StatusCode::NOT_FOUND => Code::NotFound,
            StatusCode::REQUEST_TIMEOUT => Code::DeadlineExceeded,
            StatusCode::GONE => Code::FailedPrecondition,
            StatusCode::TOO_MANY_REQUESTS | StatusCode::INSUFFICIENT_STORAGE => {
                Code::ResourceExhausted
            }
            StatusCode::SERVICE_UNAVAILABLE => Code::Unavailable,
            _ => Code::Internal,
        };
        Self {
            status,
            code,
            message: message.into(),
            advice: None,
            grpc_message: None,
            pushback: None,
            leader: None,
            embargo: None,
        }
    }

    pub(crate) fn not_found(message: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_FOUND, message)
    }

    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, message)
    }

    pub(crate) fn unavailable(message: impl Into<String>) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, message)
    }

    pub(crate) fn internal(message: impl Into<String>) -> Self {
        Self::new(StatusCode::INTERNAL_SERVER_ERROR, message)
    }

    /// The problem of a call to a route that accepts such a body. If the request is too large, it names the limit.
    pub(super) fn of_call(reason: CallError, accepted: RequestBody) -> Self {
        let is_too_large = reason == CallError::TooLarge;
        let mut problem = Self::from(reason);
        if is_too_large && let RequestBody::UpToBytes(max_bytes) = accepted {
            problem.message = format!("{}; the limit is {max_bytes} bytes", problem.message);
        }
        problem
    }

    /// Gives gRPC another code than the one that follows from the status.
    pub(crate) fn with_code(self, code: Code) -> Self {
        Self { code, ..self }
    }

    pub(crate) fn with_advice(mut self, advice: &'static str) -> Self {
        self.advice = Some(advice);
        self
    }

    fn with_grpc_message(mut self, message: &'static str) -> Self {
        self.grpc_message = Some(message);
        self
    }

    pub(crate) fn with_retry_delay(mut self, delay: Duration) -> Self {
        self.pushback = Some(delay);
        self
    }

    pub(crate) fn with_leader(self, leader: Option<String>) -> Self {
        Self { leader, ..self }
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let text = match self.advice {
            Some(advice) => format!("{}; {advice}\n", self.message),
            None => format!("{}\n", self.message),
        };
        let mut response = (self.status, build(TEXT, NO_CACHE, text)).into_response();
        let headers = response.headers_mut();
        if matches!(
            self.status,
            StatusCode::REQUEST_TIMEOUT
                | StatusCode::TOO_MANY_REQUESTS
                | StatusCode::SERVICE_UNAVAILABLE
        ) {
            headers.insert(header::RETRY_AFTER, RETRY_SECONDS);
        }
        if let Some(Ok(leader)) = self.leader.map(HeaderValue::try_from) {
            headers.insert(LEADER, leader);
        }
        if let Some(notice) = self.embargo {
            headers.extend(notice.to_headers());
            headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
            for name in embargo::HEADERS.map(HeaderValue::from_static) {
                headers.append(header::ACCESS_CONTROL_EXPOSE_HEADERS, name);
            }
        }
        response
    }
}

impl From<Problem> for Status {
    fn from(problem: Problem) -> Self {
        if let Some(notice) = &problem.embargo {
            return notice.to_status();
        }
        let message = problem.grpc_message.map_or(problem.message, str::to_owned);
        let mut status = Self::new(problem.code, message);
        if let Some(delay) = problem.pushback {
            let milliseconds = u64::try_from(delay.as_millis()).unwrap_or(u64::MAX);
            status.metadata_mut().insert(PUSHBACK, milliseconds.into());
        }
        if let Some(leader) = problem.leader.and_then(|leader| leader.parse().ok()) {
            status.metadata_mut().insert(LEADER, leader);
        }
        status
    }
}

impl From<RejectReason> for Problem {
    fn from(reason: RejectReason) -> Self {
        let too_many = |message| {
            Self::new(StatusCode::TOO_MANY_REQUESTS, message).with_advice("try again in a moment")
        };
        let node_problem = |message, code| {
            let problem = Self::unavailable(message).with_code(code);
            problem.with_advice("send the same request to another node")
        };
        let problem = match reason {
            RejectReason::InFlight => too_many("too many calls are in progress"),
            RejectReason::Share => too_many("your address has too many calls in progress"),
            RejectReason::Rate => {
                too_many("too many requests without a known key, card or session")
            }
            RejectReason::Backlog => {
                node_problem("this node is catching up", Code::ResourceExhausted)
            }
            RejectReason::DiskFloor => {
                let message = "this node's disk is nearly full and it only serves reads";
                node_problem(message, Code::ResourceExhausted)
                    .with_grpc_message("this node's disk is nearly full; it only serves reads")
            }
            RejectReason::Draining => node_problem("this node is shutting down", Code::Unavailable),
        };
        problem.with_retry_delay(retry_after(reason))
    }
}

impl From<CallError> for Problem {
    fn from(reason: CallError) -> Self {
        match reason {
            CallError::Rejected(reason) => reason.into(),
            CallError::Embargoed(notice) => {
                let refused = Self::new(StatusCode::FORBIDDEN, notice.to_string());
                let embargo = Some(notice);
                Self { embargo, ..refused }
            }
            CallError::StateUnreadable => Self::internal("this node's state cannot be read")
                .with_code(Code::DataLoss)
                .with_advice("use another node"),
            CallError::NoElection => {
                Self::unavailable("this node has no election yet; run `tally cluster init`")
                    .with_code(Code::FailedPrecondition)
            }
            CallError::BadLocalParameter => Self::invalid("`local` is true or false"),
            CallError::MayBeBehind => Self::unavailable(
                "this node may be behind; use another node, or add `local=true` for figures that may be old",
            )
            .with_grpc_message("this node may be behind: no leader confirms its state")
            .with_retry_delay(SHORT_RETRY),
            CallError::Recovering => Self::unavailable(
                "the log is being recovered and may still lack a hold, so this node gives no figures until `tally recover start` has ended",
            ),
            CallError::TimedOut => Self::new(
                StatusCode::REQUEST_TIMEOUT,
                "the request did not arrive in time",
            )
            .with_grpc_message("the call did not arrive in time"),
            CallError::TooLarge => Self::new(
                StatusCode::PAYLOAD_TOO_LARGE,
                "the request is too large or was interrupted",
            ),
            CallError::CrossSiteRequest => Self::new(
                StatusCode::FORBIDDEN,
                "this request comes from a web page that is not this election's",
            )
            .with_grpc_message("the request comes from a web page that is not this election's"),
        }
    }
}

impl From<ReadError> for Problem {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Fault(_) => CallError::StateUnreadable.into(),
            ReadError::Interrupted => {
                Self::unavailable("this node is shutting down").with_advice("use another node")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rejected_caller_is_told_when_to_come_back_and_who_leads() {
        let answer = Problem::from(RejectReason::InFlight).into_response();
        assert_eq!(answer.status(), StatusCode::TOO_MANY_REQUESTS);
        assert_eq!(answer.headers().get(header::RETRY_AFTER).unwrap(), "1");

        let gone = Problem::unavailable("gone").with_leader(Some("n2.example:7101".to_owned()));
        let answer = gone.into_response();
        assert_eq!(answer.status(), StatusCode::SERVICE_UNAVAILABLE);
        assert_eq!(answer.headers().get(header::RETRY_AFTER).unwrap(), "1");
        assert_eq!(answer.headers().get(LEADER).unwrap(), "n2.example:7101");

        let answer = Problem::not_found("nothing").into_response();
        assert_eq!(answer.headers().get(header::RETRY_AFTER), None);
        assert_eq!(answer.headers().get(LEADER), None);
    }

    #[test]
    fn of_call_names_the_limit_only_if_the_request_is_too_large() {
        let message = |reason| Problem::of_call(reason, RequestBody::UpToBytes(16_384)).message;
        assert_eq!(
            message(CallError::TooLarge),
            "the request is too large or was interrupted; the limit is 16384 bytes"
        );
        assert!(!message(CallError::TimedOut).contains("16384"));
    }

    #[test]
    fn a_problem_is_never_kept_by_a_cache() {
        for problem in [
            Problem::not_found("not yet"),
            Problem::from(RejectReason::Draining),
            Problem::from(ReadError::Interrupted),
        ] {
            let answer = problem.into_response();
            assert_eq!(
                answer.headers().get(header::CACHE_CONTROL).unwrap(),
                NO_CACHE
            );
        }
    }
}

//! Errors as HTTP responses: a status and a sentence. The refusal of a note is no error in this sense: it is a response
//! with its own fields (`submit.rs`).
//!
//! | problem | status | the caller |
//! | --- | --- | --- |
//! | the request is invalid | 400 | corrects it |
//! | the figures are under embargo | 403 | signs its request, or waits for the release |
//! | the requested item does not exist | 404 | |
//! | the request did not arrive in time | 408 | sends it again |
//! | it is too large | 413 | |
//! | the limit for concurrent calls is reached | 429 | waits as long as told, then sends the same again |
//! | no leader, no election, draining, a full disk, a backlog | 503 | sends the same bytes to another node |
//! | this node's state is damaged | 500 | calls another node |

use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use proto::embargo::{self, EmbargoNotice};
use telemetry::RejectReason;

use super::CallError;
use crate::ReadError;

/// For data that can change at any moment. Caches must check it for every request.
pub(crate) const NO_CACHE: &str = "no-cache";

/// The content type of notes, checkpoints, receipts and sentences.
pub(crate) const TEXT: &str = "text/plain; charset=utf-8";

/// The header with the API address of the leader, as far as this node knows it. gRPC uses the same name.
const LEADER: &str = "tally-leader";

/// When to retry, in seconds. This is the smallest value that the header allows.
const RETRY_SECONDS: HeaderValue = HeaderValue::from_static("1");

/// An error response.
#[derive(Debug)]
pub(crate) struct Problem {
    status: StatusCode,
    message: String,
    leader: Option<String>,
    embargo: Option<Box<EmbargoNotice>>,
}

impl Problem {
    pub(crate) fn new(status: StatusCode, message: impl Into<String>) -> Self {
        Self {
            status,
            message: message.into(),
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

    /// Adds the address of the leader, if it is known.
    pub(crate) fn with_leader(self, leader: Option<String>) -> Self {
        Self { leader, ..self }
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let fixed_headers = [
            (header::CONTENT_TYPE, TEXT),
            (header::CACHE_CONTROL, NO_CACHE),
        ];
        let mut response =
            (self.status, fixed_headers, format!("{}\n", self.message)).into_response();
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

impl From<RejectReason> for Problem {
    fn from(reason: RejectReason) -> Self {
        let too_many = |message| Self::new(StatusCode::TOO_MANY_REQUESTS, message);
        match reason {
            RejectReason::InFlight => {
                too_many("too many calls are in progress; try again in a moment")
            }
            RejectReason::Share => {
                too_many("your address has too many calls in progress; try again in a moment")
            }
            RejectReason::Rate => too_many(
                "too many requests without a known key, card or session; try again in a moment",
            ),
            RejectReason::Backlog => {
                Self::unavailable("this node is catching up; send the same request to another node")
            }
            RejectReason::DiskFloor => Self::unavailable(
                "this node's disk is nearly full and it only serves reads; send the same request to another node",
            ),
            RejectReason::Draining => Self::unavailable(
                "this node is shutting down; send the same request to another node",
            ),
        }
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
            CallError::Unreadable => {
                Self::internal("this node's state cannot be read; use another node")
            }
            CallError::NoElection => {
                Self::unavailable("this node has no election yet; run `tally cluster init`")
            }
            CallError::InvalidLocal => Self::invalid("`local` is true or false"),
            CallError::MayBeBehind => Self::unavailable(
                "this node may be behind; use another node, or add `local=true` for figures that may be old",
            ),
            CallError::TimedOut => Self::new(
                StatusCode::REQUEST_TIMEOUT,
                "the request did not arrive in time",
            ),
            CallError::TooLarge => Self::new(
                StatusCode::PAYLOAD_TOO_LARGE,
                "the request is too large or was interrupted",
            ),
            CallError::ForeignPage => Self::new(
                StatusCode::FORBIDDEN,
                "this request comes from a web page that is not this election's",
            ),
        }
    }
}

impl From<ReadError> for Problem {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Fault(_) => CallError::Unreadable.into(),
            ReadError::Interrupted => {
                Self::unavailable("this node is shutting down; use another node")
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

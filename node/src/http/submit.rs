//! Accepts signed notes over HTTP. Admission, recording and waiting for a receipt are the same as over gRPC.
//!
//! | status | meaning |
//! | --- | --- |
//! | 200 | the receipt; `tally-effect` says what recording the note did |
//! | 202 | recorded, but no checkpoint covers it yet: request the receipt by the leaf hash |
//! | 409, 422, 403, 413 | refused; the JSON body has the reason and the unit's current report |
//! | 429, 503 | not accepted: send the same bytes again, to this or another node |

use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, StatusCode};
use axum::response::Response;
use caucus::{Refusal, RefusalClass};
use ledger::{Head, Outcome};
use proto::convert::answer::SubmitAnswer;
use serde::Serialize;

use super::receipts::{self, HeadJson};
use crate::Core;
use crate::front::claim::submitted_note;
use crate::front::problem::Problem;
use crate::front::response::{self, ReceiptFormat, Reply};
use crate::front::{Caller, SHORT_RETRY};
use crate::submission::{self, DEFAULT_WAIT, RecordError};

/// The header with the effect of recording a note: the name of the outcome.
const EFFECT_HEADER: HeaderName = HeaderName::from_static("tally-effect");

/// `POST /v1/submissions`: the body is the note, or JSON with its text.
pub(super) async fn submit(
    State(core): State<Arc<Core>>,
    extensions: Extensions,
    headers: HeaderMap,
    body: Bytes,
) -> Reply {
    let caller = Caller::from_extensions(&extensions);
    let note = submitted_note(&headers, body)?;
    let SubmitAnswer { outcome, receipt } =
        submission::submit(&core, &caller, note, DEFAULT_WAIT).await?;
    let mut response = match (&outcome, receipt) {
        (Outcome::Refused { refusal, head }, _) => refusal_response(refusal, *head),
        (Outcome::Recorded { .. }, Some(receipt)) => {
            receipts::receipt_response(&core, receipt, ReceiptFormat::from_accept(&headers)).await?
        }
        (Outcome::Recorded { leaf, .. }, None) => receipts::pending_response(*leaf),
    };
    let effect = HeaderValue::from_static(outcome.name());
    response.headers_mut().insert(EFFECT_HEADER, effect);
    Ok(response)
}

/// Why a note was not recorded, and the unit's current report.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct NoteRefusal {
    status: &'static str,
    /// The name of the refusal, such as `stale`, `id_reuse` or `revoked_key`.
    code: &'static str,
    message: String,
    /// What to do now.
    advice: &'static str,
    head: Option<HeadJson>,
}

fn refusal_response(refusal: &Refusal, head: Option<Head>) -> Response {
    let refused = NoteRefusal {
        status: "refused",
        code: refusal.code(),
        message: refusal.to_string(),
        advice: refusal.advice(),
        head: head.map(Into::into),
    };
    response::json_with_status(status_of(refusal.class()), &refused)
}

fn status_of(class: RefusalClass) -> StatusCode {
    match class {
        RefusalClass::Conflict => StatusCode::CONFLICT,
        RefusalClass::Revoked => StatusCode::FORBIDDEN,
        RefusalClass::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
        RefusalClass::NotBegun => StatusCode::SERVICE_UNAVAILABLE,
        RefusalClass::Invalid | RefusalClass::Unfit => StatusCode::UNPROCESSABLE_ENTITY,
    }
}

impl From<RecordError> for Problem {
    fn from(error: RecordError) -> Self {
        let message = error.to_string();
        let problem = match error {
            RecordError::Unavailable { leader, .. } => Self::unavailable(message)
                .with_retry_delay(SHORT_RETRY)
                .with_leader(leader),
            RecordError::LogReplaced => return Self::new(StatusCode::GONE, message),
            RecordError::Stopped(_) => Self::internal(message).with_code(tonic::Code::DataLoss),
        };
        problem.with_advice("send the same bytes again, here or to another node")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_refusal_says_its_code_what_to_do_and_what_stands() {
        let hash = tlog::leaf_hash(b"what stands");
        let head = Head {
            index: tlog::LeafIndex::new(7),
            hash,
            seq: 2,
        };
        let answer = refusal_response(&Refusal::Stale, Some(head));
        assert_eq!(answer.status(), StatusCode::CONFLICT);
        let body = axum::body::to_bytes(answer.into_body(), 10_000).await;
        let response: serde_json::Value = serde_json::from_slice(&body.unwrap()).unwrap();
        assert_eq!(response["code"], "stale");
        assert_eq!(response["advice"], Refusal::Stale.advice());
        assert_eq!(response["head"]["leaf_hash"], hash.to_hex());
        assert_eq!(response["head"]["index"], 7);
        assert_eq!(response["head"]["seq"], 2);
    }
}

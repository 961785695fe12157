//! Headquarters' refusals as responses: a status, a sentence, and the refusal itself for translations.

use axum::http::StatusCode;
use axum::response::Response;
use headquarters::{ActRefusal, Refusal};

use crate::front::problem::Problem;
use crate::front::response;

/// A refusal as a plain sentence, for requests that are not acts.
impl From<Refusal> for Problem {
    fn from(refusal: Refusal) -> Self {
        Self::new(status_of(&refusal), refusal.to_string())
    }
}

pub(super) fn refusal_response(refusal: &Refusal) -> Response {
    let refused = ActRefusal {
        status: "refused",
        code: refusal.code(),
        message: refusal.to_string(),
        refusal,
    };
    response::json_with_status(status_of(refusal), &refused)
}

const fn status_of(refusal: &Refusal) -> StatusCode {
    match refusal {
        Refusal::SignedOut => StatusCode::UNAUTHORIZED,
        Refusal::UnknownCard
        | Refusal::WrongPin { .. }
        | Refusal::Locked { .. }
        | Refusal::SignInAgain
        | Refusal::Dismissed
        | Refusal::NotYours
        | Refusal::BadSignature => StatusCode::FORBIDDEN,
        Refusal::Taken { .. }
        | Refusal::NoItem
        | Refusal::NoDoor
        | Refusal::EmptiesQueue { .. }
        | Refusal::NotForThem
        | Refusal::StillOpen { .. } => StatusCode::CONFLICT,
        Refusal::TrivialPin
        | Refusal::UnknownUnit
        | Refusal::NotRecorded
        | Refusal::Malformed { .. } => StatusCode::UNPROCESSABLE_ENTITY,
    }
}

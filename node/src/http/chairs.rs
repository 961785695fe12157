//! The chairs' phone list and progress, for people at headquarters who may have to call them.

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use headquarters::Refusal;

use super::Shared;
use super::answer;
use super::problem::Problem;
use super::signed_in::SignedIn;

/// `GET /v1/headquarters/chairs`
pub(super) async fn chairs(
    State(Shared { core, waiting, .. }): State<Shared>,
    SignedIn(person): SignedIn,
) -> Result<Response, Problem> {
    if !person.ok_or(Refusal::SignedOut)?.role.calls_people() {
        return Err(Refusal::NotYours.into());
    }
    let board = waiting.chairs(&core).await?;
    Ok(answer::json(StatusCode::OK, &*board))
}

//! The chairs' phone list and progress, for people at headquarters who may have to call them.

use std::sync::Arc;

use axum::extract::State;
use axum::response::Response;
use headquarters::Refusal;

use super::desk_cache::DeskCache;
use super::desk_user::DeskUser;
use crate::Core;
use crate::front::problem::Problem;
use crate::front::response;

/// `GET /v1/headquarters/chairs`
pub(crate) async fn chairs(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<DeskCache>>,
    DeskUser(person): DeskUser,
) -> Result<Response, Problem> {
    if !person.ok_or(Refusal::SignedOut)?.role.may_call_chairs() {
        return Err(Refusal::NotYours.into());
    }
    let chairs = cache.chairs(&core).await?;
    Ok(response::json(&*chairs))
}

//! The chairs' phone list and progress, for people at headquarters who may have to call them.

use std::sync::Arc;

use axum::extract::State;
use axum::response::Response;
use headquarters::{ChairsOverview, Refusal};

use super::desk_cache::{DeskCache, QUEUES_MAX_AGE};
use super::desk_user::DeskUser;
use crate::Core;
use crate::front::problem::Problem;
use crate::front::response;
use crate::headquarters::work;

/// `GET /v1/headquarters/chairs`
pub(crate) async fn chairs(
    State(core): State<Arc<Core>>,
    State(cache): State<Arc<DeskCache>>,
    DeskUser(person): DeskUser,
) -> Result<Response, Problem> {
    if !person.ok_or(Refusal::SignedOut)?.role.may_call_chairs() {
        return Err(Refusal::NotYours.into());
    }
    let read = work::read(&core, |hq| {
        Ok(ChairsOverview {
            chairs: hq.chairs()?,
            messages: hq.broadcasts()?,
        })
    });
    let chairs = cache.chairs.get_fresh(QUEUES_MAX_AGE, read).await?;
    Ok(response::json(&*chairs))
}

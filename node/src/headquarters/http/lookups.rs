//! Lookups for operators who are on the telephone with a chair: the code that she reads out, and the reports of her
//! precinct.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::Response;
use headquarters::{CodeLookup, Refusal};

use super::desk_user::{DeskUser, signed_in_person};
use super::refusal::refusal_response;
use crate::Core;
use crate::front::problem::Problem;
use crate::front::response;
use crate::headquarters::work;

/// Looks up a code for a signed-in person.
pub(super) async fn find_code(
    core: &Arc<Core>,
    headers: &HeaderMap,
    code: String,
    unit: Option<String>,
) -> Result<Response, Problem> {
    signed_in_person(core, headers)
        .await?
        .ok_or(Refusal::SignedOut)?;
    let found = work::read(core, move |hq| hq.find_code(&code, unit.as_deref()));
    Ok(match found.await? {
        Ok(found) => response::json(&CodeLookup { found }),
        Err(refusal) => refusal_response(&refusal),
    })
}

/// `GET /v1/headquarters/units/{unit}`: for signed-in people.
pub(crate) async fn history(
    State(core): State<Arc<Core>>,
    Path(unit): Path<String>,
    DeskUser(person): DeskUser,
) -> Result<Response, Problem> {
    person.ok_or(Refusal::SignedOut)?;
    let history = work::read(&core, move |hq| hq.items_of_unit(&unit));
    Ok(response::json(&history.await?))
}

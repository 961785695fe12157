//! Who calls from a desk of headquarters.

use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::HeaderMap;
use axum::http::request::Parts;
use headquarters::Person;

use super::problem::Problem;
use super::{Shared, desk_network};
use crate::front::claim::session;
use crate::{Core, work};

/// The person who calls; `None` without a valid session. Callers outside the networks of headquarters are refused.
pub(super) struct SignedIn(pub(super) Option<Person>);

impl FromRequestParts<Shared> for SignedIn {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, shared: &Shared) -> Result<Self, Problem> {
        desk_network::check(&shared.core, &parts.extensions)?;
        person(&shared.core, &parts.headers).await.map(Self)
    }
}

/// The person of a request's session, if the session is still valid.
pub(super) async fn person(
    core: &Arc<Core>,
    headers: &HeaderMap,
) -> Result<Option<Person>, Problem> {
    let Some(session) = session(headers) else {
        return Ok(None);
    };
    let signed_in = work::read(core, move |work| work.signed_in(&session)).await?;
    Ok(signed_in.map(|(person, _)| person))
}

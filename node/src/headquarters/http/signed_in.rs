//! Who calls from a desk of headquarters.

use std::sync::Arc;

use axum::extract::{FromRef, FromRequestParts};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use headquarters::Person;

use crate::Core;
use crate::front::claim::session;
use crate::front::networks;
use crate::front::problem::Problem;
use crate::headquarters::work;

/// The person who calls; `None` without a valid session. Callers outside the networks of headquarters are refused.
pub(crate) struct SignedIn(pub(crate) Option<Person>);

impl<S: Sync> FromRequestParts<S> for SignedIn
where
    Arc<Core>: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let core = Arc::<Core>::from_ref(state);
        networks::check(&core.desks, &parts.extensions)?;
        person(&core, &parts.headers).await.map(Self)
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

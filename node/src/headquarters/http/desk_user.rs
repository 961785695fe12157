//! Who calls from a desk of headquarters.

use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::HeaderMap;
use axum::http::request::Parts;
use headquarters::{KeyStatus, Person, SecretHash};

use crate::Core;
use crate::front::claim::session_hash;
use crate::front::networks;
use crate::front::problem::Problem;
use crate::headquarters::work;

/// The person who calls; `None` without a valid session. Callers outside the networks of headquarters are refused.
pub(crate) struct DeskUser(pub(crate) Option<Person>);

impl FromRequestParts<Arc<Core>> for DeskUser {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, core: &Arc<Core>) -> Result<Self, Problem> {
        networks::check(&core.config.desks, &parts.extensions)?;
        signed_in_person(core, &parts.headers).await.map(Self)
    }
}

/// The person of a request's session, if the session is still valid and her key was not revoked.
pub(super) async fn signed_in_person(
    core: &Arc<Core>,
    headers: &HeaderMap,
) -> Result<Option<Person>, Problem> {
    let Some(session) = session_hash(headers) else {
        return Ok(None);
    };
    let holder = person_and_key_status(core, session).await?;
    let holder = holder.filter(|(_, key_status)| *key_status != KeyStatus::Revoked);
    Ok(holder.map(|(person, _)| person))
}

/// The person of a session, with the standing of her key.
pub(super) async fn person_and_key_status(
    core: &Arc<Core>,
    session: SecretHash,
) -> Result<Option<(Person, KeyStatus)>, Problem> {
    let election = core.whoami.election.clone();
    let lookup = work::read(core, move |hq| {
        let Some((person, _)) = hq.signed_in_person(&session)? else {
            return Ok(None);
        };
        let key_status = hq.key_status(&election, person.number)?;
        Ok(Some((person, key_status)))
    });
    Ok(lookup.await?)
}

//! The list of all photographs, for registrars who save them before the personal data is deleted.

use std::sync::Arc;

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use ledger::ReadAccess;
use receipt::leaf::Role;
use tlog::{SignedNote, VerifierKey};

use super::desk_user::DeskUser;
use crate::Core;
use crate::front::problem::Problem;
use crate::front::{claim, response};
use crate::headquarters::work;

/// `GET /v1/headquarters/photographs`
pub(crate) async fn list(
    State(core): State<Arc<Core>>,
    _inside_headquarters: DeskUser,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    if !is_registrar(&core, &headers).await? {
        let message = "the list of photographs needs a request that a registrar has signed";
        return Err(Problem::new(StatusCode::UNAUTHORIZED, message));
    }
    let photographs = work::read(&core, |hq| hq.photographs()).await?;
    Ok(response::json(&photographs))
}

/// Whether a registrar's valid request to read came with a call.
pub(super) async fn is_registrar(core: &Arc<Core>, headers: &HeaderMap) -> Result<bool, Problem> {
    let request =
        claim::signed_request(headers).and_then(|it| SignedNote::parse(it.as_bytes()).ok());
    let Some(request) = request else {
        return Ok(false);
    };
    let checking = core.read_low_priority(move |core, view| {
        let [line] = request.signatures() else {
            return Ok(false);
        };
        let keys = view.keys_named(Role::Registrar, line.name.as_str())?;
        let is_signer =
            |key: &String| VerifierKey::parse(key).is_ok_and(|key| key.is_claimed_by(line));
        Ok(keys.iter().any(is_signer)
            && view.read_access(&request, core.clock.seconds())? == Some(ReadAccess::Everything))
    });
    Ok(checking.await?)
}

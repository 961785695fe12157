//! Photographs of sheets over HTTP. They are uploaded in parts, so that a bad network loses little. Only registrars
//! and people who are signed in at headquarters can see them.

use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::IntoResponse;
use ledger::ReadAccess;
use receipt::leaf::Role;
use serde::Serialize;
use store::TransferState;
use tlog::{SignedNote, VerifierKey};

use super::desk_user::DeskUser;
use crate::Core;
use crate::front::claim;
use crate::front::path::image_hash;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::headquarters::images::{ImageError, append_part, find};
use crate::headquarters::work;

/// The progress of an upload.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Received"))]
pub(crate) struct UploadProgress {
    /// The offset of the next part.
    bytes: u64,
    /// Whether a majority of the nodes has the whole image.
    stored: bool,
}

/// `POST /v1/images/{image}/from/{at}`: the body is the part that begins at this offset. A part with another offset
/// than expected changes nothing, so clients can send an empty part to read the progress.
pub(crate) async fn upload_part(
    State(core): State<Arc<Core>>,
    Path((image, offset)): Path<(String, u64)>,
    body: Bytes,
) -> Reply {
    let (bytes, stored) = match append_part(&core, image_hash(&image)?, offset, body).await? {
        TransferState::Partial(bytes) => (bytes, false),
        TransferState::Complete => (0, true),
        TransferState::HashMismatch => {
            let message = "other bytes came than were announced; send the image from its beginning";
            return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, message));
        }
    };
    Ok(response::json(&UploadProgress { bytes, stored }))
}

/// `GET /v1/images/{image}`: for signed-in people and registrars only, because a photograph may show names.
pub(crate) async fn image(
    State(core): State<Arc<Core>>,
    Path(image): Path<String>,
    caller: Result<DeskUser, Problem>,
    headers: HeaderMap,
) -> Reply {
    let hash = image_hash(&image)?;
    let caller = caller?;
    if !is_registrar(&core, &headers).await? {
        check_viewer(&caller)?;
    }
    let bytes = find(&core, hash).await?;
    let bytes = bytes.ok_or_else(|| Problem::not_found("no node has this image yet"))?;
    // The media type is generic, so that browsers show the image only when a page draws it, and never run its content.
    // Several people may share a tablet, so it must not keep a copy.
    let image = response::build(response::BYTES, "no-store", bytes);
    Ok(([(header::CONTENT_DISPOSITION, "attachment")], image).into_response())
}

/// Refuses callers who are not signed in at headquarters.
pub(super) fn check_viewer(DeskUser(person): &DeskUser) -> Result<(), Problem> {
    if person.is_none() {
        let message = "photographs are shown to people who are signed in at headquarters";
        return Err(Problem::new(StatusCode::UNAUTHORIZED, message));
    }
    Ok(())
}

/// `GET /v1/headquarters/photographs`: for registrars, who save them before the personal data is deleted.
pub(crate) async fn list(
    State(core): State<Arc<Core>>,
    _inside_headquarters: DeskUser,
    headers: HeaderMap,
) -> Reply {
    if !is_registrar(&core, &headers).await? {
        let message = "the list of photographs needs a request that a registrar has signed";
        return Err(Problem::new(StatusCode::UNAUTHORIZED, message));
    }
    let photographs = work::read(&core, |hq| hq.photographs()).await?;
    Ok(response::json(&photographs))
}

/// Whether a registrar's valid request to read came with a call.
async fn is_registrar(core: &Arc<Core>, headers: &HeaderMap) -> Result<bool, Problem> {
    let request =
        claim::signed_request(headers).and_then(|it| SignedNote::parse(it.as_bytes()).ok());
    let Some(request) = request else {
        return Ok(false);
    };
    let signature_check = core.read_low_priority(move |core, view| {
        let [line] = request.signatures() else {
            return Ok(false);
        };
        let keys = view.keys_named(Role::Registrar, line.name.as_str())?;
        let is_signer =
            |key: &String| VerifierKey::parse(key).is_ok_and(|key| key.is_claimed_by(line));
        Ok(keys.iter().any(is_signer)
            && view.read_access(&request, core.clock.seconds())? == Some(ReadAccess::Everything))
    });
    Ok(signature_check.await?)
}

impl From<ImageError> for Problem {
    fn from(error: ImageError) -> Self {
        match error {
            ImageError::Unknown => {
                Self::not_found(error.to_string()).with_code(tonic::Code::InvalidArgument)
            }
            ImageError::SizeMismatch | ImageError::NotAPicture => {
                Self::new(StatusCode::UNPROCESSABLE_ENTITY, error.to_string())
            }
            ImageError::NoSpace | ImageError::NotWritten => {
                Self::new(StatusCode::INSUFFICIENT_STORAGE, error.to_string())
            }
            ImageError::Record(error) => error.into(),
            ImageError::Read(error) => error.into(),
        }
    }
}

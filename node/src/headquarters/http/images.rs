//! Photographs of sheets over HTTP. They are uploaded in parts, so that a bad network loses little. Only people who are
//! signed in at headquarters can see them.

use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;

use super::desk_user::DeskUser;
use super::photographs;
use crate::Core;
use crate::front::path::image_hash;
use crate::front::problem::Problem;
use crate::front::response;
use crate::headquarters::images::{ImageError, UploadState, append_part, find};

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
) -> Result<Response, Problem> {
    let (bytes, stored) = match append_part(&core, image_hash(&image)?, offset, body).await? {
        UploadState::Partial(bytes) => (bytes, false),
        UploadState::Stored => (0, true),
        UploadState::HashMismatch => {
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
) -> Result<Response, Problem> {
    let hash = image_hash(&image)?;
    let caller = caller?;
    if !photographs::is_registrar(&core, &headers).await? {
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

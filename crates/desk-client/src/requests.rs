//! The requests of chairs to headquarters.

use headquarters::{CallQuestion, ChairRequest, DeskRequest, Wish};
use note::{NoteError, SignerKey, UnixSeconds, b64};
use receipt::Election;

use caucus::UnitId;

use super::sign_note;

/// A request, signed with the chair's key.
pub fn request(
    election: &Election,
    unit: &UnitId,
    wish: Wish,
    now: UnixSeconds,
    key: &SignerKey,
) -> Result<DeskRequest, NoteError> {
    let request = ChairRequest {
        election: election.id().to_string(),
        genesis: b64::encode_hash(election.genesis()),
        unit: unit.to_string(),
        time: now.get(),
        wish,
    };
    let note = sign_note(&request, key)?;
    Ok(DeskRequest::Chair { note })
}

/// The header `authorization` with which a chair asks for the state of her call.
pub fn call_question(
    election: &Election,
    unit: &UnitId,
    key: &SignerKey,
) -> Result<String, NoteError> {
    let question = CallQuestion {
        election: election.id().to_string(),
        genesis: b64::encode_hash(election.genesis()),
        unit: unit.to_string(),
    };
    Ok(format!("Note {}", b64::encode(sign_note(&question, key)?)))
}

//! The requests of chairs to headquarters.

use headquarters::{ChairRequest, ChairRequestKind, DeskRequest};
use receipt::Election;
use tlog::{NoteError, SignerKey, UnixSeconds, b64};

use caucus::UnitId;

use super::sign_note;

/// A request, signed with the chair's key.
pub fn chair_request(
    election: &Election,
    unit: &UnitId,
    wish: ChairRequestKind,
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

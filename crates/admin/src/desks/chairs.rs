//! The requests of chairs to headquarters, and their phone list.

use caucus::UnitId;
use headquarters::{ChairList, ChairRequest, ChairRequestKind, DeskRequest, ListedChair};
use receipt::Election;
use tlog::{NoteError, SignerKey, UnixSeconds, b64};

use super::{sign_as_lists, sign_note};

/// The phone list in signed parts that each fit into a note. `time` is
/// the nodes' time in Unix milliseconds ([`Desk::time`](headquarters::Desk::time)).
pub fn chair_lists(
    election: &Election,
    chairs: Vec<ListedChair>,
    time: u64,
    registrar: &SignerKey,
) -> Result<Vec<DeskRequest>, NoteError> {
    let make_list = |chairs| ChairList {
        election: election.id().to_string(),
        genesis: b64::encode_hash(election.genesis()),
        time,
        chairs,
    };
    let notes = sign_as_lists(chairs, make_list, registrar)?.into_iter();
    Ok(notes.map(|note| DeskRequest::Chairs { note }).collect())
}

/// A request, signed with the chair's key.
pub fn chair_request(
    election: &Election,
    unit: &UnitId,
    request_kind: ChairRequestKind,
    now: UnixSeconds,
    key: &SignerKey,
) -> Result<DeskRequest, NoteError> {
    let request = ChairRequest {
        election: election.id().to_string(),
        genesis: b64::encode_hash(election.genesis()),
        unit: unit.to_string(),
        time: now.get(),
        wish: request_kind,
    };
    let note = sign_note(&request, key)?;
    Ok(DeskRequest::Chair { note })
}

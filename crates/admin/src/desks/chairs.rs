//! The chairs' phone list in the form that nodes accept: in parts that each fit into a note.

use headquarters::{ChairList, DeskRequest, ListedChair};
use receipt::Election;
use tlog::{NoteError, SignerKey, b64};

use super::sign_as_lists;

/// The list in signed parts. `time` is the nodes' time in Unix milliseconds ([`Desk::time`](headquarters::Desk::time)).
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

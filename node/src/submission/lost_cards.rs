//! Refuses notes that were signed with a card that is out of use. The ledger does not know of this: it lists a key
//! until two registrars revoke it. But anyone who finds a card can derive its key from the printed code. So the node
//! that receives the note refuses it.

use caucus::Refusal;
use headquarters::Headquarters;
use ledger::{Command, Fault, Outcome, Tables};
use tlog::SignedNote;

/// Refuses a note if headquarters refuses one of its signers.
pub(super) fn refuse_lost_card<T: Tables>(
    tables: &T,
    command: &Command,
) -> Result<Option<Outcome>, Fault> {
    let Ok(note) = SignedNote::parse(command.note_bytes()) else {
        return Ok(None);
    };
    // Reading the staff does not depend on the time.
    let hq = Headquarters::new(tables, 0);
    Ok(hq.refuses_signer(&note)?.then_some(Outcome::Refused {
        refusal: Refusal::RevokedKey,
        head: None,
    }))
}

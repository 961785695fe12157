//! Refuses an act whose reason names a person on headquarters' private lists. The ledger does not have these lists, so
//! the node that receives the note refuses it.

use caucus::Refusal;
use headquarters::Headquarters;
use ledger::{Command, Fault, Outcome, Tables};
use receipt::Leaf;

/// Refuses only an act that would otherwise be recorded. So a caller cannot test names without a key, and a campaign
/// leaves a signed dispute in the log for each wrong guess.
pub(super) fn refuse_listed_person<T: Tables>(
    tables: &T,
    command: &Command,
) -> Result<Option<Outcome>, Fault> {
    let Ok((leaf, _)) = Leaf::parse_entry(command.note_bytes()) else {
        return Ok(None);
    };
    if !Headquarters::new(tables, 0).is_listed_person_in(&leaf)? {
        return Ok(None);
    }
    let (outcome, _changes) = ledger::apply(tables, command)?;
    Ok(outcome.leaf().map(|_| Outcome::Refused {
        refusal: Refusal::PrivateData,
        head: None,
    }))
}

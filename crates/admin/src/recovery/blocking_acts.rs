//! Finds the new notes that a lost revocation, hold or confirmation would have stopped.

use receipt::leaf::{KeyReference, Scope};
use receipt::{Election, Leaf};

use super::lost_notes::{ParsedNote, is_canary};

/// Whether the lost note `lost_act` would have stopped `new_note`, which was recorded while it was missing.
pub(super) fn would_block(lost_act: &Leaf, new_note: &ParsedNote, election: &Election) -> bool {
    if let Leaf::Revoke(revoke) = lost_act {
        let mut signers = new_note.note.signatures().iter();
        return signers.any(|line| KeyReference::of_line(line) == revoke.key);
    }
    let Leaf::Submission(report) = &new_note.leaf else {
        return false;
    };
    if let Leaf::Hold(hold) = lost_act {
        let roster = election.latest().roster();
        let is_covered = match &hold.scope {
            Scope::All => true,
            Scope::County(id) => roster
                .unit(&report.unit)
                .is_some_and(|it| roster.is_in_county(it, id)),
            Scope::Unit(id) => report.unit == *id,
        };
        return is_covered && !is_canary(&new_note.leaf, election);
    }
    let is_correction = lost_act.unit() == Some(&report.unit) && report.supersedes.is_some();
    confirms(lost_act) && is_correction && election.latest().rules().has_safeguards()
}

pub(super) const fn can_block(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Revoke(_) | Leaf::Hold(_)) || confirms(leaf)
}

/// Whether an act can confirm a unit's figures.
const fn confirms(leaf: &Leaf) -> bool {
    matches!(
        leaf,
        Leaf::Attest(_)
            | Leaf::Review(_)
            | Leaf::Recanvass(_)
            | Leaf::Recount(_)
            | Leaf::CellCorrection(_)
    )
}

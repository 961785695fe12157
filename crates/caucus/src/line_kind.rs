//! What the organiser says that a line of a count means.

use alloc::collections::BTreeMap;

use crate::id::GroupId;

crate::words! {
    /// What a line of a count means. The votes of every kind are in the base of a threshold.
    pub LineKind {
        /// One candidate, or one answer.
        Candidate "candidate",
        /// Several people, whose votes are not counted by name. It takes no seat, but can leave one open.
        SeveralPeople "several",
        /// It wins no seat and no delegate.
        NeverWins "never",
    }
}

/// The lines of one count that are marked as no candidates.
pub(crate) type LineKinds = BTreeMap<GroupId, LineKind>;

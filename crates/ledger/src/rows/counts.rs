//! How many units have each standing, over the whole contest.

use caucus::Standing;

use crate::codec::impl_codec;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct UnitCounts {
    /// Units with a head.
    pub reported: u64,
    /// Of these, units with an agreeing second entry or an accepting review, and no open reason for a review.
    pub verified: u64,
    /// Units under review.
    pub held: u64,
    /// Units with an open dispute, whatever their standing.
    pub disputed: u64,
}

impl UnitCounts {
    /// The counts with one more unit of this standing. `None` if they would overflow.
    pub(crate) fn plus_unit(self, standing: Standing) -> Option<Self> {
        self.adjusted(standing, |count| count.checked_add(1))
    }

    /// The counts with one unit less of this standing. `None` if a count would be below zero.
    pub(crate) fn minus_unit(self, standing: Standing) -> Option<Self> {
        self.adjusted(standing, |count| count.checked_sub(1))
    }

    fn adjusted(self, standing: Standing, adjust: impl Fn(u64) -> Option<u64>) -> Option<Self> {
        let mut counts = self;
        match standing {
            Standing::NotReported => return Some(counts),
            Standing::ReportedOnce => {}
            Standing::Confirmed => counts.verified = adjust(counts.verified)?,
            Standing::UnderReview => counts.held = adjust(counts.held)?,
        }
        counts.reported = adjust(counts.reported)?;
        Some(counts)
    }
}

impl_codec!(struct UnitCounts { reported, verified, held, disputed });

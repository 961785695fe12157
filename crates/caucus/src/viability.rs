//! The viability threshold (R2): how many people a group needs.

use crate::quantity::{Delegates, People};
use crate::rules::{Rounding, Share, SheetRules, ViabilityRule};

/// What a group needs in one unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum Threshold {
    /// No groups are formed: the whole room elects (R8).
    #[display("the whole room elects")]
    WholeRoom,
    #[display("{people} people ({share} of the room)")]
    AtLeast {
        /// The number of people: at least 1.
        people: People,
        /// The share of the attendees it was rounded from.
        share: Share,
    },
}

/// The threshold if `attendees` elect `delegates` (R2): the share of the rules, rounded as they state, and at least one
/// person.
pub fn threshold(rules: &SheetRules, delegates: Delegates, attendees: People) -> Threshold {
    match rules.viability(delegates) {
        ViabilityRule::WholeRoom => Threshold::WholeRoom,
        ViabilityRule::Share(share) => Threshold::AtLeast {
            people: share_of(attendees, share, rules.rounding()),
            share,
        },
    }
}

fn share_of(attendees: People, share: Share, rounding: Rounding) -> People {
    // Neither factor exceeds 64 bits, so the product fits; the share is at most 1, so the quotient
    // is not above the attendance. The fallbacks are never reached.
    let product = u128::from(attendees.get()).saturating_mul(u128::from(share.numerator()));
    let denominator = u128::from(share.denominator());
    let quotient = match rounding {
        Rounding::Up => product.div_ceil(denominator),
        Rounding::Down => product.checked_div(denominator).unwrap_or(0),
    };
    let people = u64::try_from(quotient.max(1)).ok().and_then(People::new);
    people.unwrap_or(attendees)
}

impl Threshold {
    /// The number of people, if groups are formed.
    pub const fn people(self) -> Option<People> {
        match self {
            Self::WholeRoom => None,
            Self::AtLeast { people, .. } => Some(people),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ElectionRules;
    use proptest::prelude::*;

    fn people(delegates: u64, attendees: u64) -> Option<u64> {
        let delegates = Delegates::new(delegates).unwrap();
        let attendees = People::new(attendees).unwrap();
        threshold(&ElectionRules::iowa_2020(), delegates, attendees)
            .people()
            .map(People::get)
    }

    #[test]
    fn the_threshold_is_rounded_up() {
        assert_eq!(people(1, 100), None);
        assert_eq!(people(2, 252), Some(63));
        assert_eq!(people(2, 253), Some(64));
        assert_eq!(people(3, 5), Some(1));
        assert_eq!(people(3, 6), Some(1));
        assert_eq!(people(3, 7), Some(2));
        // 15.9 people: fifteen are not enough.
        assert_eq!(people(9, 106), Some(16));
        // 100.05 people; dividing by 6.67 would say exactly 100.
        assert_eq!(people(4, 667), Some(101));
        assert_eq!(people(4, 100), Some(15));
        assert_eq!(people(4, 0), Some(1));
        assert_eq!(people(36, 860), Some(129));
    }

    proptest! {
        /// One more person in the room never lowers the threshold, and never raises it by two.
        #[test]
        fn viability_monotonic(delegates in 2_u64..40, attendees in 0_u64..1_000_000) {
            let here = people(delegates, attendees).unwrap();
            let next = people(delegates, attendees + 1).unwrap();
            prop_assert!(here <= next && next <= here + 1);
        }

        /// The threshold is the smallest whole number not below the share.
        #[test]
        fn the_threshold_is_the_smallest_that_meets_the_share(attendees in 1_u64..10_000_000) {
            for (delegates, numerator, denominator) in [(2, 1, 4), (3, 1, 6), (4, 15, 100)] {
                let people = people(delegates, attendees).unwrap();
                prop_assert!(people * denominator >= attendees * numerator);
                prop_assert!((people - 1) * denominator < attendees * numerator);
            }
        }
    }
}

//! How a plain vote divides national delegates. See `rules.rs` for the grammar, and `national_delegates.rs` for the
//! arithmetic.

mod from_text;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::Needs;
use crate::count::Delegates;
use crate::id::DistrictId;
use crate::phrases::{counted, listed, with_full_stops};

/// The national delegates of a count, and the rule that divides them. Both shares are of the votes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DelegateRule {
    /// Delegates by district, ascending. The district `state` has all precincts.
    pub districts: Vec<(DistrictId, Delegates)>,
    /// Delegates at large.
    pub at_large: Delegates,
    /// Pledged party leaders and elected officials.
    pub party_leaders: Delegates,
    /// The share of a part's votes that a candidate needs for any of its delegates.
    pub threshold: Option<Needs>,
    /// The share of all votes that takes every delegate.
    pub takes_all: Option<Needs>,
    /// How shares become whole delegates.
    pub rounding: DelegateRounding,
}

crate::words! {
    /// How shares become whole delegates.
    #[derive(Default)]
    #[non_exhaustive]
    pub DelegateRounding {
        /// Each candidate gets her whole delegates, and the largest fractions get the rest.
        #[default]
        LargestFraction "largest-fraction",
        /// Shares are rounded up in the order of the votes, until no delegate is left.
        UpFromTop "up-from-top",
    }
}

impl DistrictId {
    /// Whether this district of a [`DelegateRule`] has all precincts.
    pub fn is_state(&self) -> bool {
        self.as_str() == "state"
    }
}

impl DelegateRule {
    /// The delegates of all parts.
    pub fn total(&self) -> Delegates {
        let districts = self.districts.iter().map(|(_, seats)| *seats);
        Delegates::sum(districts.chain([self.at_large, self.party_leaders]))
    }

    /// The rule in whole sentences, for people who compare it with their party's.
    pub fn in_words(&self) -> String {
        let mut parts = Vec::new();
        for (id, seats) in &self.districts {
            parts.push(if id.is_state() {
                format!("{seats} for the state as one district")
            } else {
                format!("{seats} in district {id}")
            });
        }
        let extras = [
            (self.at_large, "at large"),
            (self.party_leaders, "for party leaders"),
        ];
        let extras = extras.iter().filter(|(seats, _)| *seats > Delegates::ZERO);
        parts.extend(extras.map(|(seats, name)| format!("{seats} {name}")));
        let total = counted(self.total(), "national delegate");
        let (total, location) = if self.total() == self.at_large {
            (total, "")
        } else {
            let parts = listed(&parts, "and");
            let total = format!("{total}: {parts}. Each part is divided separately");
            (total, " there")
        };
        let takes_all = self.takes_all.map(|it| {
            let owner = if location.is_empty() {
                "the"
            } else {
                "the whole state's"
            };
            let share = it.in_words();
            format!("A candidate with {share} of {owner} votes takes all")
        });
        let sharers = match self.threshold {
            Some(it) => format!("candidates with {} of the votes{location}", it.in_words()),
            None => "candidates".into(),
        };
        let start = takes_all.as_ref().map_or("The", |_| "Otherwise the");
        let sharing = format!("{start} {sharers} share them in proportion to their votes");
        let rounding = match self.rounding {
            DelegateRounding::LargestFraction => {
                "Each gets her whole delegates, and the largest fractions get the rest"
            }
            DelegateRounding::UpFromTop => {
                "Shares are rounded up, from first place down, until none is left"
            }
        };
        let sentences = [Some(total), takes_all, Some(sharing), Some(rounding.into())];
        with_full_stops(sentences.into_iter().flatten())
    }
}

/// The lines of the rule file.
impl fmt::Display for DelegateRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (district, seats) in &self.districts {
            writeln!(f, "delegates district {district} {seats}")?;
        }
        writeln!(f, "delegates at-large {}", self.at_large)?;
        if self.party_leaders > Delegates::ZERO {
            writeln!(f, "delegates leaders {}", self.party_leaders)?;
        }
        for (word, rule) in [("qualify", self.threshold), ("all", self.takes_all)] {
            if let Some(rule) = rule {
                writeln!(
                    f,
                    "delegates {word} {} {}",
                    rule.bound_keyword(),
                    rule.share
                )?;
            }
        }
        writeln!(f, "delegates rounding {}", self.rounding)
    }
}

//! How a plain vote divides national delegates. See `docs/formats.md` for the grammar, and `national_delegates.rs` for the
//! arithmetic.

mod from_text;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::{Base, RequiredShare, Share};
use crate::id::{DistrictId, GroupId};
use crate::phrases::{count_with_noun, list_in_words, with_full_stops};
use crate::quantity::Delegates;
use crate::ruling::Part;

/// The national delegates of a count, and the rule that divides them. Both shares are of the votes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DelegateRule {
    /// Delegates by district, ascending. The district `state` has all precincts.
    pub districts: Vec<(DistrictId, Delegates)>,
    pub at_large: Delegates,
    /// Pledged party leaders and elected officials.
    pub party_leaders: Delegates,
    /// The share of a part's votes that a candidate needs for any of its delegates.
    pub threshold: Option<RequiredShare>,
    /// Whether half of the leader's votes are enough in a part where no candidate reaches the threshold.
    pub lowers_threshold: bool,
    /// Whether the other candidates share a withdrawn candidate's delegates at large and for party leaders.
    pub passes_on_withdrawn: bool,
    /// The share of all votes that takes every delegate.
    pub takes_all_share: Option<RequiredShare>,
    pub rounding: DelegateRounding,
    /// The lines whose votes count, but win no delegate. [`ContestRules::national_rule`](super::ContestRules::national_rule) fills it.
    pub(crate) never_winning: Vec<GroupId>,
}

crate::words! {
    /// How shares become whole delegates.
    #[derive(Default)]
    pub DelegateRounding {
        /// Each candidate gets her whole delegates, and the largest fractions get the rest.
        #[default]
        LargestFraction "largest-fraction",
        /// Shares are rounded up in the order of the votes, until no delegate is left.
        UpFromTop "up-from-top",
        /// The candidate with the most votes in the whole state takes the delegates of every part.
        MostVotes "most-votes",
        /// In each part, the candidate with the most votes there takes its delegates.
        MostVotesByPart "most-votes-by-part",
    }
}

impl DelegateRounding {
    /// Whether the delegates of a part are shared in proportion, and do not all go to one candidate.
    pub const fn is_proportional(self) -> bool {
        matches!(self, Self::LargestFraction | Self::UpFromTop)
    }
}

impl DistrictId {
    /// The district that a word names: `12` for `012`, `hd12` and `12th`. `12a` and `b` stay.
    pub fn number_in(word: &str) -> Option<&str> {
        let Some(start) = word.find(|character: char| character.is_ascii_digit()) else {
            return (word.len() == 1).then_some(word);
        };
        let digits = word.get(start..)?.trim_start_matches('0');
        let mut suffixes = ["st", "nd", "rd", "th"].into_iter();
        Some(
            suffixes
                .find_map(|it| digits.strip_suffix(it))
                .unwrap_or(digits),
        )
    }

    /// The one of these districts that a word names, by its id or else by its number.
    pub fn find<'d>(word: &str, districts: &[&'d Self]) -> Option<&'d Self> {
        let all = districts.iter().copied();
        let number = Self::number_in(word);
        let mut same_number = all
            .clone()
            .filter(|id| number.is_some() && Self::number_in(id.as_str()) == number);
        let same_id = all
            .clone()
            .find(|id| id.as_str().eq_ignore_ascii_case(word));
        same_id.or_else(|| same_number.next().filter(|_| same_number.next().is_none()))
    }

    pub fn is_statewide(&self) -> bool {
        self.as_str() == "state"
    }
}

impl DelegateRule {
    /// The Democratic Party's rule, without its delegates. `docs/delegates.md` names the source of each clause.
    pub fn democratic() -> Self {
        Self {
            threshold: Share::new(15, 100).and_then(|it| RequiredShare::new(true, it, Base::Votes)),
            lowers_threshold: true,
            passes_on_withdrawn: true,
            ..Self::default()
        }
    }

    /// Whether it has the clauses of [`Self::democratic`].
    pub fn is_democratic(&self) -> bool {
        let same_parts = Self {
            districts: self.districts.clone(),
            at_large: self.at_large,
            party_leaders: self.party_leaders,
            never_winning: self.never_winning.clone(),
            ..Self::democratic()
        };
        *self == same_parts
    }

    /// The districts, the delegates at large and those for party leaders. The last two may have none.
    pub fn parts(&self) -> Vec<(Part, Delegates)> {
        let districts = self.districts.iter();
        let districts = districts.map(|(id, seats)| (Part::District(id.clone()), *seats));
        let others = [
            (Part::AtLarge, self.at_large),
            (Part::PartyLeaders, self.party_leaders),
        ];
        districts.chain(others).collect()
    }

    pub fn total(&self) -> Delegates {
        let districts = self.districts.iter().map(|(_, seats)| *seats);
        Delegates::sum(districts.chain([self.at_large, self.party_leaders]))
    }

    /// The rule in whole sentences, for people who compare it with their party's.
    pub fn in_words(&self) -> String {
        let mut parts = Vec::new();
        for (id, seats) in &self.districts {
            parts.push(if id.is_statewide() {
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
        let total = count_with_noun(self.total(), "national delegate");
        let total = if self.total() == self.at_large {
            total
        } else {
            format!("{total}: {}", list_in_words(&parts, "and"))
        };
        with_full_stops([total].into_iter().chain(self.division_in_words()))
    }

    fn division_in_words(&self) -> Vec<String> {
        let has_parts = self.total() != self.at_large;
        let is_separate = has_parts && self.rounding != DelegateRounding::MostVotes;
        let owner = if has_parts {
            "the whole state's"
        } else {
            "the"
        };
        let location = if is_separate { " there" } else { "" };
        let start = self.takes_all_share.map_or("The", |_| "Otherwise the");
        let [takes_all, threshold] =
            [self.takes_all_share, self.threshold].map(|it| it.map(RequiredShare::in_words));
        let condition = threshold.map(|it| format!(" with {it} of the votes{location}"));
        let condition_text = condition.unwrap_or_default();
        let proportion = "share them in proportion to their votes";
        let division = match self.rounding {
            DelegateRounding::LargestFraction => format!(
                "{start} candidates{condition_text} {proportion}. Each gets her whole delegates, and the largest fractions get the rest"
            ),
            DelegateRounding::UpFromTop => format!(
                "{start} candidates{condition_text} {proportion}. Shares are rounded up, from first place down, until none is left"
            ),
            DelegateRounding::MostVotesByPart if has_parts => format!(
                "{start} candidate{condition_text} who has the most votes in a part takes all its delegates"
            ),
            DelegateRounding::MostVotes | DelegateRounding::MostVotesByPart => format!(
                "{start} candidate{condition_text} who has the most votes in the whole state takes all"
            ),
        };
        let lacks_threshold =
            |share: Option<RequiredShare>| share.is_none() && self.rounding.is_proportional();
        let name = "This is the Democratic Party's rule";
        let lowered = "If no candidate has that share, half of the leader's votes are enough";
        let passed_on = "A candidate who has withdrawn keeps only her delegates in districts, and the others share the rest";
        let sentences = [
            self.is_democratic().then(|| name.into()),
            is_separate.then(|| "Each part is divided separately".into()),
            takes_all.map(|it| format!("A candidate with {it} of {owner} votes takes all")),
            Some(division),
            self.lowers_threshold.then(|| lowered.into()),
            self.passes_on_withdrawn.then(|| passed_on.into()),
            lacks_threshold(self.threshold).then(|| "There is no threshold".into()),
            lacks_threshold(self.takes_all_share).then(|| "No share of the votes takes all".into()),
        ];
        sentences.into_iter().flatten().collect()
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
        for (word, rule) in [("qualify", self.threshold), ("all", self.takes_all_share)] {
            if let Some(rule) = rule {
                let bound = rule.bound_keyword();
                writeln!(f, "delegates {word} {bound} {}", rule.share)?;
            }
        }
        if self.lowers_threshold {
            writeln!(f, "delegates otherwise half-of-leader")?;
        }
        if self.passes_on_withdrawn {
            writeln!(f, "delegates withdrawn passed-on")?;
        }
        writeln!(f, "delegates rounding {}", self.rounding)
    }
}

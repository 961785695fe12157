//! How a count is won: its seats, the marks on a ballot, and its threshold. See `docs/formats.md` for the grammar.

mod from_text;

use alloc::format;
use alloc::string::String;
use core::fmt;

use super::{MAX_GROUPS, Share};
use crate::column::ColumnId;
use crate::sde::{Score, percent, product};

/// How a count is won. The default is one seat, one mark and no threshold.
///
/// INVARIANT: `1 <= marks <= seats <= MAX_GROUPS`, and with several marks the base is not the votes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Method {
    seats: u8,
    marks: u8,
    threshold: Option<RequiredShare>,
    is_partial: bool,
}

/// The share that an answer or a candidate must reach.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequiredShare {
    pub is_inclusive: bool,
    pub share: Share,
    pub base: Base,
}

/// The number of which a threshold is a share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Base {
    /// The votes, with write-ins and without abstentions.
    Votes,
    /// A number of the room or the contest, less another one.
    Room(ColumnId, Option<ColumnId>),
}

impl Default for Method {
    fn default() -> Self {
        Self {
            seats: 1,
            marks: 1,
            threshold: None,
            is_partial: false,
        }
    }
}

impl Method {
    /// The error says which limit the numbers break.
    pub fn new(
        seats: u8,
        marks: u8,
        threshold: Option<RequiredShare>,
    ) -> Result<Self, &'static str> {
        if !(1..=MAX_GROUPS).contains(&usize::from(seats)) {
            return Err("a contest has 1 to 64 seats");
        }
        if !(1..=seats).contains(&marks) {
            return Err("a voter has at least one mark, and no more marks than there are seats");
        }
        if marks > 1 && threshold.is_some_and(|it| it.base == Base::Votes) {
            return Err("with several marks, a threshold is a share of ballots and not of votes");
        }
        Ok(Self {
            seats,
            marks,
            threshold,
            is_partial: false,
        })
    }

    pub const fn seats(self) -> u8 {
        self.seats
    }

    /// For how many candidates a voter may vote.
    pub const fn marks_per_ballot(self) -> u8 {
        self.marks
    }

    pub const fn threshold(self) -> Option<RequiredShare> {
        self.threshold
    }

    /// Whether other votes decide the contest too, as in one county of a state's race or in an observers' count. Such a
    /// count elects nobody.
    pub const fn is_partial_count(self) -> bool {
        self.is_partial
    }

    pub(crate) const fn with_partial_count(self, is_partial: bool) -> Self {
        Self { is_partial, ..self }
    }

    /// The method that ranks a count. A threshold applies only to all votes, so a partial count has none.
    pub(crate) fn for_ranking(self) -> Self {
        let threshold = self.threshold.filter(|_| !self.is_partial);
        Self { threshold, ..self }
    }

    /// Whether first place is the whole outcome.
    pub const fn is_plurality(self) -> bool {
        self.seats == 1 && self.threshold.is_none()
    }
}

/// The lines of the rule file; none for the default.
impl fmt::Display for Method {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.seats > 1 {
            writeln!(f, "seats {}", self.seats)?;
        }
        if self.marks < self.seats {
            writeln!(f, "marks {}", self.marks)?;
        }
        if let Some(threshold) = self.threshold {
            let bound = threshold.bound_keyword();
            write!(f, "needs {bound} {} of ", threshold.share)?;
            match threshold.base {
                Base::Votes => writeln!(f, "votes"),
                Base::Room(column, None) => writeln!(f, "{column}"),
                Base::Room(column, Some(deducted_column)) => {
                    writeln!(f, "{column} - {deducted_column}")
                }
            }?;
        }
        if self.is_partial {
            writeln!(f, "partial")?;
        }
        Ok(())
    }
}

impl RequiredShare {
    /// `None` for more than everything, which no result reaches.
    pub const fn new(is_inclusive: bool, share: Share, base: Base) -> Option<Self> {
        if !is_inclusive && share.numerator() == share.denominator() {
            return None;
        }
        Some(Self {
            is_inclusive,
            share,
            base,
        })
    }

    /// The fewest votes that are enough with this base. Zero votes never are.
    pub fn votes_needed(self, base: u64) -> u64 {
        let exact = u128::from(base).saturating_mul(self.share.numerator().into());
        let divisor = u128::from(self.share.denominator());
        let votes = if self.is_inclusive {
            exact.div_ceil(divisor)
        } else {
            exact.checked_div(divisor).unwrap_or(0).saturating_add(1)
        };
        u64::try_from(votes).unwrap_or(u64::MAX).max(1)
    }

    /// Whether `part` of `all` is enough. Zero never is.
    pub(crate) fn is_reached(self, part: &Score, all: &Score) -> bool {
        let multiply =
            |value: &Score, factor| product(value.ratio(), Score::of_number(factor).ratio());
        let actual = multiply(part, self.share.denominator());
        let needed = multiply(all, self.share.numerator());
        *part > Score::zero() && (actual > needed || self.is_inclusive && actual == needed)
    }

    /// Whether `part` of `all`, as a percentage with these decimals, is on its own side of the threshold.
    fn rounds_to_same_side(self, places: u8, part: &Score, all: &Score) -> bool {
        let percent_text = part.percent_of(all, places);
        if !self.is_reached(part, all) {
            return percent_text
                != percent(self.share.numerator(), self.share.denominator(), places);
        }
        let scale = 10_u64.saturating_pow(u32::from(places).saturating_add(2));
        let digits = percent_text.and_then(|it| it.replace('.', "").parse::<u64>().ok());
        digits.is_some_and(|it| it >= self.votes_needed(scale))
    }

    /// `part` as a percentage of `all`. It has more than one decimal if rounding would carry it across a threshold,
    /// or make it nothing or everything.
    pub(crate) fn percent(thresholds: &[Self], part: &Score, all: &Score) -> Option<String> {
        let is_clear = |places: &u8| {
            let ends = [0, 1].map(|it| percent(it, 1, *places));
            (*part == Score::zero()
                || part == all
                || !ends.contains(&part.percent_of(all, *places)))
                && thresholds
                    .iter()
                    .all(|it| it.rounds_to_same_side(*places, part, all))
        };
        part.percent_of(all, (1..=6).find(is_clear).unwrap_or(1))
    }

    /// The word of the rule file.
    pub(super) const fn bound_keyword(self) -> &'static str {
        if self.is_inclusive {
            "at-least"
        } else {
            "more-than"
        }
    }

    /// `more than half`, `at least two thirds` or `at least 60%`.
    pub fn in_words(self) -> String {
        let bound = self.bound_keyword().replace('-', " ");
        match (self.share.numerator(), self.share.denominator()) {
            (1, 2) => format!("{bound} half"),
            (2, 3) => format!("{bound} two thirds"),
            (3, 4) => format!("{bound} three quarters"),
            (percent, 100) => format!("{bound} {percent}%"),
            (numer, denom @ (1_000 | 10_000 | 100_000 | 1_000_000)) => {
                let percent = percent(numer, denom, 4).unwrap_or_default();
                format!(
                    "{bound} {}%",
                    percent.trim_end_matches('0').trim_end_matches('.')
                )
            }
            _ => format!("{bound} {}", self.share),
        }
    }
}

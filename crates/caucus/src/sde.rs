//! State delegate equivalents (R9, R10): exact fractions, derived when read and rounded when shown.

use alloc::string::{String, ToString};
use core::fmt;
use core::iter::Sum;

use num_bigint::BigInt;
use num_rational::Ratio;
use num_traits::{CheckedAdd, CheckedDiv, CheckedMul, CheckedSub, One, Zero};

use crate::quantity::{Delegates, People};

pub(crate) type BigRational = Ratio<BigInt>;

/// An exact, never negative number of state delegate equivalents.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Score(BigRational);

impl Score {
    pub fn zero() -> Self {
        Self(BigRational::zero())
    }

    /// A whole number of people or votes, for ranking them like equivalents.
    pub(crate) fn of_number(number: u64) -> Self {
        Self::fraction([number, 1], [1, 1])
    }

    /// The worth of `delegates` of a precinct: `delegates * state / convention` (R10). The county sends `state`
    /// delegates to the state convention and has `convention` at its own. The result is zero if `convention` is 0.
    pub fn precinct(delegates: Delegates, state: Delegates, convention: Delegates) -> Self {
        Self::fraction([delegates.get(), state.get()], [convention.get(), 1])
    }

    /// The worth of `delegates` of a satellite (R9):
    /// `worth * (attendees / pool_attendees) * (delegates / site_delegates)`.
    /// The result is zero if no voter came to the pool or to the site.
    pub fn satellite(
        worth: Delegates,
        attendees: People,
        pool_attendees: People,
        delegates: Delegates,
        site_delegates: Delegates,
    ) -> Self {
        let weight = u128::from(attendees.get()).saturating_mul(delegates.get().into());
        Self::pool(worth, weight, pool_attendees, site_delegates)
    }

    /// The worth of a group in a pool: `worth * weight / (pool_attendees * site_delegates)`. `weight` is the sum of
    /// attendees times delegates over the sites that elect `site_delegates`.
    pub(crate) fn pool(
        worth: Delegates,
        weight: u128,
        pool_attendees: People,
        site_delegates: Delegates,
    ) -> Self {
        let weight = BigRational::from_integer(BigInt::from(weight));
        let denom = [pool_attendees.get(), site_delegates.get()];
        let scale = Self::fraction([worth.get(), 1], denom);
        Self(product(&scale.0, &weight))
    }

    /// A value that is known not to be negative.
    pub(crate) const fn of_ratio(ratio: BigRational) -> Self {
        Self(ratio)
    }

    pub(crate) const fn ratio(&self) -> &BigRational {
        &self.0
    }

    /// The whole part, which in a count is the number of votes.
    pub(crate) fn floor(&self) -> u64 {
        u64::try_from(self.0.to_integer()).unwrap_or(u64::MAX)
    }

    /// This value's share of `seats`, in proportion to `all`: the whole seats and the remainder. No seats if `all` is
    /// zero.
    pub(crate) fn share_of(&self, all: &Self, seats: Delegates) -> (Delegates, Self) {
        let fraction = self.0.checked_div(&all.0).unwrap_or_else(BigRational::zero);
        let seats = BigRational::from_integer(BigInt::from(seats.get()));
        let exact = product(&fraction, &seats);
        let whole = u64::try_from(exact.to_integer()).unwrap_or(0);
        (Delegates::of_sum(whole), Self(exact.fract()))
    }

    /// The difference. `None` if it would be negative.
    pub fn minus(&self, other: &Self) -> Option<Self> {
        let difference = self.0.checked_sub(&other.0)?;
        (difference >= BigRational::zero()).then_some(Self(difference))
    }

    /// This value as a percentage of `all`, with this many decimal places and halves rounded up: `26.2` with one.
    /// `None` if `all` is zero.
    pub fn percent_of(&self, all: &Self, places: u8) -> Option<String> {
        let part = self.0.checked_div(&all.0)?;
        let hundred = BigRational::from_integer(BigInt::from(100));
        Some(Self(product(&part, &hundred)).decimal(places))
    }

    fn fraction(numer: [u64; 2], denom: [u64; 2]) -> Self {
        let [first, second] = numer.map(BigInt::from);
        let [third, fourth] = denom.map(BigInt::from);
        let numerator = first.checked_mul(&second).unwrap_or_default();
        let denominator = third.checked_mul(&fourth).unwrap_or_default();
        if denominator.is_zero() {
            return Self::zero();
        }
        // Votes are whole numbers, and reducing a fraction takes much longer than all the rest.
        if denominator.is_one() {
            return Self(BigRational::from_integer(numerator));
        }
        Self(BigRational::new(numerator, denominator))
    }

    #[must_use]
    pub fn plus(&self, other: &Self) -> Self {
        Self(sum(&self.0, &other.0))
    }

    /// The exact value as `numerator/denominator` in lowest terms: `3/7`, `0/1`, `6/1`.
    pub fn fraction_text(&self) -> String {
        alloc::format!("{}/{}", self.0.numer(), self.0.denom())
    }

    /// The value with this many decimal places, a half rounded up: `0.2400` with four, `6` with none.
    pub fn decimal(&self, places: u8) -> String {
        let scale = BigInt::from(10).pow(u32::from(places));
        let half = BigRational::new_raw(BigInt::from(1), BigInt::from(2));
        let scaled = product(&self.0, &BigRational::from_integer(scale));
        let digits = sum(&scaled, &half).floor().to_integer().to_string();
        if places == 0 {
            return digits;
        }
        let places = usize::from(places);
        let digits = alloc::format!("{digits:0>width$}", width = places.saturating_add(1));
        let (whole, fraction) = digits
            .split_at_checked(digits.len().saturating_sub(places))
            .unwrap_or((&digits, ""));
        alloc::format!("{whole}.{fraction}")
    }
}

// Big integers have no upper limit, so neither operation can fail. The checked forms are used because this crate denies
// the unchecked ones everywhere.
pub(crate) fn sum(left: &BigRational, right: &BigRational) -> BigRational {
    if left.is_integer() && right.is_integer() {
        let whole = left.numer().checked_add(right.numer());
        return BigRational::from_integer(whole.unwrap_or_default());
    }
    left.checked_add(right).unwrap_or_else(BigRational::zero)
}

pub(crate) fn product(left: &BigRational, right: &BigRational) -> BigRational {
    left.checked_mul(right).unwrap_or_else(BigRational::zero)
}

/// `part` as a percentage of `total`, with this many decimal places and halves rounded up: `96.2` with one. `None` if `total`
/// is 0.
pub fn percent(part: u64, total: u64, places: u8) -> Option<String> {
    let [part, total] = [part, total].map(Score::of_number);
    part.percent_of(&total, places)
}

impl Sum for Score {
    fn sum<I: Iterator<Item = Self>>(values: I) -> Self {
        values.fold(Self::zero(), |sum, value| sum.plus(&value))
    }
}

/// Four decimals, as the party published them.
impl fmt::Display for Score {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.decimal(4))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn delegates(count: u64) -> Delegates {
        Delegates::new(count).unwrap()
    }

    #[test]
    fn a_precinct_s_delegate_is_worth_its_county_s_ratio() {
        let worth = Score::precinct(delegates(3), delegates(6), delegates(75));
        assert_eq!(
            (worth.fraction_text(), worth.decimal(4)),
            ("6/25".into(), "0.2400".into())
        );
        assert_eq!(
            Score::precinct(delegates(3), delegates(6), Delegates::ZERO),
            Score::zero()
        );
    }

    #[test]
    fn a_satellite_is_worth_its_share_of_the_pool_s_attendance() {
        let people = |count| People::new(count).unwrap();
        let worth = |attendees, pool| {
            Score::satellite(
                delegates(4),
                people(attendees),
                people(pool),
                delegates(2),
                delegates(8),
            )
        };
        assert_eq!(worth(72, 1187).fraction_text(), "72/1187");
        assert_eq!(worth(72, 0), Score::zero());
        assert_eq!(worth(0, 1187), Score::zero());
    }

    #[test]
    fn decimals_are_rounded_once_and_a_half_goes_up() {
        let value =
            |numer, denom| Score::precinct(delegates(1), delegates(numer), delegates(denom));
        for (numer, denom, places, text) in [
            (0, 1, 4, "0.0000"),
            (1, 8, 2, "0.13"),
            (1, 3, 4, "0.3333"),
            (2, 3, 4, "0.6667"),
            (19999, 20000, 4, "1.0000"),
            (99994, 100_000, 4, "0.9999"),
            (1, 2, 0, "1"),
            (1234, 10, 1, "123.4"),
            (1, 100_000, 4, "0.0000"),
            (5, 100_000, 4, "0.0001"),
        ] {
            assert_eq!(value(numer, denom).decimal(places), text, "{numer}/{denom}");
        }
    }

    #[test]
    fn a_percentage_is_exact_before_it_is_rounded() {
        assert_eq!(percent(1, 3, 2).unwrap(), "33.33");
        assert_eq!(percent(2, 3, 0).unwrap(), "67");
        assert_eq!(percent(1765, 1765, 1).unwrap(), "100.0");
        assert_eq!(percent(0, 0, 1), None);
        // A number of units that floating point would show as 99.99999999999999.
        assert_eq!(percent(1764, 1765, 2).unwrap(), "99.94");
    }

    #[test]
    fn a_thousand_thirds_are_a_whole_number() {
        let third = Score::precinct(delegates(1), delegates(1), delegates(3));
        let total: Score = core::iter::repeat_n(third, 3000).sum();
        assert_eq!(total.fraction_text(), "1000/1");
    }
}

//! State delegate equivalents as published, and their conversion back to whole delegates, with integers only.

use core::fmt;

use crate::quantity::{Delegates, parse_number};

/// An amount of state delegate equivalents as published: rounded to four decimals.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoundedScore {
    pub(crate) ten_thousandths: u64,
}

impl RoundedScore {
    /// Reads a published decimal: digits, at most four of them after the point, no sign.
    pub fn parse(text: &str) -> Option<Self> {
        let (whole, decimals) = text.split_once('.').unwrap_or((text, "0"));
        let is_valid =
            (1..=4).contains(&decimals.len()) && decimals.bytes().all(|byte| byte.is_ascii_digit());
        if !is_valid {
            return None;
        }
        let decimals: u64 = alloc::format!("{decimals:0<4}").parse().ok()?;
        let ten_thousandths = parse_number(whole)?
            .checked_mul(10_000)?
            .checked_add(decimals)?;
        Some(Self { ten_thousandths })
    }

    /// The amount in ten-thousandths of a state delegate equivalent.
    pub const fn ten_thousandths(self) -> u64 {
        self.ten_thousandths
    }

    /// `numer / denom` rounded to four decimals, with halves rounded up. `None` if the numbers are too large.
    pub(crate) fn of_fraction(numer: u128, denom: u128) -> Option<Self> {
        let doubled = numer.checked_mul(10_000)?.checked_mul(2)?;
        let rounded = doubled
            .checked_add(denom)?
            .checked_div(denom.checked_mul(2)?)?;
        let ten_thousandths = u64::try_from(rounded).ok()?;
        Some(Self { ten_thousandths })
    }
}

impl fmt::Display for RoundedScore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let whole = self.ten_thousandths.checked_div(10_000).unwrap_or_default();
        let decimals = self.ten_thousandths.checked_rem(10_000).unwrap_or_default();
        f.pad(&alloc::format!("{whole}.{decimals:04}"))
    }
}

/// The worth of one delegate of a unit, as a fraction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DelegateWorth {
    numer: u128,
    denom: u128,
}

impl DelegateWorth {
    /// The product `numer` over the product `denom`. `None` if the latter is 0.
    pub fn new(numer: [u64; 2], denom: [u64; 2]) -> Option<Self> {
        let product = |[one, other]: [u64; 2]| u128::from(one).checked_mul(u128::from(other));
        let numer = product(numer)?;
        let denom = product(denom)?;
        (denom > 0).then_some(Self { numer, denom })
    }

    /// The whole number of delegates whose worth is nearest to the published equivalents. 0 if a delegate is worth
    /// nothing.
    pub fn nearest_delegates(self, published_score: RoundedScore) -> Option<Delegates> {
        let scaled_worth = self.numer.checked_mul(10_000)?;
        let scaled = u128::from(published_score.ten_thousandths())
            .checked_mul(self.denom)?
            .checked_mul(2)?
            .checked_add(scaled_worth)?;
        let count = scaled
            .checked_div(scaled_worth.checked_mul(2)?)
            .unwrap_or(0);
        Delegates::new(u64::try_from(count).ok()?)
    }

    /// As [`DelegateWorth::nearest_delegates`], but only if the worth of this number rounds to exactly the published decimals.
    /// Halves are rounded up, as everywhere.
    pub fn exact_delegates(self, published_score: RoundedScore) -> Option<Delegates> {
        let count = self.nearest_delegates(published_score)?;
        let scaled = self.numer.checked_mul(u128::from(count.get()))?;
        (RoundedScore::of_fraction(scaled, self.denom) == Some(published_score)).then_some(count)
    }

    /// As [`DelegateWorth::nearest_delegates`], but only if the worth of this number is within a hundredth of a delegate of what
    /// was published.
    pub(crate) fn nearest_if_close(self, published_score: RoundedScore) -> Option<Delegates> {
        let count = self.nearest_delegates(published_score)?;
        let scaled_worth = self.numer.checked_mul(10_000)?;
        let actual = u128::from(count.get()).checked_mul(scaled_worth)?;
        let target = u128::from(published_score.ten_thousandths()).checked_mul(self.denom)?;
        let deviation = target.abs_diff(actual).checked_mul(100)?;
        (deviation <= scaled_worth).then_some(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nearest(numer: u64, denom: u64, published_score: &str) -> (u64, bool) {
        let worth = DelegateWorth::new([numer, 1], [denom, 1]).unwrap();
        let published_score = RoundedScore::parse(published_score).unwrap();
        let nearest = worth.nearest_delegates(published_score).unwrap().get();
        (nearest, worth.exact_delegates(published_score).is_some())
    }

    #[test]
    fn equivalents_are_the_nearest_delegates_and_say_whether_they_fit() {
        // Six of 75: 0.08 each.
        assert_eq!(nearest(6, 75, "0.2400"), (3, true));
        assert_eq!(nearest(6, 75, "0.2401"), (3, false));
        assert_eq!(nearest(6, 75, "0.2801"), (4, false));
        assert_eq!(nearest(6, 75, "0"), (0, true));
        // Four of 51: 0.078431372…, so three are 0.2353.
        assert_eq!(nearest(4, 51, "0.2353"), (3, true));
        assert_eq!(nearest(0, 51, "0.5"), (0, false));
        assert_eq!(DelegateWorth::new([1, 1], [0, 1]), None);
    }
}

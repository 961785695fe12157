//! Converts published state delegate equivalents back to whole delegates, with integers only.

use crate::quantity::Delegates;
use crate::rounded_sde::RoundedScore;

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
    pub fn nearest_delegates(self, published: RoundedScore) -> Option<Delegates> {
        let scaled_worth = self.numer.checked_mul(10_000)?;
        let scaled = u128::from(published.ten_thousandths())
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
    pub fn exact_delegates(self, published: RoundedScore) -> Option<Delegates> {
        let count = self.nearest_delegates(published)?;
        let scaled = self.numer.checked_mul(u128::from(count.get()))?;
        (RoundedScore::of_fraction(scaled, self.denom) == Some(published)).then_some(count)
    }

    /// As [`DelegateWorth::nearest_delegates`], but only if the worth of this number is within a hundredth of a delegate of what
    /// was published.
    pub(crate) fn nearest_if_close(self, published: RoundedScore) -> Option<Delegates> {
        let count = self.nearest_delegates(published)?;
        let scaled_worth = self.numer.checked_mul(10_000)?;
        let actual = u128::from(count.get()).checked_mul(scaled_worth)?;
        let target = u128::from(published.ten_thousandths()).checked_mul(self.denom)?;
        let deviation = target.abs_diff(actual).checked_mul(100)?;
        (deviation <= scaled_worth).then_some(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nearest(numer: u64, denom: u64, published: &str) -> (u64, bool) {
        let worth = DelegateWorth::new([numer, 1], [denom, 1]).unwrap();
        let published = RoundedScore::parse(published).unwrap();
        let nearest = worth.nearest_delegates(published).unwrap().get();
        (nearest, worth.exact_delegates(published).is_some())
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

//! One denominator for the worth of every county's delegates, so that sums of precincts are whole
//! numbers.
//!
//! A delegate of county k is worth `state / convention` (R10). Over the least common denominator of all counties that
//! is an integer, so one more report only adds integers to the sums of its district and the state. The counties of a
//! night are fixed, and so is the scale.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use num_bigint::{BigInt, BigUint};
use num_rational::Ratio;
use num_traits::{CheckedAdd, CheckedDiv, CheckedMul, CheckedSub, One};

use crate::quantity::Delegates;
use crate::roster::County;
use crate::sde::{BigRational, Score};

/// The least common denominator of the ratios of all counties: at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scale {
    denominator: BigUint,
}

/// State delegate equivalents of precincts as a numerator over a [`Scale`]. Two of them can only be compared and added
/// if they have the same scale. The caller must ensure that.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ScaledScore(Natural);

/// The worth of one delegate of a county, over a [`Scale`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScaledWorth(Natural);

/// A whole number without an upper limit. Up to 128 bits it needs no allocation; the sums of Iowa's counties need 47
/// bits.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Natural {
    Small(u128),
    // INVARIANT: beyond 128 bits, so that each number has only one form and every large one is greater than every small
    // one.
    Large(BigUint),
}

impl Scale {
    pub fn of<'c>(counties: impl IntoIterator<Item = &'c County>) -> Self {
        let mut denominator = BigUint::one();
        for county in counties {
            let (_, denom) = reduced_ratio(county);
            denominator = lcm(&denominator, &BigUint::from(denom));
        }
        Self { denominator }
    }

    /// The worth of one of the county's delegates. `None` if the scale was made without the county.
    pub fn worth_in(&self, county: &County) -> Option<ScaledWorth> {
        let (numer, denom) = reduced_ratio(county);
        let denom = BigUint::from(denom);
        let factor = self.denominator.checked_div(&denom)?;
        (factor.checked_mul(&denom)? == self.denominator)
            .then(|| factor.checked_mul(&BigUint::from(numer)))?
            .map(|worth| ScaledWorth(worth.into()))
    }

    /// The exact value of a numerator over this scale.
    pub fn sde(&self, scaled: &ScaledScore) -> Score {
        Score::of_ratio(BigRational::new(
            BigInt::from(scaled.0.to_big().into_owned()),
            BigInt::from(self.denominator.clone()),
        ))
    }

    /// The denominator, big-endian without leading zeros.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.denominator.to_bytes_be()
    }

    /// Reads [`Scale::to_bytes`]; none for zero or for leading zeros.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let denominator = BigUint::from_bytes_be(bytes);
        let is_canonical = bytes.first().is_some_and(|first| *first != 0);
        is_canonical.then_some(Self { denominator })
    }
}

impl ScaledWorth {
    pub fn times(&self, delegates: Delegates) -> ScaledScore {
        let count = Natural::Small(delegates.get().into());
        // There is no upper limit, so the product always exists.
        let worth = count.checked_op(&self.0, u128::checked_mul, BigUint::checked_mul);
        ScaledScore(worth.unwrap_or_default())
    }
}

impl ScaledScore {
    #[must_use]
    pub fn plus(&self, other: &Self) -> Self {
        let sum = self
            .0
            .checked_op(&other.0, u128::checked_add, BigUint::checked_add);
        Self(sum.unwrap_or_default())
    }

    /// The difference, or `None` if it would be negative.
    pub fn minus(&self, other: &Self) -> Option<Self> {
        let difference = self
            .0
            .checked_op(&other.0, u128::checked_sub, BigUint::checked_sub);
        difference.map(Self)
    }

    /// Lends the numerator to `take`, big-endian without leading zeros. Zero has no bytes. Up to 128 bits that needs no
    /// allocation.
    pub fn lend_bytes<T>(&self, take: impl FnOnce(&[u8]) -> T) -> T {
        let take_from = |bytes: &[u8], zero_bits: u32| {
            let zeros = usize::try_from(zero_bits.div_euclid(u8::BITS)).unwrap_or_default();
            take(bytes.get(zeros..).unwrap_or_default())
        };
        match &self.0 {
            Natural::Small(number) => take_from(&number.to_be_bytes(), number.leading_zeros()),
            // `to_bytes_be` would convert one byte at a time.
            Natural::Large(number) => {
                let digits = || number.iter_u64_digits().rev();
                let bytes: Vec<_> = digits().map(u64::to_be_bytes).collect();
                let zero_bits = digits().next().map_or(0, u64::leading_zeros);
                take_from(bytes.as_flattened(), zero_bits)
            }
        }
    }

    /// Reads [`ScaledScore::lend_bytes`]; none for leading zeros.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        if bytes.first() == Some(&0) {
            return None;
        }
        let mut small = [0; size_of::<u128>()];
        let end = small.len().checked_sub(bytes.len());
        Some(Self(match end.and_then(|end| small.get_mut(end..)) {
            Some(end) => {
                end.copy_from_slice(bytes);
                Natural::Small(u128::from_be_bytes(small))
            }
            None => BigUint::from_bytes_be(bytes).into(),
        }))
    }
}

impl Natural {
    /// Calculates in place, or with big integers where the result does not fit.
    fn checked_op(
        &self,
        other: &Self,
        small: fn(u128, u128) -> Option<u128>,
        large: fn(&BigUint, &BigUint) -> Option<BigUint>,
    ) -> Option<Self> {
        if let (Self::Small(one), Self::Small(other)) = (self, other)
            && let Some(result) = small(*one, *other)
        {
            return Some(Self::Small(result));
        }
        large(&self.to_big(), &other.to_big()).map(Self::from)
    }

    fn to_big(&self) -> Cow<'_, BigUint> {
        match self {
            Self::Small(number) => Cow::Owned(BigUint::from(*number)),
            Self::Large(number) => Cow::Borrowed(number),
        }
    }
}

impl Default for Natural {
    fn default() -> Self {
        Self::Small(0)
    }
}

impl From<BigUint> for Natural {
    fn from(number: BigUint) -> Self {
        u128::try_from(&number).map_or(Self::Large(number), Self::Small)
    }
}

/// A county's ratio in lowest terms. A county without convention delegates is worth nothing; a roster file cannot
/// contain one.
fn reduced_ratio(county: &County) -> (u64, u64) {
    match county.worth_ratio() {
        (_, 0) => (0, 1),
        (state, convention) => Ratio::new(state, convention).into_raw(),
    }
}

fn lcm(one: &BigUint, other: &BigUint) -> BigUint {
    // In lowest terms, one/other has the denominator `other / gcd`.
    let ratio = BigRational::new(BigInt::from(one.clone()), BigInt::from(other.clone()));
    let factor = ratio.denom().magnitude();
    one.checked_mul(factor).unwrap_or_else(BigUint::one)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    impl ScaledScore {
        fn to_bytes(&self) -> Vec<u8> {
            self.lend_bytes(<[u8]>::to_vec)
        }
    }

    fn county(convention: u64, state: u64) -> County {
        County::parse_line(&alloc::format!("county C {convention} {state} - C")).unwrap()
    }

    #[test]
    fn every_county_s_delegates_are_whole_numbers_over_the_scale() {
        let counties = [county(75, 6), county(90, 7), county(8, 4), county(5, 0)];
        let scale = Scale::of(&counties);
        // 2/25, 7/90, 1/2, 0/1.
        assert_eq!(scale.to_bytes(), 450_u16.to_be_bytes());
        for county in &counties {
            let three = Delegates::new(3).unwrap();
            assert_eq!(
                scale.sde(&scale.worth_in(county).unwrap().times(three)),
                county.worth_of(three)
            );
        }
        assert_eq!(scale.worth_in(&county(7, 1)), None);
        assert_eq!(Scale::from_bytes(&scale.to_bytes()), Some(scale));
        assert_eq!(Scale::of([]).to_bytes(), [1]);
        for wrong in [&[][..], &[0], &[0, 5]] {
            assert_eq!(Scale::from_bytes(wrong), None);
        }
    }

    #[test]
    fn a_numerator_has_one_form() {
        let ratio = Scale::of([]).worth_in(&county(1, 1)).unwrap();
        for number in [0, 1, 255, 256, u64::MAX] {
            let scaled = ratio.times(Delegates::of_sum(number));
            assert_eq!(
                ScaledScore::from_bytes(&scaled.to_bytes()),
                Some(scaled.clone())
            );
            assert_eq!(scaled.plus(&scaled).minus(&scaled), Some(scaled.clone()));
            assert_eq!(scaled == ScaledScore::default(), number == 0);
        }
        assert_eq!(ScaledScore::from_bytes(&[0, 1]), None);
        let one = ratio.times(Delegates::of_sum(1));
        assert_eq!(ScaledScore::default().minus(&one), None);
    }
    proptest! {
        /// Worth, sum, difference, order and bytes are those of big integers, on both sides of 128 bits.
        #[test]
        fn it_calculates_as_big_integers_do(
            one in prop::collection::vec(any::<u8>(), 0..20),
            other in prop::collection::vec(any::<u8>(), 0..20),
            delegates: u64,
        ) {
            let big_one = BigUint::from_bytes_be(&one);
            let big_other = BigUint::from_bytes_be(&other);
            let one = ScaledScore(big_one.clone().into());
            let other = ScaledScore(big_other.clone().into());
            prop_assert_eq!(one.plus(&other).0, (&big_one + &big_other).into());
            prop_assert_eq!(
                one.minus(&other),
                big_one.checked_sub(&big_other).map(|rest| ScaledScore(rest.into()))
            );
            prop_assert_eq!(one.cmp(&other), big_one.cmp(&big_other));
            let worth = ScaledWorth(one.0).times(Delegates::of_sum(delegates));
            prop_assert_eq!(&worth.0, &(&big_one * delegates).into());
            prop_assert_eq!(ScaledScore::from_bytes(&worth.to_bytes()), Some(worth));
        }
    }

    #[test]
    fn bytes_of_a_worth_have_no_leading_zero_at_any_length() {
        for length in 0..40 {
            for first in [1, 0x80] {
                let bytes: Vec<u8> = (0..length)
                    .map(|at| if at == 0 { first } else { 0 })
                    .collect();
                assert_eq!(ScaledScore::from_bytes(&bytes).unwrap().to_bytes(), bytes);
            }
        }
    }
}

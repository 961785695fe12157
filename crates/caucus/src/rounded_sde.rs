//! State delegate equivalents as published.

use core::fmt;

use crate::quantity::parse_number;

/// Ten-thousandths in a whole.
const SCALE: u128 = 10_000;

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
        let doubled = numer.checked_mul(SCALE)?.checked_mul(2)?;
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

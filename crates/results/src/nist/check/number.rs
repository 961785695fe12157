//! Reads counts as ten-thousandths. Floats are never used.

use super::ProblemKind;

/// A count in ten-thousandths. The sum of a million counts below 2^64 is far below its maximum.
pub(super) type TenThousandths = i128;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum NumberKind {
    /// People or delegates: whole numbers.
    Whole,
    /// State delegate equivalents: at most four decimals.
    Decimal,
}

/// Reads the digits of a count. Returns the kind of problem if they are not valid.
pub(super) fn parse_count(digits: &str, kind: NumberKind) -> Result<TenThousandths, ProblemKind> {
    let unsigned = digits.strip_prefix('-').unwrap_or(digits);
    let (whole, decimals) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    if whole.is_empty()
        || whole.len() > 20
        || decimals.len() > 20
        || !is_digits(whole)
        || !is_digits(decimals)
    {
        return Err(ProblemKind::BadNumber);
    }
    if unsigned != digits {
        return Err(ProblemKind::Negative);
    }
    let significant = decimals.trim_end_matches('0');
    match kind {
        NumberKind::Whole if !significant.is_empty() => return Err(ProblemKind::Fraction),
        NumberKind::Decimal if significant.len() > 4 => return Err(ProblemKind::BadNumber),
        NumberKind::Whole | NumberKind::Decimal => {}
    }
    format!("{whole}{significant:0<4}")
        .parse()
        .map_err(|_| ProblemKind::BadNumber)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_read_exactly_or_not_at_all() {
        for (digits, value) in [
            ("0", 0),
            ("0.4133", 4133),
            ("0.42", 4200),
            ("12", 120_000),
            ("2107.0000", 21_070_000),
        ] {
            assert_eq!(parse_count(digits, NumberKind::Decimal), Ok(value));
        }
        assert_eq!(
            parse_count("18446744073709551615", NumberKind::Whole),
            Ok(184_467_440_737_095_516_150_000)
        );
        for (digits, kind) in [
            ("-1", ProblemKind::Negative),
            ("-0", ProblemKind::Negative),
            ("1.5", ProblemKind::Fraction),
            ("1e3", ProblemKind::BadNumber),
            ("\"1\"", ProblemKind::BadNumber),
            ("true", ProblemKind::BadNumber),
            ("", ProblemKind::BadNumber),
        ] {
            assert_eq!(
                parse_count(digits, NumberKind::Whole),
                Err(kind),
                "{digits}"
            );
        }
        assert_eq!(
            parse_count("0.41335", NumberKind::Decimal),
            Err(ProblemKind::BadNumber)
        );
    }
}

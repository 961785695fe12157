//! Whole numbers as people and spreadsheets write them.

/// The character between a number and its decimals. It also determines the separator between groups of
/// digits.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DecimalMark {
    /// `1,060.5`
    #[default]
    Point,
    /// `1.060,5`
    Comma,
}

impl DecimalMark {
    pub const fn as_char(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }
}

/// The digits of a whole number. The number can have spaces around it, groups of three digits, or
/// decimals that are zero: `1060` for ` 1,060 `, `60` for `60.0`.
///
/// None for everything else. With a decimal point, `1.060` is refused, because some people mean 1060
/// and others a little more than 1. An exponent is read as [`without_exponent`] does.
pub fn whole_number_digits(text: &str, mark: DecimalMark) -> Option<String> {
    let text = text.trim();
    if let Some(plain_number) = without_exponent(text) {
        return is_digits(&plain_number).then_some(plain_number);
    }
    let whole = match text.split_once(mark.as_char()) {
        Some((whole, "0" | "00")) => whole,
        Some(_) => return None,
        None => text,
    };
    if is_digits(whole) {
        return Some(whole.to_owned());
    }
    let separator = whole.chars().find(|it| !it.is_ascii_digit())?;
    let is_separator = ",. \u{a0}\u{2009}\u{202f}'’".contains(separator);
    let mut groups = whole.split(separator);
    let first = groups.next()?;
    let is_valid = is_separator
        && is_digits(first)
        && first.len() <= 3
        && !first.starts_with('0')
        && groups.all(|group| is_digits(group) && group.len() == 3);
    is_valid.then(|| whole.split(separator).collect())
}

/// A number in exponent form as plain digits, with a point if it needs one: `0.4` for `4E-01`, `1050` for `1,050E+03`.
///
/// None for other text, and for a number that may have lost digits: a spreadsheet writes `1.2E+05` for 123456 in a
/// narrow column. Below 1000 that form is no shorter than the digits.
pub fn without_exponent(text: &str) -> Option<String> {
    let (number, exponent) = text.trim().split_once(['e', 'E'])?;
    let (first, decimals) = number.split_once(['.', ',']).unwrap_or((number, ""));
    let exponent = exponent.parse::<i8>().ok()?;
    let digits = [first, decimals].concat();
    let places = usize::from(exponent.unsigned_abs());
    if first.len() != 1 || !is_digits(&digits) || exponent > 2 && decimals.len() < places {
        return None;
    }
    let plain_number = if exponent < 0 {
        format!("0.{}{digits}", "0".repeat(places - 1))
    } else {
        let digits = format!("{digits:0<width$}", width = places + 1);
        let (whole, rest) = digits.split_at_checked(places + 1)?;
        format!("{whole}.{rest}")
    };
    let trimmed = plain_number.trim_end_matches('0').trim_end_matches('.');
    Some(trimmed.to_owned())
}

pub fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_that_has_one_meaning_is_read() {
        for (text, digits) in [
            ("60", "60"),
            (" 60 ", "60"),
            ("060", "060"),
            ("60.0", "60"),
            ("1,060", "1060"),
            ("1,060.00", "1060"),
            ("1 060", "1060"),
            ("1\u{202f}234\u{202f}567", "1234567"),
            ("1'060", "1060"),
        ] {
            let read = whole_number_digits(text, DecimalMark::Point);
            assert_eq!(read.as_deref(), Some(digits), "{text:?}");
        }
        let comma = |text| whole_number_digits(text, DecimalMark::Comma);
        assert_eq!(comma("1.060").as_deref(), Some("1060"));
        assert_eq!(comma("60,0").as_deref(), Some("60"));
    }

    #[test]
    fn without_exponent_reads_only_exact_numbers() {
        for (text, plain) in [
            ("4E-01", Some("0.4")),
            ("6,93E-02", Some("0.0693")),
            ("0E+00", Some("0")),
            ("4E+01", Some("40")),
            ("1.050E+03", Some("1050")),
            ("1.2345e3", Some("1234.5")),
            ("1.05E+03", None),
            ("5.15555E+09", None),
            ("12E3", None),
            ("Eve", None),
        ] {
            assert_eq!(without_exponent(text).as_deref(), plain, "{text}");
        }
        assert_eq!(whole_number_digits("1.234E+00", DecimalMark::Comma), None);
        assert_eq!(
            whole_number_digits("1,67E+02", DecimalMark::Comma).as_deref(),
            Some("167")
        );
    }

    #[test]
    fn ambiguous_or_empty_numbers_are_refused() {
        for text in [
            "",
            " ",
            "1.060",
            "60.5",
            "60.",
            "1,06",
            "1,0600",
            "0,123",
            "1,,060",
            ",060",
            "1,060 000",
            "1060,000",
            "1.2E+05",
            "6O",
            "6-0",
            "-60",
            "60 people",
            "１２",
        ] {
            assert_eq!(
                whole_number_digits(text, DecimalMark::Point),
                None,
                "{text:?}"
            );
        }
        for text in ["1,060", "1,060.0", "0.123"] {
            assert_eq!(
                whole_number_digits(text, DecimalMark::Comma),
                None,
                "{text:?}"
            );
        }
    }
}

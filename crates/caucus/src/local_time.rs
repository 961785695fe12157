//! A local date and time, to show to people.

use alloc::string::{String, ToString};

/// A date and a time with the offset from UTC: `2020-02-03T20:30-06:00`. No decision of the ledger depends on it.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct LocalTime(String);

impl LocalTime {
    pub fn parse(text: &str) -> Option<Self> {
        let pattern = "dddd-dd-ddTdd:dd*dd:dd".bytes();
        let matches_pattern = |(byte, pattern): (u8, u8)| match pattern {
            b'd' => byte.is_ascii_digit(),
            b'*' => matches!(byte, b'+' | b'-'),
            exact => byte == exact,
        };
        let valid = text.len() == pattern.len() && text.bytes().zip(pattern).all(matches_pattern);
        let number = |from: usize| text.get(from..from.checked_add(2)?)?.parse::<u8>().ok();
        let is_within =
            |from, min, max| number(from).is_some_and(|number: u8| (min..=max).contains(&number));
        let days = match number(5) {
            Some(2) => 29,
            Some(4 | 6 | 9 | 11) => 30,
            Some(_) | None => 31,
        };
        let exists = valid
            && is_within(5, 1, 12)
            && is_within(8, 1, days)
            && is_within(11, 0, 23)
            && is_within(14, 0, 59)
            && is_within(17, 0, 14)
            && is_within(20, 0, 59);
        exists.then(|| Self(text.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_has_one_form() {
        for text in ["2020-02-03T20:30-06:00", "2028-02-29T00:00+00:00"] {
            assert_eq!(
                LocalTime::parse(text)
                    .map(|time| time.to_string())
                    .as_deref(),
                Some(text)
            );
        }
        for wrong in [
            "",
            "8:30 pm",
            "2020-02-03T20:30",
            "2020-02-03T20:30Z",
            "2020-02-03 20:30-06:00",
            "2020-13-03T20:30-06:00",
            "2020-02-30T20:30-06:00",
            "2020-02-03T24:30-06:00",
            "2020-02-03T20:30-15:00",
            "2020-02-03T20:30-06:00 ",
        ] {
            assert_eq!(LocalTime::parse(wrong), None, "{wrong:?}");
        }
    }
}

//! The figures that a party published about a unit.

use caucus::{People, PublishedFigure, PublishedRow, RoundedScore};
use files::text::{self, is_digits};
use jiff::civil::DateTime;

use crate::{FieldError, has_exponent};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublishedUnit {
    /// When the batch that first showed the unit was published, since February 2020 began.
    pub first_published_ms: u64,
    /// Attendance, if the file has that column. The releases of 2020 do not have it.
    pub attendees: Option<People>,
    /// The figures by group, with every group of the rules.
    pub cells: PublishedRow,
}

impl PublishedUnit {
    pub fn first_alignment_total(&self) -> People {
        self.total(|cell| cell.first)
    }

    pub fn final_alignment_total(&self) -> People {
        self.total(|cell| cell.last)
    }

    /// The stated attendance. If there is none, the first alignment's total, or the final one's if
    /// the first is 0.
    pub fn head_count(&self) -> People {
        match (self.attendees, self.first_alignment_total()) {
            (Some(attendees), _) => attendees,
            (None, People::ZERO) => self.final_alignment_total(),
            (None, first) => first,
        }
    }

    fn total(&self, count: fn(&PublishedFigure) -> People) -> People {
        let counts = self.cells.values().map(count);
        People::of_sum(counts.fold(0, |sum, count| sum.saturating_add(count.get())))
    }
}

/// Reads `0.24`, `0` or `12.0693`. For any other text, returns what is wrong with it.
pub(crate) fn parse_sde(text: &str) -> Result<RoundedScore, FieldError> {
    let expanded = text::without_exponent(text);
    RoundedScore::parse(expanded.as_deref().unwrap_or(text)).ok_or_else(|| {
        let whole = text.split('.').next().unwrap_or_default();
        let negated = text.strip_prefix('-').and_then(RoundedScore::parse);
        if negated.is_some() {
            FieldError::Negative(text.to_owned())
        } else if has_exponent(text) && expanded.is_none() {
            FieldError::Exponent(text.to_owned())
        } else if is_digits(whole) && whole.len() > 15 {
            FieldError::TooLarge(text.to_owned())
        } else {
            FieldError::NotADecimal(text.to_owned())
        }
    })
}

const FEBRUARY_2020: DateTime = DateTime::constant(2020, 2, 1, 0, 0, 0, 0);

/// The milliseconds since February 2020 began, for a time such as `2020-02-06T01:00:19.232032`. All releases are from
/// that month.
pub(super) fn parse_batch_time(text: &str) -> Option<u64> {
    let time = DateTime::strptime("%Y-%m-%dT%H:%M:%S%.f", text).ok()?;
    let elapsed_ms = time.duration_since(FEBRUARY_2020).as_millis();
    let is_in_month = time.first_of_month().date() == FEBRUARY_2020.date();
    u64::try_from(elapsed_ms).ok().filter(|_| is_in_month)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimals_have_four_places_and_anything_else_is_refused() {
        let read = |text| parse_sde(text).map(|number| number.to_string());
        assert_eq!(read("0.24").as_deref(), Ok("0.2400"));
        assert_eq!(read("0").as_deref(), Ok("0.0000"));
        assert_eq!(read("4E-01").as_deref(), Ok("0.4000"));
        assert_eq!(read("6,93E-02").as_deref(), Ok("0.0693"));
        for bad in ["", "1e-5", ".5", "1.23456", "1.2.3", "1,5", " 1", "NaN"] {
            assert_eq!(read(bad), Err(FieldError::NotADecimal(bad.to_owned())));
        }
        assert_eq!(read("-0.5"), Err(FieldError::Negative("-0.5".to_owned())));
        for exponent in ["1.2E+05", "1E+03"] {
            assert_eq!(
                read(exponent),
                Err(FieldError::Exponent(exponent.to_owned()))
            );
        }
        let long = "99999999999999999999";
        assert_eq!(read(long), Err(FieldError::TooLarge(long.to_owned())));
    }

    #[test]
    fn batch_time_is_milliseconds_of_february() {
        let ms = parse_batch_time;
        assert_eq!(ms("2020-02-01T00:00:00.000000"), Some(0));
        assert_eq!(
            ms("2020-02-06T01:00:19.232032"),
            Some((((5 * 24 + 1) * 60) * 60 + 19) * 1000 + 232)
        );
        for bad in [
            "",
            "2020-03-01T00:00:00",
            "2020-02-06",
            "2020-02-00T00:00:00",
        ] {
            assert_eq!(ms(bad), None, "{bad:?}");
        }
    }
}

//! The time at which a batch was published, in the format of the releases.

use jiff::civil::DateTime;

const FEBRUARY_2020: DateTime = DateTime::constant(2020, 2, 1, 0, 0, 0, 0);

/// The time at which a batch was published, such as `2020-02-06T01:00:19.232032`.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{text}")]
pub struct BatchTime {
    text: String,
    ms: u64,
}

impl BatchTime {
    /// Parses a time in February 2020. All releases are from that month.
    pub fn parse(text: &str) -> Option<Self> {
        let time = DateTime::strptime("%Y-%m-%dT%H:%M:%S%.f", text).ok()?;
        let elapsed = time.duration_since(FEBRUARY_2020).as_millis();
        (time.first_of_month().date() == FEBRUARY_2020.date()).then_some(Self {
            text: text.to_owned(),
            ms: elapsed.try_into().ok()?,
        })
    }

    /// The text, as published.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    pub const fn ms_in_february(&self) -> u64 {
        self.ms
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batch_time_is_milliseconds_of_february() {
        let ms = |text| BatchTime::parse(text).map(|time| time.ms_in_february());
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

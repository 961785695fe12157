//! A date and time as people write it. A text with two meanings is refused, because the time gets signed.

use std::str::FromStr;

use caucus::LocalTime;
pub(crate) use files::dates::in_words;
use files::dates::timestamp;
use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::temporal::DateTimeParser;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use tlog::UnixSeconds;

use super::{CliError, CliResult, Joined};

const FORMAT_ADVICE: &str = "write a date and a time, such as `2028-01-31 19:00`, `Jan 31 2028 7pm` or \
                     `2028-01-31 7:00 PM -06:00`";

/// A moment from a flag, a plan or an answer: `2028-01-31 19:00`, `Jan 31 2028 7pm -06:00`, or seconds since 1970.
#[derive(Debug, Clone)]
pub(crate) enum WrittenTime {
    Exact(UnixSeconds),
    /// The time on a clock, and the clock's zone if the text names it.
    Civil(DateTime, Option<TimeZone>),
}

impl WrittenTime {
    /// Parses a text that may omit this day.
    pub(crate) fn parse_on(day: Date, text: &str) -> Result<Self, String> {
        match text.parse() {
            Err(why) if why == FORMAT_ADVICE => format!("{day} {text}").parse(),
            parsed => parsed,
        }
    }

    /// The moment. `zone` applies if the text names none.
    pub(crate) fn resolve(&self, zone: &TimeZone) -> CliResult<UnixSeconds> {
        let (time, zone) = match self {
            Self::Exact(seconds) => return Ok(*seconds),
            Self::Civil(time, text_zone) => (*time, text_zone.as_ref().unwrap_or(zone)),
        };
        let unusable = |why: &str| {
            let what = format!("the time {} cannot be used", time.strftime("%F %H:%M"));
            CliError::usage(what).why(why)
        };
        let moment = zone.to_ambiguous_timestamp(time);
        if moment.is_ambiguous() {
            return Err(unusable("the clocks change then, and skip or repeat it")
                .advise("add its distance from UTC, such as -06:00"));
        }
        let seconds = moment.unambiguous().ok().and_then(unix_seconds);
        seconds.ok_or_else(|| unusable("the year is out of range").advise(FORMAT_ADVICE))
    }

    /// Whether the moment depends on the zone that [`WrittenTime::resolve`] gets.
    pub(crate) fn needs_zone(&self) -> bool {
        matches!(self, Self::Civil(_, None))
    }

    /// The zone in which to show the moment: the one in the text, UTC for seconds, or else `zone`.
    pub(crate) fn zone_or(&self, zone: &TimeZone) -> TimeZone {
        match self {
            Self::Exact(_) => TimeZone::UTC,
            Self::Civil(_, text_zone) => text_zone.as_ref().unwrap_or(zone).clone(),
        }
    }
}

/// A moment in the form of a rule file, which has no seconds.
pub(crate) fn to_local_time(moment: UnixSeconds, zone: &TimeZone) -> Option<LocalTime> {
    let zoned = timestamp(moment).to_zoned_datetime(zone.clone());
    LocalTime::parse(&zoned.strftime("%FT%H:%M%:z").to_string())
}

/// As [`in_words`], for a time of a rule file.
pub(crate) fn local_in_words(time: &LocalTime) -> String {
    zoned(time)
        .and_then(|at| Some(in_words(unix_seconds(at.timestamp())?, at.time_zone())))
        .unwrap_or_else(|| time.to_string())
}

/// A time of a rule file, at its own distance from UTC.
pub(crate) fn zoned(time: &LocalTime) -> Option<ZonedDateTime> {
    let parsed: WrittenTime = time.to_string().parse().ok()?;
    let zone = parsed.zone_or(&TimeZone::UTC);
    Some(timestamp(parsed.resolve(&zone).ok()?).to_zoned_datetime(zone))
}

/// Tells a person which opening and closing time a command understood.
pub(crate) fn hours_in_words(opens: UnixSeconds, closes: UnixSeconds, zone: &TimeZone) -> String {
    let opens = in_words(opens, zone);
    let closes = in_words(closes, zone);
    format!("opens   {opens}\ncloses  {closes}")
}

impl FromStr for WrittenTime {
    type Err = String;

    fn from_str(text: &str) -> Result<WrittenTime, String> {
        let text = text.trim();
        if let Ok(seconds) = text.parse() {
            return Ok(Self::Exact(UnixSeconds::new(seconds)));
        }
        let (date_time, zone) = split_zone(text);
        let offset = zone.as_ref().and_then(|zone| zone.to_fixed_offset().ok());
        // No zone is that far behind UTC, so this is a span such as `19:00-21:00`.
        if offset.is_some_and(|offset| offset < jiff::tz::offset(-12)) {
            return Err(FORMAT_ADVICE.to_owned());
        }
        let civil = parse_date_time(date_time).map(|time| Self::Civil(time, zone));
        // The rarer forms of RFC 3339 and RFC 9557, such as fractions of a second.
        let exact_time = text.parse().ok().and_then(unix_seconds);
        civil.or_else(|why| exact_time.map(Self::Exact).ok_or(why))
    }
}

fn unix_seconds(moment: Timestamp) -> Option<UnixSeconds> {
    u64::try_from(moment.as_second()).ok().map(UnixSeconds::new)
}

/// Splits off `Z`, `UTC`, an offset or a zone's full name. Abbreviations are not read: three zones are called CST.
fn split_zone(text: &str) -> (&str, Option<TimeZone>) {
    let mut utc_names = ["UTC", "utc", "GMT", "Z"].into_iter();
    if let Some(date_time) = utc_names.find_map(|name| text.strip_suffix(name)) {
        return (date_time, Some(TimeZone::UTC));
    }
    let name = text.rsplit_once(' ').filter(|(_, name)| name.contains('/'));
    let index = text.rfind(['+', '-']);
    let offset = index.and_then(|index| text.split_at_checked(index));
    // `7pm-10` is a span of hours.
    let offset = offset.filter(|(_, offset)| offset.len() > "-10".len());
    let mut splits = name.into_iter().chain(offset);
    let split = splits.find_map(|(date_time, zone)| {
        let zone = DateTimeParser::new().parse_time_zone(zone).ok()?;
        Some((date_time.trim_end_matches("UTC"), Some(zone)))
    });
    split.unwrap_or((text, None))
}

fn parse_date_time(text: &str) -> Result<DateTime, String> {
    let text = text.to_lowercase().replace(',', " ");
    let text = text.replace("a.m.", "am").replace("p.m.", "pm");
    let words = text.split_whitespace().filter(|word| *word != "at");
    let text = words.map(strip_ordinal).joined(" ");
    let text = text.replace(" am", "am").replace(" pm", "pm");
    let (day, time) = text.rsplit_once([' ', 't']).ok_or(FORMAT_ADVICE)?;
    Ok(parse_date(day)?.to_datetime(parse_time(time)?))
}

/// Turns `jan.` into `jan`, and `31st` into `31`.
fn strip_ordinal(word: &str) -> &str {
    let mut suffixes = ["st", "nd", "rd", "th"].into_iter();
    let day = suffixes.find_map(|suffix| word.strip_suffix(suffix));
    day.filter(|day| day.parse::<u8>().is_ok())
        .unwrap_or_else(|| word.trim_end_matches('.'))
}

fn parse_date(text: &str) -> Result<Date, String> {
    const DATE_FORMATS: [&str; 9] = [
        "%Y-%m-%d", "%Y/%m/%d", "%m/%d/%Y", "%d/%m/%Y", "%d.%m.%Y", "%b %d %Y", "%B %d %Y",
        "%d %b %Y", "%d %B %Y",
    ];
    let with_weekday = |format| ["", "%a ", "%A "].map(|weekday| format!("{weekday}{format}"));
    let formats = DATE_FORMATS.into_iter().flat_map(with_weekday);
    // `%Y` also reads `28`, as the year 28.
    let mut dates = formats
        .filter_map(|format| Date::strptime(format, text).ok())
        .filter(|date| date.year() >= 1970);
    let first = dates.next().ok_or(FORMAT_ADVICE)?;
    match dates.find(|other| *other != first) {
        Some(other) => Err(format!(
            "`{text}` may be in {} or in {}; write {first} or {other}",
            first.strftime("%B"),
            other.strftime("%B")
        )),
        None => Ok(first),
    }
}

fn parse_time(text: &str) -> Result<Time, String> {
    let mut formats = ["%H:%M", "%H:%M:%S", "%I%p", "%I:%M%p", "%I:%M:%S%p"].into_iter();
    let time = formats.find_map(|format| Time::strptime(format, text).ok());
    let time = time.ok_or(FORMAT_ADVICE)?;
    // An hour with two digits is on the 24-hour clock.
    if text.find(':') == Some(1) && !text.ends_with('m') && time.hour() > 0 {
        return Err(format!("`{text}` may be morning or evening; add AM or PM"));
    }
    Ok(time)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn in_chicago(text: &str) -> Result<String, String> {
        let zone = TimeZone::get("America/Chicago").unwrap();
        let moment = text.parse::<WrittenTime>()?.resolve(&zone);
        let moment = moment.map_err(|failure| failure.to_string())?;
        Ok(in_words(moment, &zone))
    }

    #[test]
    fn written_time_reads_common_forms() {
        for text in [
            "1832979600",
            "2028-01-31 19:00",
            "2028-01-31T19:00:00",
            " 2028-01-31  7:00\u{202f}PM ",
            "Jan 31 2028 7pm",
            "Mon, Jan. 31, 2028 7 PM",
            "Monday, January 31st, 2028 at 7:00 p.m.",
            "31 January 2028 19:00",
            "1/31/2028 7:00:00 PM",
            "31.1.2028 19:00",
            "2028-01-31T20:00-05:00",
            "2028-01-31 8pm UTC-05:00",
            "Feb 1 2028 2am +0100",
            "2028-02-01T01:00:00Z",
            "2028-02-01T01:00:00.000Z",
            "2028-02-01 01:00 UTC",
            "2028-01-31 5pm America/Los_Angeles",
        ] {
            let expected = "Monday, January 31, 2028, 7:00 PM (America/Chicago)";
            assert_eq!(in_chicago(text).as_deref(), Ok(expected), "{text}");
        }
    }

    #[test]
    fn written_time_refuses_ambiguous_and_impossible_times() {
        for (text, why) in [
            ("2028-01-31 7:00", "morning or evening"),
            ("2/1/2028 7pm", "2028-02-01 or 2028-01-02"),
            ("2028-03-12 02:30", "the clocks change"),
            ("2028-11-05 01:30", "the clocks change"),
            ("2028-01-31 7pm CST", FORMAT_ADVICE),
            ("Tuesday Jan 31 2028 7pm", FORMAT_ADVICE),
            ("2028-02-30 19:00", FORMAT_ADVICE),
            ("2028-01-31 19:00 AM", FORMAT_ADVICE),
            ("1/31/28 7pm", FORMAT_ADVICE),
            ("2028-01-12", FORMAT_ADVICE),
            ("2028-01-31 7pm-10", FORMAT_ADVICE),
            ("2028-01-31 19:00-21:00", FORMAT_ADVICE),
            ("7pm", FORMAT_ADVICE),
            ("", FORMAT_ADVICE),
        ] {
            let refused = in_chicago(text).expect_err(text);
            assert!(refused.contains(why), "{text}: {refused}");
        }
    }
}

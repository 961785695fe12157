//! Numbers, times and causes in words.

use caucus::with_commas;
use files::dates::timestamp;
use jiff::tz::TimeZone;
use tlog::UnixSeconds;

/// `1 call`, `1,012 calls`.
pub(crate) fn counted(number: u64, noun: &str) -> String {
    caucus::count_with_noun(with_commas(&number), noun)
}

/// A duration in its largest unit of which it has at least two.
pub(crate) fn duration_text(seconds: u64) -> String {
    let mut units = [(86_400, "day"), (3_600, "hour"), (60, "minute")].into_iter();
    let largest = units.find(|(length, _)| seconds / length >= 2);
    let (length, unit) = largest.unwrap_or((1, "second"));
    counted(seconds / length, unit)
}

/// A time of day in the format of `strftime`.
pub(crate) fn format_time(unix_seconds: u64, zone: &TimeZone, format: &str) -> String {
    let local_time = timestamp(UnixSeconds::new(unix_seconds)).to_zoned_datetime(zone.clone());
    local_time.strftime(format).to_string()
}

pub(crate) fn format_day(unix_seconds: u64) -> String {
    format_time(unix_seconds, &TimeZone::UTC, "%Y-%m-%d")
}

/// Adds a capital letter and a full stop. An id such as `n1` keeps its case.
pub(crate) fn as_sentence(text: &str) -> String {
    let (first_word, _) = text.split_once(' ').unwrap_or_default();
    let mut chars = text.trim_end_matches(['.', '\n']).chars();
    if !first_word.chars().all(char::is_alphabetic) {
        return format!("{}.", chars.as_str());
    }
    let capital = chars.next().into_iter().flat_map(char::to_uppercase);
    capital.chain(chars).chain(['.']).collect()
}

/// Rewords the usual errors of a connection.
pub(crate) fn plain_cause(error: &str) -> String {
    const REWORDINGS: [(&str, &str); 7] = [
        ("connection closed", "it hangs up without an answer"),
        ("refused", "no program listens at its port"),
        ("unknownissuer", "phones do not trust its certificate"),
        ("expired", "its certificate has expired"),
        ("not valid for name", "its certificate lacks this name"),
        ("no route", "the machine is off or cut off"),
        ("unreachable", "the machine is off or cut off"),
    ];
    let lowercase = error.to_lowercase();
    let rewording = REWORDINGS.iter().find(|(part, _)| lowercase.contains(part));
    rewording
        .map_or(error, |(_, plain_text)| plain_text)
        .to_owned()
}

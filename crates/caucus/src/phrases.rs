//! Numbers and lists as they stand in sentences.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Display;

/// A number for a sentence: `1,774` or `1,060.2500`.
pub fn with_commas(number: &impl ToString) -> String {
    let mut text = number.to_string();
    let mut index = text.find('.').unwrap_or(text.len());
    while index > 3 {
        index = index.saturating_sub(3);
        text.insert(index, ',');
    }
    text
}

/// A candidate's name, with a mark after a withdrawal: `Ash (withdrawn)`.
pub fn name_with_withdrawal(name: &str, has_withdrawn: bool) -> String {
    format!("{name}{}", if has_withdrawn { " (withdrawn)" } else { "" })
}

/// A candidate's delegates. If they can rise, they are `2+`, and none is `?`: unknown is never printed as 0.
pub fn delegate_count(count: u64, can_rise: bool) -> String {
    match (count, can_rise) {
        (0, true) => "?".to_string(),
        (_, true) => format!("{count}+"),
        (_, false) => count.to_string(),
    }
}

/// A number with a regular noun: `1 precinct`, `2 precincts`.
pub fn count_with_noun(number: impl Display, noun: &str) -> String {
    count_with_plural(number, noun, &format!("{noun}s"))
}

/// A number with the singular or the plural: `1 person`, `16 people`.
pub fn count_with_plural(number: impl Display, one: &str, plural: &str) -> String {
    let number = number.to_string();
    let noun = if number == "1" { one } else { plural };
    format!("{number} {noun}")
}

/// Words for a sentence: `a, b and c` if `conjunction` is `and`.
pub fn list_in_words(items: &[String], conjunction: &str) -> String {
    match items.split_last() {
        Some((last, others)) if !others.is_empty() => {
            format!("{} {conjunction} {last}", others.join(", "))
        }
        Some(_) | None => items.concat(),
    }
}

/// Sentences as one text. A name such as `Al Elm, Jr.` brings its own full stop.
pub fn with_full_stops(sentences: impl IntoIterator<Item = impl Display>) -> String {
    let texts = sentences.into_iter().map(|it| it.to_string());
    let texts: Vec<String> = texts
        .map(|it| format!("{}.", it.trim_end_matches('.')))
        .collect();
    texts.join(" ")
}

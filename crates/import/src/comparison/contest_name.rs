//! Gives one form to the spellings of a contest's name: `State House, district 12`, `12th District State House`, and
//! `State House 12.0 (Vote for 2)`.

use std::ops::RangeInclusive;

use files::text;

use super::names::split_brackets;

/// Words that only introduce a number.
const DISTRICT_WORDS: [&str; 3] = ["district", "dist", "distrito"];

/// The words between `vote for` and its number.
const VOTE_FOR_FILLERS: [&str; 8] = ["up", "to", "no", "not", "more", "than", "at", "most"];

const NUMBER_WORDS: &str = "one two three four five six seven eight nine ten";

/// The [`loose_key`] of a name, and that without its remarks in brackets. A number in brackets may be the district.
pub(super) fn loose_keys(name: &str) -> [String; 2] {
    let (bare_name, in_brackets) = split_brackets(name);
    let has_number = in_brackets.contains(|character: char| character.is_ascii_digit());
    [name, if has_number { name } else { bare_name.as_str() }].map(loose_key)
}

/// The words of a name without spaces, and then its numbers.
pub(super) fn loose_key(name: &str) -> String {
    let mut words = text::words(&without_zero_decimals(name));
    if let Some(vote_for_range) = vote_for_range(&words) {
        words.drain(vote_for_range);
    }
    let mut key = String::new();
    let mut numbers = Vec::new();
    for word in &words {
        match plain_number(word) {
            Some(number) => numbers.push(number),
            None if DISTRICT_WORDS.contains(&word.as_str()) => {}
            None => key.push_str(word),
        }
    }
    format!("{key} {}", numbers.join(" "))
}

/// The indexes of words such as `vote for up to two`.
fn vote_for_range(words: &[String]) -> Option<RangeInclusive<usize>> {
    let start = words.windows(2).position(|it| it == ["vote", "for"])?;
    let mut later_words = words.iter().map(String::as_str).enumerate().skip(start + 2);
    let (end, word) = later_words.find(|(_, word)| !VOTE_FOR_FILLERS.contains(word))?;
    let is_number = plain_number(word).is_some() || text::is_listed_word(word, NUMBER_WORDS);
    is_number.then_some(start..=end)
}

/// Data tools write `12.0` for 12 if a column has empty cells.
fn without_zero_decimals(name: &str) -> String {
    let words = name.split(' ');
    text::joined(words.map(|it| it.strip_suffix(".0").unwrap_or(it)), " ")
}

/// `12` for `012` and `12th`, and `2a` for `02a`.
fn plain_number(word: &str) -> Option<&str> {
    let letters = word.trim_start_matches(|character: char| character.is_ascii_digit());
    let number = match letters {
        "st" | "nd" | "rd" | "th" => word.strip_suffix(letters)?,
        _ => word,
    };
    (letters != word).then(|| number.trim_start_matches('0'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loose_key_keeps_only_what_tells_contests_apart() {
        for name in [
            "State House, district 12",
            "12th District State House",
            "STATE HOUSE (Vote for up to two) 012",
            "State House (Vote for 2) 12.0",
        ] {
            assert_eq!(loose_key(name), "statehouse 12", "{name}");
        }
        assert_ne!(loose_key("Ward 1, seat 12"), loose_key("Ward 11, seat 2"));
    }
}

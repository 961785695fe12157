//! Codes that people type: vouchers, cards of headquarters, and the seed of a key in groups. Codes of
//! receipts look the same, so they are removed too.

use std::borrow::Cow;

use note::crockford;
use receipt::ShortCode;

use super::CUT;

/// The lengths of the words of a code that is written with spaces.
const SPACED: [usize; 5] = [4, 4, 4, 4, 2];

/// The line without codes.
pub(super) fn cut(line: &str) -> Cow<'_, str> {
    let words: Vec<&str> = line
        .split_inclusive(|sign: char| !is_of_word(sign))
        .collect();
    let mut secret = vec![false; words.len()];
    for (place, marks) in (0..words.len()).map(|place| (place, words.get(place..))) {
        let rest = marks.unwrap_or_default();
        let length = match rest.first().map(|word| bare(word)) {
            Some(word) if is_code(word) || is_group(word) => 1,
            Some(_) if is_spaced(rest) => SPACED.len(),
            Some(_) | None => 0,
        };
        secret
            .iter_mut()
            .skip(place)
            .take(length)
            .for_each(|mark| *mark = true);
    }
    if !secret.contains(&true) {
        return Cow::Borrowed(line);
    }
    let mut shown = String::with_capacity(line.len());
    for (word, secret) in words.into_iter().zip(secret) {
        let text = bare(word);
        shown.push_str(if secret { CUT } else { text });
        shown.push_str(word.get(text.len()..).unwrap_or_default());
    }
    Cow::Owned(shown)
}

fn is_of_word(sign: char) -> bool {
    sign.is_ascii_alphanumeric() || sign == '-'
}

fn bare(word: &str) -> &str {
    word.trim_end_matches(|sign| !is_of_word(sign))
}

fn is_code(word: &str) -> bool {
    word.len() >= 18 && ShortCode::parse(word).is_ok()
}

fn is_spaced(words: &[&str]) -> bool {
    let Some(words) = words.get(..SPACED.len()) else {
        return false;
    };
    let fits = words
        .iter()
        .zip(SPACED)
        .all(|(word, length)| bare(word).len() == length);
    fits && is_code(
        &words
            .iter()
            .map(|word| bare(word))
            .collect::<Vec<_>>()
            .join("-"),
    )
}

/// A group of a typed key: four symbols and their check symbol, as they are printed.
fn is_group(word: &str) -> bool {
    let is_symbol = |sign: char| !sign.is_ascii_lowercase() && crockford::value(sign).is_some();
    word.split_once('-').is_some_and(|(four, check)| {
        four.len() == 4 && check.len() == 1 && four.chars().chain(check.chars()).all(is_symbol)
    })
}

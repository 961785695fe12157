//! Codes that people type: vouchers, cards of headquarters, and the seed of a key in groups. Codes of
//! receipts look the same, so they are removed too.

use receipt::ShortCode;
use tlog::crockford;

use super::PLACEHOLDER;

/// The lengths of the words of a code that is written with spaces.
const SPACED_LENGTHS: [usize; 5] = [4, 4, 4, 4, 2];

pub(super) fn redact(line: &str) -> String {
    let words: Vec<&str> = line.split_inclusive(|c: char| !is_word_char(c)).collect();
    let mut is_secret = vec![false; words.len()];
    for index in 0..words.len() {
        let remaining = words.get(index..).unwrap_or_default();
        let length = match remaining.first().map(|word| trim_word(word)) {
            Some(word) if is_code(word) || is_key_chunk(word) => 1,
            Some(_) if is_spaced_code(remaining) => SPACED_LENGTHS.len(),
            Some(_) | None => 0,
        };
        for mark in is_secret.iter_mut().skip(index).take(length) {
            *mark = true;
        }
    }
    let mut output = String::with_capacity(line.len());
    for (word, is_secret) in words.into_iter().zip(is_secret) {
        let text = trim_word(word);
        output.push_str(if is_secret { PLACEHOLDER } else { text });
        output.push_str(word.get(text.len()..).unwrap_or_default());
    }
    output
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '-'
}

fn trim_word(word: &str) -> &str {
    word.trim_end_matches(|c| !is_word_char(c))
}

fn is_code(word: &str) -> bool {
    word.len() >= 18 && ShortCode::parse(word).is_ok()
}

fn is_spaced_code(words: &[&str]) -> bool {
    let Some(words) = words.get(..SPACED_LENGTHS.len()) else {
        return false;
    };
    let words: Vec<&str> = words.iter().map(|word| trim_word(word)).collect();
    words.iter().map(|word| word.len()).eq(SPACED_LENGTHS) && is_code(&words.join("-"))
}

/// A group of a typed key: four symbols and their check symbol, as they are printed.
fn is_key_chunk(word: &str) -> bool {
    let is_symbol = |c: char| !c.is_ascii_lowercase() && crockford::value(c).is_some();
    word.split_once('-').is_some_and(|(four, check)| {
        four.len() == 4 && check.len() == 1 && four.chars().chain(check.chars()).all(is_symbol)
    })
}

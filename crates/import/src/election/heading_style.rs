//! How headings and notes are worded, unlike the names of precincts.

use std::collections::BTreeSet;

use files::text::words;

use super::profile::is_wordlike;

/// The words that end the name of an area, and those that begin it.
const AREA_SUFFIXES: &str = "county parish borough township twp district region ward";
const AREA_PREFIXES: &str = "condado municipio district ward";

/// What a text has in common with a heading.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct HeadingStyle {
    /// The kind of area that it names, such as `township`.
    area: Option<&'static str>,
    pub(super) is_county: bool,
    is_in_capitals: bool,
    has_colon: bool,
}

impl HeadingStyle {
    pub(super) fn new(text: &str) -> Self {
        let words = words(text);
        let find_word = |known: &'static str, word: Option<&String>| {
            let word = word?;
            known.split(' ').find(|known| known == word)
        };
        let second_word_is_of = words.get(1).is_some_and(|word| word == "of");
        let area = find_word(AREA_SUFFIXES, words.last())
            .or_else(|| find_word(AREA_PREFIXES, words.first()))
            .or_else(|| {
                find_word("county city town village", words.first()).filter(|_| second_word_is_of)
            });
        Self {
            area,
            is_county: matches!(area, Some("county" | "parish" | "condado")),
            is_in_capitals: is_wordlike(text)
                && text.contains(char::is_uppercase)
                && !text.contains(char::is_lowercase),
            has_colon: text.ends_with(':'),
        }
    }

    /// How many signs of a heading it has that none of the precincts has. A county counts twice.
    pub(super) fn heading_score(self, precinct_styles: &BTreeSet<Self>) -> usize {
        let is_area = self.area.is_some() && precinct_styles.iter().all(|it| it.area != self.area);
        let signals = [
            is_area,
            is_area && self.is_county,
            self.is_in_capitals && precinct_styles.iter().all(|it| !it.is_in_capitals),
            self.has_colon,
        ];
        signals.into_iter().filter(|is_present| *is_present).count()
    }
}

/// Whether a text begins like `Source: …`, `As of …` or `Page 1 of 3`. `Page 1` is a precinct.
pub(super) fn begins_as_remark(text: &str) -> bool {
    let words = words(text);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match *words {
        ["page", _, "of", _]
        | ["as", "of", ..]
        | ["last", "updated", ..]
        | ["updated" | "revised" | "printed", _, ..] => true,
        [
            "note" | "notes" | "source" | "sources" | "nota" | "fuente",
            ..,
        ] => text.contains(':'),
        _ => false,
    }
}

/// Whether a text has five words, and two long ones in small letters. Names have only short ones, such as `de la`.
pub(super) fn is_sentence(text: &str) -> bool {
    let is_plain = |word: &&str| word.starts_with(char::is_lowercase) && word.chars().count() > 3;
    text.split_whitespace().count() >= 5 && text.split_whitespace().filter(is_plain).count() >= 2
}

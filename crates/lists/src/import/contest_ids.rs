//! Makes the ids of contests from their codes or names.

use caucus::ContestId;
use text::words;

/// The most bytes of a contest's id.
const MAX_ID_BYTES: usize = 16;

/// Words that tell no contests apart.
const FILLER_WORDS: [&str; 10] = [
    "the", "of", "for", "district", "de", "del", "la", "distrito", "shall", "should",
];

/// The words that all spellings of a contest share: `U.S. House, 1` and `US house 1`.
pub(super) fn key(text: &str) -> Vec<String> {
    let mut plain = String::new();
    for character in text.chars() {
        if character != '.' || !plain.ends_with(char::is_alphabetic) {
            plain.push(character);
        }
    }
    words(&plain)
}

/// A different id for each code and name. A code that is an id stays as it is.
pub(super) fn ids(contests: &[(&str, &str)]) -> Vec<ContestId> {
    let code_as_id = |(code, _): &(&str, &str)| ContestId::parse(code);
    let mut used_ids: Vec<ContestId> = contests.iter().filter_map(code_as_id).collect();
    let ids = contests.iter().filter_map(|contest| {
        code_as_id(contest).or_else(|| {
            let id = generate_id(*contest, &used_ids)?;
            used_ids.push(id);
            Some(id)
        })
    });
    ids.collect()
}

fn generate_id((code, name): (&str, &str), used_ids: &[ContestId]) -> Option<ContestId> {
    let stems = [code, name].map(shortened);
    let stem = stems.iter().find(|it| ContestId::parse(it).is_some());
    let stem = stem.map_or("contest", String::as_str);
    // There are more numbers than ids that are taken, so one of them is free.
    let numbered = (2..used_ids.len().saturating_add(3)).map(|number| {
        let start: String = stem.chars().take(MAX_ID_BYTES - 4).collect();
        format!("{}-{number}", start.trim_end_matches('-'))
    });
    let all = std::iter::once(stem.to_owned()).chain(numbered);
    all.filter_map(|id| ContestId::parse(&id))
        .find(|id| !used_ids.contains(id))
}

/// `state-house-12` for `State House, district 12`. Numbers stay, because they tell contests apart.
fn shortened(text: &str) -> String {
    let mut all = key(text);
    all.retain(|word| word.is_ascii() && !FILLER_WORDS.contains(&word.as_str()));
    // An id begins with a letter: `District 4 Delegate` gives `delegate-4`.
    let first_word = all
        .iter()
        .position(|word| word.starts_with(char::is_alphabetic));
    all.rotate_left(first_word.unwrap_or_default());
    let is_number = |word: &&String| word.contains(|character: char| character.is_ascii_digit());
    let whole = all.join("-");
    if whole.len() <= MAX_ID_BYTES {
        return whole;
    }
    let abbreviate = |letters: usize| {
        let first = all.iter().filter(|word| !is_number(word)).take(2);
        let first = first.map(|word| word.chars().take(letters).collect::<String>());
        let numbers = all.iter().filter(is_number).take(2).cloned();
        first.chain(numbers).collect::<Vec<_>>().join("-")
    };
    let mut fitting = (1..=MAX_ID_BYTES).rev().map(abbreviate);
    fitting
        .find(|id| id.len() <= MAX_ID_BYTES)
        .unwrap_or_default()
}

//! Makes the ids of contests from their codes or names.

use caucus::ContestId;
use files::text::{is_listed_word, words};

const MAX_ID_BYTES: usize = 16;

/// Words that tell no contests apart.
const FILLER_WORDS: &str = "the of for district de del la distrito shall should";

/// The words that all spellings of a contest share: `U.S. House, 1` and `US house 1`.
pub(super) fn name_key(text: &str) -> Vec<String> {
    let mut plain_name = String::new();
    for character in text.chars() {
        if character != '.' || !plain_name.ends_with(char::is_alphabetic) {
            plain_name.push(character);
        }
    }
    words(&plain_name)
}

/// A different id for each code and name. A code that is an id stays as it is.
pub(super) fn contest_ids(contests: &[(&str, &str)]) -> Vec<ContestId> {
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
    let stems = [code, name].map(id_stem);
    let stem = stems.iter().find(|it| ContestId::parse(it).is_some());
    let stem = stem.map_or("contest", String::as_str);
    // There are more numbers than ids that are taken, so one of them is free.
    let numbered_ids = (2..used_ids.len().saturating_add(3)).map(|number| {
        let start: String = stem.chars().take(MAX_ID_BYTES - 4).collect();
        format!("{}-{number}", start.trim_end_matches('-'))
    });
    let mut options = std::iter::once(stem.to_owned()).chain(numbered_ids);
    options.find_map(|id| ContestId::parse(&id).filter(|id| !used_ids.contains(id)))
}

/// `state-house-12` for `State House, district 12`. Numbers stay, because they tell contests apart.
fn id_stem(text: &str) -> String {
    let mut id_words = name_key(text);
    id_words.retain(|word| word.is_ascii() && !is_listed_word(word, FILLER_WORDS));
    // An id begins with a letter: `District 4 Delegate` gives `delegate-4`.
    let begins_with_letter = |word: &String| word.starts_with(char::is_alphabetic);
    let first_word = id_words.iter().position(begins_with_letter);
    id_words.rotate_left(first_word.unwrap_or_default());
    let is_number = |word: &&String| word.contains(|character: char| character.is_ascii_digit());
    let full_id = id_words.join("-");
    if full_id.len() <= MAX_ID_BYTES {
        return full_id;
    }
    let abbreviate = |letters: usize| {
        let stems = id_words.iter().filter(|word| !is_number(word)).take(2);
        let stems = stems.map(|word| word.chars().take(letters).collect::<String>());
        let numbers = id_words.iter().filter(is_number).take(2).cloned();
        stems.chain(numbers).collect::<Vec<_>>().join("-")
    };
    let mut short_ids = (1..=MAX_ID_BYTES).rev().map(abbreviate);
    let short_id = short_ids.find(|id| id.len() <= MAX_ID_BYTES);
    short_id.unwrap_or_default()
}

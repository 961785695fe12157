//! Finds a precinct by the words that people use for it: `polk 4`, `Polk county`, `P4`.

/// Words that people add to a name, and that the search ignores.
const IGNORED_WORDS: [&str; 4] = ["county", "precinct", "condado", "precinto"];

pub(super) struct UnitSearch {
    words: Vec<String>,
}

impl UnitSearch {
    pub(super) fn new(text: &str) -> Self {
        let text = text.to_lowercase();
        let words = text.split_whitespace().map(ToOwned::to_owned);
        let (ignored, words): (Vec<_>, Vec<_>) =
            words.partition(|word| IGNORED_WORDS.contains(&word.as_str()));
        // These words count if there are no others, because a name may be such a word.
        let words = if words.is_empty() { ignored } else { words };
        Self { words }
    }

    /// The rank of a unit: 0 if each search word is a whole word of the unit, 1 if each occurs somewhere, and `None` if
    /// a word is missing. `id_and_county` contains its id and county.
    pub(super) fn match_rank(&self, name: &str, id_and_county: &str) -> Option<u8> {
        if matches_initials(name, &self.words.join(" ")) {
            return Some(0);
        }
        let text = format!("{name} {id_and_county}").to_lowercase();
        let unit_words = text.split(|character: char| !character.is_alphanumeric());
        let unit_words: Vec<&str> = unit_words.filter(|token| !token.is_empty()).collect();
        let mut ranks = self.words.iter().map(|word| {
            if unit_words.contains(&word.as_str()) || is_abbreviation(word, &unit_words) {
                Some(0)
            } else {
                text.contains(word.as_str()).then_some(1)
            }
        });
        ranks.try_fold(0, |worst_rank: u8, rank| Some(worst_rank.max(rank?)))
    }
}

/// Whether a word is the beginning of a name followed by its number: `p4` for Polk 4.
fn is_abbreviation(word: &str, unit_words: &[&str]) -> bool {
    let number = word.trim_start_matches(char::is_alphabetic);
    let Some(name) = word.strip_suffix(number).filter(|name| !name.is_empty()) else {
        return false;
    };
    let mut pairs = unit_words.iter().zip(unit_words.iter().skip(1));
    pairs.any(|(previous, next)| previous.starts_with(name) && *next == number)
}

/// Whether a name has initials for the words that were typed: `CB 20` for Council Bluffs 20.
fn matches_initials(name: &str, query: &str) -> bool {
    let is_word = |word: &&str| word.starts_with(char::is_alphabetic);
    let words = query.split_whitespace().take_while(is_word);
    let initials: String = words.filter_map(|word| word.chars().next()).collect();
    let rest = query.split_whitespace().skip_while(is_word);
    let name = name.to_lowercase();
    let unit_words = name.split(|character: char| !character.is_alphanumeric());
    let tokens = unit_words.filter(|token| !token.is_empty());
    initials.chars().count() > 1 && tokens.eq(std::iter::once(initials.as_str()).chain(rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_precinct_is_found_as_people_say_it() {
        let rank = |text: &str, name: &str| UnitSearch::new(text).match_rank(name, "c77-004 Polk");
        for text in ["polk 4", "Polk county 4", "P4", "precinct p4", "PO4"] {
            assert_eq!(rank(text, "Polk 4"), Some(0), "{text}");
            assert_ne!(rank(text, "Polk 14"), Some(0), "{text}");
        }
        assert_eq!(rank("Polk county", "Polk 4"), Some(0));
        assert_eq!(rank("ol", "Polk 4"), Some(1));
        assert_eq!(rank("adair", "Polk 4"), None);
        assert_eq!(rank("county", "County Line 3"), Some(0));
    }

    #[test]
    fn a_name_with_initials_is_found_by_its_words() {
        assert!(matches_initials("CB 20", "council bluffs 20"));
        assert!(matches_initials("DM-55", "des moines 55"));
        assert!(!matches_initials("CB 20", "council bluffs 2"));
        assert!(!matches_initials("C 20", "council 20"));
        assert!(!matches_initials("CB 20", "20"));
    }
}

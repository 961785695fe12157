//! Recognises the labels of rows that add up other rows, in English and Spanish.

use files::text::{has_listed_word, is_listed_word};

const SUM_WORDS: &str = "total totals subtotal subtotals totales subtotales sum suma sums";

/// Words that a sum may have too. Names of counties and numbers are also allowed.
const OPTIONAL_WORDS: &str = "all and by cast condado county counties de del delegates estado for general gran grand \
    in municipio of overall precinct precincts provincia recintos registered state statewide sub the todos voters \
    votes votos";

/// Whether these words label a sum: `polk county total` does, `total wine` does not. The words are those of
/// [`files::text::words`].
pub fn is_sum_label(words: &[String], is_county_word: impl Fn(&str) -> bool) -> bool {
    let is_optional = |word: &str| {
        is_listed_word(word, OPTIONAL_WORDS)
            || is_county_word(word)
            || word.bytes().all(|byte| byte.is_ascii_digit())
    };
    words.iter().any(is_sum_word) && words.iter().all(|it| is_sum_word(it) || is_optional(it))
}

/// Whether these words name an area and then its sum, or the other way round: `ward 3 total`, `total for york county`.
pub fn is_sum_of_area(words: &[String]) -> bool {
    words.last().is_some_and(is_sum_word)
        || words.iter().any(is_sum_word) && has_listed_word(words, "county parish condado")
}

pub fn is_sum_word(word: impl AsRef<str>) -> bool {
    is_listed_word(word.as_ref(), SUM_WORDS)
}

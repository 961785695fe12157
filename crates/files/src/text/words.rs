//! Splits names into words, to compare names that are written differently and to make ids from them.

use icu_normalizer::DecomposingNormalizerBorrowed;

/// The words of a text in lower case without accents: `obrien`, `3`, `penas` for `O’Brien (3) Peñas`.
///
/// An apostrophe joins the letters around it. Every other punctuation mark and space separates words. Letters of
/// other scripts stay.
pub fn words(text: &str) -> Vec<String> {
    let decomposed = DecomposingNormalizerBorrowed::new_nfd().normalize(text);
    let mut plain_text = String::with_capacity(text.len());
    for character in decomposed.chars().flat_map(char::to_lowercase) {
        match character {
            '\u{300}'..='\u{36f}' | '\'' | '’' | '‘' | 'ʼ' => {}
            'ß' => plain_text.push_str("ss"),
            'æ' => plain_text.push_str("ae"),
            'œ' => plain_text.push_str("oe"),
            'ø' => plain_text.push('o'),
            'ł' => plain_text.push('l'),
            'đ' => plain_text.push('d'),
            'ı' => plain_text.push('i'),
            letter if letter.is_alphanumeric() => plain_text.push(letter),
            _ => plain_text.push(' '),
        }
    }
    plain_text.split_whitespace().map(str::to_owned).collect()
}

/// The [`words`] of a text that are not in `word_list`.
pub fn words_without(text: &str, word_list: &str) -> Vec<String> {
    let mut words = words(text);
    words.retain(|word| !is_listed_word(word, word_list));
    words
}

pub fn joined(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    let items: Vec<String> = items.into_iter().map(|it| it.to_string()).collect();
    items.join(separator)
}

/// Whether the word is among those of `word_list`, which are separated by spaces.
pub fn is_listed_word(word: &str, word_list: &str) -> bool {
    word_list.split(' ').any(|it| it == word)
}

pub fn has_listed_word(words: &[String], word_list: &str) -> bool {
    words.iter().any(|word| is_listed_word(word, word_list))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_has_the_same_words_however_it_is_written() {
        for (text, expected) in [
            ("O’Brien (3) Peñas", "obrien 3 penas"),
            ("O'BRIEN-3/Pen\u{303}as", "obrien 3 penas"),
            ("  Núm. de   recinto ", "num de recinto"),
            ("Łódź Straße", "lodz strasse"),
            ("Москва 12", "москва 12"),
            ("--", ""),
        ] {
            assert_eq!(words(text).join(" "), expected, "{text:?}");
        }
    }
}

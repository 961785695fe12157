//! Normalises characters that programs have substituted.

use icu_normalizer::ComposingNormalizerBorrowed;

/// Normalises a name. An accent and its letter become one character (NFC), and all spaces become plain
/// ones, with none at either end. macOS stores `é` as two characters, and web pages contain
/// non-breaking spaces.
pub fn normalize_name(text: &str) -> String {
    let text = ComposingNormalizerBorrowed::new_nfc().normalize(text);
    let text = text.replace(|it: char| it == '\t' || is_unusual_space(it), " ");
    text.trim_matches(' ').to_owned()
}

/// The text with straight quotes and plain spaces, for formats in which the others have no meaning.
pub fn straighten_quotes(text: &str) -> String {
    let straighten = |character: char| match character {
        '“' | '”' | '„' | '‟' | '″' => '"',
        '‘' | '’' | '‚' | '‛' | '′' => '\'',
        other if is_unusual_space(other) => ' ',
        other => other,
    };
    text.chars().map(straighten).collect()
}

const fn is_unusual_space(character: char) -> bool {
    matches!(
        character,
        '\u{a0}' | '\u{1680}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_has_one_spelling() {
        for text in [
            "Julián Castro",
            " Julia\u{301}n\u{a0}Castro\t",
            "Julián\u{3000}Castro",
        ] {
            assert_eq!(normalize_name(text), "Julián Castro");
        }
        assert_eq!(normalize_name("O’Brien"), "O’Brien");
    }

    #[test]
    fn quotes_are_straightened_where_there_are_others() {
        let straight = "unit = \"F-005\" 'x'";
        let curly = "unit\u{a0}= “F-005” ‘x’";
        assert_eq!(straighten_quotes(curly), straight);
        assert_eq!(straighten_quotes(straight), straight);
    }
}

//! Makes text from other people safe to display in a terminal, on a page or in a log. Only this
//! module defines which characters are not displayed as they are.
//!
//! A control character can move the cursor, hide earlier text, or make a terminal send input in the
//! reader's name. A mark of writing direction can change how a line reads. Each is replaced by its
//! number, such as `\u{1b}`, so that readers can still find out what the text contained.

pub mod journal;

use std::borrow::Cow;
use std::fmt::Write as _;

/// Whether a character displays itself and has no other effect.
fn is_plain(character: char) -> bool {
    let is_direction_mark = matches!(
        character,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}'
    );
    !character.is_control() && !is_direction_mark
}

/// Makes a text of several lines safe. Tabs and line ends stay, including those of Windows.
pub fn text(text: &str) -> Cow<'_, str> {
    let is_kept = |character| is_plain(character) || matches!(character, '\n' | '\t');
    if text.chars().all(is_kept) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len());
    let mut rest = text.chars();
    while let Some(character) = rest.next() {
        if is_kept(character) || (character == '\r' && rest.as_str().starts_with('\n')) {
            escaped.push(character);
        } else {
            escaped.extend(character.escape_default());
        }
    }
    Cow::Owned(escaped)
}

/// Makes a text safe and puts it on one line, so that it cannot imitate a line of our own output.
pub fn line(text: &str) -> String {
    let mut line = String::with_capacity(text.len());
    for character in text.trim().chars() {
        match character {
            '\n' | '\r' | '\t' if line.ends_with(' ') => {}
            '\n' | '\r' | '\t' => line.push(' '),
            plain if is_plain(plain) => line.push(plain),
            other => line.extend(other.escape_default()),
        }
    }
    line
}

/// Makes JSON safe without changing its meaning. Control characters that JSON allows within strings
/// are written as `\u009b`. Line feeds stay, because JSON only has them between its values.
pub fn json(json: &str) -> Cow<'_, str> {
    let is_kept = |character| is_plain(character) || character == '\n';
    if json.chars().all(is_kept) {
        return Cow::Borrowed(json);
    }
    let mut escaped = String::with_capacity(json.len());
    for character in json.chars() {
        if is_kept(character) {
            escaped.push(character);
        } else {
            // Writing to a string cannot fail.
            let _ = write!(escaped, "\\u{:04x}", u32::from(character));
        }
    }
    Cow::Owned(escaped)
}

#[cfg(test)]
mod tests {
    use std::borrow::Cow;

    #[test]
    fn text_keeps_ordinary_writing_unchanged() {
        for text in ["", "Julián Castro, 東京 — “yes”", "two\nlines\tand a tab\n"] {
            assert!(matches!(super::text(text), Cow::Borrowed(same) if same == text));
        }
    }

    #[test]
    fn text_escapes_control_and_invisible_characters() {
        for (text, escaped) in [
            ("\u{1b}[2Jgone", "\\u{1b}[2Jgone"),
            ("\u{9b}31mred", "\\u{9b}31mred"),
            ("over\rwritten", "over\\rwritten"),
            ("\u{7}\u{7f}", "\\u{7}\\u{7f}"),
            ("60 \u{202e}06", "60 \\u{202e}06"),
            ("a,b\r\n\r1,2\r\n", "a,b\r\n\\r1,2\r\n"),
        ] {
            assert_eq!(super::text(text), escaped);
        }
    }

    #[test]
    fn a_line_stays_one_line() {
        let text = "no such unit\r\n\nReceived.\n  code\u{1b}[0m\n";
        assert_eq!(super::line(text), "no such unit Received.   code\\u{1b}[0m");
    }

    #[test]
    fn json_says_the_same_afterwards() {
        let text = "a\u{9b}31m\u{202e}b\u{7f}\u{1b}";
        let json = serde_json::to_string(text).unwrap();
        let escaped = super::json(&json);
        assert!(
            escaped.bytes().all(|byte| matches!(byte, b' '..=b'~')),
            "{escaped}"
        );
        assert_eq!(serde_json::from_str::<String>(&escaped).unwrap(), text);
    }
}

//! Reads files of lines: the common part of the rule, roster and roll files.
//!
//! A file is UTF-8, every line ends with one LF, and no line is empty. Names may contain all visible characters;
//! everything else is ASCII. This module splits and numbers lines and reports errors. The module of each file parses
//! the content of its lines.

use alloc::string::{String, ToString};
use core::str::Split;

/// An error in a file or a note, at the first line that does not match the grammar.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {what}")]
pub struct LineError {
    /// Counted from 1. A line that is missing has the number it would have.
    pub line: u32,
    /// What is wrong, and what is expected.
    pub what: String,
}

impl LineError {
    pub fn new(line: u32, what: impl Into<String>) -> Self {
        let what = what.into();
        Self { line, what }
    }
}

/// The lines of a text, numbered from 1. The next one can be read before it is taken.
pub(crate) struct Lines<'a> {
    rest: Split<'a, char>,
    next: Option<&'a str>,
    number: u32,
}

impl<'a> Lines<'a> {
    /// Splits a text; refuses anything but lines of visible characters that each end in LF.
    pub(crate) fn new(text: &'a str) -> Result<Self, LineError> {
        let mut number = 0_u32;
        for line in text.split_inclusive('\n') {
            number = number.saturating_add(1);
            let Some(content) = line.strip_suffix('\n') else {
                return Err(LineError::new(number, "the line does not end with LF"));
            };
            if content.is_empty() {
                return Err(LineError::new(number, "the line is empty"));
            }
            if let Some(character) = first_invisible(content) {
                let code = u32::from(character);
                let what =
                    alloc::format!("the invisible character U+{code:04X} is not allowed here");
                return Err(LineError::new(number, what));
            }
        }
        let mut rest = text.strip_suffix('\n').unwrap_or(text).split('\n');
        let next = rest.next().filter(|line| !line.is_empty());
        Ok(Self {
            rest,
            next,
            number: 1,
        })
    }

    pub(crate) const fn number(&self) -> u32 {
        self.number
    }

    pub(crate) fn error(&self, what: impl Into<String>) -> LineError {
        LineError::new(self.number, what)
    }

    /// Takes the next line, which must be exactly `expected`.
    pub(crate) fn expect_line(&mut self, expected: &str) -> Result<(), LineError> {
        if self.next == Some(expected) {
            self.advance();
            Ok(())
        } else {
            Err(self.error(alloc::format!("expected `{expected}`")))
        }
    }

    /// The rest of the next line after `word `, if the line begins with it. The line is not yet taken.
    pub(crate) fn peek_after(&self, word: &str) -> Option<&'a str> {
        self.next?.strip_prefix(word)?.strip_prefix(' ')
    }

    /// The next line. It is not yet taken.
    pub(crate) const fn peek(&self) -> Option<&'a str> {
        self.next
    }

    pub(crate) fn advance(&mut self) {
        self.next = self.rest.next();
        self.number = self.number.saturating_add(1);
    }

    pub(crate) fn expect_end(&self, expected: &str) -> Result<(), LineError> {
        match self.next {
            None => Ok(()),
            Some(line) => {
                let excerpt: String = line.chars().take(60).collect();
                Err(self.error(alloc::format!("expected {expected}, found `{excerpt}`")))
            }
        }
    }
}

/// Reads `text` with `parse`, which returns an option or a result. The error states that `what` is missing or that
/// `text` is not `what`.
pub(crate) fn field<'a, T, P: IntoIterator<Item = T>>(
    text: Option<&'a str>,
    what: &str,
    parse: impl FnOnce(&'a str) -> P,
) -> Result<T, String> {
    let Some(text) = text else {
        return Err(alloc::format!("{what} is missing"));
    };
    parse(text).into_iter().next().ok_or_else(|| {
        let excerpt: String = text.chars().take(60).collect();
        alloc::format!("`{excerpt}` is not {what}")
    })
}

/// The longest name of a county, unit, pool or group, in characters: one line of a form, one row of a
/// table.
const NAME_MAX: usize = 120;

/// A name for people to read: 1 to 120 visible characters, no space at either end.
///
/// This does not check the composition of accents. The result would depend on the version of Unicode, and all readers
/// must agree on whether a file is valid. A program that writes a name must first bring it into the composed form
/// (NFC).
pub fn parse_name(text: &str) -> Option<String> {
    let is_printable = text.chars().all(is_visible);
    let valid = (1..=NAME_MAX).contains(&text.chars().count());
    let is_padded = text.starts_with(' ') || text.ends_with(' ');
    (is_printable && valid && !is_padded).then(|| text.to_string())
}

/// Whether a name may contain a character. These are not allowed: control characters, characters that change the
/// direction of a line, spaces other than the plain one, marks of damaged text, and characters without width, except
/// the joiners that some scripts need. The list is fixed, and a newer version of Unicode does not change it.
const fn is_visible(character: char) -> bool {
    !matches!(
        character,
        '\0'..='\u{1f}'
            | '\u{7f}'..='\u{a0}'
            | '\u{ad}'
            | '\u{61c}'
            | '\u{1680}'
            | '\u{2000}'..='\u{200b}'
            | '\u{200e}'..='\u{200f}'
            | '\u{2028}'..='\u{202f}'
            | '\u{205f}'..='\u{206f}'
            | '\u{3000}'
            | '\u{feff}'
            | '\u{fff9}'..='\u{ffff}'
            | '\u{e0000}'..='\u{e007f}'
    )
}

/// A roll has megabytes of ASCII, which are checked many bytes at a time.
fn first_invisible(line: &str) -> Option<char> {
    let bytes = line.bytes();
    if bytes.fold(true, |is_plain, byte| {
        is_plain & matches!(byte, b' '..=b'~')
    }) {
        return None;
    }
    line.chars().find(|character| !is_visible(*character))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_ends_with_lf_and_says_something() {
        for (text, line) in [
            ("a", 1),
            ("a\nb", 2),
            ("a\n\nb\n", 2),
            ("\n", 1),
            ("a\nb\r\n", 2),
            ("a\n\tb\n", 2),
            ("a\nb\u{a0}c\n", 2),
            ("\u{feff}a\n", 1),
        ] {
            assert_eq!(Lines::new(text).err().unwrap().line, line, "{text:?}");
        }
        let mut lines = Lines::new("a 1\nb\n").unwrap();
        assert_eq!(lines.peek_after("a"), Some("1"));
        lines.advance();
        assert_eq!((lines.peek(), lines.number()), (Some("b"), 2));
        lines.advance();
        assert!(lines.expect_end("nothing").is_ok());
        assert_eq!(Lines::new("").unwrap().peek(), None);
    }

    #[test]
    fn a_name_is_what_people_write_and_nothing_that_they_do_not_see() {
        let long = "é".repeat(120);
        for name in [
            "Julián Castro",
            "O’Brien",
            "Москва",
            "東京",
            "می‌خواهم",
            &long,
        ] {
            assert_eq!(parse_name(name).as_deref(), Some(name));
        }
        let too_long = "é".repeat(121);
        for wrong in [
            "",
            " a",
            "a ",
            "a\tb",
            "a\u{1b}[31m",
            "a\u{85}",
            "a\u{a0}b",
            "a\u{202e}b",
            "Juli\u{fffd}n",
            &too_long,
        ] {
            assert_eq!(parse_name(wrong), None, "{wrong:?}");
        }
    }
}

//! Files of lines, such as rosters and rule files. Their grammar allows only one way to write spaces.

use crate::text::typography::normalize_name;

/// The non-empty lines of a text, with their line numbers in the file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lines {
    /// The lines. Each ends with LF and has no space at either end, and none is empty.
    pub text: String,
    /// The number of each line in the file, from 1.
    numbers: Vec<u32>,
    line_count: u32,
}

/// Removes what an editor adds or a person does not see: empty lines, and spaces and tabs at the ends
/// of lines. Tabs and unusual spaces within a line become plain spaces. An accent and its letter
/// become one character.
///
/// `text` is the result of [`crate::text::decode`].
pub fn normalize_lines(text: &str) -> Lines {
    let mut result = Lines {
        text: String::with_capacity(text.len()),
        numbers: Vec::new(),
        line_count: 0,
    };
    for line in text.split_terminator('\n') {
        result.line_count = result.line_count.saturating_add(1);
        let line = normalize_name(line);
        if !line.is_empty() {
            result.text.push_str(&line);
            result.text.push('\n');
            result.numbers.push(result.line_count);
        }
    }
    result
}

impl Lines {
    /// Converts a line number of [`Self::text`] to the line number in the file. A line that is missing
    /// at the end gets the number that it would have.
    pub fn file_line(&self, line: u32) -> u32 {
        let position = usize::try_from(line.saturating_sub(1)).ok();
        let number = position.and_then(|position| self.numbers.get(position).copied());
        number.unwrap_or_else(|| self.line_count.saturating_add(1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_drop_invisible_characters_and_keep_their_numbers() {
        let saved = "heading \n\n \t\ncounty\t1\u{a0}2\n  unit Jose\u{301}";
        let lines = normalize_lines(saved);
        assert_eq!(lines.text, "heading\ncounty 1 2\nunit Jos\u{e9}\n");
        let numbers: Vec<u32> = (1..=4).map(|line| lines.file_line(line)).collect();
        assert_eq!(numbers, [1, 4, 5, 6]);
    }

    #[test]
    fn a_text_in_its_own_grammar_stays_as_it_is() {
        let text = "heading\nname  with two spaces\n";
        assert_eq!(normalize_lines(text).text, text);
        assert_eq!(normalize_lines("").text, "");
    }
}

//! Files of lines, such as rosters and rule files. Their grammar allows only one way to write spaces.

use crate::text::typography::normalize_name;

/// Removes what an editor adds or a person does not see: empty lines, and spaces and tabs at the ends
/// of lines. Tabs and unusual spaces within a line become plain spaces. An accent and its letter
/// become one character.
///
/// `text` is the result of [`crate::text::decode`].
pub fn normalize_lines(text: &str) -> String {
    filled_lines(text).map(|(_, line)| line + "\n").collect()
}

/// Converts a line number in the result of [`normalize_lines`] to the one in `text`. A line that is missing at the end
/// gets the number that it would have.
pub fn line_before_normalizing(text: &str, line: u32) -> u32 {
    let position = usize::try_from(line.saturating_sub(1)).unwrap_or(usize::MAX);
    let index = filled_lines(text).nth(position).map(|(index, _)| index);
    let index = index.unwrap_or_else(|| text.split_terminator('\n').count());
    u32::try_from(index).unwrap_or(u32::MAX).saturating_add(1)
}

fn filled_lines(text: &str) -> impl Iterator<Item = (usize, String)> {
    let lines = text.split_terminator('\n').map(normalize_name);
    lines.enumerate().filter(|(_, line)| !line.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_drop_invisible_characters_and_keep_their_numbers() {
        let saved = "heading \n\n \t\ncounty\t1\u{a0}2\n  unit Jose\u{301}";
        assert_eq!(
            normalize_lines(saved),
            "heading\ncounty 1 2\nunit Jos\u{e9}\n"
        );
        let numbers: Vec<u32> = (1..=4)
            .map(|line| line_before_normalizing(saved, line))
            .collect();
        assert_eq!(numbers, [1, 4, 5, 6]);
    }

    #[test]
    fn a_text_in_its_own_grammar_stays_as_it_is() {
        let text = "heading\nname  with two spaces\n";
        assert_eq!(normalize_lines(text), text);
        assert_eq!(normalize_lines(""), "");
    }
}

//! Cuts text from strangers to one line for an item.

/// The longest line, in characters and in bytes: headquarters accepts 200 bytes.
const MAX_LINE_SIZE: (usize, usize) = (60, 180);

/// Text from other people, on one line.
pub(super) fn one_line(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let text = words.join(" ");
    let (characters, bytes) = MAX_LINE_SIZE;
    let end = text.char_indices().nth(characters);
    let end = end.map_or(text.len(), |(end, _)| end);
    let end = end.min(text.floor_char_boundary(bytes));
    match text.split_at(end) {
        (_, "") => text,
        (beginning, _) => format!("{beginning}…"),
    }
}

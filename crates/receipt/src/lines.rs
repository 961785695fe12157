//! Reads a text line by line. Every grammar of this crate uses this cursor.
//!
//! It handles lines, keywords, single spaces and a few types of values. It does not interpret lines and does
//! not write them.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use caucus::{LineError, parse_number};
use tlog::{Hash, LeafHash, SignedNote, b64};

#[derive(Debug)]
pub(crate) struct Lines<'t> {
    /// The line that is read next, without its line feed.
    next: Option<&'t str>,
    /// The text after that line. INVARIANT: empty, or ends in a line feed.
    rest: &'t str,
    number: u32,
}

impl<'t> Lines<'t> {
    /// Starts at the first line.
    ///
    /// Refuses a text with a byte outside printable ASCII and line feeds, with an empty line,
    /// or without a final line feed.
    pub(crate) fn new(text: &'t str) -> Result<Self, LineError> {
        if !text.ends_with('\n') {
            return Err(LineError::new(1, "the text does not end with a line feed"));
        }
        let mut number = 1_u32;
        let mut previous = b'\n';
        for byte in text.bytes() {
            match byte {
                0x20..=0x7e => {}
                b'\n' if previous != b'\n' => number = number.saturating_add(1),
                b'\n' => return Err(LineError::new(number, "the line is empty")),
                _ => return Err(LineError::new(number, "a byte outside printable ASCII")),
            }
            previous = byte;
        }
        Ok(Self::start(text))
    }

    /// Starts at the first line of a note's text, which has passed the same checks.
    pub(crate) fn from_note(note: &'t SignedNote) -> Self {
        Self::start(note.text())
    }

    fn start(text: &'t str) -> Self {
        let mut lines = Self {
            next: None,
            rest: text,
            number: 0,
        };
        lines.advance();
        lines
    }

    pub(crate) fn number(&self) -> u32 {
        self.number
    }

    pub(crate) fn error(&self, what: impl Into<String>) -> LineError {
        LineError::new(self.number, what)
    }

    fn advance(&mut self) {
        let end = memchr::memchr(b'\n', self.rest.as_bytes());
        let next = end.and_then(|end| split_around(self.rest, end));
        self.next = next.map(|(line, _)| line);
        self.rest = next.map_or("", |(_, rest)| rest);
        self.number = self.number.saturating_add(1);
    }

    /// The content of the next line after `keyword` and one space, if it has that keyword.
    fn peek_after(&self, keyword: &str) -> Option<&'t str> {
        self.next?.strip_prefix(keyword)?.strip_prefix(' ')
    }

    pub(crate) fn is_at(&self, keyword: &str) -> bool {
        self.peek_after(keyword).is_some()
    }

    /// Takes the line `keyword <value>`. `shape` describes the value in the error.
    pub(crate) fn value<T>(
        &mut self,
        keyword: &str,
        shape: &str,
        read: impl FnOnce(&'t str) -> Option<T>,
    ) -> Result<T, LineError> {
        self.take(keyword, shape, self.peek_after(keyword).and_then(read))
    }

    /// Takes the next line if a value was read from it.
    fn take<T>(&mut self, keyword: &str, shape: &str, value: Option<T>) -> Result<T, LineError> {
        let value =
            value.ok_or_else(|| self.error(alloc::format!("expected `{keyword} {shape}`")))?;
        self.advance();
        Ok(value)
    }

    /// Takes the line `keyword <value>` if the next line has this keyword.
    pub(crate) fn optional<T>(
        &mut self,
        keyword: &str,
        shape: &str,
        read: impl FnOnce(&'t str) -> Option<T>,
    ) -> Result<Option<T>, LineError> {
        if self.is_at(keyword) {
            self.value(keyword, shape, read).map(Some)
        } else {
            Ok(None)
        }
    }

    /// Takes the next line if it is exactly this one.
    pub(crate) fn take_flag(&mut self, line: &str) -> bool {
        let is_next = self.next == Some(line);
        if is_next {
            self.advance();
        }
        is_next
    }

    pub(crate) fn expect_line(&mut self, line: &str) -> Result<(), LineError> {
        let is_next = self.take_flag(line);
        is_next.ok_or_else(|| self.error(alloc::format!("expected `{line}`")))
    }

    /// Takes every line with this keyword, at most `limit`.
    pub(crate) fn repeated<T>(
        &mut self,
        keyword: &str,
        shape: &str,
        limit: usize,
        mut read: impl FnMut(&'t str) -> Option<T>,
    ) -> Result<Vec<T>, LineError> {
        let mut values = Vec::new();
        while let Some(text) = self.peek_after(keyword) {
            if values.len() >= limit {
                return Err(self.error(alloc::format!("more than {limit} `{keyword}` lines")));
            }
            values.push(self.take(keyword, shape, read(text))?);
        }
        Ok(values)
    }

    /// Takes every line with this keyword, at most `limit`. `read` returns the fields that identify a line,
    /// and its value. The identifying fields must be strictly ascending.
    pub(crate) fn sorted_list<K: Ord, T>(
        &mut self,
        keyword: &str,
        shape: &str,
        limit: usize,
        mut read: impl FnMut(&'t str) -> Option<(K, T)>,
    ) -> Result<Vec<T>, LineError> {
        let first_line = self.number;
        let pairs = self.repeated(keyword, shape, limit, &mut read)?;
        let mut neighbours = pairs.array_windows::<2>();
        let unsorted_position = neighbours.position(|[(before, _), (after, _)]| before >= after);
        if let Some(position) = unsorted_position {
            let line = line_at(first_line, position.saturating_add(1));
            let what = alloc::format!("the `{keyword}` lines must ascend, each one once");
            return Err(LineError::new(line, what));
        }
        Ok(pairs.into_iter().map(|(_, value)| value).collect())
    }

    /// As [`Self::sorted_list`], but there must be a line.
    pub(crate) fn non_empty_list<K: Ord, T>(
        &mut self,
        keyword: &str,
        shape: &str,
        limit: usize,
        read: impl FnMut(&'t str) -> Option<(K, T)>,
    ) -> Result<Vec<T>, LineError> {
        if !self.is_at(keyword) {
            return self.take(keyword, shape, None);
        }
        self.sorted_list(keyword, shape, limit, read)
    }

    pub(crate) fn end(&self) -> Result<(), LineError> {
        match self.next {
            None => Ok(()),
            Some(line) => {
                let keyword = line.split(' ').next().unwrap_or(line);
                Err(self.error(alloc::format!("`{keyword}` does not belong here")))
            }
        }
    }
}

/// Refuses a text that differs from the one that its content writes.
pub(crate) fn check_canonical(canonical_text: &str, text: &str) -> Result<(), LineError> {
    let is_canonical = canonical_text == text;
    is_canonical.ok_or_else(|| LineError::new(1, "not the canonical form of its content"))
}

/// Exactly `N` fields between single spaces.
pub(crate) fn split_fields<const N: usize>(line: &str) -> Option<[&str; N]> {
    let mut rest = Some(line);
    let mut fields = [""; N];
    for slot in &mut fields {
        let text = rest?;
        // For fields of a few bytes this is faster than `split_once`.
        let space = text.as_bytes().iter().position(|byte| *byte == b' ');
        let parts = space.and_then(|space| split_around(text, space));
        (*slot, rest) = parts.map_or((text, None), |(field, rest)| (field, Some(rest)));
        if slot.is_empty() {
            return None;
        }
    }
    rest.is_none().then_some(fields)
}

fn split_around(text: &str, at: usize) -> Option<(&str, &str)> {
    let (before, after) = text.split_at_checked(at)?;
    Some((before, after.get(1..)?))
}

pub(crate) fn parse_positive(text: &str) -> Option<u64> {
    parse_number(text).filter(|number| *number > 0)
}

pub(crate) fn parse_leaf_hash(text: &str) -> Option<LeafHash> {
    b64::decode_hash(text).map(LeafHash::from_hash)
}

/// A field that is neither `-` nor the value it should be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct InvalidValue;

/// Reads `-` as `None`, or a value.
pub(crate) fn parse_or_dash<T>(
    text: &str,
    read: impl FnOnce(&str) -> Option<T>,
) -> Result<Option<T>, InvalidValue> {
    if text == "-" {
        return Ok(None);
    }
    read(text).map(Some).ok_or(InvalidValue)
}

pub(crate) fn hash_or_dash(hash: Option<&Hash>) -> String {
    hash.map_or_else(|| "-".to_string(), b64::encode_hash)
}

/// The number of the line that is `offset` lines after `first_line`.
pub(crate) fn line_at(first_line: u32, offset: usize) -> u32 {
    first_line.saturating_add(u32::try_from(offset).unwrap_or(u32::MAX))
}

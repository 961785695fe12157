//! A signed note as exact bytes: a text, a blank line, signature lines.

use alloc::string::String;
use alloc::vec::Vec;

use crate::merkle::{self, Hash, LeafHash};
use crate::note::line::assemble_note;
use crate::note::{Limits, MAX_SIGNATURES, SignatureLine};

/// A note of the grammar in the crate's documentation. Its signatures are not verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedNote {
    // INVARIANT: `note` is `text_length` bytes of text, LF, then each signature line and LF.
    note: String,
    text_length: usize,
    signatures: Vec<SignatureLine>,
}

impl SignedNote {
    /// Reads a note of any kind, up to the size of a manifest. Use [`SignedNote::parse_within`] for kinds
    /// with a smaller limit.
    pub fn parse(bytes: &[u8]) -> Result<Self, NoteError> {
        Self::parse_within(bytes, Limits::MANIFEST)
    }

    /// Reads a note. A note above the limits is refused before it is parsed.
    pub fn parse_within(bytes: &[u8], limits: Limits) -> Result<Self, NoteError> {
        let parts = NoteParts::split(bytes, limits)?;
        let signatures = parse_signatures(&parts)?;
        Ok(Self {
            note: parts.note.into(),
            text_length: parts.text.len(),
            signatures,
        })
    }

    /// Builds a note from a text and its signatures. The signatures are sorted by name and key id, as notes
    /// of several signers must be.
    pub fn assemble(text: &str, mut signatures: Vec<SignatureLine>) -> Result<Self, NoteError> {
        signatures.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
        Self::parse(assemble_note(text, &signatures).as_bytes())
    }

    /// The exact bytes, which become the leaf.
    pub fn bytes(&self) -> &[u8] {
        self.note.as_bytes()
    }

    /// The text that was signed, including its last LF.
    pub fn text(&self) -> &str {
        self.note.get(..self.text_length).unwrap_or_default()
    }

    /// SHA-256 of the text. Two notes with the same text have the same content, even if their signers differ.
    pub fn text_hash(&self) -> Hash {
        merkle::sha256(self.text().as_bytes())
    }

    /// The hash of these bytes as an entry of the log.
    pub fn leaf_hash(&self) -> LeafHash {
        merkle::leaf_hash(self.bytes())
    }

    /// The signature lines in their order: 1 to 32, no two of the same key.
    pub fn signatures(&self) -> &[SignatureLine] {
        &self.signatures
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoteError {
    /// More bytes than this kind of note may have. The content was not read.
    #[error("the note has {bytes} bytes; at most {limit} are read")]
    TooLarge { bytes: usize, limit: usize },
    #[error("line {line}: {what}")]
    Malformed {
        /// The line, counted from 1.
        line: u32,
        what: &'static str,
    },
}

/// A note split at its blank line. Its signature lines are not parsed yet.
pub(crate) struct NoteParts<'n> {
    note: &'n str,
    /// The text that was signed, including its last LF.
    pub(crate) text: &'n str,
    /// Everything after the blank line.
    signatures: &'n str,
}

impl<'n> NoteParts<'n> {
    /// Splits a note and checks its text. A note above the limits is refused before it is parsed.
    pub(crate) fn split(bytes: &'n [u8], limits: Limits) -> Result<Self, NoteError> {
        if bytes.len() > limits.bytes {
            return Err(NoteError::TooLarge {
                bytes: bytes.len(),
                limit: limits.bytes,
            });
        }
        let note = str::from_utf8(bytes).map_err(|error| {
            let valid = bytes.get(..error.valid_up_to()).unwrap_or_default();
            let lines = count_lines(&String::from_utf8_lossy(valid));
            malformed(lines, "the note is not UTF-8")
        })?;
        let lines = count_lines(note);
        if lines > limits.lines {
            return Err(malformed(limits.lines, "the note has too many lines"));
        }
        if note.starts_with('\n') {
            return Err(malformed(0, "a note begins with a line of text"));
        }
        // The first blank line ends the text. Other parsers split at the last one. Only one blank line is
        // allowed, so that all parsers agree on what was signed.
        let (text, signatures) = split_at_blank_line(note)
            .ok_or_else(|| malformed(lines, "a blank line ends the text"))?;
        check_text(text)?;
        Ok(Self {
            note,
            text,
            signatures,
        })
    }

    /// The signature lines without their LF, each with the number of lines before it.
    pub(crate) fn lines(&self) -> Result<impl Iterator<Item = (usize, &'n str)>, NoteError> {
        // The text's lines and the blank one come before.
        let first = count_lines(self.text).saturating_add(1);
        let last = first.saturating_add(count_lines(self.signatures));
        let block = self
            .signatures
            .strip_suffix('\n')
            .ok_or_else(|| malformed(last, "the note ends with a complete signature line"))?;
        if count_lines(self.signatures) > MAX_SIGNATURES {
            let excess_line = first.saturating_add(MAX_SIGNATURES);
            return Err(malformed(excess_line, "the note has too many signatures"));
        }
        Ok((first..).zip(block.split('\n')))
    }
}

/// The text with its last LF, and everything after the first blank line.
fn split_at_blank_line(note: &str) -> Option<(&str, &str)> {
    let end = memchr::memmem::find(note.as_bytes(), b"\n\n")?;
    let (text, rest) = note.split_at_checked(end.checked_add(1)?)?;
    Some((text, rest.get(1..)?))
}

/// Checks that the text is printable ASCII. It has no blank line, because it ends at the first one.
fn check_text(text: &str) -> Result<(), NoteError> {
    let is_allowed = |byte: u8| matches!(byte, b' '..=b'~' | b'\n');
    // Without an early exit, this checks many bytes at a time.
    if text.bytes().fold(true, |all, byte| all & is_allowed(byte)) {
        return Ok(());
    }
    let before = text.bytes().take_while(|byte| is_allowed(*byte));
    let lines = before.filter(|byte| *byte == b'\n').count();
    Err(malformed(lines, "the text is printable ASCII"))
}

/// Parses the lines of a note whose signers must all be known: each line matches the grammar, and no key
/// signs twice.
fn parse_signatures(parts: &NoteParts<'_>) -> Result<Vec<SignatureLine>, NoteError> {
    let mut signatures: Vec<SignatureLine> = Vec::new();
    for (position, line) in parts.lines()? {
        let refuse = |what| malformed(position, what);
        let signature = SignatureLine::parse(line).map_err(refuse)?;
        if signatures.iter().any(|other| other.same_key(&signature)) {
            return Err(refuse("a key signs once"));
        }
        signatures.push(signature);
    }
    Ok(signatures)
}

fn count_lines(text: &str) -> usize {
    memchr::memchr_iter(b'\n', text.as_bytes()).count()
}

/// An error in the line after `lines_before` complete lines.
pub(crate) fn malformed(lines_before: usize, what: &'static str) -> NoteError {
    let line = u32::try_from(lines_before.saturating_add(1)).unwrap_or(u32::MAX);
    NoteError::Malformed { line, what }
}

//! Converts the bytes of a file to text, and text to the few letters of standard PDF fonts.

use encoding_rs::{UTF_8, WINDOWS_1252};

/// The first bytes of a workbook: a ZIP archive, or the format of Excel before 2007.
const WORKBOOK_MAGICS: [&[u8]; 2] = [b"PK\x03\x04", b"\xd0\xcf\x11\xe0"];

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotText {
    #[error("this is a workbook or a document, not a text; save it as text or as `CSV UTF-8`")]
    Workbook,
    /// Letters in an encoding that the file does not name. Every code page has another letter for such a
    /// byte.
    #[error(
        "line {line}: the letter after `{before}` is not UTF-8; save the file again with the encoding \
         UTF-8 (Excel: `CSV UTF-8`)"
    )]
    Encoding {
        /// The line number, from 1.
        line: u64,
        /// The text before the letter on its line, at most twenty characters.
        before: String,
    },
    /// A zero byte, which text never contains. It occurs in files that were cut off, joined or padded, and in UTF-16
    /// without a byte order mark.
    #[error(
        "line {line}: a zero byte; the file is damaged or not text in UTF-8, so save it again as UTF-8"
    )]
    ZeroByte {
        /// The line number, from 1.
        line: u64,
    },
}

/// Decodes a file to text without a byte order mark and with LF at the end of every line, so that line
/// numbers are those of an editor.
///
/// UTF-8 is accepted, and UTF-16 with a byte order mark, as PowerShell and Notepad write it. Files do not
/// name any other encoding, so it is not guessed but refused.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    if WORKBOOK_MAGICS.iter().any(|start| bytes.starts_with(start)) {
        return Err(NotText::Workbook);
    }
    let (text, _, is_malformed) = UTF_8.decode(bytes);
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    if let Some((before, _)) = text.split_once('\0') {
        let line = line_at_end(before);
        return Err(NotText::ZeroByte { line });
    }
    if is_malformed && let Some((valid, _)) = text.split_once(char::REPLACEMENT_CHARACTER) {
        let last = valid.rsplit('\n').next().unwrap_or_default();
        let skipped_count = last.chars().count().saturating_sub(20);
        return Err(NotText::Encoding {
            line: line_at_end(valid),
            before: last.chars().skip(skipped_count).collect(),
        });
    }
    Ok(text)
}

fn line_at_end(text: &str) -> u64 {
    let before = text.matches('\n').count();
    u64::try_from(before).unwrap_or(u64::MAX).saturating_add(1)
}

/// Encodes a text in Windows-1252, for fonts that have no other letters. None if it contains another letter.
pub fn to_windows_1252(text: &str) -> Option<Vec<u8>> {
    let (bytes, _, has_other_letter) = WINDOWS_1252.encode(text);
    (!has_other_letter).then(|| bytes.into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "unit = \"F-005\"\n# Julián\n";

    fn utf16(text: &str, mark: bool, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        let mark = mark.then_some('\u{feff}');
        let text: String = mark.into_iter().chain(text.chars()).collect();
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn every_form_in_which_editors_save_a_text_says_the_same() {
        let windows = TEXT.replace('\n', "\r\n");
        for bytes in [
            TEXT.as_bytes().to_vec(),
            windows.clone().into_bytes(),
            TEXT.replace('\n', "\r").into_bytes(),
            format!("\u{feff}{windows}").into_bytes(),
            utf16(&windows, true, u16::to_le_bytes),
            utf16(&windows, true, u16::to_be_bytes),
        ] {
            assert_eq!(decode(&bytes).as_deref(), Ok(TEXT), "{bytes:?}");
        }
        assert_eq!(decode(b"").as_deref(), Ok(""));
    }

    #[test]
    fn a_code_page_is_not_guessed_but_named_at_its_line() {
        let error = decode(b"a\r\nname = Juli\xe1n\r\n").unwrap_err();
        let before = "name = Juli".to_owned();
        assert_eq!(error, NotText::Encoding { line: 2, before });
        assert!(error.to_string().contains("save the file again"), "{error}");
        let long = [b"x".repeat(30), b"\xe1".to_vec()].concat();
        let before = "x".repeat(20);
        assert_eq!(decode(&long), Err(NotText::Encoding { line: 1, before }));
    }

    #[test]
    fn decode_names_the_kind_of_a_binary_file() {
        assert_eq!(decode(b"PK\x03\x04\x14\x00"), Err(NotText::Workbook));
        assert_eq!(decode(b"one\ntwo\0\n"), Err(NotText::ZeroByte { line: 2 }));
        let mut cut = utf16(TEXT, true, u16::to_le_bytes);
        cut.pop();
        let before = "# Julián".to_owned();
        assert_eq!(decode(&cut), Err(NotText::Encoding { line: 2, before }));
        let unmarked = utf16(TEXT, false, u16::to_le_bytes);
        assert_eq!(decode(&unmarked), Err(NotText::ZeroByte { line: 1 }));
    }

    #[test]
    fn no_letter_is_taken_for_another() {
        let julian = to_windows_1252("Julián, O’Brien");
        assert_eq!(julian.as_deref(), Some(&b"Juli\xe1n, O\x92Brien"[..]));
        assert_eq!(to_windows_1252("Dvořák"), None);
    }
}

//! Restores text files that went through an editor, a mail program or a shell.
//!
//! Such programs end lines as Windows does, put a byte order mark in front, write UTF-16, and add or
//! remove empty lines at the ends of a file. The files of this project neither begin nor end with an
//! empty line and contain no carriage return. So these changes can be undone, and no signed byte is
//! guessed. Other changes stay, and the parsers find them.

use std::borrow::Cow;

/// The bytes of a text file as it was first written.
pub fn repair_text(bytes: &[u8]) -> Cow<'_, [u8]> {
    let (text, _, is_malformed) = encoding_rs::UTF_8.decode(bytes);
    if is_malformed {
        return Cow::Borrowed(bytes);
    }
    let trimmed = text
        .trim_start_matches('\u{feff}')
        .trim_matches(['\n', '\r', '\t']);
    let mut repaired = trimmed.replace("\r\n", "\n");
    repaired.push('\n');
    if repaired.as_bytes() == bytes {
        return Cow::Borrowed(bytes);
    }
    Cow::Owned(repaired.into_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    const WRITTEN: &str = "first\nsecond\n\nlast \u{2014} one\n";

    #[test]
    fn as_written_borrows_unchanged_text() {
        assert!(matches!(repair_text(WRITTEN.as_bytes()), Cow::Borrowed(_)));
    }

    #[test]
    fn as_written_undoes_line_ends_and_encodings() {
        let windows = WRITTEN.replace('\n', "\r\n");
        let utf16 = |order: fn(u16) -> [u8; 2]| -> Vec<u8> {
            let marked = format!("\u{feff}{windows}");
            marked.encode_utf16().flat_map(order).collect()
        };
        for changed in [
            windows.clone().into_bytes(),
            format!("\u{feff}{WRITTEN}").into_bytes(),
            format!("{WRITTEN}\n").into_bytes(),
            format!("\r\n{windows}\r\n\r\n").into_bytes(),
            WRITTEN.trim_end().as_bytes().to_vec(),
            utf16(u16::to_le_bytes),
            utf16(u16::to_be_bytes),
        ] {
            assert_eq!(repair_text(&changed), WRITTEN.as_bytes(), "{changed:?}");
        }
    }

    #[test]
    fn as_written_keeps_changes_inside_the_text() {
        for changed in [
            "first\rsecond\n",
            "first \nsecond\n",
            "> first\n",
            "a\n\n\nb\n",
        ] {
            assert_eq!(repair_text(changed.as_bytes()), changed.as_bytes());
        }
        assert_eq!(repair_text(b"\xff\xfea"), b"\xff\xfea".as_slice());
        assert_eq!(repair_text(b"\x80"), b"\x80".as_slice());
    }
}

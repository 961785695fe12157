//! Names of folders as IMAP writes them: modified UTF-7 (RFC 3501, section 5.1.3).

use note::b64;

/// A folder's name, quoted for a command.
pub(super) fn quoted(name: &str) -> String {
    let escaped = to_utf7(name).replace('\\', r"\\").replace('"', "\\\"");
    format!("\"{escaped}\"")
}

fn to_utf7(name: &str) -> String {
    let (mut text, mut utf16_bytes) = (String::new(), Vec::new());
    for character in name.chars() {
        if matches!(character, ' '..='~') {
            flush_base64(&mut text, &mut utf16_bytes);
            text.push(character);
            if character == '&' {
                text.push('-');
            }
        } else {
            let mut units = [0; 2];
            for unit in character.encode_utf16(&mut units) {
                utf16_bytes.extend_from_slice(&unit.to_be_bytes());
            }
        }
    }
    flush_base64(&mut text, &mut utf16_bytes);
    text
}

/// Writes the characters that are not ASCII, if there are any: base64 of UTF-16 without padding, and with
/// a comma in place of a slash.
fn flush_base64(text: &mut String, utf16_bytes: &mut Vec<u8>) {
    if !utf16_bytes.is_empty() {
        let base64 = b64::encode(std::mem::take(utf16_bytes)).replace('/', ",");
        text.push('&');
        text.push_str(base64.trim_end_matches('='));
        text.push('-');
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_written_as_the_standard_writes_them() {
        for (name, written) in [
            ("INBOX", "\"INBOX\""),
            ("Fotos de hojas", "\"Fotos de hojas\""),
            (
                "~peter/mail/台北/日本語",
                "\"~peter/mail/&U,BTFw-/&ZeVnLIqe-\"",
            ),
            ("Entwürfe", "\"Entw&APw-rfe\""),
            ("R&D", "\"R&-D\""),
            ("a \"b\" \\c", "\"a \\\"b\\\" \\\\c\""),
            ("😀", "\"&2D3eAA-\""),
        ] {
            assert_eq!(quoted(name), written);
        }
    }
}

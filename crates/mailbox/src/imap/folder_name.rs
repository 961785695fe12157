//! Names of folders as IMAP writes them: modified UTF-7 (RFC 3501, section 5.1.3).

use tlog::b64;

pub(super) fn quoted(name: &str) -> String {
    let escaped = to_utf7(name).replace('\\', r"\\").replace('"', "\\\"");
    format!("\"{escaped}\"")
}

/// Each run of characters that are not printable ASCII becomes base64 of UTF-16 without padding, and with a comma in
/// place of a slash.
fn to_utf7(name: &str) -> String {
    let is_plain = |character: &char| matches!(character, ' '..='~');
    let characters: Vec<char> = name.chars().collect();
    let runs = characters.chunk_by(|one, next| is_plain(one) == is_plain(next));
    let encoded = runs.map(|run| {
        let text = String::from_iter(run);
        if run.iter().all(is_plain) {
            return text.replace('&', "&-");
        }
        let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        let base64 = b64::encode(bytes).replace('/', ",");
        format!("&{}-", base64.trim_end_matches('='))
    });
    encoded.collect()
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

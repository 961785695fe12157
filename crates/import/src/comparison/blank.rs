//! The cells that state nothing.

/// What people write for a figure that they lack.
const BLANK_TEXTS: [&str; 7] = ["", "-", "–", "—", "?", "n/a", "na"];

pub(super) fn is_blank(text: &str) -> bool {
    BLANK_TEXTS.iter().any(|it| it.eq_ignore_ascii_case(text))
}

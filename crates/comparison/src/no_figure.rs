//! The cells that state nothing.

/// What people write for a figure that they lack.
const NO_FIGURE: [&str; 7] = ["", "-", "–", "—", "?", "n/a", "na"];

pub(super) fn is_no_figure(text: &str) -> bool {
    NO_FIGURE.iter().any(|it| it.eq_ignore_ascii_case(text))
}

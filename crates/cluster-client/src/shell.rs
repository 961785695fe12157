//! Quotes words for commands that people copy from the screen.

use std::path::Path;

/// A path as one word of a command, with any characters in its name.
pub fn quote_path(path: impl AsRef<Path>) -> String {
    quote_word(&path.as_ref().display().to_string())
}

/// One word of a command, quoted for every POSIX shell.
pub fn quote_word(text: &str) -> String {
    shell_words::quote(text).into_owned()
}

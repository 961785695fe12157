//! Text as people save and type it: encodings, line ends, spaces, numbers.
//!
//! Every file that a person provides is decoded here before anything else reads it. A table from Excel,
//! a sheet from Notepad and a list sent by PowerShell therefore give the same text as one from an
//! editor on a server. Input with one possible meaning is accepted. Ambiguous input is refused, with an
//! error that names the line, the cause and the fix.
//!
//! Files that are signed or covered by a hash are not decoded here, because their exact bytes matter.

mod encoding;
mod lines;
mod number;
mod typography;
mod words;

pub use encoding::{NotText, decode, to_windows_1252};
pub use lines::{line_before_normalizing, normalize_lines};
pub use number::{DecimalMark, is_digits, whole_number_digits, without_exponent};
pub use typography::{normalize_name, straighten_quotes};
pub use words::{has_listed_word, is_listed_word, joined, words, words_without};

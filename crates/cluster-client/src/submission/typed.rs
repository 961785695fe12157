//! Numbers of a sheet as people type them: at a prompt, or in a file with and without quotes.

use std::fmt;

use files::text::{DecimalMark, whole_number_digits};
use serde::de::{Deserializer, Error, Visitor};

use super::rows::CellValue;

/// Reads a count such as ` 60 ` or `1,060`. The error is shown to the person who typed it.
pub fn whole_number(text: &str) -> Result<i64, String> {
    let text = text.trim();
    let (sign, number) = match text.strip_prefix(['-', '\u{2212}']) {
        Some(number) => ("-", number),
        None => ("", text),
    };
    let digits = whole_number_digits(number, DecimalMark::Point);
    let number = digits.and_then(|digits| format!("{sign}{digits}").parse().ok());
    number.ok_or_else(|| format!("`{text}` is not a count; write it in plain digits, such as 1060"))
}

/// A cell is a whole number, also in quotes. An empty cell is a missing one.
impl CellValue for i64 {
    fn read<'de, D: Deserializer<'de>>(input: D) -> Result<Option<i64>, D::Error> {
        input.deserialize_any(NumberVisitor)
    }
}

/// JSON with spaces in place of the `.0` of numbers such as `1050.0`, which programs for tables write. After parsing,
/// `7.0` could not be told from `7.000`, which may mean 7000.
pub(crate) fn without_point_zero(json: &str) -> String {
    let mut is_quoted = false;
    let mut is_escaped = false;
    let mut plain_json = String::with_capacity(json.len());
    for character in json.chars() {
        if !is_quoted
            && (character.is_whitespace() || matches!(character, ',' | '}'))
            && plain_json.ends_with(".0")
        {
            plain_json.replace_range(plain_json.len().saturating_sub(2).., "  ");
        }
        is_quoted ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        plain_json.push(character);
    }
    plain_json
}

struct NumberVisitor;

impl Visitor<'_> for NumberVisitor {
    type Value = Option<i64>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a count in plain digits")
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Self::Value, E> {
        Ok(Some(number))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Self::Value, E> {
        self.visit_str(&number.to_string())
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Self::Value, E> {
        match text.trim() {
            "" => Ok(None),
            text => whole_number(text).map(Some).map_err(E::custom),
        }
    }

    fn visit_unit<E: Error>(self) -> Result<Self::Value, E> {
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_point_zero_keeps_texts_and_other_decimals() {
        let json = r#"{"a":7.0,"b":7.000,"c":"\" 1.0 ","d":7.05,"e":1.0}"#;
        let plain = r#"{"a":7  ,"b":7.000,"c":"\" 1.0 ","d":7.05,"e":1  }"#;
        assert_eq!(without_point_zero(json), plain);
    }

    #[test]
    fn whole_number_reads_typed_text_or_explains_the_fault() {
        for (text, number) in [
            ("60", 60),
            (" 60 ", 60),
            ("1,060", 1060),
            ("-5", -5),
            ("−5", -5),
        ] {
            assert_eq!(whole_number(text), Ok(number), "{text:?}");
        }
        for text in ["", "sixty", "1.060", "6O", "99999999999999999999"] {
            let why = whole_number(text).unwrap_err();
            assert!(why.contains("plain digits"), "{why}");
        }
    }
}

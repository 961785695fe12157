//! Headquarters' telephone number, which the rule file gives to chairs.

use alloc::string::{String, ToString};

/// A telephone number as people write it: 3 to 15 digits with spaces and `+ ( ) - . /` between them.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct Telephone(String);

impl Telephone {
    /// The longest number in bytes, including the characters between its digits.
    const MAX_BYTES: usize = 32;

    pub fn parse(text: &str) -> Option<Self> {
        let digits = text.bytes().filter(u8::is_ascii_digit).count();
        let is_allowed = |byte: u8| byte.is_ascii_digit() || b" +()-./".contains(&byte);
        let valid = (3..=15).contains(&digits)
            && text.len() <= Self::MAX_BYTES
            && text.bytes().all(is_allowed)
            && !text.starts_with(' ')
            && text.ends_with(|last: char| last.is_ascii_digit());
        valid.then(|| Self(text.to_string()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_what_people_dial() {
        for number in ["515-555-0100", "(515) 555-0100", "+1 515 555 0100", "911"] {
            let read = Telephone::parse(number);
            assert_eq!(read.as_ref().map(Telephone::as_str), Some(number));
        }
        for wrong in [
            "",
            "12",
            " 515-555-0100",
            "515-555-0100 ",
            "515-555-0100, ask for Ana",
            "515-555-01OO",
            "1234567890123456",
            "5                              550100",
        ] {
            assert_eq!(Telephone::parse(wrong), None, "{wrong:?}");
        }
    }
}

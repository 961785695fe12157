//! Finds marked figures in an answer: as text, in base64, and as numbers of protobuf.

use prost::encoding::{WireType, decode_key, decode_varint};
use tlog::b64;

/// Numbers that no answer may contain.
pub(super) struct MarkedFigures(pub(super) Vec<u64>);

impl MarkedFigures {
    pub(super) fn are_in(&self, bytes: &[u8]) -> bool {
        let text = String::from_utf8_lossy(bytes);
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '.');
        let mut numbers = words.filter_map(|word| word.split('.').next()?.parse().ok());
        let encoded = text.split(|c: char| !c.is_ascii_alphanumeric() && !"+/=".contains(c));
        let mut decoded = encoded
            .filter(|word| word.len() > 100)
            .filter_map(b64::decode);
        numbers.any(|number| self.0.contains(&number))
            || self
                .0
                .iter()
                .any(|mark| text.contains(&format!("{},{:03}", mark / 1000, mark % 1000)))
            || decoded.any(|bytes| self.are_in(&bytes))
    }

    /// Searches a message of unknown type, and the messages in it.
    pub(super) fn are_in_message(&self, mut bytes: &[u8]) -> bool {
        while let (Ok((_, kind)), Ok(number)) = (decode_key(&mut bytes), decode_varint(&mut bytes))
        {
            if kind == WireType::Varint && self.0.contains(&number) {
                return true;
            }
            if kind == WireType::LengthDelimited {
                let inner = bytes.split_off(..usize::try_from(number).unwrap());
                match inner {
                    Some(inner) if self.are_in_message(inner) => return true,
                    Some(_) => {}
                    None => break,
                }
            }
        }
        false
    }
}

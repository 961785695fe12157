//! Codes that people read aloud: bytes in Crockford's base 32 with 10 check bits.
//!
//! A code of 80 bits identifies a leaf, a manifest or a voucher over the telephone or on paper. It helps to
//! find the item and to notice misreading; it proves nothing. An election's fingerprint does prove something:
//! it has 160 bits in the same form. The two codes of one hash begin with the same 16 symbols.
//! `docs/formats.md` has both.

use alloc::string::String;
use alloc::vec::Vec;

use caucus::UnitId;
use tlog::{Hash, LeafHash, crockford, sha256};

/// A text that is not a code, or a code whose check bits do not match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BadCode {
    #[error("a code has 18 letters and digits, a fingerprint 34")]
    Length,
    #[error("`{0}` does not occur in a code")]
    Symbol(char),
    #[error("the code was misread: its check letters do not fit")]
    WrongCheckBits,
}

/// The form of a hash that people read aloud: its first ten bytes.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display, derive_more::Debug,
)]
#[display("{}", encode(&self.0))]
#[debug("ShortCode({self})")]
pub struct ShortCode([u8; 10]);

impl ShortCode {
    pub fn of_leaf(leaf: &LeafHash) -> Self {
        Self::of(leaf.as_hash())
    }

    pub fn of(hash: &Hash) -> Self {
        Self::from_prefix(hash.as_bytes())
    }

    /// The code of the hash that begins with these bytes. At least ten are needed.
    pub(crate) fn from_prefix(hash: &[u8]) -> Self {
        Self(first_bytes(hash))
    }

    pub fn matches(&self, hash: &Hash) -> bool {
        Self::of(hash) == *self
    }

    /// The first ten bytes of the hash.
    pub fn prefix(&self) -> &[u8; 10] {
        &self.0
    }

    /// Reads a code as people type it: lower case is accepted, `O` is read as 0, `I` and `L` as 1, and
    /// hyphens and spaces are ignored.
    pub fn parse(text: &str) -> Result<Self, BadCode> {
        decode(text).map(Self)
    }
}

/// The minimum number of symbols for a search of vouchers. Each missing symbol multiplies the vouchers to try
/// by 32.
const MIN_SYMBOLS: u32 = 13;

const VOUCHER_SYMBOLS: u32 = 18;

/// A secret that a chair reads out if the report goes by telephone.
///
/// Vouchers are secret until they are used, so `Debug` does not show them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, derive_more::Display, derive_more::Debug)]
#[display("{}", encode(&self.0))]
#[debug("VoucherCode(not shown)")]
pub struct VoucherCode([u8; 10]);

impl VoucherCode {
    /// A voucher of 80 random bits.
    pub fn from_bytes(bytes: [u8; 10]) -> Self {
        Self(bytes)
    }

    /// Reads a voucher as people type it, with the same leniency as [`ShortCode::parse`].
    pub fn parse(text: &str) -> Result<Self, BadCode> {
        decode(text).map(Self)
    }

    /// Every voucher whose code begins with the typed symbols. If only one of them is in the roll, the chair
    /// need not dictate the rest.
    ///
    /// Fewer than 13 symbols are refused, because 13 already leave 32,768 vouchers.
    pub fn beginning_with(text: &str) -> Result<Vec<Self>, BadCode> {
        let mut prefix = 0_u128;
        let mut symbols = 0_u32;
        for character in text.chars().filter(|character| !is_separator(*character)) {
            let value = crockford::value(character).ok_or(BadCode::Symbol(character))?;
            symbols = symbols.saturating_add(1);
            if symbols > VOUCHER_SYMBOLS {
                return Err(BadCode::Length);
            }
            prefix = (prefix << 5) | u128::from(value);
        }
        if symbols < MIN_SYMBOLS {
            return Err(BadCode::Length);
        }
        if symbols == VOUCHER_SYMBOLS {
            return Self::parse(text).map(|code| Vec::from([code]));
        }
        // The first 16 symbols are the ten bytes; the 17th is the first half of the check bits.
        let bits = symbols.saturating_mul(5);
        let missing = 80_u32.saturating_sub(bits);
        let surplus = bits.saturating_sub(80);
        let lowest = (prefix >> surplus) << missing;
        let codes = (0..1_u128 << missing).map(|rest| {
            let [_, _, _, _, _, _, bytes @ ..] = (lowest | rest).to_be_bytes();
            Self(bytes)
        });
        let is_match = |code: &Self| u128::from(check_bits(&code.0) >> 5) == prefix & 31;
        Ok(codes
            .filter(|code| surplus == 0 || is_match(code))
            .collect())
    }

    /// Reads a voucher in the exact form that notes have.
    pub(crate) fn parse_exact(text: &str) -> Option<Self> {
        let code = Self::parse(text).ok()?;
        (encode(&code.0) == text).then_some(code)
    }

    /// The hash of this voucher in the roll: `SHA-256("precinct-tally/voucher" NUL unit NUL code)`.
    pub fn hash(&self, unit: &UnitId) -> Hash {
        let text = ["precinct-tally/voucher", unit.as_str(), &encode(&self.0)].join("\0");
        sha256(text.as_bytes())
    }
}

pub(crate) fn first_bytes<const N: usize>(hash: &[u8]) -> [u8; N] {
    core::array::from_fn(|index| hash.get(index).copied().unwrap_or(0))
}

fn check_bits(bytes: &[u8]) -> u16 {
    let mut input = Vec::from(&b"precinct-tally/code\0"[..]);
    input.extend_from_slice(bytes);
    let [first, second, ..] = *sha256(&input).as_bytes();
    u16::from_be_bytes([first, second]) >> 6
}

/// Encodes bytes in groups of four symbols, counted from the left. The number of bytes must be a multiple of
/// five.
pub(crate) fn encode(bytes: &[u8]) -> String {
    let check = check_bits(bytes);
    let low_bits = |value: u16| u8::try_from(value & 31).unwrap_or(0);
    let mut symbols = Vec::new();
    let mut pending = 0_u16;
    let mut bits = 0_u32;
    for byte in bytes {
        // At most four bits are left of the previous byte.
        pending = (pending << 8) | u16::from(*byte);
        bits = bits.saturating_add(8);
        while bits >= 5 {
            bits = bits.saturating_sub(5);
            symbols.push(low_bits(pending >> bits));
        }
        pending &= 31;
    }
    symbols.extend([low_bits(check >> 5), low_bits(check)]);
    let mut text = String::new();
    for (position, symbol) in symbols.into_iter().enumerate() {
        if position > 0 && position % 4 == 0 {
            text.push('-');
        }
        text.push(crockford::symbol(symbol));
    }
    text
}

/// The number of symbols in a text that people typed.
pub(crate) fn count_symbols(text: &str) -> usize {
    text.chars().filter(|symbol| !is_separator(*symbol)).count()
}

const fn is_separator(character: char) -> bool {
    matches!(character, '-' | ' ')
}

/// Decodes a code of `BYTES` bytes as people type it.
pub(crate) fn decode<const BYTES: usize>(text: &str) -> Result<[u8; BYTES], BadCode> {
    let mut bytes = [0_u8; BYTES];
    let mut unfilled_bytes = bytes.iter_mut();
    let mut pending = 0_u16;
    let mut bits = 0_u32;
    let mut symbols = 0_usize;
    let length = (BYTES.saturating_mul(8) / 5).saturating_add(2);
    for character in text.chars().filter(|character| !is_separator(*character)) {
        let value = crockford::value(character).ok_or(BadCode::Symbol(character))?;
        symbols = symbols.saturating_add(1);
        if symbols > length {
            return Err(BadCode::Length);
        }
        pending = (pending << 5) | u16::from(value);
        bits = bits.saturating_add(5);
        // After the last byte, the check bits stay in `pending`.
        if bits >= 8
            && let Some(byte) = unfilled_bytes.next()
        {
            bits = bits.saturating_sub(8);
            *byte = u8::try_from((pending >> bits) & 0xff).unwrap_or(0);
            pending &= 0xff;
        }
    }
    if symbols != length {
        return Err(BadCode::Length);
    }
    (check_bits(&bytes) == pending & 0x3ff).ok_or(BadCode::WrongCheckBits)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use tlog::b64;

    /// The leaf and the code of the published example.
    #[test]
    fn the_example_leaf_has_the_example_code() {
        let hash = b64::decode_hash("gKNvdszaApXHKXyXyQUZv0E7m8kD2tk3Bi+EoLYZ2Zg=").unwrap();
        let leaf = LeafHash::from_hash(hash);
        assert_eq!(
            ShortCode::of_leaf(&leaf).to_string(),
            "G2HP-YXPC-V819-BHS9-FA"
        );
    }

    #[test]
    fn people_may_type_lower_case_and_look_alikes() {
        let code = ShortCode::parse("G2HP-YXPC-V819-BHS9-FA").unwrap();
        assert_eq!(ShortCode::parse("g2hp yxpc v8i9 bhs9 fa"), Ok(code));
        assert_eq!(ShortCode::parse("G2HPYXPCV8L9BHS9FA"), Ok(code));
    }

    #[test]
    fn a_misread_symbol_is_noticed() {
        assert_eq!(
            ShortCode::parse("G2HP-YXPC-V819-BHS9-FB"),
            Err(BadCode::WrongCheckBits)
        );
        assert_eq!(
            ShortCode::parse("G2HP-YXPC-V819-BHS9-F"),
            Err(BadCode::Length)
        );
        assert_eq!(
            ShortCode::parse("G2HP-YXPC-V819-BHS9-FAA"),
            Err(BadCode::Length)
        );
        assert_eq!(
            ShortCode::parse("G2HP-YXPC-V819-BHS9-FU"),
            Err(BadCode::Symbol('U'))
        );
    }

    #[test]
    fn the_beginning_of_a_voucher_leaves_few_to_try() {
        let code = VoucherCode::from_bytes([0x5a, 7, 200, 3, 99, 250, 1, 77, 31, 160]);
        let symbols = code.to_string().to_lowercase().replace('-', " ");
        for (typed, expected_count) in [(13, 32_768), (15, 32), (16, 1), (17, 1), (18, 1)] {
            // A space follows every fourth symbol.
            let (typed_prefix, _) = symbols.split_at(typed + (typed - 1) / 4);
            let found = VoucherCode::beginning_with(typed_prefix).unwrap();
            assert_eq!(found.len(), expected_count, "{typed}");
            assert!(found.contains(&code), "{typed}");
        }
        for wrong in ["", "5A07 C803 63FA", "5A07-C803-63FA-U"] {
            assert!(VoucherCode::beginning_with(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_voucher_in_a_note_is_written_one_way_only() {
        let code = VoucherCode::from_bytes([7; 10]);
        let text = code.to_string();
        assert_eq!(VoucherCode::parse_exact(&text), Some(code));
        assert_eq!(VoucherCode::parse_exact(&text.to_lowercase()), None);
        assert_eq!(VoucherCode::parse_exact(&text.replace('-', "")), None);
    }

    #[test]
    fn a_voucher_is_bound_to_its_unit() {
        let code = VoucherCode::from_bytes([7; 10]);
        let unit = UnitId::parse("P-1").unwrap();
        let other_unit = UnitId::parse("P-2").unwrap();
        assert_ne!(code.hash(&unit), code.hash(&other_unit));
        assert!(!format!("{code:?}").contains(&code.to_string()));
    }

    proptest! {
        #[test]
        fn every_code_reads_back(bytes: [u8; 10]) {
            let code = ShortCode(bytes);
            prop_assert_eq!(ShortCode::parse(&code.to_string()), Ok(code));
        }

        #[test]
        fn reading_never_panics(text in ".{0,40}") {
            let _ = ShortCode::parse(&text);
        }
    }
}

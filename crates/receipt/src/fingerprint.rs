//! The fingerprint that people compare before they trust an election's bundle.

use core::fmt;

use tlog::{Hash, b64};

use crate::code::{self, BadCode, ShortCode};

/// Bytes of the published code. The author of the first manifest could search for two manifests with the same
/// code and show each to different people. With 160 bits that takes 2^80 tries. With the 80 bits of a
/// [`ShortCode`] it takes only 2^40, which is hours.
const LONG_CODE_BYTES: usize = 20;

/// The pinned hash of the text of manifest version 1: the whole hash, or the code that party, campaigns and
/// press publish.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fingerprint(PinnedHash);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PinnedHash {
    Whole(Hash),
    LongCode([u8; LONG_CODE_BYTES]),
    /// The short code that earlier releases published.
    Short(ShortCode),
}

impl Fingerprint {
    pub const fn of(genesis: Hash) -> Self {
        Self(PinnedHash::Whole(genesis))
    }

    /// Reads the 44 base64 characters of a hash, or a code as people type it: 34 letters and digits, or the
    /// 18 that older elections published.
    pub fn parse(text: &str) -> Result<Self, BadCode> {
        let text = text.trim_matches(' ');
        if let Some(hash) = b64::decode_hash(text) {
            return Ok(Self(PinnedHash::Whole(hash)));
        }
        // If a symbol of the long code is missing, the error must say so and not call the short code wrong.
        if code::count_symbols(text) > 18 {
            return code::decode(text).map(|bytes| Self(PinnedHash::LongCode(bytes)));
        }
        ShortCode::parse(text).map(|code| Self(PinnedHash::Short(code)))
    }

    /// Whether the manifest whose text has this hash is the pinned one.
    pub fn matches(&self, genesis: &Hash) -> bool {
        match &self.0 {
            PinnedHash::Whole(hash) => hash == genesis,
            PinnedHash::LongCode(bytes) => *bytes == hash_prefix(genesis),
            PinnedHash::Short(code) => code.matches(genesis),
        }
    }

    /// Whether only the short code is known. An attacker can make another election with the same short code.
    pub const fn is_short(&self) -> bool {
        matches!(self.0, PinnedHash::Short(_))
    }

    /// The short code, for file names and conversation.
    pub fn short_code(&self) -> ShortCode {
        match &self.0 {
            PinnedHash::Whole(hash) => ShortCode::of(hash),
            PinnedHash::LongCode(bytes) => ShortCode::from_prefix(bytes),
            PinnedHash::Short(code) => *code,
        }
    }
}

fn hash_prefix(hash: &Hash) -> [u8; LONG_CODE_BYTES] {
    code::first_bytes(hash.as_bytes())
}

/// The published code. If only the short code is known, the short code.
impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            PinnedHash::Whole(hash) => f.write_str(&code::encode(&hash_prefix(hash))),
            PinnedHash::LongCode(bytes) => f.write_str(&code::encode(bytes)),
            PinnedHash::Short(code) => code.fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_and_codes_pin_the_same_manifest() {
        let genesis = tlog::sha256(b"one");
        let other = tlog::sha256(b"other");
        let whole = Fingerprint::parse(&b64::encode_hash(&genesis)).unwrap();
        let code = Fingerprint::parse(&whole.to_string().to_lowercase()).unwrap();
        let short = Fingerprint::parse(&whole.short_code().to_string()).unwrap();
        assert_eq!(whole, Fingerprint::of(genesis));
        for pinned in [whole, code, short] {
            assert!(pinned.matches(&genesis));
            assert!(!pinned.matches(&other));
            assert_eq!(pinned.short_code(), whole.short_code());
        }
        assert_eq!(code.to_string(), whole.to_string());
        assert_eq!(
            [whole, code, short].map(|it| it.is_short()),
            [false, false, true]
        );
        assert!(Fingerprint::parse("not a fingerprint").is_err());
    }

    /// Two manifests whose hashes agree in 80 bits. Such a pair can be found in hours.
    #[test]
    fn the_published_code_tells_twins_of_80_bits_apart() {
        let genesis = tlog::sha256(b"one");
        let mut twin = *genesis.as_bytes();
        twin[10] ^= 1;
        let twin = Hash::from_bytes(twin);
        let published = Fingerprint::of(genesis).to_string();
        let published = Fingerprint::parse(&published).unwrap();
        assert!(published.matches(&genesis));
        assert!(!published.matches(&twin));
        assert!(Fingerprint::of(genesis).short_code().matches(&twin));
    }

    /// 34 symbols in groups of four. The first 16 are those of the short code, so that people can compare the
    /// two.
    #[test]
    fn the_published_code_begins_like_the_short_one() {
        let whole = Fingerprint::of(tlog::sha256(b"one"));
        let published = whole.to_string();
        let short = whole.short_code().to_string();
        assert_eq!(published.len(), 34 + 8);
        let character_pairs = published.chars().zip(short.chars());
        assert!(character_pairs.take(20).all(|(one, other)| one == other));
        let misread = |(index, symbol): (usize, char)| match (index, symbol) {
            (21, 'Z') => 'Y',
            (21, _) => 'Z',
            _ => symbol,
        };
        let misread: String = published.chars().enumerate().map(misread).collect();
        assert_eq!(Fingerprint::parse(&misread), Err(BadCode::WrongCheckBits));
        let shorter: String = published.chars().take(41).collect();
        assert_eq!(
            Fingerprint::parse(&shorter),
            Err(BadCode::Length),
            "a symbol is missing"
        );
    }
}

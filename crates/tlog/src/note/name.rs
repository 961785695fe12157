//! Names of keys and logs.

use alloc::string::String;

/// A key's name: 1 to 128 printable ASCII characters without space and `+`, which separate the parts of
/// signature lines and keys. The specification also allows Unicode. Here only ASCII is allowed, so that two
/// names that look alike are the same name.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display, derive_more::Debug)]
#[debug("{_0:?}")]
pub struct KeyName(String);

impl KeyName {
    /// Maximum length. This project's longest name is a node's, `<origin>/<node>`, with 64 + 1 + 32 bytes.
    /// Other logs have names of up to 83 bytes.
    pub const MAX_LEN: usize = 128;

    pub fn parse(text: &str) -> Result<Self, BadName> {
        let is_allowed = |byte: u8| byte.is_ascii_graphic() && byte != b'+';
        let is_valid = (1..=Self::MAX_LEN).contains(&text.len()) && text.bytes().all(is_allowed);
        is_valid.then(|| Self(text.into())).ok_or(BadName)
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// A log's name. It is the first line of the log's checkpoints, and the name of the keys that sign for the
/// log itself.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display, derive_more::Debug)]
#[debug("{_0:?}")]
pub struct Origin(KeyName);

impl Origin {
    /// Maximum length of an election's origin. Names and addresses of cosigners contain it.
    pub const MAX_ELECTION_LEN: usize = 64;

    /// Reads the origin of any log, for witnesses that cosign other logs too.
    pub fn parse(text: &str) -> Result<Self, BadName> {
        KeyName::parse(text).map(Self)
    }

    /// Reads an election's own origin: at most 64 of `a-z 0-9 . / -`. It must not begin like another kind of
    /// signed message, so that a signature of one kind is never valid for another.
    pub fn parse_election(text: &str) -> Result<Self, BadName> {
        let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'.' | b'/' | b'-');
        let is_valid = text.len() <= Self::MAX_ELECTION_LEN
            && text.bytes().all(is_allowed)
            && !text.starts_with("precinct-tally/")
            && text != "cosignature/v1";
        is_valid.ok_or(BadName)?;
        Self::parse(text)
    }

    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }

    /// The name of every key that signs for this log itself.
    pub const fn key_name(&self) -> &KeyName {
        &self.0
    }

    /// The name of the key with which a node of this log cosigns: `<origin>/<node>`.
    pub fn cosigner_name(&self, node: &str) -> Result<KeyName, BadName> {
        KeyName::parse(&alloc::format!("{}/{node}", self.0))
    }
}

/// A text that cannot be the name of a key or a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "a name is 1 to 128 printable ASCII characters without space and `+`; an election's origin 1 to 64 of a-z 0-9 . / -"
)]
pub struct BadName;

/// The first 4 bytes of a hash over name, type and public key. It distinguishes keys of the same name. It is
/// too short to identify a key by itself.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Display, derive_more::Debug,
)]
#[display("{:08x}", u32::from_be_bytes(self.0))]
#[debug("{self}")]
pub struct KeyId([u8; KeyId::LEN]);

impl KeyId {
    pub const LEN: usize = 4;

    pub const fn from_bytes(bytes: [u8; Self::LEN]) -> Self {
        Self(bytes)
    }

    pub const fn as_bytes(&self) -> &[u8; Self::LEN] {
        &self.0
    }

    /// Reads exactly 8 lower-case hex digits.
    pub fn parse(text: &str) -> Option<Self> {
        let lower_hex = |byte: u8| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
        if text.len() != 2 * Self::LEN || !text.bytes().all(lower_hex) {
            return None;
        }
        Some(Self(u32::from_str_radix(text, 16).ok()?.to_be_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_printable_ascii_without_space_and_plus() {
        assert_eq!(KeyName::parse("a/b.c_D-1~").unwrap().as_str(), "a/b.c_D-1~");
        assert!(KeyName::parse(&"n".repeat(KeyName::MAX_LEN)).is_ok());
        let long = "n".repeat(KeyName::MAX_LEN + 1);
        for bad in [
            "",
            " ",
            "a b",
            "a+b",
            "a\n",
            "a\t",
            "é",
            "a\u{a0}b",
            "a\u{7f}",
            long.as_str(),
        ] {
            assert_eq!(KeyName::parse(bad), Err(BadName), "{bad:?}");
        }
    }

    #[test]
    fn an_elections_origin_is_narrower() {
        assert!(Origin::parse_election("tally.example/caucus-2028-ia").is_ok());
        assert!(Origin::parse_election(&"o".repeat(64)).is_ok());
        let long = "o".repeat(65);
        for bad in [
            "",
            "A",
            "a_b",
            "cosignature/v1",
            "precinct-tally/submission/v1",
            &long,
        ] {
            assert_eq!(Origin::parse_election(bad), Err(BadName), "{bad:?}");
        }
        assert!(Origin::parse(&long).is_ok());
    }

    #[test]
    fn a_key_id_is_eight_lower_hex_digits() {
        assert_eq!(KeyId::parse("00ab9c01").unwrap().to_string(), "00ab9c01");
        for bad in [
            "",
            "0ab9c01",
            "000ab9c01",
            "00AB9C01",
            "+0ab9c01",
            "00ab9c0g",
        ] {
            assert_eq!(KeyId::parse(bad), None, "{bad:?}");
        }
    }
}

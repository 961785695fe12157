//! The hashes of the tree: only SHA-256. The only text form here is hex, for people.

use alloc::string::String;
use core::fmt::{self, Write as _};

#[cfg(feature = "aws-lc")]
use aws_lc_rs::digest::{SHA256, digest};
use sha2::{Digest as _, Sha256};

/// The root of a tree without leaves: SHA-256 of nothing (RFC 6962 section 2.1).
pub const EMPTY_ROOT: Hash = Hash([
    0xe3, 0xb0, 0xc4, 0x42, 0x98, 0xfc, 0x1c, 0x14, 0x9a, 0xfb, 0xf4, 0xc8, 0x99, 0x6f, 0xb9, 0x24,
    0x27, 0xae, 0x41, 0xe4, 0x64, 0x9b, 0x93, 0x4c, 0xa4, 0x95, 0x99, 0x1b, 0x78, 0x52, 0xb8, 0x55,
]);

/// Domain separation of RFC 6962: a leaf is never accepted as a node, nor a node as a leaf.
const LEAF_PREFIX: u8 = 0x00;
const NODE_PREFIX: u8 = 0x01;

/// A SHA-256 hash: of a file, a text, a node of a tree or its root.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hash([u8; Hash::LEN]);

impl Hash {
    pub const LEN: usize = 32;

    pub const fn from_bytes(bytes: [u8; Self::LEN]) -> Self {
        Self(bytes)
    }

    /// The hash in a slice. `None` unless the slice has exactly 32 bytes.
    pub fn from_slice(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self)
    }

    /// Reads a hash from exactly 64 lower-case hex digits.
    pub fn from_hex(text: &str) -> Option<Self> {
        let (pairs, rest) = text.as_bytes().as_chunks::<2>();
        if pairs.len() != Self::LEN || !rest.is_empty() {
            return None;
        }
        let mut bytes = [0; Self::LEN];
        for (byte, [high, low]) in bytes.iter_mut().zip(pairs) {
            *byte = hex_digit(*high)? << 4 | hex_digit(*low)?;
        }
        Some(Self(bytes))
    }

    pub const fn as_bytes(&self) -> &[u8; Self::LEN] {
        &self.0
    }

    /// 64 lower-case hex digits, as in addresses and in logs.
    pub fn to_hex(&self) -> String {
        let mut text = String::with_capacity(2 * Self::LEN);
        // Writing to a `String` cannot fail.
        let _ = write!(text, "{self:?}");
        text
    }
}

/// 64 lower-case hex digits. There is no `Display`, because signed texts use base64 and addresses use hex.
/// Callers choose one by name.
impl fmt::Debug for Hash {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .iter()
            .try_for_each(|byte| write!(formatter, "{byte:02x}"))
    }
}

/// The hash of a leaf. It identifies an entry permanently.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Debug)]
#[debug("{_0:?}")]
pub struct LeafHash(Hash);

impl LeafHash {
    /// The leaf hash with exactly these bytes, as read from a proof or a table.
    pub const fn from_bytes(bytes: [u8; Hash::LEN]) -> Self {
        Self(Hash::from_bytes(bytes))
    }

    /// A hash known to be a leaf's, as read from a proof or a `supersedes` line.
    pub const fn from_hash(hash: Hash) -> Self {
        Self(hash)
    }

    /// The same hash as a node of level 0.
    pub const fn as_hash(&self) -> &Hash {
        &self.0
    }

    pub const fn as_bytes(&self) -> &[u8; Hash::LEN] {
        self.0.as_bytes()
    }

    /// 64 lower-case hex digits.
    pub fn to_hex(&self) -> String {
        self.0.to_hex()
    }
}

/// SHA-256 of some bytes, without any prefix.
pub fn sha256(bytes: &[u8]) -> Hash {
    #[cfg(feature = "aws-lc")]
    if let Some(hash) = Hash::from_slice(digest(&SHA256, bytes).as_ref()) {
        return hash;
    }
    Hash(Sha256::digest(bytes).into())
}

pub fn leaf_hash(entry: &[u8]) -> LeafHash {
    LeafHash(sha256(&[&[LEAF_PREFIX], entry].concat()))
}

pub fn node_hash(left: &Hash, right: &Hash) -> Hash {
    let mut bytes = [NODE_PREFIX; 1 + 2 * Hash::LEN];
    let [_prefix, children @ ..] = &mut bytes;
    let (first, second) = children.split_at_mut(Hash::LEN);
    first.copy_from_slice(&left.0);
    second.copy_from_slice(&right.0);
    sha256(&bytes)
}

fn hex_digit(digit: u8) -> Option<u8> {
    match digit {
        b'0'..=b'9' => Some(digit - b'0'),
        b'a'..=b'f' => Some(digit - b'a' + 10),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_empty_root_is_the_hash_of_nothing() {
        assert_eq!(EMPTY_ROOT, sha256(b""));
    }

    #[cfg(feature = "aws-lc")]
    #[test]
    fn both_libraries_give_the_same_hash_around_every_block_boundary() {
        let bytes: Vec<u8> = (0..=u8::MAX).cycle().take(1_100).collect();
        for length in 0..bytes.len() {
            let part = &bytes[..length];
            assert_eq!(sha256(part).0[..], Sha256::digest(part)[..], "{length}");
        }
    }

    #[test]
    fn hex_reads_back_and_is_strict() {
        let hash = sha256(b"abc");
        assert_eq!(
            hash.to_hex(),
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
        );
        assert_eq!(Hash::from_hex(&hash.to_hex()), Some(hash));
        assert_eq!(Hash::from_hex(&hash.to_hex().to_uppercase()), None);
        assert_eq!(Hash::from_hex(hash.to_hex().split_off(1).as_str()), None);
        assert_eq!(Hash::from_hex(&format!("{}0", hash.to_hex())), None);
        assert_eq!(Hash::from_hex(""), None);
    }

    /// The published vectors are part of the shared data, which a clone lacks. Python's `hashlib` gave this root.
    #[test]
    fn root_of_two_leaves_uses_the_prefixes_of_rfc_6962() {
        let left = leaf_hash(b"left");
        let right = leaf_hash(b"right");
        assert_eq!(
            node_hash(left.as_hash(), right.as_hash()).to_hex(),
            "1874cd299c46a25f29b011c268dc6d4c73a9d70e601d68d3e1eee359a50ae6dc"
        );
    }

    #[test]
    fn a_leaf_is_not_a_node_of_the_same_bytes() {
        let left = sha256(b"left");
        let right = sha256(b"right");
        let children = [left.as_bytes().as_slice(), right.as_bytes()].concat();
        assert_ne!(leaf_hash(&children).as_hash(), &node_hash(&left, &right));
    }
}

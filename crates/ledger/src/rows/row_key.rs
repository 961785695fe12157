//! The encoding of row keys. Encoded keys sort in the order of their values.
//!
//! ```text
//! number   8 bytes, big-endian
//! byte     1 byte
//! hash     32 bytes
//! text     UTF-8, and 0x00 if more follows
//! ```
//! Ids and names contain no byte below 0x20. So the keys of one unit's rows share one prefix, and so do keys with one
//! name.

use alloc::string::String;
use alloc::vec::Vec;

use caucus::{
    Basis, ContestId, CountyId, DistrictId, GroupId, PoolId, SubmissionId, UnitId, UnitKind,
};
use receipt::leaf::{KeyReference, Scope};
use tlog::{Hash, KeyId, KeyName, LeafHash, LeafIndex};

use crate::codec::{DecodeError, as_text};

/// The initial capacity in bytes. It is enough for most keys; a longer one grows.
const KEY_CAPACITY: usize = 64;

pub(crate) trait RowKey: Sized {
    /// The separator between this part and the next.
    const SEPARATOR: &'static [u8] = &[];

    fn write_key(&self, key: &mut Vec<u8>);

    /// Reads this part from the front of a key.
    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError>;

    fn to_key(&self) -> Vec<u8> {
        let mut key = Vec::with_capacity(KEY_CAPACITY);
        self.write_key(&mut key);
        key
    }

    /// The common prefix of all keys whose first part is this value.
    fn to_prefix(&self) -> Vec<u8> {
        let mut key = self.to_key();
        key.extend_from_slice(Self::SEPARATOR);
        key
    }
}

impl<A: RowKey, B: RowKey> RowKey for (A, B) {
    const SEPARATOR: &'static [u8] = B::SEPARATOR;

    fn write_key(&self, key: &mut Vec<u8>) {
        self.0.write_key(key);
        key.extend_from_slice(A::SEPARATOR);
        self.1.write_key(key);
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        let first = A::read_key(key)?;
        let rest = key.strip_prefix(A::SEPARATOR);
        *key = rest.ok_or("a key that ends too early")?;
        Ok((first, B::read_key(key)?))
    }
}

macro_rules! fixed_keys {
    ($($type:ty: |$value:ident| $bytes:expr, $read:expr;)+) => {$(
        impl RowKey for $type {
            fn write_key(&self, key: &mut Vec<u8>) {
                let $value = self;
                key.extend_from_slice(&$bytes);
            }

            fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
                let (bytes, rest) = key.split_first_chunk().ok_or("a key that ends too early")?;
                *key = rest;
                Ok($read(*bytes))
            }
        }
    )+};
}

fixed_keys! {
    u8: |it| it.to_be_bytes(), Self::from_be_bytes;
    u64: |it| it.to_be_bytes(), Self::from_be_bytes;
    LeafIndex: |it| it.get().to_be_bytes(), |bytes| Self::new(u64::from_be_bytes(bytes));
    Hash: |it| *it.as_bytes(), Self::from_bytes;
    LeafHash: |it| *it.as_bytes(), Self::from_bytes;
    KeyId: |it| *it.as_bytes(), Self::from_bytes;
    SubmissionId: |it| *it.as_bytes(), Self::from_bytes;
}

macro_rules! text_keys {
    ($($type:ty: $parse:expr;)+) => {$(
        impl RowKey for $type {
            const SEPARATOR: &'static [u8] = &[0];

            fn write_key(&self, key: &mut Vec<u8>) {
                key.extend_from_slice(self.as_str().as_bytes());
            }

            fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
                $parse(take_text(key)?).map_err(|_| "a key with an invalid id")
            }
        }
    )+};
}

text_keys! {
    UnitId: Self::parse;
    CountyId: Self::parse;
    PoolId: Self::parse;
    GroupId: Self::parse;
    DistrictId: Self::parse;
    KeyName: Self::parse;
    String: str::parse::<Self>;
}

/// Reads text up to the first byte below 0x20, which no id or name contains.
fn take_text<'k>(key: &mut &'k [u8]) -> Result<&'k str, DecodeError> {
    let length = key.iter().take_while(|byte| **byte >= 0x20).count();
    as_text(key.split_off(..length).unwrap_or_default())
}

/// `None` is empty text.
impl RowKey for Option<DistrictId> {
    fn write_key(&self, key: &mut Vec<u8>) {
        if let Some(id) = self {
            id.write_key(key);
        }
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        if key.is_empty() {
            Ok(None)
        } else {
            DistrictId::read_key(key).map(Some)
        }
    }
}

/// A contest's id and 0x00. `None` is no byte, so the next part must begin with a byte below 0x20.
impl RowKey for Option<ContestId> {
    fn write_key(&self, key: &mut Vec<u8>) {
        if let Some(id) = self {
            key.extend_from_slice(id.as_str().as_bytes());
            key.push(0);
        }
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        let text = take_text(key)?;
        if text.is_empty() {
            return Ok(None);
        }
        *key = key.strip_prefix(&[0]).ok_or("a key that ends too early")?;
        let id = ContestId::parse(text).ok_or("a key with an invalid id")?;
        Ok(Some(id))
    }
}

impl RowKey for KeyReference {
    fn write_key(&self, key: &mut Vec<u8>) {
        self.name.write_key(key);
        key.extend_from_slice(KeyName::SEPARATOR);
        self.id.write_key(key);
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        let (name, id) = RowKey::read_key(key)?;
        Ok(Self { id, name })
    }
}

impl RowKey for Basis {
    fn write_key(&self, key: &mut Vec<u8>) {
        key.push(match self {
            Self::Reported => 0,
            Self::Recomputed => 1,
            Self::Verified => 2,
        });
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        match u8::read_key(key)? {
            0 => Ok(Self::Reported),
            1 => Ok(Self::Recomputed),
            2 => Ok(Self::Verified),
            _ => Err("an unknown basis"),
        }
    }
}

/// A unit's id, 0x01 and a county's id, or 0x02 alone for everything.
impl RowKey for Scope {
    const SEPARATOR: &'static [u8] = &[0];

    fn write_key(&self, key: &mut Vec<u8>) {
        match self {
            Self::All => key.push(2),
            Self::County(county) => {
                key.push(1);
                county.write_key(key);
            }
            Self::Unit(unit) => unit.write_key(key),
        }
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        match key.split_first() {
            Some((2, rest)) => {
                *key = rest;
                Ok(Self::All)
            }
            Some((1, rest)) => {
                *key = rest;
                CountyId::read_key(key).map(Self::County)
            }
            Some(_) | None => UnitId::read_key(key).map(Self::Unit),
        }
    }
}

/// The county or pool of a unit. Key: 0x00 and a county's id, or 0x01 and a pool's.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Area {
    County(CountyId),
    Pool(PoolId),
}

impl Area {
    pub(crate) fn from_kind(kind: &UnitKind) -> Self {
        match kind {
            UnitKind::Precinct { county, .. } => Self::County(county.clone()),
            UnitKind::Satellite { pool } => Self::Pool(pool.clone()),
        }
    }
}

impl RowKey for Area {
    fn write_key(&self, key: &mut Vec<u8>) {
        match self {
            Self::County(county) => {
                key.push(0);
                county.write_key(key);
            }
            Self::Pool(pool) => {
                key.push(1);
                pool.write_key(key);
            }
        }
    }

    fn read_key(key: &mut &[u8]) -> Result<Self, DecodeError> {
        match u8::read_key(key)? {
            0 => CountyId::read_key(key).map(Self::County),
            1 => PoolId::read_key(key).map(Self::Pool),
            _ => Err("an unknown kind of area"),
        }
    }
}

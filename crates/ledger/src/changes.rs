//! The rows that a command changes, and the digests over them.
//!
//! ```text
//! row bytes     = table id u8, key length u32, key, 0x00
//!               | table id u8, key length u32, key, 0x01, value length u32, value   (big-endian)
//! leaf digest i = H("tally/leaf-digest/v1" 0x00, leaf digest i-1, leaf index u64, row bytes …)
//! side digest   = H("tally/side-digest/v1" 0x00, side digest before, row bytes …)
//! ```
//! Rows are hashed once each, in ascending order of table number and key. Both digests start from 32 zero bytes. The
//! leaf digest covers every row derived from that leaf except the digest itself. The side digest covers the rows
//! without leaves that a command changes.

use alloc::vec::Vec;

use tlog::{Hash, LeafIndex};

use crate::tables::Table;
use crate::value::Value;

/// One row to write (`Some`) or to delete (`None`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    pub table: Table,
    pub key: Vec<u8>,
    /// Its new value; `None` deletes it.
    pub value: Option<Value>,
}

/// Everything that one command changes. Each key appears once, in ascending order of table and key. Write all rows or
/// none.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
#[must_use = "changes that are not written are lost, and the next command would be applied to another state"]
pub struct Changes {
    pub rows: Vec<Row>,
}

impl Changes {
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }
}

/// A changed row: its table, its key, and its value unless it is deleted.
type RowBytes<'a> = (Table, &'a [u8], Option<&'a [u8]>);

/// The digest before the first leaf and before the first command.
pub const EMPTY_DIGEST: Hash = Hash::from_bytes([0; 32]);

/// The leaf digest after a leaf whose derived rows are `rows`, ascending.
pub(crate) fn leaf_digest<'a>(
    previous: &Hash,
    index: LeafIndex,
    rows: impl Iterator<Item = RowBytes<'a>>,
) -> Hash {
    // The rows of a report take about six kilobytes.
    let mut bytes = Vec::with_capacity(8192);
    bytes.extend_from_slice(b"tally/leaf-digest/v1\0");
    bytes.extend_from_slice(previous.as_bytes());
    bytes.extend_from_slice(&index.get().to_be_bytes());
    hash_with_rows(bytes, rows)
}

/// The side digest after a command that changes `rows`, ascending.
pub(crate) fn side_digest<'a>(previous: &Hash, rows: impl Iterator<Item = RowBytes<'a>>) -> Hash {
    let mut bytes = Vec::with_capacity(256);
    bytes.extend_from_slice(b"tally/side-digest/v1\0");
    bytes.extend_from_slice(previous.as_bytes());
    hash_with_rows(bytes, rows)
}

/// Appends the rows in the form that the digests cover, and hashes everything.
fn hash_with_rows<'a>(mut bytes: Vec<u8>, rows: impl Iterator<Item = RowBytes<'a>>) -> Hash {
    for (table, key, value) in rows {
        bytes.push(table.id());
        put_with_length(&mut bytes, key);
        bytes.push(u8::from(value.is_some()));
        if let Some(value) = value {
            put_with_length(&mut bytes, value);
        }
    }
    tlog::sha256(&bytes)
}

fn put_with_length(bytes: &mut Vec<u8>, data: &[u8]) {
    // A row is at most a file of a few megabytes. For a longer one the capped length is still unambiguous: no other
    // content with the same prefix has the same hash.
    let length = u32::try_from(data.len()).unwrap_or(u32::MAX);
    bytes.extend_from_slice(&length.to_be_bytes());
    bytes.extend_from_slice(data);
}

//! Encodes an entry for RocksDB. [`super`] describes the layout.

use bytes::Bytes;

use super::{Entry, Position, PurgePoint};

/// The key of an index. Big-endian, so that keys sort as indexes do.
pub(super) fn key(index: u64) -> [u8; 8] {
    index.to_be_bytes()
}

pub(super) fn index(key: &[u8]) -> Option<u64> {
    Some(u64::from_be_bytes(key.try_into().ok()?))
}

/// Writes the value of an entry into `value`, which is emptied first and reused between entries.
pub(super) fn encode(entry: &Entry, value: &mut Vec<u8>) {
    value.clear();
    let checksum = checksum(entry.index, entry.term, &entry.payload);
    value.extend_from_slice(&checksum.to_be_bytes());
    value.extend_from_slice(&entry.term.to_be_bytes());
    value.extend_from_slice(&entry.payload);
}

/// The entry at `index`, or `None` if the bytes are not what was written for that index.
pub(super) fn decode(index: u64, value: &[u8]) -> Option<Entry> {
    let (stored_checksum, rest) = value.split_first_chunk()?;
    let (term, payload) = rest.split_first_chunk()?;
    let term = u64::from_be_bytes(*term);
    (u32::from_be_bytes(*stored_checksum) == checksum(index, term, payload)).then(|| Entry {
        index,
        term,
        payload: Bytes::copy_from_slice(payload),
    })
}

pub(super) fn encode_purged(purge_point: &PurgePoint) -> Vec<u8> {
    let mut value = purge_point.position.index.to_be_bytes().to_vec();
    value.extend_from_slice(&purge_point.position.term.to_be_bytes());
    value.extend_from_slice(&purge_point.caller_data);
    value
}

pub(super) fn decode_purged(value: &[u8]) -> Option<PurgePoint> {
    let (index, rest) = value.split_at_checked(8)?;
    let (term, caller_data) = rest.split_at_checked(8)?;
    let position = Position {
        index: u64::from_be_bytes(index.try_into().ok()?),
        term: u64::from_be_bytes(term.try_into().ok()?),
    };
    Some(PurgePoint {
        position,
        caller_data: Bytes::copy_from_slice(caller_data),
    })
}

/// The index is part of the sum, so a good value under a wrong key is found too.
fn checksum(index: u64, term: u64, payload: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&index.to_be_bytes());
    hasher.update(&term.to_be_bytes());
    hasher.update(payload);
    hasher.finalize()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn an_entry_comes_back_as_it_was(index: u64, term: u64, payload: Vec<u8>) {
            let entry = Entry { index, term, payload: payload.into() };
            let mut value = Vec::new();
            encode(&entry, &mut value);
            prop_assert_eq!(decode(index, &value), Some(entry));
        }

        #[test]
        fn one_flipped_bit_is_found(index: u64, term: u64, payload: Vec<u8>, random_index: prop::sample::Index) {
            let mut value = Vec::new();
            encode(&Entry { index, term, payload: payload.into() }, &mut value);
            let bit = random_index.index(value.len() * 8);
            value[bit / 8] ^= 1 << (bit % 8);
            prop_assert_eq!(decode(index, &value), None);
        }

        #[test]
        fn a_purged_row_comes_back_as_it_was(index: u64, term: u64, caller_data: Vec<u8>) {
            let purged = PurgePoint { position: Position { index, term }, caller_data: caller_data.into() };
            prop_assert_eq!(decode_purged(&encode_purged(&purged)), Some(purged));
        }
    }

    #[test]
    fn a_value_under_another_index_is_not_that_entry() {
        let mut value = Vec::new();
        encode(
            &Entry {
                index: 7,
                term: 1,
                payload: Bytes::from_static(b"seven"),
            },
            &mut value,
        );
        assert!(decode(7, &value).is_some());
        assert_eq!(decode(8, &value), None);
    }

    #[test]
    fn keys_sort_as_their_indexes() {
        assert!(key(255) < key(256));
        assert_eq!(index(&key(256)), Some(256));
        assert_eq!(index(b"short"), None);
    }
}

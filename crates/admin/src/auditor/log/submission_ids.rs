//! Which signer used which id in which leaf. There is one row for each leaf, and the rules look one up
//! for every leaf. The rows are grouped by signer, so each lookup needs only a small table, however long
//! the log is.

use std::collections::BTreeMap;

use ledger::{Row, Visit};

/// The length of an id in bytes. The key of a row ends with the id.
const ID_BYTES: usize = 16;

/// The rows of `Table::SignerId`.
#[derive(Debug, Clone, Default)]
pub(super) struct SubmissionIds {
    by_signer: BTreeMap<Vec<u8>, BTreeMap<[u8; ID_BYTES], u64>>,
}

impl SubmissionIds {
    /// Writes a row. Returns the row if it does not have this form.
    pub(super) fn put(&mut self, row: Row) -> Option<Row> {
        let Some((signer, id)) = row.key.split_last_chunk() else {
            return Some(row);
        };
        let leaf = row.value.as_ref().map(|value| (**value).try_into());
        let Ok(leaf) = leaf.transpose() else {
            return Some(row);
        };
        let ids = self.by_signer.entry(signer.to_vec()).or_default();
        match leaf {
            Some(leaf) => ids.insert(*id, u64::from_be_bytes(leaf)),
            None => ids.remove(id),
        };
        None
    }

    pub(super) fn read(&self, key: &[u8]) -> Option<Vec<u8>> {
        let (signer, id) = key.split_last_chunk()?;
        let leaf = self.by_signer.get(signer)?.get(id)?;
        Some(leaf.to_be_bytes().to_vec())
    }

    /// Visits the rows whose key begins with `prefix`, in the order of their keys. No signer's key begins
    /// with another's, so the order of signers is the order of keys.
    pub(super) fn scan(&self, prefix: &[u8], visit: Visit<'_>) {
        for (signer, ids) in &self.by_signer {
            if !signer.starts_with(prefix) && !prefix.starts_with(signer) {
                continue;
            }
            for (id, leaf) in ids {
                let key = [signer, id.as_slice()].concat();
                if key.starts_with(prefix) && visit(&key, &leaf.to_be_bytes()).is_break() {
                    return;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::ops::ControlFlow;

    use ledger::{Memory, Table, Tables, Value};

    use super::*;

    fn row(signer: &[u8], id: u8, leaf: Option<u64>) -> Row {
        Row {
            table: Table::SignerId,
            key: [signer, [id; ID_BYTES].as_slice()].concat(),
            value: leaf.map(|leaf| leaf.to_be_bytes().to_vec().into()),
        }
    }

    /// For any prefix, the rows are those that an ordered map would read and show.
    #[test]
    fn it_shows_what_an_ordered_table_shows() {
        let mut ids = SubmissionIds::default();
        let mut memory = Memory::new();
        let signers: [&[u8]; 3] = [b"chair-1\0abcd", b"chair-10\0abcd", b"desk\0aaaa"];
        for (leaf, (signer, id)) in (0..).zip([(2, 1), (0, 9), (1, 5), (0, 3), (1, 4), (0, 9)]) {
            memory.write(row(signers[signer], id, Some(leaf)));
            assert_eq!(ids.put(row(signers[signer], id, Some(leaf))), None);
        }
        memory.write(row(signers[1], 4, None));
        assert_eq!(ids.put(row(signers[1], 4, None)), None);
        let longer = row(signers[0], 9, None).key;
        let prefixes: [&[u8]; 7] = [
            b"",
            b"chair-1",
            signers[0],
            signers[1],
            b"x",
            &longer,
            &longer[..20],
        ];
        for prefix in prefixes {
            let mut rows = Vec::new();
            let mut expected = Vec::new();
            ids.scan(prefix, &mut |key, value| {
                rows.push((key.to_vec(), value.to_vec()));
                ControlFlow::Continue(())
            });
            let scan_result = memory.scan(Table::SignerId, prefix, &mut |key, value| {
                expected.push((key.to_vec(), value.to_vec()));
                ControlFlow::Continue(())
            });
            scan_result.unwrap();
            assert_eq!(rows, expected, "{prefix:?}");
            assert_eq!(
                ids.read(prefix).map(Value::from),
                memory.read(Table::SignerId, prefix).unwrap()
            );
        }
    }

    #[test]
    fn a_row_of_another_form_is_given_back() {
        let mut ids = SubmissionIds::default();
        let mut odd_row = row(b"desk\0aaaa", 1, Some(1));
        odd_row.value = Some(vec![1].into());
        assert_eq!(ids.put(odd_row.clone()), Some(odd_row.clone()));
        odd_row.key.truncate(ID_BYTES - 1);
        assert_eq!(ids.put(odd_row.clone()), Some(odd_row));
    }
}

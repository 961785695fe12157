//! Finds keys by role or by public key, without reading the keys of all chairs. The index is derived from the table of
//! keys and lives only in memory, so it is part of no digest.
//!
//! A key's row is never deleted, and never loses its public key or a grant. So the index of a later state serves every
//! earlier one: it may list too many rows, and [`keys_in`] reads and checks each of them.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use receipt::leaf::{KeyPurpose, KeyReference, Role};

use crate::codec::Codec as _;
use crate::rows::{self, KeyRow};
use crate::tables::{Fault, Table, Tables};

/// The keys that one search finds. Revoked and replaced keys are among them.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum KeyGroup {
    /// The keys that have or had this role.
    Role(Role),
    /// The keys whose text ends with this type and public key.
    PublicKey(String),
}

/// The row keys of [`Table::Key`], by group.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct KeyIndex(BTreeSet<(KeyGroup, Vec<u8>)>);

impl KeyIndex {
    /// Call this for every row that is written, before a reader can see it. Rows of other tables are ignored.
    pub fn add(&mut self, table: Table, key: &[u8], value: Option<&[u8]>) {
        if table == Table::Key
            && let Some(Ok(row)) = value.map(KeyRow::from_row)
        {
            let entries = groups_of(&row).map(|group| (group, key.to_vec()));
            self.0.extend(entries);
        }
    }

    pub fn find(&self, group: &KeyGroup) -> BTreeSet<Vec<u8>> {
        let entries = self.0.range((group.clone(), Vec::new())..);
        let entries = entries.take_while(|(other, _)| other == group);
        entries.map(|(_, key)| key.clone()).collect()
    }
}

impl KeyGroup {
    /// The group of a key, given as text. Its public key follows its name and id.
    pub(crate) fn of_vkey(vkey: &str) -> Self {
        Self::PublicKey(vkey.splitn(3, '+').nth(2).unwrap_or_default().to_string())
    }
}

/// The keys of a group, in the order of their table.
pub(crate) fn keys_in<T: Tables>(
    tables: &T,
    group: &KeyGroup,
) -> Result<Vec<(KeyReference, KeyRow)>, Fault> {
    let mut keys = match tables.indexed_keys(group) {
        Some(row_keys) => rows::KEYS.get_each(tables, &row_keys)?,
        None => rows::KEYS.all(tables)?,
    };
    keys.retain(|(_, row)| groups_of(row).any(|it| it == *group));
    Ok(keys)
}

fn groups_of(row: &KeyRow) -> impl Iterator<Item = KeyGroup> {
    let roles = row.grants.iter().filter_map(|grant| match grant.purpose {
        KeyPurpose::Role(role) => Some(KeyGroup::Role(role)),
        KeyPurpose::Slot { .. } => None,
    });
    roles.chain([KeyGroup::of_vkey(&row.vkey.text)])
}

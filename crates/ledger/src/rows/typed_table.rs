//! Tables whose keys and values have types.

use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::marker::PhantomData;
use core::ops::ControlFlow;

use super::row_key::RowKey;
use crate::codec::DecodeError;
use crate::tables::{Fault, Table, Tables};
use crate::value::{CacheableRow, Value};

pub(crate) struct TypedTable<K, V> {
    pub(crate) table: Table,
    decoding: Decoding,
    types: PhantomData<fn() -> (K, V)>,
}

/// How often a row is decoded.
#[derive(Debug, Clone, Copy)]
enum Decoding {
    /// At every read, which is faster than keeping the decoded form.
    EveryRead,
    /// Once. The decoded form is kept with the bytes.
    Once,
}

pub(crate) struct NamedRow<V> {
    pub(crate) table: Table,
    pub(crate) name: &'static str,
    types: PhantomData<fn() -> V>,
}

impl<K, V> Clone for TypedTable<K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K, V> Copy for TypedTable<K, V> {}

impl<V> Clone for NamedRow<V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<V> Copy for NamedRow<V> {}

impl<K, V> TypedTable<K, V> {
    pub(super) const fn new(table: Table) -> Self {
        Self {
            table,
            decoding: Decoding::EveryRead,
            types: PhantomData,
        }
    }

    /// A table that keeps its rows in decoded form.
    pub(super) const fn cached(table: Table) -> Self {
        Self {
            decoding: Decoding::Once,
            ..Self::new(table)
        }
    }
}

impl<K: RowKey, V: CacheableRow> TypedTable<K, V> {
    pub(crate) fn get<T: Tables>(self, tables: &T, key: &K) -> Result<Option<V>, Fault> {
        read(tables, self.table, &key.to_key(), |value| {
            match self.decoding {
                Decoding::EveryRead => V::from_row(value),
                Decoding::Once => value.decoded().map(Arc::unwrap_or_clone),
            }
        })
    }

    /// As [`TypedTable::get`], but does not copy the decoded row.
    pub(crate) fn get_shared<T: Tables>(
        self,
        tables: &T,
        key: &K,
    ) -> Result<Option<Arc<V>>, Fault> {
        read(tables, self.table, &key.to_key(), Value::decoded)
    }

    pub(crate) fn encode(self, row: V) -> Value {
        match self.decoding {
            Decoding::EveryRead => row.to_row().into(),
            Decoding::Once => Value::encode(row),
        }
    }

    pub(crate) fn has<T: Tables>(self, tables: &T, key: &K) -> Result<bool, Fault> {
        Ok(tables.read(self.table, &key.to_key())?.is_some())
    }

    /// Those of the rows with these encoded keys that exist.
    pub(crate) fn get_each<T: Tables>(
        self,
        tables: &T,
        keys: &BTreeSet<Vec<u8>>,
    ) -> Result<Vec<(K, V)>, Fault> {
        let read_row = |key: &Vec<u8>| {
            let decode = |value: &Value| Ok((K::read_key(&mut &**key)?, V::from_row(value)?));
            read(tables, self.table, key, decode).transpose()
        };
        keys.iter().filter_map(read_row).collect()
    }

    /// All rows, ascending by key.
    pub(crate) fn all<T: Tables>(self, tables: &T) -> Result<Vec<(K, V)>, Fault> {
        self.scan(tables, &[], usize::MAX)
    }

    /// The first `limit` rows whose keys begin with `prefix`.
    pub(crate) fn scan<T: Tables>(
        self,
        tables: &T,
        prefix: &[u8],
        limit: usize,
    ) -> Result<Vec<(K, V)>, Fault> {
        scan(tables, self.table, prefix, limit, |mut key, value| {
            let decoded_key = K::read_key(&mut key)?;
            if key.is_empty() {
                Ok((decoded_key, V::from_row(value)?))
            } else {
                Err("bytes after the end of a key")
            }
        })
    }
}

impl<P: RowKey, K: RowKey, V: CacheableRow> TypedTable<(P, K), V> {
    /// The rows whose keys begin with this part, ascending by the rest of their keys.
    pub(crate) fn with_prefix<T: Tables>(self, tables: &T, part: &P) -> Result<Vec<(K, V)>, Fault> {
        let rows = self.scan(tables, &part.to_prefix(), usize::MAX)?;
        Ok(rows.into_iter().map(|((_, key), row)| (key, row)).collect())
    }
}

impl<V: CacheableRow> NamedRow<V> {
    pub(crate) const fn new(table: Table, name: &'static str) -> Self {
        let types = PhantomData;
        Self { table, name, types }
    }

    pub(crate) fn get<T: Tables>(self, tables: &T) -> Result<Option<V>, Fault> {
        read(tables, self.table, self.name.as_bytes(), |value| {
            value.decoded().map(Arc::unwrap_or_clone)
        })
    }
}

fn read<T: Tables, R>(
    tables: &T,
    table: Table,
    key: &[u8],
    decode: impl FnOnce(&Value) -> Result<R, DecodeError>,
) -> Result<Option<R>, Fault> {
    let value = tables.read(table, key)?;
    let row = value.as_ref().map(decode).transpose();
    row.map_err(|what| Fault::Corrupt { table, what })
}

/// Reads the first `limit` rows under a prefix, each with `read`.
pub(crate) fn scan<T: Tables, R>(
    tables: &T,
    table: Table,
    prefix: &[u8],
    limit: usize,
    mut read: impl FnMut(&[u8], &[u8]) -> Result<R, DecodeError>,
) -> Result<Vec<R>, Fault> {
    let mut rows = Vec::new();
    let mut decode_error = None;
    tables.scan(table, prefix, &mut |key, value| {
        match read(key, value) {
            Ok(row) => rows.push(row),
            Err(what) => decode_error = Some(what),
        }
        if decode_error.is_some() || rows.len() >= limit {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    })?;
    match decode_error {
        Some(what) => Err(Fault::Corrupt { table, what }),
        None => Ok(rows),
    }
}

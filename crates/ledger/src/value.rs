//! The value of a row: its bytes and, after the first read, their decoded form.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::any::Any;
use core::fmt;
use core::ops::Deref;

use once_cell::race::OnceBox;

use crate::codec::{Codec, DecodeError};

/// A parsed or computed value of any type, as caches keep it.
pub type CachedValue = Arc<dyn Any + Send + Sync>;

/// The bytes of a row.
///
/// Clones share the decoded form. It is created once and lives as long as its bytes, so it cannot be out of date. Debug
/// builds decode at every read and compare.
#[derive(Clone, derive_more::Debug)]
#[debug("{:?}", self.0.bytes)]
pub struct Value(Arc<Content>);

struct Content {
    bytes: Vec<u8>,
    decoded: OnceBox<CachedValue>,
}

/// Types that a [`Value`] can keep in decoded form.
pub(crate) trait CacheableRow:
    Codec + Clone + PartialEq + fmt::Debug + Send + Sync + 'static
{
}

impl<V: Codec + Clone + PartialEq + fmt::Debug + Send + Sync + 'static> CacheableRow for V {}

impl Value {
    /// Encodes a value and keeps its decoded form.
    pub(crate) fn encode<V: CacheableRow>(parsed: V) -> Self {
        let bytes = parsed.to_row();
        let parsed: CachedValue = Arc::new(parsed);
        let decoded = OnceBox::with_value(Box::new(parsed));
        Self(Arc::new(Content { bytes, decoded }))
    }

    pub(crate) fn decoded<V: CacheableRow>(&self) -> Result<Arc<V>, DecodeError> {
        let Content { bytes, decoded } = &*self.0;
        let cached = decoded.get().map(Arc::clone);
        if let Some(Ok(cached)) = cached.map(Arc::downcast::<V>) {
            debug_assert_eq!(V::from_row(bytes).as_ref(), Ok(&*cached));
            return Ok(cached);
        }
        let parsed = Arc::new(V::from_row(bytes)?);
        let shared: CachedValue = Arc::<V>::clone(&parsed);
        // If another thread was first, its result is the same.
        let _ = decoded.set(Box::new(shared));
        Ok(parsed)
    }
}

impl From<Vec<u8>> for Value {
    fn from(bytes: Vec<u8>) -> Self {
        let decoded = OnceBox::new();
        Self(Arc::new(Content { bytes, decoded }))
    }
}

impl Deref for Value {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.0.bytes
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.0.bytes == other.0.bytes
    }
}

impl Eq for Value {}

//! The encoding of rows. Each value has exactly one encoding; all other bytes are refused.
//!
//! ```text
//! number   8 bytes, big-endian
//! byte     1 byte
//! text     length u32 big-endian, then that many bytes of UTF-8
//! hash     32 bytes
//! option   0x00 | 0x01 value
//! list     length u32 big-endian, then the items
//! line     the rest of the row: UTF-8 without a length
//! ```
//! [`impl_codec!`] declares the encoding of a type: a struct is its fields in that order, an enum is a small number and
//! the fields of its variant. `rows/row_key.rs` encodes keys.

mod values;

use alloc::vec::Vec;

pub(crate) use values::RawBytes;

pub(crate) type DecodeError = &'static str;

/// A value that can be part of a row.
pub(crate) trait Codec: Sized {
    fn write(&self, writer: &mut Writer);

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError>;

    /// The bytes of a row that contains only this value.
    fn to_row(&self) -> Vec<u8> {
        let mut writer = Writer::new();
        self.write(&mut writer);
        writer.finish()
    }

    fn from_row(bytes: &[u8]) -> Result<Self, DecodeError> {
        Reader::read_all(bytes, Self::read)
    }
}

/// Declares the encoding of a struct or an enum. The numbers of variants never change.
macro_rules! impl_codec {
    (struct $type:ident { $($field:ident),+ $(,)? }) => {
        impl $crate::codec::Codec for $type {
            fn write(&self, writer: &mut $crate::codec::Writer) {
                $(self.$field.write(writer);)+
            }

            fn read(
                reader: &mut $crate::codec::Reader<'_>,
            ) -> Result<Self, $crate::codec::DecodeError> {
                $(let $field = $crate::codec::Codec::read(reader)?;)+
                Ok(Self { $($field),+ })
            }
        }
    };
    (enum $type:ident {
        $($number:literal => $variant:ident $(($inner:ident))? $({ $($field:ident),+ })?),+ $(,)?
    }) => {
        impl $crate::codec::Codec for $type {
            fn write(&self, writer: &mut $crate::codec::Writer) {
                match self {
                    $(Self::$variant $(($inner))? $({ $($field),+ })? => {
                        writer.byte($number);
                        $($inner.write(writer);)?
                        $($($field.write(writer);)+)?
                    })+
                }
            }

            fn read(
                reader: &mut $crate::codec::Reader<'_>,
            ) -> Result<Self, $crate::codec::DecodeError> {
                match reader.byte()? {
                    $($number => {
                        $(let $inner = $crate::codec::Codec::read(reader)?;)?
                        $($(let $field = $crate::codec::Codec::read(reader)?;)+)?
                        Ok(Self::$variant $(($inner))? $({ $($field),+ })?)
                    })+
                    _ => Err("an unknown enum variant"),
                }
            }
        }
    };
}
pub(crate) use impl_codec;

/// The initial capacity in bytes. It is enough for most rows; a longer one grows.
const ROW_CAPACITY: usize = 96;

/// Appends encodings to a row.
#[derive(Debug)]
pub(crate) struct Writer {
    bytes: Vec<u8>,
}

impl Writer {
    pub(crate) fn new() -> Self {
        Self {
            bytes: Vec::with_capacity(ROW_CAPACITY),
        }
    }

    pub(crate) fn finish(self) -> Vec<u8> {
        self.bytes
    }

    pub(crate) fn byte(&mut self, value: u8) -> &mut Self {
        self.bytes.push(value);
        self
    }

    pub(crate) fn number(&mut self, value: u64) -> &mut Self {
        self.fixed(&value.to_be_bytes())
    }

    pub(crate) fn fixed(&mut self, value: &[u8]) -> &mut Self {
        self.bytes.extend_from_slice(value);
        self
    }

    fn length(&mut self, length: usize) -> &mut Self {
        // No row comes near 4 GiB. A longer one could not be read back, and the reader would report it.
        let length = u32::try_from(length).unwrap_or(u32::MAX);
        self.fixed(&length.to_be_bytes())
    }

    pub(crate) fn text(&mut self, value: &str) -> &mut Self {
        self.blob(value.as_bytes())
    }

    fn blob(&mut self, value: &[u8]) -> &mut Self {
        self.length(value.len()).fixed(value)
    }
}

/// Reads encoded values from the front of a row.
#[derive(Debug)]
pub(crate) struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    /// Reads a whole row. Bytes after its end are an error.
    pub(crate) fn read_all<V>(
        bytes: &'a [u8],
        read: impl FnOnce(&mut Self) -> Result<V, DecodeError>,
    ) -> Result<V, DecodeError> {
        let mut reader = Self { rest: bytes };
        let value = read(&mut reader)?;
        if reader.rest.is_empty() {
            Ok(value)
        } else {
            Err("bytes after its end")
        }
    }

    pub(crate) fn fixed<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        let (bytes, rest) = self.rest.split_first_chunk().ok_or("it ends too early")?;
        self.rest = rest;
        Ok(*bytes)
    }

    pub(crate) fn byte(&mut self) -> Result<u8, DecodeError> {
        self.fixed().map(|[byte]| byte)
    }

    pub(crate) fn number(&mut self) -> Result<u64, DecodeError> {
        self.fixed().map(u64::from_be_bytes)
    }

    fn length(&mut self) -> Result<usize, DecodeError> {
        let length = u32::from_be_bytes(self.fixed()?);
        usize::try_from(length).map_err(|_| "a length that this machine cannot address")
    }

    fn blob(&mut self) -> Result<&'a [u8], DecodeError> {
        let length = self.length()?;
        self.rest.split_off(..length).ok_or("it ends too early")
    }

    pub(crate) fn text(&mut self) -> Result<&'a str, DecodeError> {
        as_text(self.blob()?)
    }

    fn remaining(&mut self) -> &'a [u8] {
        core::mem::take(&mut self.rest)
    }

    fn remaining_text(&mut self) -> Result<&'a str, DecodeError> {
        as_text(self.remaining())
    }
}

pub(crate) fn as_text(bytes: &[u8]) -> Result<&str, DecodeError> {
    core::str::from_utf8(bytes).map_err(|_| "text that is not UTF-8")
}

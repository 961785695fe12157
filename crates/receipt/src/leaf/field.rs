//! How the fields of a leaf are written in its text. Most take one line: a keyword and a value.

use core::fmt;

use caucus::{ElectionId, LineError, UnitId, parse_number};
use tlog::{Hash, LeafHash, UnixSeconds, b64};

use super::{Channel, Earlier, KeyReference, Scope, StatedReason, YesNo};
use crate::lines::{self, Lines};

pub(crate) trait Field: Sized {
    /// Reads the field's lines. The keyword is the field's name, unless the type has its own keywords.
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError>;

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

/// Declares which fields follow a leaf's header, in the order of its text.
macro_rules! fields {
    ($leaf:ident: $($field:ident),+) => {
        impl $leaf {
            pub(super) fn read(header: Header, lines: &mut Lines<'_>) -> Result<Self, LineError> {
                Ok(Self {
                    header,
                    $($field: Field::read(lines, stringify!($field))?,)+
                })
            }

            pub(super) fn write(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                $(self.$field.write(stringify!($field), f)?;)+
                Ok(())
            }
        }
    };
}
pub(super) use fields;

/// Declares values that take one line and are written as they are displayed.
macro_rules! values {
    ($($type:ty: $shape:literal, |$text:ident| $parse:expr;)+) => {$(
        impl Field for $type {
            fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError> {
                lines.value(keyword, $shape, |$text| $parse)
            }

            fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                writeln!(f, "{keyword} {self}")
            }
        }
    )+};
}

values! {
    YesNo: "<yes|no>", |text| Self::parse(text);
    Channel: "<paper|phone|photo|room>", |text| Self::parse(text);
    Earlier: "<doubt|stand>", |text| Self::parse(text);
    KeyReference: "<key name> <key id>", |text| Self::parse(text);
    StatedReason: "<1 to 200 printable characters>", |text| Self::parse(text);
    Scope: "<all|county <county>|unit <unit>>", |text| Self::parse(text);
    UnitId: "<unit>", |text| Self::parse(text).ok();
    ElectionId: "<election>", |text| Self::parse(text).ok();
    UnixSeconds: "<seconds>", |text| parse_number(text).map(Self::new);
}

impl Field for Hash {
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError> {
        lines.value(keyword, "<hash>", b64::decode_hash)
    }

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{keyword} {}", b64::encode_hash(self))
    }
}

impl Field for LeafHash {
    fn read(lines: &mut Lines<'_>, keyword: &str) -> Result<Self, LineError> {
        lines.value(keyword, "<leaf hash>", lines::parse_leaf_hash)
    }

    fn write(&self, keyword: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.as_hash().write(keyword, f)
    }
}

//! Encodings of values that rows contain and other modules define.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::{
    County, CountyTotal, Delegates, ElectionId, FindingCode, People, PoolTotal, PoolWeight,
    PrecinctsTotal, Scale, ScaledScore, Slot, Standing, SumRow, Unit, UnitId,
};
use receipt::leaf::{KeyPurpose, Role, YesNo};
use tlog::{Frontier, Hash, KeyId, KeyName, LeafHash, LeafIndex};

use super::{Codec, DecodeError, Reader, Writer, impl_codec};
use crate::command::UnixMillis;
use crate::outcome::{Head, LeafRef};
use crate::rows::KeyText;

/// Implements [`Codec`] for types of other modules.
macro_rules! impl_codec_as {
    ($($type:ty: |$value:ident, $writer:ident| $write:expr, |$reader:ident| $read:expr;)+) => {$(
        impl Codec for $type {
            fn write(&self, $writer: &mut Writer) {
                let $value = self;
                $write;
            }

            fn read($reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                $read
            }
        }
    )+};
}

impl_codec_as! {
    u8: |it, writer| writer.byte(*it), |reader| reader.byte();
    u32: |it, writer| writer.number(u64::from(*it)),
        |reader| Self::try_from(reader.number()?).map_err(|_| "a number beyond 32 bits");
    u64: |it, writer| writer.number(*it), |reader| reader.number();
    UnixMillis: |it, writer| writer.number(it.get()), |reader| reader.number().map(Self::new);
    u128: |it, writer| writer.fixed(&it.to_be_bytes()), |reader| reader.fixed().map(Self::from_be_bytes);
    String: |it, writer| writer.text(it), |reader| reader.text().map(Self::from);
    Hash: |it, writer| writer.fixed(it.as_bytes()), |reader| reader.fixed().map(Self::from_bytes);
    LeafHash: |it, writer| writer.fixed(it.as_bytes()), |reader| reader.fixed().map(Self::from_bytes);
    LeafIndex: |it, writer| writer.number(it.get()), |reader| reader.number().map(Self::new);
    People: |it, writer| writer.number(it.get()), |reader| reader.number().map(Self::of_sum);
    Delegates: |it, writer| writer.number(it.get()), |reader| reader.number().map(Self::of_sum);
    KeyId: |it, writer| writer.fixed(it.as_bytes()), |reader| reader.fixed().map(Self::from_bytes);
    KeyText: |it, writer| writer.text(&it.text), |reader| String::read(reader).map(Self::new);
    KeyName: |it, writer| writer.text(it.as_str()),
        |reader| Self::parse(reader.text()?).map_err(|_| "an invalid key name");
    UnitId: |it, writer| writer.text(it.as_str()),
        |reader| Self::parse(reader.text()?).map_err(|_| "an invalid unit id");
    FindingCode: |it, writer| writer.text(it.as_str()),
        |reader| Self::parse(reader.text()?).ok_or("an unknown finding code");
    SumRow: |it, writer| writer.fixed(it.0.map(u64::to_be_bytes).as_flattened()),
        |reader| Ok(Self([reader.number()?, reader.number()?, reader.number()?]));
    ScaledScore: |it, writer| it.lend_bytes(|bytes| writer.blob(bytes)),
        |reader| Self::from_bytes(reader.blob()?).ok_or("a delegate worth that is not a number");
    Unit: |it, writer| writer.fixed(it.to_line().as_bytes()),
        |reader| Self::parse_line(reader.remaining_text()?).map_err(|_| "a unit's line does not parse");
    County: |it, writer| writer.fixed(it.to_line().as_bytes()),
        |reader| Self::parse_line(reader.remaining_text()?).map_err(|_| "a county's line does not parse");
    ElectionId: |it, writer| writer.fixed(it.as_str().as_bytes()),
        |reader| Self::parse(reader.remaining_text()?).map_err(|_| "an invalid election id");
    Scale: |it, writer| writer.fixed(&it.to_bytes()),
        |reader| Self::from_bytes(reader.remaining()).ok_or("the scale is not a number");
    Frontier: |it, writer| writer.fixed(&it.to_bytes()),
        |reader| Self::from_bytes(reader.remaining()).map_err(|_| "the frontier does not fit its size");
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RawBytes(pub(crate) Vec<u8>);

impl Codec for RawBytes {
    fn write(&self, writer: &mut Writer) {
        writer.fixed(&self.0);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self(reader.remaining().to_vec()))
    }

    fn to_row(&self) -> Vec<u8> {
        self.0.clone()
    }
}

/// A row without a value: its key contains everything.
impl Codec for () {
    fn write(&self, _writer: &mut Writer) {}

    fn read(_reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(())
    }
}

impl<V: Codec> Codec for Option<V> {
    fn write(&self, writer: &mut Writer) {
        writer.byte(u8::from(self.is_some()));
        if let Some(value) = self {
            value.write(writer);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        match reader.byte()? {
            0 => Ok(None),
            1 => V::read(reader).map(Some),
            _ => Err("an option that is neither 0 nor 1"),
        }
    }
}

impl<V: Codec> Codec for Vec<V> {
    fn write(&self, writer: &mut Writer) {
        writer.length(self.len());
        // An item's encoding is about as large as the item.
        writer.bytes.reserve(size_of_val(self.as_slice()));
        for item in self {
            item.write(writer);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let length = reader.length()?;
        // An item has at least one byte, so a wrong length reserves no more than the rest of the row could contain.
        let mut items = Self::with_capacity(length.min(reader.rest.len()));
        for _ in 0..length {
            items.push(V::read(reader)?);
        }
        Ok(items)
    }
}

impl<K: Codec + Ord, V: Codec> Codec for BTreeMap<K, V> {
    fn write(&self, writer: &mut Writer) {
        writer.length(self.len());
        for (key, value) in self {
            key.write(writer);
            value.write(writer);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Vec::<(K, V)>::read(reader)?.into_iter().collect())
    }
}

impl<A: Codec, B: Codec> Codec for (A, B) {
    fn write(&self, writer: &mut Writer) {
        self.0.write(writer);
        self.1.write(writer);
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok((A::read(reader)?, B::read(reader)?))
    }
}

impl_codec!(struct CountyTotal { unit_count, group_sums });
impl_codec!(struct PoolTotal { unit_count, attendees, group_sums, weights });
impl_codec!(struct PoolWeight { unit_count, group_weights });
impl_codec!(struct PrecinctsTotal { unit_count, group_sums });
impl_codec!(struct Head { index, hash, seq });
impl_codec!(struct LeafRef { index, hash });
impl_codec!(enum Standing { 0 => NotReported, 1 => ReportedOnce, 2 => Confirmed, 3 => UnderReview });
impl_codec!(enum Slot { 0 => A, 1 => B, 2 => S });
impl_codec!(enum KeyPurpose { 0 => Slot { unit, slot }, 1 => Role(role) });
impl_codec!(enum YesNo { 0 => No, 1 => Yes });
impl_codec!(enum Role {
    0 => Authority,
    1 => Registrar,
    2 => Operator,
    3 => Reviewer,
    4 => Publisher,
    5 => Admin,
    6 => Observer,
    7 => Reader,
});

#[cfg(test)]
mod tests {
    use super::*;

    type Row = (u64, (String, (Option<u64>, Vec<Slot>)));

    #[test]
    fn row_codec_reads_back_exactly_its_own_bytes() {
        let row: Row = (1 << 40, ("P-12".into(), (Some(3), vec![Slot::B, Slot::S])));
        let bytes = row.to_row();
        assert_eq!(Row::from_row(&bytes), Ok(row));
        for length in 0..bytes.len() {
            assert!(
                Row::from_row(&bytes[..length]).is_err(),
                "read from {length} bytes"
            );
        }
        let longer = [bytes.as_slice(), &[0]].concat();
        assert_eq!(Row::from_row(&longer), Err("bytes after its end"));
    }

    #[test]
    fn an_option_has_two_forms_only() {
        assert_eq!(Option::<Slot>::from_row(&[0]), Ok(None));
        assert!(Option::<Slot>::from_row(&[2, 1]).is_err());
    }

    #[test]
    fn a_sum_of_any_64_bits_reads_back() {
        for number in [
            0,
            1,
            caucus::MAX_WRITTEN_COUNT,
            caucus::MAX_WRITTEN_COUNT + 1,
            u64::MAX,
        ] {
            let total = SumRow([number, 0, 0]);
            let county = CountyTotal {
                unit_count: 1,
                group_sums: vec![total],
            };
            assert_eq!(CountyTotal::from_row(&county.to_row()), Ok(county));
        }
    }
}

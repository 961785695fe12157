//! Finds the lengths of the shared strings of an .xls file, without decoding them (MS-XLS, section 2.5.293). A string may
//! continue in the next record.

/// The flags of a string: two bytes for each character, phonetic data, and runs of fonts.
const WIDE_FLAG: u8 = 0x01;
const PHONETIC_FLAG: u8 = 0x04;
const RUNS_FLAG: u8 = 0x08;

struct StringReader<'a> {
    current: &'a [u8],
    records: std::vec::IntoIter<&'a [u8]>,
}

/// The characters of each string in the bodies of these records. It ends at a damaged string.
pub(super) fn string_lengths(records: Vec<&[u8]>) -> impl Iterator<Item = usize> {
    let mut strings = StringReader {
        current: &[],
        records: records.into_iter(),
    };
    std::iter::from_fn(move || strings.next_length())
}

impl StringReader<'_> {
    fn next_length(&mut self) -> Option<usize> {
        while self.current.is_empty() {
            self.current = self.records.next()?;
        }
        let length = read_u16(self.current, 0);
        let flags = *self.current.get(2)?;
        self.skip(3)?;
        let mut trailing_bytes = 0_usize;
        if flags & RUNS_FLAG != 0 {
            trailing_bytes = read_u16(self.current, 0).saturating_mul(4);
            self.skip(2)?;
        }
        if flags & PHONETIC_FLAG != 0 {
            trailing_bytes = trailing_bytes.saturating_add(read_u32(self.current, 0));
            self.skip(4)?;
        }
        self.skip_characters(length, flags)?;
        self.skip(trailing_bytes)?;
        Some(length)
    }

    /// Each record that continues the characters states their width again.
    fn skip_characters(&mut self, mut remaining: usize, mut flags: u8) -> Option<()> {
        loop {
            let width = if flags & WIDE_FLAG == 0 { 1 } else { 2 };
            let in_record = remaining.min(self.current.len() / width);
            self.skip(in_record * width)?;
            remaining -= in_record;
            if remaining == 0 {
                return Some(());
            }
            let (first, rest) = self.records.next()?.split_first()?;
            flags = *first;
            self.current = rest;
        }
    }

    fn skip(&mut self, mut bytes: usize) -> Option<()> {
        while bytes > self.current.len() {
            bytes -= self.current.len();
            self.current = self.records.next()?;
        }
        self.current = self.current.get(bytes..)?;
        Some(())
    }
}

/// The number in the two bytes at this place; 0 beyond the end.
pub(super) fn read_u16(bytes: &[u8], offset: usize) -> usize {
    match bytes.get(offset..) {
        Some([low, high, ..]) => usize::from(u16::from_le_bytes([*low, *high])),
        _ => 0,
    }
}

pub(super) fn read_u32(bytes: &[u8], offset: usize) -> usize {
    read_u16(bytes, offset) | (read_u16(bytes, offset + 2) << 16)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn string_lengths_follow_a_string_into_the_next_record() {
        let records: Vec<&[u8]> = vec![
            b"\x02\0\x08\x01\0abRUNS\x03\0\0a",
            b"\x01b\0c\0\x01\0\x04\x02\0\0\0aP",
            b"P\x04\0\0abcd",
        ];
        assert_eq!(string_lengths(records).collect::<Vec<_>>(), [2, 3, 1, 4]);
    }
}

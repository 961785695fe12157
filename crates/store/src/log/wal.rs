//! Reads the write-ahead logs before RocksDB does, to find out whether flushed writes were lost.
//!
//! After a power cut, any part of the writes that were never fsynced may remain, in any order. A
//! bad disk also loses fsynced ones. RocksDB's recovery modes cannot tell the two apart: they skip
//! the rest of a block after a bad record, and silently pass over a sector of zeros. So every write
//! of the log records in its first bytes how much was on disk when it began ([`WalWatermark`]). This
//! module reads the files in RocksDB's format:
//! ```text
//! file    blocks of 32 KiB; what does not fit into a block continues in the next
//! record  check (4, little-endian) · length (2, little-endian) · type (1) · payload
//!         check = CRC-32C of type · payload, rotated right by 15 bits, plus 0xa282ead8
//! type    1 a whole write   2 the first part of one   3 a middle part   4 the last   9, 130 about the file
//! write   number of its first change (8, little-endian) · how many changes (4, little-endian) · changes
//!         a watermark comes before the changes: 0x03 · 17 · "s" · opened (8) · flushed (8), big-endian
//! ```
//! The changes are numbered without a gap. If some are missing and a later write says that they had
//! been flushed, they were acknowledged, and the disk has lost them. If no later write says so,
//! they were lazy saves that need not be durable, or a write whose fsync had not returned.
//!
//! Writes of releases without the watermark count as begun after everything before them had been
//! flushed.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use crate::error::Error;
use crate::files;

const BLOCK_BYTES: usize = 32 << 10;
const RECORD_HEADER_BYTES: usize = 7;
const CRC_MASK: u32 = 0xa282_ead8;
const WHOLE: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;
const RECORD_TYPES: [u8; 6] = [WHOLE, FIRST, MIDDLE, LAST, 9, 130];

/// What was certainly on disk when a write began, as numbers of changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WalWatermark {
    /// The last change that was found when the log was opened. Anything missing up to there was
    /// judged then.
    pub(super) last_at_open: u64,
    /// The last change that was fsynced.
    pub(super) flushed: u64,
}

impl WalWatermark {
    const BYTES: usize = 17;
    const TAG: u8 = b's';
    /// RocksDB's prefix for what a write carries in addition to its changes: a tag and the length.
    const PREFIX: [u8; 2] = [3, 17];

    /// The bytes that come before a write's changes.
    pub(super) fn to_bytes(self) -> [u8; Self::BYTES] {
        let mut bytes = [Self::TAG; Self::BYTES];
        let numbers = [self.last_at_open.to_be_bytes(), self.flushed.to_be_bytes()].concat();
        for (slot, byte) in bytes.iter_mut().skip(1).zip(numbers) {
            *slot = byte;
        }
        bytes
    }

    fn parse(changes: &[u8]) -> Option<Self> {
        let rest = changes.strip_prefix(&Self::PREFIX)?;
        let (opened, rest) = rest.strip_prefix(&[Self::TAG])?.split_first_chunk::<8>()?;
        let (flushed, _) = rest.split_first_chunk::<8>()?;
        Some(Self {
            last_at_open: u64::from_be_bytes(*opened),
            flushed: u64::from_be_bytes(*flushed),
        })
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum WalCondition {
    /// Every write follows the one before it. RocksDB judges how the last file ends.
    #[default]
    Intact,
    /// Something is missing before a complete write, and no write says that it had been flushed.
    Torn,
    /// The change with this number is missing, although it had been flushed.
    LostChange(u64),
}

/// Reads the write-ahead logs of the database in `folder`.
pub(super) fn check_condition(folder: &Path) -> Result<WalCondition, Error> {
    // Names are numbers of six digits or more, so a shorter name is older.
    let mut logs = files::list(folder)?;
    logs.retain(|file| file.extension().is_some_and(|extension| extension == "log"));
    logs.sort_by_key(|file| (file.as_os_str().len(), file.clone()));
    let mut reader = WalReader::default();
    let mut block = Vec::with_capacity(BLOCK_BYTES);
    for path in logs {
        let read_error = |error| Error::file("read", &path, error);
        let mut file = File::open(&path).map_err(read_error)?;
        reader.begin_file();
        loop {
            block.clear();
            let length = u64::try_from(BLOCK_BYTES).unwrap_or(u64::MAX);
            let read = file.by_ref().take(length).read_to_end(&mut block);
            if read.map_err(read_error)? == 0 {
                break;
            }
            reader.read_block(&block);
        }
    }
    Ok(reader.condition)
}

/// Follows the numbers of the changes through the files, oldest first.
#[derive(Debug, Default)]
struct WalReader {
    /// The last change before the first missing one; `None` where counting begins.
    complete_to: Option<u64>,
    /// The beginning of the write whose parts are being read.
    header: Option<Vec<u8>>,
    /// Whether this file has bytes that are no record, and whether such bytes come after its last
    /// complete write.
    has_garbage: bool,
    has_trailing_garbage: bool,
    condition: WalCondition,
}

impl WalReader {
    fn begin_file(&mut self) {
        if !self.has_trailing_garbage && self.header.is_none() {
            // RocksDB deletes the files that it no longer needs from the newest to the oldest, so
            // one may be missing between two that end cleanly. RocksDB itself knows from the next
            // one's head whether it was needed.
            self.complete_to = None;
        }
        self.header = None;
        self.has_garbage = false;
    }

    fn read_block(&mut self, block: &[u8]) {
        let mut rest = block;
        while rest.len() >= RECORD_HEADER_BYTES {
            let step = if let Some((kind, payload)) = parse_record(rest) {
                self.read_record(kind, payload);
                RECORD_HEADER_BYTES.saturating_add(payload.len())
            } else {
                // The length itself may be wrong, so the next record may begin anywhere.
                self.has_garbage = true;
                self.has_trailing_garbage = true;
                self.header = None;
                1
            };
            rest = rest.get(step..).unwrap_or_default();
        }
    }

    fn read_record(&mut self, kind: u8, payload: &[u8]) {
        let mut header = match kind {
            WHOLE | FIRST => Vec::with_capacity(WriteHeader::BYTES),
            MIDDLE | LAST => match self.header.take() {
                Some(header) => header,
                // The rest of a write whose beginning is missing.
                None => return,
            },
            _ => return,
        };
        let missing_bytes = WriteHeader::BYTES.saturating_sub(header.len());
        header.extend(payload.iter().take(missing_bytes));
        let is_complete = kind == WHOLE || kind == LAST;
        if is_complete || header.len() == WriteHeader::BYTES {
            self.check_write(&header, is_complete);
        }
        self.header = (!is_complete).then_some(header);
    }

    /// Compares a write with those before it, as soon as its head is known.
    fn check_write(&mut self, header: &[u8], is_complete: bool) {
        let Some(header) = WriteHeader::parse(header) else {
            return;
        };
        let previous_change = header.first_change.saturating_sub(1);
        let has_changes = header.change_count > 0;
        let watermark = header.watermark.unwrap_or(WalWatermark {
            last_at_open: 0,
            flushed: if has_changes { previous_change } else { 0 },
        });
        let complete_to = match self.complete_to {
            Some(complete_to) => complete_to,
            // If something before the first write is unreadable, at least the change before it is
            // missing.
            None if self.has_garbage => previous_change.saturating_sub(1),
            None => previous_change,
        };
        let complete_to = complete_to.max(watermark.last_at_open);
        let missing = (complete_to < previous_change).then(|| complete_to.saturating_add(1));
        self.condition = match missing {
            Some(missing) if missing <= watermark.flushed => WalCondition::LostChange(missing),
            Some(_) => WalCondition::Torn,
            None if self.has_garbage => WalCondition::Torn,
            None => WalCondition::Intact,
        };
        self.complete_to = Some(if is_complete && missing.is_none() {
            previous_change.saturating_add(header.change_count.into())
        } else {
            complete_to
        });
        if is_complete {
            self.has_trailing_garbage = false;
        }
    }
}

struct WriteHeader {
    first_change: u64,
    change_count: u32,
    watermark: Option<WalWatermark>,
}

impl WriteHeader {
    const BYTES: usize = 12 + WalWatermark::PREFIX.len() + WalWatermark::BYTES;

    fn parse(bytes: &[u8]) -> Option<Self> {
        let (first, rest) = bytes.split_first_chunk::<8>()?;
        let (changes, rest) = rest.split_first_chunk::<4>()?;
        Some(Self {
            first_change: u64::from_le_bytes(*first),
            change_count: u32::from_le_bytes(*changes),
            watermark: WalWatermark::parse(rest),
        })
    }
}

/// The type and the payload of the record at the start of `bytes`, if its checksum is right.
fn parse_record(bytes: &[u8]) -> Option<(u8, &[u8])> {
    let (check, rest) = bytes.split_first_chunk::<4>()?;
    let (length, checksummed_bytes) = rest.split_first_chunk::<2>()?;
    let kind = *checksummed_bytes.first()?;
    if !RECORD_TYPES.contains(&kind) {
        return None;
    }
    let end = usize::from(u16::from_le_bytes(*length)).checked_add(1)?;
    let checksummed_bytes = checksummed_bytes.get(..end)?;
    let masked = crc32c::crc32c(checksummed_bytes)
        .rotate_right(15)
        .wrapping_add(CRC_MASK);
    (u32::from_le_bytes(*check) == masked)
        .then(|| (kind, checksummed_bytes.get(1..).unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(kind: u8, payload: &[u8]) -> Vec<u8> {
        let mut covered = vec![kind];
        covered.extend_from_slice(payload);
        let sum = crc32c::crc32c(&covered)
            .rotate_right(15)
            .wrapping_add(CRC_MASK);
        let length = u16::try_from(payload.len()).unwrap();
        [&sum.to_le_bytes()[..], &length.to_le_bytes(), &covered].concat()
    }

    fn payload(first: u64, flushed: Option<u64>) -> Vec<u8> {
        let mut bytes = [&first.to_le_bytes()[..], &1_u32.to_le_bytes()].concat();
        if let Some(flushed) = flushed {
            let watermark = WalWatermark {
                last_at_open: 0,
                flushed,
            };
            bytes.extend(WalWatermark::PREFIX);
            bytes.extend(watermark.to_bytes());
        }
        bytes.extend([7; 40]);
        bytes
    }

    fn write(first: u64, flushed: u64) -> Vec<u8> {
        record(WHOLE, &payload(first, Some(flushed)))
    }

    fn condition(files: &[Vec<u8>]) -> WalCondition {
        let mut reader = WalReader::default();
        for file in files {
            reader.begin_file();
            for block in file.chunks(BLOCK_BYTES) {
                reader.read_block(block);
            }
        }
        reader.condition
    }

    #[test]
    fn the_sum_is_that_of_rfc_3720() {
        assert_eq!(crc32c::crc32c(&[0; 32]), 0x8a91_36aa);
    }

    #[test]
    fn a_watermark_comes_back_as_it_was() {
        let watermark = WalWatermark {
            last_at_open: 5,
            flushed: 1 << 40,
        };
        let bytes = [&WalWatermark::PREFIX[..], &watermark.to_bytes()].concat();
        assert_eq!(WalWatermark::parse(&bytes), Some(watermark));
        assert_eq!(WalWatermark::parse(&bytes[..18]), None);
        assert_eq!(WalWatermark::parse(&[5, 0, 1]), None);
    }

    /// Four writes, of which the first two were fsynced before the third began.
    #[test]
    fn damage_is_a_loss_where_a_later_write_knows_that_it_was_flushed() {
        let writes = [write(1, 0), write(2, 1), write(3, 2), write(4, 2)];
        let whole = writes.concat();
        assert_eq!(
            condition(std::slice::from_ref(&whole)),
            WalCondition::Intact
        );
        let length = writes[0].len();
        for offset in 0..whole.len() {
            let mut bad = whole.clone();
            bad[offset] ^= 0x20;
            let expected = match offset / length {
                0 => WalCondition::LostChange(1),
                1 => WalCondition::LostChange(2),
                2 => WalCondition::Torn,
                // RocksDB judges how the file ends.
                _ => WalCondition::Intact,
            };
            assert_eq!(condition(&[bad]), expected, "byte {offset}");
        }
    }

    #[test]
    fn a_sector_of_zeros_hides_nothing() {
        let lost = [write(1, 0), vec![0; 512], write(3, 2)].concat();
        assert_eq!(condition(&[lost]), WalCondition::LostChange(2));
        let with_gap = [write(1, 0), vec![0; 512], write(3, 1)].concat();
        assert_eq!(condition(&[with_gap]), WalCondition::Torn);
        let end = [write(1, 0), vec![0; 70_000]].concat();
        assert_eq!(condition(&[end]), WalCondition::Intact);
    }

    #[test]
    fn without_watermarks_every_later_write_says_that_all_before_it_was_flushed() {
        let legacy_write = |first| record(WHOLE, &payload(first, None));
        let whole = [legacy_write(1), legacy_write(2), legacy_write(3)].concat();
        assert_eq!(condition(&[whole]), WalCondition::Intact);
        let damaged = [legacy_write(1), vec![0; 512], legacy_write(3)].concat();
        assert_eq!(condition(&[damaged]), WalCondition::LostChange(2));
    }

    #[test]
    fn a_write_in_parts_counts_from_its_first_part_on() {
        let first = payload(3, Some(2));
        let second = payload(4, Some(2));
        let first_fragment = record(FIRST, &first[..20]);
        let middle = record(MIDDLE, &first[20..50]);
        let last = record(LAST, &first[50..]);
        let parts = [
            write(1, 0),
            write(2, 1),
            first_fragment.clone(),
            middle.clone(),
            last.clone(),
        ];
        let whole = [parts.concat(), record(WHOLE, &second)].concat();
        assert_eq!(condition(&[whole]), WalCondition::Intact);
        // The write never ended, but its beginning still says what had been flushed.
        let torn = [
            write(1, 0),
            vec![0; 512],
            first_fragment,
            middle,
            vec![0; 512],
            last,
        ]
        .concat();
        assert_eq!(condition(&[torn]), WalCondition::LostChange(2));
    }

    #[test]
    fn files_follow_one_another() {
        let files = |second| [[write(1, 0), vec![9; 100]].concat(), second];
        assert_eq!(condition(&files(write(2, 1))), WalCondition::Intact);
        assert_eq!(condition(&files(write(3, 1))), WalCondition::Torn);
        assert_eq!(condition(&files(write(3, 2))), WalCondition::LostChange(2));
        // A file in between is missing that was no longer needed.
        assert_eq!(condition(&[write(1, 0), write(9, 8)]), WalCondition::Intact);
    }

    #[test]
    fn wal_check_skips_records_from_before_the_last_opening() {
        let mut after = payload(9, Some(8));
        let watermark = WalWatermark {
            last_at_open: 8,
            flushed: 8,
        };
        after[14..31].copy_from_slice(&watermark.to_bytes());
        let files = [[write(1, 0), vec![9; 100]].concat(), record(WHOLE, &after)];
        assert_eq!(condition(&files), WalCondition::Intact);
    }
}

//! The frame around the files: POSIX ustar. Owner, time and mode are fixed, so a header follows from name
//! and size alone. A reader computes the header again and compares, so every byte of the file is checked.

/// Headers and contents fill whole blocks.
pub(super) const BLOCK_BYTES: usize = 512;

/// Two empty blocks end the file.
pub(super) const TRAILER: [u8; 2 * BLOCK_BYTES] = [0; 2 * BLOCK_BYTES];

/// The longest name of a file, in bytes; the longest path of a tile has under 40.
const MAX_NAME_BYTES: usize = 99;

/// The largest size that fits into eleven octal digits.
const MAX_SIZE: u64 = 0o777_7777_7777;

/// The block before a file; `None` if the name or the size does not fit into it.
fn header(name: &str, size: u64) -> Option<Vec<u8>> {
    if name.len() > MAX_NAME_BYTES || size > MAX_SIZE {
        return None;
    }
    let mut header = tar::Header::new_ustar();
    header.set_path(name).ok()?;
    header.set_entry_type(tar::EntryType::Regular);
    header.set_mode(0o644);
    header.set_uid(0);
    header.set_gid(0);
    header.set_size(size);
    header.set_cksum();
    // Stored backups have the checksum as GNU tar writes it: six digits, a zero byte and a blank.
    let checksum = &mut header.as_old_mut().cksum;
    checksum.rotate_left(1);
    checksum[7] = b' ';
    Some(header.as_bytes().to_vec())
}

/// A file with its header and its padding; `None` if the name or the size does not fit.
pub(super) fn frame(name: &str, bytes: &[u8]) -> Option<Vec<u8>> {
    let size = u64::try_from(bytes.len()).ok()?;
    Some([&header(name, size)?, bytes, TRAILER.get(..padding(size))?].concat())
}

/// A whole archive of texts, in memory; `None` if a name does not fit.
pub fn tar_of_texts(texts: &[(String, String)]) -> Option<Vec<u8>> {
    let mut archive = Vec::new();
    for (name, text) in texts {
        archive.extend(frame(name, text.as_bytes())?);
    }
    archive.extend(TRAILER);
    Some(archive)
}

/// The zeros that fill the last block of a file of this size.
pub(super) fn padding(size: u64) -> usize {
    let remainder = usize::try_from(size % 512).unwrap_or(0);
    BLOCK_BYTES.saturating_sub(remainder) % BLOCK_BYTES
}

/// The size in a header; `None` if it is not the header that [`header`] makes for this name.
pub(super) fn parse_size(block: &[u8], name: &str) -> Option<u64> {
    let digits = std::str::from_utf8(block.get(SIZE_FIELD)?).ok()?;
    let size = u64::from_str_radix(digits, 8).ok()?;
    (header(name, size)? == block).then_some(size)
}

/// Where the digits of the size are.
const SIZE_FIELD: std::ops::Range<usize> = 124..135;

#[cfg(test)]
mod tests {
    use super::*;

    /// The sum of the header of an empty file `a`, added up by hand: `a` 97; mode 4 zeros, 6, 4, 4 =
    /// 7 × 48 + 14 = 350; owner and group 7 × 48 each = 672; size and time 11 × 48 each = 1056; eight
    /// blanks 256; type 48; `ustar` 559; version 96. Together 3134, octal 6076.
    #[test]
    fn a_header_is_what_the_standard_says() {
        let block = header("a", 0).unwrap();
        assert_eq!(block.len(), BLOCK_BYTES);
        assert_eq!(&block[148..156], b"006076\0 ");
        assert_eq!(&block[257..265], b"ustar\x0000");
        assert_eq!(block[156], b'0');
    }

    #[test]
    fn a_size_is_read_only_from_the_very_header_that_states_it() {
        let block = header("tile/0/000", 8192).unwrap();
        assert_eq!(parse_size(&block, "tile/0/000"), Some(8192));
        assert_eq!(parse_size(&block, "tile/0/001"), None);
        for bit in 0..BLOCK_BYTES * 8 {
            let mut flipped = block.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(parse_size(&flipped, "tile/0/000"), None, "bit {bit}");
        }
    }

    #[test]
    fn contents_fill_whole_blocks() {
        let all = [(0, 0), (1, 511), (511, 1), (512, 0), (513, 511)];
        for (size, zeros) in all {
            assert_eq!(padding(size), zeros, "{size}");
        }
    }

    #[test]
    fn header_refuses_a_long_name_and_a_large_size() {
        assert!(header(&"n".repeat(100), 0).is_none());
        assert!(header("n", 1 << 33).is_none());
    }
}

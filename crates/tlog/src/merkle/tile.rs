//! The tree cut into files that never change: `c2sp.org/tlog-tiles`, addresses and contents.
//!
//! ```text
//! hash tile    = "tile/" level "/" number [".p/" width]       256 hashes of tree level 8 * level
//! entry bundle = "tile/entries/" number [".p/" width]         256 entries
//! number       = *("x" 3DIGIT "/") 3DIGIT                     in groups of three digits
//! width        = 1 to 255; without it 256
//! bundle       = *(length u16 big-endian, entry)
//! ```
//! A partial tile is the right edge of the tree at some size. Its content never changes either, because the
//! tree only grows. This module reads no files and no network, and verifies nothing. Readers of tiles must
//! check the result against a signed root.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use crate::merkle::{Hash, TreeSize};

/// The number of hashes in a full tile, and of entries in a full bundle.
pub const TILE_WIDTH: u16 = 256;

const TILE_HEIGHT: u32 = 8;

/// The highest level of tiles. Levels 0 to 6 cover every size that a signed text may state.
const MAX_LEVEL: u8 = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tile {
    /// Level 0 has the leaf hashes. Each level above has the nodes that are eight tree levels higher.
    pub level: u8,
    /// Its index on that level, from the left.
    pub index: u64,
    /// How many hashes it has: 1 to 256.
    pub width: u16,
}

/// A file of entries: the exact bytes of the leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EntryBundle {
    /// Its index, from the left.
    pub index: u64,
    /// How many entries it has: 1 to 256.
    pub width: u16,
}

impl Tile {
    /// The path of the tile, without a leading slash.
    pub fn path(&self) -> String {
        format!("tile/{}/{}", self.level, path_tail(self.index, self.width))
    }

    /// Reads exactly what [`Tile::path`] writes.
    pub fn parse(path: &str) -> Option<Self> {
        let (level, rest) = path.strip_prefix("tile/")?.split_once('/')?;
        let level: u8 = level.parse().ok().filter(|level| *level <= MAX_LEVEL)?;
        let (index, width) = parse_tail(rest)?;
        let tile = Self {
            level,
            index,
            width,
        };
        (tile.path() == path).then_some(tile)
    }

    /// Every tile of a tree of that size, level by level from the leaves, from left to right.
    pub fn all_of(size: TreeSize) -> Vec<Self> {
        (0..=MAX_LEVEL)
            .flat_map(|level| {
                split_into_tiles(node_count_at(level, size)).map(move |(index, width)| Self {
                    level,
                    index,
                    width,
                })
            })
            .collect()
    }

    /// Whether a tree of that size has all hashes of this tile. Then the tile's content is final.
    pub fn is_within_tree(&self, size: TreeSize) -> bool {
        (1..=TILE_WIDTH).contains(&self.width)
            && self.level <= MAX_LEVEL
            && ends_within(self.index, self.width, node_count_at(self.level, size))
    }

    /// The tree nodes in this tile, by tree level and index, from left to right.
    pub fn nodes(&self) -> impl Iterator<Item = (u8, u64)> + use<> {
        let height = u32::from(self.level).saturating_mul(TILE_HEIGHT);
        let level = u8::try_from(height).unwrap_or(u8::MAX);
        item_range(self.index, self.width).map(move |index| (level, index))
    }

    pub fn encode(hashes: &[Hash]) -> Vec<u8> {
        hashes.iter().flat_map(|hash| *hash.as_bytes()).collect()
    }

    /// The hashes in the tile's bytes. `None` unless there are exactly `width` of them.
    pub fn decode(&self, bytes: &[u8]) -> Option<Vec<Hash>> {
        let (hashes, rest) = bytes.as_chunks::<32>();
        let is_exact = rest.is_empty() && hashes.len() == usize::from(self.width);
        is_exact.then(|| hashes.iter().copied().map(Hash::from_bytes).collect())
    }
}

impl EntryBundle {
    /// The path of the bundle, without a leading slash.
    pub fn path(&self) -> String {
        format!("tile/entries/{}", path_tail(self.index, self.width))
    }

    /// Reads exactly what [`EntryBundle::path`] writes.
    pub fn parse(path: &str) -> Option<Self> {
        let (index, width) = parse_tail(path.strip_prefix("tile/entries/")?)?;
        let bundle = Self { index, width };
        (bundle.path() == path).then_some(bundle)
    }

    /// Every bundle of a tree of that size, from left to right.
    pub fn all_of(size: TreeSize) -> Vec<Self> {
        split_into_tiles(size.get())
            .map(|(index, width)| Self { index, width })
            .collect()
    }

    pub fn is_within_tree(&self, size: TreeSize) -> bool {
        (1..=TILE_WIDTH).contains(&self.width) && ends_within(self.index, self.width, size.get())
    }

    pub fn leaves(&self) -> Range<u64> {
        item_range(self.index, self.width)
    }

    /// The bundle's bytes. `None` if an entry is too long for the two bytes of its length.
    pub fn encode<'e>(entries: impl IntoIterator<Item = &'e [u8]>) -> Option<Vec<u8>> {
        let mut bytes = Vec::new();
        for entry in entries {
            bytes.extend_from_slice(&u16::try_from(entry.len()).ok()?.to_be_bytes());
            bytes.extend_from_slice(entry);
        }
        Some(bytes)
    }

    /// The entries in the bundle's bytes. `None` unless there are exactly `width` of them and nothing
    /// follows.
    pub fn decode<'b>(&self, bytes: &'b [u8]) -> Option<Vec<&'b [u8]>> {
        let mut rest = bytes;
        let entries = (0..self.width)
            .map(|_| {
                let (length, tail) = rest.split_first_chunk()?;
                let length = usize::from(u16::from_be_bytes(*length));
                let (entry, tail) = tail.split_at_checked(length)?;
                rest = tail;
                Some(entry)
            })
            .collect::<Option<Vec<_>>>()?;
        rest.is_empty().then_some(entries)
    }
}

/// The number of complete nodes of a tree on the level at which tiles of `level` begin.
fn node_count_at(level: u8, size: TreeSize) -> u64 {
    let height = u32::from(level).saturating_mul(TILE_HEIGHT);
    size.get().checked_shr(height).unwrap_or(0)
}

/// Splits `count` items into pieces of 256. The last piece has the rest.
fn split_into_tiles(count: u64) -> impl Iterator<Item = (u64, u16)> {
    let full = count >> TILE_HEIGHT;
    let remainder = u16::try_from(count & u64::from(TILE_WIDTH).saturating_sub(1)).unwrap_or(0);
    let last = (remainder > 0).then_some((full, remainder));
    (0..full).map(|index| (index, TILE_WIDTH)).chain(last)
}

/// Whether `count` items reach the end of this piece.
fn ends_within(index: u64, width: u16, count: u64) -> bool {
    index
        .checked_mul(u64::from(TILE_WIDTH))
        .and_then(|first| first.checked_add(u64::from(width)))
        .is_some_and(|end| end <= count)
}

fn item_range(index: u64, width: u16) -> Range<u64> {
    let first = index.saturating_mul(u64::from(TILE_WIDTH));
    first..first.saturating_add(u64::from(width))
}

/// The number in groups of three digits, with an `x` before all but the last, and the width of a partial
/// tile.
fn path_tail(index: u64, width: u16) -> String {
    let mut path = format!("{:03}", index % 1_000);
    let mut rest = index / 1_000;
    while rest > 0 {
        path = format!("x{:03}/{path}", rest % 1_000);
        rest /= 1_000;
    }
    if width < TILE_WIDTH {
        path = format!("{path}.p/{width}");
    }
    path
}

fn parse_tail(text: &str) -> Option<(u64, u16)> {
    let (number, width) = match text.split_once(".p/") {
        None => (text, TILE_WIDTH),
        Some((number, width)) => {
            let width = width.parse::<u16>().ok();
            (number, width.filter(|it| (1..TILE_WIDTH).contains(it))?)
        }
    };
    let mut index = 0_u64;
    for group in number.split('/') {
        let digits = group.strip_prefix('x').unwrap_or(group);
        let is_group = digits.len() == 3 && digits.bytes().all(|digit| digit.is_ascii_digit());
        let value: u64 = digits.parse().ok().filter(|_| is_group)?;
        index = index.checked_mul(1_000)?.checked_add(value)?;
    }
    // No tree has a piece whose items cannot be numbered.
    ends_within(index, width, u64::MAX).then_some((index, width))
}

//! Reads a backup from its first byte to its last. Each file is checked against its hash in the
//! inventory, and each byte between the files against the only value that it can have. Errors name the
//! damaged part. Gzip-compressed backups can be read directly.

use std::fs::File;
use std::io::ErrorKind::{InvalidData, InvalidInput, UnexpectedEof};
use std::io::{self, BufRead as _, BufReader, Read};
use std::path::Path;

use cluster_client::Exit;
use cluster_client::bundle::LARGEST_FILE;
use flate2::bufread::MultiGzDecoder;
use tlog::sha256;

use super::inventory::{INVENTORY, Inventory, ListedFile};
use super::tar::{self, BLOCK_BYTES};
use crate::auditor::log::folder::{BUNDLE_FOLDER, CHECKPOINT_FILE, Folder, TILE_PREFIX};

/// The largest inventory: that of a hundred million leaves.
const MAX_INVENTORY_BYTES: u64 = 128 << 20;

#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    #[error(transparent)]
    Disk(#[from] io::Error),
    #[error("{part}: {damage}")]
    Damaged { part: String, damage: Damage },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Damage {
    #[error("the backup is cut off here")]
    Truncated,
    #[error("the bytes before its contents are damaged")]
    Header,
    /// A part that nobody has signed is not as it was saved, or the backup cannot be decompressed.
    #[error("its contents differ from those that were saved")]
    Contents,
    /// The checkpoint, a tile or a file of the bundle does not have the hash that is in the inventory.
    #[error("its contents differ from those that were saved")]
    SignedContents,
    /// The rest of its last block is not empty.
    #[error("the bytes after its contents are damaged")]
    Padding,
    #[error("it is damaged, or this is not a backup of this version")]
    Inventory,
    #[error("there are more bytes after the end of the backup")]
    TrailingBytes,
}

impl Damage {
    /// Only signed content that is wrong is invalid. After other damage the log may still be valid.
    pub const fn exit(self) -> Exit {
        match self {
            Self::SignedContents => Exit::Invalid,
            Self::Truncated
            | Self::Header
            | Self::Contents
            | Self::Padding
            | Self::Inventory
            | Self::TrailingBytes => Exit::CannotVerify,
        }
    }

    fn of_changed_file(path: &str) -> Self {
        let signed_parts = [CHECKPOINT_FILE, TILE_PREFIX, BUNDLE_FOLDER];
        if signed_parts.iter().any(|part| path.starts_with(part)) {
            Self::SignedContents
        } else {
            Self::Contents
        }
    }
}

/// Reads all of a backup, into a folder in memory if one is given. If it fails, that folder must not be used.
pub fn read(file: &Path, destination: Option<&Folder>) -> Result<Inventory, ReadError> {
    let mut reader = Reader::open(file)?;
    let inventory = reader.inventory()?;
    for item in &inventory.files {
        let bytes = reader.item(item)?;
        if let Some(folder) = destination {
            folder.write(&item.path, &bytes)?;
        }
    }
    let trailer = reader.read_bytes(TRAILER_NAME, tar::TRAILER.len())?;
    if trailer != tar::TRAILER {
        return Err(damaged(TRAILER_NAME, Damage::Contents));
    }
    if reader.0.take(1).read_to_end(&mut Vec::new())? > 0 {
        return Err(damaged(TRAILER_NAME, Damage::TrailingBytes));
    }
    Ok(inventory)
}

/// Reads a backup's inventory, and none of the files after it.
pub fn read_inventory(file: &Path) -> Result<Inventory, ReadError> {
    Reader::open(file)?.inventory()
}

const TRAILER_NAME: &str = "end";

const GZIP_MAGIC: &[u8] = &[0x1f, 0x8b];

/// The bytes that were saved, decompressed if necessary.
struct Reader(Box<dyn Read>);

impl Reader {
    fn open(file: &Path) -> io::Result<Self> {
        let mut input = BufReader::with_capacity(1 << 20, File::open(file)?);
        if input.fill_buf()?.starts_with(GZIP_MAGIC) {
            let decoder = MultiGzDecoder::new(input);
            return Ok(Self(Box::new(BufReader::with_capacity(1 << 20, decoder))));
        }
        Ok(Self(Box::new(input)))
    }

    fn inventory(&mut self) -> Result<Inventory, ReadError> {
        let size = self.header(INVENTORY, None)?;
        if size > MAX_INVENTORY_BYTES {
            return Err(damaged(INVENTORY, Damage::Inventory));
        }
        let text = String::from_utf8(self.contents(INVENTORY, size)?).ok();
        let inventory = text.as_deref().and_then(Inventory::parse);
        inventory.ok_or_else(|| damaged(INVENTORY, Damage::Inventory))
    }

    fn item(&mut self, item: &ListedFile) -> Result<Vec<u8>, ReadError> {
        if item.byte_count > LARGEST_FILE {
            return Err(damaged(&item.path, Damage::Contents));
        }
        self.header(&item.path, Some(item.byte_count))?;
        let bytes = self.contents(&item.path, item.byte_count)?;
        if sha256(&bytes) != item.hash {
            return Err(damaged(&item.path, Damage::of_changed_file(&item.path)));
        }
        Ok(bytes)
    }

    /// The size in the next header, which must be the header of this part.
    fn header(&mut self, name: &str, size: Option<u64>) -> Result<u64, ReadError> {
        let block = self.read_bytes(name, BLOCK_BYTES)?;
        tar::parse_size(&block, name)
            .filter(|stored_size| size.is_none_or(|size| size == *stored_size))
            .ok_or_else(|| damaged(name, Damage::Header))
    }

    fn contents(&mut self, name: &str, size: u64) -> Result<Vec<u8>, ReadError> {
        let bytes = self.read_bytes(name, usize::try_from(size).unwrap_or(usize::MAX))?;
        let padding = self.read_bytes(name, tar::padding(size))?;
        if padding.iter().any(|byte| *byte != 0) {
            return Err(damaged(name, Damage::Padding));
        }
        Ok(bytes)
    }

    fn read_bytes(&mut self, name: &str, length: usize) -> Result<Vec<u8>, ReadError> {
        let mut bytes = Vec::new();
        let limit = u64::try_from(length).unwrap_or(u64::MAX);
        let damage = match (&mut self.0).take(limit).read_to_end(&mut bytes) {
            Ok(length_read) if length_read == length => return Ok(bytes),
            Ok(_) => Damage::Truncated,
            // In a compressed backup, the decoder reports damage and an early end.
            Err(error) if error.kind() == UnexpectedEof => Damage::Truncated,
            Err(error) if matches!(error.kind(), InvalidInput | InvalidData) => Damage::Contents,
            Err(error) => return Err(error.into()),
        };
        Err(damaged(name, damage))
    }
}

fn damaged(name: &str, damage: Damage) -> ReadError {
    let part = format!("`{name}`");
    ReadError::Damaged { part, damage }
}

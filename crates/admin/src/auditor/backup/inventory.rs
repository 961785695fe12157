//! The inventory at the beginning of a backup.
//!
//! ```text
//! tally backup 1
//! election <id>
//! kind live|rehearsal
//! genesis <hash>
//! origin <origin>
//! manifest <version in force at the checkpoint>
//! taken <seconds since 1970>
//! leaves <number>
//! root <hash>
//! level receipt|final
//! file <bytes> <hash> <path>      one for each file after it, in order of the paths
//! inventory <hash of all lines above>
//! ```
//!
//! The last line detects accidents, not forgery: anyone who changes the inventory can compute the line
//! again. A forger cannot make the checkpoint, so the checkpoint is trusted and not the inventory.

use caucus::ElectionId;
use receipt::{ElectionKind, ReceiptLevel};
use tlog::{Hash, Origin, TreeSize, UnixSeconds, b64, parse_decimal, sha256};

pub const INVENTORY: &str = "inventory";

const FIRST_LINE: &str = "tally backup 1";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inventory {
    pub election: ElectionId,
    pub kind: ElectionKind,
    /// The hash of its first manifest.
    pub genesis: Hash,
    pub origin: Origin,
    /// The manifest version in force at the checkpoint.
    pub manifest_version: u64,
    /// When it was taken, by the clock of the machine that took it.
    pub taken_at: UnixSeconds,
    /// How many leaves the checkpoint covers.
    pub leaf_count: TreeSize,
    pub root: Hash,
    /// The level that the checkpoint's cosignatures reach.
    pub level: ReceiptLevel,
    /// Every other file, ascending by path.
    pub files: Vec<ListedFile>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedFile {
    /// Its path, which stays inside the folder it is unpacked into.
    pub path: String,
    pub byte_count: u64,
    pub hash: Hash,
}

impl Inventory {
    pub fn text(&self) -> String {
        let mut lines = vec![
            FIRST_LINE.to_owned(),
            format!("election {}", self.election),
            format!("kind {}", self.kind),
            format!("genesis {}", b64::encode_hash(&self.genesis)),
            format!("origin {}", self.origin),
            format!("manifest {}", self.manifest_version),
            format!("taken {}", self.taken_at.get()),
            format!("leaves {}", self.leaf_count),
            format!("root {}", b64::encode_hash(&self.root)),
            format!("level {}", self.level),
        ];
        for file in &self.files {
            let hash = b64::encode_hash(&file.hash);
            lines.push(format!("file {} {hash} {}", file.byte_count, file.path));
        }
        let text = lines.join("\n") + "\n";
        let checksum = b64::encode_hash(&sha256(text.as_bytes()));
        format!("{text}{INVENTORY} {checksum}\n")
    }

    /// Parses a text that [`Inventory::text`] made, and no other.
    pub fn parse(text: &str) -> Option<Self> {
        // The comparison at the end checks the first line, and the last.
        let mut lines = text.lines().skip(1);
        let mut value = |keyword: &str| lines.next()?.strip_prefix(keyword)?.strip_prefix(' ');
        let mut inventory = Self {
            election: ElectionId::parse(value("election")?).ok()?,
            kind: ElectionKind::parse(value("kind")?)?,
            genesis: b64::decode_hash(value("genesis")?)?,
            origin: Origin::parse(value("origin")?).ok()?,
            manifest_version: parse_decimal(value("manifest")?)?,
            taken_at: UnixSeconds::new(parse_decimal(value("taken")?)?),
            leaf_count: TreeSize::new(parse_decimal(value("leaves")?)?),
            root: b64::decode_hash(value("root")?)?,
            level: ReceiptLevel::parse(value("level")?)?,
            files: Vec::new(),
        };
        for item in lines.filter_map(|line| line.strip_prefix("file ")) {
            inventory.files.push(parse_item(item)?);
        }
        let is_sorted = inventory.files.is_sorted_by(|a, b| a.path < b.path);
        (is_sorted && inventory.text() == text).then_some(inventory)
    }

    /// Of two backups of one election, the better one has the higher rank. A recovered log has a later manifest, and
    /// may be shorter than the one that it continues.
    pub const fn rank(&self) -> (u64, TreeSize) {
        (self.manifest_version, self.leaf_count)
    }

    pub fn total_bytes(&self) -> u64 {
        let sizes = self.files.iter().map(|item| item.byte_count);
        sizes.fold(0, u64::saturating_add)
    }
}

fn parse_item(text: &str) -> Option<ListedFile> {
    let (bytes, rest) = text.split_once(' ')?;
    let (hash, path) = rest.split_once(' ')?;
    is_safe_path(path).then_some(())?;
    Some(ListedFile {
        path: path.to_owned(),
        byte_count: parse_decimal(bytes)?,
        hash: b64::decode_hash(hash)?,
    })
}

/// Whether a path leads to a file below the folder into which it is unpacked, wherever that folder is.
fn is_safe_path(path: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    let is_safe =
        |part: &str| !part.is_empty() && !part.starts_with('.') && part.bytes().all(is_plain);
    path != INVENTORY && path.split('/').all(is_safe)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn inventory() -> Inventory {
        let item = |path: &str| ListedFile {
            path: path.to_owned(),
            byte_count: 7,
            hash: sha256(path.as_bytes()),
        };
        Inventory {
            election: ElectionId::parse("rehearsal-2028").unwrap(),
            kind: ElectionKind::Rehearsal,
            genesis: sha256(b"genesis"),
            origin: Origin::parse_election("tally.example/caucus").unwrap(),
            manifest_version: 2,
            taken_at: UnixSeconds::new(1_800_000_000),
            leaf_count: TreeSize::new(12),
            root: sha256(b"root"),
            level: ReceiptLevel::Final,
            files: vec![item("bundle/roster.txt"), item("checkpoint")],
        }
    }

    #[test]
    fn inventory_parses_its_own_text() {
        assert_eq!(Inventory::parse(&inventory().text()), Some(inventory()));
    }

    #[test]
    fn no_flipped_bit_is_read() {
        let text = inventory().text().into_bytes();
        for bit in 0..text.len() * 8 {
            let mut flipped = text.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            let inventory = String::from_utf8(flipped)
                .ok()
                .and_then(|text| Inventory::parse(&text));
            assert_eq!(inventory, None, "bit {bit}");
        }
    }

    #[test]
    fn no_path_leads_out_of_the_folder() {
        for path in ["a", "tile/0/x001/234.p/5", "bundle/policy.final.txt"] {
            assert!(is_safe_path(path), "{path}");
        }
        for path in [
            "",
            "/a",
            "a/",
            "../a",
            "a/../b",
            "a//b",
            ".a",
            "a\\b",
            "a b",
            "ä",
            "inventory",
        ] {
            assert!(!is_safe_path(path), "{path}");
        }
    }

    #[test]
    fn files_out_of_order_or_twice_are_no_inventory() {
        let mut reversed = inventory();
        reversed.files.reverse();
        assert_eq!(Inventory::parse(&reversed.text()), None);
        let mut duplicate_inventory = inventory();
        duplicate_inventory.files = [
            duplicate_inventory.files[0].clone(),
            duplicate_inventory.files[0].clone(),
        ]
        .to_vec();
        assert_eq!(Inventory::parse(&duplicate_inventory.text()), None);
    }
}

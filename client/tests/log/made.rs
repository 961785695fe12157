//! Generates logs from a seed: the leaves of a night, and folders with the files that a cluster
//! would publish.

use std::collections::BTreeMap;
use std::path::Path;

use admin::auditor::log::archive::Archive;
use admin::auditor::log::folder::{CHECKPOINT_FILE, Folder};
use admin::auditor::log::hashes::HashTree;
use caucus::{ColumnId, UnitId, Worksheet};
use receipt::{Bundle, Election};
use testkit::{Fixture, Night, NightSize};
use tlog::{EntryBundle, LeafHash, SignedCheckpoint, Tile, TreeSize, leaf_hash};

/// The nodes that cosign: exactly a majority of three.
pub(crate) const COSIGNERS: [u64; 2] = [1, 2];

/// Creates an election with this many units.
pub(crate) fn fixture(units: u64) -> Fixture {
    Fixture::new(Night::generate(7, &NightSize::with_units(units)), 3, 7)
}

pub(crate) fn election(fixture: &Fixture) -> Election {
    Election::open(&fixture.bundle(), fixture.fingerprint()).unwrap()
}

/// Calls `visit` with `count` leaves in order: the manifest, every unit's report, and then repeated
/// corrections of every unit.
pub(crate) fn for_each_leaf(fixture: &Fixture, count: u64, mut visit: impl FnMut(&[u8])) {
    visit(fixture.manifest_note.bytes());
    let mut heads: BTreeMap<UnitId, LeafHash> = BTreeMap::new();
    let mut leaf_count = 1;
    for seq in 1.. {
        for report in &fixture.night.reports {
            if leaf_count >= count {
                return;
            }
            let sheet = sheet_of(&report.worksheet, seq);
            let before = heads.get(&report.unit).copied();
            let note = fixture.report_note(&report.unit, sheet, seq, before);
            heads.insert(report.unit.clone(), note.leaf_hash());
            visit(note.bytes());
            leaf_count += 1;
        }
    }
}

/// The sheet for odd sequence numbers, and the same sheet without a final alignment for even ones.
fn sheet_of(first: &Worksheet, seq: u64) -> Worksheet {
    let sheet = first.clone();
    if seq.is_multiple_of(2) {
        let cells = first.column(ColumnId::FINAL).iter();
        return sheet.with(cells.map(|(cell, _)| (cell.clone(), 0)));
    }
    sheet
}

/// Writes leaves into a folder. When it is finished, the folder has the files that a cluster would
/// publish.
pub(crate) struct Writer {
    folder: Folder,
    tree: HashTree,
    pending: Vec<Vec<u8>>,
}

impl Writer {
    pub(crate) fn at(path: &Path) -> Writer {
        Writer {
            folder: Folder::at(path),
            tree: HashTree::new(),
            pending: Vec::new(),
        }
    }

    pub(crate) fn push(&mut self, entry: &[u8]) {
        self.tree.push(leaf_hash(entry));
        self.pending.push(entry.to_vec());
        if self.pending.len() == 256 {
            self.flush();
        }
    }

    fn flush(&mut self) {
        let Ok(width @ 1..) = u16::try_from(self.pending.len()) else {
            return;
        };
        let index = (self.tree.size().get() - 1) / 256;
        let bundle = EntryBundle { index, width };
        let bytes = EntryBundle::encode(self.pending.iter().map(Vec::as_slice)).unwrap();
        self.folder.write(&bundle.path(), &bytes).unwrap();
        self.pending.clear();
    }

    /// Writes the last tiles, the checkpoint and the bundle.
    pub(crate) fn finish(self, fixture: &Fixture) -> SignedCheckpoint {
        self.finish_as(fixture, &COSIGNERS, &fixture.bundle(), &election(fixture))
    }

    /// Like [`Self::finish`], with later manifest versions and other cosigning nodes.
    pub(crate) fn finish_as(
        mut self,
        fixture: &Fixture,
        cosigners: &[u64],
        bundle: &Bundle,
        election: &Election,
    ) -> SignedCheckpoint {
        self.flush();
        let size = self.tree.size();
        for tile in Tile::all_of(size) {
            let bytes = Tile::encode(self.tree.tile(&tile).unwrap());
            self.folder.write(&tile.path(), &bytes).unwrap();
        }
        let root = self.tree.root_at(size).unwrap();
        let signed = fixture.checkpoint(size, root, cosigners);
        self.folder
            .write(CHECKPOINT_FILE, &signed.to_bytes())
            .unwrap();
        let archive = Archive::open(self.folder).unwrap();
        archive.write_bundle(bundle, election).unwrap();
        signed
    }
}

/// Writes a folder with the first `count` leaves.
pub(crate) fn write_log(fixture: &Fixture, count: u64, path: &Path) -> SignedCheckpoint {
    let mut writer = Writer::at(path);
    for_each_leaf(fixture, count, |entry| writer.push(entry));
    assert_eq!(writer.tree.size(), TreeSize::new(count));
    writer.finish(fixture)
}

//! A simulated disk that distinguishes durable data from data that is not durable yet.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::power::journal::Record;

/// A torn write is cut at the boundary of a sector.
const SECTOR: usize = 512;

/// What a power cut leaves of the data that was not durable.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SurvivingData {
    Nothing,
    /// The first half of each file's changes, and all names.
    Prefix,
    /// All but the second half of each file's last write, and all names.
    Torn,
    /// A random selection of each file's sectors, and all names. The number is the seed.
    Scattered(u64),
    /// Everything: the process was killed, but the power stayed on.
    All,
}

/// Names and files as the process sees them, and as they are durable.
#[derive(Debug, Default)]
pub(crate) struct Disk {
    files: Vec<Content>,
    names: BTreeMap<PathBuf, usize>,
    durable_names: BTreeMap<PathBuf, usize>,
}

#[derive(Debug, Default)]
struct Content {
    durable: Vec<u8>,
    pending: Vec<Change>,
}

#[derive(Debug, Clone)]
enum Change {
    Write(usize, Vec<u8>),
    Cut(usize),
}

impl Change {
    fn apply(&self, bytes: &mut Vec<u8>) {
        match self {
            Change::Write(offset, data) => {
                let end = offset + data.len();
                if bytes.len() < end {
                    bytes.resize(end, 0);
                }
                bytes[*offset..end].copy_from_slice(data);
            }
            Change::Cut(length) => bytes.resize(*length, 0),
        }
    }

    /// The part that remains if the write is torn.
    fn torn(&self) -> Change {
        match self {
            Change::Write(offset, data) => {
                let surviving_bytes = (data.len() / 2)
                    .next_multiple_of(SECTOR)
                    .min(data.len() - 1);
                Change::Write(*offset, data[..surviving_bytes].to_vec())
            }
            Change::Cut(length) => Change::Cut(*length),
        }
    }
}

impl Disk {
    /// A disk on which the files of `folder`, one level of folders in it included, are durable.
    pub(crate) fn from_folder(folder: &Path) -> io::Result<Self> {
        let mut disk = Self::default();
        let mut folders = vec![folder.to_owned()];
        while let Some(folder) = folders.pop() {
            for entry in fs::read_dir(folder)? {
                let path = entry?.path();
                if path.is_dir() {
                    folders.push(path);
                    continue;
                }
                disk.durable_names.insert(path.clone(), disk.files.len());
                disk.names.insert(path.clone(), disk.files.len());
                disk.files.push(Content {
                    durable: fs::read(path)?,
                    pending: Vec::new(),
                });
            }
        }
        Ok(disk)
    }

    pub(crate) fn apply(&mut self, record: &Record) {
        match record {
            Record::Created(path) => {
                self.names.insert(path.clone(), self.files.len());
                self.files.push(Content::default());
            }
            Record::Written(path, offset, data) => {
                self.change(path, Change::Write(*offset, data.clone()));
            }
            Record::Resized(path, length) => self.change(path, Change::Cut(*length)),
            Record::Renamed(from, to) => {
                if let Some(file) = self.names.remove(from) {
                    self.names.insert(to.clone(), file);
                }
            }
            Record::Unlinked(path) => {
                self.names.remove(path);
            }
            Record::Synced(path) => self.sync(path),
            Record::Stdout(_) => {}
        }
    }

    fn change(&mut self, path: &Path, change: Change) {
        if let Some(file) = self.names.get(path) {
            self.files[*file].pending.push(change);
        }
    }

    fn sync(&mut self, path: &Path) {
        if let Some(file) = self.names.get(path) {
            let Content { durable, pending } = &mut self.files[*file];
            for change in pending.drain(..) {
                change.apply(durable);
            }
            return;
        }
        // It is a directory, whose current names become durable.
        let is_inside = |name: &Path| name.parent() == Some(path);
        self.durable_names.retain(|name, _| !is_inside(name));
        let current_names = self.names.iter().filter(|(name, _)| is_inside(name));
        self.durable_names
            .extend(current_names.map(|(name, file)| (name.clone(), *file)));
    }

    /// Writes the disk as a power cut at this moment leaves it.
    pub(crate) fn write_image(
        &self,
        surviving: SurvivingData,
        root: &Path,
        to: &Path,
    ) -> io::Result<()> {
        let names = match surviving {
            SurvivingData::Nothing => &self.durable_names,
            SurvivingData::Prefix
            | SurvivingData::Torn
            | SurvivingData::Scattered(_)
            | SurvivingData::All => &self.names,
        };
        fs::create_dir_all(to)?;
        for (name, file) in names {
            let Ok(relative_path) = name.strip_prefix(root) else {
                continue;
            };
            let target = to.join(relative_path);
            if let Some(folder) = target.parent() {
                fs::create_dir_all(folder)?;
            }
            fs::write(target, self.files[*file].after_power_cut(surviving))?;
        }
        Ok(())
    }
}

impl Content {
    fn after_power_cut(&self, surviving: SurvivingData) -> Vec<u8> {
        let mut bytes = self.durable.clone();
        match (surviving, self.pending.split_last()) {
            (SurvivingData::Nothing, _) | (_, None) => {}
            (SurvivingData::Prefix, Some(_)) => {
                for change in &self.pending[..self.pending.len() / 2] {
                    change.apply(&mut bytes);
                }
            }
            (SurvivingData::Torn, Some((last, before))) => {
                for change in before {
                    change.apply(&mut bytes);
                }
                last.torn().apply(&mut bytes);
            }
            (SurvivingData::All | SurvivingData::Scattered(_), Some(_)) => {
                for change in &self.pending {
                    change.apply(&mut bytes);
                }
            }
        }
        if let SurvivingData::Scattered(seed) = surviving {
            let mut old = self.durable.clone();
            old.resize(bytes.len(), 0);
            let sectors = bytes.chunks_mut(SECTOR).zip(old.chunks(SECTOR));
            for (number, (new, old)) in (0..).zip(sectors) {
                if !survives(seed, number) {
                    new.copy_from_slice(old);
                }
            }
        }
        bytes
    }
}

/// Whether a sector was written before the power failed: two of three are.
fn survives(seed: u64, sector: u64) -> bool {
    let mixed = (seed << 32 | sector).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    !((mixed ^ (mixed >> 31)).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 32).is_multiple_of(3)
}

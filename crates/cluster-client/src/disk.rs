//! One directory for the outbox, and the functions that make a file durable.
//!
//! Tests implement the trait to simulate power cuts. The power may fail between any two of its calls, and
//! what was not synced may then be lost, torn or complete.

use std::fs::File;
use std::io::{self, Read as _, Write};
use std::path::{Path, PathBuf};

use files::whole::{self, UNFINISHED};

/// A flat directory of files.
pub trait Disk {
    /// Names of all files, in no particular order.
    fn list(&self) -> io::Result<Vec<String>>;
    fn read(&self, name: &str) -> io::Result<Vec<u8>>;
    /// Writes a file that did not exist. It may be torn or missing after a power cut.
    fn create(&self, name: &str, bytes: &[u8]) -> io::Result<()>;
    /// Makes the bytes of a file durable, though not yet its name.
    fn sync(&self, name: &str) -> io::Result<()>;
    /// Gives a file its name in one step, replacing what had that name.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;
    fn remove(&self, name: &str) -> io::Result<()>;
    /// Makes names durable: creations, renames and removals before this call.
    fn sync_directory(&self) -> io::Result<()>;
}

/// Writes `bytes` to the file `name` durably. After a power cut there is either the old file or the whole
/// new one. After this function has returned, there is the new one.
pub fn write_durably(disk: &impl Disk, name: &str, bytes: &[u8]) -> io::Result<()> {
    let temporary = format!("{name}{UNFINISHED}");
    match disk.remove(&temporary) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        Ok(()) | Err(_) => {}
    }
    disk.create(&temporary, bytes)
        .and_then(|()| disk.sync(&temporary))
        .and_then(|()| disk.rename(&temporary, name))
        .inspect_err(|_| drop(disk.remove(&temporary)))?;
    // From here on the file survives. The screen then says "safe here".
    disk.sync_directory()
}

/// Reads a file; `None` if it does not exist.
pub fn read_if_any(disk: &impl Disk, name: &str) -> io::Result<Option<Vec<u8>>> {
    match disk.read(name) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

#[derive(Debug, Clone)]
pub struct Directory {
    path: PathBuf,
}

impl Directory {
    /// Opens a directory, and creates it and its parents if they are missing. New directories are made
    /// durable, because a note is not safe in a directory that a power cut removes.
    pub fn open(path: &Path) -> io::Result<Directory> {
        let path = std::path::absolute(path)?;
        whole::create_folder(&path)?;
        Ok(Directory { path })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }
}

impl Disk for Directory {
    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(&self.path)? {
            let entry = entry?;
            if entry.file_type()?.is_file()
                && let Some(name) = entry.file_name().to_str()
            {
                names.push(name.to_owned());
            }
        }
        Ok(names)
    }

    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        std::fs::read(self.path.join(name))
    }

    fn create(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        File::create_new(self.path.join(name))?.write_all(bytes)
    }

    fn sync(&self, name: &str) -> io::Result<()> {
        File::open(self.path.join(name))?.sync_all()
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        std::fs::rename(self.path.join(from), self.path.join(to))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        std::fs::remove_file(self.path.join(name))
    }

    fn sync_directory(&self) -> io::Result<()> {
        File::open(&self.path)?.sync_all()
    }
}

/// The largest file that a person may name. Receipts, keys, sheets and rosters are much smaller.
pub const LARGEST_INPUT: u64 = 64 * 1024 * 1024;

/// Reads a file that a person names; `-` is standard input. Returns `None` if it is too large.
pub fn read_up_to(path: &Path, max_bytes: u64) -> io::Result<Option<Vec<u8>>> {
    let input: Box<dyn io::Read> = if path == Path::new("-") {
        Box::new(io::stdin().lock())
    } else {
        Box::new(File::open(path)?)
    };
    let mut input = input.take(max_bytes.saturating_add(1));
    let mut bytes = Vec::new();
    input.read_to_end(&mut bytes)?;
    Ok((input.limit() > 0).then_some(bytes))
}

/// The files of a folder that have this extension, sorted by name.
pub fn files_with_extension(folder: &Path, extension: &str) -> io::Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut files = entries.collect::<io::Result<Vec<_>>>()?;
    files.retain(|file| file.extension().is_some_and(|it| it == extension));
    files.sort();
    Ok(files)
}

//! Writes a file or a folder so that it appears whole, or not at all.
//!
//! ```text
//! .NAME.unfinished   a file or a new folder, until it is renamed to NAME
//! NAME/.unfinished   the new entries of a folder that exists, such as a mount point, until they are moved up
//! ```
//!
//! The writer locks the hidden name, and removes it after a failure. A second writer is refused. If the name exists
//! without a lock, its writer was killed, and the next writer removes it.
//!
//! Several entries get their names one after the other, when all their bytes are on disk. Only a kill between two of
//! these renames leaves some of them without the others.

use std::ffi::OsString;
use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, ErrorKind, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::{CWD, RenameFlags, renameat_with};
use rustix::io::Errno;

/// The end of a name until its file or folder is whole.
pub const UNFINISHED: &str = ".unfinished";

/// A folder with more entries is flushed with its whole file system. That is one call, but it also waits for what other
/// programs have written.
const MAX_SINGLE_FLUSHES: usize = 100;

/// Who may read a new file or folder, as far as the umask allows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    Everyone,
    Group,
    Owner,
}

/// Writes a new file, which survives a power cut. Fails if the name exists.
pub fn write_new(path: &Path, bytes: &[u8], access: Access) -> io::Result<()> {
    Unfinished::begin_file(path, bytes, access)?.finish()
}

/// Writes or replaces a file, which survives a power cut. Creates its folder.
pub fn replace(path: &Path, bytes: &[u8], access: Access) -> io::Result<()> {
    create_folder(folder_of(path))?;
    Unfinished::begin_file(path, bytes, access)?.replace()
}

/// Writes or replaces a file that can be made again, without a flush. Creates its folder. A file with these bytes is
/// left alone.
pub fn replace_if_changed(path: &Path, bytes: &[u8]) -> io::Result<()> {
    if has_bytes(path, bytes) {
        return Ok(());
    }
    fs::create_dir_all(folder_of(path))?;
    Unfinished::begin_file(path, bytes, Access::Everyone)?.replace_without_flush()
}

/// Writes a new file below the [path](Unfinished::path) of an unfinished folder, which flushes it later.
pub fn write_in_unfinished(path: &Path, bytes: impl AsRef<[u8]>, access: Access) -> io::Result<()> {
    // An archive has thousands of files in one folder, so the folder is made only if it is missing.
    let file = create_file(path, access).or_else(|_| {
        fs::create_dir_all(folder_of(path))?;
        create_file(path, access)
    });
    file?.write_all(bytes.as_ref())
}

/// A file or folder under its hidden name. If it is dropped, it is removed.
#[derive(Debug)]
#[must_use]
pub struct Unfinished {
    hidden_path: PathBuf,
    target: PathBuf,
    /// It has the lock.
    handle: File,
}

impl Unfinished {
    pub fn begin_file(target: &Path, bytes: &[u8], access: Access) -> io::Result<Self> {
        let create = |path: &Path| create_file(path, access);
        let file = Self::claim(target, &hidden_sibling_path(target), create)?;
        file.handle().write_all(bytes)?;
        Ok(file)
    }

    /// Begins a folder, or new entries for one that exists.
    pub fn begin_folder(target: &Path, access: Access) -> io::Result<Self> {
        let hidden_path = if target.is_dir() {
            target.join(UNFINISHED)
        } else {
            create_folder(folder_of(target))?;
            hidden_sibling_path(target)
        };
        Self::claim(target, &hidden_path, |path| {
            DirBuilder::new().mode(access.folder_mode()).create(path)?;
            File::open(path)
        })
    }

    /// Begins a folder that must be new or empty.
    pub fn begin_empty_folder(target: &Path, access: Access) -> io::Result<Self> {
        let folder = Self::begin_folder(target, access)?;
        // With the lock taken, no other writer can fill the folder after this check.
        expect_empty(target)?;
        Ok(folder)
    }

    /// Where the contents are until they are finished.
    pub fn path(&self) -> &Path {
        &self.hidden_path
    }

    pub fn target(&self) -> &Path {
        &self.target
    }

    /// The open file or folder, to write more or to change its owner.
    pub fn handle(&self) -> &File {
        &self.handle
    }

    /// Flushes the contents and gives them their names. Fails if a name exists.
    pub fn finish(self) -> io::Result<()> {
        Self::finish_all(&[self])
    }

    /// Finishes all parts, or none of them.
    pub fn finish_all(parts: &[Self]) -> io::Result<()> {
        let mut renames = Vec::new();
        for part in parts {
            part.flush()?;
            renames.extend(part.renames()?);
        }
        let mut finished_parts = Vec::new();
        let rename_all = renames.iter().try_for_each(|(from, to)| {
            rename_new(from, to)?;
            finished_parts.push((from, to));
            Ok(())
        });
        let flush_names = |part: &Self| flush_folder(folder_of(&part.hidden_path));
        let finished = rename_all.and_then(|()| parts.iter().try_for_each(flush_names));
        if finished.is_err() {
            for (from, to) in finished_parts {
                let _ = fs::rename(to, from);
            }
        }
        finished
    }

    /// Flushes the contents, which then replace the entries with the same names.
    pub fn replace(self) -> io::Result<()> {
        self.flush()?;
        let folder = folder_of(&self.hidden_path).to_owned();
        self.replace_without_flush()?;
        flush_folder(&folder)
    }

    /// As [`Self::replace`], for contents that can be made again after a power cut.
    pub fn replace_without_flush(self) -> io::Result<()> {
        for (from, to) in self.renames()? {
            if self.is_inside_target() && from.is_dir() && to.is_dir() {
                // The old folder gets the hidden name, and is removed with it.
                if renameat_with(CWD, &from, CWD, &to, RenameFlags::EXCHANGE).is_ok() {
                    continue;
                }
                // Shared disks cannot exchange two names.
                fs::rename(&to, hidden_sibling_path(&from))?;
            }
            fs::rename(from, to)?;
        }
        Ok(())
    }

    fn claim(
        target: &Path,
        hidden_path: &Path,
        create: impl Fn(&Path) -> io::Result<File>,
    ) -> io::Result<Self> {
        let lock_handle = |handle| {
            let unfinished = Self {
                hidden_path: hidden_path.to_owned(),
                target: target.to_owned(),
                handle: lock(handle)?,
            };
            unfinished.expect_own_name().map(|()| unfinished)
        };
        if let Ok(leftover) = File::open(hidden_path) {
            drop(lock_handle(leftover)?);
        }
        match create(hidden_path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => Err(busy()),
            created => lock_handle(created?),
        }
    }

    /// Another writer may have renamed or removed the entry before it was locked.
    fn expect_own_name(&self) -> io::Result<()> {
        let file_id = |metadata: fs::Metadata| (metadata.dev(), metadata.ino());
        let own_id = file_id(self.handle.metadata()?);
        match self.hidden_path.symlink_metadata().map(file_id) {
            Ok(id) if id == own_id => Ok(()),
            Ok(_) | Err(_) => Err(busy()),
        }
    }

    fn is_inside_target(&self) -> bool {
        self.hidden_path.ends_with(UNFINISHED)
    }

    /// The hidden and the final name of each entry.
    fn renames(&self) -> io::Result<Vec<(PathBuf, PathBuf)>> {
        self.expect_own_name()?;
        if !self.is_inside_target() {
            return Ok(vec![(self.hidden_path.clone(), self.target.clone())]);
        }
        let rename = |entry: fs::DirEntry| (entry.path(), self.target.join(entry.file_name()));
        let entries = fs::read_dir(&self.hidden_path)?;
        entries.map(|entry| entry.map(rename)).collect()
    }

    fn flush(&self) -> io::Result<()> {
        let mut paths = vec![self.hidden_path.clone()];
        for _ in 0..MAX_SINGLE_FLUSHES {
            match paths.pop() {
                None => return Ok(()),
                Some(file) if !file.is_dir() => File::open(file)?.sync_all()?,
                Some(folder) => {
                    for entry in fs::read_dir(&folder)? {
                        paths.push(entry?.path());
                    }
                    if paths.len() > MAX_SINGLE_FLUSHES {
                        break;
                    }
                    flush_folder(&folder)?;
                }
            }
        }
        Ok(rustix::fs::syncfs(&self.handle)?)
    }
}

impl Drop for Unfinished {
    fn drop(&mut self) {
        if self.expect_own_name().is_ok() {
            let _ = fs::remove_file(&self.hidden_path)
                .or_else(|_| fs::remove_dir_all(&self.hidden_path));
        }
    }
}

impl Access {
    const fn folder_mode(self) -> u32 {
        match self {
            Self::Everyone => 0o777,
            Self::Group => 0o750,
            Self::Owner => 0o700,
        }
    }
}

/// Keeps other writers out until the handle is dropped. Some shared and removable disks have no locks.
pub fn lock(handle: File) -> io::Result<File> {
    match handle.try_lock() {
        Err(TryLockError::WouldBlock) => Err(busy()),
        Ok(()) | Err(TryLockError::Error(_)) => Ok(handle),
    }
}

/// Fails if the folder has contents. Unfinished entries and a file system's `lost+found` do not count.
pub fn expect_empty(folder: &Path) -> io::Result<()> {
    let is_ignored = |entry: io::Result<fs::DirEntry>| {
        entry.is_ok_and(|it| it.file_name() == "lost+found" || is_unfinished(&it.path()))
    };
    if !folder.exists() || fs::read_dir(folder).is_ok_and(|mut it| it.all(is_ignored)) {
        return Ok(());
    }
    let what = format!("`{}` is not empty", folder.display());
    Err(io::Error::new(ErrorKind::DirectoryNotEmpty, what))
}

/// Fails if something has this name.
pub fn expect_absent(path: &Path) -> io::Result<()> {
    if path.symlink_metadata().is_err() {
        return Ok(());
    }
    let what = format!("`{}` exists", path.display());
    Err(io::Error::new(ErrorKind::AlreadyExists, what))
}

pub fn is_unfinished(path: &Path) -> bool {
    path.to_string_lossy().ends_with(UNFINISHED)
}

pub fn has_bytes(file: &Path, bytes: &[u8]) -> bool {
    fs::read(file).is_ok_and(|old| old == bytes)
}

pub fn folder_of(file: &Path) -> &Path {
    match file.parent() {
        Some(folder) if folder != Path::new("") => folder,
        Some(_) | None => Path::new("."),
    }
}

/// Creates a folder and its parents, unless they exist. The new folders survive a power cut.
pub fn create_folder(path: &Path) -> io::Result<()> {
    let new_folders: Vec<&Path> = path.ancestors().take_while(|it| !it.exists()).collect();
    fs::create_dir_all(path)?;
    let mut parents = new_folders.into_iter().map(folder_of);
    parents.try_for_each(flush_folder)
}

fn create_file(path: &Path, access: Access) -> io::Result<File> {
    let mode = access.folder_mode() & 0o666;
    let mut options = File::options();
    options.write(true).create_new(true).mode(mode).open(path)
}

fn hidden_sibling_path(path: &Path) -> PathBuf {
    let mut name = OsString::from(".");
    name.push(path.file_name().unwrap_or_default());
    name.push(UNFINISHED);
    folder_of(path).join(name)
}

fn rename_new(from: &Path, to: &Path) -> io::Result<()> {
    expect_absent(to)?;
    match renameat_with(CWD, from, CWD, to, RenameFlags::NOREPLACE) {
        // Shared disks lack the flag. There the lock keeps other runs from taking the name after the check.
        Err(Errno::INVAL | Errno::NOSYS) => fs::rename(from, to),
        renamed => Ok(renamed?),
    }
}

/// Makes the names in a folder durable. Some shared disks cannot, and a drop box cannot be opened.
fn flush_folder(folder: &Path) -> io::Result<()> {
    let flushed = File::open(folder).and_then(|it| it.sync_all());
    match flushed.as_ref().map_err(io::Error::kind) {
        Err(ErrorKind::InvalidInput | ErrorKind::PermissionDenied) => Ok(()),
        Ok(()) | Err(_) => flushed,
    }
}

fn busy() -> io::Error {
    io::Error::new(ErrorKind::ResourceBusy, "another command is writing it")
}

#[cfg(test)]
mod tests;

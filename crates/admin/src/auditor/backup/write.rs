//! Packs a folder with a log into one file. The file gets its name after all of it was synced to disk and
//! read back.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use files::whole::{Access, Unfinished};
use receipt::Election;
use tlog::{UnixSeconds, sha256};

use super::inventory::{INVENTORY, Inventory, ListedFile, is_safe_path};
use super::read::{FileRetention, ReadError, read};
use super::{DiskError, tar, with_path};
use crate::auditor::log::verify::CosignedHead;

/// The facts about the folder's checkpoint.
#[derive(Debug)]
pub struct BackupFacts<'f> {
    pub election: &'f Election,
    pub checkpoint: &'f tlog::Checkpoint,
    /// The level and the signers of its cosignatures.
    pub cosignatures: &'f CosignedHead,
    pub taken_at: UnixSeconds,
}

#[derive(Debug, thiserror::Error)]
pub enum WriteError {
    /// A file of this name exists. It is not overwritten.
    #[error("`{}` already exists", .0.display())]
    Exists(PathBuf),
    #[error(transparent)]
    Disk(#[from] DiskError),
    /// A file in the folder has a name or a size that no file of a log has.
    #[error("`{0}` is not a file of a log")]
    NotLogFile(String),
    /// The file that was written is damaged when it is read back.
    #[error("what was written cannot be read back")]
    ReadBack(#[source] ReadError),
}

/// Packs the folder into `file`, which must not exist.
pub fn write(folder: &Path, file: &Path, facts: &BackupFacts<'_>) -> Result<Inventory, WriteError> {
    if file.exists() {
        return Err(WriteError::Exists(file.to_owned()));
    }
    let inventory = build_inventory(folder, facts)?;
    let has_embargo = facts.election.latest().rules().has_embargo();
    let access = if has_embargo {
        Access::Group
    } else {
        Access::Everyone
    };
    let backup = with_path("make", file, Unfinished::file(file, &[], access))?;
    pack(folder, &backup, &inventory)?;
    read(backup.path(), FileRetention::Discard).map_err(WriteError::ReadBack)?;
    with_path("finish", file, backup.finish())?;
    Ok(inventory)
}

fn build_inventory(folder: &Path, facts: &BackupFacts<'_>) -> Result<Inventory, WriteError> {
    let mut paths = Vec::new();
    list_files(folder, "", &mut paths)?;
    paths.sort();
    let mut files = Vec::with_capacity(paths.len());
    for path in paths {
        let source = folder.join(&path);
        let bytes = with_path("read", &source, std::fs::read(&source))?;
        files.push(ListedFile {
            bytes: u64::try_from(bytes.len()).unwrap_or(u64::MAX),
            hash: sha256(&bytes),
            path,
        });
    }
    let election = facts.election;
    let checkpoint = facts.checkpoint;
    let cosignatures = facts.cosignatures;
    Ok(Inventory {
        election: election.id().clone(),
        kind: election.kind(),
        genesis: *election.genesis(),
        origin: checkpoint.origin.clone(),
        manifest_version: cosignatures.manifest_version,
        taken_at: facts.taken_at,
        size: checkpoint.size,
        root: checkpoint.root,
        level: cosignatures.level,
        files,
    })
}

fn list_files(root: &Path, prefix: &str, paths: &mut Vec<String>) -> Result<(), WriteError> {
    let folder = root.join(prefix);
    for entry in with_path("list", &folder, std::fs::read_dir(&folder))? {
        let entry = with_path("list", &folder, entry)?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let path = match prefix {
            "" => name,
            prefix => format!("{prefix}/{name}"),
        };
        if !is_safe_path(&path) {
            return Err(WriteError::NotLogFile(path));
        }
        if with_path("look at", &folder, entry.file_type())?.is_dir() {
            list_files(root, &path, paths)?;
        } else {
            paths.push(path);
        }
    }
    Ok(())
}

fn pack(folder: &Path, backup: &Unfinished, inventory: &Inventory) -> Result<(), WriteError> {
    let target = backup.target();
    let mut writer = backup.handle();
    let mut append = |path: &str, bytes: &[u8]| -> Result<(), WriteError> {
        let frame = tar::frame(path, bytes).ok_or_else(|| WriteError::NotLogFile(path.into()))?;
        Ok(with_path("write", target, writer.write_all(&frame))?)
    };
    append(INVENTORY, inventory.text().as_bytes())?;
    for item in &inventory.files {
        let source = folder.join(&item.path);
        let bytes = with_path("read", &source, std::fs::read(&source))?;
        append(&item.path, &bytes)?;
    }
    Ok(with_path("write", target, writer.write_all(&tar::TRAILER))?)
}

//! Saves the nodes' log in one file. The file gets its name after all of it was synced to disk and read back.

use std::io::{self, Write as _};
use std::path::Path;

use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::{CliResult, Exit, Narrator, OrFail, file_io};
use files::whole::{Access, Unfinished};
use receipt::{Election, Fingerprint};
use tlog::{UnixSeconds, sha256};

use super::inventory::{INVENTORY, Inventory, ListedFile};
use super::read::read;
use super::tar;
use crate::auditor::log::archive::Archive;
use crate::auditor::log::download::{ActivationProof, download_longest};
use crate::auditor::log::folder::Folder;
use crate::auditor::log::folder_bundle;
use crate::auditor::log::source::LogLocation;
use crate::auditor::log::verify::{VerifyError, verify_checkpoint, verify_failure};

/// Saves the longest log of these sources in a new file. Also returns that log.
pub async fn save(
    narrator: impl Narrator,
    sources: &[LogLocation],
    election: &Election,
    file: &Path,
) -> CliResult<(Inventory, Archive)> {
    let archive = download_longest(narrator, sources, election, ActivationProof::ByReceipt).await?;
    let fingerprint = Fingerprint::of(*election.genesis());
    let now = SystemClock::start().unix();
    Ok((write(archive.folder(), fingerprint, now, file)?, archive))
}

/// Packs a folder in memory into `file`, which must not exist.
pub fn write(
    folder: &Folder,
    fingerprint: Fingerprint,
    taken_at: UnixSeconds,
    file: &Path,
) -> CliResult<Inventory> {
    const NOT_SAVED: &str = "the backup was not saved";
    let (inventory, access) = describe(folder, fingerprint, taken_at)
        .map_err(|error| verify_failure(folder.path(), &error))?;
    let unwritten = |error: io::Error| file_io::write_failure(NOT_SAVED, &error);
    super::keep::remove_leftovers(files::whole::folder_of(file));
    let backup = file_io::begin_file(file, &[], access)?;
    pack(folder, &backup, &inventory).map_err(unwritten)?;
    read(backup.path(), None)
        .or_fail(Exit::Failed, format!("{NOT_SAVED}: it cannot be read back"))?;
    backup.finish().map_err(unwritten)?;
    Ok(inventory)
}

/// The inventory of a folder, and who may read its backup.
fn describe(
    folder: &Folder,
    fingerprint: Fingerprint,
    taken_at: UnixSeconds,
) -> Result<(Inventory, Access), VerifyError> {
    let (_, election) = folder_bundle::open(folder, Some(fingerprint))?;
    let signed_checkpoint = folder.checkpoint()?.ok_or(VerifyError::NoCheckpoint)?;
    let cosignatures = verify_checkpoint(&signed_checkpoint, &election)?;
    let mut files = Vec::new();
    for path in folder.names_in_memory("") {
        let bytes = folder.read(&path)?;
        files.push(ListedFile {
            byte_count: u64::try_from(bytes.len()).unwrap_or(u64::MAX),
            hash: sha256(&bytes),
            path,
        });
    }
    let checkpoint = signed_checkpoint.checkpoint();
    let inventory = Inventory {
        election: election.id().clone(),
        kind: election.kind(),
        genesis: *election.genesis(),
        origin: checkpoint.origin.clone(),
        manifest_version: cosignatures.manifest_version,
        taken_at,
        leaf_count: checkpoint.size,
        root: checkpoint.root,
        level: cosignatures.level,
        files,
    };
    if election.latest_version().rules().has_embargo() {
        return Ok((inventory, Access::Group));
    }
    Ok((inventory, Access::Everyone))
}

fn pack(folder: &Folder, backup: &Unfinished, inventory: &Inventory) -> io::Result<()> {
    let mut writer = backup.handle();
    let mut append = |path: &str, bytes: &[u8]| {
        let unfit = || io::Error::other(format!("`{path}` is not a file of a log"));
        writer.write_all(&tar::frame(path, bytes).ok_or_else(unfit)?)
    };
    append(INVENTORY, inventory.text().as_bytes())?;
    for item in &inventory.files {
        let bytes = folder.read(&item.path).map_err(io::Error::other)?;
        append(&item.path, &bytes)?;
    }
    writer.write_all(&tar::TRAILER)
}

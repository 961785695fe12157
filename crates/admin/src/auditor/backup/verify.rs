//! Verifies a backup with nothing but its file and the fingerprint, and finds the best backup in a folder.

use std::path::{Path, PathBuf};

use cluster_client::{CliError, CliResult, OrFail, file_io};
use receipt::{Election, Fingerprint};
use serde::Serialize;

use super::inventory::Inventory;
use super::read::{ReadError, read, read_inventory};
use crate::auditor::log::folder::Folder;
use crate::auditor::log::folder_bundle;
use crate::auditor::log::verify::{ValidLog, verify as verify_log, verify_failure};

/// How the names of backups end. A folder of backups has other files too.
const ENDINGS: [&str; 3] = [".tar", ".tar.gz", ".tgz"];

#[derive(Debug)]
pub struct VerifiedBackup {
    pub file: PathBuf,
    pub inventory: Inventory,
    pub election: Election,
    pub log: ValidLog,
    folder: Folder,
}

/// A backup that cannot be used, and may have had more of the log than the one that was taken.
#[derive(Debug, derive_more::Display, Serialize)]
#[display("{}: {}", failure.what, failure.why.join(": "))]
pub struct PassedOver {
    file: String,
    #[serde(flatten)]
    failure: CliError,
}

impl VerifiedBackup {
    /// Writes the files that were verified into the hidden folder of [`file_io::write_folder`].
    pub fn unpack(&self, temporary_folder: &Path) -> CliResult<()> {
        for item in &self.inventory.files {
            let bytes = self.folder.read(&item.path)?;
            file_io::write_inside(&temporary_folder.join(&item.path), bytes)?;
        }
        Ok(())
    }
}

/// Checks the hashes of a backup's files, and nothing else.
pub fn inspect(file: &Path) -> CliResult<Inventory> {
    read(file, None).map_err(|error| read_failure(file, &error))
}

/// Without a fingerprint, this does not prove whose election it is.
pub fn verify(file: &Path, fingerprint: Option<Fingerprint>) -> CliResult<VerifiedBackup> {
    let folder = Folder::in_memory(file);
    let inventory = read(file, Some(&folder)).map_err(|error| read_failure(file, &error))?;
    expect_election(file, &inventory, fingerprint)?;
    let failure = |error| verify_failure(file, &error);
    let (bundle, election) = folder_bundle::open(&folder, fingerprint).map_err(failure)?;
    let log = verify_log(&folder, &bundle, &election).map_err(failure)?;
    let version = election.version_in_force(&inventory.origin, log.size);
    let is_consistent = inventory.genesis == *election.genesis()
        && inventory.election == *election.id()
        && inventory.kind == election.kind()
        && version.map(|it| it.manifest().version) == Some(log.cosignatures.manifest_version)
        && inventory.manifest_version == log.cosignatures.manifest_version
        && inventory.leaf_count == log.size
        && inventory.root == log.root
        && inventory.level == log.cosignatures.level;
    if !is_consistent {
        let what = format!("the inventory of `{}` is not valid", file.display());
        return Err(CliError::invalid(what)
            .why("its log is not the one that the inventory describes")
            .advise("the inventory was changed; use another copy of the backup"));
    }
    Ok(VerifiedBackup {
        file: file.to_owned(),
        inventory,
        election,
        log,
        folder,
    })
}

/// The valid backup of the highest [rank](Inventory::rank) in a folder, and those that were passed over for it. Of the
/// backups with a lower rank, only the inventory is read. `verify_file` calls [`verify`], and may show its progress.
pub fn verify_best(
    folder: &Path,
    fingerprint: Option<Fingerprint>,
    verify_file: impl Fn(&Path) -> CliResult<VerifiedBackup>,
) -> CliResult<(VerifiedBackup, Vec<PassedOver>)> {
    let mut candidates = Vec::new();
    let mut passed_over = Vec::new();
    let mut pass_over = |file: &Path, failure: CliError| {
        let file = file.display().to_string();
        passed_over.push(PassedOver { file, failure });
    };
    for file in backups_in(folder)? {
        let inventory = read_inventory(&file).map_err(|error| read_failure(&file, &error));
        match inventory.and_then(|it| expect_election(&file, &it, fingerprint).map(|()| it)) {
            Ok(inventory) => candidates.push((inventory, file)),
            Err(failure) => pass_over(&file, failure),
        }
    }
    let name = folder.display();
    let mut elections = candidates.iter().map(|(inventory, _)| inventory.genesis);
    if let Some(first) = elections.next()
        && elections.any(|other| other != first)
    {
        let what = format!("`{name}` has backups of several elections");
        return Err(CliError::usage(what).advise("give --fingerprint CODE"));
    }
    candidates.sort_by_key(|(inventory, _)| (inventory.rank(), inventory.taken_at));
    for (_, file) in candidates.iter().rev() {
        match verify_file(file) {
            Ok(backup) => return Ok((backup, passed_over)),
            Err(failure) => pass_over(file, failure),
        }
    }
    let mut failure = CliError::usage(format!("`{name}` has no valid backup"));
    failure.exit = passed_over
        .first()
        .map_or(failure.exit, |it| it.failure.exit);
    let advice = "give a backup, or a folder with backups whose names end with `.tar`";
    Err(failure.why_each(&passed_over).advise(advice))
}

/// The backups of a folder, sorted by name. Hidden files are unfinished, or a computer has added them.
fn backups_in(folder: &Path) -> CliResult<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).or_unreadable(folder)? {
        let entry = entry.or_unreadable(folder)?;
        let name = entry.file_name().to_string_lossy().to_lowercase();
        if !name.starts_with('.') && ENDINGS.iter().any(|it| name.ends_with(it)) {
            files.push(entry.path());
        }
    }
    files.sort();
    Ok(files)
}

fn expect_election(
    file: &Path,
    inventory: &Inventory,
    fingerprint: Option<Fingerprint>,
) -> CliResult<()> {
    let Some(expected) = fingerprint.filter(|it| !it.matches(&inventory.genesis)) else {
        return Ok(());
    };
    let what = format!("`{}` belongs to another election", file.display());
    let actual = Fingerprint::of(inventory.genesis);
    let why = format!("its fingerprint is {actual}, the one given is {expected}");
    Err(CliError::invalid(what).why(why).advise(
        "take the backup of this election; a rehearsal and the live election have different fingerprints",
    ))
}

fn read_failure(file: &Path, error: &ReadError) -> CliError {
    let file = file.display();
    let failure = match error {
        ReadError::Disk(_) => CliError::usage(format!("cannot read `{file}`")),
        ReadError::Damaged { damage, .. } => {
            CliError::new(damage.exit(), format!("`{file}` is damaged")).advise(
                "use another copy of the backup; you can still read the undamaged files with `tar`",
            )
        }
    };
    failure.caused_by(error)
}

//! `tally backup`: saves the log and its bundle in one file while the cluster runs, and inspects, verifies and restores
//! such files without a cluster.

mod keep;
mod restore;
mod save;

use std::path::{Path, PathBuf};

use admin::auditor::backup::{FileRetention, Inventory, ReadError, read};
use clap::{Args, Subcommand};
use files::dates::timestamp;
use receipt::{ElectionKind, Fingerprint};
use serde_json::{Value, json};

pub(crate) use self::keep::unused_name;
use crate::cli::auditor::log::source::temporary_folder;
use crate::cli::auditor::log::verify::{VerifiedLog, verify_folder};
use crate::cli::block_on;
use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::{CliError, CliResult, Output, file_io, trust};

/// Save the log in one file; inspect, verify and restore such files.
#[derive(Debug, Subcommand)]
pub(crate) enum BackupCommand {
    Save(save::SaveBackup),
    Keep(keep::KeepBackups),
    Inspect(InspectBackup),
    Verify(VerifyBackup),
    Restore(restore::RestoreBackup),
}

/// Check the hashes of a backup's files and show what it contains.
#[derive(Debug, Args)]
#[command(after_help = "\
Signatures and rules are not checked; use `tally backup verify` for that.

Example:
  tally backup inspect night.tar")]
pub(crate) struct InspectBackup {
    /// The backup file.
    file: PathBuf,
}

/// Verify a backup: every hash, the checkpoint's quorum, every signature, every rule, every total.
#[derive(Debug, Args)]
#[command(after_help = "\
It needs no cluster, no network and no other bundle. Give the fingerprint as it was published
before the night: without it the bundle in the backup is not checked.

Exit codes: 0 if the backup is valid, 10 if it is not, 11 without a fingerprint.

Example:
  tally backup verify night.tar --fingerprint CODE")]
pub(crate) struct VerifyBackup {
    /// The backup file.
    file: PathBuf,
    #[command(flatten)]
    trust: BundleFlags,
}

impl BackupCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            BackupCommand::Save(save) => block_on(save.run(output)),
            BackupCommand::Keep(keep) => block_on(keep.run(output)),
            BackupCommand::Inspect(inspect) => inspect.run(output),
            BackupCommand::Verify(verify) => verify.run(output),
            BackupCommand::Restore(restore) => restore.run(output),
        }
    }
}

fn inventory_json(file: &Path, inventory: &Inventory) -> Value {
    json!({
        "file": file.display().to_string(),
        "election": inventory.election.to_string(),
        "kind": inventory.kind.to_string(),
        "fingerprint": Fingerprint::of(inventory.genesis).to_string(),
        "origin": inventory.origin.to_string(),
        "manifest": inventory.manifest_version,
        "taken": inventory.taken_at.get(),
        "leaves": inventory.size.get(),
        "root": inventory.root.to_hex(),
        "level": inventory.level.as_str(),
        "files": inventory.files.len(),
        "bytes": inventory.total_bytes(),
    })
}

fn describe(inventory: &Inventory) -> String {
    let rehearsal = match inventory.kind {
        ElectionKind::Rehearsal => "REHEARSAL: ",
        ElectionKind::Live => "",
    };
    format!(
        "{rehearsal}backup of {}, log `{}`, fingerprint {}\n\
         taken {}, {} leaves, root {}\n\
         checkpoint of {} level, as of manifest {}\n\
         {} files, {} bytes",
        inventory.election,
        inventory.origin,
        Fingerprint::of(inventory.genesis),
        timestamp(inventory.taken_at),
        inventory.size,
        inventory.root.to_hex(),
        inventory.level.as_str(),
        inventory.manifest_version,
        inventory.files.len(),
        inventory.total_bytes(),
    )
}

impl InspectBackup {
    fn run(self, output: Output) -> CliResult {
        let inventory = read_backup(&self.file, FileRetention::Discard)?;
        let json = inventory_json(&self.file, &inventory);
        output.result("tally.backup-inspected/v1", &json, || {
            let description = describe(&inventory);
            format!("{description}\nevery file has the hash that was saved")
        })
    }
}

impl VerifyBackup {
    fn run(self, output: Output) -> CliResult {
        self.trust.warn_if_short_fingerprint(output);
        let (inventory, log) = verify_file(&self.file, &self.trust)?;
        let mut verdict = log.verdict_json(&self.trust);
        if let Some(fields) = verdict.as_object_mut() {
            fields.insert("backup".to_owned(), inventory_json(&self.file, &inventory));
        }
        output.result("tally.backup-verified/v1", &verdict, || {
            format!("{}\n{}", describe(&inventory), log.describe(&self.trust))
        })?;
        Ok(self.trust.exit_after_check())
    }
}

pub(crate) fn verify_file(file: &Path, trust: &BundleFlags) -> CliResult<(Inventory, VerifiedLog)> {
    let temporary = temporary_folder()?;
    let inventory = read_backup(file, FileRetention::Write(temporary.path()))?;
    let log = verify_unpacked(file, &inventory, temporary.path(), trust)?;
    Ok((inventory, log))
}

/// Reads a whole backup. If a file in it is damaged, the failure names the file.
fn read_backup(file: &Path, retention: FileRetention<'_>) -> CliResult<Inventory> {
    read(file, retention).map_err(|error| match &error {
        ReadError::Disk(_) => {
            CliError::usage(format!("cannot read `{}`", file.display())).caused_by(&error)
        }
        ReadError::Unpack(error) => {
            file_io::write_failure("cannot write the files of the backup", error)
        }
        ReadError::Damaged { .. } => CliError::invalid(format!("`{}` is damaged", file.display()))
            .caused_by(&error)
            .advise(
                "use another copy of the backup; you can still read the undamaged files with `tar`",
            ),
    })
}

fn verify_unpacked(
    file: &Path,
    inventory: &Inventory,
    folder: &Path,
    trust: &BundleFlags,
) -> CliResult<VerifiedLog> {
    if let Some(fingerprint) = trust::expected_fingerprint(trust)?
        && !fingerprint.matches(&inventory.genesis)
    {
        let what = format!("`{}` belongs to another election", file.display());
        let actual = Fingerprint::of(inventory.genesis);
        let why = format!("its fingerprint is {actual}, the one given is {fingerprint}");
        return Err(CliError::invalid(what).why(why).advise(
            "take the backup of this election; a rehearsal and the live election have different fingerprints",
        ));
    }
    let log = verify_folder(folder, trust)?;
    let verified = &log.verified;
    let election = &log.election;
    let version = election.version_in_force(&inventory.origin, verified.size);
    let manifest = version.map(|version| version.manifest().version);
    let is_consistent = inventory.genesis == *election.genesis()
        && inventory.election == *election.id()
        && inventory.kind == election.kind()
        && manifest == Some(verified.manifest_version)
        && inventory.manifest_version == verified.manifest_version
        && inventory.size == verified.size
        && inventory.root == verified.root
        && inventory.level == verified.level;
    if !is_consistent {
        let what = format!("the inventory of `{}` is not valid", file.display());
        return Err(CliError::invalid(what)
            .why("its log is not the one that the inventory describes")
            .advise("the inventory was changed; use another copy of the backup"));
    }
    Ok(log)
}

//! `tally backup`: saves the log and its bundle in one file while the cluster runs, and inspects, verifies and restores
//! such files without a cluster.

mod keep;
mod restore;
mod save;

use std::path::{Path, PathBuf};

use admin::auditor::backup::{self, Inventory, VerifiedBackup, read_inventory};
use clap::{Args, Subcommand};
use files::dates::timestamp;
use receipt::{ElectionKind, Fingerprint};
use serde::Serialize;
use tlog::UnixSeconds;

use crate::cli::auditor::log::verify::Verdict;
use crate::cli::block_on;
use crate::cli::shared::{BundleFlags, CliResult, Output, Progress, trust};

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

Exit codes: 0 if the backup is valid, 10 if signed content is wrong or the inventory describes
another log, 11 if the file is cut short or damaged elsewhere, or without a fingerprint.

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

#[derive(derive_more::Display, Serialize)]
#[display(
    "{}backup of {election}, log `{origin}`, fingerprint {fingerprint}\n\
     taken {}, {leaves} entries, root hash {root}\n\
     {files} files, {bytes} bytes",
    if *kind == ElectionKind::Rehearsal.as_str() { "REHEARSAL: " } else { "" },
    timestamp(UnixSeconds::new(*taken))
)]
struct BackupSummary {
    file: String,
    election: String,
    kind: &'static str,
    fingerprint: String,
    origin: String,
    manifest: u64,
    taken: u64,
    leaves: u64,
    root: String,
    level: &'static str,
    files: usize,
    bytes: u64,
}

impl BackupSummary {
    fn new(file: &Path, inventory: &Inventory) -> Self {
        Self {
            file: file.display().to_string(),
            election: inventory.election.to_string(),
            kind: inventory.kind.as_str(),
            fingerprint: Fingerprint::of(inventory.genesis).to_string(),
            origin: inventory.origin.to_string(),
            manifest: inventory.manifest_version,
            taken: inventory.taken_at.get(),
            leaves: inventory.leaf_count.get(),
            root: inventory.root.to_hex(),
            level: inventory.level.as_str(),
            files: inventory.files.len(),
            bytes: inventory.total_bytes(),
        }
    }
}

impl InspectBackup {
    fn run(self, output: Output) -> CliResult {
        let inventory = backup::inspect(&self.file)?;
        let summary = BackupSummary::new(&self.file, &inventory);
        output.print_result("tally.backup-inspected/v1", &summary, || {
            format!("{summary}\nevery file has the hash that was saved")
        })
    }
}

#[derive(Serialize)]
struct BackupVerdict {
    #[serde(flatten)]
    log: Verdict,
    backup: BackupSummary,
}

impl VerifyBackup {
    fn run(self, output: Output) -> CliResult {
        self.trust.warn_if_short_fingerprint(output);
        let fingerprint = trust::expected_fingerprint(&self.trust)?;
        let backup = verify(output, &self.file, fingerprint)?;
        let json = BackupVerdict {
            log: Verdict::new(&backup.log, &backup.election, &self.trust),
            backup: BackupSummary::new(&self.file, &backup.inventory),
        };
        output.print_result("tally.backup-verified/v1", &json, || {
            format!("{}\n{}", json.backup, json.log.text())
        })?;
        Ok(self.trust.exit_after_check())
    }
}

fn verify(
    output: Output,
    file: &Path,
    fingerprint: Option<Fingerprint>,
) -> CliResult<VerifiedBackup> {
    // The verification reports an inventory that cannot be read.
    let inventory = read_inventory(file).ok();
    let leaves = inventory.and_then(|it| it.leaf_count.get().try_into().ok());
    let _progress = leaves.map(|leaves| Progress::start(output, "verifying", leaves, "entries"));
    backup::verify(file, fingerprint)
}

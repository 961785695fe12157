//! `tally backup save`: saves a backup over the public API. The nodes run on as usual.

use std::path::PathBuf;

use admin::auditor::backup;
use admin::auditor::log::download::{ActivationProof, fetch_bundle};
use admin::auditor::log::sizes::LogSizes;
use admin::auditor::log::source::LogLocation;
use clap::Args;
use receipt::Election;
use serde::Serialize;

use super::BackupSummary;
use crate::cli::auditor::log::source;
use crate::cli::shared::read_key::Embargo;
use crate::cli::shared::{CliResult, NetworkAndBundleFlags, Output, ReadKeyFlag, file_io, warn};

/// Save the log of a running cluster in one file.
#[derive(Debug, Args)]
#[command(after_help = "\
The command asks every node for its newest checkpoint. It saves the log from the node with the
most leaves, if possible from one whose checkpoint has the final level. Leaves after the
checkpoint are not in the backup, and the command says how many they are. The file gets its name
only after it was written to disk and read back.

A backup has no keys: give copies to several people, and keep them away from the nodes. Under an
embargo it needs --read-key, and everybody who has it can read the figures.

Examples:
  tally backup save --out night.tar --fingerprint CODE
  tally backup save --out survivor.tar --nodes 10.0.0.2:7100    # from the one node that is left")]
pub(crate) struct SaveBackup {
    /// The file to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Serialize)]
pub(super) struct SavedBackup {
    #[serde(flatten)]
    pub(super) backup: BackupSummary,
    /// Recorded leaves that the backup lacks, as far as the nodes that answered know.
    leaves_lacking: u64,
    /// Whether a majority of the nodes answered, and none of them had more leaves.
    pub(super) confirmed_complete: bool,
}

impl SavedBackup {
    /// Warns unless a majority of the nodes has confirmed that the backup is complete.
    pub(super) fn check(backup: BackupSummary, sizes: &LogSizes) -> Self {
        let why_no_majority = sizes.why_no_majority();
        if let Some(why) = &why_no_majority {
            warn(&format!(
                "not checked whether the backup is complete: {why}; it may lack later records"
            ));
        }
        let recorded = sizes.recorded();
        let missing = recorded.saturating_sub(backup.leaves);
        if missing > 0 {
            warn(&format!(
                "the backup lacks the last {missing} of {recorded} recorded leaves: no node that answers has a checkpoint \
                 with them. If the cluster is lost, collect the chairs' receipts and outboxes for them"
            ));
        }
        Self {
            backup,
            leaves_lacking: missing,
            confirmed_complete: why_no_majority.is_none() && missing == 0,
        }
    }
}

impl SaveBackup {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let advice = "backups are never overwritten: give another name";
        file_io::expect_absent(&self.out, advice)?;
        let (sources, election, sizes) = connect(output, &self.remote, &self.reader).await?;
        let progress = source::progress(output, "saving", &election);
        let (inventory, _) = backup::save(output, &sources, &election, &self.out).await?;
        drop(progress);
        // The rules alone have decided who may read the file.
        let network = &self.remote.network;
        if self.reader.embargo_or_not_checked(network).await == Embargo::InForce {
            warn(
                "the backup has all figures, and they are under embargo: give it only to people who may read them",
            );
        }
        let saved = SavedBackup::check(BackupSummary::new(&self.out, &inventory), &sizes);
        output.print_result("tally.backup-saved/v1", &saved, || {
            let remark = if saved.confirmed_complete {
                ""
            } else {
                "\nit may lack later records: no majority of the nodes has confirmed that it is complete"
            };
            format!(
                "{}\nsaved in `{}`; `tally backup verify` proves it without the cluster{remark}",
                saved.backup,
                self.out.display()
            )
        })
    }
}

/// The nodes, their election, and how long their logs are.
pub(super) async fn connect(
    output: Output,
    remote: &NetworkAndBundleFlags,
    reader: &ReadKeyFlag,
) -> CliResult<(Vec<LogLocation>, Election, LogSizes)> {
    let fingerprint = source::expected_fingerprint(&remote.bundle_flags, None)?;
    // A backup matters most when the majority is lost.
    let connections = reader.connect(output, &remote.network)?;
    let sources = LogLocation::nodes(&connections.allowing_stale_reads());
    let (_, election) = fetch_bundle(&sources, fingerprint, ActivationProof::ByReceipt).await?;
    let sizes = LogSizes::fetch_and_await_checkpoint(&connections, &election).await;
    Ok((sources, election, sizes))
}

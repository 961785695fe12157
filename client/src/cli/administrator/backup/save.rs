//! `tally backup save`: saves a backup over the public API. The nodes run on as usual.

use std::path::PathBuf;

use admin::auditor::backup;
use admin::auditor::log::download::{ActivationProof, fetch_bundle};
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
struct SavedBackup {
    #[serde(flatten)]
    backup: BackupSummary,
    leaves_lacking: u64,
}

impl SaveBackup {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let advice = "backups are never overwritten: give another name";
        file_io::expect_absent(&self.out, advice)?;
        // Asked first, so that reports that arrive meanwhile do not count as lacking.
        let recorded = backup::recorded_leaves(&self.remote.network.connect()?).await;
        let (sources, election) = connect(output, &self.remote, &self.reader).await?;
        let progress = source::progress(output, "saving", &election);
        let (inventory, _) = backup::save(output, &sources, &election, &self.out).await?;
        drop(progress);
        // The rules alone have decided who may read the file.
        let embargo = self
            .reader
            .embargo_or_not_checked(&self.remote.network)
            .await;
        if embargo == Embargo::InForce {
            warn(
                "the backup has all figures, and they are under embargo: give it only to people who may read them",
            );
        }
        let recorded = recorded.unwrap_or_else(|| {
            warn("not checked whether the backup lacks recorded leaves, because no node has sent its status");
            inventory.leaf_count.get()
        });
        let missing = recorded.saturating_sub(inventory.leaf_count.get());
        if missing > 0 {
            warn(&format!(
                "the backup lacks the last {missing} of {recorded} recorded leaves: no node that answers has a checkpoint \
                 with them. If the cluster is lost, collect the chairs' receipts and outboxes for them"
            ));
        }
        let saved = SavedBackup {
            backup: BackupSummary::new(&self.out, &inventory),
            leaves_lacking: missing,
        };
        output.print_result("tally.backup-saved/v1", &saved, || {
            format!(
                "{}\nsaved in `{}`; `tally backup verify` proves it without the cluster",
                saved.backup,
                self.out.display()
            )
        })
    }
}

/// The nodes, and their election.
pub(super) async fn connect(
    output: Output,
    remote: &NetworkAndBundleFlags,
    reader: &ReadKeyFlag,
) -> CliResult<(Vec<LogLocation>, Election)> {
    let fingerprint = source::expected_fingerprint(&remote.bundle_flags, None)?;
    // A backup matters most when the majority is lost.
    let connections = reader.connect(output, &remote.network)?;
    let sources = LogLocation::nodes(&connections.allowing_stale_reads());
    let (_, election) = fetch_bundle(&sources, fingerprint, ActivationProof::ByReceipt).await?;
    Ok((sources, election))
}

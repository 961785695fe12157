//! `tally backup save`: saves a backup over the public API. The nodes run on as usual.

use std::path::{Path, PathBuf};
use std::time::Duration;

use admin::auditor;
use admin::auditor::backup::{BackupFacts, Inventory, WriteError, write};
use admin::auditor::log::hashes::HashTree;
use admin::auditor::log::source::LogLocation;
use admin::auditor::log::verify::verify_checkpoint;
use admin::members::{View, poll_until};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use proto::v1::NodeStatus;
use receipt::Election;
use tlog::SignedCheckpoint;

use super::{describe, inventory_json};
use crate::cli::auditor::log::source::ActivationProof;
use crate::cli::auditor::log::{archive, source};
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, ReadKeyFlag, warn};

/// A node completes a checkpoint that it has cosigned within a second.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_millis(1_500);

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

impl SaveBackup {
    pub(super) async fn run(self, output: Output) -> CliResult {
        // Asked first, so that reports that arrive meanwhile do not count as lacking.
        let recorded = recorded_leaves(&self.remote).await?;
        let (inventory, _) = save(output, &self.out, &self.remote, &self.reader).await?;
        if self.reader.is_under_embargo(&self.remote.network).await {
            warn(
                "the backup has all figures, and they are under embargo: give it only to people who may read them",
            );
        }
        let missing = recorded.saturating_sub(inventory.size.get());
        if missing > 0 {
            warn(&format!(
                "the backup lacks the last {missing} of {recorded} recorded leaves: no node that answers has a checkpoint \
                 with them. If the cluster is lost, collect the chairs' receipts and outboxes for them"
            ));
        }
        let mut json = inventory_json(&self.out, &inventory);
        if let Some(fields) = json.as_object_mut() {
            fields.insert("leaves_lacking".to_owned(), missing.into());
        }
        output.result("tally.backup-saved/v1", &json, || {
            format!(
                "{}\nsaved in `{}`; `tally backup verify` proves it without the cluster",
                describe(&inventory),
                self.out.display()
            )
        })
    }
}

/// The most leaves that a node has recorded. Waits briefly until a checkpoint has them.
async fn recorded_leaves(remote: &NetworkAndBundleFlags) -> CliResult<u64> {
    let connections = remote.network.connect()?;
    let max_size = async |size: fn(&NodeStatus) -> u64| {
        let view = View::fetch(&connections).await;
        view.statuses().map(size).max().unwrap_or(0)
    };
    let recorded = max_size(|node| node.tree_size).await;
    let is_covered = async || {
        let checkpointed = max_size(|node| node.checkpoint_size).await;
        (checkpointed >= recorded).then_some(()).ok_or(())
    };
    // If none comes, the backup is saved without these leaves.
    let _ = poll_until(&SystemClock::start(), CHECKPOINT_TIMEOUT, is_covered).await;
    Ok(recorded)
}

/// Saves the current log in a new file. Also returns its tree.
pub(super) async fn save(
    output: Output,
    out: &Path,
    remote: &NetworkAndBundleFlags,
    reader: &ReadKeyFlag,
) -> CliResult<(Inventory, HashTree)> {
    if out.exists() {
        return Err(save_failure(&WriteError::Exists(out.to_owned())));
    }
    let temporary = source::temporary_folder()?;
    let fingerprint = source::expected_fingerprint(&remote.trust, temporary.path())?;
    let mut sources = source::sources(output, &[], &remote.network, reader)?;
    // A backup matters most when the majority is lost.
    for source in &mut sources {
        if let LogLocation::Node { connections, .. } = source {
            *connections = connections.allowing_stale_reads();
        }
    }
    let proof = ActivationProof::ByReceipt;
    let (_, election) = source::fetch_bundle(&sources, fingerprint, proof).await?;
    let sources = longest_first(sources, &election).await;
    let (log_copy, _) =
        archive::download_log(temporary.path(), &sources, fingerprint, proof).await?;
    // The bundle was fetched again with the leaves, so it has every manifest version among them.
    let (_, election) = auditor::log::folder_bundle::open(log_copy.folder(), Some(fingerprint))
        .or_fail(Exit::Invalid, "the log is not valid")?;
    let checkpoint = log_copy
        .checkpoint()
        .ok_or_else(|| CliError::new(Exit::CannotVerify, "there is no checkpoint yet"))?;
    let endorsement = verify_checkpoint(checkpoint, &election)
        .or_fail(Exit::Invalid, "its checkpoint is not valid")?;
    let facts = BackupFacts {
        election: &election,
        checkpoint: checkpoint.checkpoint(),
        cosignatures: &endorsement,
        taken_at: SystemClock::start().unix(),
    };
    let inventory = write(temporary.path(), out, &facts).map_err(|error| save_failure(&error))?;
    Ok((inventory, log_copy.tree().clone()))
}

/// Sorts the sources by the size of their checkpoints, largest first. Among equal sizes the final level comes first.
/// Sources without a valid checkpoint come last.
async fn longest_first(sources: Vec<LogLocation>, election: &Election) -> Vec<LogLocation> {
    let mut ranked = Vec::with_capacity(sources.len());
    for source in sources {
        let checkpoint = source.checkpoint().await.ok().flatten();
        let rank = checkpoint.and_then(|bytes| {
            let signed = SignedCheckpoint::parse(&bytes).ok()?;
            let endorsement = verify_checkpoint(&signed, election).ok()?;
            let is_final = endorsement.level == receipt::ReceiptLevel::Final;
            Some((signed.checkpoint().size, is_final))
        });
        ranked.push((rank, source));
    }
    ranked.sort_by(|(one, _), (other, _)| other.cmp(one));
    ranked.into_iter().map(|(_, source)| source).collect()
}

fn save_failure(error: &WriteError) -> CliError {
    let (exit, advice) = match error {
        WriteError::Exists(_) => (
            Exit::Usage,
            "backups are never overwritten: give another name",
        ),
        WriteError::Disk(_) | WriteError::NotLogFile(_) | WriteError::ReadBack(_) => (
            Exit::Failed,
            "no backup was written; try again, on another disk if this one fails",
        ),
    };
    CliError::new(exit, "the backup was not saved")
        .caused_by(error)
        .advise(advice)
}

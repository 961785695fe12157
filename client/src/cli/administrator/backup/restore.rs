//! `tally backup restore`: unpacks a verified backup, from which `tally recover` can continue.

use std::path::{Path, PathBuf};

use admin::auditor::backup::{PassedOver, verify_best};
use admin::recovery::CopySummary;
use clap::Args;
use cluster_client::shell;
use files::whole::Access;
use serde::Serialize;

use super::{BackupSummary, verify};
use crate::cli::administrator::recover::{EvidenceFlags, open_copy};
use crate::cli::shared::{BundleFlags, CliResult, Output, Progress, file_io, trust, warn};

/// More lines would push the result off the screen.
const MAX_LISTED_ENTRIES: usize = 20;

/// Verify a backup, unpack it, and list the leaves that it lacks.
#[derive(Debug, Args)]
#[command(after_help = "\
Of a folder of backups, the command takes the valid one with the newest manifest and the most
leaves, and names those that it had to pass over.

The result is a copy of the log. `tally recover manifest` and `tally recover start` continue from
it under a new log name. The backup does not have what was recorded after it. To find that, give
the receipts and outboxes of the chairs, copies of the log from surviving nodes or campaigns, and
the witnesses' last checkpoints. If you get more of them later, run `tally recover list`.

Examples:
  tally backup restore backups --out copy --fingerprint CODE
  tally backup restore night.tar --out copy --fingerprint CODE \\
      --receipts outboxes --log campaign-archive --witness witness-folder")]
pub(crate) struct RestoreBackup {
    /// The backup file, or a folder of backups.
    file: PathBuf,
    /// The folder to unpack to. It must be new or empty, such as a mounted disk.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    evidence: EvidenceFlags,
    #[command(flatten)]
    trust: BundleFlags,
}

#[derive(Serialize)]
struct RestoredBackup {
    folder: String,
    backup: BackupSummary,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    passed_over: Vec<PassedOver>,
    #[serde(flatten)]
    summary: CopySummary,
}

impl RestoreBackup {
    pub(super) fn run(self, output: Output) -> CliResult {
        self.trust.warn_if_short_fingerprint(output);
        file_io::expect_empty(&self.out)?;
        let fingerprint = trust::expected_fingerprint(&self.trust)?;
        let verify_file = |file: &Path| verify(output, file, fingerprint);
        let (backup, skipped_backups) = if self.file.is_dir() {
            verify_best(&self.file, fingerprint, verify_file)?
        } else {
            (verify_file(&self.file)?, Vec::new())
        };
        for unusable in &skipped_backups {
            warn(&format!("passed over a backup: {unusable}"));
        }
        // The log may have figures under an embargo.
        if self.out.exists() {
            file_io::make_private_folder(&self.out)?;
        }
        let leaves = usize::try_from(backup.log.size.get()).unwrap_or(usize::MAX);
        let progress = Progress::start(output, "unpacking", leaves, "leaves");
        let summary = file_io::write_folder(&self.out, Access::Owner, |staging_folder| {
            backup.unpack(staging_folder)?;
            let copy = open_copy(&self.trust, Some(staging_folder))?;
            self.evidence.summarize(&copy, output)
        })?;
        drop(progress);
        let restored = RestoredBackup {
            folder: self.out.display().to_string(),
            backup: BackupSummary::new(&backup.file, &backup.inventory),
            passed_over: skipped_backups,
            summary,
        };
        output.print_result("tally.backup-restored/v1", &restored, || {
            format!(
                "{}\nunpacked `{}` into `{}`\n{}\nif a recovery is to continue this copy: `tally recover manifest --from {}`",
                restored.backup,
                restored.backup.file,
                restored.folder,
                restored.summary.text(MAX_LISTED_ENTRIES),
                shell::quote_path(&restored.folder),
            )
        })
    }
}

//! `tally backup restore`: unpacks a verified backup, from which `tally recover` can continue.

use std::path::{Path, PathBuf};

use admin::auditor::backup::{FileRetention, Inventory};
use clap::Args;
use cluster_client::shell;
use files::whole::Access;
use serde::Serialize;
use serde_json::Value;

use super::{describe, inventory_json, read_backup, verify_unpacked};
use crate::cli::administrator::recover::{CopySummary, EvidenceFlags, open_copy};
use crate::cli::shared::args::BundleFlags;
use crate::cli::shared::{CliResult, Output, file_io};

/// Verify a backup, unpack it, and list the leaves that it lacks.
#[derive(Debug, Args)]
#[command(after_help = "\
The folder is a copy of the log. `tally recover manifest` and `tally recover start` continue from
it under a new log name. The backup does not have what was recorded after it. To find that, give
the receipts and outboxes of the chairs, copies of the log from surviving nodes or campaigns, and
the witnesses' last checkpoints. If you get more of them later, run `tally recover list`.

Example:
  tally backup restore night.tar --out copy --fingerprint CODE \\
      --receipts outboxes --log campaign-archive --witness witness-folder")]
pub(crate) struct RestoreBackup {
    /// The backup file.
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
    backup: Value,
    #[serde(flatten)]
    summary: CopySummary,
}

impl RestoreBackup {
    pub(super) fn run(self, output: Output) -> CliResult {
        self.trust.warn_if_short_fingerprint(output);
        file_io::expect_empty(&self.out)?;
        // The log may have figures under an embargo.
        if self.out.exists() {
            file_io::make_private_folder(&self.out)?;
        }
        let restore = |hidden: &Path| self.restore(output, hidden);
        let (inventory, summary) = file_io::write_folder(&self.out, Access::Owner, restore)?;
        let restored = RestoredBackup {
            folder: self.out.display().to_string(),
            backup: inventory_json(&self.file, &inventory),
            summary,
        };
        output.result("tally.backup-restored/v1", &restored, || {
            format!(
                "{}\nunpacked into `{}`\n{}\nif a recovery is to continue this copy: `tally recover manifest --from {}`",
                describe(&inventory),
                restored.folder,
                restored.summary.text(),
                shell::path(&restored.folder),
            )
        })
    }

    fn restore(&self, output: Output, folder: &Path) -> CliResult<(Inventory, CopySummary)> {
        let inventory = read_backup(&self.file, FileRetention::Write(folder))?;
        verify_unpacked(&self.file, &inventory, folder, &self.trust)?;
        let (opened, leaves) = open_copy(&self.trust, Some(folder))?;
        let summary = self.evidence.summarize(&leaves, &opened.election, output)?;
        Ok((inventory, summary))
    }
}

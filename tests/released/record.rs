//! Records the data of this build as a release. `ops/dev/add-release.sh` runs it.

mod demo;
mod files;
mod rehearsal;

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context;

use self::rehearsal::Publication;
use super::release::Release;
use super::surface::Surface;
use super::{phone, receipts, replay, restart, setup};

/// Keeps the data if `TALLY_RECORD_FOLDER` names a new folder.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn record_release_writes_data_that_passes_every_check() -> anyhow::Result<()> {
    let scratch = tempfile::tempdir()?;
    let folder = std::env::var_os("TALLY_RECORD_FOLDER");
    let release = Release {
        folder: folder.map_or_else(|| scratch.path().join("release"), PathBuf::from),
    };
    record_release(&release.folder).await?;
    Surface::current()?.check_keeps(&release)?;
    receipts::check_release(&release)?;
    replay::check_release(&release).await?;
    setup::check_release(&release)?;
    phone::check_release(&release).await?;
    restart::check_release(&release).await
}

async fn record_release(folder: &Path) -> anyhow::Result<()> {
    fs::create_dir(folder).with_context(|| format!("create `{}`", folder.display()))?;
    setup::record(folder)?;
    demo::record(folder).await?;
    rehearsal::record(&folder.join("contests"), Publication::AtOnce)?;
    rehearsal::record(&folder.join("embargo"), Publication::UnderEmbargo)?;
    rehearsal::record(&folder.join("certified"), Publication::Certified)
}

//! What a chair's phone has stored with a release works with this build's page.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};

use super::cluster::StoredCluster;
use super::night::{StoredNight, output_of};
use super::release::Release;

const FILE: &str = "phone.json";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Chromium"]
async fn phone_of_every_release_keeps_its_receipt_and_sends_its_waiting_report()
-> anyhow::Result<()> {
    let mut phones = 0;
    for release in Release::all() {
        phones += check_release(&release).await?;
    }
    ensure!(phones > 0, "no release has a phone");
    Ok(())
}

/// Returns the number of phones. Releases before 1.3.0 have none.
pub(super) async fn check_release(release: &Release) -> anyhow::Result<usize> {
    let mut nights = release.nights()?;
    nights.retain(|night| night.join(FILE).exists());
    for night in &nights {
        let cluster = StoredCluster::start(StoredNight::unpack(night)?).await?;
        let mut check = script("check", &cluster.stored_pages_url());
        output_of(check.arg(night.join(FILE)).args(cluster.port_pairs()))
            .with_context(|| format!("check the phone of `{}`", night.display()))?;
    }
    Ok(nights.len())
}

/// A chair of the election below `folder` reports on these pages. `night` gets her phone's storage.
pub(super) fn record(pages: &str, folder: &Path, night: &Path) -> anyhow::Result<()> {
    let mut record = script("record", pages);
    output_of(record.arg(folder.join("election")).arg(night.join(FILE))).map(drop)
}

fn script(mode: &str, pages: &str) -> Command {
    let mut node = Command::new("node");
    node.current_dir(xtask::root().join("client/web"))
        .args(["test/stored-phone.mjs", mode, pages]);
    node
}

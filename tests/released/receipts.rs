//! The receipts and backups of every release verify without a node.

use std::path::Path;

use anyhow::{Context, ensure};

use super::night::{StoredNight, json_of};
use super::release::Release;

#[test]
fn receipts_and_backups_of_every_release_verify() -> anyhow::Result<()> {
    Release::all().iter().try_for_each(check_release)
}

pub(super) fn check_release(release: &Release) -> anyhow::Result<()> {
    for night in release.nights()? {
        check_night(&night).with_context(|| format!("check `{}`", night.display()))?;
    }
    Ok(())
}

fn check_night(source: &Path) -> anyhow::Result<()> {
    let night = StoredNight::unpack(source)?;
    check_receipts(&night)?;
    check_backup(&night)
}

fn check_receipts(night: &StoredNight) -> anyhow::Result<()> {
    let receipts = night.receipts()?;
    let answer = json_of(night.tally()?.args(["receipt", "verify"]).args(&receipts))?;
    let verdicts = answer["receipts"].as_array().into_iter().flatten();
    let recorded = verdicts
        .filter(|verdict| verdict["verdict"] == "recorded")
        .count();
    let all = receipts.len();
    ensure!(recorded == all, "{recorded} of {all} receipts verify");
    Ok(())
}

/// The backup must have the log that the release's results came from.
fn check_backup(night: &StoredNight) -> anyhow::Result<()> {
    let backup = night.original_folder.join("backup.tar");
    let answer = json_of(night.tally()?.args(["backup", "verify"]).arg(backup))?;
    let answers = night.answers()?;
    let root = &answers["results"]["root"];
    ensure!(
        answer["root"] == *root,
        "the backup does not have the root {root}: {answer}"
    );
    Ok(())
}

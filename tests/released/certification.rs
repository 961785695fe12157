//! The safeguards of a stored night still protect its certification with this build.

use std::process::Command;

use anyhow::ensure;
use serde_json::Value;

use super::cluster::StoredCluster;
use super::night::votes;

/// Whether an answer of `tally results --json` says that the results are certified and unchanged.
pub(super) fn is_certified(results: &Value) -> bool {
    results["certification"]["corrected"] == false
}

/// Runs a chair's `tally correct`. She must get a receipt, and each contest must keep its stored votes and status.
pub(super) fn check_correction_waits(
    cluster: &StoredCluster,
    mut correct: Command,
) -> anyhow::Result<()> {
    let output = correct.arg("--json").output()?;
    let sent: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    ensure!(
        sent["state"] == "receipted" && sent["effect"] == "rival",
        "the correction does not wait for reviewers: {output:?}"
    );
    for (options, stored) in cluster.night.stored_votes()? {
        let words = format!("results --unreleased {options}");
        let current = serde_json::from_str(&cluster.tally_output(&format!("{words} --json"))?)?;
        ensure!(
            is_certified(&current) && votes(&current) == stored,
            "one key changed the certified answer of `tally {words}` to {current}"
        );
    }
    Ok(())
}

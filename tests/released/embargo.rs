//! The embargo of a stored night still holds with this build, until the stored keys of two publishers end it.

use std::process::Command;

use anyhow::{Context, ensure};
use reqwest::StatusCode;
use serde_json::Value;

use super::cluster::StoredCluster;
use super::night::{json_of, votes};

/// The exit code of `tally` if the nodes refuse.
const REFUSED: i32 = 4;

/// Does nothing unless the release said that the night is under embargo. Otherwise the embargo has ended afterwards.
pub(super) async fn check_and_end(cluster: &StoredCluster, unit: &str) -> anyhow::Result<()> {
    let answers = cluster.night.answers()?;
    if answers["results"]["embargoed"] != true {
        return Ok(());
    }
    let contests = cluster.night.stored_votes()?;
    for node in cluster.stored_api_addresses() {
        for words in ["results --unreleased", &format!("trace {unit}")] {
            check_refused(cluster, &format!("{words} --nodes {node}"))?;
        }
    }
    // A later embargo allows files, which have only published figures.
    if cluster
        .night
        .election()?
        .latest_version()
        .rules()
        .rule_level()
        < 5
    {
        check_refused(cluster, "export --format csv")?;
    }
    check_log_is_closed(cluster, &answers["results"]["first_results"]).await?;
    for (options, _) in &contests {
        let shown_votes = public_votes(cluster, options)?;
        let is_blank = !shown_votes.is_empty() && shown_votes.iter().all(|votes| *votes == 0);
        ensure!(
            is_blank,
            "`tally results {options}` shows {shown_votes:?} under embargo"
        );
    }
    publish_all(cluster.tally()?)?;
    for (options, stored) in &contests {
        let shown_votes = public_votes(cluster, options)?;
        ensure!(
            shown_votes == *stored,
            "after the embargo, `tally results {options}` shows {shown_votes:?} instead of {stored:?}"
        );
    }
    Ok(())
}

/// Two publishers of a rehearsal publish every precinct.
pub(super) fn publish_all(tally: Command) -> anyhow::Result<()> {
    as_publishers(
        tally,
        &[
            "publish",
            "--all",
            "--early",
            "--reason",
            "polls have closed",
        ],
    )
}

/// Two publishers of a rehearsal sign the command with these words.
pub(super) fn as_publishers(mut tally: Command, words: &[&str]) -> anyhow::Result<()> {
    tally
        .args(words)
        .arg("--yes")
        .args(["--key", "election/keys/publisher/publisher-1.key"])
        .args(["--key", "election/keys/publisher/publisher-2.key"]);
    json_of(&mut tally).map(drop)
}

fn check_refused(cluster: &StoredCluster, words: &str) -> anyhow::Result<()> {
    let output = cluster.read_without_key(words)?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.code() == Some(REFUSED) && errors.contains("embargo"),
        "`tally {words}` is not refused under embargo: {output:?}"
    );
    Ok(())
}

async fn check_log_is_closed(cluster: &StoredCluster, planned: &Value) -> anyhow::Result<()> {
    let url = cluster.url("api", "/tile/entries/000.p/10");
    let answer = cluster.http_client()?.get(url).send().await?;
    let header = answer.headers().get("tally-embargo");
    let is_planned = header.is_some_and(|time| planned.as_str() == time.to_str().ok());
    ensure!(
        answer.status() == StatusCode::FORBIDDEN && is_planned,
        "the log is not closed until {planned}: {answer:?}"
    );
    Ok(())
}

fn public_votes(cluster: &StoredCluster, options: &str) -> anyhow::Result<Vec<u64>> {
    let output = cluster.read_without_key(&format!("results {options} --json"))?;
    let answer = serde_json::from_slice(&output.stdout).context("read the results")?;
    Ok(votes(&answer))
}

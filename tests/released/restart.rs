//! The nodes of every release's nights restart with this build. They show the same figures, serve the same routes and
//! metrics, keep an embargo and a certification, accept the stored cards and take new reports.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::Path;
use std::process::Command;

use anyhow::{Context, bail, ensure};
use serde_json::Value;

use super::cards::Cards;
use super::cluster::StoredCluster;
use super::night::{StoredNight, json_of, output_of};
use super::release::{Release, read_json};
use super::surface::{Surface, check_kept, metric_names, route_names};
use super::{certification, corrections, embargo};

/// Fields of an answer that describe the answering node, not the election.
const FIELDS_OF_NODE: [&str; 3] = ["node", "leader_heard_ms_ago", "confirmed_by_majority"];

/// The logs of the demo have at least this many leaves, and those of rehearsals have fewer.
const DEMO_LEAVES: u64 = 243;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_of_every_release_restart_with_same_figures_and_take_reports() -> anyhow::Result<()> {
    for release in Release::all() {
        check_release(&release).await?;
    }
    Ok(())
}

pub(super) async fn check_release(release: &Release) -> anyhow::Result<()> {
    for night in release.nights()? {
        let checked = check_night(release, &night).await;
        checked.with_context(|| format!("check `{}`", night.display()))?;
    }
    Ok(())
}

async fn check_night(release: &Release, source: &Path) -> anyhow::Result<()> {
    let cards: Cards = read_json(&source.join("cards.json"))?;
    let mut cluster = StoredCluster::start(StoredNight::unpack(source)?).await?;
    check_answers(&cluster)?;
    check_export(&cluster)?;
    embargo::check_and_end(&cluster, &cards.chair.unit).await?;
    check_original_routes(&cluster, &cards.chair.unit).await?;
    check_routes(release, &cluster).await?;
    cards.check_headquarters(&cluster).await?;
    check_metrics(release, &cluster).await?;
    let correct = correction_by_card(&cluster, &cards)?;
    if certification::is_certified(&cluster.night.answers()?["results"]) {
        certification::check_correction_waits(&cluster, correct)?;
    } else {
        check_new_reports(&cluster, correct, &cards.chair.unit)?;
    }
    cluster.wait_until_healthy().await
}

/// The stored answers are the first node's. Other nodes are only asked for the results, because their receipts may have
/// other cosignatures.
fn check_answers(cluster: &StoredCluster) -> anyhow::Result<()> {
    let answers: BTreeMap<String, serde_json::Map<String, Value>> =
        read_json(&cluster.night.original_folder.join("answers.json"))?;
    for (words, mut released) in answers {
        released.retain(|field, _| !FIELDS_OF_NODE.contains(&field.as_str()));
        let mut released = Value::Object(released);
        corrections::correct_answer(&mut released);
        let mut nodes = cluster.stored_api_addresses();
        if words != "results" {
            nodes.truncate(1);
        }
        for node in nodes {
            let current = cluster.tally_output(&format!("{words} --json --nodes {node}"))?;
            check_contains(&serde_json::from_str(&current)?, &released, "")
                .with_context(|| format!("compare `tally {words}` from {node}"))?;
        }
    }
    Ok(())
}

/// Every released value must be at the same place. Objects may gain fields; lists keep their length and order.
pub(super) fn check_contains(current: &Value, released: &Value, path: &str) -> anyhow::Result<()> {
    match (current, released) {
        (Value::Object(current), Value::Object(released)) => {
            for (field, value) in released {
                let path = format!("{path}.{field}");
                let Some(current) = current.get(field) else {
                    bail!("`{path}` is missing");
                };
                check_contains(current, value, &path)?;
            }
        }
        (Value::Array(current), Value::Array(released)) => {
            let now = current.len();
            let before = released.len();
            ensure!(now == before, "`{path}` had {before} items and has {now}");
            for (index, (current, value)) in current.iter().zip(released).enumerate() {
                check_contains(current, value, &format!("{path}[{index}]"))?;
            }
        }
        _ => ensure!(
            current == released,
            "`{path}` was {released} and is {current}"
        ),
    }
    Ok(())
}

/// New columns may follow the released ones.
fn check_export(cluster: &StoredCluster) -> anyhow::Result<()> {
    let file = cluster.night.original_folder.join("results.csv.xz");
    let released = output_of(Command::new("xz").arg("-dc").arg(file))?;
    let current = cluster.tally_output("export --format csv")?;
    let [released, current] = corrections::comparable_rows(&released, &current);
    for (current, released) in current.iter().zip(&released) {
        let added = current.strip_prefix(released.as_str());
        ensure!(
            added.is_some_and(|added| added.is_empty() || added.starts_with(',')),
            "the exported row `{released}` became `{current}`"
        );
    }
    let now = current.len();
    let before = released.len();
    ensure!(now == before, "the export had {before} rows and has {now}");
    Ok(())
}

/// The routes of the first release, which had no `openapi.json`.
async fn check_original_routes(cluster: &StoredCluster, unit: &str) -> anyhow::Result<()> {
    let size = cluster.night.answers()?["results"]["tree_size"].as_u64();
    let size = size.context("read the tree size")?.min(DEMO_LEAVES);
    for route in [
        "/checkpoint",
        &format!("/tile/0/000.p/{size}"),
        &format!("/tile/entries/000.p/{size}"),
        &format!("/v1/consistency?from=10&to={size}"),
        "/v1/manifests",
        "/v1/manifests/1",
        &format!("/v1/units/{unit}/head"),
        "/livez",
    ] {
        cluster.get("api", route).await?;
    }
    Ok(())
}

async fn check_routes(release: &Release, cluster: &StoredCluster) -> anyhow::Result<()> {
    let file = release.folder.join("openapi.json");
    if file.exists() {
        let current = serde_json::from_slice(&cluster.get("pages", "/v1/openapi.json").await?)?;
        let released = route_names(&read_json(&file)?);
        check_kept(release, &released, &route_names(&current))?;
    }
    Ok(())
}

async fn check_metrics(release: &Release, cluster: &StoredCluster) -> anyhow::Result<()> {
    if !release.folder.join("surface.json").exists() {
        return Ok(());
    }
    let page = String::from_utf8(cluster.get("operations", "/metrics").await?)?;
    let released = Surface::of(release)?.metrics;
    check_kept(release, &released, &metric_names(&page))
}

/// The command with which a chair signs a correction with the printed card.
fn correction_by_card(cluster: &StoredCluster, cards: &Cards) -> anyhow::Result<Command> {
    let night = &cluster.night;
    let unit = &cards.chair.unit;
    let sheet = night.original_folder.join("sheet.toml");
    let typed_file = night.path("typed.txt");
    fs::write(&typed_file, &cards.chair.printed_key)?;
    let mut correct = cluster.tally()?;
    correct.args(["correct", "--yes", "--card", unit]);
    correct.arg(&sheet).stdin(File::open(typed_file)?);
    Ok(correct)
}

/// The chair's correction counts, and the secretary confirms it with a key file. `tally` verifies both receipts.
fn check_new_reports(
    cluster: &StoredCluster,
    mut correct: Command,
    unit: &str,
) -> anyhow::Result<()> {
    let night = &cluster.night;
    let sheet = cluster.night.original_folder.join("sheet.toml");
    let corrected = json_of(&mut correct)?;
    let key = night.path(&format!("election/chairs/{unit}.s.key"));
    let mut attest = cluster.tally()?;
    json_of(attest.args(["attest", "--yes", "--key"]).args([key, sheet]))?;
    let trace: Value =
        serde_json::from_str(&cluster.tally_output(&format!("trace {unit} --json"))?)?;
    ensure!(
        trace["figures_leaf"].as_u64().is_some()
            && trace["figures_leaf"] == corrected["leaf_index"],
        "the correction {corrected} is not the current report: {trace}"
    );
    Ok(())
}

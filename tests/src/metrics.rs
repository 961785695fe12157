//! Reads the nodes' Prometheus metrics.

use anyhow::Context;

use crate::stage::Stage;

/// The value of a node's metric without labels, rounded to an integer.
pub async fn metric(stage: &Stage, ordinal: u64, name: &str) -> anyhow::Result<u64> {
    let operations = stage.cluster.operations_address(ordinal)?;
    let answer = reqwest::get(format!("http://{operations}/metrics")).await?;
    let text = answer.error_for_status()?.text().await?;
    let mut lines = text.lines();
    let figure = lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    let figure: f64 = figure.with_context(|| format!("no {name}"))?.parse()?;
    Ok(format!("{figure:.0}").parse()?)
}

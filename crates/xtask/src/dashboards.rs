//! Writes the files of the Grafana dashboards, and lists their expressions.
//!
//! Grafana is not needed: promtool parses each expression as a recording rule, and a test compares the names
//! with the metrics that the nodes have.

use std::path::{Path, PathBuf};

use anyhow::ensure;
use serde_json::{Value, json};
use xshell::Shell;

use crate::dashboard_contents;
use crate::panels::Dashboard;

pub fn write(root: &Path) -> anyhow::Result<()> {
    for (file, text) in generated(root)? {
        Shell::new()?.write_file(file, text)?;
    }
    Ok(())
}

/// The path and the text of every dashboard's file.
pub fn generated(root: &Path) -> anyhow::Result<Vec<(PathBuf, String)>> {
    let folder = root.join("ops/grafana/dashboards");
    let files = dashboard_contents::all().into_iter().map(|board| {
        let text = serde_json::to_string_pretty(&board.json())? + "\n";
        Ok((folder.join(format!("{}.json", board.name)), text))
    });
    files.collect()
}

/// Writes one rule file per dashboard into `folder`, each expression as a recording rule.
pub fn write_rules(folder: &Path) -> anyhow::Result<()> {
    for board in dashboard_contents::all() {
        let name = board.name;
        let rule = |(number, expr)| json!({ "record": format!("dashboard:expression_{number}"), "expr": expr });
        let rules: Vec<Value> = board.expressions().enumerate().map(rule).collect();
        ensure!(!rules.is_empty(), "`{name}` has no expressions");
        // JSON is YAML, so promtool reads it.
        let text = json!({ "groups": [{ "name": name, "rules": rules }] }).to_string();
        Shell::new()?.write_file(folder.join(format!("{name}.yml")), text)?;
    }
    Ok(())
}

/// The expressions of every dashboard, with Grafana's variables filled in.
pub fn all_expressions() -> Vec<String> {
    let boards = dashboard_contents::all();
    boards.iter().flat_map(Dashboard::expressions).collect()
}

//! Writes the files of the Grafana dashboards, and lists their expressions.
//!
//! Grafana is not needed: promtool parses each expression as a recording rule, and a test compares the names
//! with the metrics that the nodes have.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use serde_json::{Value, json};
use xshell::Shell;

use crate::dashboard_contents;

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
pub fn write_rules(root: &Path, folder: &Path) -> anyhow::Result<()> {
    for path in dashboard_files(root)? {
        let rule = |(number, expr)| json!({ "record": format!("dashboard:expression_{number}"), "expr": expr });
        let rules: Vec<Value> = expressions(&path)?.iter().enumerate().map(rule).collect();
        ensure!(!rules.is_empty(), "`{}` has no expressions", path.display());
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        // JSON is YAML, so promtool reads it.
        let text = json!({ "groups": [{ "name": name, "rules": rules }] }).to_string();
        Shell::new()?.write_file(folder.join(format!("{name}.yml")), text)?;
    }
    Ok(())
}

/// The expressions of every dashboard, with Grafana's variables filled in.
pub fn all_expressions(root: &Path) -> anyhow::Result<Vec<String>> {
    let boards = dashboard_files(root)?;
    let per_board: anyhow::Result<Vec<_>> = boards.iter().map(|board| expressions(board)).collect();
    Ok(per_board?.into_iter().flatten().collect())
}

fn expressions(path: &Path) -> anyhow::Result<Vec<String>> {
    let text = Shell::new()?.read_file(path)?;
    let board: Value =
        serde_json::from_str(&text).with_context(|| format!("parse `{}`", path.display()))?;
    Ok(json_array(&board, "panels")
        .iter()
        .flat_map(|panel| json_array(panel, "targets"))
        .filter_map(|target| target.get("expr")?.as_str())
        .map(|expression| {
            let expression = expression.replace("$__rate_interval", "1m");
            expression.replace("$instance", ".+")
        })
        .collect())
}

/// The array in the field `name`; empty if there is none.
fn json_array<'a>(value: &'a Value, name: &str) -> &'a [Value] {
    let array = value.get(name).and_then(Value::as_array);
    array.map_or(&[], Vec::as_slice)
}

fn dashboard_files(root: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut paths = Shell::new()?.read_dir(root.join("ops/grafana/dashboards"))?;
    paths.retain(|path| path.extension().is_some_and(|it| it == "json"));
    Ok(paths)
}

//! The licences of the crates whose code is in our programs. They must be distributed with that code, so the Debian
//! package and the container image contain this text.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

use anyhow::{Context, ensure};
use serde_json::Value;

use crate::metadata::metadata;

/// The programs that are distributed.
const PROGRAMS: [&str; 3] = ["client", "node", "witness-server"];

/// How many folders below a crate's folder to look for the licences of C libraries: `rocksdb/LICENSE.Apache`,
/// `vendor/x/LICENSE`.
const DEEP: usize = 2;

/// One text with each licence once, and the crates that have it.
pub fn text(root: &Path) -> anyhow::Result<String> {
    let target = format!("{}-unknown-linux-gnu", std::env::consts::ARCH);
    let metadata = metadata(root, &["--all-features", "--filter-platform", &target])?;
    let mut texts: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for package in built(&metadata)? {
        let name = format!("{} {}", string(package, "name"), string(package, "version"));
        let manifest = PathBuf::from(string(package, "manifest_path"));
        let folder = manifest.parent().context("a manifest lies in a folder")?;
        let mut found = Vec::new();
        collect(folder, DEEP, &mut found)
            .with_context(|| format!("read the licences of {name}"))?;
        if found.is_empty() {
            // Its authors named a licence and left its text out.
            found.push(format!("{}\n", string(package, "license")));
        }
        for text in found {
            texts.entry(text).or_default().insert(name.clone());
        }
    }
    ensure!(!texts.is_empty(), "no crate has a licence");
    let mut all = String::from(
        "Tally contains code of the following packages, under the licences below their names.\n",
    );
    for (text, names) in texts {
        let names = names.into_iter().collect::<Vec<_>>().join("\n");
        let line = "-".repeat(80);
        write!(all, "\n{line}\n{names}\n\n{}\n", text.trim())?;
    }
    Ok(all)
}

/// The crates of others that the programs are built from, without those for tests and build scripts.
fn built(metadata: &Value) -> anyhow::Result<Vec<&Value>> {
    let packages = array(metadata, "packages");
    let by_id: BTreeMap<&str, &Value> = packages.iter().map(|it| (string(it, "id"), it)).collect();
    let resolve = metadata
        .get("resolve")
        .context("cargo has resolved nothing")?;
    let nodes: BTreeMap<&str, &Value> = array(resolve, "nodes")
        .iter()
        .map(|node| (string(node, "id"), node))
        .collect();
    let is_program = |package: &&Value| PROGRAMS.contains(&string(package, "name"));
    let mut left: Vec<&str> = packages
        .iter()
        .filter(is_program)
        .map(|it| string(it, "id"))
        .collect();
    let mut seen = BTreeSet::new();
    while let Some(id) = left.pop() {
        if !seen.insert(id) {
            continue;
        }
        let needs = nodes.get(id).map_or(&[][..], |node| array(node, "deps"));
        let normal = needs.iter().filter(|need| {
            array(need, "dep_kinds")
                .iter()
                .any(|kind| kind.get("kind").is_some_and(Value::is_null))
        });
        left.extend(normal.map(|need| string(need, "pkg")));
    }
    let found = seen.iter().filter_map(|id| by_id.get(id).copied());
    // Our own packages have no source.
    Ok(found
        .filter(|package| package.get("source").is_some_and(Value::is_string))
        .collect())
}

fn collect(folder: &Path, deep: usize, found: &mut Vec<String>) -> io::Result<()> {
    let mut paths: Vec<PathBuf> = fs::read_dir(folder)?
        .map(|entry| entry.map(|entry| entry.path()))
        .collect::<io::Result<_>>()?;
    paths.sort();
    for path in paths {
        let name = path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .to_lowercase();
        let is_license = [
            "license",
            "licence",
            "copying",
            "notice",
            "unlicense",
            "copyright",
        ];
        if path.is_dir() {
            if deep > 0 {
                collect(&path, deep.saturating_sub(1), found)?;
            }
        } else if is_license.iter().any(|begins| name.starts_with(begins)) && !is_source(&name) {
            let text = String::from_utf8_lossy(&fs::read(&path)?).replace("\r\n", "\n");
            found.push(text);
        }
    }
    Ok(())
}

/// Whether a file that is named like a licence is source code.
fn is_source(name: &str) -> bool {
    [
        ".rs", ".py", ".c", ".h", ".cc", ".go", ".toml", ".json", ".html",
    ]
    .iter()
    .any(|end| name.ends_with(end))
}

fn array<'v>(value: &'v Value, key: &str) -> &'v [Value] {
    value
        .get(key)
        .and_then(Value::as_array)
        .map_or(&[], Vec::as_slice)
}

fn string<'v>(value: &'v Value, key: &str) -> &'v str {
    value.get(key).and_then(Value::as_str).unwrap_or_default()
}

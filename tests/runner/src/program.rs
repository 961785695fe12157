//! Lists the workspace's test programs without compiling them.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use anyhow::Context;
use serde_json::Value;

use crate::command::output;

/// Each test program as `PACKAGE::PROGRAM::`, where `PROGRAM` is `lib` or `main` for unit tests.
pub(crate) fn all(root: &Path) -> anyhow::Result<Vec<String>> {
    let mut cargo = Command::new("cargo");
    cargo.args(["metadata", "--locked", "--no-deps", "--format-version=1"]);
    let metadata: Value = serde_json::from_str(&output(cargo.current_dir(root))?)?;
    let packages = metadata.get("packages").and_then(Value::as_array);
    let mut programs = Vec::new();
    for package in packages.context("read Cargo's packages")? {
        let name = package.get("name").and_then(Value::as_str);
        let name = name.context("read a package's name")?;
        let targets = package.get("targets").and_then(Value::as_array);
        for target in targets.into_iter().flatten() {
            if target.get("test") == Some(&Value::Bool(true)) {
                let program = name_of(target).context("read a target's name")?;
                programs.push(format!("{name}::{program}::"));
            }
        }
    }
    Ok(programs)
}

/// The name of a program within its package, from Cargo's description of a target.
pub(crate) fn name_of(target: &Value) -> Option<&str> {
    match target.pointer("/kind/0")?.as_str()? {
        "lib" => Some("lib"),
        "bin" => Some("main"),
        _ => target.get("name")?.as_str(),
    }
}

/// Cargo's options for the programs of these tests. `tests/features` says why that package is added.
pub(crate) fn cargo_options<'i>(ids: impl IntoIterator<Item = &'i str>) -> Vec<String> {
    let mut options = BTreeSet::from(["--package=features".to_owned()]);
    for id in ids {
        let mut names = id.split("::");
        if let Some((package, program)) = names.next().zip(names.next()) {
            options.insert(format!("--package={package}"));
            options.insert(match program {
                "lib" => "--lib".to_owned(),
                "main" => format!("--bin={package}"),
                _ => format!("--test={program}"),
            });
        }
    }
    options.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cargo_options_name_only_the_programs_of_the_tests() {
        assert_eq!(
            cargo_options(["tests::cluster::kills::one", "tests::lib::"]).join(" "),
            "--lib --package=features --package=tests --test=cluster"
        );
    }

    /// Each package that Cargo would build, with its features.
    fn packages(selection: &str) -> BTreeSet<String> {
        let mut tree = Command::new("cargo");
        tree.args(["tree", "--locked", "--prefix=none", "--format={p} {f}"]);
        let output = tree.arg(selection).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        let lines = String::from_utf8(output.stdout).unwrap();
        let lines = lines.lines().map(|line| line.trim_end_matches(" (*)"));
        // No package depends on these.
        let is_needed = |line: &&str| {
            !matches!(
                line.split(' ').next(),
                Some("" | "bench" | "fuzz" | "runner")
            )
        };
        lines.filter(is_needed).map(str::to_owned).collect()
    }

    #[test]
    fn package_features_selects_the_features_of_the_whole_workspace() {
        let all = packages("--workspace");
        let selected = packages("--package=features");
        let differing: Vec<_> = all.symmetric_difference(&selected).collect();
        assert!(
            differing.is_empty(),
            "add to tests/features/Cargo.toml the dev-dependency that selects these: {differing:#?}"
        );
    }
}

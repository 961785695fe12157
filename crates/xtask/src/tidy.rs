//! Checks the repository against its documents: the dependencies between the crates, as
//! `docs/dev/dependencies.md` lists them, against `cargo metadata`, and the project's rules that no
//! compiler checks.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, ensure};
use xshell::{Shell, cmd};

use crate::workspace::{Package, Workspace};

/// The crates that must be `no_std`, which keeps out clocks, sockets, files, threads and random
/// order.
const NO_STD_CRATES: [&str; 4] = ["caucus", "tlog", "receipt", "ledger"];

/// The longest source file. A longer one usually does two things.
const MAX_FILE_LINES: usize = 700;

/// Most files that a submission may pass through from the sheet to the receipt.
const MAX_SUBMISSION_FILES: usize = 21;

type Dependencies = BTreeMap<String, BTreeSet<String>>;

/// One sentence for each difference; empty if the repository is tidy.
pub fn problems(root: &Path) -> anyhow::Result<Vec<String>> {
    let shell = &Shell::new()?;
    shell.change_dir(root);
    let document = shell.read_file("docs/architecture.md")?;
    let documented = documented_dependencies(&shell.read_file("docs/dev/dependencies.md")?)?;
    let actual = actual_dependencies(shell)?;
    let mut problems = compare_dependencies(&documented, &actual);
    for name in NO_STD_CRATES {
        let lib_source = shell.read_file(format!("crates/{name}/src/lib.rs"))?;
        if !lib_source.contains("#![cfg_attr(not(test), no_std)]") {
            problems.push(format!("crates/{name} must be `no_std`"));
        }
    }
    problems.extend(submission_path_problems(root, &document)?);
    let sources = tracked_files(shell, "*.rs")?;
    for path in &sources {
        problems.extend(source_problems(path, &shell.read_file(path)?));
    }
    for path in tracked_files(shell, "*.md")? {
        problems.extend(missing_sources(&path, &shell.read_file(&path)?, &sources));
    }
    problems.extend(size_problems(shell)?);
    Ok(problems)
}

/// Checks the list of files that a submission passes through. It must stay short enough for a
/// newcomer to read.
fn submission_path_problems(root: &Path, document: &str) -> anyhow::Result<Vec<String>> {
    let block = fenced_block(document, "walk")?;
    let files = block
        .lines()
        .filter_map(|line| line.split_whitespace().next());
    let files: Vec<&str> = files.filter(|word| word.contains('/')).collect();
    let missing_files = files.iter().filter(|file| !root.join(file).is_file());
    let mut problems: Vec<String> = missing_files
        .map(|file| format!("a submission passes through `{file}`, which does not exist"))
        .collect();
    if files.len() > MAX_SUBMISSION_FILES {
        let count = files.len();
        problems.push(format!(
            "a submission passes through {count} files, more than {MAX_SUBMISSION_FILES}"
        ));
    }
    Ok(problems)
}

fn fenced_block<'a>(document: &'a str, heading: &str) -> anyhow::Result<&'a str> {
    document
        .split(&format!("```{heading}\n"))
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .with_context(|| format!("no block is headed `{heading}`"))
}

/// The arrows in the fenced block headed `arrows`: `crate → other other` a line.
fn documented_dependencies(document: &str) -> anyhow::Result<Dependencies> {
    let block = fenced_block(document, "arrows")?;
    let mut dependencies = BTreeMap::new();
    for (from, to) in block.lines().filter_map(|line| line.split_once('→')) {
        let to = to.split_whitespace().map(str::to_owned).collect();
        let before = dependencies.insert(from.trim().to_owned(), to);
        ensure!(before.is_none(), "`{}` is drawn twice", from.trim());
    }
    Ok(dependencies)
}

/// The members that each member's manifest depends on, without the dependencies of its tests.
fn actual_dependencies(shell: &Shell) -> anyhow::Result<Dependencies> {
    let packages = Workspace::read(shell)?.packages;
    let is_member = |name: &String| packages.iter().any(|it| it.name == *name);
    let entry = |package: &Package| {
        let normal = package.dependencies.iter().filter(|it| it.kind.is_none());
        let names = normal.map(|it| it.name.clone());
        (package.name.clone(), names.filter(is_member).collect())
    };
    Ok(packages.iter().map(entry).collect())
}

fn compare_dependencies(documented: &Dependencies, actual: &Dependencies) -> Vec<String> {
    let mut problems = Vec::new();
    let names: BTreeSet<_> = documented.keys().chain(actual.keys()).collect();
    for name in names {
        let Some(actual) = actual.get(name) else {
            problems.push(format!("`{name}` is not a member"));
            continue;
        };
        let Some(documented) = documented.get(name) else {
            problems.push(format!("`{name}` is not drawn"));
            continue;
        };
        for extra in actual.difference(documented) {
            problems.push(format!(
                "`{name}` depends on `{extra}`, but docs/dev/dependencies.md has no arrow for that"
            ));
        }
        for unused_dependency in documented.difference(actual) {
            problems.push(format!(
                "docs/dev/dependencies.md has an arrow from `{name}` to `{unused_dependency}`, which is not a dependency"
            ));
        }
    }
    problems
}

fn source_problems(path: &str, text: &str) -> Vec<String> {
    let mut problems = Vec::new();
    let lines = text.lines().count();
    if lines > MAX_FILE_LINES {
        problems.push(format!(
            "{path} has {lines} lines, more than {MAX_FILE_LINES}: split it"
        ));
    }
    if !text.starts_with("//!") && !text.starts_with("#![") {
        problems.push(format!("{path} does not begin with a description"));
    }
    problems
}

/// Sources that a document names and that do not exist. The document may leave out the folders
/// above.
fn missing_sources(path: &str, text: &str, sources: &[String]) -> Vec<String> {
    let exists = |name: &str| {
        let mut folders = sources.iter().filter_map(|file| file.strip_suffix(name));
        folders.any(|folder| folder.is_empty() || folder.ends_with('/'))
    };
    let is_source = |word: &&str| Path::new(word).extension().is_some_and(|it| it == "rs");
    text.split('`')
        .filter(|word| is_source(word) && !word.contains(char::is_whitespace))
        .filter(|source_name| !exists(source_name))
        .map(|source_name| format!("{path} names `{source_name}`, which does not exist"))
        .collect()
}

/// The hand-written files of a pattern that git tracks.
fn tracked_files(shell: &Shell, pattern: &str) -> anyhow::Result<Vec<String>> {
    let paths = cmd!(shell, "git ls-files {pattern}").read()?;
    let paths = paths.lines().filter(|path| !path.contains("/gen/"));
    Ok(paths.map(str::to_owned).collect())
}

/// Outsiders build these, so they must stay small: the library that sends reports, and the witness.
const SMALL_CRATES: [&str; 2] = ["cluster-client", "witness"];

/// The most packages that building one of them may compile.
const MAX_PACKAGES: usize = 245;

const FORBIDDEN_PACKAGES: [&str; 4] = ["async-imap", "image", "mail-parser", "pdf-writer"];

/// One sentence for each crate that compiles too much.
fn size_problems(shell: &Shell) -> anyhow::Result<Vec<String>> {
    let mut problems = Vec::new();
    for name in SMALL_CRATES {
        let cargo = cmd!(
            shell,
            "cargo tree --locked --edges no-dev --prefix none --package {name}"
        );
        problems.extend(tree_problems(name, &cargo.read()?));
    }
    Ok(problems)
}

fn tree_problems(name: &str, tree: &str) -> Vec<String> {
    let lines = tree.lines().map(|line| line.trim_end_matches(" (*)"));
    let packages: BTreeSet<&str> = lines.collect();
    let names = packages.iter().filter_map(|line| line.split(' ').next());
    let forbidden = names.filter(|package| FORBIDDEN_PACKAGES.contains(package));
    let mut problems: Vec<String> = forbidden
        .map(|package| format!("`{name}` must not depend on `{package}`"))
        .collect();
    if packages.len() > MAX_PACKAGES {
        let count = packages.len();
        problems.push(format!(
            "`{name}` compiles {count} packages, more than {MAX_PACKAGES}"
        ));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The repository is as its documents say.
    #[test]
    fn the_tree_is_tidy() {
        assert_eq!(problems(&crate::root()).unwrap(), Vec::<String>::new());
    }

    /// A document may name a file from any folder above it, but not by a part of its name.
    #[test]
    fn files_that_a_document_names_are_there() {
        let sources = ["tests/cluster/disk.rs".to_owned()];
        let text = "`cluster/disk.rs`, `disk.rs` and `sk.rs`; cargo run `a b.rs`";
        assert_eq!(
            missing_sources("README.md", text, &sources),
            ["README.md names `sk.rs`, which does not exist"]
        );
    }

    /// A missing arrow and an unused one are both found.
    #[test]
    fn arrows_are_compared_both_ways() {
        let documented =
            documented_dependencies("```arrows\n node → store note\n store →\n```\n").unwrap();
        let actual = BTreeMap::from([
            (
                "node".to_owned(),
                BTreeSet::from(["store".to_owned(), "merkle".to_owned()]),
            ),
            ("store".to_owned(), BTreeSet::new()),
            ("merkle".to_owned(), BTreeSet::new()),
        ]);
        assert_eq!(
            compare_dependencies(&documented, &actual),
            [
                "`merkle` is not drawn",
                "`node` depends on `merkle`, but docs/dev/dependencies.md has no arrow for that",
                "docs/dev/dependencies.md has an arrow from `node` to `note`, which is not a dependency",
            ]
        );
    }

    #[test]
    fn tree_problems_counts_each_package_once_and_names_forbidden_ones() {
        let lines = (0..MAX_PACKAGES).map(|number| format!("p{number} v1\np{number} v1 (*)\n"));
        let full = lines.collect::<Vec<_>>().concat();
        assert_eq!(tree_problems("w", &full), [""; 0]);
        assert_eq!(
            tree_problems("w", &(full + "image v0.25.1\n")),
            [
                "`w` must not depend on `image`",
                "`w` compiles 246 packages, more than 245"
            ]
        );
    }
}

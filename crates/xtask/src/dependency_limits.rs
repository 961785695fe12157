//! Checks that the crates which outsiders build stay small: the witness, and the library that sends reports.

use std::collections::BTreeSet;

use xshell::{Shell, cmd};

const SMALL_CRATES: [&str; 2] = ["cluster-client", "witness"];

/// The most packages that building one of them may compile.
const MAX_PACKAGES: usize = 245;

const FORBIDDEN_PACKAGES: [&str; 4] = ["async-imap", "image", "mail-parser", "pdf-writer"];

/// One sentence for each crate that compiles too much.
pub(crate) fn problems(shell: &Shell) -> anyhow::Result<Vec<String>> {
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

//! Selects tests by the start of their full names, and the targets that Cargo must build for them.

use std::collections::BTreeSet;

use anyhow::ensure;

use crate::catalog::Test;
use crate::requirement;

/// The tests that a run asks for.
///
/// A selector is the start of a test's full name, `PACKAGE::PROGRAM::NAME`, where `PROGRAM` is `lib` for unit tests.
#[derive(Debug)]
pub(crate) struct Selection<'s> {
    selectors: &'s [&'s str],
    /// Adds the tests that run only with `./ops/test --only ops`.
    is_ops: bool,
}

impl<'s> Selection<'s> {
    pub(crate) fn new(selectors: &'s [&'s str], is_ops: bool) -> Self {
        Self { selectors, is_ops }
    }

    /// Cargo's options for the programs that have the selected tests. `tests/features` says why that package is added.
    pub(crate) fn cargo_options(&self) -> Vec<String> {
        if self.selectors.is_empty() || self.is_ops {
            return vec!["--workspace".to_owned(), "--tests".to_owned()];
        }
        let mut options = BTreeSet::from(["--package=features".to_owned()]);
        for selector in self.selectors {
            let (package, rest) = selector.split_once("::").unwrap_or((selector, ""));
            options.insert(format!("--package={package}"));
            options.insert(match rest.split_once("::") {
                Some(("lib", _)) => "--lib".to_owned(),
                Some((program, _)) => format!("--test={program}"),
                None => "--tests".to_owned(),
            });
        }
        options.into_iter().collect()
    }

    /// Fails if a selector matches no test, because it is then misspelt. A whole package may have no tests.
    pub(crate) fn apply<'t>(&self, tests: &'t [Test]) -> anyhow::Result<Vec<&'t Test>> {
        for selector in self.selectors {
            let is_package = matches!(selector.split_once("::"), Some((_, "")));
            let is_used = tests.iter().any(|test| test.id.starts_with(selector));
            ensure!(
                is_used || is_package,
                "no test's name starts with `{selector}`"
            );
        }
        Ok(tests.iter().filter(|test| self.contains(test)).collect())
    }

    fn contains(&self, test: &Test) -> bool {
        let is_named = self.selectors.iter().any(|it| test.id.starts_with(it));
        let is_added = self.is_ops && test.reasons().any(|reason| reason == requirement::OPS);
        self.selectors.is_empty() || is_named || is_added
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    fn selected(selectors: &[&str], is_ops: bool) -> anyhow::Result<Vec<String>> {
        let tests = [
            Test::new("ledger::lib", "apply", None),
            Test::new("tests::cluster", "kills::leader", None),
            Test::new("tests::cluster", "upgrade", Some(requirement::OPS)),
        ];
        let selected = Selection::new(selectors, is_ops).apply(&tests)?;
        Ok(selected.iter().map(|test| test.name.clone()).collect())
    }

    #[test]
    fn apply_takes_tests_by_the_start_of_their_full_name() {
        assert_eq!(selected(&[], false).unwrap().len(), 3);
        assert_eq!(selected(&["ledger::"], false).unwrap(), ["apply"]);
        assert_eq!(
            selected(&["tests::cluster::kills"], false).unwrap(),
            ["kills::leader"]
        );
    }

    #[test]
    fn apply_adds_the_tests_of_ops_from_every_program() {
        assert_eq!(selected(&["ledger::"], true).unwrap(), ["apply", "upgrade"]);
    }

    #[test]
    fn apply_rejects_a_selector_without_tests() {
        assert!(selected(&["ledger::", "tests::clutser"], false).is_err());
    }

    #[test]
    fn cargo_options_name_only_the_selected_programs() {
        let options = |selectors| Selection::new(selectors, false).cargo_options().join(" ");
        assert_eq!(options(&[]), "--workspace --tests");
        assert_eq!(
            options(&["ledger::"]),
            "--package=features --package=ledger --tests"
        );
        assert_eq!(
            options(&["tests::cluster::kills", "tests::lib::"]),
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
        // These two have no library, so no package can depend on them.
        let is_needed =
            |line: &&str| !matches!(line.split(' ').next(), Some("" | "fuzz" | "runner"));
        lines.filter(is_needed).map(str::to_owned).collect()
    }

    #[test]
    fn package_features_selects_the_features_of_the_whole_workspace() {
        let (all, selected) = (packages("--workspace"), packages("--package=features"));
        let differing: Vec<_> = all.symmetric_difference(&selected).collect();
        assert!(
            differing.is_empty(),
            "add to tests/features/Cargo.toml the dev-dependency that selects these: {differing:#?}"
        );
    }
}

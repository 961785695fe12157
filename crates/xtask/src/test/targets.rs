//! Chooses the test programs that a run compiles. nextest's filters apply only after the build.

use std::collections::BTreeSet;

use xshell::Shell;
use xtask::workspace::{Package, Workspace};

use super::mode::{Mode, Subject};

/// `.ci/run` compiles these packages and programs only if a changed file asks for them.
const BEYOND_CI: [&str; 4] = ["bench", "fuzz", "testkit", "tests::machines"];

/// The first tier has no test of these either.
const BEYOND_FIRST: [&str; 9] = [
    "xtask",
    "client::figures",
    "replica::replica",
    "tests::headquarters",
    "tests::interop",
    "tests::ops",
    "tests::receipts",
    "tests::released",
    "tests::simulation",
];

/// Cargo's options for the programs that may have a test of this run.
pub(super) fn of(shell: &Shell, mode: Mode, filter: &str) -> anyhow::Result<Vec<String>> {
    let mut options = BTreeSet::new();
    for Package { name, targets, .. } in Workspace::read(shell)?.packages {
        for target in targets.iter().filter(|target| target.test) {
            let program = &target.name;
            // nextest calls these names binary ids.
            let (id, option) = match target.kind.first().map(String::as_str) {
                Some("lib") => (name.clone(), "--lib".to_owned()),
                Some("bin") => (format!("{name}::bin/{program}"), format!("--bin={program}")),
                _ => (format!("{name}::{program}"), format!("--test={program}")),
            };
            let is_named = filter.contains(&format!("package({name})"))
                || filter.contains(&format!("binary_id({id})"));
            if is_named || always_compiles(mode, &id) {
                options.extend([format!("--package={name}"), option]);
            }
        }
    }
    Ok(Vec::from_iter(options))
}

pub(super) fn always_compiles(mode: Mode, binary_id: &str) -> bool {
    let package = binary_id.split("::").next().unwrap_or_default();
    let is_in = |names: &[&str]| names.contains(&package) || names.contains(&binary_id);
    match mode {
        Mode::FirstTier => !is_in(&BEYOND_CI) && !is_in(&BEYOND_FIRST),
        Mode::Ci => !is_in(&BEYOND_CI),
        Mode::All | Mode::Nightly => true,
        Mode::Only(Subject::Ops) => package == "tests",
        Mode::Only(_) | Mode::Quick => false,
    }
}

#[cfg(test)]
mod tests {
    use xshell::cmd;

    use super::*;

    fn shell() -> Shell {
        let shell = Shell::new().unwrap();
        shell.change_dir(xtask::root());
        shell
    }

    #[test]
    fn of_names_only_the_programs_of_the_filter() {
        let filter = "binary_id(tests::cluster) & test(#kills::*) | binary_id(tests)";
        let options = of(&shell(), Mode::Quick, filter).unwrap();
        assert_eq!(options, ["--lib", "--package=tests", "--test=cluster"]);
    }

    #[test]
    fn ci_compiles_a_program_of_the_last_tier_only_for_a_change() {
        let is_compiled = |filter| {
            let options = of(&shell(), Mode::Ci, filter).unwrap();
            options.contains(&"--package=bench".to_owned())
        };
        assert!(is_compiled("default() | package(bench)"));
        assert!(!is_compiled("default()"));
    }

    /// Each package that Cargo would build for the tests, with its features.
    fn packages(selection: &str) -> BTreeSet<String> {
        let shell = shell();
        let tree = cmd!(shell, "cargo tree --locked --prefix=none {selection}");
        let tree = tree.arg("--format={p} {f}").read().unwrap();
        let lines = tree.lines().map(|line| line.trim_end_matches(" (*)"));
        lines.map(str::to_owned).collect()
    }

    #[test]
    fn each_package_alone_gets_the_features_of_the_whole_workspace() {
        let all = packages("--workspace");
        for Package { name, .. } in Workspace::read(&shell()).unwrap().packages {
            let own_packages = packages(&format!("--package={name}"));
            let differing: Vec<_> = own_packages.difference(&all).collect();
            assert!(
                differing.is_empty(),
                "`cargo test -p {name}` would compile these again: {differing:#?}\n\
                 tests/workspace-hack/Cargo.toml says what to do"
            );
        }
    }
}

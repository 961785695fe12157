//! Finds the checks and tests for changed files: few for `--quick`, and more for `--ci --since`.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use serde::Deserialize;
use xshell::{Shell, cmd};
use xtask::workspace::Workspace;

use super::Options;
use crate::lint::Check;
use crate::lint::files::{self, Language};

pub(super) const CHANGES_FILE: &str = "tests/changes.toml";

/// A change of these files concerns every crate.
const WORKSPACE_FILES: [&str; 5] = [
    "Cargo.toml",
    "Cargo.lock",
    ".cargo/config.toml",
    ".clippy.toml",
    ".rustfmt.toml",
];

/// The file [`CHANGES_FILE`], which explains its parts.
#[derive(Debug, Deserialize)]
struct Table {
    quick: BTreeMap<String, String>,
    ci: BTreeMap<String, Vec<String>>,
}

#[derive(Debug, Default)]
pub(super) struct Changes {
    pub(super) lints: BTreeSet<Check>,
    /// The crates for rustfmt and Clippy.
    pub(super) crates_to_lint: BTreeSet<String>,
    /// Filtersets of nextest.
    pub(super) filters: BTreeSet<String>,
    exempt: Vec<String>,
    unchecked: Vec<String>,
}

struct Repository<'r> {
    shell: &'r Shell,
    table: Table,
    /// The name of the crate in each folder.
    crates: BTreeMap<PathBuf, String>,
}

impl Changes {
    pub(super) fn read(shell: &Shell, options: &Options) -> anyhow::Result<Self> {
        if !options.quick && options.since.is_none() {
            return Ok(Self::default());
        }
        let repository = Repository::read(shell)?;
        let paths = match options.names.as_slice() {
            [] => changed_files(shell, options.since.as_deref().unwrap_or("HEAD"))?,
            names => repository.files_of(names)?,
        };
        if options.quick {
            repository.quick_checks(&paths)
        } else {
            Ok(repository.ci_tests(&paths))
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.lints.is_empty() && self.filters.is_empty() && self.unchecked_notes().next().is_none()
    }

    pub(super) fn unchecked_notes(&self) -> impl Iterator<Item = String> {
        let exempt = self.exempt.iter();
        let exempt = exempt
            .map(|it| format!("{it} is exempt from format and lint rules (docs/CONTRIBUTING.md)."));
        let unchecked = self.unchecked.iter();
        exempt.chain(
            unchecked.map(|it| format!("{it} has no quick check. Run .ci/run --since HEAD.")),
        )
    }
}

impl fmt::Display for Changes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "The quick run has these checks:")?;
        for check in &self.lints {
            write!(formatter, "\n  lint {check}")?;
        }
        for name in &self.crates_to_lint {
            write!(formatter, "\n  Clippy of the crate {name}")?;
        }
        for filter in &self.filters {
            write!(formatter, "\n  tests of {filter}")?;
        }
        Ok(())
    }
}

/// The files that differ from this revision, new and deleted ones too.
fn changed_files(shell: &Shell, revision: &str) -> anyhow::Result<Vec<String>> {
    let changed = cmd!(shell, "git diff --name-only --no-renames -z");
    let changed = changed.args(["--end-of-options", revision, "--"]).read();
    let changed =
        changed.with_context(|| format!("`{revision}` is not a revision of this repository"))?;
    let all = changed + &cmd!(shell, "git ls-files -z --others --exclude-standard").read()?;
    Ok(all.split_terminator('\0').map(str::to_owned).collect())
}

impl<'r> Repository<'r> {
    fn read(shell: &'r Shell) -> anyhow::Result<Self> {
        let mut crates = BTreeMap::new();
        for package in Workspace::read(shell)?.packages {
            let manifest = package.manifest_path.strip_prefix(shell.current_dir())?;
            crates.insert(manifest.with_file_name(""), package.name);
        }
        let table = toml::from_str(&shell.read_file(CHANGES_FILE)?)?;
        Ok(Self {
            shell,
            table,
            crates,
        })
    }

    /// A name is that of a crate, a page, the verifier, a file of browser tests, a file or a folder.
    fn files_of(&self, names: &[String]) -> anyhow::Result<Vec<String>> {
        let mut paths = Vec::new();
        for name in names {
            let mut crates = self.crates.iter();
            if let Some((folder, _)) = crates.find(|(_, crate_name)| *crate_name == name) {
                paths.push(folder.join("Cargo.toml").display().to_string());
                continue;
            }
            let candidates = ["", "client/", "client/web/src/", "client/web/test/"];
            let mut candidates = candidates.iter().map(|folder| format!("{folder}{name}"));
            let found_path = candidates.find(|path| self.shell.path_exists(path));
            ensure!(
                found_path.is_some(),
                "`{name}` is no crate, page, file or folder; to run tests by their names, use `cargo nextest run NAME`"
            );
            let list = cmd!(
                self.shell,
                "git ls-files --cached --others --exclude-standard"
            );
            let listing = list.arg("--").args(found_path).read()?;
            paths.extend(listing.lines().map(str::to_owned));
        }
        Ok(paths)
    }

    fn ci_tests(&self, paths: &[String]) -> Changes {
        let mut filters = BTreeSet::new();
        for path in paths {
            let concerns = |starts: &[String]| starts.iter().any(|start| path.starts_with(start));
            let rows = self.table.ci.iter().filter(|(_, starts)| concerns(starts));
            filters.extend(rows.map(|(filter, _)| filter.clone()));
            filters.extend(self.own_tests(path));
            let package = self.crate_of(path).filter(|_| path.starts_with("crates/"));
            filters.extend(package.map(|name| format!("package({name})")));
        }
        Changes {
            filters,
            ..Changes::default()
        }
    }

    fn quick_checks(&self, paths: &[String]) -> anyhow::Result<Changes> {
        let mut changes = Changes::default();
        let mut linted = BTreeMap::new();
        for path in paths {
            let file = self.shell.current_dir().join(path);
            let language = Language::of(&file).filter(|_| file.is_file());
            if let Some(language) = language {
                let linted = match linted.entry(language) {
                    Entry::Occupied(entry) => entry.into_mut(),
                    Entry::Vacant(unknown) => {
                        unknown.insert(files::files_to_lint(self.shell, language)?)
                    }
                };
                if linted.contains(path) {
                    changes.lints.extend(language.checks());
                } else {
                    changes.exempt.push(path.clone());
                }
            }
            let has_checks = self.add_quick_checks(path, language, &mut changes);
            if !has_checks && language.is_none() {
                changes.unchecked.push(path.clone());
            }
        }
        Ok(changes)
    }

    /// Returns whether the file has any.
    fn add_quick_checks(
        &self,
        path: &str,
        language: Option<Language>,
        changes: &mut Changes,
    ) -> bool {
        let ending = Path::new(path).extension().unwrap_or_default();
        let mut rows = self.table.quick.iter();
        let row = rows.rfind(|(start, _)| path.starts_with(*start));
        let tests = self.own_tests(path).or_else(|| Some(row?.1.clone()));
        let mut add_crate = |name: &String, tests: Option<String>| {
            // The programs of the crate `tests` start clusters, so they run only if their own files have changed.
            let predicate = if name == "tests" {
                "binary_id"
            } else {
                "package"
            };
            changes.crates_to_lint.insert(name.clone());
            changes.lints.insert(Check::Format);
            changes
                .filters
                .insert(tests.unwrap_or_else(|| format!("{predicate}({name})")));
        };
        let (lint, tests) = if ending == "md" {
            (Check::Links, Some("package(xtask) & test(#tidy::*)".into()))
        } else if path.starts_with(".github/") {
            (Check::Workflow, None)
        } else if path.starts_with("client/verifier/") {
            (Check::VerifierTypes, tests)
        } else if path.starts_with("client/web/") {
            (Check::PageTypes, tests)
        } else if WORKSPACE_FILES.contains(&path) {
            self.crates.values().for_each(|name| add_crate(name, None));
            (Check::Dependencies, None)
        } else {
            let name = self.crate_of(path);
            let name = name.filter(|_| language != Some(Language::Shell));
            return name.map(|name| add_crate(name, tests)).is_some();
        };
        changes.lints.insert(lint);
        changes.filters.extend(tests);
        true
    }

    fn crate_of(&self, path: &str) -> Option<&String> {
        Path::new(path)
            .ancestors()
            .find_map(|it| self.crates.get(it))
    }

    /// The tests in a file of browser or system tests. A file without tests gets those of its whole program.
    fn own_tests(&self, path: &str) -> Option<String> {
        let text = self.shell.read_file(path).unwrap_or_default();
        match path.split('/').collect::<Vec<_>>().as_slice() {
            ["client", "web", "test", file] => {
                let name = file.strip_suffix(".test.mjs")?.replace('-', "_");
                let scripts = self.shell.read_file("client/web/package.json").ok()?;
                let test = if scripts.contains(&format!("test/{file}")) {
                    "javascript::pages".to_owned()
                } else {
                    format!("browser::{name}")
                };
                Some(format!("binary_id(tests::scripts) & test(={test})"))
            }
            ["tests", program, module, ..] => {
                let is_program = self.shell.path_exists(format!("tests/{program}/main.rs"));
                let program_filter = (is_program && self.crate_of(path)? == "tests")
                    .then(|| format!("binary_id(tests::{program})"))?;
                let has_tests = text.contains("#[test") || text.contains("#[tokio::test");
                Some(match module.trim_end_matches(".rs") {
                    module if has_tests && module != "main" => {
                        format!("{program_filter} & test(#{module}::*)")
                    }
                    _ => program_filter,
                })
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shell() -> Shell {
        let shell = Shell::new().unwrap();
        shell.change_dir(xtask::root());
        shell
    }

    fn quick(name: &str) -> anyhow::Result<Changes> {
        let shell = shell();
        let repository = Repository::read(&shell)?;
        repository.quick_checks(&repository.files_of(&[name.to_owned()])?)
    }

    fn filters(name: &str) -> Vec<String> {
        Vec::from_iter(quick(name).unwrap().filters)
    }

    #[test]
    fn crate_gets_only_its_own_checks() {
        for name in ["ledger", "crates/ledger/src/lib.rs"] {
            assert_eq!(
                quick(name).unwrap().to_string(),
                "The quick run has these checks:\n  lint format\n  Clippy of the crate ledger\n  \
                 tests of package(ledger)"
            );
        }
    }

    #[test]
    fn page_gets_no_check_of_rust() {
        let changes = quick("report").unwrap();
        assert_eq!(changes.lints, [Check::Biome, Check::PageTypes].into());
        assert!(changes.crates_to_lint.is_empty());
        assert!(
            filters("report")
                .concat()
                .contains("browser::chair_contests")
        );
    }

    #[test]
    fn exempt_file_is_named_instead_of_linted() {
        let old = quick("client/web/src/check/en.ts").unwrap();
        assert_eq!(old.exempt, ["client/web/src/check/en.ts"]);
        assert!(!old.lints.contains(&Check::Biome));
        let new = quick("client/web/test/tools.mjs").unwrap();
        assert!(new.lints.contains(&Check::Biome));
    }

    #[test]
    fn document_gets_the_checks_of_links_and_paths() {
        let changes = quick("docs/architecture.md").unwrap();
        assert_eq!(changes.lints, [Check::Links].into());
        assert_eq!(
            Vec::from_iter(changes.filters),
            ["package(xtask) & test(#tidy::*)"]
        );
    }

    #[test]
    fn command_gets_the_tests_of_its_folder() {
        let chosen = filters("client/src/cli/chair/submit.rs").concat();
        assert!(chosen.contains("night::wire") && !chosen.contains("package(client)"));
    }

    #[test]
    fn changed_test_runs_itself_and_changed_helper_runs_its_program() {
        let kills = "binary_id(tests::cluster) & test(#kills::*)";
        assert_eq!(filters("tests/cluster/kills.rs"), [kills]);
        assert_eq!(
            filters("tests/cluster/http_client.rs"),
            ["binary_id(tests::cluster)"]
        );
        let seats = "binary_id(tests::scripts) & test(=browser::seats)";
        assert_eq!(filters("seats.test.mjs"), [seats]);
    }

    #[test]
    fn file_without_a_check_is_named() {
        let changes = quick("ops/nginx/nginx.conf").unwrap();
        assert_eq!(changes.unchecked, ["ops/nginx/nginx.conf"]);
    }

    #[test]
    fn unknown_name_or_revision_is_refused() {
        assert!(quick("legder").is_err());
        assert!(changed_files(&shell(), "no-such-branch").is_err());
    }

    #[test]
    fn ci_adds_the_tests_of_changed_files() {
        let shell = shell();
        let repository = Repository::read(&shell).unwrap();
        let added = |path: &str| Vec::from_iter(repository.ci_tests(&[path.to_owned()]).filters);
        assert_eq!(
            added("ops/haproxy/haproxy.cfg"),
            ["binary_id(tests::ops) & test(#proxy::*)"]
        );
        assert_eq!(
            added("tests/ops/proxy.rs"),
            added("ops/haproxy/haproxy.cfg")
        );
        assert_eq!(added("crates/testkit/src/lib.rs"), ["package(testkit)"]);
        assert_eq!(added("README.md"), [""; 0]);
    }

    #[test]
    fn table_names_existing_paths() {
        let shell = shell();
        let Table { quick, ci } = Repository::read(&shell).unwrap().table;
        let paths = quick.into_keys().chain(ci.into_values().flatten());
        let files = cmd!(shell, "git ls-files").read().unwrap();
        let is_missing = |start: &String| !files.lines().any(|path| path.starts_with(start));
        let missing: Vec<_> = paths.filter(is_missing).collect();
        assert_eq!(missing, [""; 0]);
    }

    #[test]
    fn changed_files_include_new_deleted_and_committed_ones() {
        let shell = Shell::new().unwrap();
        let folder = shell.create_temp_dir().unwrap();
        shell.change_dir(folder.path());
        cmd!(shell, "git init --quiet").run().unwrap();
        for name in ["b", "a"] {
            shell.write_file(name, "").unwrap();
            cmd!(shell, "git add .").run().unwrap();
            let git = cmd!(shell, "git -c user.name=t -c user.email=t@example.org");
            git.args(["commit", "--no-gpg-sign", "-m", name])
                .run()
                .unwrap();
        }
        assert_eq!(changed_files(&shell, "HEAD").unwrap(), [""; 0]);
        shell.remove_path("b").unwrap();
        shell.write_file("c", "").unwrap();
        assert_eq!(changed_files(&shell, "HEAD").unwrap(), ["b", "c"]);
        assert_eq!(changed_files(&shell, "HEAD~").unwrap(), ["a", "b", "c"]);
    }
}

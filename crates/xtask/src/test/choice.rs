//! Completes the filter of a run: it adds the drawn tests, and takes out those whose prerequisites are not met.

use std::collections::BTreeMap;

use anyhow::ensure;
use clap::ValueEnum as _;
use xshell::{Cmd, Shell, cmd};

use super::catalog::{self, Test};
use super::changes;
use super::mode::{Mode, Subject};
use super::requirement::{self, Environment, NEEDS_NAMESPACES, NEEDS_SHARED_DATA, OPS_ONLY};
use super::targets::always_compiles;

/// The numbers of Rust tests and of files of browser tests that `.ci/run` draws.
const DRAWN_RUST_TESTS: usize = 8;
const DRAWN_BROWSER_FILES: usize = 1;

#[derive(Debug, Default)]
pub(super) struct ChosenTests {
    pub(super) profile: &'static str,
    /// Cargo's options for the test programs.
    targets: Vec<String>,
    /// The filterset of all tests that run.
    pub(super) filter: String,
    /// The filterset of those among them that need network namespaces.
    pub(super) network_filter: String,
    tests: Vec<Test>,
    /// The number of skipped tests for each reason.
    pub(super) skipped: BTreeMap<String, u64>,
    /// Sentences about what the run has drawn and left out.
    pub(super) remarks: Vec<String>,
}

impl ChosenTests {
    /// Compiles the test programs.
    pub(super) fn new(
        shell: &Shell,
        mode: Mode,
        targets: Vec<String>,
        filter: &str,
    ) -> anyhow::Result<Self> {
        let mut choice = Self {
            profile: mode.profile(shell),
            targets,
            ..Self::default()
        };
        let all = choice.list(shell, choice.profile, filter)?;
        let added = match mode {
            Mode::Ci => choice.draw(shell, &all)?,
            Mode::Only(Subject::Ops) => all.iter().filter(|it| it.has_reason(OPS_ONLY)).collect(),
            Mode::FirstTier | Mode::All | Mode::Nightly | Mode::Only(_) | Mode::Quick => Vec::new(),
        };
        let wanted_tests = all
            .iter()
            .filter(|it| it.matches_filter || added.contains(it));
        let wanted_tests: Vec<&Test> = wanted_tests.collect();
        let environment = Environment::probe(shell, mode, &wanted_tests);
        let mut excluded = Vec::new();
        for test in wanted_tests {
            if is_beyond_tier(mode, test) {
                excluded.push(test);
            } else if let Some(reason) = environment.reason_to_skip(test)? {
                anstream::println!("skipped: {} {} # {reason}", test.binary_id, test.name);
                *choice.skipped.entry(reason.to_owned()).or_default() += 1;
                excluded.push(test);
            } else {
                choice.tests.push(test.clone());
            }
        }
        let [added, excluded] = [added, excluded].map(catalog::filter_of);
        choice.filter = format!("({filter} | {added}) - ({excluded})");
        choice.network_filter = catalog::filter_of(choice.network_tests());
        if mode == Mode::FirstTier {
            choice.remarks.push(
                ".ci/run adds the lints, more faults, the tests of earlier releases, and some drawn tests.\n\
                 ./ops/test --all runs every test of the whole system and of the pages. docs/testing.md has the \
                 longer runs."
                    .to_owned(),
            );
        }
        Ok(choice)
    }

    /// The command `cargo nextest ACTION` for the tests of a filter.
    pub(super) fn nextest<'s>(&self, shell: &'s Shell, action: &str, filter: &str) -> Cmd<'s> {
        self.nextest_with(shell, action, self.profile, filter)
    }

    /// Builds the programs that the tests of the whole system run.
    pub(super) fn build_programs(&self, shell: &Shell) -> anyhow::Result<()> {
        let is_system_test = |test: &Test| test.binary_id.starts_with("tests::");
        if !self.tests.iter().any(is_system_test) {
            return Ok(());
        }
        let mut names = vec!["demo", "tally", "tally-node"];
        if self.profile != "first" {
            names.push("tally-witness");
        }
        let is_bench = |test: &Test| test.name.contains("::bench_of_");
        if self.network_tests().any(is_bench) {
            names.push("bench");
        }
        let programs = names.iter().map(|name| format!("--bin={name}"));
        let build = cmd!(shell, "cargo build --locked {programs...}");
        Ok(build.arg("--example=check_sheets").quiet().run()?)
    }

    pub(super) fn network_tests(&self) -> impl Iterator<Item = &Test> {
        self.tests
            .iter()
            .filter(|test| test.has_reason(NEEDS_NAMESPACES))
    }

    fn nextest_with<'s>(
        &self,
        shell: &'s Shell,
        action: &str,
        profile: &str,
        filter: &str,
    ) -> Cmd<'s> {
        cmd!(shell, "cargo nextest {action} --locked --profile {profile}")
            .args(&self.targets)
            .args(["--run-ignored=all", "--ignore-default-filter", "-E", filter])
            .quiet()
    }

    /// All compiled tests, also those that do not match.
    fn list(&self, shell: &Shell, profile: &str, filter: &str) -> anyhow::Result<Vec<Test>> {
        // nextest would leave out a program whose name shows that none of its tests can match.
        let filter = format!("{filter} | test(=none)");
        catalog::read(shell, self.nextest_with(shell, "list", profile, &filter))
    }

    /// Draws from the tests of the profile `drawn` that the run does not have.
    fn draw<'t>(&mut self, shell: &Shell, all: &'t [Test]) -> anyhow::Result<Vec<&'t Test>> {
        check_tiers(shell, all, &self.list(shell, "first", "default()")?)?;
        let drawable = self.list(shell, "drawn", "default()")?;
        let is_left_out =
            |test: &Test| !test.matches_filter && !requirement::needs_special_mode(test);
        let pairs = all.iter().zip(&drawable);
        let candidates =
            pairs.filter(|(test, drawable)| is_left_out(test) && drawable.matches_filter);
        let candidates = candidates.map(|(test, _)| test);
        let (browser_files, rust_tests): (Vec<_>, Vec<_>) =
            candidates.partition(|test| test.name.starts_with("browser::"));
        let seed: usize = shell.var("TALLY_SEED")?.parse()?;
        let mut drawn = draw_share(&rust_tests, DRAWN_RUST_TESTS, seed);
        drawn.extend(draw_share(&browser_files, DRAWN_BROWSER_FILES, seed));
        let left_out = all.iter().filter(|test| is_left_out(test)).count() - drawn.len();
        self.remarks.push(format!(
            "The seed {seed} drew {} tests. ./ops/test --all has {left_out} more, and those of programs that were \
             not compiled.",
            drawn.len()
        ));
        Ok(drawn)
    }
}

/// The tiers neither run such a test nor call it skipped.
fn is_beyond_tier(mode: Mode, test: &Test) -> bool {
    let needs_mode = requirement::needs_special_mode(test);
    (mode == Mode::Ci && needs_mode)
        || (mode == Mode::FirstTier && (needs_mode || test.has_reason(NEEDS_SHARED_DATA)))
}

/// Takes at most `count` tests at equal distances. The next seed takes their neighbours, so in time all are drawn.
fn draw_share<'t>(tests: &[&'t Test], count: usize, seed: usize) -> Vec<&'t Test> {
    let distance = tests.len().div_ceil(count).max(1);
    let drawn = tests.iter().skip(seed % distance).step_by(distance);
    drawn.copied().collect()
}

/// Fails if a test would leave its tier unnoticed, for example after it was renamed.
fn check_tiers(shell: &Shell, ci: &[Test], first: &[Test]) -> anyhow::Result<()> {
    for (in_ci, test) in ci.iter().zip(first) {
        let runs_in_both =
            in_ci.matches_filter && always_compiles(Mode::FirstTier, &test.binary_id);
        ensure!(
            !test.matches_filter || runs_in_both,
            "the profile `first` has `{} {}`, but the profile `ci` lacks it or ./ops/test does not compile it",
            test.binary_id,
            test.name
        );
    }
    let mut filters =
        shell.read_file(".config/nextest.toml")? + &shell.read_file(changes::CHANGES_FILE)?;
    filters.extend(Subject::value_variants().iter().map(|it| it.filter()));
    check_names(&filters, ci)
}

/// Checks each `test(=NAME)` and `test(#START*)`.
fn check_names(filters: &str, tests: &[Test]) -> anyhow::Result<()> {
    for rest in filters.split("test(").skip(1) {
        let pattern = rest.split(')').next().unwrap_or_default();
        let Some(name) = pattern.strip_prefix(['=', '#']) else {
            continue;
        };
        let matches = |test: &Test| match name.strip_suffix('*') {
            Some(start) => test.name.starts_with(start),
            None => test.name == name,
        };
        ensure!(
            tests.iter().any(matches),
            "no test matches `test({pattern})`"
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::super::catalog::tests::test;
    use super::*;

    #[test]
    fn share_draws_every_candidate_with_consecutive_seeds() {
        let tests: Vec<Test> = (0..23).map(|it| test(&it.to_string(), &[])).collect();
        let tests: Vec<&Test> = tests.iter().collect();
        let draws: Vec<_> = (7..10).map(|seed| draw_share(&tests, 8, seed)).collect();
        assert!(draws.iter().all(|draw| (7..=8).contains(&draw.len())));
        let names = draws.iter().flatten().map(|test| &test.name);
        assert_eq!(names.collect::<BTreeSet<_>>().len(), 23);
        assert!(draw_share(&[], 8, 1).is_empty());
    }

    #[test]
    fn first_tier_needs_no_shared_data() {
        let real_night = test("real_night", &[NEEDS_SHARED_DATA]);
        assert!(is_beyond_tier(Mode::FirstTier, &real_night));
        assert!(!is_beyond_tier(Mode::Ci, &real_night));
        assert!(is_beyond_tier(Mode::Ci, &test("upgrade", &[OPS_ONLY])));
    }

    #[test]
    fn check_names_rejects_a_name_without_tests() {
        let tests = [test("kills::one", &[])];
        assert!(check_names("test(#kills::*) | test(=kills::one)", &tests).is_ok());
        assert!(check_names("test(#kills::*) | test(=kills::on)", &tests).is_err());
        assert!(check_names("test(#kils::*)", &tests).is_err());
    }
}

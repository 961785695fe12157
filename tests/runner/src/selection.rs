//! Selects the tests of a run: by their tier, by the start of their names, by a draw, and by changed files.

use std::hash::{DefaultHasher, Hasher as _};

use anyhow::ensure;

use crate::catalog::Test;
use crate::reason::{OPS, SHARED};
use crate::requirement::needs_mode;
use crate::table::{Table, Tier};

/// The number of Rust tests that `.ci/run` draws.
const DRAWN_RUST_TESTS: usize = 8;
/// The number of files of browser tests that it draws.
const DRAWN_BROWSER_FILES: usize = 2;

/// The tests that a run asks for. The default is all tests.
#[derive(Debug, Default)]
pub(crate) struct Selection<'s> {
    /// Limits the run to this tier and the earlier ones.
    pub(crate) tier: Option<Tier>,
    /// Limits the run to the tests whose names start with one of these.
    pub(crate) selectors: Vec<&'s str>,
    /// Adds the tests that run only with `./ops/test --only ops`.
    pub(crate) is_ops: bool,
    /// Adds the tests of these files to a tier.
    pub(crate) changed: Vec<String>,
    /// Decides what [`Tier::Ci`] draws.
    pub(crate) seed: u64,
}

/// The selected tests.
#[derive(Debug)]
pub(crate) struct Choice<'t> {
    pub(crate) tests: Vec<&'t Test>,
    /// Says what CI has drawn and left out.
    pub(crate) sentence: Option<String>,
}

impl Selection<'_> {
    /// Whether a program, given as `PACKAGE::PROGRAM::`, must be compiled.
    pub(crate) fn needs_program(&self, table: &Table<'_>, program: &str) -> bool {
        let overlaps = |start: &&str| start.starts_with(program) || program.starts_with(start);
        match self.tier {
            Some(Tier::First) => table.needs_program(program, Tier::First),
            Some(Tier::Ci | Tier::Drawn | Tier::All) => {
                table.needs_program(program, Tier::Drawn) || table.guards(program, &self.changed)
            }
            None => self.is_ops || self.selectors.is_empty() || self.selectors.iter().any(overlaps),
        }
    }

    /// Fails if a selector matches no test, because it is then misspelt. A whole package may have no tests.
    pub(crate) fn apply<'t>(
        &self,
        table: &Table<'_>,
        catalog: &'t [Test],
    ) -> anyhow::Result<Choice<'t>> {
        for selector in &self.selectors {
            let is_package = matches!(selector.split_once("::"), Some((_, "")));
            let is_used = catalog.iter().any(|test| test.id.starts_with(selector));
            ensure!(
                is_used || is_package,
                "no test's name starts with `{selector}`"
            );
        }
        let named = catalog.iter().filter(|test| self.is_named(test));
        let Some(tier) = self.tier else {
            let tests = named.collect();
            let sentence = None;
            return Ok(Choice { tests, sentence });
        };
        let ordinary = named.filter(|test| {
            let needs_data = test.reasons().any(|reason| reason == SHARED);
            !(needs_mode(test) || (needs_data && tier == Tier::First))
        });
        let (mut tests, others) = ordinary.partition(|test| table.tier(&test.id) <= tier);
        let files = self.changed.iter();
        let changed: Vec<_> = files.filter_map(|it| selector_of(it, catalog)).collect();
        let is_changed = |test: &&Test| {
            table.guards(&test.id, &self.changed)
                || changed.iter().any(|it| test.id.starts_with(it))
        };
        let sentence =
            (tier == Tier::Ci).then(|| self.add_for_ci(table, &mut tests, others, is_changed));
        Ok(Choice { tests, sentence })
    }

    fn is_named(&self, test: &Test) -> bool {
        let is_named = self.selectors.iter().any(|it| test.id.starts_with(it));
        let is_added = self.is_ops && test.reasons().any(|reason| reason == OPS);
        self.selectors.is_empty() || is_named || is_added
    }

    /// Adds the drawn tests and those of changed files. Returns the sentence that counts them.
    fn add_for_ci<'t>(
        &self,
        table: &Table<'_>,
        tests: &mut Vec<&'t Test>,
        mut others: Vec<&'t Test>,
        is_changed: impl Fn(&&Test) -> bool,
    ) -> String {
        let candidates = others.iter().filter(|it| table.tier(&it.id) == Tier::Drawn);
        let (files, functions) = candidates.partition(|test| is_browser_file(test));
        let mut drawn = draw(functions, DRAWN_RUST_TESTS, self.seed);
        drawn.extend(draw(files, DRAWN_BROWSER_FILES, self.seed));
        others.retain(|test| !drawn.contains(test));
        let (changed, left_out): (Vec<_>, Vec<_>) = others.into_iter().partition(is_changed);
        let mut sentence = format!("The seed {} drew {}.", self.seed, count(&drawn));
        if !self.changed.is_empty() {
            sentence = format!("{sentence} Changed files added {}.", count(&changed));
        }
        tests.extend(drawn.into_iter().chain(changed));
        format!(
            "{sentence} Left out for ./ops/test --all: {}.",
            count(&left_out)
        )
    }
}

/// The start of the names of the tests in a file, or of those that a helper belongs to.
fn selector_of(path: &str, catalog: &[Test]) -> Option<String> {
    if let Some(file) = path.strip_prefix("client/web/test/") {
        return Some(format!("browser::{file}"));
    }
    let folders: Vec<&str> = path.trim_end_matches(".rs").split('/').collect();
    match folders.as_slice() {
        ["tests", program, module, ..] => {
            let own = format!("tests::{program}::{module}::");
            let has_tests = catalog.iter().any(|test| test.id.starts_with(&own));
            Some(if has_tests {
                own
            } else {
                format!("tests::{program}::")
            })
        }
        ["crates", package, ..] => Some(format!("{package}::")),
        _ => None,
    }
}

/// Takes `count` tests from a fixed mixed order. The next seed takes the next ones, so in time all are drawn.
fn draw(mut tests: Vec<&Test>, count: usize, seed: u64) -> Vec<&Test> {
    tests.sort_by_key(|test| {
        let mut hasher = DefaultHasher::new();
        hasher.write(test.id.as_bytes());
        hasher.finish()
    });
    let seed = usize::try_from(seed).unwrap_or_default();
    let first = seed.wrapping_mul(count).checked_rem(tests.len());
    tests.rotate_left(first.unwrap_or_default());
    tests.truncate(count);
    tests
}

fn is_browser_file(test: &Test) -> bool {
    test.id.starts_with("browser::")
}

fn count(tests: &[&Test]) -> String {
    let files = tests.iter().filter(|test| is_browser_file(test)).count();
    let functions = tests.len() - files;
    let [tests_ending, files_ending] = [functions, files].map(|it| if it == 1 { "" } else { "s" });
    format!("{functions} Rust test{tests_ending} and {files} file{files_ending} of browser tests")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const ROWS: &str =
        "drawn tests::\n drawn browser::\n ci tests::cluster::kills::\n all tests::ops:: ops/nginx";

    fn catalog() -> Vec<Test> {
        let mut tests = vec![
            Test::new("ledger::lib", "apply", None),
            Test::new("tests::cluster", "kills::leader", None),
            Test::new("tests::cluster", "kills::upgrade", Some(OPS)),
            Test::new("ledger::lib", "real_night", Some(SHARED)),
            Test::new("tests::ops", "proxy::streams", None),
        ];
        for number in 0..3 * DRAWN_RUST_TESTS {
            tests.push(Test::new("tests::night", &format!("keys::{number}"), None));
        }
        for number in 0..3 * DRAWN_BROWSER_FILES {
            tests.push(Test::new("browser", &format!("{number}.test.mjs"), None));
        }
        tests
    }

    fn choose(selection: &Selection<'_>) -> anyhow::Result<(Vec<String>, String)> {
        let catalog = catalog();
        let choice = selection.apply(&Table::parse(ROWS)?, &catalog)?;
        let ids = choice.tests.iter().map(|test| test.id.clone());
        Ok((ids.collect(), choice.sentence.unwrap_or_default()))
    }

    fn named(selectors: &[&str], is_ops: bool) -> anyhow::Result<Vec<String>> {
        let selection = Selection {
            selectors: selectors.to_vec(),
            is_ops,
            ..Selection::default()
        };
        Ok(choose(&selection)?.0)
    }

    fn of_tier(tier: Tier, seed: u64, changed: &[&str]) -> (Vec<String>, String) {
        let selection = Selection {
            tier: Some(tier),
            changed: changed.iter().map(ToString::to_string).collect(),
            seed,
            ..Selection::default()
        };
        choose(&selection).unwrap()
    }

    #[test]
    fn apply_takes_tests_by_the_start_of_their_full_name() {
        assert_eq!(named(&[], false).unwrap().len(), catalog().len());
        assert_eq!(
            named(&["ledger::lib::a"], false).unwrap(),
            ["ledger::lib::apply"]
        );
    }

    #[test]
    fn apply_adds_the_tests_of_ops_from_every_program() {
        assert_eq!(
            named(&["ledger::lib::a"], true).unwrap(),
            ["ledger::lib::apply", "tests::cluster::kills::upgrade"]
        );
    }

    #[test]
    fn apply_rejects_a_selector_without_tests() {
        assert!(named(&["ledger::", "tests::clutser"], false).is_err());
    }

    #[test]
    fn first_tier_has_no_draw_and_needs_no_shared_data() {
        assert_eq!(of_tier(Tier::First, 1, &[]).0, ["ledger::lib::apply"]);
    }

    #[test]
    fn ci_adds_its_list_and_a_draw_and_counts_the_rest() {
        let (ids, sentence) = of_tier(Tier::Ci, 7, &[]);
        assert_eq!(
            ids[..3],
            [
                "ledger::lib::apply",
                "tests::cluster::kills::leader",
                "ledger::lib::real_night"
            ]
        );
        assert_eq!(ids.len(), 3 + DRAWN_RUST_TESTS + DRAWN_BROWSER_FILES);
        assert_eq!(ids, of_tier(Tier::Ci, 7, &[]).0);
        let functions = 2 * DRAWN_RUST_TESTS + 1;
        let files = 2 * DRAWN_BROWSER_FILES;
        let left_out = format!("--all: {functions} Rust tests and {files} files of browser tests");
        assert!(sentence.ends_with(&format!("{left_out}.")), "{sentence}");
    }

    #[test]
    fn ci_draws_every_candidate_with_consecutive_seeds() {
        let runs = (7..10).flat_map(|seed| of_tier(Tier::Ci, seed, &[]).0);
        assert_eq!(runs.collect::<BTreeSet<_>>().len(), catalog().len() - 2);
    }

    #[test]
    fn ci_compiles_a_program_of_the_last_tier_only_for_a_change() {
        let table = Table::parse("all bench:: tests/bench").unwrap();
        let is_compiled = |path: &str| {
            let selection = Selection {
                tier: Some(Tier::Ci),
                changed: vec![path.to_owned()],
                ..Selection::default()
            };
            selection.needs_program(&table, "bench::lib::")
        };
        assert!(is_compiled("tests/bench/src/lib.rs") && !is_compiled("README.md"));
    }

    #[test]
    fn ci_adds_the_tests_of_changed_files() {
        let added =
            |path| of_tier(Tier::Ci, 7, &[path]).0.len() - of_tier(Tier::Ci, 7, &[]).0.len();
        assert_eq!(added("ops/nginx/nginx.conf"), 1);
        assert_eq!(added("tests/ops/proxy.rs"), 1);
        assert_eq!(added("tests/night/keys.rs"), 2 * DRAWN_RUST_TESTS);
        assert_eq!(added("tests/night/helper.rs"), 2 * DRAWN_RUST_TESTS);
        assert_eq!(added("README.md"), 0);
    }
}

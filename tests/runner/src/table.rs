//! Reads `tests/tiers.txt`, which gives each test its tier. That file explains its columns.

use anyhow::{Context, bail, ensure};

use crate::catalog::Test;

/// The smallest run that has a test. Each later run has the tests of the earlier ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Tier {
    /// `./ops/test`.
    First,
    /// Every run of `.ci/run`.
    Ci,
    /// `.ci/run` if the seed draws the test.
    Drawn,
    /// `./ops/test --all`.
    All,
}

/// How long each test of a row takes on two cores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Seconds {
    pub(crate) short_form: u64,
    pub(crate) long_form: u64,
}

#[derive(Debug)]
struct Row<'t> {
    tier: Tier,
    /// The start of the names of its tests.
    selector: &'t str,
    seconds: Option<Seconds>,
    /// The starts of the paths whose change calls for these tests.
    paths: Vec<&'t str>,
}

/// The rows, from the longest selector to the shortest.
#[derive(Debug)]
pub(crate) struct Table<'t> {
    rows: Vec<Row<'t>>,
}

impl<'t> Table<'t> {
    pub(crate) fn parse(text: &'t str) -> anyhow::Result<Self> {
        let lines = text.lines().map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        let rows = lines.map(|line| Row::parse(line).with_context(|| format!("read `{line}`")));
        let mut rows = rows.collect::<anyhow::Result<Vec<_>>>()?;
        rows.sort_by_key(|row| std::cmp::Reverse(row.selector.len()));
        Ok(Self { rows })
    }

    /// A test without a row is in the first tier, so a new crate needs none.
    pub(crate) fn tier(&self, id: &str) -> Tier {
        self.rows_of(id).next().map_or(Tier::First, |row| row.tier)
    }

    pub(crate) fn seconds(&self, id: &str) -> Option<Seconds> {
        self.rows_of(id).find_map(|row| row.seconds)
    }

    /// Whether a change of one of these files calls for the test.
    pub(crate) fn guards(&self, id: &str, changed: &[String]) -> bool {
        let mut starts = self.rows_of(id).flat_map(|row| &row.paths);
        starts.any(|start| changed.iter().any(|path| path.starts_with(start)))
    }

    /// Whether a program, given as `PACKAGE::PROGRAM::`, may have a test of this tier or of an earlier one.
    pub(crate) fn needs_program(&self, program: &str, tier: Tier) -> bool {
        let mut own_rows = self.rows.iter();
        self.tier(program) <= tier
            || own_rows.any(|row| row.selector.starts_with(program) && row.tier <= tier)
    }

    /// Fails if a row names no test, because a renamed test would otherwise leave its tier unnoticed. `unbuilt` are the
    /// programs whose tests are not known.
    pub(crate) fn check_rows(&self, tests: &[Test], unbuilt: &[String]) -> anyhow::Result<()> {
        for Row { selector, .. } in &self.rows {
            let is_used = tests.iter().any(|test| test.id.starts_with(selector));
            let is_unknown = unbuilt
                .iter()
                .any(|program| selector.starts_with(program) || program.starts_with(selector));
            ensure!(
                is_used || is_unknown,
                "tests/tiers.txt has `{selector}`, but no test's name starts with that"
            );
        }
        Ok(())
    }

    fn rows_of(&self, id: &str) -> impl Iterator<Item = &Row<'t>> {
        let rows = self.rows.iter();
        rows.filter(move |row| id.starts_with(row.selector))
    }
}

impl<'t> Row<'t> {
    fn parse(line: &'t str) -> anyhow::Result<Self> {
        let mut words = line.split_whitespace().peekable();
        let tier = match words.next() {
            Some("first") => Tier::First,
            Some("ci") => Tier::Ci,
            Some("drawn") => Tier::Drawn,
            Some("all") => Tier::All,
            _ => bail!("the tier must be `first`, `ci`, `drawn` or `all`"),
        };
        let selector = words.next().context("the row names no tests")?;
        let seconds = words.next_if(|word| word.starts_with(|first: char| first.is_ascii_digit()));
        Ok(Self {
            tier,
            selector,
            seconds: seconds.map(Seconds::parse).transpose()?,
            paths: words.collect(),
        })
    }
}

impl Seconds {
    fn parse(word: &str) -> anyhow::Result<Self> {
        let (short_form, long_form) = word.split_once('/').unwrap_or((word, word));
        Ok(Self {
            short_form: short_form.parse()?,
            long_form: long_form.parse()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROWS: &str = "# A comment.
        first  tests::cluster::kills::one
        drawn  tests::  10/60
        ci     tests::cluster::kills::  node/src/consensus
        all    tests::ops::  99";

    #[test]
    fn tier_is_that_of_the_longest_selector() {
        let table = Table::parse(ROWS).unwrap();
        assert_eq!(table.tier("tests::cluster::kills::one"), Tier::First);
        assert_eq!(table.tier("tests::cluster::kills::two"), Tier::Ci);
        assert_eq!(table.tier("tests::cluster::disk::full"), Tier::Drawn);
        assert_eq!(table.tier("ledger::lib::apply"), Tier::First);
    }

    #[test]
    fn seconds_and_paths_also_come_from_shorter_selectors() {
        let table = Table::parse(ROWS).unwrap();
        let id = "tests::cluster::kills::one";
        let seconds = table.seconds(id).unwrap();
        assert_eq!((seconds.short_form, seconds.long_form), (10, 60));
        assert!(table.guards(id, &["node/src/consensus/mod.rs".to_owned()]));
        assert!(!table.guards(id, &["node/src/http/mod.rs".to_owned()]));
    }

    #[test]
    fn needs_program_only_if_it_has_a_test_of_the_tier() {
        let table = Table::parse(ROWS).unwrap();
        assert!(table.needs_program("tests::cluster::", Tier::First));
        assert!(table.needs_program("ledger::lib::", Tier::First));
        assert!(!table.needs_program("tests::night::", Tier::First));
        assert!(table.needs_program("tests::night::", Tier::Drawn));
        assert!(!table.needs_program("tests::ops::", Tier::Drawn));
    }

    #[test]
    fn check_rows_rejects_a_row_without_tests() {
        let table = Table::parse(ROWS).unwrap();
        let unbuilt = ["tests::ops::".to_owned()];
        let tests = |name| [Test::new("tests::cluster", name, None)];
        assert!(table.check_rows(&tests("kills::one"), &unbuilt).is_ok());
        assert!(table.check_rows(&tests("kills::first"), &unbuilt).is_err());
        assert!(table.check_rows(&tests("kills::one"), &[]).is_err());
    }

    #[test]
    fn parse_rejects_malformed_rows() {
        for row in ["frist tests::", "ci", "ci tests:: 10s"] {
            assert!(Table::parse(row).is_err(), "{row}");
        }
    }

    #[test]
    fn tracked_table_names_existing_paths() {
        let text = std::fs::read_to_string(crate::root().join("tests/tiers.txt")).unwrap();
        let table = Table::parse(&text).unwrap();
        let paths = table.rows.iter().flat_map(|row| &row.paths);
        let missing: Vec<_> = paths
            .filter(|it| !crate::root().join(it).exists())
            .collect();
        assert!(missing.is_empty(), "{missing:?}");
    }
}

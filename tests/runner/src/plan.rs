//! Chooses the tests of a run, and prints a line for each. `./ops/test` reads these lines:
//!
//! ```text
//! rust ID                a Rust test
//! network ID             a Rust test that needs network namespaces
//! browser FILE           a file of browser tests
//! step NAME              a step that `./ops/test` knows
//! skipped: ID # REASON   a test of this run that cannot run
//! plan: SENTENCE         what the run draws and leaves out
//! ```

use std::path::Path;
use std::process::Command;

use anyhow::{Context, bail, ensure};

use crate::catalog::{self, Test};
use crate::command::output;
use crate::part::Part;
use crate::program;
use crate::reason::NAMESPACES;
use crate::requirement::Environment;
use crate::selection::Selection;
use crate::summary::{PLAN, SKIPPED};
use crate::table::{Table, Tier};

/// The words are options and selectors. Compiles the programs that may have a chosen test.
pub(crate) fn print(root: &Path, words: &[&str]) -> anyhow::Result<()> {
    let (selection, part) = parse(root, words)?;
    let rows = std::fs::read_to_string(root.join("tests/tiers.txt"))?;
    let table = Table::parse(&rows)?;
    let programs = program::all(root)?.into_iter();
    let (built, unbuilt): (Vec<_>, Vec<_>) =
        programs.partition(|program| selection.needs_program(&table, program));
    let catalog = catalog::read(root, &built)?;
    table.check_rows(&catalog, &unbuilt)?;
    let choice = selection.apply(&table, &catalog)?;
    let environment = Environment::probe(root, selection.is_ops, &choice.tests);
    let mut tests = Vec::new();
    for test in choice.tests {
        match environment.reason_to_skip(test)? {
            Some(reason) => anstream::println!("{SKIPPED}{} # {reason}", test.id),
            None => tests.push(test),
        }
    }
    if let Some(part) = part {
        tests = take_part(part, &table, tests, environment.is_nightly);
        ensure!(!tests.is_empty(), "this part has no test: use fewer parts");
    }
    for test in tests {
        anstream::println!("{}", line(test));
    }
    if let Some(sentence) = choice.sentence {
        anstream::println!("{PLAN}{sentence}");
        let unbuilt = unbuilt.join(" ");
        anstream::println!("{PLAN}Also left out, and not compiled: {unbuilt}");
    }
    Ok(())
}

fn parse<'w>(root: &Path, words: &[&'w str]) -> anyhow::Result<(Selection<'w>, Option<Part>)> {
    let mut selection = Selection::default();
    let mut part = None;
    let mut words = words.iter().copied();
    while let Some(word) = words.next() {
        let mut value = || {
            words
                .next()
                .with_context(|| format!("`{word}` needs a value"))
        };
        match word {
            "--first" => selection.tier = Some(Tier::First),
            "--ci" => selection.tier = Some(Tier::Ci),
            "--seed" => selection.seed = value()?.parse().context("read the seed")?,
            "--since" => selection.changed = changed_files(root, value()?)?,
            "--part" => part = Some(value()?.parse()?),
            "--ops" => selection.is_ops = true,
            _ if word.starts_with('-') => bail!("unknown option `{word}`"),
            _ => selection.selectors.push(word),
        }
    }
    Ok((selection, part))
}

/// The files that differ from this revision, new ones too.
fn changed_files(root: &Path, revision: &str) -> anyhow::Result<Vec<String>> {
    let git = |words: &[&str]| output(Command::new("git").args(words).current_dir(root));
    let changed = git(&["diff", "--name-only", "--no-renames", "-z", revision, "--"])?;
    let new = git(&["ls-files", "-z", "--others", "--exclude-standard"])?;
    let paths = changed
        .split_terminator('\0')
        .chain(new.split_terminator('\0'));
    Ok(paths.map(str::to_owned).collect())
}

fn take_part<'t>(
    part: Part,
    table: &Table<'_>,
    tests: Vec<&'t Test>,
    is_nightly: bool,
) -> Vec<&'t Test> {
    let all = tests.len();
    let milliseconds = |test: &Test| match table.seconds(&test.id) {
        Some(seconds) if is_nightly => 1_000 * seconds.long_form,
        Some(seconds) => 1_000 * seconds.short_form,
        None => UNIT_TEST_MILLISECONDS,
    };
    let tests = tests.into_iter().map(|test| (milliseconds(test), test));
    let (tests, milliseconds) = part.take(tests.collect());
    let form = if is_nightly { "long" } else { "short" };
    anstream::println!(
        "{PLAN}This part has {} of {all} tests and steps in their {form} form, estimated at {} min.",
        tests.len(),
        milliseconds.div_ceil(60_000)
    );
    tests
}

/// The mean time of a test that has no seconds in the table.
const UNIT_TEST_MILLISECONDS: u64 = 100;

fn line(test: &Test) -> String {
    match test.id.split_once("::") {
        Some(("browser", file)) => format!("browser {file}"),
        Some(("step", name)) => format!("step {name}"),
        _ if test.reasons().any(|reason| reason == NAMESPACES) => format!("network {}", test.id),
        _ => format!("rust {}", test.id),
    }
}

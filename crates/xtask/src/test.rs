//! Runs the tests for `./ops/test`. nextest chooses, divides and runs them, by `.config/nextest.toml`.
//!
//! This module adds what nextest lacks: it installs tools, meets the prerequisites that `#[ignore]` names, draws tests
//! for CI, finds the tests of changed files, and counts the tests that Node.js runs.

mod catalog;
mod changes;
mod choice;
mod mode;
mod requirement;
mod summary;
mod targets;

use std::fs::File;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::time::Instant;

use anyhow::{Context, ensure};
use clap::ArgGroup;
use xshell::{Cmd, Shell, cmd};

use crate::lint;
use changes::Changes;
use choice::ChosenTests;
use mode::{Mode, Subject};
use summary::Summary;

/// Each part of a nightly run has this test, which takes its share of the evenings from `TALLY_PART`.
const IN_EVERY_PART: &str = "binary_id(tests::simulation) & test(#fresh_seeds*)";

#[derive(Debug, clap::Args)]
#[command(group = ArgGroup::new("mode"), group = ArgGroup::new("long").args(["all", "nightly", "only"]))]
#[command(group = ArgGroup::new("of_changes").args(["ci", "quick"]))]
#[expect(clippy::struct_excessive_bools, reason = "these are flags")]
pub(crate) struct Options {
    #[arg(long, group = "mode")]
    ci: bool,
    #[arg(long, group = "mode")]
    all: bool,
    #[arg(long, group = "mode")]
    nightly: bool,
    #[arg(long, group = "mode", value_name = "SUBJECT")]
    only: Option<Subject>,
    #[arg(long, group = "mode")]
    quick: bool,
    #[arg(long, requires = "of_changes", value_name = "REVISION")]
    since: Option<String>,
    #[arg(long, requires = "long", value_name = "K/N")]
    part: Option<String>,
    #[arg(long)]
    list: bool,
    #[arg(long)]
    lint: bool,
    #[arg(requires = "quick", conflicts_with = "since")]
    names: Vec<String>,
}

struct Run<'r> {
    shell: &'r Shell,
    mode: Mode,
    options: &'r Options,
    /// The folder of the built programs.
    bin_folder: PathBuf,
    started: Instant,
    summary: Summary,
}

pub(crate) fn run(shell: &Shell, options: &Options) -> anyhow::Result<()> {
    let mode = Mode::of(options);
    let bin_folder = std::env::current_exe()?.with_file_name("");
    let mut run = Run {
        shell,
        mode,
        options,
        summary: Summary::new(shell, bin_folder.join("test-reports"))?,
        bin_folder,
        started: Instant::now(),
    };
    run.set_variables()?;
    let changes = Changes::read(shell, options)?;
    if mode == Mode::Quick {
        if changes.is_empty() {
            anstream::println!(
                "No file has changed, so nothing was checked. Name a crate or a page, or add --since REVISION."
            );
            return Ok(());
        }
        run.summary.notes.extend(changes.unchecked_notes());
        anstream::println!("{changes}");
        run.lint_before_build(&changes);
    }
    if let Some(choice) = run.build(&changes)? {
        if options.list {
            return run.list(&choice);
        }
        run.test(&choice, &changes)?;
    }
    run.print_heading("result");
    run.summary.read_reports(shell)?;
    anstream::println!("{}", run.summary);
    ensure!(run.summary.has_passed(), "the run has failed");
    ensure!(
        run.summary.has_tests() || mode == Mode::Quick,
        "no test has run; if this is a part, use fewer parts"
    );
    Ok(())
}

impl Run<'_> {
    fn set_variables(&self) -> anyhow::Result<()> {
        let shell = self.shell;
        let set_default = |name: &str, value: &dyn AsRef<std::ffi::OsStr>| {
            if shell.var_os(name).is_none() {
                shell.set_var(name, value);
            }
        };
        set_default("TALLY_SEED", &shell.read_file("tests/seed.txt")?.trim());
        // Cluster tests wait for part of their time, so three tests keep two cores busy.
        let cores = std::thread::available_parallelism()?.get();
        set_default(
            "NEXTEST_TEST_THREADS",
            &(cores + cores.div_ceil(2)).to_string(),
        );
        if self.mode == Mode::Only(Subject::Fuzz) {
            set_default("TALLY_FUZZ_SECONDS", &"10");
        }
        shell.set_var("PROPTEST_RNG_SEED", shell.var("TALLY_SEED")?);
        shell.set_var("TALLY_PART", self.options.part.as_deref().unwrap_or("1/1"));
        shell.set_var("TALLY_BIN", &self.bin_folder);
        shell.set_var("TALLY_REPORTS", &self.summary.folder);
        // Stronger compression of the package takes longer than its tests.
        shell.set_var("DPKG_DEB_COMPRESSOR_LEVEL", "1");
        for name in self.mode.variables_to_set(shell) {
            shell.set_var(name, "1");
        }
        // Saving rustc's work makes a first build longer, and pays only for repeated small changes.
        if self.mode == Mode::Quick && shell.var_os("CI").is_none() {
            let folder = shell.current_dir().join("target/incremental");
            shell.set_var("TALLY_INCREMENTAL", folder);
        }
        Ok(())
    }

    /// These checks compile no Rust, so they report a slip before the build begins.
    fn lint_before_build(&mut self, changes: &Changes) {
        let options = lint::Options {
            checks: Vec::from_iter(changes.lints.iter().copied()),
            packages: Vec::from_iter(changes.crates_to_lint.iter().cloned()),
            fix: false,
        };
        if !options.checks.is_empty() && !self.options.list {
            self.step("lint", |shell| lint::run(shell, &options));
        }
    }

    /// Returns `None` if the quick run needs no test.
    fn build(&mut self, changes: &Changes) -> anyhow::Result<Option<ChosenTests>> {
        let shell = self.shell;
        let filter = self.mode.filter(changes);
        if filter.is_empty() {
            return Ok(None);
        }
        let started = self.print_heading("tools and build");
        self.mode.install_tools(shell, &filter, self.options.list)?;
        let targets = targets::of(shell, self.mode, &filter)?;
        let choice = ChosenTests::new(shell, self.mode, targets, &filter)?;
        if !self.options.list {
            choice.build_programs(shell)?;
        }
        self.summary.add_step("tools and build", started, true);
        self.summary.notes.extend(choice.remarks.iter().cloned());
        self.summary.skipped.clone_from(&choice.skipped);
        Ok(Some(choice))
    }

    fn list(&self, choice: &ChosenTests) -> anyhow::Result<()> {
        for (filter, is_divided) in self.divide(&choice.filter) {
            let list = choice.nextest(self.shell, "list", &filter);
            list.args(self.partition(is_divided)).run()?;
        }
        for note in &choice.remarks {
            anstream::println!("{note}");
        }
        Ok(())
    }

    fn test(&mut self, choice: &ChosenTests, changes: &Changes) -> anyhow::Result<()> {
        let part = self.options.part.as_ref();
        let is_first_part = part.is_none_or(|it| it.starts_with("1/"));
        if self.mode.has_doc_tests() && is_first_part {
            self.step("examples in the documentation", |shell| {
                Ok(cmd!(shell, "cargo test --locked --quiet --doc --workspace").run()?)
            });
        }
        let lint = self.start_lint(changes)?;
        let networks = &choice.network_filter;
        let ordinary = format!("({}) - ({networks})", choice.filter);
        self.run_nextest("tests", choice, &ordinary, None);
        if let Some(lint) = lint {
            self.step("the rest of the lint", |_| lint.finish());
        }
        // These have time limits, so everything else has ended.
        if choice.network_tests().next().is_some() {
            let namespaces = Some("ops/dev/namespaces.sh");
            self.run_nextest("faults of networks", choice, networks, namespaces);
        }
        Ok(())
    }

    fn run_nextest(
        &mut self,
        name: &str,
        choice: &ChosenTests,
        filter: &str,
        wrapper: Option<&str>,
    ) {
        for (filter, is_divided) in self.divide(filter) {
            let nextest = choice.nextest(self.shell, "run", &filter);
            let nextest = nextest.arg("--no-tests=pass");
            let nextest = Command::from(nextest.args(self.partition(is_divided)));
            let words = wrapper.map(AsRef::as_ref).into_iter();
            let words = words
                .chain([nextest.get_program()])
                .chain(nextest.get_args());
            let report = format!("target/nextest/{}/junit.xml", choice.profile);
            let report_copy = self.summary.next_report_path();
            self.step(name, |shell| {
                shell.remove_path(&report)?;
                // The message of xshell would repeat the whole filter.
                let status = Command::from(cmd!(shell, "env {words...}")).status()?;
                shell.copy_file(&report, report_copy)?;
                ensure!(status.success(), "nextest has failed");
                Ok(())
            });
        }
    }

    /// The filters of this run, each with whether nextest divides its tests among the parts.
    fn divide(&self, filter: &str) -> Vec<(String, bool)> {
        if self.options.part.is_some() && mode::is_nightly(self.shell) {
            let divided = format!("({filter}) - ({IN_EVERY_PART})");
            vec![
                (divided, true),
                (format!("({filter}) & {IN_EVERY_PART}"), false),
            ]
        } else {
            vec![(filter.to_owned(), true)]
        }
    }

    fn partition(&self, is_divided: bool) -> Option<String> {
        let part = self.options.part.as_ref().filter(|_| is_divided)?;
        Some(format!("--partition=slice:{part}"))
    }

    /// In the quick run only Clippy is left. It runs beside the tests, at the normal priority.
    fn start_lint(&self, changes: &Changes) -> anyhow::Result<Option<BackgroundLint>> {
        let shell = self.shell;
        let xtask = std::env::current_exe()?;
        let command = if self.options.lint || self.mode == Mode::Ci {
            // Linux may share the cores among sessions first, so the lint gets its own, with the lowest priority.
            let idle_script =
                "echo 19 2>/dev/null >/proc/self/autogroup; exec chrt --idle 0 \"$0\" lint";
            cmd!(
                shell,
                "setsid setpriv --pdeathsig TERM sh -c {idle_script} {xtask}"
            )
        } else if self.mode == Mode::Quick && !changes.crates_to_lint.is_empty() {
            let crates = changes.crates_to_lint.iter();
            let packages = crates.map(|name| format!("-p{name}"));
            cmd!(shell, "{xtask} lint clippy {packages...}")
        } else {
            return Ok(None);
        };
        BackgroundLint::start(command, self.bin_folder.join("lint-output.txt")).map(Some)
    }

    /// The run continues after a failed step.
    fn step(&mut self, name: &str, work: impl FnOnce(&Shell) -> anyhow::Result<()>) {
        let started = self.print_heading(name);
        let result = work(self.shell);
        if let Err(error) = &result {
            anstream::eprintln!("error: {error:#}");
        }
        self.summary.add_step(name, started, result.is_ok());
    }

    fn print_heading(&self, name: &str) -> Instant {
        anstream::println!("\n== {name} ({} s)", self.started.elapsed().as_secs());
        Instant::now()
    }
}

/// Its output goes to a file, and is printed at its end.
struct BackgroundLint {
    child: Child,
    output: PathBuf,
}

impl BackgroundLint {
    fn start(command: Cmd<'_>, output: PathBuf) -> anyhow::Result<Self> {
        let file = File::create(&output)?;
        let mut command = Command::from(command);
        let child = command.stdout(file.try_clone()?).stderr(file).spawn();
        let child = child.context("start the lint")?;
        Ok(Self { child, output })
    }

    fn finish(mut self) -> anyhow::Result<()> {
        let status = self.child.wait()?;
        std::io::stdout().write_all(&std::fs::read(&self.output)?)?;
        ensure!(status.success(), "the lint has failed");
        Ok(())
    }
}

//! Automation in Rust, run as `cargo xtask TASK`. It is not part of any node or client.

mod lint;
mod test;

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::ensure;
use clap::Parser;
use xshell::{Shell, cmd};

use xtask::{dashboards, tidy};

#[derive(Debug, Parser)]
#[command(name = "cargo xtask")]
enum Task {
    /// Build and test; `./ops/test --help` explains the options
    Test(test::Options),
    /// Check the sources; `./ops/lint --help` explains the checks
    Lint(lint::Options),
    /// Check dependencies, source files and documents against the project's rules
    Tidy,
    /// Write proto/src/gen from the .proto files
    Codegen,
    /// Write the dashboards into ops/grafana/dashboards
    Dashboards,
    /// Write every expression of the dashboards into a folder as rules, for promtool to parse
    DashboardRules { folder: PathBuf },
}

fn main() -> ExitCode {
    match run(Task::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            anstream::eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(task: Task) -> anyhow::Result<()> {
    let root = xtask::root();
    let shell = Shell::new()?;
    shell.change_dir(&root);
    match task {
        Task::Test(options) => test::run(&shell, &options),
        Task::Lint(options) => lint::run(&shell, &options),
        Task::Tidy => {
            let problems = tidy::problems(&root)?.join("\n  ");
            ensure!(problems.is_empty(), "the tree is not tidy:\n  {problems}");
            Ok(())
        }
        Task::Codegen => {
            let generate = cmd!(shell, "cargo test --quiet --package proto --test generated");
            Ok(generate.env("UPDATE_GEN", "1").run()?)
        }
        Task::Dashboards => dashboards::write(&root),
        Task::DashboardRules { folder } => dashboards::write_rules(&folder),
    }
}

//! Runs a command of `tally` as a step of another one, in the same process.

use std::ffi::{OsStr, OsString};

use caucus::ElectionRules;
use clap::{Command, CommandFactory as _, FromArgMatches as _};

use crate::cli::administrator::doctor::Doctor;
use crate::cli::authority::safeguards::Protections;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output};
use crate::cli::{Cli, TallyCommand, dispatch};

/// A command line. It reads no `TALLY_` variable, because the shell may be set up for another election.
#[derive(Debug)]
#[must_use]
pub(super) struct Step {
    command: &'static str,
    options: Vec<OsString>,
    operands: Vec<OsString>,
}

impl Step {
    /// Begins with fixed words, such as `key cards`.
    pub(super) fn new(command: &'static str) -> Self {
        Self {
            command,
            options: Vec::new(),
            operands: Vec::new(),
        }
    }

    pub(super) fn operand(self, value: impl AsRef<OsStr>) -> Self {
        self.operands([value])
    }

    pub(super) fn operands(mut self, values: impl IntoIterator<Item: AsRef<OsStr>>) -> Self {
        self.operands
            .extend(values.into_iter().map(|value| value.as_ref().to_owned()));
        self
    }

    pub(super) fn option(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        self.options
            .push([OsStr::new(name), value.as_ref()].join(OsStr::new("=")));
        self
    }

    pub(super) fn flag(mut self, name: &str) -> Self {
        self.options.push(name.into());
        self
    }

    /// Tells `election new` which protections were waived for these rules.
    pub(super) fn protection_flags(self, rules: &ElectionRules) -> Self {
        Protections::of(rules).waiver_flags().fold(self, Self::flag)
    }

    pub(super) fn options(self, name: &str, values: impl IntoIterator<Item: AsRef<OsStr>>) -> Self {
        values
            .into_iter()
            .fold(self, |step, value| step.option(name, value))
    }

    pub(super) fn card_addresses(self, addresses: &CardAddresses) -> Self {
        self.option("--pages", &addresses.first_url)
            .options("--second-pages", &addresses.second_url)
    }

    /// Runs it. The user sees only its questions, warnings and progress.
    pub(super) fn run(self, output: Output) -> CliResult<()> {
        self.run_verbose(output.with_quiet(true))
    }

    /// Runs it, and shows its messages too.
    pub(super) fn run_verbose(self, output: Output) -> CliResult<()> {
        let step_output = Output {
            is_nested_command: true,
            ..output
        };
        let exit = dispatch(self.parse()?, step_output)?;
        if exit != Exit::Done {
            return Err(CliError::new(exit, self.failure_text()));
        }
        Ok(())
    }

    /// The command `tally doctor`, for a caller that needs its findings as data.
    pub(super) fn into_doctor(self) -> CliResult<Doctor> {
        let TallyCommand::Doctor(doctor) = self.parse()? else {
            return Err(CliError::usage(self.failure_text()));
        };
        Ok(doctor)
    }

    fn failure_text(&self) -> String {
        format!("`tally {}` has failed", self.command)
    }

    fn parse(&self) -> CliResult<TallyCommand> {
        let words = std::iter::once("tally").chain(self.command.split(' '));
        let arguments = words.map(OsString::from).chain(self.options.clone());
        let arguments = arguments.chain(["--".into()]).chain(self.operands.clone());
        let cli = without_env(Cli::command())
            .try_get_matches_from(arguments)
            .and_then(|matches| Cli::from_arg_matches(&matches));
        Ok(cli.or_fail(Exit::Usage, self.failure_text())?.command)
    }
}

fn without_env(command: Command) -> Command {
    command
        .mut_args(|argument| argument.env(None))
        .mut_subcommands(without_env)
}

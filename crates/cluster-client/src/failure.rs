//! The error of a command, and of the procedures behind it: what failed, why, and what to do next.

use std::error::Error;
use std::fmt;
use std::path::Path;

use serde::Serialize;

use crate::Exit;
use crate::cause::causes;

/// The error of a command. With `--json` it is printed with these fields, in this order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CliError {
    /// What failed, in one line.
    #[serde(rename = "error")]
    pub what: String,
    /// The causes, one in each line.
    pub why: Vec<String>,
    #[serde(rename = "now", skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
    pub exit: Exit,
    /// Whether a node runs but cannot answer now, as without a majority.
    #[serde(skip)]
    pub may_lack_majority: bool,
}

pub type CliResult<T = Exit> = Result<T, CliError>;

impl CliError {
    pub fn new(exit: Exit, what: impl Into<String>) -> CliError {
        CliError {
            exit,
            what: what.into(),
            why: Vec::new(),
            advice: None,
            may_lack_majority: false,
        }
    }

    pub fn usage(what: impl Into<String>) -> CliError {
        CliError::new(Exit::Usage, what)
    }

    pub fn invalid(what: impl Into<String>) -> CliError {
        CliError::new(Exit::Invalid, what)
    }

    pub fn unknown_name<'n, N: fmt::Display + 'n>(
        what: &str,
        name: &N,
        choices: impl Iterator<Item = &'n N>,
    ) -> CliError {
        let choices: Vec<String> = choices.map(|name| format!("`{name}`")).collect();
        let what = format!("there is no {what} `{name}`");
        CliError::usage(what).advise(format!("choose one of {}", choices.join(", ")))
    }

    #[must_use]
    pub fn why(mut self, why: impl Into<String>) -> CliError {
        self.why.push(why.into());
        self
    }

    #[must_use]
    pub fn why_each(mut self, causes: impl IntoIterator<Item = impl ToString>) -> CliError {
        self.why
            .extend(causes.into_iter().map(|cause| cause.to_string()));
        self
    }

    /// Adds an error and all its sources, each once.
    #[must_use]
    pub fn caused_by(mut self, error: &dyn Error) -> CliError {
        self.why.extend(causes(error));
        self.why.dedup();
        self
    }

    #[must_use]
    pub fn advise(mut self, advice: impl Into<String>) -> CliError {
        self.advice = Some(advice.into());
        self
    }
}

/// The failure if a node refuses figures that are under embargo.
pub fn embargo_failure(action: &str, notice: &str) -> CliError {
    CliError::new(Exit::Refused, format!("cannot {action}: the figures are under embargo")).why(notice).advise(
        "wait for the release, or ask the nodes with a key in force: --read-key FILE, or --key where a command signs\n\
         readers and headquarters read everything, and campaigns nothing\n\
         a chair reads her own precinct, and so does a secretary once she has sent her entry",
    )
}

/// What to do about a leaf of a later release.
pub const UPDATE_ADVICE: &str =
    "update this program; if it is the newest release, do not trust these files";

impl From<ledger::Fault> for CliError {
    fn from(fault: ledger::Fault) -> CliError {
        CliError::new(Exit::Failed, "cannot read the log").caused_by(&fault)
    }
}

/// Turns an error into a [`CliError`] that says what the command could not do.
pub trait OrFail<T>: Sized {
    /// The value, or a failure with the error as its cause.
    fn or_fail(self, exit: Exit, what: impl Into<String>) -> CliResult<T>;

    fn or_unreadable(self, path: &Path) -> CliResult<T> {
        self.or_fail(Exit::Usage, format!("cannot read `{}`", path.display()))
    }

    fn or_unwritable(self, path: &Path) -> CliResult<T> {
        self.or_fail(Exit::Failed, format!("cannot write `{}`", path.display()))
    }
}

impl<T, E: Error> OrFail<T> for Result<T, E> {
    fn or_fail(self, exit: Exit, what: impl Into<String>) -> CliResult<T> {
        self.map_err(|error| CliError::new(exit, what).caused_by(&error))
    }
}

pub trait Advise {
    #[must_use]
    fn advise(self, advice: impl Into<String>) -> Self;
}

impl<T> Advise for CliResult<T> {
    fn advise(self, advice: impl Into<String>) -> Self {
        self.map_err(|failure| failure.advise(advice))
    }
}

impl Error for CliError {}

impl fmt::Display for CliError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "error: {}", self.what)?;
        for why in &self.why {
            write!(formatter, "\n  why: {}", why.replace('\n', "\n       "))?;
        }
        if let Some(advice) = &self.advice {
            write!(formatter, "\n  now: {}", advice.replace('\n', "\n       "))?;
        }
        Ok(())
    }
}

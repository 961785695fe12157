//! The error of a command: what failed, why, and what to do next.

use std::error::Error;
use std::fmt;
use std::path::Path;

use import::ListError;
use serde::Serialize;

use super::{Exit, causes};

/// The error of a command. With `--json` it is printed with these fields, in this order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Failure {
    /// What failed, in one line.
    #[serde(rename = "error")]
    pub(crate) what: String,
    /// The causes, one in each line.
    pub(crate) why: Vec<String>,
    /// What to do next.
    #[serde(rename = "now", skip_serializing_if = "Option::is_none")]
    pub(crate) advice: Option<String>,
    pub(crate) exit: Exit,
}

pub(crate) type Outcome<T = Exit> = Result<T, Failure>;

impl Failure {
    /// A failure without causes.
    pub(crate) fn new(exit: Exit, what: impl Into<String>) -> Failure {
        Failure {
            exit,
            what: what.into(),
            why: Vec::new(),
            advice: None,
        }
    }

    pub(crate) fn usage(what: impl Into<String>) -> Failure {
        Failure::new(Exit::Usage, what)
    }

    pub(crate) fn invalid(what: impl Into<String>) -> Failure {
        Failure::new(Exit::Invalid, what)
    }

    /// The failure for a name that the election does not have; it lists the known names.
    pub(crate) fn unknown<'n, N: fmt::Display + 'n>(
        what: &str,
        name: &N,
        choices: impl Iterator<Item = &'n N>,
    ) -> Failure {
        let choices: Vec<String> = choices.map(|name| format!("`{name}`")).collect();
        let what = format!("there is no {what} `{name}`");
        Failure::usage(what).advise(format!("choose one of {}", choices.join(", ")))
    }

    /// Adds a cause.
    #[must_use]
    pub(crate) fn why(mut self, why: impl Into<String>) -> Failure {
        self.why.push(why.into());
        self
    }

    /// Adds several causes.
    #[must_use]
    pub(crate) fn why_each(mut self, causes: impl IntoIterator<Item = impl ToString>) -> Failure {
        self.why
            .extend(causes.into_iter().map(|cause| cause.to_string()));
        self
    }

    /// Adds an error and all its sources, each once.
    #[must_use]
    pub(crate) fn caused_by(mut self, error: &dyn Error) -> Failure {
        self.why.extend(causes(error));
        self.why.dedup();
        self
    }

    /// Sets what to do next.
    #[must_use]
    pub(crate) fn advise(mut self, advice: impl Into<String>) -> Failure {
        self.advice = Some(advice.into());
        self
    }
}

/// Turns an error into a [`Failure`] that says what the command could not do.
pub(crate) trait OrFail<T>: Sized {
    /// The value, or a failure with the error as its cause.
    fn or_fail(self, exit: Exit, what: impl Into<String>) -> Outcome<T>;

    /// The value, or the failure for a file or folder that cannot be read.
    fn or_unreadable(self, path: &Path) -> Outcome<T> {
        self.or_fail(Exit::Usage, format!("cannot read `{}`", path.display()))
    }

    /// The value, or the failure for a file or folder that cannot be written.
    fn or_unwritable(self, path: &Path) -> Outcome<T> {
        self.or_fail(Exit::Failed, format!("cannot write `{}`", path.display()))
    }
}

impl<T, E: Error> OrFail<T> for Result<T, E> {
    fn or_fail(self, exit: Exit, what: impl Into<String>) -> Outcome<T> {
        self.map_err(|error| Failure::new(exit, what).caused_by(&error))
    }
}

/// Adds advice to an outcome that may be a failure.
pub(crate) trait Advise {
    /// See [`Failure::advise`].
    #[must_use]
    fn advise(self, advice: impl Into<String>) -> Self;
}

impl<T> Advise for Outcome<T> {
    fn advise(self, advice: impl Into<String>) -> Self {
        self.map_err(|failure| failure.advise(advice))
    }
}

impl From<ListError> for Failure {
    fn from(ListError { what, why, advice }: ListError) -> Failure {
        let exit = Exit::Usage;
        Failure {
            what,
            why,
            advice,
            exit,
        }
    }
}

/// A question at the terminal got no answer.
impl From<dialoguer::Error> for Failure {
    fn from(error: dialoguer::Error) -> Failure {
        Failure::new(Exit::Interrupted, "no answer to the question").caused_by(&error)
    }
}

impl fmt::Display for Failure {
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
